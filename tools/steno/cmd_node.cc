// steno node: lists the nodes of a cluster, reports their state, and decommissions them.
#include <algorithm>
#include <cstdio>
#include <functional>
#include <memory>
#include <set>
#include <span>
#include <vector>

#include "absl/strings/str_cat.h"
#include "net/rpc/rpc.h"
#include "net/tcp/address.h"
#include "steno/cluster_view.h"
#include "steno/command.h"
#include "steno/decommission.h"

namespace steno::tool {
namespace {

constexpr int64_t kNodeTimeoutMs = 5000;
// A cluster with no more replicas than this has them listed without --ranges.
constexpr size_t kListedReplicasMax = 32;

void PrintRow(const std::vector<std::string>& cells) {
  static constexpr int kWidths[] = {4, 22, 22, 22, 8, 14, 10, 10, 40};
  for (size_t i = 0; i < cells.size(); ++i) std::printf("%-*s ", kWidths[i], cells[i].c_str());
  std::printf("\n");
}

int Fail(const HostFlags& flags, const absl::Status& status) {
  std::fprintf(stderr, "steno: %s: %s\n", flags.host.c_str(),
               std::string(status.message()).c_str());
  return kExitFailed;
}

int List(const HostFlags& flags) {
  const auto report = rpc::AdminClient(flags.host, kNodeTimeoutMs, flags.certificates()).Status();
  if (!report.ok()) return Fail(flags, report.status());
  if (report->cluster_id.empty()) {
    std::printf("%s: %s\n", flags.host.c_str(), report->not_serving.c_str());
    return 0;
  }
  PrintRow({"id", "address", "sql", "http", "alive", "clock offset"});
  std::vector<rpc::PeerReport> nodes = report->peers;
  nodes.push_back({.address = report->self, .alive = true, .clock_offset_us = 0});
  std::ranges::sort(nodes, {}, [](const rpc::PeerReport& node) { return node.address.node; });
  for (const rpc::PeerReport& node : nodes) {
    PrintRow({absl::StrCat(node.address.node.value()), node.address.rpc, node.address.sql,
              node.address.http, node.alive ? "yes" : "no",
              absl::StrCat(node.clock_offset_us, " us")});
  }
  return 0;
}

void PrintSummary(const rpc::StatusReport& report, bool is_leaving) {
  const auto leases = std::ranges::count_if(report.ranges, &rpc::RangeReport::serves);
  // Scripts expect the state at the end of the line.
  const std::string line =
      absl::StrCat("node ", report.self.node.value(), "  version ", report.version, "  sessions ",
                   report.sessions, "  replicas ", report.ranges.size(), "  leases ", leases,
                   report.locality.empty() ? "" : "  " + report.locality,
                   is_leaving ? "  decommissioning  " : "  ",
                   report.not_serving.empty() ? "serving" : "NOT SERVING: " + report.not_serving);
  std::puts(line.c_str());
}

const char* RoleOfReplica(const rpc::RangeReport& range, kv::NodeId node) {
  if (range.serves) return "leaseholder";
  if (range.leader) return "leader";
  const auto descriptor = range::RangeDescriptor::Decode(range.encoded_descriptor);
  const auto* const own = descriptor.has_value() ? descriptor->FindNode(node) : nullptr;
  return own != nullptr && own->non_voter ? "non-voter" : "follower";
}

void PrintReplicas(const rpc::StatusReport& report, const KeyNames& keys, size_t max) {
  for (const rpc::RangeReport& range :
       std::span(report.ranges).first(std::min(max, report.ranges.size()))) {
    std::printf(
        "  range %llu  %s  term %llu  commit %llu  applied %llu  log %llu KiB  leader n%u\n",
        static_cast<unsigned long long>(range.range_id), RoleOfReplica(range, report.self.node),
        static_cast<unsigned long long>(range.term), static_cast<unsigned long long>(range.commit),
        static_cast<unsigned long long>(range.applied),
        static_cast<unsigned long long>(range.log_bytes >> 10), range.leader_node.value());
    std::printf("    %s\n", keys.Describe(range).c_str());
    if (range.serves) {
      std::printf("    %u of %u replicas are up to date\n", range.voters_current,
                  range.voters_wanted);
    }
  }
}

// Nothing is wrong with that, but for who does not know it.
void WarnOfOpenPorts(const ClusterView& cluster) {
  std::string open;
  for (const NodeView& node : cluster.nodes) {
    const auto address = tcp::ParseHostPort(node.address);
    if (!address.ok() || tcp::IsLoopback(address->host)) continue;
    absl::StrAppend(&open, open.empty() ? "" : ", ", node.address);
  }
  if (open.empty()) return;
  std::printf(
      "The nodes run with --insecure: whoever reaches them can read and change all data (%s)\n",
      open.c_str());
}

// These leave the exit code alone, because scripts wait for it before they restart such a node.
void PrintNodeWarnings(const ClusterView& cluster) {
  for (const NodeView& node : cluster.nodes) {
    if (!node.report.ok()) continue;
    for (const std::string& warning : node.report->warnings) {
      std::printf("Warning: node %u %s\n", node.node.value(), warning.c_str());
    }
  }
}

int Status(const HostFlags& flags, bool lists_ranges) {
  auto cluster = AskCluster(flags.host, flags.certificates());
  if (!cluster.ok()) return Fail(flags, cluster.status());
  cluster->keys = KeyNames::Ask(*cluster, flags.certificates());
  size_t replicas = 0;
  for (const NodeView& node : cluster->nodes)
    replicas += node.report.ok() ? node.report->ranges.size() : 0;
  const std::vector<std::string> problems = cluster->Problems();
  // If there is a problem, the chart's preStop hook looks for a replica of its own node.
  size_t listed = problems.empty() ? 0 : 1;
  if (lists_ranges || replicas <= kListedReplicasMax) listed = SIZE_MAX;
  const std::set<kv::NodeId> leaving = cluster->Decommissioning();
  for (const NodeView& node : cluster->nodes) {
    if (node.report.ok()) {
      PrintSummary(*node.report, leaving.contains(node.node));
      PrintReplicas(*node.report, cluster->keys, listed);
    } else if (!node.successor.valid()) {
      std::printf("node %u  NO ANSWER at %s: %s\n", node.node.value(), node.address.c_str(),
                  std::string(node.report.status().message()).c_str());
    }
  }
  if (flags.insecure) WarnOfOpenPorts(*cluster);
  PrintNodeWarnings(*cluster);
  for (const std::string& problem : problems) std::printf("! %s\n", problem.c_str());
  return problems.empty() ? 0 : kExitFailed;
}

}  // namespace

void AddNodeCommand(CLI::App& app, int* exit_code) {
  CLI::App* node = app.add_subcommand("node", "List, inspect and decommission nodes");
  node->require_subcommand(1);
  const auto add = [node, exit_code](const std::string& name, const std::string& help,
                                     std::function<int(const HostFlags&)> run) {
    CLI::App* command = node->add_subcommand(name, help);
    auto flags = std::make_shared<HostFlags>();
    flags->AddTo(command);
    command->callback([flags, exit_code, run = std::move(run)] {
      *exit_code = flags->Resolve();
      if (*exit_code == 0) *exit_code = run(*flags);
    });
    return command;
  };
  add("ls", "List the nodes with their addresses, liveness and clock offsets",
      [](const HostFlags& flags) { return List(flags); });
  auto lists_ranges = std::make_shared<bool>(false);
  add("status", "Show each node's state and any problems; exits with 1 if there is a problem",
      [lists_ranges](const HostFlags& flags) { return Status(flags, *lists_ranges); })
      ->add_flag("--ranges", *lists_ranges, "List every replica, also in a cluster that has many");
  auto options = std::make_shared<DecommissionOptions>();
  CLI::App* decommission =
      add("decommission",
          "Move all replicas off nodes, running or lost, and remove them from the cluster",
          [options](const HostFlags& flags) { return Decommission(flags, *options); });
  decommission
      ->add_option("node", options->nodes, "Node ids or addresses, as listed by steno node ls")
      ->required();
  CLI::Option* wait =
      decommission->add_flag("--wait", options->wait, "Show progress until the nodes are removed");
  decommission->add_flag("--cancel", options->cancel, "Stop decommissioning the nodes")
      ->excludes(wait);
}

}  // namespace steno::tool
