// SqlVector: rows with vectors are inserted, changed and deleted at every isolation level, while an
// index with tiny cells splits, and another one comes and goes. A search that probes all cells
// finds what the table has, and CHECK finds each row with exactly one entry.
#pragma once

#include <string>
#include <vector>

#include "sim/sql_workload.h"

namespace steno::sim {

class SqlVectorWorkload : public SqlWorkload {
 public:
  explicit SqlVectorWorkload(Fail fail) : SqlWorkload(std::move(fail)) {}

  std::string_view name() const override { return "sql_vector"; }
  Task<bool> Setup(Gateway gateway) override;
  Task<bool> ReadFinal(Gateway gateway) override;
  std::vector<std::string> Check() override { return {}; }

 protected:
  Task<void> RunSqlOp(OpContext context) override;
  bool Expects(std::string_view sqlstate) const override;

 private:
  std::string RowChange(Rng* rng);
  Task<SqlAnswer> ChangeRows(SqlConnection* sql, Rng rng);
  Task<SqlAnswer> Search(SqlConnection* sql, Rng rng);
  // Compares a search with a scan. REQUIRES: the transaction has one snapshot.
  Task<SqlAnswer> Compare(SqlConnection* sql, Rng* rng);
  Task<SqlAnswer> CheckTable(SqlConnection* sql);

  int64_t next_id_ = 0;
};

}  // namespace steno::sim
