#include "sql/types/geometry/primitives.h"

#include <algorithm>
#include <limits>

namespace steno::sql::geo {
namespace {

constexpr double kVerticalSlope = std::numeric_limits<double>::infinity();

// Turns -0 into 0.
double WithoutZeroSign(double number) {
  return number == 0 ? 0 : number;
}

Line LineOf(const Segment& segment) {
  return LineThrough(segment.from, Slope(segment.from, segment.to));
}

}  // namespace

// std::hypot rounds differently, and the last digit of a distance would differ from PostgreSQL's.
double Hypotenuse(double x, double y) {
  if (!std::isfinite(x) || !std::isfinite(y)) return std::hypot(x, y);
  const double longer = std::max(std::abs(x), std::abs(y));
  if (longer == 0) return 0;
  const double ratio = std::min(std::abs(x), std::abs(y)) / longer;
  return longer * std::sqrt(1 + ratio * ratio);
}

double Distance(Point a, Point b) {
  return Hypotenuse(a.x - b.x, a.y - b.y);
}

bool AreSame(Point a, Point b) {
  const auto same = [](double x, double y) {
    return AreEqual(x, y) || (std::isnan(x) && std::isnan(y));
  };
  return same(a.x, b.x) && same(a.y, b.y);
}

double Slope(Point a, Point b) {
  if (AreEqual(a.x, b.x)) return kVerticalSlope;
  return AreEqual(a.y, b.y) ? 0 : (a.y - b.y) / (a.x - b.x);
}

double Slope(const Line& line) {
  if (IsZero(line.a)) return 0;
  return IsZero(line.b) ? kVerticalSlope : line.a / -line.b;
}

double PerpendicularSlope(Point a, Point b) {
  if (AreEqual(a.x, b.x)) return 0;
  return AreEqual(a.y, b.y) ? kVerticalSlope : (a.x - b.x) / (b.y - a.y);
}

Line LineThrough(Point point, double slope) {
  if (std::isinf(slope)) return {-1, 0, point.x};
  if (slope == 0) return {0, -1, point.y};
  return {slope, -1, WithoutZeroSign(point.y - slope * point.x)};
}

bool IsOn(Point point, const Line& line) {
  return IsZero(line.a * point.x + line.b * point.y + line.c);
}

bool IsOn(Point point, const Segment& segment) {
  return AreEqual(Distance(point, segment.from) + Distance(point, segment.to),
                  Distance(segment.from, segment.to));
}

std::optional<Point> Crossing(const Line& a, const Line& b) {
  // Only a line that is not vertical gives y for an x.
  if (IsZero(a.b)) return IsZero(b.b) ? std::nullopt : Crossing(b, a);
  if (AreEqual(b.a, a.a * (b.b / a.b))) return std::nullopt;
  const double x = (a.b * b.c - b.b * a.c) / (a.a * b.b - b.a * a.b);
  return Point{WithoutZeroSign(x), WithoutZeroSign(-(a.a * x + a.c) / a.b)};
}

std::optional<Point> Crossing(const Segment& segment, const Line& line) {
  const std::optional<Point> point = Crossing(LineOf(segment), line);
  if (!point.has_value() || !IsOn(*point, segment)) return std::nullopt;
  // An end has no rounding error.
  if (AreSame(*point, segment.from)) return segment.from;
  return AreSame(*point, segment.to) ? segment.to : *point;
}

std::optional<Point> Crossing(const Segment& a, const Segment& b) {
  const std::optional<Point> point = Crossing(a, LineOf(b));
  return point.has_value() && IsOn(*point, b) ? point : std::nullopt;
}

Nearest NearestOn(const Line& line, Point point) {
  const double slope = IsZero(line.a) ? kVerticalSlope : IsZero(line.b) ? 0 : line.b / line.a;
  const std::optional<Point> foot = Crossing(LineThrough(point, slope), line);
  if (!foot.has_value()) return {point, std::numeric_limits<double>::quiet_NaN()};
  return {*foot, Distance(*foot, point)};
}

Nearest NearestOn(const Segment& segment, const Line& line) {
  if (const std::optional<Point> point = Crossing(segment, line)) return {*point};
  Nearest nearest{segment.to, NearestOn(line, segment.to).distance};
  nearest.Consider({segment.from, NearestOn(line, segment.from).distance});
  return nearest;
}

Nearest NearestOn(const Segment& segment, Point point) {
  const Line perpendicular = LineThrough(point, PerpendicularSlope(segment.from, segment.to));
  const Point foot = NearestOn(segment, perpendicular).point;
  return {foot, Distance(foot, point)};
}

Nearest NearestOn(const Segment& segment, const Segment& other) {
  if (const std::optional<Point> point = Crossing(segment, other)) return {*point};
  Nearest nearest = NearestOn(segment, other.from);
  nearest.Consider(NearestOn(segment, other.to));
  for (const Point end : {segment.from, segment.to}) {
    nearest.Consider({end, NearestOn(other, end).distance});
  }
  return nearest;
}

}  // namespace steno::sql::geo
