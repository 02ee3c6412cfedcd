#include "sql/types/geometry/shape.h"

#include <bit>
#include <cmath>
#include <utility>

#include "sql/types/errors.h"
#include "sql/types/geometry/primitives.h"
#include "sql/types/io.h"
#include "sql/types/scalar_text.h"
#include "sql/types/text/text_util.h"
#include "sql/types/wire_bytes.h"

namespace steno::sql::geo {
namespace {

constexpr size_t kPointBytes = 16;

// The number of points that every value of the type has; none for paths and polygons.
std::optional<size_t> FixedPointsOf(TypeId type) {
  if (type == kPathType || type == kPolygonType) return std::nullopt;
  if (type == kLineType) return 0;
  return type == kPointType || type == kCircleType ? 1 : 2;
}

// Returns none unless `bytes` hold exactly one value.
std::optional<Shape> DecodeShape(TypeId type, std::string_view bytes) {
  WireReader in(bytes);
  const auto number = [&] { return std::bit_cast<double>(in.Int64()); };
  Shape shape{.type = type};
  shape.closed = type == kPolygonType || (type == kPathType && in.Int8() != 0);
  std::optional<size_t> count = FixedPointsOf(type);
  if (!count.has_value()) {
    count = static_cast<uint32_t>(in.Int32());
    if (*count == 0 || *count > in.remaining() / kPointBytes) return std::nullopt;
  }
  for (size_t i = 0; i < *count; ++i) shape.points.push_back({number(), number()});
  if (type == kCircleType) shape.radius = number();
  if (type == kLineType) shape.line = {number(), number(), number()};
  return in.Done() ? std::optional(std::move(shape)) : std::nullopt;
}

bool IsDegenerate(const Line& line) {
  return IsZero(line.a) && IsZero(line.b);
}

class ShapeParser {
 public:
  ShapeParser(TypeId type, std::string_view text) : type_(type), text_(text), rest_(text) {}

  SqlResult<Shape> Run() {
    ASSIGN_OR_RETURN(Shape shape, Read());
    if (!StripBlanks(rest_).empty()) return Invalid();
    return shape;
  }

 private:
  SqlError Invalid() const { return errors::InvalidText(text_, type_); }

  bool At(char c) {
    rest_ = StripBlanks(rest_);
    return rest_.starts_with(c);
  }
  bool Take(char c) {
    if (!At(c)) return false;
    rest_.remove_prefix(1);
    return true;
  }
  SqlStatus Expect(char c) {
    if (Take(c)) return {};
    return Invalid();
  }
  bool AtTwoParentheses() { return At('(') && StripBlanks(rest_.substr(1)).starts_with('('); }

  SqlResult<double> ReadNumber() {
    const std::string_view token = rest_.substr(0, rest_.find_first_of(",()[]<>{}"));
    rest_.remove_prefix(token.size());
    SqlResult<double> number = ParseFloat8(token);
    if (number.has_value() || number.error().sqlstate == sqlstate::kNumericValueOutOfRange) {
      return number;
    }
    return Invalid();
  }

  SqlResult<Point> ReadPoint() {
    const bool enclosed = Take('(');
    Point point;
    ASSIGN_OR_RETURN(point.x, ReadNumber());
    RETURN_IF_ERROR(Expect(','));
    ASSIGN_OR_RETURN(point.y, ReadNumber());
    if (enclosed) RETURN_IF_ERROR(Expect(')'));
    return point;
  }

  // Points, optionally in brackets (an open path) or in parentheses.
  SqlResult<Shape> ReadPoints() {
    const bool open = type_ != kBoxType && type_ != kPolygonType && Take('[');
    const bool only_parenthesis = At('(') && rest_.rfind('(') == 0;
    const bool enclosed = open || ((only_parenthesis || AtTwoParentheses()) && Take('('));
    const char end = open ? ']' : ')';
    Shape shape{.type = type_, .closed = !open};
    do {
      ASSIGN_OR_RETURN(shape.points.emplace_back(), ReadPoint());
    } while (Take(',') || (FixedPointsOf(type_).has_value() && At('(')));
    if (enclosed) RETURN_IF_ERROR(Expect(end));
    return shape;
  }

  SqlResult<Shape> ReadCircle() {
    const bool enclosed = Take('<') || (AtTwoParentheses() && Take('('));
    Shape shape{.type = kCircleType};
    ASSIGN_OR_RETURN(shape.points.emplace_back(), ReadPoint());
    Take(',');
    ASSIGN_OR_RETURN(shape.radius, ReadNumber());
    if (shape.radius < 0 || (enclosed && !Take('>') && !Take(')'))) return Invalid();
    return shape;
  }

  // A, B and C, after the opening brace.
  SqlResult<Shape> ReadCoefficients() {
    Shape shape{.type = kLineType};
    for (double* const coefficient : {&shape.line.a, &shape.line.b, &shape.line.c}) {
      ASSIGN_OR_RETURN(*coefficient, ReadNumber());
      RETURN_IF_ERROR(Expect(coefficient == &shape.line.c ? '}' : ','));
    }
    if (!IsDegenerate(shape.line)) return shape;
    return errors::Make(sqlstate::kInvalidTextRepresentation,
                        "invalid line specification: A and B cannot both be zero");
  }

  SqlResult<Shape> Read() {
    if (type_ == kCircleType) return ReadCircle();
    if (type_ == kLineType && Take('{')) return ReadCoefficients();
    if (type_ == kPointType) {
      ASSIGN_OR_RETURN(const Point point, ReadPoint());
      return Shape{.points = {point}};
    }
    ASSIGN_OR_RETURN(Shape shape, ReadPoints());
    if (type_ == kPathType || type_ == kPolygonType) return shape;
    if (shape.points.size() != 2) return Invalid();
    const Point a = shape.points[0];
    const Point b = shape.points[1];
    if (type_ == kBoxType) return BoxOf(a, b);
    if (type_ == kLsegType) return shape;
    if (!AreSame(a, b)) return Shape{.type = kLineType, .line = LineThrough(a, Slope(a, b))};
    return errors::Make(sqlstate::kInvalidTextRepresentation,
                        "invalid line specification: must be two distinct points");
  }

  const TypeId type_;
  const std::string_view text_;
  std::string_view rest_;
};

// The characters around the text of the shape, or none.
std::string_view BracketsOf(const Shape& shape) {
  if (shape.type == kPointType || shape.type == kBoxType) return "";
  if (shape.type == kLineType) return "{}";
  if (shape.type == kCircleType) return "<>";
  return shape.closed ? "()" : "[]";
}

}  // namespace

Shape BoxOf(Point a, Point b) {
  // NaN counts as the largest number.
  const auto less = [](double x, double y) { return x < y || (std::isnan(y) && !std::isnan(x)); };
  if (less(a.x, b.x)) std::swap(a.x, b.x);
  if (less(a.y, b.y)) std::swap(a.y, b.y);
  return {.type = kBoxType, .points = {a, b}};
}

Shape ToShape(TypeId type, const Datum& value) {
  std::optional<Shape> shape = DecodeShape(type, value.as_string());
  CHECK(shape.has_value()) << "a damaged value of type " << type;
  return *std::move(shape);
}

Datum FromShape(const Shape& shape) {
  std::string bytes;
  const auto append = [&](std::initializer_list<double> numbers) {
    for (const double number : numbers) AppendInt64(std::bit_cast<int64_t>(number), &bytes);
  };
  if (shape.type == kPathType) bytes.push_back(shape.closed ? 1 : 0);
  if (!FixedPointsOf(shape.type).has_value()) {
    AppendInt32(static_cast<int32_t>(shape.points.size()), &bytes);
  }
  for (const Point& point : shape.points) append({point.x, point.y});
  if (shape.type == kCircleType) append({shape.radius});
  if (shape.type == kLineType) append({shape.line.a, shape.line.b, shape.line.c});
  return Datum::String(bytes);
}

SqlResult<Datum> ParseShape(TypeId type, std::string_view text) {
  ASSIGN_OR_RETURN(const Shape shape, ShapeParser(type, text).Run());
  return FromShape(shape);
}

void AppendShape(const Shape& shape, int extra_float_digits, std::string* out) {
  const auto append = [&](std::string_view before, double number) {
    out->append(before);
    AppendFloat8(number, extra_float_digits, out);
  };
  const std::string_view brackets = BracketsOf(shape);
  if (!brackets.empty()) out->push_back(brackets[0]);
  for (const Point& point : shape.points) {
    append(&point == shape.points.data() ? "(" : ",(", point.x);
    append(",", point.y);
    out->push_back(')');
  }
  if (shape.type == kCircleType) append(",", shape.radius);
  if (shape.type == kLineType) {
    append("", shape.line.a);
    append(",", shape.line.b);
    append(",", shape.line.c);
  }
  if (!brackets.empty()) out->push_back(brackets[1]);
}

SqlResult<Datum> ShapeFromWire(TypeId type, std::string_view bytes) {
  const std::optional<Shape> shape = DecodeShape(type, bytes);
  if (!shape.has_value() || shape->radius < 0 || (type == kLineType && IsDegenerate(shape->line))) {
    return errors::InvalidBinary(StrCat("invalid external \"", FormatType(type), "\" value"));
  }
  return FromShape(type == kBoxType ? BoxOf(shape->points[0], shape->points[1]) : *shape);
}

TypeId PartTypeOf(TypeId type) {
  return IsGeometric(type) ? GetType(type).element : TypeId::kInvalid;
}

Datum PartOf(TypeId type, const Datum& value, int64_t index) {
  const std::string_view bytes = value.as_string();
  const size_t size = PartTypeOf(type) == kPointType ? kPointBytes : sizeof(double);
  if (index < 0 || static_cast<size_t>(index) >= bytes.size() / size) return Datum::Null();
  const std::string_view part = bytes.substr(static_cast<size_t>(index) * size, size);
  if (size == kPointBytes) return Datum::String(part);
  return Datum::Double(std::bit_cast<double>(WireReader(part).Int64()));
}

}  // namespace steno::sql::geo
