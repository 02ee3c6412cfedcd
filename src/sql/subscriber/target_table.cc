#include "sql/subscriber/target_table.h"

#include <fmt/format.h>

#include <algorithm>

#include "absl/strings/str_join.h"
#include "sql/exec/calls/routines.h"
#include "sql/expr/function.h"
#include "sql/replication/source.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

std::string AddParameter(const RemoteValue& value, BoundStatement* statement) {
  statement->parameters.push_back(value.text);
  return fmt::format("${}", statement->parameters.size());
}

}  // namespace

SqlStatus CheckTargetColumns(const TableDescriptor& local,
                             const std::vector<std::string>& columns) {
  for (const std::string& name : columns) {
    const ColumnDescriptor* const column = local.FindColumn(name);
    if (column != nullptr && !column->computed) continue;
    return errors::Make(
        sqlstate::kObjectNotInPrerequisiteState,
        fmt::format(
            "logical replication target relation \"{}\" is missing replicated column \"{}\"",
            local.name, name));
  }
  return {};
}

SqlResult<TargetTable> TargetTable::Make(const RemoteRelation& remote, const LocalTable& target) {
  const TableDescriptor& local = *target.table;
  std::vector<std::string> names;
  names.reserve(remote.columns.size());
  for (const RemoteRelation::Column& column : remote.columns) names.push_back(column.name);
  RETURN_IF_ERROR(CheckTargetColumns(local, names));
  const std::vector<IndexColumn>& primary = local.primary().columns;
  const auto in_primary = [&](const std::string& column) {
    return std::ranges::count(primary, local.FindColumn(column)->id, &IndexColumn::column_id) > 0;
  };
  // With the whole old row at hand, the local primary key finds it fastest.
  const bool by_primary =
      remote.full_identity && std::ranges::count_if(names, in_primary) == std::ssize(primary);
  TargetTable table;
  table.name_ = target.name;
  table.key_is_unique_ = !remote.full_identity || by_primary;
  table.has_triggers_ = std::ranges::any_of(local.triggers, [](const TriggerDescriptor& trigger) {
    return std::ranges::any_of(std::string_view("iud"), [&](char event) {
      return FiresOn(trigger, event, /*replica=*/true);
    });
  });
  for (const RemoteRelation::Column& column : remote.columns) {
    const ColumnDescriptor& own = *local.FindColumn(column.name);
    const TypeId type = IsTrueArray(own.type.id) ? ElementOf(own.type.id) : own.type.id;
    table.columns_.push_back({.name = QuotedName(column.name),
                              .is_key = by_primary ? in_primary(column.name) : column.is_key,
                              .fixed = own.identity == 'a',
                              .as_text = IsComposite(type) || EqualityOf(type) == nullptr});
  }
  for (const ColumnDescriptor& column : local.columns) {
    const bool writable =
        !column.hidden && !column.computed && column.state == ElementState::kPublic;
    if (writable && std::ranges::count(names, column.name) == 0) {
      table.local_columns_.push_back(QuotedName(column.name));
    }
  }
  return table;
}

bool TargetTable::has_fixed_column() const {
  return std::ranges::any_of(columns_, &Column::fixed);
}

BoundStatement TargetTable::Insert(std::span<const RemoteRow> rows) const {
  BoundStatement insert{"INSERT INTO " + name_, {}};
  std::string& sql = insert.sql;
  if (columns_.empty()) {
    sql += fmt::format(" SELECT FROM generate_series(1, {})", rows.size());
    return insert;
  }
  for (const Column& column : columns_)
    sql += (&column == columns_.data() ? " (" : ", ") + column.name;
  sql += ") OVERRIDING SYSTEM VALUE VALUES ";
  for (const RemoteRow& row : rows) {
    if (&row != rows.data()) sql += ", ";
    for (const RemoteValue& value : row) {
      sql += (&value == row.data() ? "(" : ", ") + AddParameter(value, &insert);
    }
    sql += ')';
  }
  return insert;
}

SqlStatus TargetTable::AddCondition(const RemoteRow& old_row, BoundStatement* statement) const {
  std::string condition;
  for (size_t i = 0; i < columns_.size(); ++i) {
    const Column& column = columns_[i];
    if (!column.is_key || old_row[i].unchanged) continue;
    condition +=
        (condition.empty() ? "" : " AND ") + column.name + (column.as_text ? "::text" : "");
    condition += old_row[i].text.has_value() ? " = " + AddParameter(old_row[i], statement)
                                             : std::string(" IS NULL");
  }
  if (columns_.empty() && !key_is_unique_) condition = "true";
  if (condition.empty()) {
    return errors::Make(sqlstate::kObjectNotInPrerequisiteState,
                        "the publisher sent no replica identity for " + name_);
  }
  // Each of several equal rows has a message of its own.
  statement->sql +=
      key_is_unique_
          ? " WHERE " + condition
          : fmt::format(" WHERE ctid = (SELECT ctid FROM {} WHERE {} LIMIT 1)", name_, condition);
  return {};
}

SqlResult<BoundStatement> TargetTable::Delete(const RemoteRow& old_row) const {
  BoundStatement statement{"DELETE FROM " + name_, {}};
  RETURN_IF_ERROR(AddCondition(old_row, &statement));
  return statement;
}

SqlResult<BoundStatement> TargetTable::Update(const RemoteRow& old_row,
                                              const RemoteRow& new_row) const {
  // Assigning a key costs more, so one that stays is left out unless the difference would show.
  const auto is_kept_key = [&](size_t i) { return columns_[i].is_key && old_row[i] == new_row[i]; };
  bool skips_keys = false;
  for (size_t i = 0; i < columns_.size() && !has_triggers_; ++i) {
    skips_keys = skips_keys || !(new_row[i].unchanged || columns_[i].fixed || is_kept_key(i));
  }
  BoundStatement update;
  std::string assignments;
  std::string guards;
  for (size_t i = 0; i < columns_.size(); ++i) {
    const Column& column = columns_[i];
    if (new_row[i].unchanged || (is_kept_key(i) && (skips_keys || column.fixed))) continue;
    const std::string equation = column.name + " = " + AddParameter(new_row[i], &update);
    if (column.fixed) {
      guards += " AND " + equation;
    } else {
      assignments += (assignments.empty() ? "" : ", ") + equation;
    }
  }
  update.sql =
      assignments.empty() ? "SELECT FROM " + name_ : "UPDATE " + name_ + " SET " + assignments;
  RETURN_IF_ERROR(AddCondition(old_row, &update));
  update.sql += guards;
  return update;
}

SqlResult<BoundStatement> TargetTable::Replace(const RemoteRow& old_row,
                                               const RemoteRow& new_row) const {
  ASSIGN_OR_RETURN(BoundStatement replace, Delete(old_row));
  std::vector<std::string> names = local_columns_;
  std::vector<std::string> values = local_columns_;
  for (size_t i = 0; i < columns_.size(); ++i) {
    names.push_back(columns_[i].name);
    values.push_back(new_row[i].unchanged ? columns_[i].name : AddParameter(new_row[i], &replace));
  }
  replace.sql = fmt::format(
      "WITH deleted AS ({} RETURNING *) "
      "INSERT INTO {} ({}) OVERRIDING SYSTEM VALUE SELECT {} FROM deleted",
      replace.sql, name_, absl::StrJoin(names, ", "), absl::StrJoin(values, ", "));
  return replace;
}

std::string TargetTable::DescribeRow(const RemoteRow& row) const {
  constexpr size_t kValueBytesMax = 100;
  std::vector<std::string> names;
  std::vector<std::string> values;
  for (size_t i = 0; i < columns_.size(); ++i) {
    if (!columns_[i].is_key) continue;
    const std::optional<std::string>& text = row[i].text;
    const bool omitted = row[i].unchanged || (text.has_value() && text->size() > kValueBytesMax);
    names.push_back(columns_[i].name);
    values.push_back(omitted ? "..." : text.value_or("null"));
  }
  if (names.empty()) return name_;
  return fmt::format("{} with key ({})=({})", name_, absl::StrJoin(names, ", "),
                     absl::StrJoin(values, ", "));
}

}  // namespace steno::sql
