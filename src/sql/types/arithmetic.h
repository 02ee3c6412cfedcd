// Kernels of the mathematical functions. The operators are in expr/operators_arithmetic.cc.
//
// A kernel is a plain function over Datums: SqlResult<Datum>(const Datum&, ...). Its arguments are
// of the types that it is named for and never NULL (strictness is the caller's business); the
// result may be NULL only where said. Kernels are pure and thread-safe.
//
// 22003 "integer out of range" (smallint, bigint), "value out of range: overflow" for floats.
#pragma once

#include <cmath>
#include <cstdint>
#include <limits>
#include <type_traits>

#include "sql/types/compare.h"
#include "sql/types/datum.h"
#include "sql/types/errors.h"
#include "sql/types/sql_error.h"
#include "sql/types/type.h"

namespace steno::sql {

using Kernel1 = SqlResult<Datum> (*)(const Datum&);
using Kernel2 = SqlResult<Datum> (*)(const Datum&, const Datum&);
using Kernel3 = SqlResult<Datum> (*)(const Datum&, const Datum&, const Datum&);

namespace kernels {

// The C++ integer whose range the SQL type has.
template <TypeId kType>
using IntOf = std::conditional_t<kType == TypeId::kInt2, int16_t,
                                 std::conditional_t<kType == TypeId::kInt4, int32_t, int64_t>>;

template <TypeId kType>
SqlResult<Datum> IntAbs(const Datum& a) {
  if (a.as_int() == std::numeric_limits<IntOf<kType>>::min()) return errors::OutOfRange(kType);
  return Datum::Int(std::abs(a.as_int()));
}
SqlResult<Datum> IntGcd(TypeId type, const Datum& a, const Datum& b);
SqlResult<Datum> IntLcm(TypeId type, const Datum& a, const Datum& b);

// --- Floats: kType is kFloat4 or kFloat8 ---
// Rounds to the type and checks: a result that became infinite is an overflow unless an operand
// was.
SqlResult<Datum> CheckedFloat(TypeId type, double v, bool may_be_infinite, bool may_be_zero);

SqlResult<Datum> FloatAbs(const Datum& a);

// --- Functions of float8 ---
SqlResult<Datum> Float8Ceil(const Datum& a);
SqlResult<Datum> Float8Floor(const Datum& a);
SqlResult<Datum> Float8Round(const Datum& a);  // halves to even
SqlResult<Datum> Float8Truncate(const Datum& a);
SqlResult<Datum> Float8Sign(const Datum& a);
SqlResult<Datum> Float8Sqrt(const Datum& a);  // 2201F
SqlResult<Datum> Float8Cbrt(const Datum& a);
SqlResult<Datum> Float8Exp(const Datum& a);
SqlResult<Datum> Float8Ln(const Datum& a);  // 2201E
SqlResult<Datum> Float8Log10(const Datum& a);
SqlResult<Datum> Float8Power(const Datum& a, const Datum& b);
SqlResult<Datum> Float8Sin(const Datum& a);
SqlResult<Datum> Float8Cos(const Datum& a);
SqlResult<Datum> Float8Tan(const Datum& a);
SqlResult<Datum> Float8Asin(const Datum& a);
SqlResult<Datum> Float8Acos(const Datum& a);
SqlResult<Datum> Float8Atan(const Datum& a);
SqlResult<Datum> Float8Atan2(const Datum& a, const Datum& b);
SqlResult<Datum> Float8Degrees(const Datum& a);
SqlResult<Datum> Float8Radians(const Datum& a);

SqlResult<Datum> NumericPower(const Datum& a, const Datum& b);
SqlResult<Datum> NumericAbs(const Datum& a);
SqlResult<Datum> NumericSign(const Datum& a);
SqlResult<Datum> NumericCeil(const Datum& a);
SqlResult<Datum> NumericFloor(const Datum& a);
SqlResult<Datum> NumericRound(const Datum& a, const Datum& scale);     // scale: int4
SqlResult<Datum> NumericTruncate(const Datum& a, const Datum& scale);  // scale: int4
SqlResult<Datum> NumericSqrt(const Datum& a);
SqlResult<Datum> NumericExp(const Datum& a);
SqlResult<Datum> NumericLn(const Datum& a);
SqlResult<Datum> NumericLog10(const Datum& a);
SqlResult<Datum> NumericLog(const Datum& base, const Datum& a);
SqlResult<Datum> NumericGcd(const Datum& a, const Datum& b);
SqlResult<Datum> NumericLcm(const Datum& a, const Datum& b);
SqlResult<Datum> NumericScale(const Datum& a);     // int4, NULL for NaN and infinities
SqlResult<Datum> NumericMinScale(const Datum& a);  // likewise
SqlResult<Datum> NumericTrimScale(const Datum& a);
SqlResult<Datum> Factorial(const Datum& a);  // int8 → numeric

}  // namespace kernels
}  // namespace steno::sql
