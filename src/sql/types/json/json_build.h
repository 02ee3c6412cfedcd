// SQL values as JSON: json_build_object() and its kin. Pure.
#pragma once

#include <string>

#include "sql/types/datum.h"
#include "sql/types/format_settings.h"
#include "sql/types/sql_error.h"
#include "sql/types/type.h"

namespace steno::sql {

// Appends the value as PostgreSQL's to_json() writes it: numbers and booleans bare, arrays and rows
// as JSON's own, times in ISO 8601, all else as strings.
SqlStatus AppendAsJson(Type type, const Datum& value, const FormatSettings& settings,
                       std::string* out);

// Appends a scalar as the key of a member: its JSON, always in quotes. 22023 for other values.
SqlStatus AppendJsonKey(Type type, const Datum& value, const FormatSettings& settings,
                        std::string* out);

// The other way: what jsonb_to_record() makes of a member. null is NULL; arrays come from JSON's
// own, all else from the text.
struct JsonValue;
SqlResult<Datum> FromJson(Type type, const JsonValue& value, const FormatSettings& settings);

}  // namespace steno::sql
