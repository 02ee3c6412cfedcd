// Gateways of one store with two ranges, which also answer each other, on virtual time.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <utility>
#include <variant>
#include <vector>

#include "kv/store/store_group_test_util.h"
#include "kv/txn/db.h"
#include "kv/txn/txn_test_util.h"

namespace steno::txn {

class StoreGateways {
 public:
  static constexpr int64_t kNsPerMs = 1'000'000;
  static constexpr int64_t kMaxOffsetUs = 500'000;

  // `border`: where the second range begins.
  explicit StoreGateways(kv::Key border)
      : group_({.nodes = 1,
                .borders = {std::move(border)},
                .on_intent_met = [this](const kv::IntentMet& met) {
                  if (tells_of_intents) db(kStoresGateway).OnIntentMet(met);
                }}) {
    group_.time().Run(5'000);  // until it serves
  }
  ~StoreGateways() { executor_.Drop(); }

  // For gateways that are made from now on.
  OverflowSpace* overflow = nullptr;
  Thresholds thresholds;
  const PublishedGoals* goals = nullptr;
  int64_t round_trip_us = 0;  // what they believe; see delay_ns
  int64_t closed_lag_us = 0;
  // The node's gateway has ended, and another one takes its place.
  void Crash(uint32_t node) {
    std::unique_ptr<Gateway>& gateway = gateways_[kv::NodeId(node)];
    gateway->crashed = true;
    crashed_.push_back(std::exchange(gateway, nullptr));
    gateway = std::make_unique<Gateway>(this, kv::NodeId(node), 0);
  }

  // The gateway of a node that has no store; made when it is asked for first.
  GatewayDb& db(uint32_t node, int64_t skew_us = 0) {
    std::unique_ptr<Gateway>& gateway = gateways_[kv::NodeId(node)];
    if (gateway == nullptr) gateway = std::make_unique<Gateway>(this, kv::NodeId(node), skew_us);
    return gateway->db;
  }
  VirtualTime& time() { return group_.time(); }
  void Spawn(Task<void> task) { scope_.Spawn(&executor_, std::move(task)); }
  // Runs it to its end.
  void Run(Task<void> task, int64_t ms = 60'000) {
    bool done = false;
    Spawn(Then(std::move(task), &done));
    EXPECT_TRUE(time().RunUntil(ms, [&done] { return done; }));
  }

  // Requests for the range so far, and what gateways have asked each other (range 0).
  int requests(uint64_t range) { return requests_[range]; }
  // How much longer a request takes on its way; empty: none does.
  std::function<int64_t(const kv::BatchRequest&)> delay_ns;
  // Whether gateways hear of it where somebody waits for their intents.
  bool tells_of_intents = false;
  // The leaseholder of this range refuses span intents, as one of release 0.5 may after a restart.
  kv::RangeId refuses_spans;

 private:
  // Stands for that of the node that has the store.
  static constexpr uint32_t kStoresGateway = 99;

  static Task<void> Then(Task<void> task, bool* done) {
    co_await task;
    *done = true;
  }

  struct Gateway : NodeSender {
    Gateway(StoreGateways* of, kv::NodeId node, int64_t skew_us)
        : all(of),
          wall(&of->group_.time().clock(), skew_us),
          clock(&wall, kMaxOffsetUs),
          router({.nodes = this, .ranges = &ranges, .clock = &wall}, Rng(1)),
          db(&router, &clock, &of->executor_, SettingsAt(kNewestFormat), Rng(node.value()),
             {.node = node,
              .overflow = of->overflow,
              .thresholds = of->thresholds,
              .closed_lag_us = [of] { return of->closed_lag_us; },
              .goals = of->goals,
              .round_trip_us = [of] { return of->round_trip_us; },
              .round_trip_to_us = [of](kv::NodeId) { return of->round_trip_us; }}) {}
    Task<std::optional<kv::BatchResponse>> SendTo(kv::NodeId node,
                                                  kv::BatchRequest request) override {
      co_await Sleep(kNsPerMs + (all->delay_ns ? all->delay_ns(request) : 0));
      if (crashed) co_return co_await Promise<std::optional<kv::BatchResponse>>().GetFuture();
      const auto other = all->gateways_.find(node);
      ++all->requests_[other == all->gateways_.end() ? request.range.value() : 0];
      if (other != all->gateways_.end()) co_return other->second->db.Answer(request);
      if (request.range == all->refuses_spans &&
          std::holds_alternative<kv::StageSpansRequest>(request.requests[0])) {
        kv::BatchResponse refused;
        refused.result = kv::Refusal(kv::CannotSplit{"a node is of an earlier release"});
        co_return refused;
      }
      const Promise<std::optional<kv::BatchResponse>> answer;
      all->group_.store(1).Execute(std::move(request), [answer](kv::BatchResponse response) {
        answer.Set(std::move(response));
      });
      co_return co_await answer.GetFuture();
    }
    StoreGateways* const all;
    bool crashed = false;
    SkewedClock wall;
    hlc::HybridClock clock;
    RangeCache ranges{
        {.range = kv::RangeId(1), .replicas = {kv::NodeId(1)}, .leaseholder = kv::NodeId(1)}};
    Router router;
    GatewayDb db;
  };

  store::StoreGroup group_;
  VirtualExecutor executor_{&group_.time(), 1'000'000};
  std::map<kv::NodeId, std::unique_ptr<Gateway>> gateways_;
  std::vector<std::unique_ptr<Gateway>> crashed_;
  std::map<uint64_t, int> requests_;
  TaskScope scope_;
};

}  // namespace steno::txn
