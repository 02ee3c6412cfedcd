// The ids of user-defined range types.
//
// Keys, comparisons and kernels have only a TypeId, so the id itself names the subtype. CREATE TYPE
// reserves an aligned block of kRangeBlockIds ids, and adds kOwnRangeBit, which no other id has:
//
//   kOwnRangeBit + block + 8 * the subtype's number + 0: the range     1: its array type
//                                                     4: the multirange 5: its array type
//
// The range and the multirange each have a descriptor with their id. Pure.
#pragma once

#include <cstdint>

#include "sql/types/type.h"

namespace steno::sql {

inline constexpr uint32_t kOwnRangeBit = 0x1000'0000;
inline constexpr uint32_t kRangeBlockIds = 256;

// Whether it is a user-defined range or multirange type, or an array of one.
inline bool IsOwnRangeId(uint32_t id) {
  return id / kOwnRangeBit == 1;
}
inline bool IsOwnRangeId(TypeId id) {
  return IsOwnRangeId(static_cast<uint32_t>(id));
}
// The multirange of a range, and the reverse. REQUIRES: IsOwnRangeId(id).
inline uint32_t RangePartnerOf(uint32_t id) {
  return id ^ kOwnTypeStep;
}

// Returns kInvalid if ranges over `subtype` are not supported.
TypeId OwnRangeId(uint32_t block, TypeId subtype);
// Returns kInvalid for any other type than a user-defined range.
TypeId SubtypeOfOwnRange(TypeId range);

}  // namespace steno::sql
