// Functions that are made from others: the names that PostgreSQL gives the functions behind its
// operators, and the forms that take a VARIADIC array. pg_proc does not list them.
#pragma once

#include <deque>
#include <string>
#include <string_view>

#include "sql/expr/function.h"

namespace steno::sql {

struct DerivedFunction {
  std::string key;  // what FindFunctions takes
  FunctionDef def;
};

// Appends what derives from `def`. The new definitions point into their elements of `out`.
void DeriveFunctions(const FunctionDef& def, std::deque<DerivedFunction>* out);

// The key of the form of a function that takes a VARIADIC array.
inline std::string VariadicKey(std::string_view name) {
  return "VARIADIC " + std::string(name);
}
bool TakesVariadicArray(const FunctionDef& def);

}  // namespace steno::sql
