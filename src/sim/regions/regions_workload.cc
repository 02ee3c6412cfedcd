#include "sim/regions/regions_workload.h"

#include <fmt/format.h>

#include "sim/regions/tablespace_operator.h"
#include "sql/types/sqlstate.h"

namespace steno::sim {
namespace {

constexpr int64_t kPartitionedAccounts = 9;
constexpr int64_t kFirstCurrencies = 3;

// All balances add up to zero.
constexpr const char* kRegionsSchema = R"(
CREATE TABLE IF NOT EXISTS rates (id bigint PRIMARY KEY, value bigint) TABLESPACE reference;
CREATE TABLE IF NOT EXISTS currencies (id bigint PRIMARY KEY, code bigint UNIQUE)
  TABLESPACE reference;
CREATE TABLE IF NOT EXISTS prices (id bigint PRIMARY KEY, keeps bigint REFERENCES currencies,
  follows bigint REFERENCES currencies (code) ON DELETE CASCADE,
  forgets bigint REFERENCES currencies ON DELETE SET NULL) TABLESPACE roaming;
CREATE TABLE IF NOT EXISTS accounts (id bigint PRIMARY KEY, balance bigint, note text)
  PARTITION BY RANGE (id);
CREATE TABLE IF NOT EXISTS {0} PARTITION OF accounts FOR VALUES FROM (0) TO (3)
  TABLESPACE confined;
CREATE TABLE IF NOT EXISTS accounts_roaming PARTITION OF accounts FOR VALUES FROM (3) TO (6)
  TABLESPACE roaming;
CREATE TABLE IF NOT EXISTS accounts_rest PARTITION OF accounts DEFAULT;
INSERT INTO rates VALUES (0, 0), (1, 0) ON CONFLICT DO NOTHING;
INSERT INTO currencies SELECT g, g FROM generate_series(1, {2}) g ON CONFLICT DO NOTHING;
INSERT INTO accounts SELECT g, 0, CASE WHEN g < 3 THEN '{1}' END FROM generate_series(0, {3}) g
  ON CONFLICT DO NOTHING)";

}  // namespace

Task<bool> SqlRegionsWorkload::Setup(Gateway gateway) {
  last_currency_ = kFirstCurrencies;
  return RunSetup(gateway.sql,
                  fmt::format(fmt::runtime(kRegionsSchema), kConfinedTable, kConfinedText,
                              kFirstCurrencies, kPartitionedAccounts - 1));
}

bool SqlRegionsWorkload::Expects(std::string_view sqlstate) const {
  return sqlstate == sql::sqlstate::kForeignKeyViolation ||
         (reads_stale_rates_ && sqlstate == sql::sqlstate::kSnapshotTooOld);
}

Task<void> SqlRegionsWorkload::RunSqlOp(OpContext context) {
  SqlConnection* const sql = context.gateway.sql;
  const uint64_t kind = context.rng.Below(20);
  if (kind < 7) {
    co_await UseRate(std::move(context));
  } else if (kind < 12) {
    co_await RunAll(sql, ChangePrices(&context.rng), "sql_regions: prices changed");
  } else if (kind < 15) {
    co_await RunAll(sql, Transfer(&context.rng), "sql_regions: transfers");
  } else if (kind < 17) {
    // The second looks each row up through the parent.
    std::string text = kind == 15 ? kPlainTotal
                                  : "SELECT sum(balance), count(*) FROM (VALUES (0), (1), (2), (3),"
                                    " (4), (5), (6), (7), (8)) v (n) JOIN accounts ON id = n";
    const bool was_read = co_await ReadTotal(sql, std::move(text));
    if (was_read) ++counters()["sql_regions: totals read"];
  } else if (kind < 19) {
    bool was_read = co_await AllowStaleReads(sql);
    if (was_read) was_read = co_await ReadTotal(sql, kPlainTotal, /*is_stale=*/true);
    if (was_read) ++counters()["sql_regions: stale totals read"];
    co_await sql->Close();
  } else {
    // Statistics hold values of the rows too.
    std::string text = context.rng.Chance(1, 3)
                           ? std::string("ANALYZE accounts")
                           : fmt::format("UPDATE accounts SET note = note WHERE id = {}",
                                         context.rng.Below(kPartitionedAccounts));
    const SqlAnswer answer = co_await sql->Run(std::move(text));
    Judge(answer);
  }
}

// Other workloads share the connection, and a RESET could fail. So the caller closes it.
Task<bool> SqlRegionsWorkload::AllowStaleReads(SqlConnection* sql) {
  const SqlAnswer answer = co_await sql->Run("SET steno.max_staleness = '8s'");
  co_return Judge(answer) == Outcome::kOk;
}

Task<void> SqlRegionsWorkload::UseRate(OpContext context) {
  SqlConnection* const sql = context.gateway.sql;
  const auto row = static_cast<int64_t>(context.rng.Below(rates_.size()));
  const bool writes = context.rng.Chance(1, 4);
  if (reads_stale_rates_) (void)co_await AllowStaleReads(sql);
  for (int64_t left = writes ? 1 : context.rng.Between(1, 3); left > 0; --left) {
    RegisterOp& op = rates_.at(static_cast<size_t>(row)).emplace_back();
    op.call_ns = context.now_ns();
    std::string text = "SELECT value FROM rates WHERE id = $1";
    std::vector<SqlParameter> values = {row};
    if (writes) {
      op.type = RegisterOp::Type::kWrite;
      op.written = ++last_rate_;
      text = "UPDATE rates SET value = $2 WHERE id = $1";
      values.emplace_back(op.written);
    }
    const SqlAnswer answer = co_await sql->Run(std::move(text), std::move(values));
    op.outcome = Judge(answer);
    if (op.outcome != Outcome::kUnknown) op.return_ns = context.now_ns();
    if (op.outcome != Outcome::kOk) break;
    if (answer->tag != (writes ? "UPDATE 1" : "SELECT 1")) {
      Violation("a rate is gone: " + answer->tag);
      break;
    }
    if (!writes) op.read = answer->Int(0, 0);
    ++counters()[writes ? "sql_regions: rates written" : "sql_regions: rates read"];
  }
}

std::vector<std::string> SqlRegionsWorkload::ChangePrices(Rng* rng) {
  constexpr std::array kLevels = {"SERIALIZABLE", "REPEATABLE READ", "READ COMMITTED"};
  constexpr std::array kColumns = {"keeps", "follows", "forgets"};
  const int64_t recent = last_currency_ - rng->Between(0, kFirstCurrencies - 1);
  std::vector<std::string> statements = {
      fmt::format("BEGIN ISOLATION LEVEL {}", kLevels.at(rng->Below(kLevels.size())))};
  if (rng->Chance(1, 3)) {
    statements.push_back(fmt::format("DELETE FROM currencies WHERE id = {}", recent));
    statements.push_back(fmt::format("INSERT INTO currencies VALUES ({0}, {0})", ++last_currency_));
  } else {
    const auto insert = [&] {
      statements.push_back(fmt::format("INSERT INTO prices (id, {}) VALUES ({}, {})",
                                       kColumns.at(rng->Below(kColumns.size())), ++last_price_,
                                       recent));
    };
    if (rng->Chance(1, 4)) {
      statements.emplace_back("SAVEPOINT first");
      insert();
      statements.emplace_back("ROLLBACK TO first");
    }
    insert();
  }
  // The check of a foreign key takes no round trip, so it would seldom meet a deletion.
  statements.push_back(fmt::format("SELECT pg_sleep(0.{:03})", rng->Between(0, 400)));
  statements.emplace_back("COMMIT");
  return statements;
}

std::vector<std::string> SqlRegionsWorkload::Transfer(Rng* rng) {
  const int64_t amount = rng->Between(1, 100);
  std::vector<std::string> statements = {"BEGIN"};
  for (const int64_t change : {-amount, amount}) {
    statements.push_back(fmt::format("UPDATE accounts SET balance = balance + ({}) WHERE id = {}",
                                     change, rng->Below(kPartitionedAccounts)));
  }
  statements.emplace_back("COMMIT");
  return statements;
}

Task<void> SqlRegionsWorkload::RunAll(SqlConnection* sql, std::vector<std::string> statements,
                                      std::string counter) {
  for (std::string& text : statements) {
    const SqlAnswer answer = co_await sql->Run(std::move(text));
    if (Judge(answer) != Outcome::kOk) co_return;
  }
  ++counters()[counter];
}

Task<bool> SqlRegionsWorkload::ReadTotal(SqlConnection* sql, std::string text, bool is_stale) {
  const SqlAnswer answer = co_await sql->Run(std::move(text));
  // A seed's steno.gc_ttl is shorter than the staleness.
  if (is_stale && !answer.has_value() &&
      answer.error().sqlstate == sql::sqlstate::kSnapshotTooOld) {
    co_return false;
  }
  if (Judge(answer) != Outcome::kOk) co_return false;
  const std::string total = answer->rows.at(0).at(0).value_or("NULL");
  if (answer->Int(0, 1) != kPartitionedAccounts || total != "0") {
    Violation(fmt::format("{} accounts add up to {}", answer->Int(0, 1), total));
  }
  co_return true;
}

std::vector<std::string> SqlRegionsWorkload::Check() {
  std::vector<std::string> violations;
  for (const std::deque<RegisterOp>& rate : rates_) {
    const std::vector<RegisterOp> history(rate.begin(), rate.end());
    if (IsLinearizable(history)) continue;
    std::string text = "sql_regions: a rate is not linearizable:";
    for (const RegisterOp& op : history) text += "\n    " + op.ToString();
    violations.push_back(std::move(text));
  }
  return violations;
}

}  // namespace steno::sim
