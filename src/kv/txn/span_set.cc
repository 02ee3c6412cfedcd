#include "kv/txn/span_set.h"

#include <algorithm>
#include <iterator>
#include <optional>
#include <utility>

#include "kv/api/keys.h"

namespace steno::txn {
namespace {

using kv::Key;
using kv::KeyView;
using kv::Span;

size_t CommonPrefix(KeyView a, KeyView b) {
  const auto end = std::mismatch(a.begin(), a.end(), b.begin(), b.end());
  return static_cast<size_t>(end.first - a.begin());
}

// The key's index, or its kind of system or catalog record. Empty outside of these.
KeyView RegionOf(KeyView key) {
  // Each setting is a kind of its own. Some are written every few seconds, so a long transaction
  // whose reads grew over them could never commit.
  static const Key& setting = *new Key(kv::keys::Setting(""));
  if (key.starts_with(kv::keys::IndexPrefixOf(setting))) return key;
  const bool is_known = key.starts_with(kv::keys::kTablePrefix) ||
                        key.starts_with(kv::keys::kCatalogPrefix) ||
                        key.starts_with(kv::keys::kSystemPrefix);
  return is_known ? kv::keys::IndexPrefixOf(key) : KeyView();
}

// Whether [start, end) is `start` alone.
bool IsPoint(KeyView start, KeyView end) {
  return end.size() == start.size() + 1 && end.back() == '\0' && end.starts_with(start);
}

}  // namespace

bool SpanSet::Covers(const Span& span) const {
  const auto it = spans_.upper_bound(span.start);
  if (it == spans_.begin()) return false;
  return span.point() ? span.start < std::prev(it)->second : span.end <= std::prev(it)->second;
}

void SpanSet::Add(const Span& span) {
  if (!span.point() && span.end <= span.start) return;
  const size_t long_bytes = LongBytesOf(span);
  if (long_bytes > 0 && Covers(span)) return;
  const bool is_exact = long_keys_.TryTake(long_bytes);
  auto [start, end] = is_exact ? span : WithShortBounds(span);
  if (end.empty()) end = start + '\0';
  auto it = spans_.upper_bound(start);
  if (it != spans_.begin() && std::prev(it)->second >= start) {
    --it;
    if (it->second >= end) return;
    start = it->first;
  }
  while (it != spans_.end() && it->first <= end) {
    end = std::max(end, it->second);
    it = spans_.erase(it);
  }
  spans_.emplace(std::move(start), std::move(end));
  if (size() > condense_above_) Condense();
}

bool SpanSet::Contains(KeyView key) const {
  const auto it = spans_.upper_bound(Key(key));
  return it != spans_.begin() && key < std::prev(it)->second;
}

void SpanSet::Condense() {
  // For each gap, the common prefix of the spans beside it; none if it has to stay.
  std::vector<std::optional<size_t>> gaps;
  std::vector<size_t> sorted;
  for (auto it = std::next(spans_.begin()); it != spans_.end(); ++it) {
    const Key& before = std::prev(it)->first;
    gaps.emplace_back();
    if (RegionOf(before) != RegionOf(it->first)) continue;
    gaps.back() = sorted.emplace_back(CommonPrefix(before, it->first));
  }
  std::ranges::sort(sorted);
  const size_t median = sorted.empty() ? 0 : sorted[sorted.size() / 2];
  absl::btree_map<Key, Key> merged;
  auto last = merged.end();
  size_t gap = 0;
  for (auto& [start, end] : spans_) {
    if (last != merged.end() && gaps[gap++] >= median) {
      last->second = std::move(end);
    } else {
      last = merged.emplace_hint(merged.end(), start, std::move(end));
    }
  }
  spans_ = std::move(merged);
  // Spans that cannot be merged must not make every Add try again.
  const auto kept_gaps = std::ssize(gaps) - std::ssize(sorted);
  condense_above_ = std::max(spans_max_, 2 * kept_gaps);
}

std::vector<Span> SpanSet::ToSpans() const {
  std::vector<Span> spans;
  spans.reserve(spans_.size());
  for (const auto& [start, end] : spans_) {
    spans.push_back(IsPoint(start, end) ? Span::Point(start) : Span{start, end});
  }
  return spans;
}

}  // namespace steno::txn
