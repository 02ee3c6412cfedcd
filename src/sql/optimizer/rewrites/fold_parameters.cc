// A custom plan runs once, so its conditions and limits may have the parameters' values as
// constants. All that the other rules can do for a literal then follows: `$1 IS NULL OR a = $1`
// becomes `a = 5`, `LIKE $1` gets a range, and `state = $1` a partial index.
#include <memory>

#include "sql/optimizer/rules.h"

namespace steno::sql {
namespace {

// The execution checks that a row still fits its type, and has the names behind an OID.
bool MayBecomeConstant(TypeId type) {
  if (IsTrueArray(type)) type = ElementOf(type);
  return IsEnum(type) || (!IsOwnType(type) && !IsRowType(type) && !IsReg(type));
}

bool FoldParametersIn(LogicalNode& node, std::span<const Datum> values) {
  bool folded = false;
  for (LogicalPtr& input : node.inputs) folded = FoldParametersIn(*input, values) || folded;
  const bool selects_rows = node.kind == LogicalKind::kScan || node.kind == LogicalKind::kFilter ||
                            node.kind == LogicalKind::kJoin || node.kind == LogicalKind::kLimit;
  if (!selects_rows) return folded;
  const auto value_of = [&](const ExprPtr& e) -> ExprPtr {
    const bool is_known = e->kind == ExprKind::kParameter && e->index < std::ssize(values);
    if (!is_known || !MayBecomeConstant(e->type.id)) return nullptr;
    auto constant = std::make_shared<Expr>(*e);
    constant->kind = ExprKind::kConstant;
    constant->value = values[static_cast<size_t>(e->index)];
    constant->index = -1;
    folded = true;
    return constant;
  };
  ForEachColumnExpr(node, [&](ExprPtr& e) { e = Rewrite(e, value_of); });
  return folded;
}

}  // namespace

bool FoldParameters(LogicalStatement* statement, std::span<const Datum> values) {
  bool folded = false;
  ForEachRoot(statement,
              [&](LogicalPtr& root) { folded = FoldParametersIn(*root, values) || folded; });
  return folded;
}

}  // namespace steno::sql
