// BackupScheduler: a node's part in the backups that the cluster takes by itself.
//
// Every node reads the schedule, reports it, and releases holds that have expired. A node with a
// destination also claims the runs that are due, each with a lease. If its flags differ from the
// schedule's, it stands aside until no node with those flags is left, and then replaces them.
//
// Thread-safe. To be destroyed the way a TaskScope is.
#pragma once

#include <array>
#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/synchronization/mutex.h"
#include "base/rng.h"
#include "kv/api/cluster_settings.h"
#include "monitor/tables.h"
#include "server/services/backup_records.h"
#include "server/services/backup_worker.h"

namespace steno::server {

struct BackupSchedulerOptions {
  BackupEnv env;
  const kv::ClusterSettings* settings = nullptr;
  uint32_t node = 0;
  std::string cluster;
  int64_t memory_bytes = 0;
  std::function<bool()> is_healthy;  // a node that is not claims no run
};

// All zero on a node without a destination.
struct BackupStatus {
  int64_t restorable_us = 0;
  int64_t overdue_us = 0;
  std::string error;
};

class BackupScheduler {
 public:
  // Starts it.
  BackupScheduler(BackupSchedulerOptions options, Rng rng);

  bool takes_backups() const { return options_.env.destination != nullptr; }
  BackupStatus Status() const ABSL_LOCKS_EXCLUDED(mu_);
  // This node's rows of the tables "backup_status" and "backup_runs".
  std::vector<monitor::TextRow> StatusRows() const;
  std::vector<monitor::TextRow> RunRows() const ABSL_LOCKS_EXCLUDED(mu_);

 private:
  int64_t NowUs() const { return options_.env.db->Now().wall_us(); }
  int64_t IntervalUs() const;
  int64_t HeartbeatEveryUs() const;
  Task<void> Watch();
  Task<sql::SqlStatus> Step();
  Task<sql::SqlStatus> ExpireHold(BackupLane lane, int64_t lease_expires_us);
  Task<sql::SqlStatus> Heartbeat(const BackupRecords* seen);
  Task<sql::SqlStatus> AdoptIfAbandoned(const BackupRecords* seen);
  Task<sql::SqlStatus> Claim(BackupLane lane);
  Task<void> Run(BackupLane lane, BackupJob job, std::shared_ptr<sql::JobLease> lease);

  const BackupSchedulerOptions options_;
  const int64_t started_us_ = options_.env.db->TimeOfDayUs();
  // Only Watch uses these three.
  Rng rng_;
  int64_t last_heartbeat_us_ = 0;
  int64_t reads_of_last_heartbeat_ = 0;
  std::array<std::atomic<bool>, kBackupLanes.size()> runs_here_ = {};
  mutable absl::Mutex mu_;
  BackupRecords records_ ABSL_GUARDED_BY(mu_);  // as last read
  int64_t read_us_ ABSL_GUARDED_BY(mu_) = 0;
  std::string step_error_ ABSL_GUARDED_BY(mu_);
  TaskScope calls_;  // of the workers, which live in `scope_`
  TaskScope scope_;
};

}  // namespace steno::server
