{{- $name := .Values.name | default .Release.Name }}
{{- /* A cluster that follows an etcd is not Ready before the cutover. */}}
{{- $etcd := (.Values.bootstrap).fromEtcd }}
{{- $follows := and $etcd (or (not $etcd.cutover) $etcd.abandon) }}
{{- /* Older versions would run the pod. */}}
{{- if and .Values.waitJob.enabled (not .Values.paused) (not $follows) (semverCompare ">=1.32.0-0" .Capabilities.KubeVersion.Version) }}
{{- $inherited := .Values.inheritedMetadata | default dict }}
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}-wait
  namespace: {{ toYaml .Release.Namespace }}
  labels:
    app.kubernetes.io/managed-by: {{ .Release.Service }}
    {{- with merge (dict "kelvin.dev/wait-for" $name) (.Values.labels | default dict) ($inherited.labels | default dict) }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
  annotations:
    # The last one is for `helm test`.
    helm.sh/hook: post-install,post-upgrade,post-rollback,test
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  # The operator ends it. No pod is made.
  managedBy: kelvin.dev/operator
  ttlSecondsAfterFinished: 600
  template:
    spec:
      restartPolicy: Never
      securityContext:
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
      containers:
      - name: none
        image: none
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop: [ALL]
{{- end }}
