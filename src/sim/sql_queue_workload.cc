#include "sim/sql_queue_workload.h"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <iterator>
#include <string_view>

namespace steno::sim {
namespace {

// All return jobs by id: by the primary key, through an index, after a filter and after a sort.
constexpr std::string_view kJobQueries[] = {
    "SELECT id FROM jobs ORDER BY id",
    "SELECT id FROM jobs ORDER BY due",
    "SELECT id FROM jobs WHERE id % 3 > 0 ORDER BY id",
    "SELECT id FROM jobs ORDER BY id + due",
};
constexpr std::string_view kWorkerLevels[] = {"SERIALIZABLE", "REPEATABLE READ", "READ COMMITTED"};

}  // namespace

Task<bool> SqlQueueWorkload::Setup(Gateway gateway) {
  return RunSetup(gateway.sql,
                  "CREATE TABLE IF NOT EXISTS jobs (id bigint PRIMARY KEY, due bigint NOT NULL);"
                  "CREATE INDEX IF NOT EXISTS jobs_due ON jobs (due);"
                  "CREATE TABLE IF NOT EXISTS finished_jobs"
                  " (id bigint, worker bigint, PRIMARY KEY (id, worker))");
}

Task<void> SqlQueueWorkload::RunSqlOp(OpContext context) {
  if (added_.size() < finished_.size() + 10 || context.rng.Chance(1, 10)) {
    co_await AddJobs(context.gateway.sql, context.rng.Between(1, 30));
  } else {
    co_await Work(context.gateway.sql, &context.rng);
  }
}

Task<void> SqlQueueWorkload::AddJobs(SqlConnection* sql, int64_t count) {
  const int64_t first = std::exchange(next_job_, next_job_ + count);
  const SqlAnswer answer = co_await sql->Run(fmt::format(
      "INSERT INTO jobs SELECT g, g FROM generate_series({}, {}) g", first, first + count - 1));
  if (Judge(answer) != Outcome::kOk) co_return;
  for (int64_t job = first; job < first + count; ++job) added_.insert(job);
}

Task<void> SqlQueueWorkload::Work(SqlConnection* sql, Rng* rng) {
  const int64_t worker = next_worker_++;
  const int64_t limit = rng->Between(1, 3);
  const std::string_view level = kWorkerLevels[rng->Below(std::size(kWorkerLevels))];
  const std::string_view query = kJobQueries[rng->Below(std::size(kJobQueries))];
  SqlAnswer answer = co_await sql->Run(fmt::format("BEGIN ISOLATION LEVEL {}", level));
  if (answer.has_value()) {
    answer = co_await sql->Run(fmt::format("{} LIMIT {} FOR UPDATE SKIP LOCKED", query, limit));
  }
  std::vector<int64_t> jobs;
  if (answer.has_value()) jobs = CheckTaken(*answer, limit);
  // Other workers have to meet its locks.
  co_await Sleep(rng->Between(1, 500) * kNsPerMs);
  for (size_t i = 0; i < jobs.size() && answer.has_value(); ++i) {
    std::vector<SqlParameter> values = {jobs[i], worker};
    answer = co_await sql->Run(
        "WITH gone AS (DELETE FROM jobs WHERE id = $1) INSERT INTO finished_jobs VALUES ($1, $2)",
        std::move(values));
  }
  if (answer.has_value()) answer = co_await sql->Run("COMMIT");
  if (Judge(answer) != Outcome::kOk) co_return;
  for (const int64_t job : jobs) finished_.emplace_back(job, worker);
  counters()["sql_queue: jobs finished"] += jobs.size();
}

std::vector<int64_t> SqlQueueWorkload::CheckTaken(const SqlRows& taken, int64_t limit) {
  std::vector<int64_t> jobs;
  jobs.reserve(taken.rows.size());
  for (size_t row = 0; row < taken.rows.size(); ++row) jobs.push_back(taken.Int(row, 0));
  const bool ascends = std::ranges::adjacent_find(jobs, std::greater_equal()) == jobs.end();
  if (!ascends || std::ssize(jobs) > limit) {
    Violation(fmt::format("LIMIT {} returned the jobs {}", limit, fmt::join(jobs, ", ")));
  }
  return jobs;
}

Task<bool> SqlQueueWorkload::ReadFinal(Gateway gateway) {
  const SqlAnswer answer = co_await gateway.sql->Run(
      "SELECT id, 0 FROM jobs UNION ALL SELECT id, worker FROM finished_jobs");
  if (Judge(answer) != Outcome::kOk) co_return false;
  for (size_t row = 0; row < answer->rows.size(); ++row) {
    final_.emplace(answer->Int(row, 0), answer->Int(row, 1));
  }
  co_return true;
}

std::vector<std::string> SqlQueueWorkload::Check() {
  std::vector<std::string> violations;
  for (int64_t job = 1; job < next_job_; ++job) {
    const size_t count = final_.count(job);
    if (count == 1 || (count == 0 && !added_.contains(job))) continue;
    violations.push_back(fmt::format("{}: job {} is in the tables {} times", name(), job, count));
  }
  for (const auto& [job, worker] : finished_) {
    const auto found = final_.find(job);
    if (found != final_.end() && found->second == worker) continue;
    violations.push_back(fmt::format("{}: worker {} has lost job {}", name(), worker, job));
  }
  return violations;
}

}  // namespace steno::sim
