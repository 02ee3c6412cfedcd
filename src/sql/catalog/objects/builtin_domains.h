// The domains of information_schema, such as sql_identifier. They have no stored descriptor. Their
// ids are stored, and are spaced like those of user-defined types. Constant and thread-safe.
#pragma once

#include <string_view>
#include <vector>

#include "sql/catalog/descriptor.h"

namespace steno::sql {

const std::vector<TypePtr>& BuiltinDomains();
// Both return null if there is none.
TypePtr BuiltinDomain(DescriptorId id);
TypePtr BuiltinDomain(std::string_view name);
// True for their arrays, too.
bool IsBuiltinDomain(DescriptorId id);

}  // namespace steno::sql
