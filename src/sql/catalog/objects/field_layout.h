// Whether values that were made for one version of a composite type fit another. Pure.
#pragma once

#include <span>
#include <string>

#include "sql/catalog/descriptor.h"
#include "sql/catalog/objects/named_type.h"
#include "sql/types/datum.h"
#include "sql/types/sql_error.h"

namespace steno::sql {

// Returns the id of the composite type that `type` is, or is an array of; else 0.
DescriptorId CompositeIdOf(TypeId type);
// Returns a number that the field keeps, and that no other field of the type ever has.
uint32_t FieldIdAt(const TypeDescriptor& type, size_t position);
void EraseFieldAt(size_t position, TypeDescriptor* type);

// Whether each position that both versions have holds the same field, whatever its name and type.
bool KeepsPositions(const TypeDescriptor& one, const TypeDescriptor& other);
// Whether the later version `second` has only added or renamed fields.
bool HasSameFields(const TypeDescriptor& first, const TypeDescriptor& second);

SqlError TypeChangedInUse(const std::string& name);
// 55000 if a value, or a part of it, has fields that its type in `known` does not have.
SqlStatus CheckValuesFit(std::span<const Datum> values, std::span<const Type> types,
                         std::span<const NamedType> known);

}  // namespace steno::sql
