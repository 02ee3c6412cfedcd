#include "server/cluster/peer_transport.h"

#include <utility>
#include <vector>

#include "kv/store/messenger.h"

namespace steno::server {

PeerTransport::PeerTransport(rpc::Certificates certificates) : grpc_(std::move(certificates)) {
  link_.SetForeignHandler([this](kv::NodeId peer, std::vector<std::string> unsent) {
    // What others send meanwhile comes behind it.
    absl::MutexLock lock(&mu_);
    by_grpc_.insert(peer);
    for (std::string& frame : unsent) grpc_.Send(peer, kv::Urgency::kBulk, std::move(frame));
  });
}

PeerTransport::~PeerTransport() {
  Stop();
}

absl::StatusOr<std::unique_ptr<rpc::RpcServer>> PeerTransport::Listen(const std::string& address,
                                                                      rpc::AdminHandlers handlers) {
  return rpc::RpcServer::Start(
      address, &executor_, &grpc_, std::move(handlers),
      [this](std::shared_ptr<tcp::Socket> socket) { link_.Take(std::move(socket)); });
}

void PeerTransport::SetIdentity(const rpc::Identity& self) {
  grpc_.SetIdentity(self);
  link_.SetSelf({.versions = {.oldest = store::Messenger::kVersion,
                              .newest = store::Messenger::kVersionOfBundles},
                 .cluster_id = self.cluster_id,
                 .from = self.node});
}

void PeerTransport::SetAddress(kv::NodeId node, const std::string& address) {
  grpc_.SetAddress(node, address);
  link_.SetAddress(node, address);
}

void PeerTransport::SetHandler(Handler handler) {
  grpc_.SetHandler(handler);
  link_.SetHandler(std::move(handler));
}

void PeerTransport::SetLostHandler(LostHandler handler) {
  grpc_.SetLostHandler([this, handler](kv::NodeId peer) {
    {
      absl::MutexLock lock(&mu_);
      by_grpc_.erase(peer);
    }
    handler(peer);
  });
  link_.SetLostHandler(std::move(handler));
}

bool PeerTransport::SpeaksGrpc(kv::NodeId peer) {
  absl::ReaderMutexLock lock(&mu_);
  return by_grpc_.contains(peer);
}

bool PeerTransport::Send(kv::NodeId to, kv::Urgency urgency, std::string frame) {
  if (SpeaksGrpc(to)) return grpc_.Send(to, urgency, std::move(frame));
  return link_.Send(to, urgency, std::move(frame));
}

void PeerTransport::Stop() {
  link_.Stop();
  grpc_.Stop();
}

}  // namespace steno::server
