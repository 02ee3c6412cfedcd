// What the values of a column have in common: as what they can all be read, and what speaks against
// it.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <string>
#include <string_view>
#include <vector>

#include "tabular/number.h"
#include "tabular/row.h"

namespace steno::tabular {

// Ways to read a value. Some have several: 03/04/2024 is a day in April or in March.
enum class Way {
  kBoolean,
  kPointNumber,  // 1,234.5
  kCommaNumber,  // 1.234,5
  kDayFirst,
  kMonthFirst,
  kTime,
  kUuid,
  kJson,
};
inline constexpr size_t kWays = 8;

// A value and where it was met first.
struct Example {
  int64_t line = 0;  // 0: there is none
  std::string text;
};

// How many of a column's values are numbers with the first unit that occurs in it.
struct UnitCount {
  std::string unit;
  int64_t values = 0;
  Example exception;  // the first other value
};

class ColumnFacts {
 public:
  void Add(const Field& field, int64_t line);

  int64_t values() const { return values_; }  // neither missing nor a word for it
  int64_t readable(Way way) const { return readable_[Index(way)]; }
  // Whether all can be read so, or nearly all.
  bool All(Way way) const { return values_ > 0 && readable(way) == values_; }
  bool NearlyAll(Way way) const { return values_ > 0 && readable(way) * 5 >= values_ * 4; }
  // The first that cannot.
  const std::vector<Example>& against(Way way) const { return against_[Index(way)]; }

  // Words such as n/a, which stand for a missing value unless the column is text.
  const Example& word_for_missing() const { return word_for_missing_; }
  // Digits that would lose something as numbers.
  bool has_codes() const { return has_codes_; }
  // Whether the values are IP addresses or part numbers, although they can be read as numbers.
  bool has_identifiers() const;
  // Whether they are version numbers, although they can be read as dates.
  bool has_versions() const;
  // Numbers without a fraction that fit into eight bytes, if they are read so.
  bool all_whole(Way way) const { return !has_fraction_[Index(way)]; }
  // Numbers that decimal point and comma make different ones.
  const Example& decimal_matters() const { return decimal_matters_; }
  // Whether some values are integers, and the others, such as 2,2, could be lists of integers as
  // well as numbers. `separator` is that of the file's fields, or 0 for JSON.
  bool MayHoldLists(char separator) const;
  const Example& order_matters() const { return order_matters_; }
  bool has_times() const { return times_ > 0; }
  bool has_zones() const { return zones_ > 0; }
  bool all_have_zones() const { return zones_ == values_; }
  // Whole numbers, each greater than the one before it, and none missing.
  bool ascends() const { return ascends_; }
  // Whether the last value stands in `line`, and is the sum of the others, two at least.
  bool ends_with_sum(int64_t line) const;
  // Whether they are the words of one pair, such as yes and no.
  bool all_yes_or_no() const;
  // What stands beside the number in the first value, "kg"; empty: nothing. Values with the same
  // unit count as the numbers that they have.
  const std::string& unit() const { return unit_; }
  bool has_other_units() const { return has_other_units_; }
  const UnitCount& units() const { return units_; }

 private:
  static size_t Index(Way way) { return static_cast<size_t>(way); }
  bool IsHopeless(Way way) const;
  void Count(Way way, bool readable, std::string_view text, int64_t line);
  void AddNumber(const Field& field, std::string_view text, int64_t line);
  void AddMoment(std::string_view text, int64_t line);
  void AddWord(std::string_view text, int64_t line);
  void CountDigits(std::string_view text);
  void CountUnit(std::string_view text, int64_t line);
  std::string TakeUnit(std::string_view text);
  int64_t shaped(CodeShape shape) const { return shapes_[static_cast<size_t>(shape)]; }

  int64_t values_ = 0;
  std::array<int64_t, kWays> readable_{};
  std::array<std::vector<Example>, kWays> against_;
  std::array<bool, kWays> has_fraction_{};
  Example word_for_missing_;
  Example decimal_matters_;
  Example order_matters_;
  bool has_codes_ = false;
  std::array<int64_t, static_cast<size_t>(CodeShape::kLetter) + 1> shapes_{};
  bool has_points_ = false;       // or decimal commas
  bool has_long_values_ = false;  // longer than 31.12.45
  int64_t integers_ = 0;          // digits alone
  int64_t lists_ = 0;             // digits and commas
  bool has_ungrouped_thousands_ = false;
  int64_t times_ = 0;
  int64_t zones_ = 0;
  bool ascends_ = true;
  // Sums of the numbers, by point and by comma.
  std::array<double, 2> sums_{};
  std::array<double, 2> last_numbers_{};
  int64_t last_line_ = 0;  // of a number
  int64_t last_whole_ = std::numeric_limits<int64_t>::min();
  uint32_t words_seen_ = 0;  // of the pairs that mean yes and no
  std::string unit_;
  bool has_other_units_ = false;
  UnitCount units_;
};

// Without blanks around it, also those that keep lines together.
std::string_view TrimValue(std::string_view text);
// n/a, NULL, - and their kin.
bool MeansMissing(std::string_view text);
bool IsUuid(std::string_view text);
// The beginning of `text` in double quotes, on one line, for messages.
std::string Excerpt(std::string_view text);

}  // namespace steno::tabular
