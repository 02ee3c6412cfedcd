// Helpers of the tests of this module.
#pragma once

#include <string>

#include "sql/types/type.h"

namespace steno::sql {

// A type as SQL writes it: "numeric(5,2)", "interval day", "varchar(2)[]".
Type ParseTestType(std::string text);

}  // namespace steno::sql
