{{- if .Values.backup.to }}
{{- if not (and (hasPrefix "s3://" .Values.backup.to) (or .Values.backup.secret .Values.backup.serviceAccount)) }}
{{- fail "backup.to is s3://BUCKET/PREFIX, and backup.secret names the Secret with the keys of that store, or backup.serviceAccount an account that may use it" }}
{{- end }}
{{- if not (include "steno.backupByNodes" .) }}
{{- $secrets := dict }}
{{- with .Values.tls.rootSecret }}{{ $_ := set $secrets "certs" . }}{{ end }}
{{- with .Values.backup.encryptionSecret }}{{ $_ := set $secrets "encryption" . }}{{ end }}
{{- range $kind, $schedule := dict "full" .Values.backup.full "incremental" .Values.backup.incremental }}
{{- if $schedule }}
---
apiVersion: batch/v1
kind: CronJob
metadata:
  {{- $name := printf "%s-backup-%s" $.Release.Name $kind }}
  {{- /* The name of a CronJob has at most 52 characters. */}}
  {{- if gt (len $name) 52 }}
  {{- $name = printf "%s-%s-backup-%s" (trunc 24 $.Release.Name | trimAll "-.") (sha256sum $.Release.Name | trunc 8) $kind }}
  {{- end }}
  name: {{ $name }}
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
      {{- with dig "deadline" $kind (get (dict "full" 82800 "incremental" 3600) $kind) $.Values.backup | int }}
      # A Job whose pod cannot start would otherwise block all later ones.
      activeDeadlineSeconds: {{ . }}
      {{- end }}
      template:
        metadata:
          labels:
            {{- include "steno.labels" $ | nindent 12 }}
        spec:
          restartPolicy: OnFailure
          {{- with include "steno.jobPlacement" $ }}
          {{- . | nindent 10 }}
          {{- end }}
          {{- with $.Values.backup.serviceAccount }}
          serviceAccountName: {{ quote . }}
          {{- end }}
          automountServiceAccountToken: false
          enableServiceLinks: false
          securityContext:
            {{- include "steno.jobSecurity" $ | nindent 12 }}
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
                - secretRef: {name: {{ quote . }}}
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
              secret: {secretName: {{ quote $secret }}, defaultMode: 0440}
            {{- end }}
          {{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
