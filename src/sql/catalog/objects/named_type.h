// A user-defined type as a statement was planned with it.
#pragma once

#include <string>

#include "sql/catalog/descriptor.h"

namespace steno::sql {

struct NamedType {
  TypePtr type;
  std::string name;  // quoted, and qualified if the search path does not find it
};

}  // namespace steno::sql
