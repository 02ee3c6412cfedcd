// The types of the extension vector (pgvector). Their type modifier is the number of dimensions.
#pragma once

#include "sql/types/type.h"

namespace steno::sql {

inline constexpr TypeId kVectorType{13929};
inline constexpr TypeId kVectorArrayType{13930};
inline constexpr TypeId kHalfvecType{13931};
inline constexpr TypeId kHalfvecArrayType{13932};
inline constexpr TypeId kSparsevecType{13933};
inline constexpr TypeId kSparsevecArrayType{13934};

inline bool IsVectorType(TypeId type) {
  return type == kVectorType || type == kHalfvecType || type == kSparsevecType;
}
// True for their arrays, too.
inline bool IsOfVectors(TypeId type) {
  return type >= kVectorType && type <= kSparsevecArrayType;
}

}  // namespace steno::sql
