// Links that deliver every frame, but late, and for as long as the test runs.
#include <gtest/gtest.h>

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <tuple>
#include <utility>

#include "base/cluster_format.h"
#include "sim/three_nodes_test_util.h"

namespace steno::sim {
namespace {

enum class Delayed : uint8_t { kInbound, kOutbound, kBothWays };

class SlowLinks : public ThreeNodesTest {
 protected:
  static constexpr int64_t kFailoverNs = 12 * kNsPerSecond;

  explicit SlowLinks(const ClusterOptions& options = {.tuning = {}, .segment_bytes = 1 << 20})
      : ThreeNodesTest(options) {}

  void SetUp() override {
    ASSERT_EQ(Sql(0, "CREATE TABLE t (id int PRIMARY KEY, n int); INSERT INTO t VALUES (1, 0)"),
              "INSERT 0 1");
    Wait(5 * kNsPerSecond);
  }

  // Adds so much to the round trip between `slow` and each other node.
  void Delay(int slow, Delayed way, int64_t round_trip_ms) {
    const int64_t ns = round_trip_ms * kNsPerMs / (way == Delayed::kBothWays ? 2 : 1);
    for (const int n : cluster_.members()) {
      if (n == slow) continue;
      if (way != Delayed::kOutbound) network_.SetDelay(SimCluster::id(n), SimCluster::id(slow), ns);
      if (way != Delayed::kInbound) network_.SetDelay(SimCluster::id(slow), SimCluster::id(n), ns);
    }
  }
  void DelayAll(int64_t round_trip_ms) {
    for (const int n : cluster_.members()) Delay(n, Delayed::kBothWays, round_trip_ms);
  }
  int RangesLedBy(int n) {
    int led = 0;
    for (const store::RangeStatus& status : cluster_.Statuses(n)) led += status.leader ? 1 : 0;
    return led;
  }
  uint64_t TermOfFirstRange(int n) { return cluster_.Status(n).value().term; }
  void SplitTable() {
    ASSERT_EQ(Sql(0, "INSERT INTO t SELECT generate_series(2, 9), 0"), "INSERT 0 8");
    ASSERT_EQ(Sql(0, "ALTER TABLE t SPLIT AT VALUES (1), (2), (3), (4), (5), (6), (7), (8)"),
              "ALTER TABLE");
    Wait(20 * kNsPerSecond);
  }
};

class SlowLeader : public SlowLinks,
                   public testing::WithParamInterface<std::tuple<Delayed, int>> {};

// The ranges are idle, so their leaders must notice the delay without a request.
TEST_P(SlowLeader, LosesItsRangesAndGetsNoneBack) {
  const auto [way, round_trip_ms] = GetParam();
  SplitTable();
  const int slow = Leaseholder();
  ASSERT_GT(RangesLedBy(slow), 1);
  // A sudden delay would be a silence at first.
  for (int ms = 50; ms < round_trip_ms; ms += 50) {
    Delay(slow, way, ms);
    Wait(100 * kNsPerMs);
  }
  Delay(slow, way, round_trip_ms);
  Wait(kFailoverNs);
  for (int second = 0; second < 60; ++second) {
    ASSERT_EQ(RangesLedBy(slow), 0) << "after " << second << " s";
    Wait(kNsPerSecond);
  }
  EXPECT_EQ(Sql((slow + 1) % 3, "UPDATE t SET n = n + 1"), "UPDATE 9");
}

INSTANTIATE_TEST_SUITE_P(All, SlowLeader,
                         testing::Combine(testing::Values(Delayed::kInbound, Delayed::kOutbound,
                                                          Delayed::kBothWays),
                                          testing::Values(560, 620, 700, 3000)));

TEST_F(SlowLinks, ALeaderThatKeepsItsLeaseStays) {
  const int leader = Leaseholder();
  const uint64_t term = TermOfFirstRange(leader);
  Delay(leader, Delayed::kInbound, 400);
  for (int i = 0; i < 10; ++i) EXPECT_EQ(Sql(leader, "UPDATE t SET n = n + 1"), "UPDATE 1");
  EXPECT_EQ(TermOfFirstRange(leader), term);
}

TEST_F(SlowLinks, ALeaderStaysIfAllLinksAreSlow) {
  const int leader = Leaseholder();
  const uint64_t term = TermOfFirstRange(leader);
  DelayAll(560);
  for (int i = 0; i < 10; ++i) EXPECT_EQ(Sql(leader, "UPDATE t SET n = n + 1"), "UPDATE 1");
  DelayAll(800);
  Wait(30 * kNsPerSecond);
  DelayAll(0);
  EXPECT_EQ(Sql(leader, "UPDATE t SET n = n + 1"), "UPDATE 1");
  EXPECT_EQ(TermOfFirstRange(leader), term);
}

TEST_F(SlowLinks, ALeaderStaysIfSlowLinksJitter) {
  const int leader = Leaseholder();
  const uint64_t term = TermOfFirstRange(leader);
  DelayAll(560);
  Wait(5 * kNsPerSecond);
  for (int i = 0; i < 10; ++i) {
    DelayAll(i % 2 == 0 ? 450 : 560);
    Delay(leader, Delayed::kBothWays, 560);
    Wait(3 * kNsPerSecond);
  }
  EXPECT_EQ(TermOfFirstRange(leader), term);
}

TEST_F(SlowLinks, ALeaderStaysIfTheOnlyOtherVoterNeedsTheSameLink) {
  const int leader = Leaseholder();
  const uint64_t term = TermOfFirstRange(leader);
  cluster_.Crash((leader + 1) % 3, CrashKind::kPowerCut);
  Delay(leader, Delayed::kInbound, 560);
  Wait(30 * kNsPerSecond);
  EXPECT_EQ(TermOfFirstRange(leader), term);
}

class SlowHome : public SlowLinks {
 protected:
  SlowHome()
      : SlowLinks({.tuning = {.home_stable_ns = 3 * kNsPerSecond},
                   .regions = true,
                   .segment_bytes = 1 << 20}) {}
};

TEST_F(SlowHome, GetsItsLeasesBackOnlyWithItsLinks) {
  ASSERT_EQ(Sql(0, "ALTER TABLESPACE pg_default SET (home = 'r1')"), "ALTER TABLESPACE");
  ASSERT_EQ(Leaseholder(), 0);
  Delay(0, Delayed::kInbound, 560);
  Wait(kFailoverNs);
  // For the first minutes the node declines leases anyway, because it takes its links for lossy.
  for (int second = 0; second < 400; ++second) {
    ASSERT_EQ(RangesLedBy(0), 0) << "after " << second << " s";
    Wait(kNsPerSecond);
  }
  Delay(0, Delayed::kInbound, 0);
  Wait(90 * kNsPerSecond);
  EXPECT_EQ(Leaseholder(), 0);
}

// The delay of the slow node's inbound frames, and how far its clock is behind, in milliseconds.
using DelayAndSkew = std::pair<int, int>;

class SlowReader : public SlowLinks,
                   public testing::WithParamInterface<std::tuple<DelayAndSkew, ClusterFormat>> {
 protected:
  SlowReader()
      : SlowLinks({.tuning = {},
                   .format = static_cast<int64_t>(std::get<ClusterFormat>(GetParam())),
                   .segment_bytes = 1 << 20}) {}

  void SetUp() override {
    SlowLinks::SetUp();
    writer_ = Leaseholder();
    slow_ = (writer_ + 1) % 3;
    ASSERT_EQ(Sql(slow_, "SELECT n FROM t WHERE id = 1"), "0");
    const auto [delay_ms, behind_ms] = std::get<DelayAndSkew>(GetParam());
    Delay(slow_, Delayed::kInbound, delay_ms);
    Wait(8 * kNsPerSecond);
    cluster_.clock(slow_).SetSkewUs(int64_t{-behind_ms} * 1000);
    Wait(8 * kNsPerSecond);
  }

  int writer_ = 0;
  int slow_ = 0;
};

TEST_P(SlowReader, SeesEveryAcknowledgedWrite) {
  int value = 0;
  for (const char* begin : {"", "BEGIN", "BEGIN READ ONLY", "BEGIN ISOLATION LEVEL READ COMMITTED",
                            "BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY"}) {
    for (const char* query : {"SELECT n FROM t WHERE id = 1", "SELECT max(n) FROM t"}) {
      const std::string written = std::to_string(++value);
      ASSERT_EQ(Sql(writer_, "UPDATE t SET n = " + written), "UPDATE 1");
      if (*begin != '\0') Sql(slow_, begin);
      EXPECT_EQ(Sql(slow_, query), written) << begin << "; " << query;
      if (*begin != '\0') Sql(slow_, "COMMIT");
    }
  }
}

// The backup writes a key that every node keeps reading. Its commit is slow, and ends only if the
// range picks the timestamp.
TEST_P(SlowReader, BacksUpEveryAcknowledgedWrite) {
  using Upto = std::optional<kv::Timestamp>;
  const auto choose_time = [](server::BackupService* backups,
                              std::shared_ptr<Upto> upto) -> Task<void> {
    rpc::ExportQuery query{.span = kv::keys::IdCounters(), .after = {}, .upto = {}};
    const auto answer = co_await backups->Export(std::move(query));
    EXPECT_TRUE(answer.ok()) << answer.status();
    *upto = answer.ok() ? answer->upto : kv::Timestamp();
  };
  ASSERT_EQ(Sql(writer_, "UPDATE t SET n = 1"), "UPDATE 1");
  const kv::Timestamp written = cluster_.node(writer_).clock().Latest();
  const auto upto = std::make_shared<Upto>();
  cluster_.SpawnClient(slow_, choose_time(&cluster_.node(slow_).backups(), upto));
  for (int second = 0; second < 120 && !upto->has_value(); ++second) Wait(kNsPerSecond);
  ASSERT_TRUE(upto->has_value()) << "the backup has not begun after two minutes";
  EXPECT_GT(**upto, written);
}

INSTANTIATE_TEST_SUITE_P(
    All, SlowReader,
    testing::Combine(testing::Values(DelayAndSkew(400, 600), DelayAndSkew(800, 900),
                                     DelayAndSkew(1500, 1700)),
                     testing::Values(ClusterFormat::kEighth, ClusterFormat::kNinth)));

}  // namespace
}  // namespace steno::sim
