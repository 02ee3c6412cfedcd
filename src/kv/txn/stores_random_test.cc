// Random transactions over real stores: three of them, with several ranges that
// split while stores are killed and cut off, gateways crash, and requests and
// answers get lost. See random_txns_test_util.h for what must hold. In the end
// nothing is left behind, and the replicas are equal.
#include <gtest/gtest.h>

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "kv/api/keys.h"
#include "kv/storage/mvcc_key.h"
#include "kv/store/store_group_test_util.h"
#include "kv/txn/random_gateways_test_util.h"
#include "kv/txn/random_txns_test_util.h"
#include "kv/txn/time_test_util.h"
#include "testing/scaled_count.h"

namespace steno::txn {
namespace {

constexpr int64_t kGatewaySilenceNs = 3'000 * kNsPerMs;
constexpr int kStoreCount = 3;
constexpr int kStoreClients = 4;
constexpr int kTxnsPerStoreClient = 60;
constexpr VirtualTime::Life kLifeOfGateways = 1'000'000;

class Stores {
 public:
  explicit Stores(uint64_t seed) : rng_(seed), faulty_(rng_.Chance(3, 4)), group_(Options()) {
    EXPECT_TRUE(group_.WaitForVoters(kStoreCount));
    gateways_.emplace(
        RandomGateways::Options{.txns = &txns_,
                                .rng = &rng_,
                                .executor = &executor_,
                                .wall = &group_.time().clock(),
                                .send = [this](kv::NodeId node, kv::BatchRequest request) {
                                  return Send(static_cast<int>(node.value()), std::move(request));
                                }});
  }
  ~Stores() { executor_.Drop(); }

  void Run() {
    int running = kStoreClients;
    for (int i = 0; i < kStoreClients; ++i) scope_.Spawn(&executor_, Client(i, &running));
    for (int i = 0; i < 1000 && running > 0; ++i) {
      group_.time().Run(rng_.Between(10, 400));
      if (faulty_) Strike();
    }
    Mend();
    faulty_ = false;
    group_.time().RunUntil(600'000, [&running] { return running == 0; });
    ASSERT_EQ(running, 0) << "the clients hang";
    // Records are kept for as long as requests may come late.
    group_.time().RunUntil(120'000, [this] { return group_.LeftBehind().empty(); });
    EXPECT_EQ(group_.LeftBehind(), "");
    ASSERT_TRUE(group_.WaitForVoters(kStoreCount));
    for (int n = 2; n <= kStoreCount; ++n) EXPECT_EQ(group_.Difference(1, n), "");
    txns_.Check(AllVersions());
  }

  std::map<std::string, int>& counts() { return txns_.counts; }

 private:
  store::GroupOptions Options() {
    store::GroupOptions options{.nodes = kStoreCount};
    for (char key = 'b'; key < 'a' + RandomTxns::kKeys; ++key) {
      if (rng_.Chance(1, 3)) options.borders.emplace_back(1, key);
    }
    options.on_left_behind = [this](std::vector<kv::IntentInWay> intents) {
      if (gateways_.has_value()) gateways_->db().SettleLeftBehind(std::move(intents));
    };
    return options;
  }

  Task<std::optional<kv::BatchResponse>> Send(int n, kv::BatchRequest request) {
    co_await Sleep(rng_.Between(0, 2) * kNsPerMs);
    const bool loses = faulty_ && rng_.Chance(1, 40);
    if (!group_.running(n) || (loses && rng_.Chance(1, 2))) {
      co_await Sleep(20 * kNsPerMs);
      co_return std::nullopt;
    }
    const Promise<std::optional<kv::BatchResponse>> answer;
    kv::Respond respond = [answer](kv::BatchResponse response) { answer.Set(std::move(response)); };
    const auto execute = [this, n](kv::BatchRequest part, kv::Respond done) {
      if (group_.running(n)) group_.store(n).Execute(std::move(part), std::move(done));
    };
    if (request.ranges.empty()) {
      execute(std::move(request), std::move(respond));
    } else {
      ++counts()["node batches"];
      scope_.Start(&executor_, kv::ServeNodeBatch(std::move(request), execute, std::move(respond)));
    }
    group_.time().At(kLifeOfGateways, kGatewaySilenceNs, [answer] { answer.Set(std::nullopt); });
    std::optional<kv::BatchResponse> response = co_await answer.GetFuture();
    if (loses) co_return std::nullopt;
    co_return response;
  }

  void Strike() {
    const int n = static_cast<int>(rng_.Between(1, kStoreCount));
    switch (rng_.Below(6)) {
      case 0:
        Mend();
        if (rng_.Chance(1, 2)) {
          group_.Kill(n);
        } else {
          group_.CutPower(n);
        }
        ++counts()["killed"];
        return;
      case 1:
        Mend();
        group_.Cut(n, true);
        return;
      case 2:
        group_.SplitLater(n, std::string(1, static_cast<char>('b' + rng_.Below(5))), next_range_++);
        return;
      case 3:
        return gateways_->Crash();
      default:
        return Mend();
    }
  }
  void Mend() {
    for (int n = 1; n <= kStoreCount; ++n) {
      group_.Cut(n, false);
      if (!group_.running(n)) group_.Start(n);
    }
  }

  Task<void> Client(int client, int* running) {
    for (int i = 0; i < kTxnsPerStoreClient; ++i) {
      co_await gateways_->End(gateways_->Begin(std::to_string(client)));
      co_await Sleep(rng_.Between(0, 20) * kNsPerMs);
    }
    --*running;
  }

  RandomTxns::Data AllVersions() const {
    RandomTxns::Data data;
    const auto it = group_.engine(1).NewIterator(storage::Cf::kData, {});
    for (it->Seek(""); it->Valid(); it->Next()) {
      RandomTxns::Value value;
      if (it->value()[0] != 0) value = std::string(it->value().substr(1));
      data[kv::Key(storage::MvccUserKey(it->key()))][storage::MvccTimestamp(it->key())] = value;
    }
    return data;
  }

  Rng rng_;
  bool faulty_;
  RandomTxns txns_{&rng_};
  store::StoreGroup group_;
  VirtualExecutor executor_{&group_.time(), kLifeOfGateways};
  std::optional<RandomGateways> gateways_;
  uint64_t next_range_ = 100;
  TaskScope scope_;
};

TEST(TxnOverStores, HistoriesAreSerializableAndNothingIsLeftBehind) {
  std::map<std::string, uint64_t> counts;
  for (uint64_t seed = 1; seed <= ScaledCount(40) && !testing::Test::HasFailure(); ++seed) {
    SCOPED_TRACE(seed);
    Stores stores(seed);
    stores.Run();
    for (const auto& [what, count] : stores.counts()) counts[what] += count;
  }
  EXPECT_GT(counts["committed"], ScaledCount(2000));
  EXPECT_GT(counts["crashed"], ScaledCount(50));
  EXPECT_GT(counts["node batches"], ScaledCount(100));
  EXPECT_GT(counts["killed"], ScaledCount(50));
}

}  // namespace
}  // namespace steno::txn
