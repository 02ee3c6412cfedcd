// SettingsWatch: keeps a node's ClusterSettings and ReplicationFactors up to date.
#pragma once

#include <functional>

#include "kv/api/cluster_settings.h"
#include "kv/api/txn.h"
#include "kv/txn/commit/replication_factors.h"
#include "runtime/executor.h"
#include "runtime/task.h"

namespace steno::txn {

inline constexpr int64_t kSettingsWatchNs = 1'000'000'000;

// Reads them every kSettingsWatchNs until `scope` ends. All outlive that. What cannot be read now
// stays as it was. `then`: after each time; may be empty.
void WatchSettings(kv::Db* db, kv::ClusterSettings* settings, ReplicationFactors* factors,
                   Executor* executor, TaskScope* scope, std::function<void()> then = nullptr);

}  // namespace steno::txn
