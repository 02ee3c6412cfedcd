// CREATE, DROP and ALTER .. RENAME of databases. Each has names of its own from its schemas down;
// roles, and what ALTER SYSTEM sets, are the cluster's.
#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "absl/strings/ascii.h"
#include "sql/catalog/bootstrap.h"
#include "sql/catalog/extensions.h"
#include "sql/catalog/initial_settings.h"
#include "sql/schema/object_address.h"
#include "sql/schema/privileges.h"
#include "sql/schema/publications.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

constexpr char kTemplate[] = "template1";

// Nobody can connect to these, and their names are taken.
bool IsTemplate(std::string_view name) {
  return name == kTemplate || name == "template0";
}

struct DatabaseOptions {
  std::string owner;  // empty: who makes it
  std::string source = kTemplate;
};

bool IsOneOf(std::string_view value, std::initializer_list<std::string_view> known) {
  return std::ranges::find(known, value) != known.end();
}

// What texts are ordered by and what letters are is the same in all databases.
SqlStatus CheckLocale(const ast::Option& option) {
  if (IsOneOf(absl::AsciiStrToLower(option.text),
              {"", "c", "posix", "c.utf-8", "c.utf8", "ucs_basic"})) {
    return {};
  }
  return Unsupported(fmt::format("locale \"{}\" of a database", option.text))
      .WithHint("All databases order texts as locale \"C.UTF-8\" does.")
      .At(option.position);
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
  if (IsOneOf(name, {"locale", "lc_collate", "lc_ctype"})) {
    return usual ? SqlStatus() : CheckLocale(option);
  }
  if (name == "encoding") {
    usual = usual || IsOneOf(value, {"utf8", "utf-8", "unicode", "6", "-1"});
  } else if (name == "connection_limit") {
    usual = usual || value == "-1";
  } else if (name == "tablespace") {
    usual = usual || value == "pg_default";
  } else if (name == "allow_connections") {
    usual = usual || yes;
  } else if (name == "is_template") {
    usual = usual || no;
  } else if (name == "locale_provider") {
    usual = usual || value == "libc";
  } else if (IsOneOf(name, {"strategy", "collation_version", "location"})) {
    // How files are copied, and what their order was made by: there are none.
    usual = true;
  } else if (!IsOneOf(name, {"icu_locale", "oid"})) {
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
    RETURN_IF_ERROR(TakeOption(option, &options));
  }
  return options;
}

Task<SqlResult<std::optional<DescriptorId>>> LockName(std::string name, SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const auto entry,
                      co_await Catalog::FindEntry(context->txn, 0, std::move(name), true));
  co_return entry.has_value() ? std::optional(entry->id) : std::nullopt;
}

// There is nothing in templates but what every database has.
Task<SqlStatus> CheckTemplate(std::string source, SchemaContext* context) {
  if (IsTemplate(source)) co_return SqlStatus();
  CO_ASSIGN_OR_RETURN(const auto id, co_await LockName(source, context));
  if (!id.has_value()) {
    co_return errors::Make(sqlstate::kInvalidCatalogName,
                           fmt::format("template database \"{}\" does not exist", source));
  }
  CO_ASSIGN_OR_RETURN(const auto schemas, co_await Catalog::ReadEntries(context->txn, *id));
  bool empty = schemas.size() <= 1;
  for (const NamespaceEntry& schema : schemas) {
    if (!empty) break;
    CO_ASSIGN_OR_RETURN(const auto inside, co_await Catalog::ReadEntries(context->txn, schema.id));
    empty = inside.empty();
  }
  if (empty) co_return SqlStatus();
  CO_ASSIGN_OR_RETURN(const bool owns, co_await MayUsePlace(*id, 0, context));
  if (!owns) {
    co_return errors::InsufficientPrivilege(
        fmt::format("permission denied to copy database \"{}\"", source));
  }
  co_return Unsupported(fmt::format("copying database \"{}\", which is not empty,", source));
}

// 55006 where others are connected to it.
Task<SqlStatus> CheckNobodyThere(DescriptorId id, std::string name, bool end,
                                 SchemaContext* context) {
  if (!context->count_sessions) co_return SqlStatus();
  CO_ASSIGN_OR_RETURN(const int64_t others, co_await context->count_sessions(id, end));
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

}  // namespace

Task<SqlResult<std::string>> CreateDatabase(const ast::CreateDatabaseStatement* create,
                                            SchemaContext* context) {
  if (create->alters) co_return Unsupported("ALTER DATABASE with options");
  if (!context->alone) co_return errors::ActiveTransaction("CREATE DATABASE");
  CO_ASSIGN_OR_RETURN(DatabaseOptions options, ReadOptions(*create));
  CO_ASSIGN_OR_RETURN(const RolesPtr roles, co_await RolesOf(context));
  DescriptorId owner = context->scope.user;
  if (!options.owner.empty()) {
    CO_ASSIGN_OR_RETURN(owner, FindRole(*roles, options.owner, *context));
    CO_RETURN_IF_ERROR(CheckIsMember(*roles, context->scope.user, owner));
  }
  SqlStatus known = co_await CheckTemplate(std::move(options.source), context);
  CO_RETURN_IF_ERROR(known);
  CO_ASSIGN_OR_RETURN(const auto there, co_await LockName(create->name, context));
  if (there.has_value() || IsTemplate(create->name)) {
    co_return errors::DuplicateDatabase(create->name);
  }
  CO_ASSIGN_OR_RETURN(const DescriptorId id, co_await AllocateDescriptorIds(context->db, 2));
  const DescriptorId schema = id + 1;
  kv::Txn* const txn = context->txn;
  PutNamespaceEntry(txn, 0, create->name, {NamespaceEntry::Kind::kDatabase, id, 0});
  PutDescriptor(txn, DatabaseDescriptor{id, create->name, owner});
  PutPlace(txn, id, {.database = 0, .owner = owner, .acl = std::nullopt});
  PutNamespaceEntry(txn, id, "public", {NamespaceEntry::Kind::kSchema, schema, 0});
  PutDescriptor(txn, SchemaDescriptor{schema, id, "public"});
  // As in the first database of a new cluster.
  PlaceAccess access = Roles(StoredRoles()).PlaceOf(kPublicSchemaId);
  access.database = id;
  PutPlace(txn, schema, access);
  context->changes->changed = true;
  SqlStatus noted = co_await ChangeRoles(RolesChange::kAdds, context);
  CO_RETURN_IF_ERROR(noted);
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
  SqlStatus done = co_await CheckNobodyThere(id, name, drop->force, context);
  CO_RETURN_IF_ERROR(done);
  done = co_await DropReplicationOf(id, name, context);
  CO_RETURN_IF_ERROR(done);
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
  }
  DeleteNamespaceEntry(context->txn, 0, name);
  DeleteDescriptor(context->txn, id);
  DeletePlace(context->txn, id);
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
  if (taken.has_value() || IsTemplate(new_name)) {
    co_return errors::DuplicateDatabase(new_name);
  }
  if (id == context->scope.database_id) {
    co_return errors::FeatureNotSupported("current database cannot be renamed");
  }
  if (IsRequired(id)) co_return Unsupported("renaming the database " + name);
  done = co_await CheckNobodyThere(id, name, /*end=*/false, context);
  CO_RETURN_IF_ERROR(done);
  CO_ASSIGN_OR_RETURN(const auto read, co_await Catalog::ReadDescriptor(context->txn, id, true));
  if (!read.has_value() || !std::holds_alternative<DatabaseDescriptor>(*read)) {
    co_return errors::DataCorrupted(fmt::format("database {} of the catalog cannot be read", name));
  }
  auto database = std::get<DatabaseDescriptor>(*read);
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
