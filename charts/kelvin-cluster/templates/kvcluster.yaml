{{- /* What other charts have at the top goes into the spec's pod, whose own fields win. */}}
{{- $spec := omit .Values "name" "labels" "annotations" "waitJob" "enabled" "global" }}
{{- $pod := dict }}
{{- range $value, $field := dict "affinity" "affinity" "env" "env" "imagePullSecrets" "imagePullSecrets" "nodeSelector" "nodeSelector" "podAnnotations" "annotations" "podLabels" "labels" "priorityClassName" "priorityClassName" "tolerations" "tolerations" "topologySpreadConstraints" "topologySpreadConstraints" }}
{{- with get $spec $value }}
{{- $_ := set $pod $field . }}
{{- end }}
{{- $spec = omit $spec $value }}
{{- end }}
{{- with merge (deepCopy ($spec.pod | default dict)) $pod }}
{{- $_ := set $spec "pod" . }}
{{- end -}}
apiVersion: kelvin.dev/v1alpha1
kind: KvCluster
metadata:
  name: {{ .Values.name | default .Release.Name | quote }}
  namespace: {{ toYaml .Release.Namespace }}
  labels:
    app.kubernetes.io/managed-by: {{ .Release.Service }}
    helm.sh/chart: {{ printf "%s-%s" .Chart.Name .Chart.Version | replace "+" "_" }}
    {{- with .Values.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
  {{- with .Values.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  {{- toYaml $spec | nindent 2 }}
