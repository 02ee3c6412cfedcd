// A cluster of a few ranges for the tests of this module: real semantics over a std::map, on
// virtual time, with answers and requests that get lost, or come late, on command.
#pragma once

#include <algorithm>
#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "base/rng.h"
#include "kv/api/keys.h"
#include "kv/api/node_batch.h"
#include "kv/api/request_info.h"
#include "kv/hlc/hybrid_clock.h"
#include "kv/txn/fake_ranges_test_util.h"
#include "kv/txn/fake_store_test_util.h"
#include "kv/txn/router.h"
#include "kv/txn/settings_test_util.h"
#include "runtime/clock.h"
#include "runtime/task.h"
#include "testing/letter_columns.h"
#include "testing/virtual_time.h"

namespace steno::txn {

// A wall clock that is off by a constant.
class SkewedClock : public Clock {
 public:
  SkewedClock(const Clock* base, int64_t skew_us) : base_(base), skew_us_(skew_us) {}
  int64_t MonotonicNs() const override { return base_->MonotonicNs(); }
  int64_t WallUs() const override { return base_->WallUs() + skew_us_; }

 private:
  const Clock* const base_;
  const int64_t skew_us_;
};

enum class Fault {
  kNone,
  kLoseRequest,    // no answer, not executed
  kLoseAnswer,     // no answer, executed
  kUnavailable,    // refused, not executed
  kOverloaded,     // likewise
  kAmbiguousLost,  // the range does not know; not executed
  kAmbiguousDone,  // the range does not know; executed
  kNotLeaseholder,
  kDistrustedClock,
  kLate,  // no answer; executed some time later
};

class FakeCluster : public NodeSender {
 public:
  // How long an intent may be in the way before others settle it, and an older one in that of a
  // commit.
  static constexpr int64_t kPatienceNs = 1'000'000'000;
  static constexpr int64_t kYieldNs = 50'000'000;

  FakeCluster(const Clock* clock, int64_t max_offset_us)
      : ranges(clock, max_offset_us),
        store(&ranges, &leaseholder, clock, max_offset_us),
        clock_(clock) {}

  kv::NodeId leaseholder{1};
  FakeRanges ranges;
  FakeStore store;
  bool node_batches = false;
  bool SendsNodeBatches() const override { return node_batches; }
  // Called for each request; the faults of tests.
  std::function<Fault(const kv::BatchRequest&)> fault = [](const kv::BatchRequest&) {
    return Fault::kNone;
  };
  // Called before each execution at the leaseholder.
  std::function<void(kv::NodeId, const kv::BatchRequest&)> observe = [](kv::NodeId,
                                                                        const kv::BatchRequest&) {};
  // How long a request and an answer travel.
  std::function<int64_t()> delay_ns = [] { return 0; };
  // How late a request is that comes late.
  std::function<int64_t()> late_ns = [] { return 0; };

  hlc::HybridClock& hlc() { return ranges.ClockOf(kv::RangeId(1)); }

  Task<std::optional<kv::BatchResponse>> SendTo(kv::NodeId node,
                                                kv::BatchRequest request) override {
    const Fault what = fault(request);
    if (const int64_t ns = delay_ns(); ns > 0) co_await Sleep(ns);
    observe(node, request);
    if (what == Fault::kLate) {
      late_.Start(co_await CurrentExecutor{}, ExecuteLate(std::move(request), late_ns()));
      co_return std::nullopt;
    }
    if (what == Fault::kLoseRequest) co_return std::nullopt;
    if (what == Fault::kUnavailable) co_return FakeStore::Refuse(kv::Unavailable{"out of order"});
    if (what == Fault::kOverloaded)
      co_return FakeStore::Refuse(kv::Unavailable{"too many requests", true});
    if (what == Fault::kDistrustedClock)
      co_return FakeStore::Refuse(kv::TxnAborted{"the clock was wrong"});
    if (what == Fault::kNotLeaseholder) co_return FakeStore::Refuse(kv::NotLeaseholder{});
    if (what == Fault::kAmbiguousLost)
      co_return FakeStore::Refuse(kv::Ambiguous{"the lease was lost"});
    if (node != leaseholder) co_return FakeStore::Refuse(kv::NotLeaseholder{leaseholder});
    kv::BatchResponse response = co_await Serve(std::move(request));
    if (const int64_t ns = delay_ns(); ns > 0) co_await Sleep(ns);
    if (what == Fault::kLoseAnswer) co_return std::nullopt;
    if (what == Fault::kAmbiguousDone)
      co_return FakeStore::Refuse(kv::Ambiguous{"the lease was lost"});
    co_return response;
  }

 private:
  Task<void> ExecuteLate(kv::BatchRequest request, int64_t ns) {
    co_await Sleep(ns);
    (void)co_await Serve(std::move(request));
  }

  Task<void> ServePart(kv::BatchRequest part, kv::Respond respond) {
    respond(co_await Serve(std::move(part)));
  }

  // Waits for locks and intents.
  Task<kv::BatchResponse> Serve(kv::BatchRequest request) {
    if (!request.ranges.empty()) {
      Executor* const executor = co_await CurrentExecutor{};
      const kv::ExecuteAtRange execute = [this, executor](kv::BatchRequest part, kv::Respond done) {
        late_.Start(executor, ServePart(std::move(part), std::move(done)));
      };
      const Promise<kv::BatchResponse> all;
      kv::Respond respond = [all](kv::BatchResponse response) { all.Set(std::move(response)); };
      co_await kv::ServeNodeBatch(std::move(request), execute, std::move(respond));
      co_return co_await all.GetFuture();
    }
    const int64_t began_ns = clock_->MonotonicNs();
    kv::Timestamp limit;
    for (;;) {
      if (auto wrong = ranges.WrongRange(request)) co_return FakeStore::Refuse(*std::move(wrong));
      if (limit.empty()) {
        // What was acknowledged before is not above this clock.
        limit = std::max(request.txn.read_ts, std::min(request.txn.uncertainty_limit,
                                                       ranges.ClockOf(request.range).Now()));
      }
      if (const std::optional<kv::Key> taken = ranges.TakeLocks(request)) {
        if (!co_await ranges.AwaitLock(*taken, request.txn.id)) {
          co_return FakeStore::Refuse(kv::TxnAborted{"the transaction has ended"});
        }
        continue;
      }
      const auto in_way = store.InWay(request, limit);
      if (in_way == store.intents.end()) {
        kv::BatchResponse response = store.Execute(request);
        const bool newer =
            !response.ok() && (std::holds_alternative<kv::ReadUncertain>(response.refusal()) ||
                               std::holds_alternative<kv::WriteTooOld>(response.refusal()));
        if (!newer || !std::exchange(request.txn.can_forward_read_ts, false)) co_return response;
        limit = request.txn.read_ts = request.txn.uncertainty_limit =
            ranges.ClockOf(request.range).Now();
        continue;
      }
      const FakeStore::Intent& intent = in_way->second;
      const auto* stage = std::get_if<kv::StageRequest>(&request.requests[0]);
      const bool younger = stage != nullptr && std::pair(stage->owner.began, request.txn.id) >
                                                   std::pair(intent.owner.began, intent.txn);
      const int64_t now_ns = clock_->MonotonicNs();
      const bool yield = younger && now_ns - began_ns >= kYieldNs;
      if (yield || now_ns - intent.since_ns >= kPatienceNs) {
        co_return FakeStore::Refuse(
            kv::IntentInWay{in_way->first, intent.txn, intent.ts, intent.owner, yield});
      }
      co_await Sleep(1'000'000);
    }
  }

  const Clock* const clock_;
  TaskScope late_;
};

}  // namespace steno::txn
