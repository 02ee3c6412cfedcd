// Gateways that run random transactions (random_txns_test_util.h), and crash: who runs one there
// hears nothing more, and another gateway takes its place.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/rng.h"
#include "kv/hlc/hybrid_clock.h"
#include "kv/txn/db.h"
#include "kv/txn/random_txns_test_util.h"
#include "kv/txn/txn_test_util.h"
#include "runtime/task.h"

namespace steno::txn {

class RandomGateways {
  struct Gateway;

 public:
  static constexpr int64_t kMaxOffsetUs = 500'000;

  // All pointers outlive the gateways.
  struct Options {
    RandomTxns* txns = nullptr;
    Rng* rng = nullptr;
    Executor* executor = nullptr;
    const Clock* wall = nullptr;
    // How far their clocks are off at most.
    int64_t skew_us_max = 0;
    // The way to a node; nullopt: no answer.
    std::function<Task<std::optional<kv::BatchResponse>>(kv::NodeId, kv::BatchRequest)> send;
  };
  struct Running {
    Gateway* gateway;
    std::shared_ptr<RandomTxns::Outcome> outcome;
    Promise<bool> done;
  };

  explicit RandomGateways(Options options) : options_(std::move(options)) {
    for (int i = 0; i < 3; ++i) gateways_.push_back(NewGateway());
  }
  RandomGateways(const RandomGateways&) = delete;

  GatewayDb& db() { return gateways_[0]->db; }
  // What gateways had begun that have crashed: their last words, which release locks, may be lost.
  const std::set<kv::TxnId>& lost() const { return lost_; }

  // Begins a transaction at one of them.
  Running Begin(std::string label) {
    std::shared_ptr<RandomTxns::Outcome> outcome = options_.txns->Begin();
    Gateway* const gateway = gateways_[options_.rng->Below(gateways_.size())].get();
    Running running{gateway, std::move(outcome), Promise<bool>()};
    running_.push_back(running);
    scope_.Spawn(options_.executor, Run(running, std::move(label)));
    return running;
  }
  // Waits until it has ended, or its gateway has crashed.
  Task<void> End(Running running) {
    co_await running.done.GetFuture();
    options_.txns->End(running.outcome);
  }

  void Crash() {
    std::unique_ptr<Gateway>& gateway = gateways_[options_.rng->Below(gateways_.size())];
    ++options_.txns->counts["crashed"];
    gateway->crashed = true;
    lost_.insert(gateway->txns.begin(), gateway->txns.end());
    std::erase_if(running_, [&gateway](const Running& running) {
      if (running.gateway != gateway.get()) return false;
      running.outcome->end = running.outcome->commits ? RandomTxns::Outcome::End::kUnknown
                                                      : RandomTxns::Outcome::End::kFailed;
      running.done.Set(true);
      return true;
    });
    crashed_.push_back(std::exchange(gateway, NewGateway()));
  }

 private:
  struct Gateway final : NodeSender {
    Gateway(const Options* of, int64_t skew_us)
        : options(of),
          wall(of->wall, skew_us),
          clock(&wall, kMaxOffsetUs),
          router({.nodes = this, .ranges = &ranges, .clock = &wall}, of->rng->Fork()),
          db(&router, &clock, of->executor,
             SettingsAt(skew_us % 2 == 0 ? kNewestFormat : kOldestServedFormat), of->rng->Fork()) {}
    // Once it has crashed nothing leaves it, and nothing that arrives is heard.
    Task<std::optional<kv::BatchResponse>> SendTo(kv::NodeId node,
                                                  kv::BatchRequest request) override {
      if (!crashed) {
        std::optional<kv::BatchResponse> response =
            co_await options->send(node, std::move(request));
        if (!crashed) co_return response;
      }
      const Promise<std::optional<kv::BatchResponse>> never;
      co_return co_await never.GetFuture();
    }
    const Options* const options;
    bool SendsNodeBatches() const override { return node_batches; }
    const bool node_batches = options->rng->Chance(3, 4);
    bool crashed = false;
    std::vector<kv::TxnId> txns;  // that it has begun
    SkewedClock wall;
    hlc::HybridClock clock;
    RangeCache ranges{{.range = kv::RangeId(1),
                       .replicas = {kv::NodeId(1), kv::NodeId(2), kv::NodeId(3)},
                       .leaseholder = kv::NodeId()}};
    Router router;
    GatewayDb db;
  };

  std::unique_ptr<Gateway> NewGateway() {
    const int64_t max = options_.skew_us_max;
    return std::make_unique<Gateway>(&options_, max == 0 ? 0 : options_.rng->Between(-max, max));
  }

  Task<void> Run(Running running, std::string label) {
    const std::unique_ptr<kv::Txn> txn = running.gateway->db.Begin({.label = std::move(label)});
    running.gateway->txns.push_back(txn->id());
    co_await options_.txns->Run(txn.get(), running.outcome.get());
    std::erase_if(running_, [&running](const Running& r) { return r.outcome == running.outcome; });
    running.done.Set(true);
  }

  const Options options_;
  std::vector<std::unique_ptr<Gateway>> gateways_;
  std::vector<std::unique_ptr<Gateway>> crashed_;
  std::vector<Running> running_;
  std::set<kv::TxnId> lost_;
  TaskScope scope_;
};

}  // namespace steno::txn
