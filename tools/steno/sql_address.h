// The flags of commands that talk SQL to a node.
#pragma once

#include <string>

#include "absl/status/statusor.h"
#include "shell/connection.h"
#include "steno/command.h"

namespace steno::tool {

struct HostAndPort {
  std::string host;  // without brackets
  std::string port;  // empty if the text has none
};
// Splits HOST:PORT and [IPV6]:PORT. Any other text is a host, as libpq takes it.
HostAndPort SplitHost(const std::string& text);
// A validator for --url.
std::string CheckUrl(const std::string& url);

// --url, and --host, --port, --user and --database, which replace its parts. `connection` outlives
// the command.
void AddSqlAddress(CLI::App* command, shell::ConnectionOptions* connection);

// root's connection for SQL: by the name that the user gave, or by the one that the node
// advertises, whichever works.
absl::StatusOr<shell::ConnectionOptions> SqlOf(const HostFlags& host, const std::string& program);

}  // namespace steno::tool
