// Two nodes of coordination over a cluster in memory, on virtual time.
#pragma once

#include <gtest/gtest.h>

#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "coord/coordination.h"
#include "coord/finish.h"
#include "kv/txn/db.h"
#include "kv/txn/txn_test_util.h"

namespace steno::coord {

inline constexpr int64_t kMaxOffsetUs = 500'000;
inline constexpr int64_t kMinuteNs = 60'000'000'000;

class Other final : public Peers {
 public:
  Other(kv::NodeId self, kv::NodeId node, Coordination* other, Executor* executor)
      : self_(self), node_(node), other_(other), executor_(executor) {}

  kv::NodeId self() const override { return self_; }
  Task<std::vector<PeerAnswer>> AskAll(std::string question) override {
    std::vector<PeerAnswer> answers;
    answers.push_back({node_, co_await Ask(node_, std::move(question), 0)});
    co_return answers;
  }
  Task<std::optional<std::string>> Ask(kv::NodeId, std::string question, int64_t) override {
    asked_for_changes_ += Relay::IsFor(question) ? 1 : 0;
    if (delay_ns > 0) {
      executor_->PostAfter(
          delay_ns, [this, question] { other_->Answer(question, [](const std::string&) {}); });
      co_return std::nullopt;
    }
    const Promise<std::string> answer;
    other_->Answer(question, [answer](std::string text) { answer.Set(std::move(text)); });
    std::optional<std::string> text = co_await answer.GetFuture();
    if (loses_answers) text.reset();
    if (repeats) other_->Answer(question, [](const std::string&) {});
    co_return text;
  }
  void TellAll(const std::string& message) override {
    other_->Answer(message, [](const std::string&) {});
  }
  std::vector<kv::NodeId> Silent() const override { return {}; }

  int asked_for_changes() const { return asked_for_changes_; }
  bool loses_answers = false;
  bool repeats = false;  // each question
  int64_t delay_ns = 0;  // of questions, whose answers are lost then

 private:
  const kv::NodeId self_;
  const kv::NodeId node_;
  Coordination* const other_;
  Executor* const executor_;
  int asked_for_changes_ = 0;
};

class CoordTest : public testing::Test {
 protected:
  ~CoordTest() override { executor_.Drop(); }

  template <typename T>
  T Wait(Task<T> task) {
    const auto out = std::make_shared<std::optional<T>>();
    const auto run = [](Task<T> inner, std::shared_ptr<std::optional<T>> result) -> Task<void> {
      result->emplace(co_await inner);
    };
    scope_.Spawn(&executor_, run(std::move(task), out));
    time_.RunFor(kMinuteNs, [&out] { return out->has_value(); });
    EXPECT_TRUE(out->has_value()) << "still waiting";
    return *std::move(*out);
  }

  static TxnOp Puts(std::vector<std::pair<std::string, std::string>> rows, int64_t lease = 0) {
    TxnOp txn;
    for (auto& [key, value] : rows) {
      PutOp put;
      put.key = key;
      put.value = value;
      put.lease = lease;
      txn.success.emplace_back(std::move(put));
    }
    return txn;
  }
  static TxnOp Gets(const std::string& prefix) {
    RangeOp range;
    range.range = KeyRange::Prefix(prefix);
    TxnOp txn;
    txn.success.emplace_back(std::move(range));
    return txn;
  }
  static TxnOp Deletes(const std::string& key) {
    DeleteOp erase;
    erase.range.key = key;
    TxnOp txn;
    txn.success.emplace_back(std::move(erase));
    return txn;
  }
  // "a=1@2/2v1 b=..": value, revisions made and changed, version.
  static std::string Show(const TxnAnswer& answer) {
    std::string out;
    for (const KeyRecord& r : std::get<RangeAnswer>(answer.answers[0]).keys) {
      out += (out.empty() ? "" : " ") + r.key + "=" + r.value + "@" +
             std::to_string(r.create_revision) + "/" + std::to_string(r.mod_revision) + "v" +
             std::to_string(r.version);
    }
    return out;
  }
  std::string Read(const std::string& prefix) { return Show(*Wait(all_.keys.Run(Gets(prefix)))); }
  void Sweep() {
    const auto sweep = [](Keys* keys) -> Task<bool> {
      co_await keys->Sweep();
      co_return true;
    };
    Wait(sweep(&all_.keys));
  }

  VirtualTime time_;
  VirtualExecutor executor_{&time_};
  hlc::HybridClock clock_{&time_.clock(), kMaxOffsetUs};
  txn::FakeCluster cluster_{&time_.clock(), kMaxOffsetUs};
  txn::RangeCache ranges_{
      {.range = kv::RangeId(1), .replicas = {kv::NodeId(1)}, .leaseholder = kv::NodeId(1)}};
  txn::Router router_{{.nodes = &cluster_, .ranges = &ranges_, .clock = &time_.clock()}, Rng(1)};
  txn::GatewayDb db_{&router_,
                     &clock_,
                     &executor_,
                     txn::SettingsAt(kNewestFormat),
                     Rng(2),
                     {.retention_horizon = [this](int64_t age_us) {
        return clock_.Now().Plus(-age_us); }}};
  TaskScope scope_;
  // Two nodes that reach each other; the first serves all ranges.
  Other of_all_{kv::NodeId(1), kv::NodeId(2), &other_, &executor_};
  Other of_other_{kv::NodeId(2), kv::NodeId(1), &all_, &executor_};
  Coordination all_{&db_, &time_.clock(), &executor_, 11, &of_all_};
  Coordination other_{&db_, &time_.clock(), &executor_, 12, &of_other_};
};

}  // namespace steno::coord
