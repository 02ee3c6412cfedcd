#include "sql/schema/routine/members.h"

#include <fmt/format.h>

#include <algorithm>

#include "sql/binder/routine/routine_result.h"
#include "sql/catalog/dependencies.h"
#include "sql/catalog/objects/definitions.h"
#include "sql/parser/parser.h"
#include "sql/schema/access/privileges.h"
#include "sql/schema/routine/routines.h"
#include "sql/schema/statements.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

DescriptorMember MemberOfDefinition(const DefinitionDescriptor& all, const CatalogDefinition& one) {
  const std::string name(NameInKey(all.name));
  DescriptorMember member;
  member.object = {.address = {ObjectKind::kRoutine, all.id, one.oid},
                   .name = name,
                   .owner = one.owner,
                   .owned_as = fmt::format("{} {}", NounOf(all.definition_class()), name),
                   .schema = all.schema_id};
  for (const SignatureType& input : SignatureTypesOf(one)) member.inputs.push_back(input.type);
  if (const auto* op = std::get_if<OperatorDefinition>(&one.details)) {
    member.signature = name + OperandsText(*op);
  } else if (std::holds_alternative<CastDefinition>(one.details)) {
    const std::vector<TypeId> types = DeclaredSignature(one);
    member.signature = fmt::format("from {} to {}", FormatType(types[0]), FormatType(types[1]));
  } else {
    member.signature = QuoteIdentifier(name);
  }
  return member;
}

// Returns a copy of the holder after edit(descriptor, members).
template <typename Edit>
Relation EditedHolder(const Relation& holder, const Edit& edit) {
  if (const RoutinePtr routines = AsRoutine(holder)) {
    RoutineDescriptor all = *routines;
    edit(all, all.routines);
    return std::make_shared<const RoutineDescriptor>(std::move(all));
  }
  DefinitionDescriptor all = *AsDefinition(holder);
  edit(all, all.definitions);
  return std::make_shared<const DefinitionDescriptor>(std::move(all));
}

Task<SqlResult<CatalogObjects>> ListMembers(ObjectKind, const CatalogSnapshot* catalog,
                                            SchemaContext* context) {
  CatalogObjects objects;
  for (const Relation& holder : HoldersOfMembers(*catalog)) {
    const DescriptorId database =
        std::visit([](const auto& all) { return all->database_id; }, holder);
    if (database != context->scope.database_id) continue;
    for (DescriptorMember& member : MembersOf(holder)) objects.push_back(std::move(member.object));
  }
  co_return objects;
}

Task<SqlStatus> DropHeldMembers(const ObjectCommand* command, CatalogObjects objects,
                                SchemaContext* context) {
  for (const CatalogObject& object : objects) {
    const DescriptorId id = object.address.id;
    // It may have been dropped with an earlier object.
    CO_ASSIGN_OR_RETURN(const auto holder, co_await LockIfThere(id, context));
    if (!holder.has_value()) continue;
    const std::optional<DescriptorMember> member = FindMember(*holder, object.address.part);
    if (!member.has_value()) continue;
    CO_ASSIGN_OR_RETURN(const std::string prefix, co_await PrefixOf(SchemaOf(*holder), context));
    std::string name = DescribeMember(*holder, *member, prefix);
    CO_RETURN_IF_ERROR(co_await DropUsersOf(id, member->oid(), std::move(name),
                                            command->objects.size() == 1, command->behavior,
                                            context));
    // Another member of the holder may have been among its users.
    CO_ASSIGN_OR_RETURN(Relation now, co_await LockRelation(id, context));
    CO_RETURN_IF_ERROR(co_await RemoveMember(std::move(now), member->oid(), context));
  }
  co_return SqlStatus();
}

// Moves a member, with its privileges and comment, to another holder of the same kind.
Task<SqlStatus> TransferMember(Relation from, DescriptorId oid, Relation to,
                               SchemaContext* context) {
  const std::vector<Type> inputs = FindMember(from, oid).value().inputs;
  for (const DescriptorMember& other : MembersOf(to)) {
    if (other.inputs != inputs) continue;
    co_return errors::Make(sqlstate::kDuplicateFunction,
                           DescribeMember(to, other) + " already exists in schema");
  }
  kv::Txn* const txn = context->txn;
  CO_ASSIGN_OR_RETURN(const RelationAccess before, co_await ReadRelationAccess(txn, IdOf(from)));
  CO_ASSIGN_OR_RETURN(const auto comments, co_await ReadComments(txn, IdOf(from)));
  CO_RETURN_IF_ERROR(co_await RemoveMember(from, oid, context));
  if (const auto acl = before.columns.find(oid); acl != before.columns.end()) {
    CO_ASSIGN_OR_RETURN(RelationAccess access, co_await ReadRelationAccess(txn, IdOf(to)));
    access.columns[oid] = acl->second;
    PutRelationAccess(txn, IdOf(to), access);
  }
  const auto comment = comments.find({IdOf(from), CommentedObject::Part::kRoutine, oid});
  if (comment != comments.end())
    PutComment(txn, {IdOf(to), CommentedObject::Part::kRoutine, oid}, comment->second);
  const auto add = [&]<typename Holder>(Holder&, auto& members) {
    members.push_back(*std::get<std::shared_ptr<const Holder>>(from)->Find(oid));
  };
  PutChanged(EditedHolder(to, add), context);
  co_return SqlStatus();
}

Task<SqlStatus> SetMemberName(CatalogObject object, DescriptorId schema, std::string name,
                              SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const Relation from, co_await LockRelation(object.address.id, context));
  const std::optional<DefinitionClass> of = ClassOfDefinitionKey(NameOf(from));
  const std::string key = of.has_value() ? DefinitionKey(*of, name) : RoutineKey(name);
  CO_ASSIGN_OR_RETURN(const auto entry,
                      co_await Catalog::FindEntry(context->txn, schema, key, /*lock=*/true));
  if (entry.has_value() && of.has_value() && IsSearchClass(*of))
    co_return errors::DuplicateObject(NounOf(*of), name);
  Relation to = EditedHolder(from, [&](auto& all, auto&) {
    all.schema_id = schema;
    all.name = key;
  });
  if (!entry.has_value() && MembersOf(from).size() == 1) {
    // The holder moves, and keeps the id that stored SQL has.
    DeleteNamespaceEntry(context->txn, SchemaOf(from), NameOf(from));
    PutNamespaceEntry(context->txn, schema, key, NamespaceEntryOf(to));
    PutChanged(std::move(to), context);
    co_return SqlStatus();
  }
  CO_ASSIGN_OR_RETURN(const auto users, co_await DependentsOf(context->txn, IdOf(from)));
  if (std::ranges::count(users, object.address.part, &DependencyEntry::object_part) > 0) {
    co_return errors::FeatureNotSupported(
        "a function that others need cannot leave those of its name, or come to some");
  }
  if (entry.has_value()) {
    CO_ASSIGN_OR_RETURN(to, co_await LockRelation(entry->id, context));
  } else {
    CO_ASSIGN_OR_RETURN(const DescriptorId id, co_await AllocateDescriptorIds(context->db, 1));
    to = EditedHolder(to, [&](auto& all, auto& members) {
      all.id = id;
      all.owner = object.owner;
      all.version = 1;
      members.clear();
    });
    PutNamespaceEntry(context->txn, schema, key, NamespaceEntryOf(to));
  }
  co_return co_await TransferMember(from, object.address.part, std::move(to), context);
}

Task<SqlStatus> RenameMember(CatalogObject object, std::string name, SchemaContext* context) {
  const DescriptorId schema = object.schema;
  return SetMemberName(std::move(object), schema, std::move(name), context);
}

Task<SqlStatus> MoveMember(CatalogObject object, std::string schema, SchemaContext* context) {
  ast::QualifiedName there;
  there.schema = std::move(schema);
  there.name = object.name;
  CO_ASSIGN_OR_RETURN(const DescriptorId id, co_await SchemaToCreateIn(there, context));
  if (id == object.schema) co_return SqlStatus();
  co_return co_await SetMemberName(std::move(object), id, there.name, context);
}

Task<SqlStatus> SetMemberOwner(CatalogObject object, DescriptorId owner, SchemaContext* context) {
  const DescriptorId id = object.address.id;
  const DescriptorId oid = object.address.part;
  CO_ASSIGN_OR_RETURN(const Relation holder, co_await LockRelation(id, context));
  const std::optional<DescriptorMember> member = FindMember(holder, oid);
  // REASSIGN OWNED lists its objects before it locks them, so this one may have been dropped.
  if (!member.has_value() || member->object.owner == owner) co_return SqlStatus();
  const DescriptorId before = member->object.owner;
  CO_ASSIGN_OR_RETURN(RelationAccess access, co_await ReadRelationAccess(context->txn, id));
  if (const auto acl = access.columns.find(oid); acl != access.columns.end()) {
    acl->second = WithOwner(acl->second, before, owner);
    PutRelationAccess(context->txn, id, access);
  }
  const auto set_owner = [&](auto& all, auto& members) {
    if (all.owner == before) all.owner = owner;
    for (auto& one : members) {
      if (one.oid == oid) one.owner = owner;
    }
  };
  PutChanged(EditedHolder(holder, set_owner), context);
  co_return SqlStatus();
}

}  // namespace

bool HoldsMembers(const Relation& relation) {
  return AsRoutine(relation) != nullptr || AsDefinition(relation) != nullptr;
}

std::vector<Relation> HoldersOfMembers(const CatalogSnapshot& catalog) {
  std::vector<Relation> holders(catalog.routines.begin(), catalog.routines.end());
  holders.insert(holders.end(), catalog.definitions.begin(), catalog.definitions.end());
  std::ranges::sort(holders, {}, [](const Relation& holder) { return IdOf(holder); });
  return holders;
}

std::vector<DescriptorMember> MembersOf(const Relation& holder) {
  std::vector<DescriptorMember> members;
  if (const RoutinePtr all = AsRoutine(holder)) {
    for (const Routine& one : all->routines)
      members.push_back({ObjectOfRoutine(*all, one), SignatureOf(*all, one), InputTypes(one)});
  }
  if (const DefinitionPtr all = AsDefinition(holder)) {
    for (const CatalogDefinition& one : all->definitions)
      members.push_back(MemberOfDefinition(*all, one));
  }
  return members;
}

std::optional<DescriptorMember> FindMember(const Relation& holder, DescriptorId oid) {
  for (DescriptorMember& member : MembersOf(holder)) {
    if (member.oid() == oid) return std::move(member);
  }
  return std::nullopt;
}

std::string DescribeMember(const Relation& holder, const DescriptorMember& member,
                           const std::string& prefix) {
  return fmt::format("{} {}{}", KindOf(holder), prefix, member.signature);
}

template <typename Holder>
Task<SqlResult<Holder>> OpenHolder(DescriptorId parent, std::string key, SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const auto entry,
                      co_await Catalog::FindEntry(context->txn, parent, key, /*lock=*/true));
  Holder all;
  if (entry.has_value()) {
    CO_ASSIGN_OR_RETURN(const Relation relation, co_await LockRelation(entry->id, context));
    all = *std::get<std::shared_ptr<const Holder>>(relation);
  } else {
    all.schema_id = parent;
    all.database_id = context->scope.database_id;
    all.name = key;
    all.owner = context->scope.user;
    CO_ASSIGN_OR_RETURN(all.id, co_await AllocateDescriptorIds(context->db, 1));
    PutNamespaceEntry(context->txn, parent, key,
                      NamespaceEntryOf(std::make_shared<const Holder>(all)));
  }
  co_return all;
}
template Task<SqlResult<RoutineDescriptor>> OpenHolder<RoutineDescriptor>(DescriptorId, std::string,
                                                                          SchemaContext*);
template Task<SqlResult<DefinitionDescriptor>> OpenHolder<DefinitionDescriptor>(DescriptorId,
                                                                                std::string,
                                                                                SchemaContext*);

Task<SqlStatus> RemoveMember(Relation holder, DescriptorId oid, SchemaContext* context) {
  kv::Txn* const txn = context->txn;
  const DescriptorId id = IdOf(holder);
  Relation left = EditedHolder(holder, [oid](auto&, auto& members) {
    std::erase_if(members, [oid](const auto& one) { return one.oid == oid; });
  });
  PutComment(txn, {id, CommentedObject::Part::kRoutine, oid}, std::nullopt);
  CO_ASSIGN_OR_RETURN(RelationAccess access, co_await ReadRelationAccess(txn, id));
  if (access.columns.erase(oid) > 0) PutRelationAccess(txn, id, access);
  if (!MembersOf(left).empty()) {
    PutChanged(std::move(left), context);
    co_return SqlStatus();
  }
  context->changes->changed = true;
  DeleteNamespaceEntry(txn, SchemaOf(holder), NameOf(holder));
  DeleteRelation(txn, holder);
  context->relations.erase(id);
  co_return SqlStatus();
}

ObjectOperations MemberOperations() {
  return {.drop = DropHeldMembers,
          .rename = RenameMember,
          .set_schema = MoveMember,
          .set_owner = SetMemberOwner,
          .list = ListMembers,
          .comment = CommentedObject::Part::kRoutine};
}

}  // namespace steno::sql
