#include "net/rpc/rpc.h"

#include <arpa/inet.h>
#include <gtest/gtest.h>
#include <netinet/in.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cstdlib>
#include <string>

#include "absl/strings/str_cat.h"
#include "absl/synchronization/notification.h"
#include "runtime/asio_executor.h"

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

// A node's server on a port that the kernel chose.
struct Host {
  std::string address() const { return absl::StrCat("127.0.0.1:", server->port()); }

  AsioExecutor executor{1};
  std::unique_ptr<RpcServer> server =
      RpcServer::Start("127.0.0.1:0", &executor, {}, NoAdmin()).value();
};

// It is for the web, and would read what nodes tell each other.
TEST(Rpc, DoesNotUseTheProxyOfTheEnvironment) {
  setenv("http_proxy", "http://127.0.0.1:1", /*overwrite=*/1);
  Host a;
  EXPECT_TRUE(AdminClient(a.address(), 5000).Status().ok());
  unsetenv("http_proxy");
}

TEST(Rpc, AdminCallsAnswerOrSayWhyNot) {
  Host a;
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
  Host a;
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
  Host a;
  const auto second = RpcServer::Start(a.address(), &a.executor, {}, NoAdmin());
  ASSERT_FALSE(second.ok());
  EXPECT_NE(std::string(second.status().message()).find("another process"), std::string::npos);
}

}  // namespace
}  // namespace steno::rpc
