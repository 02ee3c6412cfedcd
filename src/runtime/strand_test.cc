#include "runtime/strand.h"

#include <gtest/gtest.h>

#include <array>
#include <atomic>
#include <cstdint>
#include <thread>
#include <vector>

#include "absl/synchronization/notification.h"
#include "absl/time/time.h"
#include "base/rng.h"
#include "runtime/asio_executor.h"

namespace steno {
namespace {

TEST(ShardedStrand, ShardsOverlapAndExclusiveWorkWaitsForAll) {
  AsioExecutor executor(2);
  Strand strand(&executor, 2);
  absl::Notification began;
  absl::Notification may_end;
  absl::Notification exclusive_ran;
  absl::Notification later_ran;
  strand.Post(0, [&] {
    began.Notify();
    may_end.WaitForNotification();
  });
  began.WaitForNotification();
  EXPECT_FALSE(strand.TryRun(0, [] {}));
  EXPECT_TRUE(strand.TryRun(1, [&] {
    EXPECT_TRUE(strand.Holds(1));
    EXPECT_FALSE(strand.Holds(0));
    EXPECT_FALSE(strand.HoldsAll());
  }));
  strand.Dispatch([&] {
    EXPECT_TRUE(strand.HoldsAll());
    EXPECT_FALSE(later_ran.HasBeenNotified());
    exclusive_ran.Notify();
  });
  strand.Dispatch(1, [&] { later_ran.Notify(); });
  EXPECT_FALSE(exclusive_ran.HasBeenNotified());
  EXPECT_FALSE(later_ran.HasBeenNotified());
  may_end.Notify();
  later_ran.WaitForNotification();
  EXPECT_TRUE(exclusive_ran.HasBeenNotified());
  EXPECT_FALSE(strand.Holds(1));
  executor.Stop();
}

TEST(ShardedStrand, EscalatesInPlaceOnlyFromExclusiveWork) {
  AsioExecutor executor(2);
  Strand strand(&executor, 2);
  std::vector<int> order;
  absl::Notification done;
  strand.Dispatch(1, [&] {
    strand.Escalate([&] {
      strand.Escalate([&] { order.push_back(2); });
      order.push_back(3);
      done.Notify();
    });
    order.push_back(1);
  });
  done.WaitForNotification();
  executor.Stop();
  EXPECT_EQ(order, (std::vector{1, 2, 3}));
}

// Each submitter numbers its work. A shard must see every submitter's numbers in order, counting
// exclusive work. `last` has no lock, so the thread sanitizer checks the exclusion.
TEST(ShardedStrand, KeepsTheOrderOfEachSubmitter) {
  static constexpr size_t kShards = 3;
  static constexpr size_t kSubmitters = 4;
  static constexpr int kPieces = 20'000;
  AsioExecutor executor(kShards);
  Strand strand(&executor, kShards);
  std::array<std::array<int, kSubmitters>, kShards> last = {};
  std::atomic<int> out_of_order = 0;
  std::atomic<int> left = kSubmitters * kPieces;
  absl::Notification done;
  const auto submit = [&](size_t submitter) {
    Rng rng(submitter);
    for (int piece = 1; piece <= kPieces; ++piece) {
      const bool exclusive = rng.Chance(1, 10);
      const size_t first = exclusive ? 0 : rng.Below(kShards);
      Work work = [&, submitter, piece, first, end = exclusive ? kShards : first + 1] {
        for (size_t shard = first; shard < end; ++shard) {
          if (last[shard][submitter] >= piece) ++out_of_order;
          last[shard][submitter] = piece;
        }
        if (--left == 0) done.Notify();
      };
      if (rng.Chance(1, 2)) {
        exclusive ? strand.Post(std::move(work)) : strand.Post(first, std::move(work));
      } else {
        exclusive ? strand.Dispatch(std::move(work)) : strand.Dispatch(first, std::move(work));
      }
    }
  };
  std::vector<std::thread> threads;
  threads.reserve(kSubmitters);
  for (size_t i = 0; i < kSubmitters; ++i) threads.emplace_back(submit, i);
  for (std::thread& thread : threads) thread.join();
  EXPECT_TRUE(done.WaitForNotificationWithTimeout(absl::Seconds(120)));
  executor.Stop();
  EXPECT_EQ(out_of_order, 0);
}

}  // namespace
}  // namespace steno
