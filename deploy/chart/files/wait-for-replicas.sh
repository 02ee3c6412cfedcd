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
