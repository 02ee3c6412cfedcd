#include "sim/sql_cron_workload.h"

#include <fmt/format.h>

namespace steno::sim {
namespace {

// The primary key orders the commits. `is_live` is what the step saw of its own run.
constexpr char kCronStepsSetup[] = R"sql(
CREATE EXTENSION IF NOT EXISTS pg_cron;
CREATE TABLE IF NOT EXISTS job_steps (place bigint PRIMARY KEY, tick bigint, step int, is_live int);
CREATE OR REPLACE PROCEDURE take_steps() LANGUAGE plpgsql AS '
DECLARE
  due bigint := extract(epoch FROM current_setting(''cron.scheduled_time'')::timestamptz);
BEGIN
  FOR i IN 1..3 LOOP
    INSERT INTO job_steps SELECT coalesce(max(place), 0) + 1, due, i,
      (SELECT count(*) FROM cron.job_state s JOIN cron.job_run_details d USING (runid)
        WHERE d.job_pid = pg_backend_pid()) FROM job_steps;
    COMMIT;
    PERFORM pg_sleep(0.5);
    COMMIT;
  END LOOP;
END';
SELECT cron.schedule('steps', '1 second', 'CALL take_steps()'))sql";

}  // namespace

Task<bool> SqlCronWorkload::Setup(Gateway gateway) {
  return RunSetup(gateway.sql, kCronStepsSetup);
}

Task<void> SqlCronWorkload::RunSqlOp(OpContext context) {
  SqlConnection* const sql = context.gateway.sql;
  Rng& rng = context.rng;
  // The job runs by the clock, so the faults must last.
  co_await Sleep(rng.Between(0, 1'000) * kNsPerMs);
  if (rng.Chance(1, 10)) {
    co_await CheckSteps(sql);
  } else if (rng.Chance(1, 10)) {
    const std::string change =
        fmt::format("UPDATE cron.job SET schedule = '{} seconds', active = {}", rng.Between(1, 2),
                    rng.Chance(4, 5));
    if (Judge(co_await sql->Run(change)) == Outcome::kOk) ++counters()["sql_cron: changes"];
  }
}

Task<std::optional<size_t>> SqlCronWorkload::CheckSteps(SqlConnection* sql) {
  const SqlAnswer answer =
      co_await sql->Run("SELECT tick, step, is_live FROM job_steps ORDER BY place");
  if (Judge(answer) != Outcome::kOk) co_return std::nullopt;
  int64_t last_tick = 0;
  int64_t last_step = 0;
  for (size_t i = 0; i < answer->rows.size(); ++i) {
    const int64_t tick = answer->Int(i, 0);
    const int64_t step = answer->Int(i, 1);
    if (step == 1 ? tick <= last_tick : (tick != last_tick || step != last_step + 1)) {
      Violation(fmt::format("step {} of tick {} follows step {} of tick {}", step, tick, last_step,
                            last_tick));
    }
    if (answer->Int(i, 2) != 1) {
      Violation(fmt::format("step {} of tick {} has committed after its run's end", step, tick));
    }
    last_tick = tick;
    last_step = step;
  }
  co_return answer->rows.size();
}

// The job must run again without help. Jobs are then turned off, so that the cluster comes to rest.
Task<bool> SqlCronWorkload::ReadFinal(Gateway gateway) {
  SqlConnection* const sql = gateway.sql;
  if (Judge(co_await sql->Run("UPDATE cron.job SET active = true WHERE NOT active")) !=
      Outcome::kOk) {
    co_return false;
  }
  const std::optional<size_t> steps = co_await CheckSteps(sql);
  if (!steps.has_value()) co_return false;
  if (!steps_after_faults_.has_value()) steps_after_faults_ = steps;
  if (*steps == *steps_after_faults_) {
    co_await Sleep(kNsPerSecond);
    co_return false;
  }
  const SqlAnswer runs = co_await sql->Run(
      "SELECT count(*), count(*) FILTER (WHERE return_message = 'server restarted'),"
      " count(*) FILTER (WHERE status = 'running') FROM cron.job_run_details");
  if (Judge(runs) != Outcome::kOk) co_return false;
  if (runs->Int(0, 2) > 1) Violation("several runs of the job are recorded as running");
  if (!co_await RunSetup(sql, "ALTER SYSTEM SET cron.launch_active_jobs = off")) co_return false;
  counters()["sql_cron: runs"] += static_cast<uint64_t>(runs->Int(0, 0));
  counters()["sql_cron: runs abandoned"] += static_cast<uint64_t>(runs->Int(0, 1));
  co_return true;
}

}  // namespace steno::sim
