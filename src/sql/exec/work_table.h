// WorkTable: rows that an operator passes to a WorkTableScanNode in a plan that it runs repeatedly.
// Internal to this directory. Thread-compatible.
#pragma once

#include <memory>
#include <vector>

#include "sql/exec/buffers/spilled_batches.h"
#include "sql/exec/charges.h"
#include "sql/exec/operators.h"

namespace steno::sql {

struct WorkTable {
  WorkTable(const PhysicalNode& node, ExecContext* context)
      : node_(node), context_(context), charges_(context, &node) {}

  SqlStatus Add(const Batch& batch) {
    if (spilled_ == nullptr) {
      const int64_t bytes = BytesOf(batch);
      ASSIGN_OR_RETURN(const bool full, charges_.AddOrSpill(bytes));
      if (!full) {
        batches_.push_back(batch);
        return {};
      }
      charges_.GiveBack(bytes);
      spilled_ = std::make_unique<SpilledBatches>(node_, context_);
    }
    return spilled_->Add(batch);
  }
  size_t size() const { return batches_.size() + (spilled_ == nullptr ? 0 : spilled_->size()); }
  SqlResult<Batch> Get(size_t index) const {
    if (index < batches_.size()) return batches_[index];
    return spilled_->Read(index - batches_.size());
  }

 private:
  const PhysicalNode& node_;
  ExecContext* const context_;
  std::vector<Batch> batches_;               // the first ones
  std::unique_ptr<SpilledBatches> spilled_;  // those behind them
  Charges charges_;
};

}  // namespace steno::sql
