// RowPairs: the old and new rows of an update, in RowBuffers. Internal to this directory.
// Thread-compatible.
#pragma once

#include <algorithm>
#include <utility>
#include <vector>

#include "base/status_macros.h"
#include "sql/types/spill/row_buffer.h"

namespace steno::sql {

class RowPairs {
 public:
  struct Chunk {
    std::vector<Row> old_rows;
    std::vector<Row> new_rows;
  };

  explicit RowPairs(RowStorage storage) : old_rows_(storage), new_rows_(storage) {}

  size_t size() const { return new_rows_.size(); }
  bool empty() const { return new_rows_.empty(); }
  const RowBuffer& old_rows() const { return old_rows_; }
  const RowBuffer& new_rows() const { return new_rows_; }
  bool is_one_chunk() const { return ChunkEnd(0) == size(); }
  SqlStatus Add(Row old_row, Row new_row) {
    RETURN_IF_ERROR(old_rows_.Add(std::move(old_row)));
    return new_rows_.Add(std::move(new_row));
  }
  // These return the pairs from *next on that fit into memory, and advance it. See RowBuffer.
  SqlResult<Chunk> Get(size_t* next) const {
    const size_t begin = std::exchange(*next, ChunkEnd(*next));
    Chunk chunk;
    ASSIGN_OR_RETURN(chunk.old_rows, old_rows_.Get(begin, *next));
    ASSIGN_OR_RETURN(chunk.new_rows, new_rows_.Get(begin, *next));
    return chunk;
  }
  SqlResult<Chunk> Take(size_t* next) {
    const size_t begin = std::exchange(*next, ChunkEnd(*next));
    Chunk chunk;
    ASSIGN_OR_RETURN(chunk.old_rows, old_rows_.Take(begin, *next));
    ASSIGN_OR_RETURN(chunk.new_rows, new_rows_.Take(begin, *next));
    return chunk;
  }
  RowPairs Release() { return std::move(*this); }

 private:
  size_t ChunkEnd(size_t begin) const {
    return std::min(old_rows_.ChunkEnd(begin), new_rows_.ChunkEnd(begin));
  }

  RowBuffer old_rows_;
  RowBuffer new_rows_;
};

}  // namespace steno::sql
