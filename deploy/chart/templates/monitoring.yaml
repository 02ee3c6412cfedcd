{{- if .Values.monitoring }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ .Release.Name }}
  labels:
    {{- include "steno.labels" . | nindent 4 }}
    {{- with .Values.monitoringLabels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  selector:
    matchLabels:
      {{- include "steno.nodeLabels" . | nindent 6 }}
  podMetricsEndpoints:
    - {port: http, path: /metrics}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ .Release.Name }}
  labels:
    {{- include "steno.labels" . | nindent 4 }}
    {{- with .Values.monitoringLabels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  {{- .Files.Get "monitoring/alerts.yaml" | nindent 2 }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-dashboard
  labels:
    {{- include "steno.labels" . | nindent 4 }}
    grafana_dashboard: "1"
data:
  steno.json: |-
    {{- .Files.Get "monitoring/dashboard.json" | nindent 4 }}
{{- end }}
