// CREATE EXTENSION and DROP EXTENSION.
#include <algorithm>

#include "sql/catalog/objects/extensions.h"
#include "sql/schema/access/privileges.h"
#include "sql/schema/event/ddl_effects.h"
#include "sql/schema/object_address.h"
#include "sql/schema/routine/routines.h"
#include "sql/types/errors.h"
#include "sql/types/extension_types.h"
#include "sql/types/text/citext.h"

namespace steno::sql {
namespace {

Task<SqlResult<bool>> IsCreated(const Extension* extension, SchemaContext* context) {
  if (extension == kExtensions) co_return true;
  CO_ASSIGN_OR_RETURN(const auto comments, co_await ReadComments(context->txn, extension->oid));
  co_return comments.contains(MarkOf(*extension, context->scope.database_id));
}

// The columns of the type that the extension provides.
std::vector<DependencyEntry> ColumnsUsing(std::string_view extension,
                                          const CatalogSnapshot& catalog, DescriptorId database) {
  std::vector<DependencyEntry> columns;
  for (const TablePtr& table : catalog.tables) {
    if (table->database_id != database) continue;
    for (const ColumnDescriptor& column : table->columns) {
      if (column.hidden || ExtensionOfType(column.type.id) != extension) continue;
      DependencyEntry& entry = columns.emplace_back();
      // A materialized view cannot lose a column.
      entry.kind =
          table->is_materialized_view() ? DependencyKind::kView : DependencyKind::kColumnType;
      entry.dependent = table->id;
      entry.dependent_part = column.id;
    }
  }
  return columns;
}

// The catalog does not record who created an extension. So whoever could create it counts as its
// owner.
Task<SqlStatus> CheckManagesExtension(const Extension* extension, std::string denial,
                                      SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const bool may_create, co_await MayUsePlace(context->scope.database_id,
                                                                  privilege::kCreate, context));
  CO_ASSIGN_OR_RETURN(const RolesPtr roles, co_await RolesOf(context));
  if (roles->IsSuperuser(context->scope.user) || (extension != kExtensions && may_create))
    co_return SqlStatus();
  co_return errors::InsufficientPrivilege(std::move(denial));
}

// Extensions that Steno lacks, and that only superusers can create in PostgreSQL.
bool IsUntrustedElsewhere(std::string_view name) {
  constexpr std::string_view kNames[] = {
      "adminpack",       "amcheck",    "autoinc",         "bloom",
      "citus",           "dblink",     "earthdistance",   "file_fdw",
      "insert_username", "intagg",     "moddatetime",     "pageinspect",
      "pg_buffercache",  "pg_cron",    "pg_freespacemap", "pg_logicalinspect",
      "pg_prewarm",      "pg_surgery", "pg_visibility",   "pg_walinspect",
      "pglogical",       "pgrowlocks", "pgstattuple",     "plperlu",
      "plpython3u",      "pltclu",     "postgis",         "postgres_fdw",
      "refint",          "sslinfo",    "timescaledb",     "xml2"};
  return std::ranges::count(kNames, name) > 0;
}

Task<ResolvedObject> ResolveExtension(const ObjectCommand* command, const ObjectRef* ref,
                                      SchemaContext* context) {
  const std::string& name = ref->name.name;
  const Extension* const extension = FindExtension(name);
  bool created = false;
  if (extension != nullptr) {
    CO_ASSIGN_OR_RETURN(created, co_await IsCreated(extension, context));
  }
  if (!created)
    co_return SkipMissing(errors::UndefinedObject("extension", name), *command, context);
  co_return std::optional(CatalogObject{{ObjectKind::kExtension, extension->oid}, name});
}

Task<SqlStatus> CheckOwnsExtension(const ObjectCommand* command, CatalogObject object,
                                   SchemaContext* context) {
  // COMMENT ON EXTENSION changes nothing.
  if (command->verb == ObjectCommand::Verb::kComment) co_return SqlStatus();
  co_return co_await CheckManagesExtension(FindExtension(object.address.id),
                                           "must be owner of extension " + object.name, context);
}

Task<SqlStatus> DropExtensions(const ObjectCommand* command, CatalogObjects objects,
                               SchemaContext* context) {
  const DescriptorId database = context->scope.database_id;
  for (const CatalogObject& object : objects) {
    const Extension* const extension = FindExtension(object.address.id);
    if (extension == kExtensions) co_return Unsupported("DROP EXTENSION " + object.name);
    CO_ASSIGN_OR_RETURN(const auto catalog, co_await context->catalog->LoadSnapshot(context->txn));
    std::vector<DependencyEntry> columns = ColumnsUsing(object.name, *catalog, database);
    // Not even the database's owner may drop the columns of others: their policies would go too.
    if (command->behavior == ast::DropBehavior::kCascade) {
      for (const DependencyEntry& column : columns) {
        CO_ASSIGN_OR_RETURN(Relation table, co_await LockRelation(column.dependent, context));
        CO_RETURN_IF_ERROR(
            co_await CheckOwns(std::move(table), "extension " + object.name, context));
      }
    }
    CO_RETURN_IF_ERROR(
        co_await DropUsersOfExtension(object.name, std::move(columns), command->behavior, context));
    PutComment(context->txn, MarkOf(*extension, database), std::nullopt);
  }
  co_return SqlStatus();
}

}  // namespace

Task<SqlResult<std::string>> CreateExtension(const ast::CreateExtensionStatement* create,
                                             SchemaContext* context) {
  const Extension* const extension = FindExtension(create->name);
  if (extension == nullptr) {
    co_return errors::FeatureNotSupported("extension \"" + create->name + "\" is not available");
  }
  CO_ASSIGN_OR_RETURN(const bool created, co_await IsCreated(extension, context));
  if (created) {
    SqlError exists = errors::Make(sqlstate::kDuplicateObject,
                                   "extension \"" + create->name + "\" already exists");
    CO_RETURN_IF_ERROR(SkipOrFail(std::move(exists), create->if_not_exists, context));
  } else {
    PutComment(context->txn, MarkOf(*extension, context->scope.database_id),
               std::string(extension->comment));
    NoteObjects({{{ObjectKind::kExtension, extension->oid}, create->name}}, /*dropped=*/false,
                context);
    if (!create->schema.empty() && create->schema != "public" && create->schema != "pg_catalog") {
      SqlError warning = errors::FeatureNotSupported(
          "extension \"" + create->name + "\" is not created in schema \"" + create->schema + "\"");
      warning.hint = "Its types and functions are in schema \"public\".";
      context->notice("WARNING", warning);
    }
  }
  co_return std::string("CREATE EXTENSION");
}

Task<SqlStatus> CheckMayCreateExtension(std::string name, SchemaContext* context) {
  const Extension* const extension = FindExtension(name);
  std::string denial = "permission denied to create extension \"" + name + "\"";
  if (extension == nullptr) {
    if (!IsUntrustedElsewhere(name)) co_return SqlStatus();
    co_return co_await CheckIsSuperuser(std::move(denial), context);
  }
  CO_ASSIGN_OR_RETURN(const bool created, co_await IsCreated(extension, context));
  if (created) co_return SqlStatus();
  co_return co_await CheckManagesExtension(extension, std::move(denial), context);
}

ObjectOperations ExtensionOperations() {
  return {.noun = "extension",
          .resolve = ResolveExtension,
          .check = CheckOwnsExtension,
          .drop = DropExtensions};
}

}  // namespace steno::sql
