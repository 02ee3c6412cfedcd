// The keys, leases, watches, locks and elections of coord/ for clients of etcd's version 3, such as
// etcdctl. They see the keys that SQL has in steno.kv, and locks exclude each other whichever way
// they were taken.
//
//   etcdctl ─ gRPC ─► net/h2 ─► *_services.cc, watch_service.cc ─► convert.h ─► coord::Coordination
//
// Any node serves it. Reads are linearizable, those too that clients would take from a replica that
// is behind. Members cannot be changed and snapshots not be taken here: that is what `steno node`
// and `steno backup` are for.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>

#include "absl/status/statusor.h"
#include "coord/coordination.h"
#include "net/h2/server.h"

namespace steno::etcd {

// Who the node is.
struct Identity {
  std::string cluster_id;
  kv::NodeId node;
};

struct ServerOptions {
  std::string host;  // to listen on, as h2::ServerOptions have it
  uint16_t port = 0;
  std::string advertised;  // HOST:PORT that clients reach it by
  // With them, clients show root's or a node's certificate.
  tls::Credentials* credentials = nullptr;
  int connections_max = 10'000;
  AsioExecutor* executor = nullptr;  // outlives the server
  // Null until the node serves; what it gives outlives the server.
  std::function<coord::Coordination*()> coordination;
  std::function<Identity()> identity;
};

class Server {
 public:
  static absl::StatusOr<std::unique_ptr<Server>> Start(ServerOptions options);
  ~Server();

  int port() const;
  // Ends what is under way.
  void Stop();

  struct Rep;

 private:
  explicit Server(std::unique_ptr<Rep> rep);
  const std::unique_ptr<Rep> rep_;
};

}  // namespace steno::etcd
