{{- if gt (int .Values.nodes) 1 }}
# A node is ready as soon as it serves SQL, which says nothing about its replicas. This pod is ready
# only while every node is up and every range is fully replicated. It counts against the disruption
# budget, so the budget allows no disruption until a restarted node has caught up.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ .Release.Name }}-replication-check
  labels:
    {{- include "steno.labels" . | nindent 4 }}
spec:
  replicas: 1
  # A second ready pod would add to the budget.
  strategy: {type: Recreate}
  selector:
    matchLabels:
      {{- include "steno.labels" . | nindent 6 }}
      app.kubernetes.io/component: replication-check
  template:
    metadata:
      labels:
        {{- include "steno.labels" . | nindent 8 }}
        app.kubernetes.io/component: replication-check
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 1
      {{- with pick .Values.pod "imagePullSecrets" "nodeSelector" "priorityClassName" "serviceAccountName" "tolerations" }}
      {{- toYaml . | nindent 6 }}
      {{- end }}
      securityContext:
        {{- include "steno.podSecurity" . | nindent 8 }}
      containers:
        - name: check
          image: {{ .Values.image }}
          command: [sleep, infinity]
          env:
            {{- include "steno.trust" . | nindent 12 }}
          readinessProbe:
            exec:
              command: [steno, node, status, "--host={{ .Release.Name }}:26257"]
            periodSeconds: 3
            timeoutSeconds: 3
            failureThreshold: 1
          resources:
            requests: {cpu: 20m, memory: 64Mi}
            limits: {memory: 256Mi}
          securityContext:
            {{- include "steno.containerSecurity" . | nindent 12 }}
          {{- if .Values.tls.rootSecret }}
          volumeMounts:
            - {name: certs, mountPath: /etc/steno/certs, readOnly: true}
      volumes:
        - name: certs
          secret: {secretName: {{ .Values.tls.rootSecret }}, defaultMode: 0440}
          {{- end }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ .Release.Name }}
  labels:
    {{- include "steno.labels" . | nindent 4 }}
    {{- if include "steno.guardsUpdates" . }}
    steno/guards-updates: "true"
    {{- end }}
spec:
  maxUnavailable: 1
  # A node that is down also fails the check. Without this, neither pod could be evicted.
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      {{- include "steno.labels" . | nindent 6 }}
    matchExpressions:
      - {key: app.kubernetes.io/component, operator: In, values: [node, replication-check]}
{{- end }}
{{- if include "steno.guardsUpdates" . }}
{{- $name := printf "%s.%s.steno-updates" .Release.Name .Release.Namespace }}
---
# The StatefulSet controller ignores disruption budgets: it replaces the highest outdated pod even if
# a lower one is down. This policy denies that deletion, and the controller retries it later.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $name }}
  labels:
    {{- include "steno.labels" . | nindent 4 }}
spec:
  paramKind: {apiVersion: policy/v1, kind: PodDisruptionBudget}
  matchConstraints:
    resourceRules:
      - {apiGroups: [""], apiVersions: [v1], resources: [pods], operations: [DELETE]}
    objectSelector:
      matchLabels:
        {{- include "steno.nodeLabels" . | nindent 8 }}
  matchConditions:
    - name: by-the-controller
      expression: >-
        request.userInfo.username in
        ['system:serviceaccount:kube-system:statefulset-controller', 'system:kube-controller-manager']
    # A pod that is already down may always be replaced: the update may be its repair.
    - name: pod-is-ready
      expression: >-
        has(oldObject.status.conditions) &&
        oldObject.status.conditions.exists(c, c.type == 'Ready' && c.status == 'True')
  validations:
    - expression: params.status.disruptionsAllowed > 0
      reason: Forbidden
      message: >-
        the update waits until all Steno nodes are up and all ranges are fully replicated
        (see steno node status); to update a pod that is down, delete it
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: {{ $name }}
  labels:
    {{- include "steno.labels" . | nindent 4 }}
spec:
  policyName: {{ $name }}
  validationActions: [Deny]
  # Looked up in the pod's namespace.
  paramRef:
    parameterNotFoundAction: Allow
    selector:
      matchLabels:
        {{- include "steno.labels" . | nindent 8 }}
        steno/guards-updates: "true"
{{- end }}
