// Launcher: runs the jobs of pg_cron. Every node has one, and the one that holds the lease works.
//
//   each second:  FindInstallation ─► lease ─► JobTables::List ─► PlanJobs ─► a task per action
//   a run:        JobTables::Claim ─► CommandRunner ─► JobTables::Finish
//
// A run starts only after its claim has committed, and a claim uses up the tick, so a tick starts
// at most once. The lease fences every commit of the claims and of the runs. The next holder
// records the runs that it finds as failed, and does not repeat them.
//
// Without the extension it makes one read of range 1 every few seconds.
// Thread-safe. To be destroyed the way a TaskScope is, before the session factory.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>

#include "base/rng.h"
#include "kv/api/cluster_settings.h"
#include "sql/cron/job_tables.h"

namespace steno::sql::cron {

// Everything outlives the launcher.
struct LauncherEnv {
  kv::Db* db = nullptr;
  Executor* executor = nullptr;
  Executor* control_executor = nullptr;  // renews the lease
  const kv::ClusterSettings* settings = nullptr;
  SessionFactory* sessions = nullptr;
  WorkerProcesses* processes = nullptr;
  int32_t node = 0;
  kv::Key pause_key;                 // while it has a value, no job runs
  std::function<bool()> is_leaving;  // the node then starts no more runs. Thread-safe
};

struct LauncherGauges {
  std::atomic<int64_t> paused = 0;  // 1 if the extension is there, but may not run jobs
  // These two are 0 unless the node holds the lease.
  std::atomic<int64_t> running = 0;
  std::atomic<int64_t> failing = 0;
};

class Launcher {
 public:
  // Starts it.
  Launcher(LauncherEnv env, Rng rng);

  const LauncherGauges& gauges() const { return gauges_; }

 private:
  struct Term;  // the time for which it holds the lease
  struct Orders;

  Task<void> Watch();
  Task<SqlResult<Orders>> ReadOrders(kv::Txn* txn) const;
  Task<SqlStatus> Follow(Orders orders);
  Task<SqlStatus> BeginTerm(Installation installation);
  Task<SqlStatus> EndTerm();
  Task<SqlStatus> LaunchDue();
  void Report(const SqlStatus& status);

  const LauncherEnv env_;
  LauncherGauges gauges_;
  // Only Watch uses these three.
  Rng rng_;
  std::shared_ptr<Term> term_;
  std::string last_error_;
  TaskScope scope_;
};

}  // namespace steno::sql::cron
