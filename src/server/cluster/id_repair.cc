#include "server/cluster/id_repair.h"

#include <algorithm>
#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "base/encoding.h"
#include "base/status_macros.h"
#include "coord/keys.h"
#include "coord/records.h"
#include "kv/api/id_counters.h"
#include "kv/api/keys.h"
#include "kv/api/operation_log_keys.h"
#include "kv/api/placement_records.h"
#include "kv/api/txn_retries.h"
#include "sql/catalog/catalog.h"
#include "sql/catalog/descriptor.h"
#include "sql/catalog/objects/sequence_value.h"
#include "sql/catalog/temporary.h"
#include "sql/services/row_ids.h"

namespace steno::server {
namespace {

// A sequence skips this many values, but at most the given fraction of those that it has left.
constexpr int64_t kSkippedSequenceValues = 1'000'000;
constexpr int64_t kSkippedSequenceFraction = 16;
// Finding the highest one in use would take a scan of every row. They show as dropped columns.
constexpr uint32_t kSkippedColumnIds = 32;

template <typename T>
Task<kv::KvResult<T>> ReadForRepair(kv::Db* db,
                                    std::function<Task<kv::KvResult<T>>(kv::Txn*)> body) {
  return kv::RunInTxn<T>(db, {.label = "recovery", .read_only = true}, {}, std::move(body));
}

Task<kv::KvResult<bool>> WriteRepair(kv::Db* db,
                                     std::function<Task<kv::KvResult<bool>>(kv::Txn*)> body) {
  return kv::RunInTxn<bool>(db, {.label = "recovery"}, {.repeats_ambiguous = true},
                            std::move(body));
}

Task<kv::KvResult<int64_t>> LockCounter(kv::Txn* txn, const kv::IdCounter* counter) {
  const kv::Key key = counter->key();
  CO_ASSIGN_OR_RETURN(const kv::GetResult read,
                      co_await txn->Get(key, {.lock = kv::LockStrength::kExclusive}));
  if (!read.value.has_value()) co_return kv::kFirstCounterValue;
  std::string_view bytes = *read.value;
  int64_t next = 0;
  if (DecodeInt64(&bytes, &next)) co_return next;
  co_return kv::Error{
      .kind = kv::ErrorKind::kInternal, .message = "an id counter is corrupt", .key = key};
}

void PutCounter(kv::Txn* txn, const kv::IdCounter* counter, int64_t next) {
  std::string encoded;
  EncodeInt64(next, &encoded);
  txn->Put(counter->key(), std::move(encoded));
  if (counter == &kv::kRowIds) txn->Put(kv::RowIdFloorKey(), std::to_string(next));
}

// Returns whether a node may have cached row ids that the backup uses.
Task<kv::KvResult<bool>> RaiseToBackup(const BackupIds* backup, kv::Txn* txn) {
  bool is_cached = false;
  for (const kv::IdCounter* counter : kv::kIdCounters) {
    const auto restored = backup->counters.find(counter->key());
    if (!counter->is_restored || restored == backup->counters.end()) continue;
    CO_ASSIGN_OR_RETURN(const int64_t own, co_await LockCounter(txn, counter));
    if (counter == &kv::kRowIds) is_cached = own > kv::kFirstCounterValue;
    PutCounter(txn, counter, std::max(own, restored->second));
  }
  co_return is_cached;
}

// `last_table` is the highest table id that is known to be in use, or 0.
Task<kv::KvResult<bool>> SkipEachCounter(kv::Timestamp now, uint64_t last_table, kv::Txn* txn) {
  for (const kv::IdCounter* counter : kv::kIdCounters) {
    CO_ASSIGN_OR_RETURN(int64_t next, co_await LockCounter(txn, counter));
    if (counter == &kv::kDescriptorIds) {
      next = std::max(next, static_cast<int64_t>(last_table) - int64_t{sql::kFirstUserId});
    }
    PutCounter(txn, counter,
               std::max(next + counter->recovery_skip, now.wall_us() * counter->per_us));
  }
  co_return true;
}

struct IndexOfRow {
  uint64_t table = 0;  // TableKeyId::packed()
  uint64_t index = 0;
};

// Returns zeros if the span, which is within the tables, has no rows.
Task<kv::KvResult<IndexOfRow>> ScanLastRow(kv::Span span, kv::Txn* txn) {
  const kv::ScanOptions last{.reverse = true, .max_rows = 1};
  for (IndexOfRow found;;) {
    CO_ASSIGN_OR_RETURN(const kv::ScanPage page, co_await txn->Scan(span, last));
    if (!page.rows.rows.empty()) {
      kv::KeyView key = page.rows.key(0).substr(1);
      if (DecodeUint64(&key, &found.table) && DecodeUint64(&key, &found.index)) co_return found;
      co_return kv::Error{.kind = kv::ErrorKind::kInternal,
                          .message = "the key of a row is corrupt",
                          .key = kv::Key(page.rows.key(0))};
    }
    if (!page.resume.has_value()) co_return found;
    span.end = *page.resume;
  }
}

Task<kv::KvResult<IndexOfRow>> FindLastRow(kv::Db* db, kv::Span span) {
  return ReadForRepair<IndexOfRow>(db, std::bind_front(ScanLastRow, std::move(span)));
}

// The highest index id with rows in any named tablespace, by table id.
using LastIndexIds = std::map<uint32_t, uint64_t>;

Task<kv::KvResult<LastIndexIds>> FindLastIndexesInTablespaces(kv::Db* db) {
  LastIndexIds last;
  for (kv::Span rest = kv::keys::NamedTablespaces(); rest.start < rest.end;) {
    CO_ASSIGN_OR_RETURN(const IndexOfRow row, co_await FindLastRow(db, rest));
    if (row.table == 0) break;
    const sql::TableKeyId table = sql::TableKeyId::Unpack(row.table);
    if (table.id != kv::kOperationLogTable) last[table.id] = std::max(last[table.id], row.index);
    rest.end = kv::keys::TableSpan(table).start;
  }
  co_return last;
}

// Returns the highest id of a table or tablespace that has rows, or 0.
Task<kv::KvResult<uint64_t>> FindLastUsedId(kv::Db* db) {
  kv::Span tables{kv::keys::TableSpan(kv::keys::InDefaultTablespace(sql::kFirstUserId)).start,
                  kv::keys::TableSpan(kv::keys::InDefaultTablespace(sql::kFirstTemporaryId)).start};
  CO_ASSIGN_OR_RETURN(const IndexOfRow in_default, co_await FindLastRow(db, std::move(tables)));
  uint64_t last = in_default.table;
  for (kv::Span rest = kv::keys::NamedTablespaces(); rest.start < rest.end;) {
    CO_ASSIGN_OR_RETURN(const IndexOfRow row, co_await FindLastRow(db, rest));
    if (row.table == 0) break;
    const sql::TableKeyId table = sql::TableKeyId::Unpack(row.table);
    const bool is_log = table.id == kv::kOperationLogTable;
    last = std::max<uint64_t>({last, is_log ? 0 : table.id, table.tablespace});
    rest.end = is_log ? kv::keys::TableSpan(table).start
                      : kv::keys::TablespaceSpan(table.tablespace).start;
  }
  co_return last;
}

// Returns nothing if the relation has been dropped.
template <typename T>
Task<kv::KvResult<std::optional<T>>> ReadRelationAgain(kv::Txn* txn, sql::DescriptorId id,
                                                       kv::LockStrength lock) {
  const kv::Key key = kv::keys::Descriptor(id);
  CO_ASSIGN_OR_RETURN(const kv::GetResult read, co_await txn->Get(key, {.lock = lock}));
  if (!read.value.has_value()) co_return std::optional<T>();
  const std::optional<sql::Descriptor> found = sql::DecodeDescriptor(*read.value);
  if (!found.has_value() || !std::holds_alternative<T>(*found)) co_return std::optional<T>();
  co_return std::optional<T>(std::get<T>(*found));
}

Task<kv::KvResult<bool>> RaiseNextIndexId(sql::DescriptorId id, uint64_t used, kv::Txn* txn) {
  CO_ASSIGN_OR_RETURN(
      std::optional<sql::TableDescriptor> table,
      co_await ReadRelationAgain<sql::TableDescriptor>(txn, id, kv::LockStrength::kExclusive));
  if (!table.has_value() || used < table->next_index_id) co_return true;
  table->next_index_id = static_cast<uint32_t>(used + 1);
  ++table->version;
  sql::PutDescriptor(txn, *table);
  co_return true;
}

// The rows of a lost CREATE INDEX, TRUNCATE or rewrite would appear in the next one. After a
// lost SET TABLESPACE they may be in any tablespace. `in_named`: see LastIndexIds.
Task<kv::KvResult<bool>> SkipIndexIds(kv::Db* db, const sql::TableDescriptor* table,
                                      uint64_t in_named) {
  const sql::TableKeyId in_default = kv::keys::InDefaultTablespace(table->id);
  kv::Span unused{kv::keys::IndexPrefix(in_default, table->next_index_id),
                  kv::keys::TableSpan(in_default).end};
  CO_ASSIGN_OR_RETURN(const IndexOfRow last, co_await FindLastRow(db, std::move(unused)));
  const uint64_t used = std::max(last.index, in_named);
  if (used < table->next_index_id) co_return true;
  co_return co_await WriteRepair(db, std::bind_front(RaiseNextIndexId, table->id, used));
}

// The values of a lost ADD COLUMN would appear in the next new column.
Task<kv::KvResult<bool>> SkipColumnIds(sql::DescriptorId id, kv::Txn* txn) {
  CO_ASSIGN_OR_RETURN(
      std::optional<sql::TableDescriptor> table,
      co_await ReadRelationAgain<sql::TableDescriptor>(txn, id, kv::LockStrength::kExclusive));
  if (!table.has_value()) co_return true;
  table->next_column_id += kSkippedColumnIds;
  ++table->version;
  sql::PutDescriptor(txn, *table);
  co_return true;
}

Task<kv::KvResult<bool>> SkipSequenceValues(sql::DescriptorId id, kv::Txn* txn) {
  CO_ASSIGN_OR_RETURN(
      const std::optional<sql::SequenceDescriptor> found,
      co_await ReadRelationAgain<sql::SequenceDescriptor>(txn, id, kv::LockStrength::kNone));
  if (!found.has_value() || found->cycle) co_return true;
  const sql::SequenceDescriptor& sequence = *found;
  const kv::Key key = sql::SequenceKey(sequence);
  CO_ASSIGN_OR_RETURN(const kv::GetResult read,
                      co_await txn->Get(key, {.lock = kv::LockStrength::kExclusive}));
  std::optional<sql::SequenceValue> value = sql::FirstValueOf(sequence);
  if (read.value.has_value()) value = sql::DecodeSequenceValue(*read.value);
  if (!value.has_value()) co_return true;  // nextval() reports it
  sql::SequenceValue probe = *value;
  int64_t left = 0;
  for (const sql::SequenceRun& run :
       sql::Advance(sequence, kSkippedSequenceValues * kSkippedSequenceFraction, &probe)) {
    left += run.count;
  }
  sql::Advance(sequence, left / kSkippedSequenceFraction, &*value);
  txn->Put(key, sql::EncodeSequenceValue(*value));
  co_return true;
}

Task<kv::KvResult<std::vector<sql::Descriptor>>> ReadDescriptorsToRepair(kv::Txn* txn) {
  std::vector<sql::Descriptor> descriptors;
  std::function<void(kv::KeyView, std::string_view)> add = [&](kv::KeyView,
                                                               std::string_view value) {
    // A corrupt relation cannot be used, and must not stop the recovery.
    if (auto decoded = sql::DecodeDescriptor(value)) descriptors.push_back(*std::move(decoded));
  };
  kv::Span all = kv::keys::Descriptors();
  CO_RETURN_IF_ERROR(co_await kv::ScanAll(txn, std::move(all), std::move(add)));
  co_return descriptors;
}

Task<kv::KvResult<bool>> SkipIdsOfRelations(kv::Db* db) {
  CO_ASSIGN_OR_RETURN(
      const std::vector<sql::Descriptor> descriptors,
      co_await ReadForRepair<std::vector<sql::Descriptor>>(db, ReadDescriptorsToRepair));
  CO_ASSIGN_OR_RETURN(LastIndexIds in_named, co_await FindLastIndexesInTablespaces(db));
  for (const sql::Descriptor& descriptor : descriptors) {
    if (const auto* table = std::get_if<sql::TableDescriptor>(&descriptor)) {
      CO_RETURN_IF_ERROR(co_await SkipIndexIds(db, table, in_named[table->id]));
      CO_ASSIGN_OR_RETURN(const IndexOfRow row,
                          co_await FindLastRow(db, kv::keys::TableSpan(table->key_id())));
      if (row.table < sql::kFirstUserId) continue;  // it has no rows, or is none of a user's
      CO_RETURN_IF_ERROR(co_await WriteRepair(db, std::bind_front(SkipColumnIds, table->id)));
    } else if (const auto* sequence = std::get_if<sql::SequenceDescriptor>(&descriptor)) {
      CO_RETURN_IF_ERROR(
          co_await WriteRepair(db, std::bind_front(SkipSequenceValues, sequence->id)));
    }
  }
  co_return true;
}

}  // namespace

absl::StatusOr<bool> BackupIds::Take(kv::KeyView key, std::string_view value) {
  if (key == coord::RevisionsKey()) {
    const std::optional<coord::Revisions> revisions = coord::DecodeRevisions(value);
    if (!revisions.has_value()) return absl::DataLossError("the record of revisions is damaged");
    revision = revisions->last;
    return true;
  }
  if (!kv::keys::IdCounters().Contains(key)) return key == kv::RowIdFloorKey();
  if (DecodeInt64(&value, &counters[kv::Key(key)])) return true;
  return absl::DataLossError("an id counter of the backup is corrupt");
}

Task<kv::KvResult<bool>> ReserveBackupIds(kv::Db* db, const BackupIds* backup,
                                          int64_t max_offset_us) {
  std::function<Task<kv::KvResult<bool>>(kv::Txn*)> raise = std::bind_front(RaiseToBackup, backup);
  Task<kv::KvResult<bool>> raised =
      kv::RunInTxn<bool>(db, {.label = "restore"}, {.repeats_ambiguous = true}, std::move(raise));
  CO_ASSIGN_OR_RETURN(const bool is_cached, co_await std::move(raised));
  // Waiting also covers nodes that are paused or cut off. The commit may be ahead of this clock,
  // and another clock behind it.
  if (is_cached) co_await Sleep((sql::RowIds::kValidUs + 2 * max_offset_us) * 1000);
  co_return true;
}

Task<kv::KvResult<bool>> SkipRevisions(kv::Txn* txn, int64_t used, kv::Timestamp now) {
  CO_ASSIGN_OR_RETURN(const coord::Revisions own, co_await coord::LockRevisions(txn));
  // A cluster makes less than one revision per microsecond, so none has overtaken the clock.
  const int64_t last = std::max({own.last, used, now.wall_us()});
  txn->Put(coord::RevisionsKey(), coord::EncodeRevisions({.last = last, .compacted = last}));
  co_return true;
}

Task<kv::KvResult<kv::Timestamp>> TrustedNow(kv::Db* db) {
  const std::unique_ptr<kv::Txn> txn = db->Begin({.label = "recovery", .read_only = true});
  CO_RETURN_IF_ERROR(co_await txn->Get(coord::RevisionsKey(), {}));
  co_return db->Now();
}

Task<kv::KvResult<bool>> SkipCounters(kv::Db* db) {
  CO_ASSIGN_OR_RETURN(const kv::Timestamp now, co_await TrustedNow(db));
  co_return co_await WriteRepair(db, std::bind_front(SkipEachCounter, now, uint64_t{0}));
}

Task<kv::KvResult<bool>> SkipLostRevisions(kv::Db* db) {
  CO_RETURN_IF_ERROR(co_await TrustedNow(db));
  co_return co_await WriteRepair(
      db, [db](kv::Txn* txn) { return SkipRevisions(txn, /*used=*/0, db->Now()); });
}

Task<kv::KvResult<bool>> SkipLostIds(kv::Db* db) {
  CO_RETURN_IF_ERROR(co_await SkipLostRevisions(db));
  CO_RETURN_IF_ERROR(co_await SkipIdsOfRelations(db));
  CO_ASSIGN_OR_RETURN(const uint64_t last, co_await FindLastUsedId(db));
  co_return co_await WriteRepair(db, std::bind_front(SkipEachCounter, db->Now(), last));
}

}  // namespace steno::server
