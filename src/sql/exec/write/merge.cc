// Merge: changes, removes and adds rows of a table, as each row of the input decides. All of it is
// read before the first row is written.
#include <algorithm>
#include <map>
#include <span>

#include "sql/catalog/catalog.h"
#include "sql/exec/buffers/row_storage.h"
#include "sql/exec/operators.h"
#include "sql/exec/returning_rows.h"
#include "sql/exec/row_writer.h"
#include "sql/exec/sliced_input.h"
#include "sql/exec/write/assigned_rows.h"
#include "sql/exec/write/change_queue.h"
#include "sql/exec/write/key_presence.h"
#include "sql/exec/write/key_set.h"
#include "sql/exec/write/pending_rows.h"
#include "sql/exec/write/row_triggers.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

using Action = MergeNode::Action;

ExprList ConditionsOf(const MergeNode& node) {
  ExprList conditions;
  for (const MergeNode::When& when : node.whens) {
    if (when.condition != nullptr) conditions.push_back(when.condition);
  }
  return conditions;
}

class MergeCursor : public Cursor {
 public:
  MergeCursor(const MergeNode& node, ExecContext* context)
      : node_(node),
        context_(context),
        input_(OpenBefore(ConditionsOf(node), *node.inputs[0], context)),
        width_(node.table->columns.size()),
        key_(static_cast<size_t>(RowKeyOrdinals(*node.table)[0])),
        writer_(node.table, &node.rules, node.foreign_keys, context),
        pending_(&writer_, context),
        returning_(node, context),
        seen_(RowStorageOf(*context)),
        one_by_one_(returning_.reads_session()) {
    std::vector<int> assigned;
    for (const MergeNode::When& when : node.whens) {
      if (when.action != Action::kUpdate) continue;
      for (const int ordinal : OrdinalsOf(when.values)) assigned.push_back(ordinal);
    }
    assigned = WithGenerated(std::move(assigned), node.rules);
    for (const char event : {'i', 'u', 'd'}) {
      triggers_[event] = std::make_unique<RowTriggers>(node.table, event, assigned, context, &due_);
      one_by_one_ = one_by_one_ || !triggers_[event]->idle();
    }
    for (const MergeNode::When& when : node.whens) {
      ExprList values;
      for (const Assignment& a : when.values) values.push_back(a.value);
      awaited_.push_back(Awaited::By(values));
      awaited_.back().routines = awaited_.back().routines || writer_.calls();
      one_by_one_ = one_by_one_ || awaited_.back().routines;
    }
    conditions_ = Awaited::By(ConditionsOf(node));
  }

  Task<SqlResult<bool>> Next(Batch* out) override {
    if (!std::exchange(done_, true)) CO_RETURN_IF_ERROR(co_await Run());
    co_return co_await returning_.Next(out);
  }
  int64_t affected_rows() const override { return affected_; }

 private:
  // Rows of the input in their order, each with the number of its WHEN.
  using Chosen = std::vector<std::pair<size_t, Row>>;

  static char EventOf(Action action) {
    return action == Action::kInsert ? 'i' : action == Action::kUpdate ? 'u' : 'd';
  }

  Task<SqlStatus> Begin() {
    for (const Action action : {Action::kInsert, Action::kUpdate, Action::kDelete}) {
      if (std::ranges::count(node_.whens, action, &MergeNode::When::action) == 0) continue;
      SqlStatus begun = co_await triggers_.at(EventOf(action))->Begin();
      CO_RETURN_IF_ERROR(begun);
    }
    co_return SqlStatus();
  }

  Task<SqlStatus> Finish() {
    SqlStatus finished = co_await writer_.Finish();
    CO_RETURN_IF_ERROR(finished);
    for (const char event : {'d', 'u', 'i'}) {
      finished = co_await triggers_.at(event)->Finish();
      CO_RETURN_IF_ERROR(finished);
    }
    co_return SqlStatus();
  }

  Task<SqlStatus> Run() {
    SqlStatus begun = co_await Begin();
    CO_RETURN_IF_ERROR(begun);
    const bool updates =
        std::ranges::count(node_.whens, Action::kUpdate, &MergeNode::When::action) > 0;
    if (!updates) pending_.NoteDeletionsLocked();
    // A volatile function in a condition sees what the earlier rows have changed.
    const bool in_turn = std::ranges::any_of(
        ConditionsOf(node_), [](const ExprPtr& e) { return CallsVolatileRoutine(*e); });
    Batch batch;
    RowBuffer gathered(RowStorageOf(*context_));  // each row ends with the number of its WHEN
    for (;;) {
      CO_RETURN_IF_ERROR(CheckCancel(*context_));
      SqlResult<bool> more = co_await input_.Next(in_turn ? 1 : kBatchRows, &batch);
      CO_RETURN_IF_ERROR(more);
      if (!*more) break;
      Chosen chosen;
      std::vector<kv::Key> changed;
      SqlStatus given = co_await Choose(&batch, &chosen, &changed);
      CO_RETURN_IF_ERROR(given);
      if (!changed.empty()) {
        // A locked value is the one that was read, or the transaction fails.
        const kv::GetOptions options{.lock = updates ? kv::LockStrength::kExclusive
                                                     : kv::LockStrength::kKeyExclusive};
        auto got = co_await GetPresence(context_->txn, std::move(changed), options);
        if (!got.has_value()) co_return FromKvError(got.error());
      }
      if (!one_by_one_ && !in_turn) {
        CO_RETURN_IF_ERROR(co_await KeepTogether(std::move(chosen)));
        continue;
      }
      for (auto& [number, row] : chosen) {
        row.push_back(Datum::Int(static_cast<int64_t>(number)));
        CO_RETURN_IF_ERROR(gathered.Add(std::move(row)));
      }
      if (in_turn) CO_RETURN_IF_ERROR(co_await KeepEach(gathered.Release()));
    }
    CO_RETURN_IF_ERROR(co_await KeepEach(std::move(gathered)));
    if (context_->changes != nullptr) CO_RETURN_IF_ERROR(co_await pending_.Announce());
    ChangeQueue::Step write = [this] { return pending_.Write(); };
    ChangeQueue::Step finish = [this] { return Finish(); };
    co_return co_await WriteOrQueue(std::move(write), std::move(finish), context_);
  }

  Task<SqlStatus> KeepEach(RowBuffer gathered) {
    for (size_t i = 0; i < gathered.size(); ++i) {
      CO_RETURN_IF_ERROR(CheckCancel(*context_));
      std::vector<Row> one(1);
      CO_ASSIGN_OR_RETURN(one[0], gathered.Take(i));
      const auto number = static_cast<size_t>(one[0].back().as_int());
      one[0].pop_back();
      SqlStatus kept = co_await Keep(number, std::move(one));
      CO_RETURN_IF_ERROR(kept);
      CO_RETURN_IF_ERROR(co_await returning_.ComputeIfReadsSession());
    }
    co_return SqlStatus();
  }

  // Gives each row to the first WHEN that wants it. *changed: the keys of rows that are to be
  // written.
  Task<SqlStatus> Choose(const Batch* batch, Chosen* chosen, std::vector<kv::Key>* changed) {
    for (size_t i = 0; i < batch->rows(); ++i) {
      Row row = batch->GetRow(i);
      size_t number = 0;
      SqlStatus found;
      if (conditions_.nothing()) {
        found = Find(row, &number);
      } else {
        std::function<SqlStatus()> find = [&] { return Find(row, &number); };
        found = co_await ComputeAwaited(context_, conditions_, 1, std::move(find));
      }
      CO_RETURN_IF_ERROR(found);
      if (number == node_.whens.size()) continue;
      const Action action = node_.whens[number].action;
      if (action == Action::kUpdate || action == Action::kDelete) {
        kv::Key key = PrimaryKeyOf(*node_.table, std::span(row).first(width_));
        CO_ASSIGN_OR_RETURN(const bool is_new, Claim(key, action));
        if (!is_new) {
          co_return errors::Make(sqlstate::kCardinalityViolation,
                                 "MERGE command cannot affect row a second time")
              .WithHint("Ensure that not more than one source row matches any one target row.");
        }
        changed->push_back(std::move(key));
      }
      if (action == Action::kNothing) continue;
      chosen->emplace_back(number, std::move(row));
    }
    co_return SqlStatus();
  }

  // Returns false if the statement changes the row already.
  SqlResult<bool> Claim(const kv::Key& key, Action action) {
    if (context_->changes == nullptr || !context_->changes->shares_rows()) return seen_.Insert(key);
    using Change = ChangeQueue::Change;
    const Change change = action == Action::kDelete ? Change::kDelete : Change::kUpdate;
    ASSIGN_OR_RETURN(const auto other, context_->changes->Claim(key, change));
    return !other.has_value();
  }

  // The number of the first WHEN that wants the row; that of all: none does.
  SqlStatus Find(const Row& row, size_t* number) const {
    const bool matched = !row[key_].is_null();
    for (*number = 0; *number < node_.whens.size(); ++*number) {
      const MergeNode::When& when = node_.whens[*number];
      if (when.matched != matched) continue;
      if (when.condition == nullptr) return {};
      ASSIGN_OR_RETURN(const Datum holds, EvaluateOn(*when.condition, row, *context_->eval));
      if (!holds.is_null() && holds.as_bool()) return {};
    }
    return {};
  }

  Task<SqlStatus> KeepTogether(Chosen chosen) {
    std::map<size_t, std::vector<Row>> by_when;
    for (auto& [number, row] : chosen) by_when[number].push_back(std::move(row));
    for (auto& [number, rows] : by_when) {
      SqlStatus kept = co_await Keep(number, std::move(rows));
      CO_RETURN_IF_ERROR(kept);
    }
    co_return SqlStatus();
  }

  // REQUIRES: a single row if one_by_one_.
  Task<SqlStatus> Keep(size_t number, std::vector<Row> rows) {
    const MergeNode::When& when = node_.whens[number];
    if (when.action != Action::kInsert) {
      SqlStatus checked =
          co_await writer_.CheckRows(rows, when.action == Action::kUpdate ? 'u' : 'd');
      CO_RETURN_IF_ERROR(checked);
    }
    if (when.action == Action::kDelete)
      co_return co_await FireAndKeep(number, rows, std::vector<Row>());
    for (std::span<Row> rest = rows; !rest.empty();) {
      AssignedRows assigned(rest, when.action == Action::kInsert);
      std::function<SqlStatus()> compute = [&] {
        return assigned.Compute(when.values, writer_, *context_->eval);
      };
      SqlStatus status =
          co_await ComputeAwaited(context_, awaited_[number], rest.size(), std::move(compute));
      CO_RETURN_IF_ERROR(status);
      const size_t count = assigned.rows().size();
      status = co_await FireAndKeep(number, rest.first(count), std::move(assigned.rows()));
      CO_RETURN_IF_ERROR(status);
      rest = rest.subspan(count);
    }
    co_return SqlStatus();
  }

  // `written` has the new row for each of `rows`, unless they are deleted.
  Task<SqlStatus> FireAndKeep(size_t number, std::span<Row> rows, std::vector<Row> written) {
    const MergeNode::When& when = node_.whens[number];
    RowTriggers* const triggers = triggers_.at(EventOf(when.action)).get();
    for (size_t i = 0; i < rows.size(); ++i) {
      const Row input = returning_.wanted() ? rows[i] : Row();
      rows[i].resize(width_);
      Row* const old_row = when.action == Action::kInsert ? nullptr : &rows[i];
      Row* const new_row = when.action == Action::kDelete ? nullptr : &written[i];
      CO_ASSIGN_OR_RETURN(const bool fails, old_row == nullptr ? writer_.IsUnroutable(written[i])
                                                               : SqlResult<bool>(false));
      if (triggers->fires_before() && !fails) {
        CO_ASSIGN_OR_RETURN(const bool wanted,
                            co_await triggers->Before(old_row, new_row, &pending_));
        if (!wanted) continue;
        SqlStatus computed = co_await writer_.ComputeWithCalls(&written);
        CO_RETURN_IF_ERROR(computed);
      }
      CO_RETURN_IF_ERROR(triggers->Note(old_row, new_row));
      if (returning_.wanted()) CO_RETURN_IF_ERROR(Return(input, old_row, new_row));
      CO_RETURN_IF_ERROR(AddPending(old_row, new_row));
      if (triggers->has_conditions()) CO_RETURN_IF_ERROR(co_await triggers->Test());
    }
    co_return SqlStatus();
  }

  SqlStatus Return(const Row& input, const Row* old_row, const Row* new_row) {
    Row row = new_row != nullptr ? *new_row : *old_row;
    if (new_row != nullptr) row.insert(row.end(), new_row->begin(), new_row->end());
    row.resize(2 * width_);
    row.push_back(Datum::String(old_row == nullptr   ? "INSERT"
                                : new_row == nullptr ? "DELETE"
                                                     : "UPDATE"));
    row.insert(row.end(), input.begin(), input.end());
    return returning_.Add(std::move(row));
  }

  // Moves from the rows. Either may be null.
  SqlStatus AddPending(Row* old_row, Row* new_row) {
    ++affected_;
    if (old_row == nullptr) return pending_.Insert(std::move(*new_row));
    if (new_row == nullptr) return pending_.Delete(std::move(*old_row));
    return pending_.Update(std::move(*old_row), std::move(*new_row));
  }

  const MergeNode& node_;
  ExecContext* const context_;
  SlicedInput input_;
  const size_t width_;  // of the table's rows
  const size_t key_;    // a column of the table that is NULL only where no row matched
  RowWriter writer_;
  PendingRows pending_;
  ReturningRows returning_;
  RowTriggers::DueRows due_;
  std::map<char, std::unique_ptr<RowTriggers>> triggers_;  // by event
  std::vector<Awaited> awaited_;                           // by the values of each WHEN
  Awaited conditions_;                                     // by the conditions of all
  KeySet seen_;                                            // of rows that are changed or removed
  bool one_by_one_;                                        // triggers or functions run for the rows
  bool done_ = false;
  int64_t affected_ = 0;
};

}  // namespace

CursorPtr MakeMerge(const MergeNode& node, ExecContext* context) {
  return std::make_unique<MergeCursor>(node, context);
}

}  // namespace steno::sql
