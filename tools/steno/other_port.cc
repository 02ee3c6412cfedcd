#include "steno/other_port.h"

#include <fmt/format.h>
#include <netdb.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include "absl/cleanup/cleanup.h"
#include "absl/strings/ascii.h"
#include "net/pgwire/protocol.h"
#include "sql/activity/process_id.h"

namespace steno::tool {
namespace {

bool SelectOwnNode(shell::Connection* connection, shell::Table* nodes, std::string* error) {
  return connection->Select(
      fmt::format("SELECT inter_node_address FROM pg_steno.nodes "
                  "WHERE node & {} = pg_backend_pid() >> {} ORDER BY node DESC",
                  sql::kNodeMask, sql::kSessionBits),
      nodes, error);
}

// Asks for GSS encryption, which a node declines with one byte. PQping would go on to name a role,
// and login rules would record that as a refused login.
bool DeclinesGssEncryption(const addrinfo& address) {
  const int fd = ::socket(address.ai_family, SOCK_STREAM | SOCK_CLOEXEC, 0);
  if (fd < 0) return false;
  const absl::Cleanup closes = [fd] { ::close(fd); };
  const timeval limit{.tv_sec = 2, .tv_usec = 0};  // SO_SNDTIMEO also limits connect()
  const uint32_t request[] = {htonl(2 * sizeof(uint32_t)), htonl(pgwire::kGssEncRequestCode)};
  char answer = 0;
  return ::setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &limit, sizeof limit) == 0 &&
         ::setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &limit, sizeof limit) == 0 &&
         ::connect(fd, address.ai_addr, address.ai_addrlen) == 0 &&
         ::send(fd, request, sizeof request, MSG_NOSIGNAL) == ssize_t{sizeof request} &&
         ::recv(fd, &answer, 1, 0) == 1 && answer == 'N';
}

}  // namespace

bool SpeaksSql(const std::string& host, const std::string& port) {
  addrinfo hints{};
  hints.ai_socktype = SOCK_STREAM;
  addrinfo* found = nullptr;
  if (::getaddrinfo(host.c_str(), port.c_str(), &hints, &found) != 0) return false;
  const absl::Cleanup frees = [found] { ::freeaddrinfo(found); };
  for (const addrinfo* address = found; address != nullptr; address = address->ai_next) {
    if (DeclinesGssEncryption(*address)) return true;
  }
  return false;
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
