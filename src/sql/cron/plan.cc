#include "sql/cron/plan.h"

#include <algorithm>
#include <map>
#include <utility>

#include "sql/types/datetime/cron_schedule.h"

namespace steno::sql::cron {
namespace {

constexpr int64_t kOverdueAfterS = 60;

// Returns those of `wanted` that get one of the `room` free places. `held` counts each role's busy
// jobs. A role leaves as many places as it holds, because a run cannot be preempted.
std::vector<JobAction> AssignPlaces(std::vector<JobAction> wanted, std::map<int64_t, size_t> held,
                                    size_t room) {
  // The longest wait first, so that frequent jobs cannot starve the others.
  std::ranges::stable_sort(wanted, {}, &JobAction::tick_s);
  std::vector<JobAction> placed;
  for (JobAction& action : wanted) {
    size_t& of_role = held[action.job.role];
    if (of_role >= room) continue;
    ++of_role;
    --room;
    placed.push_back(std::move(action));
  }
  return placed;
}

}  // namespace

JobPlan PlanJobs(const std::vector<JobStatus>& jobs, const std::set<int64_t>& busy, size_t busy_max,
                 int64_t now_s) {
  JobPlan plan;
  std::set<int64_t> unwanted = busy;
  std::set<int64_t> overdue;
  std::map<int64_t, size_t> held;
  for (const JobStatus& job : jobs) {
    std::optional<int64_t> tick_s;
    if (job.exists && job.active) {
      unwanted.erase(job.id);
      const SqlResult<CronSchedule> schedule = CronSchedule::Parse(job.schedule);
      const bool can_run = schedule.has_value() && job.handled_until_s.has_value();
      if (can_run) tick_s = schedule->NextTick(*job.handled_until_s);
      const bool is_starting = busy.contains(job.id) && !job.run.has_value();
      if (job.failed || !can_run) {
        ++plan.failing;
      } else if (!is_starting && tick_s.has_value() && *tick_s + kOverdueAfterS < now_s) {
        overdue.insert(job.id);
      }
    }
    if (busy.contains(job.id)) {
      ++held[job.role];
      continue;
    }
    if (job.run.has_value()) {
      plan.actions.push_back({JobAction::Kind::kAbandon, job});
    } else if (!job.exists) {
      plan.actions.push_back({JobAction::Kind::kForget, job});
    } else if (tick_s.has_value() && *tick_s <= now_s) {
      plan.actions.push_back({JobAction::Kind::kRun, job, *tick_s});
    }
  }
  plan.stops.assign(unwanted.begin(), unwanted.end());
  const size_t room = busy_max - std::min(busy.size(), busy_max);
  plan.actions = AssignPlaces(std::move(plan.actions), std::move(held), room);
  for (const JobAction& action : plan.actions) overdue.erase(action.job.id);
  plan.failing += std::ssize(overdue);
  return plan;
}

}  // namespace steno::sql::cron
