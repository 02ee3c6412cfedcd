// DDL: gives sql/schema the session's transaction and services.
#include "sql/session/utility/ddl.h"

#include <algorithm>
#include <functional>
#include <utility>

#include "sql/catalog/temporary.h"
#include "sql/schema/ddl_table.h"
#include "sql/schema/index/vector_upkeep.h"
#include "sql/schema/name_reader.h"
#include "sql/schema/schema_change.h"
#include "sql/services/cluster_format.h"
#include "sql/services/dropped_rows.h"
#include "sql/session/utility/event_firing.h"
#include "sql/session/utility/handlers.h"
#include "sql/session/utility/session_schema_host.h"
#include "sql/settings/ignored_settings.h"
#include "sql/settings/settings_table.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

// What does not depend on a statement or its transaction.
SchemaContext NewSchemaContext(SessionState* state, EvalContext* eval, SchemaHost* host) {
  const SessionServices& services = state->services();
  SchemaContext context;
  context.host = host;
  context.db = services.db;
  context.catalog = services.catalog;
  context.memory = services.memory;
  context.spill = services.spill;
  context.background = services.background;
  context.eval = eval;
  context.routines = &state->routines();
  context.table_locks.locker = &state->tables();
  context.format = KnownFormat(services.cluster_settings);
  return context;
}

int64_t MillisecondsOf(std::string_view name, const Settings& settings) {
  const std::string shown = settings.Show(name).value_or("0");
  return std::stoll(*CanonicalSetting(*FindSettingDefinition(name), shown));
}

void JoinTransaction(const StatementCall* call, SessionState* state, SchemaContext* context) {
  Transaction* const txn = &state->txn();
  context->txn = txn->BeginKvIfNeeded();
  context->isolation = txn->isolation();
  context->in_savepoint = !txn->savepoints().empty();
  context->changes = &txn->changes();
  context->writers = &txn->writers();
  context->alone = IsOutsideBlock(*call, *txn);
  context->last = call->is_last_message();
  context->scope = state->Scope();
  context->session_user = state->settings().session_user().id;
  context->postgres_version = HighestReportedVersion(state);
  context->sequences = &state->calls();
  context->in_routine = state->routines().is_running();
  context->has_pending_triggers = txn->deferred().has_triggers();
  if (!context->in_routine) context->subscription = state->options().subscription;
  context->default_tablespace = state->settings().Show("default_tablespace").value_or("");
  context->placement_timeout_ms = MillisecondsOf("steno.placement_timeout", state->settings());
}

// Runs work that consists of transactions of its own, in a session without a client.
Task<SqlStatus> RunWithoutClient(std::function<Task<SqlStatus>(SchemaContext*)> work,
                                 SessionState* state) {
  // The functions in index expressions run in the session's transaction.
  state->txn().Enter(state->Now());
  const FormatSettings settings = state->format();
  EvalContext eval = state->NewEval(&settings);
  SessionSchemaHost host(state, {nullptr, nullptr});
  SchemaContext context = NewSchemaContext(state, &eval, &host);
  SchemaChanges changes;
  context.changes = &changes;
  context.scope = state->Scope();
  CatalogView view(context.scope);
  context.view = &view;
  const SessionTypes::Following following(&state->types(), &context.view);
  SqlStatus done = co_await work(&context);
  state->services().dropped_rows->ClearNow(std::move(changes.created));
  co_return done;
}

// Returns null for anything but a temporary table.
Task<SqlResult<TablePtr>> ReadTemporaryTable(DescriptorId id, kv::Txn* txn) {
  if (!IsTemporary(id)) co_return TablePtr();
  CO_ASSIGN_OR_RETURN(const auto stored, co_await Catalog::ReadDescriptor(txn, id, /*lock=*/false));
  const auto* const table = stored.has_value() ? std::get_if<TableDescriptor>(&*stored) : nullptr;
  if (table == nullptr) co_return TablePtr();
  co_return TablePtr(std::make_shared<const TableDescriptor>(*table));
}

// Whether one of the tables, or of their partitions, stores rows and has ON COMMIT DELETE ROWS.
// With `emptied` false, whether one stores rows and lacks it.
Task<SqlResult<bool>> HasLeafOnCommit(std::vector<DescriptorId> ids, bool emptied,
                                      const TemporaryStore* store, kv::Txn* txn) {
  for (size_t i = 0; i < ids.size(); ++i) {
    CO_ASSIGN_OR_RETURN(const TablePtr table, co_await ReadTemporaryTable(ids[i], txn));
    if (table == nullptr) continue;
    const bool is_emptied = store->OnCommitOf(table->id) == TemporaryStore::OnCommit::kDeleteRows;
    if (!table->is_partitioned() && is_emptied == emptied) co_return true;
    for (const Partition& part : table->partitioning.partitions) ids.push_back(part.id);
  }
  co_return false;
}

// ON COMMIT DELETE ROWS runs no foreign key checks or actions.
Task<SqlStatus> CheckNoOrphansAtCommit(const TemporaryStore* store, const SchemaContext* context) {
  // The changed tables, those that they reference, and the ancestors of both.
  std::vector<DescriptorId> ids;
  for (const auto& [id, relation] : context->relations) {
    const TablePtr table = AsTable(relation);
    if (table == nullptr || !IsTemporary(id)) continue;
    ids.push_back(id);
    for (const ConstraintDescriptor& key : table->constraints) ids.push_back(key.referenced_table);
  }
  kv::Txn* const txn = context->txn;
  for (size_t i = 0; i < ids.size(); ++i) {
    CO_ASSIGN_OR_RETURN(const TablePtr table, co_await ReadTemporaryTable(ids[i], txn));
    if (table == nullptr) continue;
    ids.push_back(table->partition_of);
    CO_ASSIGN_OR_RETURN(
        const bool keeps_references,
        co_await HasLeafOnCommit(table->referencing_tables, /*emptied=*/false, store, txn));
    if (!keeps_references) continue;
    std::vector<DescriptorId> own(1, table->id);
    CO_ASSIGN_OR_RETURN(const bool loses_rows,
                        co_await HasLeafOnCommit(std::move(own), /*emptied=*/true, store, txn));
    if (!loses_rows) continue;
    co_return errors::FeatureNotSupported("unsupported ON COMMIT and foreign key combination")
        .WithDetail("Each commit would delete referenced rows of \"" + table->name + "\".")
        .WithHint("Create the referencing tables with ON COMMIT DELETE ROWS too.");
  }
  co_return SqlStatus();
}

// A relation or a function without a schema is temporary if pg_temp comes first in the search path.
Task<SqlResult<bool>> IsTemporaryByPath(const DdlRow* row, SchemaContext* context) {
  if (!row->may_be_temporary || !row->targets[0].name.schema.empty()) co_return false;
  CO_ASSIGN_OR_RETURN(const std::string schema, co_await ReadCreationSchema(context));
  co_return schema == kTemporarySchema;
}

// Checks the SET clauses of a function. A restore must accept those that a backup has, so the
// session of a tool only gets a warning.
SqlStatus CheckSetClauses(const ast::Statement& statement, const SchemaContext& context) {
  const std::vector<ast::Option>* options = nullptr;
  if (statement.kind == ast::StatementKind::kCreateRoutine) {
    options = &ast::As<ast::CreateRoutineStatement>(statement).options;
  } else if (statement.kind == ast::StatementKind::kRoutine) {
    options = &ast::As<ast::RoutineStatement>(statement).options;
  } else {
    return {};
  }
  for (const ast::Option& option : *options) {
    if (option.name != "set" || option.list.size() < 2) continue;
    const SqlStatus checked = CheckIgnorable(option.list[0], option.list[1]);
    if (checked.has_value()) continue;
    if (!context.scope.run_as_owner) return checked;
    context.notice("WARNING", checked.error());
  }
  return {};
}

struct DdlCall {
  const ast::Statement* statement;
  const DdlRow* row;
  SessionSchemaHost::Statement parts;
  SessionState* state;
  PreparedStatements* statements;
};

// See EventFiring::Define.
Task<SqlResult<std::string>> RunDefinitionOf(const DdlCall* ddl, DdlEffects* effects, bool atomic) {
  SessionState* const state = ddl->state;
  const StatementCall* const call = ddl->parts.call;
  const FormatSettings settings = state->format();
  EvalContext eval = state->NewEval(&settings);
  SessionSchemaHost host(state, ddl->parts);
  TemporaryLayouts& layouts = state->types().in_temporary_tables();
  if (state->temporary().catalog_changes() == 0) layouts.Prune(state->temporary());
  SchemaContext context = NewSchemaContext(state, &eval, &host);
  if (ddl->row->CreatesTemporary()) {
    CO_ASSIGN_OR_RETURN(context.db, host.BeginTemporary());
  }
  JoinTransaction(call, state, &context);
  CO_ASSIGN_OR_RETURN(const bool by_path, co_await IsTemporaryByPath(ddl->row, &context));
  if (by_path) {
    CO_ASSIGN_OR_RETURN(context.db, host.BeginTemporary());
    context.scope = state->Scope();
  }
  context.effects = effects;
  if (atomic) context.last = false;
  if (atomic && ddl->row->events.mode == DdlEvents::Mode::kInSteps) context.alone = false;
  // Finalizing converts all stored text, so it must conflict with DDL that stores more.
  if (context.format < kNewestFormat && context.txn != nullptr && !host.creates_temporary()) {
    CO_ASSIGN_OR_RETURN(context.format, co_await ReadFormatIn(context.txn));
  }
  context.scope.usable_format = host.creates_temporary() ? kNewestFormat : context.format;
  CatalogView view(context.scope);
  view.ReadAnew();
  context.view = &view;
  const SessionTypes::Following following(&state->types(), &context.view);
  CO_RETURN_IF_ERROR(CheckSetClauses(*ddl->statement, context));
  SqlResult<std::string> tag = co_await RunSchemaStatement(ddl->statement, &context);
  state->notices().SendWarnings(call->out);
  // A retry would meet that index or add a second one. A transaction without reads needs none.
  // Likewise for a tablespace.
  const bool has_left_tablespace =
      ddl->statement->kind == ast::StatementKind::kTablespace && host.has_taken_steps();
  if ((host.HasLeftIndex(tag.has_value()) || has_left_tablespace) && context.txn->has_read()) {
    state->txn().effects().NoteIrreversible();
  }
  CO_RETURN_IF_ERROR(tag);
  if (ddl->statement->kind == ast::StatementKind::kCreateTable ||
      ddl->statement->kind == ast::StatementKind::kAlterTable) {
    CO_RETURN_IF_ERROR(co_await CheckNoOrphansAtCommit(&state->temporary(), &context));
  }
  layouts.Follow(context.relations, view);
  CO_RETURN_IF_ERROR(co_await NoteSubject(&ddl->row->events, &context));
  if (ddl->statement->kind == ast::StatementKind::kCheck) {
    std::vector<std::vector<std::string>> rows = host.TakeResultRows();
    for (std::vector<std::string>& row : rows) {
      for (std::string& text : row)
        text = state->types().WithNames(errors::Make("00000", text)).message;
    }
    SqlStatus given = co_await SendTexts(call, std::move(rows));
    CO_RETURN_IF_ERROR(given);
  }
  // This transaction plans its statements again from now on.
  ddl->statements->InvalidatePlans();
  co_return tag;
}

}  // namespace

int64_t HighestReportedVersion(SessionState* state) {
  const kv::ClusterSettings* const cluster = state->services().cluster_settings;
  const int64_t own = std::stoi(*state->settings().Show(kv::kPostgresVersion.name));
  return cluster == nullptr ? own : std::max(own, cluster->Get(kv::kPostgresVersion));
}

Task<SqlStatus> ContinueIndexBuild(IndexBuild build, SessionState* state) {
  std::function<Task<SqlStatus>(SchemaContext*)> work = [&](SchemaContext* context) {
    return ContinueBuild(std::move(build), context);
  };
  SqlStatus built = co_await RunWithoutClient(std::move(work), state);
  state->services().catalog->ForgetAll(state->services().db->Now());
  co_return built;
}

Task<SqlStatus> TendCrowdedCells(CrowdedCells cells, SessionState* state) {
  std::function<Task<SqlStatus>(SchemaContext*)> work = [&](SchemaContext* context) {
    return TendCells(std::move(cells), state->services().vector_indexes, context);
  };
  co_return co_await RunWithoutClient(std::move(work), state);
}

Task<Outcome> RunDdl(const ast::Statement* statement, const StatementCall* call,
                     SessionState* state, SourceQueries* sources, PreparedStatements* statements,
                     SessionCatalog* catalog, RoutineRunner* routines, Committer* committer) {
  CO_RETURN_IF_ERROR(co_await state->identity().VerifyNotReplaced());
  CO_RETURN_IF_ERROR(co_await state->txn().writers().PublishAll());
  const DdlRow row = DdlRowOf(*statement);
  const DdlCall ddl{statement, &row, {call, sources}, state, statements};
  EventFiring::Define define = [&ddl](DdlEffects* effects, bool atomic) {
    return RunDefinitionOf(&ddl, effects, atomic);
  };
  EventFiring firing(&row.events, {state, catalog, routines, committer});
  CO_ASSIGN_OR_RETURN(const std::string tag,
                      co_await firing.Run(std::move(define), call->may_commit));
  call->out->OnComplete(tag);
  co_return ExecuteOutcome::kComplete;
}

}  // namespace steno::sql
