// Functions and definitions are members of a descriptor, their holder, which they may share with
// others of their name. They are dropped, renamed, moved and given an owner in the same way.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sql/schema/object_address.h"

namespace steno::sql {

struct DescriptorMember {
  CatalogObject object;
  std::string signature;     // as errors name it: "f(integer)"
  std::vector<Type> inputs;  // no two members of a holder have the same

  DescriptorId oid() const { return object.address.part; }
};

bool HoldsMembers(const Relation& relation);
// Returns the holders of all databases, ordered by id.
std::vector<Relation> HoldersOfMembers(const CatalogSnapshot& catalog);
std::vector<DescriptorMember> MembersOf(const Relation& holder);
std::optional<DescriptorMember> FindMember(const Relation& holder, DescriptorId oid);
// "function s.f(integer)"; `prefix` is that of its schema.
std::string DescribeMember(const Relation& holder, const DescriptorMember& member,
                           const std::string& prefix = "");

// Returns the locked RoutineDescriptor or DefinitionDescriptor of that key in a schema or database,
// or a new one without members that the caller must write.
template <typename Holder>
Task<SqlResult<Holder>> OpenHolder(DescriptorId parent, std::string key, SchemaContext* context);
// Deletes the holder with its last member.
Task<SqlStatus> RemoveMember(Relation holder, DescriptorId oid, SchemaContext* context);
// Without a noun or `resolve`.
ObjectOperations MemberOperations();

}  // namespace steno::sql
