#include "steno/decommission.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdio>
#include <map>
#include <set>

#include "absl/strings/numbers.h"
#include "base/status_macros.h"
#include "runtime/event.h"
#include "steno/cluster_view.h"
#include "steno/other_port.h"
#include "steno/sql_address.h"

namespace steno::tool {
namespace {

constexpr int64_t kDecommissionTimeoutMs = 15'000;
constexpr int64_t kProgressIntervalMs = 500;
// Polls without progress before the reasons are shown, and without any answer before giving up.
constexpr int kStalledPolls = 30;

int Refuse(const std::string& why) {
  fmt::print(stderr, "steno node decommission: {}\n", why);
  return kExitFailed;
}

bool IsMember(const ClusterView& cluster, kv::NodeId node) {
  return std::ranges::find(cluster.nodes, node, &NodeView::node) != cluster.nodes.end();
}

// A node that has joined no cluster, or has restarted without a quorum, knows few others or none.
absl::Status CheckKnowsMembers(const ClusterView& cluster) {
  const bool has_read_settings = std::ranges::any_of(cluster.nodes, [](const NodeView& node) {
    return node.report.ok() && node.report->has_read_settings;
  });
  if (has_read_settings || !cluster.Health().HasLostCatalog()) return absl::OkStatus();
  return absl::UnavailableError(
      "the cluster's nodes are not known, because the node that was asked reaches no quorum");
}

// An address names every node that has had it.
std::set<kv::NodeId> NodesKnownAs(const ClusterView& cluster, const std::string& name) {
  std::set<kv::NodeId> found;
  for (const NodeView& node : cluster.nodes) {
    const rpc::NodeAddress& at = node.report.ok() ? node.report->self : node.advertised;
    uint32_t id = 0;
    const bool has_id = absl::SimpleAtoi(name, &id) && id == node.node.value();
    if (has_id || name == at.rpc || name == at.sql || name == at.http) {
      found.insert(node.node);
    }
  }
  return found;
}

// Returns the inter-node address of the node that answers at `name`, or "" if none does.
absl::StatusOr<std::string> AskWhoAnswers(const std::string& name, const HostFlags& flags) {
  if (const auto node = ProbeNode(name, flags.certificates())) return node->rpc;
  const HostAndPort address = SplitHost(name);
  if (address.port.empty() || !SpeaksSql(address.host, address.port)) return "";
  shell::ConnectionOptions sql;
  sql.url = shell::kDefaultUrl;
  sql.host = address.host;
  sql.port = address.port;
  sql.certs_dir = flags.certs_dir;
  sql.program = "steno";
  return AskNodeAddress(sql);
}

// A lost node cannot tell whether `name` is another name of its machine. This is no error, because
// a scale-down that is repeated names nodes that have left.
void WarnOfSilentNodes(const ClusterView& cluster, const std::string& name) {
  const std::set<kv::NodeId> leaving = cluster.Decommissioning();
  for (const NodeView& node : cluster.nodes) {
    if (node.report.ok() || leaving.contains(node.node)) continue;
    fmt::print(stderr,
               "steno node decommission: node {0} at {1} does not answer, and is still a member. "
               "If {2} is another name of it: steno node decommission {0}\n",
               node.node.value(), node.address, name);
  }
}

absl::StatusOr<std::set<kv::NodeId>> NodesNamed(const ClusterView& cluster, const std::string& name,
                                                const HostFlags& flags) {
  std::set<kv::NodeId> found = NodesKnownAs(cluster, name);
  // A machine can have other names than the one that its node advertises.
  if (found.empty() && name.find(':') != std::string::npos) {
    ASSIGN_OR_RETURN(const std::string advertised, AskWhoAnswers(name, flags));
    if (!advertised.empty()) found = NodesKnownAs(cluster, advertised);
  }
  const auto unknown = std::ranges::find(cluster.nodes, "", &NodeView::address);
  if (found.empty() && name.find(':') != std::string::npos && unknown != cluster.nodes.end()) {
    return absl::NotFoundError(
        fmt::format("no node is known at {}, but the address of node {} is unknown. If that is the "
                    "node, give its id",
                    name, unknown->node.value()));
  }
  if (!found.empty()) return found;
  RETURN_IF_ERROR(CheckKnowsMembers(cluster));
  fmt::print("node {} is none of the cluster's nodes: nothing to do\n", name);
  if (name.find(':') != std::string::npos) WarnOfSilentNodes(cluster, name);
  return found;
}

// After a disk was replaced, the address names the new node as well as the lost one. A scale-down
// means both, but a person may mean only the lost one.
void WarnOfSuccessors(const ClusterView& cluster, const std::string& name,
                      const std::set<kv::NodeId>& named) {
  for (const NodeView& node : cluster.nodes) {
    if (!named.contains(node.node) || !named.contains(node.successor)) continue;
    fmt::print(stderr,
               "steno node decommission: {} names both the lost node {} and the running node {}. "
               "To keep the running one: steno node decommission --cancel {}\n",
               name, node.node.value(), node.successor.value(), node.successor.value());
  }
}

// Asks a node that stays, since the one at --host may be among those that leave.
absl::StatusOr<ClusterView> AskAgain(const ClusterView& before, const std::set<kv::NodeId>& leaving,
                                     const rpc::Certificates& certificates) {
  absl::StatusOr<ClusterView> view = absl::UnavailableError("no other node is known");
  for (const NodeView& node : before.nodes) {
    if (leaving.contains(node.node) || node.address.empty()) continue;
    view = AskCluster(node.address, certificates);
    if (!view.ok()) continue;
    const absl::Status known = CheckKnowsMembers(*view);
    if (known.ok()) break;
    view = known;
  }
  return view;
}

void ExplainStall(const ClusterView& cluster, const std::set<kv::NodeId>& leaving) {
  std::vector<std::string> reasons = cluster.Problems();
  if (std::string why = cluster.WhyNotDecommission(leaving); !why.empty())
    reasons.push_back(std::move(why));
  for (const std::string& reason : reasons) fmt::print("! {}\n", reason);
}

int WaitUntilRemoved(ClusterView cluster, const std::set<kv::NodeId>& leaving,
                     const rpc::Certificates& certificates) {
  std::map<kv::NodeId, size_t> left;
  for (const kv::NodeId node : leaving) left[node] = SIZE_MAX;
  for (int stalled = 0, unanswered = 0, unlisted = 0; !left.empty();
       Event().WaitMs(kProgressIntervalMs)) {
    absl::StatusOr<ClusterView> view = AskAgain(cluster, leaving, certificates);
    unanswered = view.ok() ? 0 : unanswered + 1;
    if (unanswered == kStalledPolls) return Refuse(std::string(view.status().message()));
    if (!view.ok()) continue;
    cluster = *std::move(view);
    const std::set<kv::NodeId> listed = cluster.Decommissioning();
    ++stalled;
    ++unlisted;
    for (const kv::NodeId node : leaving) {
      if (!left.contains(node)) continue;
      if (listed.contains(node)) unlisted = 0;
      const size_t replicas = cluster.ReplicasOn(node);
      if (!IsMember(cluster, node) && !listed.contains(node) && replicas == 0) {
        fmt::print("node {} is decommissioned\n", node.value());
        left.erase(node);
      } else if (std::exchange(left[node], replicas) != replicas) {
        fmt::print("node {}: {} replicas left\n", node.value(), replicas);
        stalled = 0;
      }
    }
    // Every node reads the records each second.
    if (!left.empty() && unlisted == kStalledPolls / 3) return Refuse("it was cancelled");
    if (stalled == kStalledPolls) ExplainStall(cluster, leaving);
    std::fflush(stdout);
  }
  return 0;
}

}  // namespace

int Decommission(const HostFlags& flags, const DecommissionOptions& options) {
  for (const std::string& name : options.nodes) {
    uint32_t id = 0;
    if (name.find(':') != std::string::npos || (absl::SimpleAtoi(name, &id) && id > 0)) continue;
    Refuse(fmt::format("\"{}\" is neither a node id nor HOST:PORT", name));
    return kExitUsage;
  }
  auto cluster = AskCluster(flags.host, flags.certificates());
  if (!cluster.ok())
    return Refuse(fmt::format("{}: {}", flags.host, std::string(cluster.status().message())));
  std::set<kv::NodeId> nodes;
  for (const std::string& name : options.nodes) {
    auto named = NodesNamed(*cluster, name, flags);
    if (!named.ok()) return Refuse(std::string(named.status().message()));
    if (!options.cancel) WarnOfSuccessors(*cluster, name, *named);
    nodes.merge(*named);
  }
  if (nodes.empty()) return 0;
  if (!options.cancel && !health::TablespacesToName(cluster->Health()).empty()) {
    cluster->keys = KeyNames::Ask(*cluster, flags.certificates());
  }
  if (const std::string why = cluster->WhyNotDecommission(nodes); !why.empty() && !options.cancel) {
    return Refuse(why);
  }
  rpc::AdminClient client(flags.host, kDecommissionTimeoutMs, flags.certificates());
  bool holds_replicas = false;
  for (const kv::NodeId node : nodes) {
    const absl::Status status = client.Decommission(node, options.cancel);
    if (!status.ok()) return Refuse(std::string(status.message()));
    holds_replicas = holds_replicas || cluster->ReplicasOn(node) > 0;
    fmt::print("node {} is {}\n", node.value(), options.cancel ? "active" : "decommissioning");
  }
  if (options.cancel) return 0;
  // Removing an empty node takes only a moment.
  if (options.wait || !holds_replicas)
    return WaitUntilRemoved(*cluster, nodes, flags.certificates());
  fmt::print("The replicas move in the background. Add --wait to follow them.\n");
  return 0;
}

}  // namespace steno::tool
