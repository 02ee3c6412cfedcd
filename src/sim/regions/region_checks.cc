#include "sim/regions/region_checks.h"

#include <fmt/format.h>

#include <map>
#include <memory>
#include <optional>
#include <utility>

#include "kv/api/keys.h"
#include "sim/convergence.h"
#include "sim/regions/goal_checks.h"

namespace steno::sim {
namespace {

Task<bool> ReadGoals(kv::Db* db, std::shared_ptr<kv::TablespaceRecords> records) {
  const std::unique_ptr<kv::Txn> txn = db->Begin({.label = "convergence", .read_only = true});
  const auto read = co_await kv::ReadTablespaceRecords(txn.get());
  co_await txn->Rollback();
  if (read.has_value()) *records = *read;
  co_return read.has_value();
}

}  // namespace

QuorumCheck::Leaders RegionChecks::Leaders() {
  QuorumCheck::Leaders leaders;
  for (int n = 0; n < cluster_->size(); ++n) {
    if (cluster_->paused(n)) continue;
    for (store::RangeStatus& status : cluster_->Statuses(n)) {
      if (status.leader) leaders.push_back(std::move(status));
    }
  }
  return leaders;
}

void RegionChecks::Start() {
  constexpr int64_t kLookEveryNs = 250 * kNsPerMs;
  const auto last_index = [this](kv::NodeId node, kv::RangeId range) -> std::optional<uint64_t> {
    const int n = SimCluster::machine(node);
    const auto log = cluster_->running(n) ? cluster_->log(n).State(range.value()) : std::nullopt;
    return log.has_value() ? std::optional(log->last_index) : std::nullopt;
  };
  watch_.LookAtEngines();
  for (std::string& what : quorums_.Look(Leaders(), last_index)) on_violation_(std::move(what));
  cluster_->counters()["commits checked beside non-voters"] = quorums_.commits_checked();
  scheduler_->After(kLookEveryNs, kWorld, [this] { Start(); });
}

std::vector<std::string> RegionChecks::FindMisplaced(const kv::TablespaceRecords& records,
                                                     Counters* counters) {
  std::vector<std::string> violations;
  for (const auto& [id, record] : records) {
    if (record.dropped) violations.push_back(fmt::format("tablespace {} is not forgotten", id));
  }
  const StayingNodes nodes = cluster_->Staying();
  std::map<kv::Key, store::RangeStatus> by_start;
  for (store::RangeStatus& status : Leaders()) {
    const kv::Key start = status.descriptor.span.start;
    by_start[start] = std::move(status);
  }
  kv::Key next = kv::keys::kGlobalMin;
  for (const auto& [start, status] : by_start) {
    const range::RangeDescriptor& descriptor = status.descriptor;
    if (start == next) next = descriptor.span.end;
    const kv::PlacementGoal goal = start == kv::keys::kGlobalMin
                                       ? kv::FirstRangeGoal(records, kNewestFormat)
                                       : kv::EffectiveGoal(records, kv::keys::TablespaceOf(start));
    if (const auto why = WhyMisplaced(descriptor, status.leader_node, goal, nodes)) {
      violations.push_back(fmt::format("r{} is misplaced: {}", status.range.value(), *why));
    }
    ++(*counters)[CanMeet(descriptor.goal, nodes) ? "goals met" : "goals that cannot be met"];
    (*counters)["non-voters at rest"] += descriptor.Info({}).non_voters.size();
  }
  if (next != kv::keys::kGlobalMax) violations.push_back("nobody leads " + kv::Printable(next));
  for (const auto& [id, record] : records) {
    const kv::Span span = kv::keys::TablespaceSpan(id);
    if (id == kv::kDefaultTablespace) continue;
    if (by_start.contains(span.start) && by_start.contains(span.end)) continue;
    violations.push_back(fmt::format("tablespace {} shares a range", id));
  }
  return violations;
}

std::vector<std::string> RegionChecks::WaitForGoals(int64_t deadline_ns) {
  Convergence convergence(scheduler_, cluster_);
  const auto records = std::make_shared<kv::TablespaceRecords>();
  const auto read = [records](Gateway gateway) { return ReadGoals(gateway.db, records); };
  for (;;) {
    if (!convergence.RunUntilTrue(convergence.first(), read, scheduler_->now_ns() + kRecoveryNs)) {
      return {"the tablespaces cannot be read"};
    }
    Counters counted;
    std::vector<std::string> violations = FindMisplaced(*records, &counted);
    if (violations.empty()) {
      for (const auto& [what, count] : counted) cluster_->counters()[what] += count;
      return {};
    }
    if (scheduler_->now_ns() >= deadline_ns) {
      violations.back() += convergence.DescribeReplicas();
      return violations;
    }
    scheduler_->RunUntil(scheduler_->now_ns() + kNsPerSecond);
  }
}

}  // namespace steno::sim
