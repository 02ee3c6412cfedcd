#include "kv/cluster/range_table.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "kv/api/keys.h"
#include "kv/cluster/auditor.h"

namespace steno::cluster {
namespace {

const kv::NodeId kLeader(1);

StoreReport ReportOf(uint64_t id, const kv::Span& span, uint64_t generation) {
  StoreReport report;
  range::RangeDescriptor& descriptor = report.led.emplace_back().descriptor;
  descriptor = {
      .id = kv::RangeId(id), .span = span, .next_replica_id = 4, .generation = generation};
  for (uint32_t n = 1; n <= 3; ++n)
    descriptor.replicas.push_back({kv::NodeId(n), raft::ReplicaId(n)});
  return report;
}

const kv::Span kAll{kv::keys::kGlobalMin, kv::keys::kGlobalMax};
const kv::Span kLeft{kv::keys::kGlobalMin, "m"};
const kv::Span kRight{"m", kv::keys::kGlobalMax};

TEST(RangeTable, FollowsASplitAndAMergeInAnyOrder) {
  RangeTable table;
  table.OnReport(kLeader, ReportOf(1, kAll, 1), 0);
  table.OnReport(kLeader, ReportOf(2, kRight, 2), 0);
  EXPECT_FALSE(table.IsComplete());
  table.OnReport(kLeader, ReportOf(1, kAll, 1), 0);
  EXPECT_FALSE(table.IsComplete());
  table.OnReport(kLeader, ReportOf(1, kLeft, 2), 0);
  EXPECT_TRUE(table.IsComplete());
  table.OnReport(kLeader, ReportOf(1, kAll, 4), 0);
  table.OnReport(kLeader, ReportOf(2, kRight, 3), 0);
  EXPECT_EQ(table.size(), 1U);
  EXPECT_EQ(table.Find(kv::RangeId(2)), nullptr);
}

TEST(RangeTable, GivesNoticeOnlyOfReplicasThatANewerDescriptorRulesOut) {
  RangeTable table;
  table.OnReport(kLeader, ReportOf(1, kAll, 5), 0);
  const auto notices = [&](uint64_t range, uint64_t id, uint64_t generation, const kv::Key& start) {
    StoreReport report;
    report.held.push_back({kv::RangeId(range), raft::ReplicaId(id), generation, start});
    return table.OnReport(kv::NodeId(4), report, 0).size();
  };
  EXPECT_EQ(notices(1, 3, 2, kAll.start), 0U) << "it only lags";
  EXPECT_EQ(notices(1, 9, 6, kAll.start), 0U) << "it was added after the report";
  EXPECT_EQ(notices(2, 1, 6, "m"), 0U) << "it was split off after the report";
  EXPECT_EQ(notices(1, 9, 4, kAll.start), 1U) << "it was removed";
  EXPECT_EQ(notices(2, 1, 4, "m"), 1U) << "it was merged";
}

TEST(RangeTable, PausesMergesForLongerAfterEachLongFreeze) {
  constexpr int64_t kSecond = 1'000'000'000;
  RangeTable table;
  uint64_t generation = 0;
  int64_t now_ns = 0;
  for (const int64_t pause_s : {15, 30, 60}) {
    StoreReport frozen = ReportOf(2, kRight, ++generation);
    frozen.led[0].descriptor.frozen = range::Freeze{kv::RangeId(1), 1, kv::Timestamp(5)};
    table.OnReport(kLeader, frozen, now_ns);
    now_ns += 3 * kSecond;
    table.OnReport(kLeader, ReportOf(2, kRight, ++generation), now_ns);
    now_ns += pause_s * kSecond;
    table.Expire(now_ns - 1);
    EXPECT_TRUE(table.Find(kv::RangeId(2))->merges_later);
    table.Expire(now_ns);
    EXPECT_FALSE(table.Find(kv::RangeId(2))->merges_later);
  }
}

TEST(RangeTable, PausesMovesThatHaveNoEffectUntilTheRangeChanges) {
  RangeTable table;
  table.OnReport(kLeader, ReportOf(1, kAll, 1), 0);
  int64_t now_ns = 0;
  for (int i = 0; i < 3; ++i) {
    EXPECT_FALSE(table.Find(kv::RangeId(1))->moves_later);
    table.OnOrdered({.kind = Order::Kind::kAdd, .range = kv::RangeId(1), .node = kv::NodeId(4)},
                    now_ns);
    now_ns += 2'000'000'000;
    table.Expire(now_ns);
  }
  EXPECT_TRUE(table.Find(kv::RangeId(1))->moves_later);
  table.OnReport(kLeader, ReportOf(1, kAll, 2), now_ns);
  EXPECT_FALSE(table.Find(kv::RangeId(1))->moves_later);
}

TEST(Reports, SurviveEncodingAndRejectEveryTruncation) {
  StoreReport report = ReportOf(1, kAll, 5);
  report.locality = "zone=a";
  range::RangeDescriptor& descriptor = report.led[0].descriptor;
  descriptor.replicas[0].outgoing = true;
  descriptor.replicas[1].replaces = raft::ReplicaId(3);
  descriptor.has_merged = true;
  descriptor.right_neighbor = kv::RangeId(8);
  descriptor.frozen = range::Freeze{kv::RangeId(7), 6, kv::Timestamp(5)};
  const std::string bytes = report.Encode();
  const StoreReport decoded = StoreReport::Decode(bytes).value_or(StoreReport());
  EXPECT_EQ(decoded.led, report.led);
  EXPECT_EQ(decoded.locality, report.locality);
  for (size_t size = 0; size < bytes.size(); ++size) {
    EXPECT_FALSE(StoreReport::Decode(bytes.substr(0, size)).has_value()) << size;
  }
}

class AuditorTest : public ::testing::Test {
 protected:
  void SetUp() override {
    table_.OnReport(kLeader, ReportOf(1, kAll, 1), 0);
    ASSERT_FALSE(auditor_.Advance(&table_, 0, kIntervalUs, &stats_).has_value());
    order_ = auditor_.Advance(&table_, kIntervalUs, kIntervalUs, &stats_);
  }

  // Answers the current audit with these checksums of nodes 1, 2 and 3.
  void Answer(const std::vector<uint64_t>& checksums) {
    ASSERT_TRUE(order_.has_value());
    StoreReport report;
    report.audit = order_.value_or(PlannedOrder()).order.audit;
    for (uint32_t n = 1; n <= checksums.size(); ++n) {
      report.checksum = checksums[n - 1];
      auditor_.OnReport(kv::NodeId(n), report);
    }
    order_ = auditor_.Advance(&table_, kIntervalUs, kIntervalUs, &stats_);
  }
  uint64_t Corrupt() { return table_.Find(kv::RangeId(1))->corrupt.value(); }

  static constexpr int64_t kIntervalUs = 60'000'000;
  RangeTable table_;
  Auditor auditor_{0};
  AuditStats stats_;
  std::optional<PlannedOrder> order_;
};

TEST_F(AuditorTest, BlamesTheMinorityEvenIfItLeads) {
  Answer({7, 8, 8});
  EXPECT_EQ(Corrupt(), 0U);
  Answer({7, 8, 8});
  EXPECT_EQ(Corrupt(), 1U);
  EXPECT_EQ(stats_.differences, 1U);
}

TEST_F(AuditorTest, IgnoresADifferenceThatDoesNotRepeat) {
  Answer({8, 8, 7});
  Answer({9, 9, 9});
  EXPECT_EQ(stats_.audits, 2U);
  EXPECT_EQ(stats_.differences, 0U);
}

TEST_F(AuditorTest, BlamesNobodyWithoutAMajority) {
  Answer({1, 2, 3});
  Answer({1, 2, 3});
  EXPECT_EQ(Corrupt(), 0U);
  EXPECT_EQ(stats_.differences, 1U);
}

class AuditScheduleTest : public ::testing::Test {
 protected:
  static constexpr int64_t kMinuteUs = 60'000'000;
  static constexpr int64_t kDayMinutes = 1440;

  void SplitInto(uint64_t ranges) {
    const auto border = [](uint64_t i) { return kv::Key{'m', static_cast<char>(i)}; };
    for (uint64_t id = 1; id <= ranges; ++id) {
      const kv::Span span{id == 1 ? kAll.start : border(id - 1),
                          id == ranges ? kAll.end : border(id)};
      table_.OnReport(kLeader, ReportOf(id, span, ranges), 0);
    }
  }

  // Each audit takes one step. Returns the number of audits of each range.
  std::map<uint64_t, int> Pass(int64_t steps, int64_t step_us = kMinuteUs) {
    std::map<uint64_t, int> audits;
    for (int64_t step = 0; step < steps; ++step) {
      wall_us_ += step_us;
      const auto planned = auditor_.Advance(&table_, wall_us_, interval_us_, &stats_);
      if (!planned.has_value()) continue;
      ++audits[planned->order.range.value()];
      StoreReport report;
      report.audit = planned->order.audit;
      for (uint32_t n = 1; n <= 3; ++n) auditor_.OnReport(kv::NodeId(n), report);
    }
    return audits;
  }

  static auto EachOf(size_t ranges, int times) {
    return testing::AllOf(testing::SizeIs(ranges), testing::Each(testing::Pair(testing::_, times)));
  }

  int64_t interval_us_ = kDayMinutes * kMinuteUs;
  int64_t wall_us_ = 1'798'635'517'000'000;
  RangeTable table_;
  Auditor auditor_{0};
  AuditStats stats_;
};

TEST_F(AuditScheduleTest, AuditsEachRangeOncePerInterval) {
  SplitInto(7);
  EXPECT_THAT(Pass(2 * kDayMinutes), EachOf(7, 2));
}

TEST_F(AuditScheduleTest, SplitsCauseNoExtraAudits) {
  constexpr uint64_t kRanges = 48;
  for (uint64_t ranges = 1; ranges <= kRanges; ++ranges) {
    SplitInto(ranges);
    Pass(kDayMinutes / kRanges);
  }
  EXPECT_LE(stats_.audits, kRanges);
  EXPECT_THAT(Pass(kDayMinutes), EachOf(kRanges, 1));
}

TEST_F(AuditScheduleTest, SlowAuditsLeaveOutNoRange) {
  SplitInto(6);
  Pass(1);
  EXPECT_THAT(Pass(18, interval_us_ / 2), EachOf(6, 3));
}

TEST_F(AuditScheduleTest, ANewIntervalCausesNoBacklog) {
  SplitInto(7);
  Pass(1);
  interval_us_ = 0;
  EXPECT_THAT(Pass(kDayMinutes), testing::IsEmpty());
  interval_us_ = 70 * kMinuteUs;
  EXPECT_THAT(Pass(70), EachOf(7, 1));
}

}  // namespace
}  // namespace steno::cluster
