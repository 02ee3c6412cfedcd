// DO and CALL, which may end transactions and begin new ones.
#include <utility>

#include "sql/catalog/access/languages.h"
#include "sql/exec/operators.h"
#include "sql/routines/routine_runner.h"
#include "sql/session/state/statement_snapshot.h"
#include "sql/session/utility/handlers.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

Task<SqlResult<std::vector<Datum>>> ArgumentsOfCall(const StatementCall* call,
                                                    const PlannedStatement* plan,
                                                    const Expr* procedure, SessionState* state,
                                                    SessionCatalog* catalog) {
  EvalContext eval = state->NewEval();
  eval.parameters = call->statement->ValuesOr(call->parameters);
  const LookupNeeds needs{.catalog = plan->needs_system_catalog, .topics = plan->server_topics};
  CO_ASSIGN_OR_RETURN(const Lookups lookups, co_await catalog->LoadLookups(needs));
  lookups.AttachTo(&eval);
  ExecContext context;
  context.eval = &eval;
  state->PrepareExec(&context);
  const StatementSnapshot snapshot(&state->txn(), plan->needs_snapshot);
  std::vector<Datum> args;
  std::function<SqlStatus()> compute = [&]() -> SqlStatus {
    args.clear();
    for (const ExprPtr& arg : procedure->args) {
      ASSIGN_OR_RETURN(args.emplace_back(), EvaluateConstant(*arg, eval));
    }
    return {};
  };
  CO_RETURN_IF_ERROR(
      co_await ComputeAwaited(&context, Awaited::By(procedure->args), 1, std::move(compute)));
  co_return args;
}

}  // namespace

Task<SqlStatus> RunDo(const ast::DoStatement* block, const StatementCall* call, SessionState* state,
                      RoutineRunner* routines) {
  const DescriptorId user = state->settings().user().id;
  if (user != kRootRoleId) {
    CO_ASSIGN_OR_RETURN(const RolesPtr roles, co_await state->identity().LoadRoles());
    const DescriptorId language = LanguagePlace(kPlpgsqlLanguage, state->database().id);
    if (!roles->MayUse(user, language, privilege::kUsage)) {
      co_return errors::InsufficientPrivilege("permission denied for language plpgsql");
    }
  }
  co_return co_await routines->RunBlock(block, call->may_commit);
}

// A plan's operators belong to one transaction, so a procedure that may commit runs without them.
Task<Outcome> RunCall(const ast::Statement* tree, const StatementCall* call, SessionState* state,
                      SessionCatalog* catalog, SessionPlanner* planner, QueryRunner* queries,
                      RoutineRunner* routines) {
  if (!call->may_commit || call->statement->shared != nullptr)
    co_return co_await queries->Run(call);
  PreparedStatement* const statement = call->statement.get();
  CO_RETURN_IF_ERROR(co_await planner->EnsurePlan(statement));
  const PlanPtr plan = statement->plan;
  const Expr* const procedure = ProcedureCall(*plan->root);
  if (procedure == nullptr || !IsRoutineCall(*procedure) || !plan->init_plans.empty() ||
      !plan->ctes.empty()) {
    co_return co_await queries->Run(call);
  }
  CO_ASSIGN_OR_RETURN(const bool current,
                      co_await catalog->AreCurrent(plan->dependencies, plan->name_guards));
  if (!current) {
    statement->plan = nullptr;
    co_return co_await RunCall(tree, call, state, catalog, planner, queries, routines);
  }
  CO_ASSIGN_OR_RETURN(const bool commits, co_await routines->MayCommit(procedure));
  if (!commits) co_return co_await queries->Run(call);
  CO_ASSIGN_OR_RETURN(std::vector<Datum> args,
                      co_await ArgumentsOfCall(call, plan.get(), procedure, state, catalog));
  CO_ASSIGN_OR_RETURN(const std::vector<Row> rows,
                      co_await routines->RunProcedure(procedure, std::move(args)));
  if (plan->returns_rows) {
    std::vector<Type> types;
    for (const OutputColumn& column : plan->columns) types.push_back(column.type);
    Batch batch(types);
    for (const Row& row : rows) batch.AppendRow(row);
    call->out->OnColumns(ColumnsOf(*plan));
    if (!co_await call->out->TakeRows(std::move(batch))) {
      co_return ClientGone();
    }
  }
  call->out->OnComplete("CALL");
  co_return ExecuteOutcome::kComplete;
}

}  // namespace steno::sql
