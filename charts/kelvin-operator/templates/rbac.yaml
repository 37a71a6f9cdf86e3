{{- $name := include "kelvin-operator.name" . }}
{{- if .Values.serviceAccount.create }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ include "kelvin-operator.serviceAccount" . }}
  namespace: {{ toYaml .Release.Namespace }}
  labels:
    {{- include "kelvin-operator.labels" . | nindent 4 }}
  {{- with .Values.serviceAccount.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
{{- end }}
{{- if .Values.leaderElection }}
---
# Who of several replicas works is decided by a Lease beside them.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}-election
  namespace: {{ toYaml .Release.Namespace }}
  labels:
    {{- include "kelvin-operator.labels" . | nindent 4 }}
rules:
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  verbs: [get, create, update, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}-election
  namespace: {{ toYaml .Release.Namespace }}
  labels:
    {{- include "kelvin-operator.labels" . | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ $name }}-election
subjects:
- kind: ServiceAccount
  name: {{ include "kelvin-operator.serviceAccount" . }}
  namespace: {{ toYaml .Release.Namespace }}
{{- end }}
{{- range .Values.watchNamespaces }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}
  namespace: {{ . | quote }}
  labels:
    {{- include "kelvin-operator.labels" $ | nindent 4 }}
rules:
{{ include "kelvin-operator.rules" $ }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}
  namespace: {{ . | quote }}
  labels:
    {{- include "kelvin-operator.labels" $ | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ $name }}
subjects:
- kind: ServiceAccount
  name: {{ include "kelvin-operator.serviceAccount" $ }}
  namespace: {{ toYaml $.Release.Namespace }}
{{- end }}
{{- $nodes := kindIs "invalid" .Values.rbac.nodes | ternary (not .Values.watchNamespaces) .Values.rbac.nodes }}
{{- if or (not .Values.watchNamespaces) .Values.rbac.storageClasses $nodes }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $name }}-{{ .Release.Namespace }}
  labels:
    {{- include "kelvin-operator.labels" . | nindent 4 }}
rules:
{{- if not .Values.watchNamespaces }}
{{ include "kelvin-operator.rules" . }}
{{- end }}
{{- if .Values.rbac.storageClasses }}
# Whether volumes can be grown.
- apiGroups: [storage.k8s.io]
  resources: [storageclasses]
  verbs: [list]
{{- end }}
{{- if $nodes }}
# Whether members could be spread better, and whether their Kubernetes nodes are unreachable.
- apiGroups: [""]
  resources: [nodes]
  verbs: [list]
# Whether the volume of a pod is tied to such a Kubernetes node.
- apiGroups: [""]
  resources: [persistentvolumes]
  verbs: [get]
{{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ $name }}-{{ .Release.Namespace }}
  labels:
    {{- include "kelvin-operator.labels" . | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: {{ $name }}-{{ .Release.Namespace }}
subjects:
- kind: ServiceAccount
  name: {{ include "kelvin-operator.serviceAccount" . }}
  namespace: {{ toYaml .Release.Namespace }}
{{- end }}
