{{- if and .Values.rbac.aggregateClusterRoles (or (not .Values.watchNamespaces) .Values.rbac.storageClasses) }}
{{- $name := printf "%s-%s" (include "kelvin-operator.name" .) .Release.Namespace }}
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $name }}-edit
  labels:
    {{- include "kelvin-operator.labels" . | nindent 4 }}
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
  name: {{ $name }}-view
  labels:
    {{- include "kelvin-operator.labels" . | nindent 4 }}
    rbac.authorization.k8s.io/aggregate-to-admin: "true"
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
    rbac.authorization.k8s.io/aggregate-to-view: "true"
rules:
- apiGroups: [kelvin.dev]
  resources: [kvclusters, kvclusters/scale, kvclusters/status, kvbackups, kvbackups/status, kvtenants, kvtenants/status]
  verbs: [get, list, watch]
{{- end }}
