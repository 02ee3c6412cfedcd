// How a session waits for an operation of coord/, which cannot be cancelled itself.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <utility>

#include "sql/coordination/host.h"
#include "sql/services/interrupt/await_apart.h"
#include "sql/types/errors.h"

namespace steno::sql {

struct KeysWait {
  // Whether the client has to learn, by 40003, that the operation may still take effect.
  bool has_effect = false;
  int64_t limit_us = 0;  // 0: none
};

// If the session gives up, the operation continues in the background, and `undo` gets its result.
// So neither may refer to the session.
template <typename T>
Task<SqlResult<T>> AwaitKeys(const CoordinationHost* host, Task<coord::KeysResult<T>> operation,
                             KeysWait wait = {}, std::function<Task<void>(T)> undo = nullptr) {
  using Result = coord::KeysResult<T>;
  const auto if_succeeded = [](std::function<Task<void>(T)> step, Result late) -> Task<void> {
    if (step != nullptr && late.has_value()) co_await step(*std::move(late));
  };
  std::optional<Result> done =
      co_await AwaitApart<Result>(&host->coordination->scope, std::move(operation),
                                  {.grace_ns = kWriteGraceNs, .limit_ns = wait.limit_us * 1000},
                                  std::bind_front(if_succeeded, std::move(undo)));
  if (!done.has_value() && wait.has_effect) {
    co_return errors::StatementCompletionUnknown("the interrupted call may still take effect");
  }
  if (!done.has_value()) co_return InterruptibleStatement::CurrentError();
  if (!done->has_value()) co_return FromKeysError(done->error());
  co_return std::move(**done);
}

}  // namespace steno::sql
