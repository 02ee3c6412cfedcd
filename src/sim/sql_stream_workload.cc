#include "sim/sql_stream_workload.h"

#include <fmt/format.h>

#include <utility>

#include "absl/strings/numbers.h"
#include "kv/api/operation_log_keys.h"
#include "kv/api/placement_records.h"
#include "kv/api/tablespace_records.h"
#include "sql/replication/log_maintenance.h"
#include "sql/session/factory.h"

namespace steno::sim {
namespace {

constexpr int64_t kStreamedRows = 12;

sql::ReplicationEnv EnvOf(const SqlConnection& sql) {
  return sql::ReplicationEnvOf(dynamic_cast<sql::SessionFactoryImpl&>(sql.sessions()).services());
}

Task<kv::KvResult<int64_t>> CountLogKeys(kv::Txn* txn) {
  CO_ASSIGN_OR_RETURN(auto tablespaces, co_await kv::ReadTablespaceRecords(txn));
  tablespaces.try_emplace(kv::kDefaultTablespace);
  int64_t keys = 0;
  for (const auto& entry : tablespaces) {
    std::function<void(kv::KeyView, std::string_view)> count = [&keys](auto, auto) { ++keys; };
    CO_RETURN_IF_ERROR(
        co_await kv::ScanAll(txn, kv::OperationLogsIn(entry.first), std::move(count)));
  }
  co_return keys;
}

// Returns whether nothing of the operation logs is left.
Task<bool> DropSlotAndLog(Gateway gateway) {
  constexpr int64_t kRoundEveryNs = 1'000'000'000;
  (void)co_await gateway.sql->Run("SELECT pg_drop_replication_slot('s')");
  for (int round = 0; round < 25; ++round) {
    const sql::SqlStatus maintained = co_await sql::MaintainLogs(EnvOf(*gateway.sql));
    const std::unique_ptr<kv::Txn> txn = gateway.db->Begin({.label = "log", .read_only = true});
    const kv::KvResult<int64_t> left = co_await CountLogKeys(txn.get());
    co_await txn->Rollback();
    if (!maintained.has_value() || !left.has_value()) co_return false;
    if (*left == 0) co_return true;
    co_await Sleep(kRoundEveryNs);
  }
  co_return false;
}

// Returns the numbers of the columns with this name, in the order in which the line has them.
std::vector<int64_t> NumbersOfColumn(std::string_view line, std::string_view column) {
  const std::string label = fmt::format(" {}[bigint]:", column);
  std::vector<int64_t> numbers;
  for (size_t at = 0; (at = line.find(label, at)) != std::string_view::npos;) {
    at += label.size();
    const std::string digits(line.substr(at, line.find(' ', at) - at));
    CHECK(absl::SimpleAtoi(digits, &numbers.emplace_back())) << line;
  }
  return numbers;
}

}  // namespace

bool SqlStreamWorkload::Expects(std::string_view sqlstate) const {
  // A key that an update moves to is taken, another client uses the slot, or the seed's nodes have
  // too little memory for the large rows.
  return sqlstate == "23505" || sqlstate == "55006" || sqlstate == "53200";
}

Task<bool> SqlStreamWorkload::Setup(Gateway gateway) {
  const bool has_table = co_await RunSetup(
      gateway.sql,
      "CREATE TABLE IF NOT EXISTS streamed (id bigint PRIMARY KEY, v bigint NOT NULL, pad text);"
      "ALTER TABLE streamed REPLICA IDENTITY FULL");
  if (!has_table) co_return false;
  const SqlAnswer format = co_await gateway.sql->Run("SHOW steno.format");
  if (!format.has_value()) co_return false;
  is_exact_ = format->Int(0, 0) >= static_cast<int64_t>(ClusterFormat::kNinth);
  // An earlier attempt may have created it.
  (void)co_await gateway.sql->Run(
      "SELECT pg_create_logical_replication_slot('s', 'test_decoding')");
  const SqlAnswer slots =
      co_await gateway.sql->Run("SELECT 1 FROM pg_replication_slots WHERE NOT temporary");
  co_return slots.has_value() && !slots->rows.empty();
}

Task<void> SqlStreamWorkload::RunSqlOp(OpContext context) {
  SqlConnection* const sql = context.gateway.sql;
  const uint64_t kind = context.rng.Below(20);
  if (kind < 15) {
    co_await Write(sql, &context.rng);
  } else if (kind == 15) {
    const sql::SqlStatus done = co_await sql::MaintainLogs(EnvOf(*sql));
    if (done.has_value()) ++counters()["sql_stream: maintained"];
  } else if (skips_ && kind == 16) {
    (void)co_await sql->Run("SELECT pg_replication_slot_advance('s', pg_current_wal_lsn())");
  } else {
    co_await Consume(sql, context.rng.Between(0, 40));
  }
}

std::string SqlStreamWorkload::NextStatement(Rng* rng) {
  const int64_t id = rng->Between(1, kStreamedRows);
  const int64_t value = ++last_value_;
  const uint64_t kind = rng->Below(40);
  if (kind == 0) return "TRUNCATE streamed";
  if (kind == 1) {
    // A volatile default rewrites the table.
    return fmt::format("ALTER TABLE streamed ADD IF NOT EXISTS more int DEFAULT 7{}",
                       value % 2 == 0 ? "" : " + floor(random())");
  }
  if (kind == 2) return "ALTER TABLE streamed DROP IF EXISTS more";
  if (kind < 5) return "ROLLBACK TO first";
  if (kind < 10) return fmt::format("DELETE FROM streamed WHERE id = {}", id);
  if (kind < 12) return fmt::format("UPDATE streamed SET id = {} - id", kStreamedRows + 1);
  if (kind < 20) return fmt::format("UPDATE streamed SET v = {} WHERE id = {}", value, id);
  // Some entries do not fit into the transaction's first chunk, and a few into no single one.
  const int64_t pad = kind == 20 ? rng->Between(0, 80'000) : kind < 24 ? 3000 : 0;
  return fmt::format(
      "INSERT INTO streamed (id, v, pad) VALUES ({}, {}, repeat('x', {}))"
      " ON CONFLICT (id) DO UPDATE SET v = excluded.v, pad = excluded.pad",
      id, value, pad);
}

Task<void> SqlStreamWorkload::Write(SqlConnection* sql, Rng* rng) {
  constexpr const char* kLevels[] = {"SERIALIZABLE", "REPEATABLE READ", "READ COMMITTED"};
  // Each with the value that it may write.
  std::vector<std::pair<std::string, int64_t>> statements = {
      {fmt::format("BEGIN ISOLATION LEVEL {}", kLevels[rng->Below(3)]), 0}, {"SAVEPOINT first", 0}};
  for (int64_t left = rng->Between(1, 4); left > 0; --left) {
    std::string text = NextStatement(rng);
    statements.emplace_back(std::move(text), last_value_);
  }
  Operations done;
  for (const auto& [text, value] : statements) {
    const SqlAnswer answer = co_await sql->Run(text);
    if (!answer.has_value()) {
      Judge(answer);
      co_return;
    }
    if (text.starts_with("ROLLBACK")) done = {};
    if (text.starts_with("TRUNCATE")) ++done.truncations;
    const bool sets_value = text.starts_with("INSERT") || text.starts_with("UPDATE streamed SET v");
    if (sets_value && answer->tag.ends_with(" 1")) done.values.insert(value);
    if (text.starts_with("DELETE") && answer->tag == "DELETE 1") ++done.deletes;
  }
  possible_.Add(done);
  const SqlAnswer answer = co_await sql->Run("COMMIT");
  if (!answer.has_value()) {
    Judge(answer);
    co_return;
  }
  certain_.Add(done);
  ++counters()["sql_stream: committed"];
}

void SqlStreamWorkload::Operations::Add(const Operations& more) {
  values.insert(more.values.begin(), more.values.end());
  truncations += more.truncations;
  deletes += more.deletes;
}

void SqlStreamWorkload::CompareOperations() {
  ++counters()["sql_stream: compared operations"];
  for (const int64_t value : certain_.values) {
    if (!sent_.values.contains(value)) Violation(fmt::format("the stream lacks value {}", value));
  }
  // An update that exchanges keys is sent with a delete, so those have no upper bound.
  if (sent_.deletes < certain_.deletes) Violation("the stream lacks a DELETE");
  if (sent_.truncations < certain_.truncations) Violation("the stream lacks a TRUNCATE");
}

Task<SqlStreamWorkload::Consumed> SqlStreamWorkload::Consume(SqlConnection* sql,
                                                             int64_t changes_max) {
  const SqlAnswer changes =
      co_await sql->Run(fmt::format("SELECT lsn - '0/0', lsn, replace(data, 'xx', '')"
                                    " FROM pg_logical_slot_peek_changes('s', NULL, nullif({}, 0))",
                                    changes_max));
  if (Judge(changes) != Outcome::kOk) co_return Consumed::kFailed;
  for (size_t begin = 0, end = 0; end < changes->rows.size(); ++end) {
    if (!changes->rows[end][2].value_or("").starts_with("COMMIT")) continue;
    // Another client may have applied it meanwhile, or the slot was not advanced.
    if (changes->Int(end, 0) > applied_) {
      for (size_t i = begin + 1; i < end; ++i) Apply(changes->rows[i][2].value_or(""));
      applied_ = changes->Int(end, 0);
      applied_text_ = changes->rows[end][1].value_or("");
    }
    begin = end + 1;
  }
  if (applied_ == 0) co_return Consumed::kEndOfStream;
  // It fails if another client has advanced it further.
  const SqlAnswer advanced = co_await sql->Run(
      fmt::format("SELECT pg_replication_slot_advance('s', '{}')", applied_text_));
  if (changes->rows.empty()) co_return Consumed::kEndOfStream;
  co_return advanced.has_value() ? Consumed::kSome : Consumed::kFailed;
}

void SqlStreamWorkload::Apply(std::string_view line) {
  constexpr std::string_view kTable = "table public.streamed: ";
  if (!line.starts_with(kTable)) return;
  ++counters()["sql_stream: applied"];
  const std::string_view change = line.substr(kTable.size());
  if (change.starts_with("TRUNCATE")) {
    if (++sent_.truncations > possible_.truncations && is_exact_) {
      Violation("the stream has a TRUNCATE that no transaction has committed");
    }
    return copy_.clear();
  }
  const std::vector<int64_t> ids = NumbersOfColumn(change, "id");
  const std::vector<int64_t> values = NumbersOfColumn(change, "v");
  if (change.starts_with("DELETE")) {
    ++sent_.deletes;
  } else {
    sent_.values.insert(values.back());
  }
  bool fits = true;
  if (!change.starts_with("INSERT")) {
    const auto old_row = copy_.extract(ids.front());
    fits = !old_row.empty() && old_row.mapped() == values.front();
  }
  if (fits && !change.starts_with("DELETE")) fits = copy_.emplace(ids.back(), values.back()).second;
  if (!fits) Violation(fmt::format("the copy cannot take {}", change));
}

Task<bool> SqlStreamWorkload::ReadFinal(Gateway gateway) {
  if (is_compared_) co_return co_await DropSlotAndLog(gateway);
  constexpr const char* kSelect = "SELECT id, v FROM streamed ORDER BY id";
  const SqlAnswer before = co_await gateway.sql->Run(kSelect);
  Consumed consumed = Consumed::kSome;
  while (consumed == Consumed::kSome) {
    // Each call takes dozens of round trips, which is seconds between distant nodes.
    consumed = co_await Consume(gateway.sql, 200);
    // 200 large rows may not fit into the seed's memory.
    if (consumed == Consumed::kFailed) consumed = co_await Consume(gateway.sql, 1);
  }
  const SqlAnswer table = co_await gateway.sql->Run(kSelect);
  if (consumed == Consumed::kFailed || !before.has_value() || !table.has_value() ||
      before->rows != table->rows) {
    co_return false;
  }
  std::map<int64_t, int64_t> rows;
  for (size_t i = 0; i < table->rows.size(); ++i) rows[table->Int(i, 0)] = table->Int(i, 1);
  if (rows != copy_) Violation("the copy differs from the table");
  if (is_exact_) CompareOperations();
  is_compared_ = true;
  co_return co_await DropSlotAndLog(gateway);
}

}  // namespace steno::sim
