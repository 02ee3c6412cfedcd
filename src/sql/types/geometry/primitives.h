// Points, lines and segments in the plane. As in PostgreSQL, most comparisons take numbers that
// differ by at most kTolerance for equal. Pure.
#pragma once

#include <cmath>
#include <optional>

#include "sql/types/geometry/shape.h"

namespace steno::sql::geo {

inline constexpr double kTolerance = 1e-6;

inline bool IsZero(double a) {
  return std::abs(a) <= kTolerance;
}
inline bool AreEqual(double a, double b) {
  return a == b || IsZero(a - b);
}
inline bool IsLess(double a, double b) {
  return a + kTolerance < b;
}
inline bool IsAtMost(double a, double b) {
  return a <= b + kTolerance;
}

struct Segment {
  Point from;
  Point to;
};

// A point of one figure, and its distance from another.
struct Nearest {
  Point point;
  double distance = 0;

  // Takes `other` if that is nearer.
  void Consider(const Nearest& other) {
    if (other.distance < distance || (std::isnan(distance) && !std::isnan(other.distance)))
      *this = other;
  }
};

double Hypotenuse(double x, double y);
double Distance(Point a, Point b);
bool AreSame(Point a, Point b);

// Infinite if the direction is vertical.
double Slope(Point a, Point b);
double Slope(const Line& line);
double PerpendicularSlope(Point a, Point b);
Line LineThrough(Point point, double slope);

bool IsOn(Point point, const Line& line);
bool IsOn(Point point, const Segment& segment);

// None for parallel figures, even if they overlap.
std::optional<Point> Crossing(const Line& a, const Line& b);
std::optional<Point> Crossing(const Segment& segment, const Line& line);
std::optional<Point> Crossing(const Segment& a, const Segment& b);

// The point of the first figure that is nearest to the second.
Nearest NearestOn(const Line& line, Point point);
Nearest NearestOn(const Segment& segment, const Line& line);
Nearest NearestOn(const Segment& segment, Point point);
Nearest NearestOn(const Segment& segment, const Segment& other);

}  // namespace steno::sql::geo
