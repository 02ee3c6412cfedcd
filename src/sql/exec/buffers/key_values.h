// How values of keys compare and hash, as sql/types/compare.h has it, but without a call where they
// are integers, as most are. Internal to this directory.
#pragma once

#include <cstddef>

#include "absl/hash/hash.h"
#include "sql/types/compare.h"

namespace steno::sql {

// Negative, zero or positive; NULL is the highest value, and equal to itself.
inline int CompareKeyValues(TypeId type, const Datum& a, const Datum& b) {
  if (a.kind() != Datum::Kind::kInt || b.kind() != Datum::Kind::kInt) {
    return CompareNullsLast(type, a, b);
  }
  return static_cast<int>(a.as_int() > b.as_int()) - static_cast<int>(a.as_int() < b.as_int());
}

inline size_t HashKeyValue(TypeId type, const Datum& value) {
  return value.kind() == Datum::Kind::kInt ? absl::HashOf(value.as_int()) : Hash(type, value);
}

}  // namespace steno::sql
