#include "server/machine_budget.h"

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

TEST(MachineBudget, LeavesStatementsAQuarterAndNeverTooLittle) {
  EXPECT_EQ(StatementMemoryOf(8192 * kMiB), 2048 * kMiB);
  EXPECT_EQ(StatementMemoryOf(100 * kMiB), 64 * kMiB);
}

TEST(MachineBudget, GivesASmallMachineASmallCache) {
  EXPECT_EQ(BlockCacheOf(8192 * kMiB), 512 * kMiB);
  EXPECT_EQ(BlockCacheOf(1024 * kMiB), 128 * kMiB);
  EXPECT_EQ(BlockCacheOf(256 * kMiB), 64 * kMiB);
  EXPECT_EQ(BlockCacheOf(16 * kMiB), 8 * kMiB);
  EXPECT_EQ(RowCacheOf(8192 * kMiB), 256 * kMiB);
  EXPECT_EQ(RowCacheOf(16 * kMiB), 4 * kMiB);
}

TEST(MachineBudget, GivesLargeMachinesMoreForFlushesAndCompactions) {
  EXPECT_EQ(MemtablesOf(int64_t{1} << 30), 64 << 20);
  EXPECT_EQ(MemtablesOf(int64_t{64} << 30), 128 << 20);
  EXPECT_EQ(MemtablesOf(int64_t{1024} << 30), 256 << 20);
  EXPECT_EQ(BackgroundJobsOf(1), 2);
  EXPECT_EQ(BackgroundJobsOf(12), 6);
  EXPECT_EQ(BackgroundJobsOf(96), 8);
}

}  // namespace
}  // namespace steno::server
