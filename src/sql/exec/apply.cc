// Apply: runs its right side anew for each row of the left one: correlated subqueries and LATERAL.
// Where it runs often, the answers for all values are read at once, if the plan knows how.
#include <optional>
#include <string>
#include <unordered_map>
#include <utility>

#include "sql/exec/join_table.h"
#include "sql/exec/operators.h"
#include "sql/types/errors.h"
#include "sql/types/row_codec.h"
#include "sql/types/sqlstate.h"
#include "sql/types/values.h"

namespace steno::sql {
namespace {

class ApplyCursor : public Cursor {
 public:
  ApplyCursor(const ApplyNode& node, ExecContext* context)
      : node_(node),
        context_(context),
        left_(OpenNode(*node.inputs[0], context)),
        queue_(&node.types),
        charges_(context, &node) {}

  Task<SqlResult<bool>> Next(Batch* out) override {
    while (queue_.empty()) {
      CO_RETURN_IF_ERROR(CheckCancel(*context_));
      if (next_ >= batch_.rows()) {
        SqlResult<bool> more = co_await left_->Next(&batch_);
        CO_RETURN_IF_ERROR(more);
        if (!*more) break;
        next_ = 0;
      }
      SqlStatus read = co_await ReadWhole();
      CO_RETURN_IF_ERROR(read);
      if (whole_.has_value()) {
        keys_.Evaluate(batch_);
        // The key may fail for a row whose guard is false, so the right side decides from here on.
        if (next_ >= keys_.rows()) whole_.reset();
      }
      if (whole_.has_value()) {
        SqlStatus answered = co_await AnswerRows(out);
        CO_RETURN_IF_ERROR(answered);
        co_return true;
      }
      Row row = batch_.GetRow(next_++);
      SqlStatus applied = co_await ApplyTo(std::move(row));
      CO_RETURN_IF_ERROR(applied);
    }
    co_return queue_.Pop(out);
  }
  void Want(int64_t rows) override { left_->Want(rows); }
  void Close() override { left_->Close(); }

 private:
  bool is_join() const {
    return node_.mode == ApplyNode::Mode::kInner || node_.mode == ApplyNode::Mode::kLeft;
  }

  // The values that the right side depends on, exactly: 1.0 and 1.00 are equal and not the same.
  std::string ValuesOf(const Row& left) const {
    ValueEncoder values;
    uint32_t id = 0;
    for (const ApplyNode::Binding& binding : node_.bindings) {
      values.Add(++id, left[static_cast<size_t>(binding.slot)]);
    }
    return values.Take();
  }

  // Makes the right side's rows for the left row the answer at hand.
  Task<SqlStatus> RunRight(const Row& left) {
    if (answer_ != nullptr && node_.runs_once) co_return SqlStatus();
    std::string values = node_.remember ? ValuesOf(left) : std::string();
    if (!node_.remember || answers_bytes_ > kAnswersBytesMax) Forget();
    const auto [it, is_new] = answers_.try_emplace(std::move(values));
    answer_ = &it->second;
    if (!is_new) co_return SqlStatus();
    answers_bytes_ += static_cast<int64_t>(it->first.size());
    CO_RETURN_IF_ERROR(charges_.Add(static_cast<int64_t>(it->first.size())));
    co_return co_await ReadRight(left, &it->second);
  }

  // Once the right side has run often enough. It goes on to answer what the whole does not.
  Task<SqlStatus> ReadWhole() {
    const bool wanted =
        node_.whole != nullptr && !tried_whole_ && runs_ >= node_.runs_alone && queue_.empty();
    if (!wanted) co_return SqlStatus();
    tried_whole_ = true;
    const CursorPtr cursor = OpenNode(*node_.whole, context_);
    whole_.emplace(node_.right_keys, node_.whole->types.size(), context_, &node_);
    Batch batch;
    SqlStatus status;
    while (status.has_value()) {
      CO_RETURN_IF_ERROR(CheckCancel(*context_));
      SqlResult<bool> more = co_await cursor->Next(&batch);
      if (more.has_value() && !*more) break;
      if (more.has_value()) more = whole_->Add(batch, /*may_spill=*/false);
      if (!more.has_value()) status = more.error();
    }
    if (status.has_value()) {
      whole_->Seal();
      co_return status;
    }
    whole_.reset();
    // Answers that nobody asks for may fail, and there may be no memory for them.
    const bool others =
        ConcernsReadersOnly(status.error()) || status.error().sqlstate == sqlstate::kOutOfMemory;
    co_return others ? SqlStatus() : status;
  }

  // The rows of the batch at hand, each with its answer. REQUIRES: keys_ has their keys.
  Task<SqlStatus> AnswerRows(Batch* out) {
    Column answers(node_.types.back());
    std::vector<uint32_t> rows;
    for (; next_ < keys_.rows(); ++next_) {
      rows.push_back(static_cast<uint32_t>(next_));
      const uint32_t entry = whole_->Find(keys_, next_);
      if (entry != JoinTable::kNone) {
        const bool exists = node_.mode == ApplyNode::Mode::kExists;
        answers.Append(exists ? Datum::Bool(true)
                              : whole_->row(entry)[node_.whole->types.size() - 1]);
        continue;
      }
      if (!IsWanted(batch_.GetRow(next_))) {
        answers.Append(Datum::Null());
        continue;
      }
      if (!nothing_.has_value()) {
        // All values that it does not have come to the same.
        SqlStatus run = co_await RunRight(batch_.GetRow(next_));
        CO_RETURN_IF_ERROR(run);
        CO_ASSIGN_OR_RETURN(nothing_, AnswerOf(*answer_));
      }
      answers.Append(*nothing_);
    }
    if (rows.size() == batch_.rows()) {
      *out = std::move(batch_);
      batch_.Clear();
      next_ = 0;
    } else {
      *out = Select(batch_, rows);
    }
    out->AddColumn(std::move(answers));
    co_return SqlStatus();
  }

  void Forget() {
    answers_.clear();
    charges_.GiveBack(std::exchange(answers_bytes_, 0));
  }

  SqlStatus Keep(Row row, std::vector<Row>* rows) {
    const int64_t bytes = BytesOf(row);
    answers_bytes_ += bytes;
    rows->push_back(std::move(row));
    return charges_.Add(bytes);
  }

  Task<SqlStatus> ReadRight(const Row& left, std::vector<Row>* rows) {
    for (const ApplyNode::Binding& binding : node_.bindings) {
      context_->eval->exec_params[static_cast<size_t>(binding.exec_param)] =
          left[static_cast<size_t>(binding.slot)];
    }
    ++runs_;
    const CursorPtr right = OpenNode(*node_.inputs[1], context_);
    right->Want(RowsThatDecide(node_.mode));
    Batch batch;
    for (;;) {
      SqlResult<bool> more = co_await right->Next(&batch);
      CO_RETURN_IF_ERROR(more);
      if (!*more) break;
      for (size_t i = 0; i < batch.rows(); ++i) CO_RETURN_IF_ERROR(Keep(batch.GetRow(i), rows));
      const auto decide = static_cast<size_t>(RowsThatDecide(node_.mode));
      if (decide == 0 || rows->size() < decide) continue;
      right->Close();
      break;
    }
    co_return SqlStatus();
  }

  // A guard that fails decides nothing: the expression that it is from fails if it comes to it.
  bool IsWanted(const Row& left) const {
    if (is_join() || node_.condition == nullptr) return true;
    const SqlResult<Datum> passes = EvaluateOn(*node_.condition, left, *context_->eval);
    return !passes.has_value() || (!passes->is_null() && passes->as_bool());
  }

  Task<SqlStatus> ApplyTo(Row left) {
    if (!IsWanted(left)) {
      left.emplace_back();
      queue_.Push(std::move(left));
      co_return SqlStatus();
    }
    SqlStatus run = co_await RunRight(left);
    CO_RETURN_IF_ERROR(run);
    if (is_join()) co_return Join(left);
    CO_ASSIGN_OR_RETURN(left.emplace_back(), AnswerOf(*answer_));
    queue_.Push(std::move(left));
    co_return SqlStatus();
  }

  // The one value that the right side's rows stand for.
  SqlResult<Datum> AnswerOf(const std::vector<Row>& rows) const {
    switch (node_.mode) {
      case ApplyNode::Mode::kScalar:
        if (rows.size() > 1) return errors::CardinalityViolation();
        return rows.empty() ? Datum() : rows[0][0];
      case ApplyNode::Mode::kExists:
        return Datum::Bool(!rows.empty());
      case ApplyNode::Mode::kArray: {
        std::vector<Datum> elements;
        for (const Row& row : rows) elements.push_back(row[0]);
        const TypeId element = node_.inputs[1]->types[0].id;
        return Datum::FromArray(ArrayValue::Of(element, std::move(elements)));
      }
      case ApplyNode::Mode::kInner:
      case ApplyNode::Mode::kLeft:
        break;
    }
    return Datum();
  }

  SqlStatus Join(const Row& left) {
    bool matched = false;
    for (const Row& right : *answer_) {
      Row joined = Concat(left, right);
      if (node_.condition != nullptr) {
        ASSIGN_OR_RETURN(const Datum passes, EvaluateOn(*node_.condition, joined, *context_->eval));
        if (passes.is_null() || !passes.as_bool()) continue;
      }
      matched = true;
      queue_.Push(std::move(joined));
    }
    if (!matched && node_.mode == ApplyNode::Mode::kLeft) {
      queue_.Push(Concat(left, NullRow(node_.inputs[1]->types.size())));
    }
    return {};
  }

  const ApplyNode& node_;
  ExecContext* const context_;
  const CursorPtr left_;
  RowQueue queue_;
  Batch batch_;
  size_t next_ = 0;
  Charges charges_;
  // By the bound values, where the node remembers; else the last one alone.
  static constexpr int64_t kAnswersBytesMax = 8 << 20;
  std::unordered_map<std::string, std::vector<Row>> answers_;
  int64_t answers_bytes_ = 0;
  const std::vector<Row>* answer_ = nullptr;  // the one at hand
  int64_t runs_ = 0;                          // of the right side
  // The answers for all values: by keys, of which it has those that some row has.
  bool tried_whole_ = false;
  std::optional<JoinTable> whole_;
  BatchKeys keys_{node_.left_keys, context_->eval};
  std::optional<Datum> nothing_;  // the answer for what it does not have
};

}  // namespace

CursorPtr MakeApply(const ApplyNode& node, ExecContext* context) {
  return std::make_unique<ApplyCursor>(node, context);
}

}  // namespace steno::sql
