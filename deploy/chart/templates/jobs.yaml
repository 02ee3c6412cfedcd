{{- /*
A Job with root's certificate. Takes "root" (the chart), "name", "container" (merged into the one
below), "spec" (of the Job), and optionally "annotations", "secrets" by volume, "pod" and "once".
*/ -}}
{{- define "steno.rootJob" -}}
{{- $secrets := deepCopy (.secrets | default dict) }}
{{- with .root.Values.tls.rootSecret }}{{ $_ := set $secrets "certs" . }}{{ end }}
{{- $container := dict "name" .name "image" .root.Values.image
      "securityContext" (include "steno.containerSecurity" . | fromYaml)
      "resources" (fromYaml "{requests: {cpu: 10m, memory: 64Mi}, limits: {memory: 256Mi}}") }}
{{- $container = mergeOverwrite $container .container }}
{{- $_ := set $container "env" (concat (include "steno.trust" .root | fromYamlArray) (.container.env | default list)) }}
{{- $mounts := list (dict "name" "tmp" "mountPath" "/tmp") }}
{{- $volumes := list (dict "name" "tmp" "emptyDir" dict) }}
{{- range $name, $secret := $secrets }}
{{- $mounts = append $mounts (dict "name" $name "mountPath" (print "/etc/steno/" $name) "readOnly" true) }}
{{- $volumes = append $volumes (dict "name" $name "secret" (dict "secretName" (toString $secret) "defaultMode" 0440)) }}
{{- end }}
{{- $_ = set $container "volumeMounts" $mounts }}
{{- $pod := dict "restartPolicy" "Never" "automountServiceAccountToken" false "enableServiceLinks" false
      "securityContext" (include "steno.jobSecurity" .root | fromYaml) "containers" (list $container) "volumes" $volumes }}
{{- $pod = mergeOverwrite $pod (include "steno.jobPlacement" .root | fromYaml) (.pod | default dict) }}
{{- $labels := set (include "steno.labels" .root | fromYaml) "app.kubernetes.io/component" .name }}
{{- $spec := set .spec "template" (dict "metadata" (dict "labels" $labels) "spec" $pod) }}
---
apiVersion: batch/v1
kind: Job
metadata:
  {{- $stem := printf "%s-%s-" (trunc 43 .root.Release.Name | trimAll "-.") .name }}
  {{- if .once }}
  generateName: {{ $stem }}
  {{- else }}
  # A Job cannot be changed, so another specification makes another Job.
  name: {{ $stem }}{{ toJson $spec | sha256sum | trunc 8 }}
  {{- end }}
  labels:
    {{- toYaml $labels | nindent 4 }}
  {{- with .annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  {{- toYaml $spec | nindent 2 }}
{{- end }}

{{- $host := printf "%s:26257" .Release.Name }}

{{- /*
Every revision has this hook, because Argo CD and `helm template` cannot look up the current number
of nodes, and a rollback runs the hooks of the revision that it returns to. If it fails, no pod is
deleted. kubectl runs it beside the deletions, where it removes the surplus nodes that are down.
*/}}
{{- include "steno.rootJob" (dict "root" . "name" "scale-down"
      "annotations" (dict "helm.sh/hook" "pre-upgrade,pre-rollback"
                          "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded")
      "spec" (dict "backoffLimit" 0 "ttlSecondsAfterFinished" 600)
      "container" (dict
        "command" (list "bash" "-c" (.Files.Get "files/remove-surplus-nodes.sh") "remove-surplus-nodes")
        "args" (list .Release.Name .Release.Namespace (toString (int .Values.nodes)) $host))) }}

{{- /* It names an image, so that a value which stays set does not finalize the next upgrade. */}}
{{- if eq (toString .Values.finalize) .Values.image }}
{{- include "steno.rootJob" (dict "root" . "name" "finalize"
      "spec" (dict "backoffLimit" 1000) "pod" (dict "restartPolicy" "OnFailure")
      "container" (dict "args" (list "cluster" "finalize" (print "--host=" $host)))) }}
{{- end }}
