// What a RowWriter checks of one row by itself: policies, NOT NULL, CHECK and partition bounds.
// And which rows of an update these checks see.
#include <utility>

#include "sql/exec/row_writer.h"
#include "sql/exec/write/rule_calls.h"
#include "sql/plan/told_columns.h"
#include "sql/types/errors.h"

namespace steno::sql {

SqlStatus RowWriter::CheckPolicies(const Row& row, char policy) const {
  const bool is_there = policy == 'u' || policy == 'd';
  for (const CheckConstraint& check : rules_->checks) {
    if (check.policy != policy) continue;
    ASSIGN_OR_RETURN(const Datum holds, EvaluateOn(*check.predicate, row, *context_->eval));
    if (!holds.is_null() && holds.as_bool()) continue;
    if (policy == 'v') {
      return errors::Make(sqlstate::kObjectNotInPrerequisiteState,
                          "conflicting row is not visible through view \"" + check.view + "\"");
    }
    // INSERT .. ON CONFLICT calls the row that it meets a new one.
    return errors::InsufficientPrivilege(
        std::string(is_there && !reads_own_rows_ ? "target" : "new") +
        " row violates row-level security policy " +
        (check.name.empty() ? "" : "\"" + check.name + "\" ") +
        (is_there ? "(USING expression) " : "") + "for table \"" + table_->name + "\"");
  }
  return {};
}

SqlResult<bool> RowWriter::IsUnroutable(const Row& row) const {
  if (partitions_ == nullptr) return false;
  ASSIGN_OR_RETURN(const bool in_bounds, IsInBounds(rules_->bounds, row, *context_->eval));
  return !in_bounds;
}

SqlStatus RowWriter::CheckRow(const Row& row, char policy, bool is_proposed) const {
  // Before all else, which could tell of what the row is compared with.
  RETURN_IF_ERROR(CheckPolicies(row, policy));
  if (policy == 'u' || policy == 'd' || policy == 'v') return {};
  const auto failing = [&](SqlError error) {
    error.detail = DescribeFailingRow(*rules_, *table_, row);
    return error;
  };
  for (size_t i = 0; partitions_ == nullptr && i < table_->columns.size(); ++i) {
    const ColumnDescriptor& column = table_->columns[i];
    if (column.not_null && row[i].is_null()) {
      return AtTable(failing(errors::NotNullViolation(table_->name, column.name, "")), *table_);
    }
  }
  for (const CheckConstraint& check : rules_->checks) {
    if (!IsCondition(check) || check.policy != 0 || (is_proposed && !check.view.empty())) continue;
    ASSIGN_OR_RETURN(const Datum holds, EvaluateOn(*check.predicate, row, *context_->eval));
    if (!check.view.empty()) {
      // Unlike a constraint it wants to hear that the row is in the view.
      if (!holds.is_null() && holds.as_bool()) continue;
      return failing(
          errors::Make("44000", "new row violates check option for view \"" + check.view + "\""));
    }
    if (!holds.is_null() && !holds.as_bool()) {
      return AtTable(failing(errors::CheckViolation(table_->name, check.name, "")), *table_);
    }
  }
  ASSIGN_OR_RETURN(const bool in_bounds, IsInBounds(rules_->bounds, row, *context_->eval));
  if (in_bounds) return {};
  const std::string message =
      "new row for relation \"" + table_->name + "\" violates partition constraint";
  return AtTable(failing(errors::Make(sqlstate::kCheckViolation, message)), *table_);
}

Task<SqlStatus> RowWriter::Update(std::span<const Row> old_rows, std::vector<Row> new_rows) {
  if (calls_ && new_rows.size() > 1 && HasVolatileCheck(*rules_)) {
    return UpdateInTurn(old_rows, std::move(new_rows));
  }
  return UpdateTogether(old_rows, std::move(new_rows));
}

// A check may read the rows before. Once a row needs a taken key, the rest go together, because
// one of them may free it.
Task<SqlStatus> RowWriter::UpdateInTurn(std::span<const Row> old_rows, std::vector<Row> new_rows) {
  // As chunks, the rows can still take over each other's ranges under an exclusion constraint.
  const bool begins_chunks = !in_chunks();
  if (begins_chunks) BeginChunks();
  if (partitions_ != nullptr) partitions_->MoveAtOnce(true);
  size_t done = 0;
  for (; done + 1 < new_rows.size(); ++done) {
    const std::span<const Row> old_row = old_rows.subspan(done, 1);
    std::vector<Row> one(1, new_rows[done]);
    CO_ASSIGN_OR_RETURN(const bool waits, co_await NeedsTakenKey(old_row, one));
    if (waits) break;
    CO_RETURN_IF_ERROR(co_await UpdateTogether(old_row, std::move(one)));
  }
  if (partitions_ != nullptr) partitions_->MoveAtOnce(false);
  new_rows.erase(new_rows.begin(), new_rows.begin() + static_cast<ptrdiff_t>(done));
  CO_RETURN_IF_ERROR(co_await UpdateTogether(old_rows.subspan(done), std::move(new_rows)));
  if (begins_chunks) CO_RETURN_IF_ERROR(co_await EndChunks());
  co_return SqlStatus();
}

}  // namespace steno::sql
