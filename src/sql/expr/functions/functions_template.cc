// to_char() and its kin: values from and to text by a template
// (sql/types/datetime/datetime_template.h, number_template.h).
#include "sql/expr/function_lists.h"
#include "sql/expr/kernel_call.h"
#include "sql/types/datetime/datetime_template.h"
#include "sql/types/numeric/number_template.h"

namespace steno::sql {
namespace {

using enum TypeId;

template <TypeId T>
Datum DatetimeToChar(CallFrame& f) {
  return Give(f, kernels::DatetimeToChar(T, f.arg(0), f.arg(1), *f.context.settings));
}
template <TypeId T>
Datum NumberToChar(CallFrame& f) {
  return Give(f, kernels::NumberToChar(T, f.arg(0), f.arg(1)));
}

}  // namespace

void AddTemplateFunctions(FunctionList* out) {
  constexpr Volatility kStable = Volatility::kStable;
  const auto to_char = [out](TypeId type, Kernel kernel) {
    out->push_back(Fn("to_char", {type, kText}, kText, kernel, Volatility::kStable));
  };
  to_char(kTimestamp, DatetimeToChar<kTimestamp>);
  to_char(kTimestampTz, DatetimeToChar<kTimestampTz>);
  to_char(kInterval, DatetimeToChar<kInterval>);
  to_char(kInt4, NumberToChar<kInt4>);
  to_char(kInt8, NumberToChar<kInt8>);
  to_char(kNumeric, NumberToChar<kNumeric>);
  to_char(kFloat4, NumberToChar<kFloat4>);
  to_char(kFloat8, NumberToChar<kFloat8>);
  out->push_back(
      Fn("to_timestamp", {kText, kText}, kTimestampTz, Call<kernels::TextToTimestamp>, kStable));
  out->push_back(Fn("to_date", {kText, kText}, kDate, Call<kernels::TextToDate>, kStable));
  out->push_back(Fn("to_number", {kText, kText}, kNumeric, Call<kernels::TextToNumber>, kStable));
}

}  // namespace steno::sql
