// BEGIN, COMMIT, ROLLBACK and savepoints.
#include <algorithm>

#include "sql/session/session_impl.h"
#include "sql/session/system_time.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

using Op = ast::TransactionStatement::Op;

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

}  // namespace

Task<SqlStatus> SessionImpl::ApplyModes(const ast::TransactionModes& modes) {
  if (modes.isolation.has_value()) {
    CO_RETURN_IF_ERROR(SetSetting("transaction_isolation", NameOf(*modes.isolation), true));
  }
  if (modes.read_only.has_value()) {
    CO_RETURN_IF_ERROR(SetSetting("transaction_read_only", *modes.read_only ? "on" : "off", true));
  }
  if (modes.as_of == nullptr) co_return SqlStatus();
  if (modes.read_only == false) {
    co_return errors::Make(sqlstate::kReadOnlySqlTransaction,
                           "a transaction with AS OF SYSTEM TIME cannot be READ WRITE");
  }
  CO_ASSIGN_OR_RETURN(const kv::Timestamp at,
                      ResolveSystemTime(*modes.as_of, services_->db->Now(), format_, this,
                                        services_->cluster_settings));
  co_return co_await txn_.ReadAsOf(at);
}

Task<SqlResult<ExecuteOutcome>> SessionImpl::RunTransaction(const StatementCall* run) {
  const auto& statement = ast::As<ast::TransactionStatement>(*run->statement->statement());
  switch (statement.op) {
    case Op::kBegin:
    case Op::kStart:
      return RunBegin(run);
    case Op::kCommit:
      return RunEnd(run, /*commit=*/true);
    case Op::kRollback:
      return RunEnd(run, /*commit=*/false);
    case Op::kSavepoint:
    case Op::kRelease:
    case Op::kRollbackTo:
      return RunSavepoint(run);
    case Op::kPrepare:
      return RunEnd(run, /*commit=*/false);
    case Op::kCommitPrepared:
    case Op::kRollbackPrepared:
      break;
  }
  return RunOther(run);
}

Task<SqlResult<ExecuteOutcome>> SessionImpl::RunBegin(const StatementCall* run) {
  const auto& begin = ast::As<ast::TransactionStatement>(*run->statement->statement());
  const std::string_view tag = begin.op == Op::kStart ? "START TRANSACTION" : "BEGIN";
  co_await run->out->Flush();
  if (txn_.is_explicit()) {
    Notice(run->out, "WARNING",
           errors::Make(sqlstate::kActiveSqlTransaction,
                        "there is already a transaction in progress"));
  } else {
    txn_.MakeExplicit();
    CO_RETURN_IF_ERROR(settings_.Set("transaction_isolation",
                                     *settings_.Show("default_transaction_isolation"), true));
  }
  CO_RETURN_IF_ERROR(co_await ApplyModes(begin.modes));
  run->out->OnComplete(tag);
  co_return ExecuteOutcome::kComplete;
}

Task<SqlResult<ExecuteOutcome>> SessionImpl::RunEnd(const StatementCall* run, bool commit) {
  const auto& end = ast::As<ast::TransactionStatement>(*run->statement->statement());
  if (end.chain && !txn_.is_explicit()) {
    co_return OnlyInBlock(commit ? "COMMIT AND CHAIN" : "ROLLBACK AND CHAIN");
  }
  if (!txn_.is_explicit()) Notice(run->out, "WARNING", NoBlock());
  std::vector<std::pair<std::string_view, std::string>> modes;
  if (end.chain) modes = TransactionModes();
  // COMMIT of a failed transaction is a ROLLBACK, and says so.
  if (commit && !txn_.failed()) {
    SqlStatus committed = co_await (txn_.is_explicit() ? CommitBlock() : CommitTransaction());
    script_.GiveUp();
    co_await locks_.EndTransaction();
    CO_RETURN_IF_ERROR(committed);
    CO_RETURN_IF_ERROR(Chain(modes));
    run->out->OnComplete("COMMIT");
    co_return ExecuteOutcome::kComplete;
  }
  co_await txn_.Rollback();
  script_.GiveUp();
  co_await locks_.EndTransaction();
  // A transaction that cannot be prepared is rolled back.
  if (end.op == Op::kPrepare) co_return co_await RunOther(run);
  CO_RETURN_IF_ERROR(Chain(modes));
  run->out->OnComplete("ROLLBACK");
  co_return ExecuteOutcome::kComplete;
}

std::vector<std::pair<std::string_view, std::string>> SessionImpl::TransactionModes() const {
  std::vector<std::pair<std::string_view, std::string>> modes;
  for (const std::string_view name :
       {"transaction_isolation", "transaction_read_only", "transaction_deferrable"}) {
    modes.emplace_back(name, settings_.Show(name).value_or(""));
  }
  return modes;
}

// AND CHAIN: begins the next block with the modes of the last one; none: there is no such block.
SqlStatus SessionImpl::Chain(const std::vector<std::pair<std::string_view, std::string>>& modes) {
  if (modes.empty()) return {};
  txn_.Enter(statement_micros_);
  txn_.MakeExplicit();
  for (const auto& [name, value] : modes) RETURN_IF_ERROR(SetSetting(name, value, /*local=*/true));
  txn_.MarkRestart();
  script_.Begin();
  return {};
}

Task<SqlResult<ExecuteOutcome>> SessionImpl::RunSavepoint(const StatementCall* run) {
  const auto& statement = ast::As<ast::TransactionStatement>(*run->statement->statement());
  const std::string_view tag = statement.op == Op::kSavepoint ? "SAVEPOINT"
                               : statement.op == Op::kRelease ? "RELEASE"
                                                              : "ROLLBACK";
  if (!txn_.is_explicit()) {
    co_return OnlyInBlock(statement.op == Op::kSavepoint ? "SAVEPOINT"
                          : statement.op == Op::kRelease ? "RELEASE SAVEPOINT"
                                                         : "ROLLBACK TO SAVEPOINT");
  }
  if (statement.op == Op::kSavepoint) {
    txn_.Savepoint(statement.name);
  } else if (statement.op == Op::kRelease) {
    CO_RETURN_IF_ERROR(txn_.Release(statement.name));
    // What was made within it now belongs to what is around it.
    for (auto& [name, portal] : portals_) {
      portal.savepoints = std::min(portal.savepoints, txn_.savepoints());
    }
  } else {
    CO_ASSIGN_OR_RETURN(const size_t left, txn_.RollbackTo(statement.name));
    std::erase_if(portals_, [&](const auto& entry) {
      return !entry.second.held && entry.second.savepoints >= left;
    });
    co_await locks_.ReleaseUncounted();
  }
  run->out->OnComplete(tag);
  co_return ExecuteOutcome::kComplete;
}

}  // namespace steno::sql
