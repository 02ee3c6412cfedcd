#include <algorithm>
#include <optional>
#include <utility>

#include "sql/expr/aggregates/window_function.h"
#include "sql/expr/function.h"
#include "sql/optimizer/correlation.h"
#include "sql/optimizer/restrictions.h"
#include "sql/optimizer/rules.h"
#include "sql/plan/substitution.h"

namespace steno::sql {
namespace {

// Replaces the columns of `e` by what the projections from `node` down compute them from.
ExprPtr ThroughProjections(ExprPtr e, const LogicalNode* node) {
  for (;; node = node->inputs[0].get()) {
    if (node->kind == LogicalKind::kWindow || node->kind == LogicalKind::kSort) continue;
    if (node->kind != LogicalKind::kProject) break;
    ExprPtr below = Rewrite(e, [node](const ExprPtr& part) -> ExprPtr {
      const auto at = std::ranges::find(node->columns, part->index);
      if (part->kind != ExprKind::kColumn || at == node->columns.end()) return nullptr;
      return As<LogicalProject>(*node).exprs[static_cast<size_t>(at - node->columns.begin())];
    });
    if (ExceedsSubstitutionLimit(*below)) break;
    e = std::move(below);
  }
  return e;
}

bool OnlyRanks(const LogicalWindow& window) {
  return window.partition.empty() && std::ranges::all_of(window.calls, [](const WindowCall& call) {
           const std::string_view name = call.function == nullptr ? "" : call.function->name;
           return name == "row_number" || name == "rank" || name == "dense_rank";
         });
}

// A rank depends only on earlier rows. So if the limit takes the first rows in the order of a
// ranking, the ranking needs no others.
void LimitRanking(const LogicalLimit& limit, const ColumnTable& columns) {
  LogicalNode* node = limit.inputs[0].get();
  while (node->kind == LogicalKind::kProject) node = node->inputs[0].get();
  if (node->kind != LogicalKind::kWindow || node->inputs[0]->kind != LogicalKind::kSort ||
      limit.offset != nullptr || VolatilityOf(*limit.limit) == Volatility::kVolatile) {
    return;
  }
  const auto& window = As<LogicalWindow>(*node);
  auto& sort = As<LogicalSort>(*node->inputs[0]);
  const auto value_of = [&](ColumnId id) {
    return ThroughProjections(columns.Ref(id), limit.inputs[0].get());
  };
  const auto is_same = [&](const LogicalSortKey& a, const LogicalSortKey& b) {
    const ExprPtr value = value_of(a.column);
    return a.descending == b.descending && a.nulls_first == b.nulls_first &&
           Equal(*value, *value_of(b.column)) && VolatilityOf(*value) != Volatility::kVolatile;
  };
  const bool by_rank = limit.keys.size() == 1 && !window.calls.empty() &&
                       is_same(limit.keys[0], {.column = window.columns.back()});
  if (!OnlyRanks(window) || (!by_rank && !std::ranges::equal(limit.keys, sort.keys, is_same)))
    return;
  auto first = std::make_unique<LogicalLimit>();
  first->columns = sort.columns;
  first->keys = sort.keys;
  first->limit = limit.limit;
  first->inputs = std::move(sort.inputs);
  node->inputs[0] = std::move(first);
}

// Returns the highest value of the column `number` that the filter passes, if constants bound it.
std::optional<int64_t> HighestPassing(const LogicalFilter& filter, ColumnId number) {
  ExprList conjuncts;
  SplitConjuncts(filter.predicate, &conjuncts);
  const IsValueFn is_constant = [](const Expr& e) { return IsConstant(e) && !e.value.is_null(); };
  std::vector<Restriction> restrictions;
  for (const ExprPtr& e : conjuncts) {
    AppendRestrictions(e, number, TypeId::kInt8, is_constant, &restrictions);
  }
  for (const Restriction& r : restrictions) {
    const bool bounds = r.kind == Restriction::Kind::kCompare &&
                        r.comparison != Comparison::kGreater &&
                        r.comparison != Comparison::kGreaterEqual;
    if (bounds) return std::max<int64_t>(r.value->value.as_int(), 0);
  }
  return std::nullopt;
}

// row_number() <= 5 needs only the first five rows of the window's input.
void LimitNumbering(LogicalFilter& filter) {
  if (filter.inputs[0]->kind != LogicalKind::kWindow) return;
  auto& window = As<LogicalWindow>(*filter.inputs[0]);
  if (!OnlyRanks(window) || !IsRepeatable(window)) return;
  const size_t passed = window.columns.size() - window.calls.size();
  for (size_t i = 0; i < window.calls.size(); ++i) {
    if (window.calls[i].function->name != "row_number") continue;
    const std::optional<int64_t> rows = HighestPassing(filter, window.columns[passed + i]);
    if (!rows.has_value()) continue;
    auto first = std::make_unique<LogicalLimit>();
    first->columns = window.inputs[0]->columns;
    first->limit = MakeConstant(Type{TypeId::kInt8}, Datum::Int(*rows));
    first->inputs.push_back(std::move(window.inputs[0]));
    window.inputs[0] = std::move(first);
    return;
  }
}

void Fuse(LogicalNode& node, const ColumnTable& columns) {
  if (node.kind == LogicalKind::kFilter) LimitNumbering(As<LogicalFilter>(node));
  for (LogicalPtr& input : node.inputs) Fuse(*input, columns);
  if (node.kind != LogicalKind::kLimit) return;
  auto& limit = As<LogicalLimit>(node);
  // Only an offset: everything behind it is wanted.
  const bool sorted =
      limit.limit != nullptr && limit.keys.empty() && limit.inputs[0]->kind == LogicalKind::kSort;
  if (!sorted) return;
  limit.keys = As<LogicalSort>(*limit.inputs[0]).keys;
  LogicalPtr below = std::move(limit.inputs[0]->inputs[0]);
  limit.inputs[0] = std::move(below);
  LimitRanking(limit, columns);
}

}  // namespace

void FuseTopN(LogicalStatement* statement) {
  ForEachRoot(statement, [statement](LogicalPtr& root) { Fuse(*root, statement->columns); });
}

}  // namespace steno::sql
