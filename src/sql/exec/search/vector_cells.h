// The centroids of an index of vectors (catalog/vector_index.h), in memory and in KV.
//
// They only grow in number, so every snapshot has a prefix of the newest list. One key tells the
// length of that prefix and its digest, which is all that a reader needs to trust a cached list.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "base/memory_pool.h"
#include "kv/api/txn.h"
#include "runtime/task.h"
#include "sql/catalog/rows/vector_index.h"
#include "sql/types/vector/clustering.h"

namespace steno::sql {

// Cells by their scores, the lowest first. It sorts only as far as it is read.
class CellRanking {
 public:
  struct Scored {
    float score;
    CellId cell;
  };

  explicit CellRanking(std::vector<Scored> cells) : cells_(std::move(cells)) {}

  size_t size() const { return cells_.size(); }
  CellId At(size_t rank);

 private:
  std::vector<Scored> cells_;
  size_t sorted_ = 0;
};

// The cells that an index has at some time. Immutable and cheap to copy.
class VectorCells {
 public:
  // Returns the cells of the transaction's snapshot, reading only those that `known` lacks. None:
  // they do not fit into `memory`, which may be null. The commit does not depend on these reads.
  static Task<SqlResult<std::optional<VectorCells>>> TryLoad(const VectorIndex* index,
                                                             VectorCells known, kv::Txn* txn,
                                                             MemoryPool* memory);
  // The same, but fails with 53200.
  static Task<SqlResult<VectorCells>> Load(const VectorIndex* index, VectorCells known,
                                           kv::Txn* txn, MemoryPool* memory);
  // What the centroids of one index, and those that a node caches, may take.
  static int64_t BytesMax(const MemoryPool* memory);
  // How many more an index may get.
  size_t Room(const VectorIndex& index, const MemoryPool* memory) const;

  // The highest cell; 0 if there is only the default one.
  CellId last() const { return count_; }
  // Null for the default cell.
  const float* centroid(CellId cell) const {
    return cell == kDefaultCell ? nullptr : list_->points[cell - 1];
  }
  // The centroids of the cells from 1 on.
  std::span<const float* const> centroids() const;
  int64_t bytes() const;
  bool SharesListWith(const VectorCells& other) const { return list_ == other.list_; }

  // Returns the same cells, prepared for a build: Place is faster, and may pick a nearly best cell.
  VectorCells ForManyPoints() const;
  // The best cell for each point.
  std::vector<CellId> Place(std::span<const vec::Point> points) const;
  // All cells but the default one, the most promising for the query first.
  CellRanking Rank(const vec::Point& query, bool by_product) const;
  // The keys to write, ascending, so that these cells follow.
  std::vector<IndexEntry> KeysToAdd(const VectorIndex& index,
                                    std::span<const vec::Point> added) const;
  // Writes them, unless the index has got other cells since these were loaded. Returns whether.
  Task<SqlResult<bool>> Add(const VectorIndex* index, std::span<const vec::Point> added,
                            kv::Txn* txn) const;

 private:
  struct Centroid {
    explicit Centroid(MemoryPool* pool) : memory(pool) {}
    MemoryShare memory;
    vec::Point point;
    uint64_t digest = 0;  // of this one and all before it
  };
  struct List {
    std::vector<std::shared_ptr<const Centroid>> owners;
    vec::PointRefs points;
  };

  // Returns false if there is no memory.
  Task<SqlResult<bool>> Extend(const VectorIndex* index, CellId last, kv::Txn* txn,
                               MemoryPool* memory);
  uint64_t digest() const { return count_ == 0 ? 0 : list_->owners[count_ - 1]->digest; }
  std::optional<std::string> Head() const;

  std::shared_ptr<const List> list_;
  CellId count_ = 0;
  std::shared_ptr<const vec::CentroidFinder> finder_;  // of exactly these cells, or null
};

// Reads that the commit does not validate. What they find may only decide where to look or write.
Task<SqlResult<std::vector<kv::GetResult>>> GetUnvalidated(kv::Txn* txn, std::vector<kv::Key> keys);
Task<SqlResult<std::vector<kv::ScanPage>>> ScanUnvalidated(kv::Txn* txn,
                                                           std::vector<kv::Span> spans,
                                                           kv::ScanOptions options);
// The next page of `*rest`, which becomes none at its end.
Task<SqlResult<kv::ScanReply>> NextPageUnvalidated(kv::Txn* txn, std::optional<kv::Span>* rest,
                                                   int64_t max_rows = 0);

// Rows on their way into an index.
struct VectorRows {
  // Does nothing if the row has no entry.
  void Add(const VectorIndex& index, std::span<const Datum> row);
  // Their keys, each row in its best cell. `placed`, which may be null, gets these cells.
  std::vector<IndexEntry> Entries(const VectorIndex& index, const VectorCells& cells,
                                  std::vector<CellId>* placed = nullptr) const;

  std::vector<std::string> ids;
  std::vector<vec::Point> points;
};

}  // namespace steno::sql
