// How the names of the built-in extensions' objects are shown. Stored text has them without a
// schema, or with "public", wherever the extension is. Pure.
#pragma once

#include <string>
#include <string_view>

#include "sql/expr/function.h"
#include "sql/types/format_settings.h"

namespace steno::sql {

// The extension that has the function or operator in PostgreSQL; empty if there is none.
std::string_view ExtensionOfFunction(const FunctionDef& function);

// Whether citext has a function or an aggregate of this name beside that of text.
bool HasCitextOverload(std::string_view name);

// "schema." if the search path does not lead to the extension, else "". Also "" for an empty name.
std::string ExtensionPrefix(std::string_view extension, const RegNames& names);

// The name of a built-in type, with that prefix.
std::string QualifiedType(TypeId type, const RegNames& names);

}  // namespace steno::sql
