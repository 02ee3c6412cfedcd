#include "net/rpc/rpc.h"

#include <arpa/inet.h>
#include <gtest/gtest.h>
#include <netinet/in.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cstdlib>
#include <set>
#include <string>
#include <thread>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/synchronization/mutex.h"
#include "absl/synchronization/notification.h"
#include "runtime/asio_executor.h"
#include "runtime/event.h"

namespace steno::rpc {
namespace {

AdminHandlers NoAdmin() {
  AdminHandlers handlers;
  handlers.init = [](InitOptions options, auto done) {
    done(InitResult{.identity = {"c1", kv::NodeId(options.nodes)}, .existed = options.if_needed});
  };
  handlers.allow_init = [](uint64_t asker, bool release, auto done) {
    done(InitAnswer{.instance = asker + 1, .cluster_id = "c1", .allowed = release});
  };
  handlers.join = [](auto done) { done(absl::UnavailableError("no cluster")); };
  handlers.gossip = [](GossipReport report, auto done) { done(std::move(report)); };
  handlers.status = [](auto done) { done(StatusReport{.cluster_id = "c1", .version = "x"}); };
  handlers.decommission = [](kv::NodeId node, bool, auto done) {
    done(node == kv::NodeId(2) ? absl::OkStatus() : absl::FailedPreconditionError("it lives"));
  };
  return handlers;
}

// A node's transport and server on a port that the kernel chose.
struct Host {
  explicit Host(uint32_t node, const std::string& cluster = "c1", int port = 0) {
    transport.SetIdentity({cluster, kv::NodeId(node)});
    transport.SetHandler([this](kv::NodeId from, std::string frame) {
      absl::MutexLock lock(&mu);
      received.push_back(absl::StrCat(from.value(), ":", frame));
    });
    transport.SetLostHandler([this](kv::NodeId to) {
      absl::MutexLock lock(&mu);
      lost.insert(to);
    });
    auto started =
        RpcServer::Start(absl::StrCat("127.0.0.1:", port), &executor, &transport, NoAdmin());
    EXPECT_TRUE(started.ok()) << started.status();
    server = *std::move(started);
  }
  ~Host() {
    transport.Stop();
    server->Stop();
  }
  std::string address() const { return absl::StrCat("127.0.0.1:", server->port()); }
  size_t Count() {
    absl::MutexLock lock(&mu);
    return received.size();
  }
  bool WaitFor(size_t n) {
    absl::MutexLock lock(&mu);
    const auto enough = [this, n]()
                            ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu) { return received.size() >= n; };
    return mu.AwaitWithTimeout(absl::Condition(&enough), absl::Seconds(20));
  }

  // Whether `to` is lost within ten seconds.
  bool WaitForLoss(kv::NodeId to) {
    absl::MutexLock lock(&mu);
    const auto told = [this, to]() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu) { return lost.contains(to); };
    return mu.AwaitWithTimeout(absl::Condition(&told), absl::Seconds(10));
  }

  AsioExecutor executor{1};
  GrpcTransport transport;
  std::unique_ptr<RpcServer> server;
  absl::Mutex mu;
  std::vector<std::string> received;
  std::set<kv::NodeId> lost;
};

// A port that leads to `port`, with so much delay each way.
class SlowWay {
 public:
  SlowWay(int port, int64_t delay_ms) : delay_ms_(delay_ms) {
    address_.sin_family = AF_INET;
    address_.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    listener_ = socket(AF_INET, SOCK_STREAM, 0);
    EXPECT_EQ(bind(listener_, reinterpret_cast<sockaddr*>(&address_), sizeof address_), 0);
    EXPECT_EQ(listen(listener_, 8), 0);
    socklen_t size = sizeof address_;
    getsockname(listener_, reinterpret_cast<sockaddr*>(&address_), &size);
    own_port_ = ntohs(address_.sin_port);
    address_.sin_port = htons(static_cast<uint16_t>(port));
    accepts_ = std::thread([this] { Accept(); });
  }
  ~SlowWay() {
    ends_now_.Set();
    shutdown(listener_, SHUT_RDWR);
    accepts_.join();
    for (const int end : ends_) shutdown(end, SHUT_RDWR);
    for (std::thread& pump : pumps_) pump.join();
    for (const int end : ends_) close(end);
    close(listener_);
  }
  std::string address() const { return absl::StrCat("127.0.0.1:", own_port_); }

 private:
  void Accept() {
    for (int from; (from = accept(listener_, nullptr, nullptr)) >= 0;) {
      const int to = socket(AF_INET, SOCK_STREAM, 0);
      EXPECT_EQ(connect(to, reinterpret_cast<sockaddr*>(&address_), sizeof address_), 0);
      ends_.insert(ends_.end(), {from, to});
      pumps_.emplace_back([this, from, to] { Pump(from, to); });
      pumps_.emplace_back([this, from, to] { Pump(to, from); });
    }
  }
  void Pump(int from, int to) {
    char bytes[4096];
    for (ssize_t n; (n = read(from, bytes, sizeof bytes)) > 0;) {
      if (ends_now_.WaitMs(delay_ms_)) break;
      if (send(to, bytes, static_cast<size_t>(n), MSG_NOSIGNAL) != n) break;
    }
    shutdown(to, SHUT_RDWR);
  }

  const int64_t delay_ms_;
  Event ends_now_;
  sockaddr_in address_ = {};
  int listener_;
  int own_port_;
  std::vector<int> ends_;
  std::vector<std::thread> pumps_;
  std::thread accepts_;
};

TEST(Rpc, ReachesAPeerThatIsFarAway) {
  Host a(1);
  Host b(2);
  SlowWay way(b.server->port(), /*delay_ms=*/150);
  a.transport.SetAddress(kv::NodeId(2), way.address());
  EXPECT_TRUE(a.transport.Send(kv::NodeId(2), kv::Urgency::kUrgent, "x"));
  EXPECT_TRUE(b.WaitFor(1));
}

// It is for the web, and would read what nodes tell each other.
TEST(Rpc, DoesNotUseTheProxyOfTheEnvironment) {
  setenv("http_proxy", "http://127.0.0.1:1", /*overwrite=*/1);
  Host a(1);
  Host b(2);
  a.transport.SetAddress(kv::NodeId(2), b.address());
  EXPECT_TRUE(a.transport.Send(kv::NodeId(2), kv::Urgency::kUrgent, "x"));
  EXPECT_TRUE(b.WaitFor(1));
  EXPECT_TRUE(AdminClient(a.address(), 5000).Status().ok());
  unsetenv("http_proxy");
}

TEST(Rpc, FramesArriveInOrderBothWays) {
  Host a(1);
  Host b(2);
  a.transport.SetAddress(kv::NodeId(2), b.address());
  b.transport.SetAddress(kv::NodeId(1), a.address());
  for (int i = 0; i < 1000; ++i)
    a.transport.Send(kv::NodeId(2), kv::Urgency::kUrgent, absl::StrCat(i));
  const std::string big(5 << 20, 'x');
  b.transport.Send(kv::NodeId(1), kv::Urgency::kUrgent, big);
  ASSERT_TRUE(b.WaitFor(1000));
  for (int i = 0; i < 1000; ++i) EXPECT_EQ(b.received[i], absl::StrCat("1:", i));
  ASSERT_TRUE(a.WaitFor(1));
  EXPECT_EQ(a.received[0], "2:" + big);
}

TEST(Rpc, ReconnectsToAPeerThatRestarts) {
  Host a(1);
  int port;
  {
    Host b(2);
    port = b.server->port();
    a.transport.SetAddress(kv::NodeId(2), b.address());
    a.transport.Send(kv::NodeId(2), kv::Urgency::kUrgent, "before");
    ASSERT_TRUE(b.WaitFor(1));
  }
  Host again(2, "c1", port);
  // What is sent into a broken stream is lost, so send until one arrives.
  for (int i = 0; i < 2000 && again.Count() == 0; ++i) {
    a.transport.Send(kv::NodeId(2), kv::Urgency::kUrgent, "after");
    absl::MutexLock lock(&again.mu);
    const auto any = [&again]() ABSL_EXCLUSIVE_LOCKS_REQUIRED(again.mu) {
      return !again.received.empty();
    };
    again.mu.AwaitWithTimeout(absl::Condition(&any), absl::Milliseconds(10));
  }
  ASSERT_GE(again.Count(), 1u);
  const absl::MutexLock lock(&again.mu);
  EXPECT_EQ(again.received[0], "1:after");
}

// Without a server, as when a node stops, a stream is the last user of gRPC's callback threads.
TEST(Rpc, AStreamMayEndAfterTheLastServer) {
  const std::string closed = Host(2).address();
  // A round counts only if its stream is destroyed before the next one is created.
  for (int i = 0; i < 200; ++i) {
    absl::Notification lost;
    GrpcTransport transport;
    transport.SetIdentity({"c1", kv::NodeId(1)});
    transport.SetLostHandler([&lost](kv::NodeId) { lost.Notify(); });
    transport.SetAddress(kv::NodeId(2), closed);
    transport.Send(kv::NodeId(2), kv::Urgency::kUrgent, "x");
    ASSERT_TRUE(lost.WaitForNotificationWithTimeout(absl::Seconds(20)));
  }
}

// Nothing is written meanwhile that could fail.
TEST(Rpc, TellsOfAPeerThatEnds) {
  Host a(1);
  auto b = std::make_unique<Host>(2);
  a.transport.SetAddress(kv::NodeId(2), b->address());
  EXPECT_TRUE(a.transport.Send(kv::NodeId(2), kv::Urgency::kUrgent, "x"));
  ASSERT_TRUE(b->WaitFor(1));
  b.reset();
  EXPECT_TRUE(a.WaitForLoss(kv::NodeId(2)));
}

TEST(Rpc, TellsThatNobodyAnswersAtAnAddress) {
  Host a(1);
  EXPECT_FALSE(
      a.transport.Send(kv::NodeId(2), kv::Urgency::kUrgent, "to a node that nobody has heard of"));
  a.transport.SetAddress(kv::NodeId(2), "127.0.0.1:1");
  EXPECT_TRUE(a.transport.Send(kv::NodeId(2), kv::Urgency::kUrgent, "x"));
  EXPECT_TRUE(a.WaitForLoss(kv::NodeId(2)));
}

TEST(Rpc, AnotherClusterAndAnotherNodeAreRefused) {
  Host a(1);
  Host foreign(2, "c2");
  Host three(3);
  a.transport.SetAddress(kv::NodeId(2), foreign.address());
  a.transport.Send(kv::NodeId(2), kv::Urgency::kUrgent, "x");
  a.transport.SetAddress(kv::NodeId(4), three.address());  // it is node 3 that answers there
  a.transport.Send(kv::NodeId(4), kv::Urgency::kUrgent, "x");
  a.transport.SetAddress(kv::NodeId(3), three.address());
  a.transport.Send(kv::NodeId(3), kv::Urgency::kUrgent, "right");
  ASSERT_TRUE(three.WaitFor(1));
  EXPECT_EQ(three.received, std::vector<std::string>{"1:right"});
  EXPECT_EQ(foreign.Count(), 0u);
  // Nor are they asked again and again.
  ASSERT_TRUE(a.WaitForLoss(kv::NodeId(4)));
  EXPECT_FALSE(a.transport.Send(kv::NodeId(4), kv::Urgency::kUrgent, "x"));
}

TEST(Rpc, AdminCallsAnswerOrSayWhyNot) {
  Host a(1);
  AdminClient client(a.address(), 5000);
  const auto made = client.Init({.if_needed = true, .nodes = 3});
  ASSERT_TRUE(made.ok()) << made.status();
  EXPECT_EQ(made->identity.cluster_id, "c1");
  EXPECT_EQ(made->identity.node, kv::NodeId(3));
  EXPECT_TRUE(made->existed);
  const auto answer = client.AllowInit(7, /*release=*/true);
  ASSERT_TRUE(answer.ok()) << answer.status();
  EXPECT_EQ(answer->instance, 8u);
  EXPECT_TRUE(answer->allowed);
  EXPECT_EQ(client.Join().status().code(), absl::StatusCode::kUnavailable);
  const auto gossip = client.Gossip(
      {.cluster_id = "c1", .known = {{.node = kv::NodeId(7), .rpc = "h:1", .started_at_us = 5}}});
  ASSERT_TRUE(gossip.ok());
  ASSERT_EQ(gossip->known.size(), 1u);
  EXPECT_EQ(gossip->known[0].rpc, "h:1");
  EXPECT_EQ(client.Status()->version, "x");
  EXPECT_TRUE(client.Decommission(kv::NodeId(2)).ok());
  EXPECT_TRUE(absl::IsFailedPrecondition(client.Decommission(kv::NodeId(1))));
  AdminClient nobody("127.0.0.1:1", 2000);
  EXPECT_FALSE(nobody.Status().ok());
}

TEST(Rpc, TakesConnectionsAgainOnceTheProcessHasFiles) {
  Host a(1);
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_port = htons(static_cast<uint16_t>(a.server->port()));
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  const int client = socket(AF_INET, SOCK_STREAM, 0);
  // The lowest that is free: with it as the limit none is.
  const int next = dup(client);
  close(next);
  rlimit usual;
  ASSERT_EQ(getrlimit(RLIMIT_NOFILE, &usual), 0);
  const rlimit none{.rlim_cur = static_cast<rlim_t>(next), .rlim_max = usual.rlim_max};
  ASSERT_EQ(setrlimit(RLIMIT_NOFILE, &none), 0);
  const int connected = connect(client, reinterpret_cast<sockaddr*>(&address), sizeof address);
  // For the server to have tried to take it, which nobody tells.
  absl::Notification().WaitForNotificationWithTimeout(absl::Milliseconds(300));
  ASSERT_EQ(setrlimit(RLIMIT_NOFILE, &usual), 0);
  EXPECT_EQ(connected, 0);
  close(client);
  const auto status = AdminClient(a.address(), 10'000).Status();
  EXPECT_TRUE(status.ok()) << status.status();
}

TEST(Rpc, APortInUseIsAClearError) {
  Host a(1);
  GrpcTransport other;
  const auto second = RpcServer::Start(a.address(), &a.executor, &other, NoAdmin());
  ASSERT_FALSE(second.ok());
  EXPECT_NE(std::string(second.status().message()).find("another process"), std::string::npos);
}

}  // namespace
}  // namespace steno::rpc
