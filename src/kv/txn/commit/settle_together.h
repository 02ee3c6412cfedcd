// SettleTogether: how a gateway settles its transactions over several ranges, behind their commits
// (ranged_commit.h).
//
//   committed, committed ─► [a turn, 50 ms] ─► all records ─► all other intents ─► forget, later
//                              ▲                  one request to each range, and one command there
//          somebody waits for one: now, and others after it without waiting
//
// Under load it skips turns, for up to half a second, because batches then grow (ADR 35).
//
// Whoever commits does not wait for it. Most of what settling costs is not what it changes, but
// that somebody asks for it: so together it costs a fraction of what it would one by one. What is
// out of the ordinary, or was not answered, is settled alone. Thread-safe.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/synchronization/mutex.h"
#include "kv/api/messages.h"
#include "kv/txn/commit/commit_news.h"
#include "kv/txn/router.h"
#include "runtime/clock.h"
#include "runtime/task.h"

namespace steno::txn {

// A transaction whose client has been told, and what it has staged at `ts`.
struct Unsettled {
  kv::TxnId txn;
  kv::Timestamp ts;
  kv::StagedTxn owner;
  kv::WriteSet writes;
  kv::RecordAction action = kv::RecordAction::kCommit;  // or kAbort
  std::unique_ptr<CommitNews::Item> news = nullptr;
  bool may_wait = false;  // for more than one turn
};

class SettleTogether {
 public:
  static constexpr int64_t kTurnNs = 50'000'000;
  // Who waits for one intent will meet others: of rows that everybody writes, or has just written.
  // So long that those who wait for a turn are few.
  static constexpr int64_t kHurryNs = 3 * kTurnNs;
  // Well below the time after which a range takes an intent for abandoned.
  static constexpr int64_t kPauseNsMax = 10 * kTurnNs;

  // What limits the pause between two batches.
  struct Limits {
    size_t keys;
    std::function<int64_t()> closed_lag_us;
    std::function<int64_t()> round_trip_us;
  };

  // All pointers outlive the tasks in `scope`.
  SettleTogether(Router* router, const Clock* clock, Executor* executor, TaskScope* scope,
                 Limits limits)
      : router_(router),
        clock_(clock),
        executor_(executor),
        scope_(scope),
        limits_(std::move(limits)) {}

  // Brings its record to its end, and then its intents.
  void Add(Unsettled unsettled);
  // Somebody waits for a transaction to be settled.
  void Hurry() { HurryUntil(clock_->MonotonicNs() + kHurryNs); }
  // The node is about to end: from now on nothing is put off that others may have to wait for.
  void HurryOnly() { HurryUntil(INT64_MAX); }

 private:
  struct Part {
    kv::RangeId range;
    kv::Settlement settlement;
    size_t commit = 0;                           // whose it is, among those of its turn
    std::optional<kv::SettledPart> answer = {};  // none came
  };

  void HurryUntil(int64_t ns);
  void KeepTurning();
  int64_t PauseNs() const;
  bool IsDue(int64_t now_ns) const ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  Task<void> Turn();
  Task<void> SettleWaiting();
  Task<void> SettleAlone(Unsettled unsettled);
  void ForgetLater(const Unsettled& settled);
  Task<void> Forget(std::vector<kv::Settlement> records);
  Task<void> AskAll(std::vector<Part>* parts);
  Task<void> Ask(std::vector<Part*> parts, Promise<bool> done);

  Router* const router_;
  const Clock* const clock_;
  Executor* const executor_;
  TaskScope* const scope_;
  const Limits limits_;
  absl::Mutex mu_;
  std::vector<Unsettled> waiting_ ABSL_GUARDED_BY(mu_);
  std::vector<kv::Settlement> to_forget_ ABSL_GUARDED_BY(mu_);
  int64_t hurry_until_ns_ ABSL_GUARDED_BY(mu_) = 0;
  int64_t pause_until_ns_ ABSL_GUARDED_BY(mu_) = 0;
  bool turning_ ABSL_GUARDED_BY(mu_) = false;
};

}  // namespace steno::txn
