// What the parts of a subscription's worker share: the definition that it runs, its status, and its
// connections to both ends.
#pragma once

#include <atomic>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/synchronization/mutex.h"
#include "sql/catalog/replication/replication_records.h"
#include "sql/replication/environment.h"
#include "sql/replication/source.h"
#include "sql/subscriber/target_table.h"
#include "sql/workers/local_session.h"

namespace steno::sql {

// Thread-safe once the worker has filled in the public members.
class SubscriptionJob {
 public:
  ReplicationEnv env;
  SessionFactory* sessions = nullptr;
  WorkerProcesses* processes = nullptr;
  TaskScope* scope = nullptr;  // destroyed before `sessions`
  Subscription subscription;
  Origin origin;  // when the job began; only the worker's own task uses and changes `log`
  std::shared_ptr<const int32_t> process;

  void Stop() { stopped_ = true; }
  bool stopped() const { return stopped_; }
  // Cancels the statements of its sessions. One that is just starting may miss that, so the caller
  // repeats it until the job has ended.
  void CancelStatements();
  // 57014 once it is stopped.
  SqlStatus CheckStop() const;
  // Stops the job if the subscription has been changed, and returns CheckStop(). 55000 if the
  // cluster was recovered after the subscription's creation.
  Task<SqlStatus> CheckCurrent();

  SubscriptionWorker status() const;
  void UpdateStatus(const std::function<void(SubscriptionWorker&)>& update);

  // `check_cancel` is as in SourceOptions.
  Task<SqlResult<std::unique_ptr<SourceConnection>>> Connect(
      bool replication, std::function<SqlStatus()> check_cancel) const;
  // The session acts as the subscription's owner, without triggers and foreign keys. It has to be
  // closed.
  Task<SqlResult<std::shared_ptr<LocalSession>>> OpenSession(std::shared_ptr<const int32_t> id,
                                                             SubscriptionWork work);
  // 42P01 if the table has been dropped.
  Task<SqlResult<LocalTable>> FindTable(Subscription::Table entry) const;
  // Returns the call of steno.advance_subscription(). `time` becomes the table's `copied_time`, or
  // the origin's `last_commit_time` if `table` is 0.
  BoundStatement Advance(DescriptorId table, uint64_t previous_lsn, uint64_t lsn,
                         int64_t time) const;
  // Whether the cluster's format has room for those times.
  bool StoresTimes() const;

 private:
  std::atomic<bool> stopped_ = false;
  mutable absl::Mutex mu_;
  SubscriptionWorker status_ ABSL_GUARDED_BY(mu_);
  std::vector<std::weak_ptr<LocalSession>> opened_ ABSL_GUARDED_BY(mu_);
};

}  // namespace steno::sql
