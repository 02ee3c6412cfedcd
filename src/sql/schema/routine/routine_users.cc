// Functions and triggers that go with something else, and what all functions of somebody get.
#include <fmt/format.h>

#include <algorithm>

#include "sql/catalog/access/database_owner.h"
#include "sql/catalog/objects/domain_arrays.h"
#include "sql/parser/parser.h"
#include "sql/schema/access/privileges.h"
#include "sql/schema/database/publications.h"
#include "sql/schema/event/event_triggers.h"
#include "sql/schema/routine/members.h"
#include "sql/schema/routine/routines.h"
#include "sql/schema/statements.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

using Op = ast::RoutineStatement::Op;

const TriggerDescriptor* FindTrigger(const Relation& relation, DescriptorId oid) {
  const std::vector<TriggerDescriptor>& triggers = *TriggersOf(relation);
  const auto found = std::ranges::find(triggers, oid, &TriggerDescriptor::oid);
  return found == triggers.end() ? nullptr : &*found;
}

// The field of a composite type that is of a type which goes; null: it has gone before.
const TypeField* FieldAt(const TypeDescriptor& type, const DependencyEntry& entry) {
  const auto is_of = [&](const TypeField& field) {
    if (field.domain != 0) return StoredDomainOf(field.domain) == entry.object;
    return IsOwnType(field.type.id) &&
           static_cast<DescriptorId>(EnumOf(field.type.id)) == entry.object;
  };
  const size_t place = entry.dependent_part - 1;
  if (place < type.fields.size() && is_of(type.fields[place])) return &type.fields[place];
  // Others that went have moved it.
  const auto moved = std::ranges::find_if(type.fields, is_of);
  return moved == type.fields.end() ? nullptr : &*moved;
}

}  // namespace

Task<SqlResult<std::optional<Relation>>> LockIfThere(DescriptorId id, SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const auto descriptor,
                      co_await Catalog::ReadDescriptor(context->txn, id, /*lock=*/true));
  if (!descriptor.has_value()) co_return std::optional<Relation>();
  CO_ASSIGN_OR_RETURN(Relation relation, co_await LockRelation(id, context));
  co_return std::optional(std::move(relation));
}

Task<SqlStatus> RemovePolicy(TableDescriptor table, DescriptorId oid, SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(RelationAccess access, co_await ReadRelationAccess(context->txn, table.id));
  const std::vector<Policy> before = access.policies;
  std::erase_if(access.policies, [&](const Policy& policy) { return policy.oid == oid; });
  PutPolicyDependencies(context->txn, table.id, before, access.policies);
  PutRelationAccess(context->txn, table.id, access);
  PutTable(std::move(table), context);
  co_return SqlStatus();
}

Task<SqlResult<std::string>> NameOfUser(DependencyEntry entry, SchemaContext* context) {
  if (entry.kind == DependencyKind::kPublication)
    co_return co_await NameOfPublishedTable(entry, context);
  if (entry.kind == DependencyKind::kEventTrigger)
    co_return co_await NameOfEventTrigger(entry, context);
  CO_ASSIGN_OR_RETURN(const auto user, co_await LockIfThere(entry.dependent, context));
  if (!user.has_value()) co_return std::string();
  if (entry.kind == DependencyKind::kViewDefault) {
    co_return fmt::format("default value for column {} of view {}",
                          QuoteIdentifier(ColumnName(*user, entry.dependent_part)),
                          ShownName(*user));
  }
  if (entry.kind == DependencyKind::kPolicy) {
    CO_ASSIGN_OR_RETURN(const RelationAccess access,
                        co_await ReadRelationAccess(context->txn, entry.dependent));
    const auto policy = std::ranges::find(access.policies, entry.dependent_part, &Policy::oid);
    if (policy == access.policies.end()) co_return std::string();
    co_return fmt::format("policy {} on table {}", QuoteIdentifier(policy->name), ShownName(*user));
  }
  if (const TypePtr type = AsType(*user); type != nullptr && type->composite) {
    const TypeField* const field = FieldAt(*type, entry);
    co_return field == nullptr ? ""
                               : fmt::format("column {} of composite type {}",
                                             QuoteIdentifier(field->name), ShownName(*user));
  }
  if (const TypePtr type = AsType(*user)) {
    const auto check =
        std::ranges::find(type->checks, entry.dependent_part, &TypeDescriptor::Check::oid);
    co_return check == type->checks.end() ? "" : "constraint " + QuoteIdentifier(check->name);
  }
  if (HoldsMembers(*user)) {
    const std::optional<DescriptorMember> member = FindMember(*user, entry.dependent_part);
    co_return member.has_value() ? DescribeMember(*user, *member) : "";
  }
  const TriggerDescriptor* const trigger = FindTrigger(*user, entry.dependent_part);
  if (trigger == nullptr) co_return std::string();
  co_return fmt::format("trigger {} on {} {}", QuoteIdentifier(trigger->name), KindOf(*user),
                        ShownName(*user));
}

Task<SqlStatus> RemoveUser(DependencyEntry entry, SchemaContext* context) {
  if (entry.kind == DependencyKind::kPublication)
    co_return co_await RemovePublishedTable(entry, context);
  if (entry.kind == DependencyKind::kEventTrigger)
    co_return co_await RemoveEventTrigger(entry.dependent, entry.dependent_part, context);
  CO_ASSIGN_OR_RETURN(const auto user, co_await LockIfThere(entry.dependent, context));
  if (!user.has_value()) co_return SqlStatus();
  if (entry.kind == DependencyKind::kViewDefault) {
    ViewDescriptor view = *AsView(*user);
    view.columns[entry.dependent_part - 1].default_expr.clear();
    PutChanged(std::make_shared<const ViewDescriptor>(std::move(view)), context);
    co_return SqlStatus();
  }
  if (entry.kind == DependencyKind::kPolicy) {
    co_return co_await RemovePolicy(*AsTable(*user), entry.dependent_part, context);
  }
  if (const TypePtr type = AsType(*user); type != nullptr && type->composite) {
    const TypeField* const field = FieldAt(*type, entry);
    if (field == nullptr) co_return SqlStatus();
    std::string name = field->name;
    co_return co_await DropField(*type, std::move(name), context);
  }
  if (const TypePtr type = AsType(*user)) {
    TypeDescriptor left = *type;
    std::erase_if(left.checks, [&](const TypeDescriptor::Check& check) {
      return check.oid == entry.dependent_part;
    });
    PutChanged(std::make_shared<const TypeDescriptor>(std::move(left)), context);
    co_return SqlStatus();
  }
  if (HoldsMembers(*user)) {
    if (!FindMember(*user, entry.dependent_part).has_value()) co_return SqlStatus();
    co_return co_await RemoveMember(*user, entry.dependent_part, context);
  }
  std::vector<TriggerDescriptor> left = *TriggersOf(*user);
  std::erase_if(left, [&](const TriggerDescriptor& t) { return t.oid == entry.dependent_part; });
  PutTriggers(*user, std::move(left), context);
  co_return SqlStatus();
}

Task<SqlStatus> GrantOnRoutines(const ast::GrantStatement* grant, RoutinePtr all,
                                SchemaContext* context) {
  ast::RoutineStatement one;
  one.op = grant->revoke ? ast::RoutineStatement::Op::kRevoke : ast::RoutineStatement::Op::kGrant;
  one.roles = grant->roles;
  one.with_option = grant->revoke ? grant->option_only : grant->with_option;
  one.behavior = grant->behavior;
  for (const Routine& routine : all->routines) {
    const bool meant =
        grant->routines == "routines" || routine.procedure == (grant->routines == "procedures");
    if (!meant) continue;
    CO_ASSIGN_OR_RETURN(const Relation now, co_await LockRelation(all->id, context));
    SqlStatus granted = co_await GrantOn(&one, {AsRoutine(now), routine.oid}, context);
    CO_RETURN_IF_ERROR(granted);
  }
  co_return SqlStatus();
}

Task<SqlStatus> GrantOn(const ast::RoutineStatement* grant, FoundRoutine found,
                        SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const RolesPtr roles, co_await RolesOf(context));
  const DescriptorId owner = found.routine().owner;
  CO_ASSIGN_OR_RETURN(RelationAccess access,
                      co_await ReadRelationAccess(context->txn, found.all->id));
  const auto own = access.columns.find(found.oid);
  Acl acl = own == access.columns.end() ? DefaultAcl(ObjectClass::kFunction, owner) : own->second;
  const DescriptorId database = context->scope.database_id;
  const auto [grantor, may] =
      BestGrantorInDatabase(*roles, database, context->scope.user, owner, acl, privilege::kExecute);
  const Privileges held = HeldInDatabase(*roles, database, context->scope.user, owner, acl).granted;
  if (may == 0 && held != 0) {
    const bool revokes = grant->op == Op::kRevoke;
    context->notice("WARNING",
                    errors::Make(revokes ? "01006" : "01007",
                                 fmt::format("no privileges {} \"{}\"",
                                             revokes ? "could be revoked for" : "were granted for",
                                             RoutineName(*found.all))));
    co_return SqlStatus();
  }
  if (may == 0) {
    co_return errors::InsufficientPrivilege("permission denied for function " +
                                            std::string(RoutineName(*found.all)));
  }
  for (const std::string& name : grant->roles) {
    DescriptorId grantee = kPublicRole;
    if (name != "public") {
      CO_ASSIGN_OR_RETURN(grantee, FindRole(*roles, name, *context));
    }
    AclItem item{grantee, grantor, may, may};
    if (grant->op == Op::kRevoke) {
      if (grant->with_option) item.granted = 0;
      const bool cascade = grant->behavior == ast::DropBehavior::kCascade;
      CO_RETURN_IF_ERROR(TakeFromAcl(item, owner, cascade, *roles, &acl));
    } else {
      if (!grant->with_option) item.grantable = 0;
      CO_RETURN_IF_ERROR(AddToAcl(item, owner, *roles, &acl));
    }
  }
  access.columns[found.oid] = std::move(acl);
  PutRelationAccess(context->txn, found.all->id, access);
  PutChanged(found.all, context);
  co_return SqlStatus();
}

}  // namespace steno::sql
