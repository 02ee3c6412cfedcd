// The composite types that tables and views define. Pure.
#pragma once

#include <cstdint>

#include "sql/catalog/descriptor.h"

namespace steno::sql {

// The OID of the composite type that a table or view defines; the next one is that of its array
// type. Only casts and columns of that type have it: rows that are read from relations are records.
uint32_t RowTypeOid(DescriptorId relation);
// The relation whose row type, or array of it, has the OID; 0 if it is no such OID.
DescriptorId RelationOfRowType(uint32_t oid);
// The id under which that type is looked up and depended on. Nothing is stored under it.
DescriptorId RowTypeId(DescriptorId relation);
// Returns null unless the relation is a table or a view.
TypePtr RowTypeOf(const Relation& relation);

}  // namespace steno::sql
