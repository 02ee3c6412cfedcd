// The cluster format that added each built-in type. Older nodes cannot read its values, and users
// may have given its name to their own objects.
#pragma once

#include "base/cluster_format.h"
#include "sql/types/geometry/shape.h"
#include "sql/types/money.h"
#include "sql/types/text/ltree.h"
#include "sql/types/vector/vector_types.h"

namespace steno::sql {

// The name of a cursor, as a string.
inline constexpr TypeId kRefcursorType{1790};
inline constexpr TypeId kAnyCompatibleNonArray{5079};
inline constexpr TypeId kEventTriggerType{3838};
// The last column of pg_event_trigger_ddl_commands(). It has no value but NULL.
inline constexpr TypeId kDdlCommandType{32};

// An array has the format of its element. Types from before format 7 count as kFirst.
inline ClusterFormat FormatThatAdded(TypeId type) {
  if (IsTrueArray(type)) type = ElementOf(type);
  if (IsGeometric(type) || IsOfLtree(type) || IsVectorType(type) || type == kMoneyType ||
      type == kRefcursorType || type == kAnyCompatibleNonArray) {
    return ClusterFormat::kBoundRoutines;
  }
  if (type == kEventTriggerType || type == kDdlCommandType) return ClusterFormat::kEighth;
  return ClusterFormat::kFirst;
}

// Whether any format after the first added the type. Do not use it to decide what may be stored.
inline bool IsAddedType(TypeId type) {
  return FormatThatAdded(type) > ClusterFormat::kFirst;
}

}  // namespace steno::sql
