// CREATE, ALTER and DROP EXTENSION.
#include <fmt/format.h>

#include <algorithm>

#include "sql/catalog/objects/cron_objects.h"
#include "sql/catalog/objects/extensions.h"
#include "sql/schema/access/builtin_privileges.h"
#include "sql/schema/access/privileges.h"
#include "sql/schema/database/cron_extension.h"
#include "sql/schema/event/ddl_effects.h"
#include "sql/schema/object_address.h"
#include "sql/schema/routine/routines.h"
#include "sql/types/errors.h"
#include "sql/types/extension_types.h"
#include "sql/types/text/citext.h"

namespace steno::sql {
namespace {

// It stays in pg_catalog, and only superusers manage it.
bool IsOfSystem(const Extension& extension) {
  return &extension == kExtensions || extension.name == kCronExtension;
}

Task<SqlResult<bool>> IsCreated(const Extension* extension, SchemaContext* context) {
  if (extension == nullptr) co_return false;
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
  if (roles->IsSuperuser(context->scope.user) || (!IsOfSystem(*extension) && may_create))
    co_return SqlStatus();
  co_return errors::InsufficientPrivilege(std::move(denial));
}

// Extensions that Steno lacks, and that only superusers can create in PostgreSQL.
bool IsUntrustedElsewhere(std::string_view name) {
  constexpr std::string_view kNames[] = {
      "adminpack",   "amcheck",       "autoinc",        "bloom",           "citus",
      "dblink",      "earthdistance", "file_fdw",       "insert_username", "intagg",
      "moddatetime", "pageinspect",   "pg_buffercache", "pg_freespacemap", "pg_logicalinspect",
      "pg_prewarm",  "pg_surgery",    "pg_visibility",  "pg_walinspect",   "pglogical",
      "pgrowlocks",  "pgstattuple",   "plperlu",        "plpython3u",      "pltclu",
      "postgis",     "postgres_fdw",  "refint",         "sslinfo",         "timescaledb",
      "xml2"};
  return std::ranges::count(kNames, name) > 0;
}

Task<ResolvedObject> ResolveExtension(const ObjectCommand* command, const ObjectRef* ref,
                                      SchemaContext* context) {
  const std::string& name = ref->name.name;
  const Extension* const extension = FindExtension(name);
  CO_ASSIGN_OR_RETURN(const bool created, co_await IsCreated(extension, context));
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
    PutComment(context->txn, SchemaMarkOf(*extension, database), std::nullopt);
    CO_RETURN_IF_ERROR(co_await ResetPrivilegesOfExtension(extension->name, context));
    if (extension->name == kCronExtension) {
      CO_RETURN_IF_ERROR(co_await DropCronObjects(command->behavior, context));
    }
  }
  co_return SqlStatus();
}

// Returns what to record for the schema: 0 for public. 3F000, 55000.
Task<SqlResult<DescriptorId>> SchemaForExtension(std::string name, SchemaContext* context) {
  if (name == "public") co_return DescriptorId{0};
  if (name == "pg_catalog") co_return kPgCatalogId;
  CO_ASSIGN_OR_RETURN(const auto schema,
                      co_await Catalog::FindSchema(context->txn, context->scope.database_id, name));
  if (!schema.has_value()) co_return errors::UndefinedSchema(name);
  co_return schema->id;
}

void PutSchemaOfExtension(const Extension& extension, DescriptorId schema, SchemaContext* context) {
  PutComment(context->txn, SchemaMarkOf(extension, context->scope.database_id),
             schema == 0 ? std::nullopt : std::optional(std::to_string(schema)));
  context->changes->changed = true;
}

// Dumps name an extension's objects by its schema, where the user could define the same names.
// Other roles may be using them, even if the extension was never created. So the user must have
// that power already, in the present schema. 42501.
Task<SqlStatus> CheckMayMove(const Extension* extension, SchemaContext* context) {
  const DescriptorId database = context->scope.database_id;
  CO_ASSIGN_OR_RETURN(const bool owns_database, co_await MayUsePlace(database, 0, context));
  if (owns_database) co_return SqlStatus();
  CO_ASSIGN_OR_RETURN(const auto catalog, co_await context->catalog->LoadSnapshot(context->txn));
  const DescriptorId from = SchemaOfExtension(*catalog, database, extension->name).id;
  if (from == kPgCatalogId) {
    co_return errors::InsufficientPrivilege(
        fmt::format("must be owner of extension {}", extension->name));
  }
  co_return co_await CheckMayCreateIn(from, context->scope.user, context);
}

// 42710 if a type or a table in the schema has the name of one of the extension's types.
Task<SqlStatus> CheckTypeNamesFree(const Extension* extension, std::string schema,
                                   SchemaContext* context) {
  // A restore must accept what a backup has.
  if (context->scope.run_as_owner) co_return SqlStatus();
  CO_ASSIGN_OR_RETURN(const auto place, co_await Catalog::FindSchema(
                                            context->txn, context->scope.database_id, schema));
  for (const TypeId type : kExtensionTypes) {
    if (!place.has_value() || ExtensionOfType(type) != extension->name) continue;
    const std::string name(GetType(type).name);
    CO_ASSIGN_OR_RETURN(const auto taken,
                        co_await Catalog::FindEntry(context->txn, place->id, name, /*lock=*/true));
    if (taken.has_value() && taken->kind != NamespaceEntry::Kind::kIndex &&
        taken->kind != NamespaceEntry::Kind::kSequence)
      co_return errors::DuplicateObject("type", name);
  }
  co_return SqlStatus();
}

Task<SqlStatus> PlaceNewExtension(const Extension* extension, std::string schema,
                                  SchemaContext* context) {
  if (schema.empty()) schema = "public";
  CO_ASSIGN_OR_RETURN(const DescriptorId id, co_await SchemaForExtension(schema, context));
  CO_RETURN_IF_ERROR(co_await CheckTypeNamesFree(extension, schema, context));
  if (id == 0) co_return SqlStatus();
  if (id != kPgCatalogId) CO_RETURN_IF_ERROR(co_await CheckMayMove(extension, context));
  PutSchemaOfExtension(*extension, id, context);
  co_return SqlStatus();
}

void PlaceCron(const Extension& extension, const std::string& schema, SchemaContext* context) {
  PutSchemaOfExtension(extension, kPgCatalogId, context);
  if (schema.empty() || schema == "pg_catalog") return;
  context->notice("WARNING", errors::FeatureNotSupported(
                                 fmt::format("extension \"{}\" is not created in schema \"{}\"",
                                             extension.name, schema))
                                 .WithHint("Its tables and functions are in schema \"cron\"."));
}

Task<SqlStatus> MoveExtension(CatalogObject object, std::string schema, SchemaContext* context) {
  const Extension* const extension = FindExtension(object.address.id);
  if (IsOfSystem(*extension)) {
    co_return errors::FeatureNotSupported(
        fmt::format("extension \"{}\" does not support SET SCHEMA", extension->name));
  }
  CO_RETURN_IF_ERROR(co_await CheckMayMove(extension, context));
  CO_ASSIGN_OR_RETURN(const DescriptorId id, co_await SchemaForExtension(schema, context));
  if (id != 0 && id != kPgCatalogId) {
    CO_RETURN_IF_ERROR(co_await CheckMayCreateIn(id, context->scope.user, context));
  }
  CO_RETURN_IF_ERROR(co_await CheckTypeNamesFree(extension, schema, context));
  PutSchemaOfExtension(*extension, id, context);
  co_return SqlStatus();
}

// Each extension has one version.
Task<SqlResult<std::string>> UpdateExtension(const ast::CreateExtensionStatement* update,
                                             SchemaContext* context) {
  const Extension* const extension = FindExtension(update->name);
  CO_ASSIGN_OR_RETURN(const bool created, co_await IsCreated(extension, context));
  if (!created) co_return errors::UndefinedObject("extension", update->name);
  if (!update->version.empty() && update->version != extension->version) {
    co_return errors::InvalidParameterValue(
        fmt::format("extension \"{}\" has no update path from version \"{}\" to version \"{}\"",
                    extension->name, extension->version, update->version));
  }
  context->notice(
      "NOTICE",
      errors::Make("00000", fmt::format("version \"{}\" of extension \"{}\" is already installed",
                                        extension->version, extension->name)));
  co_return std::string("ALTER EXTENSION");
}

}  // namespace

Task<SqlResult<std::string>> CreateExtension(const ast::CreateExtensionStatement* create,
                                             SchemaContext* context) {
  if (create->update) co_return co_await UpdateExtension(create, context);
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
    const bool is_cron = extension->name == kCronExtension;
    if (is_cron) CO_RETURN_IF_ERROR(co_await CreateCronObjects(context));
    if (is_cron && !create->schema.empty()) {
      CO_RETURN_IF_ERROR(co_await SchemaForExtension(create->schema, context));
    }
    PutComment(context->txn, MarkOf(*extension, context->scope.database_id),
               std::string(extension->comment));
    NoteObjects({{{ObjectKind::kExtension, extension->oid}, create->name}}, /*dropped=*/false,
                context);
    if (is_cron) {
      PlaceCron(*extension, create->schema, context);
    } else {
      CO_RETURN_IF_ERROR(co_await PlaceNewExtension(extension, create->schema, context));
    }
    CO_RETURN_IF_ERROR(co_await ApplyDefaultsToExtension(extension->name, context));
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

Task<SqlStatus> ReleaseExtensionsIn(DescriptorId schema, const ObjectCommand* drop,
                                    SchemaContext* context) {
  for (const Extension& extension : kExtensions) {
    CO_ASSIGN_OR_RETURN(const auto comments, co_await ReadComments(context->txn, extension.oid));
    if (ChosenSchemaOf(extension, context->scope.database_id, comments) != schema) continue;
    if (drop->behavior == ast::DropBehavior::kCascade) {
      CatalogObjects objects(1);
      objects[0].address = {ObjectKind::kExtension, extension.oid};
      objects[0].name = extension.name;
      CO_RETURN_IF_ERROR(co_await DropExtensions(drop, std::move(objects), context));
      continue;
    }
    PutSchemaOfExtension(extension, 0, context);
    context->notice("WARNING", errors::Make("01000", fmt::format("extension \"{}\" moves to schema "
                                                                 "\"public\"",
                                                                 extension.name)));
  }
  co_return SqlStatus();
}

ObjectOperations ExtensionOperations() {
  return {.noun = "extension",
          .resolve = ResolveExtension,
          .check = CheckOwnsExtension,
          .drop = DropExtensions,
          .set_schema = MoveExtension};
}

}  // namespace steno::sql
