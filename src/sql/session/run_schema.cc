// Statements that define: hands them to sql/schema.
#include <algorithm>
#include <memory>
#include <optional>

#include "sql/replication/subscriptions.h"
#include "sql/schema/online_index.h"
#include "sql/schema/schema_change.h"
#include "sql/services/cluster_format.h"
#include "sql/session/index_builds.h"
#include "sql/session/routine_runner.h"
#include "sql/session/session_impl.h"
#include "sql/session/session_tables.h"
#include "sql/types/errors.h"

namespace steno::sql {

namespace {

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

}  // namespace

int64_t SessionImpl::EstimateRows(DescriptorId table) const {
  const StatsPtr stats = services_->statistics->Find(table);
  return stats == nullptr ? 0 : static_cast<int64_t>(stats->rows);
}

Task<SqlStatus> SessionImpl::ContinueIndexBuild(IndexBuild build) {
  EvalContext eval;
  const FormatSettings settings = format_;
  eval.settings = &settings;
  eval.session = this;
  SchemaChanges changes;
  SchemaContext context;
  context.db = services_->db;
  context.catalog = services_->catalog;
  context.memory = services_->memory;
  context.scope = Scope();
  context.eval = &eval;
  context.routines = routines_.get();
  context.changes = &changes;
  context.locker = tables_.get();
  context.has_format_6 =
      IsKnownToHaveFormat(services_->cluster_settings, kv::ClusterFormat::kPlacement);
  CatalogView view(Scope());
  context.view = &view;
  const SessionTypes::Following following(&types_, &context.view);
  context.notice = [](std::string_view, const SqlError&) {};
  context.check_cancel = [this] { return interrupt_->Check(); };
  BuildProgress progress(activity_.get());
  context.tell_progress = [&](const IndexBuild& known) { progress.Tell(known); };
  SqlStatus built = co_await ContinueBuild(std::move(build), &context);
  services_->dropped_rows->ClearNow(std::move(changes.created));
  services_->catalog->ForgetAll(services_->db->Now());
  co_return built;
}

void SessionImpl::PrepareSchemaChange(const StatementCall* run, SchemaContext* context) {
  context->txn = txn_.BeginKvIfNeeded();
  context->catalog = services_->catalog;
  context->memory = services_->memory;
  context->scope = Scope();
  context->session_user = settings_.session_user().id;
  context->sequences = &sequences_;
  context->routines = routines_.get();
  context->reserve_row_ids = [this](int64_t count) { return row_ids_.Reserve(count); };
  context->describe_query = [this, run](const ast::Statement* source) {
    return DescribeSource(run, source);
  };
  context->insert_query = [this, run](const ast::Statement* source, DescriptorId table) {
    return InsertSource(run, source, table);
  };
  context->alone = run->alone && !txn_.is_explicit();
  context->has_format_6 =
      IsKnownToHaveFormat(services_->cluster_settings, kv::ClusterFormat::kPlacement);
  context->has_format_7 =
      IsKnownToHaveFormat(services_->cluster_settings, kv::ClusterFormat::kBoundRoutines);
  context->applies_subscription = options_.applies_subscription;
  context->last = run->simple || run->out->IsBeforeSync();
  context->estimate_rows = [this](DescriptorId table) { return EstimateRows(table); };
  context->changes = &txn_.changes();
  context->writers = &txn_.writers();
  // A subscription defers all checks. Those from before a TRUNCATE read the table's old indexes.
  context->has_deferred_checks = [this](DescriptorId id) {
    return !options_.applies_subscription && txn_.deferred().Concern(id);
  };
  context->notice = [this, run](std::string_view severity, const SqlError& notice) {
    Notice(run->out, severity, types_.WithNames(notice));
  };
  context->report = [run](std::string text) { return ReportProgress(std::move(text), run->out); };
  context->check_cancel = [this] { return CheckGoOn(); };
  context->count_sessions = [this](DescriptorId database, bool end) {
    return CountSessionsIn(database, end);
  };
  context->locker = tables_.get();
  context->isolation = txn_.isolation();
}

Task<SqlResult<ExecuteOutcome>> SessionImpl::RunSchema(const StatementCall* run) {
  const ast::Statement* statement = run->statement->statement();
  const bool checks = statement->kind == ast::StatementKind::kCheck;
  if (txn_.read_only() && !checks) {
    co_return errors::ReadOnlyTransaction(SchemaStatementTag(*statement));
  }
  EvalContext eval;
  const FormatSettings settings = format_;
  eval.settings = &settings;
  eval.session = this;
  SchemaContext context;
  context.db = services_->db;
  TemporaryDb temporary_db(services_->db, &temporary_);
  context.make_temporary = [&] {
    temporary_.Open(database_.id);
    context.db = &temporary_db;
    context.set_on_commit = [this](DescriptorId table,
                                   ast::CreateTableStatement::OnCommit on_commit) {
      temporary_.SetOnCommit(table, ActionOf(on_commit));
    };
  };
  if (MakesTemporary(*statement)) {
    // It would hide the relations that the session's later statements name.
    if (settings_.restricted()) {
      co_return errors::InsufficientPrivilege(
          "cannot create temporary table within security-restricted operation");
    }
    context.make_temporary();
  }
  PrepareSchemaChange(run, &context);
  // Change streams would miss a TRUNCATE that took a lagging copy of the setting for the truth.
  CO_ASSIGN_OR_RETURN(context.has_format_6,
                      co_await ReadHasFormat(services_->db, services_->cluster_settings,
                                             kv::ClusterFormat::kPlacement));
  context.eval = &eval;
  BuildProgress progress(activity_.get());
  context.tell_progress = [&](const IndexBuild& build) { progress.Tell(build); };
  CatalogView view(Scope());
  view.ReadAnew();
  context.view = &view;
  const SessionTypes::Following following(&types_, &context.view);
  SqlResult<std::string> tag = co_await RunDefinition(statement, &context, *services_);
  GiveWarnings(run->out);
  CO_RETURN_IF_ERROR(tag);
  if (checks) {
    for (std::vector<std::string>& row : context.result_rows) {
      for (std::string& text : row) text = types_.WithNames(errors::Make("00000", text)).message;
    }
    SqlStatus given = co_await GiveTexts(run, std::move(context.result_rows));
    CO_RETURN_IF_ERROR(given);
  }
  // Plans of this transaction are made anew from now on.
  for (auto& [name, prepared] : statements_) prepared->plan_epoch = 0;
  run->out->OnComplete(*tag);
  co_return ExecuteOutcome::kComplete;
}

}  // namespace steno::sql
