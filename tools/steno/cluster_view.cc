#include "steno/cluster_view.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <future>
#include <iterator>
#include <map>
#include <span>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "kv/api/keys.h"
#include "kv/api/placement_goal.h"

namespace steno::tool {
namespace {

constexpr int64_t kTimeoutMs = 5000;

NodeView AskNode(const rpc::NodeAddress& address, const std::string& cluster_id,
                 const rpc::Certificates& certificates) {
  NodeView view{.node = address.node, .address = address.rpc, .advertised = address};
  if (address.rpc.empty()) {
    view.report = absl::UnavailableError("no running node knows its address");
    return view;
  }
  view.report = rpc::AdminClient(address.rpc, kTimeoutMs, certificates).Status();
  if (!view.report.ok()) return view;
  if (!view.report->cluster_id.empty() && view.report->cluster_id != cluster_id) {
    view.report = absl::NotFoundError("a node of another cluster is there");
  } else if (view.report->self.node != address.node) {
    view.successor = view.report->self.node;
    view.report = absl::NotFoundError("another node is there");
  }
  return view;
}

health::ReplicaReport ReplicaReportOf(const rpc::RangeReport& range) {
  health::ReplicaReport report{
      .descriptor = range::RangeDescriptor::Decode(range.encoded_descriptor)
                        .value_or(range::RangeDescriptor()),
      .leader = range.leader,
      .serves = range.serves,
      .voters_current = range.voters_current,
      .voters_wanted = range.voters_wanted};
  if (!report.descriptor.replicas.empty()) return report;
  // The replica waits for a snapshot.
  report.descriptor.id = kv::RangeId(range.range_id);
  return report;
}

std::string ProblemOf(const health::RangeHealth& range, size_t nodes) {
  switch (range.state) {
    case health::RangeState::kNoQuorum:
    case health::RangeState::kNoLeaseholder:
      return "no node serves it";
    case health::RangeState::kUnknown:
      return "its state is unknown";
    case health::RangeState::kUnderReplicated:
      return fmt::format("{} of {} replicas are up to date", range.voters_current,
                         range.voters_wanted);
    case health::RangeState::kTooFewNodes:
      return fmt::format(
          "num_replicas is {}, but the cluster has only {} {}; add nodes or lower it",
          range.descriptor.replication_factor, nodes, nodes == 1 ? "node" : "nodes");
    case health::RangeState::kAddingReplica:
      return "a new replica is being added";
    case health::RangeState::kHealthy:
      break;
  }
  return "";
}

// The chart's preStop hook looks for lines that begin with "range ".
std::string NameRanges(const std::vector<uint64_t>& ids) {
  constexpr size_t kNamedMax = 5;
  const auto named = std::span(ids).first(std::min(ids.size(), kNamedMax));
  std::string text = absl::StrCat("range ", absl::StrJoin(named, ", "));
  if (ids.size() > kNamedMax) absl::StrAppend(&text, " and ", ids.size() - kNamedMax, " more");
  return text;
}

void AddCriticalLocations(const health::ClusterHealth& health, std::vector<std::string>* out) {
  std::map<std::string, std::vector<uint64_t>> ranges;
  for (const health::RangeHealth& range : health.ranges)
    ranges[range.critical_location].push_back(range.descriptor.id.value());
  ranges.erase("");
  for (const auto& [location, ids] : ranges) {
    out->push_back(fmt::format(
        "losing {} would make {} unavailable; if this lasts, add disk space in the other locations",
        location, NameRanges(ids)));
  }
}

// Empty unless the range has `regions` in which too few nodes would remain.
std::string WhyRegionsLackNodes(const ClusterView& cluster, const health::RangeHealth& range,
                                const std::set<kv::NodeId>& leaving) {
  const kv::PlacementGoal& goal = range.descriptor.goal;
  if (goal.regions.empty()) return "";
  const auto staying = std::ranges::count_if(cluster.nodes, [&](const NodeView& node) {
    return node.report.ok() && !leaving.contains(node.node) &&
           goal.Allows(kv::RegionOf(node.report->locality));
  });
  if (staying >= int64_t{range.NodesNeeded()}) return "";
  return absl::StrCat("range ", range.descriptor.id.value(), " needs ", range.NodesNeeded(),
                      " replicas in ", absl::StrJoin(goal.regions, ", "), ", but only ", staying,
                      " running nodes would remain there. Add a node there first, or change the "
                      "regions of its tablespace");
}

// What the nodes say of themselves goes before what their peers have on record.
kv::NodeRecords RecordsOf(const ClusterView& cluster) {
  kv::NodeRecords records;
  for (const NodeView& node : cluster.nodes) {
    if (!node.report.ok()) continue;
    records[node.node].locality = node.report->locality;
    for (const rpc::PeerReport& peer : node.report->peers) {
      if (peer.locality.empty()) continue;
      records.try_emplace(peer.address.node, kv::NodeRecord{.locality = peer.locality});
    }
  }
  for (const kv::NodeId node : cluster.Decommissioning()) {
    if (records.contains(node)) records[node].status = kv::NodeStatus::kDecommissioning;
  }
  return records;
}

// Checks the options one by one too, so that one that is already unmet does not hide another.
bool BecomesUnmeetable(const kv::PlacementGoal& goal, const std::vector<std::string>& before,
                       const std::vector<std::string>& after) {
  std::array parts = {goal, goal, goal};
  parts[1].home.clear();
  parts[2].survive = kv::Survive::kUnset;
  return std::ranges::any_of(parts, [&](const kv::PlacementGoal& part) {
    return !kv::WhyUnmeetable(part, before).has_value() &&
           kv::WhyUnmeetable(part, after).has_value();
  });
}

// Empty unless a tablespace's options need a running node in `leaving`. A node that is down may
// return unless it leaves, and the nodes of a lost region can always be removed.
std::string WhyTablespaceNeedsNodes(const ClusterView& cluster, const health::ClusterHealth& health,
                                    const std::set<kv::NodeId>& leaving) {
  const kv::NodeRecords records = RecordsOf(cluster);
  std::vector<std::string> before;
  std::vector<std::string> after;
  for (const NodeView& node : cluster.nodes) {
    const auto record = records.find(node.node);
    if (record == records.end() || record->second.status == kv::NodeStatus::kDecommissioning)
      continue;
    const bool stays = !leaving.contains(node.node);
    if (stays) after.push_back(record->second.locality);
    if (stays || node.report.ok()) before.push_back(record->second.locality);
  }
  // A dropped tablespace has no name, but its ranges keep their goal until they are empty.
  std::set<std::string> existing = {"pg_default"};
  for (const auto& [id, name] : cluster.keys.tablespaces()) existing.insert(name);
  const auto is_harmed = [&](const health::RangeHealth* range) {
    return BecomesUnmeetable(range->descriptor.goal, before, after);
  };
  for (const auto& [name, ranges] : health::PlacedRanges(health, cluster.keys.tablespaces())) {
    if (!existing.contains(name) || std::ranges::none_of(ranges, is_harmed)) continue;
    return absl::StrCat("the remaining nodes could not meet the options of tablespace ", name,
                        ". Add a node first, or change the options with ALTER TABLESPACE");
  }
  return "";
}

}  // namespace

absl::StatusOr<ClusterView> AskCluster(const std::string& host,
                                       const rpc::Certificates& certificates) {
  const auto first = rpc::AdminClient(host, kTimeoutMs, certificates).Status();
  if (!first.ok()) return first.status();
  ClusterView view;
  view.nodes.push_back({.node = first->self.node, .address = host, .report = first});
  // In turn, a silent node would put seconds between two reports, and a range that moved meanwhile
  // could be missing from both.
  std::vector<std::future<NodeView>> peers;
  peers.reserve(first->peers.size());
  for (const rpc::PeerReport& peer : first->peers) {
    peers.push_back(
        std::async(std::launch::async, AskNode, peer.address, first->cluster_id, certificates));
  }
  for (std::future<NodeView>& peer : peers) view.nodes.push_back(peer.get());
  std::ranges::sort(view.nodes, {}, &NodeView::node);
  return view;
}

health::ClusterHealth ClusterView::Health() const {
  std::vector<health::NodeFacts> facts;
  facts.reserve(nodes.size());
  for (const NodeView& node : nodes) {
    facts.push_back({.node = node.node, .running = node.report.ok()});
    if (!node.report.ok()) continue;
    facts.back().locality = node.report->locality;
    std::ranges::transform(node.report->ranges, std::back_inserter(facts.back().replicas.emplace()),
                           ReplicaReportOf);
  }
  return health::Assess(facts, RecordsOf(*this));
}

std::vector<std::string> ClusterView::Problems() const {
  std::vector<std::string> out;
  for (const NodeView& node : nodes) {
    const uint32_t number = node.node.value();
    if (node.successor.valid()) {
      out.push_back(absl::StrCat(
          "node ", number, " is lost: node ", node.successor.value(),
          " answers at its address. Remove it with: steno node decommission ", number));
    } else if (!node.report.ok()) {
      out.push_back(absl::StrCat("node ", number, " does not answer"));
    } else if (!node.report->not_serving.empty()) {
      out.push_back(absl::StrCat("node ", number, " does not serve: ", node.report->not_serving));
    }
  }
  std::map<std::string, std::vector<uint64_t>> ranges;
  const health::ClusterHealth health = Health();
  for (const health::RangeHealth& range : health.ranges)
    ranges[ProblemOf(range, nodes.size())].push_back(range.descriptor.id.value());
  ranges.erase("");
  for (const auto& [problem, ids] : ranges)
    out.push_back(absl::StrCat(NameRanges(ids), ": ", problem));
  AddCriticalLocations(health, &out);
  for (const auto& [what, remedy] : health::FindPlacementProblems(health, keys.tablespaces())) {
    out.push_back(absl::StrCat(what, ". ", remedy));
  }
  const bool is_initialized = std::ranges::any_of(nodes, [](const NodeView& node) {
    return node.report.ok() && !node.report->cluster_id.empty();
  });
  if (!is_initialized) return out;
  for (const kv::Span& span : health.uncovered) {
    out.push_back(absl::StrCat("keys ", keys.Describe(span), ": no running node has a replica"));
  }
  return out;
}

std::set<kv::NodeId> ClusterView::Decommissioning() const {
  std::set<kv::NodeId> leaving;
  for (const NodeView& node : nodes) {
    if (!node.report.ok()) continue;
    leaving.insert(node.report->decommissioning.begin(), node.report->decommissioning.end());
  }
  return leaving;
}

size_t ClusterView::ReplicasOn(kv::NodeId node) const {
  return static_cast<size_t>(std::ranges::count_if(Health().ranges, [node](const auto& range) {
    return range.descriptor.FindNode(node) != nullptr;
  }));
}

std::string ClusterView::WhyNotDecommission(std::set<kv::NodeId> leaving) const {
  leaving.merge(Decommissioning());
  const auto staying =
      static_cast<uint32_t>(std::ranges::count_if(nodes, [&](const NodeView& node) {
        return node.report.ok() && !leaving.contains(node.node);
      }));
  const health::ClusterHealth health = Health();
  for (const health::RangeHealth& range : health.ranges) {
    const uint64_t id = range.descriptor.id.value();
    const auto& replicas = range.descriptor.replicas;
    const auto replica = std::ranges::find_if(
        replicas, [&](const auto& one) { return !one.non_voter && leaving.contains(one.node); });
    if (replica != replicas.end()) {
      if (std::string why = WhyRegionsLackNodes(*this, range, leaving); !why.empty()) return why;
    }
    if (replica == replicas.end() || staying >= range.NodesNeeded()) continue;
    // The failure of either of two nodes is an outage, so one alone is no less available.
    const bool is_one_of_two = nodes.size() == 2 && staying == 1 && replicas.size() <= 2 &&
                               range.descriptor.replication_factor == 0 && !range.is_unavailable();
    if (is_one_of_two) continue;
    return absl::StrCat("node ", replica->node.value(), " has a replica of range ", id,
                        ", which needs ", range.NodesNeeded(), " replicas, but only ", staying,
                        " running nodes would remain. Add a node first");
  }
  return WhyTablespaceNeedsNodes(*this, health, leaving);
}

}  // namespace steno::tool
