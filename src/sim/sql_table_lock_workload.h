// SqlTableLock: changes of a whole table beside writers of single rows, at every isolation level.
// The conflicts make the large statements lock the table instead of its rows.
//
// The two kinds increment different columns, and neither may undo an increment of the other.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/sql_workload.h"

namespace steno::sim {

class SqlTableLockWorkload : public SqlWorkload {
 public:
  explicit SqlTableLockWorkload(Fail fail) : SqlWorkload(std::move(fail)) {}

  std::string_view name() const override { return "sql_table_lock"; }
  Task<bool> Setup(Gateway gateway) override;
  Task<bool> ReadFinal(Gateway gateway) override { return CheckSums(gateway.sql); }
  std::vector<std::string> Check() override { return {}; }

 protected:
  Task<void> RunSqlOp(OpContext context) override;

 private:
  static constexpr int64_t kRows = 12;

  struct Increments {
    int64_t acknowledged = 0;
    int64_t possible = 0;  // their COMMIT was sent, and is not known to have failed
  };

  Task<void> ChangeAllRows(SqlConnection* sql, Rng* rng, std::string level);
  Task<void> ChangeOneRow(SqlConnection* sql, Rng* rng);
  Task<void> Commit(SqlConnection* sql, Increments* increments);
  // These return whether the statement succeeded.
  Task<bool> Try(SqlConnection* sql, std::string text);
  Task<bool> CheckSums(SqlConnection* sql);

  Increments of_all_rows_;
  Increments of_one_row_;
  int64_t last_sweep_ = 0;
};

}  // namespace steno::sim
