// Distinct: the first row of each combination of values. Where equal rows come one after the other,
// only the last one is kept; where there is no memory for more, others go to disk, dealt out by the
// hash of their values, and are looked at part by part. If the order matters, a RowSet decides
// about each row as it comes.
#include <memory>
#include <utility>

#include "sql/exec/buffers/group_table.h"
#include "sql/exec/buffers/spilled_batches.h"
#include "sql/exec/charges.h"
#include "sql/exec/row_set.h"
#include "sql/exec/sliced_input.h"
#include "sql/types/compare.h"

namespace steno::sql {
namespace {

class DistinctCursor : public Cursor {
 public:
  DistinctCursor(const DistinctNode& node, ExecContext* context)
      : node_(node),
        context_(context),
        input_(OpenNode(*node.inputs[0], context)),
        rows_(input_.get()),
        seen_(SlotsKey::Of(node.slots, node.types).types),
        charges_(context, &node) {
    if (!node.keeps_order) return;
    in_order_ = std::make_unique<RowSet>(SlotsKey::Of(node.slots, node.types).types, node, context);
  }

  void Want(int64_t rows) override { want_.Set(rows); }
  void Close() override { input_->Close(); }

  Task<SqlResult<bool>> Next(Batch* out) override {
    for (;;) {
      CO_RETURN_IF_ERROR(CheckCancel(*context_));
      input_->Want(want_.Next());
      SqlResult<bool> more = co_await rows_.Next(out);
      CO_RETURN_IF_ERROR(more);
      if (!*more) {
        CO_ASSIGN_OR_RETURN(const bool again, NextPart());
        if (!again) co_return false;
        continue;
      }
      CO_ASSIGN_OR_RETURN(const std::vector<uint32_t> first, FirstOnes(*out));
      if (first.empty()) continue;
      if (first.size() < out->rows()) *out = Select(*out, first);
      co_return true;
    }
  }

 private:
  SqlResult<std::vector<uint32_t>> FirstOnes(const Batch& batch) {
    GroupTable::Columns key;
    for (int slot : node_.slots) key.push_back(&batch.column(static_cast<size_t>(slot)));
    if (node_.sorted) return ChangedOnes(key, batch.rows());
    if (in_order_ != nullptr) return in_order_->Insert(key, batch.rows());
    constexpr size_t kRowsPerCharge = 64;
    std::vector<uint32_t> first;
    for (size_t row = 0; row < batch.rows(); ++row) {
      const size_t hash = seen_.Hash(key, row);
      if (seen_.Find(key, row, hash) != GroupTable::kNone) continue;
      if (others_ != nullptr) {
        RETURN_IF_ERROR(others_->Add(batch, row, hash));
        continue;
      }
      seen_.Add(key, row, hash);
      first.push_back(static_cast<uint32_t>(row));
      if (first.size() % kRowsPerCharge == 0) RETURN_IF_ERROR(ChargeSeen());
    }
    RETURN_IF_ERROR(ChargeSeen());
    return first;
  }

  // The rows that differ from the one before.
  std::vector<uint32_t> ChangedOnes(const GroupTable::Columns& key, size_t rows) {
    std::vector<uint32_t> changed;
    for (size_t row = 0; row < rows; ++row) {
      bool same = row > 0 || !last_.empty();
      for (size_t i = 0; same && i < key.size(); ++i) {
        const Datum& before = row > 0 ? key[i]->Get(row - 1) : last_[i];
        same = CompareNullsLast(key[i]->type().id, before, key[i]->Get(row)) == 0;
      }
      if (!same) changed.push_back(static_cast<uint32_t>(row));
    }
    last_.clear();
    for (const Column* column : key) last_.push_back(column->Get(rows - 1));
    return changed;
  }

  SqlStatus ChargeSeen() {
    const int64_t added = seen_.bytes() - std::exchange(charged_bytes_, seen_.bytes());
    if (added == 0) return {};
    if (level_ == Partitions::kLevelsMax) return charges_.Add(added);
    ASSIGN_OR_RETURN(const bool full, charges_.AddOrSpill(added));
    if (full) others_ = std::make_unique<Partitions>(level_, node_.types, node_, context_);
    return {};
  }

  SqlResult<bool> NextPart() {
    if (others_ != nullptr) {
      ASSIGN_OR_RETURN(auto parts, std::exchange(others_, nullptr)->Finish());
      for (auto& part : parts) {
        if (part != nullptr) parts_.emplace_back(std::move(part), level_ + 1);
      }
    }
    if (parts_.empty()) return false;
    seen_.Clear();
    charges_.GiveBack(std::exchange(charged_bytes_, 0));
    rows_ = RowsToRead(std::move(parts_.back().first));
    level_ = parts_.back().second;
    parts_.pop_back();
    return true;
  }

  const DistinctNode& node_;
  ExecContext* const context_;
  const CursorPtr input_;
  RowsToRead rows_;
  Row last_;  // the values of the last row, where equal ones come one after the other
  GroupTable seen_;
  std::unique_ptr<RowSet> in_order_;  // if set, it replaces seen_
  Charges charges_;
  int64_t charged_bytes_ = 0;
  GrowingWant want_;
  int level_ = 0;                       // how often the rows at hand were dealt out
  std::unique_ptr<Partitions> others_;  // rows that there is no memory for
  std::vector<std::pair<std::unique_ptr<SpilledBatches>, int>> parts_;
};

}  // namespace

CursorPtr MakeDistinct(const DistinctNode& node, ExecContext* context) {
  return std::make_unique<DistinctCursor>(node, context);
}

}  // namespace steno::sql
