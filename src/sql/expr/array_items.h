// An array as a list along its first dimension, for the functions that reorder it.
#pragma once

#include <span>
#include <vector>

#include "sql/types/values.h"

namespace steno::sql {

// Each item is one element, or all elements of a subarray.
using ArrayItems = std::vector<std::span<const Datum>>;

// The result points into `array`.
ArrayItems ItemsOf(const ArrayValue& array);
// Returns an array of the same type and bounds, with these of its items.
ArrayValue WithItems(const ArrayValue& array, const ArrayItems& items);

}  // namespace steno::sql
