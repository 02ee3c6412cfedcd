{{- /* Only an upgrade that lowers `nodes` has its hook, so other upgrades need no running cluster. */}}
{{- $hooks := dict }}
{{- $current := lookup "apps/v1" "StatefulSet" .Release.Namespace .Release.Name }}
{{- $before := dig "spec" "replicas" 0 $current | int }}
{{- if gt $before (int .Values.nodes) }}
{{- $_ := set $hooks "scale-down" "pre-upgrade" }}
{{- end }}
{{- /*
A rollback runs the stored hooks of the revision that it returns to, so every revision needs that one.
The list is empty only for `helm template`, whose users would apply the hook as an ordinary Job.
*/}}
{{- if lookup "apps/v1" "StatefulSet" .Release.Namespace "" }}
{{- $_ := set $hooks "rollback" "pre-rollback" }}
{{- end }}
{{- range $name, $hook := $hooks }}
{{- with $ }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ .Release.Name }}-{{ $name }}
  labels:
    {{- include "steno.labels" . | nindent 4 }}
  annotations:
    # If it fails, the upgrade or rollback fails and no pod is deleted.
    helm.sh/hook: {{ $hook }}
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  backoffLimit: 0
  template:
    metadata:
      labels:
        {{- include "steno.labels" . | nindent 8 }}
    spec:
      restartPolicy: Never
      {{- with include "steno.jobPlacement" . }}
      {{- . | nindent 6 }}
      {{- end }}
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        {{- include "steno.jobSecurity" . | nindent 8 }}
      containers:
        - name: decommission
          image: {{ .Values.image }}
          {{- if eq $hook "pre-rollback" }}
          command:
            - bash
            - -c
            - |
              {{- .Files.Get "files/remove-surplus-nodes.sh" | trim | replace "\n\n" "\n" | nindent 14 }}
            - remove-surplus-nodes
          args: [{{ quote .Release.Name }}, {{ quote .Release.Namespace }}, "{{ int .Values.nodes }}", "{{ .Release.Name }}:26257"]
          {{- else }}
          args:
            - node
            - decommission
            - --wait
            - --host={{ .Release.Name }}:26257
            {{- range untilStep (int .Values.nodes) $before 1 }}
            - {{ $.Release.Name }}-{{ . }}.{{ $.Release.Name }}.{{ $.Release.Namespace }}.svc:26257
            {{- end }}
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
          secret: {secretName: {{ quote .Values.tls.rootSecret }}, defaultMode: 0440}
      {{- end }}
{{- end }}
{{- end }}
