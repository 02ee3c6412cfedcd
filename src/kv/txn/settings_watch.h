// SettingsWatch: keeps a node's ClusterSettings and ReplicationFactors up to date.
#pragma once

#include <cstdint>
#include <functional>

#include "kv/api/cluster_settings.h"
#include "kv/api/txn.h"
#include "kv/txn/commit/replication_factors.h"
#include "runtime/executor.h"
#include "runtime/task.h"

namespace steno::txn {

inline constexpr int64_t kSettingsWatchNs = 1'000'000'000;

// Receives the value of kv::RowIdFloorKey, or 0 if there is none.
using OnRowIdFloor = std::function<void(int64_t floor, kv::Timestamp read_at)>;

// Reads them every kSettingsWatchNs until `scope` ends. All outlive that. What cannot be read now
// stays as it was. `then`: after each time.
void WatchSettings(kv::Db* db, kv::ClusterSettings* settings, ReplicationFactors* factors,
                   Executor* executor, TaskScope* scope, OnRowIdFloor on_floor,
                   std::function<void()> then);

}  // namespace steno::txn
