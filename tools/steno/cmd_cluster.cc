// steno cluster: what is decided once for all nodes.
#include <fmt/format.h>

#include <cstdio>
#include <memory>
#include <string>

#include "kv/api/cluster_settings.h"
#include "shell/connection.h"
#include "steno/cluster_view.h"
#include "steno/command.h"
#include "steno/sql_address.h"

namespace steno::tool {
namespace {

int Fail(const std::string& why) {
  std::fputs(fmt::format("steno cluster finalize: {}\n", why).c_str(), stderr);
  return kExitFailed;
}

// Why a node may not be able to read what others would begin to write. Empty: all can.
std::string WhyNotFinalize(const ClusterView& cluster) {
  for (const NodeView& node : cluster.nodes) {
    if (!node.report.ok()) {
      return fmt::format("node {} at {} does not answer: start it, or see steno node decommission",
                         node.node.value(), node.address);
    }
    if (node.report->newest_format >= kv::kFormat.highest) continue;
    return fmt::format("node {} at {} still runs release {}: upgrade all nodes first",
                       node.node.value(), node.address, node.report->version);
  }
  return "";
}

int Finalize(const HostFlags& flags) {
  const auto cluster = AskCluster(flags.host, flags.certificates());
  if (!cluster.ok()) return Fail(std::string(cluster.status().message()));
  if (const std::string why = WhyNotFinalize(*cluster); !why.empty()) return Fail(why);
  const auto options = SqlOf(flags, "steno cluster finalize");
  if (!options.ok()) return Fail(std::string(options.status().message()));
  shell::Connection connection;
  std::string error = connection.Open(*options);
  if (!error.empty()) return Fail(error);
  const std::string format = std::to_string(kv::kFormat.highest);
  connection.Run(fmt::format("ALTER SYSTEM SET {} = {}", kv::kFormat.name, format),
                 [&](const shell::Result& result) {
                   if (PQresultStatus(result.get()) == PGRES_FATAL_ERROR) {
                     error = PQresultErrorMessage(result.get());
                   }
                 });
  if (!error.empty()) return Fail(error);
  std::puts(fmt::format("the cluster writes format {} from now on; earlier releases cannot open "
                        "its stores any more",
                        format)
                .c_str());
  return 0;
}

}  // namespace

void AddClusterCommand(CLI::App& app, int* exit_code) {
  CLI::App* cluster = app.add_subcommand("cluster", "Cluster-wide operations");
  cluster->require_subcommand(1);
  auto flags = std::make_shared<HostFlags>();
  CLI::App* finalize =
      cluster->add_subcommand("finalize",
                              "Finalize an upgrade: enable the new release's storage format. The "
                              "cluster cannot be downgraded afterwards");
  flags->AddTo(finalize);
  finalize->callback([flags, exit_code] {
    *exit_code = flags->Resolve();
    if (*exit_code == 0) *exit_code = Finalize(*flags);
  });
}

}  // namespace steno::tool
