#include "sql/schema/access/builtin_privileges.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "sql/catalog/objects/extensions.h"
#include "sql/catalog/virtual/steno_tables.h"
#include "sql/schema/statements.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

// Roles use built-in objects as members of PUBLIC, so revoking from one role never changes that.
bool RevokesFromPublic(const ast::GrantStatement& grant) {
  return grant.revoke && !grant.option_only && std::ranges::count(grant.roles, "public") > 0;
}

void WarnOfFixedPrivileges(const ast::GrantStatement& grant, const std::string& what,
                           SchemaContext* context) {
  const std::string message = fmt::format(
      "no privileges {} {}", grant.revoke ? "could be revoked for" : "were granted for", what);
  context->notice("WARNING", errors::Make(grant.revoke ? "01006" : "01007", message)
                                 .WithDetail("Privileges on built-in objects cannot be changed."));
}

Task<SqlStatus> WarnOfExtensionsIn(const ast::GrantStatement* grant, std::string name,
                                   bool only_tables, SchemaContext* context) {
  const DescriptorId database = context->scope.database_id;
  CO_ASSIGN_OR_RETURN(const auto schema,
                      co_await Catalog::FindSchema(context->txn, database, name));
  if (!schema.has_value()) co_return SqlStatus();
  for (const Extension& extension : kExtensions) {
    if (&extension == kExtensions) continue;  // plpgsql is in pg_catalog
    if (only_tables && extension.name != "pg_stat_statements") continue;
    CO_ASSIGN_OR_RETURN(const auto comments, co_await ReadComments(context->txn, extension.oid));
    const DescriptorId chosen = ChosenSchemaOf(extension, database, comments);
    const bool is_there = chosen == 0 ? name == "public" : chosen == schema->id;
    if (!is_there || !comments.contains(MarkOf(extension, database))) continue;
    WarnOfFixedPrivileges(*grant, fmt::format("the objects of extension \"{}\"", extension.name),
                          context);
  }
  co_return SqlStatus();
}

}  // namespace

Task<SqlStatus> WarnOfFixedSchema(const ast::GrantStatement* grant, Privileges privileges,
                                  std::string schema, SchemaContext* context) {
  const bool closes = RevokesFromPublic(*grant) && (privileges & privilege::kUsage) != 0;
  if (IsSystemSchema(schema)) {
    const bool opens = !grant->revoke && (grant->with_option || privileges != privilege::kUsage);
    if (closes || opens) WarnOfFixedPrivileges(*grant, "schema " + schema, context);
  } else if (closes) {
    co_return co_await WarnOfExtensionsIn(grant, std::move(schema), /*only_tables=*/false, context);
  }
  co_return SqlStatus();
}

Task<SqlStatus> WarnOfFixedObjects(const ast::GrantStatement* grant, ObjectClass object,
                                   std::string schema, SchemaContext* context) {
  const bool of_tables = object == ObjectClass::kTable;
  const bool of_functions = object == ObjectClass::kFunction && grant->routines != "procedures";
  if (!of_tables && !of_functions) co_return SqlStatus();
  if (IsSystemSchema(schema) || schema == kStenoSchema) {
    // Some of these are for superusers only, so a GRANT would change something too.
    if (grant->revoke && !RevokesFromPublic(*grant)) co_return SqlStatus();
    WarnOfFixedPrivileges(*grant, "the built-in objects of schema " + schema, context);
    co_return SqlStatus();
  }
  if (!RevokesFromPublic(*grant) && !grant->with_option) co_return SqlStatus();
  co_return co_await WarnOfExtensionsIn(grant, std::move(schema), of_tables, context);
}

}  // namespace steno::sql
