// KnownValues: what parameters and the like are worth at the moment of planning. Estimates alone
// rest on that.
#pragma once

#include <optional>
#include <string>

#include "sql/expr/eval.h"
#include "sql/expr/expr.h"
#include "sql/types/text_rules.h"
#include "sql/types/type.h"

namespace steno::sql {

inline bool HasParameter(const Expr& e) {
  return AnyNode(e, [](const Expr& node) { return node.kind == ExprKind::kParameter; });
}

class KnownValues {
 public:
  // `context` has the parameters' values, or none of them; null: constants alone are known.
  explicit KnownValues(EvalContext* context) : context_(context) {}

  // The expression's value as keys of a column of that type have it (catalog/table_stats.h). None:
  // it is not known, or NULL.
  std::optional<std::string> KeyOf(const Expr& e, KeyType column);
  // Whether the value of a parameter was missing: with it, another plan may be better.
  bool missed() const { return missed_; }
  void Miss() { missed_ = true; }
  // Calls Miss if the expression, which may be null, has a parameter.
  void MissParametersOf(const ExprPtr& e);

 private:
  EvalContext* const context_;
  bool missed_ = false;
};

}  // namespace steno::sql
