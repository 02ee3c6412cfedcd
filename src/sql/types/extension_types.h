// The built-in types that PostgreSQL has in extensions. The catalog shows them in their
// extension's schema, and only where their extension has been created.
#pragma once

#include <string_view>

#include "sql/types/hstore.h"
#include "sql/types/text/citext.h"
#include "sql/types/text/ltree.h"
#include "sql/types/vector/vector_types.h"

namespace steno::sql {

inline constexpr TypeId kExtensionTypes[] = {kCitextType,  kHstoreType,    kLtreeType,
                                             kLqueryType,  kLtxtqueryType, kVectorType,
                                             kHalfvecType, kSparsevecType};

// Empty if the type, or array type, belongs to none.
inline std::string_view ExtensionOfType(TypeId type) {
  if (IsCitext(type)) return "citext";
  if (IsOfLtree(type)) return "ltree";
  if (IsOfVectors(type)) return "vector";
  return type == kHstoreType || type == kHstoreArrayType ? "hstore" : "";
}
inline bool IsExtensionType(TypeId type) {
  return !ExtensionOfType(type).empty();
}

}  // namespace steno::sql
