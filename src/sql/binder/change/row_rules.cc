// What the rows that are written to a table must satisfy, and how their other columns are computed.
#include <utility>

#include "sql/binder/change/partitions.h"
#include "sql/binder/change_binder.h"
#include "sql/binder/expr/domain.h"
#include "sql/binder/standalone.h"
#include "sql/binder/stored/computed.h"
#include "sql/catalog/rows/key_versions.h"
#include "sql/catalog/rows/partition_tree.h"

namespace steno::sql {
namespace {

// Without the bounds of a partition.
SqlResult<RowRules> OwnRulesOf(const TableDescriptor& table, const ColumnFilter& is_uncoerced,
                               CatalogView* view) {
  if (table.tree != nullptr) {
    RowRules rules;
    for (const PartitionTree::Leaf& leaf : table.tree->leaves()) {
      ASSIGN_OR_RETURN(rules.leaves.emplace_back(), OwnRulesOf(*leaf.table, is_uncoerced, view));
    }
    return rules;
  }
  // New rows pass new arguments to the functions of indexes, so the owner must still have EXECUTE.
  ASSIGN_OR_RETURN(RowRules rules, IndexRulesOf(table, view, /*sponsor=*/table.owner));
  ASSIGN_OR_RETURN(rules.checks, DomainChecksOf(table, is_uncoerced, view));
  for (size_t i = 0; i < table.columns.size(); ++i) {
    if (!table.columns[i].computed || table.columns[i].only_in_indexes()) continue;
    ASSIGN_OR_RETURN(ExprPtr value, ComputationOf(table.columns[i], table, view));
    rules.computed.push_back({static_cast<int>(i), std::move(value)});
  }
  for (const ConstraintDescriptor& constraint : table.constraints) {
    if (constraint.kind != ConstraintDescriptor::Kind::kCheck) continue;
    ASSIGN_OR_RETURN(ExprPtr predicate, CheckOf(constraint, table, view));
    rules.checks.push_back({constraint.name, std::move(predicate)});
  }
  return rules;
}

}  // namespace

SqlResult<RowRules> RulesOf(const TableDescriptor& table, CatalogView* view) {
  std::set<std::string> all;
  for (const ColumnDescriptor& column : table.columns) all.insert(column.name);
  return RulesOf(table, all, view);
}

SqlResult<RowRules> RulesOf(const TableDescriptor& table, const std::set<std::string>& uncoerced,
                            CatalogView* view) {
  RETURN_IF_ERROR(CheckTextRules(table));
  RETURN_IF_ERROR(CheckCurrentKeys(table, /*writes=*/true));
  const ColumnFilter is_uncoerced = [&](const ColumnDescriptor& column) {
    return column.computed || uncoerced.contains(column.name);
  };
  ASSIGN_OR_RETURN(RowRules rules, OwnRulesOf(table, is_uncoerced, view));
  ASSIGN_OR_RETURN(rules.bounds, PartitionChecksOf(table, view));
  return rules;
}

SqlResult<RowRules> RulesOf(const ChangeTarget& target, CatalogView* view) {
  ASSIGN_OR_RETURN(RowRules rules, RulesOf(*target.instance.table, {}, view));
  if (target.view.has_value()) {
    for (CheckConstraint& check : target.view->checks()) rules.checks.push_back(std::move(check));
  }
  return rules;
}

}  // namespace steno::sql
