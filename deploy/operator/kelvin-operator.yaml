# The Kelvin operator for those without Helm. Apply kelvin-crds.yaml first.
# Made from charts/kelvin-operator by scripts/manifests.
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: kelvin-operator
  namespace: kelvin-system
  labels:
    app.kubernetes.io/name: kelvin-operator
    app.kubernetes.io/instance: "kelvin-operator"
    app.kubernetes.io/version: "0.7.0-SNAPSHOT"
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: kelvin-operator-kelvin-system-edit
  labels:
    app.kubernetes.io/name: kelvin-operator
    app.kubernetes.io/instance: "kelvin-operator"
    app.kubernetes.io/version: "0.7.0-SNAPSHOT"
    rbac.authorization.k8s.io/aggregate-to-admin: "true"
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
rules:
- apiGroups: [kelvin.dev]
  resources: [kvclusters, kvbackups, kvtenants]
  verbs: [create, delete, deletecollection, patch, update]
- apiGroups: [kelvin.dev]
  resources: [kvclusters/scale]
  verbs: [patch, update]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: kelvin-operator-kelvin-system-view
  labels:
    app.kubernetes.io/name: kelvin-operator
    app.kubernetes.io/instance: "kelvin-operator"
    app.kubernetes.io/version: "0.7.0-SNAPSHOT"
    rbac.authorization.k8s.io/aggregate-to-admin: "true"
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
    rbac.authorization.k8s.io/aggregate-to-view: "true"
rules:
- apiGroups: [kelvin.dev]
  resources: [kvclusters, kvclusters/scale, kvclusters/status, kvbackups, kvbackups/status, kvtenants, kvtenants/status]
  verbs: [get, list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: kelvin-operator-kelvin-system
  labels:
    app.kubernetes.io/name: kelvin-operator
    app.kubernetes.io/instance: "kelvin-operator"
    app.kubernetes.io/version: "0.7.0-SNAPSHOT"
rules:
- apiGroups: [kelvin.dev]
  resources: [kvclusters]
  verbs: [get, list, watch]
- apiGroups: [kelvin.dev]
  resources: [kvbackups]
  verbs: [list, create, delete]
# Patches add and remove their finalizer.
- apiGroups: [kelvin.dev]
  resources: [kvtenants]
  verbs: [get, list, watch, patch]
- apiGroups: [kelvin.dev]
  resources: [kvclusters/status, kvbackups/status, kvtenants/status]
  verbs: [update]
# Asked for where owner references that block deletion are checked (OpenShift).
- apiGroups: [kelvin.dev]
  resources: [kvclusters/finalizers]
  verbs: [update]
- apiGroups: [apps]
  resources: [statefulsets]
  verbs: [get, list, watch, create, patch, delete]
- apiGroups: [""]
  resources: [pods, persistentvolumeclaims]
  verbs: [get, list, watch, patch, delete]
- apiGroups: [""]
  resources: [pods/eviction]
  verbs: [create]
- apiGroups: [""]
  resources: [services, serviceaccounts, configmaps]
  verbs: [get, list, watch, create, patch, delete]
# Certificates, passwords and tokens. OpenShift asks for delete when the owner of a Secret changes.
# Only the Secrets of KvTenants are listed and watched.
- apiGroups: [""]
  resources: [secrets]
  verbs: [get, list, watch, create, patch, delete]
- apiGroups: [networking.k8s.io]
  resources: [networkpolicies]
  verbs: [get, list, watch, create, patch, delete]
- apiGroups: [policy]
  resources: [poddisruptionbudgets]
  verbs: [get, list, watch, create, patch, delete]
# They migrate and back up clusters.
- apiGroups: [apps]
  resources: [deployments]
  verbs: [get, list, create, patch, delete]
- apiGroups: [batch]
  resources: [jobs]
  verbs: [get, list, watch, create, delete]
# By which Helm 3 waits for a cluster.
- apiGroups: [batch]
  resources: [jobs/status]
  verbs: [update]
- apiGroups: [monitoring.coreos.com]
  resources: [servicemonitors]
  verbs: [get, create, patch, delete]
- apiGroups: [cert-manager.io]
  resources: [certificates]
  verbs: [get, create, patch, delete]
- apiGroups: [events.k8s.io]
  resources: [events]
  verbs: [create]
# Why a StatefulSet cannot create its pods is told by events alone.
- apiGroups: [""]
  resources: [events]
  verbs: [list]
# Whether volumes can be grown.
- apiGroups: [storage.k8s.io]
  resources: [storageclasses]
  verbs: [list]
# Whether members could be spread better, and whether their Kubernetes nodes are unreachable.
- apiGroups: [""]
  resources: [nodes]
  verbs: [list]
# Whether the volume of a pod is tied to such a Kubernetes node.
- apiGroups: [""]
  resources: [persistentvolumes]
  verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: kelvin-operator-kelvin-system
  labels:
    app.kubernetes.io/name: kelvin-operator
    app.kubernetes.io/instance: "kelvin-operator"
    app.kubernetes.io/version: "0.7.0-SNAPSHOT"
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: kelvin-operator-kelvin-system
subjects:
- kind: ServiceAccount
  name: kelvin-operator
  namespace: kelvin-system
---
# Who of several replicas works is decided by a Lease beside them.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: kelvin-operator-election
  namespace: kelvin-system
  labels:
    app.kubernetes.io/name: kelvin-operator
    app.kubernetes.io/instance: "kelvin-operator"
    app.kubernetes.io/version: "0.7.0-SNAPSHOT"
rules:
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  verbs: [get, create, update, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: kelvin-operator-election
  namespace: kelvin-system
  labels:
    app.kubernetes.io/name: kelvin-operator
    app.kubernetes.io/instance: "kelvin-operator"
    app.kubernetes.io/version: "0.7.0-SNAPSHOT"
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: kelvin-operator-election
subjects:
- kind: ServiceAccount
  name: kelvin-operator
  namespace: kelvin-system
---
apiVersion: v1
kind: Service
metadata:
  name: kelvin-operator-metrics
  namespace: kelvin-system
  labels:
    app.kubernetes.io/name: kelvin-operator
    app.kubernetes.io/instance: "kelvin-operator"
    app.kubernetes.io/version: "0.7.0-SNAPSHOT"
spec:
  selector:
    app.kubernetes.io/name: kelvin-operator
    app.kubernetes.io/instance: "kelvin-operator"
  ports:
  - name: http
    port: 8080
    targetPort: http
    protocol: TCP
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: kelvin-operator
  namespace: kelvin-system
  labels:
    app.kubernetes.io/name: kelvin-operator
    app.kubernetes.io/instance: "kelvin-operator"
    app.kubernetes.io/version: "0.7.0-SNAPSHOT"
spec:
  replicas: 2
  strategy:
    # The old pod works until the new one is ready. The Lease lets only one of them act.
    rollingUpdate:
      maxSurge: 1
      maxUnavailable: 0
  selector:
    matchLabels:
      app.kubernetes.io/name: kelvin-operator
      app.kubernetes.io/instance: "kelvin-operator"
  template:
    metadata:
      labels:
        app.kubernetes.io/name: kelvin-operator
        app.kubernetes.io/instance: "kelvin-operator"
    spec:
      serviceAccountName: kelvin-operator
      enableServiceLinks: false
      securityContext:
        runAsGroup: 65532
        runAsNonRoot: true
        runAsUser: 65532
        seccompProfile:
          type: RuntimeDefault
      tolerations:
        - effect: NoExecute
          key: node.kubernetes.io/not-ready
          operator: Exists
          tolerationSeconds: 5
        - effect: NoExecute
          key: node.kubernetes.io/unreachable
          operator: Exists
          tolerationSeconds: 5
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
          - weight: 100
            podAffinityTerm:
              topologyKey: topology.kubernetes.io/zone
              labelSelector:
                matchLabels:
                  app.kubernetes.io/name: kelvin-operator
                  app.kubernetes.io/instance: "kelvin-operator"
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: kelvin-operator
              app.kubernetes.io/instance: "kelvin-operator"
          # The pods that an upgrade is about to replace do not count.
          matchLabelKeys: [pod-template-hash]
      containers:
      - name: operator
        image: "kelvin/operator:0.7.0-SNAPSHOT"
        imagePullPolicy: IfNotPresent
        env:
        - name: KELVIN_WATCH_NAMESPACES
          value: ""
        - name: KELVIN_NODE_IMAGE
          value: "kelvin/node"
        - name: KELVIN_LEADER_ELECTION
          value: "true"
        # One for each release, so that two in a namespace both work.
        - name: KELVIN_LEASE_NAME
          value: kelvin-operator
        - name: KELVIN_UPGRADE_AUTOMATIC
          value: "true"
        - name: KELVIN_UPGRADE_PAUSE
          value: 1m
        - name: KELVIN_LOG_LEVEL
          value: "info"
        - name: POD_NAMESPACE
          valueFrom:
            fieldRef:
              fieldPath: metadata.namespace
        ports:
        - name: http
          containerPort: 8080
          protocol: TCP
        startupProbe:
          httpGet:
            path: /q/health/live
            port: http
          periodSeconds: 1
          failureThreshold: 300
        livenessProbe:
          httpGet:
            path: /q/health/live
            port: http
          periodSeconds: 10
          failureThreshold: 6
          timeoutSeconds: 3
        readinessProbe:
          httpGet:
            path: /q/health/ready
            port: http
          periodSeconds: 2
          timeoutSeconds: 3
        resources:
          limits:
            memory: 384Mi
          requests:
            cpu: 50m
            memory: 256Mi
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - ALL
          readOnlyRootFilesystem: true
        volumeMounts:
        - name: tmp
          mountPath: /tmp
      volumes:
      - name: tmp
        emptyDir: {}
