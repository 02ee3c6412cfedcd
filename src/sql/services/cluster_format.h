// Whether the cluster has been finalized to a format (kv/api/cluster_formats.h).
#pragma once

#include "kv/api/cluster_formats.h"
#include "kv/api/txn.h"
#include "runtime/task.h"
#include "sql/types/sql_error.h"

namespace steno::sql {

// Asks this node's copy of the setting, which lags after a start and after a finalize. Use it where
// the older behavior is still correct. Without settings there is no cluster.
inline bool IsKnownToHaveFormat(const kv::ClusterSettings* settings, kv::ClusterFormat format) {
  return settings == nullptr || kv::HasFormat(*settings, format);
}

// The same, but reads the stored setting before it returns false. Use it where the answer decides
// what is stored or refused. The pointers outlive the task.
Task<SqlResult<bool>> ReadHasFormat(kv::Db* db, const kv::ClusterSettings* settings,
                                    kv::ClusterFormat format);

// As the two above, but they return the format itself, and at least kOldestServedFormat.
ClusterFormat KnownFormat(const kv::ClusterSettings* settings);
Task<SqlResult<ClusterFormat>> ReadFormat(kv::Db* db, const kv::ClusterSettings* settings);
// Returns the format that `txn` sees.
Task<SqlResult<ClusterFormat>> ReadFormatIn(kv::Txn* txn);

}  // namespace steno::sql
