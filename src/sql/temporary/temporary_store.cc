#include "sql/temporary/temporary_store.h"

#include <algorithm>
#include <set>

#include "base/encoding.h"
#include "base/status_macros.h"
#include "kv/api/keys.h"
#include "sql/catalog/dependencies.h"
#include "sql/temporary/temporary_rows.h"

namespace steno::sql {
namespace {

constexpr int64_t kPageRows = 1000;

namespace keys = kv::keys;

// The keys of all temporary tables, by what they are. Ids keep their order in keys.
struct Spans {
  kv::Span names = {keys::NamespaceOf(kFirstTemporaryId).start,
                    keys::NamespaceOf(kTemporaryIdsEnd).start};
  kv::Span descriptors = {keys::Descriptor(kFirstTemporaryId), keys::Descriptor(kTemporaryIdsEnd)};
  kv::Span comments = {keys::CommentsOn(kFirstTemporaryId).start,
                       keys::CommentsOn(kTemporaryIdsEnd).start};
  kv::Span rows = {keys::TableSpan(keys::InDefaultTablespace(kFirstTemporaryId)).start,
                   keys::TableSpan(keys::InDefaultTablespace(kTemporaryIdsEnd)).start};
};

const Spans& AllSpans() {
  static const auto* const spans = new Spans();
  return *spans;
}

// A point is a span without an end.
kv::Key EndOf(const kv::Span& span) {
  return span.point() ? span.start + '\0' : span.end;
}

std::string_view ValueOf(const std::optional<std::string>& value) {
  return value.has_value() ? std::string_view(*value) : std::string_view();
}

int64_t BytesOf(const kv::Key& key, std::string_view value) {
  constexpr size_t kNodeBytes = 64;
  return static_cast<int64_t>(key.size() + value.size() + kNodeBytes);
}

kv::Error UnreadableRows(const SqlError& error) {
  return {.kind = kv::ErrorKind::kInternal, .message = error.message};
}

// Walks the keys of a map that lie in a span, in either direction.
template <typename Map>
class KeyCursor {
 public:
  KeyCursor(const Map& map, const kv::Span& span, bool reverse)
      : from_(map.lower_bound(span.start)), to_(map.lower_bound(EndOf(span))), reverse_(reverse) {}

  bool done() const { return from_ == to_; }
  const typename Map::value_type& entry() const { return reverse_ ? *std::prev(to_) : *from_; }
  bool Precedes(const kv::Key& key) const {
    return !done() && (reverse_ ? entry().first > key : entry().first < key);
  }
  void Advance() { reverse_ ? --to_ : ++from_; }

 private:
  typename Map::const_iterator from_;
  typename Map::const_iterator to_;
  const bool reverse_;
};

}  // namespace

TemporaryStore::TemporaryStore(RowStorage storage)
    : rows_(std::make_unique<TemporaryRows>(storage)), memory_(storage.memory) {}

TemporaryStore::~TemporaryStore() = default;

int64_t TemporaryStore::pending_bytes() const {
  const int64_t of_rows = row_writes_ == 0 ? 0 : row_writes_ + rows_->uncharged_bytes();
  // A deleted entry only moves its bytes to the undo log, but has to count as a write.
  return bytes_ + undo_bytes_ + std::ssize(undo_) - charged_bytes_ + of_rows;
}

size_t TemporaryStore::DepthOf(kv::SavepointToken snapshot) const {
  if (snapshot == 0) return 1 + savepoints_.size();
  const auto savepoint = std::ranges::find(savepoints_, snapshot, &Savepoint::token);
  CHECK(savepoint != savepoints_.end());
  return 1 + static_cast<size_t>(savepoint - savepoints_.begin());
}

void TemporaryStore::Open(DescriptorId database_id) {
  if (is_open()) return;
  next_id_ = kTemporarySchemaId + 1;
  SchemaDescriptor schema;
  schema.id = kTemporarySchemaId;
  schema.database_id = database_id;
  schema.name = kTemporarySchema;
  schema_entry_ = keys::Namespace(database_id, kTemporarySchema);
  // Whatever becomes of the transaction, it stays.
  entries_[schema_entry_] =
      EncodeNamespaceEntry({NamespaceEntry::Kind::kSchema, kTemporarySchemaId, 0});
  entries_[keys::Descriptor(kTemporarySchemaId)] = EncodeDescriptor(schema);
  ++version_;
}

std::optional<std::string> TemporaryStore::NamesAsKey() const {
  constexpr size_t kKeyBytesMax = 4 << 10;
  std::string key;
  if (!is_open()) return key;
  const kv::Span& names = AllSpans().names;
  for (auto it = entries_.lower_bound(names.start); it != entries_.end() && it->first < names.end;
       ++it) {
    const std::optional<NamespaceEntry> entry = DecodeNamespaceEntry(it->second);
    if (!entry.has_value() || key.size() > kKeyBytesMax) return std::nullopt;
    key += std::to_string(it->first.size()) + ':' + it->first;
    key += static_cast<char>(entry->kind);
  }
  return key;
}

bool TemporaryStore::Owns(kv::KeyView key) const {
  if (!is_open()) return false;
  const Spans& spans = AllSpans();
  if (spans.rows.Contains(key) || spans.descriptors.Contains(key) || spans.names.Contains(key) ||
      spans.comments.Contains(key) || key == schema_entry_) {
    return true;
  }
  if (key.empty() || key[0] != keys::kCatalogPrefix) return false;
  char kind = 0;
  uint64_t object = 0;
  if (keys::DecodeAccess(key, &kind, &object)) return IsTemporary(object);
  keys::DependentId id;
  return keys::DecodeDependent(key, &id) && (IsTemporary(id.object) || IsTemporary(id.dependent));
}

void TemporaryStore::NoteChange(const kv::Key& key) {
  if (!key.empty() && key[0] == keys::kCatalogPrefix) ++version_;
}

const TemporaryStore::FirstChanges& TemporaryStore::ChangesSince(
    kv::SavepointToken snapshot) const {
  static const auto* const none = new FirstChanges();
  if (snapshot == 0) return *none;
  const auto savepoint = std::ranges::find(savepoints_, snapshot, &Savepoint::token);
  CHECK(savepoint != savepoints_.end());
  for (size_t& next = savepoint->indexed; next < undo_.size(); ++next) {
    savepoint->first_changes.try_emplace(undo_[next].key, next);
  }
  return savepoint->first_changes;
}

kv::KvResult<kv::GetResult> TemporaryStore::Get(const kv::Key& key,
                                                kv::SavepointToken snapshot) const {
  if (AllSpans().rows.Contains(key)) {
    auto row = rows_->Get(key, DepthOf(snapshot));
    if (!row.has_value()) return UnreadableRows(row.error());
    return kv::GetResult{.value = *std::move(row)};
  }
  const FirstChanges& changes = ChangesSince(snapshot);
  if (const auto it = changes.find(key); it != changes.end()) {
    return kv::GetResult{.value = undo_[it->second].before};
  }
  const auto it = entries_.find(key);
  return it == entries_.end() ? kv::GetResult() : kv::GetResult{.value = it->second};
}

void TemporaryStore::Write(const kv::Key& key, std::optional<std::string> value) {
  if (AllSpans().rows.Contains(key)) {
    ++row_writes_;
    return rows_->Write(key, std::move(value), DepthOf(0));
  }
  NoteChange(key);
  const auto it = entries_.find(key);
  Change change = {key, std::nullopt};
  if (it != entries_.end()) {
    bytes_ -= BytesOf(key, it->second);
    change.before = std::move(it->second);
  }
  undo_bytes_ += BytesOf(key, ValueOf(change.before));
  undo_.push_back(std::move(change));
  if (value.has_value()) {
    bytes_ += BytesOf(key, *value);
    entries_.insert_or_assign(key, *std::move(value));
  } else if (it != entries_.end()) {
    entries_.erase(it);
  }
}

kv::KvResult<bool> TemporaryStore::Clear(kv::Span span) {
  for (;;) {
    ASSIGN_OR_RETURN(const kv::ScanPage page, Scan(span, {}));
    for (size_t i = 0; i < page.rows.rows.size(); ++i)
      Write(kv::Key(page.rows.key(i)), std::nullopt);
    if (!page.resume.has_value()) return true;
    span.start = *page.resume;
  }
}

void TemporaryStore::DropAll() {
  std::vector<kv::Key> gone;
  for (const auto& [key, value] : entries_) {
    if (key != schema_entry_ && key != keys::Descriptor(kTemporarySchemaId)) gone.push_back(key);
  }
  for (const kv::Key& key : gone) Write(key, std::nullopt);
}

kv::KvResult<kv::ScanPage> TemporaryStore::Scan(const kv::Span& span,
                                                kv::ScanOptions options) const {
  kv::ScanPage page;
  const auto most = static_cast<size_t>(options.max_rows > 0 ? options.max_rows : kPageRows);
  if (AllSpans().rows.Contains(span.start)) {
    auto rows =
        rows_->Scan({span.start, EndOf(span)}, options.reverse, most, DepthOf(options.snapshot));
    if (!rows.has_value()) return UnreadableRows(rows.error());
    return *std::move(rows);
  }
  KeyCursor current(entries_, span, options.reverse);
  KeyCursor changed(ChangesSince(options.snapshot), span, options.reverse);
  while (!current.done() || !changed.done()) {
    const bool is_changed = !changed.done() && !current.Precedes(changed.entry().first);
    const kv::Key& key = is_changed ? changed.entry().first : current.entry().first;
    if (page.rows.rows.size() == most) {
      page.resume = options.reverse ? kv::Key(page.rows.key(most - 1)) : key;
      break;
    }
    if (is_changed) {
      const std::optional<std::string>& before = undo_[changed.entry().second].before;
      if (before.has_value()) page.rows.Append(key, *before, kv::Timestamp());
      changed.Advance();
    } else {
      page.rows.Append(key, current.entry().second, kv::Timestamp());
    }
    if (!current.done() && current.entry().first == key) current.Advance();
  }
  return page;
}

TemporaryStore::Entries TemporaryStore::CatalogEntries(const kv::Span& span) const {
  const bool catalog = !span.start.empty() && span.start[0] == keys::kCatalogPrefix;
  if (!catalog) return {};
  return Entries(entries_.lower_bound(span.start), entries_.lower_bound(EndOf(span)));
}

void TemporaryStore::Undo(size_t size) {
  for (const Savepoint& savepoint : savepoints_) {
    if (savepoint.indexed <= size) continue;
    savepoint.first_changes.clear();
    savepoint.indexed = savepoint.undo_size;
  }
  while (undo_.size() > size) {
    Change change = std::move(undo_.back());
    undo_.pop_back();
    NoteChange(change.key);
    undo_bytes_ -= BytesOf(change.key, ValueOf(change.before));
    if (const auto it = entries_.find(change.key); it != entries_.end()) {
      bytes_ -= BytesOf(it->first, it->second);
      entries_.erase(it);
    }
    if (!change.before.has_value()) continue;
    bytes_ += BytesOf(change.key, *change.before);
    entries_.emplace(std::move(change.key), *std::move(change.before));
  }
}

void TemporaryStore::RollbackTo(kv::SavepointToken token) {
  const auto mark = std::ranges::find(savepoints_, token, &Savepoint::token);
  if (mark == savepoints_.end()) return;
  const size_t size = mark->undo_size;
  row_writes_ = mark->row_writes;
  rows_->RollBackTo(DepthOf(token));
  savepoints_.erase(mark + 1, savepoints_.end());
  Undo(size);
}

void TemporaryStore::Release(kv::SavepointToken token) {
  const auto mark = std::ranges::find(savepoints_, token, &Savepoint::token);
  savepoints_.erase(mark, savepoints_.end());
  rows_->ReleaseTo(DepthOf(0));
}

void TemporaryStore::Rollback() {
  Undo(0);
  savepoints_.clear();
  row_writes_ = 0;
  rows_->RollBackTo(0);
}

StatsPtr TemporaryStore::StatsOf(DescriptorId table) const {
  const auto found = stats_.find(table);
  return found == stats_.end() ? nullptr : found->second;
}

void TemporaryStore::KeepStats(DescriptorId table, StatsPtr stats) {
  std::erase_if(
      stats_, [this](const auto& one) { return !entries_.contains(keys::Descriptor(one.first)); });
  stats_[table] = std::move(stats);
}

void TemporaryStore::DropRows(DescriptorId table) {
  const kv::Span span = keys::TableSpan(keys::InDefaultTablespace(table));
  rows_->DropIndexes([&](const kv::Key& prefix) { return span.Contains(prefix); });
}

void TemporaryStore::Erase(const kv::Span& span) {
  const auto from = entries_.lower_bound(span.start);
  const auto to = entries_.lower_bound(span.end);
  for (auto it = from; it != to; ++it) bytes_ -= BytesOf(it->first, it->second);
  entries_.erase(from, to);
}

// The relation, and those that go with it: its sequences and partitions, and views over it. It
// is removed from the foreign keys and partition lists of the tables that stay.
std::set<DescriptorId> TemporaryStore::GoWith(DescriptorId relation) {
  std::set<DescriptorId> gone = {relation};
  const Spans& spans = AllSpans();
  for (size_t known = 0; known != gone.size();) {
    known = gone.size();
    for (auto it = entries_.lower_bound(spans.descriptors.start);
         it != entries_.end() && it->first < spans.descriptors.end; ++it) {
      std::optional<Descriptor> descriptor = DecodeDescriptor(it->second);
      if (!descriptor.has_value()) continue;
      auto* const table = std::get_if<TableDescriptor>(&*descriptor);
      if (table != nullptr && gone.contains(table->partition_of)) gone.insert(table->id);
      if (table != nullptr && !gone.contains(table->id)) {
        const size_t keys = std::erase_if(table->constraints, [&](const ConstraintDescriptor& c) {
          return c.kind == ConstraintDescriptor::Kind::kForeignKey &&
                 gone.contains(c.referenced_table);
        });
        const size_t partitions =
            std::erase_if(table->partitioning.partitions,
                          [&](const Partition& p) { return gone.contains(p.id); });
        if (keys + partitions > 0) {
          std::string changed = EncodeDescriptor(*table);
          bytes_ += static_cast<int64_t>(changed.size()) - static_cast<int64_t>(it->second.size());
          it->second = std::move(changed);
        }
      }
      const std::optional<Relation> other = RelationOf(*std::move(descriptor));
      if (!other.has_value()) continue;
      for (const DependencyEntry& entry : DependenciesOf(*other)) {
        const bool goes = entry.kind == DependencyKind::kView ||
                          entry.kind == DependencyKind::kOwnedSequence ||
                          entry.kind == DependencyKind::kIdentitySequence;
        if (goes && gone.contains(entry.object)) gone.insert(entry.dependent);
      }
    }
  }
  return gone;
}

void TemporaryStore::Drop(DescriptorId relation) {
  const Spans& spans = AllSpans();
  const std::set<DescriptorId> gone = GoWith(relation);
  for (const DescriptorId id : gone) {
    DropRows(id);
    Erase(keys::CommentsOn(id));
    Erase({keys::Descriptor(id), keys::Descriptor(id + 1)});
  }
  const kv::Key catalog(1, keys::kCatalogPrefix);
  const auto end = entries_.lower_bound(PrefixEnd(catalog));
  for (auto it = entries_.lower_bound(catalog); it != end;) {
    const Entries::value_type& entry = *it;
    bool goes = false;
    keys::DependentId id;
    char kind = 0;
    uint64_t object = 0;
    if (spans.names.Contains(entry.first)) {
      const std::optional<NamespaceEntry> name = DecodeNamespaceEntry(entry.second);
      goes = name.has_value() && gone.contains(name->id);
    } else if (keys::DecodeAccess(entry.first, &kind, &object)) {
      goes = gone.contains(static_cast<DescriptorId>(object));
    } else if (keys::DecodeDependent(entry.first, &id)) {
      goes = gone.contains(static_cast<DescriptorId>(id.object)) ||
             gone.contains(static_cast<DescriptorId>(id.dependent));
    }
    if (goes) bytes_ -= BytesOf(entry.first, entry.second);
    it = goes ? entries_.erase(it) : std::next(it);
  }
  ++version_;
}

void TemporaryStore::CollectGarbage() {
  std::set<kv::Key> live;
  for (auto it = entries_.lower_bound(AllSpans().descriptors.start);
       it != entries_.end() && it->first < AllSpans().descriptors.end; ++it) {
    const std::optional<Descriptor> descriptor = DecodeDescriptor(it->second);
    if (!descriptor.has_value()) continue;
    const auto* const table = std::get_if<TableDescriptor>(&*descriptor);
    if (table == nullptr) continue;
    for (const IndexDescriptor& index : table->indexes) {
      live.insert(keys::IndexPrefix(table->key_id(), index.id));
    }
  }
  rows_->DropIndexes([&](const kv::Key& prefix) { return !live.contains(prefix); });
}

void TemporaryStore::Commit() {
  const bool defined = std::ranges::any_of(
      undo_, [](const Change& change) { return AllSpans().descriptors.Contains(change.key); });
  undo_.clear();
  undo_bytes_ = 0;
  savepoints_.clear();
  std::erase_if(on_commit_, [&](const auto& entry) {
    const auto& [table, action] = entry;
    if (!entries_.contains(keys::Descriptor(table))) return true;
    if (action == OnCommit::kDeleteRows) DropRows(table);
    if (action == OnCommit::kDrop) Drop(table);
    return action == OnCommit::kDrop;
  });
  if (defined) CollectGarbage();
  row_writes_ = 0;
  rows_->ReleaseTo(0);
  // It was the transaction's share before; where there is no more, the next one to ask hears of it.
  if (memory_.Resize(bytes_)) charged_bytes_ = bytes_;
}

namespace {

// The page with these entries in the places of their keys.
void Merge(const TemporaryStore::Entries& own, kv::ScanPage* page) {
  kv::ScanReply merged;
  merged.resume = page->rows.resume;
  auto it = own.begin();
  const auto end = page->resume.has_value() ? own.lower_bound(*page->resume) : own.end();
  for (size_t i = 0; i < page->rows.rows.size(); ++i) {
    const kv::KeyView key = page->rows.key(i);
    for (; it != end && it->first < key; ++it) merged.Append(it->first, it->second, {});
    merged.Append(key, page->rows.value(i), page->rows.rows[i].version);
  }
  for (; it != end; ++it) merged.Append(it->first, it->second, {});
  page->rows = std::move(merged);
}

// Operations that were given up may go on while the session does something else: all of them are
// done with the store before they wait.
class TemporaryTxn final : public kv::Txn {
 public:
  TemporaryTxn(std::unique_ptr<kv::Txn> txn, TemporaryStore* store)
      : txn_(std::move(txn)), store_(*store) {}

  Task<kv::KvResult<kv::GetResult>> Get(kv::Key key, kv::GetOptions options) override {
    reads_here_ = store_.Owns(key);
    if (!reads_here_) return txn_->Get(std::move(key), options);
    return Give<kv::GetResult>(store_.Get(key, options.snapshot));
  }
  std::optional<bool> TryGet(kv::KeyView key, kv::ColumnMask columns,
                             std::span<const kv::Guard> guards, std::string* value) override {
    reads_here_ = false;
    return store_.Owns(key) ? std::nullopt : txn_->TryGet(key, columns, guards, value);
  }
  Task<kv::KvResult<std::vector<kv::GetResult>>> MultiGet(std::vector<kv::Key> keys,
                                                          kv::GetOptions options) override {
    reads_here_ = false;
    const auto owned = [&](const kv::Key& key) { return store_.Owns(key); };
    if (!store_.is_open() || std::ranges::none_of(keys, owned)) {
      return txn_->MultiGet(std::move(keys), options);
    }
    std::vector<kv::GetResult> results(keys.size());
    std::vector<kv::Key> others;
    std::vector<size_t> places;
    int64_t bytes = 0;
    for (size_t i = 0; i < keys.size(); ++i) {
      if (options.bytes_max > 0 && bytes >= options.bytes_max) {
        results[i].skipped = true;
      } else if (owned(keys[i])) {
        auto got = store_.Get(keys[i], options.snapshot);
        if (!got.has_value()) return Give<std::vector<kv::GetResult>>(got.error());
        bytes += std::ssize(ValueOf(got->value));
        results[i] = *std::move(got);
      } else {
        places.push_back(i);
        others.push_back(std::move(keys[i]));
      }
    }
    reads_here_ = true;
    if (others.empty()) return Give<std::vector<kv::GetResult>>(std::move(results));
    return GetOthers(txn_->MultiGet(std::move(others), options), std::move(places),
                     std::move(results));
  }
  Task<kv::KvResult<kv::ScanPage>> Scan(kv::Span span, kv::ScanOptions options) override {
    reads_here_ = store_.Owns(span.start);
    if (reads_here_) return Give<kv::ScanPage>(store_.Scan(span, options));
    // Tables lie apart; only the catalog has both in one span, and is read forward.
    TemporaryStore::Entries own;
    if (store_.is_open() && !options.reverse) own = store_.CatalogEntries(span);
    if (own.empty()) return txn_->Scan(std::move(span), options);
    return ScanBoth(txn_->Scan(std::move(span), options), std::move(own));
  }
  Task<kv::KvResult<std::vector<kv::ScanPage>>> MultiScan(std::vector<kv::Span> spans,
                                                          kv::ScanOptions options) override {
    // All are of one table, or of its partitions.
    reads_here_ = !spans.empty() && store_.Owns(spans[0].start);
    if (!reads_here_) return txn_->MultiScan(std::move(spans), options);
    std::vector<kv::ScanPage> pages;
    pages.reserve(spans.size());
    for (const kv::Span& span : spans) {
      auto page = store_.Scan(span, options);
      if (!page.has_value()) return Give<std::vector<kv::ScanPage>>(page.error());
      pages.push_back(*std::move(page));
    }
    return Give<std::vector<kv::ScanPage>>(std::move(pages));
  }
  void PrefetchScan(std::vector<kv::Span> spans, kv::ScanOptions options) override {
    if (spans.empty() || store_.Owns(spans[0].start)) return;
    txn_->PrefetchScan(std::move(spans), std::move(options));
  }
  kv::ExpectationPtr Expect(std::vector<kv::ExpectedRead> reads) override {
    std::erase_if(reads, [this](const kv::ExpectedRead& read) {
      return store_.Owns(read.keys.empty() ? read.spans[0].start : read.keys[0]);
    });
    return txn_->Expect(std::move(reads));
  }
  bool IsNear(kv::KeyView key) const override { return store_.Owns(key) || txn_->IsNear(key); }
  bool MayForwardUpdate(kv::KeyView key) const override {
    return !store_.Owns(key) && store_.pending_bytes() == 0 && txn_->MayForwardUpdate(key);
  }
  Task<kv::KvResult<std::optional<std::string>>> ForwardUpdate(kv::Key key,
                                                               std::string program) override {
    return txn_->ForwardUpdate(std::move(key), std::move(program));
  }
  std::vector<kv::Span> CutAtRanges(kv::Span span, size_t parts) const override {
    return txn_->CutAtRanges(std::move(span), parts);
  }
  void SetWaitRules(const kv::WaitRules& rules) override { txn_->SetWaitRules(rules); }
  void HideReads(bool hidden) override { txn_->HideReads(hidden); }
  void SetLastStep(kv::CommitStep step) override { txn_->SetLastStep(std::move(step)); }
  kv::ViewPtr BeginView(kv::ViewTime time, std::span<const kv::Span> only_in) override {
    return txn_->BeginView(time, only_in);
  }
  void UseView(kv::ViewPtr view) override { txn_->UseView(std::move(view)); }
  kv::ReadId last_read() const override { return reads_here_ ? 0 : txn_->last_read(); }
  void Use(kv::ReadId read, kv::UsedPart part) override {
    if (read != 0) txn_->Use(read, std::move(part));
  }
  void AddGuard(kv::Guard guard) override { txn_->AddGuard(std::move(guard)); }
  Task<kv::KvResult<kv::Timestamp>> FixReadTime() override { return txn_->FixReadTime(); }
  void RelyOnGuards() override { txn_->RelyOnGuards(); }
  void Put(kv::Key key, std::string value) override {
    if (store_.Owns(key)) return store_.Write(key, std::move(value));
    txn_->Put(std::move(key), std::move(value));
  }
  void Delete(kv::Key key) override {
    if (store_.Owns(key)) return store_.Write(key, std::nullopt);
    txn_->Delete(std::move(key));
  }
  int64_t buffered_bytes() const override {
    return txn_->buffered_bytes() + std::max<int64_t>(store_.pending_bytes(), 0);
  }
  bool HasBufferedWriteIn(const kv::Span& span) const override {
    return txn_->HasBufferedWriteIn(span);
  }
  std::vector<kv::Write> BufferedWritesIn(const kv::Span& span) const override {
    return txn_->BufferedWritesIn(span);
  }
  Task<kv::KvResult<bool>> BulkWrite(kv::SortedRows rows, bool must_be_absent) override {
    // All are of one table, or of its partitions.
    if (rows.empty() || !store_.Owns(rows.first())) {
      return txn_->BulkWrite(std::move(rows), must_be_absent);
    }
    kv::SortedRows::Reader reader(rows);
    kv::KeyView key;
    std::string_view value;
    while (reader.Next(&key, &value)) {
      kv::KvResult<kv::GetResult> known = kv::GetResult();
      if (must_be_absent) known = store_.Get(kv::Key(key));
      if (!known.has_value()) return Give<bool>(known.error());
      if (known->value.has_value()) {
        kv::Error error{.kind = kv::ErrorKind::kDuplicateKey};
        error.key = key;
        return Give<bool>(std::move(error));
      }
      store_.Write(kv::Key(key), std::string(value));
    }
    return Give<bool>(true);
  }
  Task<kv::KvResult<bool>> ClearSpan(kv::Span span) override {
    if (!store_.Owns(span.start)) return txn_->ClearSpan(std::move(span));
    return Give<bool>(store_.Clear(std::move(span)));
  }
  Task<kv::KvResult<bool>> CatchUp(kv::Span kept) override {
    return txn_->CatchUp(std::move(kept));
  }
  void ValidateReadsIn(kv::Span rows) override { txn_->ValidateReadsIn(std::move(rows)); }
  Task<void> StopWaiting() override { return txn_->StopWaiting(); }
  kv::LockMarkPtr MarkLocks() override { return txn_->MarkLocks(); }
  void ReleaseLocksSince(const kv::LockMark& mark, const kv::TableModesInUse& tables) override {
    txn_->ReleaseLocksSince(mark, tables);
  }
  Task<void> LockBeside(kv::Key key, kv::LockStrength lock) override {
    return txn_->LockBeside(std::move(key), lock);
  }
  kv::SavepointToken CreateSavepoint() override {
    const kv::SavepointToken token = txn_->CreateSavepoint();
    store_.MarkSavepoint(token);
    return token;
  }
  void RollbackTo(kv::SavepointToken savepoint) override {
    txn_->RollbackTo(savepoint);
    store_.RollbackTo(savepoint);
  }
  void Release(kv::SavepointToken savepoint) override {
    txn_->Release(savepoint);
    store_.Release(savepoint);
  }
  // These may outlast the session, so it commits or rolls back the store itself.
  Task<kv::KvResult<kv::Timestamp>> Commit() override { return txn_->Commit(); }
  Task<void> Rollback() override { return txn_->Rollback(); }
  kv::Timestamp read_timestamp() const override { return txn_->read_timestamp(); }
  const kv::TxnId& id() const override { return txn_->id(); }
  kv::TxnCosts costs() const override { return txn_->costs(); }
  bool has_read() const override { return txn_->has_read(); }

 private:
  template <typename T>
  static Task<kv::KvResult<T>> Give(kv::KvResult<T> result) {
    co_return result;
  }
  static Task<kv::KvResult<std::vector<kv::GetResult>>> GetOthers(
      Task<kv::KvResult<std::vector<kv::GetResult>>> others, std::vector<size_t> places,
      std::vector<kv::GetResult> results) {
    auto got = co_await std::move(others);
    if (!got.has_value()) co_return got;
    for (size_t i = 0; i < places.size(); ++i) results[places[i]] = std::move((*got)[i]);
    co_return results;
  }
  static Task<kv::KvResult<kv::ScanPage>> ScanBoth(Task<kv::KvResult<kv::ScanPage>> others,
                                                   TemporaryStore::Entries own) {
    auto page = co_await std::move(others);
    if (page.has_value()) Merge(own, &*page);
    co_return page;
  }

  const std::unique_ptr<kv::Txn> txn_;
  TemporaryStore& store_;
  bool reads_here_ = false;  // what was read last
};

}  // namespace

std::unique_ptr<kv::Txn> TemporaryStore::Wrap(std::unique_ptr<kv::Txn> txn) {
  return std::make_unique<TemporaryTxn>(std::move(txn), this);
}

Task<kv::KvResult<int64_t>> TemporaryDb::AllocateIds(std::string, int64_t count) {
  // Who asks counts from there.
  co_return static_cast<int64_t>(store_.AllocateIds(static_cast<uint32_t>(count))) - kFirstUserId;
}

}  // namespace steno::sql
