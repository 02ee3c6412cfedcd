// PARTITION BY and FOR VALUES, from their syntax.
#include <fmt/format.h>

#include <algorithm>

#include "sql/binder/result_name.h"
#include "sql/binder/standalone.h"
#include "sql/binder/stored/computed.h"
#include "sql/catalog/rows/partition_bounds.h"
#include "sql/catalog/rows/partition_hash.h"
#include "sql/expr/routine_calls.h"
#include "sql/parser/ast_print.h"
#include "sql/parser/parser.h"
#include "sql/schema/table/partitions.h"
#include "sql/types/errors.h"
#include "sql/types/row_codec.h"
#include "sql/types/text/collation.h"
#include "sql/types/text/current_rules.h"

namespace steno::sql {
namespace {

SqlError InvalidPartitioning(std::string message) {
  return errors::Make("42P17", std::move(message));
}

SqlError InvalidBound(std::string message) {
  return errors::Make(sqlstate::kInvalidTableDefinition, std::move(message));
}

// Returns the id of the column, which is a new hidden one for an expression.
SqlResult<uint32_t> KeyColumnFor(const ast::Expr& expr, TableDescriptor* table,
                                 const SchemaContext& context) {
  const SqlError generated = InvalidPartitioning("cannot use generated column in partition key");
  if (expr.kind == ast::ExprKind::kColumnRef) {
    const std::string& name = ast::As<ast::ColumnRef>(expr).names.back();
    const ColumnDescriptor* const column = table->FindColumn(name);
    if (column == nullptr) {
      return errors::Make(sqlstate::kUndefinedColumn,
                          fmt::format("column \"{}\" named in partition key does not exist", name))
          .At(expr.position);
    }
    if (column->computed) return SqlError(generated).At(expr.position);
    return column->id;
  }
  ColumnDescriptor column;
  column.id = table->next_column_id++;
  column.name = ResultName(expr);
  column.hidden = true;
  ASSIGN_OR_RETURN(const ExprPtr bound,
                   BindComputation(expr, Computation::kIndexExpression, *table,
                                   *context.eval->settings, &column, context.view));
  std::set<int> used;
  CollectColumns(*bound, &used);
  if (used.empty()) return InvalidPartitioning("cannot use constant expression as partition key");
  for (const int ordinal : used) {
    if (table->columns[static_cast<size_t>(ordinal)].computed) return generated;
  }
  if (CallsRoutines(*bound)) return Unsupported("a user-defined function in a partition key");
  table->columns.push_back(std::move(column));
  return table->columns.back().id;
}

// Whether the element asks for bytes or the default, and its type has the other order.
bool ChangesOrder(const ast::IndexElement& element, TypeId type) {
  if (element.collation.empty() || !IsCollatable(type)) return false;
  const bool is_default = element.collation.back() == "default";
  return RulesOfKeys(is_default ? Collation::kDefault : kCCollation) !=
         RulesOfKeys(CollationOf(type));
}

// Returns the id of a hidden column that has the element's value under its collation. `plain_id`
// is the column that KeyColumnFor has returned for that value.
SqlResult<uint32_t> CollatedKeyColumnFor(const ast::IndexElement& element, uint32_t plain_id,
                                         TableDescriptor* table, const SchemaContext& context) {
  if (element.expr->kind != ast::ExprKind::kColumnRef)
    table->columns.erase(table->columns.begin() + table->OrdinalOf(plain_id));
  ast::CollateExpr collate;
  collate.collation = element.collation;
  ASSIGN_OR_RETURN(collate.operand, ParseExpression(ToSql(*element.expr), TextOrigin::kInternal));
  return KeyColumnFor(collate, table, context);
}

// Whether the collation and operator class, if any, are among those that a key can have.
bool HasDefaultOrder(const ast::IndexElement& element, TypeId type) {
  constexpr std::string_view kKnown[] = {"C", "POSIX", "default"};
  const bool collation =
      element.collation.empty() ||
      (IsCollatable(type) && std::ranges::count(kKnown, element.collation.back()) > 0);
  return collation &&
         (element.operator_class.empty() ||
          element.operator_class.back() == fmt::format("{}_ops", GetType(Uncollated(type)).name));
}

SqlResult<Datum> BoundValue(const ast::Expr& expr, Type type, const SchemaContext& context) {
  const SqlResult<ExprPtr> bound =
      BindConstantExpr(expr, type, *context.eval->settings, context.view);
  if (bound.has_value()) return EvaluateConstant(**bound, *context.eval);
  if (expr.kind != ast::ExprKind::kColumnRef &&
      bound.error().sqlstate != sqlstate::kUndefinedColumn)
    return bound.error();
  return errors::FeatureNotSupported("cannot use column reference in partition bound expression")
      .At(bound.error().position);
}

// "minvalue", "maxvalue", or empty for a value.
std::string_view InfinityOf(const ast::Expr& expr) {
  if (expr.kind != ast::ExprKind::kColumnRef) return {};
  const ast::Names& names = ast::As<ast::ColumnRef>(expr).names;
  const bool is = names.size() == 1 && (names[0] == "minvalue" || names[0] == "maxvalue");
  return is ? std::string_view(names[0]) : std::string_view();
}

SqlResult<std::string> RangeBoundOf(const ast::ExprList& exprs, const TableDescriptor& parent,
                                    std::string_view side, const SchemaContext& context) {
  const std::vector<Type> types = PartitionKeyTypes(parent);
  if (exprs.size() != types.size()) {
    return InvalidBound(
        fmt::format("{} must specify exactly one value per partitioning column", side));
  }
  std::string bytes;
  std::string_view open;
  for (size_t i = 0; i < exprs.size(); ++i) {
    const std::string_view infinity = InfinityOf(*exprs[i]);
    if (!open.empty() && infinity != open) {
      return errors::DatatypeMismatch(fmt::format("every bound following {0} must also be {0}",
                                                  open == "minvalue" ? "MINVALUE" : "MAXVALUE"))
          .At(exprs[i]->position);
    }
    if (open.empty() && infinity == "maxvalue") bytes += kMaxValueBound;
    open = infinity;
    if (!open.empty()) continue;
    ASSIGN_OR_RETURN(const Datum value, BoundValue(*exprs[i], types[i], context));
    if (value.is_null()) return InvalidPartitioning("cannot specify NULL in range bound");
    EncodeKeyColumn({types[i], parent.text_rules}, value, /*descending=*/false, &bytes);
  }
  return bytes;
}

SqlResult<Partition> HashBoundOf(const ast::PartitionBound& bound, const TableDescriptor& parent) {
  if (bound.modulus <= 0) {
    return InvalidBound("modulus for hash partition must be an integer value greater than zero");
  }
  if (bound.remainder >= bound.modulus) {
    return InvalidBound("remainder for hash partition must be less than modulus");
  }
  Partition made;
  made.modulus = static_cast<uint32_t>(bound.modulus);
  made.remainder = static_cast<uint32_t>(bound.remainder);
  for (const Partition& other : parent.partitioning.partitions) {
    if (other.modulus % made.modulus == 0 || made.modulus % other.modulus == 0) continue;
    return InvalidPartitioning(
        "every hash partition modulus must be a factor of the next larger modulus");
  }
  return made;
}

}  // namespace

SqlStatus SetPartitionKey(const ast::CreateTableStatement& create, TableDescriptor* table,
                          const SchemaContext& context) {
  if (!create.partition_by.has_value()) return {};
  const ast::PartitionBy& by = *create.partition_by;
  if (by.strategy != "list" && by.strategy != "range" && by.strategy != "hash") {
    return errors::InvalidParameterValue(
        fmt::format("unrecognized partitioning strategy \"{}\"", by.strategy));
  }
  if (by.strategy == "list" && by.elements.size() > 1) {
    return InvalidPartitioning("cannot use \"list\" partition strategy with more than one column");
  }
  table->partitioning = {.strategy = by.strategy[0], .column_ids = {}, .partitions = {}};
  for (const ast::IndexElement& element : by.elements) {
    ASSIGN_OR_RETURN(uint32_t id, KeyColumnFor(*element.expr, table, context));
    const ColumnDescriptor& column = table->columns[static_cast<size_t>(table->OrdinalOf(id))];
    RETURN_IF_ERROR(CheckKeyType(column));
    // Stored bounds would be out of order with another version of the rules.
    const bool by_rules = IsCollated(column.type.id) && !ComparesBytes(CollationOf(column.type.id));
    const bool hashes_bytes = by.strategy == "hash" && element.collation.empty() &&
                              IsDeterministic(CollationOf(column.type.id));
    if ((by_rules && !hashes_bytes) || !HasDefaultOrder(element, column.type.id)) {
      return Unsupported("a collation or operator class in a partition key");
    }
    if (by.strategy == "hash" && !HasPartitionHash(Uncollated(column.type.id))) {
      return Unsupported("hash partitioning by type " + FormatType(column.type.id));
    }
    // Only ranges depend on the order of texts.
    if (by.strategy == "range" && ChangesOrder(element, column.type.id)) {
      ASSIGN_OR_RETURN(id, CollatedKeyColumnFor(element, id, table, context));
    }
    table->partitioning.column_ids.push_back(id);
  }
  return {};
}

SqlStatus SetColumnOptions(const ast::CreateTableStatement& create, TableDescriptor* table,
                           const SchemaContext& context) {
  using Written = ast::Constraint::Type;
  for (const ast::ColumnDef& definition : create.columns) {
    const int ordinal = table->OrdinalOf(std::string_view(definition.name));
    if (ordinal < 0) return errors::UndefinedColumn(definition.name);
    if (create.of_type.has_value() &&
        std::ranges::count(create.columns, definition.name, &ast::ColumnDef::name) > 1) {
      return errors::DuplicateColumn(definition.name);
    }
    ColumnDescriptor& column = table->columns[static_cast<size_t>(ordinal)];
    for (const ast::Constraint& constraint : definition.constraints) {
      if (constraint.type == Written::kIdentity || constraint.type == Written::kGenerated) {
        return errors::FeatureNotSupported(
            fmt::format("{} columns are not supported on {}",
                        constraint.type == Written::kIdentity ? "identity" : "generated",
                        create.of_type.has_value() ? "typed tables" : "partitions"));
      }
      if (constraint.type == Written::kNotNull) column.not_null = true;
      if (constraint.type != Written::kDefault) continue;
      if (column.computed) {
        return errors::Make("42611", fmt::format("column \"{}\" inherits from generated column but "
                                                 "specifies default",
                                                 column.name));
      }
      RETURN_IF_ERROR(BindDefault(*constraint.expr, column, *context.eval->settings, context.view,
                                  &column.default_expr));
    }
  }
  return {};
}

SqlStatus CheckPartitionedKeys(const TableDescriptor& table) {
  if (!table.is_partitioned()) return {};
  std::set<uint32_t> of_constraints;
  for (const ConstraintDescriptor& constraint : table.constraints) {
    if (constraint.kind == ConstraintDescriptor::Kind::kExclusion) {
      return errors::FeatureNotSupported(
          "exclusion constraints are not supported on partitioned tables");
    }
    of_constraints.insert(constraint.index_id);
  }
  for (const IndexDescriptor& index : table.indexes) {
    if (!table.IsNamed(index) || !(index.unique || of_constraints.contains(index.id))) continue;
    const char* const kind = index.primary ? "PRIMARY KEY" : "UNIQUE";
    for (const uint32_t id : table.partitioning.column_ids) {
      if (std::ranges::count(index.columns, id, &IndexColumn::column_id) > 0) continue;
      const ColumnDescriptor& column = table.columns[static_cast<size_t>(table.OrdinalOf(id))];
      if (column.hidden) {
        return errors::FeatureNotSupported(
            fmt::format("unsupported {} constraint with partition key definition", kind));
      }
      return errors::FeatureNotSupported(
                 "unique constraint on partitioned table must include all partitioning columns")
          .WithDetail(fmt::format("{} constraint on table \"{}\" lacks column \"{}\" which is part "
                                  "of the partition key.",
                                  kind, table.name, column.name));
    }
  }
  return {};
}

SqlResult<Partition> BindBound(const ast::PartitionBound& bound, const TableDescriptor& parent,
                               const std::string& name, const SchemaContext& context) {
  using Written = ast::PartitionBound::Type;
  const char strategy = parent.partitioning.strategy;
  Partition made;
  made.is_default = bound.type == Written::kDefault;
  if (made.is_default && strategy == 'h') {
    return InvalidBound("a hash-partitioned table may not have a default partition");
  }
  if (made.is_default) return made;
  const auto [expected, word] = strategy == 'l'   ? std::pair(Written::kIn, "list")
                                : strategy == 'r' ? std::pair(Written::kFromTo, "range")
                                                  : std::pair(Written::kHash, "hash");
  if (bound.type != expected) {
    return InvalidBound(fmt::format("invalid bound specification for a {} partition", word));
  }
  if (strategy == 'h') return HashBoundOf(bound, parent);
  const std::vector<Type> types = PartitionKeyTypes(parent);
  if (strategy == 'r') {
    ASSIGN_OR_RETURN(made.lower, RangeBoundOf(bound.in, parent, "FROM", context));
    ASSIGN_OR_RETURN(made.upper, RangeBoundOf(bound.to, parent, "TO", context));
    if (made.lower < made.upper) return made;
    return InvalidPartitioning(
        fmt::format("empty range bound specified for partition \"{}\"", name));
  }
  for (const ast::ExprPtr& expr : bound.in) {
    ASSIGN_OR_RETURN(const Datum value, BoundValue(*expr, types[0], context));
    std::string bytes;
    EncodeKeyColumn({types[0], parent.text_rules}, value, /*descending=*/false, &bytes);
    if (std::ranges::count(made.values, bytes) == 0) made.values.push_back(std::move(bytes));
  }
  return made;
}

}  // namespace steno::sql
