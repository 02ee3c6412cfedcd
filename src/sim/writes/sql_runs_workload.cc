#include "sim/writes/sql_runs_workload.h"

#include <fmt/format.h>

#include <array>

#include "base/status_macros.h"
#include "sql/types/sqlstate.h"

namespace steno::sim {
namespace {

constexpr int64_t kLinesOfOrder = 8;
constexpr std::array kLevelsOfRuns = {"SERIALIZABLE", "REPEATABLE READ", "READ COMMITTED"};

}  // namespace

Task<bool> SqlRunsWorkload::Setup(Gateway gateway) {
  return RunSetup(gateway.sql,
                  "CREATE TABLE IF NOT EXISTS order_lines"
                  " (id bigint, line bigint, owner bigint NOT NULL, PRIMARY KEY (id, line))");
}

bool SqlRunsWorkload::Expects(std::string_view sqlstate) const {
  return sqlstate == sql::sqlstate::kUniqueViolation;
}

Task<SqlAnswer> SqlRunsWorkload::InsertLine(SqlConnection* sql, Rng* rng, int64_t key,
                                            int64_t owner, std::vector<int64_t>* inserted) {
  std::string text = fmt::format("INSERT INTO order_lines VALUES ({}, {}, {})", key / kLinesOfOrder,
                                 key % kLinesOfOrder, owner);
  if (rng->Chance(1, 3)) text += " ON CONFLICT DO NOTHING";
  const bool is_undone = rng->Chance(1, 12);
  if (is_undone) CO_RETURN_IF_ERROR(co_await sql->Run("SAVEPOINT s"));
  SqlAnswer answer = co_await sql->Run(std::move(text));
  if (answer.has_value() ? answer->tag == "INSERT 0 0" : Expects(answer.error().sqlstate)) {
    ++counters()["sql_runs: duplicates refused"];
    history_.Refuse(key);
  } else if (answer.has_value() && !is_undone) {
    inserted->push_back(key);
  }
  if (is_undone && answer.has_value()) answer = co_await sql->Run("ROLLBACK TO s");
  co_return answer;
}

Task<void> SqlRunsWorkload::RunSqlOp(OpContext context) {
  SqlConnection* const sql = context.gateway.sql;
  Rng& rng = context.rng;
  // With more collisions, gateways would stop asking for gaps.
  const bool collides = rng.Chance(1, 4);
  const int64_t order = collides ? last_order_ - rng.Between(0, 1) : ++last_order_;
  const int64_t owner = ++last_owner_;
  std::vector<int64_t> inserted;
  SqlAnswer answer = co_await sql->Run(
      fmt::format("BEGIN ISOLATION LEVEL {}", kLevelsOfRuns[rng.Below(kLevelsOfRuns.size())]));
  for (int64_t line = collides ? rng.Between(1, kLinesOfOrder - 1) : 0;
       line < kLinesOfOrder && answer.has_value(); line += rng.Between(1, 2)) {
    answer = co_await InsertLine(sql, &rng, (order * kLinesOfOrder) + line, owner, &inserted);
    // Some pauses outlast a gap.
    co_await Sleep(rng.Between(0, rng.Chance(1, 60) ? 1500 : 10) * 1'000'000);
  }
  if (answer.has_value()) answer = co_await sql->Run("COMMIT");
  if (Judge(answer) != Outcome::kOk) co_return;
  counters()["sql_runs: inserted"] += inserted.size();
  for (const int64_t key : inserted) history_.Acknowledge(key, owner);
}

Task<bool> SqlRunsWorkload::ReadFinal(Gateway gateway) {
  history_.ForgetFinal();
  const SqlAnswer rows = co_await gateway.sql->Run("SELECT id, line, owner FROM order_lines");
  if (Judge(rows) != Outcome::kOk) co_return false;
  for (size_t row = 0; row < rows->rows.size(); ++row) {
    history_.SetFinal((rows->Int(row, 0) * kLinesOfOrder) + rows->Int(row, 1), rows->Int(row, 2));
  }
  co_return true;
}

std::vector<std::string> SqlRunsWorkload::Check() {
  std::vector<std::string> violations = history_.Check();
  for (std::string& what : violations) what.insert(0, "sql_runs: ");
  return violations;
}

}  // namespace steno::sim
