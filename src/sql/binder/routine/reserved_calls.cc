#include "sql/binder/routine/reserved_calls.h"

#include <algorithm>
#include <string>
#include <vector>

#include "sql/catalog/objects/extensions.h"
#include "sql/catalog/stored_query.h"
#include "sql/expr/extension_names.h"
#include "sql/expr/function.h"
#include "sql/expr/functions/internal_functions.h"
#include "sql/expr/missing_functions.h"
#include "sql/types/coercion.h"
#include "sql/types/text/collation.h"

namespace steno::sql {
namespace {

// Returns the extension with a function that fits at least as well as `chosen`, or "".
std::string_view CompetingExtension(const std::string& name, std::span<const TypeId> types,
                                    const ChosenRoutine& chosen) {
  const SqlResult<ResolvedCall> builtin = ResolveFunction(name, types);
  if (!builtin.has_value()) return {};
  const std::vector<std::span<const TypeId>> lists = {
      std::span(builtin->params).first(types.size()), chosen.parameters};
  const OverloadResult best = ResolveOverload(types, lists);
  if (best.outcome == OverloadOutcome::kFound && best.index == 1) return {};
  // Both pg_catalog and pgcrypto have it.
  return name == "gen_random_uuid" ? "pgcrypto" : ExtensionOfFunction(*builtin->function);
}

// Whether the database has the extension, and the call looks there no later than at `chosen`.
SqlResult<bool> ReachesExtensionFirst(const RoutineCallText& call, std::string_view extension,
                                      const ChosenRoutine& chosen, CatalogView* view) {
  const CatalogSnapshot* const snapshot = view->Snapshot();
  if (snapshot == nullptr) return NeedsLoading();
  const std::vector<std::string>& path = view->scope().search_path;
  const ExtensionPlace place =
      FindExtensionPlace(*snapshot, view->scope().database_id, extension, path);
  if (!place.created) return false;
  if (call.name.size() == 2) return call.name[0] == place.schema;
  return place.schema == "pg_catalog" ||
         std::ranges::find(path, place.schema) <=
             std::ranges::find(path, view->SchemaName(chosen.all->schema_id));
}

}  // namespace

SqlResult<bool> IsReservedCall(const RoutineCallText& call, const ExprList& args,
                               const ChosenRoutine& chosen, BindContext* context) {
  CatalogView* const view = context->view;
  if (call.procedure || call.name[0] == kByIdSchema || chosen.all->id < kFirstUserId) return false;
  const std::string& name = call.name.back();
  std::vector<TypeId> types;
  for (const ExprPtr& arg : args) types.push_back(Uncollated(arg->type.id));
  const bool is_built_in = !FindFunctions(name).empty();
  const std::string_view extension = is_built_in ? CompetingExtension(name, types, chosen) : "";
  const bool is_missing = !is_built_in && call.name.size() == 1 &&
                          (IsMissingFunction(name) || CallsInternalFunction(name, types)) &&
                          !TypeByName(name).has_value();
  if (extension.empty() && !is_missing) return false;
  ASSIGN_OR_RETURN(const bool hides,
                   view->HidesBuiltIn(chosen.all, chosen.routine.owner, ClusterFormat::kEighth,
                                      chosen.routine.oid));
  if (hides) return false;
  if (!is_missing) {
    // CREATE EXTENSION invalidates no plans.
    context->traits.cacheable = false;
    return ReachesExtensionFirst(call, extension, chosen, view);
  }
  // An application's roles may share a substitute for a function that Steno lacks.
  const Roles* const roles = view->FindRoles(view->scope().user);
  if (roles == nullptr) return NeedsLoading();
  return roles->IsSuperuser(view->scope().user);
}

}  // namespace steno::sql
