# Three nodes, as deploy/chart renders them with its defaults: for clusters without helm.
#
#   kubectl apply -f deploy/kubernetes/steno.yaml
#   kubectl set image statefulset/steno steno=IMAGE         to upgrade it
#
# First create the Secrets steno-node, steno-root and steno-password, as docs/kubernetes.md shows.
# Put the image where the cluster finds it, and its name below.
# Do not edit: tests/deploy/chart.py --update writes this file.
# Digest: 4b3bfb9383f55585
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
# For the preStop hook: a pod above this one is surplus. A pod cannot read the StatefulSet, and the
# number of nodes in its specification would restart it whenever that changes.
apiVersion: v1
kind: Service
metadata:
  name: steno-last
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
    statefulset.kubernetes.io/pod-name: steno-2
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
          command:
            - bash
            - -c
            - |
              #!/bin/bash
              # The command of a node's container.
              set -e
              # A pod that is added again gets the volume of a decommissioned node, and joins as a new one. The pod
              # in which the node was decommissioned must not, because it is about to be deleted.
              if [[ -e $STENO_STORE/DECOMMISSIONED && $(cat "$STENO_STORE.pod" 2>/dev/null) != "$POD_UID" ]]; then
                # The store is kept: that of a node which was given up as lost may have the last copy of a range.
                rm -rf "$STENO_STORE.decommissioned"
                mv "$STENO_STORE" "$STENO_STORE.decommissioned"
              fi
              # A node with a full disk must still start.
              echo "$POD_UID" >"$STENO_STORE.pod" || true
              # The locality is left out if the pod has no zone. settings.locality comes first.
              [[ -v STENO_LOCALITY || -z $POD_REGION ]] || export STENO_REGION=${STENO_REGION-$POD_REGION}
              STENO_LOCALITY=${STENO_LOCALITY-${POD_ZONE:+zone=$POD_ZONE}} exec steno "$@"
            - start-node
          args: [start]
          ports:
            - {name: sql, containerPort: 5432}
            - {name: http, containerPort: 8080}
            - {name: nodes, containerPort: 26257}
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
          # even if a lower one is down or catching up, and all surplus pods at once.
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
                    release=$1
                    limit_s=$2
                    patience_s=$3 # outlasts an election or a slow answer, which briefly hide a reason to wait
                    ordinal=${POD_NAME##*-}
                    port=${STENO_LISTEN##*:}
                    host=--host=127.0.0.1:$port
                    addresses() { getent hosts "$1.$POD_NAMESPACE.svc" | awk '{ print $1 }'; }
                    # The Service RELEASE-ready has the pods that are ready and not terminating.
                    is_leaving() {
                      local address
                      address=$(addresses "$release-$1.$release")
                      [[ $address ]] && ! addresses "$release-ready" | grep -qxF "$address"
                    }
                    # False after an uninstall or a scale to 0, where the nodes would wait for each other.
                    another_pod_stays() { [[ $(addresses "$release-ready") ]]; }
                    ordinals() { seq "$1" $((ordinal + $(addresses "$release" | wc -l))); }
                    # Prints the highest ordinal that the manifests want, unless that pod has no address now.
                    last_wanted() {
                      local last i
                      last=$(addresses "$release-last")
                      for i in $(ordinals 0); do
                        [[ $last && $(addresses "$release-$i.$release") == "$last" ]] && echo "$i" && return
                      done
                    }
                    id_at() {
                      steno node ls "$host" | awk -v address="$1:$port" '$2 == address && / yes / { print $1 }'
                    }
                    serves() { grep -q "^node $1 .*  serving$" <<<"$status"; }
                    holds_replica() { grep -q "^    r[0-9].* n$1:[0-9]" <<<"$status"; }
                    # Only a healthy voter helps. Restarting an unhealthy node may be its repair.
                    this_node_helps() {
                      local id
                      id=$(id_at "$STENO_ADVERTISE")
                      serves "$id" && holds_replica "$id"
                    }
                    # A spare that is down, or a lost node that has been replaced, does not count.
                    a_replica_is_missing() {
                      local id
                      while read -r _ _ id _; do
                        holds_replica "$id" && return 0
                      done < <(grep '^! node ' <<<"$status")
                      grep -q '^! range ' <<<"$status"
                    }
                    # Pods that are deleted together stop one at a time, the highest first.
                    a_higher_pod_is_next() {
                      local i
                      for i in $(ordinals $((ordinal + 1))); do
                        is_leaving "$i" && serves "$(id_at "$release-$i.$release.$POD_NAMESPACE.svc")" && return 0
                      done
                      return 1
                    }
                    give_up_at_the_limit() {
                      ((SECONDS < limit_s)) && return
                      echo "stopping after $SECONDS s although the cluster cannot spare this node" >&2
                      exit 1
                    }
                    # The node exits once it is decommissioned, which ends this hook too.
                    leave_if_surplus() {
                      local last is_surplus=false
                      while true; do
                        last=$(last_wanted)
                        if [[ $last ]] && ((last >= ordinal)); then
                          $is_surplus && steno node decommission --cancel "$host" "$STENO_ADVERTISE:$port"
                          return
                        fi
                        [[ $last ]] || { $is_surplus && another_pod_stays; } || return
                        $is_surplus || [[ $(id_at "$STENO_ADVERTISE") ]] || return
                        is_surplus=true
                        steno node decommission "$host" "$STENO_ADVERTISE:$port"
                        give_up_at_the_limit
                        sleep 2
                      done
                    }
                    # Once DNS shows this deletion, it shows the other changes of the same update too.
                    while ((SECONDS < patience_s)) && another_pod_stays && ! is_leaving "$ordinal"; do sleep 0.5; done
                    last_needed=$SECONDS
                    follows_a_pod=false
                    while true; do
                      leave_if_surplus
                      status=$(steno node status "$host")
                      has_problems=$?
                      if a_higher_pod_is_next && another_pod_stays; then
                        follows_a_pod=true
                        last_needed=$SECONDS
                      elif ((!has_problems)) && ! $follows_a_pod; then
                        exit 0
                      elif a_replica_is_missing && this_node_helps && another_pod_stays; then
                        last_needed=$SECONDS
                      elif ((SECONDS - last_needed >= patience_s)); then
                        exit 0
                      fi
                      give_up_at_the_limit
                      sleep 1
                    done
                  - wait-for-replicas
                  - "steno"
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
          # All pods share one certificate, so its expiry would leave the Service without any.
          readinessProbe:
            httpGet: {path: "/health?ignore=certificate", port: http}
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
  name: steno-init-ce1f113c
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
          args: [init, --if-needed, --wait=1800, --nodes=5, "--host=steno:26257"]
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
