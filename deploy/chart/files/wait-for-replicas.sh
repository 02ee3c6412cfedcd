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
