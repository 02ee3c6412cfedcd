#include "sql/session/state/session_txn.h"

#include <algorithm>

#include "sql/services/interrupt/await_apart.h"

namespace steno::sql {
namespace {

// A commit of less is over before anybody could end it.
constexpr int64_t kLongCommitBytesMin = 256 << 10;

Task<void> GiveUp(std::shared_ptr<kv::Txn> txn) {
  co_await txn->Rollback();
}

Task<void> StopWaitingOf(std::shared_ptr<kv::Txn> txn) {
  co_await txn->StopWaiting();
}

// Returns false if the statement is interrupted and the request gets no answer in time.
Task<bool> AskToStop(std::shared_ptr<kv::Txn> txn, Interrupt* interrupt, TaskScope* scope) {
  return AwaitApart(scope, StopWaitingOf(std::move(txn)), {interrupt, kWriteGraceNs});
}

using CommitOutcome = kv::KvResult<kv::Timestamp>;

// Runs apart from the session, which may stop waiting for it.
Task<void> CommitToPromise(std::shared_ptr<kv::Txn> txn, Executor* executor,
                           Promise<CommitOutcome> promise) {
  CommitOutcome outcome = co_await txn->Commit();
  txn = nullptr;
  promise.SetOn(executor, std::move(outcome));
}

void EndWaitIfCancelled(const std::weak_ptr<Interrupt>& weak,
                        const Promise<CommitOutcome>& promise) {
  const std::shared_ptr<Interrupt> interrupt = weak.lock();
  if (interrupt == nullptr || interrupt->reason() != Interrupt::Reason::kCancel) return;
  promise.Set(kv::Error{.kind = kv::ErrorKind::kAmbiguous,
                        .message = "the wait for the commit was cancelled"});
}

// An interrupt ends its waits for reservations, but never rolls it back.
Task<CommitOutcome> CommitSmall(std::shared_ptr<kv::Txn> txn, std::shared_ptr<Interrupt> interrupt,
                                TaskScope* scope, Executor* executor) {
  const Promise<CommitOutcome> promise;
  const auto waker =
      interrupt->AddWaker([scope, executor, txn, promise, weak = std::weak_ptr(interrupt)] {
        scope->Spawn(executor, StopWaitingOf(txn));
        executor->PostAfter(kWriteGraceNs, [weak, promise] { EndWaitIfCancelled(weak, promise); });
      });
  scope->Start(executor, CommitToPromise(std::move(txn), executor, promise));
  CommitOutcome outcome = co_await promise.GetFuture();
  interrupt->RemoveWaker(waker);
  co_return outcome;
}

}  // namespace

Task<kv::KvResult<kv::Timestamp>> SessionTxn::Commit() {
  if (abandoned_) {
    co_return kv::Error{.kind = kv::ErrorKind::kCancelled, .message = "interrupted"};
  }
  const bool takes_long = written_bytes_ >= kLongCommitBytesMin;
  const bool is_small = written_bytes_ > 0 && !takes_long && !loads_.has_records();
  Interrupt::WakerId waker = 0;
  if (written_bytes_ > 0 && !is_small) {
    waker = interrupt_->AddWaker([scope = scope_, executor = executor_, txn = txn_, takes_long] {
      if (takes_long) scope->Start(executor, GiveUp(txn));
      scope->Spawn(executor, StopWaitingOf(txn));
    });
  }
  auto commit = is_small               ? CommitSmall(txn_, interrupt_, scope_, executor_)
                : loads_.has_records() ? loads_.Commit(txn_.get())
                                       : txn_->Commit();
  kv::KvResult<kv::Timestamp> result = co_await commit;
  if (waker != 0) interrupt_->RemoveWaker(waker);
  // The commit may still be using the transaction.
  abandoned_ = !result.has_value() && result.error().kind == kv::ErrorKind::kAmbiguous;
  if (!result.has_value()) Note(result.error());
  co_return result;
}

Task<kv::KvResult<std::optional<std::string>>> SessionTxn::ForwardUpdate(kv::Key key,
                                                                         std::string program) {
  // This only ends a wait for the lock. The outcome must be known, so the answer is still awaited.
  const auto waker = interrupt_->AddWaker([scope = scope_, executor = executor_, txn = txn_] {
    scope->Spawn(executor, StopWaitingOf(txn));
  });
  auto result = co_await txn_->ForwardUpdate(std::move(key), std::move(program));
  interrupt_->RemoveWaker(waker);
  if (!result.has_value()) Note(result.error());
  co_return result;
}

void SessionTxn::SetWaitRules(const kv::WaitRules& asked) noexcept {
  using Reserves = kv::WaitRules::Reserves;
  // A range ends waits only with its ticks, so it cannot keep a shorter bound.
  constexpr int64_t kPatienceMinUs = 100'000;
  constexpr int64_t kPatienceUsPerTimeoutMs = 100;
  static const auto& level = *new std::string("transaction_isolation");
  if (abandoned_) return;
  const Timeouts& timeouts = settings_.timeouts();
  kv::WaitRules rules = asked;
  rules.takes_part = rules.takes_part && timeouts.reservation_ms > 0;
  rules.role = settings_.user().id;
  rules.patience_us = std::min(rules.patience_us, timeouts.reservation_ms * 1000);
  for (const int64_t ms : {timeouts.statement_ms, timeouts.lock_ms, timeouts.transaction_ms}) {
    const int64_t share_us = ms * kPatienceUsPerTimeoutMs;
    if (ms > 0)
      rules.patience_us = share_us < kPatienceMinUs ? 0 : std::min(rules.patience_us, share_us);
  }
  if (settings_.read_only()) rules.reserves = Reserves::kNever;
  // A client that names its level knows of 40001, and expects reads not to wait.
  if (rules.reserves == Reserves::kFromStart && settings_.IsLocal(level)) {
    rules.reserves = Reserves::kAfterFailure;
  }
  txn_->SetWaitRules(rules);
}

Task<void> SessionTxn::Rollback() {
  co_await txn_->Rollback();
}

Task<void> SessionTxn::StopWaiting() {
  co_await AskToStop(txn_, interrupt_.get(), scope_);
}

// The request to stop may arrive before the one that waits, so it is repeated.
Task<bool> SessionTxn::Stop(Promise<bool> ended) {
  constexpr int64_t kPauseMaxNs = 1'000'000'000;
  for (int64_t pause_ns = 1'000'000; pause_ns < kPauseMaxNs && !ended.is_set(); pause_ns *= 2) {
    // A request that arrives late could stop a later operation.
    if (!co_await AskToStop(txn_, interrupt_.get(), scope_)) co_return false;
    if (!ended.is_set()) co_await Sleep(pause_ns);
  }
  co_return ended.is_set();
}

bool SessionTxn::RowLocks::Count(const kv::Key& first, size_t keys, kv::GetOptions* options) {
  const bool counts =
      options->lock != kv::LockStrength::kNone && options->wait == kv::WaitPolicy::kBlock &&
      std::ranges::any_of(tables, [&](const kv::Span& table) { return table.Contains(first); });
  if (!counts) return true;
  if (covered) {
    options->table_is_locked = true;
    return true;
  }
  asked += static_cast<int64_t>(keys);
  return asked <= max;
}

Task<kv::KvResult<std::vector<kv::GetResult>>> TooManyRowLocks(std::optional<kv::Error>* error) {
  *error = {.kind = kv::ErrorKind::kOldView, .message = "the statement locks too many rows"};
  co_return **error;
}

void SessionTxn::Note(const kv::Error& error) {
  error_ = error;
  switch (error.kind) {
    case kv::ErrorKind::kOldView:
    case kv::ErrorKind::kLockNotAvailable:
    case kv::ErrorKind::kLockTimeout:
    case kv::ErrorKind::kCancelled:  // abandoned_ tells
    case kv::ErrorKind::kDuplicateKey:
    case kv::ErrorKind::kGuardFailed:
    case kv::ErrorKind::kOutOfMemory:
      return;
    default:
      dead_ = true;
  }
}

}  // namespace steno::sql
