#include "sql/temporary/temporary_rows.h"

#include <algorithm>
#include <utility>

#include "base/status_macros.h"
#include "kv/api/keys.h"

namespace steno::sql {
namespace {

// Tables are read more often than a statement's buffers, so more of them stays in memory.
constexpr int64_t kBuffersInMemory = 4;
// A layer below this fraction of a buffer is not worth a file descriptor.
constexpr int64_t kFilesPerBuffer = 64;
constexpr size_t kScanPageBytes = 1 << 20;

}  // namespace

std::span<const RowLayer> TemporaryRows::UpTo(const Layers& layers, size_t depth) {
  return {layers.begin(), std::ranges::upper_bound(layers, depth, {}, &RowLayer::depth)};
}

SqlResult<std::optional<std::string>> TemporaryRows::Get(kv::KeyView key, size_t depth) const {
  const auto index = indexes_.find(kv::keys::IndexPrefixOf(key));
  if (index == indexes_.end()) return std::optional<std::string>();
  const std::span<const RowLayer> layers = UpTo(index->second, depth);
  for (size_t i = layers.size(); i-- > 0;) {
    ASSIGN_OR_RETURN(const auto entry, layers[i].Seek(key, /*reverse=*/false));
    if (entry.has_value() && entry->key == key) return std::optional<std::string>(entry->value);
  }
  return std::optional<std::string>();
}

SqlResult<kv::Key> TemporaryRows::SkipDeleted(const kv::Key& prefix, const kv::Span& span,
                                              bool reverse, size_t depth) const {
  const Layers& layers = indexes_.at(prefix);
  const kv::Key& from = reverse ? span.end : span.start;
  if (layers.size() == 1 || layers.back().depth > depth) return from;
  kv::Span& known = gaps_[prefix];
  kv::Span gap = known.start <= from && from <= known.end ? known : kv::Span{from, from};
  kv::Key& edge = reverse ? gap.start : gap.end;
  for (LayerMerger merger(layers, edge, reverse);;) {
    ASSIGN_OR_RETURN(const RowLayer::Entry* const entry, merger.Next());
    if (entry == nullptr || entry->value.has_value() || !span.Contains(entry->key)) return edge;
    edge = entry->key;
    if (!reverse) edge.push_back('\0');
    known = gap;
  }
}

SqlResult<kv::ScanPage> TemporaryRows::Scan(const kv::Span& span, bool reverse, size_t rows_max,
                                            size_t depth) const {
  std::vector<std::pair<std::span<const RowLayer>, kv::Key>> stacks;
  for (auto index = indexes_.lower_bound(kv::keys::IndexPrefixOf(span.start));
       index != indexes_.end() && index->first < span.end; ++index) {
    ASSIGN_OR_RETURN(kv::Key from, SkipDeleted(index->first, span, reverse, depth));
    stacks.emplace_back(UpTo(index->second, depth), std::move(from));
  }
  if (reverse) std::ranges::reverse(stacks);
  kv::ScanPage page;
  size_t bytes = 0;
  for (const auto& [layers, from] : stacks) {
    for (LayerMerger merger(layers, from, reverse);;) {
      ASSIGN_OR_RETURN(const RowLayer::Entry* const entry, merger.Next());
      if (entry == nullptr || !span.Contains(entry->key)) break;
      if (!entry->value.has_value()) continue;
      const size_t rows = page.rows.rows.size();
      if (rows == rows_max || bytes >= kScanPageBytes) {
        page.resume = kv::Key(reverse ? page.rows.key(rows - 1) : entry->key);
        return page;
      }
      page.rows.Append(entry->key, *entry->value, kv::Timestamp());
      bytes += entry->key.size() + entry->value->size();
    }
  }
  return page;
}

void TemporaryRows::Write(const kv::Key& key, std::optional<std::string> value, size_t depth) {
  const kv::Key prefix(kv::keys::IndexPrefixOf(key));
  const auto gap = gaps_.find(prefix);
  if (value.has_value() && gap != gaps_.end() && gap->second.Contains(key)) gaps_.erase(gap);
  Layers& layers = indexes_[prefix];
  if (layers.empty() || layers.back().depth != depth || !layers.back().in_memory()) {
    layers.emplace_back().depth = depth;
  }
  depth_ = depth;
  bytes_ -= layers.back().memory_bytes();
  layers.back().Write(key, std::move(value), std::span(layers).first(layers.size() - 1));
  bytes_ += layers.back().memory_bytes();
  const bool is_charged = Charge();
  if (spill_ == nullptr) return;
  const int64_t growth_max =
      is_charged ? kBuffersInMemory * spill_->buffer_bytes() : MemoryShare::kFreeBytes / 2;
  if (bytes_ - kept_bytes_ > growth_max) MakeRoom();
}

void TemporaryRows::RollBackTo(size_t depth) {
  if (depth_ <= depth) return;
  depth_ = depth;
  for (auto& [prefix, layers] : indexes_) layers.resize(UpTo(layers, depth).size());
  std::erase_if(indexes_, [](const auto& index) { return index.second.empty(); });
  gaps_.clear();
  Recount();
}

void TemporaryRows::ReleaseTo(size_t depth) {
  if (depth_ <= depth) return;
  depth_ = depth;
  for (auto& [prefix, layers] : indexes_) {
    if (layers.back().depth <= depth) continue;
    for (RowLayer& layer : layers) layer.depth = std::min(layer.depth, depth);
    MergeNeighbors(&layers);
  }
  Recount();
}

void TemporaryRows::DropIndexes(absl::FunctionRef<bool(const kv::Key&)> is_dropped) {
  std::erase_if(indexes_, [&](const auto& index) { return is_dropped(index.first); });
  gaps_.clear();
  Recount();
}

void TemporaryRows::Recount() {
  bytes_ = 0;
  for (const auto& [prefix, layers] : indexes_) {
    for (const RowLayer& layer : layers) bytes_ += layer.memory_bytes();
  }
  kept_bytes_ = std::min(kept_bytes_, bytes_);
  Charge();
}

bool TemporaryRows::Charge() {
  if (memory_.Resize(bytes_)) charged_bytes_ = bytes_;
  return charged_bytes_ == bytes_;
}

void TemporaryRows::MakeRoom() {
  disk_failed_ = false;
  for (auto& [prefix, layers] : indexes_) {
    // Each savepoint has a layer, so these share a file descriptor.
    const auto file = std::make_shared<BlockFile>(spill_);
    for (size_t i = 0; i < layers.size(); ++i) {
      const bool is_large = layers[i].memory_bytes() > spill_->buffer_bytes() / kFilesPerBuffer;
      if (layers[i].in_memory() && is_large) MoveToFile(&layers, i, 1, file);
    }
    MergeNeighbors(&layers);
  }
  Recount();
  kept_bytes_ = bytes_;
}

void TemporaryRows::MoveToFile(Layers* layers, size_t first, size_t count,
                               std::shared_ptr<BlockFile> file) {
  if (disk_failed_) return;
  SqlResult<RowLayer> merged = RowLayer::MergeToFile(std::span(*layers).subspan(first, count),
                                                     /*is_bottom=*/first == 0, std::move(file));
  // Nothing is lost. A read reports a damaged file, and the transaction a lack of memory.
  disk_failed_ = !merged.has_value();
  if (disk_failed_) return;
  const auto place = layers->begin() + static_cast<ptrdiff_t>(first);
  *place = *std::move(merged);
  layers->erase(place + 1, place + static_cast<ptrdiff_t>(count));
}

void TemporaryRows::MergeNeighbors(Layers* layers) {
  for (size_t i = layers->size() - 1; i > 0; --i) {
    RowLayer& earlier = (*layers)[i - 1];
    RowLayer& later = (*layers)[i];
    if (earlier.depth != later.depth) continue;
    if (earlier.in_memory() && later.in_memory()) {
      earlier.Absorb(std::move(later), std::span(*layers).first(i - 1));
      layers->erase(layers->begin() + static_cast<ptrdiff_t>(i));
    } else if (2 * later.size() > earlier.size()) {
      // All at once: by pairs, a run of equal layers would be written once for each of them.
      size_t first = i - 1;
      for (size_t size = later.size() + earlier.size(); first > 0; --first) {
        const RowLayer& below = (*layers)[first - 1];
        if (below.depth != later.depth || 2 * size <= below.size()) break;
        size += below.size();
      }
      MoveToFile(layers, first, i - first + 1, std::make_shared<BlockFile>(spill_));
      i = first + 1;
    }
  }
}

}  // namespace steno::sql
