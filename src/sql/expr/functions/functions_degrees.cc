// Angles in degrees, which are exact at multiples of 30 and 45 as in PostgreSQL, and inverses of
// the hyperbolic functions.
#include <cmath>

#include "sql/expr/function_lists.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

using enum TypeId;

constexpr double kRadians = M_PI / 180;

// What the library gives for the angles that are to be exact. Dividing by it leaves no rest.
double SineOf30() {
  static const double value = std::sin(30 * kRadians);
  return value;
}
double OneMinusCosineOf60() {
  static const double value = 1 - std::cos(60 * kRadians);
  return value;
}
double ArcSineOfHalf() {
  static const double value = std::asin(0.5);
  return value;
}
double ArcCosineOfHalf() {
  static const double value = std::acos(0.5);
  return value;
}
double ArcTangentOfOne() {
  static const double value = std::atan(1.0);
  return value;
}

double SineTo30(double x) {
  return std::sin(x * kRadians) / SineOf30() / 2;
}
double CosineTo60(double x) {
  return 1 - (1 - std::cos(x * kRadians)) / OneMinusCosineOf60() / 2;
}
// From 0 to 90 degrees.
double Sine(double x) {
  return x <= 30 ? SineTo30(x) : CosineTo60(90 - x);
}
double Cosine(double x) {
  return x <= 60 ? CosineTo60(x) : SineTo30(90 - x);
}
double ArcSine(double x) {
  return x <= 0.5 ? std::asin(x) / ArcSineOfHalf() * 30
                  : 90 - std::acos(x) / ArcCosineOfHalf() * 60;
}
double ArcCosine(double x) {
  return x <= 0.5 ? 90 - std::asin(x) / ArcSineOfHalf() * 30
                  : std::acos(x) / ArcCosineOfHalf() * 60;
}

// An angle as one of up to 90 degrees, and the signs that the functions have where it was.
struct Folded {
  double angle;
  double sine_sign = 1;
  double cosine_sign = 1;
};
Folded Fold(double x) {
  Folded out{std::fmod(x, 360)};
  if (out.angle < 0) {
    out.angle = -out.angle;
    out.sine_sign = -1;
  }
  if (out.angle > 180) {
    out.angle = 360 - out.angle;
    out.sine_sign = -out.sine_sign;
  }
  if (out.angle > 90) {
    out.angle = 180 - out.angle;
    out.cosine_sign = -1;
  }
  return out;
}

double SineOfDegrees(double x) {
  const Folded f = Fold(x);
  return f.sine_sign * Sine(f.angle);
}
double CosineOfDegrees(double x) {
  const Folded f = Fold(x);
  return f.cosine_sign * Cosine(f.angle);
}
// Adding zero takes the sign from a zero.
double TangentOfDegrees(double x) {
  static const double of_45 = Sine(45) / Cosine(45);
  const Folded f = Fold(x);
  return f.sine_sign * f.cosine_sign * (Sine(f.angle) / Cosine(f.angle) / of_45) + 0.0;
}
double CotangentOfDegrees(double x) {
  static const double of_45 = Cosine(45) / Sine(45);
  const Folded f = Fold(x);
  return f.sine_sign * f.cosine_sign * (Cosine(f.angle) / Sine(f.angle) / of_45) + 0.0;
}
double Cotangent(double x) {
  return 1 / std::tan(x);
}
double ArcSineInDegrees(double x) {
  return x >= 0 ? ArcSine(x) : -ArcSine(-x);
}
double ArcCosineInDegrees(double x) {
  return x >= 0 ? ArcCosine(x) : 90 + ArcSine(-x);
}
double ArcTangentInDegrees(double x) {
  return std::atan(x) / ArcTangentOfOne() * 45;
}

bool Always(double) {
  return true;
}
bool IsFiniteNumber(double x) {
  return !std::isinf(x);
}
bool IsSine(double x) {
  return x >= -1 && x <= 1;
}
bool IsHyperbolicCosine(double x) {
  return x >= 1;
}

// NaN gives NaN, and what `kTakes` refuses is out of range.
template <double (*kFunction)(double), bool (*kTakes)(double)>
Datum OfDegrees(CallFrame& f) {
  const double x = f.arg(0).as_double();
  if (std::isnan(x)) return f.arg(0);
  if (!kTakes(x)) {
    return f.Fail(errors::Make(sqlstate::kNumericValueOutOfRange, "input is out of range"));
  }
  return Datum::Double(kFunction(x));
}
Datum ArcTangentOfTwo(CallFrame& f) {
  return Datum::Double(std::atan2(f.arg(0).as_double(), f.arg(1).as_double()) / ArcTangentOfOne() *
                       45);
}

}  // namespace

void AddDegreeFunctions(FunctionList* out) {
  const auto one = [out](std::string_view name, Kernel kernel) {
    out->push_back(Fn(name, {kFloat8}, kFloat8, kernel));
  };
  one("sind", OfDegrees<SineOfDegrees, IsFiniteNumber>);
  one("cosd", OfDegrees<CosineOfDegrees, IsFiniteNumber>);
  one("tand", OfDegrees<TangentOfDegrees, IsFiniteNumber>);
  one("cotd", OfDegrees<CotangentOfDegrees, IsFiniteNumber>);
  one("cot", OfDegrees<Cotangent, IsFiniteNumber>);
  one("asind", OfDegrees<ArcSineInDegrees, IsSine>);
  one("acosd", OfDegrees<ArcCosineInDegrees, IsSine>);
  one("atand", OfDegrees<ArcTangentInDegrees, Always>);
  one("asinh", OfDegrees<std::asinh, Always>);
  one("acosh", OfDegrees<std::acosh, IsHyperbolicCosine>);
  one("atanh", OfDegrees<std::atanh, IsSine>);
  out->push_back(Fn("atan2d", {kFloat8, kFloat8}, kFloat8, ArcTangentOfTwo));
}

}  // namespace steno::sql
