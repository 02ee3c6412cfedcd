// BEGIN, COMMIT, ROLLBACK and savepoints.
#include <algorithm>

#include "sql/session/plans/subtransactions.h"
#include "sql/session/plans/system_time.h"
#include "sql/session/state/transaction_modes.h"
#include "sql/session/utility/handlers.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

SqlError NoBlock() {
  return errors::Make(sqlstate::kNoActiveSqlTransaction, "there is no transaction in progress");
}

SqlError OnlyInBlock(std::string_view statement) {
  return errors::Make(sqlstate::kNoActiveSqlTransaction,
                      std::string(statement) + " can only be used in transaction blocks");
}

std::string_view NameOf(ast::TransactionModes::Isolation isolation) {
  using Isolation = ast::TransactionModes::Isolation;
  switch (isolation) {
    case Isolation::kSerializable:
      return "serializable";
    case Isolation::kRepeatableRead:
      return "repeatable read";
    case Isolation::kReadCommitted:
      return "read committed";
    case Isolation::kReadUncommitted:
      return "read uncommitted";
  }
  return "serializable";
}

SqlError PreparedTransactionsDisabled() {
  return errors::Make("55000", "prepared transactions are disabled")
      .WithHint("Set max_prepared_transactions to a nonzero value.");
}

// Ends the transaction, and for AND CHAIN begins the next block with the same modes. Rolls back if
// there is no `committer`.
Task<SqlStatus> EndBlock(const ast::TransactionStatement* end, const StatementCall* call,
                         SessionState* state, Committer* committer) {
  Transaction& txn = state->txn();
  if (!txn.is_explicit()) {
    const bool commits = end->op == ast::TransactionStatement::Op::kCommit;
    if (end->chain) co_return OnlyInBlock(commits ? "COMMIT AND CHAIN" : "ROLLBACK AND CHAIN");
    state->notices().Send(call->out, "WARNING", NoBlock());
  }
  // As in PostgreSQL, COMMIT AND CHAIN keeps the modes of open savepoints.
  if (committer == nullptr) txn.savepoints().RestoreModes();
  const SavedModes modes = end->chain ? SaveModes(state->settings()) : SavedModes();
  if (committer == nullptr) {
    co_await txn.Rollback();
    state->tables().ForgetAttempts();
  } else {
    // After a failure the advisory locks stay for a replay: TxnDriver releases them.
    CO_RETURN_IF_ERROR(co_await committer->Commit());
  }
  co_await state->locks().EndTransaction();
  if (!end->chain) co_return SqlStatus();
  co_return BeginBlockWith(modes, state->statement_micros(), state);
}

}  // namespace

Task<SqlStatus> ApplyModes(const ast::TransactionModes* modes, SessionState* state) {
  if (modes->isolation.has_value()) {
    CO_RETURN_IF_ERROR(state->SetSetting("transaction_isolation", NameOf(*modes->isolation), true));
  }
  if (modes->read_only.has_value()) {
    CO_RETURN_IF_ERROR(
        state->SetSetting("transaction_read_only", *modes->read_only ? "on" : "off", true));
  }
  if (modes->deferrable.has_value()) {
    CO_RETURN_IF_ERROR(state->settings().Set("transaction_deferrable",
                                             *modes->deferrable ? "on" : "off", /*local=*/true));
  }
  if (modes->as_of == nullptr) co_return SqlStatus();
  if (modes->read_only == false) {
    co_return errors::Make(sqlstate::kReadOnlySqlTransaction,
                           "a transaction with AS OF SYSTEM TIME cannot be READ WRITE");
  }
  CO_ASSIGN_OR_RETURN(
      const kv::Timestamp at,
      ResolveSystemTime(*modes->as_of, ReadPresentTime(state->services().db), state->format(),
                        state->host(), state->services().db, state->services().cluster_settings));
  co_return co_await SetTransactionTime(at, state);
}

Task<SqlStatus> RunBegin(const ast::TransactionStatement* begin, const StatementCall* call,
                         SessionState* state) {
  if (!co_await call->out->Flush()) co_return ClientGone();
  if (state->txn().is_explicit()) {
    state->notices().Send(call->out, "WARNING",
                          errors::Make(sqlstate::kActiveSqlTransaction,
                                       "there is already a transaction in progress"));
  } else {
    state->txn().MakeExplicit();
    Settings& settings = state->settings();
    const std::string level = *settings.Show("default_transaction_isolation");
    const std::string before = *settings.Show("transaction_isolation");
    // An earlier SET TRANSACTION may have named a stricter level. The names sort by strictness.
    const bool weakens = settings.IsLocal("transaction_isolation") && level < before;
    // Setting it counts as naming it.
    if (before != level && !weakens && !HasQueried(state)) {
      CO_RETURN_IF_ERROR(settings.Set("transaction_isolation", level, true));
    }
  }
  co_return co_await ApplyModes(&begin->modes, state);
}

Task<Outcome> RunCommit(const ast::TransactionStatement* end, const StatementCall* call,
                        SessionState* state, Committer* committer) {
  // COMMIT of a failed transaction is a ROLLBACK, and says so.
  const bool failed = state->txn().failed();
  CO_RETURN_IF_ERROR(co_await EndBlock(end, call, state, failed ? nullptr : committer));
  call->out->OnComplete(failed ? "ROLLBACK" : "COMMIT");
  co_return ExecuteOutcome::kComplete;
}

Task<SqlStatus> RunRollback(const ast::TransactionStatement* end, const StatementCall* call,
                            SessionState* state) {
  return EndBlock(end, call, state, nullptr);
}

Task<SqlStatus> RefuseTwoPhaseCommit(const ast::TransactionStatement* statement,
                                     const StatementCall* call, SessionState* state) {
  // A transaction that cannot be prepared is rolled back.
  if (statement->op == ast::TransactionStatement::Op::kPrepare) {
    CO_RETURN_IF_ERROR(co_await EndBlock(statement, call, state, nullptr));
  }
  co_return PreparedTransactionsDisabled();
}

SqlStatus RunSavepoint(const ast::TransactionStatement* savepoint, const StatementCall* call,
                       Transaction* txn) {
  if (!txn->is_explicit()) return OnlyInBlock("SAVEPOINT");
  txn->Savepoint(savepoint->name);
  return {};
}

SqlStatus RunRelease(const ast::TransactionStatement* savepoint, const StatementCall* call,
                     SessionState* state, SessionCatalog* catalog, Portals* portals) {
  if (!state->txn().is_explicit()) return OnlyInBlock("RELEASE SAVEPOINT");
  ASSIGN_OR_RETURN(const size_t level, state->txn().savepoints().Find(savepoint->name));
  Subtransactions(state, catalog, portals).Release(level);
  return {};
}

Task<SqlStatus> RunRollbackTo(const ast::TransactionStatement* savepoint, const StatementCall* call,
                              SessionState* state, SessionCatalog* catalog, Portals* portals) {
  if (!state->txn().is_explicit()) co_return OnlyInBlock("ROLLBACK TO SAVEPOINT");
  CO_ASSIGN_OR_RETURN(const size_t level, state->txn().savepoints().Find(savepoint->name));
  Subtransactions subtransactions(state, catalog, portals);
  co_return co_await subtransactions.RollbackTo(level);
}

}  // namespace steno::sql
