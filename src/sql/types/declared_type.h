// DeclaredType: a type as SQL declares it (ADR 43). Values, keys and kernels need only the base.
#pragma once

#include <cstdint>

#include "sql/types/type.h"

namespace steno::sql {

struct DeclaredType {
  Type base;
  uint32_t domain = 0;  // or the array type of one (catalog/objects/domain_arrays.h); 0: none
  // Its OID. 0 for the default one, and for one that is known only by the rules of the base.
  uint32_t collation = 0;

  friend bool operator==(const DeclaredType&, const DeclaredType&) = default;
};

}  // namespace steno::sql
