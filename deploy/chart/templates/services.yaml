# Names of the nodes for each other. They need them before they are ready, above all when all of
# them were lost at once.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}
  labels:
    {{- include "steno.labels" . | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    {{- include "steno.nodeLabels" . | nindent 4 }}
  ports:
    - {name: nodes, port: 26257, targetPort: nodes}
---
# For the preStop hook: this name resolves only while some pod is ready and not terminating.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-ready
  labels:
    {{- include "steno.labels" . | nindent 4 }}
spec:
  clusterIP: None
  selector:
    {{- include "steno.nodeLabels" . | nindent 4 }}
  ports:
    - {name: nodes, port: 26257, targetPort: nodes}
---
# For the preStop hook: a pod above this one is surplus. A pod cannot read the StatefulSet, and the
# number of nodes in its specification would restart it whenever that changes.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-last
  labels:
    {{- include "steno.labels" . | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    {{- include "steno.nodeLabels" . | nindent 4 }}
    statefulset.kubernetes.io/pod-name: {{ .Release.Name }}-{{ sub .Values.nodes 1 }}
  ports:
    - {name: nodes, port: 26257, targetPort: nodes}
---
# For clients: any node that is ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-sql
  labels:
    {{- include "steno.labels" . | nindent 4 }}
  {{- with .Values.service.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ .Values.service.type }}
  {{- if ne .Values.service.type "ClusterIP" }}
  # Otherwise login rules and the audit log see a machine's address instead of the client's.
  externalTrafficPolicy: Local
  {{- end }}
  selector:
    {{- include "steno.nodeLabels" . | nindent 4 }}
  ports:
    - {name: sql, port: 5432, targetPort: sql}
{{- with include "steno.etcdPort" . }}
---
# For etcd clients. It is separate so that service.type does not expose it outside the cluster.
apiVersion: v1
kind: Service
metadata:
  name: {{ $.Release.Name }}-etcd
  labels:
    {{- include "steno.labels" $ | nindent 4 }}
spec:
  selector:
    {{- include "steno.nodeLabels" $ | nindent 4 }}
  ports:
    - {name: etcd, port: {{ . }}, targetPort: etcd}
{{- end }}
{{- if .Values.networkPolicy }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ .Release.Name }}
  labels:
    {{- include "steno.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels:
      {{- include "steno.nodeLabels" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - ports:
        - {port: sql}
        - {port: http}
        {{- if include "steno.etcdPort" . }}
        - {port: etcd}
        {{- end }}
    - ports:
        - {port: nodes}
      from:
        - podSelector:
            matchLabels:
              {{- include "steno.labels" . | nindent 14 }}
{{- end }}
