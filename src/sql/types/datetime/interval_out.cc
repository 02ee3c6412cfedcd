// Intervals to text, in each style of the setting IntervalStyle.
#include <cstdlib>

#include "sql/types/datetime/datetime.h"
#include "sql/types/text/text_util.h"

namespace steno::sql {
namespace {

constexpr int kYearMonths = 12;

// The fields that styles show: each has the interval's sign of its kind.
struct IntervalFields {
  int32_t year, month, day;
  bool clock_negative;
  // These are magnitudes.
  uint64_t hour;
  int32_t minute, second, micros;

  explicit IntervalFields(const Interval& v)
      : year(v.months / kYearMonths),
        month(v.months % kYearMonths),
        day(v.days),
        clock_negative(v.micros < 0) {
    // The magnitude of the least int64 needs the unsigned type.
    uint64_t rest = clock_negative ? uint64_t{0} - static_cast<uint64_t>(v.micros)
                                   : static_cast<uint64_t>(v.micros);
    hour = rest / kMicrosPerHour;
    rest %= kMicrosPerHour;
    minute = static_cast<int32_t>(rest / kMicrosPerMinute);
    rest %= kMicrosPerMinute;
    second = static_cast<int32_t>(rest / kMicrosPerSecond);
    micros = static_cast<int32_t>(rest % kMicrosPerSecond);
  }
  bool has_clock() const { return hour != 0 || minute != 0 || has_seconds(); }
  bool has_seconds() const { return second != 0 || micros != 0; }
};

uint32_t FieldMagnitude(int32_t n) {
  return n < 0 ? uint32_t{0} - static_cast<uint32_t>(n) : static_cast<uint32_t>(n);
}

void AppendPaddedField(int32_t n, std::string* out) {
  if (n < 10) out->push_back('0');
  StrAppend(out, n);
}

// ".5", or nothing.
void AppendSecondsFraction(int32_t micros, std::string* out) {
  if (micros == 0) return;
  std::string digits = std::to_string(micros);
  digits.insert(0, 6 - digits.size(), '0');
  digits.erase(digits.find_last_not_of('0') + 1);
  StrAppend(out, '.', digits);
}

// "4:05:06.5", the hours as they are.
void AppendClock(const IntervalFields& f, std::string* out) {
  StrAppend(out, f.hour, ':');
  AppendPaddedField(f.minute, out);
  out->push_back(':');
  AppendPaddedField(f.second, out);
  AppendSecondsFraction(f.micros, out);
}

// "1 year 2 mons 3 days 04:05:06"
void AppendPostgres(const Interval& v, std::string* out) {
  const size_t start = out->size();
  // After a negative field a positive one shows its sign.
  bool previous_negative = false;
  const auto append = [&](int32_t n, std::string_view unit) {
    if (n == 0) return;
    if (out->size() > start) out->push_back(' ');
    if (previous_negative && n > 0) out->push_back('+');
    StrAppend(out, n, ' ', unit, n == 1 ? "" : "s");
    previous_negative = n < 0;
  };
  const IntervalFields f(v);
  append(f.year, "year");
  append(f.month, "mon");
  append(f.day, "day");
  if (out->size() > start && v.micros == 0) return;
  if (out->size() > start) out->push_back(' ');
  if (v.micros < 0) {
    out->push_back('-');
  } else if (previous_negative) {
    out->push_back('+');
  }
  if (f.hour < 10) out->push_back('0');
  AppendClock(f, out);
}

// "@ 1 year 2 mons 3 days 4 hours 5 mins 6 secs ago". The first field's sign is that of "ago".
void AppendVerbose(const Interval& v, std::string* out) {
  const IntervalFields f(v);
  bool any = false;
  bool ago = false;
  out->push_back('@');
  const auto sign = [&](bool negative) {
    if (!any) ago = negative;
    any = true;
    return negative == ago ? "" : "-";
  };
  const auto append = [&](uint64_t n, bool negative, std::string_view unit) {
    if (n == 0) return;
    // A single one has no plural, unless it has a sign.
    const std::string_view shown = sign(negative);
    StrAppend(out, ' ', shown, n, ' ', unit, n == 1 && shown.empty() ? "" : "s");
  };
  append(FieldMagnitude(f.year), f.year < 0, "year");
  append(FieldMagnitude(f.month), f.month < 0, "mon");
  append(FieldMagnitude(f.day), f.day < 0, "day");
  append(f.hour, f.clock_negative, "hour");
  append(static_cast<uint64_t>(f.minute), f.clock_negative, "min");
  if (f.has_seconds()) {
    StrAppend(out, ' ', sign(f.clock_negative), f.second);
    AppendSecondsFraction(f.micros, out);
    StrAppend(out, " sec", f.second == 1 && f.micros == 0 ? "" : "s");
  }
  if (!any) *out += " 0";
  if (ago) *out += " ago";
}

// "1-2", "3 4:05:06", and where the standard has no form, each with its sign: "+1-2 -3 +4:05:06".
void AppendStandard(const Interval& v, std::string* out) {
  const IntervalFields f(v);
  const bool negative = v.months < 0 || v.days < 0 || v.micros < 0;
  const bool positive = v.months > 0 || v.days > 0 || v.micros > 0;
  if (!negative && !positive) {
    out->push_back('0');
    return;
  }
  const bool has_time = v.days != 0 || v.micros != 0;
  const auto sign = [](bool minus) { return minus ? '-' : '+'; };
  if ((negative && positive) || (v.months != 0 && has_time)) {
    StrAppend(out, sign(v.months < 0), FieldMagnitude(f.year), '-', FieldMagnitude(f.month), ' ',
              sign(v.days < 0), FieldMagnitude(f.day), ' ', sign(v.micros < 0));
    AppendClock(f, out);
    return;
  }
  if (negative) out->push_back('-');
  if (v.months != 0) {
    StrAppend(out, FieldMagnitude(f.year), '-', FieldMagnitude(f.month));
    return;
  }
  if (v.days != 0) StrAppend(out, FieldMagnitude(f.day), ' ');
  AppendClock(f, out);
}

// "P1Y2M3DT4H5M6.5S"
void AppendIso(const Interval& v, std::string* out) {
  const IntervalFields f(v);
  if (v.months == 0 && v.days == 0 && v.micros == 0) {
    *out += "PT0S";
    return;
  }
  out->push_back('P');
  if (f.year != 0) StrAppend(out, f.year, 'Y');
  if (f.month != 0) StrAppend(out, f.month, 'M');
  if (f.day != 0) StrAppend(out, f.day, 'D');
  if (!f.has_clock()) return;
  out->push_back('T');
  const std::string_view sign = f.clock_negative ? "-" : "";
  if (f.hour != 0) StrAppend(out, sign, f.hour, 'H');
  if (f.minute != 0) StrAppend(out, sign, f.minute, 'M');
  if (!f.has_seconds()) return;
  StrAppend(out, sign, f.second);
  AppendSecondsFraction(f.micros, out);
  out->push_back('S');
}

}  // namespace

void AppendInterval(const Interval& v, IntervalStyle style, std::string* out) {
  switch (style) {
    case IntervalStyle::kPostgres:
      return AppendPostgres(v, out);
    case IntervalStyle::kPostgresVerbose:
      return AppendVerbose(v, out);
    case IntervalStyle::kSqlStandard:
      return AppendStandard(v, out);
    case IntervalStyle::kIso8601:
      return AppendIso(v, out);
  }
}

}  // namespace steno::sql
