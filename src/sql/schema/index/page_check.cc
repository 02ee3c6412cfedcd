#include "sql/schema/index/page_check.h"

#include <algorithm>
#include <map>
#include <memory>
#include <utility>

#include "sql/binder/change/foreign_keys.h"
#include "sql/catalog/rows/entry_size.h"
#include "sql/catalog/table_codec.h"
#include "sql/exec/operators.h"
#include "sql/exec/write/foreign_keys/references.h"
#include "sql/schema/index/vector_check.h"
#include "sql/schema/statements.h"
#include "sql/schema/table/partitions.h"
#include "sql/types/errors.h"

namespace steno::sql {

Task<SqlResult<std::vector<kv::GetResult>>> PageCheck::Get(std::vector<kv::Key> keys, bool lock) {
  if (keys.empty()) co_return std::vector<kv::GetResult>();
  kv::GetOptions options;
  if (lock) options.lock = kv::LockStrength::kExclusive;
  auto got = co_await context_.txn->MultiGet(std::move(keys), options);
  if (!got.has_value()) co_return FromKvError(got.error());
  co_return *std::move(got);
}

std::string PageCheck::Describe(const IndexDescriptor& index, const Row& row) const {
  // A token tells less than the row that has it.
  const KeyDescription key = DescribeKey(table_, index.inverted ? table_.primary() : index, row);
  return "(" + key.columns + ")=(" + key.values + ")";
}

Task<SqlStatus> PageCheck::Validate(const IndexDescriptor* index, std::vector<Entry>* entries) {
  const RowReader entry_reader(&table_, index, {});
  std::vector<Entry*> left;
  for (Entry& entry : *entries) {
    kv::Key row;
    if (!entry_reader.PrimaryKey(entry.key, entry.value, &row)) continue;
    entry.row = std::move(row);
    left.push_back(&entry);
  }
  // The rows can be far longer than their entries.
  while (!left.empty()) {
    std::vector<kv::Key> keys;
    keys.reserve(left.size());
    for (const Entry* const entry : left) keys.push_back(entry->row);
    const auto stored =
        co_await context_.txn->MultiGet(std::move(keys), {.bytes_max = kComputedBytesPerBatch});
    if (!stored.has_value()) co_return FromKvError(stored.error());
    CO_RETURN_IF_ERROR(co_await CompareWithRows(index, left, *stored));
    std::vector<Entry*> skipped;
    for (size_t i = 0; i < left.size(); ++i) {
      if ((*stored)[i].skipped) skipped.push_back(left[i]);
    }
    left = std::move(skipped);
  }
  co_return SqlStatus();
}

Task<SqlStatus> PageCheck::CompareWithRows(const IndexDescriptor* index,
                                           std::span<Entry* const> readable,
                                           std::span<const kv::GetResult> stored) {
  const RowReader row_reader(&table_, &table_.primary(), AllOrdinals(table_));
  std::vector<Entry*> with_row;
  std::vector<Row> rows;
  for (size_t i = 0; i < readable.size(); ++i) {
    if (!stored[i].value.has_value()) continue;
    Row row;
    // An unreadable row is reported by itself; its entries may be all that is left of it.
    readable[i]->valid = !row_reader.Decode(readable[i]->row, *stored[i].value, &row);
    if (readable[i]->valid) continue;
    rows.push_back(std::move(row));
    with_row.push_back(readable[i]);
  }
  std::map<kv::Key, std::vector<IndexEntry>> entries_of;
  for (size_t i = 0, computed = 0; i < rows.size(); ++i) {
    if (i == computed) {
      entries_of.clear();
      CO_ASSIGN_OR_RETURN(const size_t count,
                          co_await expressions_.ComputeSome(std::span(rows).subspan(i)));
      computed += count;
    }
    // A page of an inverted index may name one long row many times.
    auto [known, is_new] = entries_of.try_emplace(with_row[i]->row);
    if (is_new) known->second = IndexEntriesOf(table_, *index, rows[i]);
    rows[i].clear();
    const auto right =
        std::ranges::lower_bound(known->second, with_row[i]->key, {}, &IndexEntry::key);
    with_row[i]->valid = right != known->second.end() && right->key == with_row[i]->key &&
                         right->value == with_row[i]->value;
  }
  co_return SqlStatus();
}

Task<SqlResult<std::vector<PageCheck::Entry>>> PageCheck::StraysIn(const IndexDescriptor* index,
                                                                   const kv::ScanReply* page) {
  std::vector<Entry> entries(page->rows.size());
  for (size_t i = 0; i < entries.size(); ++i) {
    entries[i].key = page->key(i);
    entries[i].value = page->value(i);
  }
  SqlStatus validated = co_await Validate(index, &entries);
  CO_RETURN_IF_ERROR(validated);
  std::erase_if(entries, [](const Entry& entry) { return entry.valid; });
  co_return entries;
}

Task<SqlStatus> PageCheck::FindRowsOfStrays(const IndexDescriptor* index, const kv::ScanReply* page,
                                            std::set<kv::Key>* rows) {
  CO_ASSIGN_OR_RETURN(std::vector<Entry> entries, co_await StraysIn(index, page));
  for (Entry& entry : entries) {
    if (!entry.row.empty()) rows->insert(std::move(entry.row));
  }
  co_return SqlStatus();
}

Task<SqlResult<std::vector<Row>>> PageCheck::LockRows(std::vector<kv::Key> keys) {
  CO_ASSIGN_OR_RETURN(const auto stored, co_await Get(keys, /*lock=*/true));
  const RowReader reader(&table_, &table_.primary(), AllOrdinals(table_));
  std::vector<Row> rows;
  for (size_t i = 0; i < keys.size(); ++i) {
    const std::optional<std::string>& value = stored[i].value;
    if (!value.has_value() || reader.Decode(keys[i], *value, &rows.emplace_back())) continue;
    co_return errors::DataCorrupted("a row of table \"" + table_.name + "\" cannot be read");
  }
  CO_RETURN_IF_ERROR(co_await expressions_.Compute(rows));
  co_return rows;
}

Task<SqlStatus> PageCheck::Entries(const IndexDescriptor* index, const kv::ScanReply* page) {
  if (const std::optional<VectorIndex> vectors = VectorIndex::Of(table_, *index)) {
    VectorCheck check(&*vectors, repairs_, &context_, &damage_);
    co_return co_await check.FindStray(page);
  }
  CO_ASSIGN_OR_RETURN(std::vector<Entry> entries, co_await StraysIn(index, page));
  const RowReader reader(&table_, index, AllOrdinals(table_));
  std::vector<kv::Key> relied_on;
  for (const Entry& entry : entries) {
    Row row;
    const bool readable = reader.Decode(entry.key, entry.value, &row);
    damage_.push_back({Damage::Kind::kStrayEntry,
                       index->name,
                       readable ? Describe(*index, row) : "an unreadable entry",
                       {}});
    relied_on.push_back(entry.key);
    if (!entry.row.empty()) relied_on.push_back(entry.row);
  }
  if (!repairs_) co_return SqlStatus();
  // Locking fails if they have changed since they were read, at every isolation level.
  CO_RETURN_IF_ERROR(co_await Get(std::move(relied_on), /*lock=*/true));
  for (Entry& entry : entries) context_.txn->Delete(std::move(entry.key));
  co_return SqlStatus();
}

Task<SqlStatus> PageCheck::FindMissing(const IndexDescriptor* index, const std::vector<Row>* rows) {
  if (const std::optional<VectorIndex> vectors = VectorIndex::Of(table_, *index)) {
    VectorCheck check(&*vectors, repairs_, &context_, &damage_);
    co_return co_await check.FindMissing(rows);
  }
  std::vector<std::pair<const Row*, IndexEntry>> wanted;
  std::vector<kv::Key> keys;
  for (const Row& row : *rows) {
    for (IndexEntry& entry : IndexEntriesOf(table_, *index, row)) {
      keys.push_back(wanted.emplace_back(&row, std::move(entry)).second.key);
    }
  }
  CO_ASSIGN_OR_RETURN(const auto stored, co_await Get(std::move(keys), /*lock=*/false));
  std::map<kv::Key, std::string> puts;
  std::vector<kv::Key> relied_on;
  for (size_t i = 0; i < wanted.size(); ++i) {
    const Row& row = *wanted[i].first;
    const IndexEntry& entry = wanted[i].second;
    if (stored[i].value == entry.value) continue;
    std::vector<Entry> holder;
    if (stored[i].value.has_value() && entry.must_be_unique) {
      holder.push_back({entry.key, *stored[i].value, {}});
      SqlStatus validated = co_await Validate(index, &holder);
      CO_RETURN_IF_ERROR(validated);
    }
    const bool duplicate = (!holder.empty() && holder[0].valid) || puts.contains(entry.key);
    damage_.push_back({duplicate ? Damage::Kind::kDuplicateKey : Damage::Kind::kMissingEntry,
                       index->name, Describe(*index, row),
                       entry.must_be_unique && !duplicate ? entry.key : kv::Key()});
    if (!repairs_) continue;
    if (duplicate) {
      CO_ASSIGN_OR_RETURN(const bool shows_key, co_await MayShowValues(&table_, &context_));
      co_return CannotCreateUnique(table_, *index, row, shows_key);
    }
    CO_RETURN_IF_ERROR(CheckEntrySize(*index, entry.key, entry.value));
    puts.emplace(entry.key, entry.value);
    relied_on.push_back(entry.key);
    relied_on.push_back(PrimaryKeyOf(table_, row));
  }
  CO_RETURN_IF_ERROR(co_await Get(std::move(relied_on), /*lock=*/true));
  for (auto& [key, value] : puts) context_.txn->Put(key, std::move(value));
  co_return SqlStatus();
}

Task<SqlStatus> PageCheck::FindOrphans(const ConstraintDescriptor* constraint,
                                       const std::vector<Row>* rows) {
  CO_ASSIGN_OR_RETURN(const std::optional<Descriptor> descriptor,
                      co_await Catalog::ReadDescriptor(context_.txn, constraint->referenced_table,
                                                       /*lock=*/false));
  ForeignKey key;
  if (descriptor.has_value() && std::holds_alternative<TableDescriptor>(*descriptor)) {
    key.parent = std::make_shared<const TableDescriptor>(std::get<TableDescriptor>(*descriptor));
    CO_ASSIGN_OR_RETURN(key.parent, co_await LoadPartitions(key.parent, &context_));
    key.parent_index = ReferencedIndex(*key.parent, constraint->referenced_column_ids);
  }
  if (key.parent_index == 0) {
    co_return errors::DataCorrupted("foreign key \"" + constraint->name + "\" has lost its parent");
  }
  IndexDescriptor columns;
  for (size_t i = 0; i < constraint->column_ids.size(); ++i) {
    columns.columns.push_back({.column_id = constraint->column_ids[i]});
    key.parent_ordinals.push_back(key.parent->OrdinalOf(constraint->referenced_column_ids[i]));
  }
  std::vector<const Row*> children;
  std::vector<kv::Key> keys;
  for (const Row& row : *rows) {
    Row values;
    for (const uint32_t id : constraint->column_ids) {
      values.push_back(row[static_cast<size_t>(table_.OrdinalOf(id))]);
    }
    if (std::ranges::any_of(values, &Datum::is_null)) continue;
    children.push_back(&row);
    keys.push_back(ParentKey(key, values));
  }
  CO_ASSIGN_OR_RETURN(const auto parents, co_await Get(std::move(keys), /*lock=*/false));
  for (size_t i = 0; i < children.size(); ++i) {
    if (parents[i].value.has_value()) continue;
    damage_.push_back(
        {Damage::Kind::kOrphan, constraint->name, Describe(columns, *children[i]), {}});
  }
  co_return SqlStatus();
}

Task<SqlResult<size_t>> PageCheck::Rows(std::vector<const IndexDescriptor*> indexes,
                                        const kv::ScanReply* page) {
  const RowReader reader(&table_, &table_.primary(), AllOrdinals(table_));
  std::vector<Row> rows;
  std::vector<size_t> places;
  std::vector<size_t> unreadable;
  for (size_t i = 0; i < page->rows.size(); ++i) {
    const bool readable = reader.Decode(page->key(i), page->value(i), &rows.emplace_back());
    (readable ? places : unreadable).push_back(i);
    if (readable) continue;
    if (repairs_) {
      co_return errors::DataCorrupted("a row of table \"" + table_.name + "\" cannot be read");
    }
    rows.pop_back();
  }
  CO_ASSIGN_OR_RETURN(const size_t computed, co_await expressions_.ComputeSome(rows));
  const size_t looked_at = computed == rows.size() ? page->rows.size() : places[computed];
  rows.resize(computed);
  for (const size_t i : unreadable) {
    if (i >= looked_at) break;
    damage_.push_back({Damage::Kind::kUnreadableRow,
                       table_.name,
                       kv::Span::Point(kv::Key(page->key(i))).ToString(),
                       {}});
  }
  SqlStatus status;
  for (const IndexDescriptor* const index : indexes) {
    status = co_await FindMissing(index, &rows);
    CO_RETURN_IF_ERROR(status);
  }
  for (const ConstraintDescriptor& constraint : table_.constraints) {
    // NOT VALID promises nothing about the rows.
    const bool foreign = constraint.kind == ConstraintDescriptor::Kind::kForeignKey;
    if (repairs_ || !foreign || !constraint.validated) continue;
    status = co_await FindOrphans(&constraint, &rows);
    CO_RETURN_IF_ERROR(status);
  }
  co_return looked_at;
}

}  // namespace steno::sql
