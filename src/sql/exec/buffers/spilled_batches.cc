#include "sql/exec/buffers/spilled_batches.h"

#include <utility>

#include "base/bytes.h"
#include "sql/plan/actuals.h"

namespace steno::sql {
namespace {

// Rows that wait in memory until they make a block.
constexpr int64_t kPendingBytesMax = 128 << 10;

std::string Encode(const Batch& batch) {
  ByteWriter writer;
  writer.Varint(batch.rows());
  ValueEncoder encoder;
  for (size_t row = 0; row < batch.rows(); ++row) {
    for (size_t c = 0; c < batch.columns(); ++c) {
      EncodeSpilled(static_cast<uint32_t>(c + 1), batch.Get(c, row), &encoder);
    }
    writer.String(encoder.Take());
  }
  return writer.Take();
}

bool Decode(std::string_view bytes, Batch* out) {
  ByteReader reader(bytes);
  uint64_t rows;
  if (!reader.Varint(&rows)) return false;
  for (uint64_t row = 0; row < rows; ++row) {
    std::string_view encoded;
    if (!reader.String(&encoded)) return false;
    ValueDecoder decoder(encoded);
    for (size_t c = 0; c < out->columns(); ++c) {
      Datum value;
      if (!decoder.Next() || !DecodeSpilled(&decoder, &value)) return false;
      out->mutable_column(c).Append(std::move(value));
    }
  }
  out->SetRows(rows);
  return true;
}

}  // namespace

SqlStatus SpilledBatches::Add(const Batch& batch) {
  if (file_ == nullptr) file_ = std::make_shared<BlockFile>(context_.spill);
  if (blocks_.empty()) {
    for (size_t c = 0; c < batch.columns(); ++c) types_.push_back(batch.column(c).type());
  }
  const std::string bytes = Encode(batch);
  ASSIGN_OR_RETURN(const BlockFile::Block block, file_->Append(bytes));
  blocks_.push_back(block);
  if (context_.actuals != nullptr) {
    context_.actuals->parts[&node_].disk_bytes += static_cast<int64_t>(bytes.size());
  }
  return {};
}

SqlResult<Batch> SpilledBatches::Read(size_t index) const {
  ASSIGN_OR_RETURN(const std::string bytes, file_->Read(blocks_[index]));
  Batch batch(types_);
  if (!Decode(bytes, &batch)) return DamagedSpillFile();
  return batch;
}

Task<SqlResult<bool>> RowsToRead::Next(Batch* out) {
  if (input_ != nullptr) co_return co_await input_->Next(out);
  if (spilled_ == nullptr || next_ == spilled_->size()) co_return false;
  CO_ASSIGN_OR_RETURN(*out, spilled_->Read(next_++));
  co_return true;
}

Partitions::Partitions(int level, const std::vector<Type>& types, const PhysicalNode& node,
                       ExecContext* context)
    : level_(level), node_(node), context_(context) {
  for (Part& part : parts_) part.pending = Batch(types);
}

Partitions::Part& Partitions::PartOf(size_t hash) {
  // Hash tables go by the lowest bits.
  constexpr int kTop = 60;
  constexpr int kBits = 4;
  static_assert(1 << kBits == kCount);
  return parts_[hash >> (kTop - kBits * level_) & (kCount - 1)];
}

SqlStatus Partitions::Add(const Batch& batch, size_t row, size_t hash) {
  Part& part = PartOf(hash);
  int64_t bytes = 0;
  for (size_t c = 0; c < batch.columns(); ++c) {
    const Datum& value = batch.Get(c, row);
    bytes += static_cast<int64_t>(sizeof(Datum) + value.HeapBytes());
    part.pending.mutable_column(c).Append(value);
  }
  return AddedTo(&part, bytes);
}

SqlStatus Partitions::Add(std::span<const Datum> row, size_t hash) {
  Part& part = PartOf(hash);
  int64_t bytes = 0;
  for (size_t c = 0; c < part.pending.columns(); ++c) {
    bytes += static_cast<int64_t>(sizeof(Datum) + row[c].HeapBytes());
    part.pending.mutable_column(c).Append(row[c]);
  }
  return AddedTo(&part, bytes);
}

SqlStatus Partitions::AddedTo(Part* part, int64_t bytes) {
  part->pending.SetRows(part->pending.rows() + 1);
  part->pending_bytes += bytes;
  if (!part->pending.full() && part->pending_bytes < kPendingBytesMax) return {};
  return Flush(part);
}

SqlStatus Partitions::Flush(Part* part) {
  if (part->pending.empty()) return {};
  if (part->spilled == nullptr) part->spilled = std::make_unique<SpilledBatches>(node_, context_);
  RETURN_IF_ERROR(part->spilled->Add(part->pending));
  part->pending.Clear();
  part->pending_bytes = 0;
  return {};
}

SqlResult<std::vector<std::unique_ptr<SpilledBatches>>> Partitions::Finish() {
  std::vector<std::unique_ptr<SpilledBatches>> out;
  for (Part& part : parts_) {
    RETURN_IF_ERROR(Flush(&part));
    out.push_back(std::move(part.spilled));
  }
  return out;
}

}  // namespace steno::sql
