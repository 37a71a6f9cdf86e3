# The operator's image. Without a tag, the tag is the chart's appVersion.
image:
  repository: kelvin/operator
  tag: ""
  pullPolicy: IfNotPresent
imagePullSecrets: []

# Repository of the members' image, without a tag. The tag is spec.version of a KvCluster, or the version of the operator.
nodeImage: kelvin/node

# One replica works, and the others wait to take over. Null: two, or one without leader election.
replicas: null
# Without leader election, there must never be more than one replica.
leaderElection: true

# Namespaces whose KvClusters the operator manages. It gets no rights in other namespaces. Empty: all namespaces.
watchNamespaces: []

# How clusters get the version of a new operator, if their spec sets neither version nor image.
clusterUpgrades:
  # true: one cluster after another. false: each cluster waits for the annotation kelvin.dev/upgrade with the version.
  automatic: true
  # Time between the upgrades of two clusters, for example 30s, 10m or 2h.
  pause: 1m

# error, warn, info, debug or trace
logLevel: info

crds:
  # Whether to install the CRDs. They stay when the chart is uninstalled, because all clusters would be
  # deleted together with them.
  install: true

rbac:
  # Whether the operator may list storage classes. Without this right, members move to new volumes instead of expanding
  # theirs. If watchNamespaces is set, this is by default its only right in the whole Kubernetes cluster.
  storageClasses: true
  # Whether the operator may list Kubernetes nodes and read PersistentVolumes. It needs these rights to replace a member
  # whose Kubernetes node is unreachable, and to report a majority of members on one of them or in one zone.
  # Null: true, unless watchNamespaces is set.
  nodes: null
  # Whether Kubernetes' roles admin and edit may change the KvClusters of their namespace, and view may read them. The
  # roles for this are cluster roles. With watchNamespaces and without storageClasses, the chart does not create them.
  aggregateClusterRoles: true

serviceAccount:
  create: true
  # Empty: the name of the release.
  name: ""
  annotations: {}

# The defaults comply with the restricted Pod Security Standard. OpenShift assigns each namespace its own user. Set
# runAsUser: null and runAsGroup: null there.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 65532
  runAsGroup: 65532
  seccompProfile:
    type: RuntimeDefault
# Security context of the container.
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop: [ALL]

resources:
  requests:
    cpu: 50m
    memory: 256Mi
  limits:
    memory: 384Mi

metrics:
  # Whether to create a service for /metrics.
  service: true
  # For the Prometheus operator.
  serviceMonitor:
    enabled: false
    interval: 30s
    labels: {}
  # Alerts on the clusters and on the operator, for the Prometheus operator. They need the metrics of both, see
  # docs/metrics.md.
  prometheusRule:
    enabled: false
    # Many Prometheus installations use only rules with a certain label, for example release: prometheus.
    labels: {}
    # Where your team reads the folder docs of Kelvin, for example https://git.example.org/kelvin/blob/main/docs.
    # Each alert then has a runbook_url, which leads to its section of docs/alerts.md.
    manualUrl: ""
  # A dashboard of the clusters, in a ConfigMap. Grafana's sidecar finds the ConfigMap by its label.
  grafanaDashboard:
    enabled: false
    labels:
      grafana_dashboard: "1"
    # For example the folder: grafana_folder: Databases
    annotations: {}

# Annotations of the Deployment.
annotations: {}
# Settings of the operator's pods.
podAnnotations: {}
podLabels: {}
priorityClassName: ""
nodeSelector: {}
# A pod leaves a Kubernetes node that is unreachable or not ready after 5 s, unless these tolerate that taint.
tolerations: []
# Empty: the replicas prefer different zones.
affinity: {}
# Empty: the replicas prefer different Kubernetes nodes.
topologySpreadConstraints: []
# Additional environment variables, as in a container's env.
env: []
