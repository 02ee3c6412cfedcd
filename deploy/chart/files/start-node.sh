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
