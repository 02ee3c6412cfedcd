// PackedRows: rows of one width, their values one after the other. Internal to this directory.
// Thread-compatible.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <span>
#include <utility>
#include <vector>

#include "sql/types/batch.h"

namespace steno::sql {

class PackedRows {
 public:
  explicit PackedRows(size_t width) : width_(width) {}

  size_t size() const { return rows_; }
  size_t width() const { return width_; }
  bool empty() const { return rows_ == 0; }
  std::span<const Datum> operator[](size_t row) const {
    return {chunks_[row / kChunkRows].data() + row % kChunkRows * width_, width_};
  }
  // For who takes the row's values out.
  std::span<Datum> At(size_t row) {
    return {chunks_[row / kChunkRows].data() + row % kChunkRows * width_, width_};
  }

  // Begins a row, which is complete once it has `width` values.
  void BeginRow() {
    if (rows_++ % kChunkRows != 0) return;
    chunks_.emplace_back();
    // Few rows take little; many do not move again and again.
    if (chunks_.size() > 1) chunks_.back().reserve(kChunkRows * width_);
    bytes_ += static_cast<int64_t>(sizeof(std::vector<Datum>));
  }
  void Append(Datum value) {
    bytes_ += static_cast<int64_t>(sizeof(Datum));
    if (value.kind() == Datum::Kind::kString) {
      bytes_ += static_cast<int64_t>(sizeof(internal::StringObject) + value.as_string().size());
    } else if (value.kind() > Datum::Kind::kString) {
      bytes_ += static_cast<int64_t>(value.HeapBytes());
    }
    chunks_.back().push_back(std::move(value));
  }
  void AddRow(const Batch& batch, size_t row) {
    BeginRow();
    for (size_t c = 0; c < batch.columns(); ++c) Append(batch.Get(c, row));
  }
  // Moves the row's values out of the batch.
  void TakeRow(Batch* batch, size_t row) {
    BeginRow();
    for (size_t c = 0; c < batch->columns(); ++c) Append(batch->mutable_column(c).Take(row));
  }
  // All that the rows take up.
  int64_t bytes() const { return bytes_; }
  void Clear() {
    chunks_.clear();
    rows_ = 0;
    bytes_ = 0;
  }

 private:
  static constexpr size_t kChunkRows = 1024;

  size_t width_;
  size_t rows_ = 0;
  int64_t bytes_ = 0;
  std::vector<std::vector<Datum>> chunks_;
};

}  // namespace steno::sql
