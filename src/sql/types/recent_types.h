// Built-in types that release 0.3 did not have. Users may have given their own objects these names,
// and older nodes cannot read the values.
#pragma once

#include "sql/types/geometry/shape.h"
#include "sql/types/money.h"
#include "sql/types/text/ltree.h"
#include "sql/types/vector/vector_types.h"

namespace steno::sql {

// The name of a cursor, as a string.
inline constexpr TypeId kRefcursorType{1790};
inline constexpr TypeId kAnyCompatibleNonArray{5079};

// True for their arrays, too.
inline bool IsRecentType(TypeId type) {
  if (IsTrueArray(type)) type = ElementOf(type);
  return IsGeometric(type) || IsOfLtree(type) || IsVectorType(type) || type == kMoneyType ||
         type == kRefcursorType || type == kAnyCompatibleNonArray;
}

}  // namespace steno::sql
