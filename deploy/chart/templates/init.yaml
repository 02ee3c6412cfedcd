{{- define "steno.initSpec" -}}
# A cluster that exists is left alone, so this may run as often as it likes.
restartPolicy: OnFailure
{{- with include "steno.jobPlacement" . }}
{{- . | nindent 0 }}
{{- end }}
automountServiceAccountToken: false
enableServiceLinks: false
securityContext:
  {{- include "steno.jobSecurity" . | nindent 2 }}
containers:
  - name: init
    image: {{ .Values.image }}
    # Volumes may take minutes before the first node starts.
    {{- /*
    The pods that an upgrade adds can be a majority, and would create a second cluster while the old
    ones are down. `helm template` cannot tell an upgrade from an installation, so both need an answer
    from all N pods, which are a majority of 2N - 1.
    */}}
    {{- $nodes := sub (mul 2 .Values.nodes) 1 }}
    args: [init, --if-needed, --wait=1800, --nodes={{ $nodes }}, "--host={{ .Release.Name }}:26257"]
    env:
      {{- include "steno.trust" . | nindent 6 }}
      {{- if eq (toString .Values.defaults) "postgres" }}
      - {name: STENO_DEFAULTS, value: postgres}
      {{- end }}
      {{- with .Values.locale }}
      - {name: STENO_LOCALE, value: {{ quote . }}}
      {{- end }}
      {{- if .Values.rootPasswordSecret }}
      - {name: STENO_PASSWORD_FILE, value: /etc/steno/password/password}
      {{- end }}
    resources:
      requests: {cpu: 10m, memory: 64Mi}
      limits: {memory: 256Mi}
    securityContext:
      {{- include "steno.containerSecurity" . | nindent 6 }}
    {{- if .Values.tls.rootSecret }}
    volumeMounts:
      - {name: certs, mountPath: /etc/steno/certs, readOnly: true}
      {{- if .Values.rootPasswordSecret }}
      - {name: password, mountPath: /etc/steno/password, readOnly: true}
      {{- end }}
    {{- end }}
{{- if .Values.tls.rootSecret }}
volumes:
  - name: certs
    secret: {secretName: {{ quote .Values.tls.rootSecret }}, defaultMode: 0440}
  {{- if .Values.rootPasswordSecret }}
  - name: password
    secret: {secretName: {{ quote .Values.rootPasswordSecret }}, defaultMode: 0440}
  {{- end }}
{{- end }}
{{- end }}
{{- $spec := include "steno.initSpec" . -}}
apiVersion: batch/v1
kind: Job
metadata:
  # A Job cannot be changed, so another specification makes another Job.
  name: {{ .Release.Name }}-init-{{ sha256sum $spec | trunc 8 }}
  labels:
    {{- include "steno.labels" . | nindent 4 }}
spec:
  backoffLimit: 100
  template:
    metadata:
      labels:
        {{- include "steno.labels" . | nindent 8 }}
    spec:
      {{- $spec | nindent 6 }}
