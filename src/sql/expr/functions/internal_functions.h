// The functions behind PostgreSQL's types, operators and statistics views that Steno lacks.
#pragma once

#include <span>
#include <string>

#include "sql/types/type.h"

namespace steno::sql {

// Whether one of them fits the call. The name alone says little: one is "charge". Thread-safe.
bool CallsInternalFunction(const std::string& name, std::span<const TypeId> arguments);

}  // namespace steno::sql
