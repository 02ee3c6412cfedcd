#include "sql/subscriber/target_table.h"

#include <fmt/format.h>

#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/strings/str_join.h"
#include "sql/binder/standalone.h"
#include "sql/exec/calls/routines.h"
#include "sql/expr/eval.h"
#include "sql/expr/function.h"
#include "sql/replication/source.h"
#include "sql/types/compare.h"
#include "sql/types/errors.h"
#include "sql/types/io.h"
#include "sql/types/text/collation.h"

namespace steno::sql {
namespace {

// The type is declared, because a prepared statement keeps an inferred one after ALTER TABLE.
std::string AddParameter(Type type, std::optional<std::string> text, BoundStatement* statement) {
  statement->types.push_back(static_cast<uint32_t>(Uncollated(type.id)));
  statement->parameters.push_back(std::move(text));
  return fmt::format("${}", statement->parameters.size());
}

// Returns the value as a column of the type stores it, for example rounded. A value that does not
// fit is returned unchanged, and matches no row.
std::string AsStored(Type type, const std::string& text) {
  if (type.typmod < 0 || IsOwnType(type.id)) return text;
  const SqlResult<Datum> value = TextIn(Uncollated(type), text);
  if (!value.has_value()) return text;
  const SqlResult<std::string> stored = TextOut(Uncollated(type), *value);
  return stored.has_value() ? *stored : text;
}

// Returns a condition that holds if the column prints like the parameter.
std::string SameText(const std::string& column, const std::string& parameter) {
  return fmt::format(R"(format('%L', {0}) COLLATE "C" = format('%L', {1}))", column, parameter);
}

// What the publisher's rows get in a column that it does not send.
struct LocalValue {
  bool differs_by_row = false;
  std::optional<std::string> constant = {};  // its text, if it is known
};

LocalValue LocalValueOf(const ColumnDescriptor& column) {
  if (column.hidden || column.identity != 0 || column.computed ||
      column.default_expr.text().find("nextval('") != std::string::npos) {
    return {.differs_by_row = true};
  }
  if (column.default_expr.empty()) return {};
  // Without a catalog, this fails for the functions that users have made.
  const SqlResult<ExprPtr> expr = DefaultOf(column, /*view=*/nullptr);
  if (!expr.has_value()) return {};
  const Volatility volatility = VolatilityOf(**expr);
  if (volatility != Volatility::kImmutable) {
    return {.differs_by_row = volatility == Volatility::kVolatile};
  }
  // A default that fails, or is NULL, has filled no row's key.
  EvalContext context;
  const SqlResult<Datum> value = EvaluateConstant(**expr, context);
  if (!value.has_value() || value->is_null()) return {};
  const SqlResult<std::string> text = TextOut(column.type, *value);
  if (!text.has_value()) return {};
  return {.constant = *text};
}

// The clock and the transaction give one value to all rows of a transaction, but name no origin.
bool DependsOnTime(const ColumnDescriptor& column) {
  using enum TypeId;
  constexpr TypeId kTimes[] = {kDate, kTime, kTimeTz, kTimestamp, kTimestampTz};
  constexpr std::string_view kCalls[] = {"now(",        "current_date", "current_time", "localtime",
                                         "_timestamp(", "txid_",        "_xact_id"};
  const std::string text = absl::AsciiStrToLower(column.default_expr.text());
  return std::ranges::count(kTimes, column.type.id) > 0 ||
         std::ranges::any_of(
             kCalls, [&](std::string_view call) { return text.find(call) != std::string::npos; });
}

// Returns the columns of each index that no two rows can agree in.
std::vector<std::vector<const ColumnDescriptor*>> LocalKeysOf(const TableDescriptor& local) {
  std::vector<std::vector<const ColumnDescriptor*>> keys;
  for (const IndexDescriptor& index : local.indexes) {
    std::vector<const ColumnDescriptor*> key;
    key.reserve(index.columns.size());
    for (const IndexColumn& part : index.columns) {
      key.push_back(&local.columns[local.OrdinalOf(part.column_id)]);
    }
    const bool is_unique = index.unique && !index.partial() && index.state == ElementState::kPublic;
    if (index.primary || is_unique) keys.push_back(std::move(key));
  }
  return keys;
}

}  // namespace

BoundStatement LocalTable::AsOwner(std::string sql) const {
  return {.sql = std::move(sql), .names = {{table->id, name}}, .as_owner_of = table};
}

BoundStatement TruncateOf(std::span<const LocalTable> tables, bool restart_identity) {
  BoundStatement truncate;
  for (const LocalTable& local : tables) {
    truncate.sql += (truncate.sql.empty() ? "TRUNCATE " : ", ") + local.by_id();
    truncate.names.emplace_back(local.table->id, local.name);
  }
  if (restart_identity) truncate.sql += " RESTART IDENTITY";
  return truncate;
}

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
  table.local_ = target;
  table.full_identity_ = remote.full_identity;
  table.has_triggers_ = std::ranges::any_of(local.triggers, [](const TriggerDescriptor& trigger) {
    return std::ranges::any_of(std::string_view("iud"), [&](char event) {
      return FiresOn(trigger, event, /*replica=*/true);
    });
  });
  table.ExamineLocalKeys(remote, local);
  for (const RemoteRelation::Column& column : remote.columns) {
    const ColumnDescriptor& own = *local.FindColumn(column.name);
    if (!own.computed) table.assigned_.push_back(table.columns_.size());
    // In a whole row, a computed value adds nothing, and the two ends may disagree about it.
    const bool identifies = column.is_key && !(own.computed && remote.full_identity);
    table.columns_.push_back({.name = QuotedName(column.name),
                              .type = own.type,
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

void TargetTable::ExamineLocalKeys(const RemoteRelation& remote, const TableDescriptor& local) {
  const auto is_sent = [&](const ColumnDescriptor* column) {
    return std::ranges::count(remote.columns, column->name, &RemoteRelation::Column::name) > 0;
  };
  const auto identifies = [&](const ColumnDescriptor* column) {
    return std::ranges::any_of(remote.columns, [&](const RemoteRelation::Column& sent) {
      return sent.is_key && sent.name == column->name;
    });
  };
  const bool triggers_assign = std::ranges::any_of(local.triggers, [](const TriggerDescriptor& t) {
    return t.timing == 'b' && t.each_row &&
           (FiresOn(t, 'i', /*replica=*/true) || FiresOn(t, 'u', /*replica=*/true));
  });
  bool matches_one_row = false;
  may_have_duplicates_ = remote.full_identity;
  for (const auto& key : LocalKeysOf(local)) {
    const bool has_nulls = std::ranges::any_of(
        key, [](const ColumnDescriptor* column) { return !column->not_null && !column->hidden; });
    // Only under FULL identity can the values that are sent as a key be NULL.
    if (std::ranges::all_of(key, identifies) && !(has_nulls && remote.full_identity)) {
      matches_one_row = true;
    }
    if (has_nulls) continue;
    // A key like (shop, id) says that rows of several origins share the table.
    const bool tells_origin = std::ranges::any_of(key, identifies);
    bool admits_duplicates = false;
    for (const ColumnDescriptor* const column : key) {
      if (is_sent(column)) continue;
      const LocalValue value = LocalValueOf(*column);
      admits_duplicates = admits_duplicates || value.differs_by_row;
      if (!tells_origin || value.differs_by_row || EqualityOfColumn(*column) == Equality::kNone) {
        continue;
      }
      const bool is_filled =
          triggers_assign || !column->default_expr.empty() || column->domain != 0;
      if (value.constant.has_value() && !triggers_assign) {
        own_values_[QuotedName(column->name)] = {column->type, *value.constant};
      } else if (is_filled && !DependsOnTime(*column)) {
        filled_columns_.insert(QuotedName(column->name));
      }
    }
    // Equal rows are then no duplicates: all but one have come from elsewhere.
    if (!admits_duplicates) may_have_duplicates_ = false;
  }
  if (!matches_one_row) return;
  own_values_.clear();
  filled_columns_.clear();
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
  BoundStatement insert = local_.AsOwner("INSERT INTO " + local_.by_id());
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
      sql +=
          (i == assigned_[0] ? "(" : ", ") + AddParameter(columns_[i].type, row[i].text, &insert);
    }
    sql += ')';
  }
  return insert;
}

SqlStatus TargetTable::AddCondition(const RemoteRow& old_row, bool picks_one,
                                    BoundStatement* statement) const {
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
      continue;
    }
    const std::string parameter =
        AddParameter(column.type, AsStored(column.type, *value.text), statement);
    if (column.equality == Equality::kNone) {
      terms.push_back(SameText(column.name, parameter));
    } else {
      terms.push_back(column.name + " = " + parameter);
      // Only a preference, because the local column may store the value in another form.
      if (picks_one && column.equality == Equality::kLoose) {
        preferences.push_back(SameText(column.name, parameter) + " DESC");
      }
    }
  }
  if (assigned_.empty() && may_have_duplicates_) terms.emplace_back("true");
  if (terms.empty()) return NoReplicaIdentity();
  const std::string condition = absl::StrJoin(terms, " AND ");
  statement->sql += " WHERE " + condition;
  if (!picks_one) return {};
  // Each of several equal rows has a message of its own. At cluster format 8, a ctid alone
  // can match other rows too.
  statement->sql += fmt::format(" AND ctid = (SELECT ctid FROM {} WHERE {}{}{} LIMIT 1)",
                                local_.by_id(), condition, preferences.empty() ? "" : " ORDER BY ",
                                absl::StrJoin(preferences, ", "));
  return {};
}

SqlError TargetTable::NoReplicaIdentity() const {
  return errors::Make(sqlstate::kObjectNotInPrerequisiteState,
                      "the publisher sent no replica identity for " + name());
}

SqlResult<BoundStatement> TargetTable::Delete(const RemoteRow& old_row) const {
  BoundStatement statement = local_.AsOwner("DELETE FROM " + local_.by_id());
  RETURN_IF_ERROR(AddCondition(old_row, may_have_duplicates_, &statement));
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
  BoundStatement update = local_.AsOwner("");
  std::string assignments;
  std::string guards;
  for (const size_t i : assigned_) {
    const Column& column = columns_[i];
    if (new_row[i].unchanged || (is_kept_key(i) && (skips_keys || column.fixed))) continue;
    const std::string equation =
        column.name + " = " + AddParameter(column.type, new_row[i].text, &update);
    if (column.fixed) {
      guards += " AND " + equation;
    } else {
      assignments += (assignments.empty() ? "" : ", ") + equation;
    }
  }
  const std::string table = local_.by_id();
  update.sql =
      assignments.empty() ? "SELECT FROM " + table : "UPDATE " + table + " SET " + assignments;
  RETURN_IF_ERROR(AddCondition(old_row, may_have_duplicates_, &update));
  update.sql += guards;
  return update;
}

SqlResult<BoundStatement> TargetTable::Replace(const RemoteRow& old_row,
                                               const RemoteRow& new_row) const {
  ASSIGN_OR_RETURN(BoundStatement replace, Delete(old_row));
  // An UPDATE also counts no row if a trigger has suppressed it.
  std::vector<std::string> changes;
  for (const size_t i : assigned_) {
    if (!columns_[i].fixed) continue;
    changes.push_back(columns_[i].name + " IS DISTINCT FROM " +
                      AddParameter(columns_[i].type, new_row[i].text, &replace));
  }
  replace.sql += fmt::format(" AND ({})", absl::StrJoin(changes, " OR "));
  std::vector<std::string> names = local_columns_;
  std::vector<std::string> values = local_columns_;
  for (const size_t i : assigned_) {
    names.push_back(columns_[i].name);
    values.push_back(new_row[i].unchanged
                         ? columns_[i].name
                         : AddParameter(columns_[i].type, new_row[i].text, &replace));
  }
  replace.sql = fmt::format(
      "WITH deleted AS ({} RETURNING *) "
      "INSERT INTO {} ({}) OVERRIDING SYSTEM VALUE SELECT {} FROM deleted",
      replace.sql, local_.by_id(), absl::StrJoin(names, ", "), absl::StrJoin(values, ", "));
  return replace;
}

SqlResult<BoundStatement> TargetTable::SelectRows(const RemoteRow& old_row) const {
  BoundStatement select = local_.AsOwner("SELECT FROM " + local_.by_id());
  RETURN_IF_ERROR(AddCondition(old_row, /*picks_one=*/false, &select));
  return select;
}

SqlResult<BoundStatement> TargetTable::Refill(const RemoteRow& old_row,
                                              const std::string& column) const {
  ASSIGN_OR_RETURN(BoundStatement refill, Delete(old_row));
  std::vector<std::string> kept = local_columns_;
  std::erase(kept, column);
  for (const size_t i : assigned_) kept.push_back(columns_[i].name);
  refill.sql = fmt::format(
      "WITH deleted AS ({0} RETURNING *), fresh AS (INSERT INTO {1} ({2}) OVERRIDING SYSTEM VALUE "
      "SELECT {2} FROM deleted RETURNING {3}) SELECT FROM deleted, fresh WHERE deleted.{3} <> "
      "fresh.{3}",
      refill.sql, local_.by_id(), absl::StrJoin(kept, ", "), column);
  return refill;
}

SqlResult<BoundStatement> TargetTable::SelectForeignRows(const RemoteRow& old_row) const {
  ASSIGN_OR_RETURN(BoundStatement select, SelectRows(old_row));
  std::vector<std::string> terms;
  terms.reserve(own_values_.size());
  for (const auto& [column, value] : own_values_) {
    terms.push_back(column + " = " + AddParameter(value.first, value.second, &select));
  }
  select.sql += fmt::format(" AND NOT ({})", absl::StrJoin(terms, " AND "));
  return select;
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
  if (names.empty()) return name();
  return fmt::format("{} with key ({})=({})", name(), absl::StrJoin(names, ", "),
                     absl::StrJoin(values, ", "));
}

}  // namespace steno::sql
