// RowBuffer: a list of rows of any length. The first few megabytes stay in memory; a longer list
// moves to a temporary file, in blocks that can be read in any order.
//
// Thread-compatible.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <utility>
#include <vector>

#include "sql/types/batch.h"
#include "sql/types/sql_error.h"

namespace steno {
class MemoryPool;
}

namespace steno::sql {

class SpillSpace;  // spill.h

// Where rows are kept. Both outlive the rows.
struct RowStorage {
  MemoryPool* memory = nullptr;  // null: there is no limit
  SpillSpace* spill = nullptr;   // null: all rows stay in memory
};

class RowBuffer {
 public:
  RowBuffer();
  explicit RowBuffer(RowStorage storage);
  // The source is left empty, with its storage.
  RowBuffer(RowBuffer&& other) noexcept;
  RowBuffer& operator=(RowBuffer&& other) noexcept;
  ~RowBuffer();

  size_t size() const { return spilled_ + tail_.size(); }
  bool empty() const { return size() == 0; }

  // Fails if neither memory nor disk has room: 53200, 53100 or 53400.
  SqlStatus Add(Row row);
  SqlStatus Add(const Batch& batch);
  // Keeps the first `rows` rows.
  SqlStatus Truncate(size_t rows);
  void Clear();
  // Returns all rows, and leaves the buffer empty.
  RowBuffer Release() { return {std::move(*this)}; }

  // The result is valid until the next call.
  SqlResult<const Row*> Peek(size_t row) const;
  // Get copies rows. Take may move them, so they must not be read again. Neither changes size().
  SqlResult<Row> Get(size_t row) const;
  SqlResult<Row> Take(size_t row);
  SqlResult<std::vector<Row>> Get(size_t begin, size_t end) const;
  // Nothing may be added afterwards until Clear.
  SqlResult<std::vector<Row>> Take(size_t begin, size_t end);
  // These return the rows from *next to ChunkEnd, and advance it.
  SqlResult<std::vector<Row>> GetChunk(size_t* next) const {
    const size_t begin = std::exchange(*next, ChunkEnd(*next));
    return Get(begin, *next);
  }
  SqlResult<std::vector<Row>> TakeChunk(size_t* next) {
    const size_t begin = std::exchange(*next, ChunkEnd(*next));
    return Take(begin, *next);
  }
  // Takes a batch of rows from *next on, and advances it. Returns false if there are none.
  SqlResult<bool> TakeBatch(const std::vector<Type>& types, size_t* next, Batch* out);
  // Returns the end of the rows from `begin` on that fit into memory together.
  size_t ChunkEnd(size_t begin) const;

 private:
  struct Large;

  int64_t buffer_bytes() const;
  SqlStatus Spill();
  // Makes Large::loaded the block that has the row.
  SqlStatus Load(size_t row) const;

  RowStorage storage_;
  size_t spilled_ = 0;     // rows in the file
  std::vector<Row> tail_;  // those after them
  int64_t tail_bytes_ = 0;
  std::unique_ptr<Large> large_;  // null while the rows are too few to be charged
};

}  // namespace steno::sql
