#include "tabular/moment.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <utility>

#include "sql/types/datetime/datetime.h"

namespace steno::tabular {
namespace {

constexpr std::string_view kMonths[] = {"january",   "february", "march",    "april",
                                        "may",       "june",     "july",     "august",
                                        "september", "october",  "november", "december"};
constexpr size_t kShortName = 3;

struct Digits {
  int value = 0;
  size_t count = 0;
};

// Reads a text from its front; nothing is taken where something else stands there.
class Cursor {
 public:
  explicit Cursor(std::string_view rest) : rest_(rest) {}
  bool at_end() const { return rest_.empty(); }
  char Peek() const { return rest_.empty() ? '\0' : rest_[0]; }
  bool Take(char c) {
    if (Peek() != c) return false;
    rest_.remove_prefix(1);
    return true;
  }
  void SkipBlanks() {
    while (Take(' ')) {
    }
  }
  // At most four; five and more are no part of a date.
  Digits TakeDigits() {
    constexpr size_t kCountMax = 4;
    Digits digits;
    while (std::isdigit(static_cast<unsigned char>(Peek())) != 0 && digits.count < kCountMax) {
      digits.value = digits.value * 10 + (rest_[0] - '0');
      ++digits.count;
      rest_.remove_prefix(1);
    }
    return digits;
  }
  // In lower case.
  std::string TakeWord() {
    std::string word;
    while (std::isalpha(static_cast<unsigned char>(Peek())) != 0) {
      word += static_cast<char>(std::tolower(static_cast<unsigned char>(rest_[0])));
      rest_.remove_prefix(1);
    }
    return word;
  }
  std::string_view rest() const { return rest_; }
  void Skip(size_t bytes) { rest_.remove_prefix(bytes); }

 private:
  std::string_view rest_;
};

int MonthOf(std::string_view word) {
  if (word.size() < kShortName) return 0;
  for (size_t i = 0; i < std::size(kMonths); ++i) {
    const bool whole = word == kMonths[i] || word == kMonths[i].substr(0, kShortName);
    if (whole || (i == 8 && word == "sept")) return static_cast<int>(i) + 1;
  }
  return 0;
}

struct Date {
  int year = 0;
  int month = 0;
  int day = 0;
};

// Two digits mean the years from 1969 to 2068, as in PostgreSQL.
bool SetYear(const Digits& digits, Date* date) {
  constexpr int kPivot = 69;
  date->year = digits.value;
  if (digits.count == 2) date->year += digits.value < kPivot ? 2000 : 1900;
  return digits.count == 2 || digits.count == 4;
}

// Behind the first number of a date: `25 Mar 2024`, `25-Mar-24`.
bool TakeNamedMonth(const Digits& day, Cursor* in, Date* date) {
  date->day = day.value;
  in->Take('.');
  if (!in->Take('-')) in->SkipBlanks();
  date->month = MonthOf(in->TakeWord());
  in->Take('.');
  in->Take(',');
  if (!in->Take('-')) in->SkipBlanks();
  return day.count <= 2 && date->month > 0 && SetYear(in->TakeDigits(), date);
}

bool TakeDate(Cursor* in, DateOrder order, Date* date) {
  const std::string word = in->TakeWord();
  if (!word.empty()) {  // Mar 25, 2024
    date->month = MonthOf(word);
    in->Take('.');
    in->SkipBlanks();
    date->day = in->TakeDigits().value;
    in->Take(',');
    in->SkipBlanks();
    return date->month > 0 && SetYear(in->TakeDigits(), date);
  }
  const Digits first = in->TakeDigits();
  const char sign = in->Peek();
  const bool signs = sign == '-' || sign == '/' || sign == '.';
  if (first.count == 0) return false;
  const char next = in->rest().size() > 1 ? in->rest()[1] : '\0';
  if (!signs || std::isdigit(static_cast<unsigned char>(next)) == 0) {
    return TakeNamedMonth(first, in, date);
  }
  in->Take(sign);
  const Digits second = in->TakeDigits();
  if (second.count == 0 || second.count > 2 || !in->Take(sign)) return false;
  const Digits third = in->TakeDigits();
  if (first.count == 4) {
    *date = {first.value, second.value, third.value};
    return third.count == 1 || third.count == 2;
  }
  const bool day_first = order == DateOrder::kDayFirst || sign == '.';
  date->day = day_first ? first.value : second.value;
  date->month = day_first ? second.value : first.value;
  return first.count <= 2 && SetYear(third, date);
}

bool IsValid(const Date& date) {
  return date.month >= 1 && date.month <= 12 && date.day >= 1 &&
         date.day <= sql::DaysInMonth(date.year, date.month);
}

// 14:05, 2:05:30.25 PM. Appends it to *out.
bool TakeTime(Cursor* in, std::string* out) {
  const Digits hour = in->TakeDigits();
  if (hour.count == 0 || hour.count > 2 || !in->Take(':')) return false;
  const Digits minute = in->TakeDigits();
  Digits second{0, 2};
  std::string fraction;
  if (in->Take(':')) {
    second = in->TakeDigits();
    if (in->Peek() == '.' || in->Peek() == ',') {
      const size_t end = std::min(in->rest().find_first_not_of("0123456789", 1), in->rest().size());
      fraction = "." + std::string(in->rest().substr(1, end - 1));
      in->Skip(end);
    }
  }
  int hours = hour.value;
  Cursor behind = *in;
  behind.SkipBlanks();
  const std::string half = behind.TakeWord();
  if (half == "am" || half == "pm") {
    if (hours < 1 || hours > 12) return false;
    hours = hours % 12 + (half == "pm" ? 12 : 0);
    *in = behind;
  }
  if (hours > 23 || minute.count != 2 || minute.value > 59 || second.count != 2 ||
      second.value > 59) {
    return false;
  }
  *out += fmt::format("{:02}:{:02}:{:02}{}", hours, minute.value, second.value, fraction);
  return true;
}

// Z, UTC, +02, +02:00, -0330. False: something else is there; nothing may be.
bool TakeZone(Cursor* in, Moment* moment) {
  in->SkipBlanks();
  if (in->at_end()) return true;
  moment->has_zone = true;
  const char sign = in->Peek();
  if (sign != '+' && sign != '-') {
    const std::string word = in->TakeWord();
    moment->text += "+00";
    return word == "z" || word == "utc" || word == "gmt";
  }
  in->Take(sign);
  const Digits hours = in->TakeDigits();
  const bool together = hours.count == 4;
  const int minutes = together ? hours.value % 100 : in->Take(':') ? in->TakeDigits().value : 0;
  const int whole = together ? hours.value / 100 : hours.value;
  moment->text += fmt::format("{}{:02}:{:02}", sign, whole, minutes);
  return (together || hours.count == 2) && whole < 16 && minutes < 60;
}

}  // namespace

std::optional<Moment> ReadMoment(std::string_view text, DateOrder order) {
  Moment moment;
  Cursor time(text);
  if (TakeTime(&time, &moment.text)) {
    moment.has_time = true;
    if (!time.at_end()) return std::nullopt;
    return moment;
  }
  moment.text.clear();
  Cursor in(text);
  Date date;
  if (!TakeDate(&in, order, &date) || !IsValid(date)) return std::nullopt;
  moment.has_date = true;
  moment.text = fmt::format("{:04}-{:02}-{:02}", date.year, date.month, date.day);
  if (in.at_end()) return moment;
  if (!in.Take('T') && !in.Take(' ')) return std::nullopt;
  in.SkipBlanks();
  moment.has_time = true;
  moment.text += ' ';
  if (!TakeTime(&in, &moment.text) || !TakeZone(&in, &moment) || !in.at_end()) return std::nullopt;
  return moment;
}

}  // namespace steno::tabular
