// Arithmetic on timestamptz by the calendar of a given time zone, and timeofday().
#include <memory>

#include "sql/expr/function_lists.h"
#include "sql/expr/kernel_call.h"
#include "sql/types/compare.h"
#include "sql/types/datetime/datetime.h"
#include "sql/types/datetime/datetime_functions.h"
#include "sql/types/datetime/datetime_template.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

using enum TypeId;

// The session's settings, with the zone that argument `at` names, if the call has it.
SqlResult<FormatSettings> SettingsInZone(const CallFrame& f, size_t at) {
  FormatSettings settings = *f.context.settings;
  if (at >= f.size) return settings;
  const std::optional<TimeZone> zone = FindTimeZone(f.arg(at).as_string());
  if (!zone.has_value()) return errors::UnknownTimeZone(f.arg(at).as_string());
  settings.time_zone = *zone;
  return settings;
}

template <auto kMove>
Datum MoveInZone(CallFrame& f) {
  const SqlResult<FormatSettings> settings = SettingsInZone(f, 2);
  return settings.has_value() ? Give(f, kMove(f.arg(0), f.arg(1), *settings))
                              : f.Fail(settings.error());
}

class ZonedSeries final : public SetGenerator {
 public:
  ZonedSeries(const CallFrame& f, bool forward, const FormatSettings& settings)
      : next_(f.arg(0)), last_(f.arg(1)), step_(f.arg(2)), forward_(forward), settings_(settings) {}

  SqlResult<bool> Next(Row* row) override {
    if (forward_ ? next_.as_int() > last_.as_int() : next_.as_int() < last_.as_int()) return false;
    row->push_back(next_);
    ASSIGN_OR_RETURN(next_, kernels::TimestampTzAddInterval(next_, step_, settings_));
    return true;
  }

 private:
  Datum next_;
  const Datum last_;
  const Datum step_;
  const bool forward_;
  const FormatSettings settings_;
};

std::unique_ptr<SetGenerator> GenerateZonedSeries(CallFrame& f) {
  const SqlResult<FormatSettings> settings = SettingsInZone(f, 3);
  const int sign = Compare(kInterval, f.arg(2), Datum::FromInterval({}));
  if (settings.has_value() && sign != 0) {
    return std::make_unique<ZonedSeries>(f, sign > 0, *settings);
  }
  f.Fail(settings.has_value() ? errors::InvalidParameterValue("step size cannot equal zero")
                              : settings.error());
  return nullptr;
}

Datum TimeOfDayAsText(CallFrame& f) {
  return Give(f, kernels::DatetimeToChar(kTimestampTz, Datum::Int(f.context.session->clock_time()),
                                         Datum::String("Dy Mon DD HH24:MI:SS.US YYYY TZ"),
                                         *f.context.settings));
}

}  // namespace

void AddLocalTimeFunctions(FunctionList* out) {
  for (const auto& [name, kernel] :
       {std::pair<std::string_view, Kernel>("date_add",
                                            MoveInZone<kernels::TimestampTzAddInterval>),
        {"date_subtract", MoveInZone<kernels::TimestampTzSubtractInterval>}}) {
    out->push_back(Fn(name, {kTimestampTz, kInterval}, kTimestampTz, kernel, Volatility::kStable));
    out->push_back(Fn(name, {kTimestampTz, kInterval, kText}, kTimestampTz, kernel));
  }
  out->push_back(
      Fn("generate_series", {kTimestampTz, kTimestampTz, kInterval, kText}, kTimestampTz, nullptr));
  out->back().set_kernel = GenerateZonedSeries;
  out->push_back(Fn("timestamp", {kDate, kTime}, kTimestamp, Call<kernels::DateAddTime>));
  out->push_back(Fn("timeofday", {}, kText, TimeOfDayAsText, Volatility::kVolatile));
}

}  // namespace steno::sql
