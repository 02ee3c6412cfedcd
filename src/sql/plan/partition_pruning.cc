#include "sql/plan/partition_pruning.h"

#include <algorithm>
#include <utility>

#include "base/status_macros.h"
#include "sql/catalog/rows/partition_bounds.h"
#include "sql/catalog/rows/partition_tree.h"
#include "sql/expr/function.h"
#include "sql/expr/routine_calls.h"
#include "sql/plan/scan_spans.h"
#include "sql/plan/substitution.h"

namespace steno::sql {
namespace {

// Whether `e` has one value in an execution, and can be evaluated before that begins.
bool IsKnownAtStart(const ExprPtr& e) {
  const auto is_set_later = [](const Expr& node) {
    // The statement itself may call set_config.
    const bool reads_setting =
        node.function != nullptr && node.function->name == std::string_view("current_setting");
    return reads_setting || node.kind == ExprKind::kExecParam;
  };
  return e == nullptr || (IsRowIndependent(*e) && VolatilityOf(*e) != Volatility::kVolatile &&
                          !CallsRoutines(*e) && !AnyNode(*e, is_set_later));
}

bool HasBoundsKnownAtStart(const KeyRange& range) {
  return std::ranges::all_of(range.equal, IsKnownAtStart) && IsKnownAtStart(range.low.value) &&
         IsKnownAtStart(range.high.value);
}

void DropLateSelectors(PartitionChoice* choice) {
  const ScanNode* const selector = choice->selector.get();
  if (selector != nullptr && !std::ranges::all_of(selector->ranges, HasBoundsKnownAtStart)) {
    choice->selector = nullptr;
  }
  for (PartitionChoice& child : choice->children) DropLateSelectors(&child);
}

SqlStatus AddScannedLeaves(const PartitionChoice& choice, EvalContext& eval,
                           std::set<DescriptorId>* leaves) {
  if (!choice.table->is_partitioned()) leaves->insert(choice.table->id);
  ASSIGN_OR_RETURN(const std::vector<bool> selected,
                   SelectPartitions(*choice.table, choice.selector.get(), eval));
  for (const PartitionChoice& child : choice.children) {
    if (!selected[child.place]) continue;
    RETURN_IF_ERROR(AddScannedLeaves(child, eval, leaves));
  }
  return {};
}

// The columns that decide a row's partition, at any level.
std::set<int> RoutingOrdinals(const PartitionTree& tree) {
  std::set<int> ordinals;
  for (const PartitionTree::Node& node : tree.nodes()) {
    for (const ExprPtr& part : node.key) CollectColumns(*part, &ordinals);
  }
  return ordinals;
}

bool MayMoveRows(const PartitionTree& tree, const std::vector<Assignment>& assignments) {
  const std::set<int> key = RoutingOrdinals(tree);
  const auto assigns_key = [&key](const Assignment& one) { return key.contains(one.ordinal); };
  return tree.leaves_have_triggers() || std::ranges::any_of(assignments, assigns_key);
}

// Returns the expression of a slot for each row of a list of VALUES; none for another input.
ExprList ValuesInSlot(const PhysicalNode& node, int slot) {
  ExprList values;
  if (node.kind == PhysicalKind::kValues) {
    for (const ExprList& row : As<ValuesNode>(node).rows) {
      values.push_back(row[static_cast<size_t>(slot)]);
    }
  }
  if (node.kind != PhysicalKind::kProject) return values;
  const ExprPtr& projected = As<ProjectNode>(node).exprs[static_cast<size_t>(slot)];
  std::set<int> used;
  CollectColumns(*projected, &used);
  if (used.size() > 1) return values;
  if (used.empty()) return {projected};
  for (const ExprPtr& input : ValuesInSlot(*node.inputs[0], *used.begin())) {
    values.push_back(Rewrite(projected, [&input](const ExprPtr& e) {
      return e->kind == ExprKind::kColumn ? input : nullptr;
    }));
    if (ExceedsSubstitutionLimit(*values.back())) return {};
  }
  return values;
}

void AddAllLeaves(const TableDescriptor& table, std::set<DescriptorId>* leaves) {
  if (table.tree == nullptr) return;
  for (const PartitionTree::Leaf& leaf : table.tree->leaves()) leaves->insert(leaf.table->id);
}

}  // namespace

SqlResult<std::vector<bool>> SelectPartitions(const TableDescriptor& table,
                                              const ScanNode* selector, EvalContext& eval) {
  if (selector == nullptr) return std::vector<bool>(table.partitioning.partitions.size(), true);
  ASSIGN_OR_RETURN(const std::vector<kv::Span> spans, SpansOf(*selector, eval));
  return PartitionsIn(table, spans);
}

bool SelectsOnePartition(const ScanNode* selector) {
  return selector != nullptr && selector->ranges.size() == 1 && selector->array_column < 0 &&
         selector->ranges[0].equal.size() == selector->table->primary().columns.size();
}

std::shared_ptr<const PartitionPruning> PartitionPruning::Of(const PlannedStatement& plan,
                                                             std::vector<PartitionChoice> scans) {
  // Functions that read the catalog or ask other nodes cannot be evaluated early.
  if (plan.needs_system_catalog || plan.server_topics != 0) return nullptr;
  if (std::ranges::none_of(plan.dependencies, &Dependency::prunable)) return nullptr;
  auto pruning = std::make_shared<PartitionPruning>();
  std::set<DescriptorId> needed;
  pruning->AddChanges(*plan.root, &needed);
  for (const CtePlan& cte : plan.ctes) {
    if (cte.plan != nullptr) pruning->AddChanges(*cte.plan, &needed);
  }
  for (const Dependency& dependency : plan.dependencies) {
    if (dependency.prunable && !needed.contains(dependency.id)) {
      pruning->prunable_.emplace(dependency.id, dependency);
    } else {
      pruning->always_.push_back(dependency);
    }
  }
  for (PartitionChoice& scan : scans) DropLateSelectors(&scan);
  pruning->scans_ = std::move(scans);
  return pruning;
}

// A DELETE, and an UPDATE that moves no row, write only to the partitions that they scan.
void PartitionPruning::AddChanges(const PhysicalNode& node, std::set<DescriptorId>* needed) {
  for (const PhysicalPtr& input : node.inputs) AddChanges(*input, needed);
  if (node.kind == PhysicalKind::kInsert) {
    const auto& insert = As<InsertNode>(node);
    if (insert.table->tree != nullptr && !AddNewRows(insert)) AddAllLeaves(*insert.table, needed);
  } else if (node.kind == PhysicalKind::kUpdate) {
    const auto& update = As<UpdateNode>(node);
    const PartitionTree* const tree = update.table->tree.get();
    if (tree != nullptr && MayMoveRows(*tree, update.assignments)) {
      AddAllLeaves(*update.table, needed);
    }
  } else if (node.kind == PhysicalKind::kMerge) {
    AddAllLeaves(*As<MergeNode>(node).table, needed);
  }
}

bool PartitionPruning::AddNewRows(const InsertNode& insert) {
  const PartitionTree& tree = *insert.table->tree;
  const bool updates = insert.on_conflict.action == InsertNode::OnConflict::Action::kUpdate;
  if (updates && MayMoveRows(tree, insert.on_conflict.assignments)) return false;
  std::map<int, ExprList> columns;
  size_t rows = 1;
  for (const int ordinal : RoutingOrdinals(tree)) {
    const ExprList& values = columns[ordinal] = ValuesInSlot(*insert.inputs[0], ordinal);
    if (values.empty() || !std::ranges::all_of(values, IsKnownAtStart)) return false;
    rows = std::max(rows, values.size());
  }
  for (size_t i = 0; i < rows; ++i) {
    NewRow& row = new_rows_.emplace_back();
    row.table = insert.table;
    // A single expression, such as a default, holds for all rows.
    for (const auto& [ordinal, values] : columns) {
      row.key.push_back({ordinal, values[values.size() == 1 ? 0 : i]});
    }
  }
  return true;
}

SqlResult<std::vector<Dependency>> PartitionPruning::DependenciesOf(EvalContext& eval) const {
  std::set<DescriptorId> leaves;
  for (const PartitionChoice& scan : scans_) RETURN_IF_ERROR(AddScannedLeaves(scan, eval, &leaves));
  for (const NewRow& inserted : new_rows_) {
    Row row(inserted.table->columns.size());
    for (const Assignment& part : inserted.key) {
      ASSIGN_OR_RETURN(row[static_cast<size_t>(part.ordinal)], EvaluateConstant(*part.value, eval));
    }
    ASSIGN_OR_RETURN(const PartitionTree::Leaf* const leaf, inserted.table->tree->Route(row, eval));
    leaves.insert(leaf->table->id);
  }
  std::vector<Dependency> dependencies = always_;
  for (const DescriptorId id : leaves) {
    const auto found = prunable_.find(id);
    if (found != prunable_.end()) dependencies.push_back(found->second);
  }
  return dependencies;
}

}  // namespace steno::sql
