#include "sql/binder/change/limit_errors.h"

#include "sql/catalog/rows/partition_tree.h"
#include "sql/plan/told_columns.h"

namespace steno::sql {

SqlStatus LimitErrors(CatalogView* view, const TablePtr& table, const std::set<uint32_t>& given,
                      RowRules* rules) {
  const DescriptorId user = view->scope().user;
  if (user == kRootRoleId || table->is_virtual) return {};
  const Roles* const roles = view->FindRoles(user);
  if (roles == nullptr) return NeedsLoading();
  const RelationAccess& access = view->AccessOf(table->id);
  ToldColumns told;
  if (!PoliciesHold(*roles, user, *table, access)) {
    const Privileges whole = HeldOnRelation(*roles, user, table, access).granted;
    if ((whole & privilege::kSelect) != 0) return {};
    for (const auto& [column, acl] : access.columns) {
      const Privileges held = HeldOnColumn(*roles, user, table, access, column).granted;
      if ((held & privilege::kSelect) != 0) told.readable.insert(table->OrdinalOf(column));
    }
    for (const uint32_t column : given) told.given.insert(table->OrdinalOf(column));
  }
  AddTo(rules, told);
  for (size_t i = 0; i < rules->leaves.size(); ++i) {
    const PartitionTree::Leaf& leaf = table->tree->leaves()[i];
    ToldColumns of_leaf;
    for (const int ordinal : told.readable) of_leaf.readable.insert(leaf.OrdinalOf(ordinal));
    for (const int ordinal : told.given) of_leaf.given.insert(leaf.OrdinalOf(ordinal));
    AddTo(&rules->leaves[i], of_leaf);
  }
  return {};
}

namespace {

std::set<uint32_t> AssignedColumnIds(const TableDescriptor& table,
                                     const std::vector<LogicalAssignment>& assignments) {
  std::set<uint32_t> ids;
  for (const LogicalAssignment& a : assignments)
    ids.insert(table.columns[static_cast<size_t>(a.ordinal)].id);
  return ids;
}

SqlStatus LimitErrorsOf(const BindContext& context, LogicalUpdate* update) {
  return LimitErrors(context.view, update->table,
                     AssignedColumnIds(*update->table, update->assignments), &update->rules);
}

// Returns the assigned columns for each way in which the change can update a row.
std::vector<std::set<uint32_t>> UpdatedColumnSets(const LogicalInsert& insert) {
  if (insert.conflict_set.empty()) return {};
  return {AssignedColumnIds(*insert.table, insert.conflict_set)};
}

std::vector<std::set<uint32_t>> UpdatedColumnSets(const LogicalMerge& merge) {
  std::vector<std::set<uint32_t>> sets;
  for (const LogicalMerge::When& when : merge.whens) {
    if (when.action == MergeNode::Action::kUpdate)
      sets.push_back(AssignedColumnIds(*merge.table, when.values));
  }
  return sets;
}

template <typename Change>
SqlStatus LimitErrorsOf(const BindContext& context, Change* change) {
  std::set<uint32_t> given;
  for (const RelationUse& use : context.access.uses) {
    if (IdOf(use.relation) != change->table->id) continue;
    given.insert(use.inserted.begin(), use.inserted.end());
    given.insert(use.updated.begin(), use.updated.end());
  }
  // An updated row has stored values in all other columns.
  for (const std::set<uint32_t>& assigned : UpdatedColumnSets(*change))
    std::erase_if(given, [&](uint32_t column) { return !assigned.contains(column); });
  return LimitErrors(context.view, change->table, given, &change->rules);
}

}  // namespace

SqlStatus LimitErrors(const BindContext& context, LogicalNode* plan) {
  for (const LogicalPtr& input : plan->inputs) RETURN_IF_ERROR(LimitErrors(context, input.get()));
  switch (plan->kind) {
    case LogicalKind::kInsert:
      return LimitErrorsOf(context, &As<LogicalInsert>(*plan));
    case LogicalKind::kUpdate:
      return LimitErrorsOf(context, &As<LogicalUpdate>(*plan));
    case LogicalKind::kMerge:
      return LimitErrorsOf(context, &As<LogicalMerge>(*plan));
    default:
      return {};
  }
}

}  // namespace steno::sql
