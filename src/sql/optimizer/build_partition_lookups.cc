// Lookup joins into partitioned tables: an index for each partition, and the pruning for each row.
#include <algorithm>
#include <optional>
#include <utility>

#include "sql/catalog/rows/partition_tree.h"
#include "sql/optimizer/physical_builder.h"
#include "sql/types/evaluation_scope.h"

namespace steno::sql {

// Makes the lookups with their expressions still over column ids.
class PhysicalBuilder::PartitionLookupMaker {
 public:
  // The arguments outlive it.
  PartitionLookupMaker(PhysicalBuilder* owner, const LogicalScan& scan, const ExprList& conditions)
      : owner_(*owner),
        scan_(scan),
        conditions_(conditions),
        request_(owner->LookupRequest(scan, conditions)) {}

  // `place`: in the scan's PartitionTree. Returns none if a partition has no index to use.
  std::optional<LookupEstimate> Add(size_t place, PartitionLookups::Level* level) {
    const PartitionTree::Node& node = scan_.table->tree->nodes()[place];
    level->table = node.table;
    if (!node.table->is_partitioned()) {
      level->leaf = leaves.size();
      return AddLeaf(scan_.table->tree->leaves()[node.leaf]);
    }
    const std::vector<bool> wanted = owner_.PrunePartitions(scan_, place, &level->selector);
    std::shared_ptr<ScanNode> of_row = SelectorFor(scan_, place, request_);
    if (of_row != nullptr && of_row->ranges.size() == 1 && of_row->array_column < 0) {
      level->row_selector = of_row;
      row_ranges.push_back(of_row->ranges.data());
    }
    LookupEstimate all;
    for (size_t i = 0; i < wanted.size(); ++i) {
      if (!wanted[i]) continue;
      PartitionLookups::Level& child = level->children.emplace_back();
      child.place = i;
      const std::optional<LookupEstimate> one = Add(node.children[i], &child);
      if (!one.has_value()) return std::nullopt;
      all = {all.rows + one->rows, all.cost + one->cost, all.unique && one->unique,
             std::max(all.discouraged, one->discouraged)};
    }
    if (level->children.size() <= 1) return all;
    const auto children = static_cast<double>(level->children.size());
    if (SelectsOnePartition(level->row_selector.get())) {
      all.rows /= children;
      all.cost /= children;
    } else {
      all.unique = false;
    }
    return all;
  }

  const ExprList& all_conditions() const { return request_.conditions; }

  std::vector<PartitionLookups::Leaf> leaves;
  std::vector<ExprList> consumed;     // by the range of each leaf
  std::vector<KeyRange*> row_ranges;  // of all Level::row_selector

 private:
  std::optional<LookupEstimate> AddLeaf(const PartitionTree::Leaf& leaf) {
    AbortIfCancelled();
    PartitionLookups::Leaf out;
    out.table = leaf.table;
    out.alias = scan_.alias == scan_.table->name ? leaf.table->name : scan_.alias;
    LogicalScan own;
    own.table = leaf.table;
    for (size_t i = 0; i < scan_.columns.size(); ++i) {
      const int ordinal = out.ordinals.emplace_back(leaf.OrdinalOf(scan_.ordinals[i]));
      if (ordinal < 0) continue;
      own.columns.push_back(scan_.columns[i]);
      own.ordinals.push_back(ordinal);
    }
    IndexRequest request = owner_.RequestFor(own);
    request.conditions = request_.conditions;
    // A column that only the partitioned table has is no value of the left side either.
    request.is_value = request_.is_value;
    IndexChoice choice = ChooseIndex(request);
    if (!IsLookup(choice, conditions_)) return std::nullopt;
    out.index_id = choice.index->id;
    out.range = std::move(choice.ranges[0]);
    leaves.push_back(std::move(out));
    consumed.push_back(std::move(choice.consumed));
    return LookupEstimate{choice.rows, choice.cost, choice.points, choice.discouraged};
  }

  PhysicalBuilder& owner_;
  const LogicalScan& scan_;
  const ExprList& conditions_;
  const IndexRequest request_;  // of the partitioned table
};

std::optional<PhysicalBuilder::LookupEstimate> PhysicalBuilder::EstimatePartitionLookups(
    const LogicalScan& scan, const ExprList& conditions) {
  PartitionLookupMaker maker(this, scan, conditions);
  PartitionLookups::Level root;
  std::optional<LookupEstimate> estimate = maker.Add(0, &root);
  if (maker.leaves.empty()) return std::nullopt;
  return estimate;
}

ExprList PhysicalBuilder::AddPartitionLookups(const JoinParts& parts, const LogicalScan& scan,
                                              const std::vector<ColumnId>& left,
                                              LookupJoinNode* out) {
  const ExprList conditions = parts.Conditions();
  PartitionLookupMaker maker(this, scan, conditions);
  auto lookups = std::make_shared<PartitionLookups>();
  const bool has_indexes = maker.Add(0, &lookups->root).has_value();
  CHECK(has_indexes) << "a partition of " << scan.table->name << " has no index for the join";
  for (KeyRange* const range : maker.row_ranges) *range = ResolveRange(std::move(*range), left);
  std::vector<ColumnId> both = left;
  both.insert(both.end(), scan.columns.begin(), scan.columns.end());
  ExprList in_ranges;
  for (size_t i = 0; i < maker.leaves.size(); ++i) {
    PartitionLookups::Leaf& leaf = maker.leaves[i];
    const ExprList& consumed = maker.consumed[i];
    ExprList filters = maker.all_conditions();
    std::erase_if(filters, [&](const ExprPtr& e) {
      return std::ranges::count(consumed, e) > 0 || std::ranges::count(parts.rest, e) > 0;
    });
    leaf.range = ResolveRange(std::move(leaf.range), left);
    leaf.filter = ResolveConjuncts(filters, both);
    leaf.index_condition = ResolveConjuncts(consumed, both);
    in_ranges.insert(in_ranges.end(), consumed.begin(), consumed.end());
  }
  lookups->leaves = std::move(maker.leaves);
  const auto tableoid =
      std::ranges::find(scan.ordinals, static_cast<int>(scan.table->tree->tableoid()));
  if (tableoid != scan.ordinals.end()) {
    lookups->tableoid = static_cast<int>(tableoid - scan.ordinals.begin());
  }
  out->index_id = scan.table->primary().id;
  out->residual = ResolveConjuncts(parts.rest, both);
  out->partitions = std::move(lookups);
  return in_ranges;
}

}  // namespace steno::sql
