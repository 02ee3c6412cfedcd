#include "steno/cluster_view.h"

#include <fmt/format.h>

#include <algorithm>
#include <span>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "kv/api/keys.h"
#include "kv/cluster/availability.h"
#include "kv/cluster/placement.h"

namespace steno::tool {
namespace {

constexpr int64_t kTimeoutMs = 5000;

NodeView AskNode(const rpc::NodeAddress& address, const rpc::Certificates& certificates) {
  NodeView view{.node = address.node, .address = address.rpc};
  if (address.rpc.empty()) {
    view.report = absl::UnavailableError("no running node knows its address");
    return view;
  }
  view.report = rpc::AdminClient(address.rpc, kTimeoutMs, certificates).Status();
  if (view.report.ok() && view.report->self.node != address.node) {
    view.successor = view.report->self.node;
    view.report = absl::NotFoundError("another node is there");
  }
  return view;
}

// A release before cluster format 6 reports only the nodes.
range::RangeDescriptor DescriptorOf(const rpc::RangeReport& range) {
  return range::RangeDescriptor::Decode(range.encoded_descriptor)
      .value_or(range::RangeDescriptor());
}

// Range 1 has more replicas only while there are enough nodes.
uint32_t ReplicasNeeded(const rpc::RangeReport& range) {
  return range.range_id == 1 ? cluster::kReplicationFactor : cluster::FactorOf(DescriptorOf(range));
}

std::string ProblemOf(const rpc::RangeReport& range, size_t nodes) {
  const range::RangeDescriptor descriptor = DescriptorOf(range);
  if (range.leader && descriptor.frozen.has_value()) return "";  // for a moment, during a merge
  if (!range.serves) return "no node serves it";
  if (range.voters_current < range.voters_wanted) {
    return absl::StrCat(range.voters_current, " of ", range.voters_wanted,
                        " replicas are up to date");
  }
  if (descriptor.replication_factor == 0 || ReplicasNeeded(range) <= nodes) return "";
  return absl::StrCat("num_replicas is ", descriptor.replication_factor,
                      ", but the cluster has only ", nodes, " nodes; add nodes or lower it");
}

// A follower that has not applied a promotion yet does not ask the new voter for its vote.
bool KnowsAllVoters(const NodeView& node, const rpc::RangeReport& own,
                    const rpc::RangeReport& leader) {
  if (own.leader) return true;
  const range::RangeDescriptor newest = DescriptorOf(leader);
  return newest.FindNode(node.node) == nullptr ||
         cluster::CountVoters(DescriptorOf(own)) >= cluster::CountVoters(newest);
}

std::set<uint64_t> RangesWithUnknownVoters(const std::vector<NodeView>& nodes,
                                           const std::map<uint64_t, rpc::RangeReport>& ranges) {
  std::set<uint64_t> ids;
  for (const NodeView& node : nodes) {
    if (!node.report.ok()) continue;
    for (const rpc::RangeReport& own : node.report->ranges) {
      const auto leader = ranges.find(own.range_id);
      if (leader == ranges.end() || own.encoded_descriptor.empty()) continue;
      if (!KnowsAllVoters(node, own, leader->second)) ids.insert(own.range_id);
    }
  }
  return ids;
}

// The chart's preStop hook looks for lines that begin with "range ".
std::string NameRanges(const std::vector<uint64_t>& ids) {
  constexpr size_t kNamedMax = 5;
  const auto named = std::span(ids).first(std::min(ids.size(), kNamedMax));
  std::string text = absl::StrCat("range ", absl::StrJoin(named, ", "));
  if (ids.size() > kNamedMax) absl::StrAppend(&text, " and ", ids.size() - kNamedMax, " more");
  return text;
}

// Returns the keys of which no running node has a replica.
std::vector<kv::Span> SpansWithoutReplica(const std::vector<NodeView>& nodes) {
  std::vector<kv::Span> spans;
  for (const NodeView& node : nodes) {
    if (!node.report.ok()) continue;
    for (const rpc::RangeReport& range : node.report->ranges) {
      if (range.nodes.empty()) continue;                // it waits for a snapshot
      if (range.encoded_descriptor.empty()) return {};  // release 0.2 reports no keys
      spans.push_back(DescriptorOf(range).span);
    }
  }
  return cluster::UncoveredSpans(std::move(spans));
}

}  // namespace

absl::StatusOr<ClusterView> AskCluster(const std::string& host,
                                       const rpc::Certificates& certificates) {
  const auto first = rpc::AdminClient(host, kTimeoutMs, certificates).Status();
  if (!first.ok()) return first.status();
  ClusterView view;
  view.nodes.push_back({.node = first->self.node, .address = host, .report = first});
  for (const rpc::PeerReport& peer : first->peers)
    view.nodes.push_back(AskNode(peer.address, certificates));
  std::ranges::sort(view.nodes, {}, &NodeView::node);
  return view;
}

std::map<uint64_t, rpc::RangeReport> ClusterView::Ranges() const {
  std::map<uint64_t, rpc::RangeReport> ranges;
  for (const NodeView& node : nodes) {
    if (!node.report.ok()) continue;
    for (const rpc::RangeReport& range : node.report->ranges) {
      rpc::RangeReport& known = ranges[range.range_id];
      if (known.nodes.empty() || range.serves || (range.leader && !known.serves)) known = range;
    }
  }
  // A store keeps the replica of a range that was merged away for a moment.
  std::map<kv::Key, range::RangeDescriptor> served;
  for (const auto& [id, range] : ranges) {
    if (range::RangeDescriptor descriptor = DescriptorOf(range); range.serves) {
      served[descriptor.span.start] = std::move(descriptor);
    }
  }
  std::erase_if(ranges, [&served](const auto& entry) {
    const range::RangeDescriptor descriptor = DescriptorOf(entry.second);
    const auto after = served.upper_bound(descriptor.span.start);
    return after != served.begin() && std::prev(after)->second.Supersedes(descriptor);
  });
  return ranges;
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
  const std::map<uint64_t, rpc::RangeReport> reports = Ranges();
  const std::set<uint64_t> unsettled = RangesWithUnknownVoters(nodes, reports);
  for (const auto& [id, range] : reports) {
    std::string problem = ProblemOf(range, nodes.size());
    if (problem.empty() && unsettled.contains(id)) problem = "a new replica is being added";
    ranges[problem].push_back(id);
  }
  ranges.erase("");
  for (const auto& [problem, ids] : ranges)
    out.push_back(absl::StrCat(NameRanges(ids), ": ", problem));
  const bool is_initialized = std::ranges::any_of(nodes, [](const NodeView& node) {
    return node.report.ok() && !node.report->cluster_id.empty();
  });
  if (!is_initialized) return out;
  for (const kv::Span& span : SpansWithoutReplica(nodes)) {
    out.push_back(absl::StrCat("keys ", keys.Describe(span), ": no running node has a replica"));
  }
  return out;
}

bool ClusterView::HasPlanner() const {
  return std::ranges::any_of(
      nodes, [](const NodeView& node) { return node.report.ok() && node.report->has_planner; });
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
  return static_cast<size_t>(std::ranges::count_if(Ranges(), [node](const auto& entry) {
    return std::ranges::find(entry.second.nodes, node) != entry.second.nodes.end();
  }));
}

std::string ClusterView::WhyNotDecommission(std::set<kv::NodeId> leaving) const {
  leaving.merge(Decommissioning());
  const auto staying =
      static_cast<uint32_t>(std::ranges::count_if(nodes, [&](const NodeView& node) {
        return node.report.ok() && !leaving.contains(node.node);
      }));
  const bool has_planner = HasPlanner();
  for (const auto& [id, range] : Ranges()) {
    if (!range.serves && !has_planner) {
      return absl::StrCat("no node serves range ", id, ", so its replicas are not known");
    }
    const auto node =
        std::ranges::find_if(range.nodes, [&](kv::NodeId n) { return leaving.contains(n); });
    if (node == range.nodes.end() || (has_planner && staying >= ReplicasNeeded(range))) continue;
    const std::string holds = absl::StrCat("node ", node->value(), " has a replica of range ", id);
    if (!has_planner) {
      return holds +
             ". Until steno cluster finalize, replicas move only off a node that has been "
             "unreachable for --replace-after, and only if there is a spare node";
    }
    return absl::StrCat(holds, ", which needs ", ReplicasNeeded(range), " replicas, but only ",
                        staying, " running nodes would remain. Add a node first");
  }
  return "";
}

}  // namespace steno::tool
