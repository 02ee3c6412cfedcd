// SettingsWatch: keeps a node's ClusterSettings, ReplicationFactors and PublishedGoals up to date.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "kv/api/cluster_settings.h"
#include "kv/api/txn.h"
#include "kv/txn/commit/published_goals.h"
#include "kv/txn/commit/replication_factors.h"
#include "runtime/executor.h"
#include "runtime/task.h"

namespace steno::txn {

inline constexpr int64_t kSettingsWatchNs = 1'000'000'000;

// A key that is read together with the settings.
struct WatchedKey {
  kv::Key key;
  // Receives an empty value if there is none. Returns false if the value is corrupt.
  std::function<bool(const std::string& value, kv::Timestamp read_at)> on_read;
};

// The node's copies of what is watched.
struct WatchedCopies {
  kv::ClusterSettings* settings = nullptr;
  ReplicationFactors* factors = nullptr;
  PublishedGoals* goals = nullptr;
};

// Reads them every kSettingsWatchNs until `scope` ends. All outlive that. What cannot be read now
// stays as it was. `then`: after each time.
void WatchSettings(kv::Db* db, WatchedCopies copies, Executor* executor, TaskScope* scope,
                   std::vector<WatchedKey> others, std::function<void()> then);

}  // namespace steno::txn
