#include "sql/session/state/lookups/server_inspector.h"

#include <fmt/format.h>

#include <set>
#include <utility>
#include <vector>

#include "monitor/monitor.h"
#include "monitor/statements/cluster_history.h"
#include "monitor/statements/rings.h"
#include "sql/activity/cluster_view.h"
#include "sql/activity/process_id.h"
#include "sql/catalog/access/session_role.h"
#include "sql/catalog/objects/tablespaces.h"
#include "sql/catalog/replication/replication_records.h"
#include "sql/catalog/virtual/login_views.h"
#include "sql/services/interrupt/await_apart.h"
#include "sql/services/statistics.h"
#include "sql/types/datetime/epoch.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

// Sums the sizes of indexes up, by the OIDs that functions are given.
void SumSizes(const CatalogSnapshot& catalog, ServerView* view) {
  for (const DatabaseDescriptor& database : catalog.databases) view->database_bytes[database.id];
  for (const auto& [id, tablespace] : TablespacesOf(catalog))
    view->tablespaces[tablespace.oid()].name = tablespace.name;
  for (const TablePtr& table : catalog.tables) {
    for (const IndexDescriptor& index : table->indexes) {
      const auto found = view->bytes.find({table->id, index.id});
      if (found == view->bytes.end()) continue;
      view->database_bytes[table->database_id] += found->second;
      view->tablespaces[TablespaceOid(table->tablespace)].bytes += found->second;
      view->relation_bytes[index.oid] += found->second;
      (index.primary ? view->relation_bytes : view->index_bytes)[table->id] += found->second;
    }
  }
}

// Every role may see the size of pg_default, and of its database's tablespace.
void HideTablespaceSizes(const CatalogSnapshot& catalog, DescriptorId user, DescriptorId database,
                         ServerView* view) {
  if (catalog.roles->Inherits(user, kReadAllStatsRole)) return;
  for (const auto& [id, tablespace] : catalog.tablespaces) {
    if (id == kv::kDefaultTablespace || id == TablespaceOfDatabase(catalog, database)) continue;
    const auto held = catalog.roles->HeldBy(user, tablespace->owner, tablespace->privileges());
    if ((held.granted & privilege::kCreate) == 0) view->tablespaces.erase(tablespace->oid());
  }
}

struct NodeAnswers {
  ServerView view;
  std::vector<uint32_t> silent;
};

Task<NodeAnswers> CollectAnswers(ClusterView* cluster, ClusterView::Question question) {
  NodeAnswers answers;
  answers.view = co_await cluster->Look(std::move(question), &answers.silent);
  co_return answers;
}

Task<SqlResult<NodeAnswers>> AwaitAnswers(const SessionServices* services,
                                          ClusterView::Question question) {
  std::optional<NodeAnswers> answers = co_await AwaitApart(
      services->scope, CollectAnswers(services->cluster_view, std::move(question)));
  if (!answers.has_value()) co_return InterruptibleStatement::CurrentError();
  co_return *std::move(answers);
}

}  // namespace

Task<SqlStatus> ServerInspector::Refresh(ServerTopics topics) {
  const auto of_nodes = static_cast<ServerTopics>(
      topics & ~(kSettledTopic | kReplicationTopic | kLoginRulesTopic | kStatementHistoryTopic));
  if (of_nodes != 0) CO_RETURN_IF_ERROR(co_await AskNodes(of_nodes));
  monitor::Monitor* const monitor = services_.cluster_view->monitor();
  if ((topics & kLoginRulesTopic) != 0 && monitor != nullptr) {
    for (auto& [name, rows] : monitor->LoginViews()) view_.monitor[name] = std::move(rows);
  }
  if ((topics & kSettledTopic) != 0) CO_RETURN_IF_ERROR(co_await FindSettledTransactions());
  if ((topics & kReplicationTopic) != 0) {
    CO_ASSIGN_OR_RETURN(ReplicationRecords records, co_await ReadReplicationRecords(services_.db));
    view_.replication = std::make_shared<const ReplicationRecords>(std::move(records));
  }
  if ((topics & kStatementHistoryTopic) != 0) CO_RETURN_IF_ERROR(co_await ReadStatementHistory());
  co_return SqlStatus();
}

Task<SqlStatus> ServerInspector::ReadStatementHistory() {
  ReleaseHistory();
  monitor::Monitor* const recorded = services_.cluster_view->monitor();
  if (recorded == nullptr) co_return SqlStatus();
  const int64_t now_s = (state_.Now() + kPostgresEpochUs) / 1'000'000;
  auto history =
      co_await AwaitApart(services_.scope, recorded->ReadStatements(monitor::AllBuckets(now_s)));
  if (!history.has_value()) co_return InterruptibleStatement::CurrentError();
  view_.statement_history = *std::move(history);
  if (view_.statement_history == nullptr) {
    co_return errors::OutOfMemory("The statement history does not fit in --sql-memory.");
  }
  for (const auto& [node, why] : view_.statement_history->absent()) {
    state_.notices().Warn(errors::Make("01000", monitor::DescribeAbsence(node, why)));
  }
  co_return SqlStatus();
}

Task<SqlStatus> ServerInspector::AskNodes(ServerTopics topics) {
  ClusterView::Question question{.topics = topics};
  const LoadedCatalogPtr catalog = state_.names();
  const bool sizes = (topics & kTablesTopic) != 0 && catalog != nullptr;
  if (sizes) {
    std::vector<TableKeyId> tables;
    for (const TablePtr& table : catalog->snapshot->tables) {
      tables.push_back(table->key_id());
      for (const IndexDescriptor& index : table->indexes) {
        question.indexes.emplace_back(table->key_id(), index.id);
      }
    }
    co_await services_.statistics->Learn(std::move(tables));
    CO_RETURN_IF_ERROR(state_.interrupt().Check());
  }
  CO_ASSIGN_OR_RETURN(NodeAnswers answers, co_await AwaitAnswers(&services_, std::move(question)));
  view_ = std::move(answers.view);
  if (sizes) {
    SumSizes(*catalog->snapshot, &view_);
    HideTablespaceSizes(*catalog->snapshot, state_.settings().user().id, state_.database().id,
                        &view_);
  }
  // What tables take is told by whoever leads them now.
  if ((topics & ~kTablesTopic) == 0) co_return SqlStatus();
  // Functions cannot wait: whose sessions he may end, they ask of what is known here.
  if (state_.settings().user().id != kRootRoleId) {
    const SqlResult<RolesPtr> renewed = co_await state_.identity().LoadRoles();
    if (!renewed.has_value()) view_.backends.clear();
    CO_RETURN_IF_ERROR(state_.interrupt().Check());
  }
  // A page of the console runs several queries, and names the unreachable nodes once.
  if (IsConsoleSession(state_.options().process_id)) co_return SqlStatus();
  for (const uint32_t node : answers.silent) {
    state_.notices().Warn(
        errors::Make("01000", fmt::format("node {} does not answer: what it knows of its sessions "
                                          "is missing here",
                                          node)));
  }
  co_return SqlStatus();
}

// A transaction's id is the time of its start. Nodes move their clocks above that of a message, so
// whatever begins after a node was asked has a higher id than `settled`.
Task<SqlStatus> ServerInspector::FindSettledTransactions() {
  int64_t settled = txn_.start_micros();
  ClusterView::Question question{.topics = kSessionsTopic};
  CO_ASSIGN_OR_RETURN(const NodeAnswers answers,
                      co_await AwaitAnswers(&services_, std::move(question)));
  const auto& [view, silent] = answers;
  if (!silent.empty()) {
    co_return errors::Make(
        sqlstate::kCannotConnectNow,
        fmt::format("node {} does not answer, so its open transactions are not known", silent[0]));
  }
  for (const BackendInfo& other : view.backends) {
    const bool is_open =
        other.transaction_start != 0 && other.process_id != state_.options().process_id;
    if (is_open) settled = std::min(settled, other.transaction_start);
  }
  view_.settled_before = settled;
  // Some may have committed since the snapshot began.
  const kv::Timestamp asked = services_.db->Now();
  // The caller of a STABLE function goes on in the current view, so that one has to move if it can.
  const bool shares_view = txn_.looks_again() && txn_.snapshots().keeps_view;
  if (!shares_view) txn_.BeginStatement();
  SessionTxn* const kv = txn_.BeginKvIfNeeded();
  const auto moved = co_await kv->CatchUp({});
  if (!moved.has_value()) co_return FromKvError(moved.error());
  if (shares_view && kv->read_timestamp() < asked) txn_.BeginStatement();
  if (!txn_.looks_again() && kv->has_read() && kv->read_timestamp() < asked) {
    co_return errors::SerializationFailure("rows have changed since the transaction's snapshot");
  }
  co_return SqlStatus();
}

SqlStatus ServerInspector::CheckMaySignal(const BackendInfo& target, bool terminates) const {
  const DescriptorId user = state_.settings().user().id;
  if (user == kRootRoleId) return {};
  const RolesPtr roles = state_.identity().CachedRoles();
  if (roles->IsSuperuser(user)) return {};
  const RoleDescriptor* const owner = roles->Find(RoleIdOf(target.user, *roles));
  if (owner != nullptr && owner->superuser) {
    return errors::InsufficientPrivilege(terminates
                                             ? "must be a superuser to terminate superuser process"
                                             : "must be a superuser to cancel superuser query");
  }
  const bool own = owner != nullptr && roles->Inherits(user, owner->id);
  if (own || roles->Inherits(user, kSignalBackendRole)) return {};
  return errors::InsufficientPrivilege(
      std::string("must be a member of the role whose ") +
      (terminates ? "process is being terminated" : "query is being canceled") +
      " or member of pg_signal_backend");
}

SqlResult<bool> ServerInspector::SignalBackend(int32_t process_id, bool terminates) {
  const BackendInfo* const target = view_.FindBackend(process_id);
  if (target == nullptr) return false;
  RETURN_IF_ERROR(CheckMaySignal(*target, terminates));
  return services_.cluster_view->Signal(process_id, terminates);
}

// Sessions that were closed a moment ago may still be there: it waits for them as PostgreSQL does.
// Clients that are ended may come back at once. These go when the database has gone.
Task<SqlResult<int64_t>> ServerInspector::CountSessionsIn(DescriptorId database, bool end) {
  constexpr int kLooks = 50;
  constexpr int64_t kPauseUs = 100'000;
  std::set<int32_t> first;
  for (int look = 1;; ++look) {
    state_.notices().DropWarnings();
    CO_RETURN_IF_ERROR(co_await AskNodes(kSessionsTopic));
    std::vector<BackendInfo> others = view_.backends;
    std::erase_if(others, [&](const BackendInfo& one) {
      return one.database_id != database || one.process_id == state_.options().process_id ||
             (end && look > 1 && !first.contains(one.process_id));
    });
    if (look == 1) {
      for (const BackendInfo& one : others) first.insert(one.process_id);
    }
    if (others.empty() || look == kLooks) co_return static_cast<int64_t>(others.size());
    for (const BackendInfo& one : others) {
      if (!end) break;
      CO_RETURN_IF_ERROR(CheckMaySignal(one, /*terminates=*/true));
    }
    for (const BackendInfo& one : others) {
      if (end) (void)services_.cluster_view->Signal(one.process_id, /*terminates=*/true);
    }
    SqlStatus go_on = co_await state_.Pause(kPauseUs);
    CO_RETURN_IF_ERROR(go_on);
  }
}

}  // namespace steno::sql
