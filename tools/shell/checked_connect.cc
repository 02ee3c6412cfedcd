#include "shell/checked_connect.h"

#include <fmt/format.h>
#include <poll.h>
#include <sys/socket.h>

#include <cerrno>
#include <filesystem>
#include <string_view>

#include "absl/strings/numbers.h"
#include "net/tls/inspect.h"
#include "net/tls/trust.h"

namespace steno::shell {
namespace {

bool HasRevocations(const std::string& authorities) {
  std::error_code error;
  return !authorities.empty() && std::filesystem::exists(tls::RevocationListOf(authorities), error);
}

// Returns -1 if there is no limit. libpq applies connect_timeout only to its blocking calls.
int ConnectTimeoutMs(PGconn* conn) {
  constexpr int kSecondsMax = 86'400;
  int timeout_ms = -1;
  PQconninfoOption* const options = PQconninfo(conn);
  for (const PQconninfoOption* one = options; one != nullptr && one->keyword != nullptr; ++one) {
    int seconds = 0;
    if (std::string_view(one->keyword) == "connect_timeout" && one->val != nullptr &&
        absl::SimpleAtoi(one->val, &seconds) && seconds > 0 && seconds <= kSecondsMax) {
      timeout_ms = seconds * 1000;
    }
  }
  PQconninfoFree(options);
  return timeout_ms;
}

// Returns why the server is refused, or "".
std::string PollChecked(PGconn* conn, PostgresPollingStatusType (*step)(PGconn*),
                        const std::string& authorities) {
  const int timeout_ms = ConnectTimeoutMs(conn);
  PostgresPollingStatusType state = PGRES_POLLING_WRITING;
  while (PQstatus(conn) != CONNECTION_BAD && state != PGRES_POLLING_OK) {
    // In this state the handshake is complete, and the startup packet is not yet sent.
    auto* const ssl = static_cast<ssl_st*>(PQsslStruct(conn, "OpenSSL"));
    if (PQstatus(conn) == CONNECTION_MADE && ssl != nullptr) {
      const absl::Status trusted = tls::CheckServer(authorities, ssl, auth::Rank::kAnyone);
      if (!trusted.ok()) {
        return fmt::format("connection to server at \"{}\", port {} failed: {}\n", PQhost(conn),
                           PQport(conn), std::string(trusted.message()));
      }
    }
    pollfd wanted{.fd = PQsocket(conn), .events = POLLOUT, .revents = 0};
    if (state == PGRES_POLLING_READING) wanted.events = POLLIN;
    const int ready = ::poll(&wanted, 1, timeout_ms);
    if (ready < 0 && errno == EINTR) continue;
    // libpq then reports the failure, or tries the next host.
    if (ready <= 0) ::shutdown(wanted.fd, SHUT_RDWR);
    state = step(conn);
  }
  return "";
}

}  // namespace

PGconn* ConnectChecked(const char* const* keywords, const char* const* values,
                       const std::string& authorities, std::string* refusal) {
  if (!HasRevocations(authorities)) return PQconnectdbParams(keywords, values, /*expand_dbname=*/1);
  PGconn* const conn = PQconnectStartParams(keywords, values, /*expand_dbname=*/1);
  *refusal = PollChecked(conn, &PQconnectPoll, authorities);
  return conn;
}

void ResetChecked(PGconn* conn, const std::string& authorities) {
  if (!HasRevocations(authorities)) return PQreset(conn);
  if (PQresetStart(conn) != 0) PollChecked(conn, &PQresetPoll, authorities);
}

}  // namespace steno::shell
