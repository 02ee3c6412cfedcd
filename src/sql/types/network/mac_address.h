// macaddr and macaddr8. A value is a string of 6 or 8 bytes, which is also its binary form. Pure.
#pragma once

#include <string>
#include <string_view>

#include "sql/types/datum.h"
#include "sql/types/sql_error.h"
#include "sql/types/type.h"

namespace steno::sql {

inline constexpr TypeId kMacType{829};
inline constexpr TypeId kMacArrayType{1040};
inline constexpr TypeId kMac8Type{774};
inline constexpr TypeId kMac8ArrayType{775};

inline bool IsMacAddress(TypeId type) {
  return type == kMacType || type == kMac8Type;
}

// Accepts pairs of hexadecimal digits with one kind of separator between any of them. 22P02.
SqlResult<Datum> ParseMacAddress(std::string_view text, TypeId type);
std::string MacAddressText(const Datum& value);
SqlResult<Datum> MacAddressFromWire(std::string_view bytes, TypeId type);
// Inserts or removes FF:FE in the middle. 22003 if other bytes would be lost.
SqlResult<Datum> ConvertMacAddress(std::string_view bytes, TypeId to);

}  // namespace steno::sql
