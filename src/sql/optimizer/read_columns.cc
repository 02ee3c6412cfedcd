// Which columns scans have to read: those that some node above looks at. Conditions that a range
// has taken up leave columns behind that nobody asks for, and operators pass on what they are
// given.
#include "sql/optimizer/read_columns.h"

#include <set>

namespace steno::sql {
namespace {

// Slots of a node's output that somebody looks at.
using Slots = std::set<int>;

void AddAll(const ExprList& exprs, Slots* slots) {
  for (const ExprPtr& e : exprs) CollectColumns(*e, slots);
}
void AddIf(const ExprPtr& e, Slots* slots) {
  if (e != nullptr) CollectColumns(*e, slots);
}

Slots AllOf(const PhysicalNode& node) {
  Slots slots;
  for (size_t i = 0; i < node.types.size(); ++i) slots.insert(static_cast<int>(i));
  return slots;
}

// Says which columns the node can leave out.
void Note(const Slots& slots, PhysicalNode* node) {
  if (slots.size() == node->types.size()) return;
  node->unread.assign(node->types.size(), true);
  for (int slot : slots) node->unread[static_cast<size_t>(slot)] = false;
}

void MarkScan(ScanNode* scan, Slots slots) {
  // One row by its key has ways of its own, and what is locked is read once more.
  if (scan->points || scan->lock.strength != kv::LockStrength::kNone) return;
  AddIf(scan->filter, &slots);
  Note(slots, scan);
}

void Mark(PhysicalNode* node, Slots slots);

// A join's output has the slots of its left input, then those of the right one. `residual`: what it
// looks at itself; null: nothing.
void MarkSides(PhysicalNode* node, Slots slots, const ExprPtr& residual, Slots left, Slots right) {
  Note(slots, node);
  AddIf(residual, &slots);
  const auto width = static_cast<int>(node->inputs[0]->types.size());
  for (int slot : slots) slot < width ? left.insert(slot) : right.insert(slot - width);
  Mark(node->inputs[0].get(), std::move(left));
  Mark(node->inputs[1].get(), std::move(right));
}

Slots OfAggregates(const AggregateNode& node) {
  Slots slots(node.group_slots.begin(), node.group_slots.end());
  for (const AggregateCall& call : node.aggregates) {
    AddAll(call.args, &slots);
    AddIf(call.filter, &slots);
    for (const AggregateCall::Order& order : call.order_by) CollectColumns(*order.expr, &slots);
  }
  return slots;
}

void Mark(PhysicalNode* node, Slots slots) {
  switch (node->kind) {
    case PhysicalKind::kScan:
      return MarkScan(static_cast<ScanNode*>(node), std::move(slots));
    case PhysicalKind::kProject:
      slots.clear();
      AddAll(As<ProjectNode>(*node).exprs, &slots);
      break;
    case PhysicalKind::kAggregate:
      slots = OfAggregates(As<AggregateNode>(*node));
      break;
    case PhysicalKind::kFilter:
      AddIf(As<FilterNode>(*node).predicate, &slots);
      break;
    case PhysicalKind::kSort:
      for (const SortKey& key : As<SortNode>(*node).keys) slots.insert(key.slot);
      break;
    case PhysicalKind::kTopN:
      for (const SortKey& key : As<TopNNode>(*node).keys) slots.insert(key.slot);
      break;
    case PhysicalKind::kLimit:
      break;
    case PhysicalKind::kDistinct:
      for (int slot : As<DistinctNode>(*node).slots) slots.insert(slot);
      break;
    case PhysicalKind::kHashJoin: {
      const auto& join = As<HashJoinNode>(*node);
      Slots left;
      Slots right;
      AddAll(join.left_keys, &left);
      AddAll(join.right_keys, &right);
      return MarkSides(node, std::move(slots), join.residual, std::move(left), std::move(right));
    }
    case PhysicalKind::kMergeJoin: {
      const auto& join = As<MergeJoinNode>(*node);
      Slots left;
      Slots right;
      for (const MergeJoinNode::Key& key : join.keys) {
        left.insert(key.left);
        right.insert(key.right);
      }
      return MarkSides(node, std::move(slots), join.residual, std::move(left), std::move(right));
    }
    case PhysicalKind::kNestedLoopJoin:
      return MarkSides(node, std::move(slots), As<NestedLoopJoinNode>(*node).condition, {}, {});
    default:
      for (const PhysicalPtr& input : node->inputs) Mark(input.get(), AllOf(*input));
      return;
  }
  Mark(node->inputs[0].get(), std::move(slots));
}

}  // namespace

void MarkReadColumns(PhysicalNode* root) {
  Mark(root, AllOf(*root));
}

}  // namespace steno::sql
