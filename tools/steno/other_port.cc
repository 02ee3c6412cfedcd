#include "steno/other_port.h"

#include <fmt/format.h>

#include "absl/strings/ascii.h"
#include "sql/activity/process_id.h"

namespace steno::tool {
namespace {

bool SelectOwnNode(shell::Connection* connection, shell::Table* nodes, std::string* error) {
  const auto query = [](std::string_view schema) {
    return fmt::format(
        "SELECT inter_node_address FROM {}.nodes WHERE node & {} = pg_backend_pid() >> {} "
        "ORDER BY node DESC",
        schema, sql::kNodeMask, sql::kSessionBits);
  };
  if (connection->Select(query("pg_steno"), nodes, error)) return true;
  // Release 0.4 has no pg_steno, and there a user's relation steno.nodes hides the built-in one.
  shell::Table hiding;
  if (!connection->Select("BEGIN ISOLATION LEVEL SERIALIZABLE READ ONLY; "
                          "SELECT 1 FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace "
                          "WHERE nspname = 'steno' AND relname = 'nodes'",
                          &hiding, error)) {
    return false;
  }
  if (hiding.rows.empty()) return connection->Select(query("steno") + "; COMMIT", nodes, error);
  *error = "a user's relation steno.nodes hides the built-in one in this database";
  return false;
}

}  // namespace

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
  shell::Connection connection;
  shell::Table nodes;
  std::string error = connection.Open(options);
  if (error.empty() && SelectOwnNode(&connection, &nodes, &error)) {
    if (!nodes.rows.empty() && nodes.rows[0][0].has_value()) return *nodes.rows[0][0];
    error = "the node is not listed in steno.nodes";
  }
  absl::StripTrailingAsciiWhitespace(&error);
  return absl::UnavailableError(error);
}

}  // namespace steno::tool
