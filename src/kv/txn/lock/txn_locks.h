// TxnLocks: which locks a transaction takes, what its commit verifies of them, and how it gives
// them up before it ends. Thread-compatible.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <span>
#include <utility>
#include <vector>

#include "kv/txn/lock/brief_locks.h"
#include "kv/txn/lock/held_keys.h"
#include "kv/txn/lock/insert_runs.h"
#include "kv/txn/lock/lock_log.h"
#include "kv/txn/lock/locked_rows.h"
#include "kv/txn/lock/unlogged_locks.h"
#include "kv/txn/read/read_views.h"

namespace steno::txn {

class TxnLocks {
 public:
  TxnLocks(TxnState* txn, ReadViews* views)
      : context_(txn->context()),
        txn_(*txn),
        views_(*views),
        held_(static_cast<size_t>(context_->thresholds.locks)),
        memory_(txn->options().memory) {}

  // --- Choosing ---
  // Returns the options with the lock that is to be taken: one that all nodes know, and no shared
  // one where the transaction has very many already, or for a foreign key to a table with read
  // leases.
  kv::GetOptions Limited(kv::GetOptions options, std::span<const kv::Key> keys);
  // See GetOptions::table_is_locked.
  bool MayOmitRowLocks(const std::vector<kv::Key>& keys, const kv::GetOptions& options);
  // Returns the options for reading `keys` more keys. If present_ has no room for them, their read
  // must be one that the commit validates.
  kv::GetOptions WithRoomForPresence(kv::GetOptions options, size_t keys) const;
  // See GetOptions::assume_absent. Returns false if the keys have to be read.
  bool AssumeAbsent(const std::vector<kv::Key>& keys);
  // Whether the locks are worth asking for in all of their ranges at once. Before LogLock.
  bool MayLockAtOnce(const std::vector<kv::Key>& keys, const kv::GetOptions& options) const;
  // Whether this is the lock of one key that is probably new, which a gap lock could cover.
  bool IsInsert(size_t keys, const kv::GetOptions& options) const;
  // Returns kv::BatchRequest::locks_rows for a scan.
  kv::LockStrength LockWithScan(const std::vector<kv::Span>& spans,
                                const kv::ScanOptions& options) const;

  // --- Taking ---
  void LogLock(const kv::Key& key, const kv::GetOptions& options);
  // Pays for the keys that were logged or noted as present. Call it before a read with these
  // options is sent.
  kv::KvResult<bool> Charge(const kv::GetOptions& options);
  // Notes that a request may lock these keys, and keeps the locks alive.
  void MayLock(const std::vector<kv::Key>& keys);
  // See kv::Txn. Thread-safe.
  Task<void> LockBeside(kv::Key key, kv::LockStrength lock);
  // The releases in flight, which a request for locks must not overtake.
  std::vector<Future<bool>> TakeReleases() { return std::exchange(releases_, {}); }
  // Tells deadlock detection that a request for these keys is sent.
  void BeginWait(const std::vector<kv::Key>& keys);
  // Call it after each read. `failure` is its error, or null.
  void EndBriefLocks(const kv::Error* failure);
  void NoteAnswer() { answered_ = true; }
  // Whether the operation in flight was given up, and its transaction rolled back. `locks`: what it
  // asks to lock, and gives back.
  bool GivenUp(const std::vector<kv::Key>& locks);
  void KeepLockedRows(const std::vector<kv::Request>& requests,
                      const std::vector<kv::Reply>& replies, const ReadView& view,
                      bool locks_only_absence);
  // Takes the answer to locks_rows off the replies, and keeps the rows if they were locked.
  void KeepScanLocks(const kv::BatchRequest& batch, kv::BatchResponse* response);
  const LockedRows& rows() const { return locked_rows_; }
  InsertRuns& runs() { return runs_; }
  // From now on, no read is answered from the locks that were taken so far.
  void ForgetRows() {
    locked_rows_.Clear();
    runs_.CloseGaps();
  }

  // --- For the commit ---
  HeldKeys& held() { return held_; }
  BriefLocks& brief() { return brief_; }
  // At the weaker levels: the tables in which keys were to be locked, or read for a constraint.
  const std::set<uint32_t>& relied_tables() const { return relied_tables_; }
  // A statement relies on the guards. They belong to its savepoint, even if they are proven later.
  // The first call after MarkLocks has to include all guards that were pending at the mark.
  void LogGuards(std::span<const kv::Guard> guards);
  // The guard was proven in the view.
  void NoteGuard(ReadView* view, const kv::Guard& guard);
  kv::HeldKeys KeysToProve() const;
  // At the weaker levels: whether the locks must have lasted, and not only the versions.
  bool MustProveLocks() const;
  // The key was read for its presence alone.
  void NotePresent(const kv::Key& key, kv::Timestamp read_ts);
  // Whether a read that finds the key absent contradicts one that found it present. The commit
  // would not notice if the transaction went on to write the key.
  bool ReliesOnPresence(kv::KeyView key) const { return !txn_.is_weak() && present_.contains(key); }
  // The lowest time at which one of these was read; empty if there is none.
  kv::Timestamp present_at() const { return present_.empty() ? kv::Timestamp() : present_at_; }
  // The keys that must be present and are not written by the transaction itself.
  std::vector<kv::Key> TakePresent();

  // --- Releasing; see kv::Txn ---
  Task<void> Unlock(std::vector<kv::KeyModes> keys);
  kv::LockMarkPtr MarkLocks();
  bool has_marks() const { return has_marks_; }
  void ReleaseLocksSince(const kv::LockMark& mark, const kv::TableModesInUse& tables);
  Task<void> StopWaiting();

 private:
  // Whether the transaction cannot keep a further lock with these options.
  bool IsBeyondLimit(const kv::GetOptions& options) const;
  bool IsHeldUntilCommit(const kv::Guard& guard) const;
  void StartRelease(std::vector<kv::KeyModes> keys);

  const TxnContext* const context_;
  TxnState& txn_;
  ReadViews& views_;
  HeldKeys held_;
  std::set<uint32_t> relied_tables_;
  MemoryShare memory_;
  LockedRows locked_rows_;
  InsertRuns runs_{&txn_};
  LockLog log_;
  BriefLocks brief_;
  UnloggedLocks unlogged_;
  bool answered_ = false;  // an answer has come to a request for locks
  // It may wait for locks that LockBeside took, whose holders do not look for deadlocks.
  bool claims_table_ = false;
  bool has_marks_ = false;
  // The log's place just before the first mark since the last LogGuards, if there is one.
  std::optional<uint64_t> before_mark_;
  std::vector<Future<bool>> releases_;
  std::set<kv::Key, std::less<>> present_;
  int64_t present_charge_ = 0;  // of those that are not in the log
  kv::Timestamp present_at_;
};

}  // namespace steno::txn
