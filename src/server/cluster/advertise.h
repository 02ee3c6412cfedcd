// What other nodes and clients are told of a node's three ports: where they listen, unless that
// means nothing to others.
//
//   --listen=a:26257 --sql=a:5433                     as they are
//   --listen=0.0.0.0:26257 --sql=:5433                by the machine's name
//   --advertise=a.example                             all three by that name
//   --advertise=a.example:443                         the same, and the nodes' port is another one
//
// A port for this machine alone is told as it is, whatever the others are called by.
#pragma once

#include <string>

#include "absl/status/statusor.h"
#include "net/tcp/address.h"

namespace steno::server {

// Where a node's ports listen.
struct Ports {
  tcp::HostPort rpc;
  tcp::HostPort sql;
  tcp::HostPort http;
};

struct AdvertisedAddresses {
  std::string rpc;
  std::string sql;
  std::string http;
};

// `advertise`: HOST or HOST:PORT, empty for none. `machine`: the machine's name. InvalidArgument
// where others could not call what came out.
absl::StatusOr<AdvertisedAddresses> Advertise(const Ports& ports, const std::string& advertise,
                                              const std::string& machine);

// The name that the machine gives itself.
std::string MachineName();

}  // namespace steno::server
