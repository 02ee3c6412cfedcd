#include "sql/coordination/await_keys.h"

#include "sql/types/errors.h"

namespace steno::sql {

Task<SqlError> WaitForOperation(const CoordinationHost* host, KeysWait wait, Promise<bool> woken,
                                Promise<bool> ended) {
  constexpr int64_t kGraceNs = 3'000'000'000;
  const SqlStatus waited = co_await host->wait(std::move(woken), wait.limit_us);
  if (!waited.has_value()) {
    Executor* const executor = host->coordination->executor;
    const TimerId timer = executor->PostAfter(kGraceNs, [ended] { ended.Set(false); });
    co_await ended.GetFuture();
    executor->CancelTimer(timer);
  }
  if (wait.has_effect) {
    co_return errors::StatementCompletionUnknown("the interrupted call may still take effect");
  }
  if (!waited.has_value()) co_return waited.error();
  co_return errors::Make(sqlstate::kCannotConnectNow, "the system range did not answer in time");
}

}  // namespace steno::sql
