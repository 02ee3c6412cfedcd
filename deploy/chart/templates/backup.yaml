{{- if .Values.backup.to }}
{{- if not (and (hasPrefix "s3://" .Values.backup.to) (or .Values.backup.secret .Values.backup.serviceAccount)) }}
{{- fail "backup.to is s3://BUCKET/PREFIX, and backup.secret names the Secret with the keys of that store, or backup.serviceAccount an account that may use it" }}
{{- end }}
{{- $secrets := dict }}
{{- with .Values.tls.rootSecret }}{{ $_ := set $secrets "certs" . }}{{ end }}
{{- with .Values.backup.encryptionSecret }}{{ $_ := set $secrets "encryption" . }}{{ end }}
{{- range $kind, $schedule := dict "full" .Values.backup.full "incremental" .Values.backup.incremental }}
{{- if $schedule }}
---
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ $.Release.Name }}-backup-{{ $kind }}
  labels:
    {{- include "steno.labels" $ | nindent 4 }}
spec:
  schedule: {{ $schedule | quote }}
  # One that is late goes on where the last one was.
  concurrencyPolicy: Forbid
  successfulJobsHistoryLimit: 1
  jobTemplate:
    spec:
      backoffLimit: 3
      template:
        metadata:
          labels:
            {{- include "steno.labels" $ | nindent 12 }}
        spec:
          restartPolicy: OnFailure
          {{- with $.Values.backup.serviceAccount }}
          serviceAccountName: {{ . }}
          {{- end }}
          automountServiceAccountToken: false
          enableServiceLinks: false
          securityContext:
            {{- include "steno.podSecurity" $ | nindent 12 }}
          containers:
            - name: backup
              image: {{ $.Values.image }}
              args: [backup, "--to={{ $.Values.backup.to }}", "--host={{ $.Release.Name }}:26257"
                     {{- if eq $kind "incremental" }}, --incremental
                     {{- else if $.Values.backup.keep }}, "--keep={{ $.Values.backup.keep }}"{{ end }}]
              env:
                {{- include "steno.trust" $ | nindent 16 }}
                {{- if $.Values.backup.encryptionSecret }}
                - {name: STENO_ENCRYPTION_KEY_FILE, value: /etc/steno/encryption/backup.key}
                {{- end }}
              {{- with $.Values.backup.secret }}
              envFrom:
                - secretRef: {name: {{ . }}}
              {{- end }}
              resources:
                requests: {cpu: 100m, memory: 128Mi}
                limits: {memory: 1Gi}
              securityContext:
                {{- include "steno.containerSecurity" $ | nindent 16 }}
              {{- if $secrets }}
              volumeMounts:
                {{- range $name, $_ := $secrets }}
                - {name: {{ $name }}, mountPath: /etc/steno/{{ $name }}, readOnly: true}
                {{- end }}
              {{- end }}
          {{- if $secrets }}
          volumes:
            {{- range $name, $secret := $secrets }}
            - name: {{ $name }}
              secret: {secretName: {{ $secret }}, defaultMode: 0440}
            {{- end }}
          {{- end }}
{{- end }}
{{- end }}
{{- end }}
