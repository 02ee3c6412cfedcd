{{- define "steno.labels" -}}
app.kubernetes.io/name: steno
app.kubernetes.io/instance: {{ .Release.Name }}
{{- end }}

{{/* Nodes alone: the Job that makes the cluster has the labels above, too. */}}
{{- define "steno.nodeLabels" -}}
{{ include "steno.labels" . }}
app.kubernetes.io/component: node
{{- end }}

{{/* `helm upgrade --reuse-values` from an older chart leaves this value unset. */}}
{{- define "steno.replicaWait" -}}
{{- dig "replicaWait" 3600 .Values.drain | int }}
{{- end }}

{{/* Numbers from a values file are floats, and toString would print a million as 1e+06. */}}
{{- define "steno.setting" -}}
{{- if kindIs "float64" . }}{{ toJson . }}{{ else }}{{ toString . }}{{ end }}
{{- end }}

{{/* The port of settings.etcd; empty if that is not set, or is reachable only from within the pod. */}}
{{- define "steno.etcdPort" -}}
{{- $address := .Values.settings.etcd | default "" | toString }}
{{- if not (regexMatch "^(localhost:|127[.]|.::1.:)" $address) }}
{{- regexFind ":[0-9]+$" $address | trimPrefix ":" }}
{{- end }}
{{- end }}

{{/*
The nodes' pod specification with .Values.pod merged in. mergeOverwrite replaces lists, so the
chart's containers and volumes are added back unless .Values.pod has one of the same name.
*/}}
{{- define "steno.mergedPodSpec" -}}
{{- $own := include "steno.podSpec" . | fromYaml }}
{{- $merged := mergeOverwrite (deepCopy $own) (deepCopy .Values.pod) }}
{{- range $list := list "containers" "volumes" }}
{{- with get $.Values.pod $list }}
{{- $names := list }}
{{- range . }}{{ $names = append $names .name }}{{ end }}
{{- $kept := list }}
{{- range get $own $list | default list }}
{{- if not (has .name $names) }}{{ $kept = append $kept . }}{{ end }}
{{- end }}
{{- $_ := set $merged $list (concat $kept .) }}
{{- end }}
{{- end }}
{{- toYaml $merged }}
{{- end }}

{{/* What a Job needs of .Values.pod to pull the image, and to run where the nodes may. */}}
{{- define "steno.jobPlacement" -}}
{{- with pick (.Values.pod | default dict) "imagePullSecrets" "nodeSelector" "tolerations" }}{{ toYaml . }}{{ end }}
{{- end }}

{{/* A namespace that admits only certain user ids for the nodes requires them of the Jobs too. */}}
{{- define "steno.jobSecurity" -}}
{{- with (.Values.pod).securityContext }}
{{- toYaml (mergeOverwrite (include "steno.podSecurity" $ | fromYaml) (deepCopy .)) }}
{{- else }}
{{- include "steno.podSecurity" . }}
{{- end }}
{{- end }}

{{/* Not empty if the nodes take the backups. An older chart's values lack backup.by. */}}
{{- define "steno.backupByNodes" -}}
{{- if and .Values.backup.to (eq (dig "by" "cronjobs" .Values.backup) "nodes") }}true{{ end }}
{{- end }}

{{- define "steno.check" -}}
{{- if include "steno.backupByNodes" . }}
{{- if or (ne .Values.backup.full "17 3 * * *") (ne .Values.backup.incremental "*/5 * * * *") }}
{{- fail "backup.full and backup.incremental are the schedules of CronJobs; with backup.by=nodes, leave them at their defaults" }}
{{- end }}
{{- range $flag := list "backup-to" "backup-keep" "backup-key-file" }}
{{- if hasKey $.Values.settings $flag }}
{{- fail (printf "settings.%s and backup.by=nodes exclude each other" $flag) }}
{{- end }}
{{- end }}
{{- end }}
{{- if (.Values.loginRules).configMap }}
{{- if .Values.insecure }}
{{- fail "loginRules.configMap and insecure=true exclude each other" }}
{{- end }}
{{- if or (hasKey .Values.settings "hba-file") (hasKey .Values.settings "ident-file") }}
{{- fail "loginRules.configMap sets settings.hba-file and settings.ident-file itself" }}
{{- end }}
{{- end }}
{{- $secrets := or .Values.tls.nodeSecret .Values.tls.rootSecret .Values.rootPasswordSecret }}
{{- if and .Values.insecure $secrets }}
{{- fail "tls.*, rootPasswordSecret and insecure=true exclude each other" }}
{{- end }}
{{- if not (or .Values.insecure (and .Values.tls.nodeSecret .Values.tls.rootSecret)) }}
{{- fail "set tls.nodeSecret and tls.rootSecret, or insecure=true if you accept that nothing is encrypted and that whoever reaches a port can read and change all data" }}
{{- end }}
{{- range $flag := list "store" "listen" "sql" "http" "advertise" "join" "insecure" "certs-dir" "region" "drain-wait" "drain-timeout" }}
{{- if hasKey $.Values.settings $flag }}
{{- fail (printf "settings.%s is the chart's own; see the other values" $flag) }}
{{- end }}
{{- end }}
{{- end }}

{{/* What the "restricted" pod security standard asks for. */}}
{{- define "steno.podSecurity" -}}
runAsNonRoot: true
runAsUser: 10001
runAsGroup: 10001
fsGroup: 10001
fsGroupChangePolicy: OnRootMismatch
seccompProfile:
  type: RuntimeDefault
{{- end }}

{{- define "steno.containerSecurity" -}}
allowPrivilegeEscalation: false
readOnlyRootFilesystem: true
capabilities:
  drop: [ALL]
{{- end }}

{{- define "steno.trust" -}}
{{- if .Values.insecure -}}
- {name: STENO_INSECURE, value: "true"}
{{- else -}}
- {name: STENO_CERTS_DIR, value: /etc/steno/certs}
{{- end }}
{{- end }}

{{- define "steno.podSpec" -}}
{{- $replicaWait := include "steno.replicaWait" . | int }}
{{- $backup := ternary .Values.backup dict (not (empty (include "steno.backupByNodes" .))) }}
{{- $stopSeconds := add .Values.drain.wait .Values.drain.timeout 20 -}}
automountServiceAccountToken: false
{{- with $backup.serviceAccount }}
serviceAccountName: {{ quote . }}
{{- end }}
# Kubernetes would set STENO_PORT and others like it, which are no settings.
enableServiceLinks: false
terminationGracePeriodSeconds: {{ add $replicaWait $stopSeconds }}
securityContext:
  {{- include "steno.podSecurity" . | nindent 2 }}
affinity:
  podAntiAffinity:
    {{- if eq .Values.spread "machine" }}
    requiredDuringSchedulingIgnoredDuringExecution:
      - topologyKey: kubernetes.io/hostname
        labelSelector:
          matchLabels:
            {{- include "steno.nodeLabels" . | nindent 12 }}
    {{- else }}
    preferredDuringSchedulingIgnoredDuringExecution:
      - weight: 100
        podAffinityTerm:
          topologyKey: kubernetes.io/hostname
          labelSelector:
            matchLabels:
              {{- include "steno.nodeLabels" . | nindent 14 }}
    {{- end }}
topologySpreadConstraints:
  - topologyKey: topology.kubernetes.io/zone
    maxSkew: 1
    whenUnsatisfiable: ScheduleAnyway
    labelSelector:
      matchLabels:
        {{- include "steno.nodeLabels" . | nindent 8 }}
containers:
  - name: steno
    image: {{ .Values.image }}
    command:
      - bash
      - -c
      - |
        {{- .Files.Get "files/start-node.sh" | trim | nindent 8 }}
      - start-node
    args: [start]
    ports:
      - {name: sql, containerPort: 5432}
      - {name: http, containerPort: 8080}
      - {name: nodes, containerPort: 26257}
      {{- with include "steno.etcdPort" . }}
      - {name: etcd, containerPort: {{ . }}}
      {{- end }}
    env:
      - name: POD_NAME
        valueFrom: {fieldRef: {fieldPath: metadata.name}}
      - name: POD_UID
        valueFrom: {fieldRef: {fieldPath: metadata.uid}}
      - name: POD_NAMESPACE
        valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
      # Kubernetes 1.35 and later copy these labels from the machine.
      - name: POD_ZONE
        valueFrom: {fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/zone']"}}
      - name: POD_REGION
        valueFrom: {fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/region']"}}
      {{- with .Values.region }}
      - {name: STENO_REGION, value: {{ quote . }}}
      {{- end }}
      - {name: STENO_STORE, value: /var/lib/steno/data}
      {{- include "steno.trust" . | nindent 6 }}
      - {name: STENO_LISTEN, value: ":26257"}
      - {name: STENO_SQL, value: ":5432"}
      - {name: STENO_HTTP, value: ":8080"}
      - {name: STENO_ADVERTISE, value: $(POD_NAME).{{ .Release.Name }}.$(POD_NAMESPACE).svc}
      # One name for all pods: their number is nowhere in here, so another one restarts nobody.
      - {name: STENO_JOIN, value: "{{ .Release.Name }}:26257"}
      - {name: STENO_DRAIN_WAIT, value: {{ .Values.drain.wait | quote }}}
      - {name: STENO_DRAIN_TIMEOUT, value: {{ mul .Values.drain.timeout 1000 | quote }}}
      {{- with $backup.to }}
      - {name: STENO_BACKUP_TO, value: {{ quote . }}}
      {{- end }}
      {{- with $backup.keep }}
      - {name: STENO_BACKUP_KEEP, value: {{ quote . }}}
      {{- end }}
      {{- if $backup.encryptionSecret }}
      - {name: STENO_BACKUP_KEY_FILE, value: /etc/steno/encryption/backup.key}
      {{- end }}
      {{- /* Six runs of the default schedule. The nodes cannot know how often the CronJobs run. */}}
      {{- if and .Values.backup.to (not $backup) (eq .Values.backup.incremental "*/5 * * * *") (not (hasKey .Values.settings "backup-max-age")) }}
      - {name: STENO_BACKUP_MAX_AGE, value: "1800"}
      {{- end }}
      {{- if (.Values.loginRules).configMap }}
      - {name: STENO_HBA_FILE, value: /etc/steno/login/pg_hba.conf}
      - {name: STENO_IDENT_FILE, value: /etc/steno/login/pg_ident.conf}
      {{- end }}
      {{- range $flag, $value := .Values.settings }}
      - {name: STENO_{{ $flag | replace "-" "_" | upper }}, value: {{ include "steno.setting" $value | quote }}}
      {{- end }}
    {{- with $backup.secret }}
    envFrom:
      - secretRef: {name: {{ quote . }}}
    {{- end }}
    {{- if $replicaWait }}
    # The StatefulSet controller ignores the disruption budget: it deletes the highest outdated pod
    # even if a lower one is down or catching up, and all surplus pods at once.
    lifecycle:
      preStop:
        exec:
          command:
            - bash
            - -c
            - |
              {{- .Files.Get "files/wait-for-replicas.sh" | trim | replace "\n\n" "\n" | nindent 14 }}
            - wait-for-replicas
            - {{ quote .Release.Name }}
            - {{ quote $replicaWait }}
            - "15"
    {{- end }}
    # A node that waits for its cluster, or has no quorum, is alive: restarts would not help it.
    startupProbe:
      httpGet: {path: /livez, port: http}
      periodSeconds: 1
      failureThreshold: 600
      terminationGracePeriodSeconds: {{ $stopSeconds }}
    livenessProbe:
      httpGet: {path: /livez, port: http}
      periodSeconds: 10
      timeoutSeconds: 5
      failureThreshold: 6
      # A node that hangs must not get the pod's long grace period.
      terminationGracePeriodSeconds: {{ $stopSeconds }}
    # /ready would take healthy nodes out of the Service while another node is missing.
    # All pods share one certificate, so its expiry would leave the Service without any.
    readinessProbe:
      httpGet: {path: "/health?ignore=certificate", port: http}
      periodSeconds: 2
      timeoutSeconds: 2
      failureThreshold: 2
    resources:
      {{- toYaml .Values.resources | nindent 6 }}
    securityContext:
      {{- include "steno.containerSecurity" . | nindent 6 }}
    volumeMounts:
      - {name: data, mountPath: /var/lib/steno}
      {{- if .Values.tls.nodeSecret }}
      - {name: certs, mountPath: /etc/steno/certs, readOnly: true}
      {{- end }}
      {{- if (.Values.loginRules).configMap }}
      - {name: login-rules, mountPath: /etc/steno/login, readOnly: true}
      {{- end }}
      {{- if $backup.encryptionSecret }}
      - {name: encryption, mountPath: /etc/steno/encryption, readOnly: true}
      {{- end }}
{{- if or .Values.tls.nodeSecret $backup.encryptionSecret }}
volumes:
  {{- with .Values.tls.nodeSecret }}
  - name: certs
    secret: {secretName: {{ quote . }}, defaultMode: 0440}
  {{- end }}
  {{- with (.Values.loginRules).configMap }}
  - name: login-rules
    configMap: {name: {{ quote . }}}
  {{- end }}
  {{- with $backup.encryptionSecret }}
  - name: encryption
    secret: {secretName: {{ quote . }}, defaultMode: 0440}
  {{- end }}
{{- end }}
{{- end }}
