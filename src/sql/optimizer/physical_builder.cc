#include "sql/optimizer/physical_builder.h"

#include <algorithm>
#include <utility>

#include "base/check.h"
#include "sql/expr/function.h"
#include "sql/optimizer/nearest_selection.h"
#include "sql/types/evaluation_scope.h"

namespace steno::sql {
namespace {

int CountTables(const LogicalNode& node) {
  const bool table = node.kind == LogicalKind::kScan || node.kind == LogicalKind::kFunctionScan ||
                     node.kind == LogicalKind::kCteScan;
  int count = table ? 1 : 0;
  for (const LogicalPtr& input : node.inputs) count += CountTables(*input);
  return count;
}

}  // namespace

int SlotOf(const std::vector<ColumnId>& layout, ColumnId id) {
  const auto it = std::find(layout.begin(), layout.end(), id);
  CHECK(it != layout.end()) << "column " << id << " is not in the layout";
  return static_cast<int>(it - layout.begin());
}

bool ReturnsSet(const FunctionScanNode& node) {
  return std::ranges::any_of(node.calls, [](const FunctionScanNode::Call& one) {
    return IsAnyCall(*one.call) && one.call->function->set_kernel != nullptr;
  });
}

Demand DemandOf(ApplyNode::Mode mode) {
  return {.order = {}, .rows = mode == ApplyNode::Mode::kExists ? 1.0 : 0.0};
}

Demand DemandOn(const std::vector<ColumnId>& input, const Demand& demand) {
  const bool known = std::ranges::all_of(demand.order, [&](const LogicalSortKey& key) {
    return std::find(input.begin(), input.end(), key.column) != input.end();
  });
  // Who sorts by something else needs all rows.
  if (known) return demand;
  return {.order = {}, .distance = demand.distance, .nearest_rows = demand.nearest_rows};
}

PhysicalBuilder::PhysicalBuilder(LogicalStatement* statement, const std::set<std::string>* disabled,
                                 const StatsSource* stats, KnownValues* values,
                                 const IndexedColumns* indexed, PlanMethods methods)
    : statement_(*statement),
      disabled_(*disabled),
      methods_(methods),
      stats_(*stats),
      values_(*values),
      indexed_(*indexed) {}

PlannedStatement PhysicalBuilder::Build() {
  int tables = CountTables(*statement_.root);
  for (const LogicalInitPlan& init : statement_.init_plans) tables += CountTables(*init.plan);
  for (const LogicalCte& cte : statement_.ctes) {
    if (cte.plan != nullptr) tables += CountTables(*cte.plan);
  }
  qualify_ = tables > 1;
  out_.exec_params = statement_.exec_params;
  // BuildWithQuery appends to these.
  out_.ctes.resize(statement_.ctes.size());
  for (size_t i = 0; i < statement_.ctes.size(); ++i) {
    const LogicalCte& cte = statement_.ctes[i];
    PhysicalPtr plan;
    if (cte.plan != nullptr) plan = Arrange(BuildNode(*cte.plan), cte.columns).node;
    out_.ctes[i] = {.name = cte.name, .plan = std::move(plan), .changes = cte.changes};
  }
  for (const LogicalInitPlan& init : statement_.init_plans) {
    const Demand demand = DemandOf(init.mode);
    BuiltNode built = Arrange(BuildNode(*init.plan, demand), init.plan->columns);
    out_.init_plans.push_back(
        {std::move(built.node), init.mode, init.exec_param, init.is_searched});
  }
  const std::vector<ColumnId> columns = statement_.root->columns;
  BuiltNode root = BuildNode(*statement_.root);
  out_.root = Arrange(std::move(root), columns).node;
  EstimateCosts();
  out_.columns = std::move(statement_.output);
  out_.parameters = std::move(statement_.parameters);
  out_.tag = statement_.tag;
  out_.returns_rows = statement_.returns_rows;
  out_.read_only = statement_.read_only;
  out_.needs_system_catalog = statement_.needs_system_catalog;
  out_.server_topics = statement_.server_topics;
  out_.cacheable = statement_.cacheable;
  out_.reads = statement_.reads;
  return std::move(out_);
}

void PhysicalBuilder::EstimateCosts() {
  for (const CtePlan& cte : out_.ctes) {
    if (cte.plan != nullptr) EstimateCost(cte.plan.get());
  }
  for (const InitPlan& init : out_.init_plans) EstimateCost(init.plan.get());
  EstimateCost(out_.root.get());
}

BuiltNode PhysicalBuilder::BuildNode(const LogicalNode& node, const Demand& demand) {
  AbortIfCancelled();
  switch (node.kind) {
    case LogicalKind::kScan:
      return BuildScan(As<LogicalScan>(node), demand);
    case LogicalKind::kValues:
      return BuildValues(As<LogicalValues>(node));
    case LogicalKind::kFunctionScan:
      return BuildFunctionScan(As<LogicalFunctionScan>(node));
    case LogicalKind::kCteScan:
      return BuildCteScan(As<LogicalCteScan>(node));
    case LogicalKind::kFilter:
      return BuildFilter(As<LogicalFilter>(node), demand);
    case LogicalKind::kProject:
      return BuildProject(As<LogicalProject>(node), demand);
    case LogicalKind::kProjectSet:
      return BuildProjectSet(As<LogicalProjectSet>(node), demand);
    case LogicalKind::kJoin:
      return BuildJoin(As<LogicalJoin>(node), demand);
    case LogicalKind::kApply:
      return BuildApply(As<LogicalApply>(node), demand);
    case LogicalKind::kAggregate:
      return BuildAggregate(As<LogicalAggregate>(node), demand);
    case LogicalKind::kDistinct:
      return BuildDistinct(As<LogicalDistinct>(node), demand);
    case LogicalKind::kSort:
      return BuildSort(As<LogicalSort>(node), demand);
    case LogicalKind::kLimit:
      return BuildLimit(As<LogicalLimit>(node), demand);
    case LogicalKind::kSetOp:
      return BuildSetOp(As<LogicalSetOp>(node), demand);
    case LogicalKind::kLock:
      return BuildLock(As<LogicalLock>(node), demand);
    case LogicalKind::kWindow:
      return BuildWindow(As<LogicalWindow>(node));
    case LogicalKind::kRecursiveUnion:
      return BuildRecursiveUnion(As<LogicalRecursiveUnion>(node));
    case LogicalKind::kWorkTableScan:
      return BuildWorkTableScan(As<LogicalWorkTableScan>(node));
    case LogicalKind::kInsert:
      return BuildInsert(As<LogicalInsert>(node));
    case LogicalKind::kUpdate:
      return BuildUpdate(As<LogicalUpdate>(node));
    case LogicalKind::kDelete:
      return BuildDelete(As<LogicalDelete>(node));
    case LogicalKind::kMerge:
      return BuildMerge(As<LogicalMerge>(node));
  }
  CHECK(false) << "unknown logical node";
  return {};
}

ExprPtr PhysicalBuilder::Resolve(const ExprPtr& e, const std::vector<ColumnId>& layout) const {
  if (e == nullptr) return nullptr;
  return Rewrite(e, [&](const ExprPtr& n) -> ExprPtr {
    if (n->kind != ExprKind::kColumn) return nullptr;
    const auto it = std::find(layout.begin(), layout.end(), n->index);
    if (it == layout.end()) {
      const auto outer = environment_.find(n->index);
      if (outer == environment_.end()) {
        lost_column_ = n->index;
        return MakeNull(n->type);
      }
      return MakeExecParam(outer->second, n->type);
    }
    const ColumnInfo& info = statement_.columns.Get(n->index);
    auto copy = std::make_shared<Expr>(*n);
    copy->index = static_cast<int>(it - layout.begin());
    copy->name = qualify_ && !info.table.empty() ? info.table + "." + info.name : info.name;
    return copy;
  });
}

ExprList PhysicalBuilder::ResolveAll(const ExprList& list,
                                     const std::vector<ColumnId>& layout) const {
  ExprList out;
  for (const ExprPtr& e : list) out.push_back(Resolve(e, layout));
  return out;
}

ExprPtr PhysicalBuilder::ResolveConjuncts(const ExprList& list,
                                          const std::vector<ColumnId>& layout) const {
  if (list.empty()) return nullptr;
  return MakeAnd(ResolveAll(list, layout));
}

std::vector<Type> PhysicalBuilder::TypesOf(const std::vector<ColumnId>& layout) const {
  std::vector<Type> types;
  for (ColumnId id : layout) types.push_back(statement_.columns.Get(id).type);
  return types;
}

std::vector<SortKey> PhysicalBuilder::KeysOf(const std::vector<LogicalSortKey>& keys,
                                             const std::vector<ColumnId>& layout) const {
  std::vector<SortKey> out;
  for (const LogicalSortKey& key : keys) {
    out.push_back({SlotOf(layout, key.column), key.descending, key.nulls_first});
  }
  return out;
}

bool PhysicalBuilder::IsOuterValue(const Expr& e) const {
  return !AnyNode(e, [&](const Expr& n) {
    return n.kind == ExprKind::kColumn && !environment_.contains(n.index);
  });
}

BuiltNode PhysicalBuilder::Arrange(BuiltNode built, const std::vector<ColumnId>& columns) const {
  if (built.layout == columns) return built;
  auto project = std::make_unique<ProjectNode>();
  for (ColumnId id : columns) {
    project->exprs.push_back(Resolve(statement_.columns.Ref(id), built.layout));
  }
  project->types = TypesOf(columns);
  project->rows = built.node->rows;
  project->inputs.push_back(std::move(built.node));
  return {std::move(project), columns};
}

BuiltNode PhysicalBuilder::BuildValues(const LogicalValues& node) {
  auto out = std::make_unique<ValuesNode>();
  for (const ExprList& row : node.rows) out->rows.push_back(ResolveAll(row, {}));
  out->types = TypesOf(node.columns);
  static_cast<PhysicalNode&>(*out).rows = static_cast<double>(node.rows.size());
  return {std::move(out), node.columns};
}

BuiltNode PhysicalBuilder::BuildFunctionScan(const LogicalFunctionScan& node) {
  auto out = std::make_unique<FunctionScanNode>();
  for (const FunctionScanNode::Call& call : node.calls) {
    out->calls.push_back({Resolve(call.call, {}), call.columns});
  }
  out->ordinality = node.ordinality;
  out->alias = node.alias;
  out->types = TypesOf(node.columns);
  out->rows = ReturnsSet(*out) ? kFunctionRows : 1;
  return {std::move(out), node.columns};
}

BuiltNode PhysicalBuilder::BuildCteScan(const LogicalCteScan& node) {
  auto out = std::make_unique<CteScanNode>();
  out->cte = node.cte;
  out->name = statement_.ctes[node.cte].name;
  out->alias = node.alias;
  out->ordinals = node.ordinals;
  for (ColumnId id : node.columns) out->labels.push_back(statement_.columns.Get(id).name);
  out->types = TypesOf(node.columns);
  out->rows = out_.ctes[node.cte].plan->rows;
  return {std::move(out), node.columns};
}

BuiltNode PhysicalBuilder::BuildWithQuery(const LogicalLimit& node) {
  // The innermost Apply has the highest numbers, and runs whenever one around it does.
  int renewed_by = -1;
  for (const ColumnId id : FreeColumns(node)) {
    const auto outer = environment_.find(id);
    if (outer != environment_.end()) renewed_by = std::max(renewed_by, outer->second);
  }
  BuiltNode input = BuildNode(*node.inputs[0]);
  auto out = std::make_unique<CteScanNode>();
  out->cte = out_.ctes.size();
  out->name = out->alias = node.with_query;
  for (const ColumnId id : input.layout) {
    out->ordinals.push_back(static_cast<int>(out->labels.size()));
    out->labels.push_back(statement_.columns.Get(id).name);
  }
  out->types = input.node->types;
  out->rows = input.node->rows;
  out_.ctes.push_back(
      {.name = node.with_query, .plan = std::move(input.node), .renewed_by = renewed_by});
  return {std::move(out), std::move(input.layout)};
}

BuiltNode PhysicalBuilder::BuildFilter(const LogicalFilter& node, const Demand& demand) {
  Demand below = demand;
  below.rows /= kOtherPart;
  BuiltNode input = BuildNode(*node.inputs[0], below);
  auto out = std::make_unique<FilterNode>();
  out->predicate = Resolve(node.predicate, input.layout);
  if (input.node->rows > 1) values_.MissParametersOf(node.predicate);
  out->types = input.node->types;
  out->rows = std::max(input.node->rows * kOtherPart, 1.0);
  out->inputs.push_back(std::move(input.node));
  return {std::move(out), std::move(input.layout), input.ordered};
}

BuiltNode PhysicalBuilder::BuildProject(const LogicalProject& node, const Demand& demand) {
  // In terms of the input's columns; none where a key is computed here.
  Demand below = demand;
  below.order.clear();
  std::vector<size_t> places;  // of below's keys among the demanded ones
  for (size_t i = 0; i < demand.order.size(); ++i) {
    LogicalSortKey key = demand.order[i];
    const Expr& e = *node.exprs[static_cast<size_t>(SlotOf(node.columns, key.column))];
    // A constant, such as the tag of a branch of a union, is in any order.
    if (demand.use == OrderUse::kSort && IsRowIndependent(e) && !AnyNode(e, IsAnyCall)) continue;
    key.column = e.kind == ExprKind::kColumn ? e.index : -1;
    below.order.push_back(key);
    places.push_back(i);
  }
  if (below.distance != nullptr) {
    below.distance = Rewrite(below.distance, [&node](const ExprPtr& e) -> ExprPtr {
      const auto column = std::ranges::find(node.columns, e->index);
      if (e->kind != ExprKind::kColumn || column == node.columns.end()) return nullptr;
      return node.exprs[static_cast<size_t>(column - node.columns.begin())];
    });
    if (!MayBeDistance(*below.distance)) below.distance = nullptr;
  }
  BuiltNode input = BuildNode(*node.inputs[0], DemandOn(node.inputs[0]->columns, below));
  if (below.IsMetBy(input.ordered)) {
    input.ordered = demand.order.size();
  } else if (input.ordered > 0 && input.ordered < places.size()) {
    input.ordered = places[input.ordered];
  }
  const bool identity = node.columns == input.layout &&
                        std::all_of(node.exprs.begin(), node.exprs.end(), [&](const ExprPtr& e) {
                          const auto i = static_cast<size_t>(&e - node.exprs.data());
                          return e->kind == ExprKind::kColumn && e->index == node.columns[i];
                        });
  if (identity) return input;
  auto out = std::make_unique<ProjectNode>();
  out->exprs = ResolveAll(node.exprs, input.layout);
  out->types = TypesOf(node.columns);
  out->rows = input.node->rows;
  out->inputs.push_back(std::move(input.node));
  return {std::move(out), node.columns, input.ordered};
}

BuiltNode PhysicalBuilder::BuildProjectSet(const LogicalProjectSet& node, const Demand& demand) {
  BuiltNode input = BuildNode(*node.inputs[0], DemandOn(node.inputs[0]->columns, demand));
  auto out = std::make_unique<ProjectSetNode>();
  out->calls = ResolveAll(node.calls, input.layout);
  std::vector<ColumnId> layout = input.layout;
  layout.insert(layout.end(), node.columns.end() - static_cast<std::ptrdiff_t>(node.calls.size()),
                node.columns.end());
  out->types = TypesOf(layout);
  out->rows = input.node->rows * 10;
  out->inputs.push_back(std::move(input.node));
  return {std::move(out), std::move(layout), input.ordered};
}

}  // namespace steno::sql
