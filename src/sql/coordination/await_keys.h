// How a session waits for an operation of coord/, which cannot be cancelled itself.
#pragma once

#include <cstdint>
#include <functional>
#include <utility>

#include "sql/coordination/host.h"

namespace steno::sql {

struct KeysWait {
  // Whether the client has to learn, by 40003, that the operation may still take effect.
  bool has_effect = false;
  int64_t limit_us = int64_t{86'400} * 1'000'000;
};

// Waits for the end of an operation, which sets both promises. Returns the error to report if it
// has not ended by then. After an interrupt it gets a little longer, like a commit.
Task<SqlError> WaitForOperation(const CoordinationHost* host, KeysWait wait, Promise<bool> woken,
                                Promise<bool> ended);

// If the session gives up, the operation continues in the background, and `undo` gets its result.
// So neither may refer to the session.
template <typename T>
Task<SqlResult<T>> AwaitKeys(const CoordinationHost* host, Task<coord::KeysResult<T>> operation,
                             KeysWait wait = {}, std::function<Task<void>(T)> undo = nullptr) {
  struct Shared {
    Promise<SqlResult<T>> result;
    Promise<bool> woken;
    Promise<bool> ended;
  };
  const auto run = [](Task<coord::KeysResult<T>> task, std::function<Task<void>(T)> late,
                      Shared to) -> Task<void> {
    coord::KeysResult<T> done = co_await task;
    if (!done.has_value()) {
      to.result.Set(FromKeysError(done.error()));
    } else if (late == nullptr) {
      to.result.Set(*std::move(done));
    } else if (!to.result.Set(*done)) {
      co_await late(*std::move(done));
    }
    to.ended.Set(true);
    to.woken.Set(true);
  };
  const Shared shared;
  coord::Coordination& all = *host->coordination;
  all.scope.Start(all.executor, run(std::move(operation), std::move(undo), shared));
  if (!shared.result.is_set()) {
    SqlError error = co_await WaitForOperation(host, wait, shared.woken, shared.ended);
    shared.result.Set(std::move(error));
  }
  co_return co_await shared.result.GetFuture();
}

}  // namespace steno::sql
