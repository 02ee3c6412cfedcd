#include "sql/temporary/row_layer.h"

#include <algorithm>
#include <utility>

#include "base/bytes.h"
#include "base/status_macros.h"

namespace steno::sql {
namespace {

using MaybeEntry = std::optional<RowLayer::Entry>;

constexpr size_t kLayerPageBytes = 8 << 10;

int64_t BytesOfWrite(const kv::Key& key, const std::optional<std::string>& value) {
  constexpr int64_t kOverheadBytes = 112;
  return kOverheadBytes + std::ssize(key) + (value.has_value() ? std::ssize(*value) : 0);
}

bool MayHave(std::span<const RowLayer> layers, kv::KeyView key) {
  return std::ranges::any_of(layers, [key](const RowLayer& layer) {
    const SqlResult<MaybeEntry> entry = layer.Seek(key, /*reverse=*/false);
    return !entry.has_value() || (entry->has_value() && (*entry)->key == key);
  });
}

}  // namespace

SqlResult<RowLayer> RowLayer::MergeToFile(std::span<const RowLayer> layers, bool is_bottom,
                                          std::shared_ptr<BlockFile> blocks) {
  RowLayer merged;
  merged.depth = layers.front().depth;
  merged.file_ = std::make_unique<File>();
  File& file = *merged.file_;
  file.blocks = std::move(blocks);
  LayerMerger merger(layers, "", /*reverse=*/false);
  for (bool more = true; more;) {
    Page page;
    ByteWriter writer;
    size_t bytes = 0;
    while (bytes < kLayerPageBytes) {
      ASSIGN_OR_RETURN(const Entry* const entry, merger.Next());
      more = entry != nullptr;
      if (!more) break;
      if (is_bottom && !entry->value.has_value()) continue;
      if (bytes == 0) page.first = entry->key;
      const std::string_view value = entry->value.value_or("");
      writer.String(entry->key);
      writer.U8(entry->value.has_value() ? 1 : 0);
      writer.String(value);
      bytes += entry->key.size() + 1 + value.size();
      ++file.size;
    }
    if (bytes == 0) break;
    ASSIGN_OR_RETURN(page.place, file.blocks->Append(writer.Take()));
    merged.memory_bytes_ += static_cast<int64_t>(sizeof page + page.first.size());
    file.pages.push_back(std::move(page));
  }
  if (file.pages.empty()) merged.file_ = nullptr;
  return merged;
}

void RowLayer::Write(kv::Key key, std::optional<std::string> value,
                     std::span<const RowLayer> below) {
  auto place = writes_.lower_bound(key);
  const bool replaces = place != writes_.end() && place->first == key;
  if (replaces) {
    memory_bytes_ -= BytesOfWrite(key, place->second);
    place = writes_.erase(place);
  }
  // If the deleted row was not in this layer, it is below, and no file need be read to know that.
  if (!value.has_value() && (below.empty() || (replaces && !MayHave(below, key)))) return;
  memory_bytes_ += BytesOfWrite(key, value);
  writes_.emplace_hint(place, std::move(key), std::move(value));
}

void RowLayer::Absorb(RowLayer later, std::span<const RowLayer> below) {
  while (!later.writes_.empty()) {
    auto write = later.writes_.extract(later.writes_.begin());
    Write(std::move(write.key()), std::move(write.mapped()), below);
  }
}

SqlResult<MaybeEntry> RowLayer::Seek(kv::KeyView key, bool reverse) const {
  if (!in_memory()) return file_->Seek(key, reverse);
  auto place = writes_.lower_bound(key);
  if (place == (reverse ? writes_.begin() : writes_.end())) return MaybeEntry();
  if (reverse) --place;
  return MaybeEntry(Entry{place->first, place->second});
}

SqlStatus RowLayer::File::Load(size_t page) {
  if (loaded == page) return {};
  loaded.reset();
  entries.clear();
  ASSIGN_OR_RETURN(bytes, blocks->Read(pages[page].place));
  for (ByteReader reader(bytes); !reader.empty();) {
    Entry& entry = entries.emplace_back();
    uint8_t live = 0;
    std::string_view value;
    if (!reader.String(&entry.key) || !reader.U8(&live) || !reader.String(&value)) {
      return DamagedSpillFile();
    }
    if (live != 0) entry.value = value;
  }
  loaded = page;
  return {};
}

SqlResult<MaybeEntry> RowLayer::File::Seek(kv::KeyView key, bool reverse) {
  const auto after = std::ranges::partition_point(
      pages, [&](const Page& page) { return reverse ? page.first < key : page.first <= key; });
  const auto next = static_cast<size_t>(after - pages.begin());
  if (next > 0) {
    RETURN_IF_ERROR(Load(next - 1));
    const auto place = std::ranges::lower_bound(entries, key, {}, &Entry::key);
    if (reverse) return MaybeEntry(*std::prev(place));
    if (place != entries.end()) return MaybeEntry(*place);
  }
  if (reverse || next == pages.size()) return MaybeEntry();
  RETURN_IF_ERROR(Load(next));
  return MaybeEntry(entries.front());
}

SqlResult<const RowLayer::Entry*> LayerMerger::Next() {
  const bool begins = heads_.empty();
  heads_.resize(layers_.size());
  const RowLayer::Entry* next = nullptr;
  for (size_t i = 0; i < layers_.size(); ++i) {
    MaybeEntry& head = heads_[i];
    const bool is_passed = head.has_value() && (reverse_ ? head->key >= from_ : head->key < from_);
    if (begins || is_passed) {
      ASSIGN_OR_RETURN(head, layers_[i].Seek(from_, reverse_));
    }
    if (!head.has_value()) continue;
    if (next == nullptr || (reverse_ ? head->key >= next->key : head->key <= next->key)) {
      next = &*head;
    }
  }
  if (next != nullptr) {
    from_ = next->key;
    if (!reverse_) from_.push_back('\0');
  }
  return next;
}

}  // namespace steno::sql
