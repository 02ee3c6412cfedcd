#include "sql/services/interrupt/await_apart.h"

#include "sql/types/errors.h"
#include "sql/types/evaluation_scope.h"

namespace steno::sql {
namespace {

InterruptibleStatement* CurrentStatement() {
  return dynamic_cast<InterruptibleStatement*>(StatementContext::Current());
}

Task<bool> TrueAfter(Task<void> operation) {
  co_await operation;
  co_return true;
}

}  // namespace

Interrupt* InterruptibleStatement::CurrentInterrupt() {
  InterruptibleStatement* const statement = CurrentStatement();
  return statement == nullptr || statement->hides_interrupt_ ? nullptr : &statement->interrupt_;
}

SqlError InterruptibleStatement::CurrentError() {
  const Interrupt* const interrupt = CurrentInterrupt();
  const SqlStatus status = interrupt == nullptr ? SqlStatus() : interrupt->Check();
  if (!status.has_value()) return status.error();
  return errors::Make(sqlstate::kCannotConnectNow, "the system range did not answer in time");
}

void InterruptibleStatement::HideInterrupt() {
  if (InterruptibleStatement* const statement = CurrentStatement()) {
    statement->hides_interrupt_ = true;
  }
}

void InterruptibleStatement::NoteAbandonedCommit(std::string_view label) {
  if (InterruptibleStatement* const statement = CurrentStatement()) {
    statement->abandoned_label_ = label;
  }
}

bool InterruptibleStatement::RetriesAbandonedCommit(std::string_view label) {
  const InterruptibleStatement* const statement = CurrentStatement();
  return statement != nullptr && statement->abandoned_label_ == label &&
         statement->interrupt_.reason() != Interrupt::Reason::kNone;
}

void InterruptibleStatement::ThrowIfCancelled() const {
  SqlStatus status = interrupt_.Check();
  if (!status.has_value()) AbortStatement(std::move(status).error());
}

Task<bool> internal::AwaitEnd(Promise<bool> ended, Patience patience) {
  Executor* const executor = co_await CurrentExecutor{};
  const auto give_up_after = [executor, ended](int64_t delay_ns) {
    return executor->PostAfter(delay_ns, [ended] { ended.Set(false); });
  };
  const TimerId limit = patience.limit_ns > 0 ? give_up_after(patience.limit_ns) : 0;
  Interrupt::WakerId waker = 0;
  if (patience.interrupt != nullptr) {
    waker = patience.interrupt->AddWaker(
        [give_up_after, grace_ns = patience.grace_ns] { give_up_after(grace_ns); });
  }
  const bool has_ended = co_await ended.GetFuture();
  if (patience.interrupt != nullptr) patience.interrupt->RemoveWaker(waker);
  if (patience.limit_ns > 0) executor->CancelTimer(limit);
  co_return has_ended;
}

Task<bool> AwaitApart(TaskScope* scope, Task<void> operation, Patience patience) {
  co_return (co_await AwaitApart(scope, TrueAfter(std::move(operation)), patience)).has_value();
}

}  // namespace steno::sql
