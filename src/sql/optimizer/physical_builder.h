// From a logical plan to a physical one: column ids become slots, tables get indexes, joins get
// algorithms. Pure.
//
// A node that is being built travels with its layout: the column id in each slot. Columns of an
// outer query are not in any layout; the environment says which exec_param holds them (ApplyNode).
//
// One file a family of nodes: physical_builder.cc, build_order.cc, build_group.cc, build_scan.cc,
// build_join.cc, build_whole.cc, build_window.cc, build_set_op.cc, build_change.cc.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "sql/optimizer/cost.h"
#include "sql/optimizer/index_selection.h"
#include "sql/plan/logical.h"
#include "sql/plan/partition_lookups.h"
#include "sql/plan/partition_pruning.h"
#include "sql/plan/physical.h"

namespace steno::sql {

struct BuiltNode {
  PhysicalPtr node;
  std::vector<ColumnId> layout;
  size_t ordered = 0;  // rows come in the order of so many of the demanded keys, the first ones
};

// What the reader of a node's rows wants of them. A node that can do without extra work gives them
// in that order, and says so.
struct Demand {
  std::vector<LogicalSortKey> order;  // empty: any
  double rows = 0;                    // estimated; 0: all
  OrderUse use = OrderUse::kSort;     // of the order
  // The reader wants only the `nearest_rows` rows with the smallest `distance`, so a join may begin
  // with a search in an index of vectors (nearest_selection.h). Null: it does not.
  ExprPtr distance = nullptr;
  double nearest_rows = 0;
  double skipped = 0;  // of `rows`, those that the scan below may skip for an OFFSET

  // Whether rows in the order of the first `keys` need no more work.
  bool IsMetBy(size_t keys) const { return keys == order.size(); }
};

// What hidden columns of tables hold, over ordinals, by the table's id.
using IndexedColumns = std::map<std::pair<DescriptorId, kv::Timestamp>, std::vector<Assignment>>;

class PhysicalBuilder {
 public:
  // `statement` is consumed by Build. Disabled: names of choices, see rules.h. `stats` may be
  // empty.
  PhysicalBuilder(LogicalStatement* statement, const std::set<std::string>* disabled,
                  const StatsSource* stats, KnownValues* values, const IndexedColumns* indexed,
                  PlanMethods methods = {});

  PlannedStatement Build();
  // What the plan's scans of partitioned tables may read; also those of discarded alternatives.
  std::vector<PartitionChoice> TakePartitionScans() { return std::move(partition_scans_); }
  // A column that the plan refers to and nothing gives: a bug of the binder or a rule; -1: none.
  ColumnId lost_column() const { return lost_column_; }

 private:
  using Environment = std::map<ColumnId, int>;  // column -> exec_param

  void EstimateCosts();
  BuiltNode BuildNode(const LogicalNode& node, const Demand& demand = {});
  BuiltNode BuildValues(const LogicalValues& node);
  BuiltNode BuildFunctionScan(const LogicalFunctionScan& node);
  BuiltNode BuildCteScan(const LogicalCteScan& node);
  BuiltNode BuildFilter(const LogicalFilter& node, const Demand& demand);
  BuiltNode BuildProject(const LogicalProject& node, const Demand& demand);
  BuiltNode BuildProjectSet(const LogicalProjectSet& node, const Demand& demand);

  // build_set_op.cc
  BuiltNode BuildSetOp(const LogicalSetOp& node, const Demand& demand);
  // All rows of the union's branches.
  BuiltNode BuildBranches(const LogicalSetOp& node, const Demand& demand);
  // `demand` is over the columns of `node`.
  BuiltNode BuildBranch(const LogicalSetOp& node, const LogicalNode& branch, Demand demand);
  // REQUIRES: the slots of each input correspond to `columns`.
  std::unique_ptr<AppendNode> Appended(std::vector<BuiltNode> inputs,
                                       const std::vector<ColumnId>& columns) const;

  // build_group.cc
  BuiltNode BuildAggregate(const LogicalAggregate& node, const Demand& demand);
  BuiltNode BuildDistinct(const LogicalDistinct& node, const Demand& demand);
  // What the rows of `node` are grouped by, and the order in which that is best done.
  Demand DemandOfGroups(const std::vector<ColumnId>& groups, const LogicalNode& input,
                        const Demand& demand);
  // Sorts the rows by `groups` and returns true, if hashing is discouraged and sorting is not.
  bool SortInsteadOfHashing(const std::vector<LogicalSortKey>& groups, BuiltNode* input) const;
  // How many combinations of the columns' values there are in so many rows.
  double CountGroups(const std::vector<ColumnId>& groups, double rows);

  // build_order.cc
  BuiltNode BuildSort(const LogicalSort& node, const Demand& demand);
  BuiltNode BuildWithQuery(const LogicalLimit& node);
  BuiltNode BuildLimit(const LogicalLimit& node, const Demand& demand);

  // build_window.cc
  AggregateCall ResolveCall(AggregateCall call, const std::vector<ColumnId>& layout) const;
  BuiltNode BuildWindow(const LogicalWindow& node);
  BuiltNode BuildRecursiveUnion(const LogicalRecursiveUnion& node);
  BuiltNode BuildWorkTableScan(const LogicalWorkTableScan& node);

  // build_scan.cc
  BuiltNode BuildScan(const LogicalScan& node, const Demand& demand);
  BuiltNode BuildVirtualScan(const LogicalScan& node);
  // Reads an OR whose alternatives have an index each by several scans; none: `best` is no dearer.
  std::optional<BuiltNode> TryUnion(const LogicalScan& node, const Demand& demand,
                                    const IndexChoice& best);
  BuiltNode BuildLock(const LogicalLock& node, const Demand& demand);
  // What an index of the scan's table is to answer. The scan outlives it.
  IndexRequest RequestFor(const LogicalScan& node);
  const TableStats* StatsOf(const TableDescriptor& table);
  void ResolveRanges(std::vector<KeyRange>* ranges) const;

  // build_partitions.cc. `place`: of a node in the PartitionTree of the scan's table.
  BuiltNode BuildPartitions(const LogicalScan& node, size_t place, const Demand& demand,
                            PartitionChoice* choice);
  BuiltNode BuildLeaf(const LogicalScan& node, size_t leaf, const Demand& demand);
  // AppendNode::selector, over column ids; null if the request's conditions say nothing of the key.
  static std::unique_ptr<ScanNode> SelectorFor(const LogicalScan& node, size_t place,
                                               IndexRequest request);
  // Returns which children the scan's constants leave. Sets *selector if other values may prune.
  std::vector<bool> PrunePartitions(const LogicalScan& node, size_t place,
                                    std::shared_ptr<const ScanNode>* selector);

  // build_partition_lookups.cc
  // What one row of a left side reads of a table, estimated.
  struct LookupEstimate {
    double rows = 0;
    double cost = 0;
    bool unique = true;
    int discouraged = 0;
  };
  class PartitionLookupMaker;
  // None unless each partition that may have rows has an index for the conditions.
  std::optional<LookupEstimate> EstimatePartitionLookups(const LogicalScan& scan,
                                                         const ExprList& conditions);

  // build_join.cc
  BuiltNode BuildJoin(const LogicalJoin& node, const Demand& demand);
  BuiltNode BuildApply(const LogicalApply& node, const Demand& demand);
  // With the left input built already, of which `runs` rows will be read.
  BuiltNode Applied(const LogicalApply& node, BuiltNode left, double runs);
  // build_whole.cc: gives the node the answers for all bound values at once, if possible.
  void AddWhole(const LogicalApply& apply, const BuiltNode& left, double rows,
                const BuiltNode& right, ApplyNode* out);
  friend class JoinBuilder;  // join_builder.h
  // The conditions of one join.
  struct JoinParts {
    JoinType type = JoinType::kInner;
    ExprList left_keys;  // over ids; pairs with right_keys by equality
    ExprList right_keys;
    ExprList equalities;  // the conditions behind the pairs
    ExprList rest;

    ExprList Conditions() const;
  };
  static JoinParts SplitKeys(JoinType type, const ExprList& conditions,
                             const std::vector<ColumnId>& left, const std::vector<ColumnId>& right);
  // What an index answers for each row of a left side; `scan` outlives it.
  IndexRequest LookupRequest(const LogicalScan& scan, const ExprList& conditions);
  // Whether it is one range that refers to the left side by one of these conditions.
  static bool IsLookup(const IndexChoice& choice, const ExprList& conditions);
  // `whole`: the scan itself.
  BuiltNode LookupJoin(const JoinParts& parts, const LogicalScan& scan, BuiltNode left,
                       BuiltNode whole);
  // These two fill in what `out` reads, and return the conditions that its ranges express.
  ExprList AddLookup(const JoinParts& parts, const LogicalScan& scan,
                     const std::vector<ColumnId>& left, LookupJoinNode* out);
  ExprList AddPartitionLookups(const JoinParts& parts, const LogicalScan& scan,
                               const std::vector<ColumnId>& left, LookupJoinNode* out);
  KeyRange ResolveRange(KeyRange range, const std::vector<ColumnId>& layout) const;
  // `in_order`: in that of the left side, too.
  BuiltNode HashJoin(const JoinParts& parts, BuiltNode left, BuiltNode right, bool in_order);
  // The rows of a table in the order of so many keys; none: not without a sort.
  std::optional<IndexChoice> OrderedScan(const LogicalScan& scan,
                                         const std::vector<LogicalSortKey>& order);
  BuiltNode NestedLoop(const JoinParts& parts, BuiltNode left, BuiltNode right);
  // Filters rows by conditions over ids; none: as they are.
  BuiltNode Filtered(BuiltNode built, const ExprList& conditions) const;

  // build_change.cc
  BuiltNode BuildInsert(const LogicalInsert& node);
  BuiltNode BuildUpdate(const LogicalUpdate& node);
  BuiltNode BuildDelete(const LogicalDelete& node);
  BuiltNode BuildMerge(const LogicalMerge& node);
  // What all changes have: RETURNING over `returning_from`, and their input.
  template <typename Logical, typename Physical>
  BuiltNode FinishChange(const Logical& node, const std::vector<ColumnId>& returning_from,
                         PhysicalPtr input, std::unique_ptr<Physical> out) const;
  // Makes a scan of the target alone lock what it reads.
  static bool LockScan(PhysicalNode* node, const TableDescriptor& table, kv::LockStrength mode);

  // `e` over the slots of `layout`.
  ExprPtr Resolve(const ExprPtr& e, const std::vector<ColumnId>& layout) const;
  ExprList ResolveAll(const ExprList& list, const std::vector<ColumnId>& layout) const;
  ExprPtr ResolveConjuncts(const ExprList& list, const std::vector<ColumnId>& layout) const;
  std::vector<Type> TypesOf(const std::vector<ColumnId>& layout) const;
  std::vector<SortKey> KeysOf(const std::vector<LogicalSortKey>& keys,
                              const std::vector<ColumnId>& layout) const;
  // The node with exactly these columns, through a projection if need be.
  BuiltNode Arrange(BuiltNode built, const std::vector<ColumnId>& columns) const;
  bool Enabled(std::string_view choice) const { return !disabled_.contains(std::string(choice)); }
  // Whether a part of the plan may be built once more in another way. Parts lie in parts, so the
  // number is bounded for the whole statement.
  bool MayTryAnother() {
    constexpr int kAlternativesMax = 500;
    return ++alternatives_ <= kAlternativesMax;
  }
  // The same for the inner sides of joins, which are tried for many sets of other relations.
  bool MayTryRerun() {
    constexpr int kRerunsMax = 200;
    return ++reruns_ <= kRerunsMax;
  }
  // Whether `e` refers to columns of an outer query, or to none.
  bool IsOuterValue(const Expr& e) const;

  LogicalStatement& statement_;
  const std::set<std::string>& disabled_;
  const PlanMethods methods_;
  const StatsSource& stats_;
  KnownValues& values_;
  const IndexedColumns& indexed_;
  std::map<DescriptorId, StatsPtr> known_stats_;
  PlannedStatement out_;
  std::vector<PartitionChoice> partition_scans_;
  Environment environment_;
  std::map<int, double> round_rows_;  // of recursive unions, by their work tables
  mutable ColumnId lost_column_ = -1;
  bool qualify_ = false;  // several tables: EXPLAIN names columns with them
  bool in_union_ = false;
  int alternatives_ = 0;
  int reruns_ = 0;
};

// By how many of the demanded keys rows are ordered that come in the order of `keys`.
size_t KeysGiven(const std::vector<LogicalSortKey>& keys, const Demand& demand);

// The position of `id`; CHECKs that it is there.
int SlotOf(const std::vector<ColumnId>& layout, ColumnId id);

// If not, the node gives exactly one row.
bool ReturnsSet(const FunctionScanNode& node);

// What a subquery of that kind needs of its rows.
Demand DemandOf(ApplyNode::Mode mode);
// The demand on an input that has only the columns `input`: without the order where it is by
// others.
Demand DemandOn(const std::vector<ColumnId>& input, const Demand& demand);

}  // namespace steno::sql
