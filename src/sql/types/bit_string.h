// bit and bit varying. A value is a string of the characters 0 and 1, which is also its text and
// sorts as PostgreSQL sorts bits. The type modifier is the length. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "sql/types/datum.h"
#include "sql/types/sql_error.h"
#include "sql/types/type.h"

namespace steno::sql {

inline constexpr TypeId kBitType{1560};
inline constexpr TypeId kBitArrayType{1561};
inline constexpr TypeId kVarbitType{1562};
inline constexpr TypeId kVarbitArrayType{1563};
inline constexpr TypeCategory kBitCategory{'V'};
inline constexpr int32_t kBitsMax = 83'886'080;

inline bool IsBitString(TypeId type) {
  return type == kBitType || type == kVarbitType;
}

// Binary digits, optionally after b, or hexadecimal digits after x. 22P02.
SqlResult<Datum> ParseBits(std::string_view text);
// Gives the value the length of `type`. Only an explicit cast pads and cuts; else 22026 or 22001.
SqlResult<Datum> FitBits(Type type, Datum value, bool is_explicit);

// The lowest `length` bits of the number, with its sign extended.
Datum BitsOfInteger(int64_t number, int32_t length);
// 22003 if there are more bits than `to`, which is int4 or int8, has.
SqlResult<Datum> IntegerOfBits(std::string_view bits, TypeId to);

SqlResult<Datum> BitsFromWire(Type type, std::string_view bytes);
void BitsToWire(std::string_view bits, std::string* out);

}  // namespace steno::sql
