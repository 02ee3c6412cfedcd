// CREATE, DROP and ALTER .. RENAME of databases. Each has names of its own from its schemas down;
// roles, and what ALTER SYSTEM sets, are the cluster's.
#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "absl/strings/ascii.h"
#include "sql/catalog/access/builtin_records.h"
#include "sql/catalog/access/initial_settings.h"
#include "sql/catalog/access/languages.h"
#include "sql/catalog/bootstrap.h"
#include "sql/catalog/objects/event_triggers.h"
#include "sql/catalog/objects/extensions.h"
#include "sql/catalog/objects/large_objects.h"
#include "sql/catalog/objects/templates.h"
#include "sql/schema/access/memberships.h"
#include "sql/schema/access/privileges.h"
#include "sql/schema/database/copy_database.h"
#include "sql/schema/database/publications.h"
#include "sql/schema/database/template_database.h"
#include "sql/schema/object_address.h"
#include "sql/schema/tablespace/resolve.h"
#include "sql/schema/tablespace/statements.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

// These names are taken, even while there is no such database.
bool IsTemplateName(std::string_view name) {
  return name == kTemplateDatabase || name == "template0";
}

struct DatabaseOptions {
  std::string owner;  // empty: who makes it
  std::string source = kTemplateDatabase;
  std::string tablespace;  // empty: the template's
  std::optional<bool> is_template;
  std::optional<bool> allows_connections;
  LocaleOptions locale;
  std::vector<SqlError> warnings;
};

bool IsOneOf(std::string_view value, std::initializer_list<std::string_view> known) {
  return std::ranges::find(known, value) != known.end();
}

// Returns null if the option is none of these.
std::optional<std::string>* PlaceOfLocaleOption(std::string_view name, LocaleOptions* options) {
  if (name == "locale_provider") return &options->provider;
  if (name == "locale") return &options->locale;
  if (name == "lc_collate") return &options->collate;
  if (name == "lc_ctype") return &options->ctype;
  if (name == "icu_locale") return &options->icu_locale;
  return name == "builtin_locale" ? &options->builtin_locale : nullptr;
}

SqlStatus TakeOption(const ast::Option& option, DatabaseOptions* options) {
  const std::string& name = option.name;
  const std::string value = absl::AsciiStrToLower(option.text);
  const bool no = IsOneOf(value, {"false", "off", "no", "0"});
  const bool yes = IsOneOf(value, {"true", "on", "yes", "1"});
  bool usual = option.value == ast::Option::Value::kDefault;
  if (name == "owner") {
    if (!usual) options->owner = option.text;
    return {};
  }
  if (name == "template") {
    if (!usual) options->source = option.text;
    return {};
  }
  if (name == "tablespace") {
    if (!usual) options->tablespace = value == kDefaultTablespaceName ? value : option.text;
    return {};
  }
  if (IsOneOf(name, {"is_template", "allow_connections"})) {
    if (!usual && !yes && !no) return errors::SyntaxError(name + " requires a Boolean value", 0);
    const bool marks = name == "is_template";
    (marks ? options->is_template : options->allows_connections) = usual ? !marks : yes;
    return {};
  }
  if (std::optional<std::string>* const place = PlaceOfLocaleOption(name, &options->locale)) {
    if (!usual && !value.empty()) *place = option.text;
    return {};
  }
  if (name == "encoding" && IsOneOf(value, {"sql_ascii", "sqlascii", "0"})) {
    options->warnings.push_back(
        errors::Make("01000", fmt::format("encoding \"{}\" has no effect in Steno", option.text))
            .WithDetail("All databases store UTF-8."));
    return {};
  }
  if (name == "encoding") {
    usual = usual || IsOneOf(value, {"utf8", "utf-8", "unicode", "6", "-1"});
  } else if (name == "connection_limit") {
    usual = usual || value == "-1";
  } else if (IsOneOf(name, {"strategy", "collation_version", "location"})) {
    // How files are copied, and what their order was made by: there are none.
    usual = true;
  } else if (!IsOneOf(name, {"icu_rules", "oid"})) {
    return errors::SyntaxError("option \"" + name + "\" not recognized", option.position);
  }
  if (usual) return {};
  return Unsupported(fmt::format("{} \"{}\" of a database", name, option.text)).At(option.position);
}

SqlResult<DatabaseOptions> ReadOptions(const ast::CreateDatabaseStatement& create) {
  DatabaseOptions options;
  std::set<std::string> seen;
  for (const ast::Option& option : create.options) {
    if (!seen.insert(option.name).second) {
      return errors::SyntaxError("conflicting or redundant options", option.position);
    }
    if (create.alters && PlaceOfLocaleOption(option.name, &options.locale) == nullptr &&
        !IsOneOf(option.name,
                 {"is_template", "allow_connections", "connection_limit", "tablespace"})) {
      return errors::SyntaxError("option \"" + option.name + "\" not recognized", option.position);
    }
    RETURN_IF_ERROR(TakeOption(option, &options));
  }
  return options;
}

Task<SqlResult<std::optional<DescriptorId>>> LockName(std::string name, SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const auto entry,
                      co_await Catalog::FindEntry(context->txn, 0, std::move(name), true));
  co_return entry.has_value() ? std::optional(entry->id) : std::nullopt;
}

Task<SqlResult<DatabaseDescriptor>> LockDatabase(DescriptorId id, SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const auto read, co_await Catalog::ReadDescriptor(context->txn, id, true));
  if (!read.has_value() || !std::holds_alternative<DatabaseDescriptor>(*read)) {
    co_return errors::DataCorrupted(fmt::format("database {} of the catalog cannot be read", id));
  }
  co_return std::get<DatabaseDescriptor>(*read);
}

// 55006 where others are connected to it.
Task<SqlStatus> CheckNobodyThere(DescriptorId id, std::string name, bool end,
                                 SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const int64_t others, co_await context->host->CountSessions(id, end));
  if (others == 0) co_return SqlStatus();
  co_return errors::Make(sqlstate::kObjectInUse,
                         fmt::format("database \"{}\" is being accessed by other users", name))
      .WithDetail(others == 1
                      ? "There is 1 other session using the database."
                      : fmt::format("There are {} other sessions using the database.", others));
}

// Clients that name no other come to the one, tools to the other.
bool IsRequired(DescriptorId id) {
  return id == kDefaultDatabaseId || id == kPostgresDatabaseId;
}

void SetFlags(const DatabaseOptions& options, DatabaseDescriptor* database) {
  database->is_template = options.is_template.value_or(database->is_template);
  database->allows_connections = options.allows_connections.value_or(database->allows_connections);
}

void PutDatabase(kv::Txn* txn, const DatabaseDescriptor& database) {
  PutNamespaceEntry(txn, 0, database.name, {NamespaceEntry::Kind::kDatabase, database.id, 0});
  PutDescriptor(txn, database);
  PutPlace(txn, database.id, {.database = 0, .owner = database.owner, .acl = std::nullopt});
}

// Writes the schema public of a new database, and returns the id for that.
Task<SqlResult<DescriptorId>> PutEmptyContents(kv::Db* db, kv::Txn* txn) {
  CO_ASSIGN_OR_RETURN(const DescriptorId id, co_await AllocateDescriptorIds(db, 2));
  const DescriptorId schema = id + 1;
  PutNamespaceEntry(txn, id, "public", {NamespaceEntry::Kind::kSchema, schema, 0});
  PutDescriptor(txn, SchemaDescriptor{schema, id, "public"});
  // As in the first database of a new cluster.
  PlaceAccess access = Roles(StoredRoles()).PlaceOf(kPublicSchemaId);
  access.database = id;
  PutPlace(txn, schema, access);
  co_return id;
}

SqlResult<DatabaseLocale> LocaleAtFormat(const LocaleOptions& options, const DatabaseLocale& base,
                                         ClusterFormat format) {
  ASSIGN_OR_RETURN(DatabaseLocale locale, ChooseLocale(options, base));
  if (format >= ClusterFormat::kNinth) return locale;
  if (locale.rules == TextRules()) return DatabaseLocale();
  return NeedsFinalizing("a database with another locale than C.UTF-8");
}

// The same with a copy of the template. Also decides the new database's tablespace and locale.
Task<SqlResult<DescriptorId>> PutContents(const DatabaseOptions* options,
                                          DatabaseDescriptor* database, SchemaContext* context) {
  const std::string& name = options->source;
  CO_ASSIGN_OR_RETURN(const auto source, co_await Catalog::FindDatabase(context->txn, name));
  const kv::TablespaceId inherited =
      source.has_value() ? source->tablespace : kv::kDefaultTablespace;
  CO_ASSIGN_OR_RETURN(database->tablespace, co_await ResolveTablespaceOfDatabase(
                                                options->tablespace, inherited, context));
  if (!source.has_value() && !IsTemplateName(name)) {
    co_return errors::Make(sqlstate::kInvalidCatalogName,
                           fmt::format("template database \"{}\" does not exist", name));
  }
  CO_ASSIGN_OR_RETURN(DatabaseLocale base, co_await ReadDefaultLocale(context->txn));
  if (source.has_value()) base = source->locale;
  CO_ASSIGN_OR_RETURN(database->locale, LocaleAtFormat(options->locale, base, context->format));
  if (name != "template0") CO_RETURN_IF_ERROR(CheckLocaleOfCopy(database->locale, base));
  if (!source.has_value()) co_return co_await PutEmptyContents(context->db, context->txn);
  CO_ASSIGN_OR_RETURN(const bool owns, co_await MayUsePlace(source->id, 0, context));
  if (!owns && !IsTemplate(*source)) {
    co_return errors::InsufficientPrivilege(
        fmt::format("permission denied to copy database \"{}\"", name));
  }
  CO_ASSIGN_OR_RETURN(const auto catalog, co_await context->catalog->LoadSnapshot(
                                              context->txn, Catalog::Dependence::kNone));
  // The copy is a snapshot, so other sessions of the template may stay.
  co_return co_await CopyDatabase(catalog.get(), source->id, database->tablespace, context);
}

// It moves no rows, which would have to be done in the other database.
Task<SqlStatus> SetTablespaceOfDatabase(std::string name, DatabaseDescriptor* database,
                                        SchemaContext* context) {
  const kv::TablespaceId before = database->tablespace;
  CO_ASSIGN_OR_RETURN(database->tablespace,
                      co_await ResolveTablespaceOfDatabase(std::move(name), before, context));
  if (database->tablespace == before) co_return SqlStatus();
  if (!context->alone) co_return errors::ActiveTransaction("ALTER DATABASE SET TABLESPACE");
  if (database->id == context->scope.database_id) {
    co_return errors::Make(sqlstate::kObjectInUse,
                           "cannot change the tablespace of the currently open database");
  }
  CO_RETURN_IF_ERROR(
      co_await CheckNobodyThere(database->id, database->name, /*end=*/false, context));
  CO_ASSIGN_OR_RETURN(const auto catalog, co_await context->catalog->LoadSnapshot(context->txn));
  const auto is_inside = [id = database->id](const Relation& relation) {
    return std::visit([id](const auto& one) { return one->database_id == id; }, relation);
  };
  if (std::ranges::none_of(RelationsInTablespace(*catalog, before), is_inside))
    co_return SqlStatus();
  co_return Unsupported("moving a database that has tables or sequences in its tablespace")
      .WithHint(
          "Move its tables with ALTER TABLE ALL IN TABLESPACE first, or copy it with CREATE "
          "DATABASE ... TEMPLATE ... TABLESPACE.");
}

// Keys and definitions depend on the locale, and a session reads it only when it begins.
Task<SqlStatus> SetLocaleOfDatabase(const LocaleOptions* options, DatabaseDescriptor* database,
                                    SchemaContext* context) {
  if (*options == LocaleOptions()) co_return SqlStatus();
  const DatabaseLocale before = database->locale;
  CO_ASSIGN_OR_RETURN(database->locale, LocaleAtFormat(*options, before, context->format));
  if (database->locale == before) co_return SqlStatus();
  if (database->id == context->scope.database_id) {
    co_return errors::Make(sqlstate::kObjectInUse,
                           "cannot change the locale of the currently open database");
  }
  CO_RETURN_IF_ERROR(
      co_await CheckNobodyThere(database->id, database->name, /*end=*/false, context));
  CO_ASSIGN_OR_RETURN(const auto catalog, co_await context->catalog->LoadSnapshot(context->txn));
  const auto has_any = [id = database->id](const auto& list) {
    return std::ranges::any_of(list, [id](const auto& one) { return one->database_id == id; });
  };
  if (!has_any(catalog->tables) && !has_any(catalog->views) && !has_any(catalog->types) &&
      !has_any(catalog->routines))
    co_return SqlStatus();
  co_return Unsupported("changing the locale of a database with tables, views, types or functions")
      .WithHint("Create a database with that locale, and restore a dump into it.");
}

Task<SqlStatus> AlterDatabase(std::string name, DatabaseOptions options, SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const auto id, co_await LockName(name, context));
  if (!id.has_value()) co_return errors::UndefinedDatabase(name);
  CO_ASSIGN_OR_RETURN(DatabaseDescriptor database, co_await LockDatabase(*id, context));
  if (options.allows_connections == false && *id == context->scope.database_id) {
    co_return errors::InvalidParameterValue("cannot disallow connections for current database");
  }
  if ((options.allows_connections == false && IsRequired(*id)) ||
      (options.is_template == false && name == kTemplateDatabase)) {
    co_return Unsupported("this change of the database " + name);
  }
  SetFlags(options, &database);
  CO_RETURN_IF_ERROR(co_await SetTablespaceOfDatabase(options.tablespace, &database, context));
  CO_RETURN_IF_ERROR(co_await SetLocaleOfDatabase(&options.locale, &database, context));
  PutDescriptor(context->txn, database);
  context->changes->changed = true;
  co_return SqlStatus();
}

Task<SqlResult<DatabaseDescriptor>> FindOrPutTemplate(kv::Db* db, kv::Txn* txn) {
  DatabaseDescriptor database{.name = kTemplateDatabase};
  CO_ASSIGN_OR_RETURN(const auto entry,
                      co_await Catalog::FindEntry(txn, 0, database.name, /*lock=*/true));
  if (entry.has_value()) {
    CO_ASSIGN_OR_RETURN(const auto found, co_await Catalog::FindDatabase(txn, database.name));
    co_return found.value();
  }
  CO_ASSIGN_OR_RETURN(database.locale, co_await ReadDefaultLocale(txn));
  CO_ASSIGN_OR_RETURN(database.id, co_await PutEmptyContents(db, txn));
  PutDatabase(txn, database);
  CO_RETURN_IF_ERROR(co_await NoteRolesChange(txn, RolesChange::kAdds));
  const auto committed = co_await txn->Commit();
  if (!committed.has_value()) co_return FromKvError(committed.error());
  co_return database;
}

}  // namespace

Task<SqlResult<DatabaseDescriptor>> EnsureTemplateDatabase(kv::Db* db) {
  constexpr int kAttemptsMax = 10;
  for (int attempt = 1;; ++attempt) {
    const std::unique_ptr<kv::Txn> txn = db->Begin({.label = "template1"});
    SqlResult<DatabaseDescriptor> database = co_await FindOrPutTemplate(db, txn.get());
    co_await txn->Rollback();
    const bool conflict =
        !database.has_value() && database.error().sqlstate == sqlstate::kSerializationFailure;
    if (!conflict || attempt == kAttemptsMax) co_return database;
  }
}

Task<SqlResult<std::string>> CreateDatabase(const ast::CreateDatabaseStatement* create,
                                            SchemaContext* context) {
  if (!context->alone && !create->alters) co_return errors::ActiveTransaction("CREATE DATABASE");
  CO_ASSIGN_OR_RETURN(const DatabaseOptions options, ReadOptions(*create));
  if (create->alters) {
    CO_RETURN_IF_ERROR(co_await AlterDatabase(create->name, options, context));
    co_return std::string("ALTER DATABASE");
  }
  CO_ASSIGN_OR_RETURN(const RolesPtr roles, co_await RolesOf(context));
  DatabaseDescriptor database{.name = create->name, .owner = context->scope.user};
  if (!options.owner.empty()) {
    CO_ASSIGN_OR_RETURN(database.owner, FindRole(*roles, options.owner, *context));
    CO_RETURN_IF_ERROR(CheckIsMember(*roles, context->scope, database.owner));
  }
  SetFlags(options, &database);
  CO_ASSIGN_OR_RETURN(const auto there, co_await LockName(create->name, context));
  if (there.has_value() || IsTemplateName(create->name)) {
    co_return errors::DuplicateDatabase(create->name);
  }
  CO_ASSIGN_OR_RETURN(database.id, co_await PutContents(&options, &database, context));
  PutDatabase(context->txn, database);
  PutPrivilegeVersion(context->txn, database.id);
  CO_RETURN_IF_ERROR(co_await ChangeRoles(RolesChange::kAdds, context));
  for (const SqlError& warning : options.warnings) context->notice("WARNING", warning);
  co_return std::string("CREATE DATABASE");
}

namespace {

CatalogObject ObjectOfDatabase(DescriptorId id, const std::string& name, const Roles& roles) {
  return {{ObjectKind::kDatabase, id}, name, roles.PlaceOf(id).owner, "database " + name};
}

Task<ResolvedObject> ResolveDatabase(const ObjectCommand* command, const ObjectRef* ref,
                                     SchemaContext* context) {
  if (command->verb == ObjectCommand::Verb::kDrop && !context->alone)
    co_return errors::ActiveTransaction("DROP DATABASE");
  const std::string& name = ref->name.name;
  CO_ASSIGN_OR_RETURN(const auto id, co_await LockName(name, context));
  if (!id.has_value()) co_return SkipMissing(errors::UndefinedDatabase(name), *command, context);
  CO_ASSIGN_OR_RETURN(const RolesPtr roles, co_await RolesOf(context));
  co_return std::optional(ObjectOfDatabase(*id, name, *roles));
}

Task<SqlResult<CatalogObjects>> ListDatabases(ObjectKind, const CatalogSnapshot* catalog,
                                              SchemaContext*) {
  CatalogObjects objects;
  for (const DatabaseDescriptor& database : catalog->databases) {
    objects.push_back(ObjectOfDatabase(database.id, database.name, *catalog->roles));
  }
  co_return objects;
}

// The statement names one database.
Task<SqlStatus> DropDatabase(const ObjectCommand* drop, CatalogObjects objects,
                             SchemaContext* context) {
  const std::string& name = objects[0].name;
  const DescriptorId id = objects[0].address.id;
  if (id == context->scope.database_id) {
    co_return errors::Make(sqlstate::kObjectInUse, "cannot drop the currently open database");
  }
  if (IsRequired(id)) {
    co_return errors::Make(
        sqlstate::kDependentObjectsStillExist,
        fmt::format("cannot drop database {} because it is required by the database system", name));
  }
  CO_ASSIGN_OR_RETURN(const DatabaseDescriptor database, co_await LockDatabase(id, context));
  if (IsTemplate(database)) {
    co_return errors::Make(sqlstate::kWrongObjectType, "cannot drop a template database");
  }
  CO_RETURN_IF_ERROR(co_await KeepRoleLimitsOf(id, context));
  SqlStatus done = co_await CheckNobodyThere(id, name, drop->force, context);
  CO_RETURN_IF_ERROR(done);
  done = co_await DropReplicationOf(id, name, context);
  CO_RETURN_IF_ERROR(done);
  CO_ASSIGN_OR_RETURN(const EventTriggers triggers,
                      co_await ReadEventTriggers(context->txn, id, /*lock=*/false));
  if (!triggers.empty()) PutEventTriggers(context->txn, id, triggers, {});
  done = co_await DropSchemasOf(id, context);
  CO_RETURN_IF_ERROR(done);
  done = co_await DropInitialSettings(context->txn, id);
  CO_RETURN_IF_ERROR(done);
  done = co_await DropDefaultsOf(id, context);
  CO_RETURN_IF_ERROR(done);
  done = co_await DeleteComments(context->txn, id);
  CO_RETURN_IF_ERROR(done);
  for (const Extension& extension : kExtensions) {
    PutComment(context->txn, MarkOf(extension, id), std::nullopt);
    PutComment(context->txn, SchemaMarkOf(extension, id), std::nullopt);
  }
  for (const uint32_t index : {kLargeObjectsIndex, kLargeObjectPagesIndex})
    context->changes->DropIndex(kv::keys::InDefaultTablespace(id), index);
  DeleteNamespaceEntry(context->txn, 0, name);
  DeleteDescriptor(context->txn, id);
  DeletePlace(context->txn, id);
  for (const Language& language : kLanguages) {
    if (language.trusted) DeletePlace(context->txn, LanguagePlace(language.oid, id));
  }
  if (context->format >= ClusterFormat::kNinth) PutBuiltinAcls(context->txn, id, {});
  DeletePrivilegeVersion(context->txn, id);
  context->changes->changed = true;
  if (drop->force) context->changes->left_database = id;
  done = co_await ChangeRoles(RolesChange::kAdds, context);
  CO_RETURN_IF_ERROR(done);
  co_return SqlStatus();
}

Task<SqlStatus> RenameDatabase(CatalogObject object, std::string new_name, SchemaContext* context) {
  const std::string& name = object.name;
  const DescriptorId id = object.address.id;
  SqlStatus done =
      co_await CheckAttribute(&RoleDescriptor::creates_databases, "rename database", context);
  CO_RETURN_IF_ERROR(done);
  CO_ASSIGN_OR_RETURN(const auto taken, co_await LockName(new_name, context));
  if (taken.has_value() || IsTemplateName(new_name)) {
    co_return errors::DuplicateDatabase(new_name);
  }
  if (id == context->scope.database_id) {
    co_return errors::FeatureNotSupported("current database cannot be renamed");
  }
  if (IsRequired(id) || IsTemplateName(name))
    co_return Unsupported("renaming the database " + name);
  done = co_await CheckNobodyThere(id, name, /*end=*/false, context);
  CO_RETURN_IF_ERROR(done);
  CO_ASSIGN_OR_RETURN(DatabaseDescriptor database, co_await LockDatabase(id, context));
  database.name = new_name;
  DeleteNamespaceEntry(context->txn, 0, name);
  PutNamespaceEntry(context->txn, 0, database.name, {NamespaceEntry::Kind::kDatabase, id, 0});
  PutDescriptor(context->txn, database);
  context->changes->changed = true;
  co_return SqlStatus();
}

}  // namespace

ObjectOperations DatabaseOperations() {
  return {.noun = "database",
          .resolve = ResolveDatabase,
          .drop = DropDatabase,
          .rename = RenameDatabase,
          .set_owner = SetContainerOwner,
          .list = ListDatabases,
          .is_shared = true,
          .comment = CommentedObject::Part::kWhole};
}

}  // namespace steno::sql
