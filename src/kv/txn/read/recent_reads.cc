#include "kv/txn/read/recent_reads.h"

#include <algorithm>
#include <set>
#include <utility>

namespace steno::txn {

using kv::Key;
using kv::Span;

Span RecentReads::Bounded(Span span) {
  if (long_keys_.TryTake(LongBytesOf(span))) return span;
  if (span.point() || span.start < span.end) return WithShortBounds(span);
  return {ShortKeyAtOrBelow(span.end), ShortKeyAtOrBelow(span.end)};
}

void RecentReads::AddScan(Span span, bool reverse) {
  long_keys_ = {};
  span = Bounded(std::move(span));
  Add({.id = 0, .is_scan = true, .span = std::move(span), .reverse = reverse, .keys = {}});
}

void RecentReads::AddNextSpan(Span span, bool reverse) {
  span = Bounded(std::move(span));
  open_.push_back(
      {.id = ++last_, .is_scan = true, .span = std::move(span), .reverse = reverse, .keys = {}});
}

void RecentReads::AddKeys(kv::ColumnMask columns) {
  long_keys_ = {};
  Read read;
  read.columns = columns;
  Add(std::move(read));
}

void RecentReads::AddKey(Key key) {
  Read& read = open_.back();
  if (long_keys_.TryTake(LongBytesOf(key))) return read.keys.push_back(std::move(key));
  settled_columns_.Add(std::move(key), read.columns, &settled_);
}

void RecentReads::Add(Read read) {
  while (open_.size() >= kOpenMax) {
    AddWhole(open_.front(), &settled_, &settled_columns_);
    open_.pop_front();
  }
  read.id = ++last_;
  open_.push_back(std::move(read));
}

bool RecentReads::empty() const {
  return std::ranges::all_of(open_, [](const Read& r) { return !r.is_scan && r.keys.empty(); });
}

void RecentReads::AddWhole(const Read& read, SpanSet* spans, ColumnReads* columns) {
  for (const Key& key : read.keys) columns->Add(key, read.columns, spans);
  if (read.is_scan) spans->Add(read.span);
}

void RecentReads::Use(kv::ReadId id, const kv::UsedPart& part) {
  const auto it = std::ranges::find(open_, id, &Read::id);
  if (it == open_.end()) return;
  const Read read = std::move(*it);
  open_.erase(it);
  const std::set<Key> unused(part.unused.begin(), part.unused.end());
  if (!read.is_scan) {
    for (const Key& key : read.keys) {
      if (!unused.contains(key)) settled_columns_.Add(key, read.columns, &settled_);
    }
    return;
  }
  Span span = read.span;
  if (!part.to_end) {
    if (!part.last.has_value()) return;
    if (read.reverse) {
      span.start = std::max(span.start, *part.last);
    } else {
      span.end = std::min(span.end, *part.last + '\0');
    }
  }
  // What lies between the unused keys.
  for (const Key& key : unused) {
    if (!span.Contains(key)) continue;
    if (span.start < key) settled_.Add({span.start, key});
    span.start = key + '\0';
  }
  if (span.start < span.end) settled_.Add(span);
}

void RecentReads::AddTo(SpanSet* spans, ColumnReads* columns) const {
  for (const Read& read : open_) AddWhole(read, spans, columns);
}

}  // namespace steno::txn
