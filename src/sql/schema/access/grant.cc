// GRANT and REVOKE on objects, and ALTER DEFAULT PRIVILEGES.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "sql/catalog/access/database_owner.h"
#include "sql/catalog/access/default_privileges.h"
#include "sql/catalog/access/languages.h"
#include "sql/catalog/access/log_access.h"
#include "sql/schema/access/builtin_privileges.h"
#include "sql/schema/access/privileges.h"
#include "sql/schema/database/large_object_commands.h"
#include "sql/schema/routine/routines.h"
#include "sql/schema/tablespace/statements.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

constexpr char kInvalidGrant[] = "0LP01";

std::string_view NameOfClass(ObjectClass object) {
  constexpr std::string_view kNames[] = {"relation", "sequence",     "database",
                                         "schema",   "function",     "type",
                                         "column",   "large object", "tablespace"};
  return kNames[static_cast<int>(object)];
}

SqlResult<ObjectClass> ClassOf(ast::ObjectType object) {
  switch (object) {
    case ast::ObjectType::kTable:
      return ObjectClass::kTable;
    case ast::ObjectType::kSequence:
      return ObjectClass::kSequence;
    case ast::ObjectType::kDatabase:
      return ObjectClass::kDatabase;
    case ast::ObjectType::kSchema:
      return ObjectClass::kSchema;
    case ast::ObjectType::kFunction:
      return ObjectClass::kFunction;
    case ast::ObjectType::kLargeObject:
      return ObjectClass::kLargeObject;
    case ast::ObjectType::kTablespace:
      return ObjectClass::kTablespace;
    case ast::ObjectType::kType:
    case ast::ObjectType::kDomain:
    case ast::ObjectType::kLanguage:  // which have the rights of types
      return ObjectClass::kType;
    default:
      return Unsupported("GRANT on this kind of object");
  }
}

// What a statement grants or revokes, and to whom.
struct Change {
  const ast::GrantStatement* statement = nullptr;
  std::vector<DescriptorId> grantees;
  bool all = false;      // ALL: who may grant some of them is not told of the others
  Privileges whole = 0;  // on the objects themselves
  std::vector<std::pair<Privileges, ast::Names>> columns;
};

SqlResult<Privileges> PrivilegeOf(const std::string& name, ObjectClass object,
                                  std::string_view kind) {
  if (name == "all") return AllPrivileges(object);
  const std::optional<Privileges> found = PrivilegeByName(name);
  if (!found.has_value()) {
    return errors::Make(sqlstate::kSyntaxError,
                        fmt::format("unrecognized privilege type \"{}\"", name));
  }
  if ((*found & AllPrivileges(object)) != 0) return *found;
  return errors::Make(kInvalidGrant, fmt::format("invalid privilege type {} for {}",
                                                 NameOfPrivilege(*found), kind));
}

SqlResult<Change> ChangeOf(const ast::GrantStatement& statement, ObjectClass object,
                           const Roles& roles, const SchemaContext& context) {
  Change change;
  change.statement = &statement;
  for (const std::string& name : statement.roles) {
    DescriptorId grantee = kPublicRole;
    if (name != "public") {
      ASSIGN_OR_RETURN(grantee, FindRole(roles, name, context));
    }
    if (grantee == kPublicRole && statement.with_option) {
      return errors::Make(kInvalidGrant, "grant options can only be granted to roles");
    }
    change.grantees.push_back(grantee);
  }
  const std::string_view kind =
      statement.object == ast::ObjectType::kLanguage ? "language" : NameOfClass(object);
  for (const ast::GrantStatement::Privilege& privilege : statement.privileges) {
    // Dumps of PostgreSQL 17 and later list it with the others. Nobody has it, so REVOKE is done.
    if (privilege.name == "maintain" && object == ObjectClass::kTable) {
      if (statement.revoke) continue;
      if (statement.privileges.size() == 1) return Unsupported("the privilege MAINTAIN");
      context.notice(
          "WARNING",
          errors::Make("01007", "MAINTAIN was not granted: only its owner can maintain a table"));
      continue;
    }
    if (privilege.columns.empty()) {
      // GRANT .. ON TABLE takes sequences, too; RelationChange checks each relation.
      const bool of_sequence = object == ObjectClass::kTable && privilege.name == "usage" &&
                               !statement.all_in_schema && !statement.names.empty();
      ASSIGN_OR_RETURN(
          const Privileges one,
          PrivilegeOf(privilege.name, of_sequence ? ObjectClass::kSequence : object, kind));
      change.whole |= one;
      change.all = change.all || privilege.name == "all";
      continue;
    }
    if (object != ObjectClass::kTable) {
      return errors::Make(kInvalidGrant, "column privileges are only valid for relations");
    }
    ASSIGN_OR_RETURN(const Privileges one,
                     PrivilegeOf(privilege.name, ObjectClass::kColumn, "column"));
    change.columns.emplace_back(one, privilege.columns);
  }
  return change;
}

SqlStatus Apply(const Change& change, Privileges what, DescriptorId grantor, DescriptorId owner,
                const Roles& roles, Acl* acl) {
  const ast::GrantStatement& statement = *change.statement;
  const bool cascade = statement.behavior == ast::DropBehavior::kCascade;
  for (const DescriptorId grantee : change.grantees) {
    AclItem item{grantee, grantor, what, what};
    if (statement.revoke) {
      if (statement.option_only) item.granted = 0;
      RETURN_IF_ERROR(TakeFromAcl(item, owner, cascade, roles, acl));
    } else {
      if (!statement.with_option) item.grantable = 0;
      RETURN_IF_ERROR(AddToAcl(item, owner, roles, acl));
    }
  }
  return {};
}

// Tells of privileges that the user may not grant. 42501 where he has none at all.
SqlStatus TellOfOthers(const Change& change, Privileges wanted, Privileges may, Privileges held,
                       const std::string& kind, const std::string& name, SchemaContext* context) {
  if (may == wanted || (may != 0 && change.all)) return {};
  if (may == 0 && held == 0) {
    return errors::InsufficientPrivilege(fmt::format("permission denied for {} {}", kind, name));
  }
  const bool revokes = change.statement->revoke;
  context->notice(
      "WARNING",
      errors::Make(revokes ? "01006" : "01007",
                   fmt::format("{} privileges {} \"{}\"", may == 0 ? "no" : "not all",
                               revokes ? "could be revoked for" : "were granted for", name)));
  return {};
}

// One relation's rights, as a statement changes them.
class RelationChange {
 public:
  RelationChange(const Change& change, const Roles& roles, Relation relation, RelationAccess access,
                 SchemaContext* context)
      : access(std::move(access)),
        change_(change),
        roles_(roles),
        relation_(std::move(relation)),
        owner_(OwnerOf(relation_)),
        context_(*context) {}

  SqlStatus Run() {
    if (sql::ClassOf(relation_) == ObjectClass::kTable &&
        (change_.whole & privilege::kUsage) != 0) {
      return errors::Make(kInvalidGrant, "invalid privilege type USAGE for table");
    }
    // ALL includes USAGE of a sequence, also if the statement calls it a table.
    const Privileges possible = AllPrivileges(sql::ClassOf(relation_));
    const Privileges wanted =
        change_.all && change_.whole != 0 ? possible : change_.whole & possible;
    if (!change_.all && wanted != change_.whole) {
      context_.notice(
          "WARNING",
          errors::Make(
              kInvalidGrant,
              fmt::format("sequence \"{}\" only supports USAGE, SELECT, and UPDATE privileges",
                          NameOf(relation_))));
    }
    if (wanted != 0) RETURN_IF_ERROR(ChangeWhole(wanted));
    for (const auto& [privileges, columns] : change_.columns) {
      for (const std::string& name : columns) RETURN_IF_ERROR(ChangeColumn(privileges, name));
    }
    std::erase_if(access.columns, [](const auto& column) { return column.second.empty(); });
    return {};
  }

  RelationAccess access;

 private:
  SqlStatus ChangeWhole(Privileges wanted) {
    Acl acl = AclOf(relation_, access);
    const Acl before = acl;
    const DescriptorId user = context_.scope.user;
    const auto [grantor, may] =
        BestGrantorInDatabase(roles_, context_.scope.database_id, user, owner_, acl, wanted);
    const Privileges held = HeldOnRelation(roles_, user, relation_, access).granted;
    RETURN_IF_ERROR(TellOfOthers(change_, wanted, may, held, std::string(KindOf(relation_)),
                                 NameOf(relation_), &context_));
    if (may == 0) return {};
    RETURN_IF_ERROR(Apply(change_, may, grantor, owner_, roles_, &acl));
    if (acl != before) access.acl = std::move(acl);
    if (!change_.statement->revoke) return {};
    // What is revoked for the whole is revoked for its parts.
    const Privileges of_columns = may & AllPrivileges(ObjectClass::kColumn);
    for (auto& [column, list] : access.columns) {
      RETURN_IF_ERROR(Apply(change_, of_columns, grantor, owner_, roles_, &list));
    }
    return {};
  }

  SqlStatus ChangeColumn(Privileges wanted, const std::string& name) {
    const uint32_t id = ColumnNumberOf(relation_, name);
    if (id == 0) return errors::UndefinedColumnOfRelation(name, NameOf(relation_));
    const auto own = access.columns.find(id);
    Acl acl = own == access.columns.end() ? Acl() : own->second;
    // The right to grant on the whole is one for each column.
    Acl both = AclOf(relation_, access);
    both.insert(both.end(), acl.begin(), acl.end());
    const DescriptorId user = context_.scope.user;
    const auto [grantor, may] =
        BestGrantorInDatabase(roles_, context_.scope.database_id, user, owner_, both, wanted);
    const Privileges held = HeldOnColumn(roles_, user, relation_, access, id).granted;
    RETURN_IF_ERROR(TellOfOthers(change_, wanted, may, held, std::string(KindOf(relation_)),
                                 NameOf(relation_), &context_));
    if (may == 0) return {};
    RETURN_IF_ERROR(Apply(change_, may, grantor, owner_, roles_, &acl));
    access.columns[id] = std::move(acl);
    return {};
  }

  const Change& change_;
  const Roles& roles_;
  const Relation relation_;
  const DescriptorId owner_;
  SchemaContext& context_;
};

Task<SqlStatus> GrantOnRelation(const Change* change, Relation relation, SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const RolesPtr roles, co_await RolesOf(context));
  const DescriptorId id = IdOf(relation);
  CO_ASSIGN_OR_RETURN(const RelationAccess before, co_await ReadRelationAccess(context->txn, id));
  RelationChange one(*change, *roles, relation, before, context);
  CO_RETURN_IF_ERROR(one.Run());
  // A script that grants all of them once more disturbs nobody.
  if (one.access == before) co_return SqlStatus();
  PutRelationAccess(context->txn, id, one.access);
  PutChanged(std::move(relation), context);
  co_return SqlStatus();
}

// Changes a list that has no parts. `kind`: "schema".
SqlStatus ChangeList(const Change& change, const Roles& roles, DescriptorId owner,
                     const std::string& kind, const std::string& name, Acl* acl,
                     SchemaContext* context) {
  const DescriptorId user = context->scope.user;
  const DescriptorId database = context->scope.database_id;
  const auto [grantor, may] =
      BestGrantorInDatabase(roles, database, user, owner, *acl, change.whole);
  const Privileges held = HeldInDatabase(roles, database, user, owner, *acl).granted;
  RETURN_IF_ERROR(TellOfOthers(change, change.whole, may, held, kind, name, context));
  return may == 0 ? SqlStatus() : Apply(change, may, grantor, owner, roles, acl);
}

Task<SqlStatus> GrantOnBuiltins(const Change* change, BuiltinObjects objects,
                                SchemaContext* context) {
  if (objects.empty()) co_return SqlStatus();
  std::function<SqlStatus(const Roles&, BuiltinAcls*)> apply = [&](const Roles& roles,
                                                                   BuiltinAcls* acls) -> SqlStatus {
    for (const BuiltinObject& object : objects) {
      RelationAccess access = AccessOfBuiltin(*acls, object);
      if (const TablePtr table = TableOfBuiltin(object)) {
        RelationChange one(*change, roles, table, std::move(access), context);
        RETURN_IF_ERROR(one.Run());
        SetAccessOfBuiltin(object, one.access, acls);
        continue;
      }
      Acl acl = access.acl.value_or(Acl());
      RETURN_IF_ERROR(ChangeList(*change, roles, kRootRoleId, KindOfBuiltin(object),
                                 ShortNameOfBuiltin(object), &acl, context));
      SetAccessOfBuiltin(object, {.acl = std::move(acl)}, acls);
    }
    return {};
  };
  co_return co_await ChangeBuiltinAcls(std::move(apply), context);
}

// A grant on a name that nobody has used yet makes the log the user's.
Task<SqlStatus> GrantOnLog(const Change* change, std::string log, SchemaContext* context) {
  if (context->format < ClusterFormat::kNinth) co_return NeedsFinalizing("a privilege on a log");
  if (!change->columns.empty() || (!change->all && (change->whole & ~kLogPrivileges) != 0))
    co_return errors::Make(kInvalidGrant, "a log has only the privileges SELECT and INSERT");
  CO_ASSIGN_OR_RETURN(const RolesPtr roles, co_await RolesOf(context));
  CO_ASSIGN_OR_RETURN(const auto found, co_await ReadLogAccess(context->txn, log));
  const DescriptorId user = context->scope.user;
  if (!found.has_value() &&
      (change->statement->revoke || !roles->Inherits(user, kCoordinationRole)))
    co_return errors::UndefinedObject("log", log);
  LogAccess access = found.value_or(NewLogAccess(user));
  Change of_log = *change;
  of_log.whole &= kLogPrivileges;
  CO_RETURN_IF_ERROR(ChangeList(of_log, *roles, access.owner, "log", log, &access.acl, context));
  if (access != found) PutLogAccess(context->txn, log, access);
  co_return SqlStatus();
}

// Handles the logs and built-in objects among the statement's names. Returns the names that remain.
Task<SqlResult<std::vector<ast::QualifiedName>>> GrantOnFixedNames(const Change* change,
                                                                   ObjectClass object,
                                                                   SchemaContext* context) {
  const ast::GrantStatement* const grant = change->statement;
  std::vector<ast::QualifiedName> others;
  for (const ast::QualifiedName& name : grant->names) {
    if (object == ObjectClass::kTable && name.schema == kLogSchema) {
      CO_RETURN_IF_ERROR(co_await GrantOnLog(change, name.name, context));
      continue;
    }
    CO_ASSIGN_OR_RETURN(BuiltinObjects builtins,
                        co_await FindBuiltinTargets(grant, object, name, context));
    if (grant->all_in_schema ? !IsSystemSchema(name.name) : builtins.empty())
      others.push_back(name);
    CO_RETURN_IF_ERROR(co_await GrantOnBuiltins(change, std::move(builtins), context));
  }
  co_return others;
}

// `kind`: "schema".
Task<SqlStatus> GrantOnPlace(const Change* change, DescriptorId id, DescriptorId database,
                             std::string kind, std::string name, SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const RolesPtr roles, co_await RolesToChangePlace(id, context));
  const DescriptorId user = context->scope.user;
  PlaceAccess place = roles->PlaceOf(id);
  Acl acl = roles->AclOfPlace(id);
  const Acl before = acl;
  Roles::Grantor grantor{place.owner, change->whole};
  if (!roles->OwnsPlace(user, id)) {
    grantor = BestGrantorInDatabase(*roles, database, user, place.owner, acl, change->whole);
  }
  const Privileges held = HeldInDatabase(*roles, database, user, place.owner, acl).granted;
  CO_RETURN_IF_ERROR(TellOfOthers(*change, change->whole, grantor.may, held, kind, name, context));
  if (grantor.may == 0) co_return SqlStatus();
  CO_RETURN_IF_ERROR(Apply(*change, grantor.may, grantor.role, place.owner, *roles, &acl));
  if (acl == before) co_return SqlStatus();
  place.acl = std::move(acl);
  place.database = database;
  PutPlace(context->txn, id, place);
  if (change->statement->revoke) co_return co_await RestrictPlace(id, database, context);
  co_return co_await ChangeRoles(RolesChange::kAddsToPlace, context);
}

Task<SqlStatus> GrantOnLanguages(const Change* change, const ast::GrantStatement* grant,
                                 SchemaContext* context) {
  for (const ast::QualifiedName& name : grant->names) {
    const Language* const language = FindLanguage(name.name);
    if (language == nullptr) {
      co_return errors::Make(sqlstate::kUndefinedObject,
                             fmt::format("language \"{}\" does not exist", name.name));
    }
    if (!language->trusted) {
      co_return errors::Make(sqlstate::kWrongObjectType,
                             fmt::format("language \"{}\" is not trusted", name.name))
          .WithDetail(
              "GRANT and REVOKE are not allowed on untrusted languages, because only superusers "
              "can use untrusted languages.");
    }
    const DescriptorId database = context->scope.database_id;
    SqlStatus done = co_await GrantOnPlace(change, LanguagePlace(language->oid, database), database,
                                           "language", name.name, context);
    CO_RETURN_IF_ERROR(done);
  }
  co_return SqlStatus();
}

Task<SqlStatus> GrantOnLargeObjects(const Change* change, const Roles* roles,
                                    SchemaContext* context) {
  for (const ast::QualifiedName& name : change->statement->names) {
    CO_ASSIGN_OR_RETURN(LargeObject object, co_await LockLargeObject(name.name, context));
    Acl acl = object.privileges();
    CO_RETURN_IF_ERROR(
        ChangeList(*change, *roles, object.owner, "large object", name.name, &acl, context));
    if (acl == object.privileges()) continue;
    object.acl = std::move(acl);
    LargeObjectsOf(*context).Put(object);
  }
  co_return SqlStatus();
}

Task<SqlStatus> GrantOnTablespaces(const Change* change, const Roles* roles,
                                   SchemaContext* context) {
  const DescriptorId user = context->scope.user;
  for (const ast::QualifiedName& name : change->statement->names) {
    CO_ASSIGN_OR_RETURN(Tablespace tablespace, co_await LockTablespace(Dotted(name), context));
    Acl acl = tablespace.privileges();
    const Roles::Grantor grantor = roles->BestGrantor(user, tablespace.owner, acl, change->whole);
    const Privileges held = roles->HeldBy(user, tablespace.owner, acl).granted;
    CO_RETURN_IF_ERROR(
        TellOfOthers(*change, change->whole, grantor.may, held, "tablespace", name.name, context));
    if (grantor.may == 0) continue;
    CO_RETURN_IF_ERROR(Apply(*change, grantor.may, grantor.role, tablespace.owner, *roles, &acl));
    if (acl == tablespace.privileges()) continue;
    tablespace.acl = std::move(acl);
    PutTablespace(context->txn, tablespace);
  }
  co_return SqlStatus();
}

Task<SqlResult<DescriptorId>> FindSchemaOf(std::string name, SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const auto schema,
                      co_await Catalog::FindSchema(context->txn, context->scope.database_id, name));
  if (!schema.has_value()) co_return errors::UndefinedSchema(name);
  co_return schema->id;
}

// The relations that the statement names.
Task<SqlResult<std::vector<Relation>>> TargetsOf(const ast::GrantStatement* grant,
                                                 std::vector<ast::QualifiedName> names,
                                                 ObjectClass object, SchemaContext* context) {
  std::vector<Relation> targets;
  for (const ast::QualifiedName& name : names) {
    if (grant->all_in_schema) {
      CO_ASSIGN_OR_RETURN(const DescriptorId schema, co_await FindSchemaOf(name.name, context));
      CO_RETURN_IF_ERROR(
          co_await CheckPlace(schema, "schema " + name.name, privilege::kUsage, context));
      CO_ASSIGN_OR_RETURN(const auto entries, co_await Catalog::ReadEntries(context->txn, schema));
      for (const NamespaceEntry& entry : entries) {
        if (entry.kind == NamespaceEntry::Kind::kIndex) continue;
        CO_ASSIGN_OR_RETURN(Relation relation, co_await LockRelation(entry.id, context));
        if (ClassOf(relation) == object) targets.push_back(std::move(relation));
      }
      continue;
    }
    const NameKind kind = object == ObjectClass::kType ? NameKind::kType : NameKind::kRelation;
    CO_ASSIGN_OR_RETURN(const auto found, co_await FindStored(kind, name, context));
    if (!found.has_value() && object == ObjectClass::kType)
      co_return errors::UndefinedType(name.name);
    if (!found.has_value()) co_return errors::UndefinedTable(Dotted(name));
    if (found->entry.kind == NamespaceEntry::Kind::kIndex) {
      co_return errors::Make(sqlstate::kWrongObjectType,
                             fmt::format("\"{}\" is an index", name.name));
    }
    CO_ASSIGN_OR_RETURN(Relation relation, co_await LockRelation(found->entry.id, context));
    // GRANT .. ON TABLE takes sequences, too.
    const ObjectClass actual = ClassOf(relation);
    const bool fits =
        actual == object || (object == ObjectClass::kTable && actual == ObjectClass::kSequence);
    if (!fits) {
      co_return errors::WrongObjectType(name.name, fmt::format("a {}", NameOfClass(object)));
    }
    const TypePtr type = AsType(relation);
    if (grant->object == ast::ObjectType::kDomain && !type->is_domain()) {
      co_return errors::WrongObjectType(name.name, "a domain");
    }
    targets.push_back(std::move(relation));
  }
  co_return targets;
}

}  // namespace

Task<SqlResult<std::string>> Grant(const ast::GrantStatement* grant, SchemaContext* context) {
  const std::string tag = SchemaStatementTag(*grant);
  CO_ASSIGN_OR_RETURN(const ObjectClass object, ClassOf(*grant->object));
  CO_ASSIGN_OR_RETURN(const RolesPtr roles, co_await RolesOf(context));
  CO_ASSIGN_OR_RETURN(const Change change, ChangeOf(*grant, object, *roles, *context));
  SqlStatus done;
  if (object == ObjectClass::kLargeObject) {
    CO_RETURN_IF_ERROR(co_await GrantOnLargeObjects(&change, roles.get(), context));
    co_return tag;
  }
  if (object == ObjectClass::kTablespace) {
    CO_RETURN_IF_ERROR(co_await GrantOnTablespaces(&change, roles.get(), context));
    co_return tag;
  }
  if (grant->object == ast::ObjectType::kLanguage) {
    done = co_await GrantOnLanguages(&change, grant, context);
    CO_RETURN_IF_ERROR(done);
    co_return tag;
  }
  CO_ASSIGN_OR_RETURN(std::vector<ast::QualifiedName> names,
                      co_await GrantOnFixedNames(&change, object, context));
  if (object == ObjectClass::kSchema || object == ObjectClass::kDatabase) {
    for (const ast::QualifiedName& name : names) {
      DescriptorId id = 0;
      if (object == ObjectClass::kSchema) {
        CO_ASSIGN_OR_RETURN(id, co_await FindSchemaOf(name.name, context));
      } else {
        CO_ASSIGN_OR_RETURN(const auto found,
                            co_await Catalog::FindDatabase(context->txn, name.name));
        if (!found.has_value()) co_return errors::UndefinedDatabase(name.name);
        id = found->id;
      }
      const bool schema = object == ObjectClass::kSchema;
      done = co_await GrantOnPlace(&change, id, schema ? context->scope.database_id : 0,
                                   schema ? "schema" : "database", name.name, context);
      CO_RETURN_IF_ERROR(done);
    }
    co_return tag;
  }
  CO_ASSIGN_OR_RETURN(const std::vector<Relation> targets,
                      co_await TargetsOf(grant, std::move(names), object, context));
  for (const Relation& target : targets) {
    if (const RoutinePtr routines = AsRoutine(target)) {
      done = co_await GrantOnRoutines(grant, routines, context);
    } else {
      done = co_await GrantOnRelation(&change, target, context);
    }
    CO_RETURN_IF_ERROR(done);
  }
  co_return tag;
}

Task<SqlStatus> GrantOnBuiltinFunctions(const ast::RoutineStatement* statement,
                                        BuiltinObjects functions, SchemaContext* context) {
  ast::GrantStatement grant;
  grant.revoke = statement->op == ast::RoutineStatement::Op::kRevoke;
  (grant.revoke ? grant.option_only : grant.with_option) = statement->with_option;
  grant.privileges.push_back({"execute", {}});
  grant.roles = statement->roles;
  grant.behavior = statement->behavior;
  CO_ASSIGN_OR_RETURN(const RolesPtr roles, co_await RolesOf(context));
  CO_ASSIGN_OR_RETURN(const Change change,
                      ChangeOf(grant, ObjectClass::kFunction, *roles, *context));
  co_return co_await GrantOnBuiltins(&change, std::move(functions), context);
}

namespace {

// Changes one of the lists, or makes it. `usual`: what it is without a change.
SqlStatus ChangeOne(const Change& change, const DefaultPrivileges& usual, const Roles& roles,
                    std::vector<DefaultPrivileges>* defaults) {
  const auto same = std::ranges::find_if(*defaults, [&](const DefaultPrivileges& one) {
    return one.schema == usual.schema && one.object == usual.object;
  });
  DefaultPrivileges now = usual;
  if (same != defaults->end()) {
    now = *same;
    defaults->erase(same);
  }
  RETURN_IF_ERROR(Apply(change, change.whole, usual.role, usual.role, roles, &now.acl));
  // What was revoked and granted again stands at another place.
  if (!std::ranges::is_permutation(now.acl, usual.acl)) defaults->push_back(std::move(now));
  return {};
}

// Returns the role's default privileges, on which the transaction then depends.
Task<SqlResult<std::vector<DefaultPrivileges>>> DefaultsToChange(DescriptorId role,
                                                                 SchemaContext* context) {
  CO_RETURN_IF_ERROR(co_await DependOnDefaults(context->txn, role));
  context->roles = nullptr;
  CO_ASSIGN_OR_RETURN(const RolesPtr roles, co_await RolesOf(context));
  std::vector<DefaultPrivileges> defaults = roles->stored().defaults;
  std::erase_if(defaults, [role](const DefaultPrivileges& one) { return one.role != role; });
  co_return defaults;
}

// Rewrites the schema's privileges, so that a concurrent DROP SCHEMA cannot miss new defaults.
Task<SqlStatus> TouchSchema(DescriptorId schema, SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const RolesPtr roles, co_await RolesToChangePlace(schema, context));
  PlaceAccess place = roles->PlaceOf(schema);
  place.database = context->scope.database_id;
  PutPlace(context->txn, schema, place);
  co_return SqlStatus();
}

}  // namespace

Task<SqlResult<std::string>> ChangeDefaults(const ast::DefaultPrivilegesStatement* statement,
                                            SchemaContext* context) {
  const auto* grant = &ast::As<ast::GrantStatement>(*statement->grant);
  for (const ast::GrantStatement::Privilege& privilege : grant->privileges) {
    if (!privilege.columns.empty())
      co_return errors::Make(kInvalidGrant, "default privileges cannot be set for columns");
  }
  CO_ASSIGN_OR_RETURN(const ObjectClass object, ClassOf(*grant->object));
  CO_ASSIGN_OR_RETURN(const RolesPtr roles, co_await RolesOf(context));
  CO_ASSIGN_OR_RETURN(const Change change, ChangeOf(*grant, object, *roles, *context));
  if (object == ObjectClass::kSchema && !statement->schemas.empty()) {
    co_return errors::Make(kInvalidGrant,
                           "cannot use IN SCHEMA clause when using GRANT/REVOKE ON SCHEMAS");
  }
  CO_ASSIGN_OR_RETURN(std::vector<DescriptorId> owners,
                      FindRoles(*roles, statement->roles, *context));
  if (owners.empty()) owners.push_back(context->scope.user);
  std::vector<DescriptorId> schemas;
  for (const std::string& name : statement->schemas) {
    CO_ASSIGN_OR_RETURN(const DescriptorId schema, co_await FindSchemaOf(name, context));
    CO_RETURN_IF_ERROR(co_await TouchSchema(schema, context));
    schemas.push_back(schema);
  }
  const DescriptorId all = AllSchemasOf(context->scope.database_id);
  if (schemas.empty()) schemas.push_back(all);
  for (const DescriptorId owner : owners) {
    if (!InheritsInDatabase(*roles, context->scope.database_id, context->scope.user, owner)) {
      CO_RETURN_IF_ERROR(CheckIsMember(*roles, context->scope, owner));
    }
    CO_ASSIGN_OR_RETURN(auto defaults, co_await DefaultsToChange(owner, context));
    for (const DescriptorId schema : schemas) {
      // For all schemas the list is what holds; for one it is what comes on top.
      const Acl acl = schema == all ? DefaultAcl(object, owner) : Acl();
      CO_RETURN_IF_ERROR(ChangeOne(change, {owner, schema, object, acl}, *roles, &defaults));
    }
    PutDefaultPrivileges(context->txn, owner, defaults);
  }
  SqlStatus done = co_await ChangeRoles(RolesChange::kAddsToPlace, context);
  CO_RETURN_IF_ERROR(done);
  co_return std::string("ALTER DEFAULT PRIVILEGES");
}

Task<SqlStatus> DropDefaultsOf(DescriptorId place, SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const RolesPtr roles, co_await RolesToChangePlace(place, context));
  const auto is_of_place = [place](const DefaultPrivileges& one) { return one.schema == place; };
  std::set<DescriptorId> changed;
  for (const DefaultPrivileges& one : roles->stored().defaults) {
    if (is_of_place(one)) changed.insert(one.role);
  }
  if (changed.empty()) co_return SqlStatus();
  for (const DescriptorId role : changed) {
    CO_ASSIGN_OR_RETURN(auto defaults, co_await DefaultsToChange(role, context));
    std::erase_if(defaults, is_of_place);
    PutDefaultPrivileges(context->txn, role, defaults);
  }
  co_return co_await ChangeRoles(RolesChange::kAddsToPlace, context);
}

}  // namespace steno::sql
