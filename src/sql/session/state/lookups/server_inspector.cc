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

Task<SqlStatus> ReadStatementHistory(SessionState* state, ServerView* view) {
  monitor::Monitor* const recorded = state->services().cluster_view->monitor();
  if (recorded == nullptr) co_return SqlStatus();
  const int64_t now_s = (state->Now() + kPostgresEpochUs) / 1'000'000;
  auto history = co_await AwaitApart(state->services().scope,
                                     recorded->ReadStatements(monitor::AllBuckets(now_s)));
  if (!history.has_value()) co_return InterruptibleStatement::CurrentError();
  view->statement_history = *std::move(history);
  if (view->statement_history == nullptr) {
    co_return errors::OutOfMemory("The statement history does not fit in --sql-memory.");
  }
  for (const uint32_t node : view->statement_history->absent()) {
    state->notices().Warn(errors::Make("01000", monitor::DescribeAbsence(node)));
  }
  co_return SqlStatus();
}

Task<SqlResult<ServerView>> AskNodes(SessionState* state, ServerTopics topics) {
  ClusterView::Question question{.topics = topics};
  const LoadedCatalogPtr catalog = state->names();
  const bool sizes = (topics & kTablesTopic) != 0 && catalog != nullptr;
  if (sizes) {
    std::vector<TableKeyId> tables;
    for (const TablePtr& table : catalog->snapshot->tables) {
      tables.push_back(table->key_id());
      for (const IndexDescriptor& index : table->indexes) {
        question.indexes.emplace_back(table->key_id(), index.id);
      }
    }
    co_await state->services().statistics->Learn(std::move(tables));
    CO_RETURN_IF_ERROR(state->interrupt().Check());
  }
  CO_ASSIGN_OR_RETURN(NodeAnswers answers,
                      co_await AwaitAnswers(&state->services(), std::move(question)));
  ServerView view = std::move(answers.view);
  if (sizes) {
    SumSizes(*catalog->snapshot, &view);
    for (const auto& [id, own] : state->txn().undoable().statistics().all()) {
      view.tables[id].rows = own.stats->rows;
    }
    HideTablespaceSizes(*catalog->snapshot, state->settings().user().id, state->database().id,
                        &view);
  }
  // What tables take is told by whoever leads them now.
  if ((topics & ~kTablesTopic) == 0) co_return view;
  // Functions cannot wait: whose sessions he may end, they ask of what is known here.
  if (state->settings().user().id != kRootRoleId) {
    const SqlResult<RolesPtr> renewed = co_await state->identity().LoadRoles();
    if (!renewed.has_value()) view.backends.clear();
    CO_RETURN_IF_ERROR(state->interrupt().Check());
  }
  // A page of the console runs several queries, and names the unreachable nodes once.
  if (IsConsoleSession(state->options().process_id)) co_return view;
  for (const uint32_t node : answers.silent) {
    state->notices().Warn(
        errors::Make("01000", fmt::format("node {} does not answer: what it knows of its sessions "
                                          "is missing here",
                                          node)));
  }
  co_return view;
}

// Returns ServerView::settled_before, and lets the statement see what has committed before it.
// A transaction's id is the time of its start. Nodes move their clocks above that of a message, so
// whatever begins after a node was asked has a higher id than `settled`.
Task<SqlResult<int64_t>> FindSettledTransactions(SessionState* state) {
  Transaction& txn = state->txn();
  int64_t settled = txn.start_micros();
  ClusterView::Question question{.topics = kSessionsTopic};
  CO_ASSIGN_OR_RETURN(const NodeAnswers answers,
                      co_await AwaitAnswers(&state->services(), std::move(question)));
  const auto& [view, silent] = answers;
  if (!silent.empty()) {
    co_return errors::Make(
        sqlstate::kCannotConnectNow,
        fmt::format("node {} does not answer, so its open transactions are not known", silent[0]));
  }
  for (const BackendInfo& other : view.backends) {
    const bool is_open =
        other.transaction_start != 0 && other.process_id != state->options().process_id;
    if (is_open) settled = std::min(settled, other.transaction_start);
  }
  // Some may have committed since the snapshot began.
  const kv::Timestamp asked = state->services().db->Now();
  // The caller of a STABLE function goes on in the current view, so that one has to move if it can.
  const bool shares_view = txn.looks_again() && txn.snapshots().keeps_view;
  if (!shares_view) txn.BeginStatement();
  SessionTxn* const kv = txn.BeginKvIfNeeded();
  const auto moved = co_await kv->CatchUp({});
  if (!moved.has_value()) co_return FromKvError(moved.error());
  if (shares_view && kv->read_timestamp() < asked) txn.BeginStatement();
  if (!txn.looks_again() && kv->has_read() && kv->read_timestamp() < asked) {
    co_return errors::SerializationFailure("rows have changed since the transaction's snapshot");
  }
  co_return settled;
}

// 42501 if the user may not cancel or terminate that session.
SqlStatus CheckMaySignal(SessionState* state, const BackendInfo& target, bool terminates) {
  const DescriptorId user = state->settings().user().id;
  if (user == kRootRoleId) return {};
  const RolesPtr roles = state->identity().CachedRoles();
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

}  // namespace

Task<SqlResult<ServerView>> InspectServers(SessionState* state, ServerTopics topics) {
  ServerView view;
  const auto of_nodes = static_cast<ServerTopics>(
      topics & ~(kSettledTopic | kReplicationTopic | kLoginRulesTopic | kStatementHistoryTopic));
  if (of_nodes != 0) {
    CO_ASSIGN_OR_RETURN(view, co_await AskNodes(state, of_nodes));
  }
  view.topics = topics;
  monitor::Monitor* const monitor = state->services().cluster_view->monitor();
  if ((topics & kLoginRulesTopic) != 0 && monitor != nullptr) {
    for (auto& [name, rows] : monitor->LoginViews()) view.monitor[name] = std::move(rows);
  }
  if ((topics & kSettledTopic) != 0) {
    CO_ASSIGN_OR_RETURN(view.settled_before, co_await FindSettledTransactions(state));
  }
  if ((topics & kReplicationTopic) != 0) {
    CO_ASSIGN_OR_RETURN(ReplicationRecords records,
                        co_await ReadReplicationRecords(state->services().db));
    view.replication = std::make_shared<const ReplicationRecords>(std::move(records));
  }
  if ((topics & kStatementHistoryTopic) != 0)
    CO_RETURN_IF_ERROR(co_await ReadStatementHistory(state, &view));
  co_return view;
}

SqlResult<bool> SignalSession(SessionState* state, const BackendInfo& target, bool terminates) {
  RETURN_IF_ERROR(CheckMaySignal(state, target, terminates));
  return state->services().cluster_view->Signal(target.process_id, terminates);
}

// Sessions that were closed a moment ago may still be there: it waits for them as PostgreSQL does.
// Clients that are ended may come back at once. These go when the database has gone.
Task<SqlResult<int64_t>> CountSessionsIn(SessionState* state, DescriptorId database, bool end) {
  constexpr int kLooks = 50;
  constexpr int64_t kPauseUs = 100'000;
  std::set<int32_t> first;
  for (int look = 1;; ++look) {
    state->notices().DropWarnings();
    CO_ASSIGN_OR_RETURN(ServerView view, co_await AskNodes(state, kSessionsTopic));
    std::vector<BackendInfo> others = std::move(view.backends);
    std::erase_if(others, [&](const BackendInfo& one) {
      return one.database_id != database || one.process_id == state->options().process_id ||
             (end && look > 1 && !first.contains(one.process_id));
    });
    if (look == 1) {
      for (const BackendInfo& one : others) first.insert(one.process_id);
    }
    if (others.empty() || look == kLooks) co_return static_cast<int64_t>(others.size());
    for (const BackendInfo& one : others) {
      if (!end) break;
      CO_RETURN_IF_ERROR(CheckMaySignal(state, one, /*terminates=*/true));
    }
    for (const BackendInfo& one : others) {
      if (end) (void)state->services().cluster_view->Signal(one.process_id, /*terminates=*/true);
    }
    SqlStatus go_on = co_await state->Pause(kPauseUs);
    CO_RETURN_IF_ERROR(go_on);
  }
}

}  // namespace steno::sql
