#include "sql/workers/local_session.h"

#include <gtest/gtest.h>

#include <set>

#include "sql/activity/process_id.h"

namespace steno::sql {
namespace {

TEST(WorkerProcesses, GivesEachIdToOneHolder) {
  WorkerProcesses processes(ProcessIdBase(3));
  std::vector<WorkerProcess> taken;
  std::set<int32_t> ids;
  while (const WorkerProcess process = processes.Take()) {
    ASSERT_TRUE(ids.insert(*process).second);
    EXPECT_TRUE(MayBeOnNode(*process, 3));
    EXPECT_FALSE(IsConsoleSession(*process));
    taken.push_back(process);
  }
  ASSERT_EQ(taken.size(), kCellUpkeepSession - kFirstWorkerSession);
  const int32_t freed = *std::exchange(taken[7], nullptr);
  EXPECT_EQ(*processes.Take(), freed);
}

}  // namespace
}  // namespace steno::sql
