{{- include "steno.check" . }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ .Release.Name }}
  labels:
    {{- include "steno.nodeLabels" . | nindent 4 }}
spec:
  serviceName: {{ .Release.Name }}
  replicas: {{ .Values.nodes }}
  # All start at once, since each needs others to be ready; updates go one by one all the same.
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      {{- include "steno.nodeLabels" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "steno.nodeLabels" . | nindent 8 }}
        {{- with .Values.podLabels }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      {{- with .Values.podAnnotations }}
      annotations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      {{- $spec := include "steno.podSpec" . }}
      {{- if .Values.pod }}
      {{- $spec = include "steno.mergedPodSpec" . }}
      {{- end }}
      {{- $spec | nindent 6 }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ . }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.storage.size }}
{{- if gt (int .Values.nodes) 1 }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ .Release.Name }}
  labels:
    {{- include "steno.labels" . | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      {{- include "steno.nodeLabels" . | nindent 6 }}
{{- end }}
