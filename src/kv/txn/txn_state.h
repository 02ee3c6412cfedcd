// TxnState: a transaction's identity and pending writes, and whether it has failed or ended.
//
// Rollback may be called during an operation that its caller has given up, which may be waiting for
// a lock: the transaction's locks go at once, and the range refuses what still waits. The operation
// sends nothing more, and if it comes back with a lock all the same, gives that back, too.
//
// Thread-compatible, except where it says otherwise.
#pragma once

#include <algorithm>
#include <atomic>
#include <optional>
#include <span>
#include <vector>

#include "kv/txn/bulk/bulk_writes.h"
#include "kv/txn/lock/txn_reservations.h"
#include "kv/txn/txn_context.h"

namespace steno::txn {

class TxnState {
 public:
  TxnState(const TxnContext* context, kv::TxnId id, kv::TxnOptions options);

  const TxnContext* context() const { return context_; }
  const kv::TxnId& id() const { return id_; }
  const kv::TxnOptions& options() const { return options_; }
  bool is_weak() const { return options_.isolation != kv::Isolation::kSerializable; }
  WriteBuffer& writes() { return writes_; }
  const WriteBuffer& writes() const { return writes_; }
  BulkWrites& bulk() { return bulk_; }
  // Waits for the chunk that is on its way.
  Task<kv::KvResult<bool>> ChunkArrived();
  TxnReservations& reservations() { return reservations_; }

  // The error of any operation now, if it has to fail.
  std::optional<kv::Error> CheckUsable() const;
  // Remembers an error that ends the transaction, and gives it.
  kv::Error Fail(kv::Error error);
  bool failed() const { return failure_.has_value(); }
  bool ended() const { return ended_; }
  // The transaction fails if the node has no memory for its commit.
  void BeginCommit();
  bool commits() const { return commits_; }
  // During a commit it only sets given_up(), and the commit decides. Thread-safe.
  void Rollback();
  const std::atomic<bool>* given_up() const { return &given_up_; }
  // Ends the transaction. Thread-safe.
  void LetGo(std::span<const kv::Write> staged = {});
  // A commit has ended the transaction, and its locks in `range`.
  void OnCommitted(kv::RangeId range);

  // Returns a read timestamp whose versions are kept until the pin or the transaction ends.
  kv::Timestamp Pin(OpenReads::Pin* pin) { return context_->open_reads->Begin(&pins_, pin); }
  // Call it before a bulk write at `ts`. The transaction then counts as open since that time, also
  // after the view has ended, so that no backup raises its fence above these rows (backup_fence.h).
  void PinBulkWrite(kv::Timestamp ts);
  // Call it before a request that may lock these keys. Thread-safe.
  void KeepLocksAlive(const kv::TxnMeta& meta, const std::vector<kv::Key>& keys);
  bool may_hold_locks() const { return may_hold_locks_; }
  // Releases locks in the background. Intents have replaced those of `staged`. Thread-safe.
  void ReleaseLocks(std::span<const kv::Write> staged = {});
  // See kv::Txn.
  Task<void> LockBeside(kv::Key key, kv::LockStrength lock);

  void CountLocks(size_t keys) { locks_asked_ += static_cast<int64_t>(keys); }
  int64_t locks_asked() const { return locks_asked_; }
  void NoteRead() { has_read_ = true; }
  bool has_read() const { return has_read_; }
  // A read may have shown a version, or a deletion, with this timestamp.
  void NoteSeen(kv::Timestamp version) { newest_seen_ = std::max(newest_seen_, version); }
  kv::Timestamp newest_seen() const { return newest_seen_; }
  void CountCosts(const RoutedResponse& response, int64_t sent_ns, bool locks);
  void CountLocalRead() { ++costs_.requests; }
  kv::TxnCosts costs() const {
    kv::TxnCosts costs = costs_;
    costs.may_block_others = may_hold_locks_;
    return costs;
  }

 private:
  const TxnContext* const context_;
  const kv::TxnId id_;
  const kv::TxnOptions options_;
  OpenReads::Owner pins_{!options_.read_only};
  std::optional<OpenReads::Pin> bulk_pin_;
  TxnReservations reservations_;
  WriteBuffer writes_;
  MemoryShare commit_memory_{options_.memory};
  BulkWrites bulk_;
  kv::TxnCosts costs_;
  int64_t locks_asked_ = 0;
  bool has_read_ = false;
  kv::Timestamp newest_seen_;
  // The only ones that a Rollback during an operation shares with it.
  std::atomic<bool> may_hold_locks_ = false;
  std::atomic<bool> ended_ = false;
  std::atomic<bool> commits_ = false;
  std::atomic<bool> given_up_ = false;  // by a Rollback during the commit
  std::optional<kv::Error> failure_;
};

}  // namespace steno::txn
