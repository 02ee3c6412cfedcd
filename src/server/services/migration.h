// Migration: brings a cluster that has stopped below kOldestServedFormat to the newest format.
//
// Every node tries it, in one transaction that runs the upgrade steps (sql/catalog/upgrade/steps.h)
// and sets steno.format. So one attempt commits, and an interrupted one leaves nothing. Until then
// a node opens no sessions and runs no jobs, but takes part in Raft and serves KV requests.
//
// Thread-safe.
#pragma once

#include <atomic>
#include <string>

#include "absl/base/thread_annotations.h"
#include "absl/status/status.h"
#include "absl/synchronization/mutex.h"
#include "kv/api/cluster_settings.h"
#include "kv/api/txn.h"
#include "runtime/task.h"

namespace steno::store {
class Messenger;
}

namespace steno::server {

class Migration {
 public:
  // `settings` outlives it. `has_old_store`: see disk/unmigrated_store.h.
  Migration(kv::ClusterSettings* settings, bool has_old_store)
      : settings_(settings), has_old_store_(has_old_store) {}

  // Until the settings are read the store decides, so that other nodes wait for nothing.
  bool is_pending() const;
  absl::Status CheckDone() const;
  // Retries until the cluster has a format that is served. The pointers outlive the task.
  Task<void> Run(kv::Db* db, const store::Messenger* messenger);

 private:
  void NoteObstacle(std::string obstacle);

  kv::ClusterSettings* const settings_;
  const bool has_old_store_;
  std::atomic<bool> is_done_ = false;  // a slow read of the settings may bring the old format back
  mutable absl::Mutex mu_;
  std::string obstacle_ ABSL_GUARDED_BY(mu_);  // why the last attempt failed
};

}  // namespace steno::server
