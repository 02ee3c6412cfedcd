// What a LookupJoinNode reads of a partitioned table. Immutable.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "sql/plan/physical.h"

namespace steno::sql {

struct PartitionLookups {
  // The lookup in one partition that stores rows. Partitions may use different indexes.
  struct Leaf {
    TablePtr table;
    uint32_t index_id = 0;
    std::string alias;
    std::vector<int> ordinals;  // as the join's; -1 for a column that the partition does not have
    KeyRange range;             // over the input's slots
    ExprPtr filter;             // over input ++ ordinals, before the join's residual; null: none
    ExprPtr index_condition;    // for EXPLAIN
  };
  // One table of the tree. An input row is looked up in the children that both selectors leave.
  struct Level {
    TablePtr table;
    size_t place = 0;  // in its parent's Partitioning::partitions
    size_t leaf = 0;   // in `leaves`, if the table is not partitioned
    // As in AppendNode. The schema of the partitions that it leaves out is not checked.
    std::shared_ptr<const ScanNode> selector = nullptr;
    // The same with one range, which is over the input's slots. Null: all children.
    std::shared_ptr<const ScanNode> row_selector = nullptr;
    std::vector<Level> children = {};  // those that constants have not pruned
  };

  Level root;
  std::vector<Leaf> leaves;
  int tableoid = -1;  // its position among the join's ordinals; -1: it is not read
};

}  // namespace steno::sql
