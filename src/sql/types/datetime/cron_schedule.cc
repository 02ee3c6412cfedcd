#include "sql/types/datetime/cron_schedule.h"

#include <algorithm>
#include <charconv>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/str_split.h"
#include "absl/time/civil_time.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

constexpr size_t kCronBytesMax = 999;
constexpr int kCronIntervalMax = 59;
// The calendar repeats its weekdays after 400 years, and no date avoids one for more than 40.
constexpr int kCronSearchDays = 41 * 366;

constexpr std::string_view kCronMonths[] = {"jan", "feb", "mar", "apr", "may", "jun",
                                            "jul", "aug", "sep", "oct", "nov", "dec"};
constexpr std::string_view kCronWeekdays[] = {"sun", "mon", "tue", "wed", "thu", "fri", "sat"};
constexpr std::pair<std::string_view, std::string_view> kCronShorthands[] = {
    {"@yearly", "0 0 1 1 *"}, {"@annually", "0 0 1 1 *"}, {"@monthly", "0 0 1 * *"},
    {"@weekly", "0 0 * * 0"}, {"@daily", "0 0 * * *"},    {"@midnight", "0 0 * * *"},
    {"@hourly", "0 * * * *"}};

struct CronField {
  int low;
  int high;
  std::span<const std::string_view> names = {};  // of the values from `low` on
};

bool HasCronBit(uint64_t bits, int value) {
  return (bits >> value & 1) != 0;
}

std::vector<std::string> CronWords(std::string_view text) {
  return absl::StrSplit(std::string(text), absl::ByAnyChar(" \t\r\n"), absl::SkipEmpty());
}

std::optional<int> ParseCronValue(std::string_view text, const CronField& field) {
  if (const auto named = std::ranges::find(field.names, text); named != field.names.end()) {
    return field.low + static_cast<int>(named - field.names.begin());
  }
  uint32_t value = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
  if (error != std::errc() || end != text.data() + text.size()) return std::nullopt;
  if (std::cmp_less(value, field.low) || std::cmp_greater(value, field.high)) return std::nullopt;
  return static_cast<int>(value);
}

// "5", "1-5", "1-5/2", "*" or "*/2". Returns 0 if it is none of them.
uint64_t ParseCronRange(std::string_view text, const CronField& field) {
  const size_t slash = text.find('/');
  const std::string_view range = text.substr(0, slash);
  std::optional<int> first = field.low;
  std::optional<int> last = field.high;
  if (const size_t dash = range.find('-'); dash != std::string_view::npos) {
    first = ParseCronValue(range.substr(0, dash), field);
    last = ParseCronValue(range.substr(dash + 1), field);
  } else if (range != "*") {
    if (slash != std::string_view::npos) return 0;
    first = last = ParseCronValue(range, field);
  }
  // A step restarts with each hour, day or month, so a longer one would not give its interval.
  const CronField steps{1, field.high - field.low + 1};
  const std::optional<int> step =
      slash == std::string_view::npos ? 1 : ParseCronValue(text.substr(slash + 1), steps);
  if (!first.has_value() || !last.has_value() || !step.has_value()) return 0;
  uint64_t bits = 0;
  for (int value = *first; value <= *last; value += *step) bits |= uint64_t{1} << value;
  return bits;
}

// Returns 0 if it is invalid.
uint64_t ParseCronList(const std::string& text, const CronField& field) {
  uint64_t all = 0;
  const std::vector<std::string> ranges = absl::StrSplit(text, ',');
  for (const std::string& range : ranges) {
    const uint64_t bits = ParseCronRange(range, field);
    if (bits == 0) return 0;
    all |= bits;
  }
  return all;
}

// "5 seconds", "5 second" or "5seconds".
std::optional<int> ParseCronInterval(std::string_view text) {
  if (text.ends_with('s')) text.remove_suffix(1);
  constexpr std::string_view kUnit = "second";
  if (!text.ends_with(kUnit)) return std::nullopt;
  const std::vector<std::string> number = CronWords(text.substr(0, text.size() - kUnit.size()));
  return number.size() == 1 ? ParseCronValue(number[0], {1, kCronIntervalMax}) : std::nullopt;
}

SqlError InvalidCronSchedule(std::string_view shown) {
  return errors::InvalidParameterValue("invalid schedule: " + std::string(shown))
      .WithHint("Write five fields, such as '5 4 * * *', or '1 second' to '59 seconds'.");
}

}  // namespace

SqlResult<CronSchedule> CronSchedule::Parse(std::string_view text) {
  if (text.size() > kCronBytesMax) return InvalidCronSchedule("it is too long");
  std::string plain = absl::AsciiStrToLower(std::string(text));
  absl::StripAsciiWhitespace(&plain);
  if (plain == "@reboot" || plain == "@restart") {
    return errors::FeatureNotSupported("the schedule " + plain + " is not supported")
        .WithDetail("The nodes of a cluster restart one by one.");
  }
  if (const std::optional<int> seconds = ParseCronInterval(plain)) {
    CronSchedule schedule;
    schedule.interval_s_ = *seconds;
    return schedule;
  }
  for (const auto& [shorthand, fields] : kCronShorthands) {
    if (plain == shorthand) plain = fields;
  }
  const std::optional<CronSchedule> schedule = ParseFields(plain);
  if (!schedule.has_value()) return InvalidCronSchedule(text);
  return *schedule;
}

std::optional<CronSchedule> CronSchedule::ParseFields(std::string_view text) {
  constexpr int kSecondSunday = 7;
  const std::vector<std::string> fields = CronWords(text);
  if (fields.size() != 5) return std::nullopt;
  CronSchedule s;
  s.minutes_ = ParseCronList(fields[0], {0, 59});
  s.hours_ = ParseCronList(fields[1], {0, 23});
  s.last_day_ = fields[2] == "$";
  s.days_ = ParseCronList(fields[2], {1, 31});
  s.months_ = ParseCronList(fields[3], {1, 12, kCronMonths});
  s.weekdays_ = ParseCronList(fields[4], {0, kSecondSunday, kCronWeekdays});
  if (HasCronBit(s.weekdays_, kSecondSunday)) s.weekdays_ |= 1;
  s.either_day_ = !fields[2].starts_with('*') && !fields[4].starts_with('*');
  const bool is_valid = s.minutes_ != 0 && s.hours_ != 0 && (s.days_ != 0 || s.last_day_) &&
                        s.months_ != 0 && s.weekdays_ != 0;
  return is_valid ? std::optional(s) : std::nullopt;
}

bool CronSchedule::HasDay(int day, int weekday, bool is_last) const {
  const bool of_month = HasCronBit(days_, day) || (last_day_ && is_last);
  const bool of_week = HasCronBit(weekdays_, weekday);
  return either_day_ ? of_month || of_week : of_month && of_week;
}

std::optional<int64_t> CronSchedule::NextTick(int64_t after_s) const {
  if (interval_s_ != 0) {
    const int64_t past_s = (after_s % interval_s_ + interval_s_) % interval_s_;
    return after_s - past_s + interval_s_;
  }
  const absl::CivilSecond epoch(1970, 1, 1);
  absl::CivilMinute minute = absl::CivilMinute(epoch + after_s) + 1;
  const absl::CivilMinute end = absl::CivilDay(minute) + kCronSearchDays;
  while (minute < end) {
    const absl::CivilDay day(minute);
    // absl counts from Monday.
    const int weekday = (static_cast<int>(absl::GetWeekday(day)) + 1) % 7;
    if (!HasCronBit(months_, day.month())) {
      minute = absl::CivilMonth(day) + 1;
    } else if (!HasDay(day.day(), weekday, (day + 1).day() == 1)) {
      minute = day + 1;
    } else if (!HasCronBit(hours_, minute.hour())) {
      minute = absl::CivilHour(minute) + 1;
    } else if (!HasCronBit(minutes_, minute.minute())) {
      ++minute;
    } else {
      return absl::CivilSecond(minute) - epoch;
    }
  }
  return std::nullopt;
}

}  // namespace steno::sql
