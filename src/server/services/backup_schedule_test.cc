#include "server/services/backup_schedule.h"

#include <gtest/gtest.h>

#include <algorithm>

namespace steno::server {
namespace {

class BackupScheduleTest : public testing::Test {
 protected:
  static constexpr int64_t kMinuteUs = 60'000'000;
  static constexpr int64_t kIntervalUs = 5 * kMinuteUs;
  static constexpr int64_t kDayUs = 1440 * kMinuteUs;
  static constexpr BackupLane kChain = BackupLane::kIncremental;
  static constexpr BackupLane kFull = BackupLane::kFull;

  BackupScheduleTest() { schedule_.Adopt({"/backups", "", 30 * kDayUs}, now_us_); }

  kv::Timestamp Now() const { return kv::Timestamp::FromWall(now_us_); }
  std::string_view Due(BackupLane lane, uint32_t node = 1) const {
    const auto kind = schedule_.Due(lane, node, now_us_, kIntervalUs);
    return kind.has_value() ? NameOf(*kind) : "nothing";
  }
  void Begin(BackupLane lane) {
    const auto kind = schedule_.Due(lane, 1, now_us_, kIntervalUs);
    ASSERT_TRUE(kind.has_value());
    schedule_.Begin(lane, kind.value_or(BackupKind::kFull), 1, now_us_);
    if (kind != BackupKind::kPrune) schedule_.Hold(lane, Now(), Now());
  }
  void Finish(BackupLane lane, bool full, kv::Timestamp upto) {
    BackupOutcome outcome;
    outcome.full = full;
    outcome.upto = outcome.settled = upto;
    schedule_.End(lane, outcome, now_us_, kIntervalUs);
    EXPECT_EQ(BackupSchedule::Decode(schedule_.Encode()), schedule_);
  }
  void Run(BackupLane lane, bool full = false) {
    Begin(lane);
    Finish(lane, full, Now());
  }
  void Fail(BackupLane lane) {
    Begin(lane);
    BackupOutcome outcome;
    outcome.error = "no route";
    schedule_.End(lane, outcome, now_us_, kIntervalUs);
  }

  int64_t now_us_ = 20'000 * kDayUs;
  BackupSchedule schedule_;
};

TEST_F(BackupScheduleTest, IncrementalBackupsGoOnBesideALongFullOne) {
  EXPECT_EQ(Due(kFull), "nothing");
  Run(kChain, /*full=*/true);
  EXPECT_EQ(Due(kChain), "nothing");
  EXPECT_EQ(Due(kFull), "prune");
  Run(kFull);
  EXPECT_EQ(Due(kFull), "nothing");
  now_us_ += kDayUs;
  Begin(kFull);
  const kv::Timestamp full = Now();
  for (int i = 0; i < 30; ++i, now_us_ += kIntervalUs) {
    Run(kChain);
    EXPECT_FALSE(schedule_.ExpireHold(kFull, /*lease_expires_us=*/now_us_, now_us_));
    EXPECT_LT(schedule_.ProtectedTime(), full);
    EXPECT_EQ(schedule_.OverdueUs(now_us_, kIntervalUs), 0);
  }
  const kv::Timestamp previous = schedule_.Previous();
  Finish(kFull, /*full=*/true, full);
  EXPECT_EQ(schedule_.Previous(), previous);
  EXPECT_EQ(schedule_.RestorableTo(), previous);
  EXPECT_GT(schedule_.ProtectedTime(), full);
  EXPECT_EQ(std::ranges::count(schedule_.ended_runs(), BackupKind::kFull, &BackupRun::kind), 2);
  EXPECT_EQ(schedule_.ended_runs().size(), 15);
}

TEST_F(BackupScheduleTest, HoldsHistoryThroughAnHourOfFailures) {
  Run(kChain, /*full=*/true);
  const kv::Timestamp last = Now();
  for (int i = 0; i < 5; ++i) {
    now_us_ += 2 * kIntervalUs;
    Fail(kChain);
    EXPECT_FALSE(schedule_.ExpireHold(kChain, 0, now_us_));
    EXPECT_LT(schedule_.ProtectedTime(), last);
  }
  EXPECT_EQ(schedule_.Error(now_us_), "no route");
  EXPECT_GT(schedule_.OverdueUs(now_us_, kIntervalUs), 39 * kMinuteUs);
  now_us_ += 2 * kIntervalUs;
  EXPECT_TRUE(schedule_.ExpireHold(kChain, 0, now_us_));
  EXPECT_TRUE(schedule_.ProtectedTime().empty());
  EXPECT_TRUE(schedule_.Previous().empty());
  Run(kChain, /*full=*/true);
  EXPECT_EQ(schedule_.Error(now_us_), "");
}

TEST_F(BackupScheduleTest, OtherNodesRetryFirst) {
  Fail(kChain);
  EXPECT_EQ(Due(kChain, 2), "nothing");
  now_us_ += 5'000'000;
  EXPECT_EQ(Due(kChain, 1), "nothing");
  EXPECT_EQ(Due(kChain, 2), "incremental");
}

TEST_F(BackupScheduleTest, ASuccessorKeepsTheHoldOfAnInterruptedRun) {
  Begin(kChain);
  const kv::Timestamp held = schedule_.ProtectedTime();
  now_us_ += kMinuteUs;
  Begin(kChain);
  EXPECT_EQ(schedule_.ProtectedTime(), held);
  EXPECT_EQ(schedule_.ended_runs().at(0).state, BackupRunState::kInterrupted);
}

TEST_F(BackupScheduleTest, PrunesNothingAtANewLocationBeforeItsOwnFullBackup) {
  Run(kChain, /*full=*/true);
  const kv::Timestamp held = schedule_.ProtectedTime();
  schedule_.Adopt({"/elsewhere", "", 0}, now_us_);
  EXPECT_TRUE(schedule_.RestorableTo().empty());
  EXPECT_EQ(schedule_.ProtectedTime(), held);
  Fail(kChain);
  now_us_ += kDayUs;
  EXPECT_EQ(Due(kFull), "nothing");
}

TEST_F(BackupScheduleTest, RefusesATruncatedRecord) {
  Run(kChain, /*full=*/true);
  Begin(kFull);
  const std::string bytes = schedule_.Encode();
  for (size_t size = 1; size < bytes.size(); ++size) {
    EXPECT_FALSE(BackupSchedule::Decode(bytes.substr(0, size)).has_value()) << size;
  }
}

}  // namespace
}  // namespace steno::server
