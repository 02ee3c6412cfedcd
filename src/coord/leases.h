// Leases: how long keys stay that go with somebody, who has to say now and then that he lives.
//
// Their clock counts the time in which the cluster was served, not that of any node: one process,
// the keeper, moves it on by its own monotonic clock, by kTickMaxNs at most at a time, with a
// record that each step compares and sets. So nothing ends while nobody could renew it: after an
// outage all leases go on from where they were, and a keeper that was stopped has not moved the
// clock, nor can it, once another has taken over. A lease never ends before its time to live has
// passed since the last answered renewal. On a healthy cluster it ends within a second after that
// (lease_slack.h).
//
// Without leases nobody keeps the clock, and nothing is written. A node's renewals are written
// together, a few times a second; where there are many, those of long leases wait for the next step
// of the clock, and go with it.
//
// Thread-safe.
#pragma once

#include <cstdint>
#include <limits>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/container/flat_hash_map.h"
#include "absl/functional/any_invocable.h"
#include "absl/synchronization/mutex.h"
#include "base/rng.h"
#include "coord/combiner.h"
#include "coord/keys.h"
#include "coord/lease_slack.h"
#include "runtime/clock.h"

namespace steno::coord {

inline constexpr int64_t kTtlMsMin = 1000;
inline constexpr int64_t kTtlMsMax = int64_t{9'000'000'000} * 1000;

// The id of a lease tells who has made it.
enum class LeaseOwner : uint8_t { kEtcdClient, kSqlLock };
LeaseOwner OwnerOfLease(int64_t lease);

class Leases {
 public:
  using Renewed = KeysResult<std::optional<LeaseRecord>>;
  // Gets the answer on any thread, and must not wait.
  using Done = absl::AnyInvocable<void(Renewed)>;

  // All outlive it; what it has begun ends with `scope`. `self` is a number that no other process
  // has.
  Leases(kv::Db* db, Keys* keys, const Clock* clock, uint64_t self, Executor* executor,
         TaskScope* scope);

  // `lease` 0: one is chosen. It lives for kTtlMsMin at least. Gives its number.
  Task<KeysResult<LeaseRecord>> Grant(int64_t lease, int64_t ttl_ms,
                                      LeaseOwner owner = LeaseOwner::kEtcdClient);
  // From now on it lives for its time again, or for another one, if that is given. nullopt: it has
  // ended.
  Task<Renewed> Renew(int64_t lease, std::optional<int64_t> ttl_ms = std::nullopt);
  // The same for many at once. Some are answered by the next Tick.
  void Submit(int64_t lease, Done done) ABSL_LOCKS_EXCLUDED(mu_);
  Task<KeysResult<bool>> End(int64_t lease) { return keys_->EndLease(lease, std::nullopt); }

  struct Shown {
    LeaseRecord lease;
    int64_t left_ms = 0;
    std::vector<std::string> keys;
  };
  Task<KeysResult<std::optional<Shown>>> Show(int64_t lease, bool with_keys);
  Task<KeysResult<std::vector<int64_t>>> List();

  // Watches the clock, and keeps it while that is this process' task. Never returns.
  Task<void> Keep();

 private:
  static constexpr int64_t kNever = std::numeric_limits<int64_t>::max();

  struct Renewal {
    int64_t lease = 0;
    std::optional<int64_t> ttl_ms;
    Done done;
  };
  using Renewals = std::vector<Renewal>;

  // One look at the clock: moves it on, and ends what is due, if that is this process' task. Gives
  // the nanoseconds until the next one.
  Task<int64_t> Tick();
  // Whether a renewal of the lease can wait for the next step of the clock, and has to, as there
  // are many.
  bool MayWait(int64_t lease) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  void NoteTtl(const LeaseRecord& lease) ABSL_LOCKS_EXCLUDED(mu_);
  // Gives how long the next ones are to wait.
  Task<int64_t> RenewAll(Renewals* renewals);
  // Buffers the renewals as of a time of the clock, and gives their answers.
  Task<kv::KvResult<std::vector<Renewed>>> RenewIn(kv::Txn* txn, int64_t time_us,
                                                   const Renewals* renewals);
  Task<kv::KvResult<bool>> TryRenew(Renewals* renewals);
  Task<kv::KvResult<bool>> TryGrant(LeaseRecord* lease);
  // Adds what has passed since the last step, and takes the renewals along, of which none are left
  // then; none: another keeps the clock.
  Task<kv::KvResult<std::optional<LeaseClock>>> MoveClock(Renewals* renewals);
  // Ends what is due. Whether any lease is left.
  Task<KeysResult<bool>> EndDue(int64_t time_us);
  // No lease is left: the clock stands still, unless one has come.
  Task<kv::KvResult<bool>> Rest();

  kv::Db* const db_;
  Keys* const keys_;
  const Clock* const clock_;
  const uint64_t self_;
  Executor* const executor_;
  int64_t rounds_until_ns_ = 0;  // RenewAll's: when all rounds have had their time
  Combiner<Renewal> renewals_;
  // Only Tick uses these.
  uint64_t seen_beats_ = 0;       // of another keeper
  int64_t seen_since_ns_ = 0;     // when it was first seen so
  int64_t moved_ns_ = 0;          // up to when this process has counted; 0: it has not
  int64_t next_look_us_ = 0;      // when to scan for leases that are new
  int64_t next_end_us_ = kNever;  // when the first known lease ends
  LeaseSlack slack_;

  absl::Mutex mu_;
  Rng rng_ ABSL_GUARDED_BY(mu_);
  Promise<bool> wake_ ABSL_GUARDED_BY(mu_);  // ends the pause after the current Tick
  Renewals waiting_ ABSL_GUARDED_BY(mu_);    // for the next step
  // When all renewals have had their time, and what is known of the leases' times to live.
  int64_t busy_until_ns_ ABSL_GUARDED_BY(mu_) = 0;
  absl::flat_hash_map<int64_t, int64_t> ttls_ms_ ABSL_GUARDED_BY(mu_);
};

}  // namespace steno::coord
