#include "sql/schema/index/online_index.h"

#include <algorithm>
#include <map>
#include <optional>
#include <utility>

#include "kv/api/keys.h"
#include "kv/api/sorted_rows.h"
#include "sql/catalog/rows/entry_size.h"
#include "sql/catalog/rows/key_versions.h"
#include "sql/catalog/table_codec.h"
#include "sql/catalog/temporary.h"
#include "sql/schema/event/ddl_effects.h"
#include "sql/schema/index/entry_sorter.h"
#include "sql/schema/index/index_expressions.h"
#include "sql/schema/index/surplus_entries.h"
#include "sql/schema/index/table_check.h"
#include "sql/schema/index/vector_build.h"
#include "sql/schema/own_transaction.h"
#include "sql/schema/statements.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

constexpr int64_t kMostRows = 1000;  // of one transaction
constexpr int64_t kLargeRows = 10'000;
constexpr int64_t kNoteEveryUs = 1'000'000;
// How long a step reads one snapshot. The entries of a later step overlap those of the first and
// cannot be ingested, so steps are long unless the build has been interrupted or a step has failed.
constexpr int64_t kSnapshotReadMinUs = 2'000'000;
constexpr int64_t kSnapshotReadMaxUs = 60'000'000;
// The most that is turned into entries between two pauses. An expression can be far longer than
// its row, so the size of a page says nothing of the memory for its entries.
constexpr size_t kRowsPerPace = 256;
constexpr size_t kEntryBytesPerPace = 1 << 20;

using Step = SchemaStep;

SqlError Gone() {
  return errors::Make(sqlstate::kUndefinedObject, "the index was dropped while it was built");
}

bool IsUndecided(const SqlStatus& status) {
  return !status.has_value() && status.error().sqlstate == sqlstate::kStatementCompletionUnknown;
}

const IndexDescriptor* Find(const TableDescriptor& table, DescriptorId index) {
  const auto found = std::ranges::find(table.indexes, index, &IndexDescriptor::oid);
  return found == table.indexes.end() ? nullptr : &*found;
}

// Returns the build's record, unless it has ended.
Task<SqlResult<std::optional<IndexBuild>>> ReadRecord(kv::Txn* txn, const IndexBuild* build,
                                                      kv::LockStrength lock) {
  const auto got = co_await txn->Get(IndexBuildKey(*build), {.lock = lock});
  if (!got.has_value()) co_return FromKvError(got.error());
  co_return got->value.has_value() ? DecodeIndexBuild(*got->value) : std::nullopt;
}

Task<SqlResult<TableDescriptor>> ReadIndexedTable(kv::Txn* txn, const IndexBuild* build) {
  CO_ASSIGN_OR_RETURN(std::optional<Descriptor> descriptor,
                      co_await Catalog::ReadDescriptor(txn, build->table, /*lock=*/false));
  auto* const table = descriptor.has_value() ? std::get_if<TableDescriptor>(&*descriptor) : nullptr;
  if (table == nullptr || Find(*table, build->index) == nullptr) co_return Gone();
  CO_RETURN_IF_ERROR(CheckCurrentIndex(*table, Find(*table, build->index)->id));
  co_return std::move(*table);
}

// The table may have been dropped since the last step, which is no damage to the catalog.
Task<SqlResult<TableDescriptor>> LockIndexedTable(const IndexBuild* build, SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const std::optional<Descriptor> descriptor,
                      co_await Catalog::ReadDescriptor(context->txn, build->table, /*lock=*/true));
  if (!descriptor.has_value()) co_return Gone();
  co_return co_await LockTable(build->table, context);
}

// The rows of a page, with what indexes compute of them.
class PageRows {
 public:
  // All outlive it.
  PageRows(const TableDescriptor* table, const kv::ScanReply* page, SchemaContext* context)
      : table_(*table),
        page_(*page),
        reader_(table, &table->primary(), AllOrdinals(*table)),
        expressions_(table, context) {}

  bool done() const { return next_ == page_.rows.size(); }
  // REQUIRES: !done().
  kv::KeyView next_key() const { return page_.key(next_); }
  // Returns fewer rows if their expressions are long.
  Task<SqlResult<std::vector<Row>>> Next(size_t rows_max) {
    std::vector<Row> rows;
    for (; !done() && rows.size() < rows_max; ++next_) {
      if (!reader_.Decode(page_.key(next_), page_.value(next_), &rows.emplace_back())) {
        co_return errors::DataCorrupted("a row of table \"" + table_.name + "\" cannot be read");
      }
    }
    CO_ASSIGN_OR_RETURN(const size_t computed, co_await expressions_.ComputeSome(rows));
    next_ -= rows.size() - computed;
    rows.resize(computed);
    co_return rows;
  }

 private:
  const TableDescriptor& table_;
  const kv::ScanReply& page_;
  const RowReader reader_;
  IndexExpressions expressions_;
  size_t next_ = 0;
};

class Filler {
 public:
  // `taken_over`: from a session that may only have been waiting, and then goes on itself.
  Filler(IndexBuild* build, bool taken_over, SchemaContext* context)
      : build_(*build),
        taken_over_(taken_over),
        context_(*context),
        vector_build_(context),
        snapshot_read_us_(taken_over ? kSnapshotReadMinUs : kSnapshotReadMaxUs),
        unique_in_bulk_(!taken_over) {}

  Task<SqlStatus> Run() {
    if (build_.repairs) co_return co_await Repair();
    CO_RETURN_IF_ERROR(co_await FillAndVerify());
    Step note = [this] { return NoteIfDue(); };
    co_return co_await RemoveSurplusEntries(build_.table, build_.index, std::move(note), &context_);
  }

  // Whether the session that it was taken from goes on itself, so that it is not to be touched.
  bool lost() const { return lost_; }

 private:
  Task<SqlStatus> ReadTable(TableDescriptor* table) {
    CO_ASSIGN_OR_RETURN(*table, co_await ReadIndexedTable(context_.txn, &build_));
    co_return SqlStatus();
  }

  // As REINDEX does. The entries that are right stay, and keep their keys unique meanwhile.
  Task<SqlStatus> Repair() {
    TableDescriptor table;
    Step read = [this, &table] { return ReadTable(&table); };
    CO_RETURN_IF_ERROR(co_await CommitAtLast(std::move(read), {}, &context_));
    TableCheck::Options options{.repairs = true, .index = build_.index};
    options.progress = [this](int64_t) { return Pace(); };
    for (;;) {
      TableCheck check(table, options, &context_);
      const SqlResult<TableCheck::Findings> done = co_await check.Run();
      if (done.has_value()) co_return SqlStatus();
      if (done.error().sqlstate != sqlstate::kStatementCompletionUnknown) co_return done.error();
    }
  }

  Task<SqlStatus> FillAndVerify() {
    SqlStatus filled = co_await Fill();
    if (!filled.has_value() || !unverified_) co_return filled;
    if (unique_in_bulk_) {
      CO_ASSIGN_OR_RETURN(const bool complete, co_await Verify());
      if (complete) co_return SqlStatus();
    }
    unique_in_bulk_ = unverified_ = false;
    build_.next.clear();
    build_.rows_done = 0;
    co_return co_await Fill();
  }

  // Runs steps up to the last row, or until the bulk steps of a unique index are given up.
  Task<SqlStatus> Fill() {
    for (;;) {
      Step fill = [this] { return FillSome(); };
      std::function<void()> on_retry = [this] {
        // The fewer rows, the less is in the way of others, and they of it.
        rows_ = std::max<int64_t>(rows_ / 4, 1);
        snapshot_read_us_ = std::max(snapshot_read_us_ / 4, kSnapshotReadMinUs);
        // The failed step's entries could arrive during the verification.
        if (unverified_) unique_in_bulk_ = false;
      };
      SqlStatus filled = co_await CommitAtLast(std::move(fill), on_retry, &context_);
      // Whether these rows are done nobody knows: they may be done twice.
      if (IsUndecided(filled)) {
        on_retry();
        continue;
      }
      CO_RETURN_IF_ERROR(filled);
      rows_ = std::min(rows_ * 2, kMostRows);
      snapshot_read_us_ = std::min(snapshot_read_us_ * 2, kSnapshotReadMaxUs);
      build_.rows_done += filled_;
      context_.host->ReportBuild(build_);
      if (!next_.has_value()) co_return SqlStatus();
      build_.next = *next_;
      CO_RETURN_IF_ERROR(co_await NoteIfDue());
    }
  }

  // Returns whether every row is known to have an entry of its own.
  Task<SqlResult<bool>> Verify() {
    Step fence = [this] { return ShutOutWriters(); };
    SqlStatus fenced = co_await CommitAtLast(std::move(fence), {}, &context_);
    if (IsUndecided(fenced)) co_return false;
    CO_RETURN_IF_ERROR(fenced);
    bool equal = false;
    Step compare = [this, &equal] { return CompareCounts(&equal); };
    SqlStatus compared = co_await CommitAtLast(std::move(compare), {}, &context_);
    CO_RETURN_IF_ERROR(compared);
    co_return equal;
  }

  Task<SqlStatus> ShutOutWriters() {
    CO_ASSIGN_OR_RETURN(TableDescriptor table, co_await LockIndexedTable(&build_, &context_));
    PutTable(std::move(table), &context_);
    co_return SqlStatus();
  }

  Task<SqlStatus> CompareCounts(bool* equal) {
    const auto fixed = co_await context_.txn->FixReadTime();
    if (!fixed.has_value()) co_return FromKvError(fixed.error());
    CO_ASSIGN_OR_RETURN(const TableDescriptor table,
                        co_await ReadIndexedTable(context_.txn, &build_));
    const IndexDescriptor* const index = Find(table, build_.index);
    const IndexDescriptor* const partial = index->partial() ? index : nullptr;
    CO_ASSIGN_OR_RETURN(const int64_t rows, co_await Count(&table, &table.primary(), partial));
    CO_ASSIGN_OR_RETURN(const int64_t entries, co_await Count(&table, index, nullptr));
    *equal = rows == entries;
    co_return SqlStatus();
  }

  // Counts the keys of `index`; with `partial`, only the rows that belong in that index.
  Task<SqlResult<int64_t>> Count(const TableDescriptor* table, const IndexDescriptor* index,
                                 const IndexDescriptor* partial) {
    int64_t count = 0;
    for (kv::Span span = kv::keys::IndexSpan(table->key_id(), index->id);;) {
      CO_RETURN_IF_ERROR(context_.host->CheckCancel());
      CO_RETURN_IF_ERROR(co_await NoteIfDue());
      auto page = co_await context_.txn->Scan(span, kv::ScanOptions());
      if (!page.has_value()) co_return FromKvError(page.error());
      if (partial == nullptr) {
        count += std::ssize(page->rows.rows);
      } else {
        for (PageRows reader(table, &page->rows, &context_); !reader.done();) {
          CO_ASSIGN_OR_RETURN(const std::vector<Row> rows, co_await reader.Next(kRowsPerPace));
          for (const Row& row : rows) count += HasEntry(*table, *partial, row) ? 1 : 0;
        }
      }
      if (!page->resume.has_value()) co_return count;
      span.start = *page->resume;
    }
  }

  Task<SqlStatus> NoteIfDue() {
    if (context_.db->Now().wall_us() - build_.seen_us <= kNoteEveryUs) co_return SqlStatus();
    Step note = [this] { return Note(); };
    SqlStatus noted = co_await CommitAtLast(std::move(note), {}, &context_);
    if (IsUndecided(noted)) co_return SqlStatus();
    co_return noted;
  }

  Task<SqlStatus> Note() {
    CO_ASSIGN_OR_RETURN(const std::optional<IndexBuild> known,
                        co_await ReadRecord(context_.txn, &build_, kv::LockStrength::kExclusive));
    // Another one has ended it: the next rows will tell how.
    if (!known.has_value()) co_return SqlStatus();
    if (known->process_id != build_.process_id) {
      unique_in_bulk_ = false;
      lost_ = taken_over_;
    }
    if (lost_) {
      co_return errors::Make(sqlstate::kObjectNotInPrerequisiteState,
                             "the index is built by another session by now");
    }
    build_.seen_us = context_.db->Now().wall_us();
    IndexBuild record = build_;
    record.repairs = known->repairs;
    if (unverified_) {
      record.next.clear();
      record.rows_done = 0;
    }
    context_.txn->Put(IndexBuildKey(record), EncodeIndexBuild(record));
    co_return SqlStatus();
  }

  Task<SqlStatus> FillSome() {
    // The table may have changed since the last time.
    CO_ASSIGN_OR_RETURN(const TableDescriptor current,
                        co_await ReadIndexedTable(context_.txn, &build_));
    const TableDescriptor* const table = &current;
    const IndexDescriptor* const index = Find(current, build_.index);
    filled_ = 0;
    next_.reset();
    // By another one, while this one was waiting.
    if (index->state == ElementState::kPublic) co_return SqlStatus();
    if (unverified_ && !unique_in_bulk_) co_return SqlStatus();
    kv::Span span = kv::keys::IndexSpan(table->key_id(), table->primary().id);
    if (!build_.next.empty() && span.Contains(build_.next)) span.start = build_.next;
    const std::optional<VectorIndex> vectors = VectorIndex::Of(*table, *index);
    if (vectors.has_value()) {
      next_ = build_.next;
      CO_ASSIGN_OR_RETURN(const bool has_cells, co_await vector_build_.Train(&*vectors));
      if (!has_cells) co_return SqlStatus();
    }
    if ((!index->unique || unique_in_bulk_) && !vectors.has_value()) {
      co_return co_await FillFromSnapshot(table, index, std::move(span));
    }
    kv::ScanOptions options;
    options.max_rows = rows_;
    auto page = co_await context_.txn->Scan(std::move(span), options);
    if (!page.has_value()) co_return FromKvError(page.error());
    PageRows reader(table, &page->rows, &context_);
    CO_ASSIGN_OR_RETURN(const std::vector<Row> rows, co_await reader.Next(page->rows.rows.size()));
    filled_ = std::ssize(rows);
    next_ = page->resume;
    if (!reader.done()) {
      next_ = kv::Key(reader.next_key());
      rows_ = filled_;
    }
    if (vectors.has_value()) co_return co_await vector_build_.Add(&*vectors, &rows);
    co_return co_await Write(table, index, &rows);
  }

  Task<SqlStatus> FillFromSnapshot(const TableDescriptor* table, const IndexDescriptor* index,
                                   kv::Span span) {
    // Otherwise concurrent writes would keep moving the snapshot.
    const auto fixed = co_await context_.txn->FixReadTime();
    if (!fixed.has_value()) co_return FromKvError(fixed.error());
    if (index->unique) {
      // The snapshot has to precede the transactions of a node that takes over.
      CO_ASSIGN_OR_RETURN(const std::optional<IndexBuild> known,
                          co_await ReadRecord(context_.txn, &build_, kv::LockStrength::kNone));
      unverified_ = true;
      unique_in_bulk_ = known.has_value() && known->process_id == build_.process_id;
      if (!unique_in_bulk_) co_return SqlStatus();
    }
    EntrySorter entries(context_.memory, context_.spill, [this] { return Pace(); });
    CO_RETURN_IF_ERROR(co_await ReadEntries(table, index, std::move(span), &entries));
    for (;;) {
      CO_ASSIGN_OR_RETURN(kv::SortedRows chunk, co_await entries.Next());
      if (chunk.empty()) break;
      const auto written =
          co_await context_.txn->BulkWrite(std::move(chunk), /*must_be_absent=*/false);
      if (!written.has_value()) co_return FromKvError(written.error());
    }
    if (!entries.has_duplicate()) co_return SqlStatus();
    if (!index->unique) co_return errors::Internal("two rows have the same index entry");
    unique_in_bulk_ = false;
    co_return SqlStatus();
  }

  // Called between two small batches of a bulk step, which holds no lock. The step may last longer
  // than kIndexBuildSilentUs.
  Task<SqlStatus> Pace() {
    if (context_.background != nullptr) co_await context_.background->Pace();
    CO_RETURN_IF_ERROR(context_.host->CheckCancel());
    co_return co_await NoteIfDue();
  }

  // Adds the entries of the first rows of `span`, and sets filled_ and next_.
  Task<SqlStatus> ReadEntries(const TableDescriptor* table, const IndexDescriptor* index,
                              kv::Span span, EntrySorter* entries) {
    const int64_t until_us = context_.db->Now().wall_us() + snapshot_read_us_;
    for (;;) {
      CO_RETURN_IF_ERROR(co_await Pace());
      auto page = co_await context_.txn->Scan(span, kv::ScanOptions());
      if (!page.has_value()) co_return FromKvError(page.error());
      next_ = page->resume;
      const bool more = next_.has_value() && context_.db->Now().wall_us() < until_us;
      if (more) {
        span.start = *next_;
        context_.txn->PrefetchScan({span}, {});
      }
      CO_ASSIGN_OR_RETURN(const bool has_room,
                          co_await AddEntries(table, index, &page->rows, entries));
      IndexBuild progress = build_;
      progress.rows_done += filled_;
      context_.host->ReportBuild(progress);
      if (!more || !has_room) co_return SqlStatus();
    }
  }

  // Returns false if the sorter has no room for more. If that is within the page, it sets next_.
  Task<SqlResult<bool>> AddEntries(const TableDescriptor* table, const IndexDescriptor* index,
                                   const kv::ScanReply* page, EntrySorter* entries) {
    PageRows reader(table, page, &context_);
    while (!reader.done()) {
      CO_ASSIGN_OR_RETURN(const std::vector<Row> rows, co_await reader.Next(batch_rows_));
      size_t bytes = 1;
      for (const Row& row : rows) {
        for (const IndexEntry& entry : IndexEntriesOf(*table, *index, row)) {
          CO_RETURN_IF_ERROR(CheckEntrySize(*index, entry.key, entry.value));
          entries->Add(entry.key, entry.value);
          bytes += entry.key.size() + entry.value.size();
        }
      }
      filled_ += std::ssize(rows);
      batch_rows_ = std::clamp<size_t>(rows.size() * kEntryBytesPerPace / bytes, 1,
                                       std::min(2 * batch_rows_, kRowsPerPace));
      CO_RETURN_IF_ERROR(co_await Pace());
      CO_ASSIGN_OR_RETURN(const bool has_room, co_await entries->MakeRoom());
      if (has_room) continue;
      if (!reader.done()) next_ = kv::Key(reader.next_key());
      co_return false;
    }
    co_return true;
  }

  Task<SqlStatus> Write(const TableDescriptor* table, const IndexDescriptor* index,
                        const std::vector<Row>* rows) {
    std::vector<kv::Key> keys;
    std::vector<std::pair<const Row*, std::string>> values;  // of the keys that must be unique
    std::map<kv::Key, const Row*> seen;
    for (const Row& row : *rows) {
      for (IndexEntry& entry : IndexEntriesOf(*table, *index, row)) {
        CO_RETURN_IF_ERROR(CheckEntrySize(*index, entry.key, entry.value));
        if (!entry.must_be_unique) {
          context_.txn->Put(std::move(entry.key), std::move(entry.value));
          continue;
        }
        if (!seen.emplace(entry.key, &row).second) {
          co_return co_await DuplicateKey(table, index, &row);
        }
        keys.push_back(std::move(entry.key));
        values.emplace_back(&row, std::move(entry.value));
      }
    }
    if (keys.empty()) co_return SqlStatus();
    std::vector<kv::Key> wanted = keys;
    const auto got =
        co_await context_.txn->MultiGet(std::move(wanted), {.lock = kv::LockStrength::kExclusive});
    if (!got.has_value()) co_return FromKvError(got.error());
    for (size_t i = 0; i < keys.size(); ++i) {
      const std::optional<std::string>& known = (*got)[i].value;
      if (known.has_value() && *known != values[i].second) {
        co_return co_await DuplicateKey(table, index, values[i].first);
      }
      // Even if it is there: only a new version conflicts with a writer that missed a bulk step's.
      context_.txn->Put(std::move(keys[i]), std::move(values[i].second));
    }
    co_return SqlStatus();
  }

  Task<SqlStatus> DuplicateKey(const TableDescriptor* table, const IndexDescriptor* index,
                               const Row* row) {
    CO_ASSIGN_OR_RETURN(const bool shows_key, co_await MayShowValues(table, &context_));
    co_return CannotCreateUnique(*table, *index, *row, shows_key);
  }

  IndexBuild& build_;
  const bool taken_over_;
  SchemaContext& context_;
  OnlineVectorBuild vector_build_;
  std::optional<kv::Key> next_;
  int64_t filled_ = 0;
  int64_t rows_ = kMostRows;
  size_t batch_rows_ = 1;  // of a bulk step, between two pauses
  int64_t snapshot_read_us_;
  bool unique_in_bulk_;      // a unique index may take bulk steps
  bool unverified_ = false;  // it has, so build_.next says nothing of duplicates
  bool lost_ = false;
};

// Nothing of the build goes on. Only what CONCURRENTLY made stays, as it is.
Task<SqlStatus> GiveUp(const IndexBuild* build, SchemaContext* context) {
  context->host->BeginCleanUp();
  context->table_locks.locker = nullptr;
  std::optional<kv::Span> span;
  Step leave = [&]() -> Task<SqlStatus> {
    span.reset();
    const auto known =
        co_await context->txn->Get(IndexBuildKey(*build), {.lock = kv::LockStrength::kExclusive});
    if (!known.has_value()) co_return FromKvError(known.error());
    // Another one has finished it.
    if (!known->value.has_value()) co_return SqlStatus();
    context->txn->Delete(IndexBuildKey(*build));
    if (build->concurrently) co_return SqlStatus();
    CO_ASSIGN_OR_RETURN(const auto descriptor, co_await Catalog::ReadDescriptor(
                                                   context->txn, build->table, /*lock=*/true));
    if (!descriptor.has_value()) co_return SqlStatus();
    CO_ASSIGN_OR_RETURN(TableDescriptor table, co_await LockTable(build->table, context));
    const IndexDescriptor* const index = Find(table, build->index);
    if (index == nullptr) co_return SqlStatus();
    span = kv::keys::IndexSpan(table.key_id(), index->id);
    // The index was in the catalog, so a restore to that time needs its entries.
    context->host->RecordDropped(*span, context->txn);
    DeleteNamespaceEntry(context->txn, table.schema_id, index->name);
    std::erase_if(table.indexes,
                  [&](const IndexDescriptor& other) { return other.oid == build->index; });
    DropUnusedComputed(&table);
    PutTable(std::move(table), context);
    co_return SqlStatus();
  };
  SqlStatus left = co_await CommitAtLast(std::move(leave), {}, context);
  if (left.has_value() && span.has_value()) context->host->ClearDropped(*span);
  co_return left;
}

Task<SqlStatus> Build(IndexBuild build, bool taken_over, SchemaContext* context) {
  context->host->ReportBuild(build);
  Filler filler(&build, taken_over, context);
  SqlStatus built = co_await filler.Run();
  if (built.has_value()) {
    Step show = [&]() -> Task<SqlStatus> {
      CO_ASSIGN_OR_RETURN(TableDescriptor table, co_await LockIndexedTable(&build, context));
      const auto index = std::ranges::find(table.indexes, build.index, &IndexDescriptor::oid);
      if (index == table.indexes.end()) co_return Gone();
      CO_ASSIGN_OR_RETURN(const std::optional<IndexBuild> known,
                          co_await ReadRecord(context->txn, &build, kv::LockStrength::kExclusive));
      // An upgrade was finalized meanwhile. The node that takes up the record completes the index.
      index->stale = known.has_value() && known->repairs && !build.repairs;
      if (!index->stale) {
        index->state = ElementState::kPublic;
        index->filled = false;
        context->txn->Delete(IndexBuildKey(build));
      }
      PutTable(std::move(table), context);
      co_return SqlStatus();
    };
    built = co_await CommitAtLast(std::move(show), {}, context);
  }
  if (built.has_value() || filler.lost()) co_return built;
  // Nobody waits for it any more: once the rows can be read again, another one goes on.
  if (taken_over && built.error().sqlstate == sqlstate::kCannotConnectNow) co_return built;
  // Where that fails too, the record stays, and another one finds it.
  (void)co_await GiveUp(&build, context);
  co_return built;
}

}  // namespace

Task<SqlResult<std::vector<IndexBuild>>> ReadIndexBuilds(kv::Txn* txn) {
  std::vector<IndexBuild> builds;
  kv::Span span = IndexBuildKeys();
  const auto page = co_await txn->Scan(std::move(span), kv::ScanOptions());
  if (!page.has_value()) co_return FromKvError(page.error());
  for (size_t i = 0; i < page->rows.rows.size(); ++i) {
    std::optional<IndexBuild> build = DecodeIndexBuild(page->rows.value(i));
    if (build.has_value()) builds.push_back(*std::move(build));
  }
  co_return builds;
}

Task<SqlResult<bool>> IsLarge(const ast::QualifiedName* name, SchemaContext* context) {
  bool large = false;
  Step count = [&]() -> Task<SqlStatus> {
    CO_ASSIGN_OR_RETURN(const auto table, co_await LockTable(*name, context));
    if (!table.has_value() || IsTemporary(table->id)) co_return SqlStatus();
    std::optional<kv::Span> span = kv::keys::IndexSpan(table->key_id(), table->primary().id);
    int64_t rows = 0;
    while (span.has_value() && rows <= kLargeRows) {
      kv::Span from = *span;
      const auto page = co_await context->txn->Scan(std::move(from), {.max_rows = kLargeRows + 1});
      if (!page.has_value()) co_return FromKvError(page.error());
      rows += static_cast<int64_t>(page->rows.rows.size());
      if (!page->resume.has_value()) break;
      span->start = *page->resume;
    }
    large = rows > kLargeRows;
    co_return SqlStatus();
  };
  SqlStatus counted = co_await CommitAtLast(std::move(count), {}, context);
  // Whatever is wrong, the statement itself will say.
  co_return counted.has_value() && large;
}

Task<SqlStatus> BuildOnline(std::function<Task<SqlResult<IndexBuild>>()> add,
                            SchemaContext* context) {
  IndexBuild build;
  Step announce = [&]() -> Task<SqlStatus> {
    CO_ASSIGN_OR_RETURN(build, co_await add());
    if (build.index == 0) co_return SqlStatus();
    build.database = context->scope.database_id;
    build.user = context->scope.user;
    build.process_id = context->eval->session->process_id();
    build.seen_us = context->db->Now().wall_us();
    build.rows_total = context->host->EstimateRows(KeyIdOf(context->relations.at(build.table)));
    context->txn->Put(IndexBuildKey(build), EncodeIndexBuild(build));
    co_return SqlStatus();
  };
  SqlStatus announced = co_await CommitAtLast(std::move(announce), {}, context);
  CO_RETURN_IF_ERROR(announced);
  if (build.index == 0) co_return SqlStatus();
  NoteObjects({{{ObjectKind::kIndex, build.table, build.index}, ""}}, /*dropped=*/false, context);
  co_return co_await Build(std::move(build), /*taken_over=*/false, context);
}

Task<SqlStatus> ContinueBuild(IndexBuild build, SchemaContext* context) {
  bool taken = false;
  IndexBuild next_build;
  Step take = [&]() -> Task<SqlStatus> {
    CO_ASSIGN_OR_RETURN(const std::optional<IndexBuild> known,
                        co_await ReadRecord(context->txn, &build, kv::LockStrength::kExclusive));
    taken = known.has_value() && known->seen_us == build.seen_us;
    if (!taken) co_return SqlStatus();
    IndexBuild now = *known;
    now.process_id = context->eval->session->process_id();
    now.seen_us = context->db->Now().wall_us();
    context->txn->Put(IndexBuildKey(now), EncodeIndexBuild(now));
    next_build = now;
    co_return SqlStatus();
  };
  SqlStatus tried = co_await CommitStep(std::move(take), context);
  CO_RETURN_IF_ERROR(tried);
  if (!taken) co_return SqlStatus();
  co_return co_await Build(std::move(next_build), /*taken_over=*/true, context);
}

}  // namespace steno::sql
