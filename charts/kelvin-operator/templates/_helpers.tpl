{{- define "kelvin-operator.name" -}}
{{- if contains "kelvin-operator" .Release.Name }}{{ .Release.Name | trunc 52 | trimSuffix "-" }}{{ else }}{{ printf "%s-kelvin-operator" (.Release.Name | trunc 36 | trimSuffix "-") }}{{ end }}
{{- end }}

{{- define "kelvin-operator.serviceAccount" -}}
{{- if .Values.serviceAccount.create }}{{ .Values.serviceAccount.name | default (include "kelvin-operator.name" .) }}{{ else }}{{ required "serviceAccount.name is needed where serviceAccount.create is false" .Values.serviceAccount.name }}{{ end }}
{{- end }}

{{- /* The name label is what the network policies of clusters let in to the peer port. */}}
{{- define "kelvin-operator.selector" -}}
app.kubernetes.io/name: kelvin-operator
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{- define "kelvin-operator.labels" -}}
{{ include "kelvin-operator.selector" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ printf "%s-%s" .Chart.Name .Chart.Version | replace "+" "_" }}
{{- end }}

{{- define "kelvin-operator.replicas" -}}
{{- if kindIs "invalid" .Values.replicas }}{{ ternary 2 1 .Values.leaderElection }}{{ else }}{{ .Values.replicas }}{{ end }}
{{- end }}

{{- /* Those of the values, and a short one for each taint of a failed Kubernetes node that they do not cover. */}}
{{- define "kelvin-operator.tolerations" -}}
{{- $all := .Values.tolerations | default list }}
{{- range $taint := list "node.kubernetes.io/not-ready" "node.kubernetes.io/unreachable" }}
{{- $covered := false }}
{{- range $.Values.tolerations }}
{{- if and (eq (.key | default $taint) $taint) (eq (.effect | default "NoExecute") "NoExecute") }}
{{- $covered = true }}
{{- end }}
{{- end }}
{{- if not $covered }}
{{- $all = append $all (dict "key" $taint "operator" "Exists" "effect" "NoExecute" "tolerationSeconds" 5) }}
{{- end }}
{{- end }}
{{- toYaml $all }}
{{- end }}

{{- /* What is done in each namespace that is watched. */}}
{{- define "kelvin-operator.rules" -}}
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
{{- end }}
