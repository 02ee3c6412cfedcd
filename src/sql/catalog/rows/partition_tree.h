// PartitionTree: a partitioned table with all tables below it, as one statement sees them.
//
// Statements work on rows of the *root*: a copy of the table's descriptor (binder/partitions.h)
// with a hidden column for the id of the row's partition, and one for its hidden key. Rows are
// stored in the *leaves*, whose columns may be in another order. Immutable.
#pragma once

#include <map>
#include <span>
#include <vector>

#include "sql/catalog/descriptor.h"
#include "sql/expr/eval.h"
#include "sql/types/batch.h"

namespace steno::sql {

class PartitionTree {
 public:
  struct Leaf {
    TablePtr table;
    size_t number = 0;                     // its place in leaves()
    std::vector<int> root_ordinals;        // of each column; -1 for those that are only in indexes
    std::map<uint32_t, uint32_t> indexes;  // ids of the root's indexes to those attached to them

    // Returns -1 if the leaf has no such column.
    int OrdinalOf(int root_ordinal) const;
    Row FromRoot(std::span<const Datum> root_row) const;
    void ToRoot(std::span<const Datum> row, Row* root_row) const;
  };
  struct Node {
    TablePtr table;
    ExprList key;                  // over rows of the root
    std::vector<size_t> children;  // places in nodes(), as Partitioning::partitions
    size_t leaf = 0;               // if the table is not partitioned: its place in leaves()
  };

  // nodes[0] is the root. `tableoid`: the ordinal of the column that names a row's partition.
  PartitionTree(std::vector<Node> nodes, std::vector<Leaf> leaves, size_t tableoid);

  const std::vector<Node>& nodes() const { return nodes_; }
  const std::vector<Leaf>& leaves() const { return leaves_; }
  size_t tableoid() const { return tableoid_; }
  bool leaves_have_triggers() const { return leaves_have_triggers_; }

  // Both return null if there is none.
  const Leaf* FindLeaf(DescriptorId id) const;
  const Leaf* LeafNamedBy(std::span<const Datum> row) const;
  // Returns the leaf that the row's values belong to. 23514.
  SqlResult<const Leaf*> Route(std::span<const Datum> row, EvalContext& eval) const;

 private:
  const std::vector<Node> nodes_;
  const std::vector<Leaf> leaves_;
  const size_t tableoid_;
  std::map<DescriptorId, size_t> by_id_;
  bool leaves_have_triggers_ = false;
};

SqlResult<Row> EvaluateKey(const ExprList& key, std::span<const Datum> row, EvalContext& eval);

// Returns whether rows of the table `id` are rows of `table`.
inline bool StoresRowsOf(DescriptorId id, const TableDescriptor& table) {
  return id == table.id || (table.tree != nullptr && table.tree->FindLeaf(id) != nullptr);
}

}  // namespace steno::sql
