// Random transactions from three gateways with skewed clocks, over ranges that
// split, lose requests and answers, execute them late, move their leaseholder
// and reorder, while gateways crash (random_txns_test_util.h says what must
// hold). Nothing may be left behind.
#include <gtest/gtest.h>

#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "kv/txn/random_gateways_test_util.h"
#include "kv/txn/random_txns_test_util.h"
#include "kv/txn/time_test_util.h"
#include "kv/txn/txn_test_util.h"
#include "testing/scaled_count.h"

namespace steno::txn {
namespace {

constexpr int kClients = 6;
constexpr int kTxnsPerClient = 25;

class World {
 public:
  explicit World(uint64_t seed)
      : rng_(seed), faulty_(rng_.Chance(3, 4)), splits_(rng_.Between(0, 4)) {
    cluster_.fault = [this](const kv::BatchRequest& batch) { return DrawFault(batch); };
    cluster_.delay_ns = [this] { return rng_.Between(0, 3) * kNsPerMs; };
    cluster_.late_ns = [this] {
      return rng_.Between(1, rng_.Chance(1, 4) ? 40'000 : 40) * kNsPerMs;
    };
    if (rng_.Chance(1, 2)) {
      while (splits_ > 0) Split();
    }
  }
  ~World() { executor_.Drop(); }

  void Run() {
    int running = kClients;
    for (int i = 0; i < kClients; ++i) scope_.Spawn(&executor_, Client(i, &running));
    time_.RunFor(int64_t{3600} * 1000 * kNsPerMs, [&running] { return running == 0; });
    ASSERT_EQ(running, 0) << "the clients hang";
    // What is in the background ends, too: no lock outlives its transaction.
    // Who meets an intent settles it.
    faulty_ = false;
    time_.RunFor(60'000 * kNsPerMs);
    int sweeping = 1;
    scope_.Spawn(&executor_, Sweep(&sweeping));
    time_.RunFor(60'000 * kNsPerMs, [&sweeping] { return sweeping == 0; });
    ASSERT_EQ(sweeping, 0) << "what was left behind is not settled";
    time_.RunFor(5'000 * kNsPerMs);
    for (const kv::TxnId& txn : gateways_.lost()) cluster_.ranges.EndSilent(txn);
    EXPECT_TRUE(cluster_.ranges.locks.empty()) << cluster_.ranges.locks.begin()->first;
    EXPECT_TRUE(cluster_.store.intents.empty()) << cluster_.store.intents.begin()->first;
    RandomTxns::Data data;
    for (const auto& [key, versions] : cluster_.store.data) {
      for (const auto& [ts, version] : versions) data[key][ts] = version.value;
    }
    txns_.Check(data);
  }

  std::map<std::string, int>& counts() { return txns_.counts; }

 private:
  void Split() {
    --splits_;
    range_walls_.push_back(std::make_unique<SkewedClock>(&wall_, rng_.Between(-200'000, 200'000)));
    cluster_.ranges.Split(kv::Key(1, static_cast<char>('b' + rng_.Below(RandomTxns::kKeys - 1))),
                          range_walls_.back().get());
  }

  Task<void> Sweep(int* sweeping) {
    for (;;) {
      const std::unique_ptr<kv::Txn> txn = gateways_.db().Begin({.label = "sweep"});
      kv::Span span{"a", "z"};
      for (;;) {
        const kv::KvResult<kv::ScanPage> page = co_await txn->Scan(span, {});
        if (!page.has_value() || !page->resume.has_value()) break;
        span.start = *page->resume;
      }
      co_await txn->Rollback();
      if (cluster_.store.intents.empty()) break;
      co_await Sleep(1'000 * kNsPerMs);
    }
    *sweeping = 0;
  }

  Fault DrawFault(const kv::BatchRequest& batch) {
    if (!faulty_) return Fault::kNone;
    if (rng_.Chance(1, 100)) {
      cluster_.leaseholder = kv::NodeId(static_cast<uint32_t>(rng_.Between(1, 3)));
    }
    if (splits_ > 0 && rng_.Chance(1, 60)) Split();
    if (!rng_.Chance(1, 12)) return Fault::kNone;
    const bool writes = kv::InfoOf(batch.requests.back()).writes;
    switch (rng_.Below(writes ? 7 : 4)) {
      case 0:
        return Fault::kLoseRequest;
      case 1:
        return Fault::kLoseAnswer;
      case 2:
        return Fault::kUnavailable;
      case 3:
        return Fault::kNotLeaseholder;
      case 4:
        return Fault::kAmbiguousLost;
      case 5:
        return Fault::kLate;
      default:
        return Fault::kAmbiguousDone;
    }
  }

  Task<void> Client(int client, int* running) {
    for (int i = 0; i < kTxnsPerClient; ++i) {
      for (const kv::TxnId& txn : gateways_.lost()) cluster_.ranges.EndSilent(txn);
      const RandomGateways::Running begun = gateways_.Begin(std::to_string(client));
      if (faulty_ && rng_.Chance(1, 50)) {
        co_await Sleep(rng_.Between(0, 30) * kNsPerMs);
        gateways_.Crash();
      }
      co_await gateways_.End(begun);
      co_await Sleep(rng_.Between(0, 5) * kNsPerMs);
    }
    --*running;
  }

  Rng rng_;
  bool faulty_;
  int64_t splits_;  // that are still to come
  RandomTxns txns_{&rng_};
  VirtualTime time_{1'000'000'000, &rng_};
  ManualClock& wall_ = time_.clock();
  VirtualExecutor executor_{&time_};
  SkewedClock range_wall_{&wall_, 100'000};
  FakeCluster cluster_{&range_wall_, RandomGateways::kMaxOffsetUs};
  std::vector<std::unique_ptr<SkewedClock>> range_walls_;
  RandomGateways gateways_{{.txns = &txns_,
                            .rng = &rng_,
                            .executor = &executor_,
                            .wall = &wall_,
                            .skew_us_max = 200'000,
                            .send = [this](kv::NodeId node, kv::BatchRequest request) {
                              return cluster_.SendTo(node, std::move(request));
                            }}};
  TaskScope scope_;
};

TEST(TxnRandom, HistoriesAreSerializableAndReadsAreFresh) {
  std::map<std::string, uint64_t> counts;
  for (uint64_t seed = 1; seed <= ScaledCount(200) && !testing::Test::HasFailure(); ++seed) {
    SCOPED_TRACE(seed);
    World world(seed);
    world.Run();
    for (const auto& [what, count] : world.counts()) counts[what] += count;
  }
  // The histories are worth something.
  EXPECT_GT(counts["committed"], ScaledCount(5000));
  EXPECT_GT(counts["commit failed"], ScaledCount(100));
  EXPECT_GT(counts["operation failed"], ScaledCount(500));
  EXPECT_GT(counts["cut read"], ScaledCount(1000));
  EXPECT_GT(counts["skipped"], ScaledCount(100));
  EXPECT_GT(counts["crashed"], ScaledCount(100));
}

}  // namespace
}  // namespace steno::txn
