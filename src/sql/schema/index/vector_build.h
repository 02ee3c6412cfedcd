// Building an index of vectors: find centroids in a sample of the rows, then add each row to its
// nearest cell. Internal to this directory. Thread-compatible.
#pragma once

#include <optional>
#include <vector>

#include "base/rng.h"
#include "sql/exec/search/vector_cells.h"
#include "sql/schema/schema_change.h"

namespace steno::sql {

// Keeps a random sample of points, as large as memory allows, and finds centroids for them.
class CellTrainer {
 public:
  // `memory` may be null. It makes at most `most` centroids.
  explicit CellTrainer(MemoryPool* memory, size_t most = SIZE_MAX)
      : pool_(memory), most_(most), memory_(memory) {}

  // Ignores a point that is not measurable.
  void Add(vec::Point point);
  int64_t seen() const { return seen_; }
  const std::vector<vec::Point>& sample() const { return sample_; }

  // Works for a moment, and returns whether centroids() is ready. No Add may follow. There are
  // none if all points fit into one cell, or the index has no room beside `cells`.
  bool Step(const VectorIndex& index, const VectorCells& cells);
  // All steps.
  Task<SqlStatus> Train(const VectorIndex* index, VectorCells cells, SchemaContext* context);
  const std::vector<vec::Point>& centroids() const { return centroids_; }

 private:
  MemoryPool* const pool_;
  const size_t most_;
  MemoryShare memory_;
  Rng rng_{1};
  int64_t seen_ = 0;
  std::vector<vec::Point> sample_;
  std::optional<vec::Clustering> clustering_;
  std::vector<vec::Point> centroids_;
};

// Fills an index that only the context's transaction can reach, from the rows of `from`.
Task<SqlStatus> FillVectorIndex(const TableDescriptor* from, const VectorIndex* index,
                                SchemaContext* context);

// The steps of an online build (online_index.h). Each runs in the context's transaction, and may
// be repeated if that fails.
class OnlineVectorBuild {
 public:
  explicit OnlineVectorBuild(SchemaContext* context) : context_(*context) {}

  // Returns true once the index has its first cells, or needs none.
  Task<SqlResult<bool>> Train(const VectorIndex* index);
  // Adds those of the rows that no writer has added.
  Task<SqlStatus> Add(const VectorIndex* index, const std::vector<Row>* rows);

 private:
  Task<SqlStatus> SamplePage(const VectorIndex* index);

  SchemaContext& context_;
  uint32_t index_id_ = 0;  // changes if the table is rewritten
  std::optional<CellTrainer> trainer_;
  std::optional<kv::Span> unsampled_;
  VectorCells cells_;
};

}  // namespace steno::sql
