// FencedLocks: a session's locks, elections and groups, and the fences of its commits.
//
// A lock that was taken without a time to live is renewed in the background for as long as the
// session lives, and one with a time by its holder, who takes it again. Either way a commit that
// writes anything fails with ST001 once the lock is lost, until the session gives it up itself.
//
// A write stays under the fences that it was made under. So a transaction that has written keeps
// the locks that it unlocks until it ends, and remembers earlier values of steno.fence.
//
// Thread-compatible.
#pragma once

#include <atomic>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "sql/coordination/host.h"
#include "sql/expr/host_calls.h"

namespace steno::sql {

class FencedLocks {
 public:
  // `host` outlives it.
  explicit FencedLocks(const CoordinationHost* host) : host_(*host) {}
  ~FencedLocks();
  FencedLocks(const FencedLocks&) = delete;

  // Returns the token, or 0 if the wait has expired.
  Task<SqlResult<int64_t>> Lock(CoordinationCall call);
  // Returns whether the session still held the lock.
  Task<SqlResult<int64_t>> Unlock(std::string name);
  Task<SqlResult<std::vector<Row>>> Leader(std::string name);
  Task<SqlResult<std::vector<Row>>> Share(CoordinationCall call);
  Task<void> ReleaseAll();

  // Whether a commit with writes has to be guarded.
  bool has_fences() const;
  // The transaction writes under the current value of steno.fence.
  void NoteFencedWrite();
  size_t Mark() const { return written_under_.size(); }
  void RollbackTo(size_t mark);
  // Makes the commit of `txn` depend on the session's locks, its advisory locks and steno.fence. It
  // precedes every commit that writes for the session, also outside the session's transaction.
  Task<SqlStatus> Guard(kv::Txn* txn);
  // Returns ST001 if the guarded commit has failed on a lock, and else `error`.
  SqlError Explain(SqlError error, const kv::Error& failure) const;
  // The transaction has ended. Returns whether ReleaseUnlocked has to follow.
  bool EndTransaction();
  Task<void> ReleaseUnlocked();

 private:
  struct Held {
    coord::Lock lock;
    bool is_share = false;     // in a group: it holds no lock
    bool is_unlocked = false;  // it is kept only for the transaction's writes
    // Its renewals are to end; null: its holder renews it.
    std::shared_ptr<std::atomic<bool>> ended;
  };

  // 42501 if the lock's keys would lie among data of steno.kv, unless the user has that role.
  // `shown` is a place that the caller has read, and that may be gone by now.
  Task<SqlStatus> CheckAccess(std::string name, DescriptorId role,
                              const coord::KeyRecord* shown = nullptr);
  // Until the lock is held. False: no time is left.
  Task<SqlResult<bool>> WaitInLine(coord::Lock lock, int64_t ttl_ms,
                                   std::optional<int64_t> wait_ms);
  Task<SqlResult<int64_t>> TakeAgain(CoordinationCall call, Held held);
  // Renews it for as long as the session lives, or no longer.
  void KeepAlive(Held* held, bool keeps);
  Task<SqlStatus> Release(std::string name);
  // Adds the fences in a value of steno.fence to names_.
  Task<SqlStatus> AddNamedFences(std::string text);
  Task<SqlError> LockLost(std::string name);

  const CoordinationHost& host_;
  std::map<std::string, Held> held_;        // by name
  std::vector<std::string> written_under_;  // the values of steno.fence in this transaction
  std::map<std::string, kv::Key> fences_;   // by "name:token", once they were found
  std::map<kv::Key, std::string> names_;    // of the locks that the last commit relied on
};

}  // namespace steno::sql
