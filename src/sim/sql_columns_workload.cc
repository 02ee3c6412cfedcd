#include "sim/sql_columns_workload.h"

#include <fmt/format.h>

#include <iterator>
#include <string_view>
#include <utility>

namespace steno::sim {
namespace {

// One for each way in which a row is fetched by its key. {0} is the column.
constexpr std::string_view kCellQueries[] = {
    "SELECT c{0} FROM cells WHERE id = $1",
    "SELECT c{0} || '' FROM cells WHERE id = $1",
    "SELECT c{0} FROM cells WHERE id IN ($1, -1)",
    "SELECT c{0} FROM cells WHERE alias = $1",
    "SELECT c{0} FROM cells WHERE place = $1",
    "SELECT b.c{0} FROM cells a JOIN cells b ON b.id = a.place WHERE a.id = $1",
    "SELECT row_to_json(cells) ->> 'c{0}' FROM cells WHERE id = $1",
};

}  // namespace

Task<bool> SqlColumnsWorkload::Setup(Gateway gateway) {
  std::string text = fmt::format(
      "CREATE TABLE IF NOT EXISTS cells (id bigint PRIMARY KEY, alias bigint UNIQUE, place bigint,"
      " c0 text DEFAULT '', c1 text DEFAULT '', c2 text DEFAULT '');"
      "CREATE INDEX IF NOT EXISTS cells_place ON cells (place);"
      "INSERT INTO cells SELECT g, g, g FROM generate_series(0, {}) g ON CONFLICT DO NOTHING",
      rows_ - 1);
  return RunSetup(gateway.sql, std::move(text));
}

Task<void> SqlColumnsWorkload::RunSqlOp(OpContext context) {
  const size_t at = history_.size();
  history_.emplace_back();
  Rng& rng = context.rng;
  SqlConnection* const sql = context.gateway.sql;
  SqlAnswer answer = co_await sql->Run("BEGIN");
  // A savepoint rules out a replay, which would start the transaction afresh.
  if (answer.has_value() && rng.Chance(1, 2)) answer = co_await sql->Run("SAVEPOINT first");
  for (int64_t steps = rng.Between(2, 4); steps > 0 && answer.has_value(); --steps) {
    answer = co_await RunStep(sql, &rng, at);
    // Others have to commit between its statements.
    if (rng.Chance(1, 2)) co_await Sleep(rng.Between(1, 200) * kNsPerMs);
  }
  if (answer.has_value()) answer = co_await sql->Run("COMMIT");
  history_[at].outcome = Judge(answer);
  if (history_[at].outcome == Outcome::kOk) ++counters()["sql_columns: transactions"];
}

Task<SqlAnswer> SqlColumnsWorkload::RunStep(SqlConnection* sql, Rng* rng, size_t at) {
  const Cell cell{rng->Between(0, rows_ - 1), rng->Between(0, kColumns - 1)};
  const uint64_t kind = rng->Below(5);
  if (kind == 0) return Append(sql, cell, at);
  return kind == 1 ? ReadAndWrite(sql, cell, rng, at) : Read(sql, cell, rng, at);
}

Task<SqlAnswer> SqlColumnsWorkload::Read(SqlConnection* sql, Cell cell, Rng* rng, size_t at) {
  const std::string_view query = kCellQueries[rng->Below(std::size(kCellQueries))];
  std::string text = fmt::format(fmt::runtime(query), cell.column);
  std::vector<SqlParameter> id = {cell.row};
  SqlAnswer answer = co_await sql->Run(std::move(text), std::move(id));
  if (!answer.has_value()) co_return answer;
  if (answer->rows.size() == 1) {
    history_[at].reads.emplace_back(cell.list(), ParseList(answer->rows[0][0]));
  } else {
    Violation(fmt::format("row {} is gone", cell.row));
  }
  co_return answer;
}

Task<SqlAnswer> SqlColumnsWorkload::Append(SqlConnection* sql, Cell cell, size_t at) {
  const int64_t value = next_value_++;
  history_[at].appends.emplace_back(cell.list(), value);
  std::vector<SqlParameter> values = {cell.row, fmt::format(",{}", value)};
  return sql->Run(fmt::format("UPDATE cells SET c{0} = c{0} || $2 WHERE id = $1", cell.column),
                  std::move(values));
}

Task<SqlAnswer> SqlColumnsWorkload::ReadAndWrite(SqlConnection* sql, Cell cell, Rng* rng,
                                                 size_t at) {
  SqlAnswer seen = co_await Read(sql, cell, rng, at);
  if (!seen.has_value() || seen->rows.size() != 1) co_return seen;
  co_await Sleep(rng->Between(1, 100) * kNsPerMs);
  const int64_t value = next_value_++;
  history_[at].appends.emplace_back(cell.list(), value);
  std::vector<SqlParameter> values = {cell.row,
                                      fmt::format("{},{}", seen->rows[0][0].value_or(""), value)};
  std::string text = fmt::format("UPDATE cells SET c{} = $2 WHERE id = $1", cell.column);
  co_return co_await sql->Run(std::move(text), std::move(values));
}

Task<bool> SqlColumnsWorkload::ReadFinal(Gateway gateway) {
  const SqlAnswer answer = co_await gateway.sql->Run("SELECT id, c0, c1, c2 FROM cells");
  if (Judge(answer) != Outcome::kOk) co_return false;
  for (size_t row = 0; row < answer->rows.size(); ++row) {
    for (Cell cell{answer->Int(row, 0), 0}; cell.column < kColumns; ++cell.column) {
      final_[cell.list()] = ParseList(answer->rows[row][static_cast<size_t>(cell.column) + 1]);
    }
  }
  co_return true;
}

std::vector<std::string> SqlColumnsWorkload::Check() {
  std::vector<std::string> violations;
  for (const std::string& what : CheckAppends(history_, final_)) {
    violations.push_back(fmt::format("{}: {}", name(), what));
  }
  return violations;
}

}  // namespace steno::sim
