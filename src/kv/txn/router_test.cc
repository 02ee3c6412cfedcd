#include "kv/txn/router.h"

#include <gtest/gtest.h>

#include <optional>
#include <utility>
#include <variant>
#include <vector>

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

Task<void> GetPastThrough(Router* router, kv::Key key, std::optional<bool>* answered) {
  kv::BatchRequest batch;
  batch.txn.uncertainty_limit = kv::kHistorical;
  batch.requests.emplace_back(kv::GetRequest{.key = std::move(key)});
  const RoutedResponse response = co_await router->Send(batch);
  *answered = response.ok();
}

TEST(Router, AHistoricalReadFindsANonVoterThatWasAdded) {
  VirtualTime time;
  VirtualExecutor executor(&time, 1);
  const kv::Key key = kv::keys::IndexPrefix(kv::keys::InDefaultTablespace(52), 1);
  kv::RangeInfo range;
  range.id = kv::RangeId(2);
  range.span = {key, kv::keys::kGlobalMax};
  range.replicas = {kv::NodeId(4)};
  RangeCache cache({.range = kv::RangeId(1), .replicas = {kv::NodeId(4)}, .leaseholder = {}});
  cache.Learn({range});
  range.generation = 1;
  range.non_voters = {kv::NodeId(5)};
  OneSurvivor nodes;
  int look_ups = 0;
  std::vector<kv::NodeId> offered;
  const auto refresh = [&](const kv::Key&) {
    ++look_ups;
    cache.Learn({range});
  };
  Router router({.nodes = &nodes,
                 .ranges = &cache,
                 .clock = &time.clock(),
                 .refresh = refresh,
                 .nearest = [&](const std::vector<kv::NodeId>& all) { return (offered = all)[0]; },
                 .has_local_reads = [](const kv::BatchRequest&) { return true; }},
                Rng(1));
  TaskScope scope;
  for (int read = 0; read < 3; ++read) {
    std::optional<bool> answered;
    scope.Spawn(&executor, GetPastThrough(&router, key, &answered));
    ASSERT_TRUE(time.RunUntil(100, [&] { return answered.has_value(); }));
    time.Run(600);
  }
  EXPECT_EQ(offered, std::vector({kv::NodeId(4), kv::NodeId(5)}));
  EXPECT_EQ(look_ups, 1);
}

TEST(Router, FindsARangeWhoseReplicasWereAllReplaced) {
  VirtualTime time;
  VirtualExecutor executor(&time, 1);
  const kv::Key key = kv::keys::IndexPrefix(kv::keys::InDefaultTablespace(52), 1);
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

// Its range has split into `halves`, and both refuse all requests.
struct NodeAfterSplit : NodeSender {
  Task<std::optional<kv::BatchResponse>> SendTo(kv::NodeId, kv::BatchRequest) override {
    if (std::exchange(loses_answer, false)) co_return std::nullopt;
    if (halves.empty()) co_return kv::BatchResponse{.result = refusal};
    co_return kv::BatchResponse{.result = kv::Refusal(kv::WrongRange{std::exchange(halves, {})})};
  }

  bool loses_answer = false;
  std::vector<kv::RangeInfo> halves;
  kv::Refusal refusal;
};

Task<void> SendThrough(Router* router, kv::BatchRequest batch,
                       std::optional<RoutedResponse>* response) {
  *response = co_await router->Send(batch);
}

bool IsAmbiguousAfterSplit(const kv::Refusal& refusal, bool loses_answer) {
  VirtualTime time;
  VirtualExecutor executor(&time, 1);
  const kv::Key prefix = kv::keys::IndexPrefix(kv::keys::InDefaultTablespace(52), 1);
  NodeAfterSplit node;
  node.loses_answer = loses_answer;
  node.refusal = refusal;
  kv::RangeInfo range;
  range.id = kv::RangeId(2);
  range.span = {prefix, kv::keys::kGlobalMax};
  range.generation = 1;
  range.replicas = {kv::NodeId(1)};
  RangeCache cache({.range = kv::RangeId(1), .replicas = range.replicas, .leaseholder = {}});
  cache.Learn({range});
  range.generation = 2;
  node.halves = {range, range};
  node.halves[0].span.end = node.halves[1].span.start = prefix + "m";
  node.halves[1].id = kv::RangeId(3);
  Router router({.nodes = &node, .ranges = &cache, .clock = &time.clock()}, Rng(1));
  kv::BatchRequest batch;
  batch.requests.emplace_back(kv::BulkWriteRequest{
      .writes = {{prefix + "a", "1"}, {prefix + "z", "2"}}, .must_be_absent = true});
  TaskScope scope;
  std::optional<RoutedResponse> response;
  scope.Spawn(&executor, SendThrough(&router, std::move(batch), &response));
  EXPECT_TRUE(time.RunUntil(60'000, [&] { return response.has_value(); }));
  return response.has_value() && std::holds_alternative<kv::Ambiguous>(response->refusal());
}

// The duplicate may be the write's own row, and the unavailable range may have executed it.
TEST(Router, RemembersALostAnswerAfterASplit) {
  for (const kv::Refusal& refusal :
       {kv::Refusal(kv::DuplicateKey{}), kv::Refusal(kv::Unavailable{})}) {
    SCOPED_TRACE(kv::ToString(refusal));
    EXPECT_TRUE(IsAmbiguousAfterSplit(refusal, /*loses_answer=*/true));
    EXPECT_FALSE(IsAmbiguousAfterSplit(refusal, /*loses_answer=*/false));
  }
}

// Every read meets one transaction's intent, whose record cannot be reached until `decided_ns`.
struct NodeWithIntent : NodeSender {
  Task<std::optional<kv::BatchResponse>> SendTo(kv::NodeId, kv::BatchRequest batch) override {
    if (!std::holds_alternative<kv::GetRequest>(batch.requests[0])) {
      if (!refuses_at_once) co_return std::nullopt;
      co_return kv::BatchResponse{.result = kv::Refusal(kv::DiskFull{})};
    }
    co_await Sleep(std::exchange(first_wait_ns, 200'000'000));
    if (clock->MonotonicNs() >= decided_ns) {
      co_return kv::BatchResponse{.result = std::vector<kv::Reply>{kv::GetReply{}}};
    }
    kv::IntentInWay intent;
    intent.key = intent.owner.anchor = "k";
    intent.txn = {1, 1};
    co_return kv::BatchResponse{.result = kv::Refusal(intent)};
  }

  const Clock* clock = nullptr;
  int64_t first_wait_ns = 0;
  int64_t decided_ns = INT64_MAX;
  bool refuses_at_once = false;
};

class RouterBehindIntent : public testing::Test {
 protected:
  RouterBehindIntent() { node_.clock = &time_.clock(); }

  VirtualTime time_;
  VirtualExecutor executor_{&time_, 1};
  NodeWithIntent node_;
  RangeCache cache_{{.range = kv::RangeId(1), .replicas = {kv::NodeId(1)}, .leaseholder = {}}};
  Router router_{{.nodes = &node_, .ranges = &cache_, .clock = &time_.clock()}, Rng(1)};
  TaskScope scope_;
};

TEST_F(RouterBehindIntent, AllWaitersFailWithinTwoTimeouts) {
  std::vector<std::optional<bool>> answered(40);
  for (std::optional<bool>& one : answered) {
    scope_.Spawn(&executor_, GetThrough(&router_, "k", &one));
    time_.Run(25);
  }
  time_.Run(2 * kRequestTimeoutMs + 1000);
  EXPECT_EQ(answered, std::vector<std::optional<bool>>(40, false));
}

TEST_F(RouterBehindIntent, AnEarlierWaitForALockDoesNotCount) {
  node_.refuses_at_once = true;
  node_.first_wait_ns = 2 * kRequestTimeoutMs * 1'000'000;
  node_.decided_ns = time_.clock().MonotonicNs() + node_.first_wait_ns + 1'000'000'000;
  std::optional<bool> answered;
  scope_.Spawn(&executor_, GetThrough(&router_, "k", &answered));
  time_.Run(3 * kRequestTimeoutMs);
  EXPECT_EQ(answered, true);
}

}  // namespace
}  // namespace steno::txn
