// A node has one port for SQL and one for other nodes and administration. Every command takes the
// address of either, and asks the node for the one that it needs.
#pragma once

#include <optional>
#include <string>

#include "absl/status/statusor.h"
#include "net/rpc/rpc.h"
#include "shell/connection.h"

namespace steno::tool {

// Whether a server of PostgreSQL's protocol answers there. It does not log in.
bool SpeaksSql(const std::string& host, const std::string& port);

// Returns nullopt unless the administration port of a node answers at `address` within a moment.
std::optional<rpc::NodeAddress> ProbeNode(const std::string& address,
                                          const rpc::Certificates& certificates);

// Logs in, and returns the inter-node address of the node.
absl::StatusOr<std::string> AskNodeAddress(const shell::ConnectionOptions& options);

}  // namespace steno::tool
