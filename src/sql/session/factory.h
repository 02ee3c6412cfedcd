// SessionFactoryImpl: opens sessions over one kv::Db and catalog cache. One a node. Thread-safe.
#pragma once

#include <memory>
#include <utility>
#include <vector>

#include "absl/synchronization/mutex.h"
#include "base/rng.h"
#include "sql/activity/activity.h"
#include "sql/activity/cluster_view.h"
#include "sql/activity/retry_watch.h"
#include "sql/catalog/catalog.h"
#include "sql/coordination/notification_backlog.h"
#include "sql/services/advisory_locks.h"
#include "sql/services/dropped_rows.h"
#include "sql/services/plan_cache.h"
#include "sql/services/row_ids.h"
#include "sql/services/sequences.h"
#include "sql/services/statistics.h"
#include "sql/services/table_locks.h"
#include "sql/session/session.h"
#include "sql/session/state/lookups/initial_settings_reader.h"
#include "sql/session/state/services.h"

namespace steno::sql {

struct IndexBuild;    // schema/online_index.h
struct CrowdedCells;  // exec/vector_indexes.h

struct SessionFactoryOptions {
  Rng rng{0};
  // Runs what sessions leave behind, and timers. Outlives the factory.
  Executor* executor = nullptr;
  // See SessionServices. Null: `executor`.
  Executor* control_executor = nullptr;
  int connections_max = 0;  // what max_connections shows; 0: its default
  DroppedRowsOptions dropped_rows;
  // For what statements and transactions keep; outlives the factory. Null: no limit.
  MemoryPool* memory = nullptr;
  // For rows that statements have no memory for; outlives the factory. Null: those fail.
  SpillSpace* spill = nullptr;
  // Outlives the factory; null: background work runs at full speed.
  BackgroundBudget* background = nullptr;
  // Outlives the factory; null: this node coordinates nothing.
  coord::Coordination* coordination = nullptr;
  // Outlives the factory; null: there are no other nodes.
  ClusterAccess* cluster = nullptr;
  // As this node knows them; outlive the factory. Null: they have their defaults.
  kv::ClusterSettings* cluster_settings = nullptr;
  // Outlives the factory; null: the node cannot subscribe.
  SourceConnector* sources = nullptr;
  uint64_t system_id = 0;   // identifies the cluster to consumers of changes
  std::string region = {};  // what steno.region shows
  int64_t large_change_rows = kLargeChangeRows;
  int64_t txn_locks_max = kTxnLocksMax;
  // See kv::GetOptions::recurs. If empty, it never is.
  std::function<bool()> is_far_from_catalog = nullptr;
  // Returns the round trip to the farthest node. May be empty.
  std::function<int64_t()> round_trip_us = nullptr;
  // While it returns true, no session opens (server/services/migration.h). May be empty.
  std::function<bool()> is_migrating = nullptr;
};

// Sessions must be closed and destroyed before it. It is to be destroyed the way a TaskScope is.
class SessionFactoryImpl final : public SessionFactory {
 public:
  SessionFactoryImpl(kv::Db* db, Catalog* catalog, SessionFactoryOptions options);
  ~SessionFactoryImpl() override;

  Task<SqlResult<LoginSecret>> FindSecret(std::string user) override;
  Task<SqlResult<std::unique_ptr<Session>>> Open(SessionOptions options) override;
  std::vector<std::pair<std::string, std::string>> ReportedSettings(
      const Session& session) const override;
  uint32_t ProcessIdBase() const override { return process_id_base_; }
  void CancelByKey(int32_t process_id, uint32_t key) override {
    cluster_view_.CancelByKey(process_id, key);
  }
  SessionTotals Totals() const override;
  const SessionServices& services() const { return services_; }
  Task<std::string> Answer(std::string question) override {
    if (question.starts_with(kSequenceQuestion)) return sequences_.AnswerNode(std::move(question));
    return cluster_view_.Answer(std::move(question));
  }

 private:
  // 28000, 42501 and 53300 for a user who may not come in.
  SqlStatus Admit(const Roles& roles, const std::string& user,
                  const DatabaseDescriptor& database) const;

  // Goes on with it in a session of the node's own.
  Task<void> ContinueIndexBuild(IndexBuild build);
  // The same for the upkeep of an index of vectors.
  Task<void> TendCells(CrowdedCells cells);
  Rng ForkRng();

  // Keeps and returns the settings that a login has read. Without any, returns those kept last,
  // because root must get in to diagnose a cluster that has no quorum.
  LoginSettings KeepOrRecall(std::optional<LoginSettings> read);

  const int connections_max_;
  const std::function<bool()> is_migrating_;
  const std::string secret_;          // of a cluster that has none
  const std::unique_ptr<kv::Db> db_;  // an InterruptibleDb
  RowIds row_ids_;
  Sequences sequences_;
  Activities activities_;
  TaskScope scope_;
  AdvisoryLocks advisory_locks_;
  const DroppedRows dropped_rows_;
  Statistics statistics_;
  PlanCache plan_cache_;
  StatementStats statement_stats_;
  RetryWatch retry_watch_;
  TableLocks table_locks_;
  SharedNotifications notifications_;
  std::shared_ptr<VectorIndexes> vector_indexes_;
  const uint32_t process_id_base_;
  ClusterView cluster_view_;
  const std::unique_ptr<DeadlockWatch> deadlock_watch_;
  const SessionServices services_;
  absl::Mutex mu_;
  Rng rng_ ABSL_GUARDED_BY(mu_);
  LoginSettings initial_settings_ ABSL_GUARDED_BY(mu_);
  TaskScope own_sessions_;  // the last member: they use all others
};

}  // namespace steno::sql
