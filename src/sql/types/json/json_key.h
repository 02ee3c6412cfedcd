// jsonb as a key column: bytes that order as CompareJson does. That is not quite the order of SQL,
// in which an empty array at the top comes before the scalars (see HasOrderedKeys). Pure.
//
//   value := kind payload
//   null: nothing; string: see AppendTextKey; number: a numeric key; boolean: one byte;
//   array: u64 count, values; object: u64 count, (key as a string, value) pairs
#pragma once

#include <string>
#include <string_view>

#include "sql/types/json/json.h"

namespace steno::sql {

// REQUIRES: normalised.
void EncodeJsonKey(const JsonValue& value, Collation order, std::string* out);
// Appends the text of the value at the front of *in. Numbers lose trailing zeros. Returns false on
// damage.
bool DecodeJsonKey(std::string_view* in, Collation order, std::string* text, int depth = 0);

}  // namespace steno::sql
