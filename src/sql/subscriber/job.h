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
#include "sql/results/text_sink.h"
#include "sql/session/session.h"
#include "sql/subscriber/target_table.h"

namespace steno::sql {

// The process ids of a node's workers. Thread-safe.
class WorkerProcesses {
 public:
  explicit WorkerProcesses(uint32_t base) : base_(base) {}
  // Returns null if all are taken. The id is free again when the last copy is destroyed.
  std::shared_ptr<const int32_t> Take();

 private:
  const uint32_t base_;
  absl::Mutex mu_;
  std::map<int32_t, std::weak_ptr<const int32_t>> taken_ ABSL_GUARDED_BY(mu_);
};

// A session that applies changes: as the subscription's owner, without triggers and foreign keys.
// Thread-compatible.
class LocalSession {
 public:
  LocalSession(std::unique_ptr<Session> session, std::shared_ptr<const int32_t> process)
      : process_(std::move(process)), session_(std::move(session)) {}

  // Both return the number of rows in the tag.
  Task<SqlResult<int64_t>> Run(std::string sql, TextSink* sink = nullptr);
  Task<SqlResult<int64_t>> Run(BoundStatement statement);
  Task<void> Close() { return session_->Close(); }

 private:
  const std::shared_ptr<const int32_t> process_;
  const std::unique_ptr<Session> session_;
  // Names, by text and parameter types.
  std::map<std::pair<std::string, std::vector<uint32_t>>, std::string> prepared_;
  TextSink sink_;
};

// Thread-safe once the worker has filled in the public members.
class SubscriptionJob {
 public:
  ReplicationEnv env;
  SessionFactory* sessions = nullptr;
  WorkerProcesses* processes = nullptr;
  TaskScope* scope = nullptr;  // destroyed before `sessions`
  Subscription subscription;
  Origin origin;  // when the job began
  std::shared_ptr<const int32_t> process;

  void Stop() { stopped_ = true; }
  bool stopped() const { return stopped_; }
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
  // The result has to be closed.
  Task<SqlResult<std::unique_ptr<LocalSession>>> OpenSession(std::shared_ptr<const int32_t> id,
                                                             SubscriptionWork work);
  // 42P01 if the table has been dropped.
  Task<SqlResult<LocalTable>> FindTable(Subscription::Table entry) const;
  // Returns the call of steno.advance_subscription().
  BoundStatement Advance(DescriptorId table, uint64_t previous_lsn, uint64_t lsn) const;

 private:
  std::atomic<bool> stopped_ = false;
  mutable absl::Mutex mu_;
  SubscriptionWorker status_ ABSL_GUARDED_BY(mu_);
};

}  // namespace steno::sql
