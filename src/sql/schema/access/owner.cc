// ALTER .. OWNER TO, and what is about all that roles own: REASSIGN OWNED and DROP OWNED.
#include <fmt/format.h>

#include <algorithm>

#include "sql/catalog/access/default_privileges.h"
#include "sql/catalog/access/log_access.h"
#include "sql/catalog/dependencies.h"
#include "sql/catalog/objects/tablespaces.h"
#include "sql/schema/access/builtin_privileges.h"
#include "sql/schema/access/memberships.h"
#include "sql/schema/access/privileges.h"
#include "sql/schema/database/large_object_commands.h"
#include "sql/schema/event/ddl_effects.h"
#include "sql/schema/object_address.h"
#include "sql/types/errors.h"
#include "sql/types/range/own_ranges.h"

namespace steno::sql {
namespace {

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

}  // namespace

Task<SqlResult<DescriptorId>> FindNewOwner(CatalogObject object, std::string name,
                                           SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const RolesPtr roles, co_await RolesOf(context));
  CO_ASSIGN_OR_RETURN(const DescriptorId owner, FindRole(*roles, name, *context));
  if (owner == object.owner || roles->IsSuperuser(context->scope.user)) co_return owner;
  CO_RETURN_IF_ERROR(CheckIsMember(*roles, context->scope, owner));
  if (object.address.kind == ObjectKind::kLargeObject ||
      object.address.kind == ObjectKind::kTablespace)
    co_return owner;
  // For a database or a schema the user must be able to create one; for all else, the new owner.
  if (object.address.kind == ObjectKind::kDatabase) {
    CO_RETURN_IF_ERROR(co_await CheckAttribute(&RoleDescriptor::creates_databases,
                                               "change owner of database", context));
    co_return owner;
  }
  if (object.address.kind == ObjectKind::kSchema) {
    CO_RETURN_IF_ERROR(co_await CheckMayCreateInDatabase(context));
    co_return owner;
  }
  const DescriptorId container = object.schema != 0 ? object.schema : context->scope.database_id;
  CO_RETURN_IF_ERROR(co_await CheckMayCreateIn(container, owner, context));
  co_return owner;
}

Task<SqlStatus> SetRelationOwner(CatalogObject object, DescriptorId owner, SchemaContext* context) {
  if (IsOwnRangeId(object.address.id)) {
    CO_ASSIGN_OR_RETURN(Relation partner,
                        co_await LockRelation(RangePartnerOf(object.address.id), context));
    CO_RETURN_IF_ERROR(co_await GiveTo(owner, std::move(partner), context));
  }
  CO_ASSIGN_OR_RETURN(Relation relation, co_await LockRelation(object.address.id, context));
  co_return co_await GiveTo(owner, std::move(relation), context);
}

Task<SqlStatus> SetContainerOwner(CatalogObject object, DescriptorId owner,
                                  SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const RolesPtr roles,
                      co_await RolesToChangePlace(object.address.id, context));
  PlaceAccess access = roles->PlaceOf(object.address.id);
  if (access.owner == owner) co_return SqlStatus();
  if (access.acl.has_value()) access.acl = WithOwner(*access.acl, access.owner, owner);
  access.owner = owner;
  access.database = object.address.kind == ObjectKind::kSchema ? context->scope.database_id : 0;
  PutPlace(context->txn, object.address.id, access);
  co_return co_await RestrictPlace(object.address.id, access.database, context);
}

Task<SqlStatus> ChangeOwner(std::string to, TableDescriptor* table, SchemaContext* context) {
  CatalogObject object = ObjectOf(std::make_shared<const TableDescriptor>(*table));
  CO_ASSIGN_OR_RETURN(const DescriptorId owner,
                      co_await FindNewOwner(std::move(object), std::move(to), context));
  if (table->owner == owner) co_return SqlStatus();
  SqlStatus moved = co_await MoveRights(table->id, table->owner, owner, context);
  CO_RETURN_IF_ERROR(moved);
  table->owner = owner;
  co_return co_await GiveSequences(owner, table->id, context);
}

Task<SqlStatus> ChangeOwner(std::string to, Relation relation, SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const DescriptorId owner,
                      co_await FindNewOwner(ObjectOf(relation), std::move(to), context));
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

namespace {

template <typename T>
bool IsIn(const std::vector<T>& list, const T& one) {
  return std::ranges::find(list, one) != list.end();
}

// In the order of their kinds.
Task<SqlResult<CatalogObjects>> OwnedBy(const std::vector<DescriptorId>* roles,
                                        const CatalogSnapshot* catalog, SchemaContext* context) {
  CatalogObjects owned;
  for (int number = 0; number < kObjectKinds; ++number) {
    const auto kind = static_cast<ObjectKind>(number);
    const ObjectOperations operations = OperationsOf(kind);
    if (operations.list == nullptr) continue;
    CO_ASSIGN_OR_RETURN(CatalogObjects all, co_await operations.list(kind, catalog, context));
    for (CatalogObject& object : all) {
      if (IsIn(*roles, object.owner)) owned.push_back(std::move(object));
    }
  }
  co_return owned;
}

// Removes the roles of a DROP OWNED from the privileges and policies of other roles' objects.
// Membership alone is not enough for that: the other members of a group rely on its privileges.
class GrantRemover {
 public:
  GrantRemover(const std::vector<DescriptorId>& roles, const Roles& all, const RoleRules& rules,
               const SchemaContext& context)
      : roles_(roles), all_(all), rules_(rules), context_(context) {}

  bool IsNamedIn(const Acl& acl) const {
    return std::ranges::any_of(acl,
                               [this](const AclItem& item) { return IsIn(roles_, item.grantee); });
  }

  // Also removes what the roles have passed on.
  SqlResult<Acl> Without(DescriptorId owner, Acl acl) {
    for (const AclItem& item : Acl(acl)) {
      if (!IsIn(roles_, item.grantee)) continue;
      if (item.grantee == context_.session_user || ActsFor(item.grantor) ||
          Controls(owner, item.grantee))
        RETURN_IF_ERROR(TakeFromAcl(item, owner, /*cascade=*/true, all_, &acl));
    }
    has_kept_ |= IsNamedIn(acl);
    return acl;
  }

  SqlStatus RemoveFrom(const Relation& relation, RelationAccess* access) {
    const DescriptorId owner = OwnerOf(relation);
    if (access->acl.has_value()) {
      ASSIGN_OR_RETURN(access->acl, Without(owner, *access->acl));
    }
    const RoutinePtr routines = AsRoutine(relation);
    for (auto& [part, acl] : access->columns) {
      // Each overload has its own owner.
      const Routine* const routine = routines == nullptr ? nullptr : routines->Find(part);
      ASSIGN_OR_RETURN(acl, Without(routine == nullptr ? owner : routine->owner, acl));
    }
    // A function without a list has the default, which lets every role execute it.
    if (routines == nullptr) {
      std::erase_if(access->columns, [](const auto& column) { return column.second.empty(); });
    }
    std::erase_if(access->policies, [&](Policy& policy) {
      return RemoveFrom(owner, &policy) && policy.roles.empty();
    });
    return {};
  }

  bool has_kept() const { return has_kept_; }

 private:
  bool ActsFor(DescriptorId role) const {
    return HasPowerOfOwner(all_, rules_.user(), role, context_.scope.database_id);
  }

  bool Controls(DescriptorId owner, DescriptorId role) const {
    return ActsFor(owner) || rules_.MayManage(all_, role);
  }

  // Returns whether the policy has changed.
  bool RemoveFrom(DescriptorId owner, Policy* policy) {
    const auto is_removed = [&](DescriptorId role) {
      if (!IsIn(roles_, role)) return false;
      const bool allowed =
          Controls(owner, role) || (policy->permissive && role == context_.session_user);
      has_kept_ |= !allowed;
      return allowed;
    };
    return std::erase_if(policy->roles, is_removed) > 0;
  }

  const std::vector<DescriptorId>& roles_;
  const Roles& all_;
  const RoleRules& rules_;
  const SchemaContext& context_;
  bool has_kept_ = false;
};

DescriptorId DatabaseOf(const Relation& relation) {
  return std::visit([](const auto& one) { return one->database_id; }, relation);
}

Task<SqlStatus> TakeRightsOnLargeObjects(GrantRemover* remover, SchemaContext* context) {
  const LargeObjects store = LargeObjectsOf(*context);
  CO_ASSIGN_OR_RETURN(const auto listed, co_await store.List());
  for (const LargeObject& one : listed) {
    if (!remover->IsNamedIn(one.privileges())) continue;
    CO_ASSIGN_OR_RETURN(LargeObject object, co_await store.Get(one.oid, /*lock=*/true));
    CO_ASSIGN_OR_RETURN(object.acl, remover->Without(object.owner, object.privileges()));
    store.Put(object);
  }
  co_return SqlStatus();
}

SqlStatus TakeRightsOnTablespaces(const CatalogSnapshot& catalog, GrantRemover* remover,
                                  kv::Txn* txn) {
  for (auto& [id, tablespace] : TablespacesOf(catalog)) {
    const std::optional<Acl> before = tablespace.acl;
    if (!before.has_value()) continue;
    ASSIGN_OR_RETURN(tablespace.acl, remover->Without(tablespace.owner, *before));
    if (tablespace.acl != before) PutTablespace(txn, tablespace);
  }
  return {};
}

Task<SqlStatus> TakeRightsOnBuiltins(GrantRemover* remover, SchemaContext* context) {
  std::function<SqlStatus(const Roles&, BuiltinAcls*)> take =
      [remover](const Roles&, BuiltinAcls* acls) -> SqlStatus {
    for (const auto& [object, unused] : BuiltinAcls(*acls)) {
      if (!object.column.empty()) continue;
      RelationAccess access = AccessOfBuiltin(*acls, object);
      ASSIGN_OR_RETURN(access.acl, remover->Without(kRootRoleId, access.acl.value_or(Acl())));
      for (auto& [column, acl] : access.columns) {
        ASSIGN_OR_RETURN(acl, remover->Without(kRootRoleId, acl));
      }
      std::erase_if(access.columns, [](const auto& column) { return column.second.empty(); });
      SetAccessOfBuiltin(object, access, acls);
    }
    return {};
  };
  return ChangeBuiltinAcls(std::move(take), context);
}

Task<SqlStatus> TakeRightsOnLogs(GrantRemover* remover, SchemaContext* context) {
  return ChangeEachLogAccess(context->txn, [remover](LogAccess* log) -> SqlStatus {
    ASSIGN_OR_RETURN(log->acl, remover->Without(log->owner, log->acl));
    return {};
  });
}

Task<SqlStatus> ReassignLogs(std::vector<DescriptorId> from, DescriptorId to,
                             SchemaContext* context) {
  return ChangeEachLogAccess(context->txn, [from = std::move(from), to](LogAccess* log) {
    if (IsIn(from, log->owner)) *log = {to, WithOwner(log->acl, log->owner, to)};
    return SqlStatus();
  });
}

// Takes away what the roles were granted in this database and on shared objects, and what they
// grant to come in this one.
Task<SqlStatus> TakeRights(const std::vector<DescriptorId>* roles, const CatalogSnapshot* catalog,
                           SchemaContext* context) {
  // As they are by now: of what was just dropped nothing is written again.
  CO_ASSIGN_OR_RETURN(const RolesPtr now, co_await RolesOf(context));
  const Roles& all = *now;
  CO_ASSIGN_OR_RETURN(const RoleRules rules, co_await RoleRulesOf(context));
  GrantRemover remover(*roles, all, rules, *context);
  CO_RETURN_IF_ERROR(co_await TakeRightsOnLargeObjects(&remover, context));
  CO_RETURN_IF_ERROR(co_await TakeRightsOnBuiltins(&remover, context));
  CO_RETURN_IF_ERROR(co_await TakeRightsOnLogs(&remover, context));
  CO_RETURN_IF_ERROR(TakeRightsOnTablespaces(*catalog, &remover, context->txn));
  const DescriptorId here = context->scope.database_id;
  for (const auto& [id, outdated] : catalog->access) {
    CO_ASSIGN_OR_RETURN(const auto found,
                        co_await Catalog::ReadDescriptor(context->txn, id, /*lock=*/false));
    if (!found.has_value()) continue;  // dropped just now
    const std::optional<Relation> relation = RelationOf(*found);
    if (!relation.has_value() || DatabaseOf(*relation) != here) continue;
    // CASCADE may have dropped policies and columns since the snapshot.
    CO_ASSIGN_OR_RETURN(const RelationAccess before, co_await ReadRelationAccess(context->txn, id));
    RelationAccess access = before;
    CO_RETURN_IF_ERROR(remover.RemoveFrom(*relation, &access));
    if (access == before) continue;
    CO_ASSIGN_OR_RETURN(Relation locked, co_await LockRelation(id, context));
    PutPolicyDependencies(context->txn, id, before.policies, access.policies);
    PutRelationAccess(context->txn, id, access);
    PutChanged(std::move(locked), context);
  }
  for (const auto& [id, before] : all.stored().places) {
    PlaceAccess place = before;
    const bool elsewhere = place.database != 0 && place.database != here;
    if (elsewhere || !place.acl.has_value()) continue;
    CO_ASSIGN_OR_RETURN(place.acl, remover.Without(place.owner, *place.acl));
    if (place == before) continue;
    PutPlace(context->txn, id, place);
    CO_RETURN_IF_ERROR(co_await RestrictPlace(id, place.database, context));
  }
  std::map<DescriptorId, std::vector<DefaultPrivileges>> defaults;
  for (DefaultPrivileges one : all.stored().defaults) {
    std::vector<DefaultPrivileges>& left = defaults[one.role];
    if (DatabaseOfDefaults(all, one.schema) != here) {
      left.push_back(std::move(one));
      continue;
    }
    if (IsIn(*roles, one.role)) continue;
    CO_ASSIGN_OR_RETURN(one.acl, remover.Without(one.role, one.acl));
    const Acl usual = one.schema == AllSchemasOf(here) ? DefaultAcl(one.object, one.role) : Acl();
    if (!std::ranges::is_permutation(one.acl, usual)) left.push_back(std::move(one));
  }
  for (const auto& [role, left] : defaults) PutDefaultPrivileges(context->txn, role, left);
  if (remover.has_kept()) {
    context->notice("WARNING",
                    errors::Make("01006", "not all privileges and policies could be removed")
                        .WithHint("Run the statement as the objects' owner, or as a role that may "
                                  "drop these roles."));
  }
  co_return co_await ChangeRoles(RolesChange::kAdds, context);
}

Task<SqlStatus> DropAll(CatalogObjects objects, ast::DropBehavior behavior,
                        SchemaContext* context) {
  std::erase_if(objects, [](const CatalogObject& object) {
    return OperationsOf(object.address.kind).is_shared;
  });
  NoteObjects(objects, /*dropped=*/true, context);
  const ObjectCommand command{.verb = ObjectCommand::Verb::kDrop, .behavior = behavior};
  for (auto first = objects.begin(); first != objects.end();) {
    // Kinds that share the operation go together, as they may depend on each other.
    const auto drop = OperationsOf(first->address.kind).drop;
    const auto last = std::find_if(first, objects.end(), [drop](const CatalogObject& object) {
      return OperationsOf(object.address.kind).drop != drop;
    });
    CatalogObjects together(first, last);
    CO_RETURN_IF_ERROR(co_await drop(&command, std::move(together), context));
    first = last;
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
  // The new owner's SECURITY DEFINER functions would be a way to become it.
  if (!drops && !roles->IsSuperuser(user))
    CO_RETURN_IF_ERROR(CheckIsMember(*roles, context->scope, to));
  if (IsIn(from, kRootRoleId)) {
    co_return errors::Make(
        sqlstate::kDependentObjectsStillExist,
        fmt::format("cannot {} ownership of objects owned by role root because they are required "
                    "by the database system",
                    drops ? "drop" : "reassign"));
  }
  CO_ASSIGN_OR_RETURN(const auto catalog, co_await context->catalog->LoadSnapshot(context->txn));
  CO_ASSIGN_OR_RETURN(CatalogObjects objects, co_await OwnedBy(&from, catalog.get(), context));
  if (drops) {
    CO_RETURN_IF_ERROR(co_await DropAll(std::move(objects), owned->behavior, context));
    CO_RETURN_IF_ERROR(co_await TakeRights(&from, catalog.get(), context));
    CO_RETURN_IF_ERROR(co_await RevokeGrantsBy(from, context));
    co_return std::string("DROP OWNED");
  }
  for (const CatalogObject& object : objects) {
    CO_RETURN_IF_ERROR(co_await OperationsOf(object.address.kind).set_owner(object, to, context));
  }
  CO_RETURN_IF_ERROR(co_await ReassignLogs(from, to, context));
  co_return std::string("REASSIGN OWNED");
}

}  // namespace steno::sql
