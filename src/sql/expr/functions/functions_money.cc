// Arithmetic on money.
#include <cmath>

#include "sql/expr/function_lists.h"
#include "sql/types/errors.h"
#include "sql/types/money.h"

namespace steno::sql {
namespace {

using enum TypeId;

Datum CheckedCents(CallFrame& f, __int128 cents) {
  if (cents != static_cast<int64_t>(cents)) return f.Fail(errors::OutOfRange(kMoneyType));
  return Datum::Int(static_cast<int64_t>(cents));
}
Datum RoundedCents(CallFrame& f, double cents) {
  if (!(std::abs(cents) < 0x1p64)) return f.Fail(errors::OutOfRange(kMoneyType));
  return CheckedCents(f, static_cast<__int128>(std::rint(cents)));
}
double OperandAsDouble(const Datum& value) {
  return value.kind() == Datum::Kind::kInt ? static_cast<double>(value.as_int())
                                           : value.as_double();
}

Datum AddMoney(CallFrame& f) {
  return CheckedCents(f, __int128{f.arg(0).as_int()} + f.arg(1).as_int());
}
Datum SubtractMoney(CallFrame& f) {
  return CheckedCents(f, __int128{f.arg(0).as_int()} - f.arg(1).as_int());
}
Datum MoneyTimesInteger(CallFrame& f) {
  return CheckedCents(f, __int128{f.arg(0).as_int()} * f.arg(1).as_int());
}
Datum MoneyTimesFloat(CallFrame& f) {
  return RoundedCents(f, OperandAsDouble(f.arg(0)) * OperandAsDouble(f.arg(1)));
}
// An integer divisor truncates, a float rounds, and money gives a ratio.
Datum DivideMoney(CallFrame& f) {
  const double divisor = OperandAsDouble(f.arg(1));
  if (divisor == 0) return f.Fail(errors::DivisionByZero());
  const TypeId type = f.call->function->params[1];
  if (IsInteger(type)) return CheckedCents(f, __int128{f.arg(0).as_int()} / f.arg(1).as_int());
  const double ratio = OperandAsDouble(f.arg(0)) / divisor;
  return type == kMoneyType ? Datum::Double(ratio) : RoundedCents(f, ratio);
}
Datum CashWords(CallFrame& f) {
  return Datum::String(MoneyInWords(f.arg(0).as_int()));
}

}  // namespace

void AddMoneyFunctions(FunctionList* out) {
  out->push_back(Op("+", {kMoneyType, kMoneyType}, kMoneyType, AddMoney, "+"));
  out->push_back(Op("-", {kMoneyType, kMoneyType}, kMoneyType, SubtractMoney));
  out->push_back(Op("/", {kMoneyType, kMoneyType}, kFloat8, DivideMoney));
  for (const TypeId number : {kInt2, kInt4, kInt8, kFloat4, kFloat8}) {
    const Kernel times = IsInteger(number) ? MoneyTimesInteger : MoneyTimesFloat;
    out->push_back(Op("*", {kMoneyType, number}, kMoneyType, times, "*"));
    out->push_back(Op("*", {number, kMoneyType}, kMoneyType, times, "*"));
    out->push_back(Op("/", {kMoneyType, number}, kMoneyType, DivideMoney));
  }
  out->push_back(Fn("cash_words", {kMoneyType}, kText, CashWords));
}

}  // namespace steno::sql
