#include "sql/session/utility/session_schema_host.h"

#include <algorithm>
#include <memory>

#include "sql/deparse/view_texts.h"
#include "sql/replication/subscriptions.h"
#include "sql/schema/index/online_index.h"
#include "sql/services/dropped_rows.h"
#include "sql/services/interrupt/await_apart.h"
#include "sql/services/statistics.h"
#include "sql/session/plans/session_catalog.h"
#include "sql/session/state/lookups/server_inspector.h"
#include "sql/session/utility/source_queries.h"
#include "sql/types/errors.h"

namespace steno::sql {

SqlStatus CheckMayCreateTemporary(const Settings& settings) {
  if (!settings.restricted()) return {};
  return errors::InsufficientPrivilege(
      "cannot create temporary table within security-restricted operation");
}

void SessionSchemaHost::Notice(std::string_view severity, const SqlError& notice) {
  if (statement_.call == nullptr) return;
  state_.notices().Send(statement_.call->out, severity, state_.types().WithNames(notice));
}

Task<SqlStatus> SessionSchemaHost::Report(std::string text) {
  if (statement_.call == nullptr) co_return SqlStatus();
  ResultBuffer* const out = statement_.call->out;
  out->OnNotice("INFO", errors::Make("00000", std::move(text)));
  if (co_await out->SendNow()) co_return SqlStatus();
  co_return ClientGone();
}

void SessionSchemaHost::RecordDropped(const kv::Span& span, kv::Txn* txn) {
  state_.services().dropped_rows->Record({span}, txn);
}

void SessionSchemaHost::ClearDropped(const kv::Span& span) {
  state_.services().dropped_rows->ClearLater({span});
}

void SessionSchemaHost::ReportBuild(const IndexBuild& build) {
  builds_concurrently_ = build.concurrently;
  if (!progress_.has_value()) {
    progress_.emplace(&state_.activity(),
                      std::make_shared<Progress>(ProgressInfo::Command::kCreateIndex, build.table));
  }
  Progress& progress = *progress_->operator->();
  progress.Set(ProgressInfo::kIndexCommand, build.concurrently ? 2 : 1);
  progress.Set(ProgressInfo::kIndexOid, build.index);
  // The total is an estimate. Once it has proved too low, it is unknown, which 0 stands for.
  progress.Set(ProgressInfo::kIndexTuplesTotal,
               build.rows_done <= build.rows_total ? build.rows_total : 0);
  progress.Set(ProgressInfo::kIndexTuplesDone, build.rows_done);
}

void SessionSchemaHost::AddResultRow(std::vector<std::string> row) {
  result_rows_.push_back(std::move(row));
}

SqlStatus SessionSchemaHost::CheckCancel() {
  if (cleans_up_) return {};
  RETURN_IF_ERROR(state_.CheckGoOn());
  // The functions of indexes run in the session's transaction. Once that has failed, every attempt
  // at a step would fail too, so the error must not be one that steps retry.
  Transaction& txn = state_.txn();
  if (!takes_steps_ || !txn.has_kv() || !txn.kv()->error().has_value()) return {};
  return errors::Make(sqlstate::kObjectNotInPrerequisiteState,
                      "the functions of an index can no longer be called in this statement")
      .WithDetail("A function, or a table that it reads, may have been altered meanwhile.")
      .WithHint("Run the statement again, or REINDEX if it has left an invalid index.");
}

Task<SqlStatus> SessionSchemaHost::CommitBeside(kv::Txn* txn) {
  takes_steps_ = true;
  if (!cleans_up_) co_return co_await state_.coordination().CommitBeside(txn);
  const auto committed = co_await txn->Commit();
  co_return committed.has_value() ? SqlStatus() : FromKvError(committed.error());
}

void SessionSchemaHost::BeginCleanUp() {
  cleans_up_ = true;
  InterruptibleStatement::HideInterrupt();
}

const SystemCatalog* SessionSchemaHost::KeepCatalog(
    std::shared_ptr<const CatalogSnapshot> snapshot) {
  if (catalog_.functions == nullptr) {
    catalog_.snapshot = std::move(snapshot);
    catalog_.functions = MakeSystemCatalog(catalog_.snapshot.get(), state_.host(), &MakeQueryTexts);
  }
  return catalog_.functions.get();
}

Task<SqlResult<std::shared_ptr<const ServerView>>> SessionSchemaHost::LoadServerView(
    uint16_t topics) {
  // The catalog is half changed, so the session must not keep its names.
  LoadedCatalogPtr outer = state_.names();
  SessionCatalog catalog(&state_);
  const LookupNeeds needs = {.catalog = true, .topics = topics};
  const SqlResult<Lookups> lookups = co_await catalog.LoadLookups(needs);
  state_.set_names(std::move(outer));
  CO_RETURN_IF_ERROR(lookups);
  co_return lookups->server;
}

int64_t SessionSchemaHost::EstimateRows(TableKeyId table) {
  const StatsPtr stats = state_.services().statistics->Find(table);
  return stats == nullptr ? 0 : static_cast<int64_t>(stats->rows);
}

Task<SqlResult<std::vector<ViewDescriptor::Column>>> SessionSchemaHost::DescribeQuery(
    const ast::Statement* query) {
  return statement_.sources->Describe(statement_.call, query);
}

Task<SqlResult<int64_t>> SessionSchemaHost::InsertQuery(const ast::Statement* query,
                                                        DescriptorId table) {
  return statement_.sources->Insert(statement_.call, query, table);
}

bool SessionSchemaHost::HasDeferredChecks(DescriptorId table) {
  // A subscription defers all checks. Those from before a TRUNCATE read the table's old indexes.
  return state_.options().subscription == SubscriptionWork::kNone &&
         state_.txn().deferred().Concern(table);
}

SqlResult<kv::Db*> SessionSchemaHost::BeginTemporary() {
  // A view becomes temporary by what it reads, which the statement table cannot know.
  RETURN_IF_ERROR(CheckMayCreateTemporary(state_.settings()));
  if (TemporaryStore& store = state_.temporary(); !store.is_open()) {
    store.Open(state_.database().id);
    // A permanent default or trigger may have the id of another session's temporary object. It
    // should find nothing here, and not an unrelated object.
    constexpr int64_t kSkippedIdsMax = 1 << 22;
    store.AllocateIds(static_cast<uint32_t>(state_.rng().Between(0, kSkippedIdsMax)));
  }
  creates_temporary_ = true;
  return static_cast<kv::Db*>(&temporary_db_);
}

void SessionSchemaHost::SetOnCommit(DescriptorId table,
                                    ast::CreateTableStatement::OnCommit action) {
  using Written = ast::CreateTableStatement::OnCommit;
  using Stored = TemporaryStore::OnCommit;
  state_.temporary().SetOnCommit(table, action == Written::kDeleteRows ? Stored::kDeleteRows
                                        : action == Written::kDrop     ? Stored::kDrop
                                                                       : Stored::kKeep);
}

Task<SqlResult<int64_t>> SessionSchemaHost::CountSessions(DescriptorId database, bool end) {
  return CountSessionsIn(&state_, database, end);
}

Task<SqlResult<std::string>> SessionSchemaHost::ChangeSubscription(
    const ast::SubscriptionStatement* statement, SchemaContext* context) {
  return RunSubscription(statement, context, ReplicationEnvOf(state_.services()));
}

}  // namespace steno::sql
