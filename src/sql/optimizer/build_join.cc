// Joins of two sides that are built already, and Apply. Which sides to join is join_builder.h's.
#include <algorithm>
#include <optional>
#include <utility>

#include "sql/expr/function.h"
#include "sql/optimizer/correlation.h"
#include "sql/optimizer/equalities.h"
#include "sql/optimizer/join_builder.h"
#include "sql/optimizer/physical_builder.h"
#include "sql/types/geometry/shape.h"
#include "sql/types/row_codec.h"
#include "sql/types/tid.h"

namespace steno::sql {
namespace {

std::vector<ColumnId> Concat(std::vector<ColumnId> a, const std::vector<ColumnId>& b) {
  a.insert(a.end(), b.begin(), b.end());
  return a;
}

bool OneSided(JoinType type) {
  return type == JoinType::kSemi || type == JoinType::kAnti;
}

// Whether `e` has columns of `columns`, and none of `others`.
bool Belongs(const Expr& e, const std::vector<ColumnId>& columns,
             const std::vector<ColumnId>& others) {
  std::set<int> used;
  CollectColumns(e, &used);
  const auto in = [&](const std::vector<ColumnId>& ids) {
    return std::any_of(ids.begin(), ids.end(), [&](ColumnId id) { return used.contains(id); });
  };
  return in(columns) && !in(others);
}

// Only the operator can tell whether a printed tid equals a row's (types/tid.h). So a join finds
// its candidates by their numbers.
ExprPtr EqualityOfTidNumbers(const Expr& equality) {
  static const FunctionDef kNumber{
      .name = "steno_tid_number",
      .params = {TypeId::kTid},
      .result = TypeId::kInt8,
      .kernel = [](CallFrame& f) { return Datum::Int(TidNumber(f.arg(0))); }};
  const auto number = [](const ExprPtr& tid) {
    return MakeFunction(&kNumber, Type{TypeId::kInt8}, {tid});
  };
  return MakeEquality(number(equality.args[0]), number(equality.args[1]));
}

}  // namespace

PhysicalBuilder::JoinParts PhysicalBuilder::SplitKeys(JoinType type, const ExprList& conditions,
                                                      const std::vector<ColumnId>& left,
                                                      const std::vector<ColumnId>& right) {
  JoinParts parts;
  parts.type = type;
  for (const ExprPtr& e : conditions) {
    // Equality whose two sides have one kind of value: what hashes alike compares alike.
    const bool equality = e->kind == ExprKind::kFunction && e->function->is_operator &&
                          e->function->name == "=" && e->args.size() == 2 &&
                          !IsGeometric(e->args[0]->type.id) &&
                          VolatilityOf(*e) != Volatility::kVolatile;
    if (equality) {
      const bool straight = Belongs(*e->args[0], left, right) && Belongs(*e->args[1], right, left);
      const bool crossed = Belongs(*e->args[1], left, right) && Belongs(*e->args[0], right, left);
      if (straight || crossed) {
        const ExprPtr keys = e->args[0]->type.id == TypeId::kTid ? EqualityOfTidNumbers(*e) : e;
        parts.left_keys.push_back(keys->args[straight ? 0 : 1]);
        parts.right_keys.push_back(keys->args[straight ? 1 : 0]);
        parts.equalities.push_back(keys);
        if (keys == e) continue;
      }
    }
    parts.rest.push_back(e);
  }
  return parts;
}

BuiltNode PhysicalBuilder::BuildJoin(const LogicalJoin& node, const Demand& demand) {
  return JoinBuilder(this, node, demand).Build();
}

IndexRequest PhysicalBuilder::LookupRequest(const LogicalScan& scan, const ExprList& conditions) {
  IndexRequest request = RequestFor(scan);
  request.conditions.insert(request.conditions.begin(), conditions.begin(), conditions.end());
  // All but the scan's own columns are the left side's, or a query's around it.
  request.is_value = [&scan](const Expr& e) {
    return !AnyNode(e, [&](const Expr& n) {
      return n.kind == ExprKind::kColumn &&
             std::find(scan.columns.begin(), scan.columns.end(), n.index) != scan.columns.end();
    });
  };
  return request;
}

bool PhysicalBuilder::IsLookup(const IndexChoice& choice, const ExprList& conditions) {
  return choice.ranges.size() == 1 && choice.array_column < 0 &&
         std::ranges::any_of(
             conditions,
             [&](const ExprPtr& e) {
               return std::find(choice.consumed.begin(), choice.consumed.end(), e) !=
                      choice.consumed.end();
             });
}

ExprList PhysicalBuilder::JoinParts::Conditions() const {
  ExprList conditions = equalities;
  conditions.insert(conditions.end(), rest.begin(), rest.end());
  return conditions;
}

ExprList PhysicalBuilder::AddLookup(const JoinParts& parts, const LogicalScan& scan,
                                    const std::vector<ColumnId>& left, LookupJoinNode* out) {
  const IndexRequest request = LookupRequest(scan, parts.Conditions());
  IndexChoice choice = ChooseIndex(request);
  out->index_id = choice.index->id;
  out->point = choice.points;
  out->range = ResolveRange(std::move(choice.ranges[0]), left);
  const std::vector<ColumnId> both = Concat(left, scan.columns);
  ExprList rest;
  for (const ExprPtr& e : request.conditions) {
    if (std::ranges::count(choice.consumed, e) == 0) rest.push_back(e);
  }
  out->residual = ResolveConjuncts(rest, both);
  out->index_condition = ResolveConjuncts(choice.consumed, both);
  return std::move(choice.consumed);
}

BuiltNode PhysicalBuilder::LookupJoin(const JoinParts& parts, const LogicalScan& scan,
                                      BuiltNode left, BuiltNode whole) {
  auto out = std::make_unique<LookupJoinNode>();
  out->type = parts.type;
  out->table = scan.table;
  out->alias = scan.alias;
  out->ordinals = scan.ordinals;
  const ExprList in_ranges = scan.table->tree == nullptr
                                 ? AddLookup(parts, scan, left.layout, out.get())
                                 : AddPartitionLookups(parts, scan, left.layout, out.get());
  const auto consumed = [&](const ExprPtr& e) { return std::ranges::count(in_ranges, e) > 0; };
  const std::vector<ColumnId> both = Concat(left.layout, scan.columns);
  // The whole table's rows are found by the equalities alone. Where the statement writes, reading
  // more than it needs would fail it too often.
  const bool by_equality = !parts.equalities.empty() && std::ranges::none_of(parts.rest, consumed);
  const bool may_fall_back =
      !methods_.Discourages(PlanMethod::kHashJoin) && CountDiscouraged(*whole.node, methods_) == 0;
  if (by_equality && may_fall_back && statement_.read_only) {
    out->left_keys = ResolveAll(parts.left_keys, left.layout);
    out->right_keys = ResolveAll(parts.right_keys, scan.columns);
    out->whole = Arrange(std::move(whole), scan.columns).node;
    EstimateCost(out->whole.get());
  }
  std::vector<ColumnId> layout = OneSided(parts.type) ? left.layout : both;
  out->types = TypesOf(layout);
  out->inputs.push_back(std::move(left.node));
  return {std::move(out), std::move(layout), left.ordered};
}

BuiltNode PhysicalBuilder::HashJoin(const JoinParts& parts, BuiltNode left, BuiltNode right,
                                    bool in_order) {
  auto out = std::make_unique<HashJoinNode>();
  out->type = parts.type;
  out->left_keys = ResolveAll(parts.left_keys, left.layout);
  out->right_keys = ResolveAll(parts.right_keys, right.layout);
  // What only the right side of a full join has comes last, and rows from disk come in any order.
  const bool keeps = in_order && parts.type != JoinType::kFull && right.node->rows < kKeptRowsMax;
  const size_t ordered = keeps ? left.ordered : 0;
  out->keeps_order = ordered > 0;
  const std::vector<ColumnId> both = Concat(left.layout, right.layout);
  out->residual = ResolveConjuncts(parts.rest, both);
  std::vector<ColumnId> layout = OneSided(parts.type) ? left.layout : both;
  out->types = TypesOf(layout);
  out->inputs.push_back(std::move(left.node));
  out->inputs.push_back(std::move(right.node));
  return {std::move(out), std::move(layout), ordered};
}

std::optional<IndexChoice> PhysicalBuilder::OrderedScan(const LogicalScan& scan,
                                                        const std::vector<LogicalSortKey>& order) {
  IndexRequest request = RequestFor(scan);
  for (const LogicalSortKey& key : order) {
    const auto slot = static_cast<size_t>(SlotOf(scan.columns, key.column));
    request.order.push_back({scan.ordinals[slot], key.descending, key.nulls_first});
  }
  IndexChoice choice = ChooseIndex(request);
  if (choice.ordered_keys < order.size()) return std::nullopt;
  return choice;
}

BuiltNode PhysicalBuilder::NestedLoop(const JoinParts& parts, BuiltNode left, BuiltNode right) {
  auto out = std::make_unique<NestedLoopJoinNode>();
  out->type = parts.type;
  const std::vector<ColumnId> both = Concat(left.layout, right.layout);
  out->condition = ResolveConjuncts(parts.Conditions(), both);
  std::vector<ColumnId> layout = OneSided(parts.type) ? left.layout : both;
  out->types = TypesOf(layout);
  out->inputs.push_back(std::move(left.node));
  out->inputs.push_back(std::move(right.node));
  return {std::move(out), std::move(layout)};
}

BuiltNode PhysicalBuilder::Filtered(BuiltNode built, const ExprList& conditions) const {
  if (conditions.empty()) return built;
  auto out = std::make_unique<FilterNode>();
  out->predicate = ResolveConjuncts(conditions, built.layout);
  out->types = built.node->types;
  out->rows = std::max(built.node->rows * kOtherPart, 1.0);
  out->inputs.push_back(std::move(built.node));
  return {std::move(out), std::move(built.layout), built.ordered};
}

BuiltNode PhysicalBuilder::BuildApply(const LogicalApply& node, const Demand& demand) {
  const Demand below = DemandOn(node.inputs[0]->columns, demand);
  BuiltNode left = BuildNode(*node.inputs[0], below);
  const bool ends_early = below.rows > 0 && below.IsMetBy(left.ordered);
  const double runs = ends_early ? std::min(below.rows, left.node->rows) : left.node->rows;
  return Applied(node, std::move(left), runs);
}

BuiltNode PhysicalBuilder::Applied(const LogicalApply& node, BuiltNode left, double runs) {
  auto out = std::make_unique<ApplyNode>();
  out->mode = node.mode;
  const Environment saved = environment_;
  for (ColumnId id : FreeColumns(*node.inputs[1])) {
    const auto it = std::find(left.layout.begin(), left.layout.end(), id);
    if (it == left.layout.end()) continue;  // of a query further out
    const int param = out_.exec_params++;
    environment_[id] = param;
    out->bindings.push_back({static_cast<int>(it - left.layout.begin()), param});
  }
  BuiltNode right =
      Arrange(BuildNode(*node.inputs[1], DemandOf(node.mode)), node.inputs[1]->columns);
  environment_ = saved;
  const bool comparable =
      std::ranges::all_of(out->bindings, [&](const ApplyNode::Binding& binding) {
        return IsKeyType(left.node->types[static_cast<size_t>(binding.slot)].id);
      });
  const bool repeatable = IsRepeatable(*node.inputs[1]);
  out->remember = !out->bindings.empty() && comparable && repeatable;
  out->reads_ahead =
      !out->bindings.empty() && repeatable && statement_.read_only && Enabled("AnswerAtOnce");
  out->runs_once = out->bindings.empty() && (repeatable || !node.correlated);
  EstimateCost(left.node.get());
  EstimateCost(right.node.get());
  AddWhole(node, left, runs, right, out.get());
  const bool joins = node.mode == ApplyNode::Mode::kInner || node.mode == ApplyNode::Mode::kLeft;
  std::vector<ColumnId> layout = left.layout;
  if (joins) {
    layout = Concat(std::move(layout), right.layout);
    out->condition = Resolve(node.condition, layout);
  } else {
    out->condition = Resolve(node.condition, layout);
    layout.push_back(node.columns.back());
  }
  out->types = TypesOf(layout);
  out->rows = joins ? left.node->rows * std::max(right.node->rows, 1.0) : left.node->rows;
  out->inputs.push_back(std::move(left.node));
  out->inputs.push_back(std::move(right.node));
  return {std::move(out), std::move(layout), left.ordered};
}

}  // namespace steno::sql
