#include "sql/binder/expr/extension_schemas.h"

#include "sql/catalog/objects/extensions.h"
#include "sql/catalog/stored_query.h"
#include "sql/expr/extension_names.h"
#include "sql/types/extension_types.h"

namespace steno::sql {

SqlResult<bool> IsExtensionIn(std::string_view schema, std::string_view extension,
                              CatalogView* view) {
  if (extension.empty()) return false;
  if (schema == "public") return true;
  if (view == nullptr || schema.starts_with(kByIdSchema)) return false;
  const CatalogSnapshot* const snapshot = view->Snapshot();
  if (snapshot == nullptr) return NeedsLoading();
  return SchemaOfExtension(*snapshot, view->scope().database_id, extension).name == schema;
}

SqlResult<bool> NamesExtensionFunction(std::string_view schema, const std::string& name,
                                       CatalogView* view) {
  if (name == "avg" || name == "sum") return IsExtensionIn(schema, "vector", view);
  if (HasCitextOverload(name)) return IsExtensionIn(schema, "citext", view);
  // PostgreSQL has it twice.
  if (name == "gen_random_uuid") return IsExtensionIn(schema, "pgcrypto", view);
  for (const FunctionDef* const function : FindFunctions(name)) {
    if (!function->of_extension) continue;
    ASSIGN_OR_RETURN(const bool is_there,
                     IsExtensionIn(schema, ExtensionOfFunction(*function), view));
    if (is_there) return true;
  }
  return false;
}

SqlResult<bool> NamesExtensionOperator(std::string_view schema, std::string_view sign,
                                       std::span<const TypeId> operands,
                                       const BindContext& context) {
  if (schema.empty() || schema == "pg_catalog" || schema.starts_with(kByIdSchema)) return false;
  // Stored text has the operators of users by their ids, and the extension may have moved since.
  if (context.mode.in_definition()) schema = "public";
  for (const TypeId type : operands) {
    ASSIGN_OR_RETURN(const bool is_there,
                     IsExtensionIn(schema, ExtensionOfType(type), context.view));
    if (is_there) return true;
  }
  for (const FunctionDef* const function : FindOperators(sign)) {
    if (!function->of_extension) continue;
    ASSIGN_OR_RETURN(const bool is_there,
                     IsExtensionIn(schema, ExtensionOfFunction(*function), context.view));
    if (is_there) return true;
  }
  return false;
}

}  // namespace steno::sql
