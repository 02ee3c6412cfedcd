// StatementStats: how often the statements of a node ran and how long they took, for
// pg_stat_statements and for the statement history.
//
//   session: Find(role, database, text) ─► StatementCounts ─ AddRun, AddCall
//
// A run is one successful attempt, without the commit: pg_stat_statements counts these. A call is
// what the client has waited for, with retries and the implicit commit, whether or not it failed:
// the history counts these.
//
// Statements that differ only in constants and comments are one. What has run longest ago is
// forgotten where there are more than kStatementsMax. Thread-safe.
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string_view>
#include <tuple>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/container/flat_hash_map.h"
#include "absl/synchronization/mutex.h"
#include "monitor/statements/bucket.h"
#include "sql/expr/server_view.h"

namespace steno::sql {

struct FinishedCall {
  int64_t began_us = 0;
  int64_t micros = 0;
  int64_t rows = 0;
  std::string_view sqlstate = {};  // empty if it succeeded
};

class StatementCounts {
 public:
  explicit StatementCounts(StatementInfo info)
      : user_(info.user_id),
        query_id_(info.query_id),
        query_(std::move(info.query)),
        info_(std::move(info)) {}

  void AddRun(int64_t began_us, int64_t micros, int64_t rows) ABSL_LOCKS_EXCLUDED(mu_);
  void AddCall(const FinishedCall& call) ABSL_LOCKS_EXCLUDED(mu_);
  // Both with one lock, for a successful call that was a single run.
  void AddRunAndCall(const FinishedCall& call) ABSL_LOCKS_EXCLUDED(mu_);
  // Adds a transaction block that began with this statement.
  void AddTransaction(const FinishedCall& block) ABSL_LOCKS_EXCLUDED(mu_);
  void AddRestart() ABSL_LOCKS_EXCLUDED(mu_);
  // Moves the calls and transactions since the last time to `tallies`.
  void MoveTalliesTo(monitor::StatementTallies* tallies) ABSL_LOCKS_EXCLUDED(mu_);
  StatementInfo Get() const ABSL_LOCKS_EXCLUDED(mu_);

  uint32_t user() const { return user_; }
  int64_t query_id() const { return query_id_; }
  const std::string& query() const { return query_; }
  // Returns true once in ten seconds.
  bool TakeSampleTurn(int64_t now_us);
  int64_t last_run_us() const { return last_run_us_.load(std::memory_order_relaxed); }
  // Nobody looks at it any more: it is to be found anew.
  bool forgotten() const { return forgotten_.load(std::memory_order_relaxed); }
  void Forget() { forgotten_.store(true, std::memory_order_relaxed); }

 private:
  void AddRunLocked(int64_t micros, int64_t rows) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);

  const uint32_t user_;
  const int64_t query_id_;
  const std::string query_;
  std::atomic<int64_t> sampled_us_ = 0;
  std::atomic<int64_t> last_run_us_ = 0;
  std::atomic<bool> forgotten_ = false;
  mutable absl::Mutex mu_;
  StatementInfo info_ ABSL_GUARDED_BY(mu_);  // without the query
  monitor::LiveTally calls_ ABSL_GUARDED_BY(mu_);
  std::unique_ptr<monitor::LiveTally> transactions_ ABSL_GUARDED_BY(mu_);
};
using StatementCountsPtr = std::shared_ptr<StatementCounts>;

class StatementStats {
 public:
  static constexpr size_t kStatementsMax = 5000;

  StatementCountsPtr Find(uint32_t user, uint32_t database, std::string_view sql)
      ABSL_LOCKS_EXCLUDED(mu_);
  // 0 stands for any.
  void Reset(uint32_t user, uint32_t database, int64_t query) ABSL_LOCKS_EXCLUDED(mu_);
  std::vector<StatementInfo> List() const ABSL_LOCKS_EXCLUDED(mu_);
  // Returns the calls since the last time, including those of forgotten statements.
  monitor::StatementTallies TakeTallies() ABSL_LOCKS_EXCLUDED(mu_);
  // Counts all statements since the node's start, those that are forgotten included.
  void NoteRestart() { restarts_.fetch_add(1, std::memory_order_relaxed); }
  uint64_t restarts() const { return restarts_.load(std::memory_order_relaxed); }
  void NoteQuickWrite() { quick_writes_.fetch_add(1, std::memory_order_relaxed); }
  uint64_t quick_writes() const { return quick_writes_.load(std::memory_order_relaxed); }

 private:
  using Key = std::tuple<uint32_t, uint32_t, int64_t>;
  void MakeRoom() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  void Forget(const StatementCountsPtr& counts) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);

  std::atomic<uint64_t> restarts_ = 0;
  std::atomic<uint64_t> quick_writes_ = 0;
  mutable absl::Mutex mu_;
  absl::flat_hash_map<Key, StatementCountsPtr> all_ ABSL_GUARDED_BY(mu_);
  monitor::StatementTallies forgotten_ ABSL_GUARDED_BY(mu_);
  // Forgotten statements to which a session may still add a call.
  std::vector<StatementCountsPtr> lingering_ ABSL_GUARDED_BY(mu_);
};

// Adds what another node has counted of the same statement.
void AddCounts(const StatementInfo& more, StatementInfo* to);

}  // namespace steno::sql
