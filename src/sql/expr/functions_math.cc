// Functions of numbers (sql/types/arithmetic.h).
#include <algorithm>
#include <cmath>
#include <functional>

#include "sql/expr/function_lists.h"
#include "sql/expr/kernel_call.h"
#include "sql/types/arithmetic.h"
#include "sql/types/errors.h"
#include "sql/types/numeric/numeric.h"

namespace steno::sql {
namespace {

using enum TypeId;

template <Kernel2 kFunction>
Datum ToScaleZero(CallFrame& f) {
  return Give(f, kFunction(f.arg(0), Datum::Int(0)));
}
template <TypeId T>
Datum Gcd(CallFrame& f) {
  return Give(f, kernels::IntGcd(T, f.arg(0), f.arg(1)));
}
template <TypeId T>
Datum Lcm(CallFrame& f) {
  return Give(f, kernels::IntLcm(T, f.arg(0), f.arg(1)));
}
template <double (*kFunction)(double)>
Datum OfFloat(CallFrame& f) {
  return Datum::Double(kFunction(f.arg(0).as_double()));
}
Datum Pi(CallFrame&) {
  return Datum::Double(M_PI);
}
template <bool kNulls>
Datum CountNulls(CallFrame& f) {
  int64_t count = 0;
  for (size_t i = 0; i < f.size; ++i) count += f.arg(i).is_null() == kNulls ? 1 : 0;
  return Datum::Int(count);
}

// width_bucket(value, low, high, count): 0 and count + 1 are outside. `low` may be above `high`.
template <typename Number, typename Compare, typename Bucket>
Datum BucketOf(CallFrame& f, const Number& low, const Number& high, Compare below, Bucket bucket) {
  const int64_t count = f.arg(3).as_int();
  const auto error = [&](const char* message) {
    return f.Fail(errors::Make(sqlstate::kInvalidArgumentForWidthBucket, message));
  };
  if (count <= 0) return error("count must be greater than zero");
  const bool ascending = below(low, high);
  if (!ascending && !below(high, low)) return error("lower bound cannot equal upper bound");
  const Datum number = bucket(ascending, count);
  if (!number.is_null() && number.as_int() > INT32_MAX) {
    return f.Fail(errors::NumericOutOfRange("integer out of range"));
  }
  return number;
}
Datum FloatWidthBucket(CallFrame& f) {
  const double value = f.arg(0).as_double();
  const double low = f.arg(1).as_double();
  const double high = f.arg(2).as_double();
  if (std::isnan(value) || std::isnan(low) || std::isnan(high)) {
    return f.Fail(errors::Make(sqlstate::kInvalidArgumentForWidthBucket,
                               "operand, lower bound, and upper bound cannot be NaN"));
  }
  if (std::isinf(low) || std::isinf(high)) {
    return f.Fail(errors::Make(sqlstate::kInvalidArgumentForWidthBucket,
                               "lower and upper bounds must be finite"));
  }
  return BucketOf(f, low, high, std::less<double>(), [&](bool ascending, int64_t count) {
    if (ascending ? value < low : value > low) return Datum::Int(0);
    if (ascending ? value >= high : value <= high) return Datum::Int(count + 1);
    const double part = (value - low) / (high - low);
    return Datum::Int(std::min(static_cast<int64_t>(part * static_cast<double>(count)) + 1, count));
  });
}
Datum NumericWidthBucket(CallFrame& f) {
  const Numeric value = f.arg(0).as_numeric();
  const Numeric low = f.arg(1).as_numeric();
  const Numeric high = f.arg(2).as_numeric();
  if (value.is_nan() || low.is_nan() || high.is_nan()) {
    return f.Fail(errors::Make(sqlstate::kInvalidArgumentForWidthBucket,
                               "operand, lower bound, and upper bound cannot be NaN"));
  }
  if (!low.is_finite() || !high.is_finite()) {
    return f.Fail(errors::Make(sqlstate::kInvalidArgumentForWidthBucket,
                               "lower and upper bounds must be finite"));
  }
  const auto below = [](const Numeric& a, const Numeric& b) { return Numeric::Compare(a, b) < 0; };
  return BucketOf(f, low, high, below, [&](bool ascending, int64_t count) {
    if (ascending ? below(value, low) : below(low, value)) return Datum::Int(0);
    if (ascending ? !below(value, high) : !below(high, value)) return Datum::Int(count + 1);
    const auto bucket = [&]() -> SqlResult<Datum> {
      ASSIGN_OR_RETURN(const Numeric from_low, Numeric::Subtract(value, low));
      ASSIGN_OR_RETURN(const Numeric width, Numeric::Subtract(high, low));
      ASSIGN_OR_RETURN(const Numeric scaled, Numeric::Multiply(from_low, Numeric(count)));
      ASSIGN_OR_RETURN(const Numeric number, Numeric::DivideTruncating(scaled, width));
      return Datum::Int(number.ToInt64().value_or(0) + 1);
    };
    return Give(f, bucket());
  });
}

template <TypeId T>
void AddOfInteger(FunctionList* out) {
  out->push_back(Fn("abs", {T}, T, Call<kernels::IntAbs<T>>));
  out->push_back(Op("@", {T}, T, Call<kernels::IntAbs<T>>));
  if constexpr (T != kInt2) {
    out->push_back(Fn("gcd", {T, T}, T, Gcd<T>));
    out->push_back(Fn("lcm", {T, T}, T, Lcm<T>));
  }
}

void AddOfNumeric(FunctionList* out) {
  using namespace kernels;  // NOLINT: only their names
  const auto one = [out](std::string_view name, Kernel kernel) {
    out->push_back(Fn(name, {kNumeric}, kNumeric, kernel));
  };
  one("abs", Call<NumericAbs>);
  out->push_back(Op("@", {kNumeric}, kNumeric, Call<NumericAbs>));
  one("round", ToScaleZero<NumericRound>);
  one("trunc", ToScaleZero<NumericTruncate>);
  out->push_back(Fn("round", {kNumeric, kInt4}, kNumeric, Call<NumericRound>));
  out->push_back(Fn("trunc", {kNumeric, kInt4}, kNumeric, Call<NumericTruncate>));
  one("ceil", Call<kernels::NumericCeil>);
  one("ceiling", Call<kernels::NumericCeil>);
  one("floor", Call<kernels::NumericFloor>);
  one("sign", Call<NumericSign>);
  one("trim_scale", Call<NumericTrimScale>);
  out->push_back(Fn("scale", {kNumeric}, kInt4, Call<NumericScale>));
  out->push_back(Fn("min_scale", {kNumeric}, kInt4, Call<NumericMinScale>));
  one("sqrt", Call<kernels::NumericSqrt>);
  one("exp", Call<kernels::NumericExp>);
  one("ln", Call<kernels::NumericLn>);
  one("log", Call<kernels::NumericLog10>);
  one("log10", Call<kernels::NumericLog10>);
  const auto two = [out](std::string_view name, Kernel kernel) {
    out->push_back(Fn(name, {kNumeric, kNumeric}, kNumeric, kernel));
  };
  two("log", Call<kernels::NumericLog>);
  two("power", Call<kernels::NumericPower>);
  two("pow", Call<kernels::NumericPower>);
  two("gcd", Call<kernels::NumericGcd>);
  two("lcm", Call<kernels::NumericLcm>);
  out->push_back(Op("^", {kNumeric, kNumeric}, kNumeric, Call<kernels::NumericPower>));
  out->push_back(Fn("factorial", {kInt8}, kNumeric, Call<Factorial>));
}

void AddOfFloat(FunctionList* out) {
  using namespace kernels;  // NOLINT: only their names
  const auto one = [out](std::string_view name, Kernel kernel) {
    out->push_back(Fn(name, {kFloat8}, kFloat8, kernel));
  };
  out->push_back(Fn("abs", {kFloat4}, kFloat4, Call<FloatAbs>));
  out->push_back(Op("@", {kFloat4}, kFloat4, Call<FloatAbs>));
  one("abs", Call<FloatAbs>);
  out->push_back(Op("@", {kFloat8}, kFloat8, Call<FloatAbs>));
  one("round", Call<Float8Round>);
  one("trunc", Call<Float8Truncate>);
  one("ceil", Call<Float8Ceil>);
  one("ceiling", Call<Float8Ceil>);
  one("floor", Call<Float8Floor>);
  one("sign", Call<Float8Sign>);
  one("sqrt", Call<Float8Sqrt>);
  out->push_back(Op("|/", {kFloat8}, kFloat8, Call<Float8Sqrt>));
  one("cbrt", Call<Float8Cbrt>);
  out->push_back(Op("||/", {kFloat8}, kFloat8, Call<Float8Cbrt>));
  one("exp", Call<Float8Exp>);
  one("ln", Call<Float8Ln>);
  one("log", Call<Float8Log10>);
  one("log10", Call<Float8Log10>);
  out->push_back(Fn("power", {kFloat8, kFloat8}, kFloat8, Call<Float8Power>));
  out->push_back(Fn("pow", {kFloat8, kFloat8}, kFloat8, Call<Float8Power>));
  out->push_back(Op("^", {kFloat8, kFloat8}, kFloat8, Call<Float8Power>));
}

void AddTrigonometry(FunctionList* out) {
  using namespace kernels;  // NOLINT: only their names
  const auto one = [out](std::string_view name, Kernel kernel) {
    out->push_back(Fn(name, {kFloat8}, kFloat8, kernel));
  };
  one("sin", Call<Float8Sin>);
  one("cos", Call<Float8Cos>);
  one("tan", Call<Float8Tan>);
  one("asin", Call<Float8Asin>);
  one("acos", Call<Float8Acos>);
  one("atan", Call<Float8Atan>);
  one("sinh", OfFloat<std::sinh>);
  one("cosh", OfFloat<std::cosh>);
  one("tanh", OfFloat<std::tanh>);
  out->push_back(Fn("atan2", {kFloat8, kFloat8}, kFloat8, Call<Float8Atan2>));
  one("degrees", Call<Float8Degrees>);
  one("radians", Call<Float8Radians>);
  out->push_back(Fn("pi", {}, kFloat8, Pi));
}

}  // namespace

void AddMathFunctions(FunctionList* out) {
  out->push_back(Fn("width_bucket", {kFloat8, kFloat8, kFloat8, kInt4}, kInt4, FloatWidthBucket));
  out->push_back(
      Fn("width_bucket", {kNumeric, kNumeric, kNumeric, kInt4}, kInt4, NumericWidthBucket));
  AddOfInteger<kInt2>(out);
  AddOfInteger<kInt4>(out);
  AddOfInteger<kInt8>(out);
  AddOfFloat(out);
  AddOfNumeric(out);
  AddTrigonometry(out);
  for (FunctionDef def : {LaxFn("num_nulls", {kAny}, kInt4, CountNulls<true>),
                          LaxFn("num_nonnulls", {kAny}, kInt4, CountNulls<false>)}) {
    def.variadic = true;
    out->push_back(std::move(def));
  }
}

}  // namespace steno::sql
