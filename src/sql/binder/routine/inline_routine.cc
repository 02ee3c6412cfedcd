#include "sql/binder/routine/inline_routine.h"

#include <algorithm>
#include <utility>

#include "absl/cleanup/cleanup.h"
#include "base/scoped_value.h"
#include "sql/binder/coerce.h"
#include "sql/binder/routine/routine_result.h"
#include "sql/binder/routine/variables.h"
#include "sql/binder/stored/open.h"
#include "sql/expr/collate.h"
#include "sql/parser/ast_fields.h"
#include "sql/parser/parser.h"
#include "sql/types/evaluation_scope.h"

namespace steno::sql {
namespace {

// Functions in functions; deeper ones are called.
constexpr int kInlinedMax = 8;
// Calls within one outermost call. Their number can grow exponentially with the depth.
constexpr int kInlinedCallsMax = 1000;

// Whether evaluating it more than once costs and changes nothing.
bool IsPlain(const Expr& e) {
  return e.kind == ExprKind::kConstant || e.kind == ExprKind::kColumn ||
         e.kind == ExprKind::kParameter || e.kind == ExprKind::kExecParam ||
         (e.kind == ExprKind::kCast && IsPlain(*e.args[0]));
}

size_t CountOccurrences(const Expr& whole, const Expr& part) {
  if (Equal(whole, part)) return 1;
  size_t count = 0;
  for (const ExprPtr& arg : whole.args) count += CountOccurrences(*arg, part);
  return count;
}

// The binder repeats operands that the text has once, such as those of BETWEEN and IN.
bool RepeatsVolatileArgument(const Expr& body, const ExprList& args) {
  return std::ranges::any_of(args, [&](const ExprPtr& arg) {
    return VolatilityOf(*arg) == Volatility::kVolatile && CountOccurrences(body, *arg) != 1;
  });
}

class ArgumentNames final : public VariableNames {
 public:
  ArgumentNames(const Routine& routine, const ExprList& args) : args_(args), uses_(args.size()) {
    for (const Routine::Parameter& parameter : routine.parameters) {
      if (IsInput(routine, parameter)) names_.push_back(parameter.name);
    }
  }

  SqlResult<ExprPtr> Find(const ast::Names& names) override {
    const auto found = std::ranges::find(names_, names.back());
    if (names.size() != 1 || found == names_.end()) return ExprPtr();
    return Use(static_cast<size_t>(found - names_.begin()));
  }
  SqlResult<ExprPtr> FindParameter(int number) override {
    const auto place = static_cast<size_t>(number - 1);
    return place < args_.size() ? Use(place) : ExprPtr();
  }
  Conflict conflict() const override { return Conflict::kColumn; }

  // Whether an argument that has to be computed stands in several places, or in none.
  bool copies() const {
    for (size_t i = 0; i < args_.size(); ++i) {
      if (!IsPlain(*args_[i]) && uses_[i] != 1) return true;
    }
    return false;
  }

 private:
  ExprPtr Use(size_t place) {
    ++uses_[place];
    return args_[place];
  }

  const ExprList& args_;
  std::vector<std::string> names_;
  std::vector<int> uses_;
};

// The expression that is all of the function; null: it is more.
const ast::Expr* OnlyExpression(const std::vector<ParsedStatement>& body) {
  if (body.size() != 1 || body[0].statement->kind != ast::StatementKind::kSelect) return nullptr;
  const ast::Query& query = *ast::As<ast::SelectStatement>(*body[0].statement).query;
  const bool plain = !query.with.has_value() && query.order_by.empty() && query.limit == nullptr &&
                     query.offset == nullptr && query.locking.empty() &&
                     query.body->kind == ast::QueryBodyKind::kSelect;
  if (!plain) return nullptr;
  const auto& select = ast::As<ast::Select>(*query.body);
  const bool one = select.items.size() == 1 && select.from.empty() && select.where == nullptr &&
                   select.group_by.empty() && select.having == nullptr && !select.into &&
                   select.distinct == ast::Select::Distinct::kNone;
  return one ? select.items[0].expr.get() : nullptr;
}

// All parameters take the collation of the call, unless the arguments leave that undecided.
SqlResult<ExprList> WithCollationOfCall(ExprList args) {
  ASSIGN_OR_RETURN(const Collation rules, DeriveCollation(args));
  if (rules == kOpenCollation) return args;
  for (ExprPtr& arg : args) arg = WithRules(arg, rules);
  return args;
}

// Whether values have to be checked on their way in or out.
bool HasDomains(const Routine& routine) {
  const auto is_domain = [](Type type, DescriptorId of) {
    return of != 0 && type.id != TypeId::kRecord;
  };
  return is_domain(routine.result, routine.result_row_of) ||
         std::ranges::any_of(routine.parameters, [&](const Routine::Parameter& parameter) {
           return is_domain(parameter.type, parameter.row_of);
         });
}

// An inlined body would run as the caller.
bool MayRunAsOtherRole(const Routine& routine, const CatalogScope& scope) {
  if (routine.security_definer) return true;
  return scope.run_as_owner && routine.owner != kRootRoleId && routine.owner != scope.user;
}

}  // namespace

// Functions that are being inlined, one inside another. Not in the BindContext, because a domain's
// check is bound in a context of its own.
static constinit thread_local int inlining_depth = 0;
static constinit thread_local int inlined_calls = 0;

SqlResult<ExprPtr> InlineRoutine(BindContext* context, Pending* pending,
                                 const ExprBinder::Options& options, const Routine& routine,
                                 Type type, const ExprList& args) {
  const bool may = context->may_inline && !context->mode.prints() &&
                   context->resolutions == nullptr && !routine.plpgsql && !routine.strict &&
                   !routine.returns_set && !MayRunAsOtherRole(routine, context->view->scope()) &&
                   !routine.procedure && routine.settings.empty() && !IsRowType(type.id) &&
                   type.id != TypeId::kVoid && inlining_depth < kInlinedMax && !HasDomains(routine);
  // A CASE in the body would take the operand of a CASE around the call for its own.
  const auto is_operand = [](const ExprPtr& arg) {
    return (arg->kind == ExprKind::kCast ? arg->args[0] : arg)->kind == ExprKind::kCaseTest;
  };
  // An argument for a table's row type has become a record, for which no user's operator is found.
  const auto takes_row = [](const Routine::Parameter& one) { return one.row_of != 0; };
  if (!may || std::ranges::any_of(args, is_operand) ||
      std::ranges::any_of(routine.parameters, takes_row))
    return ExprPtr();
  AbortIfCancelled();
  if (inlining_depth == 0) inlined_calls = 0;
  if (++inlined_calls > kInlinedCallsMax) return ExprPtr();
  const SqlResult<OpenedBody> body = OpenBody(routine, context->view);
  if (!body.has_value() && IsNeedsLoading(body.error())) return body.error();
  if (!body.has_value()) return ExprPtr();
  const ast::Expr* const expression = OnlyExpression(body->statements);
  if (expression == nullptr) return ExprPtr();
  ASSIGN_OR_RETURN(const ExprList collated, WithCollationOfCall(args));
  ArgumentNames names(routine, collated);
  const size_t sets = pending->sets.size();
  const size_t aggregates = pending->aggregates.size();
  ++inlining_depth;
  const absl::Cleanup leave = [] { --inlining_depth; };
  ExprBinder::Options inner{.construct = options.construct};
  SqlResult<ExprPtr> value = [&] {
    const ScopedValue with_arguments(&context->variables, &names);
    return ExprBinder(context, nullptr, nullptr, pending, inner).Bind(*expression);
  }();
  const bool whole = pending->sets.size() == sets && pending->aggregates.size() == aggregates;
  if (!value.has_value()) {
    // What is wrong with it is told when it runs.
    if (IsNeedsLoading(value.error())) return value;
    return ExprPtr();
  }
  if (!whole || names.copies() || RepeatsVolatileArgument(**value, args)) return ExprPtr();
  // A COLLATE in the body must not decide for the expression around the call.
  const Expr* const collate = FindCollate(**value);
  if (collate != nullptr && CollationOf(collate->type.id) != CollationOf(type.id)) return ExprPtr();
  // As in a call, only built-in casts convert the result.
  const TypeId given = (*value)->type.id;
  if (given != TypeId::kUnknown && !CanCoerce(given, type.id, CastContext::kAssignment))
    return ExprPtr();
  const StoredTextScope builtin(context, true);
  ASSIGN_OR_RETURN(ExprPtr result,
                   TryCoerce(*context, *std::move(value), type, CastContext::kAssignment, true));
  return result == nullptr ? result : WithDomain(std::move(result), 0);
}

}  // namespace steno::sql
