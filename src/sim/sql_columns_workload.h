// SqlColumns: Append, with each list in one column of a row that holds several. Most reads use only
// some columns, so a wrong mask or comparison shows as write skew or a lost update (ADR 19).
#pragma once

#include <map>
#include <string>
#include <utility>
#include <vector>

#include "sim/append_history.h"
#include "sim/sql_workload.h"

namespace steno::sim {

class SqlColumnsWorkload : public SqlWorkload {
 public:
  SqlColumnsWorkload(int keys, Fail fail) : SqlWorkload(std::move(fail)), rows_(keys / 2) {}

  std::string_view name() const override { return "sql_columns"; }
  Task<bool> Setup(Gateway gateway) override;
  Task<bool> ReadFinal(Gateway gateway) override;
  std::vector<std::string> Check() override;

 protected:
  Task<void> RunSqlOp(OpContext context) override;

 private:
  static constexpr int64_t kColumns = 3;
  struct Cell {
    int64_t row = 0;
    int64_t column = 0;
    int64_t list() const { return row * kColumns + column; }
  };

  // These note what they see and append in history_[at].
  Task<SqlAnswer> RunStep(SqlConnection* sql, Rng* rng, size_t at);
  Task<SqlAnswer> Read(SqlConnection* sql, Cell cell, Rng* rng, size_t at);
  Task<SqlAnswer> Append(SqlConnection* sql, Cell cell, size_t at);
  // Writes back what it has read, with one more element.
  Task<SqlAnswer> ReadAndWrite(SqlConnection* sql, Cell cell, Rng* rng, size_t at);

  const int64_t rows_;
  std::vector<AppendTxn> history_;
  std::map<int64_t, std::vector<int64_t>> final_;
  int64_t next_value_ = 1;
};

}  // namespace steno::sim
