#include "sql/activity/wait_graph.h"

#include <gtest/gtest.h>

#include <utility>
#include <vector>

namespace steno::sql {
namespace {

using ProcessIds = std::vector<int32_t>;

ServerLock HoldsAdvisory(int32_t process, uint32_t key, bool shared = false) {
  return {.process_id = process, .object_id = key, .shared = shared};
}

ServerLock WantsAdvisory(int32_t process, uint32_t key) {
  return {.process_id = process, .object_id = key, .granted = false};
}

ServerLock WantsRowOf(int32_t process, int32_t holder, uint64_t row = 1) {
  return {.process_id = process, .relation = 9, .row = row, .granted = false, .blockers = {holder}};
}

// The statements of sessions 1 to 4 began in that order.
ServerView ViewWithLocks(std::vector<ServerLock> locks) {
  ServerView view;
  for (int32_t process = 1; process <= 4; ++process) {
    BackendInfo& backend = view.backends.emplace_back();
    backend.process_id = process;
    backend.query_start = process;
    backend.state = "active";
  }
  view.locks = std::move(locks);
  FindAdvisoryBlockers(&view.locks);
  return view;
}

ProcessIds VictimsOfLooks(const ServerView& first, const ServerView& second) {
  ProcessIds ids;
  const WaitGraph common = CommonWaits(WaitGraphOf(first), WaitGraphOf(second));
  for (const auto& [process, cycle] : DeadlockVictims(common)) ids.push_back(process);
  return ids;
}

ProcessIds VictimsAmong(std::vector<ServerLock> locks) {
  const ServerView view = ViewWithLocks(std::move(locks));
  return VictimsOfLooks(view, view);
}

TEST(WaitGraphTest, DescribesTheCycleFromItsVictim) {
  const ServerView view =
      ViewWithLocks({HoldsAdvisory(2, 7), WantsAdvisory(1, 7), WantsRowOf(2, 1)});
  EXPECT_EQ(DeadlockVictims(WaitGraphOf(view)).at(1),
            "Process 1 waits for ExclusiveLock on advisory lock [0,0,7,0]; blocked by process 2.\n"
            "Process 2 waits for a lock on a row of relation 9; blocked by process 1.");
}

TEST(WaitGraphTest, SparesThoseWhoWaitBehindACycle) {
  EXPECT_EQ(VictimsAmong({HoldsAdvisory(1, 7), HoldsAdvisory(2, 8), WantsAdvisory(1, 8),
                          WantsAdvisory(2, 7), WantsAdvisory(3, 7), WantsRowOf(4, 3)}),
            ProcessIds{2});
}

TEST(WaitGraphTest, LeavesCyclesOfRowsAlone) {
  EXPECT_EQ(VictimsAmong({WantsRowOf(1, 2), WantsRowOf(2, 1), HoldsAdvisory(1, 7),
                          WantsAdvisory(3, 7), WantsRowOf(4, 3)}),
            ProcessIds{});
}

TEST(WaitGraphTest, OneOfThoseWhoUpgradeRemains) {
  std::vector<ServerLock> locks;
  for (const int32_t process : {1, 2, 3}) {
    locks.push_back(HoldsAdvisory(process, 7, /*shared=*/true));
    locks.push_back(WantsAdvisory(process, 7));
  }
  EXPECT_EQ(VictimsAmong(locks), (ProcessIds{2, 3}));
}

TEST(WaitGraphTest, AnAttemptIsNoHold) {
  EXPECT_EQ(VictimsAmong({HoldsAdvisory(1, 7), HoldsAdvisory(2, 7), WantsAdvisory(2, 7),
                          HoldsAdvisory(3, 7), WantsAdvisory(3, 7)}),
            ProcessIds{});
}

TEST(WaitGraphTest, BothLooksMustShowTheSameWaits) {
  const auto look = [](int32_t holder, uint64_t row) {
    return ViewWithLocks({HoldsAdvisory(2, 7), WantsAdvisory(1, 7), WantsRowOf(2, holder, row)});
  };
  EXPECT_EQ(VictimsOfLooks(look(1, 1), look(1, 1)), ProcessIds{1});
  EXPECT_EQ(VictimsOfLooks(look(1, 1), look(1, 2)), ProcessIds{});
  EXPECT_EQ(VictimsOfLooks(look(1, 1), look(3, 1)), ProcessIds{});
  ServerView next_statement = look(1, 1);
  ++next_statement.backends[1].query_start;
  EXPECT_EQ(VictimsOfLooks(look(1, 1), next_statement), ProcessIds{});
  ServerView cancelled = look(1, 1);
  cancelled.backends[1].state = "idle in transaction";
  EXPECT_EQ(VictimsOfLooks(cancelled, cancelled), ProcessIds{});
}

}  // namespace
}  // namespace steno::sql
