#include "sql/replication/log_reader.h"

#include <algorithm>
#include <utility>

#include "base/encoding.h"
#include "kv/api/keys.h"
#include "kv/api/placement_records.h"
#include "sql/catalog/record_bytes.h"
#include "sql/catalog/snapshot/snapshot_of.h"
#include "sql/changes/log_format.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

constexpr uint8_t kLogStateVersion = 1;

using RowVisitor = std::function<void(kv::KeyView, std::string_view)>;

// An empty `at` stands for the present.
std::unique_ptr<kv::Txn> BeginLogRead(kv::Db* db, kv::Timestamp at) {
  return db->Begin({.label = "change stream", .read_only = true, .as_of = at});
}

// For a read that began at the present. If its node then stood still for longer than steno.gc_ttl,
// that time has been collected. The log has not, so this must not make a slot count as lost.
SqlError RetryIfCollected(SqlError error) {
  if (error.sqlstate != kHistoryGoneState) return error;
  return errors::Make("40001", "reading the change stream was held up for longer than steno.gc_ttl")
      .WithHint("Nothing is lost. Read the slot again.");
}

Task<SqlStatus> ScanAt(kv::Db* db, kv::Span span, kv::Timestamp at, RowVisitor visit) {
  const std::unique_ptr<kv::Txn> txn = BeginLogRead(db, at);
  const auto read = co_await kv::ScanAll(txn.get(), std::move(span), std::move(visit));
  co_await txn->Rollback();
  co_return read.has_value() ? SqlStatus() : FeedError(read.error());
}

Task<SqlResult<LogState>> ReadStateReaching(kv::Db* db, DescriptorId database, kv::Timestamp after,
                                            kv::Timestamp at) {
  const std::unique_ptr<kv::Txn> txn = BeginLogRead(db, at);
  const auto state = co_await GetLogState(txn.get(), database, /*lock=*/false);
  co_await txn->Rollback();
  if (!state.has_value()) co_return RetryIfCollected(state.error());
  if (state->has_value() && (*state)->released <= after) co_return **state;
  co_return FeedError({.kind = kv::ErrorKind::kHistoryGone,
                       .message = "the operation log does not reach back so far"});
}

Task<SqlResult<CatalogEntries>> ScanCatalog(kv::Db* db, kv::Timestamp at) {
  CatalogEntries entries;
  RowVisitor add = [&entries](kv::KeyView key, std::string_view value) {
    SetCatalogEntry(key, value, &entries);
  };
  CO_RETURN_IF_ERROR(co_await ScanAt(db, DecodingCatalogSpan(), at, std::move(add)));
  co_return entries;
}

}  // namespace

SqlError FeedError(kv::Error error) {
  if (error.kind == kv::ErrorKind::kSnapshotTooOld) error.kind = kv::ErrorKind::kHistoryGone;
  return FromKvError(error);
}

Task<SqlResult<std::optional<LogState>>> GetLogState(kv::Txn* txn, DescriptorId database,
                                                     bool lock) {
  kv::GetOptions options;
  if (lock) options.lock = kv::LockStrength::kExclusive;
  const auto got = co_await txn->Get(LogStateKey(database), options);
  if (!got.has_value()) co_return FromKvError(got.error());
  if (!got->value.has_value()) co_return std::optional<LogState>();
  RecordReader r(*got->value);
  r.Require(r.U8() == kLogStateVersion);
  LogState state;
  for (kv::Timestamp* time : {&state.released, &state.deleted, &state.archived, &state.due}) {
    *time = kv::Timestamp(static_cast<uint64_t>(r.Signed()));
  }
  if (!r.AtEnd()) co_return errors::DataCorrupted("the state of an operation log cannot be read");
  co_return std::optional(state);
}

void PutLogState(kv::Txn* txn, DescriptorId database, const std::optional<LogState>& state) {
  kv::Key protection = kv::keys::ProtectedTime("log/" + std::to_string(database));
  if (!state.has_value()) {
    txn->Delete(LogStateKey(database));
    return txn->Delete(std::move(protection));
  }
  RecordWriter w;
  w.U8(kLogStateVersion);
  for (const kv::Timestamp time : {state->released, state->deleted, state->archived, state->due}) {
    w.SignedVarint(static_cast<int64_t>(time.raw()));
  }
  txn->Put(LogStateKey(database), w.Take());
  txn->Put(std::move(protection), std::to_string(state->archived.raw()));
}

Task<SqlStatus> CheckLogReaches(kv::Db* db, DescriptorId database, kv::Timestamp after) {
  CO_RETURN_IF_ERROR(co_await ReadStateReaching(db, database, after, kv::Timestamp()));
  co_return SqlStatus();
}

Task<SqlResult<kv::ChangePage>> LogScanner::Read(kv::Span span, bool resumes, kv::Timestamp after,
                                                 kv::Timestamp upto) {
  const kv::Timestamp now = db_->Now();
  if (!resumes && upto > floor_holds_upto_) {
    // A long transaction may have committed below the floor since.
    floor_ = span.start;
    floor_holds_upto_ = now;
  }
  span.start = std::max(span.start, floor_);
  kv::ChangePage page;
  if (span.start >= span.end) co_return page;
  const std::unique_ptr<kv::Txn> txn = BeginLogRead(db_, now);
  const auto scanned = co_await txn->Scan(span, kv::ScanOptions());
  co_await txn->Rollback();
  if (!scanned.has_value()) co_return RetryIfCollected(FromKvError(scanned.error()));
  kv::Key first_unread = scanned->resume.value_or(span.end);
  for (size_t i = 0; i < scanned->rows.rows.size(); ++i) {
    const kv::Timestamp commit = scanned->rows.rows[i].version;
    if (commit <= after) continue;
    kv::Key key(scanned->rows.key(i));
    first_unread = std::min(first_unread, key);
    if (commit > upto) continue;
    page.changes.push_back({std::move(key), commit, {}, std::string(scanned->rows.value(i))});
  }
  if (span.start == floor_) floor_ = std::move(first_unread);
  page.resume = scanned->resume;
  co_return page;
}

Task<SqlResult<std::vector<kv::Change>>> ReadCatalogVersions(kv::Db* db, kv::Timestamp after,
                                                             kv::Timestamp upto) {
  std::vector<kv::Change> changes;
  kv::Span span = DecodingCatalogSpan();
  for (kv::Timestamp end = upto; after < upto;) {
    auto page = co_await db->Changes(span, after, end);
    if (!page.has_value()) {
      // A range refuses a window in which one descriptor has changed too often.
      const uint64_t half = (end.raw() - after.raw()) / 2;
      if (page.error().kind != kv::ErrorKind::kTooLarge || half == 0) {
        co_return FeedError(page.error());
      }
      std::erase_if(changes, [after](const kv::Change& change) { return change.ts > after; });
      end = kv::Timestamp(after.raw() + half);
      span = DecodingCatalogSpan();
      continue;
    }
    std::ranges::move(page->changes, std::back_inserter(changes));
    span.start = page->resume.value_or(DecodingCatalogSpan().start);
    if (!page->resume.has_value()) after = std::exchange(end, upto);
  }
  co_return changes;
}

Task<SqlResult<std::vector<kv::Change>>> ReadCatalogUndo(kv::Db* db, DescriptorId database,
                                                         kv::Timestamp after, kv::Timestamp upto) {
  CO_ASSIGN_OR_RETURN(const LogState state, co_await ReadStateReaching(db, database, after, upto));
  // If these are gone without a copy, the next maintenance raises `released`.
  auto versions = co_await ReadCatalogVersions(db, std::max(after, state.archived), upto);
  if (!versions.has_value()) co_return RetryIfCollected(versions.error());
  std::vector<kv::Change> changes = *std::move(versions);
  kv::Span copies{CatalogUndoPrefix(database, after.Next()),
                  CatalogUndoPrefix(database, upto.Next())};
  RowVisitor add = [&changes, prefix = copies.start.size()](kv::KeyView key,
                                                            std::string_view value) {
    key.remove_prefix(prefix - sizeof(uint64_t));
    uint64_t commit = 0;
    CHECK(DecodeUint64(&key, &commit));
    changes.push_back({kv::Key(key), kv::Timestamp(commit), std::string(value), {}});
  };
  const SqlStatus scanned = co_await ScanAt(db, std::move(copies), upto, std::move(add));
  if (!scanned.has_value()) co_return RetryIfCollected(scanned.error());
  std::ranges::sort(changes, {}, &kv::Change::ts);
  co_return changes;
}

Task<SqlResult<CatalogEntries>> ReadCatalogAt(kv::Db* db, DescriptorId database, kv::Timestamp at) {
  SqlResult<CatalogEntries> entries = co_await ScanCatalog(db, at);
  if (entries.has_value() || entries.error().sqlstate != kHistoryGoneState) co_return entries;
  const kv::Timestamp now = db->Now();
  CO_ASSIGN_OR_RETURN(const auto undo, co_await ReadCatalogUndo(db, database, at, now));
  SqlResult<CatalogEntries> undone = co_await ScanCatalog(db, now);
  if (!undone.has_value()) co_return RetryIfCollected(undone.error());
  for (size_t i = undo.size(); i-- > 0;) {
    SetCatalogEntry(undo[i].key, undo[i].old_value.value_or(""), &*undone);
  }
  co_return undone;
}

SqlResult<std::shared_ptr<const CatalogSnapshot>> SnapshotOfEntries(const CatalogEntries& entries) {
  return SnapshotOf({entries.begin(), entries.end()});
}

}  // namespace steno::sql
