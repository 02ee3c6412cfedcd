// ALTER .. OWNER TO, and what is about all that roles own: REASSIGN OWNED and DROP OWNED.
#include <fmt/format.h>

#include <algorithm>

#include "sql/catalog/default_privileges.h"
#include "sql/catalog/dependencies.h"
#include "sql/schema/privileges.h"
#include "sql/schema/publications.h"
#include "sql/schema/routines.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

// Whom the user may give something to that is in `place`.
Task<SqlResult<DescriptorId>> NewOwner(std::string name, DescriptorId place,
                                       SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const RolesPtr roles, co_await RolesOf(context));
  CO_ASSIGN_OR_RETURN(const DescriptorId owner, FindRole(*roles, name, *context));
  const DescriptorId user = context->scope.user;
  if (roles->IsSuperuser(user)) co_return owner;
  if (!roles->IsMember(user, owner)) {
    co_return errors::InsufficientPrivilege(
        fmt::format("must be member of role \"{}\"", roles->NameOf(owner)));
  }
  if (roles->MayUse(owner, place, privilege::kCreate)) co_return owner;
  CO_ASSIGN_OR_RETURN(const auto descriptor,
                      co_await Catalog::ReadDescriptor(context->txn, place, /*lock=*/false));
  std::string what = "database " + context->scope.database;
  if (descriptor.has_value() && std::holds_alternative<SchemaDescriptor>(*descriptor)) {
    what = "schema " + std::get<SchemaDescriptor>(*descriptor).name;
  }
  co_return errors::InsufficientPrivilege("permission denied for " + what);
}

// What the old owner had goes to the new one.
Task<SqlStatus> MoveRights(DescriptorId relation, DescriptorId before, DescriptorId now,
                           SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(RelationAccess access, co_await ReadRelationAccess(context->txn, relation));
  const RelationAccess old = access;
  if (access.acl.has_value()) access.acl = WithOwner(*access.acl, before, now);
  for (auto& [column, acl] : access.columns) acl = WithOwner(acl, before, now);
  if (access != old) PutRelationAccess(context->txn, relation, access);
  co_return SqlStatus();
}

Task<SqlStatus> GiveTo(DescriptorId owner, Relation relation, SchemaContext* context);

// Sequences go with the table whose columns own them.
Task<SqlStatus> GiveSequences(DescriptorId owner, DescriptorId table, SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const auto entries, co_await DependentsOf(context->txn, table));
  for (const DependencyEntry& entry : entries) {
    const bool owned = entry.kind == DependencyKind::kOwnedSequence ||
                       entry.kind == DependencyKind::kIdentitySequence;
    if (!owned) continue;
    CO_ASSIGN_OR_RETURN(Relation sequence, co_await LockRelation(entry.dependent, context));
    SqlStatus given = co_await GiveTo(owner, std::move(sequence), context);
    CO_RETURN_IF_ERROR(given);
  }
  co_return SqlStatus();
}

Task<SqlStatus> GiveTo(DescriptorId owner, Relation relation, SchemaContext* context) {
  if (OwnerOf(relation) == owner) co_return SqlStatus();
  SqlStatus moved = co_await MoveRights(IdOf(relation), OwnerOf(relation), owner, context);
  CO_RETURN_IF_ERROR(moved);
  std::visit(
      [&](const auto& before) {
        auto changed = std::make_shared<std::remove_cvref_t<decltype(*before)>>(*before);
        changed->owner = owner;
        PutChanged(std::shared_ptr<const std::remove_cvref_t<decltype(*before)>>(changed), context);
      },
      relation);
  if (AsTable(relation) == nullptr) co_return SqlStatus();
  co_return co_await GiveSequences(owner, IdOf(relation), context);
}

Task<SqlStatus> GivePlace(DescriptorId owner, DescriptorId place, DescriptorId database,
                          SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const RolesPtr roles, co_await RolesOf(context));
  PlaceAccess access = roles->PlaceOf(place);
  if (access.owner == owner) co_return SqlStatus();
  if (access.acl.has_value()) access.acl = WithOwner(*access.acl, access.owner, owner);
  access.owner = owner;
  access.database = database;
  PutPlace(context->txn, place, access);
  co_return co_await ChangeRoles(RolesChange::kChanges, context);
}

}  // namespace

Task<SqlStatus> ChangeOwner(std::string to, TableDescriptor* table, SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const DescriptorId owner,
                      co_await NewOwner(std::move(to), table->schema_id, context));
  if (table->owner == owner) co_return SqlStatus();
  SqlStatus moved = co_await MoveRights(table->id, table->owner, owner, context);
  CO_RETURN_IF_ERROR(moved);
  table->owner = owner;
  co_return co_await GiveSequences(owner, table->id, context);
}

Task<SqlStatus> ChangeOwner(std::string to, Relation relation, SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const DescriptorId owner,
                      co_await NewOwner(std::move(to), SchemaOf(relation), context));
  const SequencePtr sequence = AsSequence(relation);
  if (sequence != nullptr && sequence->owner_table != 0 && sequence->owner != owner) {
    CO_ASSIGN_OR_RETURN(const TableDescriptor table,
                        co_await LockTable(sequence->owner_table, context));
    co_return errors::FeatureNotSupported(
        fmt::format("cannot change owner of sequence \"{}\"", sequence->name))
        .WithDetail(
            fmt::format("Sequence \"{}\" is linked to table \"{}\".", sequence->name, table.name));
  }
  co_return co_await GiveTo(owner, std::move(relation), context);
}

Task<SqlResult<std::string>> AlterOwner(const ast::AlterOwnerStatement* alter,
                                        SchemaContext* context) {
  const std::string tag = SchemaStatementTag(*alter);
  const std::string& name = alter->name.name;
  const DescriptorId here = context->scope.database_id;
  SqlStatus changed;
  switch (alter->object) {
    case ast::ObjectType::kSchema: {
      CO_ASSIGN_OR_RETURN(const auto schema,
                          co_await Catalog::FindSchema(context->txn, here, name));
      if (!schema.has_value()) co_return errors::UndefinedSchema(name);
      changed = co_await CheckPlace(schema->id, "schema " + name, 0, context);
      CO_RETURN_IF_ERROR(changed);
      CO_ASSIGN_OR_RETURN(const DescriptorId owner, co_await NewOwner(alter->owner, here, context));
      changed = co_await GivePlace(owner, schema->id, here, context);
      break;
    }
    case ast::ObjectType::kDatabase: {
      CO_ASSIGN_OR_RETURN(const auto database, co_await Catalog::FindDatabase(context->txn, name));
      if (!database.has_value()) co_return errors::UndefinedDatabase(name);
      changed = co_await CheckPlace(database->id, "database " + name, 0, context);
      CO_RETURN_IF_ERROR(changed);
      CO_ASSIGN_OR_RETURN(const DescriptorId owner,
                          co_await NewOwner(alter->owner, database->id, context));
      changed = co_await GivePlace(owner, database->id, 0, context);
      break;
    }
    case ast::ObjectType::kType:
    case ast::ObjectType::kDomain: {
      CO_ASSIGN_OR_RETURN(const auto type, co_await LockRelation(alter->name, context));
      if (!type.has_value() || AsType(*type) == nullptr) co_return errors::UndefinedType(name);
      changed = co_await ChangeOwner(alter->owner, *type, context);
      break;
    }
    default:
      co_return Unsupported(tag + " OWNER TO");
  }
  CO_RETURN_IF_ERROR(changed);
  co_return tag;
}

namespace {

template <typename T>
bool IsIn(const std::vector<T>& list, const T& one) {
  return std::ranges::find(list, one) != list.end();
}

std::vector<Relation> OwnedBy(const std::vector<DescriptorId>& roles,
                              const CatalogSnapshot& catalog, DescriptorId database) {
  std::vector<Relation> out;
  const auto add = [&](const auto& relations) {
    for (const auto& one : relations) {
      if (one->database_id == database && IsIn(roles, one->owner)) out.emplace_back(one);
    }
  };
  add(catalog.tables);
  add(catalog.views);
  add(catalog.sequences);
  add(catalog.types);
  return out;
}

// The list without what the roles were granted, and what rests on it.
SqlResult<Acl> Without(const std::vector<DescriptorId>& roles, DescriptorId owner, Acl acl,
                       const Roles& all) {
  const auto theirs = [&](const AclItem& item) { return IsIn(roles, item.grantee); };
  for (auto it = std::ranges::find_if(acl, theirs); it != acl.end();
       it = std::ranges::find_if(acl, theirs)) {
    const AclItem item = *it;
    RETURN_IF_ERROR(TakeFromAcl(item, owner, /*cascade=*/true, all, &acl));
  }
  return acl;
}

SqlStatus TakeFrom(const std::vector<DescriptorId>& roles, DescriptorId owner, const Roles& all,
                   RelationAccess* access) {
  if (access->acl.has_value()) {
    ASSIGN_OR_RETURN(access->acl, Without(roles, owner, *access->acl, all));
  }
  for (auto& [column, acl] : access->columns) {
    ASSIGN_OR_RETURN(acl, Without(roles, owner, acl, all));
  }
  std::erase_if(access->columns, [](const auto& column) { return column.second.empty(); });
  std::erase_if(access->policies, [&](Policy& policy) {
    const size_t theirs =
        std::erase_if(policy.roles, [&](DescriptorId role) { return IsIn(roles, role); });
    return theirs > 0 && policy.roles.empty();
  });
  return {};
}

DescriptorId DatabaseOf(const Relation& relation) {
  return std::visit([](const auto& one) { return one->database_id; }, relation);
}

// Takes away what the roles were granted in this database and on databases, and what they grant to
// come in this one.
Task<SqlStatus> TakeRights(const std::vector<DescriptorId>* roles, const CatalogSnapshot* catalog,
                           SchemaContext* context) {
  // As they are by now: of what was just dropped nothing is written again.
  CO_ASSIGN_OR_RETURN(const RolesPtr now, co_await RolesOf(context));
  const Roles& all = *now;
  const DescriptorId here = context->scope.database_id;
  for (const auto& [id, before] : catalog->access) {
    CO_ASSIGN_OR_RETURN(const auto found,
                        co_await Catalog::ReadDescriptor(context->txn, id, /*lock=*/false));
    if (!found.has_value()) continue;  // dropped just now
    const std::optional<Relation> relation = RelationOf(*found);
    if (!relation.has_value() || DatabaseOf(*relation) != here) continue;
    RelationAccess access = before;
    CO_RETURN_IF_ERROR(TakeFrom(*roles, OwnerOf(*relation), all, &access));
    if (access == before) continue;
    CO_ASSIGN_OR_RETURN(Relation locked, co_await LockRelation(id, context));
    PutRelationAccess(context->txn, id, access);
    PutChanged(std::move(locked), context);
  }
  for (const auto& [id, before] : all.stored().places) {
    PlaceAccess place = before;
    const bool elsewhere = place.database != 0 && place.database != here;
    if (elsewhere || !place.acl.has_value()) continue;
    CO_ASSIGN_OR_RETURN(place.acl, Without(*roles, place.owner, *place.acl, all));
    if (place != before) PutPlace(context->txn, id, place);
  }
  std::map<DescriptorId, std::vector<DefaultPrivileges>> defaults;
  for (DefaultPrivileges one : all.stored().defaults) {
    std::vector<DefaultPrivileges>& left = defaults[one.role];
    if (DatabaseOfDefaults(all, one.schema) != here) {
      left.push_back(std::move(one));
      continue;
    }
    if (IsIn(*roles, one.role)) continue;
    CO_ASSIGN_OR_RETURN(one.acl, Without(*roles, one.role, one.acl, all));
    const Acl usual = one.schema == AllSchemasOf(here) ? DefaultAcl(one.object, one.role) : Acl();
    if (!std::ranges::is_permutation(one.acl, usual)) left.push_back(std::move(one));
  }
  for (const auto& [role, left] : defaults) PutDefaultPrivileges(context->txn, role, left);
  co_return co_await ChangeRoles(RolesChange::kChanges, context);
}

Task<SqlStatus> DropAll(std::vector<Relation> relations, std::vector<SchemaDescriptor> schemas,
                        ast::DropBehavior behavior, SchemaContext* context) {
  for (Relation& relation : relations) {
    CO_ASSIGN_OR_RETURN(relation, co_await LockRelation(IdOf(relation), context));
  }
  SqlStatus dropped;
  if (!relations.empty()) {
    dropped = co_await DropWithDependents(std::move(relations), "", behavior, context);
    CO_RETURN_IF_ERROR(dropped);
  }
  for (const SchemaDescriptor& schema : schemas) {
    ast::DropStatement drop;
    drop.object = ast::ObjectType::kSchema;
    drop.behavior = behavior;
    drop.names.emplace_back().name = schema.name;
    auto gone = co_await DropSchemas(&drop, context);
    CO_RETURN_IF_ERROR(gone);
  }
  co_return SqlStatus();
}

}  // namespace

Task<SqlResult<std::string>> RunOwned(const ast::OwnedStatement* owned, SchemaContext* context) {
  const bool drops = owned->to.empty();
  CO_ASSIGN_OR_RETURN(const RolesPtr roles, co_await RolesOf(context));
  CO_ASSIGN_OR_RETURN(const std::vector<DescriptorId> from,
                      FindRoles(*roles, owned->roles, *context));
  DescriptorId to = 0;
  if (!drops) {
    CO_ASSIGN_OR_RETURN(to, FindRole(*roles, owned->to, *context));
  }
  const DescriptorId user = context->scope.user;
  const bool allowed =
      std::ranges::all_of(from, [&](DescriptorId role) { return roles->Inherits(user, role); });
  if (!allowed || (!drops && !roles->Inherits(user, to))) {
    co_return errors::InsufficientPrivilege(drops ? "permission denied to drop objects"
                                                  : "permission denied to reassign objects");
  }
  if (IsIn(from, kRootRoleId)) {
    co_return errors::Make(
        sqlstate::kDependentObjectsStillExist,
        fmt::format("cannot {} ownership of objects owned by role root because they are required "
                    "by the database system",
                    drops ? "drop" : "reassign"));
  }
  const DescriptorId here = context->scope.database_id;
  CO_ASSIGN_OR_RETURN(const auto catalog, co_await context->catalog->LoadSnapshot(context->txn));
  std::vector<SchemaDescriptor> schemas;
  for (const SchemaDescriptor& schema : catalog->schemas) {
    const bool theirs = IsIn(from, roles->PlaceOf(schema.id).owner);
    if (schema.database_id == here && theirs) schemas.push_back(schema);
  }
  std::vector<Relation> relations = OwnedBy(from, *catalog, here);
  SqlStatus done = co_await ReassignPublications(from, to, context);
  CO_RETURN_IF_ERROR(done);
  if (drops) {
    done = co_await DropAll(std::move(relations), std::move(schemas), owned->behavior, context);
    CO_RETURN_IF_ERROR(done);
    done = co_await DropRoutinesOf(&from, catalog.get(), owned->behavior, context);
    CO_RETURN_IF_ERROR(done);
    done = co_await TakeRights(&from, catalog.get(), context);
    CO_RETURN_IF_ERROR(done);
    co_return std::string("DROP OWNED");
  }
  for (const Relation& relation : relations) {
    CO_ASSIGN_OR_RETURN(Relation locked, co_await LockRelation(IdOf(relation), context));
    done = co_await GiveTo(to, std::move(locked), context);
    CO_RETURN_IF_ERROR(done);
  }
  done = co_await GiveRoutines(&from, to, catalog.get(), context);
  CO_RETURN_IF_ERROR(done);
  for (const SchemaDescriptor& schema : schemas) {
    done = co_await GivePlace(to, schema.id, here, context);
    CO_RETURN_IF_ERROR(done);
  }
  for (const DatabaseDescriptor& database : catalog->databases) {
    if (!IsIn(from, roles->PlaceOf(database.id).owner)) continue;
    done = co_await GivePlace(to, database.id, 0, context);
    CO_RETURN_IF_ERROR(done);
  }
  co_return std::string("REASSIGN OWNED");
}

}  // namespace steno::sql
