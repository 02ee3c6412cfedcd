// GuardHolds: what this gateway knows to hold of the schema for another moment, so that
// transactions need not ask the range that has the catalog (kv/range/leases/quiet_keys.h).
//
//   statement ── guards ──► Take ─┬─ known to hold ──► KnownGuards, which end with their time
//                                 └─ others ─────────► go with the read, as always
//                                          └─► asked for in the background, for those who come next
//
// What was granted is renewed ahead of its end for as long as it is in use. A renewal is a request
// like the first, so it adds nothing to what a change has to respect.
//
// The range refuses a whole request if one of its keys was changed a moment ago. So recent versions
// are left out, and absent keys, which may have just been deleted, get a request of their own.
//
// Far from the catalog, where asking costs more than all else in a statement:
//   - A key stays in use for a minute, the range answers for each key, and a recent version is
//     asked for as soon as it has settled.
//   - Reads with GetOptions::recurs leave their values here, and later ones are answered from them.
//     They count as read like any others.
//   - Refreshes and commits need not prove what the renewed holds cover.
//
// Only where there are several ranges: with one, guards cost nothing. Thread-safe.
#pragma once

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/container/flat_hash_map.h"
#include "absl/synchronization/mutex.h"
#include "kv/hlc/hybrid_clock.h"
#include "kv/txn/router.h"
#include "kv/txn/thresholds.h"
#include "runtime/task.h"

namespace steno::txn {

// What one transaction relies on without having asked. Thread-compatible.
class KnownGuards {
 public:
  // Another version of the same key is another guard: what was done by the first one rests on it.
  void Add(const kv::Guard& guard, kv::Timestamp until) {
    for (auto& [known, known_until] : guards_) {
      if (known.key != guard.key || known.version != guard.version) continue;
      known_until = std::max(known_until, until);
      known.for_statement = known.for_statement && guard.for_statement;
      return;
    }
    guards_.emplace_back(guard, until);
  }
  // `until_of` returns up to when a guard is known to hold by now.
  template <typename UntilOf>
  void Prolong(const UntilOf& until_of) {
    for (auto& [guard, until] : guards_) until = std::max(until, until_of(guard));
  }
  void EndStatement() {
    std::erase_if(guards_, [](const auto& entry) { return entry.first.for_statement; });
  }
  bool empty() const { return guards_.empty(); }
  // All hold up to there.
  kv::Timestamp until() const {
    kv::Timestamp until = kv::Timestamp::Max();
    for (const auto& [guard, holds_until] : guards_) until = std::min(until, holds_until);
    return until;
  }
  std::vector<kv::Guard> TakeAll() {
    std::vector<kv::Guard> all;
    for (auto& [guard, until] : std::exchange(guards_, {})) all.push_back(std::move(guard));
    return all;
  }

 private:
  std::vector<std::pair<kv::Guard, kv::Timestamp>> guards_;
};

class GuardHolds {
 public:
  // See GatewayOptions.
  struct Options {
    Thresholds thresholds;
    std::function<int64_t()> farthest_us;
    std::function<int64_t(kv::NodeId)> round_trip_to_us;
  };
  // All pointers outlive the tasks in `scope`.
  GuardHolds(Router* router, hlc::HybridClock* clock, Executor* executor, TaskScope* scope,
             Options options)
      : router_(router),
        clock_(clock),
        executor_(executor),
        scope_(scope),
        options_(std::move(options)) {}

  // Moves those that hold for whoever begins to read at `read_ts` from `guards` to `known`.
  void Take(kv::Timestamp read_ts, std::vector<kv::Guard>* guards, KnownGuards* known);

  bool IsFar() { return MeasureDistanceUs() > 0; }
  // Returns the replies to gets without locks at `read_ts`, if all of them are known.
  std::optional<std::vector<kv::Reply>> Answer(const std::vector<kv::Request>& gets,
                                               kv::Timestamp read_ts);
  // Keeps what a range has replied to such gets, and asks for holds on it. REQUIRES: IsFar().
  void Remember(const std::vector<kv::Request>& gets, const std::vector<kv::Reply>& replies);

  // These two do nothing near the catalog.
  void Prolong(KnownGuards* known);
  // Takes out what is known to pass a refresh to `to`. Returns whether that was all of it.
  bool DropHeld(kv::RefreshRequest* reads, kv::Timestamp to);

 private:
  // Asked for again so long before they end, and no more often than that.
  static constexpr int64_t kAheadUs = 100'000;
  static constexpr int64_t kAskNs = 100'000'000;
  static constexpr size_t kKeysMax = 1 << 14;
  // A key is in use for so long after a statement. A change of it meanwhile waits for the hold.
  static constexpr int64_t kInUseNs = 3'000'000'000;
  static constexpr int64_t kRenewEveryNs = 50'000'000;
  static constexpr int64_t kRenewAheadUs = 200'000;
  static constexpr size_t kRenewedMax = 1024;
  // As ranges see it (kv/range/eval/cmd_hold.cc).
  static constexpr int64_t kSettledUs = 10'000'000;
  // A longer round trip to the catalog is far.
  static constexpr int64_t kNearUs = 5'000;

  // From `since` to `until`, `version` is the newest.
  struct Hold {
    kv::Timestamp version;
    kv::Timestamp since = {};
    kv::Timestamp until = {};
    // When it is of no more use to new readers, by the monotonic clock. Answer reaches no range
    // that would notice a wall clock that was set back.
    int64_t ends_ns = 0;
    int64_t ask_again_ns = 0;
    int64_t used_ns = 0;
  };
  struct Value {
    kv::Timestamp version;
    std::shared_ptr<const std::string> bytes;  // null: it is not known
  };
  // One moment, by both clocks.
  struct Moment {
    kv::Timestamp ts;
    int64_t ns = 0;
  };

  Moment Now() const { return {clock_->Now(), clock_->clock().MonotonicNs()}; }
  // Returns the round trip to the catalog's leaseholder; 0 if it is near.
  int64_t MeasureDistanceUs();
  const Hold* Find(const kv::Key& key) const ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  void Trim() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  // Adds the guard to those that are renewed. Returns null if there are `keys_max` others already,
  // or another version is known to be the newest.
  Hold* Watch(const kv::Guard& guard, size_t keys_max, Moment now)
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  void Unwatch(const kv::Key& key) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  void KeepValue(const kv::Guard& guard, const std::string& bytes)
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  // Returns whether the hold has become longer.
  bool Extend(const kv::Guard& guard, kv::Timestamp until, Moment asked)
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  Task<void> Ask(std::vector<kv::Guard> guards);
  void StartRenewing() ABSL_LOCKS_EXCLUDED(mu_);
  // Returns the next requests, and drops the keys that are no longer in use.
  std::vector<std::vector<kv::Guard>> TakeDue(int64_t distance_us)
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  // Runs while renewed_ has keys.
  Task<void> Renew();

  Router* const router_;
  hlc::HybridClock* const clock_;
  Executor* const executor_;
  TaskScope* const scope_;
  const Options options_;
  std::atomic<bool> was_far_ = false;  // when it was last measured
  absl::Mutex mu_;
  // Has all keys of renewed_.
  absl::flat_hash_map<kv::Key, Hold> holds_ ABSL_GUARDED_BY(mu_);
  std::map<kv::Key, Value> renewed_ ABSL_GUARDED_BY(mu_);
  size_t value_bytes_ ABSL_GUARDED_BY(mu_) = 0;
  bool is_renewing_ ABSL_GUARDED_BY(mu_) = false;
};

}  // namespace steno::txn
