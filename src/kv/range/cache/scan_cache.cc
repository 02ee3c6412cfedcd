#include "kv/range/cache/scan_cache.h"

#include <algorithm>
#include <iterator>
#include <utility>
#include <variant>

#include "base/status_macros.h"
#include "kv/api/limits.h"
#include "kv/mvcc/version_value.h"
#include "kv/storage/mvcc_key.h"

namespace steno::range {
namespace {

using Row = kv::ScanReply::Row;

// What the tables take for a page, beside its rows.
constexpr size_t kPageBytes = 400;
// Rows that are longer make pages of fewer.
constexpr size_t kArenaBytes = 64 << 10;
// An arena may have holes of that size, and as many bytes again as it needs.
constexpr size_t kHoleBytes = 1 << 10;

// Copies rows; those that lie one behind the other in one go.
void Append(const kv::ScanReply& from, size_t begin, size_t end, kv::ScanReply* to) {
  while (begin < end) {
    const uint32_t start = from.rows[begin].key_offset;
    const uint32_t shift = static_cast<uint32_t>(to->arena.size()) - start;
    uint32_t upto = start;
    const size_t first = begin;
    for (; begin < end; ++begin) {
      Row row = from.rows[begin];
      if (row.key_offset != upto || row.value_offset != upto + row.key_size) break;
      upto = row.value_offset + row.value_size;
      row.key_offset += shift;
      row.value_offset += shift;
      to->rows.push_back(row);
    }
    to->arena.append(from.arena, start, upto - start);
    if (begin > first) continue;
    to->Append(from.key(begin), from.value(begin), from.rows[begin].version);
    ++begin;
  }
}

}  // namespace

class ScanCache::Limits {
 public:
  explicit Limits(const mvcc::ScanOptions& options)
      : rows_(static_cast<size_t>(options.max_rows > 0 ? options.max_rows : kScanPageRows)),
        bytes_(static_cast<size_t>(options.max_bytes > 0 ? options.max_bytes : kScanPageBytes)) {}
  bool Allow(size_t rows, size_t bytes) const { return rows < rows_ && bytes < bytes_; }
  mvcc::ScanOptions Left(mvcc::ScanOptions options, const kv::ScanReply& reply) const {
    options.max_rows = static_cast<int64_t>(rows_ - reply.rows.size());
    options.max_bytes = static_cast<int64_t>(bytes_ - reply.arena.size());
    return options;
  }

 private:
  const size_t rows_;
  const size_t bytes_;
};

size_t ScanCache::Page::FirstFrom(kv::KeyView key) const {
  const auto row = std::ranges::partition_point(content.rows, [&](const Row& r) {
    return kv::KeyView(content.arena).substr(r.key_offset, r.key_size) < key;
  });
  return static_cast<size_t>(row - content.rows.begin());
}

void ScanCache::Page::Append(kv::KeyView key, std::string_view value, kv::Timestamp version) {
  content.Append(key, value, version);
  live_bytes += key.size() + value.size();
}

void ScanCache::Page::Set(size_t row, std::string_view value, kv::Timestamp version) {
  Row& at = content.rows[row];
  live_bytes += value.size() - at.value_size;
  at.version = version;
  if (value.size() <= at.value_size) {
    std::ranges::copy(value, content.arena.begin() + at.value_offset);
  } else {
    at.value_offset = static_cast<uint32_t>(content.arena.size());
    content.arena.append(value);
  }
  at.value_size = static_cast<uint32_t>(value.size());
}

void ScanCache::Page::Insert(size_t row, kv::KeyView key, std::string_view value,
                             kv::Timestamp version) {
  Append(key, value, version);
  std::rotate(content.rows.begin() + static_cast<std::ptrdiff_t>(row),
              std::prev(content.rows.end()), content.rows.end());
}

bool ScanCache::Page::Apply(const storage::WriteBatch::Op& op) {
  const kv::KeyView key = storage::MvccUserKey(op.key);
  const kv::Timestamp ts = storage::MvccTimestamp(op.key);
  const size_t row = FirstFrom(key);
  const bool found = row < content.rows.size() && content.key(row) == key;
  // Versions below the newest are collected, and written in bulk.
  if (found && ts < content.rows[row].version) return true;
  if (op.kind == storage::WriteBatch::OpKind::kDelete) return false;
  if (mvcc::IsTombstone(op.value)) {
    deleted = std::max(deleted, ts);
    if (!found) return true;
    live_bytes -= content.rows[row].key_size + content.rows[row].value_size;
    content.rows.erase(content.rows.begin() + static_cast<std::ptrdiff_t>(row));
    return true;
  }
  const std::string_view value = op.value.substr(1);
  if (found) {
    Set(row, value, ts);
  } else if (ts <= deleted) {
    return false;  // the key may have been deleted later
  } else {
    Insert(row, key, value, ts);
  }
  if (content.arena.size() > 2 * live_bytes + kHoleBytes) FillHoles();
  return true;
}

void ScanCache::Page::FillHoles() {
  const kv::ScanReply old = std::exchange(content, {});
  live_bytes = 0;
  for (size_t i = 0; i < old.rows.size(); ++i) {
    Append(old.key(i), old.value(i), old.rows[i].version);
  }
}

ScanCache::ScanCache(VersionMemory* memory)
    : own_memory_(memory == nullptr ? std::make_unique<VersionMemory>(NewestVersions::kBytesMax)
                                    : nullptr),
      memory_(memory == nullptr ? own_memory_.get() : memory) {
  memory_->Add(this);
}

ScanCache::~ScanCache() {
  Clear();
  memory_->Remove(this);
}

ScanCache::Page* ScanCache::Find(const kv::Span& rest, bool reverse) {
  auto it = reverse ? by_start_.lower_bound(rest.end) : by_start_.upper_bound(rest.start);
  if (it == by_start_.begin()) return nullptr;
  Page& page = *std::prev(it)->second;
  const bool has = reverse ? rest.end <= page.end : rest.start < page.end;
  if (!has) return nullptr;
  page.used = true;
  return &page;
}

kv::Span ScanCache::Unknown(const kv::Span& rest, bool reverse) const {
  kv::Span unknown = rest;
  auto it = reverse ? by_start_.lower_bound(rest.end) : by_start_.upper_bound(rest.start);
  if (!reverse) {
    if (it != by_start_.end() && it->first < rest.end) unknown.end = it->first;
  } else if (it != by_start_.begin()) {
    unknown.start = std::max(unknown.start, std::prev(it)->second->end);
  }
  return unknown;
}

ScanCache::Taken ScanCache::Take(const Page& page, const mvcc::ScanOptions& options, kv::Span* rest,
                                 kv::ScanReply* reply) {
  if (page.deleted > options.ts) return Taken::kUpToNewer;
  const Limits limits(options);
  const kv::ScanReply& known = page.content;
  const size_t begin = rest->start <= page.start ? 0 : page.FirstFrom(rest->start);
  const size_t end = rest->end >= page.end ? known.rows.size() : page.FirstFrom(rest->end);
  size_t bytes = reply->arena.size();
  size_t taken = 0;
  Taken result = Taken::kAll;
  for (; begin + taken < end; ++taken) {
    const Row& row = known.rows[options.reverse ? end - 1 - taken : begin + taken];
    if (row.version > options.ts) result = Taken::kUpToNewer;
    if (!limits.Allow(reply->rows.size() + taken, bytes)) result = Taken::kUpToLimit;
    if (result != Taken::kAll) break;
    bytes += row.key_size + row.value_size;
  }
  if (reply->rows.empty()) {
    reply->rows.reserve(taken);
    reply->arena.reserve(bytes);
  }
  if (!options.reverse) {
    Append(known, begin, begin + taken, reply);
    rest->start =
        result == Taken::kAll ? std::min(page.end, rest->end) : kv::Key(known.key(begin + taken));
    return result;
  }
  for (size_t i = end; i > end - taken; --i) {
    reply->Append(known.key(i - 1), known.value(i - 1), known.rows[i - 1].version);
  }
  if (result == Taken::kAll) {
    rest->end = std::max(page.start, rest->start);
  } else if (taken > 0) {
    rest->end = known.key(end - taken);
  }
  return result;
}

void ScanCache::MakeRoomFor(const kv::Span& rest, const Limits& limits,
                            kv::ScanReply* reply) const {
  size_t rows = reply->rows.size();
  size_t bytes = reply->arena.size();
  for (auto it = by_start_.lower_bound(rest.start);
       it != by_start_.end() && it->first < rest.end && limits.Allow(rows, bytes); ++it) {
    rows += it->second->content.rows.size();
    bytes += it->second->live_bytes;
  }
  reply->rows.reserve(rows);
  reply->arena.reserve(bytes);
}

absl::StatusOr<mvcc::ScanResult> ScanCache::Scan(const storage::Reader& reader,
                                                 const kv::Span& span,
                                                 const mvcc::ScanOptions& options) {
  const Limits limits(options);
  kv::ScanReply reply;
  kv::Span rest{span.start, span.point() ? span.start + '\0' : span.end};
  const auto resume = [&] { return options.reverse ? rest.end : rest.start; };
  bool is_first = true;
  while (rest.start < rest.end) {
    Page* const page = Find(rest, options.reverse);
    const Taken taken = page == nullptr ? Taken::kUpToNewer : Take(*page, options, &rest, &reply);
    if (taken == Taken::kAll) {
      // Most reads end in the first page. Room for all others at once: they would copy it each.
      if (std::exchange(is_first, false)) MakeRoomFor(rest, limits, &reply);
      continue;
    }
    if (taken == Taken::kUpToLimit || !limits.Allow(reply.rows.size(), reply.arena.size())) {
      reply.resume = resume();
      break;
    }
    kv::Span part = page == nullptr ? Unknown(rest, options.reverse)
                                    : kv::Span{std::max(rest.start, page->start),
                                               std::min(rest.end, page->end)};
    mvcc::ScanSeen seen;
    mvcc::ScanOptions left = limits.Left(options, reply);
    left.seen = &seen;
    ASSIGN_OR_RETURN(mvcc::ScanResult read, mvcc::Scan(reader, part, left));
    auto* rows = std::get_if<kv::ScanReply>(&read);
    if (rows == nullptr) return read;
    const std::optional<kv::Key> stopped = std::exchange(rows->resume, std::nullopt);
    if (stopped.has_value()) (options.reverse ? part.start : part.end) = *stopped;
    if (page == nullptr && !seen.newer) Keep(part, *rows, options.reverse, seen.deleted);
    (options.reverse ? rest.end : rest.start) = options.reverse ? part.start : part.end;
    if (reply.rows.empty()) {
      reply = std::move(*rows);
    } else {
      Append(*rows, 0, rows->rows.size(), &reply);
    }
    const bool late = rest.start < rest.end && std::ssize(reply.rows) >= mvcc::Deadline::kRows &&
                      options.deadline.Passed();
    if (!stopped.has_value() && !late) continue;
    reply.resume = resume();
    break;
  }
  return reply;
}

void ScanCache::Keep(const kv::Span& span, const kv::ScanReply& rows, bool reverse,
                     kv::Timestamp deleted) {
  const size_t count = rows.rows.size();
  const auto at = [&](size_t i) { return reverse ? count - 1 - i : i; };
  Page page;
  page.start = span.start;
  // What comes right behind a small page belongs to it.
  const auto next = by_start_.lower_bound(span.start);
  if (next != by_start_.begin()) {
    const Pages::iterator before = std::prev(next)->second;
    if (before->end == span.start && before->content.rows.size() + count <= kPageRows) {
      deleted = std::max(deleted, before->deleted);
      page.start = before->start;
      page.content = std::move(before->content);
      page.live_bytes = before->live_bytes;
      Erase(before);
    }
  }
  for (size_t i = 0; i < count;) {
    const kv::KeyView key = rows.key(at(i));
    if (page.content.rows.size() == kPageRows || page.content.arena.size() > kArenaBytes) {
      page.end = key;
      page.deleted = deleted;
      Add(std::exchange(page, {}));
      memory_->MakeRoom();
      page.start = key;
    }
    const size_t most = std::min(count, i + kPageRows - page.content.rows.size());
    size_t end = i;
    size_t bytes = page.content.arena.size();
    for (; end < most && bytes <= kArenaBytes; ++end) {
      const Row& row = rows.rows[at(end)];
      bytes += row.key_size + row.value_size;
    }
    page.live_bytes += bytes - page.content.arena.size();
    page.content.rows.reserve(page.content.rows.size() + end - i);
    page.content.arena.reserve(bytes);
    if (!reverse) Append(rows, i, end, &page.content);
    for (; reverse && i < end; ++i) {
      page.content.Append(rows.key(at(i)), rows.value(at(i)), rows.rows[at(i)].version);
    }
    i = end;
  }
  page.end = span.end;
  page.deleted = deleted;
  Add(std::move(page));
  memory_->MakeRoom();
}

void ScanCache::Add(Page page) {
  page.content.arena.shrink_to_fit();
  page.used = true;
  pages_.push_back(std::move(page));
  const Pages::iterator it = std::prev(pages_.end());
  by_start_.emplace(it->start, it);
  Charge(&*it);
}

void ScanCache::Charge(Page* page) {
  const size_t bytes = kPageBytes + page->start.size() + page->end.size() +
                       page->content.arena.capacity() + page->content.rows.capacity() * sizeof(Row);
  Release(page);
  page->charged = bytes;
  bytes_ += bytes;
  memory_->Charge(bytes);
}

void ScanCache::Release(Page* page) {
  bytes_ -= page->charged;
  memory_->Release(std::exchange(page->charged, 0));
}

void ScanCache::Erase(Pages::iterator page) {
  Release(&*page);
  by_start_.erase(page->start);
  pages_.erase(page);
}

void ScanCache::Halve(Page* page) {
  const size_t rows = page->content.rows.size();
  Page right;
  const size_t middle = rows / 2;
  right.start = page->content.key(middle);
  right.end = std::exchange(page->end, right.start);
  right.deleted = page->deleted;
  right.used = page->used;
  for (size_t i = middle; i < rows; ++i) {
    right.Append(page->content.key(i), page->content.value(i), page->content.rows[i].version);
  }
  page->content.rows.resize(middle);
  page->FillHoles();
  Add(std::move(right));
}

void ScanCache::OnApplied(const storage::WriteBatch& command) {
  if (pages_.empty()) return;
  command.ForEach([&](const storage::WriteBatch::Op& op) {
    if (op.cf != storage::Cf::kData || pages_.empty()) return;
    const kv::KeyView key = storage::MvccUserKey(op.key);
    if (op.kind == storage::WriteBatch::OpKind::kDeleteRange) {
      return Forget({kv::Key(key), kv::Key(storage::MvccUserKey(op.value))});
    }
    const auto next = by_start_.upper_bound(key);
    if (next == by_start_.begin()) return;
    const Pages::iterator page = std::prev(next)->second;
    if (key >= page->end) return;
    if (!page->Apply(op)) return Erase(page);
    if (page->content.rows.size() > 2 * kPageRows) Halve(&*page);
    Charge(&*page);
  });
  memory_->MakeRoom();
}

void ScanCache::Forget(const kv::Span& span) {
  const kv::Key end = span.point() ? span.start + '\0' : span.end;
  auto it = by_start_.upper_bound(span.start);
  if (it != by_start_.begin() && std::prev(it)->second->end > span.start) --it;
  while (it != by_start_.end() && it->first < end) {
    const Pages::iterator page = it->second;
    Release(&*page);
    it = by_start_.erase(it);
    pages_.erase(page);
  }
}

void ScanCache::Clear() {
  memory_->Release(bytes_);
  bytes_ = 0;
  by_start_.clear();
  pages_.clear();
}

// Whoever scans more than there is room for, again and again, is served best by what came first: as
// long as old pages are used a new one goes instead, which counts as used until it is old.
void ScanCache::DropOne() {
  constexpr int kSparedMax = 16;
  for (int spared = 0;; ++spared) {
    const Pages::iterator oldest = pages_.begin();
    const bool last = pages_.size() == 1 || spared == kSparedMax;
    if (!std::exchange(oldest->used, false) || last) return Erase(oldest);
    const Pages::iterator newest = std::prev(pages_.end());
    pages_.splice(pages_.end(), pages_, oldest);
    if (newest->used) return Erase(newest);
  }
}

kv::Span SpanOfVersions(const storage::WriteBatch& command) {
  kv::Span span;
  command.ForEach([&](const storage::WriteBatch::Op& op) {
    if (op.cf != storage::Cf::kData) return;
    const kv::KeyView key = storage::MvccUserKey(op.key);
    const bool is_range = op.kind == storage::WriteBatch::OpKind::kDeleteRange;
    if (span.end.empty() || key < span.start) span.start = key;
    const kv::KeyView last = is_range ? storage::MvccUserKey(op.value) : key;
    if (span.end.empty() || last >= span.end) span.end.assign(last).push_back('\0');
  });
  return span;
}

}  // namespace steno::range
