#include "sql/subscriber/target_table.h"

#include <fmt/format.h>

#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/strings/str_join.h"
#include "sql/exec/calls/routines.h"
#include "sql/expr/function.h"
#include "sql/replication/source.h"
#include "sql/types/compare.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

std::string AddParameter(const RemoteValue& value, BoundStatement* statement) {
  statement->parameters.push_back(value.text);
  return fmt::format("${}", statement->parameters.size());
}

// Returns a condition that holds if the column prints like the value. COALESCE gives the parameter
// the column's type, so that the publisher's way of printing it does not matter.
std::string SameText(const std::string& column, const RemoteValue& value,
                     BoundStatement* statement) {
  return fmt::format(R"(format('%L', {0}) COLLATE "C" = format('%L', coalesce({1}, {0})))", column,
                     AddParameter(value, statement));
}

bool HasLiteralDefault(const ColumnDescriptor& column) {
  const std::string& text = column.default_expr;
  return !column.computed && !text.empty() && (text[0] == '\'' || absl::ascii_isdigit(text[0]));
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

bool IsGeneratedColumn(const TableDescriptor& local, const std::string& column) {
  const ColumnDescriptor* const found = local.FindColumn(column);
  return found != nullptr && found->computed;
}

SqlResult<TargetTable> TargetTable::Make(const RemoteRelation& remote, const LocalTable& target,
                                         const std::vector<std::string>& generated) {
  const TableDescriptor& local = *target.table;
  std::vector<std::string> names;
  names.reserve(remote.columns.size());
  for (const RemoteRelation::Column& column : remote.columns) names.push_back(column.name);
  std::vector<std::string> assigned = names;
  std::erase_if(assigned, [&](const std::string& name) {
    return IsGeneratedColumn(local, name) && std::ranges::count(generated, name) > 0;
  });
  RETURN_IF_ERROR(CheckTargetColumns(local, assigned));
  const std::vector<IndexColumn>& primary = local.primary().columns;
  const auto in_primary = [&](const std::string& column) {
    return std::ranges::count(primary, local.FindColumn(column)->id, &IndexColumn::column_id) > 0;
  };
  // With the whole old row at hand, the local primary key finds it fastest.
  const bool by_primary =
      remote.full_identity && std::ranges::count_if(names, in_primary) == std::ssize(primary);
  TargetTable table;
  table.name_ = target.name;
  table.full_identity_ = remote.full_identity;
  table.has_triggers_ = std::ranges::any_of(local.triggers, [](const TriggerDescriptor& trigger) {
    return std::ranges::any_of(std::string_view("iud"), [&](char event) {
      return FiresOn(trigger, event, /*replica=*/true);
    });
  });
  // If the rest of the primary key is constant for the publisher's rows, then equal rows are not
  // duplicates: all but one have come from elsewhere.
  const bool rejects_duplicates = std::ranges::all_of(primary, [&](const IndexColumn& part) {
    const ColumnDescriptor& column = local.columns[local.OrdinalOf(part.column_id)];
    return !column.hidden && (std::ranges::count(names, column.name) > 0 ||
                              (HasLiteralDefault(column) && !table.has_triggers_));
  });
  table.may_have_duplicates_ = remote.full_identity && !rejects_duplicates;
  for (const RemoteRelation::Column& column : remote.columns) {
    const ColumnDescriptor& own = *local.FindColumn(column.name);
    if (!own.computed) table.assigned_.push_back(table.columns_.size());
    // In a whole row, a computed value adds nothing, and the two ends may disagree about it.
    const bool identifies = column.is_key && !(own.computed && remote.full_identity);
    table.columns_.push_back({.name = QuotedName(column.name),
                              .is_key = by_primary ? in_primary(column.name) : identifies,
                              .fixed = own.identity == 'a',
                              .equality = EqualityOfColumn(own)});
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

TargetTable::Equality TargetTable::EqualityOfColumn(const ColumnDescriptor& column) {
  using enum TypeId;
  const TypeId type = IsTrueArray(column.type.id) ? ElementOf(column.type.id) : column.type.id;
  if (IsComposite(type) || !IsComparable(type) || EqualityOf(type) == nullptr) {
    return Equality::kNone;
  }
  constexpr TypeId kExactTypes[] = {kBool,  kInt2, kInt4, kInt8,      kText,       kVarchar,
                                    kBytea, kUuid, kDate, kTimestamp, kTimestampTz};
  return std::ranges::count(kExactTypes, type) > 0 ? Equality::kExact : Equality::kLoose;
}

bool TargetTable::has_fixed_column() const {
  return std::ranges::any_of(columns_, &Column::fixed);
}

BoundStatement TargetTable::Insert(std::span<const RemoteRow> rows) const {
  BoundStatement insert{"INSERT INTO " + name_, {}};
  std::string& sql = insert.sql;
  if (assigned_.empty()) {
    sql += fmt::format(" SELECT FROM generate_series(1, {})", rows.size());
    return insert;
  }
  for (const size_t i : assigned_) sql += (i == assigned_[0] ? " (" : ", ") + columns_[i].name;
  sql += ") OVERRIDING SYSTEM VALUE VALUES ";
  for (const RemoteRow& row : rows) {
    if (&row != rows.data()) sql += ", ";
    for (const size_t i : assigned_) {
      sql += (i == assigned_[0] ? "(" : ", ") + AddParameter(row[i], &insert);
    }
    sql += ')';
  }
  return insert;
}

SqlStatus TargetTable::AddCondition(const RemoteRow& old_row, BoundStatement* statement) const {
  std::vector<std::string> terms;
  std::vector<std::string> preferences;
  for (size_t i = 0; i < columns_.size(); ++i) {
    const Column& column = columns_[i];
    const RemoteValue& value = old_row[i];
    if (!column.is_key || value.unchanged) continue;
    if (!value.text.has_value()) {
      // A key has no NULLs. This is a partition whose replica identity is not that of its root.
      if (!full_identity_) return NoReplicaIdentity();
      terms.push_back(column.name + (column.equality == Equality::kNone ? "::text" : "") +
                      " IS NULL");
    } else if (column.equality == Equality::kNone) {
      terms.push_back(SameText(column.name, value, statement));
    } else {
      terms.push_back(column.name + " = " + AddParameter(value, statement));
      // Only a preference, because the local column may store the value in another form.
      if (may_have_duplicates_ && column.equality == Equality::kLoose) {
        preferences.push_back(SameText(column.name, value, statement) + " DESC");
      }
    }
  }
  if (assigned_.empty() && may_have_duplicates_) terms.emplace_back("true");
  if (terms.empty()) return NoReplicaIdentity();
  const std::string condition = absl::StrJoin(terms, " AND ");
  statement->sql += " WHERE " + condition;
  if (!may_have_duplicates_) return {};
  // Each of several equal rows has a message of its own. A ctid alone can match other rows too: it
  // is derived from the key, and partitions have keys of their own.
  statement->sql +=
      fmt::format(" AND ctid = (SELECT ctid FROM {} WHERE {}{}{} LIMIT 1)", name_, condition,
                  preferences.empty() ? "" : " ORDER BY ", absl::StrJoin(preferences, ", "));
  return {};
}

SqlError TargetTable::NoReplicaIdentity() const {
  return errors::Make(sqlstate::kObjectNotInPrerequisiteState,
                      "the publisher sent no replica identity for " + name_);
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
  for (const size_t i : assigned_) {
    if (has_triggers_) break;
    skips_keys = skips_keys || !(new_row[i].unchanged || columns_[i].fixed || is_kept_key(i));
  }
  BoundStatement update;
  std::string assignments;
  std::string guards;
  for (const size_t i : assigned_) {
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
  for (const size_t i : assigned_) {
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
