// EXCLUDE: a constraint that rests on an index over its columns, those with `=` first
// (exec/exclusions.h).
#include <fmt/format.h>

#include <algorithm>

#include "sql/catalog/rows/index_method.h"
#include "sql/exec/write/exclusions.h"
#include "sql/schema/alter_table.h"
#include "sql/schema/table/table_options.h"
#include "sql/schema/tablespace/resolve.h"
#include "sql/types/added_types.h"
#include "sql/types/errors.h"
#include "sql/types/range/multirange.h"
#include "sql/types/text/text_search.h"

namespace steno::sql {
namespace {

// As errors name the operand of an operator, and its family.
std::string OperandOf(TypeId type) {
  if (IsMultirange(type)) return "anymultirange";
  return IsRange(type) ? "anyrange" : FormatType(type);
}
std::string FamilyOf(TypeId type) {
  if (IsMultirange(type)) return "multirange";
  return IsRange(type) ? "range" : FormatType(type);
}

SqlStatus CheckOperator(const std::string& name, TypeId type, std::string_view method) {
  constexpr std::string_view kOneWay[] = {"<", ">", "<=", ">=", "<<", ">>", "&<", "&>", "@>", "<@"};
  if (std::ranges::find(kOneWay, name) != std::end(kOneWay)) {
    return errors::Make(
               sqlstate::kWrongObjectType,
               fmt::format("operator {0}({1},{1}) is not commutative", name, OperandOf(type)))
        .WithDetail("Only commutative operators can be used in exclusion constraints.");
  }
  // Such an index has no entries (catalog/index_method.h).
  if (IsGeometric(type) || (method == "gist" && (IsOfTextSearch(type) || IsOfLtree(type)))) {
    return Unsupported("an exclusion constraint over type " + FormatType(type));
  }
  if (name == "=") return {};
  const bool of_ranges = name == "&&" || name == "-|-";
  if ((name != "<>" && !of_ranges) || (of_ranges && !IsRange(type) && !IsMultirange(type))) {
    return Unsupported(fmt::format("an exclusion constraint with operator {} over type {}", name,
                                   FormatType(type)));
  }
  if (method == "gist" || method == "spgist") return {};
  return errors::Make(
             sqlstate::kWrongObjectType,
             fmt::format("operator {0}({1},{1}) is not a member of operator family \"{2}_ops\"",
                         name, OperandOf(type), FamilyOf(type)))
      .WithDetail(
          "The exclusion operator must be related to the index operator class for the constraint.");
}

}  // namespace

Task<SqlStatus> AddExclusion(const ast::Constraint* constraint, TableDescriptor* table,
                             std::vector<std::string>* names, SchemaContext* context) {
  const ast::CreateIndexStatement& create = *constraint->exclusion;
  if (create.method == "gin" || create.method == "brin") {
    co_return errors::FeatureNotSupported("access method \"" + create.method +
                                          "\" does not support exclusion constraints");
  }
  CO_RETURN_IF_ERROR(CheckMethod(create));
  CO_RETURN_IF_ERROR(CheckIndexOptions(constraint->storage));
  CO_RETURN_IF_ERROR(
      co_await CheckTablespaceOfIndex(constraint->tablespace, table->tablespace, context));
  for (const ast::IndexElement& element : create.elements) {
    if (element.expr->kind != ast::ExprKind::kColumnRef) continue;
    const std::string& name = ast::As<ast::ColumnRef>(*element.expr).names.back();
    if (table->FindColumn(name) != nullptr) continue;
    co_return errors::Make(sqlstate::kUndefinedColumn,
                           fmt::format("column \"{}\" named in key does not exist", name));
  }
  const TableDescriptor before = *table;
  IndexDescriptor index;
  std::string columns;
  std::function<SqlStatus()> build = [&]() -> SqlStatus {
    *table = before;
    ASSIGN_OR_RETURN(index, BuildIndex(create, table, &columns, *context));
    return {};
  };
  SqlStatus built = co_await BindNames(std::move(build), context);
  CO_RETURN_IF_ERROR(built);
  ConstraintDescriptor made;
  made.kind = ConstraintDescriptor::Kind::kExclusion;
  made.operators = constraint->operators;
  made.initially_deferred = constraint->attributes.initially_deferred;
  made.deferrable = constraint->attributes.deferrable || made.initially_deferred;
  for (size_t i = 0; i < index.columns.size(); ++i) {
    IndexColumn& part = index.columns[i];
    if (std::ranges::count(made.column_ids, part.column_id) > 0) {
      co_return Unsupported("an exclusion constraint that has a column twice");
    }
    const auto ordinal = static_cast<size_t>(table->OrdinalOf(part.column_id));
    CO_RETURN_IF_ERROR(
        CheckOperator(made.operators[i], table->columns[ordinal].type.id, MethodOf(index).name));
    made.column_ids.push_back(part.column_id);
    part.descending = false;
    part.nulls_moved = false;
  }
  std::ranges::stable_partition(index.columns, [&](const IndexColumn& part) {
    const auto at = std::ranges::find(made.column_ids, part.column_id) - made.column_ids.begin();
    return made.operators[static_cast<size_t>(at)] == "=";
  });
  index.name = constraint->name;
  if (index.name.empty()) {
    NameParts parts = {table->name, std::move(columns), "excl"};
    CO_ASSIGN_OR_RETURN(index.name,
                        co_await UnusedName(std::move(parts), table->schema_id, names, context));
  } else {
    auto taken =
        co_await Catalog::FindEntry(context->txn, table->schema_id, index.name, /*lock=*/true);
    CO_RETURN_IF_ERROR(taken);
    if (taken->has_value() || std::ranges::count(*names, index.name) > 0) {
      co_return errors::DuplicateTable(index.name);
    }
  }
  names->push_back(index.name);
  index.id = table->next_index_id++;
  made.name = index.name;
  made.index_id = index.id;
  table->indexes.push_back(std::move(index));
  table->constraints.push_back(std::move(made));
  co_return SqlStatus();
}

Task<SqlStatus> CheckExclusion(const ConstraintDescriptor* constraint, const TableDescriptor* table,
                               SchemaContext* context) {
  const std::string_view method = MethodOf(*table->FindIndex(constraint->index_id)).name;
  for (size_t i = 0; i < constraint->operators.size(); ++i) {
    const auto ordinal = static_cast<size_t>(table->OrdinalOf(constraint->column_ids[i]));
    CO_RETURN_IF_ERROR(
        CheckOperator(constraint->operators[i], table->columns[ordinal].type.id, method));
  }
  ExecContext exec;
  exec.txn = context->txn;
  exec.eval = context->eval;
  exec.check_cancel = [host = context->host] { return host->CheckCancel(); };
  Exclusions exclusions(std::make_shared<const TableDescriptor>(*table), nullptr, &exec);
  co_return co_await exclusions.CheckAll(constraint->index_id);
}

Task<SqlStatus> AddExclusionConstraint(const ast::Constraint* constraint, TableDescriptor* table,
                                       SchemaContext* context) {
  std::vector<std::string> names;
  SqlStatus added = co_await AddExclusion(constraint, table, &names, context);
  CO_RETURN_IF_ERROR(added);
  CO_ASSIGN_OR_RETURN(const DescriptorId oid, co_await AllocateDescriptorIds(context->db, 2));
  IndexDescriptor& index = table->indexes.back();
  ConstraintDescriptor& made = table->constraints.back();
  index.oid = index.id = made.index_id = oid;
  made.oid = oid + 1;
  PutNamespaceEntry(context->txn, table->schema_id, index.name,
                    {NamespaceEntry::Kind::kIndex, table->id, index.oid});
  context->changes->AddIndex(table->key_id(), oid);
  co_return SqlStatus();
}

}  // namespace steno::sql
