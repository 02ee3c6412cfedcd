#!/bin/bash
# The hook before an upgrade or rollback: decommissions the nodes whose pods that would delete.
set -u
release=$1
namespace=$2
nodes=$3 # afterwards
host=$4

address_of() { echo "$release-$1.$release.$namespace.svc"; }

# The cluster also knows the nodes that are down, and DNS also knows the pods if no node answers.
# So a cluster that is broken can be changed, as long as that removes no pod.
surplus=()
while read -r _ address _; do
  ordinal=${address%%.*}
  ordinal=${ordinal#"$release-"}
  if [[ $address == "$(address_of "$ordinal"):"* ]] && ((ordinal >= nodes)); then
    surplus[ordinal]=$address
  fi
done < <(steno node ls --host="$host")
for ((ordinal = nodes; ; ordinal++)); do
  [[ -v surplus[ordinal] ]] && continue
  getent hosts "$(address_of "$ordinal")" >/dev/null || break
  surplus[ordinal]=$(address_of "$ordinal"):26257
done

((${#surplus[@]} == 0)) || exec steno node decommission --wait --host="$host" "${surplus[@]}"
