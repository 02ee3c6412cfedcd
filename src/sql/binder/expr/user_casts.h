// User-defined casts in expressions. Internal to the module.
//
// The catalog is asked only if no built-in cast applies, or if one of the types is user-defined. So
// most plans do not depend on the casts of their database.
#pragma once

#include "sql/binder/bind_context.h"
#include "sql/expr/aggregate.h"
#include "sql/parser/ast.h"
#include "sql/types/implicit_casts.h"

namespace steno::sql {

// Returns null unless a user-defined cast applies.
SqlResult<ExprPtr> ApplyUserCast(BindContext& context, const ExprPtr& value, Type target,
                                 CastContext cast_context);

// `||` and the functions that build JSON take any type, and convert it by its user-defined cast, if
// it has one. Applies these casts to the arguments; does nothing for other names.
SqlStatus ApplyOutputCasts(BindContext& context, std::string_view name, ExprList* args);
// The same for a built-in aggregate. DISTINCT compares the values before their casts.
SqlStatus ApplyAggregateCasts(BindContext& context, std::string_view name, AggregateCall* call);

// Returns the implicit casts of the database if `error` says that types do not fit; else none.
SqlResult<ImplicitCasts::Pairs> CastsToRetryWith(const SqlError& error, const BindContext& context);

// Calls `resolve`, which chooses an overload or a common type. If that finds none, calls it again
// with the user-defined implicit casts.
template <typename Resolve>
auto WithUserCasts(const BindContext& context, Resolve resolve) -> decltype(resolve()) {
  auto resolved = resolve();
  if (resolved.has_value()) return resolved;
  ASSIGN_OR_RETURN(const ImplicitCasts::Pairs pairs, CastsToRetryWith(resolved.error(), context));
  if (pairs.empty()) return resolved;
  const ImplicitCasts casts(&pairs);
  return resolve();
}

// Returns its type without a collation. A row variable counts as its declared type.
TypeId DeclaredTypeIdOf(const Expr& value);

}  // namespace steno::sql
