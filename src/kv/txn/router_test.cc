#include "kv/txn/router.h"

#include <gtest/gtest.h>

#include <optional>

#include "kv/api/keys.h"
#include "testing/virtual_time.h"

namespace steno::txn {
namespace {

// Only node 4 is left of the cluster.
struct OneSurvivor : NodeSender {
  Task<std::optional<kv::BatchResponse>> SendTo(kv::NodeId node, kv::BatchRequest) override {
    if (node != kv::NodeId(4)) co_return std::nullopt;
    co_return kv::BatchResponse{.result = std::vector<kv::Reply>{kv::GetReply{}}};
  }
};

Task<void> GetThrough(Router* router, kv::Key key, std::optional<bool>* answered) {
  kv::BatchRequest batch;
  batch.requests.emplace_back(kv::GetRequest{.key = std::move(key)});
  const RoutedResponse response = co_await router->Send(batch);
  *answered = response.ok();
}

TEST(Router, FindsARangeWhoseReplicasWereAllReplaced) {
  VirtualTime time;
  VirtualExecutor executor(&time, 1);
  const kv::Key key = kv::keys::IndexPrefix(52, 1);
  kv::RangeInfo range;
  range.id = kv::RangeId(2);
  range.span = {key, kv::keys::kGlobalMax};
  range.generation = 1;
  range.replicas = {kv::NodeId(1), kv::NodeId(2), kv::NodeId(3)};
  RangeCache cache({.range = kv::RangeId(1), .replicas = {kv::NodeId(4)}, .leaseholder = {}});
  cache.Learn({range});
  range.generation = 7;
  range.replicas = {kv::NodeId(4), kv::NodeId(5), kv::NodeId(6)};
  OneSurvivor nodes;
  int look_ups = 0;
  const auto refresh = [&](const kv::Key&) {
    ++look_ups;
    cache.Learn({range});
  };
  Router router({.nodes = &nodes, .ranges = &cache, .clock = &time.clock(), .refresh = refresh},
                Rng(1));
  TaskScope scope;
  std::optional<bool> first;
  std::optional<bool> second;
  scope.Spawn(&executor, GetThrough(&router, key, &first));
  scope.Spawn(&executor, GetThrough(&router, key, &second));
  ASSERT_TRUE(time.RunUntil(20'000, [&] { return first.has_value() && second.has_value(); }));
  EXPECT_EQ(first, true);
  EXPECT_EQ(second, true);
  EXPECT_EQ(look_ups, 1);
}

}  // namespace
}  // namespace steno::txn
