apiVersion: v2
name: kelvin-cluster
description: A Kelvin cluster, a strongly consistent key-value store that speaks etcd's API, run by the kelvin-operator
type: application
version: 0.7.0-SNAPSHOT
appVersion: 0.7.0-SNAPSHOT
kubeVersion: ">=1.29.0-0"
keywords: [etcd, key-value, raft]
annotations:
  artifacthub.io/category: database
  artifacthub.io/license: Apache-2.0
