#include "sql/exec/row_triggers.h"

#include <algorithm>
#include <iterator>
#include <set>
#include <utility>

#include "sql/exec/operators.h"

namespace steno::sql {

std::vector<int> OrdinalsOf(const std::vector<Assignment>& assignments) {
  std::vector<int> ordinals;
  for (const Assignment& assignment : assignments) ordinals.push_back(assignment.ordinal);
  return ordinals;
}

std::vector<int> WithGenerated(std::vector<int> assigned, const RowRules& rules) {
  for (const Assignment& generated : rules.computed) {
    std::set<int> sources;
    CollectColumns(*generated.value, &sources);
    const bool follows =
        std::ranges::any_of(assigned, [&](int ordinal) { return sources.contains(ordinal); });
    if (follows) assigned.push_back(generated.ordinal);
  }
  return assigned;
}

RowTriggers::RowTriggers(TablePtr table, char event, std::vector<int> assigned,
                         ExecContext* context)
    : table_(std::move(table)),
      event_(event),
      assigned_(std::move(assigned)),
      context_(*context),
      idle_(context->routines == nullptr ||
            std::ranges::none_of(table_->triggers, [&](const TriggerDescriptor& trigger) {
              return FiresOn(trigger, event, context->replica);
            })) {}

bool RowTriggers::Has(char timing, bool each_row) const {
  return std::ranges::any_of(table_->triggers, [&](const TriggerDescriptor& trigger) {
    return FiresOn(trigger, event_, context_.replica) && trigger.timing == timing &&
           trigger.each_row == each_row;
  });
}

bool RowTriggers::SeesWritten() const {
  return std::ranges::any_of(table_->triggers, [&](const TriggerDescriptor& trigger) {
    const bool sees = trigger.each_row || !trigger.old_table.empty() || !trigger.new_table.empty();
    return sees && trigger.timing == 'a' && FiresOn(trigger, event_, context_.replica);
  });
}

Task<SqlStatus> RowTriggers::Begin() {
  if (idle_ || shared_ != nullptr) co_return SqlStatus();
  std::shared_ptr<TriggeredChange>& shared = context_.triggered[{table_->id, event_}];
  if (shared == nullptr) shared = std::make_shared<TriggeredChange>();
  shared_ = shared;
  shared_->assigned.insert(shared_->assigned.end(), assigned_.begin(), assigned_.end());
  if (shared_->open++ > 0 || !Has('b', false)) co_return SqlStatus();
  co_return co_await context_.routines->FireStatement(Change(), 'b', nullptr, nullptr);
}

Task<SqlResult<bool>> RowTriggers::Before(const Row* old_row, Row* new_row) {
  if (!fires_before()) co_return true;
  CO_RETURN_IF_ERROR(CheckCancel(context_));
  co_return co_await context_.routines->FireBefore(Change(), old_row, new_row);
}

SqlStatus RowTriggers::Note(const Row* old_row, const Row* new_row) {
  if (idle_ || !SeesWritten()) return {};
  for (const auto& [row, rows] : {std::pair(old_row, &old_rows_), std::pair(new_row, &new_rows_)}) {
    if (row == nullptr) continue;
    RETURN_IF_ERROR(context_.memory.Charge(BytesOf(*row)));
    rows->push_back(*row);
  }
  return {};
}

SqlStatus RowTriggers::NoteInserted(const std::vector<Row>& rows) {
  if (idle_) return {};
  for (const Row& row : rows) RETURN_IF_ERROR(Note(nullptr, &row));
  return {};
}

Task<SqlStatus> RowTriggers::Finish() {
  if (shared_ == nullptr) co_return SqlStatus();
  const std::shared_ptr<TriggeredChange> shared = std::exchange(shared_, nullptr);
  // What the triggers' own changes fire has its own turn.
  std::vector<Row> old_rows = std::exchange(old_rows_, {});
  std::vector<Row> new_rows = std::exchange(new_rows_, {});
  for (size_t i = 0; Has('a', true) && i < std::max(old_rows.size(), new_rows.size()); ++i) {
    CO_RETURN_IF_ERROR(CheckCancel(context_));
    const Row* const old_row = i < old_rows.size() ? &old_rows[i] : nullptr;
    const Row* const new_row = i < new_rows.size() ? &new_rows[i] : nullptr;
    SqlStatus fired = co_await context_.routines->FireAfter(Change(), old_row, new_row);
    CO_RETURN_IF_ERROR(fired);
  }
  const bool last = --shared->open == 0;
  if (last) context_.triggered.erase({table_->id, event_});
  if (!Has('a', false)) co_return SqlStatus();
  std::ranges::move(old_rows, std::back_inserter(shared->old_rows));
  std::ranges::move(new_rows, std::back_inserter(shared->new_rows));
  if (!last) co_return SqlStatus();
  ChangedRows all = {table_, event_, &shared->assigned};
  co_return co_await context_.routines->FireStatement(std::move(all), 'a', &shared->old_rows,
                                                      &shared->new_rows);
}

}  // namespace steno::sql
