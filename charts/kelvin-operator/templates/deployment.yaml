{{- $replicas := include "kelvin-operator.replicas" . | int }}
{{- if and (gt $replicas 1) (not .Values.leaderElection) }}
{{- fail "more than one replica needs leaderElection: true" }}
{{- end }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ include "kelvin-operator.name" . }}
  namespace: {{ toYaml .Release.Namespace }}
  labels:
    {{- include "kelvin-operator.labels" . | nindent 4 }}
  {{- with .Values.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  replicas: {{ $replicas }}
  strategy:
    {{- $present := lookup "apps/v1" "Deployment" .Release.Namespace (include "kelvin-operator.name" .) }}
    {{- $elects := toJson $present.spec | contains `{"name":"KELVIN_LEADER_ELECTION","value":"true"},{"name":"KELVIN_LEASE_NAME"` }}
    {{- if and .Values.leaderElection (or (not $present) $elects) }}
    # The old pod works until the new one is ready. The Lease lets only one of them act.
    rollingUpdate:
      maxSurge: 1
      maxUnavailable: 0
    {{- else if .Values.leaderElection }}
    # The old pod does not hold this Lease. As Recreate, which server-side apply cannot change a Deployment to.
    rollingUpdate:
      maxSurge: 0
      maxUnavailable: 100%
    {{- else }}
    type: Recreate
    {{- end }}
  selector:
    matchLabels:
      {{- include "kelvin-operator.selector" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- with .Values.podLabels }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
        {{- include "kelvin-operator.selector" . | nindent 8 }}
      {{- with .Values.podAnnotations }}
      annotations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      serviceAccountName: {{ include "kelvin-operator.serviceAccount" . }}
      enableServiceLinks: false
      {{- with .Values.podSecurityContext }}
      securityContext:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.imagePullSecrets }}
      imagePullSecrets:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.priorityClassName }}
      priorityClassName: {{ . }}
      {{- end }}
      {{- with .Values.nodeSelector }}
      nodeSelector:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      tolerations:
        {{- include "kelvin-operator.tolerations" . | nindent 8 }}
      affinity:
        {{- with .Values.affinity }}
        {{- toYaml . | nindent 8 }}
        {{- else }}
        {{- /* As a second spread constraint, this would switch off the first on nodes without a zone. */}}
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
          - weight: 100
            podAffinityTerm:
              topologyKey: topology.kubernetes.io/zone
              labelSelector:
                matchLabels:
                  {{- include "kelvin-operator.selector" . | nindent 18 }}
        {{- end }}
      topologySpreadConstraints:
        {{- with .Values.topologySpreadConstraints }}
        {{- toYaml . | nindent 8 }}
        {{- else }}
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              {{- include "kelvin-operator.selector" . | nindent 14 }}
          # The pods that an upgrade is about to replace do not count.
          matchLabelKeys: [pod-template-hash]
        {{- end }}
      containers:
      - name: operator
        image: "{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}"
        imagePullPolicy: {{ .Values.image.pullPolicy }}
        env:
        {{- with .Values.env }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
        - name: KELVIN_WATCH_NAMESPACES
          value: {{ join "," .Values.watchNamespaces | quote }}
        - name: KELVIN_NODE_IMAGE
          value: {{ .Values.nodeImage | quote }}
        - name: KELVIN_LEADER_ELECTION
          value: {{ .Values.leaderElection | quote }}
        # One for each release, so that two in a namespace both work.
        - name: KELVIN_LEASE_NAME
          value: {{ include "kelvin-operator.name" . }}
        - name: KELVIN_UPGRADE_AUTOMATIC
          value: {{ .Values.clusterUpgrades.automatic | quote }}
        - name: KELVIN_UPGRADE_PAUSE
          value: {{ .Values.clusterUpgrades.pause }}
        - name: KELVIN_LOG_LEVEL
          value: {{ .Values.logLevel | quote }}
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
          {{- toYaml .Values.resources | nindent 10 }}
        {{- with .Values.securityContext }}
        securityContext:
          {{- toYaml . | nindent 10 }}
        {{- end }}
        volumeMounts:
        - name: tmp
          mountPath: /tmp
      volumes:
      - name: tmp
        emptyDir: {}
