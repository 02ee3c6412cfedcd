#include "server/cluster/served_time.h"

#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <vector>

#include "base/rng.h"

namespace steno::server {
namespace {

class ServedTimeTest : public testing::Test {
 protected:
  static constexpr int64_t kSecondUs = 1'000'000;
  static constexpr int64_t kStartS = 1'000'000'000;

  void Serve(int64_t seconds) {
    for (int64_t i = 0; i <= seconds; ++i) {
      if (i > 0) Pass(1);
      EXPECT_TRUE(served_->OnRead(record_, Now(), monotonic_s_ * kSecondUs * 1000));
      if (served_->NeedsRecording()) record_ = served_->AddedTo(record_);
    }
  }
  void Pass(int64_t seconds) {
    wall_s_ += seconds;
    monotonic_s_ += seconds;
  }
  void Restart() { served_ = std::make_unique<ServedTime>(); }
  kv::Timestamp Now() const { return kv::Timestamp::FromWall((kStartS + wall_s_) * kSecondUs); }
  kv::Timestamp Horizon(int64_t age_s) const {
    return served_->Before(Now(), age_s * kSecondUs, monotonic_s_ * kSecondUs * 1000);
  }
  // In seconds since the start.
  int64_t HorizonS(int64_t age_s) const { return Horizon(age_s).wall_us() / kSecondUs - kStartS; }

  std::unique_ptr<ServedTime> served_ = std::make_unique<ServedTime>();
  std::string record_;
  int64_t wall_s_ = 0;
  int64_t monotonic_s_ = 0;
};

TEST_F(ServedTimeTest, FollowsAGoodClock) {
  EXPECT_TRUE(Horizon(0).empty());
  Serve(100);
  EXPECT_EQ(HorizonS(30), 70);
  EXPECT_EQ(HorizonS(130), -30);
  Pass(1);
  EXPECT_EQ(HorizonS(30), 71);
}

TEST_F(ServedTimeTest, SkipsAStepOfTheClock) {
  Serve(100);
  wall_s_ += 5'000;
  EXPECT_EQ(HorizonS(30), 70);
  Serve(20);
  EXPECT_EQ(HorizonS(30), 90);
  Serve(20);
  EXPECT_EQ(HorizonS(30), 5'110);
}

TEST_F(ServedTimeTest, SkipsAnOutage) {
  Serve(100);
  Pass(5'000);
  EXPECT_EQ(HorizonS(30), 70);
  Serve(20);
  EXPECT_EQ(HorizonS(30), 90);
}

TEST_F(ServedTimeTest, ARestartLosesOnlyWhatWasNotRecorded) {
  Serve(700);
  Restart();
  wall_s_ += 5'000;
  Serve(20);
  EXPECT_EQ(HorizonS(30), 590);
}

TEST_F(ServedTimeTest, HasServedOnlyForItsPeriods) {
  Serve(100);
  Pass(5'000);
  Serve(20);
  EXPECT_TRUE(served_->HasServedFor(120 * kSecondUs));
  EXPECT_FALSE(served_->HasServedFor(121 * kSecondUs));
}

TEST_F(ServedTimeTest, ReplacesACorruptRecord) {
  EXPECT_FALSE(served_->OnRead("\x01\x08\x02", Now(), 0));
  ASSERT_TRUE(served_->NeedsRecording());
  record_ = served_->AddedTo("\x01\x08\x02");
  Serve(1);
}

TEST_F(ServedTimeTest, NeverCountsMoreThanWasServed) {
  Rng rng(1);
  std::vector<int64_t> served_s;  // the start of each second that was served
  for (size_t period = 0; period < 3 * ServedTime::kPeriodsMax; ++period) {
    const int64_t seconds = rng.Between(1, 400);
    for (int64_t i = 0; i < seconds; ++i) served_s.push_back(wall_s_ + i);
    Serve(seconds);
    const int64_t age_s = rng.Between(1, std::ssize(served_s));
    EXPECT_LE(HorizonS(age_s), served_s[served_s.size() - static_cast<size_t>(age_s)]);
    if (rng.Chance(1, 3)) Restart();
    wall_s_ += rng.Between(3, 100'000);
  }
  EXPECT_LT(record_.size(), 20 * ServedTime::kPeriodsMax);
  EXPECT_GT(HorizonS(std::ssize(served_s) / 4), 0);
}

}  // namespace
}  // namespace steno::server
