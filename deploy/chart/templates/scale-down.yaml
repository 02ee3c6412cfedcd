{{- /*
Every revision has this hook, because Argo CD and `helm template` cannot look up the current number
of nodes, and a rollback runs the hooks of the revision that it returns to.
*/ -}}
apiVersion: batch/v1
kind: Job
metadata:
  # kubectl cannot change a Job, so other values make another one.
  name: {{ .Release.Name }}-down-{{ toJson (list .Chart.Version .Values) | sha256sum | trunc 8 }}
  labels:
    {{- include "steno.labels" . | nindent 4 }}
    app.kubernetes.io/component: scale-down
  annotations:
    # If it fails, the upgrade or rollback fails and no pod is deleted.
    helm.sh/hook: pre-upgrade,pre-rollback
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  backoffLimit: 0
  ttlSecondsAfterFinished: 600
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
          command:
            - bash
            - -c
            - |
              {{- .Files.Get "files/remove-surplus-nodes.sh" | trim | replace "\n\n" "\n" | nindent 14 }}
            - remove-surplus-nodes
          args: [{{ quote .Release.Name }}, {{ quote .Release.Namespace }}, "{{ int .Values.nodes }}", "{{ .Release.Name }}:26257"]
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
