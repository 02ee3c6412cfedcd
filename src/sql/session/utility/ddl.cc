// DDL: gives sql/schema the session's transaction and services.
#include "sql/session/utility/ddl.h"

#include <algorithm>
#include <memory>
#include <optional>

#include "sql/replication/subscriptions.h"
#include "sql/schema/index/vector_upkeep.h"
#include "sql/schema/schema_change.h"
#include "sql/services/cluster_format.h"
#include "sql/services/dropped_rows.h"
#include "sql/services/statistics.h"
#include "sql/session/utility/handlers.h"
#include "sql/session/utility/source_queries.h"
#include "sql/settings/tool_settings.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

// A restore goes on as root, and names the objects that it has created. So the code that it runs
// meanwhile must not replace them or add to them. A subscription creates nothing.
SqlStatus CheckMayDefine(SessionState& state) {
  const Settings& settings = state.settings();
  if (!settings.restricted() || state.options().subscription != SubscriptionWork::kNone ||
      settings.Show(kRunAsOwner.name) != kRunAsOwner.value) {
    return {};
  }
  return errors::InsufficientPrivilege("cannot run DDL within security-restricted operation");
}

bool MakesTemporary(const ast::Statement& statement) {
  const auto is_temporary = [](bool written, const ast::QualifiedName& name) {
    return written || name.schema == kTemporarySchema;
  };
  constexpr auto kTemporary = ast::Persistence::kTemporary;
  switch (statement.kind) {
    case ast::StatementKind::kCreateTable: {
      const auto& create = ast::As<ast::CreateTableStatement>(statement);
      return is_temporary(create.persistence == kTemporary, create.name);
    }
    case ast::StatementKind::kCreateTableAs: {
      const auto& create = ast::As<ast::CreateTableAsStatement>(statement);
      return is_temporary(create.persistence == kTemporary, create.name);
    }
    case ast::StatementKind::kCreateSequence: {
      const auto& create = ast::As<ast::CreateSequenceStatement>(statement);
      return is_temporary(create.persistence == kTemporary, create.name);
    }
    case ast::StatementKind::kCreateView: {
      const auto& create = ast::As<ast::CreateViewStatement>(statement);
      return is_temporary(create.temporary, create.name);
    }
    case ast::StatementKind::kCreateRoutine:
      return is_temporary(false, ast::As<ast::CreateRoutineStatement>(statement).name);
    default:
      return false;
  }
}

Task<SqlStatus> ReportProgress(std::string text, ResultBuffer* out) {
  out->OnNotice("INFO", errors::Make("00000", std::move(text)));
  if (co_await out->SendNow()) co_return SqlStatus();
  co_return ClientGone();
}

TemporaryStore::OnCommit ActionOf(ast::CreateTableStatement::OnCommit on_commit) {
  using Written = ast::CreateTableStatement::OnCommit;
  if (on_commit == Written::kDeleteRows) return TemporaryStore::OnCommit::kDeleteRows;
  return on_commit == Written::kDrop ? TemporaryStore::OnCommit::kDrop
                                     : TemporaryStore::OnCommit::kKeep;
}

Task<SqlResult<std::string>> RunDefinition(const ast::Statement* statement, SchemaContext* context,
                                           const SessionServices& services) {
  if (statement->kind != ast::StatementKind::kSubscription) {
    return RunSchemaStatement(statement, context);
  }
  return RunSubscription(&ast::As<ast::SubscriptionStatement>(*statement), context,
                         ReplicationEnvOf(services));
}

// Tells others how far an index is. The first that it hears of one begins it.
class BuildProgress {
 public:
  explicit BuildProgress(Activity* activity) : activity_(*activity) {}

  void Tell(const IndexBuild& build) {
    if (!scope_.has_value()) {
      scope_.emplace(&activity_,
                     std::make_shared<Progress>(ProgressInfo::Command::kCreateIndex, build.table));
    }
    Progress& progress = *scope_->operator->();
    progress.Set(ProgressInfo::kIndexCommand, build.concurrently ? 2 : 1);
    progress.Set(ProgressInfo::kIndexOid, build.index);
    progress.Set(ProgressInfo::kIndexTuplesTotal, std::max(build.rows_total, build.rows_done));
    progress.Set(ProgressInfo::kIndexTuplesDone, build.rows_done);
  }

 private:
  Activity& activity_;
  std::optional<ProgressScope> scope_;
};

// What does not depend on a statement or its transaction.
SchemaContext NewSchemaContext(SessionState* state, EvalContext* eval, BuildProgress* progress) {
  const SessionServices& services = state->services();
  SchemaContext context;
  context.db = services.db;
  context.catalog = services.catalog;
  context.memory = services.memory;
  context.eval = eval;
  context.routines = &state->routines();
  context.locker = &state->tables();
  context.format = KnownFormat(services.cluster_settings);
  context.check_cancel = [state] { return state->CheckGoOn(); };
  context.tell_progress = [progress](const IndexBuild& build) { progress->Tell(build); };
  return context;
}

void JoinTransaction(const StatementCall* call, SessionState* state, SchemaContext* context) {
  Transaction* const txn = &state->txn();
  context->txn = txn->BeginKvIfNeeded();
  context->isolation = txn->isolation();
  context->changes = &txn->changes();
  context->writers = &txn->writers();
  context->alone = IsOutsideBlock(*call, *txn);
  context->last = call->is_last_message();
  context->scope = state->Scope();
  context->session_user = state->settings().session_user().id;
  context->sequences = &state->calls();
  context->reserve_row_ids = [state](int64_t count) { return state->row_ids().Reserve(count); };
  context->estimate_rows = [state](DescriptorId table) {
    const StatsPtr stats = state->services().statistics->Find(table);
    return stats == nullptr ? 0 : static_cast<int64_t>(stats->rows);
  };
  if (!state->routines().is_running()) context->subscription = state->options().subscription;
  // A subscription defers all checks. Those from before a TRUNCATE read the table's old indexes.
  if (state->options().subscription == SubscriptionWork::kNone) {
    context->has_deferred_checks = [txn](DescriptorId id) { return txn->deferred().Concern(id); };
  }
  context->notice = [state, call](std::string_view severity, const SqlError& notice) {
    state->notices().Send(call->out, severity, state->types().WithNames(notice));
  };
  context->report = [call](std::string text) { return ReportProgress(std::move(text), call->out); };
}

// Runs work that consists of transactions of its own, in a session without a client.
Task<SqlStatus> RunWithoutClient(std::function<Task<SqlStatus>(SchemaContext*)> work,
                                 SessionState* state) {
  // The functions in index expressions run in the session's transaction.
  state->txn().Enter(state->Now());
  const FormatSettings settings = state->format();
  EvalContext eval = state->NewEval(&settings);
  BuildProgress progress(&state->activity());
  SchemaContext context = NewSchemaContext(state, &eval, &progress);
  SchemaChanges changes;
  context.changes = &changes;
  context.scope = state->Scope();
  CatalogView view(context.scope);
  context.view = &view;
  const SessionTypes::Following following(&state->types(), &context.view);
  context.notice = [](std::string_view, const SqlError&) {};
  SqlStatus done = co_await work(&context);
  state->services().dropped_rows->ClearNow(std::move(changes.created));
  co_return done;
}

}  // namespace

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
                     SessionState* state, SourceQueries* sources, ServerInspector* inspector,
                     PreparedStatements* statements) {
  CO_RETURN_IF_ERROR(co_await state->identity().VerifyNotReplaced());
  CO_RETURN_IF_ERROR(CheckMayDefine(*state));
  const SessionServices& services = state->services();
  const FormatSettings settings = state->format();
  EvalContext eval = state->NewEval(&settings);
  BuildProgress progress(&state->activity());
  SchemaContext context = NewSchemaContext(state, &eval, &progress);
  TemporaryDb temporary_db(services.db, &state->temporary());
  context.make_temporary = [&] {
    state->temporary().Open(state->database().id);
    context.db = &temporary_db;
    context.set_on_commit = [state](DescriptorId table,
                                    ast::CreateTableStatement::OnCommit on_commit) {
      state->temporary().SetOnCommit(table, ActionOf(on_commit));
    };
  };
  if (MakesTemporary(*statement)) {
    // It would hide the relations that the session's later statements name.
    if (state->settings().restricted()) {
      co_return errors::InsufficientPrivilege(
          "cannot create temporary table within security-restricted operation");
    }
    context.make_temporary();
  }
  JoinTransaction(call, state, &context);
  context.describe_query = [&](const ast::Statement* source) {
    return sources->Describe(call, source);
  };
  context.insert_query = [&](const ast::Statement* source, DescriptorId table) {
    return sources->Insert(call, source, table);
  };
  context.count_sessions = [&](DescriptorId database, bool end) {
    return inspector->CountSessionsIn(database, end);
  };
  // Change streams would miss a TRUNCATE that took a lagging copy of the setting for the truth.
  CO_ASSIGN_OR_RETURN(context.format, co_await ReadFormat(services.db, services.cluster_settings));
  context.scope.usable_format = MakesTemporary(*statement) ? kNewestFormat : context.format;
  CatalogView view(context.scope);
  view.ReadAnew();
  context.view = &view;
  const SessionTypes::Following following(&state->types(), &context.view);
  SqlResult<std::string> tag = co_await RunDefinition(statement, &context, services);
  state->notices().SendWarnings(call->out);
  CO_RETURN_IF_ERROR(tag);
  if (statement->kind == ast::StatementKind::kCheck) {
    for (std::vector<std::string>& row : context.result_rows) {
      for (std::string& text : row)
        text = state->types().WithNames(errors::Make("00000", text)).message;
    }
    SqlStatus given = co_await SendTexts(call, std::move(context.result_rows));
    CO_RETURN_IF_ERROR(given);
  }
  // This transaction plans its statements again from now on.
  statements->InvalidatePlans();
  call->out->OnComplete(*tag);
  co_return ExecuteOutcome::kComplete;
}

}  // namespace steno::sql
