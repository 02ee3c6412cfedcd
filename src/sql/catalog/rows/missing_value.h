// A column's missing value: what the rows have that were written before the column was added
// (ADR 46). RowReader alone gives it to them. Pure.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "sql/types/datum.h"

namespace steno::sql {

// It travels with the descriptor and with each pushed program, so a longer one goes into the rows.
inline constexpr size_t kMissingValueBytesMax = 8 << 10;

// Returns the bytes of ColumnDescriptor::missing_value, which are empty for NULL.
std::string EncodeMissingValue(const Datum& value);
// Returns nullopt for malformed bytes.
std::optional<Datum> DecodeMissingValue(std::string_view bytes);

}  // namespace steno::sql
