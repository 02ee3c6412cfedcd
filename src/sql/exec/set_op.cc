// SetOp: INTERSECT and EXCEPT count the rows of the right input, and look for each row of the left
// one among them. Where there is no memory for more rows, those that are new go to disk, dealt out
// by their hash, and are compared part by part.
#include <memory>
#include <numeric>
#include <utility>

#include "base/check.h"
#include "sql/exec/buffers/group_table.h"
#include "sql/exec/buffers/spilled_batches.h"
#include "sql/exec/charges.h"
#include "sql/exec/sliced_input.h"

namespace steno::sql {
namespace {

class CompareCursor : public Cursor {
 public:
  CompareCursor(const SetOpNode& node, ExecContext* context)
      : node_(node),
        context_(context),
        left_input_(OpenNode(*node.inputs[0], context)),
        right_input_(OpenNode(*node.inputs[1], context)),
        left_(left_input_.get()),
        right_(right_input_.get()),
        rows_(IdsOf(node.types)),
        charges_(context, &node) {}

  void Want(int64_t rows) override { want_.Set(rows); }
  void Close() override {
    left_input_->Close();
    right_input_->Close();
  }

  Task<SqlResult<bool>> Next(Batch* out) override {
    for (;;) {
      CO_RETURN_IF_ERROR(CheckCancel(*context_));
      if (!std::exchange(counted_, true)) {
        SqlStatus counted = co_await CountRight();
        CO_RETURN_IF_ERROR(counted);
      }
      left_input_->Want(want_.Next());
      SqlResult<bool> more = co_await left_.Next(out);
      CO_RETURN_IF_ERROR(more);
      if (!*more) {
        CO_ASSIGN_OR_RETURN(const bool again, NextPart());
        if (!again) co_return false;
        continue;
      }
      CO_ASSIGN_OR_RETURN(const std::vector<uint32_t> wanted, WantedOnes(*out));
      if (wanted.empty()) continue;
      if (wanted.size() < out->rows()) *out = Select(*out, wanted);
      SetTypes(node_.types, out);
      co_return true;
    }
  }

 private:
  // What is on disk of both sides; null: nothing.
  struct Part {
    std::unique_ptr<SpilledBatches> left;
    std::unique_ptr<SpilledBatches> right;
    int level = 0;
  };
  struct Others {
    Partitions left;
    Partitions right;
  };

  static std::vector<TypeId> IdsOf(const std::vector<Type>& types) {
    std::vector<TypeId> ids;
    ids.reserve(types.size());
    for (Type type : types) ids.push_back(type.id);
    return ids;
  }

  static GroupTable::Columns KeyOf(const Batch& batch) {
    GroupTable::Columns key;
    for (size_t c = 0; c < batch.columns(); ++c) key.push_back(&batch.column(c));
    return key;
  }

  Task<SqlStatus> CountRight() {
    Batch batch;
    for (;;) {
      CO_RETURN_IF_ERROR(CheckCancel(*context_));
      SqlResult<bool> more = co_await right_.Next(&batch);
      CO_RETURN_IF_ERROR(more);
      if (!*more) co_return SqlStatus();
      const GroupTable::Columns key = KeyOf(batch);
      for (size_t row = 0; row < batch.rows(); ++row) {
        const size_t hash = rows_.Hash(key, row);
        const uint32_t found = rows_.Find(key, row, hash);
        if (found != GroupTable::kNone) {
          ++counts_[found];
        } else if (others_ != nullptr) {
          CO_RETURN_IF_ERROR(others_->right.Add(batch, row, hash));
        } else {
          CO_RETURN_IF_ERROR(Keep(key, row, hash, 1));
        }
      }
    }
  }

  SqlResult<std::vector<uint32_t>> WantedOnes(const Batch& batch) {
    const GroupTable::Columns key = KeyOf(batch);
    std::vector<uint32_t> wanted;
    for (size_t row = 0; row < batch.rows(); ++row) {
      const size_t hash = rows_.Hash(key, row);
      const uint32_t found = rows_.Find(key, row, hash);
      if (found == GroupTable::kNone && others_ != nullptr) {
        RETURN_IF_ERROR(others_->left.Add(batch, row, hash));
        continue;
      }
      ASSIGN_OR_RETURN(const bool is_wanted, found == GroupTable::kNone
                                                 ? IsWantedAlone(key, row, hash)
                                                 : IsWanted(found));
      if (is_wanted) wanted.push_back(static_cast<uint32_t>(row));
    }
    return wanted;
  }

  // For a row that the right side does not have.
  SqlResult<bool> IsWantedAlone(const GroupTable::Columns& key, size_t row, size_t hash) {
    if (node_.op == SetOpNode::Op::kIntersect) return false;
    // It comes once: the next one is found.
    if (!node_.all) RETURN_IF_ERROR(Keep(key, row, hash, 0));
    return true;
  }

  // For one that is in the table: the right side has it, or it was given before.
  SqlResult<bool> IsWanted(uint32_t found) {
    const bool intersects = node_.op == SetOpNode::Op::kIntersect;
    int64_t& count = counts_[found];
    if (!node_.all) return intersects && std::exchange(count, 0) > 0;
    // Each row takes one of the right side's away.
    if (count == 0) return !intersects;
    --count;
    return intersects;
  }

  SqlStatus Keep(const GroupTable::Columns& key, size_t row, size_t hash, int64_t count) {
    rows_.Add(key, row, hash);
    counts_.push_back(count);
    const int64_t bytes =
        rows_.bytes() + static_cast<int64_t>(counts_.size()) * static_cast<int64_t>(sizeof(count));
    const int64_t added = bytes - std::exchange(charged_bytes_, bytes);
    if (level_ == Partitions::kLevelsMax) return charges_.Add(added);
    ASSIGN_OR_RETURN(const bool full, charges_.AddOrSpill(added));
    if (full) {
      others_ = std::make_unique<Others>(
          Others{{level_, node_.types, node_, context_}, {level_, node_.types, node_, context_}});
    }
    return {};
  }

  SqlResult<bool> NextPart() {
    if (others_ != nullptr) {
      ASSIGN_OR_RETURN(auto left, others_->left.Finish());
      ASSIGN_OR_RETURN(auto right, others_->right.Finish());
      others_.reset();
      for (size_t i = 0; i < left.size(); ++i) {
        if (left[i] == nullptr) continue;
        parts_.push_back({std::move(left[i]), std::move(right[i]), level_ + 1});
      }
    }
    if (parts_.empty()) return false;
    rows_.Clear();
    counts_.clear();
    charges_.GiveBack(std::exchange(charged_bytes_, 0));
    left_ = RowsToRead(std::move(parts_.back().left));
    right_ = RowsToRead(std::move(parts_.back().right));
    level_ = parts_.back().level;
    parts_.pop_back();
    counted_ = false;
    return true;
  }

  const SetOpNode& node_;
  ExecContext* const context_;
  const CursorPtr left_input_;
  const CursorPtr right_input_;
  GrowingWant want_;  // of the left side
  RowsToRead left_;
  RowsToRead right_;
  bool counted_ = false;  // the right side at hand
  GroupTable rows_;
  std::vector<int64_t> counts_;  // of each: how many the right side has yet
  Charges charges_;
  int64_t charged_bytes_ = 0;
  int level_ = 0;                   // how often the rows at hand were dealt out
  std::unique_ptr<Others> others_;  // rows that there is no memory for
  std::vector<Part> parts_;
};

}  // namespace

CursorPtr MakeSetOp(const SetOpNode& node, ExecContext* context) {
  CHECK(node.op != SetOpNode::Op::kUnion) << "a union is planned as an Append";
  return std::make_unique<CompareCursor>(node, context);
}

}  // namespace steno::sql
