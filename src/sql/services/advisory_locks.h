// Advisory locks, held by sessions of any node against those of all nodes.
//
//   session ─ SessionLocks: how often it has which ─► AdvisoryLocks (a node) ─► records in KV
//                                                        └─ every few seconds: this node is alive
//
// A lock is a record that names its holders; each change of it is a transaction of its own. What a
// node that has ended held is free once its time is over: whoever finds that deletes the node's
// member record before it takes the lock. So two sessions never both hold a lock and write:
// transactions of sessions with locks rely at their commit on their node's record being there
// (GuardCommit). A node that finds its record gone, or cannot renew it in time, ends the sessions
// that hold locks.
//
// Who waits asks again and again, up to 20 times a second; nobody stands in line. Cycles of waiting
// sessions are found by sql/activity/deadlock_watch.h.
//
// A session may stop waiting for a change of a record, which then goes on alone and gives back what
// it gets. Until it has ended, the session must not ask for that lock again.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/synchronization/mutex.h"
#include "kv/api/txn.h"
#include "runtime/executor.h"
#include "runtime/task.h"
#include "sql/expr/function_host.h"
#include "sql/expr/host_calls.h"
#include "sql/services/advisory_record.h"
#include "sql/types/sql_error.h"

namespace steno::sql {

// What sessions of a node hold. Thread-safe.
class AdvisoryLocks {
 public:
  // All outlive it; what it has begun ends with `scope`. `end_session` is called for sessions that
  // have lost their locks. `member` is a number that no other process has.
  AdvisoryLocks(kv::Db* db, Executor* executor, TaskScope* scope, uint64_t member,
                std::function<void(int32_t process)> end_session)
      : db_(db),
        executor_(executor),
        scope_(scope),
        end_session_(std::move(end_session)),
        member_(member) {}

  // The member that this node is, which holds it from now on; 0: others have it.
  // REQUIRES: WithdrawRelease has just returned true.
  Task<SqlResult<uint64_t>> Take(AdvisoryLock lock, int32_t process, bool shared);
  // Gives the locks back, each with whether it is shared; later if that takes some seconds.
  Task<void> Release(std::vector<std::pair<AdvisoryLock, bool>> locks, int32_t process);
  // Takes the lock out of the queue of releases. Returns false if its release is in flight.
  bool WithdrawRelease(AdvisoryLock lock, int32_t process, bool shared) ABSL_LOCKS_EXCLUDED(mu_);
  // Makes the transaction fail at its commit if what `member` holds is lost by then. 57P01 if it
  // is.
  static Task<SqlStatus> GuardCommit(kv::Txn* txn, uint64_t member);
  std::vector<FunctionHost::LockInfo> List() const ABSL_LOCKS_EXCLUDED(mu_);

 private:
  struct Hold {
    AdvisoryLock lock;
    int32_t process = 0;
    bool shared = false;
    friend auto operator<=>(const Hold&, const Hold&) = default;
  };

  uint64_t member() const ABSL_LOCKS_EXCLUDED(mu_);
  // Take and Release, apart from the session.
  Task<SqlResult<uint64_t>> Acquire(Hold hold);
  Task<void> GiveBack(Hold hold);
  Task<void> GiveBackQueued(std::vector<Hold> holds);
  Task<void> UndoAcquire(Hold hold, SqlResult<uint64_t> member);
  // Whether it is in held_ only until its release, or an abandoned request for it, has ended.
  bool IsUnwanted(const Hold& hold) const ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  // One attempt for `member`.
  Task<kv::KvResult<bool>> TryTake(Hold hold, uint64_t member);
  // With a ticket of to_release_, it does nothing if the lock has been taken again since.
  Task<bool> TryRelease(Hold hold, std::optional<uint64_t> ticket = std::nullopt);
  bool IsToRelease(const Hold& hold, uint64_t ticket) const ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  // Renews the member's record, or makes it. False: the locks are lost.
  Task<kv::KvResult<bool>> Renew(uint64_t member, bool is_new);
  // Returns the member that it has kept alive.
  Task<SqlResult<uint64_t>> StayAlive();
  Task<void> RenewWhileHeld();
  // Does nothing if the member has already been replaced.
  void Lose(uint64_t member) ABSL_LOCKS_EXCLUDED(mu_);

  kv::Db* const db_;
  Executor* const executor_;
  TaskScope* const scope_;
  const std::function<void(int32_t)> end_session_;

  mutable absl::Mutex mu_;
  uint64_t member_ ABSL_GUARDED_BY(mu_);
  int64_t alive_until_ ABSL_GUARDED_BY(mu_) = 0;  // 0: there is no record
  bool renewing_ ABSL_GUARDED_BY(mu_) = false;
  std::set<Hold> held_ ABSL_GUARDED_BY(mu_);
  // The changes in flight, with whether the session still wants the lock.
  std::map<Hold, bool> changing_ ABSL_GUARDED_BY(mu_);
  std::set<Hold> queued_ ABSL_GUARDED_BY(mu_);                // releases that have not begun
  std::map<Hold, uint64_t> to_release_ ABSL_GUARDED_BY(mu_);  // with a ticket for each failure
  uint64_t last_ticket_ ABSL_GUARDED_BY(mu_) = 0;
};

// What one session holds. Thread-compatible.
class SessionLocks {
 public:
  // `pause` waits for so many microseconds, or fails as an interrupt says. `on_wait` is told when
  // waiting for a lock begins, and when it has ended.
  SessionLocks(AdvisoryLocks* locks, uint32_t database, int32_t process,
               std::function<Task<SqlStatus>(int64_t)> pause, std::function<void(bool)> on_wait)
      : locks_(locks),
        database_(database),
        process_(process),
        pause_(std::move(pause)),
        on_wait_(std::move(on_wait)) {}

  // 1 if it did what it is for, else 0.
  Task<SqlResult<int64_t>> Run(AdvisoryCall call);
  // The transaction has ended: its locks go.
  Task<void> EndTransaction();
  // Gives up the locks of the session.
  Task<void> UnlockAll();

  // For a statement that is run again. Rewind gives up the session's locks that were taken since
  // the mark, so that none is counted twice; they stay with the transaction, as row locks do.
  // REQUIRES: CanRewind, which is false if a lock was released since.
  size_t Mark() const { return log_.size(); }
  bool CanRewind(size_t mark) const;
  void Rewind(size_t mark);

  // For savepoints: how often the transaction has each lock. After RestoreCounts, what is counted
  // no more is given back by ReleaseUncounted, or when the transaction ends.
  using TransactionCounts = std::map<std::pair<AdvisoryLock, bool>, int64_t>;
  TransactionCounts SaveCounts() const;
  void RestoreCounts(const TransactionCounts& saved);
  Task<void> ReleaseUncounted();

  bool empty() const { return held_.empty(); }
  // What it was waiting for last, and whether it is to be shared.
  const std::pair<AdvisoryLock, bool>& wanted() const { return wanted_; }
  // AdvisoryLocks::GuardCommit. REQUIRES: not empty.
  Task<SqlStatus> GuardCommit(kv::Txn* txn) { return AdvisoryLocks::GuardCommit(txn, member_); }
  // Ends all marks.
  void ForgetCalls() { log_.clear(); }

 private:
  // How often, by the session and by its transaction.
  struct Counts {
    int64_t session = 0;
    int64_t transaction = 0;
  };
  using Held = std::map<std::pair<AdvisoryLock, bool>, Counts>;

  Task<SqlResult<int64_t>> Take(AdvisoryCall call, AdvisoryLock lock);
  Task<SqlStatus> AwaitGivenBack(AdvisoryLock lock, bool shared);

  AdvisoryLocks* const locks_;
  const uint32_t database_;
  const int32_t process_;
  const std::function<Task<SqlStatus>(int64_t)> pause_;
  const std::function<void(bool)> on_wait_;
  Held held_;            // by lock and whether it is shared
  uint64_t member_ = 0;  // that holds them, the first if there were several
  // The session-level locks that were taken since ForgetCalls(); nullopt for a release.
  std::vector<std::optional<Held::key_type>> log_;
  std::pair<AdvisoryLock, bool> wanted_;
};

}  // namespace steno::sql
