#include "sql/exec/row_writer.h"

#include <algorithm>
#include <map>
#include <numeric>
#include <unordered_set>
#include <utility>

#include "kv/api/keys.h"
#include "sql/catalog/catalog.h"
#include "sql/catalog/replication/streamed_tables.h"
#include "sql/catalog/rows/entry_size.h"
#include "sql/catalog/rows/inverted_index.h"
#include "sql/catalog/rows/vector_index.h"
#include "sql/exec/buffers/row_storage.h"
#include "sql/exec/calls/routines.h"
#include "sql/exec/operators.h"
#include "sql/exec/search/vector_writer.h"
#include "sql/exec/write/change_queue.h"
#include "sql/exec/write/key_presence.h"
#include "sql/exec/write/old_entries.h"
#include "sql/exec/write/row_log.h"
#include "sql/exec/write/rule_calls.h"
#include "sql/exec/write/unique_lookup.h"
#include "sql/plan/told_columns.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

SqlError AlreadyModified(bool deletes) {
  return errors::Make("27000", std::string("tuple to be ") + (deletes ? "deleted" : "updated") +
                                   " was already modified by an operation triggered by the "
                                   "current command")
      .WithHint(
          "Consider using an AFTER trigger instead of a BEFORE trigger to propagate changes to "
          "other rows.");
}

// Whoever changes or deletes a row does not lock its entries in secondary indexes.
template <typename Entry>
bool HasSecondary(const std::vector<Entry>& entries) {
  return std::ranges::any_of(entries, [](const Entry& entry) { return !entry.index->primary; });
}

}  // namespace

RowWriter::RowWriter(const InsertNode& node, ExecContext* context)
    : RowWriter(node.table, &node.rules, node.foreign_keys, context, /*reads_first=*/false) {
  if (node.on_conflict.action != InsertNode::OnConflict::Action::kNone) ReadOwnRows();
}

void RowWriter::ReadOwnRows() {
  reads_own_rows_ = true;
  if (partitions_ != nullptr) partitions_->ReadOwnRows();
}

RowWriter::RowWriter(TablePtr table, const RowRules* rules, std::shared_ptr<const ForeignKeys> keys,
                     ExecContext* context, bool reads_first, ReferenceKeeper* references)
    : table_(std::move(table)),
      rules_(rules),
      context_(context),
      own_references_(context->replica ? nullptr : std::move(keys), context),
      references_(references != nullptr ? *references : own_references_),
      partitions_(table_->tree == nullptr ? nullptr
                                          : std::make_unique<PartitionWriter>(
                                                table_->tree.get(), rules, &references_, context)),
      exclusions_(table_, rules, context),
      calls_(context->routines != nullptr && RulesCallRoutines(*rules)),
      version_(RowVersionFor(*table_, context->eval == nullptr ? nullptr : context->eval->session)),
      version_ordinal_(table_->OrdinalOf(kRowVersionId)),
      registration_(context->writers, table_->id, table_->tree.get(),
                    [this] { return EndBulk(); }) {
  if (reads_first && partitions_ != nullptr) partitions_->OpenAllLeaves();
}

Task<SqlStatus> RowWriter::CheckRows(std::span<const Row> rows, char policy,
                                     bool is_proposed) const {
  for (const Row& row : rows) {
    if (!calls_) {
      CO_RETURN_IF_ERROR(CheckRow(row, policy, is_proposed));
      continue;
    }
    std::function<SqlStatus()> check = [&] { return CheckRow(row, policy, is_proposed); };
    SqlStatus checked = co_await WithCalls(std::move(check));
    CO_RETURN_IF_ERROR(checked);
  }
  co_return SqlStatus();
}

SqlError RowWriter::DuplicateError(const IndexDescriptor& index, const Row& row) const {
  SqlError error = DuplicateKeyError(*table_, index, row);
  std::vector<int> ordinals;
  for (const IndexColumn& part : index.columns) {
    ordinals.push_back(table_->OrdinalOf(part.column_id));
  }
  if (!MayTellKey(*rules_, ordinals)) error.detail.clear();
  return error;
}

std::vector<RowWriter::UniqueEntry> RowWriter::UniqueEntriesOf(std::span<const Row> rows) const {
  std::vector<UniqueEntry> entries;
  for (size_t i = 0; i < rows.size(); ++i) {
    for (const IndexDescriptor& index : table_->indexes) {
      if (!Writable(index) || !index.unique || !HasEntry(*table_, index, rows[i])) continue;
      // A hidden row id is unique by the way it is made.
      if (index.primary && table_->HasHiddenKey()) continue;
      if (index.primary) {
        entries.push_back({PrimaryKeyOf(*table_, rows[i]), i, &index});
        continue;
      }
      IndexEntry entry = IndexEntryOf(*table_, index, rows[i]);
      if (entry.must_be_unique) entries.push_back({std::move(entry.key), i, &index});
    }
  }
  return entries;
}

// Which of the keys are in the table, or for a constraint: in its newest state. Locks all of them.
Task<SqlResult<std::vector<bool>>> RowWriter::Exist(const std::vector<UniqueEntry>& entries,
                                                    bool newest) {
  std::vector<bool> exist(entries.size());
  if (entries.empty()) co_return exist;
  std::vector<kv::Key> keys;
  keys.reserve(entries.size());
  for (const UniqueEntry& entry : entries) keys.push_back(entry.key);
  const kv::GetOptions options{.lock = kv::LockStrength::kExclusive,
                               .newest = newest,
                               .assume_absent = assumes_unique_,
                               .locks_only_absence = HasSecondary(entries)};
  auto got = co_await GetPresence(context_->txn, std::move(keys), options);
  if (!got.has_value()) co_return FromKvError(got.error());
  for (size_t i = 0; i < entries.size(); ++i) exist[i] = (*got)[i].value.has_value();
  co_return exist;
}

// Among the rows themselves and against the table.
Task<SqlStatus> RowWriter::CheckAbsent(std::span<const Row> rows) {
  const std::vector<UniqueEntry> entries = UniqueEntriesOf(rows);
  SqlResult<std::vector<bool>> exist = co_await Exist(entries, /*newest=*/true);
  CO_RETURN_IF_ERROR(exist);
  std::unordered_set<std::string_view> seen;
  for (size_t i = 0; i < entries.size(); ++i) {
    if (seen.insert(entries[i].key).second && !(*exist)[i]) continue;
    co_return DuplicateError(*entries[i].index, rows[entries[i].row]);
  }
  co_return SqlStatus();
}

bool RowWriter::WritesInBulk() const {
  // What a trigger reads has to be there.
  if (reads_own_rows_ || context_->host == nullptr || !table_->triggers.empty()) return false;
  if (!exclusions_.idle() || bulk_end_.has_value()) return false;
  // No snapshot hides bulk writes from the other parts of the statement.
  if (context_->changes != nullptr && !context_->changes->is_ending()) return false;
  for (const IndexDescriptor& index : table_->indexes) {
    if (!context_->host->IsPrivate(table_->id, index.id)) return false;
  }
  return !context_->txn->HasBufferedWriteIn(kv::keys::TableSpan(table_->key_id()));
}

Task<SqlStatus> RowWriter::Insert(std::vector<Row> rows) {
  if (calls_ && rows.size() > 1 && HasVolatileCheck(*rules_)) {
    // The function may read the rows before.
    for (Row& row : rows) {
      std::vector<Row> one(1, std::move(row));
      SqlStatus written = co_await Insert(std::move(one));
      CO_RETURN_IF_ERROR(written);
    }
    co_return SqlStatus();
  }
  SqlStatus checked = co_await CheckRows(rows, 'a');
  CO_RETURN_IF_ERROR(checked);
  written_.inserted += static_cast<int64_t>(rows.size());
  if (partitions_ != nullptr) co_return co_await partitions_->Insert(rows, assumes_unique_);
  CO_RETURN_IF_ERROR(CheckNoStaleKeys(*table_, {}, rows));
  if (table_->streamed) CO_RETURN_IF_ERROR(co_await CheckFitsSubscriber(rows, {}));
  if (WritesInBulk()) {
    CO_RETURN_IF_ERROR(co_await AddBulk(rows));
    LogInserts(rows);
  } else {
    for (const Row& row : rows) CO_RETURN_IF_ERROR(CheckEntrySizes(*table_, row));
    SqlStatus absent = co_await CheckAbsent(rows);
    CO_RETURN_IF_ERROR(absent);
    for (const Row& row : rows) PutRow(row);
    if (HasVectorIndex(*table_)) {
      CO_RETURN_IF_ERROR(co_await WriteVectorEntries(table_.get(), {}, rows, context_));
    }
    LogInserts(rows);
    if (!exclusions_.idle()) {
      SqlStatus free = co_await exclusions_.Check(rows);
      CO_RETURN_IF_ERROR(free);
    }
  }
  if (references_.idle()) co_return SqlStatus();
  co_return co_await references_.Added(table_.get(), rows);
}

Task<SqlStatus> RowWriter::InsertUnlessConflict(std::span<const Row> rows,
                                                std::vector<uint32_t> arbiters,
                                                std::vector<bool>* inserted) {
  inserted->clear();
  // A volatile function may read the rows before.
  const size_t step = calls_ && HasVolatileCheck(*rules_) ? 1 : rows.size();
  for (size_t i = 0; i < rows.size(); i += step) {
    const std::span<const Row> part = rows.subspan(i, step);
    std::vector<bool> taken;
    CO_RETURN_IF_ERROR(co_await TakeUnlessConflict(part, arbiters, /*writes=*/true, &taken));
    inserted->insert(inserted->end(), taken.begin(), taken.end());
  }
  co_return SqlStatus();
}

Task<SqlStatus> RowWriter::FindUnlessConflict(std::span<const Row> rows,
                                              std::vector<uint32_t> arbiters,
                                              std::vector<bool>* free) {
  co_return co_await TakeUnlessConflict(rows, arbiters, /*writes=*/false, free);
}

bool RowWriter::HasRequiredValues(const Row& row) const {
  for (size_t i = 0; i < table_->columns.size(); ++i) {
    if (row[i].is_null() && table_->columns[i].not_null) return false;
  }
  return true;
}

Task<SqlStatus> RowWriter::Announce(std::span<const Row> rows, bool taken) {
  if (context_->changes == nullptr || !context_->changes->tracks_keys()) co_return SqlStatus();
  if (partitions_ != nullptr) co_return co_await partitions_->Announce(rows, taken);
  OldEntries entries(table_.get(), rules_, context_);
  Task<SqlResult<std::vector<Row>>> complete =
      taken ? entries.Compute(rows) : entries.Find(rows, {});
  CO_ASSIGN_OR_RETURN(std::vector<Row> indexed, co_await complete);
  std::erase_if(indexed, [this](const Row& row) { return !HasRequiredValues(row); });
  for (const UniqueEntry& entry : UniqueEntriesOf(indexed)) {
    CO_RETURN_IF_ERROR(context_->changes->SetTaken(entry.key, taken));
  }
  co_return SqlStatus();
}

Task<SqlStatus> RowWriter::TakeUnlessConflict(std::span<const Row> rows,
                                              std::span<const uint32_t> arbiters, bool writes,
                                              std::vector<bool>* inserted) {
  SqlStatus checked = co_await CheckRows(rows, 'a', /*is_proposed=*/true);
  CO_RETURN_IF_ERROR(checked);
  if (partitions_ != nullptr) {
    SqlStatus taken = co_await partitions_->TakeUnlessConflict(rows, arbiters, writes, inserted);
    if (writes) written_.inserted += std::ranges::count(*inserted, true);
    co_return taken;
  }
  CO_RETURN_IF_ERROR(CheckNoStaleKeys(*table_, {}, rows));
  for (const Row& row : rows) CO_RETURN_IF_ERROR(CheckEntrySizes(*table_, row));
  if (table_->streamed) CO_RETURN_IF_ERROR(co_await CheckFitsSubscriber(rows, {}));
  const std::vector<UniqueEntry> entries = UniqueEntriesOf(rows);
  SqlResult<std::vector<bool>> exist = co_await Exist(entries, /*newest=*/false);
  CO_RETURN_IF_ERROR(exist);
  // A row meets those before it that were inserted, not those that were left out.
  std::unordered_set<std::string_view> taken;
  inserted->assign(rows.size(), true);
  const bool has_vectors = HasVectorIndex(*table_);
  std::vector<Row> added;
  size_t end = 0;
  for (size_t i = 0; i < rows.size(); ++i) {
    const size_t begin = end;
    const UniqueEntry* other_met = nullptr;
    for (; end < entries.size() && entries[end].row == i; ++end) {
      const UniqueEntry& entry = entries[end];
      bool exists = (*exist)[end];
      if (!writes) {
        CO_ASSIGN_OR_RETURN(exists, context_->changes->IsTaken(entry.key, exists));
      }
      if (!exists && !taken.contains(entry.key)) continue;
      const bool arbitrates =
          arbiters.empty() || std::ranges::find(arbiters, entry.index->id) != arbiters.end();
      if (arbitrates) {
        (*inserted)[i] = false;
      } else {
        other_met = &entry;
      }
    }
    if (!(*inserted)[i]) continue;
    if (other_met != nullptr) co_return DuplicateError(*other_met->index, rows[i]);
    if (!exclusions_.idle()) {
      CO_ASSIGN_OR_RETURN(auto met, co_await exclusions_.Meets(&rows[i], arbiters));
      if (met.has_value() && met->arbitrates) {
        (*inserted)[i] = false;
        continue;
      }
      if (met.has_value()) co_return std::move(met->error);
    }
    for (size_t k = begin; k < end; ++k) taken.insert(entries[k].key);
    if (!writes) {
      for (size_t k = begin; k < end; ++k)
        CO_RETURN_IF_ERROR(context_->changes->SetTaken(entries[k].key, true));
      continue;
    }
    PutRow(rows[i]);
    LogInserts(rows.subspan(i, 1));
    ++written_.inserted;
    if (!exclusions_.idle()) CO_RETURN_IF_ERROR(exclusions_.NoteDeferrable(rows[i]));
    if (!references_.idle() || has_vectors) added.push_back(rows[i]);
  }
  if (has_vectors)
    CO_RETURN_IF_ERROR(co_await WriteVectorEntries(table_.get(), {}, added, context_));
  if (added.empty() || references_.idle()) co_return SqlStatus();
  co_return co_await references_.Added(table_.get(), added);
}

Task<SqlStatus> RowWriter::LockForUpsert(std::span<const Row> rows,
                                         const std::vector<uint32_t>& index_ids) {
  if (partitions_ != nullptr || rows.size() < 2) co_return SqlStatus();
  std::vector<UniqueEntry> arbiters = UniqueEntriesOf(rows);
  const auto others = std::ranges::stable_partition(arbiters, [&](const UniqueEntry& entry) {
    return std::ranges::count(index_ids, entry.index->id) > 0;
  });
  std::vector<UniqueEntry> second(others.begin(), others.end());
  arbiters.erase(others.begin(), others.end());
  std::vector<kv::Key> keys;
  for (const UniqueEntry& entry : arbiters) keys.push_back(entry.key);
  const kv::GetOptions options{.lock = kv::LockStrength::kExclusive};
  kv::GetOptions of_entries = options;
  of_entries.locks_only_absence = HasSecondary(arbiters);
  // The row behind a longer index entry is locked in its turn.
  constexpr size_t kEntryBytesMax = 4 << 10;
  const auto got = co_await GetPresence(context_->txn, std::move(keys), of_entries, kEntryBytesMax);
  if (!got.has_value()) co_return FromKvError(got.error());
  std::vector<kv::Key> primaries;
  std::vector<bool> exists(rows.size());
  for (size_t i = 0; i < arbiters.size(); ++i) {
    const UniqueEntry& entry = arbiters[i];
    if (!(*got)[i].value.has_value()) continue;
    exists[entry.row] = true;
    if (entry.index->primary || (*got)[i].value->empty()) continue;
    const RowReader reader(table_.get(), entry.index, {});
    if (!reader.PrimaryKey(entry.key, *(*got)[i].value, &primaries.emplace_back())) {
      co_return DamagedRow();
    }
  }
  if (!primaries.empty()) {
    const auto locked = co_await GetPresence(context_->txn, std::move(primaries), options);
    if (!locked.has_value()) co_return FromKvError(locked.error());
  }
  std::erase_if(second, [&exists](const UniqueEntry& entry) { return exists[entry.row]; });
  CO_RETURN_IF_ERROR(co_await Exist(second, /*newest=*/true));
  co_return SqlStatus();
}

Task<SqlResult<std::optional<Row>>> RowWriter::FindExisting(
    const Row& row, const std::vector<uint32_t>& index_ids) {
  if (partitions_ != nullptr) co_return co_await partitions_->FindExisting(row, index_ids);
  const std::vector<UniqueEntry> entries = UniqueEntriesOf(std::span(&row, 1));
  for (const UniqueEntry& entry : entries) {
    if (std::find(index_ids.begin(), index_ids.end(), entry.index->id) == index_ids.end()) continue;
    // Its entry may lead to a row that has another key by now.
    if (entry.index->stale) CO_RETURN_IF_ERROR(CheckNoStaleKeys(*table_, {}, std::span(&row, 1)));
    auto found = co_await LockRowByUniqueKey(context_->txn, table_.get(), entry.index, entry.key);
    if (!found.has_value() || found->has_value()) co_return found;
  }
  co_return std::optional<Row>();
}

void RowWriter::PutRow(const Row& row) {
  kv::Txn* txn = context_->txn;
  txn->Put(PrimaryKeyOf(*table_, row), PrimaryValueOf(*table_, row, version_));
  for (const IndexDescriptor& index : table_->indexes) {
    if (index.primary || !Writable(index)) continue;
    for (IndexEntry& entry : IndexEntriesOf(*table_, index, row)) {
      txn->Put(std::move(entry.key), std::move(entry.value));
    }
  }
}

// Returns the rows that are still stored as they were read. A deletion skips those that are gone;
// any other difference is 27000.
Task<SqlResult<std::vector<Row>>> RowWriter::Revalidate(std::span<const Row> rows, bool deletes) {
  std::vector<kv::Key> keys;
  for (const Row& row : rows) keys.push_back(PrimaryKeyOf(*table_, row));
  const kv::GetOptions options{.lock = kv::LockStrength::kExclusive};
  const auto got = co_await context_->txn->MultiGet(keys, options);
  if (!got.has_value()) co_return FromKvError(got.error());
  std::vector<int> ordinals(table_->columns.size());
  std::iota(ordinals.begin(), ordinals.end(), 0);
  const RowReader reader(table_.get(), &table_->primary(), std::move(ordinals));
  std::vector<Row> unchanged;
  for (size_t i = 0; i < rows.size(); ++i) {
    const std::optional<std::string>& value = (*got)[i].value;
    if (!value.has_value() && deletes) continue;
    if (!value.has_value()) co_return AlreadyModified(deletes);
    // Encoded again, because the stored bytes may hold dropped columns.
    Row stored;
    if (!reader.Decode(keys[i], *value, &stored)) co_return DamagedRow();
    if (PrimaryValueOf(*table_, stored) != PrimaryValueOf(*table_, rows[i])) {
      co_return AlreadyModified(deletes);
    }
    unchanged.push_back(std::move(stored));
  }
  co_return unchanged;
}

// Returns the rows to derive old index entries from.
Task<SqlResult<std::vector<Row>>> RowWriter::AsStored(std::span<const Row> rows,
                                                      std::span<const Row> new_rows, bool deletes) {
  OldEntries entries(table_.get(), rules_, context_);
  if (!registration_.disturbed()) co_return co_await entries.Find(rows, new_rows);
  CO_ASSIGN_OR_RETURN(const std::vector<Row> unchanged, co_await Revalidate(rows, deletes));
  co_return co_await entries.Find(unchanged, new_rows);
}

Task<SqlStatus> RowWriter::UpdateTogether(std::span<const Row> old_rows,
                                          std::vector<Row> new_rows) {
  SqlStatus checked = co_await CheckRows(new_rows, 'w');
  CO_RETURN_IF_ERROR(checked);
  if (!in_chunks()) own_references_.BeginWrite();
  if (partitions_ != nullptr) co_return co_await partitions_->Update(old_rows, new_rows);
  std::vector<Row> completed;
  if (!rules_->indexed.empty() || registration_.disturbed()) {
    CO_ASSIGN_OR_RETURN(completed, co_await AsStored(old_rows, new_rows, /*deletes=*/false));
    old_rows = completed;
  }
  CO_RETURN_IF_ERROR(CheckNoStaleKeys(*table_, old_rows, new_rows));
  registration_.NoteChange(*table_, old_rows, new_rows);
  written_.updated += std::ssize(new_rows);
  for (size_t i = 0; i < new_rows.size(); ++i) {
    CO_RETURN_IF_ERROR(CheckEntrySizes(*table_, new_rows[i], old_rows[i]));
  }
  if (table_->streamed) CO_RETURN_IF_ERROR(co_await CheckFitsSubscriber(new_rows, old_rows));
  // All old keys go first: a statement may exchange the keys of two rows.
  EntryChanges changes = EntryChangesOf(*table_, old_rows, new_rows, version_);
  for (kv::Key& key : changes.removed) context_->txn->Delete(std::move(key));
  if (!changes.open.empty()) {
    CO_RETURN_IF_ERROR(co_await RemoveOpen(std::move(changes.open), new_rows));
  }
  if (MustLogAtEnd(old_rows, new_rows)) co_return co_await Postpone(old_rows, std::move(new_rows));
  if (changes.moves_unique_keys) {
    SqlStatus unique = co_await CheckMoved(old_rows, new_rows);
    const bool is_taken =
        !unique.has_value() && unique.error().sqlstate == sqlstate::kUniqueViolation;
    if (is_taken && in_chunks()) co_return co_await Postpone(old_rows, std::move(new_rows));
    CO_RETURN_IF_ERROR(unique);
  }
  for (auto& [key, value] : changes.puts) context_->txn->Put(std::move(key), std::move(value));
  OldEntries(table_.get(), rules_, context_).PutTokens(old_rows, new_rows);
  if (HasVectorIndex(*table_)) {
    CO_RETURN_IF_ERROR(co_await WriteVectorEntries(table_.get(), old_rows, new_rows, context_));
  }
  CO_RETURN_IF_ERROR(LogUpdates(old_rows, new_rows, changes.moves_unique_keys));
  if (exclusions_.idle() && references_.idle()) co_return SqlStatus();
  co_return co_await CheckUpdated(old_rows, new_rows);
}

Task<SqlStatus> RowWriter::CheckUpdated(std::span<const Row> old_rows,
                                        std::span<const Row> new_rows) {
  if (!exclusions_.idle()) {
    CO_RETURN_IF_ERROR(co_await exclusions_.Check(new_rows, old_rows, /*may_pass=*/in_chunks()));
  }
  if (references_.idle()) co_return SqlStatus();
  co_return co_await references_.Replaced(table_.get(), old_rows, new_rows);
}

void RowWriter::BeginChunks() {
  if (partitions_ != nullptr) partitions_->BeginChunks();
  own_references_.BeginWrite();
  postponed_ = std::make_unique<RowPairs>(RowStorageOf(*context_));
}

Task<SqlStatus> RowWriter::Postpone(std::span<const Row> old_rows, std::vector<Row> new_rows) {
  CO_RETURN_IF_ERROR(co_await WriteVectorEntries(table_.get(), old_rows, {}, context_));
  for (size_t i = 0; i < new_rows.size(); ++i) {
    CO_RETURN_IF_ERROR(postponed_->Add(old_rows[i], std::move(new_rows[i])));
  }
  co_return SqlStatus();
}

Task<SqlStatus> RowWriter::EndChunks() {
  if (partitions_ != nullptr) {
    postponed_.reset();
    co_return co_await partitions_->EndChunks();
  }
  for (size_t next = 0; next < postponed_->size();) {
    CO_RETURN_IF_ERROR(CheckCancel(*context_));
    CO_ASSIGN_OR_RETURN(const RowPairs::Chunk chunk, postponed_->Get(&next));
    CO_RETURN_IF_ERROR(co_await CheckMoved(chunk.old_rows, chunk.new_rows));
    EntryChanges changes = EntryChangesOf(*table_, chunk.old_rows, chunk.new_rows, version_);
    for (auto& [key, value] : changes.puts) context_->txn->Put(std::move(key), std::move(value));
    OldEntries(table_.get(), rules_, context_).PutTokens(chunk.old_rows, chunk.new_rows);
    CO_RETURN_IF_ERROR(co_await WriteVectorEntries(table_.get(), {}, chunk.new_rows, context_));
    CO_RETURN_IF_ERROR(co_await CheckUpdated(chunk.old_rows, chunk.new_rows));
  }
  co_return LogUpdates(*std::exchange(postponed_, nullptr));
}

// Returns the new unique keys that differ from their row's old ones.
std::vector<RowWriter::UniqueEntry> RowWriter::MovedEntriesOf(std::span<const Row> old_rows,
                                                              std::span<const Row> new_rows) const {
  std::vector<UniqueEntry> entries = UniqueEntriesOf(new_rows);
  const std::vector<UniqueEntry> old_entries = UniqueEntriesOf(old_rows);
  std::map<std::pair<size_t, const IndexDescriptor*>, std::string_view> old_keys;
  for (const UniqueEntry& entry : old_entries) old_keys[{entry.row, entry.index}] = entry.key;
  std::erase_if(entries, [&](const UniqueEntry& entry) {
    const auto it = old_keys.find({entry.row, entry.index});
    return it != old_keys.end() && it->second == entry.key;
  });
  return entries;
}

Task<SqlResult<bool>> RowWriter::NeedsTakenKey(std::span<const Row> old_rows,
                                               std::span<const Row> new_rows) {
  if (new_rows.empty()) co_return false;
  if (partitions_ != nullptr) co_return co_await partitions_->NeedsTakenKey(old_rows, new_rows);
  OldEntries old_entries(table_.get(), rules_, context_);
  CO_ASSIGN_OR_RETURN(const std::vector<Row> indexed, co_await old_entries.Compute(old_rows));
  const std::vector<UniqueEntry> entries = MovedEntriesOf(indexed, new_rows);
  CO_ASSIGN_OR_RETURN(const std::vector<bool> exist, co_await Exist(entries, /*newest=*/true));
  co_return std::find(exist.begin(), exist.end(), true) != exist.end();
}

// After the old entries are gone, the moved keys must be free.
Task<SqlStatus> RowWriter::CheckMoved(std::span<const Row> old_rows,
                                      std::span<const Row> new_rows) {
  const std::vector<UniqueEntry> entries = MovedEntriesOf(old_rows, new_rows);
  std::vector<kv::Key> keys;
  std::map<std::string_view, size_t> seen;
  for (const UniqueEntry& entry : entries) {
    keys.push_back(entry.key);
    if (!seen.emplace(entry.key, entry.row).second) {
      co_return DuplicateError(*entry.index, new_rows[entry.row]);
    }
  }
  // A change of a unique key waits for FOR KEY SHARE on its row, as a deletion does.
  for (const UniqueEntry& entry : entries)
    keys.push_back(PrimaryKeyOf(*table_, old_rows[entry.row]));
  kv::GetOptions options{.lock = kv::LockStrength::kKeyExclusive, .newest = true};
  auto got = co_await GetPresence(context_->txn, std::move(keys), options);
  if (!got.has_value()) co_return FromKvError(got.error());
  for (size_t i = 0; i < entries.size(); ++i) {
    if (!(*got)[i].value.has_value()) continue;
    co_return DuplicateError(*entries[i].index, new_rows[entries[i].row]);
  }
  co_return SqlStatus();
}

// Entries that go, unless they are those of other rows; and those that stay, which then cannot.
// A key that a row leaves always gets a new version, because the build may yet write that row's
// entry at an earlier timestamp (schema/online_index.h).
Task<SqlStatus> RowWriter::RemoveOpen(std::vector<OpenEntry> entries, std::span<const Row> rows) {
  std::vector<kv::Key> keys;
  keys.reserve(entries.size());
  for (const OpenEntry& entry : entries) keys.push_back(entry.key);
  auto got = co_await context_->txn->MultiGet(
      std::move(keys), {.lock = kv::LockStrength::kExclusive, .newest = true});
  if (!got.has_value()) co_return FromKvError(got.error());
  std::vector<kv::Key> removed;
  for (size_t i = 0; i < entries.size(); ++i) {
    const std::optional<std::string>& value = (*got)[i].value;
    OpenEntry& entry = entries[i];
    if (value.has_value() && *value != entry.value) {
      if (entry.stays) co_return DuplicateError(*entry.index, rows[entry.row]);
      context_->txn->Put(std::move(entry.key), *value);
    } else if (!entry.stays) {
      removed.push_back(std::move(entry.key));
    }
  }
  // Last, because the other row may be among these.
  for (kv::Key& key : removed) context_->txn->Delete(std::move(key));
  co_return SqlStatus();
}

Task<SqlStatus> RowWriter::Delete(std::span<const Row> rows) {
  if (!in_chunks()) own_references_.BeginWrite();
  if (partitions_ != nullptr) co_return co_await partitions_->Delete(rows);
  std::vector<Row> completed;
  if (!rules_->indexed.empty() || registration_.disturbed()) {
    CO_ASSIGN_OR_RETURN(completed, co_await AsStored(rows, {}, /*deletes=*/true));
    rows = completed;
  }
  SqlStatus removed = co_await Remove(rows);
  if (!removed.has_value() || references_.idle()) co_return removed;
  co_return references_.Removed(table_.get(), rows);
}

Task<SqlStatus> RowWriter::MoveOut(std::span<const Row> old_rows, std::span<const Row> new_rows,
                                   std::span<const DescriptorId> exited) {
  CO_ASSIGN_OR_RETURN(const std::vector<Row> stored,
                      co_await AsStored(old_rows, {}, /*deletes=*/false));
  SqlStatus removed = co_await Remove(stored);
  if (!removed.has_value() || references_.idle()) co_return removed;
  co_return co_await references_.Replaced(table_.get(), stored, new_rows, exited);
}

Task<SqlStatus> RowWriter::Remove(std::span<const Row> rows) {
  registration_.NoteChange(*table_, rows, {});
  written_.deleted += std::ssize(rows);
  std::vector<OpenEntry> open;
  RowLog log(context_);
  for (size_t i = 0; i < rows.size(); ++i) {
    log.Add(*table_, &rows[i], nullptr);
    context_->txn->Delete(PrimaryKeyOf(*table_, rows[i]));
    for (const IndexDescriptor& index : table_->indexes) {
      if (index.primary) continue;
      for (IndexEntry& entry : IndexEntriesOf(*table_, index, rows[i])) {
        if (entry.must_be_unique && IsOpen(index)) {
          open.push_back({std::move(entry.key), std::move(entry.value), i, &index, false});
        } else {
          context_->txn->Delete(std::move(entry.key));
        }
      }
    }
  }
  log.Flush();
  if (HasVectorIndex(*table_)) {
    CO_RETURN_IF_ERROR(co_await WriteVectorEntries(table_.get(), rows, {}, context_));
  }
  if (open.empty()) co_return SqlStatus();
  co_return co_await RemoveOpen(std::move(open), rows);
}

Task<SqlStatus> RowWriter::AddBulk(std::span<const Row> rows) {
  if (!bulk_.has_value()) {
    std::vector<const IndexDescriptor*> indexes;
    for (const IndexDescriptor& index : table_->indexes) {
      if (Writable(index)) indexes.push_back(&index);
    }
    bulk_.emplace(
        table_.get(), indexes, version_, context_->txn,
        [this](const IndexDescriptor& index, const Row& row) { return DuplicateError(index, row); },
        &context_->memory);
  }
  NoteBulkVectors(*table_, rows.size(), context_);
  for (const Row& row : rows) {
    CO_RETURN_IF_ERROR(bulk_->Add(row));
    if (!bulk_->full()) continue;
    SqlStatus sent = co_await bulk_->Send();
    CO_RETURN_IF_ERROR(sent);
  }
  if (context_->changes == nullptr) co_return SqlStatus();
  // The next part of the statement checks its keys against these rows.
  SqlStatus arrived = co_await bulk_->Finish();
  bulk_.reset();
  co_return arrived;
}

// Later rows are buffered. The outcome is kept, because the function that asks for the rows may
// catch the error.
Task<SqlStatus> RowWriter::EndBulk() {
  if (bulk_end_.has_value()) co_return *bulk_end_;
  SqlStatus sent;
  if (bulk_.has_value()) sent = co_await bulk_->Finish();
  bulk_end_.emplace(sent);
  co_return sent;
}

Task<SqlStatus> RowWriter::Finish() {
  if (bulk_.has_value()) {
    SqlStatus sent = co_await EndBulk();
    CO_RETURN_IF_ERROR(sent);
  }
  SqlStatus finished;
  if (partitions_ != nullptr) finished = co_await partitions_->Finish();
  if (finished.has_value() && !own_references_.idle()) finished = co_await own_references_.Finish();
  if (finished.has_value() && !exclusions_.idle()) finished = co_await exclusions_.Finish();
  if (written_.inserted + written_.updated + written_.deleted > 0) registration_.NoteWritten();
  registration_.Close();
  if (!finished.has_value() || context_->host == nullptr || table_->is_view) co_return finished;
  context_->host->NoteWritten(table_, written_);
  co_return finished;
}

}  // namespace steno::sql
