// Arrays of domains. Wherever a domain's id may stand, the next id stands for its array type. That
// type is not stored: it is treated as a domain over the array of the base type, whose rule is that
// every element is a value of the domain. Pure.
#pragma once

#include <memory>

#include "sql/catalog/descriptor.h"
#include "sql/catalog/objects/builtin_domains.h"

namespace steno::sql {

inline bool IsDomainArray(DescriptorId id) {
  return id % kOwnTypeStep == 1 && (id >= kFirstUserId || IsBuiltinDomain(id));
}

// Returns the stored domain behind the id of a domain or of its array type.
inline DescriptorId StoredDomainOf(DescriptorId id) {
  return IsDomainArray(id) ? id - 1 : id;
}

// Returns null unless `element` is a domain whose base type has an array type.
inline TypePtr ArrayOfDomain(const TypePtr& element) {
  if (element == nullptr || !element->is_domain()) return nullptr;
  if (ArrayOf(element->base.id) == TypeId::kInvalid) return nullptr;
  auto array = std::make_shared<TypeDescriptor>();
  array->id = element->array_id();
  array->schema_id = element->schema_id;
  array->database_id = element->database_id;
  array->name = "_" + element->name;
  array->owner = element->owner;
  array->base = {ArrayOf(element->base.id), element->base.typmod};
  return array;
}

}  // namespace steno::sql
