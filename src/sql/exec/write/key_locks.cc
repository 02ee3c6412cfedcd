#include "sql/exec/write/key_locks.h"

#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "base/status_macros.h"
#include "kv/api/keys.h"
#include "kv/api/lock_only.h"
#include "sql/catalog/catalog.h"
#include "sql/catalog/rows/partition_tree.h"
#include "sql/catalog/temporary.h"
#include "sql/exec/operators.h"
#include "sql/exec/write/key_presence.h"
#include "sql/types/compare.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

using LockResults = kv::KvResult<std::vector<kv::GetResult>>;

// Returns the columns of the secondary indexes that a foreign key could reference.
std::vector<int> UniqueKeyOrdinals(const TableDescriptor& table) {
  std::vector<int> ordinals;
  const auto is_expression = [&table](const IndexColumn& part) {
    return table.columns[static_cast<size_t>(table.OrdinalOf(part.column_id))].only_in_indexes();
  };
  for (const IndexDescriptor& index : table.indexes) {
    if (!index.unique || index.primary || index.partial()) continue;
    if (std::ranges::any_of(index.columns, is_expression)) continue;
    for (const IndexColumn& part : index.columns)
      ordinals.push_back(table.OrdinalOf(part.column_id));
  }
  std::ranges::sort(ordinals);
  ordinals.erase(std::ranges::unique(ordinals).begin(), ordinals.end());
  return ordinals;
}

// Computes UniqueKeyOrdinals once for each table or partition that a batch of rows is in.
class UniqueKeyColumns {
 public:
  const std::vector<int>& Of(const TableDescriptor& table) {
    const auto [entry, is_new] = by_table_.try_emplace(table.id);
    if (is_new) entry->second = UniqueKeyOrdinals(table);
    return entry->second;
  }

 private:
  std::map<DescriptorId, std::vector<int>> by_table_;
};

// Returns `table`, or the partition of it that has the key.
const TableDescriptor& TableStoring(const TableDescriptor* table, kv::KeyView key) {
  if (table->tree == nullptr) return *table;
  const PartitionTree::Leaf* const leaf = table->tree->FindLeaf(kv::keys::TableIdOf(key));
  return leaf == nullptr ? *table : *leaf->table;
}

bool LosesKey(const TableDescriptor& table, const Row& before, const Row& after,
              UniqueKeyColumns* columns) {
  const PartitionTree::Leaf* const leaf =
      table.tree == nullptr ? nullptr : table.tree->LeafNamedBy(before);
  if (leaf != nullptr && table.tree->LeafNamedBy(after) != leaf) return true;
  for (size_t i = 0; i < table.columns.size(); ++i) {
    if (before[i].is_null() || !after[i].is_null()) continue;
    const auto ordinal = static_cast<int>(i);
    const std::vector<int>& unique = columns->Of(leaf == nullptr ? table : *leaf->table);
    if (std::ranges::count(unique, leaf == nullptr ? ordinal : leaf->OrdinalOf(ordinal)) > 0)
      return true;
  }
  return false;
}

bool HaveSameUniqueKeys(const TableDescriptor& table, const std::vector<int>& ordinals,
                        kv::KeyView key, const kv::GetResult& a, const kv::GetResult& b) {
  if (!a.value.has_value() || !b.value.has_value()) return a.value == b.value;
  const RowReader reader(&table, &table.primary(), ordinals);
  Row first;
  Row second;
  if (!reader.Decode(key, *a.value, &first) || !reader.Decode(key, *b.value, &second)) return false;
  for (size_t i = 0; i < ordinals.size(); ++i) {
    if (first[i].is_null() != second[i].is_null()) return false;
    const TypeId type = table.columns[static_cast<size_t>(ordinals[i])].type.id;
    if (!first[i].is_null() && Compare(type, first[i], second[i]) != 0) return false;
  }
  return true;
}

Task<LockResults> ShareKeys(const TableDescriptor* table, std::vector<kv::Key> keys,
                            kv::GetOptions options, kv::Txn* txn) {
  CO_ASSIGN_OR_RETURN(auto locked, co_await GetPresence(txn, keys, options));
  UniqueKeyColumns unique;
  std::vector<size_t> places;
  std::vector<kv::Key> checked;
  for (size_t i = 0; i < locked.size(); ++i) {
    if (locked[i].version.empty() || unique.Of(TableStoring(table, keys[i])).empty()) continue;
    places.push_back(i);
    checked.push_back(keys[i]);
  }
  if (checked.empty()) co_return locked;
  const kv::GetOptions newest{.lock = kv::LockStrength::kKeyShare, .newest = true};
  CO_ASSIGN_OR_RETURN(const auto versions, co_await GetPresence(txn, checked, newest));
  for (size_t i = 0; i < checked.size(); ++i) {
    if (versions[i].version == locked[places[i]].version) continue;
    const kv::Key& key = checked[i];
    CO_ASSIGN_OR_RETURN(const kv::GetResult seen, co_await txn->Get(key, kv::GetOptions()));
    CO_ASSIGN_OR_RETURN(const kv::GetResult now, co_await txn->Get(key, newest));
    const TableDescriptor& stored = TableStoring(table, key);
    if (HaveSameUniqueKeys(stored, unique.Of(stored), key, seen, now)) continue;
    // This mode meets the newer version, so the row is skipped or the statement fails.
    const kv::GetOptions stronger{.lock = kv::LockStrength::kShared, .wait = options.wait};
    CO_ASSIGN_OR_RETURN(locked[places[i]], co_await txn->Get(key, stronger));
  }
  co_return locked;
}

constexpr kv::GetOptions kForReference = {.lock = kv::LockStrength::kKeyShare,
                                          .only_presence = true};

// Returns the primary key in an entry of a secondary index.
std::optional<kv::Key> RowKeyOfEntry(const TableDescriptor& table, kv::KeyView key,
                                     std::string_view value) {
  for (const IndexDescriptor& index : table.indexes) {
    if (index.primary || !key.starts_with(kv::keys::IndexPrefix(table.key_id(), index.id)))
      continue;
    kv::Key primary;
    if (RowReader(&table, &index, {}).PrimaryKey(key, value, &primary)) return primary;
  }
  return std::nullopt;
}

// A deletion locks the row before its entries, so the other order would deadlock with it.
Task<LockResults> ShareRowsAndEntries(const TableDescriptor* table, std::vector<kv::Key> keys,
                                      kv::Txn* txn) {
  kv::GetOptions of_rows = kForReference;
  of_rows.columns = kv::kLockOnly;
  std::vector<kv::GetResult> entries(keys.size());
  for (int round = 0; round < 2; ++round) {
    // The locking read may find newer entries than the snapshot has.
    const kv::GetOptions options = round == 0 ? kv::GetOptions() : kForReference;
    CO_ASSIGN_OR_RETURN(auto got, co_await GetPresence(txn, keys, options, SIZE_MAX));
    std::vector<kv::Key> rows;
    for (size_t i = 0; i < keys.size(); ++i) {
      const std::optional<std::string>& value = got[i].value;
      if (!value.has_value() || value == entries[i].value) continue;
      std::optional<kv::Key> row = RowKeyOfEntry(TableStoring(table, keys[i]), keys[i], *value);
      if (row.has_value()) rows.push_back(*std::move(row));
    }
    if (!rows.empty()) CO_RETURN_IF_ERROR(co_await GetPresence(txn, std::move(rows), of_rows));
    entries = std::move(got);
  }
  co_return entries;
}

// `locked`: the row's version, which is newer than the snapshot, or empty if it is deleted.
Task<kv::KvResult<bool>> MayUseNewerRow(kv::Key key, kv::Timestamp locked, kv::Txn* txn) {
  // Without a lock, this repeats the action's read.
  CO_ASSIGN_OR_RETURN(const kv::GetResult read, co_await txn->Get(key, {.newest = true}));
  const bool is_current = !locked.empty() && read.version == locked;
  // The lock below moves the snapshot unless its reads have changed. With this one they have, so
  // the session retries as after any other conflict.
  if (!is_current) CO_RETURN_IF_ERROR(co_await txn->Get(key, kv::GetOptions()));
  CO_RETURN_IF_ERROR(co_await txn->Get(key, {.lock = kv::LockStrength::kExclusive}));
  co_return is_current;
}

constexpr kv::GetOptions kLockNewestRow = {.lock = kv::LockStrength::kExclusive, .newest = true};

SqlError ReferencingRowChanged() {
  return errors::SerializationFailure("a referencing row has changed");
}

// Locks rows that have just been read.
Task<SqlStatus> LockNewestRows(const TableDescriptor* table, std::vector<kv::Key> keys,
                               ExecContext* context) {
  if (keys.empty()) co_return SqlStatus();
  kv::Txn* const txn = context->TxnFor(*table);
  const auto locked = co_await GetPresence(txn, keys, kLockNewestRow);
  if (!locked.has_value()) co_return FromKvError(locked.error());
  if (context->isolation() == kv::Isolation::kSerializable || IsTemporary(table->id))
    co_return SqlStatus();
  const kv::Timestamp snapshot = txn->read_timestamp();
  for (size_t i = 0; i < keys.size(); ++i) {
    const kv::GetResult& row = (*locked)[i];
    if (row.value.has_value() && row.version <= snapshot) continue;
    const auto usable = co_await MayUseNewerRow(keys[i], row.version, txn);
    if (!usable.has_value()) co_return FromKvError(usable.error());
    if (!*usable) co_return ReferencingRowChanged();
  }
  co_return SqlStatus();
}

// Locks the rows that are not in `exists` yet, and adds them to it. Returns whether one of those
// has changed since the statement's snapshot.
Task<SqlResult<bool>> LockRemainingRows(const std::vector<kv::Key>* rows,
                                        std::map<kv::Key, bool>* exists, kv::Txn* txn) {
  std::vector<kv::Key> keys;
  for (const kv::Key& key : *rows) {
    const auto known = exists->find(key);
    if (known == exists->end()) {
      keys.push_back(key);
    } else if (!known->second) {
      co_return ReferencingRowChanged();  // a missing row has appeared, so no lock held it
    }
  }
  if (keys.empty()) co_return false;
  const auto locked = co_await GetPresence(txn, keys, kLockNewestRow);
  if (!locked.has_value()) co_return FromKvError(locked.error());
  const kv::Timestamp snapshot = txn->read_timestamp();
  bool has_changed = false;
  for (size_t i = 0; i < keys.size(); ++i) {
    const kv::GetResult& row = (*locked)[i];
    has_changed = has_changed || !row.value.has_value() || row.version > snapshot;
    exists->emplace(std::move(keys[i]), row.value.has_value());
  }
  co_return has_changed;
}

// The commit validates the reads of constraints. So this fetches rows only once they are locked,
// and withdraws and repeats a scan that may be older than one of them.
Task<SqlResult<RowSource::Page>> LockThenFetch(RowSource* source, kv::Span span,
                                               ExecContext* context) {
  kv::Txn* const txn = context->txn;
  const kv::ExpectedRead read = source->ReadOfScan({span}, /*reverse=*/false, /*max_rows=*/0);
  std::vector<RowSource::Page> pages(1);
  RowSource::Page& page = pages[0];
  std::map<kv::Key, bool> exists;
  for (;;) {
    CO_RETURN_IF_ERROR(CheckCancel(*context));
    if (context->low_priority) co_await context->host->Pace();
    auto entries = co_await txn->Scan(span, read.scan);
    if (!entries.has_value()) co_return FromKvError(entries.error());
    CO_ASSIGN_OR_RETURN(page.rows, source->Adopt(std::move(entries->rows), txn->last_read()));
    const SqlResult<bool> has_changed = co_await LockRemainingRows(&page.rows.keys, &exists, txn);
    if (has_changed.has_value() && !*has_changed) {
      if (entries->resume.has_value()) page.rest = kv::Span{*std::move(entries->resume), span.end};
      break;
    }
    source->Use(page.rows, /*used=*/0, /*to_end=*/false, /*skipped=*/{});
    CO_RETURN_IF_ERROR(has_changed);
  }
  if (!source->direct()) {
    constexpr int64_t kBytesMax = 4 << 20;
    CO_RETURN_IF_ERROR(co_await source->Fetch(&pages, &read.spans, /*reverse=*/false, kBytesMax));
  }
  co_return std::move(page);
}

}  // namespace

Task<SqlResult<RowSource::Page>> LockNewestPage(const TableDescriptor* table, RowSource* source,
                                                kv::Span span, ExecContext* context) {
  if (context->isolation() == kv::Isolation::kReadCommitted && !IsTemporary(table->id))
    co_return co_await LockThenFetch(source, std::move(span), context);
  CO_ASSIGN_OR_RETURN(auto page, co_await source->Scan(std::move(span), /*reverse=*/false, 0));
  CO_RETURN_IF_ERROR(co_await LockNewestRows(table, page.rows.keys, context));
  co_return page;
}

Task<SqlStatus> LockRowsLosingKeys(const TableDescriptor* table, std::span<const Row> old_rows,
                                   std::span<const Row> new_rows, ExecContext* context) {
  if (IsTemporary(table->id)) co_return SqlStatus();
  UniqueKeyColumns unique;
  std::vector<kv::Key> keys;
  for (size_t i = 0; i < old_rows.size(); ++i) {
    if (new_rows.empty() || LosesKey(*table, old_rows[i], new_rows[i], &unique)) {
      keys.push_back(PrimaryKeyOf(*table, old_rows[i]));
    }
  }
  if (keys.empty()) co_return SqlStatus();
  const kv::GetOptions options{
      .lock = kv::LockStrength::kKeyExclusive, .newest = true, .columns = kv::kLockOnly};
  const auto got = co_await GetPresence(context->txn, std::move(keys), options);
  if (!got.has_value()) co_return FromKvError(got.error());
  co_return SqlStatus();
}

Task<LockResults> LockStoredRows(const TableDescriptor* table, std::vector<kv::Key> keys,
                                 kv::GetOptions options, ExecContext* context) {
  kv::Txn* const txn = context->TxnFor(*table);
  // SERIALIZABLE validates the whole row.
  if (options.lock != kv::LockStrength::kKeyShare ||
      context->isolation() == kv::Isolation::kSerializable) {
    return GetPresence(txn, std::move(keys), options);
  }
  return ShareKeys(table, std::move(keys), options, txn);
}

Task<LockResults> GetReferencedKeys(const TableDescriptor* table, uint32_t index_id,
                                    std::vector<kv::Key> keys, ExecContext* context) {
  if (index_id == table->primary().id || context->isolation() == kv::Isolation::kSerializable) {
    return GetPresence(context->txn, std::move(keys), kForReference);
  }
  return ShareRowsAndEntries(table, std::move(keys), context->txn);
}

}  // namespace steno::sql
