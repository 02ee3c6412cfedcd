// Grouping and DISTINCT. Where an index has equal rows side by side, one group is kept at a time,
// the first groups come before the last rows are read, and of groups whose first row is enough the
// scan leaves out the others.
#include <algorithm>
#include <optional>
#include <set>
#include <utility>

#include "sql/expr/function.h"
#include "sql/optimizer/physical_builder.h"
#include "sql/optimizer/restrictions.h"

namespace steno::sql {
namespace {

bool Contains(const std::vector<ColumnId>& ids, ColumnId id) {
  return std::ranges::find(ids, id) != ids.end();
}

// The order in which the first row of each group has what all calls want: the least or the greatest
// value of one column. None: they want more than that.
std::optional<LogicalSortKey> EndOfGroups(const LogicalAggregate& node,
                                          const ColumnTable& columns) {
  std::optional<LogicalSortKey> end;
  for (const AggregateCall& call : node.calls) {
    const bool last = call.aggregate->name == "max";
    const bool plain = (last || call.aggregate->name == "min") && call.args.size() == 1 &&
                       call.filter == nullptr && call.args[0]->kind == ExprKind::kColumn;
    if (!plain) return std::nullopt;
    const LogicalSortKey key{call.args[0]->index, last, last};
    if (end.has_value() && (end->column != key.column || end->descending != last)) {
      return std::nullopt;
    }
    // The order among equal numbers of different scales is nobody's.
    if (columns.Get(key.column).type.id == TypeId::kNumeric) return std::nullopt;
    end = key;
  }
  return end;
}

// How many of the index's first columns tell rows apart that differ in these slots, where it keeps
// rows together that do not; 0: it says more than that, or less.
size_t PrefixOf(const ScanNode& scan, const std::vector<int>& slots) {
  const IndexDescriptor& index = *scan.table->FindIndex(scan.index_id);
  std::set<uint32_t> left;
  for (int slot : slots) {
    const int ordinal = scan.ordinals[static_cast<size_t>(slot)];
    left.insert(scan.table->columns[static_cast<size_t>(ordinal)].id);
  }
  const size_t fixed = FixedColumns(scan.ranges, scan.array_column);
  size_t columns = 0;
  for (; columns < index.columns.size() && !(left.empty() && columns >= fixed); ++columns) {
    if (left.erase(index.columns[columns].column_id) == 0 && columns >= fixed) return 0;
  }
  const bool all = columns == index.columns.size() && index.unique;
  return left.empty() && !all ? columns : 0;
}

// Lets the scan below leave out all but the first row of those that agree in the first slots,
// unless the slot behind them may be NULL there.
struct FirstOfEach {
  std::vector<int> slots;
  std::optional<int> not_null;
  double groups = 0;
};
void TakeFirst(PhysicalNode* node, FirstOfEach first) {
  while (node->kind == PhysicalKind::kProject) {
    for (const ExprPtr& e : As<ProjectNode>(*node).exprs) {
      if (VolatilityOf(*e) == Volatility::kVolatile) return;
    }
    const auto move = [&](int* slot) {
      const Expr& e = *As<ProjectNode>(*node).exprs[static_cast<size_t>(*slot)];
      *slot = e.index;
      return e.kind == ExprKind::kColumn;
    };
    if (first.not_null.has_value() && !move(&*first.not_null)) return;
    for (int& slot : first.slots) {
      if (!move(&slot)) return;
    }
    node = node->inputs[0].get();
  }
  if (node->kind != PhysicalKind::kScan) return;
  auto& scan = static_cast<ScanNode&>(*node);
  if (scan.points || scan.search.has_value()) return;
  if (scan.lock.strength != kv::LockStrength::kNone) return;
  if (first.not_null.has_value()) {
    const int ordinal = scan.ordinals[static_cast<size_t>(*first.not_null)];
    if (!scan.table->columns[static_cast<size_t>(ordinal)].not_null) return;
  }
  scan.first_of = PrefixOf(scan, first.slots);
  if (scan.first_of == 0) return;
  node->rows = std::min(node->rows, first.groups);
  node->cost = std::min(node->cost, first.groups * kRequestCost * 2);
}

}  // namespace

double PhysicalBuilder::CountGroups(const std::vector<ColumnId>& groups, double rows) {
  constexpr double kRowsOfGroup = 10;
  double combinations = 1;
  for (ColumnId id : groups) {
    const ColumnInfo& info = statement_.columns.Get(id);
    const StatsPtr stats =
        stats_ && info.table_id != 0 ? stats_({info.tablespace, info.table_id}) : nullptr;
    const TableStats::Column* column =
        stats == nullptr ? nullptr : stats->FindColumn(static_cast<uint32_t>(info.column_number));
    if (column == nullptr) return std::max(rows / kRowsOfGroup, 1.0);
    combinations *= std::max(column->distinct, 1.0);
  }
  return std::clamp(combinations, 1.0, std::max(rows, 1.0));
}

Demand PhysicalBuilder::DemandOfGroups(const std::vector<ColumnId>& groups,
                                       const LogicalNode& input, const Demand& demand) {
  Demand out{.order = {}, .rows = 0, .use = OrderUse::kGroup};
  if (groups.empty() || !Enabled("UseIndexOrder")) return out;
  const bool in_order = !demand.order.empty() && demand.use != OrderUse::kGroup &&
                        std::ranges::all_of(demand.order, [&](const LogicalSortKey& key) {
                          return Contains(groups, key.column);
                        });
  if (in_order) {
    out.order = demand.order;
    out.use = OrderUse::kGroupInOrder;
  }
  for (ColumnId id : groups) {
    if (std::ranges::find(out.order, id, &LogicalSortKey::column) == out.order.end()) {
      out.order.push_back({id});
    }
  }
  // Who sorts the groups needs all of them.
  if (demand.rows == 0 || (!demand.order.empty() && !in_order)) return out;
  const LogicalNode* below = &input;
  while (below->inputs.size() == 1) below = below->inputs[0].get();
  const double all = below->kind == LogicalKind::kScan
                         ? RowsOfTable(StatsOf(*As<LogicalScan>(*below).table))
                         : kTableRows;
  out.rows = demand.rows * std::max(all / CountGroups(groups, all), 1.0);
  return out;
}

bool PhysicalBuilder::SortInsteadOfHashing(const std::vector<LogicalSortKey>& groups,
                                           BuiltNode* input) const {
  if (groups.empty() || !methods_.Discourages(PlanMethod::kHashAggregate) ||
      methods_.Discourages(PlanMethod::kSort)) {
    return false;
  }
  auto sort = std::make_unique<SortNode>();
  sort->keys = KeysOf(groups, input->layout);
  sort->types = input->node->types;
  sort->rows = input->node->rows;
  sort->inputs.push_back(std::move(input->node));
  input->node = std::move(sort);
  input->ordered = groups.size();
  return true;
}

BuiltNode PhysicalBuilder::BuildAggregate(const LogicalAggregate& node, const Demand& demand) {
  const LogicalNode& below = *node.inputs[0];
  const std::vector<ColumnId> groups = node.sets.empty() ? node.groups : std::vector<ColumnId>();
  const Demand wanted = DemandOfGroups(groups, below, demand);
  const auto end = wanted.order.empty() ? std::nullopt : EndOfGroups(node, statement_.columns);
  BuiltNode input;
  bool first_decides = node.calls.empty();
  if (end.has_value() && !Contains(groups, end->column) && MayTryAnother()) {
    Demand with_end = wanted;
    if (wanted.use == OrderUse::kGroup) {
      // An index is read in one direction.
      for (LogicalSortKey& key : with_end.order)
        key = {key.column, end->descending, end->descending};
    }
    with_end.use = OrderUse::kGroupInOrder;
    with_end.order.push_back(*end);
    input = BuildNode(below, with_end);
    first_decides = with_end.IsMetBy(input.ordered);
  }
  if (input.node == nullptr || !first_decides) input = BuildNode(below, wanted);

  const bool sorted = (!wanted.order.empty() && input.ordered >= wanted.order.size()) ||
                      SortInsteadOfHashing(wanted.order, &input);

  auto out = std::make_unique<AggregateNode>();
  for (ColumnId id : node.groups) out->group_slots.push_back(SlotOf(input.layout, id));
  for (const AggregateCall& call : node.calls) {
    out->aggregates.push_back(ResolveCall(call, input.layout));
  }
  out->sets = node.sets;
  out->sorted = sorted;
  out->types = TypesOf(node.columns);
  out->rows = node.groups.empty() ? 1 : CountGroups(node.groups, input.node->rows);
  if (out->sorted && first_decides) {
    FirstOfEach first{.slots = out->group_slots, .not_null = {}, .groups = out->rows};
    // NULLs, which do not count, come first from the end.
    if (end.has_value() && end->descending) first.not_null = SlotOf(input.layout, end->column);
    TakeFirst(input.node.get(), std::move(first));
  }
  out->inputs.push_back(std::move(input.node));
  const bool in_order = out->sorted && wanted.use == OrderUse::kGroupInOrder;
  return {std::move(out), node.columns, in_order ? demand.order.size() : 0};
}

BuiltNode PhysicalBuilder::BuildDistinct(const LogicalDistinct& node, const Demand& demand) {
  Demand below = DemandOfGroups(node.on, *node.inputs[0], demand);
  // The first of equal rows stays: the order is that of the input.
  const bool other_order =
      below.use == OrderUse::kGroup && !demand.order.empty() && demand.use != OrderUse::kGroup;
  if (other_order) below = {.order = demand.order};
  BuiltNode input = BuildNode(*node.inputs[0], below);
  auto out = std::make_unique<DistinctNode>();
  for (ColumnId id : node.on) {
    const int slot = SlotOf(input.layout, id);
    const bool seen = std::find(out->slots.begin(), out->slots.end(), slot) != out->slots.end();
    if (!seen) out->slots.push_back(slot);
  }
  if (other_order) {
    const std::vector<LogicalSortKey> given(
        below.order.begin(), below.order.begin() + static_cast<std::ptrdiff_t>(input.ordered));
    const Demand together = DemandOfGroups(node.on, *node.inputs[0], Demand());
    out->sorted = !together.order.empty() && together.IsMetBy(KeysGiven(given, together));
  } else {
    out->sorted = !below.order.empty() && below.IsMetBy(input.ordered);
  }
  // DISTINCT ON must keep the order of the sort below it.
  if (!out->sorted && node.inputs[0]->kind != LogicalKind::kSort) {
    const Demand groups = DemandOfGroups(node.on, *node.inputs[0], demand);
    out->sorted = SortInsteadOfHashing(groups.order, &input);
    if (out->sorted) below = groups;
  }
  out->types = input.node->types;
  out->rows = CountGroups(node.on, input.node->rows);
  if (out->sorted) {
    TakeFirst(input.node.get(), {.slots = out->slots, .not_null = {}, .groups = out->rows});
  }
  const bool in_order = below.use != OrderUse::kGroup && (out->sorted || out->rows < kKeptRowsMax);
  const size_t ordered = in_order ? std::min(input.ordered, demand.order.size()) : 0;
  out->keeps_order = ordered > 0 && !out->sorted;
  out->inputs.push_back(std::move(input.node));
  return {std::move(out), std::move(input.layout), ordered};
}

}  // namespace steno::sql
