# Name of the KvCluster. Empty: the name of the release.
name: ""
labels: {}
annotations: {}

# With this Job, helm install, helm upgrade and helm test return when the cluster is Ready. Helm 3 cannot wait for a
# KvCluster itself. The operator completes the Job, which has no pod.
waitJob:
  enabled: true

# Settings of the pods that many charts have at the top level. They can also be set as fields of pod, see below.
# affinity: {}
# env: [{name: TZ, value: UTC}]
# imagePullSecrets: [{name: registry}]
# nodeSelector: {disk: ssd}
# podAnnotations: {}
# podLabels: {}
# priorityClassName: important
# tolerations: []
# topologySpreadConstraints: []

# All other values are the fields of the KvCluster's spec: kubectl explain kvcluster.spec --recursive

# 1, 3, 5 or 7
replicas: 3

# Set at most one of these. Without them, the members have the version of the operator.
# version: 0.6.0
# image: registry.example.org/kelvin/node:0.6.0

storage:
  # A new cluster has 10Gi of the default class. Without these values, an existing one keeps what it has.
  # size: 20Gi
  # storageClassName: fast
  # Lets a smaller size move the members to smaller volumes.
  # allowShrink: true
  # ephemeral: Memory
  # What happens to volume claims: Retain or Delete.
  whenScaled: Retain
  whenDeleted: Retain

# A new cluster requests 200m and 512Mi for each member, and has a limit of 1Gi. For example:
# resources:
#   requests: {cpu: 500m, memory: 1Gi}
#   limits: {memory: 1Gi}
# node:
#   autoCompactionRetention: 1h
# pod:
#   terminationGracePeriodSeconds: 60
# services:
#   client: {type: LoadBalancer, trafficDistribution: PreferSameZone}
# protocols:
#   cache: true
#   json: true
# A new cluster has TLS and authentication. Without these values, an existing one keeps what it has.
# tls: {enabled: false}
# auth: {enabled: false}
# backup:
#   target: {url: s3://backups/demo, region: eu-central-1, secretName: bucket}
# A new cluster restores the newest backup if there is one. For an earlier moment, see docs/kubernetes-backup.md:
# bootstrap:
#   fromBackup: {at: "2027-01-02T14:02:00+01:00"}
# Or to create the cluster from a snapshot in a volume, see docs/snapshots.md:
# bootstrap:
#   fromSnapshot: {claimName: backups, path: monday.db}
# metrics:
#   labels: {release: prometheus}
# paused: true
# hibernate: true
# standby: true
