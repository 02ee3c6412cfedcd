// JobTables: the launcher's reads and writes of the tables of pg_cron.
//
// Each call is one statement in a new session of root, fenced by the lease. No session stays open,
// so the database can be copied, renamed or dropped. Thread-safe.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "sql/cron/installation.h"
#include "sql/cron/plan.h"
#include "sql/workers/local_session.h"

namespace steno::sql::cron {

// What a claim has read.
struct ClaimedRun {
  int64_t id = 0;
  std::string command;
  std::string role_name;
  std::string database_name;
  DescriptorId role = 0;  // 0 if the name stood for nothing when the job was written
  DescriptorId database = 0;
  std::string tick;  // as a timestamptz
};

struct RunResult {
  bool succeeded = false;
  std::string message;
};

class JobTables {
 public:
  JobTables(SessionFactory* sessions, Installation installation,
            std::shared_ptr<const JobLease> lease)
      : sessions_(sessions), installation_(std::move(installation)), lease_(std::move(lease)) {}

  const Installation& installation() const { return installation_; }

  Task<SqlResult<std::vector<JobStatus>>> List(WorkerProcess process) const;
  // Marks all ticks up to `now_s` as handled, and records a run. Returns nullopt if the tick has
  // been handled or the job has changed. After an error the run may exist, but must not start.
  Task<SqlResult<std::optional<ClaimedRun>>> Claim(WorkerProcess process, JobAction action,
                                                   int64_t now_s) const;
  // Records the result, unless one is recorded already, and trims the job's history.
  Task<SqlStatus> Finish(WorkerProcess process, int64_t job, int64_t run, RunResult result) const;
  Task<SqlStatus> Forget(WorkerProcess process, int64_t job) const;

 private:
  using Rows = std::vector<std::vector<std::optional<std::string>>>;
  Task<SqlResult<Rows>> Query(WorkerProcess process, BoundStatement statement) const;

  SessionFactory* const sessions_;
  const Installation installation_;
  const std::shared_ptr<const JobLease> lease_;
};

}  // namespace steno::sql::cron
