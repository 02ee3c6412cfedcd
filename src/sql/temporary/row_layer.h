// RowLayer: writes to an index of a temporary table, by key, either in memory or in a file.
// LayerMerger reads a stack of them, in which later layers hide earlier ones.
//
// A layer in a file does not change. The first key of each page stays in memory, and the page that
// was read last. Thread-compatible.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "kv/api/types.h"
#include "sql/types/spill/spill_codec.h"

namespace steno::sql {

class RowLayer {
 public:
  struct Entry {
    kv::KeyView key;
    std::optional<std::string_view> value;  // none: deleted
  };

  // Returns the layers as one in a file. `is_bottom`: there is no earlier layer, so
  // deletions need not be kept.
  static SqlResult<RowLayer> MergeToFile(std::span<const RowLayer> layers, bool is_bottom,
                                         std::shared_ptr<BlockFile> blocks);

  // REQUIRES: in_memory(), also of `later`. A deletion is dropped if it hides nothing `below`.
  void Write(kv::Key key, std::optional<std::string> value, std::span<const RowLayer> below);
  void Absorb(RowLayer later, std::span<const RowLayer> below);

  // Returns the first entry from `key` on; with `reverse`, the last one before it. The entry is
  // valid until the next call.
  SqlResult<std::optional<Entry>> Seek(kv::KeyView key, bool reverse) const;

  bool in_memory() const { return file_ == nullptr; }
  int64_t memory_bytes() const { return memory_bytes_; }
  size_t size() const { return in_memory() ? writes_.size() : file_->size; }

  size_t depth = 0;  // see TemporaryRows

 private:
  struct Page {
    kv::Key first;
    BlockFile::Block place;
  };
  struct File {
    SqlStatus Load(size_t page);
    SqlResult<std::optional<Entry>> Seek(kv::KeyView key, bool reverse);

    std::shared_ptr<BlockFile> blocks;
    std::vector<Page> pages;
    size_t size = 0;
    std::optional<size_t> loaded;
    std::string bytes;           // of that page
    std::vector<Entry> entries;  // in these bytes
  };

  std::map<kv::Key, std::optional<std::string>, std::less<>> writes_;
  std::unique_ptr<File> file_;
  int64_t memory_bytes_ = 0;
};

class LayerMerger {
 public:
  // `from`: as in RowLayer::Seek. Nothing else may use the layers meanwhile.
  LayerMerger(std::span<const RowLayer> layers, kv::KeyView from, bool reverse)
      : layers_(layers), from_(from), reverse_(reverse) {}

  // Returns the newest entry of the next key, or null. It is valid until the next call.
  SqlResult<const RowLayer::Entry*> Next();

 private:
  const std::span<const RowLayer> layers_;
  kv::Key from_;
  const bool reverse_;
  std::vector<std::optional<RowLayer::Entry>> heads_;  // by layer
};

}  // namespace steno::sql
