# Three nodes, as deploy/chart renders them with its defaults: for clusters without helm.
#
#   kubectl apply -f deploy/kubernetes/steno.yaml
#   kubectl set image statefulset/steno steno=IMAGE         to upgrade it
#
# First create the Secrets steno-node, steno-root and steno-password, as docs/kubernetes.md shows.
# Put the image where the cluster finds it, and its name below.
# Do not edit: tests/deploy/chart.py --update writes this file.
# Digest: c1846c723e16efe3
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
# Source: steno/templates/nodes.yaml
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: steno
  labels:
    app.kubernetes.io/name: steno
    app.kubernetes.io/instance: steno
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: steno
      app.kubernetes.io/instance: steno
      app.kubernetes.io/component: node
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
# For the preStop hook: this name resolves only while some pod is ready and not terminating.
apiVersion: v1
kind: Service
metadata:
  name: steno-ready
  labels:
    app.kubernetes.io/name: steno
    app.kubernetes.io/instance: steno
spec:
  clusterIP: None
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
      terminationGracePeriodSeconds: 3660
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
          image: steno:0.5.0
          # Only a shell can leave the locality out if the pod has no zone. settings.locality comes first.
          command:
            - bash
            - -c
            - >-
              [[ -v STENO_LOCALITY || -z $POD_REGION ]] || export STENO_REGION=${STENO_REGION-$POD_REGION};
              STENO_LOCALITY=${STENO_LOCALITY-${POD_ZONE:+zone=$POD_ZONE}} exec steno "$@"
            - steno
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
            # Kubernetes 1.35 and later copy these labels from the machine.
            - name: POD_ZONE
              valueFrom: {fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/zone']"}}
            - name: POD_REGION
              valueFrom: {fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/region']"}}
            - {name: STENO_STORE, value: /var/lib/steno/data}
            - {name: STENO_CERTS_DIR, value: /etc/steno/certs}
            - {name: STENO_LISTEN, value: ":26257"}
            - {name: STENO_SQL, value: ":5432"}
            - {name: STENO_HTTP, value: ":8080"}
            - {name: STENO_ADVERTISE, value: $(POD_NAME).steno.$(POD_NAMESPACE).svc}
            # One name for all pods: their number is nowhere in here, so another one restarts nobody.
            - {name: STENO_JOIN, value: "steno:26257"}
            - {name: STENO_DRAIN_WAIT, value: "10"}
            - {name: STENO_DRAIN_TIMEOUT, value: "30000"}
          # The StatefulSet controller ignores the disruption budget: it deletes the highest outdated pod
          # even if a lower one is down or catching up.
          lifecycle:
            preStop:
              exec:
                command:
                  - bash
                  - -c
                  - |
                    #!/bin/bash
                    # The preStop hook: delays SIGTERM while the cluster cannot spare this node, which keeps voting.
                    set -u
                    ready_service=$1 # resolves to the pods that are ready and not terminating
                    limit_s=$2
                    patience_s=$3 # outlasts an election or a slow answer, which briefly hide a reason to wait
                    port=${STENO_LISTEN##*:}
                    holds_replica() { grep -q "^    r[0-9].* n$1:[0-9]" <<<"$status"; }
                    # Only a healthy voter helps. Restarting an unhealthy node may be its repair.
                    this_node_helps() {
                      local id
                      id=$(steno node ls --host="127.0.0.1:$port" |
                        awk -v address="$STENO_ADVERTISE:$port" '$2 == address && / yes / { print $1 }')
                      grep -q "^node $id .*  serving$" <<<"$status" && holds_replica "$id"
                    }
                    # A spare that is down, or a lost node that has been replaced, does not count.
                    a_replica_is_missing() {
                      local id
                      while read -r _ _ id _; do
                        holds_replica "$id" && return 0
                      done < <(grep '^! node ' <<<"$status")
                      grep -q '^! range ' <<<"$status"
                    }
                    # False after an uninstall or a scale to 0, where the nodes would wait for each other.
                    another_pod_stays() { getent hosts "$ready_service.$POD_NAMESPACE.svc" >/dev/null; }
                    last_needed=0
                    until status=$(steno node status --host="127.0.0.1:$port"); do
                      if a_replica_is_missing && this_node_helps && another_pod_stays; then
                        last_needed=$SECONDS
                      elif ((SECONDS - last_needed >= patience_s)); then
                        exit 0
                      fi
                      if ((SECONDS >= limit_s)); then
                        echo "stopping after $limit_s s although the cluster is not fully replicated" >&2
                        exit 1
                      fi
                      sleep 1
                    done
                  - wait-for-replicas
                  - steno-ready
                  - "3600"
                  - "15"
          # A node that waits for its cluster, or has no quorum, is alive: restarts would not help it.
          startupProbe:
            httpGet: {path: /livez, port: http}
            periodSeconds: 1
            failureThreshold: 600
            terminationGracePeriodSeconds: 60
          livenessProbe:
            httpGet: {path: /livez, port: http}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
            # A node that hangs must not get the pod's long grace period.
            terminationGracePeriodSeconds: 60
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
            - {name: certs, mountPath: /etc/steno/certs, readOnly: true}
      volumes:
        - name: certs
          secret: {secretName: "steno-node", defaultMode: 0440}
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
  name: steno-init-ce671a3d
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
          image: steno:0.5.0
          # Volumes may take minutes before the first node starts.
          args: [init, --if-needed, --wait=1800, --nodes=3, "--host=steno:26257"]
          env:
            - {name: STENO_CERTS_DIR, value: /etc/steno/certs}
            - {name: STENO_PASSWORD_FILE, value: /etc/steno/password/password}
          resources:
            requests: {cpu: 10m, memory: 64Mi}
            limits: {memory: 256Mi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - {name: certs, mountPath: /etc/steno/certs, readOnly: true}
            - {name: password, mountPath: /etc/steno/password, readOnly: true}
      volumes:
        - name: certs
          secret: {secretName: "steno-root", defaultMode: 0440}
        - name: password
          secret: {secretName: "steno-password", defaultMode: 0440}
