// The error function and the gamma function.
#include <cmath>

#include "sql/expr/function_lists.h"
#include "sql/expr/kernel_call.h"
#include "sql/types/arithmetic.h"

namespace steno::sql {
namespace {

using enum TypeId;

Datum ErrorFunction(CallFrame& f) {
  return Datum::Double(std::erf(f.arg(0).as_double()));
}
Datum ErrorFunctionComplement(CallFrame& f) {
  return Datum::Double(std::erfc(f.arg(0).as_double()));
}

Datum Gamma(CallFrame& f) {
  const double x = f.arg(0).as_double();
  if (std::isnan(x) || x == HUGE_VAL) return f.arg(0);
  const double result = std::tgamma(x);
  // The poles give NaN, and count as overflows.
  return Give(f, kernels::CheckedFloat(kFloat8, std::isnan(result) ? HUGE_VAL : result,
                                       /*may_be_infinite=*/false, /*may_be_zero=*/false));
}
Datum LogGamma(CallFrame& f) {
  const double x = f.arg(0).as_double();
  int sign = 0;  // std::lgamma writes it to a global variable
  return Give(f, kernels::CheckedFloat(kFloat8, lgamma_r(x, &sign), std::isinf(x),
                                       /*may_be_zero=*/true));
}

}  // namespace

void AddSpecialMathFunctions(FunctionList* out) {
  out->push_back(Fn("erf", {kFloat8}, kFloat8, ErrorFunction));
  out->push_back(Fn("erfc", {kFloat8}, kFloat8, ErrorFunctionComplement));
  out->push_back(Fn("gamma", {kFloat8}, kFloat8, Gamma));
  out->push_back(Fn("lgamma", {kFloat8}, kFloat8, LogGamma));
}

}  // namespace steno::sql
