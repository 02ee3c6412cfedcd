// Answers of a correlated subquery for all rows around it at once:
//
//   (SELECT avg(u.b) FROM u WHERE u.a = t.a)   ►   SELECT u.a, avg(u.b) FROM u GROUP BY u.a
//
// ApplyNode has both: for a few rows the one costs less, for many the other. In between, a third
// plan joins `u` with the values of `t.a` in a batch of rows before it groups.
#include <algorithm>
#include <utility>

#include "sql/optimizer/clone.h"
#include "sql/optimizer/correlation.h"
#include "sql/optimizer/equalities.h"
#include "sql/optimizer/physical_builder.h"
#include "sql/optimizer/restrictions.h"
#include "sql/types/batch.h"

namespace steno::sql {
namespace {

// What compares a column of the subquery with a value of the rows around it.
struct KeyPair {
  ExprPtr outer;
  ExprPtr inner;
  ColumnId column = 0;  // of `inner`
};
std::optional<KeyPair> PairOf(const Expr& condition, const IsValueFn& is_value) {
  if (AsEquality(condition) == nullptr) return std::nullopt;
  for (size_t side = 0; side < 2; ++side) {
    const ExprPtr& inner = condition.args[side];
    const ExprPtr& outer = condition.args[1 - side];
    const Expr& column = *StripRelabels(inner);
    if (column.kind != ExprKind::kColumn || is_value(column) || !is_value(*outer)) continue;
    return KeyPair{outer, inner, column.index};
  }
  return std::nullopt;
}

// The aggregate that makes the subquery's one row, below projections that refer to nothing around;
// null: it is made otherwise.
LogicalAggregate* FindAggregate(LogicalNode* node, const IdSet& outer) {
  const auto refers = [&](const LogicalNode& n) {
    bool found = false;
    ForEachColumnExpr(n, [&](const ExprPtr& e) { found = found || RefersTo(*e, outer); });
    return found;
  };
  while (node->kind == LogicalKind::kProject && !refers(*node)) node = node->inputs[0].get();
  if (node->kind != LogicalKind::kAggregate || refers(*node)) return nullptr;
  auto& aggregate = As<LogicalAggregate>(*node);
  return aggregate.groups.empty() && aggregate.sets.empty() ? &aggregate : nullptr;
}

// Groups by the inner sides of the conditions. Returns no pairs unless each condition is one.
std::vector<KeyPair> GroupByKeys(const ExprList& conditions, const IsValueFn& is_value,
                                 LogicalAggregate* aggregate) {
  std::vector<KeyPair> pairs;
  for (const ExprPtr& e : conditions) {
    std::optional<KeyPair> pair = PairOf(*e, is_value);
    if (!pair.has_value()) return {};
    const bool seen = std::ranges::count(aggregate->groups, pair->column) > 0;
    if (!seen) aggregate->groups.push_back(pair->column);
    pairs.push_back(*std::move(pair));
  }
  return pairs;
}

// Makes the projections pass the groups on.
void PassGroups(LogicalNode* node, const std::vector<ColumnId>& groups,
                const ColumnTable& columns) {
  for (; node->kind == LogicalKind::kProject; node = node->inputs[0].get()) {
    auto& project = As<LogicalProject>(*node);
    ExprList refs;
    for (ColumnId id : groups) refs.push_back(columns.Ref(id));
    project.exprs.insert(project.exprs.begin(), refs.begin(), refs.end());
    project.columns.insert(project.columns.begin(), groups.begin(), groups.end());
  }
}

// Relations of the system catalog are made anew by each run, and nobody knows how many rows they
// have.
bool ReadsCatalog(const LogicalNode& node) {
  return (node.kind == LogicalKind::kScan && As<LogicalScan>(node).table->is_virtual) ||
         std::ranges::any_of(node.inputs,
                             [](const LogicalPtr& input) { return ReadsCatalog(*input); });
}

// Returns whether the tree may stop early, which a grouped plan cannot.
bool HasLimit(const LogicalNode& node) {
  return node.kind == LogicalKind::kLimit ||
         std::ranges::any_of(node.inputs, [](const LogicalPtr& input) { return HasLimit(*input); });
}

// Restricts the aggregate's input to the `rows` keys in a work table. Returns false if it cannot.
bool JoinWithKeys(const std::vector<KeyPair>& pairs, int work_table, double rows,
                  ColumnTable* columns, LogicalAggregate* aggregate) {
  auto keys = std::make_unique<LogicalWorkTableScan>();
  keys->work_table = work_table;
  keys->alias = "batch";
  keys->rows = rows;
  ExprList equalities;
  for (const KeyPair& pair : pairs) {
    keys->ordinals.push_back(static_cast<int>(keys->columns.size()));
    keys->columns.push_back(columns->Add(
        {.name = columns->Get(pair.column).name, .table = keys->alias, .type = pair.outer->type}));
    equalities.push_back(MakeEquality(pair.inner, columns->Ref(keys->columns.back())));
    if (equalities.back() == nullptr) return false;
  }
  LogicalPtr& input = aggregate->inputs[0];
  auto join = std::make_unique<LogicalJoin>();
  join->condition = MakeAnd(std::move(equalities));
  join->columns = keys->columns;
  join->columns.insert(join->columns.end(), input->columns.begin(), input->columns.end());
  join->inputs.push_back(std::move(keys));
  join->inputs.push_back(std::move(input));
  input = std::move(join);
  return true;
}

}  // namespace

void PhysicalBuilder::AddWhole(const LogicalApply& apply, const BuiltNode& left, double rows,
                               const BuiltNode& right, ApplyNode* out) {
  // For fewer rows they are not worth their plans.
  constexpr double kRowsMin = 100;
  constexpr double kBatchedRowsMin = 4;
  const bool scalar = apply.mode == ApplyNode::Mode::kScalar;
  const bool reads_catalog = ReadsCatalog(*apply.inputs[1]);
  // A filter above may ask for more than `rows`.
  const bool many = left.node->rows >= kRowsMin || reads_catalog;
  const bool may_batch =
      scalar && rows >= kBatchedRowsMin && !reads_catalog && !HasLimit(*apply.inputs[1]);
  const bool wanted = out->remember && (scalar || apply.mode == ApplyNode::Mode::kExists) &&
                      statement_.read_only && Enabled("AnswerAtOnce") && MayTryAnother() &&
                      (many || may_batch);
  if (!wanted) return;
  LogicalPtr whole = Clone(*apply.inputs[1]);
  if (whole == nullptr) return;
  const IdSet outer(left.layout.begin(), left.layout.end());
  if (!scalar) {
    auto groups = std::make_unique<LogicalAggregate>();
    groups->inputs.push_back(std::move(whole));
    whole = std::move(groups);
  }
  LogicalAggregate* const aggregate = FindAggregate(whole.get(), outer);
  if (aggregate == nullptr || !CanPull(*aggregate->inputs[0], outer)) return;

  ExprList conditions;
  PullConditions(aggregate->inputs[0], outer, &conditions);
  const IsValueFn is_value = [&](const Expr& e) {
    return !AnyNode(e, [&](const Expr& n) {
      return n.kind == ExprKind::kColumn && !outer.contains(n.index) &&
             !environment_.contains(n.index);
    });
  };
  const std::vector<KeyPair> pairs = GroupByKeys(conditions, is_value, aggregate);
  if (pairs.empty()) return;
  const std::vector<ColumnId> groups = aggregate->groups;
  aggregate->columns.insert(aggregate->columns.begin(), groups.begin(), groups.end());
  PassGroups(whole.get(), groups, statement_.columns);

  const std::vector<ColumnId> columns = whole->columns;
  BuiltNode built = Arrange(BuildNode(*whole), columns);
  // The executor may switch to these plans at any time.
  const auto is_discouraged = [&](const PhysicalNode& plan) {
    return CountDiscouraged(plan, methods_) > CountDiscouraged(*right.node, methods_);
  };
  if (is_discouraged(*built.node)) return;
  EstimateCost(built.node.get());
  for (const KeyPair& pair : pairs) {
    out->left_keys.push_back(Resolve(pair.outer, left.layout));
    out->right_keys.push_back(Resolve(pair.inner, columns));
  }
  double run = right.node->cost + kRoundTripCost;
  const double all = built.node->cost;
  const double keys = std::min(rows, static_cast<double>(kBatchRows));
  // Recursive queries number their work tables from 0.
  out->work_table = -1 - out->bindings[0].exec_param;
  if (may_batch && JoinWithKeys(pairs, out->work_table, keys, &statement_.columns, aggregate)) {
    PhysicalPtr batched = Arrange(BuildNode(*whole), columns).node;
    EstimateCost(batched.get());
    const double each = (batched->cost + kRoundTripCost) / keys;
    if (each < run && rows * each < all && !is_discouraged(*batched)) {
      run = each;
      out->batched = std::move(batched);
    }
  }
  if (!many && out->batched == nullptr) return;
  if (rows * run < all) out->runs_alone = static_cast<int64_t>(all / run);
  out->whole = std::move(built.node);
}

}  // namespace steno::sql
