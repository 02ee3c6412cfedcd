// Built-in functions that are written in SQL or PL/pgSQL, because they run queries. They have no
// stored descriptor, and run with the caller's privileges. Constant and thread-safe.
#pragma once

#include <string_view>
#include <vector>

#include "sql/catalog/descriptor.h"

namespace steno::sql {

// Without those of builtin_triggers.h.
const std::vector<RoutinePtr>& BuiltinRoutines();
// Both return null if there is none. `schema` is empty for an unqualified name.
RoutinePtr BuiltinRoutine(DescriptorId id);
RoutinePtr BuiltinRoutine(std::string_view schema, std::string_view name);

}  // namespace steno::sql
