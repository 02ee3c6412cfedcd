#include "sql/binder/routine/routine_access.h"

#include <algorithm>
#include <string>

#include "sql/catalog/access/builtin_access.h"
#include "sql/catalog/access/database_owner.h"
#include "sql/catalog/objects/extensions.h"
#include "sql/types/errors.h"
#include "sql/types/extension_types.h"

namespace steno::sql {
namespace {

// These stand for keywords and system columns, which need no privilege in PostgreSQL.
bool IsCalledBySyntax(std::string_view name) {
  constexpr std::string_view kKeywords[] = {"current_catalog", "current_date", "current_role",
                                            "current_schema",  "current_time", "current_timestamp",
                                            "current_user",    "localtime",    "localtimestamp",
                                            "session_user",    "system_user",  "user"};
  return name.starts_with("steno_") || std::ranges::count(kKeywords, name) > 0;
}

bool ChecksCalls(const BindContext& context) {
  using enum TextMode::Purpose;
  return context.view != nullptr && context.invoker != kRootRoleId &&
         context.mode.purpose != kInspect && context.mode.purpose != kRewrite;
}

// Only an object that is closed to PUBLIC makes the plan depend on the roles, which costs a read.
SqlStatus CheckBuiltinObject(CatalogView* view, DescriptorId user, const BuiltinObject& object) {
  const DescriptorId database = view->scope().database_id;
  const Roles* const roles = view->FindRoles(kPublicRole);
  if (roles == nullptr) return NeedsLoading();
  if (BuiltinAccessOf(*roles, database).IsOpenToAll(object)) return {};
  return CheckMayUseBuiltin(*view->FindRoles(user), database, user, object);
}

SqlStatus CheckBuiltinAcl(CatalogView* view, DescriptorId user, uint32_t oid) {
  const BuiltinFunction* const function = FindCalledBuiltin(oid);
  if (function == nullptr) return {};
  const Roles* const roles = view->FindRoles(kPublicRole);
  if (roles == nullptr) return NeedsLoading();
  if (!BuiltinAccessOf(*roles, view->scope().database_id).has_functions()) return {};
  return CheckBuiltinObject(view, user, function->object);
}

SqlStatus CheckSchemaOfExtension(std::string_view extension, DescriptorId user, CatalogView* view) {
  const Roles* const found = view->FindRoles(user);
  if (found == nullptr) return NeedsLoading();
  const Roles& roles = *found;
  const DescriptorId database = view->scope().database_id;
  // Only the whole catalog says where an extension is.
  const bool may_be_closed = std::ranges::any_of(roles.stored().places, [&](const auto& place) {
    return place.second.database == database && !roles.MayUse(user, place.first, privilege::kUsage);
  });
  if (!may_be_closed) return {};
  const CatalogSnapshot* const snapshot = view->Snapshot();
  if (snapshot == nullptr) return NeedsLoading();
  const SchemaDescriptor schema = SchemaOfExtension(*snapshot, database, extension);
  if (roles.MayUse(user, schema.id, privilege::kUsage)) return {};
  return errors::InsufficientPrivilege("permission denied for schema " + schema.name);
}

}  // namespace

SqlStatus CheckMayExecuteBuiltin(const BindContext& context, std::string_view name, uint32_t oid) {
  if (!ChecksCalls(context) || IsCalledBySyntax(name)) return {};
  RETURN_IF_ERROR(CheckBuiltinAcl(context.view, context.invoker, oid));
  if (context.mode.in_definition() || context.user != context.invoker) return {};
  const BuiltinFunction* const function = FindBuiltinFunction(oid);
  // Overloads for an extension's type are also chosen for names that pg_catalog has.
  if (function == nullptr || function->extension.empty() ||
      std::ranges::any_of(function->params, IsExtensionType))
    return {};
  return CheckSchemaOfExtension(function->extension, context.invoker, context.view);
}

SqlStatus CheckMayNameSchema(const BindContext& context, const ast::FunctionCall& call) {
  if (call.name.size() != 2 || !ChecksCalls(context) || context.mode.in_definition()) return {};
  const bool is_catalog = call.name[0] == "pg_catalog";
  if (!is_catalog && call.name[0] != "information_schema") return {};
  return CheckBuiltinObject(context.view, context.invoker,
                            BuiltinSchemaObject(is_catalog ? kPgCatalogId : kInformationSchemaId));
}

SqlStatus CheckMayExecute(CatalogView* view, DescriptorId user, const RoutineDescriptor& all,
                          DescriptorId oid) {
  if (user == kRootRoleId) return {};
  if (all.id < kFirstUserId) return CheckBuiltinAcl(view, user, oid);
  const RelationAccess& access = view->AccessOf(all.id);
  const PastAccess* const past = access.past.get();
  if (past == nullptr && !access.columns.contains(oid)) return {};
  const Roles* const roles = view->FindRoles(user);
  if (roles == nullptr) return NeedsLoading();
  if (roles->IsSuperuser(user)) return {};
  const auto may = [&](const Roles& of, const Routine& routine, const RelationAccess& by) {
    const auto acl = by.columns.find(routine.oid);
    return acl == by.columns.end() || of.IsSuperuser(user) ||
           (HeldInDatabase(of, all.database_id, user, routine.owner, acl->second).granted &
            privilege::kExecute) != 0;
  };
  const bool allowed =
      may(*roles, *all.Find(oid), access) &&
      (past == nullptr || may(*past->roles, *AsRoutine(past->relation)->Find(oid), past->access));
  if (allowed) return {};
  return errors::InsufficientPrivilege("permission denied for function " +
                                       std::string(RoutineName(all)));
}

}  // namespace steno::sql
