#include "kv/txn/range_cache.h"

#include <algorithm>
#include <utility>

#include "kv/api/request_info.h"

namespace steno::txn {

std::optional<kv::RangeId> RangeCache::WholeRange(const kv::BatchRequest& batch) {
  absl::MutexLock lock(&mu_);
  return txn::WholeRange(batch, map_);
}

std::vector<BatchPart> RangeCache::SplitBatch(const kv::BatchRequest& batch) {
  // Copying what is written may take long, and everybody else needs the map.
  const RangeMap around = [&] {
    absl::MutexLock lock(&mu_);
    return map_.Around([&batch](RangeMap::Visit visit) { kv::VisitSpans(batch, visit); });
  }();
  return txn::SplitBatch(batch, around);
}

bool RangeCache::has_one() {
  absl::MutexLock lock(&mu_);
  return map_.has_one();
}

bool RangeCache::InOneRange(const std::vector<kv::Write>& writes) {
  absl::MutexLock lock(&mu_);
  if (map_.has_one() || writes.empty()) return true;
  const RangeMap::Piece piece = map_.Find(writes[0].key);
  return std::ranges::all_of(writes,
                             [&](const kv::Write& write) { return piece.Holds(write.key, {}); });
}

std::vector<kv::Span> RangeCache::Cut(kv::Span span, size_t parts) {
  absl::MutexLock lock(&mu_);
  std::vector<kv::Span> pieces;
  while (pieces.size() + 1 < parts && !span.point()) {
    kv::Key border(map_.Find(span.start).end);
    if (border.empty() || border >= span.end) break;
    pieces.push_back({span.start, border});
    span.start = std::move(border);
  }
  pieces.push_back(std::move(span));
  return pieces;
}

kv::RangeId RangeCache::RangeOf(kv::KeyView key) {
  absl::MutexLock lock(&mu_);
  return map_.Find(key).range;
}

std::vector<kv::AnchorRange> RangeCache::RangesOf(const std::vector<kv::Write>& writes,
                                                  size_t most) {
  absl::MutexLock lock(&mu_);
  std::vector<kv::AnchorRange> ranges;
  std::optional<RangeMap::Piece> piece;
  for (const kv::Write& write : writes) {
    if (piece.has_value() && piece->Holds(write.key, {})) continue;
    if (ranges.size() == most) return {};
    piece = map_.Find(write.key);
    const RangeEntry* const entry = map_.Entry(piece->range);
    ranges.push_back({piece->range, entry == nullptr ? kv::NodeId() : entry->leaseholder});
  }
  return ranges;
}

RangeCache::SpansByRange RangeCache::ByRange(const std::vector<kv::Span>& spans) {
  absl::MutexLock lock(&mu_);
  SpansByRange all;
  for (const kv::Span& span : spans) {
    const RangeMap::Piece piece = map_.Find(span.start);
    if (!piece.Holds(span.start, span.end)) return {};
    auto it = std::ranges::find(all, piece.range, &SpansByRange::value_type::first);
    if (it == all.end()) it = all.insert(it, {piece.range, {}});
    it->second.push_back(span);
  }
  return all;
}

std::vector<kv::Span> RangeCache::Apart(const kv::Key& key, std::vector<kv::Span> spans) {
  return Outside(RangeOf(key), std::move(spans));
}

std::vector<kv::Span> RangeCache::Outside(kv::RangeId range, std::vector<kv::Span> spans) {
  absl::MutexLock lock(&mu_);
  std::vector<kv::Span> outside;
  if (map_.has_one()) return outside;
  for (kv::Span& span : spans) {
    const RangeMap::Piece piece = map_.Find(span.start);
    if (piece.range != range || !piece.Holds(span.start, span.end)) {
      outside.push_back(std::move(span));
    }
  }
  return outside;
}

std::vector<kv::Key> RangeCache::OneInEachRange(const std::vector<kv::Key>& keys) {
  absl::MutexLock lock(&mu_);
  std::vector<kv::Key> found;
  std::vector<kv::RangeId> ranges;
  for (const kv::Key& key : keys) {
    const kv::RangeId range = map_.Find(key).range;
    if (std::ranges::find(ranges, range) != ranges.end()) continue;
    ranges.push_back(range);
    found.push_back(key);
  }
  return found;
}

std::optional<RangeCache::ServedRange> RangeCache::FindServedBy(kv::NodeId node, kv::KeyView key) {
  absl::MutexLock lock(&mu_);
  const kv::RangeId range = map_.Find(key).range;
  const RangeEntry* const entry = map_.Entry(range);
  const bool served = entry != nullptr && node.valid() && entry->leaseholder == node;
  if (!served) return std::nullopt;
  return ServedRange{range, map_.has_one()};
}

std::optional<std::pair<RangeCache::ServedRange, kv::NodeId>> RangeCache::FindServedApart(
    kv::NodeId node, kv::KeyView key) {
  absl::MutexLock lock(&mu_);
  const kv::RangeId range = map_.Find(key).range;
  const RangeEntry* const entry = map_.Entry(range);
  if (entry == nullptr || !entry->leaseholder.valid() || entry->leaseholder == node) {
    return std::nullopt;
  }
  return std::pair(ServedRange{range, map_.has_one()}, entry->leaseholder);
}

RangeEntry RangeCache::Find(kv::RangeId range) {
  absl::MutexLock lock(&mu_);
  const RangeEntry* const found = map_.Entry(range);
  RangeEntry entry = found != nullptr ? *found : RangeEntry{.range = range};
  if (entry.replicas.empty()) entry.replicas = map_.Entry(first_)->replicas;
  return entry;
}

bool RangeCache::Learn(const std::vector<kv::RangeInfo>& ranges) {
  absl::MutexLock lock(&mu_);
  // The first range holds the range metadata, so it cannot be looked up if its replicas move. Every
  // known node therefore stays in its list, behind its replicas.
  const std::vector<kv::NodeId> nodes = map_.Entry(first_)->replicas;
  bool told = false;
  for (const kv::RangeInfo& range : ranges) told |= map_.Learn(range);
  std::vector<kv::NodeId>& asked = map_.Entry(first_)->replicas;
  for (const kv::NodeId node : nodes) {
    if (std::ranges::find(asked, node) == asked.end()) asked.push_back(node);
  }
  return told;
}

void RangeCache::SetReplicas(kv::RangeId range, std::vector<kv::NodeId> replicas) {
  absl::MutexLock lock(&mu_);
  if (RangeEntry* entry = map_.Entry(range)) entry->replicas = std::move(replicas);
}

void RangeCache::SetLeaseholder(kv::RangeId range, kv::NodeId leaseholder) {
  absl::MutexLock lock(&mu_);
  if (RangeEntry* entry = map_.Entry(range)) entry->leaseholder = leaseholder;
}

}  // namespace steno::txn
