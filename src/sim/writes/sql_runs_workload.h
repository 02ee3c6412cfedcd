// SqlRuns: transactions of all isolation levels insert the lines of an order one by one, which
// takes gap locks. Some pick an order that another is writing. Each line must get one owner.
#pragma once

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "sim/sql_workload.h"
#include "sim/unique_history.h"

namespace steno::sim {

class SqlRunsWorkload : public SqlWorkload {
 public:
  explicit SqlRunsWorkload(Fail fail) : SqlWorkload(std::move(fail)) {}

  std::string_view name() const override { return "sql_runs"; }
  Task<bool> Setup(Gateway gateway) override;
  Task<bool> ReadFinal(Gateway gateway) override;
  std::vector<std::string> Check() override;

 protected:
  Task<void> RunSqlOp(OpContext context) override;
  bool Expects(std::string_view sqlstate) const override;

 private:
  // Adds the key to `inserted`, unless it is taken or the insert is rolled back.
  Task<SqlAnswer> InsertLine(SqlConnection* sql, Rng* rng, int64_t key, int64_t owner,
                             std::vector<int64_t>* inserted);

  int64_t last_order_ = 1;
  int64_t last_owner_ = 0;
  UniqueHistory history_;
};

}  // namespace steno::sim
