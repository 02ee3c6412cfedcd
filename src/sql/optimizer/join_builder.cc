#include "sql/optimizer/join_builder.h"

#include <algorithm>
#include <utility>

#include "sql/catalog/rows/key_versions.h"
#include "sql/catalog/rows/partition_tree.h"
#include "sql/expr/routine_calls.h"
#include "sql/optimizer/clone.h"
#include "sql/optimizer/correlation.h"
#include "sql/optimizer/cost.h"
#include "sql/optimizer/nearest_selection.h"
#include "sql/optimizer/restrictions.h"
#include "sql/optimizer/rules.h"
#include "sql/optimizer/unions.h"

namespace steno::sql {

using Set = JoinGraph::Set;

namespace {

// At most, whatever the tables hold.
bool GivesOneRow(const PhysicalNode& node) {
  switch (node.kind) {
    case PhysicalKind::kScan: {
      const auto& scan = As<ScanNode>(node);
      return scan.points && scan.ranges.size() == 1 && scan.array_column < 0;
    }
    case PhysicalKind::kValues:
      return As<ValuesNode>(node).rows.size() <= 1;
    case PhysicalKind::kFunctionScan:
      return !ReturnsSet(As<FunctionScanNode>(node));
    case PhysicalKind::kAggregate:
      return As<AggregateNode>(node).group_slots.empty() && As<AggregateNode>(node).sets.empty();
    case PhysicalKind::kFilter:
    case PhysicalKind::kProject:
      return GivesOneRow(*node.inputs[0]);
    default:
      return false;
  }
}

bool HasInvertedIndex(const TableDescriptor& table) {
  if (table.tree == nullptr) return std::ranges::any_of(table.indexes, &IndexDescriptor::inverted);
  return std::ranges::any_of(table.tree->leaves(), [](const PartitionTree::Leaf& leaf) {
    return HasInvertedIndex(*leaf.table);
  });
}

// Whether each scan of the plan reads an index by the value of `exec_param`. Otherwise a wrong
// estimate of the other side would cost a scan of a table for each of its rows.
bool ReadsOnlyBy(const PhysicalNode& node, int exec_param) {
  if (node.kind == PhysicalKind::kScan) {
    const ExprPtr& condition = As<ScanNode>(node).index_condition;
    return condition != nullptr && AnyNode(*condition, [exec_param](const Expr& e) {
             return e.kind == ExprKind::kExecParam && e.index == exec_param;
           });
  }
  return node.kind != PhysicalKind::kVirtualScan && node.kind != PhysicalKind::kLookupJoin &&
         std::ranges::all_of(node.inputs, [exec_param](const PhysicalPtr& input) {
           return ReadsOnlyBy(*input, exec_param);
         });
}

}  // namespace

JoinBuilder::JoinBuilder(PhysicalBuilder* owner, const LogicalJoin& root, const Demand& demand)
    : owner_(*owner), root_(root), demand_(demand), graph_(MakeJoinGraph(root, owner->methods_)) {}

BuiltNode JoinBuilder::Build() {
  for (const JoinGraph::Relation& relation : graph_.relations) {
    relations_.push_back(owner_.Filtered(owner_.BuildNode(*relation.node), relation.filters));
    EstimateCost(relations_.back().node.get());
  }
  JoinTreePtr tree = FindJoinTree(DescribeProblem());
  Rank rank = RankOfWanted(*tree);
  JoinGraph other_graph;
  Rank other_rank = rank;
  JoinTreePtr other = TryDistinct(&other_graph, &other_rank);
  if (const JoinTreePtr nearest = TryNearestFirst(tree->rows, other_rank)) {
    return BuildTree(*nearest);
  }
  std::optional<FirstRelation> first;
  if (demand_.rows > 0 || !demand_.order.empty()) first = TryPipelines(&tree, &rank);
  if (other == nullptr || other_rank >= rank) {
    if (first.has_value()) relations_[first->relation] = std::move(first->built);
    return BuildTree(*tree);
  }
  graph_ = std::move(other_graph);
  ForgetFound();
  // Without the columns of the right sides.
  return owner_.Arrange(BuildTree(*other), root_.columns);
}

Rank JoinBuilder::RankOfWanted(const JoinTree& tree) const {
  if (demand_.order.empty()) return {tree.discouraged, tree.cost};
  const int discouraged = tree.discouraged + PenaltyOfUnordered(demand_.use, owner_.methods_);
  if (demand_.use != OrderUse::kSort) return {discouraged, tree.cost + tree.rows * kHashCost};
  return {discouraged, tree.cost + (demand_.rows > 0 ? TopCost(tree.rows) : SortCost(tree.rows))};
}

JoinTreePtr JoinBuilder::TryDistinct(JoinGraph* graph, Rank* rank) {
  if (relations_.size() > kExactMax || !owner_.Enabled("DistinctFirst")) return nullptr;
  JoinTreePtr best;
  Set distinct = 0;
  for (size_t i = 0; i < relations_.size(); ++i) {
    const Set bit = Set{1} << i;
    if (!CanBeDistinct(graph_.relations[i]) || !owner_.MayTryAnother()) continue;
    JoinGraph made = MakeJoinGraph(root_, owner_.methods_, distinct | bit);
    std::swap(graph_, made);
    ForgetFound();
    JoinTreePtr tree = FindJoinTree(DescribeProblem());
    std::swap(graph_, made);
    if (RankOfWanted(*tree) >= *rank) continue;
    *rank = RankOfWanted(*tree);
    best = std::move(tree);
    *graph = std::move(made);
    distinct |= bit;
  }
  ForgetFound();
  return best;
}

const LogicalScan* JoinBuilder::LookupScanOf(size_t relation) const {
  const JoinGraph::Relation& r = graph_.relations[relation];
  const bool plain =
      r.node->kind == LogicalKind::kScan && r.filters.empty() && r.distinct_by.empty();
  if (!plain) return nullptr;
  const auto& scan = As<LogicalScan>(*r.node);
  return scan.table->is_virtual ? nullptr : &scan;
}

const LogicalScan* JoinBuilder::ScanOf(size_t relation) const {
  const LogicalScan* const scan = LookupScanOf(relation);
  return scan != nullptr && scan->table->is_partitioned() ? nullptr : scan;
}

ExprList JoinBuilder::ConditionsOf(Set left, Set right) const {
  const JoinGraph::Relation& last = graph_.relations[static_cast<size_t>(__builtin_ctzll(right))];
  const bool one = (right & (right - 1)) == 0;
  return one && last.type != JoinType::kInner ? last.on : graph_.Between(left, right);
}

double JoinBuilder::RowsOf(size_t relation) const {
  const double rows = relations_[relation].node->rows;
  const std::vector<ColumnId>& distinct_by = graph_.relations[relation].distinct_by;
  return distinct_by.empty() ? rows : owner_.CountGroups(distinct_by, rows);
}

double JoinBuilder::DistinctOf(const JoinGraph::Member& member) const {
  const LogicalScan* scan = ScanOf(member.relation);
  const double rows = RowsOf(member.relation);
  if (scan == nullptr) return rows;
  const auto at = std::ranges::find(scan->columns, member.column) - scan->columns.begin();
  const ColumnDescriptor& column =
      scan->table->columns[static_cast<size_t>(scan->ordinals[static_cast<size_t>(at)])];
  return DistinctValues(*scan->table, owner_.StatsOf(*scan->table), column.id);
}

// How many rows match one of the left side, in another join than an inner one.
double JoinBuilder::MatchesOf(size_t relation) const {
  const JoinGraph::Relation& r = graph_.relations[relation];
  if (r.type == JoinType::kInner) return 1;
  const auto lookup = FindLookup(relation, r.needs);
  if (lookup.has_value()) return lookup->rows;
  double rows = relations_[relation].node->rows;
  for (const ExprPtr& e : r.on) rows *= AsEquality(*e) != nullptr ? 1 / rows : kOtherPart;
  return rows;
}

std::optional<JoinProblem::Lookup> JoinBuilder::FindLookup(size_t relation, Set from) const {
  const std::optional<JoinProblem::Lookup> range = FindRangeLookup(relation, from);
  return range.has_value() ? range : FindRerun(relation, from);
}

bool JoinBuilder::MayRerun(size_t relation) const {
  const JoinGraph::Relation& r = graph_.relations[relation];
  const bool may_gain = r.node->kind == LogicalKind::kScan
                            ? HasInvertedIndex(*As<LogicalScan>(*r.node).table)
                            : ReadsUnionAll(*r.node);
  return may_gain && r.type != JoinType::kFull && r.distinct_by.empty() &&
         owner_.statement_.read_only && owner_.Enabled("LookupJoin") &&
         owner_.Enabled("SelectIndex");
}

LogicalPtr JoinBuilder::MatchesOfRow(size_t relation, Set from) const {
  const JoinGraph::Relation& r = graph_.relations[relation];
  LogicalPtr matches = Clone(*r.node);
  if (matches == nullptr) return nullptr;
  ExprList conditions = r.filters;
  for (ExprPtr& e : ConditionsOf(from, Set{1} << relation)) conditions.push_back(std::move(e));
  PushConditions(&matches, std::move(conditions));
  return matches;
}

std::optional<JoinProblem::Lookup> JoinBuilder::FindRerun(size_t relation, Set from) const {
  if (from == 0 || !MayRerun(relation) || ConditionsOf(from, Set{1} << relation).empty()) {
    return std::nullopt;
  }
  const LogicalPtr matches = MatchesOfRow(relation, from);
  if (matches == nullptr || !IsRepeatable(*matches) || !owner_.MayTryRerun()) return std::nullopt;
  // The plan is only estimated, so one parameter can stand for all columns of the other side.
  const int of_row = owner_.out_.exec_params;
  const PhysicalBuilder::Environment saved = owner_.environment_;
  for (const ColumnId id : FreeColumns(*matches)) owner_.environment_.try_emplace(id, of_row);
  const PhysicalPtr plan = owner_.BuildNode(*matches).node;
  owner_.environment_ = saved;
  if (!ReadsOnlyBy(*plan, of_row)) return std::nullopt;
  EstimateCost(plan.get());
  return JoinProblem::Lookup{.rows = plan->rows,
                             .cost = plan->cost + kRoundTripCost,
                             .discouraged = CountDiscouraged(*plan, owner_.methods_)};
}

BuiltNode JoinBuilder::BuildRerun(const JoinTree& tree, BuiltNode left) {
  const auto relation = static_cast<size_t>(tree.right->relation);
  const JoinType type = graph_.relations[relation].type;
  const bool joins = type == JoinType::kInner || type == JoinType::kLeft;
  const std::vector<ColumnId> left_columns = left.layout;
  const double runs = left.node->rows;
  LogicalApply apply;
  apply.inputs.resize(2);
  apply.inputs[1] = MatchesOfRow(relation, tree.left->relations);
  if (joins) {
    apply.mode = type == JoinType::kInner ? ApplyNode::Mode::kInner : ApplyNode::Mode::kLeft;
    return owner_.Applied(apply, std::move(left), runs);
  }
  ColumnTable& columns = owner_.statement_.columns;
  apply.mode = ApplyNode::Mode::kExists;
  apply.columns = {columns.Add({.name = "exists", .type = Type{TypeId::kBool}})};
  const ExprPtr exists = columns.Ref(apply.columns[0]);
  const size_t ordered = left.ordered;
  BuiltNode tested = owner_.Filtered(owner_.Applied(apply, std::move(left), runs),
                                     {type == JoinType::kSemi ? exists : MakeNot(exists)});
  return {owner_.Arrange(std::move(tested), left_columns).node, left_columns, ordered};
}

std::optional<JoinProblem::Lookup> JoinBuilder::FindRangeLookup(size_t relation, Set from) const {
  const LogicalScan* scan = LookupScanOf(relation);
  const JoinType type = graph_.relations[relation].type;
  const bool possible = scan != nullptr && type != JoinType::kFull && from != 0 &&
                        owner_.Enabled("LookupJoin") && owner_.Enabled("SelectIndex") &&
                        !CallsRoutines(scan->filters);
  if (!possible) return std::nullopt;
  const ExprList conditions = ConditionsOf(from, Set{1} << relation);
  if (conditions.empty()) return std::nullopt;
  const IndexRequest request = owner_.LookupRequest(*scan, conditions);
  // What is looked up is asked the join's conditions before those of policies.
  const bool telling = scan->secured && !std::ranges::all_of(conditions, [&](const ExprPtr& e) {
                         return TellsNothing(*e, request.is_value);
                       });
  if (telling) return std::nullopt;
  if (scan->table->tree != nullptr) {
    const auto found = owner_.EstimatePartitionLookups(*scan, conditions);
    if (!found.has_value()) return std::nullopt;
    return JoinProblem::Lookup{.rows = found->rows,
                               .cost = found->cost,
                               .unique = found->unique,
                               .discouraged = found->discouraged};
  }
  const IndexChoice choice = ChooseIndex(request);
  if (!PhysicalBuilder::IsLookup(choice, conditions)) return std::nullopt;
  const bool unique = choice.points && choice.rows_read == 1;
  // Gets go together, scans one by one.
  const double cost = unique ? choice.cost * (kGetCost / kRequestCost) : choice.cost;
  return JoinProblem::Lookup{
      .rows = choice.rows, .cost = cost, .unique = unique, .discouraged = choice.discouraged};
}

const std::optional<JoinProblem::Lookup>& JoinBuilder::KnownLookup(size_t relation, Set from) {
  const auto [it, is_new] = lookups_.try_emplace({relation, from});
  if (is_new) it->second = FindLookup(relation, from);
  return it->second;
}

JoinProblem JoinBuilder::DescribeProblem() {
  JoinProblem problem;
  problem.graph = &graph_;
  problem.methods = owner_.methods_;
  for (size_t i = 0; i < relations_.size(); ++i) {
    const PhysicalNode& node = *relations_[i].node;
    const bool hashes = !graph_.relations[i].distinct_by.empty();
    const double cost = node.cost + (hashes ? node.rows * kHashCost : 0);
    const int discouraged = CountDiscouraged(node, problem.methods) +
                            (hashes ? problem.methods.Penalty(PlanMethod::kHashAggregate) : 0);
    problem.relations.push_back({.rows = RowsOf(i),
                                 .cost = cost,
                                 .matches = MatchesOf(i),
                                 .one_row = GivesOneRow(node),
                                 .discouraged = discouraged});
  }
  for (const JoinGraph::EqualColumns& equal : graph_.equal) {
    std::vector<double>& distinct = problem.distinct.emplace_back();
    for (const JoinGraph::Member& member : equal.members) distinct.push_back(DistinctOf(member));
  }
  problem.lookup = [this](size_t relation, Set from) -> const std::optional<JoinProblem::Lookup>& {
    return KnownLookup(relation, from);
  };
  if (owner_.Enabled("MergeJoin")) {
    problem.merge = [this](size_t left, size_t right) -> std::optional<Rank> {
      const auto [it, is_new] = merges_.try_emplace({left, right});
      if (is_new) {
        const std::optional<MergeOrder> order = FindMerge(left, right);
        if (order.has_value()) it->second = order->rank;
      }
      return it->second;
    };
  }
  problem.hash_joins = owner_.Enabled("HashJoin");
  return problem;
}

std::optional<JoinBuilder::MergeOrder> JoinBuilder::FindMerge(size_t left, size_t right) const {
  const LogicalScan* a = ScanOf(left);
  const LogicalScan* b = ScanOf(right);
  const bool possible = a != nullptr && b != nullptr && owner_.Enabled("SelectIndex") &&
                        graph_.relations[left].type == JoinType::kInner &&
                        graph_.relations[right].type != JoinType::kFull;
  if (!possible) return std::nullopt;
  const ExprList conditions = ConditionsOf(Set{1} << left, Set{1} << right);
  std::optional<MergeOrder> best;
  for (const IndexDescriptor& index : b->table->indexes) {
    if (!index.unique || index.state != ElementState::kPublic || index.partial()) continue;
    if (!HasCurrentKeys(*b->table, index)) continue;
    std::optional<MergeOrder> order = MergeBy(index, *a, *b, conditions);
    if (order.has_value() && (!best.has_value() || order->rank < best->rank)) best = order;
  }
  return best;
}

// Where the conditions compare each column of the unique index with one of the left side.
std::optional<JoinBuilder::MergeOrder> JoinBuilder::MergeBy(const IndexDescriptor& index,
                                                            const LogicalScan& left,
                                                            const LogicalScan& right,
                                                            const ExprList& conditions) const {
  MergeOrder order;
  for (const IndexColumn& part : index.columns) {
    const auto at = std::ranges::find(right.ordinals, right.table->OrdinalOf(part.column_id));
    if (at == right.ordinals.end()) return std::nullopt;
    const ColumnId id = right.columns[static_cast<size_t>(at - right.ordinals.begin())];
    std::optional<ColumnId> other;
    for (const ExprPtr& e : conditions) {
      if (AsEquality(*e) == nullptr) continue;
      for (size_t side = 0; side < 2; ++side) {
        const Expr& own = *StripRelabels(e->args[side]);
        const Expr& theirs = *StripRelabels(e->args[1 - side]);
        const bool both = own.kind == ExprKind::kColumn && own.index == id &&
                          theirs.kind == ExprKind::kColumn &&
                          std::ranges::count(left.columns, theirs.index) > 0;
        if (both && SortAlike(own.type.id, theirs.type.id)) other = theirs.index;
      }
    }
    if (!other.has_value()) return std::nullopt;
    order.left.push_back({*other, part.descending, part.descending});
    order.right.push_back({id, part.descending, part.descending});
  }
  const std::optional<IndexChoice> a = owner_.OrderedScan(left, order.left);
  const std::optional<IndexChoice> b = owner_.OrderedScan(right, order.right);
  if (!a.has_value() || !b.has_value()) return std::nullopt;
  order.rank = {a->discouraged + b->discouraged, a->cost + b->cost};
  return order;
}

std::optional<JoinBuilder::FirstRelation> JoinBuilder::TryPipelines(JoinTreePtr* best,
                                                                    Rank* best_rank) {
  std::optional<FirstRelation> out;
  // Any relation may be the first where no order is wanted.
  if (demand_.order.empty() && relations_.size() > kExactMax) return out;
  const JoinProblem problem = DescribeProblem();
  const double all = (*best)->rows;
  const double wanted = demand_.rows > 0 ? std::min(demand_.rows, all) : all;
  for (size_t i = 0; i < relations_.size(); ++i) {
    const std::vector<ColumnId>& columns = graph_.relations[i].node->columns;
    const bool has_order = std::ranges::all_of(demand_.order, [&](const LogicalSortKey& key) {
      return std::ranges::find(columns, key.column) != columns.end();
    });
    if (graph_.relations[i].type != JoinType::kInner || !has_order) continue;
    const JoinTreePtr tree = FindPipeline(problem, i, wanted / all);
    if (tree == nullptr || !owner_.MayTryAnother()) continue;
    const double part = wanted / std::max(tree->rows, wanted);
    Demand own = demand_;
    own.rows = problem.relations[i].rows * part;
    BuiltNode first = owner_.Filtered(owner_.BuildNode(*graph_.relations[i].node, own),
                                      graph_.relations[i].filters);
    if (!demand_.IsMetBy(first.ordered)) continue;
    EstimateCost(first.node.get());
    const double for_rows =
        tree->cost - tree->fixed_cost - problem.relations[i].cost + first.node->cost;
    const Rank rank{tree->discouraged - problem.relations[i].discouraged +
                        CountDiscouraged(*first.node, problem.methods),
                    for_rows * part + tree->fixed_cost + kRequestCost};
    if (rank >= *best_rank) continue;
    *best_rank = rank;
    *best = tree;
    out = FirstRelation{i, std::move(first)};
  }
  return out;
}

JoinTreePtr JoinBuilder::TryNearestFirst(double rows, Rank rank) {
  if (demand_.distance == nullptr || IsCheapToMeasure(rows, rank.cost)) return nullptr;
  for (size_t i = 0; i < relations_.size(); ++i) {
    const BuiltNode& first = relations_[i];
    const bool needs_others = AnyNode(*demand_.distance, [&](const Expr& e) {
      return e.kind == ExprKind::kColumn && !owner_.IsOuterValue(e) &&
             std::ranges::count(first.layout, e.index) == 0;
    });
    if (needs_others || graph_.relations[i].type != JoinType::kInner) continue;
    const ExprPtr distance = owner_.Resolve(demand_.distance, first.layout);
    if (!CanSearchNearest(first.node.get(), distance, owner_.indexed_)) continue;
    const double part = std::min(demand_.nearest_rows / std::max(rows, 1.0), 1.0);
    JoinTreePtr tree = FindPipeline(DescribeProblem(), i, part);
    if (tree == nullptr) continue;
    const double of_joins = (tree->cost - tree->fixed_cost - first.node->cost) * part;
    // The search replaces the first relation's scan.
    const int discouraged = tree->discouraged - CountDiscouraged(*first.node, owner_.methods_);
    const double cost = SearchCost(first.node->rows * part) + of_joins + tree->fixed_cost;
    if (Rank{discouraged, cost} < rank) return tree;
  }
  return nullptr;
}

BuiltNode JoinBuilder::BuildLeaf(size_t relation) {
  BuiltNode built = std::move(relations_[relation]);
  const std::vector<ColumnId>& columns = graph_.relations[relation].distinct_by;
  if (columns.empty()) return built;
  auto distinct = std::make_unique<DistinctNode>();
  for (ColumnId id : columns) distinct->slots.push_back(SlotOf(built.layout, id));
  distinct->types = built.node->types;
  distinct->rows = owner_.CountGroups(columns, built.node->rows);
  distinct->inputs.push_back(std::move(built.node));
  return {std::move(distinct), std::move(built.layout)};
}

std::optional<BuiltNode> JoinBuilder::BuildMerge(const JoinTree& tree) {
  const auto left_relation = static_cast<size_t>(tree.left->relation);
  const auto right_relation = static_cast<size_t>(tree.right->relation);
  const std::optional<MergeOrder> order = FindMerge(left_relation, right_relation);
  if (!order.has_value()) return std::nullopt;
  const size_t keys = order->left.size();
  BuiltNode left = owner_.BuildNode(*graph_.relations[left_relation].node, {.order = order->left});
  BuiltNode right =
      owner_.BuildNode(*graph_.relations[right_relation].node, {.order = order->right});
  if (left.ordered < keys || right.ordered < keys) return std::nullopt;

  auto out = std::make_unique<MergeJoinNode>();
  out->type = graph_.relations[right_relation].type;
  for (size_t i = 0; i < keys; ++i) {
    out->keys.push_back({.left = SlotOf(left.layout, order->left[i].column),
                         .right = SlotOf(right.layout, order->right[i].column),
                         .descending = order->left[i].descending});
  }
  // What the keys say is asked once more only where it is not said by them.
  ExprList rest;
  for (const ExprPtr& e : ConditionsOf(tree.left->relations, tree.right->relations)) {
    const auto said = [&](size_t i) {
      const auto is = [](const ExprPtr& side, ColumnId id) {
        const Expr& column = *StripRelabels(side);
        return column.kind == ExprKind::kColumn && column.index == id;
      };
      const ColumnId a = order->left[i].column;
      const ColumnId b = order->right[i].column;
      return (is(e->args[0], a) && is(e->args[1], b)) || (is(e->args[0], b) && is(e->args[1], a));
    };
    bool found = false;
    for (size_t i = 0; AsEquality(*e) != nullptr && i < keys; ++i) found = found || said(i);
    if (!found) rest.push_back(e);
  }
  const bool one_sided = out->type == JoinType::kSemi || out->type == JoinType::kAnti;
  std::vector<ColumnId> layout = left.layout;
  layout.insert(layout.end(), right.layout.begin(), right.layout.end());
  out->residual = owner_.ResolveConjuncts(rest, layout);
  if (one_sided) layout = left.layout;
  out->types = owner_.TypesOf(layout);
  out->inputs.push_back(std::move(left.node));
  out->inputs.push_back(std::move(right.node));
  return BuiltNode{std::move(out), std::move(layout), KeysGiven(order->left, demand_)};
}

BuiltNode JoinBuilder::BuildTree(const JoinTree& tree) {
  if (tree.relation >= 0) return BuildLeaf(static_cast<size_t>(tree.relation));
  const Set right_set = tree.right->relations;
  const int relation = tree.right->relation;
  const JoinType type =
      relation < 0 ? JoinType::kInner : graph_.relations[static_cast<size_t>(relation)].type;
  std::optional<BuiltNode> out;
  if (tree.method == JoinMethod::kMerge) out = BuildMerge(tree);
  const bool reruns =
      tree.method == JoinMethod::kLookup && MayRerun(static_cast<size_t>(relation)) &&
      !FindRangeLookup(static_cast<size_t>(relation), tree.left->relations).has_value();
  if (reruns) out = BuildRerun(tree, BuildTree(*tree.left));
  if (!out.has_value()) {
    const ExprList conditions = ConditionsOf(tree.left->relations, right_set);
    BuiltNode left = BuildTree(*tree.left);
    BuiltNode right = BuildTree(*tree.right);
    // What is kept in memory should be the smaller side.
    const bool swap = type == JoinType::kInner && tree.method != JoinMethod::kLookup &&
                      !tree.in_order && tree.left->rows < tree.right->rows;
    if (swap) std::swap(left, right);
    const PhysicalBuilder::JoinParts parts =
        PhysicalBuilder::SplitKeys(type, conditions, left.layout, right.layout);
    if (tree.method == JoinMethod::kLookup) {
      out = owner_.LookupJoin(parts, *LookupScanOf(static_cast<size_t>(relation)), std::move(left),
                              std::move(right));
    } else if (tree.method != JoinMethod::kLoop && !parts.left_keys.empty()) {
      out = owner_.HashJoin(parts, std::move(left), std::move(right), tree.in_order);
    } else {
      out = owner_.NestedLoop(parts, std::move(left), std::move(right));
    }
  }
  out->node->rows = tree.rows;
  out->node->cost = tree.cost;
  if (type == JoinType::kInner) return *std::move(out);
  return owner_.Filtered(*std::move(out), graph_.AskedAfter(tree.left->relations, right_set));
}

}  // namespace steno::sql
