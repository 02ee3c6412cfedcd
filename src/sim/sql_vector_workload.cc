#include "sim/sql_vector_workload.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

#include "base/status_macros.h"
#include "sql/types/sqlstate.h"

namespace steno::sim {
namespace {

// With one list, every search probes all cells.
constexpr std::array kVectorSchemaChanges = {
    "CREATE INDEX CONCURRENTLY IF NOT EXISTS points_ip ON points USING ivfflat (v vector_ip_ops)"
    " WITH (lists = 1, cell_size = 4)",
    "CREATE INDEX IF NOT EXISTS points_ip ON points USING ivfflat (v vector_ip_ops)"
    " WITH (lists = 1, cell_size = 4)",
    "DROP INDEX IF EXISTS points_ip",
    "REINDEX INDEX points_l2",
};
constexpr std::array kVectorLevels = {"SERIALIZABLE", "REPEATABLE READ", "READ COMMITTED"};
// The subquery drops rows above the scan, which then has to search again.
constexpr std::array kVectorFilters = {
    "true", "true", "n % 2 = 0", "(SELECT count(*) FROM generate_series(1, abs(id) % 4)) = 1"};

// From a small grid, so that some are equal.
std::string VectorLiteral(Rng* rng) {
  const int64_t x = rng->Between(-4, 4);
  const int64_t y = rng->Between(-4, 4);
  return fmt::format("'[{},{},{}]'", x, y, rng->Between(0, 2));
}

}  // namespace

Task<bool> SqlVectorWorkload::Setup(Gateway gateway) {
  return RunSetup(
      gateway.sql,
      "CREATE TABLE IF NOT EXISTS points (id bigint PRIMARY KEY, v vector(3), n bigint);"
      "CREATE INDEX IF NOT EXISTS points_l2 ON points USING ivfflat (v)"
      " WITH (lists = 1, cell_size = 4)");
}

bool SqlVectorWorkload::Expects(std::string_view sqlstate) const {
  // If an index is dropped while it is built.
  return sqlstate == sql::sqlstate::kUndefinedObject;
}

Task<void> SqlVectorWorkload::RunSqlOp(OpContext context) {
  SqlConnection* const sql = context.gateway.sql;
  const uint64_t draw = context.rng.Below(16);
  const char* const change =
      kVectorSchemaChanges.at(context.rng.Below(kVectorSchemaChanges.size()));
  Task<SqlAnswer> run = draw < 2   ? sql->Run(change)
                        : draw < 3 ? CheckTable(sql)
                        : draw < 7 ? Search(sql, context.rng.Fork())
                                   : ChangeRows(sql, context.rng.Fork());
  const SqlAnswer answer = co_await run;
  if (Judge(answer) != Outcome::kOk) co_return;
  ++counters()[draw < 2   ? "sql_vector: schema changes"
               : draw < 3 ? "sql_vector: checks"
               : draw < 7 ? "sql_vector: searches"
                          : "sql_vector: row changes"];
}

std::string SqlVectorWorkload::RowChange(Rng* rng) {
  const int64_t recent = next_id_ - rng->Between(1, 20);
  const std::string value = rng->Chance(1, 15) ? "NULL" : VectorLiteral(rng);
  const int64_t fresh = std::exchange(next_id_, next_id_ + 3);
  switch (rng->Below(8)) {
    case 0:
      return fmt::format("UPDATE points SET v = {} WHERE id BETWEEN {} AND {}", value, recent,
                         recent + 3);
    case 1:
      return fmt::format("UPDATE points SET n = n + 1 WHERE id > {}", recent);
    case 2:
      // Keeps the table small, as every search reads all of it.
      return fmt::format("DELETE FROM points WHERE abs(id) < {} OR id = {}", fresh - 60, recent);
    case 3:
      return fmt::format("UPDATE points SET id = {} WHERE id = {}", -fresh - 50, recent);
    default:
      break;
  }
  const std::string second = VectorLiteral(rng);
  return fmt::format(
      "INSERT INTO points VALUES ({}, {}, 0), ({}, {}, 1), ({}, {}, 2)"
      " ON CONFLICT (id) DO UPDATE SET v = excluded.v",
      recent, value, fresh, second, fresh + 1, VectorLiteral(rng));
}

Task<SqlAnswer> SqlVectorWorkload::ChangeRows(SqlConnection* sql, Rng rng) {
  const size_t level = rng.Below(kVectorLevels.size());
  CO_RETURN_IF_ERROR(
      co_await sql->Run(fmt::format("BEGIN ISOLATION LEVEL {}", kVectorLevels.at(level))));
  for (int64_t left = rng.Between(1, 2); left > 0; --left) {
    CO_RETURN_IF_ERROR(co_await sql->Run(RowChange(&rng)));
  }
  // A search sees the transaction's own writes.
  if (level < 2 && rng.Chance(1, 4)) CO_RETURN_IF_ERROR(co_await Compare(sql, &rng));
  co_return co_await sql->Run("COMMIT");
}

Task<SqlAnswer> SqlVectorWorkload::Search(SqlConnection* sql, Rng rng) {
  CO_RETURN_IF_ERROR(co_await sql->Run("BEGIN READ ONLY"));
  CO_RETURN_IF_ERROR(co_await Compare(sql, &rng));
  co_return co_await sql->Run("COMMIT");
}

Task<SqlAnswer> SqlVectorWorkload::Compare(SqlConnection* sql, Rng* rng) {
  const std::string distance =
      fmt::format("v {} ", rng->Chance(1, 2) ? "<->" : "<#>") + VectorLiteral(rng);
  const char* const filter = kVectorFilters.at(rng->Below(kVectorFilters.size()));
  const int64_t limit = rng->Between(1, 40);
  const auto query = [&](std::string_view addend) {
    return fmt::format("SELECT id FROM points WHERE {} ORDER BY ({}){}, id LIMIT {}", filter,
                       distance, addend, limit);
  };
  // No index serves a sum.
  CO_ASSIGN_OR_RETURN(const SqlRows scanned, co_await sql->Run(query(" + 1")));
  CO_ASSIGN_OR_RETURN(SqlRows searched, co_await sql->Run(query("")));
  if (scanned.rows != searched.rows) Violation("a scan finds other rows than " + query(""));
  co_return searched;
}

Task<SqlAnswer> SqlVectorWorkload::CheckTable(SqlConnection* sql) {
  CO_ASSIGN_OR_RETURN(SqlRows found, co_await sql->Run("CHECK TABLE points"));
  if (!found.rows.empty()) Violation("CHECK finds: " + found.rows[0].at(2).value_or(""));
  co_return found;
}

Task<bool> SqlVectorWorkload::ReadFinal(Gateway gateway) {
  const SqlAnswer searched = co_await Search(gateway.sql, Rng(0));
  if (Judge(searched) != Outcome::kOk) co_return false;
  const SqlAnswer plan = co_await gateway.sql->Run(
      "EXPLAIN SELECT id FROM points ORDER BY v <-> '[0,0,0]', id LIMIT 9");
  if (Judge(plan) != Outcome::kOk) co_return false;
  const bool uses_index = std::ranges::any_of(plan->rows, [](const auto& line) {
    return line[0].value_or("").find("points_l2") != std::string::npos;
  });
  if (!uses_index) Violation("the search does not use the index");
  co_return true;
}

}  // namespace steno::sim
