// steno node: what the nodes of a cluster say of themselves, and forgetting those that are lost.
#include <algorithm>
#include <cstdio>
#include <functional>
#include <memory>
#include <vector>

#include "absl/strings/str_cat.h"
#include "net/rpc/rpc.h"
#include "net/tcp/address.h"
#include "steno/cluster_view.h"
#include "steno/command.h"

namespace steno::tool {
namespace {

constexpr int64_t kNodeTimeoutMs = 5000;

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

void PrintStatus(const rpc::StatusReport& report) {
  const bool serving = report.not_serving.empty();
  std::printf("node %u  version %s  sessions %lld  %s\n", report.self.node.value(),
              report.version.c_str(), static_cast<long long>(report.sessions),
              serving ? "serving" : absl::StrCat("NOT SERVING: ", report.not_serving).c_str());
  for (const rpc::RangeReport& range : report.ranges) {
    std::printf(
        "  range %llu  %s  term %llu  commit %llu  applied %llu  log %llu KiB  leader n%u\n",
        static_cast<unsigned long long>(range.range_id),
        range.serves ? "leaseholder" : (range.leader ? "leader" : "follower"),
        static_cast<unsigned long long>(range.term), static_cast<unsigned long long>(range.commit),
        static_cast<unsigned long long>(range.applied),
        static_cast<unsigned long long>(range.log_bytes >> 10), range.leader_node.value());
    std::printf("    %s\n", range.descriptor.c_str());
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

int Status(const HostFlags& flags) {
  const auto cluster = AskCluster(flags.host, flags.certificates());
  if (!cluster.ok()) return Fail(flags, cluster.status());
  for (const NodeView& node : cluster->nodes) {
    if (node.report.ok()) {
      PrintStatus(*node.report);
    } else if (!node.successor.valid()) {
      std::printf("node %u  NO ANSWER at %s: %s\n", node.node.value(), node.address.c_str(),
                  std::string(node.report.status().message()).c_str());
    }
  }
  if (flags.insecure) WarnOfOpenPorts(*cluster);
  const std::vector<std::string> problems = cluster->Problems();
  for (const std::string& problem : problems) std::printf("! %s\n", problem.c_str());
  return problems.empty() ? 0 : kExitFailed;
}

int Decommission(const HostFlags& flags, const std::vector<uint32_t>& numbers) {
  const auto cluster = AskCluster(flags.host, flags.certificates());
  if (!cluster.ok()) return Fail(flags, cluster.status());
  for (const uint32_t number : numbers) {
    const kv::NodeId node(number);
    const auto known = std::ranges::find(cluster->nodes, node, &NodeView::node);
    if (known == cluster->nodes.end()) {
      std::printf("node %u is none of the cluster's nodes: nothing to do\n", number);
      continue;
    }
    // A living node is refused by the one that is asked.
    if (const std::string why = cluster->WhyNotDecommission(node);
        !known->report.ok() && !why.empty()) {
      return Fail(flags, absl::FailedPreconditionError(why));
    }
    const absl::Status status =
        rpc::AdminClient(flags.host, kNodeTimeoutMs, flags.certificates()).Decommission(node);
    if (!status.ok()) return Fail(flags, status);
    std::printf("node %u is decommissioned\n", number);
  }
  return 0;
}

}  // namespace

void AddNodeCommand(CLI::App& app, int* exit_code) {
  CLI::App* node = app.add_subcommand("node", "List, inspect and decommission nodes");
  node->require_subcommand(1);
  // CLI11 applies environment variables to the subcommands that were not given too, so each
  // subcommand needs flags of its own.
  const auto add = [node, exit_code](const std::string& name, const std::string& help,
                                     std::function<int(const HostFlags&)> run) {
    CLI::App* command = node->add_subcommand(name, help);
    auto flags = std::make_shared<HostFlags>();
    flags->AddTo(command);
    command->callback([flags, exit_code, run = std::move(run)] {
      *exit_code = flags->Check();
      if (*exit_code == 0) *exit_code = run(*flags);
    });
    return command;
  };
  add("ls", "List the nodes with their addresses, liveness and clock offsets",
      [](const HostFlags& flags) { return List(flags); });
  add("status", "Show each node's replicas and any problems; exits with 1 if there is a problem",
      [](const HostFlags& flags) { return Status(flags); });
  auto numbers = std::make_shared<std::vector<uint32_t>>();
  add("decommission", "Remove permanently lost nodes that no longer hold replicas",
      [numbers](const HostFlags& flags) { return Decommission(flags, *numbers); })
      ->add_option("node", *numbers, "Node ids, as listed by steno node ls")
      ->required()
      ->check(CLI::PositiveNumber);
}

}  // namespace steno::tool
