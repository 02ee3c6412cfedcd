#include "sql/binder/routine/fold_arguments.h"

#include <optional>
#include <string>
#include <utility>

#include "sql/binder/coerce.h"
#include "sql/binder/routine/routine_access.h"
#include "sql/binder/upgrade/parse_stored.h"
#include "sql/catalog/stored_query.h"
#include "sql/types/errors.h"
#include "sql/types/text/collation.h"

namespace steno::sql {
namespace {

// Returns the name to call an aggregate's support function by; empty if there is none. Its caller
// needs EXECUTE only if the aggregate's owner lacks it.
SqlResult<std::string> SupportName(const BindContext& context, const StoredSql& stored,
                                   DescriptorId owner) {
  std::string name = ToParsable(stored);
  for (const Reference& used : stored.References()) {
    // This also invalidates the plan if the function is replaced.
    ASSIGN_OR_RETURN(const RoutinePtr all, context.view->FindRoutines(used.id));
    const Routine* const routine = all == nullptr ? nullptr : all->Find(used.part);
    if (routine == nullptr) continue;
    const SqlStatus allowed = CheckMayExecute(context.view, owner, *all, routine->oid);
    if (!allowed.has_value() && IsNeedsLoading(allowed.error())) return allowed.error();
    if (allowed.has_value()) name.insert(name.rfind('"'), kGrantedSuffix);
  }
  return name;
}

// The aggregate has a copy of the flag, from before any ALTER or CREATE OR REPLACE of the function.
SqlResult<bool> IsStrictNow(const StoredSql& function, bool was_strict, CatalogView* view) {
  const std::optional<Reference> own = function.Find(Reference::Kind::kRoutine);
  if (!own.has_value()) return was_strict;
  ASSIGN_OR_RETURN(const RoutinePtr all, view->FindRoutines(own->id));
  const Routine* const routine = all == nullptr ? nullptr : all->Find(own->part);
  return routine == nullptr ? was_strict : routine->strict;
}

// "SELECT f($1, $2)" for so many parameters, and then the text of further arguments.
ExprPtr QueryCalling(const std::string& function, size_t parameters, const std::string& more) {
  const Type text{TypeId::kText};
  if (function.empty()) return MakeNull(text);
  std::string query = "SELECT " + function + "(";
  for (size_t i = 1; i <= parameters; ++i) query += (i > 1 ? ", $" : "$") + std::to_string(i);
  return MakeConstant(text, Datum::String(query + more + ")"));
}

}  // namespace

SqlResult<ExprList> FoldArguments(BindContext& context, const Routine& routine,
                                  const std::vector<TypeId>& types, TypeId state) {
  const Routine::Aggregate& aggregate = *routine.aggregate;
  ASSIGN_OR_RETURN(const std::string step,
                   SupportName(context, aggregate.step.name, routine.owner));
  ASSIGN_OR_RETURN(const std::string finish,
                   SupportName(context, aggregate.finish.name, routine.owner));
  ASSIGN_OR_RETURN(const bool step_is_strict,
                   IsStrictNow(aggregate.step.name, aggregate.step.strict, context.view));
  ASSIGN_OR_RETURN(const bool finish_is_strict,
                   IsStrictNow(aggregate.finish.name, aggregate.finish.strict, context.view));
  if (step_is_strict && !aggregate.initial.has_value() &&
      (types.empty() || Uncollated(types[0]) != Uncollated(state))) {
    return errors::Make("42P13",
                        "an aggregate with a strict transition function needs an initial "
                        "value, or an input of its state's type");
  }
  ExprPtr first = MakeNull(Type{state});
  if (aggregate.initial.has_value()) {
    first = MakeConstant(Type{TypeId::kUnknown}, Datum::String(*aggregate.initial));
    ASSIGN_OR_RETURN(first, CoerceArgument(context, std::move(first), state));
  }
  std::string extra;
  for (size_t i = 0; aggregate.finish_takes_arguments && i < types.size(); ++i) {
    extra += ", NULL::" + ToParsable(StoredSql::Name(FormatType(types[i])));
  }
  return ExprList{QueryCalling(step, types.size() + 1, ""),
                  QueryCalling(finish, 1, extra),
                  MakeBool(step_is_strict),
                  MakeBool(finish_is_strict),
                  std::move(first),
                  nullptr};
}

}  // namespace steno::sql
