apiVersion: v2
name: kelvin-operator
description: Runs Kelvin clusters, strongly consistent key-value stores that speak etcd's API
type: application
version: 0.7.0-SNAPSHOT
appVersion: 0.7.0-SNAPSHOT
kubeVersion: ">=1.29.0-0"
keywords: [etcd, key-value, raft, operator]
annotations:
  artifacthub.io/category: database
  artifacthub.io/license: Apache-2.0
  artifacthub.io/operator: "true"
  artifacthub.io/operatorCapabilities: Deep Insights
  artifacthub.io/crds: |
    - {kind: KvCluster, version: v1alpha1, name: kvclusters.kelvin.dev, displayName: Kelvin cluster, description: A replicated key-value store with etcd's API}
    - {kind: KvBackup, version: v1alpha1, name: kvbackups.kelvin.dev, displayName: Kelvin backup, description: A snapshot of a cluster in its backup destination}
    - {kind: KvTenant, version: v1alpha1, name: kvtenants.kelvin.dev, displayName: Kelvin tenant, description: A prefix of a cluster with limits and a Secret for its clients}
  artifacthub.io/crdsExamples: |
    - {apiVersion: kelvin.dev/v1alpha1, kind: KvCluster, metadata: {name: demo}, spec: {replicas: 3}}
