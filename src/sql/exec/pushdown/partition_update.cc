#include "sql/exec/pushdown/partition_update.h"

#include <algorithm>
#include <set>

#include "sql/exec/pushdown/update_program.h"
#include "sql/plan/partition_pruning.h"
#include "sql/plan/told_columns.h"

namespace steno::sql {
namespace {

// Returns null unless exactly one input is selected. The Append reports an error of its selector.
const PhysicalNode* OnlyInputOf(const AppendNode& append, EvalContext& eval) {
  if (append.table == nullptr) return nullptr;
  const SqlResult<std::vector<bool>> wanted =
      SelectPartitions(*append.table, append.selector.get(), eval);
  if (!wanted.has_value() || std::ranges::count(*wanted, true) != 1) return nullptr;
  for (size_t i = 0; i < append.inputs.size(); ++i) {
    if ((*wanted)[append.partitions[i]]) return append.inputs[i].get();
  }
  return nullptr;
}

}  // namespace

bool UsesAssigned(const ExprList& exprs, const UpdateNode& update) {
  std::set<int> used;
  for (const ExprPtr& e : exprs) CollectColumns(*e, &used);
  return std::ranges::any_of(update.assignments,
                             [&used](const Assignment& a) { return used.contains(a.ordinal); });
}

const ScanNode* PartitionScanOf(const UpdateNode& update, EvalContext& eval) {
  const PhysicalNode* node = update.inputs[0].get();
  if (!update.rows_locked || node->types.size() != update.table->columns.size()) return nullptr;
  const auto computes = [](const ExprPtr& e) {
    return e->kind != ExprKind::kColumn && !IsConstant(*e);
  };
  while (node != nullptr && node->kind != PhysicalKind::kScan) {
    if (node->kind == PhysicalKind::kAppend) {
      node = OnlyInputOf(As<AppendNode>(*node), eval);
    } else {
      const bool passes = node->kind == PhysicalKind::kProject &&
                          std::ranges::none_of(As<ProjectNode>(*node).exprs, computes);
      node = passes ? node->inputs[0].get() : nullptr;
    }
  }
  return node != nullptr && WaitsForOneRow(As<ScanNode>(*node)) ? &As<ScanNode>(*node) : nullptr;
}

std::unique_ptr<UpdateNode> UpdateOfPartition(const UpdateNode& update,
                                              const PartitionTree::Leaf& leaf) {
  const auto is_in_the_way = [&update](const PartitionTree::Node& node) {
    return node.table->is_partitioned() &&
           (!node.table->triggers.empty() || UsesAssigned(node.key, update));
  };
  if (std::ranges::any_of(update.table->tree->nodes(), is_in_the_way)) return nullptr;
  bool has_columns = true;
  const auto ordinal_in_leaf = [&](int ordinal) {
    const int own = leaf.OrdinalOf(ordinal);
    has_columns = has_columns && own >= 0;
    return own;
  };
  auto out = std::make_unique<UpdateNode>();
  out->table = leaf.table;
  out->rules = update.rules.leaves[leaf.number];
  for (const Assignment& a : update.assignments) {
    out->assignments.push_back(
        {ordinal_in_leaf(a.ordinal), RemapColumns(a.value, ordinal_in_leaf)});
  }
  for (CheckConstraint check : update.rules.checks) {
    if (!IsCondition(check)) continue;
    check.predicate = RemapColumns(check.predicate, ordinal_in_leaf);
    out->rules.checks.push_back(std::move(check));
  }
  if (!has_columns) return nullptr;
  return out;
}

}  // namespace steno::sql
