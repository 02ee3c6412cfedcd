// SqlBulk: statements over all rows of a table, at every isolation level. With shrunken thresholds
// they take the paths of large transactions.
//
// Every row of `tally` is incremented by the same statement, so all rows are always equal and no
// acknowledged increment is missing. Children are inserted for all parents while parents are being
// replaced, and no child is ever without its parent.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/sql_workload.h"

namespace steno::sim {

class SqlBulkWorkload : public SqlWorkload {
 public:
  explicit SqlBulkWorkload(Fail fail) : SqlWorkload(std::move(fail)) {}

  std::string_view name() const override { return "sql_bulk"; }
  Task<bool> Setup(Gateway gateway) override;
  Task<bool> ReadFinal(Gateway gateway) override;
  std::vector<std::string> Check() override { return {}; }

 protected:
  Task<void> RunSqlOp(OpContext context) override;
  bool Expects(std::string_view sqlstate) const override;

 private:
  static constexpr int64_t kRows = 12;

  // Runs the statements in a transaction of a random level, which stays open for a moment.
  Task<Outcome> RunInTransaction(SqlConnection* sql, Rng* rng, std::vector<std::string> statements);
  Task<void> Increment(SqlConnection* sql, Rng* rng);
  Task<void> InsertChildren(SqlConnection* sql, Rng* rng);
  Task<void> ReplaceParent(SqlConnection* sql, Rng* rng);
  Task<void> SortWideRows(SqlConnection* sql);
  // These return whether they got an answer.
  Task<bool> CheckTally(SqlConnection* sql);
  Task<bool> CheckOrphans(SqlConnection* sql);

  int64_t increments_begun_ = 0;  // and not known to have failed
  int64_t increments_acknowledged_ = 0;
  int64_t last_id_ = kRows;
};

}  // namespace steno::sim
