{{- /* Only an upgrade that lowers `nodes` has this hook, so other upgrades need no running cluster. */}}
{{- $current := lookup "apps/v1" "StatefulSet" .Release.Namespace .Release.Name }}
{{- $before := dig "spec" "replicas" 0 $current | int }}
{{- if gt $before (int .Values.nodes) }}
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ .Release.Name }}-scale-down
  labels:
    {{- include "steno.labels" . | nindent 4 }}
  annotations:
    # If it fails, the upgrade fails and no pod is deleted.
    helm.sh/hook: pre-upgrade
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  backoffLimit: 0
  template:
    metadata:
      labels:
        {{- include "steno.labels" . | nindent 8 }}
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        {{- include "steno.podSecurity" . | nindent 8 }}
      containers:
        - name: decommission
          image: {{ .Values.image }}
          args:
            - node
            - decommission
            - --wait
            - --host={{ .Release.Name }}:26257
            {{- range untilStep (int .Values.nodes) $before 1 }}
            - {{ $.Release.Name }}-{{ . }}.{{ $.Release.Name }}.{{ $.Release.Namespace }}.svc:26257
            {{- end }}
          env:
            {{- include "steno.trust" . | nindent 12 }}
          resources:
            requests: {cpu: 10m, memory: 64Mi}
            limits: {memory: 256Mi}
          securityContext:
            {{- include "steno.containerSecurity" . | nindent 12 }}
          {{- if .Values.tls.rootSecret }}
          volumeMounts:
            - {name: certs, mountPath: /etc/steno/certs, readOnly: true}
          {{- end }}
      {{- if .Values.tls.rootSecret }}
      volumes:
        - name: certs
          secret: {secretName: {{ .Values.tls.rootSecret }}, defaultMode: 0440}
      {{- end }}
{{- end }}
