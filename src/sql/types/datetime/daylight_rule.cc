#include "sql/types/datetime/daylight_rule.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <functional>

#include "sql/types/datetime/datetime.h"
#include "sql/types/datetime/iso_week.h"
#include "sql/types/text/text_util.h"

namespace steno::sql {
namespace {

constexpr int32_t kSecondsPerHour = 3600;
constexpr int64_t kSecondsPerDay = int64_t{24} * kSecondsPerHour;

// After the first mistake, what the methods return has no meaning, and Finished() is false.
class RuleReader {
 public:
  explicit RuleReader(std::string_view text) : rest_(text) {}

  bool Finished() const { return !failed_ && rest_.empty(); }
  bool AtComma() const { return rest_.starts_with(','); }

  std::string Abbreviation() {
    const bool quoted = Take('<');
    const size_t length =
        std::min(quoted ? rest_.find('>') : rest_.find_first_not_of(kLetters), rest_.size());
    std::string name(rest_.substr(0, length));
    rest_.remove_prefix(length);
    if (quoted) Expect('>');
    failed_ |= length < (quoted ? 1 : 3);
    return name;
  }

  // POSIX counts hours west of Greenwich.
  int32_t EastSeconds() { return -Seconds(24); }

  DaylightRule::Change Change() {
    using Form = DaylightRule::Change::Form;
    DaylightRule::Change change;
    Expect(',');
    if (Take('M')) {
      change.form = Form::kWeekdayOfMonth;
      change.month = Number(1, 12);
      Expect('.');
      change.week = Number(1, 5);
      Expect('.');
      change.day = Number(0, 6);
    } else if (Take('J')) {
      change.form = Form::kDayOfCommonYear;
      change.day = Number(1, 365);
    } else {
      change.day = Number(0, 365);
    }
    change.time_s = Take('/') ? Seconds(167) : 2 * kSecondsPerHour;
    return change;
  }

 private:
  static constexpr std::string_view kLetters = "ABCDEFGHIJKLMNOPQRSTUVWXYZ";

  bool Take(char c) {
    if (!rest_.starts_with(c)) return false;
    rest_.remove_prefix(1);
    return true;
  }

  void Expect(char c) { failed_ |= !Take(c); }

  int Number(unsigned min, unsigned max) {
    unsigned number = 0;
    const auto [end, error] = std::from_chars(rest_.data(), rest_.data() + rest_.size(), number);
    rest_.remove_prefix(static_cast<size_t>(end - rest_.data()));
    failed_ |= error != std::errc() || number < min || number > max;
    return failed_ ? 0 : static_cast<int>(number);
  }

  // [+|-]h[:m[:s]]
  int32_t Seconds(unsigned hours_max) {
    const bool negative = !Take('+') && Take('-');
    int32_t seconds = Number(0, hours_max) * kSecondsPerHour;
    if (Take(':')) seconds += Number(0, 59) * 60;
    if (Take(':')) seconds += Number(0, 59);
    return negative ? -seconds : seconds;
  }

  std::string_view rest_;
  bool failed_ = false;
};

// Returns days since 2000-01-01.
int64_t DayOfChange(const DaylightRule::Change& change, int64_t year) {
  using Form = DaylightRule::Change::Form;
  if (change.form == Form::kDayOfYear) return DaysFromCivil(year, 1, 1) + change.day;
  if (change.form == Form::kDayOfCommonYear) {
    constexpr int kFirstOfMarch = 60;
    return change.day < kFirstOfMarch ? DaysFromCivil(year, 1, 1) + change.day - 1
                                      : DaysFromCivil(year, 3, 1) + change.day - kFirstOfMarch;
  }
  const int64_t first = DaysFromCivil(year, change.month, 1);
  const int64_t after = (change.day - DayOfWeek(first) + 7) % 7 + int64_t{7} * (change.week - 1);
  return first + (after < DaysInMonth(year, change.month) ? after : after - 7);
}

struct Transition {
  int64_t utc_s;
  const DaylightRule::Season* season;  // the one that starts

  int64_t local_s() const { return utc_s + season->east_s; }
};

// Returns the earlier one first. Their times can lie about a week outside the year.
std::array<Transition, 2> TransitionsOf(const DaylightRule& rule, int64_t year) {
  const auto time_of = [year](const DaylightRule::Change& change) {
    return DayOfChange(change, year) * kSecondsPerDay + change.time_s;
  };
  const Transition start{time_of(rule.start) - rule.standard.east_s, &rule.daylight};
  const Transition end{time_of(rule.end) - rule.daylight.east_s, &rule.standard};
  return start.utc_s < end.utc_s ? std::array{start, end} : std::array{end, start};
}

// Returns the season of the last transition whose `time_of` is not after `time_s`.
const DaylightRule::Season& LatestSeason(const DaylightRule& rule, int64_t time_s, auto time_of) {
  CivilTime date;
  CivilFromDays(time_s / kSecondsPerDay, &date);
  for (int64_t year = date.year + 1;; --year) {
    const auto [first, second] = TransitionsOf(rule, year);
    if (std::invoke(time_of, second) <= time_s) return *second.season;
    if (std::invoke(time_of, first) <= time_s) return *first.season;
  }
}

// A rule has no meaning if a change can overtake the one before it.
bool ChangesAreOrdered(const DaylightRule& rule) {
  Transition previous = TransitionsOf(rule, 1999).back();
  // These years have all pairs of calendars that can follow each other.
  for (int64_t year = 2000; year <= 2028; ++year) {
    for (const Transition& transition : TransitionsOf(rule, year)) {
      // A season of no length is how a rule says that the other one lasts all year.
      const bool coincides = transition.utc_s == previous.utc_s;
      if (!coincides && transition.local_s() <= previous.local_s()) return false;
      previous = transition;
    }
  }
  return true;
}

}  // namespace

std::optional<DaylightRule> DaylightRule::Parse(std::string_view text) {
  constexpr size_t kBytesMax = 255;
  if (text.size() > kBytesMax) return std::nullopt;
  std::string upper = AsciiUpper(text);
  if (upper.find(',') == std::string::npos) upper += ",M3.2.0,M11.1.0";
  RuleReader reader(upper);
  DaylightRule rule;
  rule.standard = {reader.Abbreviation(), reader.EastSeconds()};
  rule.daylight.abbreviation = reader.Abbreviation();
  rule.daylight.east_s =
      reader.AtComma() ? rule.standard.east_s + kSecondsPerHour : reader.EastSeconds();
  rule.start = reader.Change();
  rule.end = reader.Change();
  if (!reader.Finished() || !ChangesAreOrdered(rule)) return std::nullopt;
  return rule;
}

const DaylightRule::Season& DaylightRule::SeasonAt(int64_t utc_s) const {
  return LatestSeason(*this, utc_s, &Transition::utc_s);
}

int32_t DaylightRule::OffsetOfLocal(int64_t local_s) const {
  // A skipped time gets the offset before the change, and a repeated time the one after it.
  return LatestSeason(*this, local_s, &Transition::local_s).east_s;
}

}  // namespace steno::sql
