// The methods of jsonpath that convert an item to another type, such as .integer(). Pure.
#pragma once

#include <optional>
#include <string_view>

#include "sql/types/datetime/datetime_template.h"
#include "sql/types/json/json.h"
#include "sql/types/json/json_path.h"

namespace steno::sql {

// How many integers the method takes at most. None if it is no method of this file.
std::optional<size_t> ArgumentsOfConversion(std::string_view method);

// For .bigint(), .boolean(), .decimal(), .integer(), .number() and .string(). 22036.
// `is_datetime`: the item is a string that stands for a date or a time.
SqlResult<JsonValue> ConvertJsonItem(const JsonPathNode& method, const JsonValue& item,
                                     bool is_datetime);

// The result of .date(), .time(), .time_tz(), .timestamp() or .timestamp_tz(); else kInvalid.
TypeId DatetimeTypeOfMethod(std::string_view method);
// 22031 if the text has another form. 0A000 if the result depends on the zone and `zone` is null.
SqlResult<TemplateValue> ConvertJsonDatetime(const JsonPathNode& method, std::string_view text,
                                             const FormatSettings* zone);

}  // namespace steno::sql
