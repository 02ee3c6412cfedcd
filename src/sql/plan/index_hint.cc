#include "sql/plan/index_hint.h"

#include <fmt/format.h>

#include <algorithm>
#include <string_view>
#include <vector>

#include "sql/expr/function.h"
#include "sql/parser/parser.h"
#include "sql/types/row_codec.h"

namespace steno::sql {
namespace {

// A shorter scan is not worth an index.
constexpr int64_t kHintedRowsMin = 10'000;

// The binder widens varchar to text and small integers to large ones. An index serves both.
const Expr* WithoutWidening(const Expr* operand) {
  const Expr& e = *operand;
  const bool widens =
      e.kind == ExprKind::kCast && e.implicit &&
      (e.type.id == TypeId::kText || e.type.id == TypeId::kInt4 || e.type.id == TypeId::kInt8);
  return widens ? e.args[0].get() : operand;
}

// Returns a column, or a function of one, as CREATE INDEX takes it; empty for anything else.
std::string IndexElementOf(const Expr& operand, const ScanNode& scan) {
  const Expr& e = *WithoutWidening(&operand);
  if (e.kind == ExprKind::kColumn) {
    const ColumnDescriptor& column = scan.table->columns[scan.ordinals[e.index]];
    return column.hidden || !IsKeyType(column.type.id) ? "" : QuoteIdentifier(column.name);
  }
  if (e.kind != ExprKind::kFunction || e.args.size() != 1) return "";
  const std::string_view name = e.function->name;
  if (name != "lower" && name != "upper") return "";
  const std::string argument = IndexElementOf(*e.args[0], scan);
  return argument.empty() ? "" : fmt::format("{}({})", name, argument);
}

struct IndexCondition {
  std::string element;  // empty if an index cannot serve the condition
  bool is_equality = true;
};

IndexCondition IndexConditionOf(const Expr& e, const ScanNode& scan) {
  const auto is_value = [](const ExprPtr& one) {
    return IsRowIndependent(*one) && VolatilityOf(*one) != Volatility::kVolatile;
  };
  if (e.args.empty() || e.negated) return {};
  const bool is_operator = e.kind == ExprKind::kFunction && e.args.size() == 2;
  const std::string_view op = e.function == nullptr ? "" : e.function->name;
  const bool is_range = is_operator && (op == "<" || op == "<=" || op == ">" || op == ">=");
  const bool is_equality =
      e.kind == ExprKind::kIsNull || e.kind == ExprKind::kInList ||
      (op == "=" && (is_operator || (e.kind == ExprKind::kArrayOp && !e.flag)));
  if (!is_range && !is_equality) return {};
  if (std::all_of(e.args.begin() + 1, e.args.end(), is_value))
    return {IndexElementOf(*e.args[0], scan), is_equality};
  if (is_operator && is_value(e.args[0])) return {IndexElementOf(*e.args[1], scan), is_equality};
  return {};
}

// Equalities come first, because an index narrows down nothing after its first range.
std::vector<std::string> IndexElementsFor(const ScanNode& scan) {
  ExprList conjuncts;
  SplitConjuncts(scan.filter, &conjuncts);
  std::vector<std::string> elements;
  for (const bool equalities : {true, false}) {
    for (const ExprPtr& conjunct : conjuncts) {
      const IndexCondition condition = IndexConditionOf(*conjunct, scan);
      if (condition.element.empty() || condition.is_equality != equalities ||
          std::ranges::count(elements, condition.element) > 0) {
        continue;
      }
      elements.push_back(condition.element);
      if (!equalities) break;
    }
  }
  return elements;
}

struct WastefulScan {
  const ScanNode* scan = nullptr;
  int64_t removed_rows = 0;
};

void FindWastefulScan(const PhysicalNode* node, const PlanActuals& actuals, WastefulScan* worst) {
  if (node == nullptr) return;
  for (const PhysicalPtr& input : node->inputs) FindWastefulScan(input.get(), actuals, worst);
  const auto part = actuals.parts.find(node);
  if (node->kind != PhysicalKind::kScan || part == actuals.parts.end()) return;
  const auto& scan = As<ScanNode>(*node);
  const bool is_sequential = scan.index_id == scan.table->primary().id &&
                             scan.index_condition == nullptr && scan.filter != nullptr;
  if (is_sequential && part->second.discards_most() &&
      part->second.removed_rows > worst->removed_rows) {
    *worst = {&scan, part->second.removed_rows};
  }
}

}  // namespace

std::optional<IndexHint> FindIndexHint(const PlannedStatement& plan, const PlanActuals& actuals) {
  WastefulScan worst;
  FindWastefulScan(plan.root.get(), actuals, &worst);
  for (const InitPlan& init : plan.init_plans) FindWastefulScan(init.plan.get(), actuals, &worst);
  for (const CtePlan& cte : plan.ctes) FindWastefulScan(cte.plan.get(), actuals, &worst);
  if (worst.removed_rows < kHintedRowsMin) return std::nullopt;
  const std::vector<std::string> elements = IndexElementsFor(*worst.scan);
  if (elements.empty()) return std::nullopt;
  return IndexHint{worst.scan->table->id, fmt::format("{}", fmt::join(elements, ", "))};
}

}  // namespace steno::sql
