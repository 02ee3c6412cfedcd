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

}  // namespace

void WarnOfFixedSchema(const ast::GrantStatement& grant, Privileges privileges,
                       const std::string& schema, SchemaContext* context) {
  const bool changes = grant.revoke
                           ? RevokesFromPublic(grant) && (privileges & privilege::kUsage) != 0
                           : grant.with_option || privileges != privilege::kUsage;
  if (changes) WarnOfFixedPrivileges(grant, "schema " + schema, context);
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
  if (schema != "public" || !(RevokesFromPublic(*grant) || grant->with_option)) {
    co_return SqlStatus();
  }
  for (const Extension& extension : kExtensions) {
    if (&extension == kExtensions) continue;  // plpgsql is in pg_catalog
    if (of_tables && extension.name != "pg_stat_statements") continue;
    CO_ASSIGN_OR_RETURN(const auto comments, co_await ReadComments(context->txn, extension.oid));
    if (!comments.contains(MarkOf(extension, context->scope.database_id))) continue;
    WarnOfFixedPrivileges(*grant, fmt::format("the objects of extension \"{}\"", extension.name),
                          context);
  }
  co_return SqlStatus();
}

}  // namespace steno::sql
