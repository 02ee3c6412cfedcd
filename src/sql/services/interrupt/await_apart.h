// How a statement waits for work outside its own transaction, which cannot be cancelled itself.
//
//   statement ─► AwaitApart ─► the operation, in a TaskScope ─► its result
//                    └─ interrupt + grace period: the wait ends, and the operation goes on
//
// The grace period lets a healthy cluster finish what has begun, and lets an interrupted statement
// clean up. The operation does not see the interrupt, so other sessions may share it.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "runtime/task.h"
#include "sql/services/interrupt/interrupt.h"
#include "sql/types/text/current_rules.h"

namespace steno::sql {

// The StatementContext of a session, through which a wait finds the session's interrupt.
class InterruptibleStatement : public StatementInDatabase {
 public:
  // Returns null outside a statement, as in any coroutine that was started in a TaskScope.
  static Interrupt* CurrentInterrupt();
  // Returns the error of the current statement after it has stopped waiting.
  static SqlError CurrentError();
  // Makes CurrentInterrupt null until the client's message ends, for clean-up that has to finish.
  static void HideInterrupt();
  // Records that the current statement has stopped waiting for the commit of such a transaction.
  static void NoteAbandonedCommit(std::string_view label);
  // Whether a new transaction would retry that one, although the statement is still interrupted.
  static bool RetriesAbandonedCommit(std::string_view label);

  void ThrowIfCancelled() const final;

 protected:
  // All outlive it. `memory` may be null.
  InterruptibleStatement(Interrupt* interrupt, MemoryPool* memory, const TextRules* rules)
      : StatementInDatabase(memory, rules), interrupt_(*interrupt) {}
  ~InterruptibleStatement() = default;

 private:
  Interrupt& interrupt_;
  bool hides_interrupt_ = false;
  std::optional<std::string> abandoned_label_;
};

inline constexpr int64_t kGraceNs = 1'000'000'000;
// Longer than a failover, so that an interrupt seldom leaves an outcome unknown.
inline constexpr int64_t kWriteGraceNs = 3'000'000'000;

struct Patience {
  Interrupt* interrupt = InterruptibleStatement::CurrentInterrupt();  // null: none ends the wait
  int64_t grace_ns = kGraceNs;
  int64_t limit_ns = 0;  // even without an interrupt; 0: none
};

namespace internal {
// Waits until `ended` is set, and sets it to false if the patience ends first. Returns its value.
Task<bool> AwaitEnd(Promise<bool> ended, Patience patience);

template <typename T>
Task<void> RunApart(Task<T> operation, std::function<Task<void>(T)> undo,
                    std::shared_ptr<std::optional<T>> result, Promise<bool> ended) {
  // What its frame holds is freed before the statement goes on.
  result->emplace(co_await Task<T>(std::move(operation)));
  const bool is_taken = ended.SetOn(co_await CurrentExecutor{}, true);
  if (!is_taken && undo != nullptr) co_await undo(std::move(**result));
}
}  // namespace internal

// Returns the operation's result, or nullopt if the patience has ended. The operation then goes on
// in `scope`, and `undo` gets its result. So neither may refer to the session.
template <typename T>
Task<std::optional<T>> AwaitApart(TaskScope* scope, Task<T> operation, Patience patience = {},
                                  std::function<Task<void>(T)> undo = nullptr) {
  if (patience.interrupt == nullptr && patience.limit_ns == 0) co_return co_await operation;
  const auto result = std::make_shared<std::optional<T>>();
  const Promise<bool> ended;
  scope->Start(co_await CurrentExecutor{},
               internal::RunApart<T>(std::move(operation), std::move(undo), result, ended));
  if (!ended.is_set() && !co_await internal::AwaitEnd(ended, patience)) co_return std::nullopt;
  co_return std::move(*result);
}

// The same without a result. Returns whether the operation has ended.
Task<bool> AwaitApart(TaskScope* scope, Task<void> operation, Patience patience = {});

}  // namespace steno::sql
