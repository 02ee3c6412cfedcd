// BackupWorker: one scheduled run on a thread of its own, between its claim and its end.
//
// The destination blocks, possibly forever, as a hung network file system does. So nobody joins the
// thread, and it reaches the node only through a gate that closes when the worker is destroyed.
// To be destroyed the way a TaskScope is.
#pragma once

#include <functional>
#include <memory>

#include "net/rpc/rpc.h"
#include "runtime/clock.h"
#include "runtime/executor.h"
#include "runtime/task.h"
#include "server/services/backup_destination.h"
#include "sql/services/job_lease.h"

namespace steno::server {

// The pointers outlive the workers.
struct BackupEnv {
  kv::Db* db = nullptr;
  Executor* executor = nullptr;
  const Clock* clock = nullptr;
  std::shared_ptr<const BackupDestination> destination;  // null: this node takes no backups
  std::function<void(rpc::ExportQuery, rpc::AdminHandlers::Done<rpc::ExportAnswer>)> export_page;
  Executor* control_executor = nullptr;  // renews the lease of a run
};

class BackupWorker {
 public:
  // `calls` runs what the thread asks of the node. Both pointers outlive the worker.
  BackupWorker(const BackupEnv* env, TaskScope* calls, BackupLane lane,
               std::shared_ptr<sql::JobLease> lease);
  ~BackupWorker();
  BackupWorker(const BackupWorker&) = delete;

  // Renews the lease for as long as the job makes progress.
  Task<BackupOutcome> Run(BackupJob job);

 private:
  class Gate;
  const BackupEnv& env_;
  const std::shared_ptr<sql::JobLease> lease_;
  const std::shared_ptr<Gate> gate_;
};

}  // namespace steno::server
