// What information_schema says about types, the same in several of its views.
#pragma once

#include <functional>
#include <string>

#include "sql/catalog/virtual/virtual_fill.h"

namespace steno::sql {

// Null: users have made no such type.
const TypeDescriptor* FindOwnType(const VirtualContext& context, DescriptorId id);
// Whether the column's type is a domain that is never NULL.
bool ForbidsNull(const VirtualContext& context, DescriptorId domain);

// data_type, udt_name, numeric_precision and their kin. `domain`: 0, or the column's.
void SetTypeFacts(const VirtualContext& context, Type type, DescriptorId domain, RowMaker& row);
// Names the collation where it is not the default one.
void SetCollation(const VirtualContext& context, TypeId type, DescriptorId declared, RowMaker& row);

// The schema and the name of a type, as in udt_schema and udt_name.
struct TypePlace {
  std::string schema;
  std::string name;
};
TypePlace PlaceOf(const VirtualContext& context, TypeId type);

// The standard calls NOT NULL a check without a name: gives it one, and its condition.
void ForEachNotNull(
    const TableDescriptor& table,
    const std::function<void(const std::string& name, const std::string& condition)>& fn);

}  // namespace steno::sql
