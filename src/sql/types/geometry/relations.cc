// Containment, intersection and distance.
#include <algorithm>
#include <limits>
#include <vector>

#include "sql/types/evaluation_scope.h"
#include "sql/types/geometry/geometry.h"

namespace steno::sql::geo {
namespace {

Segment SegmentOf(const Shape& lseg) {
  return {lseg.points[0], lseg.points[1]};
}

std::vector<Segment> EdgesOf(const Shape& shape) {
  if (shape.type == kBoxType) {
    const auto [high, low] = BoundsOf(shape);
    const Point upper_left{low.x, high.y};
    const Point lower_right{high.x, low.y};
    return {{low, upper_left}, {high, upper_left}, {low, lower_right}, {high, lower_right}};
  }
  std::vector<Segment> edges;
  if (shape.closed) edges.push_back({shape.points.back(), shape.points[0]});
  for (size_t i = 1; i < shape.points.size(); ++i) {
    edges.push_back({shape.points[i - 1], shape.points[i]});
  }
  return edges;
}

bool BoundsOverlap(const Shape& first, const Shape& second) {
  const Bounds a = BoundsOf(first);
  const Bounds b = BoundsOf(second);
  return IsAtMost(a.low.x, b.high.x) && IsAtMost(b.low.x, a.high.x) &&
         IsAtMost(a.low.y, b.high.y) && IsAtMost(b.low.y, a.high.y);
}

bool BoundsContain(const Shape& outer, const Shape& inner) {
  const Bounds a = BoundsOf(outer);
  const Bounds b = BoundsOf(inner);
  return IsAtMost(b.high.x, a.high.x) && IsAtMost(a.low.x, b.low.x) &&
         IsAtMost(b.high.y, a.high.y) && IsAtMost(a.low.y, b.low.y);
}

// Whether the point is on the outline, or the outline winds around it.
bool Encloses(const Shape& outline, Point point) {
  if (std::isnan(point.y)) return true;  // as in PostgreSQL
  PollCancel(outline.points.size());
  const auto between = [](double a, double b) {
    return IsAtMost(std::min(a, b), 0) && IsAtMost(0, std::max(a, b));
  };
  int64_t windings = 0;
  Point previous = outline.points.back();
  for (const Point corner : outline.points) {
    const Point a{previous.x - point.x, previous.y - point.y};
    const Point b{corner.x - point.x, corner.y - point.y};
    previous = corner;
    const double side = a.x * b.y - b.x * a.y;
    if (IsZero(side) && between(a.x, b.x) && between(a.y, b.y)) return true;
    if (a.y <= 0 && b.y > 0 && side > 0) ++windings;
    if (a.y > 0 && b.y <= 0 && side < 0) --windings;
  }
  return windings != 0;
}

// The outline cuts the segment into pieces, each of which is inside or outside as a whole.
bool Encloses(const Shape& polygon, const Segment& segment) {
  std::vector<Point> cuts = {segment.from, segment.to};
  for (const Segment& edge : EdgesOf(polygon)) {
    if (const std::optional<Point> point = Crossing(segment, edge)) cuts.push_back(*point);
    if (IsOn(edge.to, segment)) cuts.push_back(edge.to);
  }
  if (!std::ranges::all_of(cuts, [&](Point cut) { return std::isfinite(cut.x + cut.y); })) {
    return false;
  }
  std::ranges::sort(cuts, {}, [&](Point cut) { return Distance(segment.from, cut); });
  for (size_t i = 1; i < cuts.size(); ++i) {
    const Point middle{(cuts[i - 1].x + cuts[i].x) / 2, (cuts[i - 1].y + cuts[i].y) / 2};
    if (!Encloses(polygon, middle)) return false;
  }
  return true;
}

bool ContainsPoint(const Shape& shape, Point point) {
  if (shape.type == kLineType) return IsOn(point, shape.line);
  if (shape.type == kCircleType) return Distance(shape.points[0], point) <= shape.radius;
  if (shape.type == kBoxType) {
    const auto [high, low] = BoundsOf(shape);
    return low.x <= point.x && point.x <= high.x && low.y <= point.y && point.y <= high.y;
  }
  if (shape.closed) return Encloses(shape, point);
  return std::ranges::any_of(EdgesOf(shape),
                             [&](const Segment& edge) { return IsOn(point, edge); });
}

template <typename Figure>
bool EdgeCrosses(const std::vector<Segment>& edges, const Figure& figure) {
  PollCancel(edges.size());
  return std::ranges::any_of(
      edges, [&](const Segment& edge) { return Crossing(edge, figure).has_value(); });
}

template <typename Figure>
std::optional<Nearest> NearestOnEdges(const std::vector<Segment>& edges, const Figure& figure) {
  if (edges.empty()) return std::nullopt;
  PollCancel(edges.size());
  Nearest nearest{.distance = std::numeric_limits<double>::quiet_NaN()};
  for (const Segment& edge : edges) nearest.Consider(NearestOn(edge, figure));
  return nearest;
}

Nearest NearestToPoint(const Shape& shape, Point point) {
  if (shape.type == kLineType) return NearestOn(shape.line, point);
  const bool filled = shape.type == kBoxType || shape.type == kPolygonType;
  if (filled && ContainsPoint(shape, point)) return {point};
  if (shape.type == kPointType || shape.type == kCircleType) {
    return {shape.points[0], Distance(shape.points[0], point)};
  }
  return NearestOnEdges(EdgesOf(shape), point).value_or(Nearest{point});
}

std::optional<Nearest> NearestToEdges(const Shape& shape, const Shape& other) {
  const std::vector<Segment> edges = EdgesOf(shape);
  std::optional<Nearest> nearest;
  for (const Segment& edge : EdgesOf(other)) {
    const std::optional<Nearest> one = NearestOnEdges(edges, edge);
    if (!nearest.has_value()) nearest = one;
    if (one.has_value()) nearest->Consider(*one);
  }
  return nearest;
}

// How many times the coefficients of `a` are those of `b`, if the lines are parallel.
double RatioOf(const Line& a, const Line& b) {
  return IsZero(b.a) ? a.b / b.b : a.a / b.a;
}

double SlopeOf(const Shape& shape) {
  return shape.type == kLineType ? Slope(shape.line) : Slope(shape.points[0], shape.points[1]);
}

// Polygons may start at any corner, and run in either direction.
bool HaveSameCorners(const Shape& a, const Shape& b) {
  const size_t count = a.points.size();
  if (count != b.points.size()) return false;
  for (size_t start = 0; start < count; ++start) {
    for (const size_t step : {size_t{1}, count - 1}) {
      size_t i = 0;
      while (i < count && AreSame(a.points[i], b.points[(start + i * step) % count])) ++i;
      if (i == count) return true;
      PollCancel(i + 1);
    }
  }
  return false;
}

}  // namespace

bool AreSame(const Shape& a, const Shape& b) {
  if (a.type == kPolygonType) return HaveSameCorners(a, b);
  const auto identical = [](double x, double y) {
    return x == y || (std::isnan(x) && std::isnan(y));
  };
  if (a.type == kLineType) {
    if (identical(a.line.a, b.line.a) && identical(a.line.b, b.line.b) &&
        identical(a.line.c, b.line.c))
      return true;
    const double ratio = RatioOf(a.line, b.line);
    return AreEqual(a.line.a, ratio * b.line.a) && AreEqual(a.line.b, ratio * b.line.b) &&
           AreEqual(a.line.c, ratio * b.line.c);
  }
  return (AreEqual(a.radius, b.radius) || identical(a.radius, b.radius)) &&
         std::ranges::equal(a.points, b.points, [](Point x, Point y) { return AreSame(x, y); });
}

bool Contains(const Shape& outer, const Shape& inner) {
  if (inner.type == kCircleType) {
    return IsAtMost(Distance(outer.points[0], inner.points[0]), outer.radius - inner.radius);
  }
  if (inner.type == kBoxType) return BoundsContain(outer, inner);
  if (inner.type == kPolygonType) {
    return BoundsContain(outer, inner) &&
           std::ranges::all_of(EdgesOf(inner),
                               [&](const Segment& edge) { return Encloses(outer, edge); });
  }
  return std::ranges::all_of(inner.points,
                             [&](Point point) { return ContainsPoint(outer, point); });
}

bool Intersect(const Shape& a, const Shape& b) {
  if (a.type == kCircleType) {
    return IsAtMost(Distance(a.points[0], b.points[0]), a.radius + b.radius);
  }
  if (a.type == kLineType && b.type == kLineType) return Crossing(a.line, b.line).has_value();
  if (a.type == kLineType) return EdgeCrosses(EdgesOf(b), a.line);
  if (b.type == kLineType) return EdgeCrosses(EdgesOf(a), b.line);
  if (!BoundsOverlap(a, b)) return false;
  if (a.type == kBoxType) return true;
  if (b.type == kBoxType && (ContainsPoint(b, a.points[0]) || ContainsPoint(b, a.points[1]))) {
    return true;
  }
  if (a.type == kPolygonType && (Encloses(a, b.points[0]) || Encloses(b, a.points[0]))) return true;
  const std::vector<Segment> edges = EdgesOf(a);
  return std::ranges::any_of(EdgesOf(b),
                             [&](const Segment& edge) { return EdgeCrosses(edges, edge); });
}

bool AreParallel(const Shape& a, const Shape& b) {
  return a.type == kLineType ? !Intersect(a, b) : AreEqual(SlopeOf(a), SlopeOf(b));
}

bool ArePerpendicular(const Shape& a, const Shape& b) {
  if (a.type == kLsegType) {
    return AreEqual(SlopeOf(a), PerpendicularSlope(b.points[0], b.points[1]));
  }
  if (IsZero(a.line.a) || IsZero(b.line.b)) return IsZero(a.line.a) && IsZero(b.line.b);
  if (IsZero(a.line.b) || IsZero(b.line.a)) return IsZero(a.line.b) && IsZero(b.line.a);
  return AreEqual(a.line.a * b.line.a / (a.line.b * b.line.b), -1);
}

std::optional<double> Distance(const Shape& a, const Shape& b) {
  const auto is_round = [](const Shape& s) {
    return s.type == kPointType || s.type == kCircleType;
  };
  if (is_round(a)) {
    return std::max(NearestToPoint(b, a.points[0]).distance - (a.radius + b.radius), 0.0);
  }
  if (is_round(b) || (b.type == kLsegType && a.type != kLsegType)) return Distance(b, a);
  if (a.type == kBoxType) return Distance(Center(a), Center(b));
  if (a.type == kLineType) {
    if (Intersect(a, b)) return 0;
    return std::abs(a.line.c - RatioOf(a.line, b.line) * b.line.c) / Hypotenuse(a.line.a, a.line.b);
  }
  if (b.type == kLineType) return NearestOn(SegmentOf(a), b.line).distance;
  if ((b.type == kBoxType || b.type == kPolygonType) && Intersect(a, b)) return 0;
  const std::optional<Nearest> nearest =
      b.type == kBoxType ? NearestToEdges(b, a) : NearestToEdges(a, b);
  return nearest.has_value() ? std::optional(nearest->distance) : std::nullopt;
}

std::optional<Shape> NearestPoint(const Shape& to, const Shape& on) {
  Nearest nearest;
  if (to.type == kPointType) {
    nearest = NearestToPoint(on, to.points[0]);
  } else if (on.type == kBoxType) {
    nearest = Intersect(to, on) ? NearestOn(SegmentOf(to), Center(on)) : *NearestToEdges(on, to);
  } else if (SlopeOf(to) == SlopeOf(on)) {
    return std::nullopt;
  } else {
    nearest = to.type == kLineType ? NearestOn(SegmentOf(on), to.line)
                                   : NearestOn(SegmentOf(on), SegmentOf(to));
  }
  if (std::isnan(nearest.distance)) return std::nullopt;
  return Shape{.points = {nearest.point}};
}

std::optional<Shape> Intersection(const Shape& a, const Shape& b) {
  if (a.type == kBoxType) {
    if (!BoundsOverlap(a, b)) return std::nullopt;
    const Bounds p = BoundsOf(a);
    const Bounds q = BoundsOf(b);
    return BoxOf({std::min(p.high.x, q.high.x), std::min(p.high.y, q.high.y)},
                 {std::max(p.low.x, q.low.x), std::max(p.low.y, q.low.y)});
  }
  const std::optional<Point> point =
      a.type == kLineType ? Crossing(a.line, b.line) : Crossing(SegmentOf(a), SegmentOf(b));
  return point.has_value() ? std::optional(Shape{.points = {*point}}) : std::nullopt;
}

}  // namespace steno::sql::geo
