#include "sql/types/spill/row_buffer.h"

#include <algorithm>
#include <string>

#include "base/bytes.h"
#include "base/status_macros.h"
#include "sql/types/spill/row_memory.h"
#include "sql/types/spill/spill_codec.h"
#include "sql/types/spill/spill_policy.h"

namespace steno::sql {
namespace {

// A block is this fraction of SpillSpace::buffer_bytes.
constexpr int64_t kBlocksPerBuffer = 32;
constexpr int64_t kTakenBatchBytesMax = 4 << 20;

std::string EncodeBufferedRow(const Row& row) {
  ValueEncoder encoder;
  uint32_t id = 0;
  for (const Datum& value : row) EncodeSpilled(++id, value, &encoder);
  return encoder.Take();
}

SqlResult<std::vector<Row>> DecodeBufferedRows(std::string_view bytes, size_t count) {
  ByteReader reader(bytes);
  std::vector<Row> rows(count);
  size_t width = 0;
  for (Row& row : rows) {
    std::string_view encoded;
    if (!reader.String(&encoded)) return DamagedSpillFile();
    row.reserve(width);
    ValueDecoder decoder(encoded);
    while (decoder.Next()) {
      if (!DecodeSpilled(&decoder, &row.emplace_back())) return DamagedSpillFile();
    }
    if (!decoder.ok()) return DamagedSpillFile();
    width = row.size();
  }
  return rows;
}

}  // namespace

struct RowBuffer::Large {
  struct Block {
    BlockFile::Block place;
    size_t begin = 0;
    size_t end = 0;
    int64_t row_bytes = 0;  // in memory
  };

  explicit Large(RowStorage storage) : policy(storage), file(storage.spill) {}
  std::vector<Block>::const_iterator BlockOf(size_t row) const {
    return std::ranges::upper_bound(blocks, row, {}, &Block::end);
  }

  SpillPolicy policy;
  BlockFile file;
  std::vector<Block> blocks;
  std::vector<Row> loaded;  // the block that was read last
  size_t loaded_begin = 0;
};

RowBuffer::RowBuffer() = default;
RowBuffer::RowBuffer(RowStorage storage) : storage_(storage) {}

RowBuffer::RowBuffer(RowBuffer&& other) noexcept {
  *this = std::move(other);
}

RowBuffer& RowBuffer::operator=(RowBuffer&& other) noexcept {
  storage_ = other.storage_;
  spilled_ = std::exchange(other.spilled_, 0);
  tail_ = std::exchange(other.tail_, {});
  tail_bytes_ = std::exchange(other.tail_bytes_, 0);
  large_ = std::move(other.large_);
  return *this;
}

RowBuffer::~RowBuffer() = default;

int64_t RowBuffer::buffer_bytes() const {
  return storage_.spill == nullptr ? INT64_MAX : storage_.spill->buffer_bytes();
}

SqlStatus RowBuffer::Add(Row row) {
  tail_bytes_ += BytesOf(row);
  tail_.push_back(std::move(row));
  const int64_t bytes_max = spilled_ == 0 ? buffer_bytes() : buffer_bytes() / kBlocksPerBuffer;
  if (SpillPolicy::IsSmall(tail_bytes_, bytes_max)) return {};
  if (large_ == nullptr) large_ = std::make_unique<Large>(storage_);
  return large_->policy.Fit(tail_bytes_, bytes_max, [this] { return Spill(); });
}

SqlStatus RowBuffer::Add(const Batch& batch) {
  for (size_t i = 0; i < batch.rows(); ++i) RETURN_IF_ERROR(Add(batch.GetRow(i)));
  return {};
}

SqlStatus RowBuffer::Spill() {
  std::vector<Large::Block> blocks;
  for (size_t next = 0; next < tail_.size();) {
    Large::Block& block = blocks.emplace_back();
    block.begin = spilled_ + next;
    ByteWriter writer;
    do {
      block.row_bytes += BytesOf(tail_[next]);
      writer.String(EncodeBufferedRow(tail_[next++]));
    } while (next < tail_.size() && block.row_bytes < buffer_bytes() / kBlocksPerBuffer);
    block.end = spilled_ + next;
    ASSIGN_OR_RETURN(block.place, large_->file.Append(writer.Take()));
  }
  large_->blocks.insert(large_->blocks.end(), blocks.begin(), blocks.end());
  spilled_ += tail_.size();
  tail_ = std::vector<Row>();
  tail_bytes_ = 0;
  return {};
}

SqlStatus RowBuffer::Load(size_t row) const {
  Large& large = *large_;
  if (row >= large.loaded_begin && row < large.loaded_begin + large.loaded.size()) return {};
  const Large::Block& block = *large.BlockOf(row);
  ASSIGN_OR_RETURN(const std::string bytes, large.file.Read(block.place));
  ASSIGN_OR_RETURN(large.loaded, DecodeBufferedRows(bytes, block.end - block.begin));
  large.loaded_begin = block.begin;
  return {};
}

SqlStatus RowBuffer::Truncate(size_t rows) {
  if (rows < spilled_) {
    RETURN_IF_ERROR(Load(rows));
    large_->blocks.erase(large_->BlockOf(rows), large_->blocks.end());
    spilled_ = large_->loaded_begin;
    tail_ = std::exchange(large_->loaded, {});
    tail_bytes_ = 0;
    for (const Row& row : tail_) tail_bytes_ += BytesOf(row);
  }
  for (; size() > rows; tail_.pop_back()) tail_bytes_ -= BytesOf(tail_.back());
  return {};
}

void RowBuffer::Clear() {
  spilled_ = 0;
  tail_.clear();
  tail_bytes_ = 0;
  large_ = nullptr;
}

SqlResult<const Row*> RowBuffer::Peek(size_t row) const {
  if (row >= spilled_) return &tail_[row - spilled_];
  RETURN_IF_ERROR(Load(row));
  return &large_->loaded[row - large_->loaded_begin];
}

SqlResult<Row> RowBuffer::Get(size_t row) const {
  ASSIGN_OR_RETURN(const Row* const found, Peek(row));
  return *found;
}

SqlResult<Row> RowBuffer::Take(size_t row) {
  if (row >= spilled_) return std::move(tail_[row - spilled_]);
  RETURN_IF_ERROR(Load(row));
  return std::move(large_->loaded[row - large_->loaded_begin]);
}

SqlResult<std::vector<Row>> RowBuffer::Get(size_t begin, size_t end) const {
  std::vector<Row> rows(end - begin);
  for (size_t i = begin; i < end; ++i) {
    ASSIGN_OR_RETURN(rows[i - begin], Get(i));
  }
  return rows;
}

SqlResult<std::vector<Row>> RowBuffer::Take(size_t begin, size_t end) {
  if (spilled_ == 0 && begin == 0 && end == size()) {
    // They count as spilled, so that size() stays.
    spilled_ = end;
    tail_bytes_ = 0;
    return std::exchange(tail_, {});
  }
  std::vector<Row> rows(end - begin);
  for (size_t i = begin; i < end; ++i) {
    ASSIGN_OR_RETURN(rows[i - begin], Take(i));
  }
  return rows;
}

SqlResult<bool> RowBuffer::TakeBatch(const std::vector<Type>& types, size_t* next, Batch* out) {
  if (*next == size()) return false;
  *out = Batch(types);
  for (int64_t bytes = 0; *next < size() && !out->full() && bytes < kTakenBatchBytesMax;) {
    ASSIGN_OR_RETURN(Row row, Take((*next)++));
    bytes += BytesOf(row);
    out->AppendRow(std::move(row));
  }
  return true;
}

size_t RowBuffer::ChunkEnd(size_t begin) const {
  if (begin >= spilled_) return size();
  int64_t bytes = 0;
  for (auto block = large_->BlockOf(begin); block != large_->blocks.end(); ++block) {
    bytes += block->row_bytes;
    if (bytes >= buffer_bytes()) return block->end;
  }
  return spilled_;
}

}  // namespace steno::sql
