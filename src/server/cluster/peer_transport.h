// PeerTransport: how a node talks to others: by net/link, and by gRPC with nodes of the release
// before, which know nothing else. So a cluster is updated node by node.
//
//   Send ─► LinkTransport ── no answer to its hello: what waited, and what follows ─► GrpcTransport
//                 ▲                                                                        │
//                 └── a connection is lost: the node may come back as one of this release ─┘
//
// With certificates both are encrypted.
//
// What others send arrives by the protocol of their choice, at one port. Thread-safe.
#pragma once

#include <memory>
#include <set>
#include <string>

#include "absl/base/thread_annotations.h"
#include "absl/status/statusor.h"
#include "absl/synchronization/mutex.h"
#include "kv/api/transport.h"
#include "net/link/transport.h"
#include "net/rpc/rpc.h"
#include "runtime/asio_executor.h"

namespace steno::server {

class PeerTransport : public kv::Transport {
 public:
  explicit PeerTransport(rpc::Certificates certificates = {});
  ~PeerTransport() override;

  // `credentials` go with the certificates, and outlive this. Before Listen.
  void Encrypt(tls::Credentials* credentials) { link_.Encrypt(credentials); }
  // Takes peers' connections and Admin calls. The server ends before this.
  absl::StatusOr<std::unique_ptr<rpc::RpcServer>> Listen(const std::string& address,
                                                         rpc::AdminHandlers handlers);
  // Before the first SetAddress.
  void SetIdentity(const rpc::Identity& self);
  // Where `node` is. A changed address takes effect with the next connection.
  void SetAddress(kv::NodeId node, const std::string& address);

  void SetHandler(Handler handler) override;
  void SetLostHandler(LostHandler handler) override;
  bool Send(kv::NodeId to, kv::Urgency urgency, std::string frame) override;

  // Ends all connections; nothing is sent or delivered after it.
  void Stop();
  // See link::LinkTransport.
  void ShareReads(AsioExecutor* workers) { link_.ShareReads(workers); }
  void LimitQueues(int64_t bytes) { link_.LimitQueues(bytes); }

 private:
  bool SpeaksGrpc(kv::NodeId peer) ABSL_LOCKS_EXCLUDED(mu_);

  // Reads from peers if no worker does: they must reach this node whatever statements do.
  AsioExecutor executor_{1};
  rpc::GrpcTransport grpc_;
  link::LinkTransport link_{&executor_};
  absl::Mutex mu_;
  std::set<kv::NodeId> by_grpc_ ABSL_GUARDED_BY(mu_);
};

}  // namespace steno::server
