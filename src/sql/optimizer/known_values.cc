#include "sql/optimizer/known_values.h"

#include <algorithm>
#include <string_view>

#include "sql/catalog/rows/table_stats.h"
#include "sql/expr/function.h"
#include "sql/optimizer/restrictions.h"

namespace steno::sql {
namespace {

// Functions that are not immutable may look at the session and the catalog: these do not.
bool KnowsTimeAlone(const Expr& e) {
  constexpr std::string_view kFunctions[] = {"now", "date_trunc", "+", "-"};
  return e.kind == ExprKind::kFunction &&
         std::ranges::find(kFunctions, e.function->name) != std::end(kFunctions);
}

bool IsSimple(const Expr& e) {
  if (IsReg(e.type.id)) return false;  // names of the catalog
  const bool leaf = e.kind == ExprKind::kConstant || e.kind == ExprKind::kParameter;
  const bool harmless = leaf || IsAnyCall(e) || e.kind == ExprKind::kCast;
  return harmless && std::ranges::all_of(e.args, [](const ExprPtr& a) { return IsSimple(*a); });
}

}  // namespace

void KnownValues::MissParametersOf(const ExprPtr& e) {
  if (e != nullptr && HasParameter(*e)) Miss();
}

std::optional<std::string> KnownValues::KeyOf(const Expr& e, KeyType column) {
  if (!SameKeys(e.type.id, column.type.id) || !IsSimple(e)) return std::nullopt;
  const bool has_values = context_ != nullptr && !context_->parameters.empty();
  if (!has_values && HasParameter(e)) {
    Miss();
    return std::nullopt;
  }
  const bool evaluable = !AnyNode(e, [](const Expr& node) {
    return IsAnyCall(node) && node.function->volatility != Volatility::kImmutable &&
           !KnowsTimeAlone(node);
  });
  if (!evaluable || (context_ == nullptr && !IsConstant(e))) return std::nullopt;
  EvalContext constants;
  const SqlResult<Datum> value = EvaluateConstant(e, context_ == nullptr ? constants : *context_);
  if (!value.has_value() || value->is_null()) return std::nullopt;
  return StatsKeyOf(column, *value);
}

}  // namespace steno::sql
