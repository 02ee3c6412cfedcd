#include "kv/store/clock_bound.h"

#include <gtest/gtest.h>

#include <utility>

#include "kv/storage/mem_file_system.h"
#include "testing/virtual_time.h"

namespace steno::store {
namespace {

constexpr int64_t kNsPerMs = 1'000'000;

class SlowDisk : public BlockingRunner {
 public:
  SlowDisk(VirtualTime* time, int64_t write_ms) : time_(time), write_ns_(write_ms * kNsPerMs) {}
  uint64_t Running() const override { return 0; }
  void Run(Work blocking, Work done) override {
    time_->At(1, write_ns_, [blocking = std::move(blocking), done = std::move(done)]() mutable {
      blocking();
      done();
    });
  }

 private:
  VirtualTime* const time_;
  const int64_t write_ns_;
};

// How long the clock may not be used in a minute, after the first ten seconds.
int64_t RefusedMs(int64_t write_ms) {
  VirtualTime time;
  VirtualExecutor executor(&time);
  storage::MemFileSystem files;
  auto log = storage::RaftLog::Open(
      &files, "/raft", {.store_seed = 1, .segment_bytes = 16 << 10, .prefill_bytes = 0});
  EXPECT_TRUE(log.ok()) << log.status();
  hlc::HybridClock clock(&time.clock(), 500'000);
  SlowDisk disk(&time, write_ms);
  Strand strand(&executor);
  LogPipeline pipeline(log->get(), &disk, &strand,
                       [](const absl::Status& status) { ADD_FAILURE() << status; });
  ClockBound bound(&clock, log->get(), [] { return true; });
  int64_t refused_ms = 0;
  for (int64_t ms = 0; ms < 70'000; ms += 100) {
    bound.Maintain(&pipeline);
    pipeline.Flush();
    time.Run(100);
    (void)clock.Now();
    if (ms >= 10'000 && !bound.Check().ok()) refused_ms += 100;
  }
  executor.Drop();
  return refused_ms;
}

TEST(ClockBound, StaysAheadOfTheClock) {
  EXPECT_EQ(RefusedMs(1), 0);
}
TEST(ClockBound, IsFurtherAheadWhereTheDiskTakesLong) {
  EXPECT_EQ(RefusedMs(600), 0);
  EXPECT_EQ(RefusedMs(2'500), 0);
}

}  // namespace
}  // namespace steno::store
