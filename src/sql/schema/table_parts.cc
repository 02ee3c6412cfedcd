// Columns, keys and checks of tables, from their definitions.
#include <fmt/format.h>

#include <algorithm>

#include "sql/binder/standalone.h"
#include "sql/binder/stored/computed.h"
#include "sql/binder/stored/lookups.h"
#include "sql/schema/table/sequence.h"
#include "sql/types/errors.h"
#include "sql/types/row_codec.h"
#include "sql/types/text/collation.h"

namespace steno::sql {
namespace {

using Constraint = ast::Constraint;

// As many as PostgreSQL can count of a table.
constexpr size_t kChecksMax = 32767;

}  // namespace

SqlError Unsupported(std::string what) {
  return errors::FeatureNotSupported(std::move(what) + " is not supported");
}

SqlStatus CheckDefinition(const ast::ColumnDef& definition) {
  constexpr std::string_view kSystemColumns[] = {"tableoid", "ctid", "xmin",
                                                 "xmax",     "cmin", "cmax"};
  if (std::find(std::begin(kSystemColumns), std::end(kSystemColumns), definition.name) !=
      std::end(kSystemColumns)) {
    return errors::Make(
        sqlstate::kDuplicateColumn,
        fmt::format("column name \"{}\" conflicts with a system column name", definition.name));
  }
  return {};
}

SqlStatus CheckColumnType(const ColumnDescriptor& column) {
  if (CollationOf(column.type.id) == kOpenCollation) {
    return errors::Make(sqlstate::kIndeterminateCollation,
                        fmt::format("no collation was derived for column \"{}\" with collatable "
                                    "type {}",
                                    column.name, FormatType(column.type.id)))
        .WithHint("Use the COLLATE clause to set the collation explicitly.");
  }
  const bool pseudo =
      CategoryOf(column.type.id) == TypeCategory::kPseudo || column.type.id == TypeId::kUnknown;
  if (!pseudo) return {};
  return errors::Make(
      sqlstate::kInvalidTableDefinition,
      fmt::format("column \"{}\" has pseudo-type {}", column.name, FormatType(column.type)));
}

namespace {

// At most one of them says where the column's values come from.
SqlStatus CheckTogether(const ast::ColumnDef& definition, const ColumnDescriptor& column,
                        bool has_default, std::string_view table) {
  const bool identity = column.identity != 0;
  const char* const both = identity && has_default          ? "default and identity"
                           : column.computed && has_default ? "default and generation expression"
                           : column.computed && identity    ? "identity and generation expression"
                                                            : nullptr;
  if (both == nullptr) return {};
  return errors::Make(sqlstate::kSyntaxError,
                      fmt::format("both {} specified for column \"{}\" of table \"{}\"", both,
                                  column.name, table))
      .At(definition.constraints.back().position);
}

}  // namespace

SqlResult<ColumnDescriptor> ColumnOf(const ast::ColumnDef& definition, uint32_t id,
                                     std::string_view table, const SchemaContext& context) {
  RETURN_IF_ERROR(CheckDefinition(definition));
  ColumnDescriptor column;
  column.id = id;
  column.name = definition.name;
  const std::optional<TypeId> serial = SerialType(definition.type);
  if (serial.has_value()) {
    column.type = Type{*serial};
    column.not_null = true;
  } else {
    TypePtr domain;
    ASSIGN_OR_RETURN(column.type, BindType(definition.type, context.view, &domain));
    if (domain != nullptr) column.domain = domain->id;
  }
  RETURN_IF_ERROR(SetCollation(definition.collation, &column, context));
  RETURN_IF_ERROR(CheckColumnType(column));
  const Constraint* null = nullptr;
  for (const Constraint& constraint : definition.constraints) {
    switch (constraint.type) {
      case Constraint::Type::kNotNull:
        column.not_null = true;
        break;
      case Constraint::Type::kNull:
        null = &constraint;
        break;
      case Constraint::Type::kDefault:
        if (!column.default_expr.empty() || serial.has_value()) {
          return errors::SyntaxError(
              fmt::format("multiple default values specified for column \"{}\" of table \"{}\"",
                          column.name, table),
              serial.has_value() ? 0 : constraint.position);
        }
        RETURN_IF_ERROR(BindDefault(*constraint.expr, column, *context.eval->settings, context.view,
                                    &column.default_expr));
        break;
      case Constraint::Type::kIdentity:
        if (column.identity != 0) {
          return errors::SyntaxError(
              fmt::format("multiple identity specifications for column \"{}\" of table \"{}\"",
                          column.name, table),
              constraint.position);
        }
        RETURN_IF_ERROR(CheckSequenceType(column.type.id));
        column.identity = constraint.identity_always ? 'a' : 'd';
        column.not_null = true;
        break;
      case Constraint::Type::kGenerated:
        if (column.computed) {
          return errors::SyntaxError(
              fmt::format("multiple generation clauses specified for column \"{}\" of table \"{}\"",
                          column.name, table),
              constraint.position);
        }
        column.computed = true;
        break;
      default:
        break;
    }
  }
  const bool has_default = !column.default_expr.empty() || serial.has_value();
  RETURN_IF_ERROR(CheckTogether(definition, column, has_default, table));
  if (null != nullptr && column.not_null) {
    return errors::SyntaxError(
        fmt::format("conflicting NULL/NOT NULL declarations for column \"{}\" of table \"{}\"",
                    column.name, table),
        serial.has_value() || column.identity != 0 ? 0 : null->position);
  }
  return column;
}

SqlStatus BindGenerated(const ast::ColumnDef& definition, TableDescriptor* table,
                        const SchemaContext& context) {
  for (const Constraint& constraint : definition.constraints) {
    if (constraint.type != Constraint::Type::kGenerated) continue;
    const auto ordinal = static_cast<size_t>(table->OrdinalOf(std::string_view(definition.name)));
    table->columns[ordinal].is_virtual = constraint.is_virtual;
    RETURN_IF_ERROR(BindComputation(*constraint.expr, Computation::kColumn, *table,
                                    *context.eval->settings, &table->columns[ordinal],
                                    context.view));
  }
  return {};
}

SqlStatus CheckKeyType(const ColumnDescriptor& column) {
  // Queries may sort by a pg_node_tree, but release 0.5 cannot maintain an index on one.
  if (IsKeyType(column.type.id) && column.type.id != TypeId::kPgNodeTree) return {};
  return errors::Make(sqlstate::kUndefinedObject,
                      fmt::format("data type {} has no default operator class for access method "
                                  "\"btree\"",
                                  FormatType(column.type.id)))
      .WithHint(
          "You must specify an operator class for the index or define a default operator class for "
          "the data type.");
}

SqlResult<IndexDescriptor> IndexOver(const TableDescriptor& table, const ast::Names& columns,
                                     bool primary, int position) {
  IndexDescriptor index;
  index.unique = true;
  index.primary = primary;
  for (const std::string& name : columns) {
    const ColumnDescriptor* column = table.FindColumn(name);
    if (column == nullptr) {
      return errors::Make(sqlstate::kUndefinedColumn,
                          fmt::format("column \"{}\" named in key does not exist", name))
          .At(position);
    }
    for (const IndexColumn& other : index.columns) {
      if (other.column_id != column->id) continue;
      return errors::Make(sqlstate::kDuplicateColumn,
                          fmt::format("column \"{}\" appears twice in {} constraint", name,
                                      primary ? "primary key" : "unique"))
          .At(position);
    }
    RETURN_IF_ERROR(CheckKeyType(*column));
    index.columns.push_back({column->id, false});
  }
  return index;
}

SqlStatus Include(const ast::Names& columns, const TableDescriptor& table, IndexDescriptor* index) {
  for (const std::string& name : columns) {
    const ColumnDescriptor* column = table.FindColumn(name);
    if (column == nullptr) return errors::UndefinedColumn(name);
    if (std::ranges::count(index->included, column->id) == 0) {
      index->included.push_back(column->id);
    }
  }
  return {};
}

ConstraintDescriptor KeyConstraintOf(const Constraint& constraint, IndexDescriptor* index) {
  using Kind = ConstraintDescriptor::Kind;
  ConstraintDescriptor made;
  made.kind = constraint.type == Constraint::Type::kPrimaryKey ? Kind::kPrimaryKey : Kind::kUnique;
  made.initially_deferred = constraint.attributes.initially_deferred;
  made.deferrable = constraint.attributes.deferrable || made.initially_deferred;
  for (const IndexColumn& column : index->columns) made.column_ids.push_back(column.column_id);
  index->nulls_not_distinct = constraint.nulls_not_distinct;
  // Rows that may share a key for a while are stored under a hidden one.
  if (made.deferrable) index->unique = index->primary = false;
  return made;
}

bool HasPrimaryKey(const TableDescriptor& table) {
  return std::ranges::count(table.constraints, ConstraintDescriptor::Kind::kPrimaryKey,
                            &ConstraintDescriptor::kind) > 0;
}

SqlStatus AddCheck(const Constraint& constraint, TableDescriptor* table, NameNumbers* numbers,
                   const SchemaContext& context) {
  if (constraint.attributes.deferrable || constraint.attributes.initially_deferred) {
    return errors::FeatureNotSupported("CHECK constraints cannot be marked DEFERRABLE");
  }
  if (table->constraints.size() >= kChecksMax) {
    return errors::ProgramLimitExceeded(
        fmt::format("tables can have at most {} constraints", kChecksMax));
  }
  ConstraintDescriptor check;
  check.kind = ConstraintDescriptor::Kind::kCheck;
  check.validated = !constraint.attributes.not_valid;
  RETURN_IF_ERROR(BindCheck(*constraint.expr, *table, *context.eval->settings, &check.check_expr,
                            &check.column_ids, context.view));
  const auto taken = [&](const std::string& name) {
    return std::any_of(table->constraints.begin(), table->constraints.end(),
                       [&](const ConstraintDescriptor& other) { return other.name == name; });
  };
  if (!constraint.name.empty()) {
    check.name = constraint.name;
    if (taken(check.name)) {
      return errors::Make(sqlstate::kDuplicateObject,
                          fmt::format("constraint \"{}\" for relation \"{}\" already exists",
                                      check.name, table->name));
    }
  } else {
    std::string column;
    if (check.column_ids.size() == 1) {
      column = table->columns[static_cast<size_t>(table->OrdinalOf(check.column_ids[0]))].name;
    }
    const NameParts parts = {table->name, std::move(column), "check"};
    int& number = (*numbers)[ObjectName(parts)];
    for (check.name = ObjectName(parts, number); taken(check.name);) {
      check.name = ObjectName(parts, ++number);
    }
  }
  table->constraints.push_back(std::move(check));
  return {};
}

void AddHiddenKey(TableDescriptor* table, DescriptorId index_oid) {
  ColumnDescriptor column;
  column.id = table->next_column_id++;
  column.name = "rowid";
  column.type = Type{TypeId::kInt8};
  column.not_null = true;
  column.hidden = true;
  IndexDescriptor index;
  index.id = table->next_index_id++;
  index.oid = index_oid;
  index.name = ObjectName({table->name, "", "rowid"});
  index.unique = true;
  index.primary = true;
  index.columns.push_back({column.id, false});
  table->columns.push_back(std::move(column));
  table->indexes.insert(table->indexes.begin(), std::move(index));
}

}  // namespace steno::sql
