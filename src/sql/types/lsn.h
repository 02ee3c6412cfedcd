// pg_lsn, a position in PostgreSQL's write-ahead log. A value is a string of 8 big-endian bytes,
// which is also its binary form. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "sql/types/datum.h"
#include "sql/types/sql_error.h"
#include "sql/types/type.h"

namespace steno::sql {

inline constexpr TypeId kLsnType{3220};
inline constexpr TypeId kLsnArrayType{3221};

Datum FromLsn(uint64_t position);
uint64_t ToLsn(const Datum& value);
// Two hexadecimal numbers of up to 8 digits, such as 16/B374D848. 22P02.
SqlResult<Datum> ParseLsn(std::string_view text);
std::string LsnText(const Datum& value);
SqlResult<Datum> LsnFromWire(std::string_view bytes);

}  // namespace steno::sql
