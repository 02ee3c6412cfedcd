#include "sql/schema/access/builtin_privileges.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "sql/binder/standalone.h"
#include "sql/catalog/access/builtin_records.h"
#include "sql/catalog/objects/extensions.h"
#include "sql/catalog/virtual/virtual_table.h"
#include "sql/expr/function.h"
#include "sql/schema/access/privileges.h"
#include "sql/schema/statements.h"
#include "sql/types/errors.h"
#include "sql/types/extension_types.h"
#include "sql/types/text/collation.h"

namespace steno::sql {
namespace {

// The schemas of the extensions that the database has.
using ExtensionSchemas = std::map<std::string_view, SchemaDescriptor>;

Task<SqlResult<ExtensionSchemas>> ReadExtensionSchemas(SchemaContext* context) {
  const DescriptorId database = context->scope.database_id;
  ExtensionSchemas schemas;
  for (const Extension& extension : kExtensions) {
    CO_ASSIGN_OR_RETURN(const auto comments, co_await ReadComments(context->txn, extension.oid));
    if (!comments.contains(MarkOf(extension, database))) continue;
    const DescriptorId id = ChosenSchemaOf(extension, database, comments);
    SchemaDescriptor schema{kPgCatalogId, database, "pg_catalog"};
    if (id == 0) {
      CO_ASSIGN_OR_RETURN(const auto found,
                          co_await Catalog::FindSchema(context->txn, database, "public"));
      schema = found.value_or(schema);
    } else if (id != kPgCatalogId) {
      CO_ASSIGN_OR_RETURN(const auto found,
                          co_await Catalog::ReadDescriptor(context->txn, id, /*lock=*/false));
      if (found.has_value()) schema = std::get<SchemaDescriptor>(*found);
    }
    schemas[extension.name] = std::move(schema);
  }
  co_return schemas;
}

std::string_view SchemaOfBuiltin(std::string_view own_schema, std::string_view extension,
                                 const ExtensionSchemas& schemas) {
  const auto found = schemas.find(extension);
  return found == schemas.end() ? own_schema : std::string_view(found->second.name);
}

// As in queries, an extension's object answers to pg_catalog and public too.
bool NamesSchemaOf(const ast::QualifiedName& name, std::string_view own_schema,
                   std::string_view extension, const ExtensionSchemas& schemas) {
  if (name.schema.empty()) return own_schema == "pg_catalog";
  return name.schema == own_schema || (name.schema == "public" && !extension.empty()) ||
         name.schema == SchemaOfBuiltin(own_schema, extension, schemas);
}

BuiltinObjects BuiltinsInSchema(ObjectClass object, const std::string& schema,
                                const ExtensionSchemas& schemas) {
  std::set<BuiltinObject> found;
  if (object == ObjectClass::kFunction) {
    for (const BuiltinFunction& one : AllBuiltinFunctions()) {
      // A user may have a schema named steno.
      if (one.schema != "steno" && SchemaOfBuiltin(one.schema, one.extension, schemas) == schema)
        found.insert(one.object);
    }
    return {found.begin(), found.end()};
  }
  for (const VirtualTable* const one : AllVirtualTables()) {
    const TablePtr table = DescriptorOf(*one);
    const std::string own = BuiltinSchemaObject(table->schema_id).name;
    if (SchemaOfBuiltin(own, ExtensionOfTable(*table), schemas) == schema)
      found.insert(BuiltinTableObject(*table));
  }
  return {found.begin(), found.end()};
}

Task<SqlResult<BuiltinObjects>> FindBuiltinTable(ast::QualifiedName name, SchemaContext* context) {
  const VirtualTable* const in_catalog = FindVirtualTable(kPgCatalogId, name.name);
  if (in_catalog == nullptr && FindVirtualTable(kInformationSchemaId, name.name) == nullptr)
    co_return BuiltinObjects();
  TablePtr table;
  std::function<SqlStatus()> find = [&]() -> SqlStatus {
    ASSIGN_OR_RETURN(const Relation relation,
                     context->view->FindRelation(name.catalog, name.schema, name.name));
    table = AsTable(relation);
    return {};
  };
  const SqlStatus found = co_await BindNames(std::move(find), context);
  if (!found.has_value()) {
    if (found.error().sqlstate != sqlstate::kUndefinedTable || in_catalog == nullptr)
      co_return found.error();
    CO_ASSIGN_OR_RETURN(const ExtensionSchemas schemas, co_await ReadExtensionSchemas(context));
    table = DescriptorOf(*in_catalog);
    if (!NamesSchemaOf(name, "pg_catalog", ExtensionOfTable(*table), schemas))
      co_return found.error();
  }
  const bool is_builtin = table != nullptr && (table->schema_id == kPgCatalogId ||
                                               table->schema_id == kInformationSchemaId);
  co_return is_builtin ? BuiltinObjects(1, BuiltinTableObject(*table)) : BuiltinObjects();
}

Task<SqlResult<BuiltinObjects>> FindBuiltinType(ast::QualifiedName name, SchemaContext* context) {
  if (!TypeByName(name.name).has_value()) co_return BuiltinObjects();
  ast::TypeName written;
  if (!name.schema.empty()) written.names.push_back(name.schema);
  written.names.push_back(name.name);
  Type type;
  TypePtr domain;
  std::function<SqlStatus()> find = [&]() -> SqlStatus {
    ASSIGN_OR_RETURN(type, BindType(written, context->view, &domain));
    return {};
  };
  CO_RETURN_IF_ERROR(co_await BindNames(std::move(find), context));
  if (domain != nullptr || IsOwnType(type.id)) co_return BuiltinObjects();
  if (IsTrueArray(type.id)) {
    co_return errors::Make("0LP01", "cannot set privileges of array types")
        .WithHint("Set the privileges of the element type instead.");
  }
  co_return BuiltinObjects(1, BuiltinTypeObject(type.id));
}

// PostgreSQL declares a variadic parameter as an array.
bool HasBuiltinSignature(const BuiltinFunction& function, std::vector<TypeId> inputs) {
  if (function.params == inputs) return true;
  if (!function.variadic || inputs.empty()) return false;
  inputs.back() = ElementOf(inputs.back());
  return function.params == inputs;
}

Task<SqlResult<std::vector<TypeId>>> BindInputTypes(const ast::RoutineRef* ref,
                                                    SchemaContext* context) {
  std::vector<TypeId> inputs;
  std::function<SqlStatus()> bind = [&]() -> SqlStatus {
    inputs.clear();
    for (size_t i = 0; ref->arguments.has_value() && i < ref->arguments->size(); ++i) {
      if (ref->IsOut(i)) continue;
      TypePtr domain;
      ASSIGN_OR_RETURN(const Type type, BindType((*ref->arguments)[i], context->view, &domain));
      inputs.push_back(Uncollated(type.id));
    }
    return {};
  };
  CO_RETURN_IF_ERROR(co_await BindNames(std::move(bind), context));
  co_return inputs;
}

// Whether every role may do with each object just what it could at first.
bool ChangesNoAccess(const BuiltinAcls& acls) {
  return std::ranges::all_of(acls, [](const auto& entry) {
    const Acl& acl = entry.second;
    Privileges of_all = 0;
    const Acl initial = InitialAclOf(entry.first);
    for (const AclItem& item : initial) {
      if (item.grantee != kPublicRole) continue;
      if (std::ranges::count(acl, item) == 0 && entry.first.column.empty()) return false;
      of_all |= item.granted;
    }
    return std::ranges::all_of(acl, [of_all](const AclItem& item) {
      return item.grantee == kRootRoleId || ((item.granted & ~of_all) | item.grantable) == 0;
    });
  });
}

}  // namespace

Task<SqlResult<BuiltinObjects>> FindBuiltinTargets(const ast::GrantStatement* grant,
                                                   ObjectClass object, ast::QualifiedName name,
                                                   SchemaContext* context) {
  if (grant->all_in_schema) {
    if (object == ObjectClass::kSequence || grant->routines == "procedures")
      co_return BuiltinObjects();
    CO_ASSIGN_OR_RETURN(const ExtensionSchemas schemas, co_await ReadExtensionSchemas(context));
    co_return BuiltinsInSchema(object, name.name, schemas);
  }
  if (object == ObjectClass::kTable) co_return co_await FindBuiltinTable(std::move(name), context);
  if (grant->object == ast::ObjectType::kType)
    co_return co_await FindBuiltinType(std::move(name), context);
  if (object != ObjectClass::kSchema || !IsSystemSchema(name.name)) co_return BuiltinObjects();
  co_return BuiltinObjects(1, BuiltinObject{ObjectClass::kSchema, name.name});
}

Task<SqlResult<std::optional<BuiltinObjects>>> FindBuiltinOverload(const ast::RoutineRef* ref,
                                                                   SchemaContext* context) {
  ast::QualifiedName name = ref->name;
  // pg_proc, and so a dump, has steno.lock as pg_catalog."steno.lock".
  if (name.schema == "pg_catalog" && name.name.starts_with("steno.")) {
    name.schema = "steno";
    name.name.erase(0, name.schema.size() + 1);
  }
  CO_ASSIGN_OR_RETURN(const ExtensionSchemas schemas, co_await ReadExtensionSchemas(context));
  // pgcrypto's function only calls that of pg_catalog, whose privileges it does not share.
  if (name.name == "gen_random_uuid" && !name.schema.empty() && name.schema != "pg_catalog" &&
      NamesSchemaOf(name, "pg_catalog", "pgcrypto", schemas))
    co_return std::optional(BuiltinObjects());
  std::vector<const BuiltinFunction*> named;
  for (const BuiltinFunction& one : AllBuiltinFunctions()) {
    if (one.name == name.name && NamesSchemaOf(name, one.schema, one.extension, schemas))
      named.push_back(&one);
  }
  if (named.empty()) {
    if (FindFunctions(name.name).empty() || !NamesSchemaOf(name, "pg_catalog", "", schemas))
      co_return std::optional<BuiltinObjects>();
    co_return Unsupported("changing the privileges on the function of an operator");
  }
  CO_ASSIGN_OR_RETURN(const std::vector<TypeId> inputs, co_await BindInputTypes(ref, context));
  std::set<BuiltinObject> found;
  for (const BuiltinFunction* const one : named) {
    if (!ref->arguments.has_value() || HasBuiltinSignature(*one, inputs)) found.insert(one->object);
  }
  if (found.empty()) {
    // One overload can stand for several of PostgreSQL's, through defaults or wider types.
    const std::string prefix = name.schema == "steno" ? "steno." : "";
    const SqlResult<ResolvedCall> call = ResolveFunction(prefix + name.name, inputs);
    for (const BuiltinFunction* const one : named) {
      if (call.has_value() && one->oid == call->function->oid) found.insert(one->object);
    }
  }
  if (found.size() > 1 && !ref->arguments.has_value()) {
    co_return errors::Make(sqlstate::kAmbiguousFunction,
                           fmt::format("function name \"{}\" is not unique", Dotted(ref->name)))
        .WithHint("Specify the argument list to select the function unambiguously.");
  }
  if (found.empty()) co_return std::optional<BuiltinObjects>();
  co_return std::optional(BuiltinObjects(found.begin(), found.end()));
}

Task<SqlStatus> ChangeBuiltinAcls(std::function<SqlStatus(const Roles&, BuiltinAcls*)> change,
                                  SchemaContext* context) {
  const DescriptorId database = context->scope.database_id;
  // The commit validates this read, and not that of the roles.
  const auto read = co_await context->txn->Get(BuiltinAclsKey(database), kv::GetOptions());
  if (!read.has_value()) co_return FromKvError(read.error());
  context->roles = nullptr;
  CO_ASSIGN_OR_RETURN(const RolesPtr roles, co_await RolesOf(context));
  const BuiltinAcls& before = BuiltinAccessOf(*roles, database).acls();
  BuiltinAcls acls = before;
  CO_RETURN_IF_ERROR(change(*roles, &acls));
  if (acls == before) co_return SqlStatus();
  if (context->format < ClusterFormat::kNinth) {
    if (ChangesNoAccess(acls)) co_return SqlStatus();
    co_return NeedsFinalizing("changing the privileges on built-in objects");
  }
  PutBuiltinAcls(context->txn, database, acls);
  context->changes->changed_builtin_privileges = true;
  co_return co_await RestrictPlace(database, database, context);
}

Task<SqlStatus> ApplyDefaultsToExtension(std::string_view extension, SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const RolesPtr known, co_await RolesOf(context));
  if (known->stored().defaults.empty()) co_return SqlStatus();
  CO_ASSIGN_OR_RETURN(const ExtensionSchemas schemas, co_await ReadExtensionSchemas(context));
  const DescriptorId schema = schemas.at(extension).id;
  if (schema == kPgCatalogId) co_return SqlStatus();
  // In PostgreSQL, the bootstrap superuser creates the objects for other roles.
  const DescriptorId user = context->scope.user;
  const DescriptorId creator = known->IsSuperuser(user) ? user : kRootRoleId;
  std::function<SqlStatus(const Roles&, BuiltinAcls*)> apply = [&](const Roles& roles,
                                                                   BuiltinAcls* acls) {
    for (const BuiltinObject& object : MembersOfExtension(extension)) {
      const std::optional<Acl> acl = roles.AclOfNew(creator, schema, object.kind);
      // The scripts of extensions grant and revoke the others themselves.
      if (!acl.has_value() || InitialAclOf(object) != DefaultAcl(object.kind, kRootRoleId))
        continue;
      if (acls->contains(object)) continue;  // what was revoked stays so
      SetAccessOfBuiltin(object, {.acl = WithOwner(*acl, creator, kRootRoleId)}, acls);
    }
    return SqlStatus();
  };
  co_return co_await ChangeBuiltinAcls(std::move(apply), context);
}

Task<SqlStatus> ResetPrivilegesOfExtension(std::string_view extension, SchemaContext* context) {
  std::function<SqlStatus(const Roles&, BuiltinAcls*)> reset = [extension](const Roles&,
                                                                           BuiltinAcls* acls) {
    for (const BuiltinObject& object : MembersOfExtension(extension)) {
      Acl acl = AccessOfBuiltin(*acls, object).acl.value_or(Acl());
      std::erase_if(acl, [](const AclItem& item) {
        return item.grantor != kRootRoleId ||
               (item.grantee != kPublicRole && item.grantee != kRootRoleId);
      });
      SetAccessOfBuiltin(object, {.acl = std::move(acl)}, acls);
    }
    return SqlStatus();
  };
  return ChangeBuiltinAcls(std::move(reset), context);
}

}  // namespace steno::sql
