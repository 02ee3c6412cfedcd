#include "server/budget/machine_budget.h"

#include <sys/statvfs.h>

#include "gtest/gtest.h"

namespace steno::server {
namespace {

constexpr int64_t kMiB = 1 << 20;

TEST(MachineBudget, IsTheMachinesOrTheControlGroupsWhereThatIsLess) {
  const ControlGroupLimits none;
  EXPECT_GT(MemoryOfMachine(none), 64 * kMiB);
  EXPECT_EQ(MemoryOfMachine({.memory_bytes = 32 * kMiB}), 32 * kMiB);
  EXPECT_GE(CpusOfMachine(none), 1);
  EXPECT_EQ(CpusOfMachine({.cpus = 1e6}), CpusOfMachine(none));
  EXPECT_EQ(CpusOfMachine({.cpus = 0.5}), 1);
}

TEST(MachineBudget, DoesNotCountReservedBlocksAsUsed) {
  struct statvfs blocks{};
  ASSERT_EQ(statvfs(".", &blocks), 0);
  const DiskSize disk = DiskOf(".").value_or(DiskSize());
  // Other programs may write between the two calls.
  EXPECT_NEAR(static_cast<double>(disk.bytes - disk.free_bytes),
              static_cast<double>((blocks.f_blocks - blocks.f_bfree) * blocks.f_frsize),
              1024.0 * kMiB);
  EXPECT_FALSE(DiskOf("no such directory").has_value());
}

TEST(MachineBudget, LeavesStatementsAQuarterAndNeverTooLittle) {
  EXPECT_EQ(DivideMemory(8192 * kMiB).statements, 2048 * kMiB);
  EXPECT_EQ(DivideMemory(100 * kMiB).statements, 64 * kMiB);
}

TEST(MachineBudget, GivesASmallMachineASmallCache) {
  EXPECT_EQ(DivideMemory(8192 * kMiB).block_cache, 512 * kMiB);
  EXPECT_EQ(DivideMemory(1024 * kMiB).block_cache, 128 * kMiB);
  EXPECT_EQ(DivideMemory(256 * kMiB).block_cache, 32 * kMiB);
  EXPECT_EQ(DivideMemory(16 * kMiB).block_cache, 8 * kMiB);
  EXPECT_EQ(DivideMemory(8192 * kMiB).row_cache, 256 * kMiB);
  EXPECT_EQ(DivideMemory(16 * kMiB).row_cache, 4 * kMiB);
}

TEST(MachineBudget, GivesLargeMachinesMoreForFlushesAndCompactions) {
  EXPECT_EQ(DivideMemory(int64_t{1} << 30).memtables, 64 << 20);
  EXPECT_EQ(DivideMemory(int64_t{64} << 30).memtables, 128 << 20);
  EXPECT_EQ(DivideMemory(int64_t{1024} << 30).memtables, 256 << 20);
  EXPECT_EQ(BackgroundJobsOf(1), 2);
  EXPECT_EQ(BackgroundJobsOf(12), 6);
  EXPECT_EQ(BackgroundJobsOf(96), 8);
}

TEST(MachineBudget, LeavesAThirdUnassigned) {
  for (int64_t total = 256 * kMiB; total < kMiB * kMiB; total += total / 2) {
    const MemoryBudget budget = DivideMemory(total);
    // Memtables that are being flushed count too.
    const int64_t assigned = budget.statements + budget.block_cache + budget.row_cache +
                             2 * budget.memtables + budget.log_cache +
                             kRaftCopies * budget.raft_buffers;
    EXPECT_LE(assigned, total / 3 * 2) << total;
  }
}

}  // namespace
}  // namespace steno::server
