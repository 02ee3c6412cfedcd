#include "steno/cluster_view.h"

#include <algorithm>

#include "absl/strings/str_cat.h"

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
      if (known.nodes.empty() || range.serves) known = range;
    }
  }
  return ranges;
}

std::vector<std::string> ClusterView::Problems() const {
  std::vector<std::string> out;
  for (const NodeView& node : nodes) {
    const uint32_t number = node.node.value();
    if (node.successor.valid()) {
      out.push_back(absl::StrCat("node ", number, " is lost: node ", node.successor.value(),
                                 " answers at its address. Once it has no replica any more: steno "
                                 "node decommission ",
                                 number));
    } else if (!node.report.ok()) {
      out.push_back(absl::StrCat("node ", number, " does not answer"));
    } else if (!node.report->not_serving.empty()) {
      out.push_back(absl::StrCat("node ", number, " does not serve: ", node.report->not_serving));
    }
  }
  for (const auto& [id, range] : Ranges()) {
    if (!range.serves) {
      out.push_back(absl::StrCat("range ", id, ": no node serves it"));
    } else if (range.voters_current < range.voters_wanted) {
      out.push_back(absl::StrCat("range ", id, ": ", range.voters_current, " of ",
                                 range.voters_wanted, " replicas are up to date"));
    }
  }
  return out;
}

std::string ClusterView::WhyNotDecommission(kv::NodeId node) const {
  for (const auto& [id, range] : Ranges()) {
    if (!range.serves) {
      return absl::StrCat("no node serves range ", id, ", so nobody can tell whether node ",
                          node.value(), " has a replica of it");
    }
    if (std::ranges::find(range.nodes, node) == range.nodes.end()) continue;
    return absl::StrCat(
        "node ", node.value(), " has a replica of range ", id,
        ". Another node takes its place after --replace-after of silence; where there is none to "
        "spare, start one with --join");
  }
  return "";
}

}  // namespace steno::tool
