#include "backup/job_pause.h"

#include <string>

#include "absl/time/clock.h"
#include "base/status_macros.h"
#include "sql/catalog/objects/cron_objects.h"

namespace steno::backup {
namespace {

constexpr char kDatabaseOfRunningJobs[] = R"(
    SELECT datname FROM pg_database
     WHERE datname = current_setting('cron.database_name', true) AND datallowconn
       AND current_setting('cron.launch_active_jobs', true) = 'on')";

// Returns an empty text if the query has no row.
absl::StatusOr<std::string> SelectFirstValue(shell::Connection* connection, const char* sql) {
  shell::Table table;
  std::string error;
  if (!connection->Select(sql, &table, &error)) return absl::FailedPreconditionError(error);
  return table.rows.empty() ? std::string() : table.rows[0][0].value_or("");
}

absl::Status AwaitEndOfRuns(shell::Connection* connection) {
  // The launcher reads the setting every second, and may start a run until then.
  absl::SleepFor(absl::Seconds(2));
  const absl::Time deadline = absl::Now() + absl::Seconds(30);
  for (;; absl::SleepFor(absl::Milliseconds(200))) {
    ASSIGN_OR_RETURN(
        const std::string job,
        SelectFirstValue(connection, "SELECT jobid FROM cron.job_state WHERE runid IS NOT NULL"));
    if (job.empty()) return absl::OkStatus();
    if (absl::Now() > deadline) {
      return absl::DeadlineExceededError("the run of the scheduled job " + job + " has not ended");
    }
  }
}

}  // namespace

absl::StatusOr<bool> PauseActiveJobs(shell::ConnectionOptions options) {
  shell::Connection cluster;
  std::string error = cluster.Open(options);
  if (!error.empty()) return absl::UnavailableError(error);
  ASSIGN_OR_RETURN(options.database, SelectFirstValue(&cluster, kDatabaseOfRunningJobs));
  if (options.database.empty()) return false;
  shell::Connection jobs;
  error = jobs.Open(options);
  if (!error.empty()) return absl::UnavailableError(error);
  for (const char* sql : {"SELECT 1 FROM pg_extension WHERE extname = 'pg_cron'",
                          "SELECT 1 FROM cron.job WHERE active LIMIT 1"}) {
    ASSIGN_OR_RETURN(const std::string found, SelectFirstValue(&jobs, sql));
    if (found.empty()) return false;
  }
  const shell::Result set(PQexec(jobs.raw(), "ALTER SYSTEM SET cron.launch_active_jobs = off"));
  if (PQresultStatus(set.get()) != PGRES_COMMAND_OK) {
    return absl::FailedPreconditionError(PQerrorMessage(jobs.raw()));
  }
  const absl::Status ended = AwaitEndOfRuns(&jobs);
  if (!ended.ok()) return WithPausedJobsRemark(ended);
  return true;
}

absl::Status WithPausedJobsRemark(const absl::Status& error) {
  return {error.code(), std::string(error.message()) + "\n" + sql::kCronPausedRemark};
}

}  // namespace steno::backup
