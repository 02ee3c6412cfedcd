{{- /*
A restore is no state of the release: as one, it would run again after a rollback or a new image. So
its Job has no name, which `kubectl create` accepts, and `kubectl apply` refuses.
*/}}
{{- $host := printf "%s:26257" .Release.Name }}
{{- $restore := .Values.restore | default dict }}
{{- if $restore.from }}
{{- if .Release.IsUpgrade }}
{{- fail "restore.from is only for `helm template --show-only templates/restore.yaml`" }}
{{- end }}
{{- if not (or .Values.backup.secret .Values.backup.serviceAccount) }}
{{- fail "restore.from needs backup.secret or backup.serviceAccount" }}
{{- end }}
{{- if and $restore.table $restore.database }}
{{- fail "restore.table and restore.database exclude each other" }}
{{- end }}
{{- if and $restore.as (not (or $restore.table $restore.database)) }}
{{- fail "restore.as needs restore.table or restore.database" }}
{{- end }}
{{- $args := list "restore" (print "--host=" $host) }}
{{- range $flag := list "from" "at" "table" "database" "as" }}
{{- with get $restore $flag }}{{ $args = append $args (printf "--%s=%s" $flag .) }}{{ end }}
{{- end }}
{{- $container := dict "args" $args
      "resources" (fromYaml "{requests: {cpu: 100m, memory: 512Mi}, limits: {memory: 2Gi}}") }}
{{- $secrets := dict }}
{{- $pod := dict }}
{{- with .Values.backup.secret }}
{{- $_ := set $container "envFrom" (list (dict "secretRef" (dict "name" .))) }}
{{- end }}
{{- with .Values.backup.serviceAccount }}{{ $_ := set $pod "serviceAccountName" . }}{{ end }}
{{- with .Values.backup.encryptionSecret }}
{{- $_ := set $secrets "encryption" . }}
{{- $_ := set $container "env" (list (dict "name" "STENO_ENCRYPTION_KEY_FILE" "value" "/etc/steno/encryption/backup.key")) }}
{{- end }}
{{- include "steno.rootJob" (dict "root" . "name" "restore" "once" true "spec" (dict "backoffLimit" 0)
      "container" $container "secrets" $secrets "pod" $pod) }}
{{- else if or $restore.at $restore.table $restore.database $restore.as }}
{{- fail "the values below restore need restore.from" }}
{{- end }}
