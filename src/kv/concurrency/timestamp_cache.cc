#include "kv/concurrency/timestamp_cache.h"

#include <algorithm>
#include <utility>

#include "base/check.h"
#include "base/checksum.h"
#include "base/encoding.h"

namespace steno::concurrency {
namespace {

// The cache counts entries, so each must be small. A wider span is safe: it only says that more was
// read.
constexpr size_t kBoundaryBytesMax = 512;

// The highest timestamp that `txn` must write above because of a mark.
template <typename Mark>
Timestamp SeenBy(const Mark& mark, const TxnId& txn) {
  if (mark.ts.empty() || !txn.valid() || mark.txn != txn) return mark.ts;
  return mark.ts.Prev();
}

}  // namespace

TimestampCache::TimestampCache(int64_t entries_max) : page_entries_max_(entries_max / 2) {
  CHECK(page_entries_max_ >= 1);
}

void TimestampCache::Raise(Mark* mark, Timestamp ts, const TxnId& txn) {
  if (ts > mark->ts) {
    *mark = Mark{ts, txn};
  } else if (ts == mark->ts && txn != mark->txn) {
    mark->txn = TxnId();
  }
}

void TimestampCache::AddRead(SpanView span, Timestamp ts, const TxnId& txn) {
  if (ts <= low_water_ || (!span.point() && span.end <= span.start)) return;
  RotateIfFull();
  Page& page = pages_[0];
  page.max_ts = std::max(page.max_ts, ts);
  if (span.point()) {
    Raise(&page.points[Checksum(span.start)], ts, txn);
    return;
  }
  span.start = span.start.substr(0, kBoundaryBytesMax);
  if (span.end.size() <= kBoundaryBytesMax) return AddRange(&page, span, ts, txn);
  const Key end = PrefixEnd(span.end.substr(0, kBoundaryBytesMax));
  // No short key lies above it.
  if (end.empty()) return SetLowWater(ts);
  span.end = end;
  AddRange(&page, span, ts, txn);
}

void TimestampCache::AddRead(KeyView key, kv::ColumnMask columns, Timestamp ts, const TxnId& txn) {
  if (columns == kv::kAllColumns) return AddRead(SpanView::Point(key), ts, txn);
  if (ts <= low_water_) return;
  RotateIfFull();
  Page& page = pages_[0];
  page.max_ts = std::max(page.max_ts, ts);
  const uint64_t fingerprint = Checksum(key);
  auto& marks = page.rows[fingerprint];
  const auto same = std::ranges::find(marks, columns, &ColumnMark::columns);
  if (same != marks.end()) return Raise(&same->mark, ts, txn);
  const ColumnMark added{columns, {ts, txn}};
  if (marks.size() < kMasksPerKeyMax) return marks.push_back(added);
  const auto oldest =
      std::ranges::min_element(marks, {}, [](const ColumnMark& one) { return one.mark.ts; });
  Raise(&page.points[fingerprint], oldest->mark.ts, oldest->mark.txn);
  *oldest = added;
}

void TimestampCache::AddRange(Page* page, SpanView span, Timestamp ts, const TxnId& txn) {
  auto& ranges = page->ranges;
  // The mark that holds just before a boundary, which a new boundary there inherits.
  const auto boundary = [&ranges](KeyView key) {
    auto it = ranges.lower_bound(Key(key));
    if (it != ranges.end() && it->first == key) return it;
    const Mark before = it == ranges.begin() ? Mark() : std::prev(it)->second;
    return ranges.emplace_hint(it, Key(key), before);
  };
  boundary(span.end);
  auto it = boundary(span.start);
  Mark previous = it == ranges.begin() ? Mark() : std::prev(it)->second;
  // Up to and with the boundary at the end: it may have become needless, too.
  for (bool at_end = false; !at_end;) {
    at_end = it->first == span.end;
    if (!at_end) Raise(&it->second, ts, txn);
    if (it->second == previous) {
      it = ranges.erase(it);
    } else {
      previous = it->second;
      ++it;
    }
  }
}

Timestamp TimestampCache::MaxInRanges(const Page& page, SpanView span, const TxnId& txn) {
  if (page.ranges.empty()) return Timestamp();
  Timestamp max;
  auto it = page.ranges.upper_bound(Key(span.start));
  if (it != page.ranges.begin()) max = SeenBy(std::prev(it)->second, txn);
  if (span.point()) return max;
  for (; it != page.ranges.end() && it->first < span.end; ++it) {
    max = std::max(max, SeenBy(it->second, txn));
  }
  return max;
}

Timestamp TimestampCache::GetMaxRead(SpanView span, const TxnId& txn) const {
  if (span.point()) return GetMaxRead(span.start, kv::kAllColumns, txn);
  Timestamp max = low_water_;
  for (const Page& page : pages_) {
    if (page.max_ts <= max) continue;
    // Fingerprints do not say which keys they stand for.
    const bool has_points = !page.points.empty() || !page.rows.empty();
    max = has_points ? page.max_ts : std::max(max, MaxInRanges(page, span, txn));
  }
  return max;
}

Timestamp TimestampCache::GetMaxRead(KeyView key, kv::ColumnMask changed, const TxnId& txn) const {
  Timestamp max = low_water_;
  const uint64_t fingerprint = Checksum(key);
  for (const Page& page : pages_) {
    if (page.max_ts <= max) continue;
    if (const auto it = page.points.find(fingerprint); it != page.points.end()) {
      max = std::max(max, SeenBy(it->second, txn));
    }
    if (const auto it = page.rows.find(fingerprint); it != page.rows.end()) {
      for (const ColumnMark& one : it->second) {
        if ((one.columns & changed) != 0) max = std::max(max, SeenBy(one.mark, txn));
      }
    }
    max = std::max(max, MaxInRanges(page, SpanView::Point(key), txn));
  }
  return max;
}

void TimestampCache::RotateIfFull() {
  if (pages_[0].entries() < page_entries_max_) return;
  low_water_ = std::max(low_water_, pages_[1].max_ts);
  pages_[1] = std::move(pages_[0]);
  pages_[0] = Page();
}

void TimestampCache::SetLowWater(Timestamp ts) {
  low_water_ = std::max(low_water_, ts);
  for (Page& page : pages_) {
    if (page.max_ts <= low_water_) page = Page();
  }
}

Timestamp TimestampCache::highest() const {
  return std::max({low_water_, pages_[0].max_ts, pages_[1].max_ts});
}

int64_t TimestampCache::entries() const {
  return pages_[0].entries() + pages_[1].entries();
}

}  // namespace steno::concurrency
