// DO and CALL, which may end transactions and begin new ones.
#include <utility>

#include "sql/catalog/languages.h"
#include "sql/exec/operators.h"
#include "sql/session/routine_runner.h"
#include "sql/types/errors.h"

namespace steno::sql {

Task<SqlResult<ExecuteOutcome>> SessionImpl::RunDo(const StatementCall* run) {
  const auto* block = &ast::As<ast::DoStatement>(*run->statement->statement());
  const DescriptorId user = settings_.user().id;
  if (user != kRootRoleId) {
    SqlStatus loaded = co_await LoadRoles();
    CO_RETURN_IF_ERROR(loaded);
    const RolesPtr roles = std::exchange(roles_, nullptr);
    if (!roles->MayUse(user, kPlpgsqlLanguage, privilege::kUsage)) {
      co_return errors::InsufficientPrivilege("permission denied for language plpgsql");
    }
  }
  SqlStatus done = co_await routines_->RunBlock(block, run->may_commit);
  CO_RETURN_IF_ERROR(done);
  run->out->OnComplete("DO");
  co_return ExecuteOutcome::kComplete;
}

// A plan's operators belong to one transaction, so a procedure that may commit runs without them.
Task<SqlResult<ExecuteOutcome>> SessionImpl::RunCall(const StatementCall* run) {
  if (!run->may_commit) co_return co_await RunQuery(run);
  PreparedStatement* const statement = run->statement.get();
  CO_RETURN_IF_ERROR(co_await EnsurePlan(statement));
  const PlanPtr plan = statement->plan;
  const Expr* const call = ProcedureCall(*plan->root);
  if (call == nullptr || !IsRoutineCall(*call) || !plan->init_plans.empty()) {
    co_return co_await RunQuery(run);
  }
  CO_ASSIGN_OR_RETURN(const bool current, co_await AreCurrent(plan->dependencies));
  if (!current) {
    for (const Dependency& used : plan->dependencies) services_->catalog->Forget(used.id);
    statement->plan = nullptr;
    co_return co_await RunCall(run);
  }
  CO_ASSIGN_OR_RETURN(const bool commits, co_await routines_->MayCommit(call));
  if (!commits) co_return co_await RunQuery(run);
  CO_ASSIGN_OR_RETURN(std::vector<Datum> args, co_await ArgumentsOfCall(run, plan.get(), call));
  CO_ASSIGN_OR_RETURN(const std::vector<Row> rows,
                      co_await routines_->RunProcedure(call, std::move(args)));
  if (plan->returns_rows) {
    std::vector<Type> types;
    for (const OutputColumn& column : plan->columns) types.push_back(column.type);
    Batch batch(types);
    for (const Row& row : rows) batch.AppendRow(row);
    run->out->OnColumns(ColumnsOf(*plan));
    if (!co_await run->out->TakeRows(std::move(batch))) {
      co_return ClientGone();
    }
  }
  run->out->OnComplete("CALL");
  co_return ExecuteOutcome::kComplete;
}

Task<SqlResult<std::vector<Datum>>> SessionImpl::ArgumentsOfCall(const StatementCall* run,
                                                                 const PlannedStatement* plan,
                                                                 const Expr* call) {
  EvalContext eval;
  FunctionVariables* const variables = run->statement->variables;
  eval.parameters = variables == nullptr ? run->parameters : variables->Values();
  std::shared_ptr<const LoadedCatalog> catalog;
  if (plan->needs_system_catalog) {
    CO_ASSIGN_OR_RETURN(catalog, co_await UseCatalog());
    eval.catalog = catalog->functions.get();
  }
  eval.settings = &format_;
  eval.session = this;
  ExecContext context;
  context.eval = &eval;
  PrepareWriting(&context);
  std::vector<Datum> args;
  std::function<SqlStatus()> compute = [&]() -> SqlStatus {
    args.clear();
    for (const ExprPtr& arg : call->args) {
      ASSIGN_OR_RETURN(args.emplace_back(), EvaluateConstant(*arg, eval));
    }
    return {};
  };
  CO_RETURN_IF_ERROR(
      co_await ComputeAwaited(&context, Awaited::By(call->args), 1, std::move(compute)));
  co_return args;
}

Task<SqlStatus> SessionImpl::EndInProcedure(bool commit, bool chain) {
  std::vector<std::pair<std::string_view, std::string>> modes;
  if (chain) modes = TransactionModes();
  // From here on the client's statement must not be run again from its start.
  locks_.NoteCall();
  SqlStatus ended;
  if (commit) {
    ended = co_await CommitTransaction();
  } else {
    co_await txn_.Rollback();
  }
  co_await locks_.EndTransaction();
  sequences_.Settle();
  txn_.Enter(clock_time());
  routines_->BeginStatement();
  CO_RETURN_IF_ERROR(ended);
  for (const auto& [name, value] : modes) {
    CO_RETURN_IF_ERROR(SetSetting(name, value, /*local=*/true));
  }
  // Notices report progress; they print with the settings that they were made under.
  if (notices_ != nullptr && !co_await notices_->SendNow()) {
    co_return ClientGone();
  }
  TakeFormat();
  co_return SqlStatus();
}

}  // namespace steno::sql
