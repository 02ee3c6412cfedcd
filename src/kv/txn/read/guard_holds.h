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
// Only where there are several ranges: with one, guards cost nothing. Thread-safe.
#pragma once

#include <algorithm>
#include <cstdint>
#include <set>
#include <utility>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/container/flat_hash_map.h"
#include "absl/synchronization/mutex.h"
#include "kv/hlc/hybrid_clock.h"
#include "kv/txn/router.h"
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
  // All pointers outlive the tasks in `scope`.
  GuardHolds(Router* router, hlc::HybridClock* clock, Executor* executor, TaskScope* scope)
      : router_(router), clock_(clock), executor_(executor), scope_(scope) {}

  // Moves those that hold for whoever begins to read at `read_ts` from `guards` to `known`.
  void Take(kv::Timestamp read_ts, std::vector<kv::Guard>* guards, KnownGuards* known);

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

  struct Hold {
    kv::Timestamp version;
    kv::Timestamp until;
    int64_t ask_again_ns = 0;
    int64_t used_ns = 0;
  };
  Task<void> Ask(std::vector<kv::Guard> guards);
  // Runs while renewed_ has keys.
  Task<void> Renew();

  Router* const router_;
  hlc::HybridClock* const clock_;
  Executor* const executor_;
  TaskScope* const scope_;
  absl::Mutex mu_;
  absl::flat_hash_map<kv::Key, Hold> holds_ ABSL_GUARDED_BY(mu_);
  std::set<kv::Key> renewed_ ABSL_GUARDED_BY(mu_);
  bool is_renewing_ ABSL_GUARDED_BY(mu_) = false;
};

}  // namespace steno::txn
