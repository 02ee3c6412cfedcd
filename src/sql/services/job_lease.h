// JobLease: lets one process of the cluster run a background job, and fences its transactions.
//
//   auto lease = std::make_shared<JobLease>(db, "backup", rng.Next() | 1, node_id);
//   CO_ASSIGN_OR_RETURN(const bool taken, co_await lease->Acquire(txn));  // and commit
//   scope.Spawn(executor, JobLease::KeepRenewing(lease));
//   CO_ASSIGN_OR_RETURN(const bool held, co_await lease->Fence(other));   // before each commit
//   CO_RETURN_IF_ERROR(co_await lease->Release(last));                    // and commit
//
// Clocks decide only when another process may take over. The fence is a lock on a record that the
// takeover overwrites, so a fenced transaction commits before the takeover or not at all. Renewals
// write a second record, and so do not conflict with fenced transactions.
//
// The records are out of the reach of SQL, and are not restored from backups.
// Thread-safe.
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <string>
#include <utility>

#include "kv/api/txn.h"
#include "runtime/task.h"
#include "sql/catalog/replication/use_lease.h"
#include "sql/types/sql_error.h"

namespace steno::sql {

// Returns the stored lease without locking it; its token is 0 if there is none.
Task<SqlResult<UseLease>> ReadJobLease(kv::Txn* txn, std::string name);

class JobLease {
 public:
  // `token` is random and not 0. `process_id` only tells readers who the holder is.
  JobLease(kv::Db* db, std::string name, uint64_t token, int32_t process_id)
      : db_(db), name_(std::move(name)), token_(token), process_id_(process_id) {}

  // Takes the lease when `txn` commits. Returns false if another token holds it and has not
  // expired. It may be repeated after an ambiguous commit.
  Task<SqlResult<bool>> Acquire(kv::Txn* txn) const;
  // Makes `txn` commit only before any takeover, at every isolation level. Returns false if the
  // lease was taken over or released. It takes a lock, so call it just before the commit.
  Task<SqlResult<bool>> Fence(kv::Txn* txn) const;
  // Deletes the records when `txn` commits. Does nothing if another token has the lease.
  Task<SqlStatus> Release(kv::Txn* txn) const;

  // Extends the lease in a transaction of its own. Returns false if it was taken over or released.
  Task<SqlResult<bool>> Renew();
  // Renews it until it is lost, released or destroyed. Start it after Acquire has committed.
  static Task<void> KeepRenewing(std::weak_ptr<JobLease> lease);
  // Whether a renewal has found the lease gone. It lags, so only Fence can protect a commit.
  bool lost() const { return lost_.load(); }

 private:
  Task<SqlResult<bool>> RenewIn(kv::Txn* txn) const;
  void PutExpiry(kv::Txn* txn) const;

  kv::Db* const db_;
  const std::string name_;
  const uint64_t token_;
  const int32_t process_id_;
  std::atomic<bool> lost_ = false;
};

}  // namespace steno::sql
