// PlannedWriters: registers the tables that a plan changes, until its operators are opened.
//
// Functions in an uncorrelated subquery, or beside a change in WITH, run before that. The plan does
// not see what they write, so it would overwrite their rows and miss their new indexes.
//
// Thread-compatible.
#pragma once

#include <list>

#include "sql/catalog/rows/partition_tree.h"
#include "sql/exec/write/open_writers.h"
#include "sql/plan/physical.h"

namespace steno::sql {

class PlannedWriters {
 public:
  // `all` may be null.
  void Register(const PhysicalNode& node, OpenWriters* all) {
    if (node.kind == PhysicalKind::kInsert) Add(*As<InsertNode>(node).table, all);
    if (node.kind == PhysicalKind::kUpdate) Add(*As<UpdateNode>(node).table, all);
    if (node.kind == PhysicalKind::kDelete) Add(*As<DeleteNode>(node).table, all);
    if (node.kind == PhysicalKind::kMerge) Add(*As<MergeNode>(node).table, all);
    for (const PhysicalPtr& input : node.inputs) Register(*input, all);
  }
  void Clear() { writers_.clear(); }

 private:
  void Add(const TableDescriptor& table, OpenWriters* all) {
    writers_.emplace_back(all, table.id, nullptr, nullptr);
    if (table.tree == nullptr) return;
    for (const PartitionTree::Leaf& leaf : table.tree->leaves()) {
      writers_.emplace_back(all, leaf.table->id, nullptr, nullptr);
    }
  }

  std::list<OpenWriters::Writer> writers_;
};

}  // namespace steno::sql
