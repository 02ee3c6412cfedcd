// PartitionPruning: which partitions one execution of a plan can read or write. Only their schema
// versions have to be checked, so a statement on one row sends no guard for the others. Table locks
// still cover all partitions. Bounds are in the parents' descriptors, which are always checked.
// Immutable.
#pragma once

#include <cstddef>
#include <map>
#include <memory>
#include <set>
#include <vector>

#include "sql/expr/eval.h"
#include "sql/plan/physical.h"

namespace steno::sql {

// What a scan reads of one table of a partition tree.
struct PartitionChoice {
  TablePtr table;
  size_t place = 0;                                    // in its parent's Partitioning::partitions
  std::shared_ptr<const ScanNode> selector = nullptr;  // as in AppendNode
  std::vector<PartitionChoice> children = {};          // those that constants have not pruned
};

// Returns for each partition of `table` whether `selector` leaves it. Null leaves all.
SqlResult<std::vector<bool>> SelectPartitions(const TableDescriptor& table,
                                              const ScanNode* selector, EvalContext& eval);
// Whether the selector, which may be null, gives the whole partition key one value.
bool SelectsOnePartition(const ScanNode* selector);

class PartitionPruning {
 public:
  // `scans`: one for each scan of a partitioned table in the plan. Returns null if no dependency of
  // the plan is prunable.
  static std::shared_ptr<const PartitionPruning> Of(const PlannedStatement& plan,
                                                    std::vector<PartitionChoice> scans);

  // Returns the dependencies of an execution with the parameters of `eval`.
  SqlResult<std::vector<Dependency>> DependenciesOf(EvalContext& eval) const;
  // The dependencies that all executions have.
  const std::vector<Dependency>& always() const { return always_; }

 private:
  // A row of an INSERT whose partition key is known before the statement runs.
  struct NewRow {
    TablePtr table;
    std::vector<Assignment> key;
  };

  void AddChanges(const PhysicalNode& node, std::set<DescriptorId>* needed);
  // Returns false if the partitions of the rows are not known before the statement runs.
  bool AddNewRows(const InsertNode& insert);

  std::vector<Dependency> always_;
  std::map<DescriptorId, Dependency> prunable_;
  std::vector<PartitionChoice> scans_;
  std::vector<NewRow> new_rows_;
};

}  // namespace steno::sql
