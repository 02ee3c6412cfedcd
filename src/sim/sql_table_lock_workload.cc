#include "sim/sql_table_lock_workload.h"

#include <fmt/format.h>

#include <array>

namespace steno::sim {

Task<bool> SqlTableLockWorkload::Setup(Gateway gateway) {
  return RunSetup(
      gateway.sql,
      fmt::format(
          "CREATE TABLE IF NOT EXISTS swept (id bigint PRIMARY KEY, a bigint, b bigint);"
          "CREATE INDEX IF NOT EXISTS swept_b ON swept (b);"
          "CREATE TABLE IF NOT EXISTS sweeps (id bigint PRIMARY KEY);"
          "INSERT INTO swept SELECT g, 0, 0 FROM generate_series(1, {}) g ON CONFLICT DO NOTHING",
          kRows));
}

Task<void> SqlTableLockWorkload::RunSqlOp(OpContext context) {
  static constexpr std::array kLevels = {"READ COMMITTED", "REPEATABLE READ", "SERIALIZABLE"};
  SqlConnection* const sql = context.gateway.sql;
  Rng& rng = context.rng;
  if (rng.Chance(1, 10)) {
    co_await CheckSums(sql);
    co_return;
  }
  const std::string level = kLevels.at(rng.Below(kLevels.size()));
  if (!co_await Try(sql, "BEGIN ISOLATION LEVEL " + level)) co_return;
  if (rng.Chance(1, 3)) {
    co_await ChangeAllRows(sql, &rng, level);
  } else {
    co_await ChangeOneRow(sql, &rng);
  }
}

Task<void> SqlTableLockWorkload::ChangeAllRows(SqlConnection* sql, Rng* rng, std::string level) {
  static constexpr std::array kChanges = {
      "UPDATE swept SET a = a + 1",
      "MERGE INTO swept USING (VALUES (1)) v (n) ON true WHEN MATCHED THEN UPDATE SET a = a + n"};
  // A replay gets the same count, from a snapshot that is older than the table lock.
  if (!co_await Try(sql, "SELECT count(*) FROM swept")) co_return;
  co_await Sleep(rng->Between(0, 100) * kNsPerMs);
  if (!co_await Try(sql, kChanges.at(rng->Below(kChanges.size())))) co_return;
  // Not always, because a transaction that has seen its locks may not survive another replay.
  if (rng->Chance(1, 2)) {
    const SqlAnswer locks = co_await sql->Run(
        "SELECT 1 FROM pg_locks WHERE pid = pg_backend_pid() AND locktype = 'relation'"
        " AND mode = 'ExclusiveLock'");
    if (Judge(locks) != Outcome::kOk) co_return;
    if (!locks->rows.empty()) ++counters()["sql_table_lock: locked at " + level];
  }
  // The check of the key reads later than the snapshot.
  if (!co_await Try(sql, fmt::format("INSERT INTO sweeps VALUES ({})", ++last_sweep_))) co_return;
  co_await Commit(sql, &of_all_rows_);
}

Task<void> SqlTableLockWorkload::ChangeOneRow(SqlConnection* sql, Rng* rng) {
  const int64_t id = rng->Between(1, kRows);
  if (!co_await Try(sql, fmt::format("UPDATE swept SET b = b + 1 WHERE id = {}", id))) co_return;
  co_await Sleep(rng->Between(0, 200) * kNsPerMs);
  co_await Commit(sql, &of_one_row_);
}

Task<void> SqlTableLockWorkload::Commit(SqlConnection* sql, Increments* increments) {
  ++increments->possible;
  const Outcome outcome = Judge(co_await sql->Run("COMMIT"));
  if (outcome == Outcome::kFailed) --increments->possible;
  if (outcome == Outcome::kOk) ++increments->acknowledged;
}

Task<bool> SqlTableLockWorkload::Try(SqlConnection* sql, std::string text) {
  co_return Judge(co_await sql->Run(std::move(text))) == Outcome::kOk;
}

Task<bool> SqlTableLockWorkload::CheckSums(SqlConnection* sql) {
  const int64_t a_min = of_all_rows_.acknowledged;
  const int64_t b_min = of_one_row_.acknowledged;
  const SqlAnswer answer = co_await sql->Run("SELECT min(a), max(a), sum(b) FROM swept");
  if (Judge(answer) != Outcome::kOk) co_return false;
  const int64_t a = answer->Int(0, 0);
  if (a != answer->Int(0, 1) || a < a_min || a > of_all_rows_.possible) {
    Violation(fmt::format("a is {} to {} after {} to {} increments", a, answer->Int(0, 1), a_min,
                          of_all_rows_.possible));
  }
  const int64_t b = answer->Int(0, 2);
  if (b < b_min || b > of_one_row_.possible) {
    Violation(fmt::format("the sum of b is {} after {} to {} increments", b, b_min,
                          of_one_row_.possible));
  }
  co_return true;
}

}  // namespace steno::sim
