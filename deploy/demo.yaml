# A cluster of three members, with TLS and authentication. Applications connect with the Secret demo-app.
# What else it can say: kubectl explain kvcluster.spec
apiVersion: kelvin.dev/v1alpha1
kind: KvCluster
metadata:
  name: demo
spec:
  replicas: 3
  storage:
    size: 1Gi
