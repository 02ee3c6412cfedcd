// Apply: runs its right side anew for each row of the left one: correlated subqueries and LATERAL.
// If the plan knows how, it reads the answers for a batch of rows, or for all values, at once.
// Otherwise the right side's scans may still share their first requests (first_pages.h).
#include <algorithm>
#include <optional>
#include <string>
#include <unordered_map>
#include <utility>

#include "sql/exec/buffers/first_pages.h"
#include "sql/exec/buffers/join_table.h"
#include "sql/exec/buffers/kept_rows.h"
#include "sql/exec/early_work.h"
#include "sql/exec/operators.h"
#include "sql/exec/subquery_array.h"
#include "sql/exec/work_table.h"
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
      if (joining_.has_value()) {
        CO_RETURN_IF_ERROR(JoinSome());
        continue;
      }
      if (next_ >= batch_.rows()) {
        SqlResult<bool> more = co_await left_->Next(&batch_);
        CO_RETURN_IF_ERROR(more);
        if (!*more) break;
        next_ = 0;
        ahead_end_ = 0;
      }
      SqlStatus read = co_await ReadWhole();
      CO_RETURN_IF_ERROR(read);
      if (whole_ != nullptr || batches_) {
        keys_.Evaluate(batch_);
        // The key may fail for a row whose guard is false, so the right side decides from here on.
        if (next_ >= keys_.rows()) {
          whole_.reset();
          batches_ = false;
        }
      }
      if (whole_ != nullptr) co_return co_await AnswerRows(whole_.get(), keys_.rows(), out);
      if (batches_) {
        const size_t end = EndOfBatched();
        CO_ASSIGN_OR_RETURN(const Answers answers, co_await ReadBatched(end));
        if (answers != nullptr) co_return co_await AnswerRows(answers.get(), end, out);
        batches_ = false;
      }
      if (reads_ahead_ && next_ >= ahead_end_) CO_RETURN_IF_ERROR(co_await ReadAhead());
      Row row = batch_.GetRow(next_++);
      SqlStatus applied = co_await ApplyTo(std::move(row));
      CO_RETURN_IF_ERROR(applied);
    }
    co_return queue_.Pop(out);
  }
  void Want(int64_t rows) override {
    wanted_ = rows;
    left_->Want(rows);
  }
  void Close() override { left_->Close(); }

 private:
  using Answers = std::unique_ptr<JoinTable>;  // by right_keys
  struct Joining {
    Row left;
    size_t next = 0;  // of answer_
    bool matched = false;
  };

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
    const bool has_spilled = answer_ != nullptr && answer_->has_spilled();
    if (!node_.remember || has_spilled || answers_bytes_ > kAnswersBytesMax) Forget();
    const auto [it, is_new] = answers_.try_emplace(std::move(values));
    answer_ = &it->second;
    if (!is_new) co_return SqlStatus();
    answers_bytes_ += static_cast<int64_t>(it->first.size());
    CO_RETURN_IF_ERROR(charges_.AddBeyond(static_cast<int64_t>(it->first.size())));
    co_return co_await ReadRight(left, &it->second);
  }

  // Once the right side has run often enough. It goes on to answer what the whole does not.
  Task<SqlStatus> ReadWhole() {
    const bool wanted =
        node_.whole != nullptr && !tried_whole_ && runs_ >= node_.runs_alone && queue_.empty();
    if (!wanted) co_return SqlStatus();
    tried_whole_ = true;
    CO_ASSIGN_OR_RETURN(whole_, co_await ReadAnswers(node_.whole.get()));
    co_return SqlStatus();
  }

  // If the reader wants few rows, the batches start small and double.
  size_t EndOfBatched() const {
    if (wanted_ <= 0) return keys_.rows();
    return next_ + std::min(keys_.rows() - next_, static_cast<size_t>(std::max(wanted_, runs_)));
  }

  // Returns the keys of the wanted rows from next_ to `end`. A key that came twice would join, and
  // so be aggregated, twice.
  SqlResult<Batch> DistinctKeys(size_t end) const {
    std::vector<uint32_t> rows;
    for (size_t i = next_; i < end; ++i) {
      if (keys_.usable(i) && IsWanted(batch_.GetRow(i))) rows.push_back(static_cast<uint32_t>(i));
    }
    JoinTable seen(node_.left_keys, node_.inputs[0]->types.size(), context_, &node_);
    RETURN_IF_ERROR(seen.Add(Select(batch_, rows), /*may_spill=*/false));
    seen.Seal();
    std::vector<Type> types;
    for (const ExprPtr& key : node_.left_keys) types.push_back(key->type);
    Batch distinct(types);
    for (size_t entry = 0; entry < rows.size(); ++entry) {
      if (seen.Find(keys_, rows[entry]) != entry) continue;
      Row row;
      for (size_t key = 0; key < keys_.size(); ++key) row.push_back(keys_.Get(key, rows[entry]));
      distinct.AppendRow(std::move(row));
    }
    return distinct;
  }

  Task<SqlResult<Answers>> ReadBatched(size_t end) {
    const EarlyWork work(context_->routines);
    const SqlResult<Batch> keys = DistinctKeys(end);
    if (!keys.has_value()) co_return GiveUp(work, keys.error());
    auto table = std::make_shared<WorkTable>(node_, context_);
    const SqlStatus added = keys->rows() == 0 ? SqlStatus() : table->Add(*keys);
    if (!added.has_value()) co_return GiveUp(work, added.error());
    runs_ += static_cast<int64_t>(keys->rows());
    context_->shared.work_tables[node_.work_table] = std::move(table);
    SqlResult<Answers> answers = co_await ReadAnswers(node_.batched.get());
    context_->shared.work_tables.erase(node_.work_table);
    co_return answers;
  }

  // Returns null if the right side has to answer row by row.
  Task<SqlResult<Answers>> ReadAnswers(const PhysicalNode* plan) {
    const EarlyWork work(context_->routines);
    const CursorPtr cursor = OpenNode(*plan, context_);
    auto answers =
        std::make_unique<JoinTable>(node_.right_keys, plan->types.size(), context_, &node_);
    Batch batch;
    for (;;) {
      CO_RETURN_IF_ERROR(CheckCancel(*context_));
      SqlResult<bool> more = co_await cursor->Next(&batch);
      if (more.has_value() && !*more) break;
      if (more.has_value()) more = answers->Add(batch, /*may_spill=*/false);
      if (!more.has_value()) co_return GiveUp(work, more.error());
    }
    answers->Seal();
    co_return std::move(answers);
  }

  // Answers that nobody asks for may fail, and there may be no memory for them.
  static SqlResult<Answers> GiveUp(const EarlyWork& work, const SqlError& error) {
    const bool lacks_memory = error.sqlstate == sqlstate::kOutOfMemory && !work.has_effects();
    if (work.MayPostpone(error) || lacks_memory) return Answers();
    return error;
  }

  // The rows from next_ to `end`, each with its answer. REQUIRES: keys_ has their keys.
  Task<SqlResult<bool>> AnswerRows(const JoinTable* known, size_t end, Batch* out) {
    Column answers(node_.types.back());
    std::vector<uint32_t> rows;
    for (; next_ < end; ++next_) {
      rows.push_back(static_cast<uint32_t>(next_));
      const uint32_t entry = known->Find(keys_, next_);
      if (entry != JoinTable::kNone) {
        const bool exists = node_.mode == ApplyNode::Mode::kExists;
        answers.Append(exists ? Datum::Bool(true)
                              : known->row(entry)[node_.whole->types.size() - 1]);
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
        CO_ASSIGN_OR_RETURN(nothing_, AnswerOf(answer_->in_memory()));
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
    co_return true;
  }

  void Forget() {
    answers_.clear();
    answers_bytes_ = 0;
    charges_.GiveBackAll();
  }

  SqlStatus Keep(Row row, KeptRows* rows) {
    answers_bytes_ += BytesOf(row);
    if (is_join()) return rows->Add(std::move(row), *context_, &charges_);
    return rows->AddInMemory(std::move(row), &charges_);
  }

  void Bind(const Row& left) {
    for (const ApplyNode::Binding& binding : node_.bindings) {
      context_->eval->exec_params[static_cast<size_t>(binding.exec_param)] =
          left[static_cast<size_t>(binding.slot)];
    }
  }

  // Reads the first pages for the rows from next_ on. If few are wanted, that is for few at first.
  Task<SqlStatus> ReadAhead() {
    size_t rows = batch_.rows() - next_;
    if (wanted_ > 0) rows = std::min(rows, static_cast<size_t>(std::max(wanted_, runs_)));
    if (rows < 2) co_return SqlStatus();
    if (first_pages_ == nullptr) {
      Bind(batch_.GetRow(next_));
      first_pages_ = FirstPages::Of(node_, context_);
      reads_ahead_ = first_pages_ != nullptr;
      if (!reads_ahead_) co_return SqlStatus();
    }
    ahead_end_ = next_ + std::min(rows, first_pages_->rows_max());
    for (size_t i = next_; i < ahead_end_; ++i) {
      const Row left = batch_.GetRow(i);
      if (!IsWanted(left) || (node_.remember && answers_.contains(ValuesOf(left)))) continue;
      Bind(left);
      first_pages_->List();
    }
    co_return co_await first_pages_->Read();
  }

  Task<SqlStatus> ReadRight(const Row& left, KeptRows* rows) {
    Bind(left);
    for (const ApplyNode::Binding& binding : node_.bindings)
      RenewCtes(binding.exec_param, context_);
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
    if (is_join()) {
      joining_ = Joining{.left = std::move(left)};
      co_return JoinSome();
    }
    CO_ASSIGN_OR_RETURN(left.emplace_back(), AnswerOf(answer_->in_memory()));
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
        return SubqueryArray(node_.inputs[1]->types[0], std::move(elements), *context_->eval);
      }
      case ApplyNode::Mode::kInner:
      case ApplyNode::Mode::kLeft:
        break;
    }
    return Datum();
  }

  // Continues with joining_, until its end or until a batch is full.
  SqlStatus JoinSome() {
    auto& [left, next, matched] = *joining_;
    while (next < answer_->size()) {
      if (queue_.full()) return {};
      ASSIGN_OR_RETURN(const Row* const right, answer_->Peek(next++));
      Row joined = Concat(left, *right);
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
    joining_.reset();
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
  std::unordered_map<std::string, KeptRows> answers_;
  int64_t answers_bytes_ = 0;
  std::optional<Joining> joining_;
  const KeptRows* answer_ = nullptr;  // the one at hand
  int64_t runs_ = 0;                  // of the right side
  // The answers for all values: by keys, of which it has those that some row has.
  bool tried_whole_ = false;
  Answers whole_;
  bool batches_ = node_.batched != nullptr;
  // Reading ahead evaluates a guard twice.
  bool reads_ahead_ =
      node_.reads_ahead && (is_join() || node_.condition == nullptr ||
                            VolatilityOf(*node_.condition) != Volatility::kVolatile);
  std::shared_ptr<FirstPages> first_pages_;
  size_t ahead_end_ = 0;  // of batch_: the rows that it has read for
  int64_t wanted_ = 0;
  BatchKeys keys_{node_.left_keys, context_->eval};
  std::optional<Datum> nothing_;  // the answer for what it does not have
};

}  // namespace

CursorPtr MakeApply(const ApplyNode& node, ExecContext* context) {
  return std::make_unique<ApplyCursor>(node, context);
}

}  // namespace steno::sql
