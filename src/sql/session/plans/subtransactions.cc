#include "sql/session/plans/subtransactions.h"

#include "sql/types/errors.h"

namespace steno::sql {

void Subtransactions::Release(size_t level) {
  Transaction& txn = state_.txn();
  txn.savepoints().Release(level, txn.BeginKvIfNeeded());
  portals_.AfterRelease();
  state_.routines().AfterRelease();
}

Task<SqlStatus> Subtransactions::RollbackTo(size_t level) {
  Transaction& txn = state_.txn();
  if (txn.BeginKvIfNeeded()->dead()) {
    co_return errors::SerializationFailure("the transaction cannot go on after this failure")
        .WithHint("The transaction might succeed if retried.");
  }
  txn.savepoints().RollbackTo(level, txn.BeginKvIfNeeded());
  txn.ClearFailure();
  portals_.AfterRollbackTo(level);
  state_.routines().AfterRollbackTo(level);
  catalog_.Unload();
  state_.RefreshFormat();
  co_await state_.locks().ReleaseUncounted();
  co_return SqlStatus();
}

}  // namespace steno::sql
