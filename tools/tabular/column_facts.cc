#include "tabular/column_facts.h"

#include <algorithm>
#include <cctype>
#include <charconv>
#include <cmath>
#include <optional>

#include "base/utf8.h"
#include "sql/types/json/json.h"
#include "tabular/moment.h"
#include "tabular/number.h"

namespace steno::tabular {
namespace {

constexpr size_t kAgainstMax = 3;

std::string Lower(std::string_view text) {
  std::string out(text);
  for (char& c : out) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  return out;
}

// Two words side by side are a pair. One of them alone means yes or no in the first pair only: NO
// is Norway, too.
constexpr std::string_view kYesAndNo[] = {"true", "false", "yes", "no", "y", "n", "t", "f"};

std::optional<size_t> YesOrNo(std::string_view text) {
  constexpr size_t kBytesMax = 5;
  if (text.size() > kBytesMax) return std::nullopt;
  const auto* const word = std::find(std::begin(kYesAndNo), std::end(kYesAndNo), Lower(text));
  if (word == std::end(kYesAndNo)) return std::nullopt;
  return static_cast<size_t>(word - std::begin(kYesAndNo));
}

bool IsJson(const Field& field, std::string_view text) {
  if (field.kind == Field::Kind::kJson) return true;
  return (text.starts_with('{') || text.starts_with('[')) && sql::ValidateJson(text).has_value();
}

bool IsMinorityOfMany(int64_t count, int64_t values) {
  constexpr int64_t kTried = 1000;
  return values > kTried && count * 2 < values;
}

}  // namespace

bool IsUuid(std::string_view text) {
  constexpr size_t kBytes = 36;
  if (text.size() != kBytes) return false;
  for (size_t i = 0; i < kBytes; ++i) {
    const bool dash = i == 8 || i == 13 || i == 18 || i == 23;
    if (dash ? text[i] != '-' : std::isxdigit(static_cast<unsigned char>(text[i])) == 0)
      return false;
  }
  return true;
}

std::string_view TrimValue(std::string_view text) {
  constexpr std::string_view kBlanks[] = {" ", "\t", "\r", "\n", "\u00a0"};
  for (bool again = true; again;) {
    again = false;
    for (const std::string_view blank : kBlanks) {
      const bool front = text.starts_with(blank);
      if (front) text.remove_prefix(blank.size());
      const bool back = text.ends_with(blank);
      if (back) text.remove_suffix(blank.size());
      again = again || front || back;
    }
  }
  return text;
}

bool MeansMissing(std::string_view text) {
  constexpr std::string_view kWords[] = {"-",  "--",   "?",    "n/a", "#n/a",
                                         "na", "null", "none", "nil"};
  constexpr size_t kBytesMax = 4;
  return text.size() <= kBytesMax &&
         std::find(std::begin(kWords), std::end(kWords), Lower(text)) != std::end(kWords);
}

std::string Excerpt(std::string_view text) {
  constexpr size_t kBytesMax = 60;
  const std::string_view shown = utf8::Truncate(text, kBytesMax);
  std::string out = "\"";
  for (const char c : shown) {
    if (static_cast<unsigned char>(c) >= ' ') {
      out += c;
    } else {
      out += c == '\t' ? "<tab>" : c == '\n' ? "<LF>" : c == '\r' ? "<CR>" : "<control>";
    }
  }
  return out + (shown.size() < text.size() ? "...\"" : "\"");
}

bool ColumnFacts::has_identifiers() const {
  const auto most = [this](CodeShape shape) { return shaped(shape) * 2 > values_; };
  return most(CodeShape::kAddress) || most(CodeShape::kLetter) ||
         (shaped(CodeShape::kExponent) > 0 && !has_points_);
}

bool ColumnFacts::has_versions() const {
  return shaped(CodeShape::kVersion) > 0 && !has_long_values_;
}

bool ColumnFacts::MayHoldLists(char separator) const {
  // Spreadsheets write semicolons where the comma is the decimal sign.
  if (separator == ';' || lists_ == 0 || integers_ == 0 || lists_ + integers_ < values_) {
    return false;
  }
  const bool commas_group_digits = All(Way::kPointNumber) && !has_ungrouped_thousands_;
  const bool comma_is_punctuation = separator == ',' || separator == 0;
  return !commas_group_digits && (comma_is_punctuation || lists_ < integers_);
}

void ColumnFacts::CountDigits(std::string_view text) {
  constexpr size_t kGroupDigits = 3;
  if (text.find_first_not_of("0123456789,") != std::string_view::npos) return;
  const bool is_integer = text.find(',') == std::string_view::npos;
  ++(is_integer ? integers_ : lists_);
  if (is_integer && text.size() > kGroupDigits) has_ungrouped_thousands_ = true;
}

void ColumnFacts::Add(const Field& field, int64_t line) {
  const std::string_view text = TrimValue(field.text);
  if (text.empty()) {
    ascends_ = false;
    return;
  }
  if (MeansMissing(text)) {
    ascends_ = false;
    if (word_for_missing_.line == 0) word_for_missing_ = {line, std::string(text)};
    return;
  }
  ++values_;
  has_codes_ = has_codes_ || IsCode(text);
  if (field.kind != Field::Kind::kNumber) ++shapes_[static_cast<size_t>(ShapeOf(text))];
  has_points_ = has_points_ || text.find_first_of(".,") != std::string_view::npos;
  has_long_values_ = has_long_values_ || text.size() > std::string_view("31.12.45").size();
  CountDigits(text);
  CountUnit(text, line);
  AddNumber(field, TakeUnit(text), line);
  AddMoment(text, line);
  AddWord(text, line);
  Count(Way::kJson, !IsHopeless(Way::kJson) && IsJson(field, text), text, line);
}

// What most of many values are not, the column is not either: it need not be tried on all others.
bool ColumnFacts::IsHopeless(Way way) const {
  return IsMinorityOfMany(readable(way), values_);
}

void ColumnFacts::Count(Way way, bool readable, std::string_view text, int64_t line) {
  if (readable) {
    ++readable_[Index(way)];
    return;
  }
  std::vector<Example>& against = against_[Index(way)];
  if (against.size() < kAgainstMax) against.push_back({line, std::string(text)});
}

void ColumnFacts::AddNumber(const Field& field, std::string_view text, int64_t line) {
  std::optional<Number> numbers[2];
  constexpr Way kSigns[] = {Way::kPointNumber, Way::kCommaNumber};
  for (const size_t i : {0, 1}) {
    // A JSON number keeps its decimal point, and says nothing about the strings beside it.
    const char decimal = i == 0 || field.kind == Field::Kind::kNumber ? '.' : ',';
    if (!IsHopeless(kSigns[i])) numbers[i] = ReadNumber(text, decimal);
    Count(kSigns[i], numbers[i].has_value(), text, line);
    if (!numbers[i].has_value()) continue;
    int64_t whole = 0;
    const std::string& digits = numbers[i]->text;
    const auto [end, error] = std::from_chars(digits.data(), digits.data() + digits.size(), whole);
    const bool fits = error == std::errc() && end == digits.data() + digits.size();
    double value = static_cast<double>(whole);
    if (!fits) std::from_chars(digits.data(), digits.data() + digits.size(), value);
    sums_[i] += value;
    last_numbers_[i] = value;
    last_line_ = line;
    if (!fits) has_fraction_[Index(kSigns[i])] = true;
    if (i == 0) {
      ascends_ = ascends_ && fits && whole > last_whole_;
      last_whole_ = whole;
    }
  }
  const bool differ = numbers[0] && numbers[1] && numbers[0]->text != numbers[1]->text;
  if (differ && decimal_matters_.line == 0) decimal_matters_ = {line, std::string(text)};
  if (!numbers[0].has_value()) ascends_ = false;
}

void ColumnFacts::AddMoment(std::string_view text, int64_t line) {
  const bool hopeless =
      IsHopeless(Way::kDayFirst) && IsHopeless(Way::kMonthFirst) && IsHopeless(Way::kTime);
  const bool possible = !hopeless && text.find_first_of("0123456789") != std::string_view::npos;
  std::optional<Moment> day_first;
  std::optional<Moment> month_first;
  if (possible) {
    day_first = ReadMoment(text, DateOrder::kDayFirst);
    month_first = ReadMoment(text, DateOrder::kMonthFirst);
  }
  Count(Way::kDayFirst, day_first && day_first->has_date, text, line);
  Count(Way::kMonthFirst, month_first && month_first->has_date, text, line);
  Count(Way::kTime, day_first && !day_first->has_date, text, line);
  const Moment* const moment = day_first ? &*day_first : month_first ? &*month_first : nullptr;
  if (moment == nullptr || !moment->has_date) return;
  times_ += moment->has_time ? 1 : 0;
  zones_ += moment->has_zone ? 1 : 0;
  const bool differ = day_first && month_first && day_first->text != month_first->text;
  if (differ && order_matters_.line == 0) order_matters_ = {line, std::string(text)};
}

void ColumnFacts::AddWord(std::string_view text, int64_t line) {
  const std::optional<size_t> word = YesOrNo(text);
  if (word.has_value()) words_seen_ |= 1U << *word;
  const uint32_t pair = word.has_value() ? *word / 2 : 0;
  // All of one pair, both of them seen; or true and false.
  const bool of_one_pair =
      (words_seen_ >> (pair * 2) << (pair * 2)) == words_seen_ && words_seen_ < (4U << (pair * 2));
  Count(Way::kBoolean, word.has_value() && of_one_pair, text, line);
  Count(Way::kUuid, IsUuid(text), text, line);
}

bool ColumnFacts::ends_with_sum(int64_t line) const {
  constexpr int64_t kValuesMin = 3;
  constexpr double kRounding = 1e-9;
  if (last_line_ != line || values_ < kValuesMin) return false;
  for (const size_t i : {0, 1}) {
    const double last = last_numbers_[i];
    const double others = sums_[i] - last;
    if (last != 0 && std::abs(others - last) <= kRounding * std::abs(last)) return true;
  }
  return false;
}

void ColumnFacts::CountUnit(std::string_view text, int64_t line) {
  if (IsMinorityOfMany(units_.values, values_)) return;
  const std::optional<Measure> measure = SplitUnit(text);
  if (measure.has_value() && (units_.values == 0 || measure->unit == units_.unit) &&
      (ReadNumber(measure->number, '.') || ReadNumber(measure->number, ','))) {
    units_.unit = measure->unit;
    ++units_.values;
  } else if (units_.exception.line == 0) {
    units_.exception = {line, std::string(text)};
  }
}

std::string ColumnFacts::TakeUnit(std::string_view text) {
  if (values_ > 1 && unit_.empty()) return std::string(text);
  const std::optional<Measure> measure = SplitUnit(text);
  const std::string_view unit = measure.has_value() ? measure->unit : std::string_view();
  if (values_ == 1) unit_ = unit;
  has_other_units_ = has_other_units_ || unit != unit_;
  return measure.has_value() ? measure->number : std::string(text);
}

bool ColumnFacts::all_yes_or_no() const {
  const bool both = (words_seen_ & (words_seen_ >> 1)) != 0;
  return All(Way::kBoolean) && (both || words_seen_ < 4);
}

}  // namespace steno::tabular
