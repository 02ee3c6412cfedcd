// COPY: plans it and takes its locks. sql/copy exchanges the rows with the client.
#include <fmt/format.h>

#include <algorithm>

#include "sql/binder/coerce.h"
#include "sql/catalog/stored_query.h"
#include "sql/copy/copy_plan.h"
#include "sql/copy/copy_stream.h"
#include "sql/services/statistics.h"
#include "sql/session/plans/table_owners.h"
#include "sql/session/state/statement_snapshot.h"
#include "sql/session/utility/handlers.h"
#include "sql/settings/tool_settings.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

Task<SqlResult<CopyFormat>> FormatOfStream(const ast::CopyStatement* copy, SessionState* state) {
  using Endpoint = ast::CopyStatement::Endpoint;
  if (copy->endpoint == Endpoint::kStdio) co_return CopyFormatOf(*copy);
  CO_ASSIGN_OR_RETURN(const RolesPtr roles, co_await state->identity().LoadRoles());
  const std::string_view needed = copy->endpoint == Endpoint::kProgram ? "pg_execute_server_program"
                                  : copy->from                         ? "pg_read_server_files"
                                                                       : "pg_write_server_files";
  const bool allowed = roles->Inherits(state->settings().user().id, roles->Find(needed)->id);
  co_return (
      allowed ? errors::FeatureNotSupported("COPY to or from a file of the server is not supported")
              : errors::InsufficientPrivilege(
                    "permission denied to COPY to or from a file or program of the server"))
      .WithHint("Use \\copy of the client.");
}

// Sets *relation if a table is copied.
Task<SqlResult<PlanPtr>> PlanCopyTo(const ast::CopyStatement* copy, DescriptorId* relation,
                                    SessionState* state, SessionCatalog* catalog) {
  PlanPtr plan;
  std::vector<Dependency> dependencies;
  const FormatSettings settings = state->format();
  PlanOptions options;
  options.settings = &settings;
  options.methods = state->settings().planning().methods;
  options.parameters_allowed = false;
  std::function<SqlStatus(CatalogView*)> bind = [&](CatalogView* view) -> SqlStatus {
    if (!copy->table.has_value()) {
      ASSIGN_OR_RETURN(plan, PlanStatement(*copy->query, options, view));
      return {};
    }
    ASSIGN_OR_RETURN(plan, PlanCopyOfTable(*copy, options, view, relation));
    dependencies = view->dependencies();
    return {};
  };
  std::function<bool()> is_told = [] { return true; };
  CO_RETURN_IF_ERROR(co_await catalog->Bind(bind, is_told));
  const SessionTxn* const kv = state->txn().BeginKvIfNeeded();
  const int64_t requests = kv->costs().requests;
  CO_RETURN_IF_ERROR(co_await state->tables().Use(plan));
  // It may have waited for a schema change.
  if (kv->costs().requests != requests) CO_RETURN_IF_ERROR(co_await catalog->Bind(bind, is_told));
  catalog->AddGuards(dependencies);
  if (!plan->returns_rows) {
    co_return errors::FeatureNotSupported("COPY query must have a RETURNING clause");
  }
  co_return plan;
}

struct CopyTarget {
  ast::QualifiedName name;
  std::optional<TableOwners> owners = {};  // only under kRunAsOwner
  std::optional<DescriptorId> owner = {};  // the role that loads the rows, if not the session's
};

Task<SqlResult<CopyTarget>> ChooseCopyTarget(const ast::CopyStatement* copy, SessionState* state,
                                             SessionCatalog* catalog) {
  const ast::QualifiedName& name = *copy->table;
  CopyTarget target{name};
  const Settings& settings = state->settings();
  if (!settings.user().superuser || settings.Show(kRunAsOwner.name) != kRunAsOwner.value) {
    co_return target;
  }
  std::function<SqlStatus(CatalogView*)> bind = [&](CatalogView* view) -> SqlStatus {
    ASSIGN_OR_RETURN(TablePtr table, view->FindTable(name.catalog, name.schema, name.name));
    ASSIGN_OR_RETURN(target.owners, TableOwners::Of(std::move(table), view));
    return {};
  };
  std::function<bool()> is_told = [] { return true; };
  CO_RETURN_IF_ERROR(co_await catalog->Bind(bind, is_told));
  CO_RETURN_IF_ERROR(co_await target.owners->CheckPartitions(&state->identity()));
  CO_ASSIGN_OR_RETURN(const auto actor, co_await target.owners->FindActor(&state->identity()));
  if (actor.has_value()) target.owner = actor->role.id;
  // Another table may take the name while the statement waits. Also, the owner needs no privilege
  // on the schema.
  target.name.schema = kByIdSchema;
  target.name.name = std::to_string(target.owners->table_id());
  co_return target;
}

LookupNeeds LookupsOfChecks(const RowRules& rules) {
  LookupNeeds needs;
  for (const CheckConstraint& check : rules.checks) needs.Add(LookupsOf(*check.predicate));
  for (const RowRules& leaf : rules.leaves) needs.Add(LookupsOfChecks(leaf));
  return needs;
}

LookupNeeds LookupsOfCopy(const PlannedCopy& plan, const ExprPtr& condition) {
  LookupNeeds needs = LookupsOfChecks(plan.insert->rules);
  for (const Assignment& filled : plan.defaults) needs.Add(LookupsOf(*filled.value));
  for (const ExprPtr& value : plan.field_defaults) {
    if (value != nullptr) needs.Add(LookupsOf(*value));
  }
  if (condition != nullptr) needs.Add(LookupsOf(*condition));
  return needs;
}

Task<SqlStatus> CopyIntoTable(const ast::CopyStatement* copy, const CopyTarget* target,
                              const StatementCall* call, SessionState* state,
                              SessionCatalog* catalog, Portals* portals, Auditor* auditor) {
  CO_ASSIGN_OR_RETURN(CopyFormat format, co_await FormatOfStream(copy, state));
  const auto notify = [&](const SqlError& notice) {
    state->notices().Send(call->out, "NOTICE", state->types().WithNames(notice));
  };
  CO_ASSIGN_OR_RETURN(RejectedRows rejected, RejectedRows::Of(*copy, format.binary, notify));
  PlannedCopy plan;
  ExprPtr condition;
  std::function<SqlStatus(CatalogView*)> bind = [&](CatalogView* view) -> SqlStatus {
    if (target->owners.has_value()) RETURN_IF_ERROR(target->owners->CheckUnchanged(view));
    const bool by_user = !target->owner.has_value();
    ASSIGN_OR_RETURN(plan, PlanCopyFrom(target->name, copy->columns, by_user, view));
    if (format.default_marker.has_value()) RETURN_IF_ERROR(PlanFieldDefaults(&plan, view));
    const TableDescriptor& table = *plan.insert->table;
    ExprPtr where;
    if (copy->where != nullptr) {
      ASSIGN_OR_RETURN(where, BindCopyCondition(*copy->where, table, state->format(), view));
    }
    ASSIGN_OR_RETURN(condition, WithChecksBeforeTriggers(std::move(where), table, view));
    return {};
  };
  std::function<bool()> is_told = [] { return true; };
  CO_RETURN_IF_ERROR(co_await catalog->Bind(bind, is_told));
  CO_ASSIGN_OR_RETURN(const bool waited,
                      co_await state->tables().UseForCopy(plan.insert->table, plan.dependencies));
  // It may have waited for a schema change.
  if (waited) CO_RETURN_IF_ERROR(co_await catalog->Bind(bind, is_told));
  catalog->AddGuards(plan.dependencies);
  if (auditor->enabled()) CO_RETURN_IF_ERROR(co_await auditor->RecordCopyFrom(plan.insert->table));
  std::vector<std::string> names;
  std::vector<Type> types;
  for (const int ordinal : plan.ordinals) {
    const ColumnDescriptor& column = plan.insert->table->columns[static_cast<size_t>(ordinal)];
    names.push_back(column.name);
    types.push_back(column.type);
  }
  CO_RETURN_IF_ERROR(PlaceForced(*copy, names, &format));
  CO_RETURN_IF_ERROR(co_await portals->FinishOthers(call->portal));
  SqlStatus named = co_await catalog->LoadNamesFor(std::move(types));
  CO_RETURN_IF_ERROR(named);
  const LookupNeeds needs = LookupsOfCopy(plan, condition);
  CO_ASSIGN_OR_RETURN(const Lookups lookups, co_await catalog->LoadLookups(needs));
  const LoadedCatalogPtr kept = state->names();  // triggers may load another
  const FormatSettings settings = state->format();
  EvalContext eval = state->NewEval(&settings);
  lookups.AttachTo(&eval);
  ExecContext context;
  context.eval = &eval;
  state->PrepareExec(&context);
  const StatementSnapshot snapshot(&state->txn(), NeedsSnapshot(plan));
  CO_ASSIGN_OR_RETURN(const int64_t rows, co_await CopyIn(&plan, std::move(format),
                                                          std::move(condition), std::move(rejected),
                                                          &context, call->out, &state->activity()));
  auditor->NoteRows(rows);
  call->out->OnComplete(fmt::format("COPY {}", rows));
  co_return SqlStatus();
}

}  // namespace

Task<Outcome> RunCopyTo(const ast::CopyStatement* copy, const StatementCall* call,
                        SessionState* state, SessionCatalog* catalog, Portals* portals,
                        QueryRunner* queries, Auditor* auditor) {
  CO_ASSIGN_OR_RETURN(CopyFormat format, co_await FormatOfStream(copy, state));
  CO_RETURN_IF_ERROR(RejectedRows::Of(*copy, format.binary, nullptr));
  CopySource source;
  CO_ASSIGN_OR_RETURN(const PlanPtr plan,
                      co_await PlanCopyTo(copy, &source.relation, state, catalog));
  for (const OutputColumn& column : plan->columns) source.columns.push_back(column.name);
  CO_RETURN_IF_ERROR(PlaceForced(*copy, source.columns, &format));
  CO_RETURN_IF_ERROR(co_await portals->FinishBefore(plan.get(), call->portal));
  const StatementSnapshot snapshot(&state->txn(), plan->needs_snapshot);
  CO_ASSIGN_OR_RETURN(const std::unique_ptr<Execution> execution, co_await queries->Open(plan, {}));
  source.settings = &state->format();
  source.next = [&](Batch* batch) { return execution->Next(0, batch); };
  CO_ASSIGN_OR_RETURN(const int64_t rows, co_await CopyOut(std::move(source), std::move(format),
                                                           call->out, &state->activity()));
  auditor->NoteRows(rows);
  call->out->OnComplete(fmt::format("COPY {}", rows));
  co_return ExecuteOutcome::kComplete;
}

Task<Outcome> RunCopyFrom(const ast::CopyStatement* copy, const StatementCall* call,
                          SessionState* state, SessionCatalog* catalog, Portals* portals,
                          Auditor* auditor) {
  CO_ASSIGN_OR_RETURN(const CopyTarget target, co_await ChooseCopyTarget(copy, state, catalog));
  std::function<Task<SqlStatus>()> load = [&] {
    return CopyIntoTable(copy, &target, call, state, catalog, portals, auditor);
  };
  SqlStatus loaded;
  if (target.owner.has_value()) {
    loaded = co_await state->routines().RunAs(*target.owner, RoutineHost::Purpose::kMaintenance,
                                              std::move(load));
  } else {
    loaded = co_await load();
  }
  CO_RETURN_IF_ERROR(loaded);
  co_return ExecuteOutcome::kComplete;
}

}  // namespace steno::sql
