// A user-defined type or collation as a statement was planned with it.
#pragma once

#include <string>

#include "sql/catalog/descriptor.h"

namespace steno::sql {

struct NamedType {
  DescriptorId id = 0;
  TypePtr type;      // null for a collation
  std::string name;  // quoted, and qualified if the search path does not find it
};

}  // namespace steno::sql
