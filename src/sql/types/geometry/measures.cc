// Sizes, transformations and conversions of one shape.
#include <algorithm>
#include <numbers>

#include "sql/types/errors.h"
#include "sql/types/evaluation_scope.h"
#include "sql/types/geometry/geometry.h"

namespace steno::sql::geo {
namespace {

constexpr int64_t kCornersInCircle = 12;
// A polygon takes 16 bytes a corner.
constexpr int64_t kCornersMax = int64_t{1} << 24;

Point Combine(Point a, char operation, Point b) {
  if (operation == '+') return {a.x + b.x, a.y + b.y};
  if (operation == '-') return {a.x - b.x, a.y - b.y};
  if (operation == '*') return {a.x * b.x - a.y * b.y, a.x * b.y + a.y * b.x};
  const double norm = b.x * b.x + b.y * b.y;
  return {(a.x * b.x + a.y * b.y) / norm, (a.y * b.x - a.x * b.y) / norm};
}

// 22003 if a product that Combine needs leaves the range of a double.
SqlStatus CheckProducts(Point a, Point b) {
  for (const double x : {a.x, a.y}) {
    for (const double y : {b.x, b.y}) {
      if (x == 0 || y == 0 || !std::isfinite(x) || !std::isfinite(y)) continue;
      if (x * y != 0 && std::isfinite(x * y)) continue;
      return errors::Make(
          "22003", x * y == 0 ? "value out of range: underflow" : "value out of range: overflow");
    }
  }
  return {};
}

// A box gives the circle through its corners; a polygon, the one at their mean distance.
Shape CircleOf(const Shape& shape) {
  Shape circle{.type = kCircleType, .points = {Center(shape)}};
  const size_t corners = shape.type == kBoxType ? 1 : shape.points.size();
  for (size_t i = 0; i < corners; ++i) circle.radius += Distance(shape.points[i], circle.points[0]);
  circle.radius /= static_cast<double>(corners);
  return circle;
}

}  // namespace

Bounds BoundsOf(const Shape& shape) {
  if (shape.type == kBoxType) return {shape.points[0], shape.points[1]};
  const Point first = shape.points[0];
  if (shape.type == kCircleType) {
    const Point reach{shape.radius, shape.radius};
    return {Combine(first, '+', reach), Combine(first, '-', reach)};
  }
  Bounds bounds{first, first};
  for (const Point point : shape.points) {
    bounds.high = {std::max(bounds.high.x, point.x), std::max(bounds.high.y, point.y)};
    bounds.low = {std::min(bounds.low.x, point.x), std::min(bounds.low.y, point.y)};
  }
  return bounds;
}

Point Center(const Shape& shape) {
  Point sum = shape.points[0];
  for (size_t i = 1; i < shape.points.size(); ++i) sum = Combine(sum, '+', shape.points[i]);
  const auto count = static_cast<double>(shape.points.size());
  return {sum.x / count, sum.y / count};
}

double Length(const Shape& shape) {
  double length = shape.closed ? Distance(shape.points.back(), shape.points[0]) : 0;
  for (size_t i = 1; i < shape.points.size(); ++i) {
    length += Distance(shape.points[i - 1], shape.points[i]);
  }
  return length;
}

double Area(const Shape& shape) {
  if (shape.type == kCircleType) return shape.radius * shape.radius * std::numbers::pi;
  if (shape.type == kBoxType) {
    const Point size = Combine(shape.points[0], '-', shape.points[1]);
    return size.x * size.y;
  }
  double twice = 0;
  for (size_t i = 0; i < shape.points.size(); ++i) {
    const Point a = shape.points[i];
    const Point b = shape.points[(i + 1) % shape.points.size()];
    twice = twice + a.x * b.y - a.y * b.x;
  }
  return std::abs(twice) / 2;
}

SqlResult<Shape> Transform(Shape shape, char operation, Point by) {
  if (operation == '/' && by.x * by.x + by.y * by.y == 0) return errors::DivisionByZero();
  if (operation == '/') RETURN_IF_ERROR(CheckProducts(by, by));
  for (Point& point : shape.points) {
    if (operation == '*' || operation == '/') RETURN_IF_ERROR(CheckProducts(point, by));
    point = Combine(point, operation, by);
  }
  if (shape.type == kBoxType) return BoxOf(shape.points[0], shape.points[1]);
  if (shape.type != kCircleType) return shape;
  if (operation == '*') shape.radius *= Hypotenuse(by.x, by.y);
  if (operation == '/') shape.radius /= Hypotenuse(by.x, by.y);
  return shape;
}

SqlResult<Shape> Convert(const Shape& shape, TypeId to) {
  if (to == kPointType) return Shape{.points = {Center(shape)}};
  if (to == kCircleType) return CircleOf(shape);
  if (shape.type == kCircleType) {
    if (to == kPolygonType) return PolygonInCircle(shape, kCornersInCircle);
    const double half_side = shape.radius / std::numbers::sqrt2;
    return BoxOf(Combine(shape.points[0], '+', {half_side, half_side}),
                 Combine(shape.points[0], '-', {half_side, half_side}));
  }
  const auto [high, low] = BoundsOf(shape);
  if (to == kBoxType) return BoxOf(high, low);
  if (shape.type == kPathType && !shape.closed) {
    return errors::InvalidParameterValue("open path cannot be converted to polygon");
  }
  Shape out{.type = to, .points = shape.points, .closed = to != kLsegType};
  if (shape.type == kBoxType && out.closed) {
    out.points = {low, {low.x, high.y}, high, {high.x, low.y}};
  }
  return out;
}

SqlResult<Shape> PolygonInCircle(const Shape& circle, int64_t corners) {
  if (IsZero(circle.radius)) {
    return errors::FeatureNotSupported("cannot convert circle with radius zero to polygon");
  }
  if (corners < 2) return errors::InvalidParameterValue("must request at least 2 points");
  if (corners > kCornersMax) return errors::ProgramLimitExceeded("too many points requested");
  Shape polygon{.type = kPolygonType, .closed = true};
  const Point center = circle.points[0];
  const double step = 2 * std::numbers::pi / static_cast<double>(corners);
  for (int64_t i = 0; i < corners; ++i) {
    PollCancel();
    const double angle = step * static_cast<double>(i);
    polygon.points.push_back(
        {center.x - circle.radius * std::cos(angle), center.y + circle.radius * std::sin(angle)});
  }
  return polygon;
}

}  // namespace steno::sql::geo
