// Scans of partitioned tables: one scan for each partition that the conditions leave.
#include <algorithm>
#include <utility>

#include "sql/catalog/rows/partition_tree.h"
#include "sql/optimizer/physical_builder.h"

namespace steno::sql {
namespace {

bool HasOnlyConstants(const KeyRange& range) {
  const auto known = [](const ExprPtr& e) { return e == nullptr || IsConstant(*e); };
  return std::ranges::all_of(range.equal, known) && known(range.low.value) &&
         known(range.high.value);
}

}  // namespace

// The ranges are those of an index over the partition key, which an imaginary table has.
std::unique_ptr<ScanNode> PhysicalBuilder::SelectorFor(const LogicalScan& node, size_t place,
                                                       IndexRequest request) {
  const PartitionTree::Node& level = node.table->tree->nodes()[place];
  auto table = std::make_shared<TableDescriptor>();
  table->columns = node.table->columns;
  table->text_rules = node.table->text_rules;
  table->next_column_id = node.table->next_column_id;
  IndexDescriptor& index = table->indexes.emplace_back();
  index.id = 1;
  index.primary = true;
  for (const ExprPtr& part : level.key) {
    if (part->kind == ExprKind::kColumn) {
      index.columns.push_back({.column_id = table->columns[static_cast<size_t>(part->index)].id});
      continue;
    }
    request.computed.push_back(
        {static_cast<int>(table->columns.size()), RemapColumns(part, request.column_of)});
    ColumnDescriptor& column = table->columns.emplace_back();
    column.id = table->next_column_id++;
    column.type = part->type;
    index.columns.push_back({.column_id = column.id});
  }
  request.table = table.get();
  request.stats = nullptr;
  request.methods = PlanMethods();  // pruning is not an index scan
  IndexChoice choice = ChooseIndex(request);
  if (choice.ranges.empty()) return nullptr;
  auto selector = std::make_unique<ScanNode>();
  selector->index_id = index.id;
  selector->table = std::move(table);
  selector->array_column = choice.array_column;
  selector->ranges = std::move(choice.ranges);
  return selector;
}

std::vector<bool> PhysicalBuilder::PrunePartitions(const LogicalScan& node, size_t place,
                                                   std::shared_ptr<const ScanNode>* selector) {
  const PartitionTree::Node& level = node.table->tree->nodes()[place];
  std::vector<bool> all(level.children.size(), true);
  std::unique_ptr<ScanNode> made = SelectorFor(node, place, RequestFor(node));
  if (made == nullptr) return all;
  ResolveRanges(&made->ranges);
  if (std::ranges::all_of(made->ranges, HasOnlyConstants)) {
    EvalContext constants;
    SqlResult<std::vector<bool>> wanted = SelectPartitions(*level.table, made.get(), constants);
    if (wanted.has_value()) return *std::move(wanted);
  }
  *selector = std::move(made);
  return all;
}

BuiltNode PhysicalBuilder::BuildLeaf(const LogicalScan& node, size_t leaf_number,
                                     const Demand& demand) {
  const PartitionTree& tree = *node.table->tree;
  const PartitionTree::Leaf& leaf = tree.leaves()[leaf_number];
  LogicalScan scan;
  scan.table = leaf.table;
  scan.alias = node.alias == node.table->name ? leaf.table->name : node.alias;
  scan.lock = node.lock;
  scan.limit_hint = node.limit_hint;
  scan.secured = node.secured;
  std::map<ColumnId, ExprPtr> constants;  // for the columns that the leaf does not have
  for (size_t i = 0; i < node.columns.size(); ++i) {
    const auto in_root = static_cast<size_t>(node.ordinals[i]);
    if (const int ordinal = leaf.OrdinalOf(node.ordinals[i]); ordinal >= 0) {
      scan.columns.push_back(node.columns[i]);
      scan.ordinals.push_back(ordinal);
      continue;
    }
    constants[node.columns[i]] =
        MakeConstant(node.table->columns[in_root].type,
                     in_root == tree.tableoid() ? Datum::Int(leaf.table->id) : Datum::Null());
  }
  const auto with_constants = [&](const ExprPtr& e) -> ExprPtr {
    const auto found = e->kind == ExprKind::kColumn ? constants.find(e->index) : constants.end();
    return found == constants.end() ? nullptr : found->second;
  };
  for (const ExprPtr& filter : node.filters)
    scan.filters.push_back(Rewrite(filter, with_constants));
  BuiltNode built = BuildScan(scan, DemandOn(scan.columns, demand));
  if (constants.empty()) return built;
  auto project = std::make_unique<ProjectNode>();
  for (const ColumnId id : node.columns) {
    project->exprs.push_back(
        Resolve(Rewrite(statement_.columns.Ref(id), with_constants), built.layout));
  }
  project->types = TypesOf(node.columns);
  project->rows = built.node->rows;
  project->inputs.push_back(std::move(built.node));
  return {std::move(project), node.columns, built.ordered};
}

BuiltNode PhysicalBuilder::BuildPartitions(const LogicalScan& node, size_t place,
                                           const Demand& demand, PartitionChoice* choice) {
  const PartitionTree::Node& level = node.table->tree->nodes()[place];
  choice->table = level.table;
  if (!level.table->is_partitioned()) return BuildLeaf(node, level.leaf, demand);
  auto out = std::make_unique<AppendNode>();
  const std::vector<bool> wanted = PrunePartitions(node, place, &out->selector);
  choice->selector = out->selector;
  const bool is_single = out->selector == nullptr && std::ranges::count(wanted, true) == 1;
  // Groups that stand together in each partition would not in all of them.
  const Demand below = demand.use == OrderUse::kGroup ? Demand() : demand;
  size_t ordered = below.order.size();
  for (size_t i = 0; i < wanted.size(); ++i) {
    if (!wanted[i]) continue;
    PartitionChoice& child = choice->children.emplace_back();
    child.place = i;
    BuiltNode built = BuildPartitions(node, level.children[i], below, &child);
    if (is_single) return built;
    ordered = std::min(ordered, built.ordered);
    out->rows += built.node->rows;
    out->partitions.push_back(i);
    out->inputs.push_back(std::move(built.node));
  }
  out->table = level.table;
  out->types = TypesOf(node.columns);
  out->rows = std::max(out->rows, 1.0);
  out->keys = KeysOf(below.order, node.columns);
  out->keys.resize(ordered);
  for (const ColumnId id : node.columns) out->labels.push_back(statement_.columns.Get(id).name);
  out->alias = node.alias;
  return {std::move(out), node.columns, ordered};
}

}  // namespace steno::sql
