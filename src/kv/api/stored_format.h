// Reads the cluster's format in a transaction, for decisions that must agree with its other reads.
#pragma once

#include "base/cluster_format.h"
#include "kv/api/txn.h"
#include "runtime/task.h"

namespace steno::kv {

// Returns at least kOldestServedFormat.
Task<KvResult<ClusterFormat>> ReadStoredFormat(Txn* txn);

}  // namespace steno::kv
