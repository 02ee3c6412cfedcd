#include "sql/cron/job_tables.h"

#include "absl/strings/numbers.h"
#include "absl/strings/str_replace.h"
#include "sql/settings/tool_settings.h"

namespace steno::sql::cron {
namespace {

constexpr char kListJobs[] = R"sql(
SELECT j.jobid, 1, j.active::int, j.schedule, floor(extract(epoch FROM s.handled_until))::bigint,
       s.runid, s.failed::int, s.role_oid
  FROM {job} j LEFT JOIN {state} s ON s.jobid = j.jobid
UNION ALL
SELECT s.jobid, 0, 0, '', NULL, s.runid, 0, s.role_oid FROM {state} s
 WHERE NOT EXISTS (SELECT FROM {job} j WHERE j.jobid = s.jobid))sql";

constexpr char kClaimTick[] = R"sql(
WITH claimed AS (
  UPDATE {state} s
     SET handled_until = to_timestamp($4::float8), runid = nextval('{run_sequence}'::regclass)
    FROM {job} j
   WHERE s.jobid = $1::bigint AND s.runid IS NULL AND s.handled_until < to_timestamp($3::float8)
     AND j.jobid = $1::bigint AND j.active AND j.schedule = $2::text
  RETURNING s.runid, j.command, j.username, j.database, s.role_oid, s.database_oid),
recorded AS (
  INSERT INTO {runs} (jobid, runid, job_pid, database, username, command, status, start_time)
  SELECT $1::bigint, runid, $5::int, database, username, command, 'running', now() FROM claimed)
SELECT *, to_timestamp($3::float8)::text FROM claimed)sql";

// Keeps 1,000 runs. The second limit spreads the removal of a long imported history over many runs.
constexpr char kFinishRun[] = R"sql(
WITH ended AS (
  UPDATE {state} s SET runid = NULL, failed = ($3::text = 'failed')
   WHERE s.jobid = $1::bigint AND s.runid = $2::bigint RETURNING 1),
trimmed AS (
  DELETE FROM {runs}
   WHERE EXISTS (SELECT FROM ended) AND runid IN (
     SELECT runid FROM {runs} WHERE jobid = $1::bigint AND runid <> $2::bigint
      ORDER BY runid DESC OFFSET 999 LIMIT 1000))
UPDATE {runs} SET status = $3::text, return_message = $4::text, end_time = now()
 WHERE runid = $2::bigint AND EXISTS (SELECT FROM ended))sql";

constexpr char kForgetJob[] = R"sql(
DELETE FROM {state} s
 WHERE s.jobid = $1::bigint AND s.runid IS NULL
   AND NOT EXISTS (SELECT FROM {job} j WHERE j.jobid = $1::bigint))sql";

// After DROP EXTENSION, any role with CREATE could give the tables' names to views of its own.
BoundStatement ForTables(const Installation& tables, const char* sql,
                         std::vector<std::optional<std::string>> parameters) {
  return {
      .sql = absl::StrReplaceAll(sql, {{"{job}", RelationById(tables.job_table)},
                                       {"{state}", RelationById(tables.state_table)},
                                       {"{runs}", RelationById(tables.runs_table)},
                                       {"{run_sequence}", std::to_string(tables.run_sequence)}}),
      .parameters = std::move(parameters),
      .names = {{tables.job_table, "cron.job"},
                {tables.state_table, "cron.job_state"},
                {tables.runs_table, "cron.job_run_details"}}};
}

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
  BoundStatement list = ForTables(installation_, kListJobs, {});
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
                    .failed = row[6] == "1",
                    .role = NumberIn(row[7]).value_or(0)});
  }
  co_return jobs;
}

Task<SqlResult<std::optional<ClaimedRun>>> JobTables::Claim(WorkerProcess process, JobAction action,
                                                            int64_t now_s) const {
  BoundStatement claim =
      ForTables(installation_, kClaimTick,
                {std::to_string(action.job.id), action.job.schedule, std::to_string(action.tick_s),
                 std::to_string(now_s), std::to_string(*process)});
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
  BoundStatement finish =
      ForTables(installation_, kFinishRun,
                {std::to_string(job), std::to_string(run),
                 result.succeeded ? "succeeded" : "failed", std::move(result.message)});
  CO_RETURN_IF_ERROR(co_await Query(std::move(process), std::move(finish)));
  co_return SqlStatus();
}

Task<SqlStatus> JobTables::Forget(WorkerProcess process, int64_t job) const {
  BoundStatement forget = ForTables(installation_, kForgetJob, {std::to_string(job)});
  CO_RETURN_IF_ERROR(co_await Query(std::move(process), std::move(forget)));
  co_return SqlStatus();
}

}  // namespace steno::sql::cron
