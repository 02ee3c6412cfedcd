#include "server/cluster/peer_transport.h"

#include <gtest/gtest.h>

#include <string>
#include <thread>
#include <vector>

#include "absl/strings/str_cat.h"

namespace steno::server {
namespace {

constexpr kv::NodeId kThis(1);
constexpr kv::NodeId kOther(2);
constexpr kv::Urgency kUrgent = kv::Urgency::kUrgent;

// What has arrived at a node.
class Inbox {
 public:
  kv::Transport::Handler handler() {
    return [this](kv::NodeId, std::string frame) {
      absl::MutexLock lock(&mu_);
      frames_.push_back(std::move(frame));
    };
  }
  std::vector<std::string> WaitFor(size_t n, int64_t timeout_ms = 20'000) {
    absl::MutexLock lock(&mu_);
    const auto enough = [this, n]()
                            ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_) { return frames_.size() >= n; };
    mu_.AwaitWithTimeout(absl::Condition(&enough), absl::Milliseconds(timeout_ms));
    return frames_;
  }

 private:
  absl::Mutex mu_;
  std::vector<std::string> frames_;
};

// A node of this release.
struct Node {
  Node() {
    transport.SetIdentity({"c1", kThis});
    transport.SetHandler(inbox.handler());
    transport.SetLostHandler([](kv::NodeId) {});
    server = transport.Listen("127.0.0.1:0", {}).value();
  }
  ~Node() {
    transport.Stop();
    server->Stop();
  }

  Inbox inbox;
  PeerTransport transport;
  std::unique_ptr<rpc::RpcServer> server;
};

// One of the release before: its port and its calls are gRPC's.
struct EarlierNode {
  EarlierNode() {
    transport.SetIdentity({"c1", kOther});
    transport.SetHandler(inbox.handler());
    server = rpc::RpcServer::Start("127.0.0.1:0", &executor, &transport, {}).value();
  }
  ~EarlierNode() {
    transport.Stop();
    server->Stop();
  }

  Inbox inbox;
  AsioExecutor executor{1};
  rpc::GrpcTransport transport;
  std::unique_ptr<rpc::RpcServer> server;
};

// One that refuses frames by gRPC.
struct LaterNode {
  explicit LaterNode(int port) {
    transport.SetSelf({.versions = {3, 3}, .cluster_id = "c1", .from = kOther});
    transport.SetHandler(inbox.handler());
    server = rpc::RpcServer::Start(
                 absl::StrCat("127.0.0.1:", port), &executor, &grpc, {},
                 [this](std::shared_ptr<tcp::Socket> socket) { transport.Take(std::move(socket)); })
                 .value();
  }
  ~LaterNode() {
    transport.Stop();
    server->Stop();
  }

  Inbox inbox;
  AsioExecutor executor{1};
  rpc::GrpcTransport grpc;
  link::LinkTransport transport{&executor};
  std::unique_ptr<rpc::RpcServer> server;
};

std::string AddressOf(const rpc::RpcServer& server) {
  return absl::StrCat("127.0.0.1:", server.port());
}

TEST(PeerTransport, GoesOnWhileNodesAreUpdatedOneByOne) {
  Node node;
  auto earlier = std::make_unique<EarlierNode>();
  const int port = earlier->server->port();
  node.transport.SetAddress(kOther, AddressOf(*earlier->server));
  earlier->transport.SetAddress(kThis, AddressOf(*node.server));
  // No accepted frame is lost by the switch to gRPC. During the switch, Send may refuse one.
  for (const char* frame : {"1", "2"}) {
    while (!node.transport.Send(kOther, kUrgent, frame)) std::this_thread::yield();
  }
  EXPECT_EQ(earlier->inbox.WaitFor(2), (std::vector<std::string>{"1", "2"}));
  EXPECT_TRUE(node.transport.Send(kOther, kUrgent, "3"));
  EXPECT_EQ(earlier->inbox.WaitFor(3).size(), 3u);
  EXPECT_TRUE(earlier->transport.Send(kThis, kUrgent, "back"));
  EXPECT_EQ(node.inbox.WaitFor(1), std::vector<std::string>{"back"});
  earlier.reset();

  LaterNode later(port);
  // What is sent into a broken connection is lost, so send until one arrives.
  for (int i = 0; i < 1000 && later.inbox.WaitFor(1, /*timeout_ms=*/10).empty(); ++i) {
    node.transport.Send(kOther, kUrgent, "updated");
  }
  EXPECT_FALSE(later.inbox.WaitFor(1).empty());
}

}  // namespace
}  // namespace steno::server
