// TemporaryRows: the rows and index entries of a session's temporary tables.
//
// Each index is a stack of layers (row_layer.h). A layer's depth says when it was written: 0 is
// committed, 1 is the open transaction, and each savepoint adds one. A rollback drops layers and a
// commit renumbers them, so neither depends on the disk.
//
// When memory is short, all but small layers move to files. Neighbors of one depth and similar size
// are merged, which keeps them few. While the disk is full, rows stay in memory as far as the
// node's pool allows. Thread-compatible.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "base/memory_pool.h"
#include "kv/api/txn.h"
#include "sql/temporary/row_layer.h"
#include "sql/types/spill/row_buffer.h"

namespace steno::sql {

class TemporaryRows {
 public:
  explicit TemporaryRows(RowStorage storage) : spill_(storage.spill), memory_(storage.memory) {}

  // Reads ignore the layers above `depth`.
  SqlResult<std::optional<std::string>> Get(kv::KeyView key, size_t depth) const;
  SqlResult<kv::ScanPage> Scan(const kv::Span& span, bool reverse, size_t rows_max,
                               size_t depth) const;
  // No value: delete. REQUIRES: no layer is above `depth`.
  void Write(const kv::Key& key, std::optional<std::string> value, size_t depth);

  // The writes above `depth` are undone, or become part of it.
  void RollBackTo(size_t depth);
  void ReleaseTo(size_t depth);
  // Removes indexes by their prefixes. This cannot be undone.
  void DropIndexes(absl::FunctionRef<bool(const kv::Key&)> is_dropped);

  // What is in memory although the pool had no room for it.
  int64_t uncharged_bytes() const { return bytes_ - charged_bytes_; }

 private:
  using Layers = std::vector<RowLayer>;

  static std::span<const RowLayer> UpTo(const Layers& layers, size_t depth);
  // Returns where a scan of the span has to begin, as in RowLayer::Seek.
  SqlResult<kv::Key> SkipDeleted(const kv::Key& prefix, const kv::Span& span, bool reverse,
                                 size_t depth) const;
  void Recount();
  bool Charge();
  void MakeRoom();
  // Changes nothing if the disk fails.
  void MoveToFile(Layers* layers, size_t first, size_t count, std::shared_ptr<BlockFile> file);
  void MergeNeighbors(Layers* layers);

  SpillSpace* const spill_;
  std::map<kv::Key, Layers, std::less<>> indexes_;  // by prefix
  size_t depth_ = 0;                                // no layer is above it
  // By prefix, a span without rows, so that a queue's reader does not pass all deletions each time.
  mutable std::map<kv::Key, kv::Span, std::less<>> gaps_;
  int64_t bytes_ = 0;
  int64_t kept_bytes_ = 0;  // what the last MakeRoom left
  int64_t charged_bytes_ = 0;
  bool disk_failed_ = false;  // since the last MakeRoom began
  MemoryShare memory_;
};

}  // namespace steno::sql
