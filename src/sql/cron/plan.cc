#include "sql/cron/plan.h"

#include <algorithm>

#include "sql/types/datetime/cron_schedule.h"

namespace steno::sql::cron {

JobPlan PlanJobs(const std::vector<JobStatus>& jobs, const std::set<int64_t>& busy, size_t busy_max,
                 int64_t now_s) {
  JobPlan plan;
  std::set<int64_t> unwanted = busy;
  for (const JobStatus& job : jobs) {
    std::optional<int64_t> tick_s;
    if (job.exists && job.active) {
      unwanted.erase(job.id);
      const SqlResult<CronSchedule> schedule = CronSchedule::Parse(job.schedule);
      const bool can_run = schedule.has_value() && job.handled_until_s.has_value();
      if (can_run) tick_s = schedule->NextTick(*job.handled_until_s);
      if (job.failed || !can_run) ++plan.failing;
    }
    if (busy.contains(job.id)) continue;
    if (job.run.has_value()) {
      plan.actions.push_back({JobAction::Kind::kAbandon, job});
    } else if (!job.exists) {
      plan.actions.push_back({JobAction::Kind::kForget, job});
    } else if (tick_s.has_value() && *tick_s <= now_s) {
      plan.actions.push_back({JobAction::Kind::kRun, job, *tick_s});
    }
  }
  plan.stops.assign(unwanted.begin(), unwanted.end());
  // The longest wait first, so that frequent jobs cannot starve the others.
  std::ranges::stable_sort(plan.actions, {}, &JobAction::tick_s);
  const size_t room = busy_max - std::min(busy.size(), busy_max);
  if (plan.actions.size() > room) {
    plan.actions.erase(plan.actions.begin() + static_cast<ptrdiff_t>(room), plan.actions.end());
  }
  return plan;
}

}  // namespace steno::sql::cron
