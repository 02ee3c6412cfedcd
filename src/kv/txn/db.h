// GatewayDb: kv::Db over a Router. One a node.
//
// Owns what its transactions share: the heartbeater and the tasks in the background (heartbeats,
// releases of locks). Transactions must end before it. It must be destroyed the way a TaskScope is:
// while none of its tasks runs and none is queued on a live executor.
//
// Thread-safe.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/functional/any_invocable.h"
#include "absl/synchronization/mutex.h"
#include "base/rng.h"
#include "kv/api/export.h"
#include "kv/api/txn.h"
#include "kv/txn/bulk/load_splitter.h"
#include "kv/txn/commit/commit_news.h"
#include "kv/txn/commit/commit_route.h"
#include "kv/txn/commit/commit_wait.h"
#include "kv/txn/commit/open_commits.h"
#include "kv/txn/commit/settle_together.h"
#include "kv/txn/lock/deadlock_watch.h"
#include "kv/txn/lock/gap_locks.h"
#include "kv/txn/lock/open_reservers.h"
#include "kv/txn/txn_context.h"

namespace steno::txn {

struct GatewayOptions {
  // The node whose gateway this is. If there is none, other gateways cannot ask this one.
  kv::NodeId node = {};
  // Where large write buffers spill. If null, they stay in memory.
  OverflowSpace* overflow = nullptr;
  // The fast path for reads at this node. If null, every read is a request.
  kv::LocalReads* local = nullptr;
  Thresholds thresholds = {};
  ClockExchange::Peers peers = nullptr;
  // Returns whether every node of the cluster is among them, and has been heard from lately. If
  // empty, that counts as true.
  std::function<bool()> peers_are_alive = nullptr;
  ClockEstimates clock_estimates = {};
  // See kv::Db::StaleReadTime. If empty, stale reads are as old as they may be.
  std::function<kv::Timestamp(int64_t max_staleness_us)> stale_read_time = nullptr;
  // See kv::Db::RetentionHorizon. If empty, none is known.
  std::function<kv::Timestamp(int64_t age_us)> retention_horizon = nullptr;
  // Returns how far closed timestamps trail the present.
  std::function<int64_t()> closed_lag_us = [] { return int64_t{0}; };
  LoadSplitOptions loads = {};
  // Returns the replication factor of a key. If empty, all keys have the same.
  std::function<uint32_t(kv::KeyView)> factor_of = nullptr;
  // If null, no tablespace has a goal.
  const PublishedGoals* goals = nullptr;
  // Returns the round trip to the farthest node.
  std::function<int64_t()> round_trip_us = [] { return int64_t{0}; };
  // Returns the round trip to one node.
  std::function<int64_t(kv::NodeId)> round_trip_to_us = [](kv::NodeId) { return int64_t{0}; };
  // Sends heartbeats, which must not wait behind statements. If null, the gateway's executor does.
  Executor* heartbeat_executor = nullptr;
};

class GatewayDb final : public kv::Db, public kv::Exporter {
 public:
  // The pointers outlive it. `rng` must be seeded differently in each life of each node, or
  // transaction ids collide.
  GatewayDb(Router* router, hlc::HybridClock* clock, Executor* executor,
            const kv::ClusterSettings* settings, Rng rng, const GatewayOptions& options = {});
  ~GatewayDb() override;

  std::unique_ptr<kv::Txn> Begin(kv::TxnOptions options) override;
  std::optional<bool> TryGet(kv::KeyView key, std::span<const kv::Guard> guards,
                             std::string* value) override;
  Task<std::optional<bool>> Fetch(kv::KeyView key, std::span<const kv::Guard> guards,
                                  std::string* value) override;
  Task<kv::KvResult<int64_t>> AllocateIds(std::string counter, int64_t count) override;
  void RaiseCommitFloor(kv::Timestamp ts) override;
  kv::Timestamp RetentionHorizon(int64_t age_us) override {
    return retention_horizon_ ? retention_horizon_(age_us) : kv::Timestamp();
  }
  Task<kv::KvResult<std::vector<kv::RangeInfo>>> Ranges(kv::Span span) override;
  Task<kv::KvResult<bool>> SplitAt(kv::Key key) override;
  Task<kv::KvResult<kv::ExportPage>> Export(kv::Span span, kv::Timestamp after,
                                            kv::Timestamp upto) override;
  kv::Timestamp Now() override { return clock_->Now(); }
  int64_t TimeOfDayUs() override { return clock_->TimeOfDayUs(); }
  Task<kv::KvResult<kv::ChangePage>> Changes(kv::Span span, kv::Timestamp after,
                                             kv::Timestamp upto) override;
  kv::Timestamp StaleReadTime(int64_t max_staleness_us) override {
    return stale_read_time_ ? stale_read_time_(max_staleness_us) : Now().Plus(-max_staleness_us);
  }
  Task<void> AwaitClocksPast(kv::Timestamp ts) override { return clock_exchange_.AwaitPast(ts); }
  void AnnounceClock() override { clock_exchange_.Announce(); }
  // Settles these transactions over several ranges, whose gateways have ended, in the background.
  void SettleLeftBehind(std::vector<kv::IntentInWay> intents);
  // Somebody waits for an intent. It may be any gateway's. Does not block.
  void OnIntentMet(const kv::IntentMet& met);
  // Answers a range's questions about a wait for reservations. Does not block.
  void ExamineWait(kv::WaitExam exam, absl::AnyInvocable<void(kv::WaitVerdict)> done);
  // Calls `done` with the used keys of any gateway's gap lock, if that answers. Does not block.
  void RecallGap(kv::GapId gap, absl::AnyInvocable<void(std::vector<kv::Key>)> done);
  // The node is about to end: what it commits is settled at once.
  void Drain() { settle_together_.HurryOnly(); }
  // The answer to what other gateways ask this one; nothing: the request is for a range.
  std::optional<kv::BatchResponse> Answer(const kv::BatchRequest& request);
  // Whether reads with GetOptions::recurs are kept under schema leases.
  bool IsFarFromCatalog() { return guard_holds_.IsFar(); }
  // No transaction reads below it, now or later.
  kv::Timestamp ReadsFrom() { return open_reads_.From(); }
  kv::Timestamp WritersReadFrom() { return open_reads_.WritersFrom(); }
  const CommitRouteCounts& commit_routes() const { return commit_routes_; }

 private:
  kv::TxnId NewTxnId();
  // Somebody waits for the intent at `key`, or for any, if that is empty.
  void OnOwnIntentMet(const kv::IntentMet& met);
  // The reply of the range that holds the request's key.
  Task<kv::KvResult<kv::Reply>> AskRange(kv::Request request);

  const kv::NodeId node_;
  hlc::HybridClock* const clock_;
  Heartbeater heartbeater_;
  DeadlockWatch deadlocks_;
  GuardHolds guard_holds_;
  OpenReads open_reads_;
  OpenCommits open_commits_;
  ContendedSites contended_;
  OpenReservers reservers_;
  GapLocks gap_locks_;
  const std::unique_ptr<CommitFloor> commit_floor_;
  CommitNews commit_news_;
  CommitRouteCounts commit_routes_;
  SettleTogether settle_together_;
  ClockExchange clock_exchange_;
  CommitWait commit_wait_;
  const std::function<kv::Timestamp(int64_t)> stale_read_time_;
  const std::function<kv::Timestamp(int64_t)> retention_horizon_;
  const TxnContext context_;
  absl::Mutex mu_;
  Rng rng_ ABSL_GUARDED_BY(mu_);
  // Last, because their tasks hold transactions, which use the other members until they end. Any
  // request may hold one, to look up a range.
  TaskScope background_;
  LoadSplitter loads_;
};

}  // namespace steno::txn
