#include "server/cluster/advertise.h"

#include <unistd.h>

#include "absl/strings/str_cat.h"
#include "base/status_macros.h"

namespace steno::server {
namespace {

using tcp::HostPort;

// Port 0 where there is none.
absl::StatusOr<HostPort> ParseAdvertise(const std::string& text) {
  absl::StatusOr<HostPort> out = tcp::ParsePeerAddress(text);
  // A port of 1 stands in for the missing one, so that the rest is judged alike.
  const auto host = tcp::ParsePeerAddress(tcp::FormatHostPort(text, 1));
  if (host.ok()) out = HostPort{.host = host->host};
  if (!out.ok()) return out;
  if (!tcp::IsWildcard(out->host)) return out;
  return absl::InvalidArgumentError(
      absl::StrCat("--advertise=", text,
                   ": other nodes cannot call that; the machine's name or address is needed"));
}

// One that means the same to others; empty if `listen` has none.
std::string HostForOthers(const HostPort& listen) {
  const bool own = tcp::IsWildcard(listen.host) || tcp::IsLoopback(listen.host);
  return own ? "" : listen.host;
}

}  // namespace

absl::StatusOr<AdvertisedAddresses> Advertise(const Ports& ports, const std::string& advertise,
                                              const std::string& machine) {
  HostPort given;
  if (!advertise.empty()) {
    ASSIGN_OR_RETURN(given, ParseAdvertise(advertise));
  } else {
    given.host = HostForOthers(ports.rpc);
    if (given.host.empty()) given.host = machine;
  }
  const auto told = [&](const HostPort& port) {
    const bool as_it_is =
        advertise.empty() ? !tcp::IsWildcard(port.host) : tcp::IsLoopback(port.host);
    return tcp::FormatHostPort(as_it_is ? port.host : given.host, port.port);
  };
  AdvertisedAddresses out{.rpc = told(ports.rpc), .sql = told(ports.sql), .http = told(ports.http)};
  if (!advertise.empty()) {
    out.rpc = tcp::FormatHostPort(given.host, given.port != 0 ? given.port : ports.rpc.port);
  } else if (tcp::IsWildcard(ports.rpc.host) && (machine.empty() || tcp::IsLoopback(machine))) {
    return absl::InvalidArgumentError(
        absl::StrCat("the machine has no name that other nodes could call it by (\"", machine,
                     "\"): give one with --advertise"));
  }
  return out;
}

std::string MachineName() {
  char name[256] = {};
  return gethostname(name, sizeof name - 1) == 0 ? name : "";
}

}  // namespace steno::server
