// Scheduled jobs at moments that drawn faults meet too rarely.
#include <gtest/gtest.h>

#include <string>

#include "server/services/workers.h"
#include "sim/three_nodes_test_util.h"

namespace steno::sim {
namespace {

class ScheduledJobs : public ThreeNodesTest {
 protected:
  ScheduledJobs()
      : ThreeNodesTest(
            {.tuning = {}, .segment_bytes = 1 << 20, .gc_ttl_ms = 600'000, .runs_all_jobs = true}) {
  }

  // Returns the node on which a job runs, once there is one.
  int AwaitRun() {
    for (int tries = 0; tries < 300; ++tries) {
      Wait(100 * kNsPerMs);
      for (int n = 0; n < 3; ++n) {
        if (cluster_.node(n).workers()->cron().gauges().running > 0) return n;
      }
    }
    ADD_FAILURE() << "no job runs";
    return 0;
  }
};

TEST_F(ScheduledJobs, APausedRunCannotCommitAfterATakeover) {
  // The first is how the job would try to shed its fence.
  for (const std::string start :
       {"RESET ALL; SET steno.fence = ''''", "SET TRANSACTION ISOLATION LEVEL READ COMMITTED",
        "SET TRANSACTION ISOLATION LEVEL REPEATABLE READ"}) {
    SCOPED_TRACE(start);
    ASSERT_EQ(Sql(0, "CREATE EXTENSION pg_cron; CREATE TABLE done (pid int)"), "CREATE TABLE");
    ASSERT_EQ(Sql(0, "SELECT cron.schedule('1 second', '" + start +
                         "; SELECT pg_sleep(5); INSERT INTO done VALUES (pg_backend_pid())')"),
              "1");
    const int holder = AwaitRun();
    const int other = (holder + 1) % 3;
    const std::string pid = Sql(other, "SELECT job_pid FROM cron.job_run_details");
    cluster_.Pause(holder);
    Wait(25 * kNsPerSecond);
    cluster_.Resume(holder);
    Wait(10 * kNsPerSecond);
    EXPECT_EQ(Sql(other, "SELECT return_message FROM cron.job_run_details WHERE job_pid = " + pid),
              "server restarted");
    EXPECT_EQ(Sql(other, "SELECT count(*) FROM done WHERE pid = " + pid), "0");
    EXPECT_NE(Sql(other, "SELECT count(*) FROM done"), "0");
    ASSERT_EQ(Sql(0, "DROP EXTENSION pg_cron; DROP TABLE done"), "DROP TABLE");
    Wait(15 * kNsPerSecond);
  }
}

TEST_F(ScheduledJobs, MissedTicksBecomeOneRun) {
  ASSERT_EQ(Sql(0, "CREATE EXTENSION pg_cron"), "CREATE EXTENSION");
  ASSERT_EQ(Sql(0, "ALTER SYSTEM SET cron.launch_active_jobs = off"), "ALTER SYSTEM");
  ASSERT_EQ(Sql(0, "SELECT cron.schedule('* * * * *', 'SELECT 1')"), "1");
  Wait(180 * kNsPerSecond);
  EXPECT_EQ(Sql(0, "SELECT count(*) FROM cron.job_run_details"), "0");
  // Five seconds into a minute, so that no further tick comes.
  Sql(0, "SELECT 1 FROM pg_sleep(65 - extract(second FROM now()))");
  ASSERT_EQ(Sql(0, "ALTER SYSTEM SET cron.launch_active_jobs = on"), "ALTER SYSTEM");
  Wait(20 * kNsPerSecond);
  EXPECT_EQ(Sql(0, "SELECT string_agg(status, ',') FROM cron.job_run_details"), "succeeded");
}

TEST_F(ScheduledJobs, NothingIsWrittenWithoutTheExtension) {
  const auto is_at_rest = [this] {
    Wait(10 * kNsPerSecond);
    const int leader = Leaseholder();
    const uint64_t commits = cluster_.Status(leader)->stats.commits;
    Wait(10 * kNsPerSecond);
    return cluster_.Status(leader)->stats.commits == commits;
  };
  EXPECT_TRUE(is_at_rest());
  ASSERT_EQ(Sql(0, "CREATE EXTENSION pg_cron"), "CREATE EXTENSION");
  EXPECT_FALSE(is_at_rest());
  ASSERT_EQ(Sql(0, "DROP EXTENSION pg_cron"), "DROP EXTENSION");
  EXPECT_TRUE(is_at_rest());
}

}  // namespace
}  // namespace steno::sim
