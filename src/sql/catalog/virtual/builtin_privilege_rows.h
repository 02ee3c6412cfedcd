// What the catalogs say of built-in objects whose privileges have changed, so that pg_dump writes
// the difference. Internal to the module.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "sql/catalog/access/builtin_access.h"
#include "sql/catalog/virtual/virtual_fill.h"
#include "sql/expr/extension_list.h"

namespace steno::sql {

// CatalogSnapshot::AccessOf, but also for built-in relations.
const RelationAccess& AccessInDatabase(const CatalogSnapshot& snapshot, DescriptorId database,
                                       DescriptorId relation);
// nullopt if the object has its initial privileges.
std::optional<Acl> ChangedAclOf(const VirtualContext& context, const BuiltinObject& object);

// Calls `fn` with each function whose privileges have changed.
void ForEachChangedFunction(const VirtualContext& context,
                            const std::function<void(const BuiltinFunction&)>& fn);
// The extension whose schema pg_proc shows for such a function; null: pg_catalog.
const Extension* ShownExtensionOf(const VirtualContext& context, const BuiltinFunction& function);

// Sets proacl and pronamespace in the row of a built-in function, if its privileges have changed.
void SetBuiltinFunctionAcl(const VirtualContext& context, uint32_t oid, RowMaker& row);
void EmitBuiltinInitPrivs(const VirtualContext& context, RowMaker& row);

// pg_get_function_arguments() and related functions.
std::optional<std::string> BuiltinRoutineText(uint32_t oid, SystemCatalog::RoutinePart part,
                                              const RegNames& names);

}  // namespace steno::sql
