// Templates of numbers such as 'FM999,990.00', for to_char() and to_number(). Pure.
#pragma once

#include "sql/types/datum.h"
#include "sql/types/sql_error.h"
#include "sql/types/type.h"

namespace steno::sql::kernels {

// to_char(value, template) of an int4, int8, numeric, float4 or float8.
SqlResult<Datum> NumberToChar(TypeId type, const Datum& value, const Datum& pattern);
// NULL for an empty template.
SqlResult<Datum> TextToNumber(const Datum& text, const Datum& pattern);

}  // namespace steno::sql::kernels
