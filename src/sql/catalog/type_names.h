// Types as the catalog's functions name and number them. Pure.
#pragma once

#include <optional>
#include <string_view>

#include "sql/catalog/descriptor.h"

namespace steno::sql {

// The built-in type that a text such as "Character  Varying(10)[]" names.
std::optional<TypeId> BuiltinTypeOf(std::string_view text);

// Whether the types in the text's parentheses, if it has any, are those of the routine's arguments.
bool HasArgumentTypes(const Routine& routine, std::string_view text);

// The OID that pg_type shows for the rows of a table or view; the next one is that of its array
// type. No value has this type: rows of relations are records.
uint32_t RowTypeOid(DescriptorId relation);
// The relation whose row type, or array of it, has the OID; 0 if it is no such OID.
DescriptorId RelationOfRowType(uint32_t oid);

}  // namespace steno::sql
