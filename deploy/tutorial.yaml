# The cluster of docs/tutorial.md. Its backups go to a volume claim, which outlasts it.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: backups
spec:
  accessModes: [ReadWriteOnce]
  resources:
    requests: {storage: 1Gi}
---
apiVersion: kelvin.dev/v1alpha1
kind: KvCluster
metadata:
  name: shop
spec:
  replicas: 3
  storage: {size: 1Gi}
  backup:
    target: {claimName: backups}
