// Set operations. A union is an Append, like the partitions of a table: its branches learn of the
// reader's limit and order, and are merged in that order.
#include <algorithm>
#include <memory>
#include <utility>
#include <vector>

#include "sql/optimizer/correlation.h"
#include "sql/optimizer/physical_builder.h"
#include "sql/optimizer/unions.h"

namespace steno::sql {
namespace {

void CollectBranches(const LogicalNode& node, std::vector<const LogicalNode*>* branches) {
  for (const LogicalPtr& input : node.inputs) {
    if (IsUnionAll(*input)) {
      CollectBranches(*input, branches);
    } else {
      branches->push_back(input.get());
    }
  }
}

// Whether sorting the branches that lack the order costs less than the others save by having it.
bool IsWorthSorting(const std::vector<BuiltNode>& branches, const Demand& demand) {
  double ordered_rows = 0;
  double cost = 0;
  for (const BuiltNode& branch : branches) {
    if (demand.IsMetBy(branch.ordered)) {
      ordered_rows += branch.node->rows;
    } else {
      cost += SortCost(branch.node->rows);
    }
  }
  return cost < (demand.rows > 0 ? TopCost(ordered_rows) : SortCost(ordered_rows));
}

void SortBranch(const std::vector<SortKey>& keys, BuiltNode* branch) {
  if (branch->ordered == keys.size()) return;
  auto sort = std::make_unique<SortNode>();
  sort->keys = keys;
  sort->sorted_keys = std::exchange(branch->ordered, keys.size());
  sort->types = branch->node->types;
  sort->rows = branch->node->rows;
  sort->inputs.push_back(std::move(branch->node));
  branch->node = std::move(sort);
}

}  // namespace

std::unique_ptr<AppendNode> PhysicalBuilder::Appended(std::vector<BuiltNode> inputs,
                                                      const std::vector<ColumnId>& columns) const {
  auto out = std::make_unique<AppendNode>();
  out->types = TypesOf(columns);
  for (BuiltNode& input : inputs) {
    out->rows += input.node->rows;
    out->inputs.push_back(std::move(input.node));
  }
  return out;
}

BuiltNode PhysicalBuilder::BuildBranch(const LogicalSetOp& node, const LogicalNode& branch,
                                       Demand demand) {
  for (LogicalSortKey& key : demand.order) {
    key.column = branch.columns[static_cast<size_t>(SlotOf(node.columns, key.column))];
  }
  BuiltNode built = BuildNode(branch, demand);
  const size_t ordered = std::min(built.ordered, demand.order.size());
  built = Arrange(std::move(built), branch.columns);
  built.ordered = ordered;
  return built;
}

BuiltNode PhysicalBuilder::BuildBranches(const LogicalSetOp& node, const Demand& demand) {
  std::vector<const LogicalNode*> branches;
  CollectBranches(node, &branches);
  // A type's id includes its collation.
  const auto sorts_alike = [&](const LogicalSortKey& key) {
    const auto slot = static_cast<size_t>(SlotOf(node.columns, key.column));
    return std::ranges::all_of(branches, [&](const LogicalNode* branch) {
      return statement_.columns.Get(branch->columns[slot]).type.id ==
             statement_.columns.Get(key.column).type.id;
    });
  };
  // Branches with effects run one after the other.
  const bool repeatable = IsRepeatable(node);
  Demand below = DemandOn(node.columns, {.order = demand.order, .rows = demand.rows});
  const bool may_merge =
      repeatable && demand.use == OrderUse::kSort && std::ranges::all_of(below.order, sorts_alike);
  if (!below.order.empty() && !may_merge) below = {};

  std::vector<BuiltNode> built;
  built.reserve(branches.size());
  for (const LogicalNode* const branch : branches)
    built.push_back(BuildBranch(node, *branch, below));
  std::vector<SortKey> keys = KeysOf(below.order, node.columns);
  if (!keys.empty() && !methods_.Discourages(PlanMethod::kSort) && IsWorthSorting(built, below)) {
    for (BuiltNode& branch : built) SortBranch(keys, &branch);
  }
  const size_t ordered = std::ranges::min_element(built, {}, &BuiltNode::ordered)->ordered;
  // The reader sorts after all, so an index's order is not worth what it costs.
  for (size_t i = 0; ordered == 0 && i < built.size(); ++i) {
    if (built[i].ordered > 0 && MayTryAnother()) built[i] = BuildBranch(node, *branches[i], {});
  }
  std::unique_ptr<AppendNode> out = Appended(std::move(built), node.columns);
  keys.resize(ordered);
  out->keys = std::move(keys);
  out->reads_ahead = repeatable;
  return {std::move(out), node.columns, ordered};
}

BuiltNode PhysicalBuilder::BuildSetOp(const LogicalSetOp& node, const Demand& demand) {
  if (IsUnionAll(node)) return BuildBranches(node, demand);
  if (node.op != SetOpNode::Op::kUnion) {
    auto out = std::make_unique<SetOpNode>();
    out->op = node.op;
    out->all = node.all;
    for (const LogicalPtr& input : node.inputs) {
      out->inputs.push_back(BuildBranch(node, *input, {}).node);
      out->rows += out->inputs.back()->rows;
    }
    out->types = TypesOf(node.columns);
    return {std::move(out), node.columns};
  }
  // What repeats in a union is left out behind it.
  BuiltNode all = BuildBranches(node, {});
  auto distinct = std::make_unique<DistinctNode>();
  std::vector<LogicalSortKey> keys;
  for (size_t i = 0; i < node.columns.size(); ++i) {
    distinct->slots.push_back(static_cast<int>(i));
    keys.push_back({node.columns[i]});
  }
  distinct->types = all.node->types;
  distinct->rows = all.node->rows;
  distinct->sorted = SortInsteadOfHashing(keys, &all);
  distinct->inputs.push_back(std::move(all.node));
  return {std::move(distinct), node.columns};
}

}  // namespace steno::sql
