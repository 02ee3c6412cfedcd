#include "sql/session/statement_runner.h"

#include <string>

#include "absl/cleanup/cleanup.h"
#include "sql/schema/schema_change.h"
#include "sql/session/plans/owner_scope.h"
#include "sql/session/run/statement_scope.h"
#include "sql/session/utility/session_schema_host.h"
#include "sql/settings/tool_settings.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

std::string NameInErrors(const StatementRow& row, const ast::Statement& statement) {
  if (IsSchemaStatement(statement.kind)) return SchemaStatementTag(statement);
  return std::string(row.name.empty() ? row.tag : row.name);
}

bool MayRename(const StatementCall& call) {
  const ast::Statement* const tree = call.tree();
  return tree != nullptr &&
         (IsSchemaStatement(tree->kind) || tree->kind == ast::StatementKind::kDo);
}

// Whether restricted code is running for one of Steno's tools. A subscription creates nothing.
bool IsRestrictedByTool(const SessionState& state) {
  const Settings& settings = state.settings();
  return settings.restricted() && state.options().subscription == SubscriptionWork::kNone &&
         settings.Show(kRunAsOwner.name) == kRunAsOwner.value;
}

}  // namespace

SqlStatus StatementRunner::CheckRules(const StatementRow& row, const StatementCall& call) const {
  namespace rule = statement_rule;
  const auto name = [&] { return NameInErrors(row, *call.tree()); };
  if (row.Has(rule::kUnrestrictedOnly) && state_.settings().restricted()) {
    return errors::InsufficientPrivilege("cannot execute " + name() +
                                         " within security-restricted operation");
  }
  if (row.Has(rule::kWrites) && txn_.read_only()) return errors::ReadOnlyTransaction(name());
  if (row.Has(rule::kNotForTools) && IsRestrictedByTool(state_)) {
    return errors::InsufficientPrivilege("cannot run DDL within security-restricted operation");
  }
  if (row.Has(rule::kCreatesTemporary)) RETURN_IF_ERROR(CheckMayCreateTemporary(state_.settings()));
  const bool outside = IsOutsideBlock(call, txn_);
  if (row.Has(rule::kOutsideBlock) && !outside) return errors::ActiveTransaction(name());
  if (row.Has(rule::kInsideBlock) && outside) {
    return errors::Make(sqlstate::kNoActiveSqlTransaction,
                        name() + " can only be used in transaction blocks");
  }
  return {};
}

Task<Outcome> StatementRunner::Dispatch(StatementRow row, const StatementCall* call) {
  if (auditor_.enabled()) return AuditAndDispatch(row, call);
  // A query that has no rule to check saves a coroutine.
  const int other_rules = row.rules & ~(statement_rule::kReplayable | statement_rule::kMayBeQuery);
  if (row.Has(statement_rule::kReplayable) && other_rules == 0)
    return row.handler(call, &parts_, row.tag);
  return CheckAndDispatch(row, call);
}

Task<Outcome> StatementRunner::DispatchAsOwner(StatementRow row, const StatementCall* call) {
  OwnerScope owner(&state_);
  CO_RETURN_IF_ERROR(co_await owner.Enter(&*call->statement->owners));
  co_return co_await Dispatch(row, call);
}

Task<Outcome> StatementRunner::VerifyAndDispatch(const StatementCall* call) {
  CO_RETURN_IF_ERROR(co_await state_.identity().Verify());
  co_return co_await Dispatch(RowOf(*call), call);
}

Task<Outcome> StatementRunner::VerifyOutcome(Outcome outcome, ResultBuffer* out) {
  Identity& identity = state_.identity();
  SqlStatus verified;
  if (!identity.is_verified()) verified = co_await identity.VerifyFinally();
  if (identity.has_refusal()) {
    const SqlResult<bool> is_allowed = co_await identity.RecheckRefusal();
    if (!is_allowed.has_value()) {
      verified = is_allowed.error();
    } else if (*is_allowed && !outcome.has_value() && txn_.has_kv()) {
      // It is retried like a statement with a stale plan.
      txn_.kv()->Note({.kind = kv::ErrorKind::kGuardFailed, .message = "the roles have changed"});
    }
  }
  if (verified.has_value() || !outcome.has_value()) co_return outcome;
  out->TakeLastTag();
  co_return verified.error();
}

Task<Outcome> StatementRunner::AuditAndDispatch(StatementRow row, const StatementCall* call) {
  const absl::Cleanup end = [this] { auditor_.End(); };
  CO_RETURN_IF_ERROR(co_await auditor_.Begin(call, row.tag));
  co_return co_await CheckAndDispatch(row, call);
}

Task<Outcome> StatementRunner::CheckAndDispatch(StatementRow row, const StatementCall* call) {
  if (row.Has(statement_rule::kFlushes) && !co_await call->out->PassThrough())
    co_return ClientGone();
  CO_RETURN_IF_ERROR(CheckRules(row, *call));
  co_return co_await row.handler(call, &parts_, row.tag);
}

Task<Outcome> StatementRunner::Run(StatementCall call) {
  const StatementRow row = RowOf(call);
  if (txn_.failed() && !row.Has(statement_rule::kEndsFailedBlock)) {
    co_return errors::InFailedTransaction();
  }
  StatementScope scope(&state_, &monitor_, &call, state_.Now());
  txn_.Enter(state_.statement_micros());
  if (!row.Has(statement_rule::kEndsFailedBlock) && !state_.identity().FollowCachedRoles()) {
    const SqlResult<RolesPtr> roles = co_await state_.identity().LoadRoles();
    if (!roles.has_value()) {
      scope.Fail();
      co_return state_.ErrorForClient(roles.error());
    }
  }
  // Rows that wait are printed with the settings and names that they were made under.
  const bool sends =
      !state_.format_is_current() || (MayRename(call) && call.out->PrintsByCatalog());
  if (sends && !co_await call.out->Flush()) co_return ClientGone();
  state_.client_format().Hold(false);
  state_.RefreshFormat();
  state_.client_format().Hold(call.out->has_rows());
  state_.routines().BeginStatement();
  txn_.ExpectQuery(call.is_cursor() ||
                   (row.Has(statement_rule::kMayBeQuery) && call.only_queries_follow));
  if (txn_.has_kv()) {
    txn_.kv()->ForgetError();
    co_await txn_.AlignIsolation();
  }
  if (call.portal != nullptr) CO_RETURN_IF_ERROR(call.portal->CheckRunnable());
  txn_.BeginStatement();
  if (call.portal != nullptr) txn_.EndInner(call.portal->view);
  call.may_commit = IsOutsideBlock(call, txn_) && txn_.answered().statements == 0;

  Outcome outcome = co_await (call.statement->owners.has_value() ? DispatchAsOwner(row, &call)
                                                                 : Dispatch(row, &call));

  state_.client_format().Hold(true);
  std::get<SessionCatalog*>(parts_)->Unload();
  if (!state_.identity().is_verified() || state_.identity().has_refusal()) {
    outcome = co_await VerifyOutcome(std::move(outcome), call.out);
  }
  // The client of a simple query is told the columns of each attempt.
  if (call.simple) call.statement->described = false;
  if (!outcome.has_value()) {
    scope.Fail();
    co_return state_.ErrorForClient(outcome.error());
  }
  // Parse may have begun the KV transaction at another level than this statement has chosen.
  if (txn_.has_kv() && row.Has(statement_rule::kUsesSettings | statement_rule::kMayBeginBlock)) {
    co_await txn_.AlignIsolation();
  }
  // A statement that has waited for a lock should see what the last holder has committed.
  if (txn_.effects().may_have_waited() && *outcome == ExecuteOutcome::kComplete &&
      !std::get<Portals*>(parts_)->HasCursorsOfTransaction()) {
    co_await txn_.DropUnusedKv();
  }
  scope.Succeed(state_.Now());
  // Plans take more memory than trees, and a long string keeps its statements for a retry.
  if (call.simple) call.statement->plan = nullptr;
  co_return outcome;
}

}  // namespace steno::sql
