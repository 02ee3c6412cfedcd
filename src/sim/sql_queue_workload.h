// SqlQueue: workers take jobs with FOR UPDATE SKIP LOCKED, and move them to another table.
// A job that was added ends up in exactly one of the tables, and has at most one worker.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "sim/sql_workload.h"

namespace steno::sim {

class SqlQueueWorkload : public SqlWorkload {
 public:
  explicit SqlQueueWorkload(Fail fail) : SqlWorkload(std::move(fail)) {}

  std::string_view name() const override { return "sql_queue"; }
  Task<bool> Setup(Gateway gateway) override;
  Task<bool> ReadFinal(Gateway gateway) override;
  std::vector<std::string> Check() override;

 protected:
  Task<void> RunSqlOp(OpContext context) override;

 private:
  Task<void> AddJobs(SqlConnection* sql, int64_t count);
  Task<void> Work(SqlConnection* sql, Rng* rng);
  // Returns the ids of the jobs that a query with this limit has taken.
  std::vector<int64_t> CheckTaken(const SqlRows& taken, int64_t limit);

  int64_t next_job_ = 1;
  int64_t next_worker_ = 1;
  std::set<int64_t> added_;
  std::vector<std::pair<int64_t, int64_t>> finished_;  // job and worker, as acknowledged
  std::multimap<int64_t, int64_t> final_;              // job to worker; 0: it is still queued
};

}  // namespace steno::sim
