#include "sql/cron/job_tables.h"

#include "absl/strings/numbers.h"
#include "sql/settings/tool_settings.h"

namespace steno::sql::cron {
namespace {

// After DROP EXTENSION, any role with CREATE could put its own relations under these names. So each
// statement checks the OID of a table, and writes the others only for the rows that it finds there.

constexpr char kListJobs[] = R"sql(
SELECT j.jobid, 1, j.active::int, j.schedule, floor(extract(epoch FROM s.handled_until))::bigint,
       s.runid, s.failed::int
  FROM cron.job j LEFT JOIN cron.job_state s ON s.jobid = j.jobid WHERE j.tableoid = $1::oid
UNION ALL
SELECT s.jobid, 0, 0, '', NULL, s.runid, 0 FROM cron.job_state s
 WHERE s.tableoid = $2::oid AND NOT EXISTS (SELECT FROM cron.job j WHERE j.jobid = s.jobid))sql";

constexpr char kClaimTick[] = R"sql(
WITH claimed AS (
  UPDATE cron.job_state s
     SET handled_until = to_timestamp($5::float8), runid = nextval('cron.runid_seq')
    FROM cron.job j
   WHERE s.tableoid = $1::oid AND s.jobid = $2::bigint AND s.runid IS NULL
     AND s.handled_until < to_timestamp($4::float8)
     AND j.jobid = $2::bigint AND j.active AND j.schedule = $3::text
  RETURNING s.runid, j.command, j.username, j.database, s.role_oid, s.database_oid),
recorded AS (
  INSERT INTO cron.job_run_details
         (jobid, runid, job_pid, database, username, command, status, start_time)
  SELECT $2::bigint, runid, $6::int, database, username, command, 'running', now() FROM claimed)
SELECT *, to_timestamp($4::float8)::text FROM claimed)sql";

// Keeps 1,000 runs. The second limit spreads the removal of a long imported history over many runs.
constexpr char kFinishRun[] = R"sql(
WITH ended AS (
  UPDATE cron.job_state s SET runid = NULL, failed = ($4::text = 'failed')
   WHERE s.tableoid = $1::oid AND s.jobid = $2::bigint AND s.runid = $3::bigint RETURNING 1),
trimmed AS (
  DELETE FROM cron.job_run_details
   WHERE EXISTS (SELECT FROM ended) AND runid IN (
     SELECT runid FROM cron.job_run_details WHERE jobid = $2::bigint AND runid <> $3::bigint
      ORDER BY runid DESC OFFSET 999 LIMIT 1000))
UPDATE cron.job_run_details SET status = $4::text, return_message = $5::text, end_time = now()
 WHERE runid = $3::bigint AND EXISTS (SELECT FROM ended))sql";

constexpr char kForgetJob[] = R"sql(
DELETE FROM cron.job_state s
 WHERE s.tableoid = $1::oid AND s.jobid = $2::bigint AND s.runid IS NULL
   AND NOT EXISTS (SELECT FROM cron.job j WHERE j.jobid = $2::bigint))sql";

// A job's owner can lock its rows, which must not hold a place for long. The audit log gets what
// jobs do, and not this bookkeeping.
constexpr ToolSetting kLauncherSettings[] = {kRunAsOwner,
                                             kNoTransactionTimeout,
                                             kBuiltInNamesOnly,
                                             {"application_name", "pg_cron scheduler"},
                                             {"default_transaction_isolation", "serializable"},
                                             {"lock_timeout", "2s"},
                                             {"pgaudit.log", "none"},
                                             {"role", "none"},
                                             {"steno.reservation_timeout", "0"},
                                             {"TimeZone", "UTC"}};

std::optional<int64_t> NumberIn(const std::optional<std::string>& text) {
  int64_t number = 0;
  if (!text.has_value() || !absl::SimpleAtoi(*text, &number)) return std::nullopt;
  return number;
}

}  // namespace

Task<SqlResult<JobTables::Rows>> JobTables::Query(WorkerProcess process,
                                                  BoundStatement statement) const {
  SessionOptions options;
  options.user = kRootRole;
  options.database = installation_.database_name;
  options.process_id = *process;
  options.job = JobBinding{kRootRoleId, installation_.database, lease_};
  for (const auto& [name, value] : kToolSettings) options.settings[std::string(name)] = value;
  for (const auto& [name, value] : kLauncherSettings) options.settings[std::string(name)] = value;
  CO_ASSIGN_OR_RETURN(auto opened, co_await sessions_->Open(std::move(options)));
  LocalSession session(std::move(opened), std::move(process));
  TextSink sink;
  const auto done = co_await session.Run(std::move(statement), &sink);
  co_await session.Close();
  CO_RETURN_IF_ERROR(done);
  co_return std::move(sink.rows);
}

Task<SqlResult<std::vector<JobStatus>>> JobTables::List(WorkerProcess process) const {
  BoundStatement list{
      kListJobs,
      {std::to_string(installation_.job_table), std::to_string(installation_.state_table)}};
  CO_ASSIGN_OR_RETURN(const Rows rows, co_await Query(std::move(process), std::move(list)));
  std::vector<JobStatus> jobs;
  jobs.reserve(rows.size());
  for (const auto& row : rows) {
    jobs.push_back({.id = NumberIn(row[0]).value_or(0),
                    .exists = row[1] == "1",
                    .active = row[2] == "1",
                    .schedule = row[3].value_or(""),
                    .handled_until_s = NumberIn(row[4]),
                    .run = NumberIn(row[5]),
                    .failed = row[6] == "1"});
  }
  co_return jobs;
}

Task<SqlResult<std::optional<ClaimedRun>>> JobTables::Claim(WorkerProcess process, JobAction action,
                                                            int64_t now_s) const {
  BoundStatement claim{kClaimTick,
                       {std::to_string(installation_.state_table), std::to_string(action.job.id),
                        action.job.schedule, std::to_string(action.tick_s), std::to_string(now_s),
                        std::to_string(*process)}};
  CO_ASSIGN_OR_RETURN(const Rows rows, co_await Query(std::move(process), std::move(claim)));
  std::optional<ClaimedRun> run;
  if (rows.empty()) co_return run;
  const auto& row = rows[0];
  run = ClaimedRun{.id = NumberIn(row[0]).value_or(0),
                   .command = row[1].value_or(""),
                   .role_name = row[2].value_or(""),
                   .database_name = row[3].value_or(""),
                   .role = static_cast<DescriptorId>(NumberIn(row[4]).value_or(0)),
                   .database = static_cast<DescriptorId>(NumberIn(row[5]).value_or(0)),
                   .tick = row[6].value_or("")};
  co_return run;
}

Task<SqlStatus> JobTables::Finish(WorkerProcess process, int64_t job, int64_t run,
                                  RunResult result) const {
  BoundStatement finish{
      kFinishRun,
      {std::to_string(installation_.state_table), std::to_string(job), std::to_string(run),
       result.succeeded ? "succeeded" : "failed", std::move(result.message)}};
  CO_RETURN_IF_ERROR(co_await Query(std::move(process), std::move(finish)));
  co_return SqlStatus();
}

Task<SqlStatus> JobTables::Forget(WorkerProcess process, int64_t job) const {
  BoundStatement forget{kForgetJob,
                        {std::to_string(installation_.state_table), std::to_string(job)}};
  CO_RETURN_IF_ERROR(co_await Query(std::move(process), std::move(forget)));
  co_return SqlStatus();
}

}  // namespace steno::sql::cron
