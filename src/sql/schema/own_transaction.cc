#include "sql/schema/own_transaction.h"

#include <fmt/format.h>

#include <memory>
#include <utility>

#include "base/scoped_value.h"
#include "base/status_macros.h"
#include "sql/catalog/sql_retries.h"
#include "sql/expr/function_host.h"
#include "sql/schema/access/privileges.h"
#include "sql/schema/scoped_view.h"
#include "sql/schema/table_locking.h"
#include "sql/types/errors.h"

namespace steno::sql {

Task<SqlStatus> CommitStep(SchemaStep step, SchemaContext* context, TableLocking locking) {
  CO_RETURN_IF_ERROR(context->host->CheckCancel());
  kv::TxnOptions options;
  // The label makes its waits the session's, for pg_locks and for deadlocks with advisory locks.
  if (const FunctionHost* const session = context->eval->session) {
    options.label = fmt::format("schema change (pid {})", session->process_id());
  }
  options.background = true;
  options.memory = context->memory;
  if (locking == TableLocking::kOnline) options.isolation = kv::Isolation::kRepeatableRead;
  const std::unique_ptr<kv::Txn> txn = context->db->Begin(std::move(options));
  const ScopedValue locks(&context->table_locks, {context->table_locks.locker, locking, {}, {}});
  const ScopedValue in_step(&context->txn, txn.get());
  const ScopedView view(context);
  context->relations.clear();
  context->roles = nullptr;
  SqlStatus done = co_await step();
  if (done.has_value()) done = co_await CheckMayUseNamedTypes(context);
  if (done.has_value()) done = co_await LockChangedTables(context);
  if (done.has_value()) {
    done = co_await context->host->CommitBeside(txn.get());
  } else {
    co_await txn->Rollback();
  }
  if (context->table_locks.locker != nullptr) context->table_locks.locker->EndStep();
  context->relations.clear();
  context->roles = nullptr;
  co_return done;
}

Task<SqlStatus> CommitAtLast(SchemaStep step, std::function<void()> before_again,
                             SchemaContext* context, TableLocking locking) {
  // A step of an index build can lose to writers many times, and gets smaller each time.
  constexpr int kStepRetriesMax = 10'000;
  for (kv::TxnRetries retries({.retries_max = kStepRetriesMax});;) {
    SchemaStep one = step;
    SqlStatus done = co_await CommitStep(std::move(one), context, locking);
    if (done.has_value() || !co_await retries.After(RetryKindOf(done.error()))) co_return done;
    if (before_again) before_again();
  }
}

}  // namespace steno::sql
