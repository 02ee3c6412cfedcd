#include "sql/copy/copy_plan.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <string>
#include <utility>

#include "sql/binder/expr/domain.h"
#include "sql/binder/expr/object_names.h"
#include "sql/binder/standalone.h"
#include "sql/binder/stored/computed.h"
#include "sql/catalog/rows/partition_tree.h"
#include "sql/optimizer/side_effects.h"
#include "sql/parser/parser.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

// A row is filtered before its generated columns are filled in.
SqlResult<ExprPtr> WithGenerationExpressions(const ExprPtr& condition, const TableDescriptor& table,
                                             CatalogView* view) {
  std::set<int> used;
  CollectColumns(*condition, &used);
  ExprList generated(table.columns.size());
  for (const int ordinal : used) {
    const auto at = static_cast<size_t>(ordinal);
    if (!table.columns[at].computed) continue;
    ASSIGN_OR_RETURN(generated[at], ComputationOf(table.columns[at], table, view));
    const auto is_partition = [&table](const Expr& e) {
      return e.kind == ExprKind::kColumn && static_cast<size_t>(e.index) == table.tree->tableoid();
    };
    if (table.tree != nullptr && AnyNode(*generated[at], is_partition)) {
      return errors::Make(sqlstate::kInvalidColumnReference,
                          "generated columns are not supported in COPY FROM WHERE conditions")
          .WithDetail("Column \"" + table.columns[at].name + "\" depends on the row's partition.");
    }
  }
  return Rewrite(condition, [&generated](const ExprPtr& e) {
    return e->kind == ExprKind::kColumn ? generated[static_cast<size_t>(e->index)] : nullptr;
  });
}

}  // namespace

SqlResult<ExprPtr> BindCopyCondition(const ast::Expr& condition, const TableDescriptor& table,
                                     const FormatSettings& settings, CatalogView* view) {
  StoredSql text;
  std::vector<uint32_t> columns;
  SqlResult<ExprPtr> bound = BindCheck(condition, table, settings, &text, &columns, view);
  if (bound.has_value()) return WithGenerationExpressions(*bound, table, view);
  SqlError error = std::move(bound).error();
  constexpr std::string_view kCheck = "check constraint";
  const size_t at = error.message.find(kCheck);
  if (at != std::string::npos) {
    error.message.replace(at, kCheck.size(), "COPY FROM WHERE condition");
  }
  return error;
}

SqlResult<PlanPtr> PlanCopyOfTable(const ast::CopyStatement& copy, const PlanOptions& options,
                                   CatalogView* view, DescriptorId* relation) {
  ASSIGN_OR_RETURN(const TablePtr table,
                   view->FindTable(copy.table->catalog, copy.table->schema, copy.table->name));
  *relation = table->id;
  if (table->is_partitioned()) {
    return errors::Make(sqlstate::kWrongObjectType,
                        fmt::format("cannot copy from partitioned table \"{}\"", table->name))
        .WithHint("Try the COPY (SELECT ...) TO variant.");
  }
  ASSIGN_OR_RETURN(std::vector<int> ordinals, ColumnsOfCopy(*table, copy.columns));
  const bool prints_names =
      std::ranges::any_of(table->columns, [&](const ColumnDescriptor& column) {
        return HoldsObjectIds(column.type.id, options.settings->own_types) ||
               HoldsSearchNames(column.type.id);
      });
  if (view->scope().user == kRootRoleId && !prints_names)
    return PlanTableScan(table, std::move(ordinals));
  // A query minds privileges and policies, and loads the names of objects.
  std::string text;
  for (const int ordinal : ordinals) {
    text += (text.empty() ? "SELECT " : ", ") +
            QuoteIdentifier(table->columns[static_cast<size_t>(ordinal)].name);
  }
  if (text.empty()) text = "SELECT";
  text += " FROM ";
  if (!copy.table->schema.empty()) text += QuoteIdentifier(copy.table->schema) + ".";
  text += QuoteIdentifier(copy.table->name);
  ASSIGN_OR_RETURN(const std::vector<ParsedStatement> parsed, Parse(text));
  return PlanStatement(*parsed[0].statement, options, view);
}

bool NeedsSnapshot(const PlannedCopy& plan) {
  ExprList defaults = plan.field_defaults;
  for (const Assignment& one : plan.defaults) defaults.push_back(one.value);
  return SideEffectsOf(*plan.insert, defaults).needs_snapshot;
}

SqlStatus PlanFieldDefaults(PlannedCopy* plan, CatalogView* view) {
  for (const int ordinal : plan->ordinals) {
    const ColumnDescriptor& column = plan->insert->table->columns[static_cast<size_t>(ordinal)];
    ASSIGN_OR_RETURN(plan->field_defaults.emplace_back(),
                     DefaultOf(WithDomainDefault(column, view), view));
  }
  plan->dependencies = view->dependencies();
  return {};
}

SqlResult<ExprPtr> WithChecksBeforeTriggers(ExprPtr condition, const TableDescriptor& table,
                                            CatalogView* view) {
  // Rows that a condition skips are checked too.
  if (condition == nullptr && table.triggers.empty() && table.tree == nullptr) return condition;
  const ColumnFilter is_given = [](const ColumnDescriptor& column) { return !column.computed; };
  ASSIGN_OR_RETURN(const std::vector<CheckConstraint> checks,
                   DomainChecksOf(table, is_given, view));
  if (checks.empty()) return condition;
  ExprList all;
  all.reserve(checks.size() + 1);
  for (const CheckConstraint& check : checks) all.push_back(check.predicate);
  if (condition != nullptr) all.push_back(std::move(condition));
  return MakeAnd(std::move(all));
}

}  // namespace steno::sql
