#include "sql/activity/cluster_view.h"

#include <algorithm>
#include <limits>
#include <optional>
#include <tuple>
#include <utility>

#include "absl/strings/numbers.h"
#include "base/bytes.h"
#include "base/checksum.h"
#include "kv/api/keys.h"
#include "monitor/monitor.h"
#include "sql/activity/activity.h"
#include "sql/activity/process_id.h"
#include "sql/activity/wait_graph.h"
#include "sql/catalog/catalog.h"
#include "sql/services/advisory_locks.h"
#include "sql/services/statement_stats.h"
#include "sql/services/statistics.h"
#include "sql/services/table_locks.h"

namespace steno::sql {
namespace {

// Locks that a node tells of. Who waits is never left out for those whom nobody waits for.
constexpr int64_t kLocksMax = 10'000;

// Questions and orders between nodes; docs/format.md.
enum InquiryKind : uint8_t {
  kLook = 1,
  kSignal = 2,
  kResetStatements = 3,
  kCancelByKey = 4,
  kClaimTables = 5,
  kBuiltinPrivileges = 6,
};

// In the topics of kLook. Without it, a node of release 0.5 omits the ids of the sessions' roles.
constexpr int64_t kWithRoleIds = int64_t{1} << 16;
static_assert(kWithRoleIds > std::numeric_limits<ServerTopics>::max());

std::string Message(InquiryKind kind, const std::vector<int64_t>& numbers) {
  ByteWriter w;
  w.U8(kind);
  for (const int64_t number : numbers) w.SignedVarint(number);
  return w.Take();
}

std::optional<std::vector<int64_t>> NumbersOf(std::string_view message) {
  std::vector<int64_t> numbers;
  ByteReader r(message);
  while (!r.empty()) {
    if (!r.SignedVarint(&numbers.emplace_back())) return std::nullopt;
  }
  return numbers;
}

// The session's, from "psql (pid 5)", as SessionState names its transactions; 0: it is nobody's.
int32_t ProcessOf(std::string_view label) {
  constexpr std::string_view kBefore = "(pid ";
  const size_t at = label.rfind(kBefore);
  int32_t process_id = 0;
  if (at == std::string_view::npos || !label.ends_with(')')) return 0;
  label.remove_prefix(at + kBefore.size());
  label.remove_suffix(1);
  return absl::SimpleAtoi(absl::string_view(label.data(), label.size()), &process_id) ? process_id
                                                                                      : 0;
}

void ShowWaits(ServerView* view) {
  for (const ServerLock& lock : view->locks) {
    if (lock.granted || lock.relation == 0) continue;
    const auto backend =
        std::ranges::find(view->backends, lock.process_id, &BackendInfo::process_id);
    if (backend == view->backends.end()) continue;
    backend->wait_type = "Lock";
    backend->wait_event = lock.row == 0 ? "relation" : "transactionid";
  }
}

// What several nodes have counted of one statement is one.
void JoinStatements(std::vector<StatementInfo>* statements) {
  const auto place = [](const StatementInfo& s) {
    return std::tuple(s.user_id, s.database_id, s.query_id);
  };
  std::ranges::sort(*statements, {}, place);
  std::vector<StatementInfo> joined;
  for (StatementInfo& statement : *statements) {
    if (!joined.empty() && place(joined.back()) == place(statement)) {
      AddCounts(statement, &joined.back());
    } else {
      joined.push_back(std::move(statement));
    }
  }
  *statements = std::move(joined);
}

}  // namespace

std::vector<ServerLock> LocksFrom(const std::vector<kv::LockClaim>& claims) {
  std::vector<ServerLock> locks;
  size_t first = 0;  // of the key's
  for (size_t i = 0; i < claims.size(); ++i) {
    const kv::LockClaim& claim = claims[i];
    if (claim.key != claims[first].key) first = i;
    ServerLock lock;
    lock.process_id = ProcessOf(claim.label);
    lock.relation = kv::keys::TableIdOf(claim.key);
    if (lock.process_id == 0 || lock.relation == 0) continue;
    const bool whole = claim.key == TableLockKey(lock.relation);
    const bool known = whole && kv::IsOfTable(claim.strength);
    // Who has it tells so himself.
    if (known && claim.granted) continue;
    if (known) lock.class_id = static_cast<uint32_t>(claim.strength);
    lock.row = whole ? 0 : Checksum(claim.key);
    lock.shared = claim.strength == kv::LockStrength::kShared ||
                  claim.strength == kv::LockStrength::kKeyShare;
    lock.granted = claim.granted;
    for (size_t before = first; before < i && !claim.granted; ++before) {
      const int32_t other = ProcessOf(claims[before].label);
      const bool conflicts = kv::LocksConflict(claims[before].strength, claim.strength);
      if (conflicts && other != 0 && other != lock.process_id) lock.blockers.push_back(other);
    }
    locks.push_back(std::move(lock));
  }
  return locks;
}

Task<ServerView> ClusterView::LookHere(Question question) {
  ServerView view;
  if ((question.topics & kSessionsTopic) != 0) {
    view.backends = sources_.activities->List();
    view.databases = sources_.activities->Databases();
    if (sources_.access != nullptr) {
      view.locks = LocksFrom(co_await sources_.access->LockClaims(kLocksMax));
    }
    for (const FunctionHost::LockInfo& lock : sources_.advisory_locks->List()) {
      view.locks.push_back({.process_id = lock.process_id,
                            .database_id = lock.database_id,
                            .class_id = lock.class_id,
                            .object_id = lock.object_id,
                            .object_part = lock.object_part,
                            .shared = lock.shared});
    }
    for (ServerLock& lock : sources_.table_locks->List()) view.locks.push_back(std::move(lock));
    for (ServerLock& lock : sources_.activities->WantedLocks()) {
      view.locks.push_back(std::move(lock));
    }
  }
  if ((question.topics & kProgressTopic) != 0) view.progress = sources_.activities->Commands();
  if ((question.topics & kStatementsTopic) != 0) view.statements = sources_.statements->List();
  if ((question.topics & kTablesTopic) != 0) {
    view.tables = sources_.statistics->Activity();
    if (sources_.access == nullptr) co_return view;
    std::vector<kv::Span> spans;
    spans.reserve(question.indexes.size());
    for (const auto& [table, index] : question.indexes) {
      spans.push_back(kv::keys::IndexSpan(table, index));
    }
    const std::vector<uint64_t> bytes = co_await sources_.access->BytesOf(std::move(spans));
    for (size_t i = 0; i < bytes.size(); ++i) {
      const auto& [table, index] = question.indexes[i];
      if (bytes[i] > 0) view.bytes[{table.id, index}] = bytes[i];
    }
  }
  co_return view;
}

Task<ServerView> ClusterView::Look(Question question, std::vector<uint32_t>* silent) {
  std::vector<int64_t> numbers = {question.topics | kWithRoleIds};
  for (const auto& [table, index] : question.indexes) {
    numbers.push_back(static_cast<int64_t>(table.packed()));
    numbers.push_back(index);
  }
  std::vector<ClusterAccess::Answer> answers;
  if (sources_.access != nullptr) {
    answers = co_await sources_.access->AskOthers(Message(kLook, numbers));
  }
  std::vector<std::string> monitored;
  for (const monitor::TableSpec& spec : monitor::AllTableSpecs()) {
    if (spec.group > monitor::Group::kHealth) continue;
    const int topic = kFirstMonitorTopic << static_cast<int>(spec.group);
    if ((question.topics & topic) != 0) monitored.emplace_back(spec.name);
  }
  ServerView view = co_await LookHere(std::move(question));
  for (const ClusterAccess::Answer& answer : answers) {
    ServerView theirs = view;
    if (answer.text.has_value() && DecodeServerView(*answer.text, &theirs)) {
      view = std::move(theirs);
    } else {
      silent->push_back(answer.node);
    }
  }
  std::ranges::sort(view.backends, {}, &BackendInfo::process_id);
  FindAdvisoryBlockers(&view.locks);
  ShowWaits(&view);
  JoinStatements(&view.statements);
  if (!monitored.empty() && monitor() != nullptr) {
    view.monitor = co_await monitor()->Read(std::move(monitored), /*window_s=*/0);
  }
  co_return view;
}

bool ClusterView::Signal(int32_t process_id, bool terminates) {
  const bool done = terminates ? sources_.activities->Terminate(process_id)
                               : sources_.activities->Cancel(process_id);
  if (done || sources_.access == nullptr) return done;
  if (MayBeOnNode(process_id, sources_.access->node())) return false;
  sources_.access->Tell(process_id, Message(kSignal, {process_id, terminates ? 1 : 0}));
  return true;
}

void ClusterView::CancelByKey(int32_t process_id, uint32_t key) {
  sources_.activities->CancelByKey(process_id, key);
  if (sources_.access == nullptr || MayBeOnNode(process_id, sources_.access->node())) return;
  sources_.access->Tell(process_id, Message(kCancelByKey, {process_id, int64_t{key}}));
}

Task<void> ClusterView::EndSessionsIn(uint32_t database) {
  constexpr int kLooks = 10;
  constexpr int64_t kPauseNs = 200'000'000;
  for (int look = 0; look < kLooks; ++look) {
    std::vector<uint32_t> silent;
    const ServerView view = co_await Look({.topics = kSessionsTopic}, &silent);
    for (const BackendInfo& one : view.backends) {
      if (one.database_id == database) (void)Signal(one.process_id, /*terminates=*/true);
    }
    co_await Sleep(kPauseNs);
  }
}

Task<void> ClusterView::ResetStatements(uint32_t user, uint32_t database, int64_t query) {
  sources_.statements->Reset(user, database, query);
  if (sources_.access == nullptr) co_return;
  co_await sources_.access->AskOthers(
      Message(kResetStatements, {int64_t{user}, int64_t{database}, query}));
}

Task<void> ClusterView::AnnounceBuiltinPrivileges(kv::Timestamp changed_at) {
  sources_.catalog->ForgetBuiltinPrivileges(changed_at);
  if (sources_.access == nullptr) co_return;
  std::string message = Message(kBuiltinPrivileges, {static_cast<int64_t>(changed_at.raw())});
  const auto answers = co_await sources_.access->AskOthers(std::move(message));
  if (std::ranges::all_of(answers, [](const auto& one) { return one.text.has_value(); })) co_return;
  // The silent node's clock may be slower, as during a lead (ADR 38).
  constexpr int64_t kSpareUs = 1'000'000;
  co_await Sleep((Catalog::kRolesLeaseUs + kSpareUs) * 1000);
}

Task<void> ClusterView::TellClaims(NodeClaims told) {
  if (sources_.access == nullptr) co_return;
  std::vector<int64_t> numbers = {told.node};
  for (const TableClaim& claim : told.claims) {
    for (const int64_t n :
         {int64_t{claim.process}, int64_t{claim.table}, static_cast<int64_t>(claim.mode)}) {
      numbers.push_back(n);
    }
  }
  numbers.push_back(told.number);
  co_await sources_.access->AskOthers(Message(kClaimTables, numbers));
}

Task<std::string> ClusterView::Answer(std::string question) {
  if (question.empty()) co_return "";
  const std::optional<std::vector<int64_t>> numbers =
      NumbersOf(std::string_view(question).substr(1));
  if (!numbers.has_value() || numbers->empty()) co_return "";
  const std::vector<int64_t>& n = *numbers;
  const auto small = [&n](size_t i) { return static_cast<uint32_t>(n[i]); };
  switch (static_cast<InquiryKind>(question[0])) {
    case kLook: {
      Question asked{.topics = static_cast<ServerTopics>(n[0])};
      for (size_t i = 1; i + 1 < n.size(); i += 2) {
        asked.indexes.emplace_back(TableKeyId::Unpack(static_cast<uint64_t>(n[i])), small(i + 1));
      }
      const ServerView view = co_await LookHere(std::move(asked));
      co_return EncodeServerView(view);
    }
    case kSignal:
      if (n.size() != 2) break;
      if (n[1] != 0) {
        sources_.activities->Terminate(static_cast<int32_t>(n[0]));
      } else {
        sources_.activities->Cancel(static_cast<int32_t>(n[0]));
      }
      break;
    case kResetStatements:
      if (n.size() == 3) sources_.statements->Reset(small(0), small(1), n[2]);
      break;
    case kBuiltinPrivileges:
      sources_.catalog->ForgetBuiltinPrivileges(kv::Timestamp(static_cast<uint64_t>(n[0])));
      break;
    case kClaimTables: {
      constexpr size_t kFields = 3;
      if (n.size() % kFields != 2) break;
      NodeClaims told{.node = small(0)};
      told.number = n.back();
      for (size_t i = 1; i + 2 < n.size(); i += 3) {
        const auto mode = static_cast<kv::LockStrength>(n[i + 2]);
        if (!kv::IsOfTable(mode) || mode > kv::LockStrength::kTableAccessExclusive) co_return "";
        told.claims.push_back({static_cast<int32_t>(n[i]), small(i + 1), mode});
      }
      co_await sources_.table_locks->Hear(std::move(told));
      break;
    }
    case kCancelByKey:
      if (n.size() == 2) {
        sources_.activities->CancelByKey(static_cast<int32_t>(n[0]), small(1));
      }
      break;
  }
  co_return "";
}

}  // namespace steno::sql
