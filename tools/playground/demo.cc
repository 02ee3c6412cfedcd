#include "playground/demo.h"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <cstdio>
#include <optional>

#include "absl/strings/numbers.h"
#include "base/status_macros.h"
#include "playground/bank.h"
#include "playground/geography.h"
#include "playground/local_cluster.h"
#include "playground/regional_sample.h"
#include "playground/status_line.h"
#include "shell/session.h"
#include "shell/shell.h"

namespace steno::playground {
namespace {

constexpr char kDemoHelp[] = R"(
The demo cluster
  \demo load on|off             start or stop transfers between accounts
  \demo kill NODE               kill a node with SIGKILL
  \demo restart NODE            start it again
  \demo partition NODE          cut it off from the other nodes
  \demo heal                    reconnect all nodes
  \demo add                     add a node
  \demo status                  list the nodes, and show the bank's total
)";
constexpr char kRegionsHelp[] = R"(
Its regions: us-east, us-central and eu-west
  \demo latency                 time reads and writes from each region
  \demo connect REGION          move this shell there
  \demo kill|restart REGION     do that to all of its nodes
  \demo delay on|off            round trips of 30, 70 and 100 ms, or none
)";

std::string DescribeNodes(const std::vector<DemoNode>& nodes) {
  std::string out;
  for (const DemoNode& node : nodes) {
    if (node.id == 0) continue;
    out += fmt::format("node {}: {}  http://127.0.0.1:{}/{}{}{}\n", node.id, node.SqlUrl(),
                       node.http_port, node.region.empty() ? "" : "  ", node.region,
                       node.process == 0 ? "  (killed)"
                       : node.isolated   ? "  (partitioned)"
                                         : "");
  }
  return out;
}

class Demo {
 public:
  Demo(const DemoOptions& options, const std::string& directory)
      : options_(options), cluster_(directory, options.commands.empty(), options.nodes) {}

  absl::Status Start() {
    cluster_.set_defaults(options_.defaults);
    if (options_.regions) {
      RETURN_IF_ERROR(StartRegions());
    } else {
      for (int i = 0; i < options_.nodes; ++i) RETURN_IF_ERROR(cluster_.Add().status());
      RETURN_IF_ERROR(cluster_.WaitUntilReplicated());
    }
    if (options_.sample) RETURN_IF_ERROR(bank_.Open(/*split=*/!options_.regions));
    // Last, because replicas move much faster without them.
    cluster_.SetDelayed(options_.regions);
    bank_.SetLoad(options_.load);
    return absl::OkStatus();
  }

  int RunShell() {
    shell::ShellOptions shell;
    shell.connection.url = cluster_.nodes()[0].SqlUrl();
    shell.version = options_.version;
    shell.extra_command = {"demo", help_, [this](const auto& command, auto* session) {
                             return Run(command, session);
                           }};
    for (const std::string& text : options_.commands)
      shell.inputs.push_back({shell::ShellInput::Kind::kCommand, text});
    const bool interactive = options_.commands.empty() && isatty(STDIN_FILENO) != 0;
    if (options_.commands.empty()) fmt::print("{}", DescribeNodes(cluster_.nodes()));
    if (interactive) {
      fmt::print("\nThe web console is at http://127.0.0.1:{}/ (log in as root).\n{}{}\n",
                 cluster_.nodes().back().http_port,
                 options_.sample
                     ? "The tables customers, accounts and transfers hold a small bank.\n"
                     : "",
                 help_);
    }
    std::fflush(stdout);
    std::optional<StatusLine> line;
    if (interactive && options_.sample && StatusLine::IsPossible()) {
      line.emplace([this] { return bank_.Summary(); });
      shell.print.emplace_back("pager", "off");  // it would reset the scrolling region
    }
    return shell::RunShell(shell);
  }

  // So that the bank's clients need not wait for a cluster without a quorum.
  void KillAll() {
    for (const DemoNode& node : cluster_.nodes()) cluster_.Kill({node.id}).IgnoreError();
  }

 private:
  absl::Status StartRegions() {
    const auto say = [](std::string_view text) {
      if (isatty(STDERR_FILENO) != 0) fmt::print(stderr, "{} ...\n", text);
    };
    say("Starting the nodes");
    cluster_.UseRegions();
    RETURN_IF_ERROR(cluster_.Add().status());
    RETURN_IF_ERROR(cluster_.AddTogether(options_.nodes - 1));
    RETURN_IF_ERROR(cluster_.WaitUntilReplicated());
    if (!options_.sample) return absl::OkStatus();
    say("Placing the tablespaces");
    return CreateRegionalSample(cluster_);
  }

  static absl::Status Connect(const DemoNode& node, shell::ShellSession* session) {
    const std::string error = session->connection().Reopen({.port = std::to_string(node.sql_port)});
    if (!error.empty()) return absl::UnavailableError(error);
    session->Remark(fmt::format("This shell is now connected to node {}{}{}.", node.id,
                                node.region.empty() ? "" : " in ", node.region));
    return absl::OkStatus();
  }

  // These return what to tell the user.
  absl::StatusOr<std::string> ApplyToRegion(const std::string& verb, const std::string& region,
                                            shell::ShellSession* session) {
    std::vector<DemoNode> nodes = cluster_.nodes();
    std::erase_if(nodes,
                  [&](const DemoNode& node) { return node.id == 0 || node.region != region; });
    std::vector<uint32_t> ids;
    ids.reserve(nodes.size());
    for (const DemoNode& node : nodes) ids.push_back(node.id);
    if (verb == "kill") {
      RETURN_IF_ERROR(cluster_.Kill(ids));
      return fmt::format("Region {} is dead.\n", region);
    }
    if (verb == "restart") {
      RETURN_IF_ERROR(cluster_.Restart(ids));
      return fmt::format("Region {} is running.\n", region);
    }
    if (verb != "connect") return UnknownCommand();
    const auto usable = std::ranges::find_if(nodes, &DemoNode::usable);
    if (usable == nodes.end()) return absl::UnavailableError("no node is up in " + region);
    RETURN_IF_ERROR(Connect(*usable, session));
    return "";
  }

  absl::StatusOr<std::string> ApplyWithRegions(const shell::BackslashCommand& command,
                                               shell::ShellSession* session) {
    const std::string verb = command.Argument(0);
    const std::string object = command.Argument(1);
    if (std::ranges::count(kRegions, object) > 0 && command.arguments.size() == 2)
      return ApplyToRegion(verb, object, session);
    uint32_t id = 0;
    const bool takes_node = verb == "kill" || verb == "restart";
    if (!object.empty() && command.arguments.size() == 2 &&
        (verb == "connect" || (takes_node && !absl::SimpleAtoi(object, &id)))) {
      return absl::NotFoundError(fmt::format("there is no region {}; the regions are {}", object,
                                             fmt::join(kRegions, ", ")));
    }
    if (verb == "delay" && (object == "on" || object == "off")) {
      cluster_.SetDelayed(object == "on");
      return fmt::format("The delays are {}.\n", object);
    }
    if (verb != "latency" || !object.empty()) return Apply(command);
    if (!options_.sample) return absl::FailedPreconditionError("latency needs the sample's tables");
    return MeasureLatencies(cluster_);
  }

  absl::StatusOr<std::string> Apply(const shell::BackslashCommand& command) {
    const std::string verb = command.Argument(0);
    const std::string object = command.Argument(1);
    uint32_t id = 0;
    const bool has_node = absl::SimpleAtoi(object, &id) && id != 0 && command.arguments.size() == 2;
    if (verb == "kill" && has_node) {
      RETURN_IF_ERROR(cluster_.Kill({id}));
      return fmt::format("Node {} is dead.\n", id);
    }
    if (verb == "restart" && has_node) {
      RETURN_IF_ERROR(cluster_.Restart({id}));
      return fmt::format("Node {} is running.\n", id);
    }
    if (verb == "partition" && has_node) {
      RETURN_IF_ERROR(cluster_.SetIsolated(id, true));
      return fmt::format("Node {} is cut off from the others.\n", id);
    }
    if (verb == "load" && (object == "on" || object == "off")) {
      if (!options_.sample)
        return absl::FailedPreconditionError("the load needs steno demo --sample");
      bank_.SetLoad(object == "on");
      return fmt::format("The load is {}.\n", object);
    }
    if (verb == "heal" && object.empty()) {
      for (const DemoNode& node : cluster_.nodes())
        RETURN_IF_ERROR(cluster_.SetIsolated(node.id, false));
      return "All nodes are connected.\n";
    }
    if (verb == "add" && object.empty()) {
      ASSIGN_OR_RETURN(const DemoNode node, cluster_.Add());
      return DescribeNodes({node});
    }
    if (verb == "status" && object.empty()) {
      return DescribeNodes(cluster_.nodes()) + (options_.sample ? bank_.Summary() + "\n" : "");
    }
    return UnknownCommand();
  }

  absl::Status UnknownCommand() const {
    return absl::InvalidArgumentError("unknown command\n" + help_);
  }

  bool Run(const shell::BackslashCommand& command, shell::ShellSession* session) {
    const std::vector<DemoNode> before = cluster_.nodes();
    const absl::StatusOr<std::string> said =
        options_.regions ? ApplyWithRegions(command, session) : Apply(command);
    if (!said.ok()) return session->Fail("\\demo: " + std::string(said.status().message()));
    session->output().Write(*said);
    // The shell moves if its own node is gone, or is a new process.
    const std::vector<DemoNode> nodes = cluster_.nodes();
    const std::string port = PQport(session->connection().raw());
    for (size_t i = 0; i < before.size(); ++i) {
      if (std::to_string(nodes[i].sql_port) != port) continue;
      if (nodes[i].usable() && nodes[i].process == before[i].process) return true;
      const auto other = std::ranges::find_if(nodes, &DemoNode::usable);
      if (other == nodes.end()) return true;
      const absl::Status moved = Connect(*other, session);
      if (!moved.ok()) return session->Fail(std::string(moved.message()));
    }
    return true;
  }

  const DemoOptions& options_;
  const std::string help_ = std::string(kDemoHelp) + (options_.regions ? kRegionsHelp : "");
  LocalCluster cluster_;
  Bank bank_{&cluster_};
};

}  // namespace

int RunDemo(const DemoOptions& options) {
  const ScratchDirectory directory;
  std::signal(SIGPIPE, SIG_IGN);
  if (directory.path().empty()) {
    fmt::print(stderr, "steno demo: cannot create a temporary directory\n");
    return 1;
  }
  Demo demo(options, directory.path());
  const absl::Status started = demo.Start();
  if (!started.ok()) fmt::print(stderr, "steno demo: {}\n", std::string(started.message()));
  const int exit_code = started.ok() ? demo.RunShell() : 1;
  demo.KillAll();
  return exit_code;
}

}  // namespace steno::playground
