// Scans, their indexes and orders, and FOR UPDATE.
#include <algorithm>
#include <utility>

#include "sql/catalog/rows/partition_tree.h"
#include "sql/expr/routine_calls.h"
#include "sql/optimizer/physical_builder.h"
#include "sql/optimizer/search_selection.h"

namespace steno::sql {

const TableStats* PhysicalBuilder::StatsOf(const TableDescriptor& table) {
  if (!stats_) return nullptr;
  const auto [it, is_new] = known_stats_.try_emplace(table.id);
  // An empty table has told nothing, and may have rows by now.
  if (is_new) it->second = stats_(table.key_id());
  if (it->second != nullptr && it->second->rows <= 0) it->second.reset();
  return it->second.get();
}

BuiltNode PhysicalBuilder::BuildVirtualScan(const LogicalScan& node) {
  auto out = std::make_unique<VirtualScanNode>();
  out->table = node.table;
  out->alias = node.alias;
  out->ordinals = node.ordinals;
  out->filter = ResolveConjuncts(node.filters, node.columns);
  out->types = TypesOf(node.columns);
  out->rows = node.filters.empty() ? kFunctionRows : kFunctionRows * kEqualPart;
  return {std::move(out), node.columns};
}

IndexRequest PhysicalBuilder::RequestFor(const LogicalScan& node) {
  IndexRequest request;
  request.table = node.table.get();
  request.stats = StatsOf(*node.table);
  request.values = &values_;
  request.methods = methods_;
  // A range waits for no function that users made.
  std::ranges::copy_if(node.filters, std::back_inserter(request.conditions),
                       [](const ExprPtr& filter) { return !CallsRoutines(*filter); });
  request.ordinals = node.ordinals;
  request.column_of = [&node](int ordinal) -> ColumnId {
    const auto it = std::find(node.ordinals.begin(), node.ordinals.end(), ordinal);
    return it == node.ordinals.end()
               ? -1
               : node.columns[static_cast<size_t>(it - node.ordinals.begin())];
  };
  request.is_value = [this](const Expr& e) { return IsOuterValue(e); };
  const auto indexed = indexed_.find({node.table->id, node.table->as_of});
  if (indexed == indexed_.end()) return request;
  for (const Assignment& column : indexed->second) {
    std::set<int> used;
    CollectColumns(*column.value, &used);
    const bool read =
        std::ranges::all_of(used, [&](int ordinal) { return request.column_of(ordinal) >= 0; });
    if (read) {
      request.computed.push_back({column.ordinal, RemapColumns(column.value, request.column_of)});
    }
  }
  return request;
}

namespace {

ExprPtr IsNotTrue(ExprPtr e) {
  auto out = std::make_shared<Expr>();
  out->kind = ExprKind::kIsBool;
  out->type = Type{TypeId::kBool};
  out->args.push_back(std::move(e));
  out->flag = true;
  out->negated = true;
  return out;
}

// One scan for each alternative of `condition`, an OR among the scan's filters: without the rows
// that pass an earlier alternative.
std::vector<std::unique_ptr<LogicalScan>> SplitScan(const LogicalScan& node,
                                                    const ExprPtr& condition) {
  std::vector<std::unique_ptr<LogicalScan>> parts;
  ExprList before;
  for (const ExprPtr& alternative : condition->args) {
    LogicalScan& part = *parts.emplace_back(std::make_unique<LogicalScan>());
    part.columns = node.columns;
    part.table = node.table;
    part.alias = node.alias;
    part.ordinals = node.ordinals;
    part.lock = node.lock;
    SplitConjuncts(alternative, &part.filters);
    for (const ExprPtr& filter : node.filters) {
      if (filter != condition) part.filters.push_back(filter);
    }
    if (!before.empty()) part.filters.push_back(IsNotTrue(MakeOr(before)));
    before.push_back(alternative);
  }
  return parts;
}

// Returns whether the node gives just what scans of the table give, as they read it.
bool FindScans(PhysicalNode* node, const TableDescriptor& table, std::vector<ScanNode*>* scans) {
  if (node->kind == PhysicalKind::kScan) {
    scans->push_back(static_cast<ScanNode*>(node));
    return StoresRowsOf(scans->back()->table->id, table);
  }
  // A merge reads ahead in all of its inputs.
  const bool passes =
      node->kind == PhysicalKind::kProject ||
      (node->kind == PhysicalKind::kAppend && As<AppendNode>(*node).table != nullptr &&
       As<AppendNode>(*node).keys.empty());
  return passes && std::ranges::all_of(node->inputs, [&](const PhysicalPtr& input) {
           return FindScans(input.get(), table, scans);
         });
}

void ForEachValue(IndexSearch* search, const std::function<void(ExprPtr&)>& fn) {
  fn(search->value);
  for (IndexSearch& part : search->parts) ForEachValue(&part, fn);
}

}  // namespace

std::optional<BuiltNode> PhysicalBuilder::TryUnion(const LogicalScan& node, const Demand& demand,
                                                   const IndexChoice& best) {
  constexpr size_t kScansMax = 16;
  if (in_union_ || !Enabled("UnionScans")) return std::nullopt;
  const auto is_or = [](const ExprPtr& e) {
    return e->kind == ExprKind::kOr && e->args.size() <= kScansMax;
  };
  const auto condition = std::ranges::find_if(node.filters, is_or);
  if (condition == node.filters.end()) return std::nullopt;
  const std::vector<std::unique_ptr<LogicalScan>> parts = SplitScan(node, *condition);
  double cost = 0;
  double rows = 0;
  for (const auto& part : parts) {
    const IndexChoice choice = ChooseIndex(RequestFor(*part));
    if (choice.ranges.empty()) return std::nullopt;
    cost += choice.cost;
    rows += choice.rows;
  }
  int discouraged = methods_.Penalty(PlanMethod::kIndexScan);
  if (!demand.order.empty()) {
    discouraged += PenaltyOfUnordered(demand.use, methods_);
    const bool hashes = demand.use != OrderUse::kSort;
    cost += hashes ? rows * kHashCost : demand.rows > 0 ? TopCost(rows) : SortCost(rows);
  }
  if (Rank{discouraged, cost} >= Rank{best.discouraged, best.wanted_cost}) return std::nullopt;
  in_union_ = true;
  std::vector<BuiltNode> scans;
  scans.reserve(parts.size());
  for (const auto& part : parts) scans.push_back(BuildScan(*part, {}));
  in_union_ = false;
  return BuiltNode{Appended(std::move(scans), node.columns), node.columns};
}

KeyRange PhysicalBuilder::ResolveRange(KeyRange range, const std::vector<ColumnId>& layout) const {
  range.equal = ResolveAll(range.equal, layout);
  range.low.value = Resolve(range.low.value, layout);
  range.high.value = Resolve(range.high.value, layout);
  return range;
}

void PhysicalBuilder::ResolveRanges(std::vector<KeyRange>* ranges) const {
  for (KeyRange& range : *ranges) range = ResolveRange(std::move(range), {});
}

BuiltNode PhysicalBuilder::BuildScan(const LogicalScan& node, const Demand& demand) {
  if (node.table->tree != nullptr) {
    PartitionChoice choice;
    BuiltNode appended = BuildPartitions(node, 0, demand, &choice);
    partition_scans_.push_back(std::move(choice));
    return appended;
  }
  if (node.table->is_virtual) return BuildVirtualScan(node);
  IndexRequest request = RequestFor(node);
  for (const LogicalSortKey& key : demand.order) {
    const auto slot = static_cast<size_t>(SlotOf(node.columns, key.column));
    request.order.push_back({node.ordinals[slot], key.descending, key.nulls_first});
  }
  request.use = demand.use;
  request.limit = demand.rows;
  request.skipped = demand.skipped;
  IndexChoice choice = Enabled("SelectIndex") ? ChooseIndex(request) : FullScan(request);
  std::optional<SearchChoice> search =
      Enabled("SelectIndex") ? ChooseSearch(request, choice) : std::nullopt;
  auto out = std::make_unique<ScanNode>();
  if (search.has_value()) {
    choice = std::move(search->scan);
    out->search = std::move(search->search);
    ForEachValue(&*out->search, [&](ExprPtr& value) { value = Resolve(value, {}); });
    out->search_entries_max = static_cast<int64_t>(RowsOfTable(request.stats));
  } else if (choice.wanted_cost > kRequestCost * 4 || choice.discouraged > 0) {
    // Where an index has few rows left, there is nothing to gain.
    std::optional<BuiltNode> united = TryUnion(node, demand, choice);
    if (united.has_value()) return *std::move(united);
  }
  out->table = node.table;
  out->index_id = choice.index->id;
  out->alias = node.alias;
  out->ordinals = node.ordinals;
  out->points = choice.points;
  out->array_column = choice.array_column;
  const std::optional<Direction> direction = DirectionOf(request, choice);
  const bool one_row = choice.points && choice.ranges.size() == 1 && choice.array_column < 0;
  out->reverse = direction.has_value() && direction->reverse;
  ResolveRanges(&choice.ranges);
  out->ranges = std::move(choice.ranges);
  ExprList rest;
  ExprList calling;  // scans do not wait for functions that users made
  for (const ExprPtr& filter : node.filters) {
    if (CallsRoutines(*filter)) {
      calling.push_back(filter);
      continue;
    }
    const bool consumed =
        std::find(choice.consumed.begin(), choice.consumed.end(), filter) != choice.consumed.end();
    if (!consumed) rest.push_back(filter);
  }
  out->filter = ResolveConjuncts(rest, node.columns);
  if (!one_row) values_.MissParametersOf(out->filter);
  out->index_condition =
      ResolveConjuncts(search.has_value() ? search->conditions : choice.consumed, node.columns);
  out->lock = node.lock;
  out->limit_hint = node.limit_hint;
  out->types = TypesOf(node.columns);
  out->rows = choice.rows;
  out->cost = choice.cost;
  const size_t ordered = one_row                 ? demand.order.size()
                         : direction.has_value() ? direction->keys
                                                 : 0;
  BuiltNode built{std::move(out), node.columns, ordered};
  return calling.empty() ? std::move(built) : Filtered(std::move(built), calling);
}

BuiltNode PhysicalBuilder::BuildLock(const LogicalLock& node, const Demand& demand) {
  BuiltNode input = BuildNode(*node.inputs[0], demand);
  // The only table: the scan itself can lock, and knows then which of its rows were skipped.
  std::vector<ScanNode*> scans;
  if (node.targets.size() == 1 && FindScans(input.node.get(), *node.targets[0].table, &scans)) {
    for (ScanNode* scan : scans) scan->lock = node.targets[0].lock;
    return input;
  }
  auto out = std::make_unique<LockRowsNode>();
  for (const LogicalLock::Target& target : node.targets) {
    LockRowsNode::Target t;
    t.table = target.table;
    t.lock = target.lock;
    for (ColumnId id : target.key) t.key_slots.push_back(SlotOf(input.layout, id));
    out->targets.push_back(std::move(t));
  }
  out->types = input.node->types;
  out->rows = input.node->rows;
  out->inputs.push_back(std::move(input.node));
  return {std::move(out), std::move(input.layout), input.ordered};
}

}  // namespace steno::sql
