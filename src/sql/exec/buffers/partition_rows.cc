#include "sql/exec/buffers/partition_rows.h"

#include <algorithm>
#include <utility>

namespace steno::sql {

PartitionRows::PartitionRows(const std::vector<Type>& types, const PhysicalNode& node,
                             ExecContext* context)
    : types_(types),
      node_(node),
      context_(context),
      rows_(types.size()),
      charges_(context, &node) {}

SqlStatus PartitionRows::Add(const Batch& batch, size_t begin, size_t end) {
  size_ += static_cast<int64_t>(end - begin);
  if (spilled_ != nullptr) return AddToDisk(batch, begin, end);
  for (size_t row = begin; row < end; ++row) rows_.AddRow(batch, row);
  const int64_t added = rows_.bytes() - std::exchange(charged_bytes_, rows_.bytes());
  ASSIGN_OR_RETURN(const bool full, charges_.AddOrSpill(added));
  if (!full) return {};
  spilled_ = std::make_unique<SpilledBatches>(node_, context_);
  pending_ = Batch(types_);
  first_pending_ = size_;
  return {};
}

SqlStatus PartitionRows::AddToDisk(const Batch& batch, size_t begin, size_t end) {
  constexpr int64_t kPendingBytesMax = 128 << 10;
  for (size_t row = begin; row < end; ++row) {
    for (size_t c = 0; c < types_.size(); ++c) {
      const Datum& value = batch.Get(c, row);
      pending_bytes_ += static_cast<int64_t>(sizeof(Datum) + value.HeapBytes());
      pending_.mutable_column(c).Append(value);
    }
    pending_.SetRows(pending_.rows() + 1);
    if (pending_.full() || pending_bytes_ >= kPendingBytesMax) RETURN_IF_ERROR(WritePending());
  }
  return {};
}

SqlStatus PartitionRows::WritePending() {
  RETURN_IF_ERROR(spilled_->Add(pending_));
  starts_.push_back(first_pending_);
  first_pending_ += static_cast<int64_t>(pending_.rows());
  pending_.Clear();
  pending_bytes_ = 0;
  return {};
}

const Datum& PartitionRows::Get(int64_t row, size_t column) {
  if (row < static_cast<int64_t>(rows_.size())) return rows_[static_cast<size_t>(row)][column];
  if (row >= first_pending_) {
    return pending_.Get(column, static_cast<size_t>(row - first_pending_));
  }
  return GetFromDisk(row, column);
}

const Datum& PartitionRows::GetFromDisk(int64_t row, size_t column) {
  static const Datum kNothing;
  const SqlResult<const Block*> block = Load(row);
  if (!block.has_value()) {
    if (status_.has_value()) status_ = block.error();
    return kNothing;
  }
  return (*block)->batch.Get(column, static_cast<size_t>(row - (*block)->first));
}

SqlResult<const PartitionRows::Block*> PartitionRows::Load(int64_t row) {
  ++uses_;
  if (last_block_ >= blocks_.size() || !blocks_[last_block_].Has(row)) {
    const auto found =
        std::ranges::find_if(blocks_, [row](const Block& block) { return block.Has(row); });
    last_block_ = static_cast<size_t>(found - blocks_.begin());
    if (found == blocks_.end()) {
      const auto behind = std::ranges::upper_bound(starts_, row);
      const auto index = static_cast<size_t>(behind - starts_.begin()) - 1;
      ASSIGN_OR_RETURN(Batch batch, spilled_->Read(index));
      if (blocks_.size() == kBlocksMax) {
        const auto oldest = std::ranges::min_element(blocks_, {}, &Block::last_use);
        last_block_ = static_cast<size_t>(oldest - blocks_.begin());
      } else {
        blocks_.reserve(kBlocksMax);  // they do not move any more
        blocks_.emplace_back();
      }
      blocks_[last_block_] = {.first = starts_[index], .batch = std::move(batch)};
    }
  }
  blocks_[last_block_].last_use = uses_;
  return &blocks_[last_block_];
}

void PartitionRows::Clear() {
  size_ = 0;
  rows_.Clear();
  charges_.GiveBackAll();
  charged_bytes_ = 0;
  spilled_.reset();
  starts_.clear();
  pending_ = Batch();
  first_pending_ = pending_bytes_ = 0;
  blocks_.clear();
}

}  // namespace steno::sql
