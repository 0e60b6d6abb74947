{{- $name := include "holdfast.name" . }}
{{- $job := .Values.monitoring.job | default (printf "holdfast-%s.%s" .Release.Namespace .Release.Name) }}
{{- if .Values.monitoring.serviceMonitor }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ $name }}
  labels:
    {{- include "holdfast.labels" . | nindent 4 }}
    {{- with .Values.monitoring.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  selector:
    matchLabels:
      {{- include "holdfast.selector" . | nindent 6 }}
    matchExpressions:
      - {key: holdfast.io/scrape, operator: Exists}
  endpoints:
    - port: client
      path: /metrics
      interval: 15s
      # The rules and the dashboard take each job for one cluster.
      relabelings:
        - action: replace
          targetLabel: job
          replacement: {{ $job | quote }}
      {{- if .Values.tls.secretName }}
      scheme: https
      tlsConfig:
        serverName: {{ $name }}.{{ .Release.Namespace }}.svc
        ca:
          secret:
            name: {{ .Values.tls.secretName }}
            key: ca.crt
      {{- end }}
      {{- if .Values.auth.secretName }}
      authorization:
        credentials:
          name: {{ include "holdfast.monitoringToken" . }}
          key: token
      {{- end }}
{{- end }}
{{- if .Values.monitoring.rules }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ $name }}
  labels:
    {{- include "holdfast.labels" . | nindent 4 }}
    {{- with .Values.monitoring.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  {{- $runbooks := printf "%sdocs/monitoring.md" .Values.monitoring.documents }}
  {{- with .Values.monitoring.manual }}
  {{- $runbooks = printf "%s/monitoring.html" (trimSuffix "/" .) }}
  {{- end }}
  {{- .Files.Get "files/alerts.yaml" | replace "runbook_url: docs/monitoring.md" (printf "runbook_url: %s" $runbooks) | nindent 2 }}
  {{- /* The rule would fire for ever if the job had another name. An upgrade with --reuse-values lacks the value. */}}
  {{- if and (or .Values.monitoring.serviceMonitor .Values.monitoring.job) (ne (toString .Values.monitoring.absentAlert) "false") }}
    - name: holdfast-release
      rules:
        - alert: HoldfastClusterAbsent
          expr: {{ printf "absent(up{job=%q})" $job | quote }}
          for: 2m
          labels:
            severity: critical
            # Not in the selector: a job that the chart does not scrape may lack this label.
            namespace: {{ .Release.Namespace | quote }}
          annotations:
            summary: {{ printf "Prometheus finds no peer of %s" $job | quote }}
            description: No pod has an address, or none is scraped. No other alert of this cluster can fire.
            runbook_url: {{ printf "%s#holdfastclusterabsent" $runbooks | quote }}
  {{- end }}
{{- end }}
{{- if .Values.monitoring.dashboard }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-dashboard
  labels:
    {{- include "holdfast.labels" . | nindent 4 }}
    grafana_dashboard: "1"
data:
  holdfast.json: |
    {{- .Files.Get "files/dashboard.json" | nindent 4 }}
{{- end }}
