// Decides what the launcher does next, from the stored jobs and its own tasks. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace steno::sql::cron {

// A row of cron.job with its row of cron.job_state. Either may be missing.
struct JobStatus {
  int64_t id = 0;
  bool exists = true;  // in cron.job
  bool active = false;
  std::string schedule = {};
  std::optional<int64_t> handled_until_s = std::nullopt;  // no tick up to it may start
  std::optional<int64_t> run = std::nullopt;              // claimed, and not recorded as ended
  bool failed = false;                                    // its last run
  int64_t role = 0;                                       // the OID of its owner
};

struct JobAction {
  enum class Kind : uint8_t {
    kRun,
    kAbandon,  // record a run as failed that nobody is running
    kForget,   // delete the state of a deleted job
  };
  Kind kind;
  JobStatus job;
  int64_t tick_s = 0;  // of kRun: the first one that has not been handled
};

struct JobPlan {
  std::vector<JobAction> actions;  // at most one for each job
  std::vector<int64_t> stops;      // busy jobs that are inactive or gone
  int64_t failing = 0;             // active jobs that have failed, cannot run or are overdue
};

// `busy` has the jobs with an action in progress; there may be `busy_max` at a time. A role gets
// at most half of the places that other roles leave, rounded up.
JobPlan PlanJobs(const std::vector<JobStatus>& jobs, const std::set<int64_t>& busy, size_t busy_max,
                 int64_t now_s);

}  // namespace steno::sql::cron
