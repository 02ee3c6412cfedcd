#include "sql/catalog/rows/partition_tree.h"

#include <algorithm>
#include <utility>

#include "base/status_macros.h"
#include "sql/catalog/rows/partition_bounds.h"

namespace steno::sql {

int PartitionTree::Leaf::OrdinalOf(int root_ordinal) const {
  const auto found = std::ranges::find(root_ordinals, root_ordinal);
  return found == root_ordinals.end() ? -1 : static_cast<int>(found - root_ordinals.begin());
}

Row PartitionTree::Leaf::FromRoot(std::span<const Datum> root_row) const {
  Row row(root_ordinals.size());
  for (size_t i = 0; i < row.size(); ++i) {
    if (root_ordinals[i] >= 0) row[i] = root_row[static_cast<size_t>(root_ordinals[i])];
  }
  return row;
}

void PartitionTree::Leaf::ToRoot(std::span<const Datum> row, Row* root_row) const {
  for (size_t i = 0; i < root_ordinals.size(); ++i) {
    if (root_ordinals[i] >= 0) (*root_row)[static_cast<size_t>(root_ordinals[i])] = row[i];
  }
}

PartitionTree::PartitionTree(std::vector<Node> nodes, std::vector<Leaf> leaves, size_t tableoid)
    : nodes_(std::move(nodes)), leaves_(std::move(leaves)), tableoid_(tableoid) {
  for (const Leaf& leaf : leaves_) {
    by_id_.emplace(leaf.table->id, leaf.number);
    if (!leaf.table->triggers.empty()) leaves_have_triggers_ = true;
  }
}

const PartitionTree::Leaf* PartitionTree::FindLeaf(DescriptorId id) const {
  const auto found = by_id_.find(id);
  return found == by_id_.end() ? nullptr : &leaves_[found->second];
}

const PartitionTree::Leaf* PartitionTree::LeafNamedBy(std::span<const Datum> row) const {
  const Datum& id = row[tableoid_];
  return id.is_null() ? nullptr : FindLeaf(static_cast<DescriptorId>(id.as_int()));
}

SqlResult<const PartitionTree::Leaf*> PartitionTree::Route(std::span<const Datum> row,
                                                           EvalContext& eval) const {
  const Node* node = nodes_.data();
  while (node->table->is_partitioned()) {
    ASSIGN_OR_RETURN(const Row key, EvaluateKey(node->key, row, eval));
    const std::optional<size_t> place = FindPartition(*node->table, key);
    if (!place.has_value()) return NoPartitionError(*node->table, key);
    node = &nodes_[node->children[*place]];
  }
  return &leaves_[node->leaf];
}

SqlResult<Row> EvaluateKey(const ExprList& key, std::span<const Datum> row, EvalContext& eval) {
  Row values;
  for (const ExprPtr& part : key) {
    ASSIGN_OR_RETURN(values.emplace_back(), EvaluateOn(*part, row, eval));
  }
  return values;
}

}  // namespace steno::sql
