#include "steno/other_port.h"

#include <fmt/format.h>

#include "absl/strings/ascii.h"
#include "sql/activity/process_id.h"

namespace steno::tool {

bool SpeaksSql(const std::string& host, const std::string& port) {
  const char* const keywords[] = {"host", "port", "user", "connect_timeout", nullptr};
  const char* const values[] = {host.c_str(), port.c_str(), "root", "2", nullptr};
  const PGPing answer = PQpingParams(keywords, values, /*expand_dbname=*/0);
  return answer == PQPING_OK || answer == PQPING_REJECT;
}

std::optional<rpc::NodeAddress> ProbeNode(const std::string& address,
                                          const rpc::Certificates& certificates) {
  constexpr int64_t kProbeMsMax = 2000;
  const auto report = rpc::AdminClient(address, kProbeMsMax, certificates).Status();
  return report.ok() ? std::optional(report->self) : std::nullopt;
}

absl::StatusOr<std::string> AskNodeAddress(const shell::ConnectionOptions& options) {
  const std::string query = fmt::format(
      "SELECT inter_node_address FROM steno.nodes WHERE node & {} = pg_backend_pid() >> {} "
      "ORDER BY node DESC",
      sql::kNodeMask, sql::kSessionBits);
  shell::Connection connection;
  shell::Table nodes;
  std::string error = connection.Open(options);
  if (error.empty() && connection.Select(query, &nodes, &error)) {
    if (!nodes.rows.empty() && nodes.rows[0][0].has_value()) return *nodes.rows[0][0];
    error = "the node is not listed in steno.nodes";
  }
  absl::StripTrailingAsciiWhitespace(&error);
  return absl::UnavailableError(error);
}

}  // namespace steno::tool
