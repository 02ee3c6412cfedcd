// The geometric types and their formats. A Datum holds a shape as a string in its binary wire form.
// None of them has an order, so none can be a key. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "absl/container/inlined_vector.h"
#include "sql/types/datum.h"
#include "sql/types/sql_error.h"
#include "sql/types/type.h"

namespace steno::sql {

inline constexpr TypeId kPointType{600};
inline constexpr TypeId kLsegType{601};
inline constexpr TypeId kPathType{602};
inline constexpr TypeId kBoxType{603};
inline constexpr TypeId kPolygonType{604};
inline constexpr TypeId kLineType{628};
inline constexpr TypeId kCircleType{718};
inline constexpr TypeCategory kGeometricCategory{'G'};

inline bool IsGeometric(TypeId type) {
  return (type >= kPointType && type <= kPolygonType) || type == kLineType || type == kCircleType;
}

// What separates the elements of an array in its text. The text of a box has unquoted commas.
inline char ArrayDelimiterOf(TypeId element) {
  return element == kBoxType ? ';' : ',';
}

namespace geo {

struct Point {
  double x = 0;
  double y = 0;
};

// a * x + b * y + c = 0.
struct Line {
  double a = 0;
  double b = 0;
  double c = 0;
};

struct Shape {
  TypeId type = kPointType;
  // A box has its upper right corner, then its lower left one. A circle has its center.
  absl::InlinedVector<Point, 2> points = {};
  bool closed = false;  // true for a polygon
  double radius = 0;
  Line line = {};
};

Shape BoxOf(Point a, Point b);

Shape ToShape(TypeId type, const Datum& value);
Datum FromShape(const Shape& shape);

// 22P02, or 22003 for a number that is out of range.
SqlResult<Datum> ParseShape(TypeId type, std::string_view text);
void AppendShape(const Shape& shape, int extra_float_digits, std::string* out);
SqlResult<Datum> ShapeFromWire(TypeId type, std::string_view bytes);

// The type of value[n], or kInvalid if the type has no subscripts.
TypeId PartTypeOf(TypeId type);
// value[index], counted from 0. NULL if there is no such part.
Datum PartOf(TypeId type, const Datum& value, int64_t index);

}  // namespace geo
}  // namespace steno::sql
