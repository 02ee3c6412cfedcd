# Three nodes, as deploy/chart renders them with its defaults: for clusters without helm.
#
#   kubectl apply -f deploy/kubernetes/steno.yaml
#   kubectl set image statefulset/steno steno=IMAGE         to upgrade it
#
# Nothing is encrypted, and nobody is asked for a password: whoever reaches a port can read and
# change all data. Put the image where the cluster finds it, and its name below.
# The admission policy that guards updates is cluster-scoped and needs Kubernetes 1.30.
# Do not edit: tests/deploy/chart.py --update writes this file.
# Digest: 24b424a36140a907
---
# Source: steno/templates/services.yaml
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: steno
  labels:
    app.kubernetes.io/name: steno
    app.kubernetes.io/instance: steno
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: steno
      app.kubernetes.io/instance: steno
      app.kubernetes.io/component: node
  policyTypes: [Ingress]
  ingress:
    - ports:
        - {port: sql}
        - {port: http}
    - ports:
        - {port: nodes}
      from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: steno
              app.kubernetes.io/instance: steno
---
# Source: steno/templates/disruptions.yaml
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: steno
  labels:
    app.kubernetes.io/name: steno
    app.kubernetes.io/instance: steno
    steno/guards-updates: "true"
spec:
  maxUnavailable: 1
  # A node that is down also fails the check. Without this, neither pod could be evicted.
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      app.kubernetes.io/name: steno
      app.kubernetes.io/instance: steno
    matchExpressions:
      - {key: app.kubernetes.io/component, operator: In, values: [node, replication-check]}
---
# Source: steno/templates/services.yaml
# Names of the nodes for each other. They need them before they are ready, above all when all of
# them were lost at once.
apiVersion: v1
kind: Service
metadata:
  name: steno
  labels:
    app.kubernetes.io/name: steno
    app.kubernetes.io/instance: steno
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: steno
    app.kubernetes.io/instance: steno
    app.kubernetes.io/component: node
  ports:
    - {name: nodes, port: 26257, targetPort: nodes}
---
# Source: steno/templates/services.yaml
# For clients: any node that is ready.
apiVersion: v1
kind: Service
metadata:
  name: steno-sql
  labels:
    app.kubernetes.io/name: steno
    app.kubernetes.io/instance: steno
spec:
  type: ClusterIP
  selector:
    app.kubernetes.io/name: steno
    app.kubernetes.io/instance: steno
    app.kubernetes.io/component: node
  ports:
    - {name: sql, port: 5432, targetPort: sql}
---
# Source: steno/templates/disruptions.yaml
# A node is ready as soon as it serves SQL, which says nothing about its replicas. This pod is ready
# only while every node is up and every range is fully replicated. It counts against the disruption
# budget, so the budget allows no disruption until a restarted node has caught up.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: steno-replication-check
  labels:
    app.kubernetes.io/name: steno
    app.kubernetes.io/instance: steno
spec:
  replicas: 1
  # A second ready pod would add to the budget.
  strategy: {type: Recreate}
  selector:
    matchLabels:
      app.kubernetes.io/name: steno
      app.kubernetes.io/instance: steno
      app.kubernetes.io/component: replication-check
  template:
    metadata:
      labels:
        app.kubernetes.io/name: steno
        app.kubernetes.io/instance: steno
        app.kubernetes.io/component: replication-check
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 1
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: check
          image: steno:0.2.0
          command: [sleep, infinity]
          env:
            - {name: STENO_INSECURE, value: "true"}
          readinessProbe:
            exec:
              command: [steno, node, status, "--host=steno:26257"]
            periodSeconds: 3
            timeoutSeconds: 3
            failureThreshold: 1
          resources:
            requests: {cpu: 20m, memory: 64Mi}
            limits: {memory: 256Mi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
---
# Source: steno/templates/nodes.yaml
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: steno
  labels:
    app.kubernetes.io/name: steno
    app.kubernetes.io/instance: steno
    app.kubernetes.io/component: node
spec:
  serviceName: steno
  replicas: 3
  # All start at once, since each needs others to be ready; updates go one by one all the same.
  podManagementPolicy: Parallel
  # Longer than a period of the replication check (disruptions.yaml), so that its result is current.
  minReadySeconds: 5
  selector:
    matchLabels:
      app.kubernetes.io/name: steno
      app.kubernetes.io/instance: steno
      app.kubernetes.io/component: node
  template:
    metadata:
      labels:
        app.kubernetes.io/name: steno
        app.kubernetes.io/instance: steno
        app.kubernetes.io/component: node
    spec:
      automountServiceAccountToken: false
      # Kubernetes would set STENO_PORT and others like it, which are no settings.
      enableServiceLinks: false
      terminationGracePeriodSeconds: 60
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  app.kubernetes.io/name: steno
                  app.kubernetes.io/instance: steno
                  app.kubernetes.io/component: node
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: steno
              app.kubernetes.io/instance: steno
              app.kubernetes.io/component: node
      containers:
        - name: steno
          image: steno:0.2.0
          args: [start]
          ports:
            - {name: sql, containerPort: 5432}
            - {name: http, containerPort: 8080}
            - {name: nodes, containerPort: 26257}
          env:
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: POD_NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            - {name: STENO_STORE, value: /var/lib/steno/data}
            - {name: STENO_INSECURE, value: "true"}
            - {name: STENO_LISTEN, value: ":26257"}
            - {name: STENO_SQL, value: ":5432"}
            - {name: STENO_HTTP, value: ":8080"}
            - {name: STENO_ADVERTISE, value: $(POD_NAME).steno.$(POD_NAMESPACE).svc}
            # One name for all pods: their number is nowhere in here, so another one restarts nobody.
            - {name: STENO_JOIN, value: "steno:26257"}
            - {name: STENO_DRAIN_WAIT, value: "10"}
            - {name: STENO_DRAIN_TIMEOUT, value: "30000"}
          # A node that waits for its cluster, or has no quorum, is alive: restarts would not help it.
          startupProbe:
            httpGet: {path: /livez, port: http}
            periodSeconds: 1
            failureThreshold: 600
          livenessProbe:
            httpGet: {path: /livez, port: http}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          # /ready would take healthy nodes out of the Service while another node is missing.
          readinessProbe:
            httpGet: {path: /health, port: http}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 2
          resources:
            limits:
              memory: 1Gi
            requests:
              cpu: 500m
              memory: 1Gi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - {name: data, mountPath: /var/lib/steno}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 10Gi
---
# Source: steno/templates/init.yaml
apiVersion: batch/v1
kind: Job
metadata:
  # A Job cannot be changed, so another specification makes another Job.
  name: steno-init-67534e99
  labels:
    app.kubernetes.io/name: steno
    app.kubernetes.io/instance: steno
spec:
  backoffLimit: 100
  template:
    metadata:
      labels:
        app.kubernetes.io/name: steno
        app.kubernetes.io/instance: steno
    spec:
      # A cluster that exists is left alone, so this may run as often as it likes.
      restartPolicy: OnFailure
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: init
          image: steno:0.2.0
          # Volumes may take minutes before the first node starts.
          args: [init, --if-needed, --wait=1800, --nodes=3, "--host=steno:26257"]
          env:
            - {name: STENO_INSECURE, value: "true"}
          resources:
            requests: {cpu: 10m, memory: 64Mi}
            limits: {memory: 256Mi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
---
# Source: steno/templates/disruptions.yaml
# The StatefulSet controller ignores disruption budgets: it replaces the highest outdated pod even if
# a lower one is down. This policy denies that deletion, and the controller retries it later.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: steno.default.steno-updates
  labels:
    app.kubernetes.io/name: steno
    app.kubernetes.io/instance: steno
spec:
  paramKind: {apiVersion: policy/v1, kind: PodDisruptionBudget}
  matchConstraints:
    resourceRules:
      - {apiGroups: [""], apiVersions: [v1], resources: [pods], operations: [DELETE]}
    objectSelector:
      matchLabels:
        app.kubernetes.io/name: steno
        app.kubernetes.io/instance: steno
        app.kubernetes.io/component: node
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
# Source: steno/templates/disruptions.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: steno.default.steno-updates
  labels:
    app.kubernetes.io/name: steno
    app.kubernetes.io/instance: steno
spec:
  policyName: steno.default.steno-updates
  validationActions: [Deny]
  # Looked up in the pod's namespace.
  paramRef:
    parameterNotFoundAction: Allow
    selector:
      matchLabels:
        app.kubernetes.io/name: steno
        app.kubernetes.io/instance: steno
        steno/guards-updates: "true"
