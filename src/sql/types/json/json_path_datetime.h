// The values that jsonpath's .datetime() makes. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "sql/types/datetime/datetime_template.h"

namespace steno::sql {

// Reads one of the ISO 8601 forms. 22031 if the text has none of them.
SqlResult<TemplateValue> ReadIsoDatetime(std::string_view text);
// Returns the string that JSON has for the value.
std::string IsoDatetimeText(const TemplateValue& value);
// 0A000 if only one of the types has a zone, and `settings` is null.
SqlStatus CheckZoneIsKnown(TypeId from, TypeId to, const FormatSettings* settings);
// Returns the sign of a - b, or none if only one is a time of day. Comparing a value that has a
// zone with one that has none needs `settings`, and is 0A000 if that is null.
SqlResult<std::optional<int>> CompareDatetimes(const TemplateValue& a, const TemplateValue& b,
                                               const FormatSettings* settings);

}  // namespace steno::sql
