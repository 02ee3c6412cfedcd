#include "server/services/health_service.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "server/node.h"
#include "sql/catalog/objects/tablespaces.h"

namespace steno::server {
namespace {

Task<std::vector<health::ReplicaReport>> ReportReplicas(Node* node) {
  std::vector<store::RangeStatus> ranges = co_await RangeStatusesOf(node);
  std::vector<health::ReplicaReport> reports;
  reports.reserve(ranges.size());
  for (store::RangeStatus& range : ranges) {
    reports.push_back({.descriptor = std::move(range.descriptor),
                       .leader = range.leader,
                       .serves = range.serves,
                       .voters_current = range.voters_current,
                       .voters_wanted = range.voters_wanted});
  }
  co_return reports;
}

// A problem is followed closely. The pause grows with the number of ranges, as the cost does.
size_t SecondsUntilNextAssessment(const health::ClusterHealth& health) {
  constexpr size_t kRangesPerSecond = 1000;
  constexpr size_t kCalmFactor = 10;
  const bool is_calm = health.CountUnavailable() + health.CountUnknown() == 0;
  return (1 + health.ranges.size() / kRangesPerSecond) * (is_calm ? kCalmFactor : 1);
}

}  // namespace

std::map<kv::NodeId, bool> LivenessOfMembers(Node* node) {
  std::map<kv::NodeId, bool> members;
  for (const auto& [peer, status] : node->messenger().Peers()) members[peer] = status.alive;
  for (const auto& [id, record] : node->registry().records().value_or(kv::NodeRecords())) {
    if (record.status != kv::NodeStatus::kRemoved) members.try_emplace(id, false);
  }
  members.erase(kv::NodeId(node->access().node()));
  return members;
}

Task<std::vector<store::RangeStatus>> RangeStatusesOf(Node* node) {
  const Promise<std::vector<store::RangeStatus>> promise;
  node->store().Status(
      [promise](std::vector<store::RangeStatus> ranges) { promise.Set(std::move(ranges)); });
  co_return co_await promise.GetFuture();
}

Task<std::string> AnswerReplicaQuestion(Node* node) {
  co_return health::EncodeReplicaReports(co_await ReportReplicas(node));
}

Task<health::ClusterHealth> AssessCluster(Node* node) {
  if (node == nullptr) co_return health::Assess({});
  std::string question = kReplicaQuestion;
  const auto answers = co_await node->access().AskOthers(std::move(question));
  std::vector<health::ReplicaReport> own = co_await ReportReplicas(node);
  std::vector<health::NodeFacts> nodes;
  nodes.reserve(answers.size() + 1);
  nodes.push_back({kv::NodeId(node->access().node()), /*running=*/true, std::move(own)});
  const std::vector<kv::NodeId> silent = node->access().Silent();
  for (const sql::ClusterAccess::Answer& answer : answers) {
    const kv::NodeId peer(answer.node);
    const bool running = answer.text.has_value() || std::ranges::count(silent, peer) == 0;
    nodes.push_back({peer, running, health::DecodeReplicaReports(answer.text.value_or(""))});
  }
  kv::NodeRecords records = node->registry().records().value_or(kv::NodeRecords());
  for (health::NodeFacts& facts : nodes) {
    const auto record = records.find(facts.node);
    if (record != records.end()) facts.locality = record->second.locality;
  }
  co_return health::Assess(nodes, std::move(records));
}

Task<health::TablespaceNames> NameTablespaces(Node* node, const health::ClusterHealth* health) {
  health::TablespaceNames names;
  if (health::TablespacesToName(*health).empty()) co_return names;
  const health::RangeHealth& first = health->ranges[0];
  if (first.descriptor.id.value() != 1 || !first.leaseholder.valid()) co_return names;
  const std::unique_ptr<kv::Txn> txn =
      node->db()->Begin({.label = "tablespace names", .read_only = true});
  const sql::SqlResult<sql::Tablespaces> all = co_await sql::ReadTablespaces(txn.get());
  co_await txn->Rollback();
  // The problems are then reported by OID.
  if (!all.has_value()) co_return names;
  for (const auto& [id, tablespace] : *all) names[id] = tablespace.name;
  co_return names;
}

HealthMetrics::HealthMetrics(metrics::Registry* registry)
    : unavailable_(registry->AddGauge(
          "steno_ranges_unavailable",
          "Ranges of the cluster that no node serves. Keys without a replica count as one.")),
      under_replicated_(registry->AddGauge(
          "steno_ranges_under_replicated",
          "Ranges of the cluster that are served, but lack an up-to-date replica.")),
      poorly_spread_(registry->AddGauge("steno_ranges_poorly_spread",
                                        "Ranges of the cluster whose quorum depends on one "
                                        "location, although there are enough others.")),
      unknown_(registry->AddGauge(
          "steno_ranges_unknown",
          "Ranges of the cluster whose state is unknown, because a node has not reported.")) {
  for (size_t i = 0; i < kv::PlacementViolation::kKinds; ++i) {
    const auto kind = static_cast<kv::PlacementViolation::Kind>(i);
    misplaced_[kind] = registry->AddGauge(
        "steno_ranges_misplaced",
        "Ranges of the cluster that do not meet the options of their tablespace, by their most "
        "serious violation.",
        {{"kind", std::string(kv::NameOf(kind))}});
  }
  Publish(health::Assess({}));
}

void HealthMetrics::Publish(const health::ClusterHealth& health) {
  unavailable_->Set(static_cast<int64_t>(health.CountUnavailable()));
  under_replicated_->Set(static_cast<int64_t>(health.Count(health::RangeState::kUnderReplicated)));
  poorly_spread_->Set(static_cast<int64_t>(health.CountPoorlySpread()));
  unknown_->Set(static_cast<int64_t>(health.CountUnknown()));
  for (const auto& [kind, gauge] : misplaced_) gauge->Set(static_cast<int64_t>(health.Count(kind)));
}

Task<void> HealthMetrics::Watch(Node* node) {
  constexpr int64_t kSecondNs = 1'000'000'000;
  for (;;) {
    const std::vector<kv::NodeId> silent = node->access().Silent();
    const health::ClusterHealth health = co_await AssessCluster(node);
    Publish(health);
    for (size_t left = SecondsUntilNextAssessment(health); left > 0; --left) {
      co_await Sleep(kSecondNs);
      if (node->access().Silent() != silent) break;
    }
  }
}

}  // namespace steno::server
