#include "sim/writes/sql_numbered_workload.h"

#include <fmt/format.h>

#include <iterator>
#include <memory>
#include <optional>
#include <string_view>

#include "base/encoding.h"
#include "base/status_macros.h"
#include "kv/api/id_counters.h"
#include "sql/catalog/objects/sequence_value.h"
#include "sql/types/row_codec.h"

namespace steno::sim {
namespace {

constexpr std::string_view kNumberedLevels[] = {"SERIALIZABLE", "REPEATABLE READ",
                                                "READ COMMITTED"};
// Three round trips of the slowest simulated links; see txn::CommitFloor.
constexpr int64_t kNumberedBackdatingUsMax = 1'000'000;
constexpr sql::Type kNumberType = {sql::TypeId::kInt8};

// Returns the last key of the span with its value, if there is one.
Task<kv::KvResult<std::optional<kv::Write>>> ReadLastIn(kv::Txn* txn, kv::Span span) {
  const kv::ScanOptions last{.reverse = true, .max_rows = 1};
  for (;;) {
    CO_ASSIGN_OR_RETURN(const kv::ScanPage page, co_await txn->Scan(span, last));
    if (!page.rows.rows.empty()) {
      co_return std::optional(
          kv::Write{kv::Key(page.rows.key(0)), std::string(page.rows.value(0))});
    }
    if (!page.resume.has_value()) co_return std::optional<kv::Write>();
    span.end = *page.resume;
  }
}

// Returns 0 if the table is empty.
Task<kv::KvResult<int64_t>> ReadHighestKey(kv::Txn* txn, kv::keys::TableKeyId table) {
  const kv::Span rows = kv::keys::IndexSpan(table, 1);
  CO_ASSIGN_OR_RETURN(const std::optional<kv::Write> last, co_await ReadLastIn(txn, rows));
  if (!last.has_value()) co_return int64_t{0};
  std::string_view column = std::string_view(last->key).substr(rows.start.size());
  sql::Datum number;
  CHECK(
      sql::DecodeKeyColumn(sql::BytewiseKey(kNumberType), /*descending=*/false, &column, &number));
  co_return number.as_int();
}

}  // namespace

Task<bool> SqlNumberedWorkload::Setup(Gateway gateway) {
  const SqlAnswer ids = co_await gateway.sql->Run(
      "CREATE TABLE IF NOT EXISTS numbered (id bigserial PRIMARY KEY);"
      "CREATE TABLE IF NOT EXISTS keyless (n int);"
      "CREATE TABLE IF NOT EXISTS unchanged (id int PRIMARY KEY);"
      "SELECT 'numbered'::regclass::oid, 'numbered_id_seq'::regclass::oid,"
      " 'keyless'::regclass::oid");
  if (Judge(ids) != Outcome::kOk) co_return false;
  const auto table = [&ids](size_t column) {
    return kv::keys::InDefaultTablespace(static_cast<uint32_t>(ids->Int(0, column)));
  };
  numbered_ = table(0);
  sequence_ = table(1);
  keyless_ = table(2);
  co_return true;
}

Task<void> SqlNumberedWorkload::RunSqlOp(OpContext context) {
  SqlConnection* const sql = context.gateway.sql;
  Rng& rng = context.rng;
  const auto pause = [&rng] {
    return Sleep(rng.Chance(1, 6) ? rng.Between(1, 3000) * kNsPerMs : 0);
  };
  const std::string_view level = kNumberedLevels[rng.Below(std::size(kNumberedLevels))];
  SqlAnswer answer = co_await sql->Run(fmt::format("BEGIN ISOLATION LEVEL {}", level));
  if (answer.has_value()) answer = co_await sql->Run("TABLE unchanged");
  co_await pause();
  if (answer.has_value() && rng.Chance(1, 2)) {
    answer = co_await sql->Run("INSERT INTO keyless VALUES (1)");
  }
  if (answer.has_value()) {
    answer = co_await sql->Run("INSERT INTO numbered DEFAULT VALUES RETURNING id");
  }
  const int64_t id = answer.has_value() ? answer->Int(0, 0) : 0;
  co_await pause();
  const kv::Timestamp asked_at = context.gateway.db->Now();
  if (answer.has_value()) answer = co_await sql->Run("COMMIT");
  if (Judge(answer) == Outcome::kOk) co_await CheckCommit(context.gateway.db, id, asked_at);
}

Task<void> SqlNumberedWorkload::CheckCommit(kv::Db* db, int64_t id, kv::Timestamp asked_at) {
  kv::Key key = kv::keys::IndexPrefix(numbered_, 1);
  sql::EncodeKeyColumn(sql::BytewiseKey(kNumberType), sql::Datum::Int(id), /*descending=*/false,
                       &key);
  const std::unique_ptr<kv::Txn> txn = db->Begin({.label = "numbered", .read_only = true});
  const kv::KvResult<kv::GetResult> row = co_await txn->Get(key, {});
  if (!row.has_value()) co_return;
  if (const int64_t early_us = asked_at.wall_us() - row->version.wall_us();
      early_us > kNumberedBackdatingUsMax) {
    Violation(fmt::format("row {} exists {} ms before its COMMIT", id, early_us / 1000));
  }
  co_await CheckCounters(db, row->version);
}

Task<void> SqlNumberedWorkload::CheckCounters(kv::Db* db, kv::Timestamp at) {
  const std::unique_ptr<kv::Txn> txn = db->Begin({.label = "numbered", .as_of = at});
  const auto highest_id = co_await ReadHighestKey(txn.get(), numbered_);
  const auto highest_row_id = co_await ReadHighestKey(txn.get(), keyless_);
  const auto sequence = co_await ReadLastIn(txn.get(), kv::keys::TableSpan(sequence_));
  const auto counter = co_await txn->Get(kv::kRowIds.key(), {});
  if (!highest_id.has_value() || !highest_row_id.has_value() || !sequence.has_value() ||
      !counter.has_value()) {
    co_return;
  }
  const int64_t reserved =
      sequence->has_value() ? sql::DecodeSequenceValue(*(*sequence)->value).value().last : 0;
  int64_t reserved_row_ids = 0;
  if (counter->value.has_value()) {
    std::string_view bytes = *counter->value;
    CHECK(DecodeInt64(&bytes, &reserved_row_ids));
  }
  if (*highest_id > reserved || *highest_row_id > reserved_row_ids) {
    Violation(fmt::format("at {}, the ids are {} and {}, but their counters {} and {}",
                          at.ToString(), *highest_id, *highest_row_id, reserved, reserved_row_ids));
  }
  ++counters()["sql_numbered: snapshots checked"];
}

}  // namespace steno::sim
