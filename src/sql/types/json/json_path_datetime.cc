#include "sql/types/json/json_path_datetime.h"

#include <utility>

#include "sql/types/datetime/datetime.h"
#include "sql/types/errors.h"
#include "sql/types/text/text_util.h"

namespace steno::sql {
namespace {

bool IsTimeOfDay(const TemplateValue& value) {
  return value.type == TypeId::kTime || value.type == TypeId::kTimeTz;
}

bool HasOwnZone(const TemplateValue& value) {
  return value.type == TypeId::kTimeTz || value.type == TypeId::kTimestampTz;
}

// The moment in UTC, and what decides between equal times of day. `settings` null: zones are equal.
std::pair<__int128, int32_t> MomentOf(const TemplateValue& value, const FormatSettings* settings) {
  const __int128 local =
      __int128{IsTimeOfDay(value) ? 0 : value.days} * kMicrosPerDay + value.micros;
  int32_t east_s = value.east_s;
  if (settings != nullptr && !HasOwnZone(value) && local < kTimestampEnd) {
    east_s = IsTimeOfDay(value)
                 ? ZoneOffsetAt(settings->Now(), settings->time_zone)
                 : ZoneOffsetOfLocal(static_cast<int64_t>(local), settings->time_zone);
  }
  return {local - east_s * kMicrosPerSecond, IsTimeOfDay(value) ? -east_s : 0};
}

}  // namespace

SqlResult<TemplateValue> ReadIsoDatetime(std::string_view text) {
  SqlResult<TemplateValue> value = ReadByStandardTemplate(text, "YYYY-MM-DD");
  for (const std::string_view date : {"", "YYYY-MM-DD ", "YYYY-MM-DD\"T\""}) {
    for (const std::string_view rest : {"TZH:TZM", "TZH", "", ".USTZH:TZM", ".USTZH", ".US"}) {
      if (value.has_value()) return value;
      value = ReadByStandardTemplate(text, StrCat(date, "HH24:MI:SS", rest));
    }
  }
  if (value.has_value()) return value;
  return errors::Make("22031", StrCat("datetime format is not recognized: \"", text, "\""))
      .WithHint("Use a datetime template argument to specify the input data format.");
}

std::string IsoDatetimeText(const TemplateValue& value) {
  std::string text;
  if (!IsTimeOfDay(value)) AppendDate(value.days, &text);
  if (value.type == TypeId::kDate) return text;
  const bool before_christ = text.ends_with(" BC");
  if (before_christ) text.erase(text.find(' '));
  if (!text.empty()) text += 'T';
  AppendTime(value.micros, &text);
  if (HasOwnZone(value)) {
    AppendZoneOffset(value.east_s, &text);
    if (value.east_s % 3600 == 0) text += ":00";
  }
  return before_christ ? text + " BC" : text;
}

SqlStatus CheckZoneIsKnown(TypeId from, TypeId to, const FormatSettings* settings) {
  if (settings != nullptr || HasOwnZone({.type = from}) == HasOwnZone({.type = to})) return {};
  return errors::FeatureNotSupported(StrCat("cannot convert value from ", GetType(from).name,
                                            " to ", GetType(to).name, " without time zone usage"))
      .WithHint("Use *_tz() function for time zone support.");
}

SqlResult<std::optional<int>> CompareDatetimes(const TemplateValue& a, const TemplateValue& b,
                                               const FormatSettings* settings) {
  if (IsTimeOfDay(a) != IsTimeOfDay(b)) return std::optional<int>();
  const bool mixed = HasOwnZone(a) != HasOwnZone(b);
  const auto [from, to] = HasOwnZone(b) ? std::pair(a.type, b.type) : std::pair(b.type, a.type);
  RETURN_IF_ERROR(CheckZoneIsKnown(from, to, settings));
  const auto left = MomentOf(a, mixed ? settings : nullptr);
  const auto right = MomentOf(b, mixed ? settings : nullptr);
  return std::optional(left < right ? -1 : right < left ? 1 : 0);
}

}  // namespace steno::sql
