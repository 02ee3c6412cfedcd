#include "sql/services/interrupt/interruptible_db.h"

#include <functional>
#include <type_traits>

#include "sql/services/interrupt/await_apart.h"

namespace steno::sql {
namespace {

using kv::KvResult;

kv::Error GivenUp(bool has_effect) {
  if (!has_effect) return {.kind = kv::ErrorKind::kCancelled, .message = "interrupted"};
  return {.kind = kv::ErrorKind::kAmbiguous,
          .message = "the interrupted change may still take effect"};
}

int64_t GraceNsOf(bool has_effect) {
  return has_effect ? kWriteGraceNs : kGraceNs;
}

template <typename T>
Task<KvResult<T>> AskDb(TaskScope* scope, Task<KvResult<T>> operation, bool has_effect = false) {
  std::optional<KvResult<T>> result =
      co_await AwaitApart(scope, std::move(operation), {.grace_ns = GraceNsOf(has_effect)});
  if (!result.has_value()) co_return GivenUp(has_effect);
  co_return *std::move(result);
}

// Once an operation is given up, it may still be using the transaction. Nothing else is forwarded
// then, except for the calls that are thread-safe.
class InterruptibleTxn final : public kv::Txn {
 public:
  // A retry of an abandoned commit fails at once, or each retry would get a grace period.
  InterruptibleTxn(std::unique_ptr<kv::Txn> txn, std::string label, Interrupt* interrupt,
                   TaskScope* scope)
      : txn_(std::move(txn)),
        label_(std::move(label)),
        interrupt_(interrupt->shared_from_this()),
        scope_(scope),
        abandoned_(InterruptibleStatement::RetriesAbandonedCommit(label_)) {}

  Task<KvResult<kv::GetResult>> Get(kv::Key key, kv::GetOptions options) override {
    return Run(txn_->Get(std::move(key), options));
  }
  Task<KvResult<std::vector<kv::GetResult>>> MultiGet(std::vector<kv::Key> keys,
                                                      kv::GetOptions options) override {
    return Run(txn_->MultiGet(std::move(keys), options));
  }
  Task<KvResult<kv::ScanPage>> Scan(kv::Span span, kv::ScanOptions options) override {
    return Run(txn_->Scan(std::move(span), std::move(options)));
  }
  Task<KvResult<std::vector<kv::ScanPage>>> MultiScan(std::vector<kv::Span> spans,
                                                      kv::ScanOptions options) override {
    return Run(txn_->MultiScan(std::move(spans), std::move(options)));
  }
  Task<KvResult<bool>> BulkWrite(kv::SortedRows rows, bool must_be_absent) override {
    return Run(txn_->BulkWrite(std::move(rows), must_be_absent));
  }
  Task<KvResult<bool>> ClearSpan(kv::Span span) override {
    return Run(txn_->ClearSpan(std::move(span)));
  }
  Task<KvResult<bool>> CatchUp(kv::Span kept) override {
    return Run(txn_->CatchUp(std::move(kept)));
  }
  Task<KvResult<kv::Timestamp>> FixReadTime() override { return Run(txn_->FixReadTime()); }
  Task<KvResult<std::optional<std::string>>> ForwardUpdate(kv::Key key,
                                                           std::string program) override {
    return Run(txn_->ForwardUpdate(std::move(key), std::move(program)), /*has_effect=*/true);
  }
  Task<KvResult<kv::Timestamp>> Commit() override {
    return Run(txn_->Commit(), /*has_effect=*/buffered_bytes() > 0);
  }

  Task<void> Rollback() override { return txn_->Rollback(); }
  Task<void> StopWaiting() override {
    co_await AwaitApart(scope_, KeepingTxn(txn_, txn_->StopWaiting()), {interrupt_.get()});
  }
  Task<void> LockBeside(kv::Key key, kv::LockStrength lock) override {
    return txn_->LockBeside(std::move(key), lock);
  }
  const kv::TxnId& id() const override { return txn_->id(); }
  bool IsNear(kv::KeyView key) const override { return txn_->IsNear(key); }
  std::vector<kv::Span> CutAtRanges(kv::Span span, size_t parts) const override {
    return txn_->CutAtRanges(std::move(span), parts);
  }

  std::optional<bool> TryGet(kv::KeyView key, kv::ColumnMask columns,
                             std::span<const kv::Guard> guards, std::string* value) override {
    return Call(&Txn::TryGet, key, columns, guards, value);
  }
  void PrefetchScan(std::vector<kv::Span> spans, kv::ScanOptions options) override {
    Call(&Txn::PrefetchScan, std::move(spans), std::move(options));
  }
  kv::ExpectationPtr Expect(std::vector<kv::ExpectedRead> reads) override {
    return Call(&Txn::Expect, std::move(reads));
  }
  bool MayForwardUpdate(kv::KeyView key) const override {
    return Call(&Txn::MayForwardUpdate, key);
  }
  void SetWaitRules(const kv::WaitRules& rules) override { Call(&Txn::SetWaitRules, rules); }
  void HideReads(bool hidden) override { Call(&Txn::HideReads, hidden); }
  kv::ViewPtr BeginView(kv::ViewTime time, std::span<const kv::Span> only_in) override {
    return Call(&Txn::BeginView, time, only_in);
  }
  void UseView(kv::ViewPtr view) override { Call(&Txn::UseView, std::move(view)); }
  kv::ReadId last_read() const override { return Call(&Txn::last_read); }
  void Use(kv::ReadId read, kv::UsedPart part) override { Call(&Txn::Use, read, std::move(part)); }
  void AddGuard(kv::Guard guard) override { Call(&Txn::AddGuard, std::move(guard)); }
  void RelyOnGuards() override { Call(&Txn::RelyOnGuards); }
  void Put(kv::Key key, std::string value) override {
    Call(&Txn::Put, std::move(key), std::move(value));
  }
  void Delete(kv::Key key) override { Call(&Txn::Delete, std::move(key)); }
  int64_t buffered_bytes() const override { return Call(&Txn::buffered_bytes); }
  bool HasBufferedWriteIn(const kv::Span& span) const override {
    return Call(&Txn::HasBufferedWriteIn, span);
  }
  std::vector<kv::Write> BufferedWritesIn(const kv::Span& span) const override {
    return Call(&Txn::BufferedWritesIn, span);
  }
  void ValidateReadsIn(kv::Span rows) override { Call(&Txn::ValidateReadsIn, std::move(rows)); }
  kv::SavepointToken CreateSavepoint() override { return Call(&Txn::CreateSavepoint); }
  void RollbackTo(kv::SavepointToken savepoint) override { Call(&Txn::RollbackTo, savepoint); }
  void Release(kv::SavepointToken savepoint) override { Call(&Txn::Release, savepoint); }
  kv::LockMarkPtr MarkLocks() override { return Call(&Txn::MarkLocks); }
  void ReleaseLocksSince(const kv::LockMark& mark, const kv::TableModesInUse& tables) override {
    Call(&Txn::ReleaseLocksSince, mark, tables);
  }
  void SetLastStep(kv::CommitStep step) override { Call(&Txn::SetLastStep, std::move(step)); }
  kv::Timestamp read_timestamp() const override { return Call(&Txn::read_timestamp); }
  kv::TxnCosts costs() const override { return Call(&Txn::costs); }
  bool has_read() const override { return Call(&Txn::has_read); }

 private:
  template <typename Method, typename... Args>
  std::invoke_result_t<Method, Txn*, Args...> Call(Method method, Args&&... args) const {
    if (abandoned_) return std::invoke_result_t<Method, Txn*, Args...>();
    return std::invoke(method, txn_.get(), std::forward<Args>(args)...);
  }

  template <typename T>
  Task<KvResult<T>> Run(Task<KvResult<T>> operation, bool has_effect = false) {
    if (abandoned_) co_return GivenUp(/*has_effect=*/false);
    std::optional<KvResult<T>> result = co_await AwaitApart(
        scope_, KeepingTxn(txn_, std::move(operation)), {interrupt_.get(), GraceNsOf(has_effect)});
    if (result.has_value()) co_return *std::move(result);
    abandoned_ = true;
    if (has_effect) InterruptibleStatement::NoteAbandonedCommit(label_);
    // Others may wait for its locks.
    if (!has_effect) co_await txn_->Rollback();
    co_return GivenUp(has_effect);
  }

  template <typename T>
  static Task<T> KeepingTxn([[maybe_unused]] std::shared_ptr<kv::Txn> txn, Task<T> operation) {
    co_return co_await Task<T>(std::move(operation));
  }

  const std::shared_ptr<kv::Txn> txn_;
  const std::string label_;
  const std::shared_ptr<Interrupt> interrupt_;
  TaskScope* const scope_;
  bool abandoned_;
};

}  // namespace

std::unique_ptr<kv::Txn> InterruptibleDb::Begin(kv::TxnOptions options) {
  Interrupt* const interrupt = InterruptibleStatement::CurrentInterrupt();
  if (interrupt == nullptr) return db_.Begin(std::move(options));
  std::string label(options.label);
  return std::make_unique<InterruptibleTxn>(db_.Begin(std::move(options)), std::move(label),
                                            interrupt, scope_);
}

// Ids that nobody gets are only lost.
Task<KvResult<int64_t>> InterruptibleDb::AllocateIds(std::string counter, int64_t count) {
  return AskDb(scope_, db_.AllocateIds(std::move(counter), count));
}

Task<KvResult<std::vector<kv::RangeInfo>>> InterruptibleDb::Ranges(kv::Span span) {
  return AskDb(scope_, db_.Ranges(std::move(span)));
}

Task<KvResult<bool>> InterruptibleDb::SplitAt(kv::Key key) {
  return AskDb(scope_, db_.SplitAt(std::move(key)), /*has_effect=*/true);
}

Task<KvResult<kv::ChangePage>> InterruptibleDb::Changes(kv::Span span, kv::Timestamp after,
                                                        kv::Timestamp upto) {
  return AskDb(scope_, db_.Changes(std::move(span), after, upto));
}

}  // namespace steno::sql
