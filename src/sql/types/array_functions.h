// Kernels of arrays. See arithmetic.h for what a kernel may expect; elements may be NULL.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "sql/types/datum.h"
#include "sql/types/format_settings.h"
#include "sql/types/sql_error.h"
#include "sql/types/type.h"

namespace steno::sql::kernels {

// array[low:high]...: `bounds` has two a dimension, without a value where one is left out. What is
// beyond the array is left out; the result starts at 1.
Datum ArraySlice(const Datum& array, std::span<const std::optional<int64_t>> bounds);
// The array with `value` at the subscripts, or the elements of `value` in the slice. 2202E.
SqlResult<Datum> ArrayAssign(const Datum& array, std::span<const int64_t> subscripts,
                             const Datum& value);
SqlResult<Datum> ArrayAssignSlice(const Datum& array,
                                  std::span<const std::optional<int64_t>> bounds,
                                  const Datum& value);
// trim_array: without its last elements.
SqlResult<Datum> ArrayTrim(const Datum& array, const Datum& count);
// array_fill: `lengths` has the length of each dimension, `bounds` (null: 1) where it begins.
SqlResult<Datum> ArrayFill(TypeId element, const Datum& value, const Datum& lengths,
                           const Datum& bounds);

SqlResult<Datum> ArrayDims(const Datum& array);  // "[1:2][1:3]"

SqlResult<Datum> ArrayAppend(const Datum& array, const Datum& element);
SqlResult<Datum> ArrayPrepend(const Datum& element, const Datum& array);
SqlResult<Datum> ArrayCat(const Datum& a, const Datum& b);
SqlResult<Datum> ArrayRemove(const Datum& array, const Datum& element);
SqlResult<Datum> ArrayReplace(const Datum& array, const Datum& from, const Datum& to);
SqlResult<Datum> ArrayPositions(const Datum& array, const Datum& element);  // int4[]

// string_to_array(text, delimiter [, null text]) as text[]; a NULL delimiter splits characters.
SqlResult<Datum> StringToArray(const Datum& text, const Datum& delimiter, const Datum& null_text);

}  // namespace steno::sql::kernels
