// Measures of shapes, and relations between them. Each function takes the combinations of types for
// which PostgreSQL has the operator or function. Pure.
#pragma once

#include <optional>

#include "sql/types/geometry/primitives.h"
#include "sql/types/geometry/shape.h"

namespace steno::sql::geo {

// The smallest box around the shape.
struct Bounds {
  Point high;
  Point low;
};
Bounds BoundsOf(const Shape& shape);

Point Center(const Shape& shape);
double Length(const Shape& shape);
double Area(const Shape& shape);

bool AreSame(const Shape& a, const Shape& b);
bool Contains(const Shape& outer, const Shape& inner);
bool Intersect(const Shape& a, const Shape& b);
// For two segments or two lines.
bool AreParallel(const Shape& a, const Shape& b);
bool ArePerpendicular(const Shape& a, const Shape& b);

// None if a path has no segment to measure from.
std::optional<double> Distance(const Shape& a, const Shape& b);
// The point of `on` that is nearest to `to`. None if they are parallel.
std::optional<Shape> NearestPoint(const Shape& to, const Shape& on);
// What two segments, lines or boxes have in common.
std::optional<Shape> Intersection(const Shape& a, const Shape& b);

// Applies + - * or / to all points, taken as complex numbers. 22012.
SqlResult<Shape> Transform(Shape shape, char operation, Point by);
// The casts between the types.
SqlResult<Shape> Convert(const Shape& shape, TypeId to);
SqlResult<Shape> PolygonInCircle(const Shape& circle, int64_t corners);

}  // namespace steno::sql::geo
