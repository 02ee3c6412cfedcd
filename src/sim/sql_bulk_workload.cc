#include "sim/sql_bulk_workload.h"

#include <fmt/format.h>

#include <utility>

#include "sql/types/sqlstate.h"

namespace steno::sim {

Task<bool> SqlBulkWorkload::Setup(Gateway gateway) {
  return RunSetup(
      gateway.sql,
      fmt::format(
          "CREATE TABLE IF NOT EXISTS tally (id bigint PRIMARY KEY, n bigint NOT NULL);"
          "CREATE INDEX IF NOT EXISTS tally_n ON tally (n);"
          "CREATE TABLE IF NOT EXISTS parents (id bigint PRIMARY KEY);"
          "CREATE TABLE IF NOT EXISTS children (parent bigint REFERENCES parents, batch bigint,"
          " PRIMARY KEY (parent, batch), UNIQUE (batch, parent));"
          "INSERT INTO tally SELECT g, 0 FROM generate_series(1, {0}) g ON CONFLICT DO NOTHING;"
          "INSERT INTO parents SELECT generate_series(1, {0}) ON CONFLICT DO NOTHING",
          kRows));
}

bool SqlBulkWorkload::Expects(std::string_view sqlstate) const {
  // Sorts that run at the same time share the node's memory.
  return sqlstate == sql::sqlstate::kForeignKeyViolation || sqlstate == sql::sqlstate::kOutOfMemory;
}

Task<void> SqlBulkWorkload::RunSqlOp(OpContext context) {
  SqlConnection* const sql = context.gateway.sql;
  const uint64_t kind = context.rng.Below(150);
  if (kind < 40) {
    co_await Increment(sql, &context.rng);
  } else if (kind < 60) {
    co_await InsertChildren(sql, &context.rng);
  } else if (kind < 100) {
    co_await ReplaceParent(sql, &context.rng);
  } else if (kind < 149) {
    co_await CheckTally(sql);
  } else {
    co_await SortWideRows(sql);
  }
}

Task<Outcome> SqlBulkWorkload::RunInTransaction(SqlConnection* sql, Rng* rng,
                                                std::vector<std::string> statements) {
  static constexpr const char* kLevels[] = {"READ COMMITTED", "REPEATABLE READ", "SERIALIZABLE"};
  statements.insert(statements.begin(),
                    fmt::format("BEGIN ISOLATION LEVEL {}", kLevels[rng->Below(3)]));
  for (std::string& statement : statements) {
    const SqlAnswer answer = co_await sql->Run(std::move(statement));
    if (Judge(answer) != Outcome::kOk) co_return Outcome::kFailed;
  }
  if (rng->Chance(1, 2)) co_await Sleep(rng->Between(0, 300) * kNsPerMs);
  co_return Judge(co_await sql->Run("COMMIT"));
}

Task<void> SqlBulkWorkload::Increment(SqlConnection* sql, Rng* rng) {
  ++increments_begun_;
  std::vector<std::string> statements = {"UPDATE tally SET n = n + 1"};
  const Outcome outcome = co_await RunInTransaction(sql, rng, std::move(statements));
  if (outcome == Outcome::kFailed) --increments_begun_;
  if (outcome != Outcome::kOk) co_return;
  ++increments_acknowledged_;
  ++counters()["sql_bulk: increments"];
}

Task<void> SqlBulkWorkload::InsertChildren(SqlConnection* sql, Rng* rng) {
  // The table stays small, so that seeds stay fast.
  std::vector<std::string> statements = {
      fmt::format("DELETE FROM children WHERE batch <= {}", last_id_ - 4),
      fmt::format("INSERT INTO children SELECT id, {} FROM parents", ++last_id_)};
  if (co_await RunInTransaction(sql, rng, std::move(statements)) != Outcome::kOk) co_return;
  ++counters()["sql_bulk: children inserted"];
  co_await CheckOrphans(sql);
}

// The new parent has a new id, so that it cannot hide an orphan.
Task<void> SqlBulkWorkload::ReplaceParent(SqlConnection* sql, Rng* rng) {
  const SqlAnswer parents = co_await sql->Run("SELECT id FROM parents");
  if (Judge(parents) != Outcome::kOk) co_return;
  if (std::ssize(parents->rows) != kRows) {
    co_return Violation(fmt::format("{} parents, not {}", parents->rows.size(), kRows));
  }
  const int64_t id = parents->Int(rng->Below(kRows), 0);
  std::vector<std::string> statements = {
      fmt::format("DELETE FROM children WHERE parent = {}", id),
      fmt::format("UPDATE parents SET id = {} WHERE id = {}", ++last_id_, id)};
  if (co_await RunInTransaction(sql, rng, std::move(statements)) != Outcome::kOk) co_return;
  ++counters()["sql_bulk: parents replaced"];
}

// More than a shrunken --sql-memory holds.
Task<void> SqlBulkWorkload::SortWideRows(SqlConnection* sql) {
  constexpr int64_t kCopies = 200;
  const SqlAnswer answer = co_await sql->Run(fmt::format(
      "SELECT count(*), sum(length(wide)) FROM (SELECT repeat('x', 1000 + 0 * g) AS wide"
      " FROM tally, generate_series(1, {}) g ORDER BY -g, wide OFFSET 0) sorted",
      kCopies));
  if (Judge(answer) != Outcome::kOk) co_return;
  ++counters()["sql_bulk: sorts"];
  if (answer->Int(0, 0) != kRows * kCopies || answer->Int(0, 1) != kRows * kCopies * 1000) {
    Violation(
        fmt::format("a sort returned {} rows of {} bytes", answer->Int(0, 0), answer->Int(0, 1)));
  }
}

Task<bool> SqlBulkWorkload::CheckTally(SqlConnection* sql) {
  const int64_t at_least = increments_acknowledged_;
  const SqlAnswer answer = co_await sql->Run("SELECT count(*), min(n), max(n) FROM tally");
  if (Judge(answer) != Outcome::kOk) co_return false;
  ++counters()["sql_bulk: tallies read"];
  const int64_t rows = answer->Int(0, 0);
  if (rows != kRows) {
    Violation(fmt::format("{} rows in the tally, not {}", rows, kRows));
  } else if (const int64_t n = answer->Int(0, 1);
             n != answer->Int(0, 2) || n < at_least || n > increments_begun_) {
    Violation(fmt::format("the tally's rows are at {} to {}, after {} to {} increments", n,
                          answer->Int(0, 2), at_least, increments_begun_));
  }
  co_return true;
}

Task<bool> SqlBulkWorkload::CheckOrphans(SqlConnection* sql) {
  const SqlAnswer answer =
      co_await sql->Run("SELECT parent FROM children EXCEPT SELECT id FROM parents");
  if (Judge(answer) != Outcome::kOk) co_return false;
  if (!answer->rows.empty())
    Violation(fmt::format("parent {} is gone and has children", answer->Int(0, 0)));
  co_return true;
}

Task<bool> SqlBulkWorkload::ReadFinal(Gateway gateway) {
  if (!co_await CheckTally(gateway.sql)) co_return false;
  co_return co_await CheckOrphans(gateway.sql);
}

}  // namespace steno::sim
