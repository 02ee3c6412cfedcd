#include "sql/exec/row_source.h"

#include <algorithm>
#include <iterator>
#include <set>
#include <utility>

#include "base/check.h"
#include "kv/api/limits.h"
#include "kv/api/lock_only.h"
#include "sql/catalog/catalog.h"
#include "sql/catalog/temporary.h"
#include "sql/exec/operators.h"
#include "sql/exec/paced.h"
#include "sql/exec/write/key_locks.h"
#include "sql/exec/write/key_presence.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

// What the rows of one read by key may take.
constexpr int64_t kFetchBytesMax = 4 << 20;

// Leaves the page's entries after the first `rows` to the rest of its span.
void CutPage(size_t rows, kv::Span span, bool reverse, RowSource::Page* page) {
  const kv::Key first_left(page->rows.entries.key(rows));
  (reverse ? span.end : span.start) = reverse ? first_left + '\0' : first_left;
  page->rest = std::move(span);
  page->rows.entries.rows.resize(rows);
  page->rows.keys.resize(rows);
}

// Keeps the results before the first key that was skipped for the byte limit, and not for a lock.
Task<SqlStatus> CutAtByteLimit(kv::Txn* txn, const std::vector<kv::Key>* keys,
                               kv::GetOptions options, std::vector<kv::GetResult>* results) {
  std::vector<kv::Key> skipped;
  std::vector<size_t> places;
  for (size_t i = 0; i < keys->size(); ++i) {
    if (!(*results)[i].skipped) continue;
    skipped.push_back((*keys)[i]);
    places.push_back(i);
  }
  if (skipped.empty()) co_return SqlStatus();
  options.bytes_max = 0;
  const auto again = co_await GetPresence(txn, std::move(skipped), options);
  if (!again.has_value()) co_return FromKvError(again.error());
  const auto first = std::ranges::find(*again, false, &kv::GetResult::skipped);
  if (first != again->end()) results->resize(places[static_cast<size_t>(first - again->begin())]);
  co_return SqlStatus();
}

// At REPEATABLE READ, a transaction can insert a primary key that another has deleted since the
// snapshot. The snapshot's index entries would then lead to the new row. A lock in the snapshot
// meets that deletion, and fails if what was read is outdated.
Task<SqlStatus> CheckOwnRows(const TableDescriptor* table, const std::vector<kv::Key>* keys,
                             const std::vector<kv::GetResult>* rows, ExecContext* context) {
  if (table->HasHiddenKey() || IsTemporary(table->id) || !table->as_of.empty())
    co_return SqlStatus();
  std::vector<kv::Key> own;
  for (size_t i = 0; i < rows->size(); ++i) {
    if (!(*rows)[i].skipped && (*rows)[i].version.empty()) own.push_back((*keys)[i]);
  }
  if (own.empty() || context->isolation() != kv::Isolation::kRepeatableRead) co_return SqlStatus();
  const kv::GetOptions options{.lock = kv::LockStrength::kExclusive, .columns = kv::kLockOnly};
  const auto got = co_await GetPresence(context->txn, std::move(own), options);
  if (!got.has_value()) co_return FromKvError(got.error());
  co_return SqlStatus();
}

// A deletion removes the row's index entries. So if a later snapshot has an entry for a row that
// this transaction has deleted, another one has written that row despite the lock.
bool HasLostLock(const kv::Key& missing_row, const ExecContext& context) {
  return context.isolation() == kv::Isolation::kReadCommitted &&
         context.txn->HasBufferedWriteIn({missing_row, missing_row + '\0'});
}

}  // namespace

int64_t BytesOf(const std::vector<RowSource::Page>& pages) {
  int64_t bytes = 0;
  for (const RowSource::Page& page : pages) bytes += std::ssize(page.rows.entries.arena);
  return bytes;
}

RowSource::RowSource(TablePtr table, uint32_t index_id, const std::vector<int>& ordinals,
                     ExecContext* context, std::shared_ptr<const RowReader> reader)
    : table_(std::move(table)),
      index_(table_->FindIndex(index_id)),
      reader_(reader != nullptr
                  ? std::move(reader)
                  : std::make_shared<const RowReader>(table_.get(), index_, ordinals)),
      context_(context) {
  CHECK(index_ != nullptr) << "index " << index_id << " of table " << table_->name;
  if (!is_primary()) primary_.emplace(table_.get(), &table_->primary(), ordinals);
}

size_t RowSource::keys_per_get() const {
  return LookupsPerRead(*context_, keys_per_get_);
}

int64_t RowSource::FetchRows() const {
  return static_cast<int64_t>(LookupsPerRead(*context_, static_cast<size_t>(fetch_rows_)));
}

bool RowSource::shortens_pages() const {
  return !direct() && FetchRows() < kScanPageRows;
}

SqlError RowSource::Damaged() const {
  return errors::DataCorrupted("a damaged row of table \"" + table_->name + "\"");
}

kv::GetOptions RowSource::OptionsOfFetch() const {
  return {.lock = will_lock_,
          .newest = newest_,
          .snapshot = snapshot(),
          .columns = primary_->ColumnsRead(),
          .bytes_max = 2 * kFetchBytesMax};
}

kv::ScanOptions RowSource::OptionsOfScan(size_t spans, bool reverse, int64_t max_rows) const {
  kv::ScanOptions options;
  options.reverse = reverse;
  options.max_rows = max_rows;
  if (spans == 1 && shortens_pages()) {
    options.max_rows = max_rows == 0 ? FetchRows() : std::min(max_rows, FetchRows());
  }
  options.newest = newest_;
  options.snapshot = snapshot();
  if (is_primary()) options.will_lock = will_lock_;
  return options;
}

std::vector<kv::Key> RowSource::KeysToFetch(const std::vector<Page>& pages, size_t first) const {
  const int64_t keys_max = FetchRows();
  std::vector<kv::Key> keys;
  for (size_t i = first; i < pages.size(); ++i) {
    const Rows& page = pages[i].rows;
    for (size_t k = page.rows.size(); k < page.keys.size() && std::ssize(keys) < keys_max; ++k) {
      keys.push_back(page.keys[k]);
    }
  }
  return keys;
}

kv::ExpectedRead RowSource::ReadOfGet(std::vector<kv::Key> keys) const {
  return {.keys = std::move(keys),
          .get = {.snapshot = snapshot(),
                  .columns = reader_->ColumnsRead(),
                  .bytes_max = 2 * kFetchBytesMax}};
}

kv::ExpectedRead RowSource::ReadOfScan(std::vector<kv::Span> spans, bool reverse,
                                       int64_t max_rows) const {
  kv::ScanOptions options = OptionsOfScan(spans.size(), reverse, max_rows);
  return {.spans = std::move(spans), .scan = std::move(options)};
}

void RowSource::ListFetch(const std::vector<Page>& pages,
                          std::vector<kv::ExpectedRead>* reads) const {
  std::vector<kv::Key> keys = KeysToFetch(pages, 0);
  if (!keys.empty()) reads->push_back({.keys = std::move(keys), .get = OptionsOfFetch()});
}

Task<SqlResult<RowSource::Found>> RowSource::Get(std::vector<kv::Key> keys, LockMode lock) {
  const bool skips_locked = lock.wait == kv::WaitPolicy::kSkip;
  keys.resize(std::min(keys.size(), keys_per_get()));
  Found out;
  if (keys.empty()) co_return out;
  if (context_->low_priority) co_await context_->host->Pace();
  const bool is_limited = !skips_locked || keys.size() > kSkipLockedKeysUnlimited;
  const kv::GetOptions options{.lock = lock.strength,
                               .wait = lock.wait,
                               .snapshot = snapshot(),
                               .columns = reader_->ColumnsRead(),
                               .bytes_max = is_limited ? 2 * kFetchBytesMax : 0};
  auto got = co_await context_->TxnFor(*table_)->MultiGet(keys, options);
  if (!got.has_value()) co_return FromKvError(got.error());
  if (skips_locked && is_limited) {
    CO_RETURN_IF_ERROR(co_await CutAtByteLimit(context_->TxnFor(*table_), &keys, options, &*got));
  }
  const int64_t bytes_end = fetched_bytes_ + kFetchBytesMax;
  for (const kv::GetResult& result : *got) {
    if (result.skipped && !skips_locked) break;
    const size_t i = out.keys_read++;
    if (!result.value.has_value()) continue;
    fetched_bytes_ += std::ssize(*result.value);
    out.places.push_back(i);
    if (!reader_->PrimaryKey(keys[i], *result.value, &out.rows.keys.emplace_back()) ||
        (direct() && !reader_->Decode(keys[i], *result.value, &out.rows.rows.emplace_back()))) {
      co_return Damaged();
    }
  }
  if (!direct()) {
    CO_ASSIGN_OR_RETURN(out.rows, co_await FromEntries(std::move(out.rows.keys)));
    const size_t rows = out.rows.rows.size();
    if (rows < out.places.size()) out.keys_read = out.places[rows];
    out.places.resize(rows);
  }
  if (out.keys_read < keys.size()) {
    // A single key is never skipped.
    keys_per_get_ = std::max<size_t>(1, out.keys_read);
  } else if (fetched_bytes_ <= bytes_end) {
    keys_per_get_ = std::min(2 * keys_per_get_, kKeysPerGetMax);
  }
  co_return out;
}

Task<SqlResult<RowSource::Rows>> RowSource::FromEntries(std::vector<kv::Key> primary_keys) {
  Rows out;
  if (primary_keys.empty()) co_return out;
  if (context_->low_priority) co_await context_->host->Pace();
  auto got = co_await context_->TxnFor(*table_)->MultiGet(primary_keys, OptionsOfFetch());
  if (!got.has_value()) co_return FromKvError(got.error());
  out.rows_read = context_->TxnFor(*table_)->last_read();
  if (!newest_ && will_lock_ == kv::LockStrength::kNone &&
      context_->TxnFor(*table_)->buffered_bytes() > 0) {
    CO_RETURN_IF_ERROR(co_await CheckOwnRows(table_.get(), &primary_keys, &*got, context_));
  }
  int64_t bytes = 0;
  for (size_t i = 0; i < primary_keys.size() && !(*got)[i].skipped; ++i) {
    Row row;
    if (!(*got)[i].value.has_value() && HasLostLock(primary_keys[i], *context_)) {
      co_return errors::SerializationFailure("another transaction has changed a deleted row");
    }
    // Entry and row are written together and read at one timestamp.
    if (!(*got)[i].value.has_value() ||
        !primary_->Decode(primary_keys[i], *(*got)[i].value, &row)) {
      co_return Damaged();
    }
    bytes += std::ssize(*(*got)[i].value);
    out.rows.push_back(std::move(row));
  }
  fetched_bytes_ += bytes;
  const int64_t fitting = kFetchBytesMax / ((bytes / std::ssize(primary_keys)) + 1);
  // A few small rows say little about the next thousands.
  const int64_t grown = std::max(fetch_rows_, 16 * std::ssize(primary_keys));
  fetch_rows_ = std::clamp<int64_t>(std::min(fitting, grown), 1, kScanPageRows);
  if (out.rows.size() < primary_keys.size()) {
    fetch_rows_ =
        std::max<int64_t>(1, std::ranges::count(*got, false, &kv::GetResult::skipped) / 2);
    primary_keys.resize(out.rows.size());
  }
  out.keys = std::move(primary_keys);
  co_return out;
}

Task<SqlResult<RowSource::Page>> RowSource::Scan(kv::Span span, bool reverse, int64_t max_rows) {
  std::vector<kv::Span> spans;
  spans.push_back(std::move(span));
  SqlResult<std::vector<Page>> pages = co_await Scan(std::move(spans), reverse, max_rows);
  CO_RETURN_IF_ERROR(pages);
  co_return std::move(pages->front());
}

Task<SqlResult<std::vector<RowSource::Page>>> RowSource::Scan(std::vector<kv::Span> spans,
                                                              bool reverse, int64_t max_rows) {
  if (context_->low_priority) co_await context_->host->Pace();
  const kv::ScanOptions options = OptionsOfScan(spans.size(), reverse, max_rows);
  auto read = co_await context_->TxnFor(*table_)->MultiScan(spans, options);
  if (!read.has_value()) co_return FromKvError(read.error());
  const kv::ReadId last = context_->TxnFor(*table_)->last_read();
  std::vector<Page> pages(spans.size());
  for (size_t i = 0; i < spans.size(); ++i) {
    Page& page = pages[i];
    if ((*read)[i].resume.has_value()) {
      page.rest = spans[i];
      (reverse ? page.rest->end : page.rest->start) = *std::move((*read)[i].resume);
    }
    if (last != 0) page.rows.entries_read = last - (spans.size() - 1 - i);
    page.rows.entries = std::move((*read)[i].rows);
    if (!leaves_encoded_) CO_RETURN_IF_ERROR(Decode(page.rows.entries, &page.rows));
  }
  if (!direct()) {
    SqlStatus fetched = co_await Fetch(&pages, &spans, reverse, kFetchBytesMax);
    CO_RETURN_IF_ERROR(fetched);
  }
  co_return pages;
}

Task<SqlStatus> RowSource::Skip(std::vector<kv::Span>* spans, bool reverse) {
  int64_t left = std::exchange(to_skip_, 0);
  auto span = spans->begin();
  while (left > 0 && span != spans->end()) {
    CO_RETURN_IF_ERROR(CheckCancel(*context_));
    if (context_->low_priority) co_await context_->host->Pace();
    const kv::ScanOptions options{
        .reverse = reverse, .max_rows = std::min(left, kScanPageRows), .snapshot = snapshot()};
    auto page = co_await context_->TxnFor(*table_)->Scan(*span, options);
    if (!page.has_value()) co_return FromKvError(page.error());
    if (std::ssize(page->rows.rows) > left) {
      const kv::Key first_wanted(page->rows.key(static_cast<size_t>(left)));
      page->resume = reverse ? first_wanted + '\0' : first_wanted;
    }
    left -= std::ssize(page->rows.rows);
    if (page->resume.has_value()) (reverse ? span->end : span->start) = *page->resume;
    if (!page->resume.has_value() || span->start >= span->end) ++span;
  }
  spans->erase(spans->begin(), span);
  co_return SqlStatus();
}

SqlResult<RowSource::Rows> RowSource::Adopt(kv::ScanReply entries, kv::ReadId read) const {
  Rows rows;
  rows.entries = std::move(entries);
  rows.entries_read = read;
  if (!leaves_encoded_) RETURN_IF_ERROR(Decode(rows.entries, &rows));
  return rows;
}

SqlStatus RowSource::Decode(const kv::ScanReply& entries, Rows* rows) const {
  const size_t count = entries.rows.size();
  rows->keys.reserve(count);
  if (direct()) rows->rows.reserve(count);
  for (size_t i = 0; i < count; ++i) {
    if (!reader_->PrimaryKey(entries.key(i), entries.value(i), &rows->keys.emplace_back())) {
      return Damaged();
    }
    if (!direct()) continue;
    if (!reader_->Decode(entries.key(i), entries.value(i), &rows->rows.emplace_back())) {
      return Damaged();
    }
  }
  return {};
}

SqlStatus RowSource::DecodeSome(const kv::ScanReply& entries, size_t begin, size_t rows,
                                Batch* out) const {
  if (!reader_->Decode(entries, begin, rows, out)) return Damaged();
  // What nobody looks at is NULL.
  for (size_t c = 0; c < out->columns(); ++c) out->mutable_column(c).Resize(rows);
  out->SetRows(rows);
  return {};
}

Task<SqlStatus> RowSource::Fetch(std::vector<Page>* pages, const std::vector<kv::Span>* spans,
                                 bool reverse, int64_t bytes_max) {
  const int64_t bytes_end = fetched_bytes_ + bytes_max;
  // The first page that lacks rows.
  for (size_t next = 0; next < pages->size() && fetched_bytes_ < bytes_end;) {
    std::vector<kv::Key> keys = KeysToFetch(*pages, next);
    if (keys.empty()) break;
    CO_ASSIGN_OR_RETURN(Rows fetched, co_await FromEntries(std::move(keys)));
    // How much of a read was used is told once, for the whole of it.
    Rows& first = pages->front().rows;
    if (pages->size() == 1 && fetched.rows.size() == first.keys.size()) {
      first.rows = std::move(fetched.rows);
      first.rows_read = fetched.rows_read;
      co_return SqlStatus();
    }
    for (Row& row : fetched.rows) {
      while ((*pages)[next].rows.rows.size() == (*pages)[next].rows.keys.size()) ++next;
      (*pages)[next].rows.rows.push_back(std::move(row));
    }
  }
  for (size_t i = 0; i < pages->size(); ++i) {
    Page& page = (*pages)[i];
    const size_t rows = page.rows.rows.size();
    if (rows < page.rows.keys.size()) CutPage(rows, (*spans)[i], reverse, &page);
  }
  co_return SqlStatus();
}

void RowSource::Use(const Rows& page, size_t used, bool to_end,
                    const std::vector<kv::Key>& skipped) {
  if (page.entries_read == 0) return;
  const size_t rows = page.entries.rows.size();
  const std::set<kv::Key> left_out(skipped.begin(), skipped.end());
  kv::UsedPart entries;
  kv::UsedPart fetched;
  entries.to_end = to_end;
  if (used > 0) entries.last = kv::Key(page.entries.key(used - 1));
  for (size_t i = 0; i < rows; ++i) {
    if (i < used && left_out.empty()) continue;
    kv::Key primary;
    if (!reader_->PrimaryKey(page.entries.key(i), page.entries.value(i), &primary)) return;
    const bool unused = i >= used || left_out.contains(primary);
    if (!unused) continue;
    if (i < used) entries.unused.emplace_back(page.entries.key(i));
    if (page.rows_read != 0) fetched.unused.push_back(std::move(primary));
  }
  context_->TxnFor(*table_)->Use(page.entries_read, std::move(entries));
  if (page.rows_read != 0) context_->TxnFor(*table_)->Use(page.rows_read, std::move(fetched));
}

Task<kv::KvResult<std::vector<kv::GetResult>>> RowSource::LockKeys(std::vector<kv::Key> keys,
                                                                   LockMode lock,
                                                                   uint32_t locks_max) {
  kv::GetOptions options{
      .lock = lock.strength, .wait = lock.wait, .newest = newest_, .locks_max = locks_max};
  const bool has_read_all = direct() ? is_primary() && reader_->ColumnsRead() == kv::kAllColumns
                                     : primary_->ColumnsRead() == kv::kAllColumns;
  if (has_read_all && !newest_) options.columns = kv::kLockOnly;
  return LockStoredRows(table_.get(), std::move(keys), options, context_);
}

Task<SqlStatus> RowSource::Lock(Rows* rows, LockMode lock, std::vector<kv::Key>* skipped) {
  if (rows->keys.empty()) co_return SqlStatus();
  auto got = co_await LockKeys(rows->keys, lock, 0);
  if (!got.has_value()) co_return FromKvError(got.error());
  size_t kept = 0;
  for (size_t i = 0; i < rows->keys.size(); ++i) {
    if ((*got)[i].skipped) {
      if (skipped != nullptr) skipped->push_back(std::move(rows->keys[i]));
      continue;
    }
    if (kept != i) {
      rows->rows[kept] = std::move(rows->rows[i]);
      rows->keys[kept] = std::move(rows->keys[i]);
    }
    ++kept;
  }
  rows->rows.resize(kept);
  rows->keys.resize(kept);
  co_return SqlStatus();
}

}  // namespace steno::sql
