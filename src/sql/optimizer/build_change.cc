// INSERT, UPDATE, DELETE and MERGE.
#include <algorithm>
#include <utility>

#include "sql/catalog/rows/partition_tree.h"
#include "sql/optimizer/physical_builder.h"

namespace steno::sql {
namespace {

// The table's row first, then everything else that the input has.
std::vector<ColumnId> RowFirst(const std::vector<ColumnId>& row,
                               const std::vector<ColumnId>& layout) {
  std::vector<ColumnId> out = row;
  for (ColumnId id : layout) {
    if (std::find(row.begin(), row.end(), id) == row.end()) out.push_back(id);
  }
  return out;
}

std::vector<ColumnId> WithRow(const std::vector<ColumnId>& row,
                              const std::vector<ColumnId>& arranged) {
  std::vector<ColumnId> out = row;
  out.insert(out.end(), arranged.begin() + static_cast<std::ptrdiff_t>(row.size()), arranged.end());
  return out;
}

// Returns whether the node gives the rows of one scan of the table, and lists those that it may be.
// Several partitions are better read together, and their rows locked together afterwards.
bool FindOnlyScan(PhysicalNode* node, const TableDescriptor& table, std::vector<ScanNode*>* scans) {
  if (node->kind == PhysicalKind::kScan) {
    scans->push_back(static_cast<ScanNode*>(node));
    return StoresRowsOf(scans->back()->table->id, table) && scans->back()->table->as_of.empty();
  }
  const bool passes = node->kind == PhysicalKind::kProject ||
                      (node->kind == PhysicalKind::kAppend &&
                       SelectsOnePartition(As<AppendNode>(*node).selector.get()));
  return passes && std::ranges::all_of(node->inputs, [&](const PhysicalPtr& input) {
           return FindOnlyScan(input.get(), table, scans);
         });
}

}  // namespace

bool PhysicalBuilder::LockScan(PhysicalNode* node, const TableDescriptor& table,
                               kv::LockStrength mode) {
  std::vector<ScanNode*> scans;
  if (!FindOnlyScan(node, table, &scans)) return false;
  for (ScanNode* const scan : scans) scan->lock.strength = mode;
  return true;
}

template <typename Logical, typename Physical>
BuiltNode PhysicalBuilder::FinishChange(const Logical& node,
                                        const std::vector<ColumnId>& returning_from,
                                        PhysicalPtr input, std::unique_ptr<Physical> out) const {
  out->returning = ResolveAll(node.returning, returning_from);
  out->has_returning = !node.returning.empty();
  out->types = TypesOf(node.columns);
  out->rows = input->rows;
  out->inputs.push_back(std::move(input));
  return {std::move(out), node.columns};
}

BuiltNode PhysicalBuilder::BuildInsert(const LogicalInsert& node) {
  BuiltNode input = Arrange(BuildNode(*node.inputs[0]), node.input_columns);
  auto out = std::make_unique<InsertNode>();
  out->table = node.table;
  out->rules = node.rules;
  out->foreign_keys = node.foreign_keys;
  out->on_conflict.action = node.conflict_action;
  out->on_conflict.index_ids = node.conflict_indexes;
  std::vector<ColumnId> conflict = node.existing_columns;
  conflict.insert(conflict.end(), node.excluded_columns.begin(), node.excluded_columns.end());
  for (const LogicalAssignment& a : node.conflict_set) {
    out->on_conflict.assignments.push_back({a.ordinal, Resolve(a.value, conflict)});
  }
  out->on_conflict.where = Resolve(node.conflict_where, conflict);
  return FinishChange(node, node.row_columns, std::move(input.node), std::move(out));
}

BuiltNode PhysicalBuilder::BuildUpdate(const LogicalUpdate& node) {
  BuiltNode input = BuildNode(*node.inputs[0]);
  std::vector<ColumnId> arranged = RowFirst(node.old_columns, input.layout);
  // The new row takes the place of the old one, so RETURNING old needs copies.
  std::set<ColumnId> returned;
  for (const ExprPtr& e : node.returning) CollectColumns(*e, &returned);
  std::ranges::copy_if(node.old_columns, std::back_inserter(arranged),
                       [&](ColumnId id) { return returned.contains(id); });
  input = Arrange(std::move(input), arranged);
  auto out = std::make_unique<UpdateNode>();
  out->table = node.table;
  for (const LogicalAssignment& a : node.assignments) {
    out->assignments.push_back({a.ordinal, Resolve(a.value, arranged)});
  }
  out->rules = node.rules;
  out->foreign_keys = node.foreign_keys;
  out->rows_locked = LockScan(input.node.get(), *node.table, kv::LockStrength::kExclusive);
  return FinishChange(node, WithRow(node.row_columns, arranged), std::move(input.node),
                      std::move(out));
}

BuiltNode PhysicalBuilder::BuildDelete(const LogicalDelete& node) {
  BuiltNode input = BuildNode(*node.inputs[0]);
  const std::vector<ColumnId> arranged = RowFirst(node.old_columns, input.layout);
  input = Arrange(std::move(input), arranged);
  auto out = std::make_unique<DeleteNode>();
  out->table = node.table;
  out->rules = node.rules;
  out->foreign_keys = node.foreign_keys;
  out->rows_locked = LockScan(input.node.get(), *node.table, kv::LockStrength::kKeyExclusive);
  return FinishChange(node, arranged, std::move(input.node), std::move(out));
}

BuiltNode PhysicalBuilder::BuildMerge(const LogicalMerge& node) {
  BuiltNode input = BuildNode(*node.inputs[0]);
  const std::vector<ColumnId> arranged = RowFirst(node.old_columns, input.layout);
  input = Arrange(std::move(input), arranged);
  auto out = std::make_unique<MergeNode>();
  out->table = node.table;
  for (const LogicalMerge::When& when : node.whens) {
    MergeNode::When& one = out->whens.emplace_back();
    one.action = when.action;
    one.matched = when.matched;
    one.condition = Resolve(when.condition, arranged);
    for (const LogicalAssignment& a : when.values) {
      one.values.push_back({a.ordinal, Resolve(a.value, arranged)});
    }
  }
  out->rules = node.rules;
  out->foreign_keys = node.foreign_keys;
  std::vector<ColumnId> returning_from = node.row_columns;
  returning_from.insert(returning_from.end(), arranged.begin(), arranged.end());
  return FinishChange(node, returning_from, std::move(input.node), std::move(out));
}

}  // namespace steno::sql
