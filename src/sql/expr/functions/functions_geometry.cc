// The functions and operators of the geometric types. Those that convert one type to another are
// casts (types/cast_table.cc).
#include <algorithm>
#include <cmath>
#include <optional>

#include "absl/container/inlined_vector.h"
#include "sql/expr/function_lists.h"
#include "sql/types/errors.h"
#include "sql/types/geometry/geometry.h"
#include "sql/types/text/text_util.h"

namespace steno::sql {
namespace {

using geo::Shape;

// One call: its arguments as shapes, and the conversion of its result.
class ShapeCall {
 public:
  explicit ShapeCall(CallFrame& frame) : frame_(frame), shapes_(frame.size) {
    for (size_t i = 0; i < frame.size; ++i) {
      const TypeId type = frame.call->function->params[i];
      if (IsGeometric(type)) shapes_[i] = geo::ToShape(type, frame.arg(i));
      if (type == TypeId::kFloat8) shapes_[i].radius = frame.arg(i).as_double();
    }
  }

  std::string_view name() const { return frame_.call->function->name; }
  const Datum& arg(size_t i) const { return frame_.arg(i); }
  const Shape& left() const { return shapes_.front(); }
  const Shape& right() const { return shapes_.back(); }

  Datum Give(double number) const {
    return std::isinf(number) && HasFiniteArguments() ? Overflow() : Datum::Double(number);
  }
  Datum Give(const Shape& shape) const {
    return !IsFinite(shape) && HasFiniteArguments() ? Overflow() : geo::FromShape(shape);
  }
  Datum Give(const SqlResult<Shape>& shape) const {
    return shape.has_value() ? Give(*shape) : Fail(shape.error());
  }
  template <typename T>
  Datum Give(const std::optional<T>& value) const {
    return value.has_value() ? Give(*value) : Datum::Null();
  }
  Datum Fail(SqlError error) const { return frame_.Fail(std::move(error)); }

 private:
  static bool IsFinite(const Shape& shape) {
    const auto is_finite = [](geo::Point p) { return std::isfinite(p.x) && std::isfinite(p.y); };
    return std::isfinite(shape.radius) && std::isfinite(shape.line.c) &&
           is_finite({shape.line.a, shape.line.b}) && std::ranges::all_of(shape.points, is_finite);
  }
  bool HasFiniteArguments() const { return std::ranges::all_of(shapes_, IsFinite); }
  Datum Overflow() const { return Fail(errors::NumericOutOfRange("value out of range: overflow")); }

  CallFrame& frame_;
  absl::InlinedVector<Shape, 2> shapes_;
};

template <Datum (*kFunction)(const ShapeCall&)>
Datum OnShapes(CallFrame& f) {
  return kFunction(ShapeCall(f));
}

// <<, &<, |>> and their kin compare the bounds along one axis.
Datum ComparePlaces(const ShapeCall& call) {
  const std::string_view name = call.name();
  const bool vertical = name.find_first_of("|^") != std::string_view::npos;
  const bool mirrored = name.find('>') != std::string_view::npos;
  const auto extent = [&](const Shape& shape) {
    const auto [high, low] = geo::BoundsOf(shape);
    const double from = vertical ? low.y : low.x;
    const double to = vertical ? high.y : high.x;
    return mirrored ? std::pair(-to, -from) : std::pair(from, to);
  };
  const double end = extent(call.left()).second;
  const auto [other_begin, other_end] = extent(call.right());
  const double tolerance = call.left().type == kPolygonType ? 0 : geo::kTolerance;
  if (name.find('&') != std::string_view::npos) return Datum::Bool(end <= other_end + tolerance);
  const bool may_touch = name.ends_with('^') && call.left().type == kBoxType;
  return Datum::Bool(may_touch ? end <= other_begin + tolerance : end + tolerance < other_begin);
}

Datum CompareSizes(const ShapeCall& call) {
  const auto size = [](const Shape& shape) {
    if (shape.type == kPathType) return static_cast<double>(shape.points.size());
    return shape.type == kLsegType ? geo::Length(shape) : geo::Area(shape);
  };
  const double a = size(call.left());
  const double b = size(call.right());
  const std::string_view name = call.name();
  return Datum::Bool((name.starts_with('<') && geo::IsLess(a, b)) ||
                     (name.ends_with('=') && geo::AreEqual(a, b)) ||
                     (name.find('>') != std::string_view::npos && geo::IsLess(b, a)));
}

Datum ShapesAreSame(const ShapeCall& call) {
  return Datum::Bool(geo::AreSame(call.left(), call.right()) != (call.name() == "<>"));
}
Datum ShapeContains(const ShapeCall& call) {
  return Datum::Bool(call.name() == "@>" ? geo::Contains(call.left(), call.right())
                                         : geo::Contains(call.right(), call.left()));
}
Datum ShapesIntersect(const ShapeCall& call) {
  return Datum::Bool(geo::Intersect(call.left(), call.right()));
}
Datum ShapesAreParallel(const ShapeCall& call) {
  return Datum::Bool(geo::AreParallel(call.left(), call.right()));
}
Datum ShapesArePerpendicular(const ShapeCall& call) {
  return Datum::Bool(geo::ArePerpendicular(call.left(), call.right()));
}
// Takes a line, a segment or two points.
Datum IsAlongAxis(const ShapeCall& call) {
  const bool horizontal = call.name() == "?-" || call.name() == "ishorizontal";
  const Shape& first = call.left();
  if (first.type == kLineType)
    return Datum::Bool(geo::IsZero(horizontal ? first.line.a : first.line.b));
  const geo::Point a = first.points.front();
  const geo::Point b = call.right().points.back();
  return Datum::Bool(horizontal ? geo::AreEqual(a.y, b.y) : geo::AreEqual(a.x, b.x));
}
Datum PathIsClosed(const ShapeCall& call) {
  return Datum::Bool(call.left().closed == (call.name() == "isclosed"));
}

Datum DistanceOfShapes(const ShapeCall& call) {
  return call.Give(geo::Distance(call.left(), call.right()));
}
Datum LengthOfShape(const ShapeCall& call) {
  return call.Give(geo::Length(call.left()));
}
Datum AreaOfShape(const ShapeCall& call) {
  if (call.left().type == kPathType && !call.left().closed) return Datum::Null();
  return call.Give(geo::Area(call.left()));
}
Datum SideOfBox(const ShapeCall& call) {
  const auto [high, low] = geo::BoundsOf(call.left());
  return call.Give(call.name() == "width" ? high.x - low.x : high.y - low.y);
}
Datum SizeOfCircle(const ShapeCall& call) {
  return call.Give(call.left().radius * (call.name() == "diameter" ? 2 : 1));
}
Datum SlopeOfPoints(const ShapeCall& call) {
  return Datum::Double(geo::Slope(call.left().points[0], call.right().points[0]));
}
Datum CountCorners(const ShapeCall& call) {
  return Datum::Int(std::ssize(call.left().points));
}

Datum CenterOfShape(const ShapeCall& call) {
  return call.Give(geo::Convert(call.left(), kPointType));
}
Datum DiagonalOfBox(const ShapeCall& call) {
  return call.Give(geo::Convert(call.left(), kLsegType));
}
Datum NearestPointOfShape(const ShapeCall& call) {
  return call.Give(geo::NearestPoint(call.left(), call.right()));
}
Datum IntersectionOfShapes(const ShapeCall& call) {
  return call.Give(geo::Intersection(call.left(), call.right()));
}
Datum TransformShape(const ShapeCall& call) {
  return call.Give(geo::Transform(call.left(), call.name()[0], call.right().points[0]));
}
Datum JoinPaths(const ShapeCall& call) {
  if (call.left().closed || call.right().closed) return Datum::Null();
  Shape path = call.left();
  path.points.insert(path.points.end(), call.right().points.begin(), call.right().points.end());
  return call.Give(path);
}
Datum OpenOrClosePath(const ShapeCall& call) {
  Shape path = call.left();
  path.closed = call.name() == "pclose";
  return call.Give(path);
}

Datum MakePointShape(const ShapeCall& call) {
  return call.Give(Shape{.points = {{call.arg(0).as_double(), call.arg(1).as_double()}}});
}
Datum MakeCircleShape(const ShapeCall& call) {
  const double radius = call.arg(1).as_double();
  if (radius < 0) return call.Fail(errors::InvalidParameterValue("radius must not be negative"));
  return call.Give(Shape{.type = kCircleType, .points = call.left().points, .radius = radius});
}
Datum MakePolygonShape(const ShapeCall& call) {
  return call.Give(geo::PolygonInCircle(call.right(), call.arg(0).as_int()));
}
Datum ShapeOfTwoPoints(const ShapeCall& call) {
  const geo::Point a = call.left().points[0];
  const geo::Point b = call.right().points[0];
  if (call.name() == "box") return call.Give(geo::BoxOf(a, b));
  if (call.name() == "lseg") return call.Give(Shape{.type = kLsegType, .points = {a, b}});
  if (geo::AreSame(a, b)) {
    return call.Fail(
        errors::InvalidParameterValue("invalid line specification: must be two distinct points"));
  }
  return call.Give(Shape{.type = kLineType, .line = geo::LineThrough(a, geo::Slope(a, b))});
}
Datum BoxAroundBoxes(const ShapeCall& call) {
  Shape corners{.type = kPolygonType, .points = call.left().points};
  for (const geo::Point point : call.right().points) corners.points.push_back(point);
  return call.Give(geo::Convert(corners, kBoxType));
}

// Types are letters here: p point, s segment, h path, b box, g polygon, l line, c circle,
// d double precision, i integer, t truth.
TypeId TypeOfLetter(char letter) {
  constexpr std::string_view kLetters = "pshbglcdit";
  constexpr TypeId kTypes[] = {kPointType,    kLsegType,    kPathType,   kBoxType,
                               kPolygonType,  kLineType,    kCircleType, TypeId::kFloat8,
                               TypeId::kInt4, TypeId::kBool};
  return kTypes[kLetters.find(letter)];
}

// Defines each of the names for each of the parameter lists.
struct ShapeFunctions {
  std::string_view names;
  std::string_view parameters;
  char result;  // '=': the type of the first parameter
  Kernel kernel;
};
constexpr ShapeFunctions kShapeFunctions[] = {
    {"<< >> <<| |>>", "pp bb gg cc", 't', OnShapes<ComparePlaces>},
    {"&< &> &<| |&>", "bb gg cc", 't', OnShapes<ComparePlaces>},
    {"<^ >^", "pp bb", 't', OnShapes<ComparePlaces>},
    {"< <= > >=", "ss hh bb cc", 't', OnShapes<CompareSizes>},
    {"=", "hh bb cc", 't', OnShapes<CompareSizes>},
    {"<>", "cc", 't', OnShapes<CompareSizes>},
    {"=", "ss ll", 't', OnShapes<ShapesAreSame>},
    {"<>", "pp ss", 't', OnShapes<ShapesAreSame>},
    {"~=", "pp bb gg cc", 't', OnShapes<ShapesAreSame>},
    {"@>", "hp bp bb gp gg cp cc", 't', OnShapes<ShapeContains>},
    {"<@", "ps ph pb pg pl pc sb sl bb gg cc", 't', OnShapes<ShapeContains>},
    {"&&", "bb gg cc", 't', OnShapes<ShapesIntersect>},
    {"?#", "ss sb sl hh bb ll lb", 't', OnShapes<ShapesIntersect>},
    {"?|| isparallel", "ss ll", 't', OnShapes<ShapesAreParallel>},
    {"?-| isperp", "ss ll", 't', OnShapes<ShapesArePerpendicular>},
    {"?- ?| ishorizontal isvertical", "s l pp", 't', OnShapes<IsAlongAxis>},
    {"isclosed isopen", "h", 't', OnShapes<PathIsClosed>},
    {"<->", "pp ps ph pb pg pl pc sp ss sb sl hp hh bp bs bb gp gg gc lp ls ll cp cg cc", 'd',
     OnShapes<DistanceOfShapes>},
    {"@-@ length", "s h", 'd', OnShapes<LengthOfShape>},
    {"area", "h b c", 'd', OnShapes<AreaOfShape>},
    {"width height", "b", 'd', OnShapes<SideOfBox>},
    {"radius diameter", "c", 'd', OnShapes<SizeOfCircle>},
    {"slope", "pp", 'd', OnShapes<SlopeOfPoints>},
    {"# npoints", "h g", 'i', OnShapes<CountCorners>},
    {"@@", "s b g c", 'p', OnShapes<CenterOfShape>},
    {"center", "b c", 'p', OnShapes<CenterOfShape>},
    {"diagonal", "b", 's', OnShapes<DiagonalOfBox>},
    {"##", "ps pb pl ss sb ls", 'p', OnShapes<NearestPointOfShape>},
    {"#", "ss ll", 'p', OnShapes<IntersectionOfShapes>},
    {"#", "bb", 'b', OnShapes<IntersectionOfShapes>},
    {"+ - * /", "pp hp bp cp", '=', OnShapes<TransformShape>},
    {"+", "hh", 'h', OnShapes<JoinPaths>},
    {"pclose popen", "h", 'h', OnShapes<OpenOrClosePath>},
    {"point", "dd", 'p', OnShapes<MakePointShape>},
    {"circle", "pd", 'c', OnShapes<MakeCircleShape>},
    {"polygon", "ic", 'g', OnShapes<MakePolygonShape>},
    {"box", "pp", 'b', OnShapes<ShapeOfTwoPoints>},
    {"lseg", "pp", 's', OnShapes<ShapeOfTwoPoints>},
    {"line", "pp", 'l', OnShapes<ShapeOfTwoPoints>},
    {"bound_box", "bb", 'b', OnShapes<BoxAroundBoxes>},
};

}  // namespace

void AddGeometryFunctions(FunctionList* out) {
  for (const ShapeFunctions& row : kShapeFunctions) {
    for (const std::string_view name : SplitAny(row.names, " ")) {
      for (const std::string_view letters : SplitAny(row.parameters, " ")) {
        const TypeId result = TypeOfLetter(row.result == '=' ? letters[0] : row.result);
        FunctionDef& def = out->emplace_back(Fn(name, {}, result, row.kernel));
        for (const char letter : letters) def.params.push_back(TypeOfLetter(letter));
        def.is_operator = !absl::ascii_isalpha(name[0]);
      }
    }
  }
}

}  // namespace steno::sql
