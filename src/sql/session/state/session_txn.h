// SessionTxn: the kv::Txn that a session gives to exec, catalog and schema: the real one, whose
// operations an Interrupt can end, and which remembers how the last failed one failed, so that the
// session can tell a failure to retry from one to report.
//
// lock_timeout is the time that one operation which takes locks may have: what it waits for is not
// known here. As after a cancel the operation is left to itself and the transaction rolled back.
// Only if there is a savepoint to go back to, the operation is stopped and the transaction kept.
//
// The calls that do not wait are noexcept: an exception from the KV layer must end the process, and
// not be taken for a failure of the statement.
//
// Thread-compatible.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/memory_pool.h"
#include "kv/api/txn.h"
#include "sql/activity/retry_watch.h"
#include "sql/exec/memory_account.h"
#include "sql/services/commit_hooks.h"
#include "sql/services/interrupt/interrupt.h"
#include "sql/services/open_loads.h"
#include "sql/settings/settings.h"

namespace steno::sql {

// Returns what a statement asks of SetWaitRules. Outside a block the server retries by itself.
inline kv::WaitRules WaitRulesFor(bool in_block) {
  using Reserves = kv::WaitRules::Reserves;
  return {.takes_part = true,
          .reserves = in_block ? Reserves::kFromStart : Reserves::kAfterFailure,
          .in_block = in_block,
          .patience_us = INT64_MAX};
}

// Runs `operation`, and then sets `ended`.
template <typename T>
Task<T> SignalingEnd(Task<T> operation, Promise<bool> ended) {
  T result = co_await operation;
  ended.Set(true);
  co_return result;
}

// Fails a MultiGet, and keeps its error in *error.
Task<kv::KvResult<std::vector<kv::GetResult>>> TooManyRowLocks(std::optional<kv::Error>* error);

class SessionTxn final : public kv::Txn {
 public:
  // All outlive it; `scope` and `executor` also what it leaves behind. `memory` may be null.
  SessionTxn(std::unique_ptr<kv::Txn> txn, std::shared_ptr<Interrupt> interrupt,
             const Settings* settings, TaskScope* scope, Executor* executor, MemoryPool* memory,
             OpenLoads loads, TxnShape* shape, CommitHooks* hooks)
      : txn_(std::move(txn)),
        interrupt_(std::move(interrupt)),
        settings_(*settings),
        scope_(scope),
        executor_(executor),
        memory_(memory),
        loads_(std::move(loads)),
        shape_(*shape),
        hooks_(*hooks) {}

  Task<kv::KvResult<kv::GetResult>> Get(kv::Key key, kv::GetOptions options) override {
    if (options.lock == kv::LockStrength::kNone) shape_.NoteRead(key);
    return RunLocking(options, txn_->Get(std::move(key), options));
  }
  std::optional<bool> TryGet(kv::KeyView key, kv::ColumnMask columns,
                             std::span<const kv::Guard> guards,
                             std::string* value) noexcept override {
    shape_.NoteRead(key);
    return abandoned_ ? std::nullopt : txn_->TryGet(key, columns, guards, value);
  }
  Task<kv::KvResult<std::vector<kv::GetResult>>> MultiGet(std::vector<kv::Key> keys,
                                                          kv::GetOptions options) override {
    if (!keys.empty() && !row_locks_.Count(keys.front(), keys.size(), &options)) {
      return TooManyRowLocks(&error_);
    }
    if (!keys.empty() && options.lock == kv::LockStrength::kNone) shape_.NoteRead(keys.front());
    return RunLocking(options, txn_->MultiGet(std::move(keys), options));
  }
  Task<kv::KvResult<kv::ScanPage>> Scan(kv::Span span, kv::ScanOptions options) override {
    shape_.NoteRead(span.start);
    return Run(txn_->Scan(std::move(span), options));
  }
  Task<kv::KvResult<std::vector<kv::ScanPage>>> MultiScan(std::vector<kv::Span> spans,
                                                          kv::ScanOptions options) override {
    if (row_locks_.covered) options.will_lock = kv::LockStrength::kNone;
    if (!spans.empty()) shape_.NoteRead(spans.front().start);
    return Run(txn_->MultiScan(std::move(spans), options));
  }
  void PrefetchScan(std::vector<kv::Span> spans, kv::ScanOptions options) noexcept override {
    if (!abandoned_) txn_->PrefetchScan(std::move(spans), std::move(options));
  }
  kv::ExpectationPtr Expect(std::vector<kv::ExpectedRead> reads) noexcept override {
    return abandoned_ ? nullptr : txn_->Expect(std::move(reads));
  }
  bool IsNear(kv::KeyView key) const noexcept override { return txn_->IsNear(key); }
  bool MayForwardUpdate(kv::KeyView key) const noexcept override {
    return !abandoned_ && interrupt_->reason() == Interrupt::Reason::kNone &&
           txn_->MayForwardUpdate(key);
  }
  // An interrupt does not end it, because its outcome must be known.
  Task<kv::KvResult<std::optional<std::string>>> ForwardUpdate(kv::Key key,
                                                               std::string program) override;
  std::vector<kv::Span> CutAtRanges(kv::Span span, size_t parts) const noexcept override {
    return txn_->CutAtRanges(std::move(span), parts);
  }
  // Narrows the rules by the session's settings.
  void SetWaitRules(const kv::WaitRules& asked) noexcept override;
  void HideReads(bool hidden) noexcept override {
    if (!abandoned_) txn_->HideReads(hidden);
  }
  void SetLastStep(kv::CommitStep step) noexcept override {
    if (!abandoned_) txn_->SetLastStep(std::move(step));
  }
  kv::ViewPtr BeginView(kv::ViewTime time, std::span<const kv::Span> only_in) noexcept override {
    return abandoned_ ? nullptr : txn_->BeginView(time, only_in);
  }
  void UseView(kv::ViewPtr view) noexcept override {
    if (!abandoned_) txn_->UseView(std::move(view));
  }
  kv::ReadId last_read() const override { return txn_->last_read(); }
  void Use(kv::ReadId read, kv::UsedPart part) noexcept override {
    // An operation that was given up may still use the transaction.
    if (!abandoned_) txn_->Use(read, std::move(part));
  }
  void AddGuard(kv::Guard guard) noexcept override { txn_->AddGuard(std::move(guard)); }
  void RelyOnGuards() noexcept override { txn_->RelyOnGuards(); }
  void Put(kv::Key key, std::string value) noexcept override {
    written_bytes_ += static_cast<int64_t>(key.size() + value.size());
    shape_.NoteWrite(key);
    if (!settings_.fence().empty()) hooks_.NoteFencedWrite();
    hooks_.NoteWrite(key, value.size());
    txn_->Put(std::move(key), std::move(value));
  }
  void Delete(kv::Key key) noexcept override {
    written_bytes_ += static_cast<int64_t>(key.size());
    shape_.NoteWrite(key);
    if (!settings_.fence().empty()) hooks_.NoteFencedWrite();
    hooks_.NoteWrite(key, 0);
    txn_->Delete(std::move(key));
  }
  int64_t buffered_bytes() const override { return txn_->buffered_bytes(); }
  bool HasBufferedWriteIn(const kv::Span& span) const override {
    return txn_->HasBufferedWriteIn(span);
  }
  std::vector<kv::Write> BufferedWritesIn(const kv::Span& span) const noexcept override {
    return txn_->BufferedWritesIn(span);
  }
  Task<kv::KvResult<bool>> BulkWrite(kv::SortedRows rows, bool must_be_absent) override {
    bulk_bytes_ += static_cast<int64_t>(rows.bytes().size());
    if (!settings_.fence().empty()) hooks_.NoteFencedWrite();
    return Run(loads_.Write(txn_, std::move(rows), must_be_absent));
  }
  Task<kv::KvResult<bool>> ClearSpan(kv::Span span) override {
    return Run(txn_->ClearSpan(std::move(span)));
  }
  Task<kv::KvResult<bool>> CatchUp(kv::Span kept) override {
    return Run(txn_->CatchUp(std::move(kept)));
  }
  void ValidateReadsIn(kv::Span rows) noexcept override { txn_->ValidateReadsIn(std::move(rows)); }
  Task<void> StopWaiting() override;
  kv::LockMarkPtr MarkLocks() noexcept override { return abandoned_ ? nullptr : txn_->MarkLocks(); }
  void ReleaseLocksSince(const kv::LockMark& mark,
                         const kv::TableModesInUse& tables) noexcept override {
    if (!abandoned_) txn_->ReleaseLocksSince(mark, tables);
  }
  Task<void> LockBeside(kv::Key key, kv::LockStrength lock) override {
    return txn_->LockBeside(std::move(key), lock);
  }
  Task<kv::KvResult<kv::Timestamp>> FixReadTime() override { return Run(txn_->FixReadTime()); }
  kv::SavepointToken CreateSavepoint() noexcept override { return txn_->CreateSavepoint(); }
  void RollbackTo(kv::SavepointToken savepoint) noexcept override { txn_->RollbackTo(savepoint); }
  void Release(kv::SavepointToken savepoint) noexcept override { txn_->Release(savepoint); }

  // Its outcome should be known, so an interrupt only ends a large one that can still fail. If a
  // small one still waits some seconds after a cancel request, it goes on alone: kAmbiguous.
  Task<kv::KvResult<kv::Timestamp>> Commit() override;
  Task<void> Rollback() override;

  kv::Timestamp read_timestamp() const override { return txn_->read_timestamp(); }
  const kv::TxnId& id() const override { return txn_->id(); }
  kv::TxnCosts costs() const override { return txn_->costs(); }
  bool has_read() const override { return txn_->has_read(); }

  // Grows with each Put, Delete and BulkWrite.
  int64_t written_bytes() const { return written_bytes_ + bulk_bytes_; }

  // For LockBeside, which may outlast the session's interest in it.
  const std::shared_ptr<kv::Txn>& shared() const { return txn_; }

  // The locks that a statement takes on the rows of the table that it changes.
  struct RowLocks {
    std::vector<kv::Span> tables;  // the table, or its partitions; empty: nothing is counted
    bool covered = false;          // see kv::GetOptions::table_is_locked
    int64_t max = INT64_MAX;       // beyond that a read fails with kOldView
    int64_t asked = 0;

    // Returns false if there are too many.
    bool Count(const kv::Key& first, size_t keys, kv::GetOptions* options);
  };
  RowLocks& row_locks() { return row_locks_; }
  void set_has_savepoint(bool has) { has_savepoint_ = has; }

  // Draws on the node's memory for what is buffered: 53200 if there is no more.
  SqlStatus ChargeBuffer() {
    if (memory_.Resize(buffered_bytes())) return {};
    return NodeOutOfMemory(memory_.limit_bytes());
  }

  // How the last failed operation failed; taken by the session when a statement begins.
  const std::optional<kv::Error>& error() const { return error_; }
  void Note(const kv::Error& error);
  void ForgetError() { error_.reset(); }
  // Whether it can only be rolled back.
  bool dead() const { return abandoned_ || dead_; }

 private:
  // Returns whether the interrupted operation has ended soon enough.
  Task<bool> Stop(Promise<bool> ended);

  // `lock_timeout_ms`: 0 for none.
  template <typename T>
  Task<kv::KvResult<T>> Run(Task<kv::KvResult<T>> operation, int64_t lock_timeout_ms = 0) {
    // An operation that was given up may still use the transaction.
    if (abandoned_) co_return kv::Error{.kind = kv::ErrorKind::kCancelled};
    std::optional<Deadline> deadline;
    if (lock_timeout_ms != 0) {
      deadline.emplace(interrupt_, executor_, Interrupt::Reason::kLockTimeout);
      deadline->Start(lock_timeout_ms);
    }
    std::optional<Promise<bool>> ended;
    if (has_savepoint_) operation = SignalingEnd(std::move(operation), ended.emplace());
    kv::KvResult<T> result = co_await RaceInterrupt<T>(interrupt_.get(), scope_, executor_, txn_,
                                                       std::move(operation), &abandoned_);
    if (abandoned_ && ended.has_value()) {
      abandoned_ = !co_await Stop(*ended);
      if (!abandoned_ && interrupt_->reason() == Interrupt::Reason::kLockTimeout) {
        result = kv::Error{.kind = kv::ErrorKind::kLockTimeout};
      }
    }
    // Nothing else is possible now, and others may wait for its locks.
    if (abandoned_) co_await txn_->Rollback();
    if (!result.has_value()) Note(result.error());
    // Why it was given up is asked for later.
    if (deadline.has_value() && !abandoned_) deadline->Stop();
    co_return result;
  }

  template <typename T>
  Task<kv::KvResult<T>> RunLocking(kv::GetOptions options, Task<kv::KvResult<T>> operation) {
    const int64_t timeout_ms = settings_.timeouts().lock_ms;
    const bool waits =
        options.lock != kv::LockStrength::kNone && options.wait == kv::WaitPolicy::kBlock;
    return Run(std::move(operation), waits ? timeout_ms : 0);
  }

  const std::shared_ptr<kv::Txn> txn_;
  const std::shared_ptr<Interrupt> interrupt_;
  const Settings& settings_;
  TaskScope* const scope_;
  Executor* const executor_;
  MemoryShare memory_;
  OpenLoads loads_;
  TxnShape& shape_;
  CommitHooks& hooks_;
  int64_t written_bytes_ = 0;  // by Put and Delete
  int64_t bulk_bytes_ = 0;
  bool abandoned_ = false;
  bool dead_ = false;
  bool has_savepoint_ = false;
  RowLocks row_locks_;
  std::optional<kv::Error> error_;
};

}  // namespace steno::sql
