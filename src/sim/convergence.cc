#include "sim/convergence.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <utility>

#include "kv/api/keys.h"
#include "kv/cluster/placement.h"
#include "kv/range/intents/staged.h"
#include "kv/storage/mvcc_key.h"
#include "kv/txn/range_directory.h"
#include "sim/operator.h"
#include "sim/regions/goal_checks.h"
#include "sim/workload.h"
#include "sql/services/load_records.h"

namespace steno::sim {
namespace {

constexpr uint64_t kProbeTable = 199;
constexpr uint64_t kGarbageTable = 198;
constexpr int kGarbageVersions = 50;
// Who connects here is no client of a workload.
constexpr int kOperator = -1;
constexpr int64_t kPollNs = 50 * kNsPerMs;

Task<void> RunAttempt(Convergence::Attempt attempt, Gateway gateway,
                      std::shared_ptr<std::optional<bool>> done) {
  const bool result = co_await attempt(gateway);
  *done = result;
}

Task<bool> WriteOnce(kv::Db* db, int n) {
  const std::unique_ptr<kv::Txn> txn = db->Begin({.label = "convergence"});
  txn->Put(WorkloadKey(kProbeTable, n), "converged");
  const auto committed = co_await txn->Commit();
  co_return committed.has_value();
}

Task<bool> MakeGarbage(kv::Db* db) {
  for (int i = 0; i < kGarbageVersions; ++i) {
    if (!co_await WriteRows(db, kGarbageTable, 1, [](int) { return std::string("garbage"); }))
      co_return false;
  }
  co_return true;
}

Task<bool> NothingDropped(kv::Db* db) {
  const std::unique_ptr<kv::Txn> txn = db->Begin({.label = "convergence", .read_only = true});
  for (const kv::Span& records : {kv::keys::DroppedSpans(), sql::LoadRecords()}) {
    const auto page = co_await txn->Scan(records, {.max_rows = 1});
    if (!page.has_value() || !page->rows.rows.empty()) co_return false;
  }
  co_return true;
}

Task<bool> CheckDatabase(SqlConnection* sql, std::vector<std::string>* problems) {
  sql->UsePrepared(false);
  const SqlAnswer answer = co_await sql->Run("CHECK DATABASE");
  problems->clear();
  if (!answer.has_value()) {
    problems->push_back("CHECK DATABASE fails: " + answer.error().message);
    co_return false;
  }
  for (const auto& row : answer->rows) {
    std::string problem = "CHECK DATABASE finds:";
    for (const std::optional<std::string>& value : row) problem += " " + value.value_or("");
    problems->push_back(std::move(problem));
  }
  co_return true;
}

Task<bool> KnowsRanges(kv::Db* db, std::vector<store::RangeStatus> ranges) {
  for (const store::RangeStatus& status : ranges) {
    const auto known = co_await txn::ReadRange(db, status.descriptor.span.start);
    if (!known.has_value() || known->id != status.range || known->span != status.descriptor.span) {
      co_return false;
    }
  }
  co_return true;
}

// The first key that the two engines do not agree on; empty if there is none.
std::string FirstDifference(const storage::Engine& a, const storage::Engine& b,
                            const storage::EngineSpan& span) {
  const auto left = a.NewIterator(span.cf, {.lower = span.start, .upper = span.end});
  const auto right = b.NewIterator(span.cf, {.lower = span.start, .upper = span.end});
  left->Seek(span.start);
  right->Seek(span.start);
  for (; left->Valid() && right->Valid(); left->Next(), right->Next()) {
    if (left->key() != right->key()) {
      return fmt::format("{} against {}", kv::Printable(left->key()), kv::Printable(right->key()));
    }
    if (left->value() != right->value()) {
      return fmt::format("the values of {}", kv::Printable(left->key()));
    }
  }
  if (left->Valid()) return fmt::format("{} is missing", kv::Printable(left->key()));
  if (right->Valid()) return fmt::format("{} is one too many", kv::Printable(right->key()));
  return "";
}

// The first key in the engine that is in none of `spans`; empty if there is none.
std::string FirstStrayKey(const storage::Engine& engine,
                          const std::vector<storage::EngineSpan>& spans) {
  for (const storage::Cf cf : {storage::Cf::kData, storage::Cf::kLocal}) {
    const auto less = [cf](std::string_view a, std::string_view b) {
      return cf == storage::Cf::kData ? storage::CompareMvccKeys(a, b) < 0 : a < b;
    };
    const auto it = engine.NewIterator(cf, {});
    for (it->Seek(""); it->Valid();) {
      const auto holder = std::ranges::find_if(spans, [&](const storage::EngineSpan& span) {
        return span.cf == cf && !less(it->key(), span.start) && less(it->key(), span.end);
      });
      if (holder == spans.end()) return kv::Printable(it->key());
      it->Seek(holder->end);
    }
  }
  return "";
}

std::optional<range::StagedRecord> AsRecord(kv::KeyView local, std::string_view value) {
  kv::Key anchor;
  kv::keys::ByKeyKind kind{};
  if (!kv::keys::DecodeByKey(local, &anchor, &kind) || kind != kv::keys::ByKeyKind::kRecord)
    return std::nullopt;
  return range::StagedRecord::Decode(value);
}

std::string DescribeLeftover(kv::KeyView local, std::string_view value, int64_t now_us) {
  const std::optional<range::StagedRecord> record = AsRecord(local, value);
  if (!record.has_value()) return kv::Printable(local);
  return fmt::format("{}, a record in state {} that expires in {} ms", kv::Printable(local),
                     static_cast<int>(record->state),
                     (record->expires_at.wall_us() - now_us) / 1000);
}

}  // namespace

bool Convergence::RunUntilTrue(int n, const Attempt& attempt, int64_t deadline_ns) {
  while (scheduler_->now_ns() < deadline_ns) {
    if (cluster_->lost(n)) n = first();
    if (!cluster_->running(n)) {
      scheduler_->RunUntil(scheduler_->now_ns() + kPollNs);
      continue;
    }
    const uint64_t life = cluster_->life(n);
    auto done = std::make_shared<std::optional<bool>>();
    cluster_->SpawnClient(n, RunAttempt(attempt, cluster_->gateway(n, kOperator), done));
    while (!done->has_value() && scheduler_->now_ns() < deadline_ns && cluster_->running(n) &&
           cluster_->life(n) == life) {
      scheduler_->RunNext();
    }
    if (done->value_or(false)) return true;
    scheduler_->RunUntil(scheduler_->now_ns() + kPollNs);
  }
  return false;
}

Convergence::Replicas Convergence::AllReplicas() {
  Replicas replicas;
  for (const int n : cluster_->members()) {
    for (store::RangeStatus& status : cluster_->Statuses(n))
      replicas[status.range][n] = std::move(status);
  }
  return replicas;
}

bool Convergence::AreCompleteInRegions(const Replicas& all) const {
  const StayingNodes nodes = cluster_->Staying();
  for (const auto& [range, replicas] : all) {
    const range::RangeDescriptor& descriptor = replicas.begin()->second.descriptor;
    std::set<kv::NodeId> holders;
    for (const auto& [n, status] : replicas) {
      if (status.descriptor != descriptor) return false;
      holders.insert(SimCluster::id(n));
    }
    if (!HasItsReplicas(descriptor, holders, nodes)) return false;
  }
  return !all.empty();
}

bool Convergence::CannotLeave(int n) {
  const StayingNodes nodes = cluster_->Staying();
  return std::ranges::any_of(cluster_->Statuses(n), [&nodes](const store::RangeStatus& status) {
    return !status.descriptor.goal.regions.empty() && LacksNodes(status.descriptor, nodes);
  });
}

bool Convergence::AreComplete(const Replicas& all) const {
  if (cluster_->options().regions) return AreCompleteInRegions(all);
  const size_t nodes = cluster_->members().size();
  for (const auto& [range, replicas] : all) {
    const store::RangeStatus& first = replicas.begin()->second;
    const range::RangeDescriptor& descriptor = first.descriptor;
    if (replicas.size() != std::min<size_t>(nodes, cluster::FactorOf(descriptor))) return false;
    if (descriptor.frozen.has_value() || first.voters != descriptor.replicas.size()) return false;
    // A lost node's replica stays only if no other node can take it.
    if (first.voters != replicas.size() && replicas.size() != nodes) return false;
    for (const auto& [n, status] : replicas) {
      if (status.descriptor != descriptor || !descriptor.FindNode(SimCluster::id(n))) return false;
    }
  }
  return !all.empty();
}

bool Convergence::ReplicasAgree() {
  const Replicas all = AllReplicas();
  for (const auto& [range, replicas] : all) {
    const store::RangeStatus& first = replicas.begin()->second;
    for (const auto& [n, status] : replicas) {
      if (status.applied != first.applied || status.applied != status.last_index) return false;
      if (status.defers_writes) return false;
    }
  }
  return AreComplete(all);
}

uint64_t Convergence::PlannerOrders() {
  uint64_t orders = 0;
  for (const int n : cluster_->members()) {
    if (!cluster_->running(n)) continue;
    const server::PlacementStats& stats = cluster_->node(n).placement_stats();
    // An audit is no order, but a difference that it finds leads to some.
    orders += stats.orders + stats.audit_differences;
  }
  return orders;
}

std::vector<std::string> Convergence::WaitForPlacement() {
  constexpr int64_t kPlacedNs = 120 * kNsPerSecond;
  const int64_t deadline_ns = scheduler_->now_ns() + kPlacedNs;
  // Longer than a boundary waits before it is merged, and than the planner takes to notice.
  constexpr int64_t kQuietNs = 6 * kNsPerSecond;
  for (uint64_t orders = UINT64_MAX; std::exchange(orders, PlannerOrders()) != PlannerOrders();) {
    if (!WaitForReplicas(deadline_ns))
      return {"the planner does not come to rest:" + DescribeReplicas()};
    scheduler_->RunUntil(scheduler_->now_ns() + kQuietNs);
  }
  std::vector<std::string> violations;
  const auto is_leaving = [this](int n) {
    const auto records = cluster_->node(first()).registry().records();
    return records.has_value() && records->contains(SimCluster::id(n)) &&
           records->at(SimCluster::id(n)).status != kv::NodeStatus::kActive && !CannotLeave(n);
  };
  // The last step of a decommission takes no order: the node discards an abandoned learner itself.
  while (std::ranges::any_of(cluster_->members(), is_leaving) && scheduler_->now_ns() < deadline_ns)
    scheduler_->RunUntil(scheduler_->now_ns() + kPollNs);
  // A store that is busy at this instant reports no replicas, so its zone would seem unused.
  if (!WaitForReplicas(scheduler_->now_ns() + kPlacedNs))
    violations.push_back("the replicas do not come to rest:" + DescribeReplicas());
  std::set<int> zones;
  for (const int n : cluster_->members()) {
    zones.insert(cluster_->zone(n));
    if (!is_leaving(n)) continue;
    violations.push_back(fmt::format("n{} is not decommissioned:{}", n + 1, DescribeReplicas()));
  }
  for (const auto& [range, replicas] : AllReplicas()) {
    std::set<int> used;
    for (const auto& [n, status] : replicas) used.insert(cluster_->zone(n));
    if (used.size() >= std::min(zones.size(), replicas.size())) continue;
    violations.push_back(
        fmt::format("r{} is in too few zones:{}", range.value(), DescribeReplicas()));
  }
  return violations;
}

bool Convergence::WaitForReplicas(int64_t deadline_ns) {
  while (scheduler_->now_ns() < deadline_ns) {
    if (ReplicasAgree()) return true;
    scheduler_->RunUntil(scheduler_->now_ns() + kPollNs);
  }
  return false;
}

std::string Convergence::DescribeReplicas() {
  std::string text;
  for (int n = 0; n < cluster_->size(); ++n) {
    text += fmt::format("\n    n{}: ", n + 1);
    const std::vector<store::RangeStatus> all = cluster_->Statuses(n);
    if (all.empty()) text += cluster_->running(n) ? "no replica" : "down";
    for (const store::RangeStatus& status : all) {
      text += fmt::format("{}{} term={} applied={} commit={} last={}{}{} {}",
                          &status == &all.front() ? "" : "\n        ", status.descriptor.ToString(),
                          status.term, status.applied, status.commit, status.last_index,
                          status.leader ? " leader" : "", status.serves ? " serves" : "",
                          std::string(cluster_->node(n).CheckClock().message()));
    }
  }
  return text;
}

std::vector<std::string> Convergence::WriteEverywhere() {
  std::vector<std::string> violations;
  const int64_t deadline_ns = scheduler_->now_ns() + kRecoveryNs;
  for (const int n : cluster_->members()) {
    auto write = [n](Gateway gateway) { return WriteOnce(gateway.db, n); };
    if (!RunUntilTrue(n, write, deadline_ns)) {
      violations.push_back(fmt::format("node {} takes no write {} s after all faults were over:{}",
                                       n + 1, kRecoveryNs / kNsPerSecond, DescribeReplicas()));
      break;
    }
  }
  return violations;
}

std::vector<std::string> Convergence::WaitForDroppedRows() {
  auto nothing = [](Gateway gateway) { return NothingDropped(gateway.db); };
  if (RunUntilTrue(first(), nothing, scheduler_->now_ns() + kRecoveryNs)) return {};
  return {
      fmt::format("dropped rows or failed loads are not cleared {} s after all faults were over",
                  kRecoveryNs / kNsPerSecond)};
}

std::vector<std::string> Convergence::CheckTables() {
  // With the smallest batches and distant leaseholders, it takes a round trip for each index entry.
  constexpr int64_t kCheckNs = 300 * kNsPerSecond;
  // An attempt that runs into the deadline outlives this call.
  const auto problems =
      std::make_shared<std::vector<std::string>>(1, "CHECK DATABASE does not end");
  auto check = [problems](Gateway gateway) { return CheckDatabase(gateway.sql, problems.get()); };
  RunUntilTrue(first(), check, scheduler_->now_ns() + kCheckNs);
  return *problems;
}

std::vector<std::string> Convergence::WaitForCommits() {
  // Records are kept for as long as requests may come late. The last commit can be a refresh of
  // statistics, which follows the clients' writes by a minute.
  constexpr int64_t kSettledNs = (60 + 120) * kNsPerSecond;
  const kv::Span all = kv::keys::ByKey({"", kv::keys::kGlobalMax});
  const int64_t deadline_ns = scheduler_->now_ns() + kSettledNs;
  std::string left;
  do {
    left.clear();
    for (int n = 0; n < cluster_->size() && left.empty(); ++n) {
      if (!cluster_->running(n)) continue;
      const auto it = cluster_->engine(n).NewIterator(storage::Cf::kLocal,
                                                      {.lower = all.start, .upper = all.end});
      const int64_t now_us = cluster_->clock(n).WallUs();
      it->Seek(all.start);
      if (it->Valid())
        left = fmt::format("n{} has {}", n + 1, DescribeLeftover(it->key(), it->value(), now_us));
      if (std::ranges::any_of(cluster_->Statuses(n), &store::RangeStatus::defers_writes)) {
        left = fmt::format("n{} keeps writes from its engine", n + 1);
      }
    }
    if (left.empty()) return {};
    scheduler_->RunUntil(scheduler_->now_ns() + kNsPerSecond);
  } while (scheduler_->now_ns() < deadline_ns);
  return {"a commit over several ranges has left something: " + left};
}

std::vector<std::string> Convergence::WaitForMap() {
  // A node that has just joined may not have all its replicas yet.
  WaitForReplicas(scheduler_->now_ns() + kRecoveryNs);
  auto right = [this](Gateway gateway) {
    std::vector<store::RangeStatus> ranges;
    for (const auto& [range, replicas] : AllReplicas()) ranges.push_back(replicas.begin()->second);
    if (ranges.size() == 1 && !ranges[0].descriptor.has_merged) ranges.clear();
    return KnowsRanges(gateway.db, std::move(ranges));
  };
  if (RunUntilTrue(first(), right, scheduler_->now_ns() + kRecoveryNs)) return {};
  return {fmt::format("the map of ranges is not as they are {} s after all faults were over:{}",
                      kRecoveryNs / kNsPerSecond, DescribeReplicas())};
}

std::vector<std::string> Convergence::CheckBackgroundJobs() {
  // A job that sleeps in a transaction shows only after a while.
  constexpr int64_t kWatchNs = 6 * kNsPerSecond;
  const int64_t age_max_us = (cluster_->options().closed_lag_ms + 3'000) * 1'000;
  auto write = [](Gateway gateway) { return MakeGarbage(gateway.db); };
  if (!RunUntilTrue(first(), write, scheduler_->now_ns() + kRecoveryNs)) {
    return {"a row cannot be overwritten after all faults were over"};
  }
  for (const int64_t begin_ns = scheduler_->now_ns();
       scheduler_->now_ns() < begin_ns + kRecoveryNs;) {
    scheduler_->RunUntil(scheduler_->now_ns() + kNsPerSecond);
    int64_t versions = 0;
    for (const int n : cluster_->members()) {
      if (!cluster_->running(n)) continue;
      versions =
          std::max(versions, CountVersions(cluster_->engine(n), WorkloadSpan(kGarbageTable)));
      const int64_t age_us = cluster_->node(n).store().ClosedAgeUs();
      if (age_us <= age_max_us) continue;
      return {fmt::format("the closed timestamp of n{} is {} ms old", n + 1, age_us / 1'000)};
    }
    if (versions < kGarbageVersions && scheduler_->now_ns() >= begin_ns + kWatchNs) return {};
  }
  return {"old versions are not collected:" + DescribeReplicas()};
}

std::vector<std::string> Convergence::FindDifferences() {
  std::vector<std::string> violations;
  std::map<kv::Key, kv::Key> spans;
  std::map<int, std::vector<storage::EngineSpan>> held;
  for (const auto& [range, replicas] : AllReplicas()) {
    const auto& [first, status] = *replicas.begin();
    spans[status.descriptor.span.start] = status.descriptor.span.end;
    for (const storage::EngineSpan& span : store::SnapshotSpans(status.descriptor)) {
      for (const auto& [n, other] : replicas) {
        held[n].push_back(span);
        const std::string difference =
            FirstDifference(cluster_->engine(first), cluster_->engine(n), span);
        if (difference.empty()) continue;
        violations.push_back(fmt::format("the replicas of r{} on n{} and n{} differ: {}",
                                         range.value(), first + 1, n + 1, difference));
      }
    }
  }
  kv::Key next = kv::keys::kGlobalMin;
  for (const auto& [start, end] : spans) next = start == next ? end : "";
  if (next != kv::keys::kGlobalMax) {
    violations.push_back("the ranges leave keys out, or hold some twice:" + DescribeReplicas());
  }
  const kv::Span tombstones = store::TombstoneSpan();
  for (const int n : cluster_->members()) {
    held[n].push_back({storage::Cf::kLocal, tombstones.start, tombstones.end});
    const std::string stray =
        cluster_->running(n) ? FirstStrayKey(cluster_->engine(n), held[n]) : "";
    if (!stray.empty()) violations.push_back(fmt::format("n{} has kept {}", n + 1, stray));
  }
  return violations;
}

std::vector<std::string> Convergence::CompareReplicas() {
  // A destroyed replica's data goes a moment later, and a corrupt one needs its audit.
  const bool audits = cluster_->options().audit_interval_ms < kv::kAuditInterval.default_value;
  const int64_t deadline_ns = scheduler_->now_ns() + (audits ? 60 : 3) * kNsPerSecond;
  for (;;) {
    if (!WaitForReplicas(scheduler_->now_ns() + kRecoveryNs)) {
      return {"the replicas do not come to the same index:" + DescribeReplicas()};
    }
    std::vector<std::string> violations = FindDifferences();
    if (violations.empty() || scheduler_->now_ns() >= deadline_ns) return violations;
    scheduler_->RunUntil(scheduler_->now_ns() + kNsPerSecond);
  }
}

}  // namespace steno::sim
