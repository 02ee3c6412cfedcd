#include "sql/binder/change/arbiter_parameters.h"

#include <algorithm>
#include <utility>

#include "sql/expr/function.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

bool MentionsParameter(const Expr& e) {
  return AnyNode(e, [](const Expr& node) { return node.kind == ExprKind::kParameter; });
}

// Drivers choose the width of an integer parameter by its value.
bool AreSameIntegerOperator(const FunctionDef* a, const FunctionDef* b) {
  const auto is_on_integers = [](const FunctionDef* op) {
    return op != nullptr && op->is_operator && op->result == TypeId::kBool &&
           std::ranges::all_of(op->params, IsInteger);
  };
  return is_on_integers(a) && is_on_integers(b) && a->name == b->name;
}

bool AddValueCondition(const ExprPtr& written, const ExprPtr& stored, ExprList* conditions) {
  const TypeId type = written->type.id;
  const FunctionDef* const equality =
      type == stored->type.id ? EqualityOf(type) : FindOperatorExact("=", type, stored->type.id);
  if (equality == nullptr) return false;
  conditions->push_back(MakeFunction(equality, Type{TypeId::kBool}, {written, stored}));
  return true;
}

bool MatchNodes(const ExprPtr& written, const ExprPtr& stored, ExprList* conditions) {
  if (!MentionsParameter(*written)) return Equal(*written, *stored);
  if (IsRowIndependent(*written)) {
    return VolatilityOf(*written) != Volatility::kVolatile && IsRowIndependent(*stored) &&
           AddValueCondition(written, stored, conditions);
  }
  if (written->args.size() != stored->args.size()) return false;
  Expr node = *written;
  node.args = stored->args;
  if (AreSameIntegerOperator(node.function, stored->function)) node.function = stored->function;
  return Equal(node, *stored) &&
         std::ranges::equal(written->args, stored->args, [&](const ExprPtr& a, const ExprPtr& b) {
           return MatchNodes(a, b, conditions);
         });
}

Datum FailUnlessArbiterMatches(CallFrame& f) {
  if (f.arg(0).is_null() || !f.arg(0).as_bool()) return f.Fail(NoMatchingArbiter());
  return Datum::Bool(true);
}

}  // namespace

SqlError NoMatchingArbiter() {
  return errors::Make(
      sqlstate::kInvalidColumnReference,
      "there is no unique or exclusion constraint matching the ON CONFLICT specification");
}

bool MatchesWithParameters(const ExprPtr& written, const ExprPtr& stored, ExprList* conditions) {
  ExprList found;
  if (!MatchNodes(written, stored, &found)) return false;
  conditions->insert(conditions->end(), found.begin(), found.end());
  return true;
}

ExprPtr RequireArbiterValues(ExprList conditions) {
  static const auto* const check = new FunctionDef{.name = "steno_arbiter_matches",
                                                   .params = {TypeId::kBool},
                                                   .result = TypeId::kBool,
                                                   .kernel = FailUnlessArbiterMatches,
                                                   .strict = false,
                                                   .volatility = Volatility::kStable};
  return MakeFunction(check, Type{TypeId::kBool}, {MakeAnd(std::move(conditions))});
}

}  // namespace steno::sql
