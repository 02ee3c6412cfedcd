#include <fmt/format.h>
#include <gtest/gtest.h>

#include "absl/time/time.h"
#include "sql/cron/plan.h"
#include "sql/types/datetime/cron_schedule.h"
#include "testing/datadriven.h"

namespace steno::sql::cron {
namespace {

// `ticks of=SCHEDULE [after=TIME] [count=N]`
std::string PrintTicks(const datadriven::Command& command) {
  if (command.name != "ticks") return command.Unknown();
  constexpr char kFormat[] = "%Y-%m-%d %H:%M:%S";
  absl::Time after;
  if (!absl::ParseTime(kFormat, command.Arg("after", "2027-01-01 12:34:56"), &after, nullptr)) {
    command.Fail("bad time");
  }
  const int64_t count = command.IntArg("count", 3);
  const auto schedule = CronSchedule::Parse(command.Arg("of"));
  if (!schedule.has_value()) return fmt::format("{}\n", schedule.error().sqlstate);
  std::string out;
  std::optional<int64_t> tick = absl::ToUnixSeconds(after);
  for (int64_t i = 0; i < count; ++i) {
    tick = schedule->NextTick(*tick);
    if (!tick.has_value()) return out + "never\n";
    out += absl::FormatTime("%a %Y-%m-%d %H:%M:%S\n", absl::FromUnixSeconds(*tick),
                            absl::UTCTimeZone());
  }
  return out;
}

class ScheduleRunner final : public datadriven::Runner {
 public:
  std::string Run(const datadriven::Command& command) override { return PrintTicks(command); }
};

STENO_REGISTER_DATA_TESTS(CronSchedule, "testdata", ScheduleRunner);

std::string Describe(const JobPlan& plan) {
  constexpr const char* kKinds[] = {"run", "abandon", "forget"};
  std::string text;
  for (const JobAction& action : plan.actions) {
    text += fmt::format("{} {}@{}; ", kKinds[static_cast<int>(action.kind)], action.job.id,
                        action.tick_s);
  }
  for (const int64_t id : plan.stops) text += fmt::format("stop {}; ", id);
  return text + fmt::format("{} failing", plan.failing);
}

JobStatus EveryTen(int64_t id, int64_t handled_until_s) {
  return {.id = id, .active = true, .schedule = "10 seconds", .handled_until_s = handled_until_s};
}

TEST(PlanJobs, RunsOnceForAllMissedTicks) {
  EXPECT_EQ(Describe(PlanJobs({EveryTen(1, 100)}, {}, 9, 109)), "0 failing");
  EXPECT_EQ(Describe(PlanJobs({EveryTen(1, 100)}, {}, 9, 110)), "run 1@110; 0 failing");
  EXPECT_EQ(Describe(PlanJobs({EveryTen(1, 100)}, {}, 9, 900)), "run 1@110; 0 failing");
  EXPECT_EQ(Describe(PlanJobs({EveryTen(1, 100)}, {}, 9, 50)), "0 failing");
}

TEST(PlanJobs, GivesScarcePlacesToTheLongestWait) {
  const std::vector<JobStatus> jobs = {EveryTen(1, 100), EveryTen(2, 50), EveryTen(3, 10)};
  EXPECT_EQ(Describe(PlanJobs(jobs, {3}, 3, 200)), "run 2@60; 1 failing");
  EXPECT_EQ(Describe(PlanJobs(jobs, {2, 3}, 1, 200)), "1 failing");
}

TEST(PlanJobs, AbandonsOnlyARunThatNoTaskHas) {
  JobStatus job = EveryTen(1, 100);
  job.run = 7;
  EXPECT_EQ(Describe(PlanJobs({job}, {1}, 9, 170)), "0 failing");
  EXPECT_EQ(Describe(PlanJobs({job}, {1}, 9, 171)), "1 failing");
  EXPECT_EQ(Describe(PlanJobs({job}, {}, 9, 200)), "abandon 1@0; 0 failing");
}

TEST(PlanJobs, StopsAndForgetsJobsThatAreGone) {
  JobStatus inactive = EveryTen(1, 100);
  inactive.active = false;
  inactive.failed = true;
  const std::vector<JobStatus> jobs = {
      inactive, {.id = 2, .exists = false, .run = 5}, {.id = 3, .exists = false}};
  EXPECT_EQ(Describe(PlanJobs(jobs, {1, 2, 4}, 9, 200)),
            "forget 3@0; stop 1; stop 2; stop 4; 0 failing");
  EXPECT_EQ(Describe(PlanJobs(jobs, {}, 9, 200)), "abandon 2@0; forget 3@0; 0 failing");
}

TEST(PlanJobs, CountsJobsThatCannotRunAsFailing) {
  std::vector<JobStatus> jobs = {EveryTen(1, 100), EveryTen(2, 100), EveryTen(3, 100)};
  jobs[0].failed = true;
  jobs[1].schedule = "sometimes";
  jobs[2].handled_until_s.reset();
  EXPECT_EQ(Describe(PlanJobs(jobs, {}, 9, 110)), "run 1@110; 3 failing");
}

}  // namespace
}  // namespace steno::sql::cron
