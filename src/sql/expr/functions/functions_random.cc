// random() and the other functions that setseed() makes repeatable.
#include <fmt/format.h>

#include <algorithm>
#include <bit>
#include <cmath>
#include <numbers>

#include "sql/expr/array_items.h"
#include "sql/expr/function_lists.h"
#include "sql/expr/kernel_call.h"
#include "sql/types/errors.h"
#include "sql/types/evaluation_scope.h"
#include "sql/types/numeric/numeric.h"

namespace steno::sql {
namespace {

using enum TypeId;
constexpr int kFractionBits = 52;

// Uniform in [0, 1).
double DrawFraction(const CallFrame& f) {
  const uint64_t bits = f.context.session->SeededRandom64() >> (64 - kFractionBits);
  return std::ldexp(static_cast<double>(bits), -kFractionBits);
}

// Uniform in [0, most].
uint64_t DrawUpTo(const CallFrame& f, uint64_t most) {
  while (most > 0) {
    const uint64_t drawn = f.context.session->SeededRandom64() >> std::countl_zero(most);
    if (drawn <= most) return drawn;
  }
  return 0;
}

SqlError ReversedBounds() {
  return errors::InvalidParameterValue("lower bound must be less than or equal to upper bound");
}

Datum SetRandomSeed(CallFrame& f) {
  const double seed = f.arg(0).as_double();
  if (!(std::abs(seed) <= 1)) {
    return f.Fail(errors::InvalidParameterValue(
        fmt::format("setseed parameter {:g} is out of allowed range [-1,1]", seed)));
  }
  constexpr auto kScale = static_cast<double>((int64_t{1} << kFractionBits) - 1);
  f.context.session->SetSeed(static_cast<uint64_t>(static_cast<int64_t>(seed * kScale)));
  return Datum::String("");
}

Datum RandomFraction(CallFrame& f) {
  return Datum::Double(DrawFraction(f));
}

Datum RandomInteger(CallFrame& f) {
  if (f.arg(0).as_int() > f.arg(1).as_int()) return f.Fail(ReversedBounds());
  const auto low = static_cast<uint64_t>(f.arg(0).as_int());
  const auto high = static_cast<uint64_t>(f.arg(1).as_int());
  return Datum::Int(static_cast<int64_t>(low + DrawUpTo(f, high - low)));
}

// Draws the digits of the distance from `low`, and starts again if they exceed the range.
SqlResult<Datum> DrawNumeric(const CallFrame& f, const Numeric& low, const Numeric& high) {
  for (const Numeric* const bound : {&low, &high}) {
    if (bound->is_finite()) continue;
    return errors::InvalidParameterValue(fmt::format("{} bound cannot be {}",
                                                     bound == &low ? "lower" : "upper",
                                                     bound->is_nan() ? "NaN" : "infinity"));
  }
  if (Numeric::Compare(low, high) > 0) return ReversedBounds();
  ASSIGN_OR_RETURN(const Numeric range, Numeric::Subtract(high, low));
  const std::string most = range.ToString();
  const size_t first = std::min(most.find_first_not_of("0."), most.size());
  std::string drawn = most;
  do {
    for (size_t i = first; i < most.size(); ++i) {
      if (most[i] == '.') continue;
      drawn[i] = static_cast<char>('0' + DrawUpTo(f, i == first ? most[i] - '0' : 9));
    }
    PollCancel(most.size());
  } while (drawn > most);
  ASSIGN_OR_RETURN(const Numeric distance, Numeric::Parse(drawn));
  ASSIGN_OR_RETURN(const Numeric result, Numeric::Add(low, distance));
  return result.datum();
}
Datum RandomNumeric(CallFrame& f) {
  return Give(f, DrawNumeric(f, f.arg(0).as_numeric(), f.arg(1).as_numeric()));
}

// The Box-Muller transform.
Datum RandomNormal(CallFrame& f) {
  const double radius = std::sqrt(-2 * std::log(1 - DrawFraction(f)));
  const double standard = radius * std::sin(2 * std::numbers::pi * (1 - DrawFraction(f)));
  const double mean = f.size > 0 ? f.arg(0).as_double() : 0;
  return Datum::Double((f.size > 1 ? f.arg(1).as_double() : 1) * standard + mean);
}

// array_shuffle(array) and array_sample(array, count).
Datum DrawItems(CallFrame& f) {
  const ArrayValue& array = f.arg(0).as_array();
  ArrayItems items = ItemsOf(array);
  const int64_t count = f.size > 1 ? f.arg(1).as_int() : std::ssize(items);
  if (count < 0 || count > std::ssize(items)) {
    return f.Fail(errors::InvalidParameterValue(
        fmt::format("sample size must be between 0 and {}", items.size())));
  }
  for (size_t i = 0; i < static_cast<size_t>(count); ++i) {
    std::swap(items[i], items[i + DrawUpTo(f, items.size() - 1 - i)]);
  }
  items.resize(static_cast<size_t>(count));
  ArrayValue drawn = WithItems(array, items);
  if (f.size > 1 && count > 0) drawn.dimensions[0].lower_bound = 1;
  return Datum::FromArray(std::move(drawn));
}

}  // namespace

void AddPlainRandom(FunctionList* out) {
  out->push_back(Fn("random", {}, kFloat8, RandomFraction, Volatility::kVolatile));
}

void AddRandomFunctions(FunctionList* out) {
  const auto add = [out](std::string_view name, std::vector<TypeId> params, TypeId result,
                         Kernel kernel) -> FunctionDef& {
    return out->emplace_back(Fn(name, std::move(params), result, kernel, Volatility::kVolatile));
  };
  add("setseed", {kFloat8}, kVoid, SetRandomSeed);
  for (const TypeId type : {kInt4, kInt8, kNumeric}) {
    const Kernel kernel = type == kNumeric ? RandomNumeric : RandomInteger;
    add("random", {type, type}, type, kernel).param_names = {"min", "max"};
  }
  FunctionDef& normal = add("random_normal", {kFloat8, kFloat8}, kFloat8, RandomNormal);
  normal.param_names = {"mean", "stddev"};
  normal.defaults = {"0", "1"};
  add("array_shuffle", {kAnyArray}, kAnyArray, DrawItems);
  add("array_sample", {kAnyArray, kInt4}, kAnyArray, DrawItems);
}

}  // namespace steno::sql
