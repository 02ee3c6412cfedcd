// Commits over two ranges of three stores, at each of whose steps somebody ends: the gateway, or
// the leaseholder of one of the ranges. Each request that leaves is a step, and each answer that
// comes back. Whatever it is, the transaction is there as a whole or not at all, as its client was
// told, and nothing of it stays behind.
#include <gtest/gtest.h>

#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "kv/store/store_group_test_util.h"
#include "kv/txn/db.h"
#include "kv/txn/time_test_util.h"
#include "kv/txn/txn_test_util.h"

namespace steno::txn {
namespace {

constexpr int64_t kSilenceNs = 3'000 * kNsPerMs;
constexpr VirtualTime::Life kGatewaysLife = 1'000'000;
constexpr int kStores = 3;

enum class Victim { kGateway, kFirstRange, kSecondRange };

class CommitSteps {
 public:
  CommitSteps(int strike_at, Victim victim, bool cuts_power)
      : strike_at_(strike_at), victim_(victim), cuts_power_(cuts_power), group_(Options()) {}
  ~CommitSteps() { executor_.Drop(); }

  // False: the transaction has ended before.
  bool Run() {
    EXPECT_TRUE(group_.WaitForVoters(kStores));
    EXPECT_TRUE(group_.Put("a", "0") && group_.Put("z", "0"));
    writer_.emplace(this, 1);
    reader_.emplace(this, 2);
    std::string told;
    scope_.Spawn(&executor_, Write(&writer_->db, &told));
    VirtualTime& time = group_.time();
    time.RunUntil(60'000, [&] { return due_ || !told.empty(); });
    // The client is told before all is done.
    time.RunUntil(3'000, [this] { return due_; });
    if (due_) Strike();
    if (!writer_->crashed) {
      EXPECT_TRUE(time.RunUntil(60'000, [&] { return !told.empty(); })) << "the commit hangs";
    }
    CheckEnd(told);
    return due_;
  }

 private:
  struct Gateway final : NodeSender {
    Gateway(CommitSteps* of, uint64_t seed)
        : all(of),
          clock(&of->group_.time().clock(), 500'000),
          router({.nodes = this, .ranges = &ranges, .clock = &clock.clock()}, Rng(seed)),
          db(&router, &clock, &of->executor_, SettingsAt(kNewestFormat), Rng(seed + 10)) {}
    Task<std::optional<kv::BatchResponse>> SendTo(kv::NodeId node,
                                                  kv::BatchRequest request) override {
      co_await all->Step(this);
      std::optional<kv::BatchResponse> response;
      if (!crashed) response = co_await all->Send(static_cast<int>(node.value()), request);
      co_await all->Step(this);
      if (!crashed) co_return response;
      const Promise<std::optional<kv::BatchResponse>> never;
      co_return co_await never.GetFuture();
    }
    CommitSteps* const all;
    bool crashed = false;
    hlc::HybridClock clock;
    RangeCache ranges{{.range = kv::RangeId(1),
                       .replicas = {kv::NodeId(1), kv::NodeId(2), kv::NodeId(3)},
                       .leaseholder = kv::NodeId()}};
    Router router;
    GatewayDb db;
  };

  store::GroupOptions Options() {
    store::GroupOptions options{.nodes = kStores, .borders = {"m"}};
    options.on_left_behind = [this](std::vector<kv::IntentInWay> intents) {
      if (reader_.has_value()) reader_->db.SettleLeftBehind(std::move(intents));
    };
    return options;
  }

  // Waits until somebody has ended, where that is due.
  Task<void> Step(const Gateway* gateway) {
    if (!commits_ || gateway != &*writer_ || ++steps_ != strike_at_) co_return;
    due_ = true;
    co_await struck_.GetFuture();
  }

  Task<std::optional<kv::BatchResponse>> Send(int n, kv::BatchRequest request) {
    co_await Sleep(kNsPerMs);
    if (!group_.running(n)) co_return std::nullopt;
    const Promise<std::optional<kv::BatchResponse>> answer;
    group_.store(n).Execute(std::move(request), [answer](kv::BatchResponse response) {
      answer.Set(std::move(response));
    });
    group_.time().At(kGatewaysLife, kSilenceNs, [answer] { answer.Set(std::nullopt); });
    co_return co_await answer.GetFuture();
  }

  void Strike() {
    if (victim_ == Victim::kGateway) {
      writer_->crashed = true;
    } else {
      const kv::RangeId range(victim_ == Victim::kFirstRange ? 1 : 2);
      for (int n = 1; n <= kStores; ++n) {
        const auto status = group_.Status(n, range);
        if (!status.has_value() || !status->serves) continue;
        cuts_power_ ? group_.CutPower(n) : group_.Kill(n);
      }
    }
    struck_.Set(true);
    group_.time().Run(2'000);
    for (int n = 1; n <= kStores; ++n) {
      if (!group_.running(n)) group_.Start(n);
    }
  }

  Task<void> Write(kv::Db* db, std::string* told) {
    const std::unique_ptr<kv::Txn> txn = db->Begin({.label = "writer"});
    const auto read = co_await txn->Get("a", {.lock = kv::LockStrength::kExclusive});
    EXPECT_TRUE(read.has_value());
    txn->Put("a", "1");
    txn->Put("z", "1");
    // What it has read is old enough to be proven again first.
    co_await Sleep(100 * kNsPerMs);
    commits_ = true;
    const auto committed = co_await txn->Commit();
    if (committed.has_value()) {
      *told = "committed";
    } else {
      *told = committed.error().kind == kv::ErrorKind::kAmbiguous ? "unknown" : "failed";
    }
  }

  Task<void> Read(kv::Db* db, std::string* seen) {
    std::string values;
    while (values.size() != 2) {
      const std::unique_ptr<kv::Txn> txn = db->Begin({.label = "reader", .read_only = true});
      const auto rows = co_await txn->MultiGet({"a", "z"}, {});
      values.clear();
      if (!rows.has_value()) continue;
      for (const kv::GetResult& row : *rows) values += row.value.value_or("-");
    }
    *seen = values;
  }

  void CheckEnd(const std::string& told) {
    std::string seen;
    scope_.Spawn(&executor_, Read(&reader_->db, &seen));
    EXPECT_TRUE(group_.time().RunUntil(60'000, [&] { return !seen.empty(); })) << "cannot be read";
    EXPECT_TRUE(seen == "00" || seen == "11") << seen;
    if (told == "committed") EXPECT_EQ(seen, "11");
    if (told == "failed") EXPECT_EQ(seen, "00");
    // Records are kept for as long as requests may come late.
    group_.time().RunUntil(120'000, [this] { return group_.LeftBehind().empty(); });
    EXPECT_EQ(group_.LeftBehind(), "");
    // The first read may have seen announced intents, before recovery decided.
    std::string settled;
    scope_.Spawn(&executor_, Read(&reader_->db, &settled));
    group_.time().RunUntil(60'000, [&] { return !settled.empty(); });
    if (seen == "11" || told == "failed") EXPECT_EQ(settled, seen);
    EXPECT_TRUE(settled == "00" || settled == "11") << settled;
    EXPECT_TRUE(group_.WaitForVoters(kStores));
    for (int n = 2; n <= kStores; ++n) EXPECT_EQ(group_.Difference(1, n), "");
  }

  const int strike_at_;
  const Victim victim_;
  const bool cuts_power_;
  int steps_ = 0;
  bool commits_ = false;
  bool due_ = false;
  Promise<bool> struck_;
  store::StoreGroup group_;
  VirtualExecutor executor_{&group_.time(), kGatewaysLife};
  std::optional<Gateway> writer_;
  std::optional<Gateway> reader_;
  TaskScope scope_;
};

void StrikeAtEachStep(Victim victim, bool cuts_power) {
  int step = 1;
  while (!testing::Test::HasFailure()) {
    SCOPED_TRACE(step);
    CommitSteps steps(step, victim, cuts_power);
    if (!steps.Run()) break;
    ++step;
  }
  // Reads proven, intents, records and what settles them: to and fro, in two ranges.
  EXPECT_GT(step, 10);
  EXPECT_LT(step, 100);
}

TEST(CommitSteps, TheGatewayEnds) {
  StrikeAtEachStep(Victim::kGateway, /*cuts_power=*/false);
}
TEST(CommitSteps, TheLeaseholderOfTheRecordLosesPower) {
  StrikeAtEachStep(Victim::kFirstRange, /*cuts_power=*/true);
}
TEST(CommitSteps, AnotherLeaseholderIsKilled) {
  StrikeAtEachStep(Victim::kSecondRange, /*cuts_power=*/false);
}

}  // namespace
}  // namespace steno::txn
