// The operator classes of the extension vector. Pure.
#pragma once

#include <span>
#include <string_view>

#include "sql/catalog/describe/system_objects.h"

namespace steno::sql {

// Each is the only one of its family, which has the same name.
std::span<const OperatorClass> VectorClasses();
// Returns null if the access method has no such class. An empty name asks for the type's default.
const OperatorClass* FindVectorClass(uint32_t method, std::string_view name, TypeId type);

}  // namespace steno::sql
