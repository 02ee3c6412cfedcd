#include "tabular/header_evidence.h"

#include <algorithm>
#include <charconv>
#include <optional>
#include <string>
#include <vector>

#include "absl/strings/ascii.h"
#include "tabular/column_facts.h"
#include "tabular/moment.h"
#include "tabular/number.h"
#include "tabular/text_pattern.h"

namespace steno::tabular {
namespace {

enum class Look { kMissing, kNumber, kMoment, kMeasure, kWord };

Look LookOf(const Field& field) {
  const std::string_view text = TrimValue(field.text);
  if (text.empty() || MeansMissing(text)) return Look::kMissing;
  if (ReadNumber(text, '.').has_value() || ReadNumber(text, ',').has_value()) return Look::kNumber;
  if (ReadMoment(text, DateOrder::kDayFirst).has_value() ||
      ReadMoment(text, DateOrder::kMonthFirst).has_value()) {
    return Look::kMoment;
  }
  // A UUID that begins with digits has the form of a number with a unit.
  const bool is_measure = SplitUnit(text).has_value() && PatternOf(field) != TextPattern::kUuid;
  return is_measure ? Look::kMeasure : Look::kWord;
}

std::optional<int> IntegerIn(const Field& field) {
  int value = 0;
  const char* const end = field.text.data() + field.text.size();
  const auto [stop, error] = std::from_chars(field.text.data(), end, value);
  return error == std::errc() && stop == end ? std::optional(value) : std::nullopt;
}

bool IsYearNumber(int number) {
  constexpr int kFirstYear = 1900;
  constexpr int kLastYear = 2100;
  return number >= kFirstYear && number <= kLastYear;
}

// The values of one column below a row, without the missing ones.
class ValuesBelow {
 public:
  ValuesBelow(std::span<const Row> rows, size_t column) {
    for (const Row& row : rows.subspan(1)) {
      if (row.fields.size() != rows[0].fields.size()) continue;
      const Look look = LookOf(row.fields[column]);
      if (look == Look::kMissing) continue;
      fields_.push_back(&row.fields[column]);
      looks_.push_back(look);
    }
  }

  size_t size() const { return fields_.size(); }
  size_t Count(Look look) const { return static_cast<size_t>(std::ranges::count(looks_, look)); }
  bool IsMost(size_t count) const { return size() > 0 && count * 5 >= size() * 4; }
  bool Mostly(Look look) const { return IsMost(Count(look)); }
  template <typename Predicate>
  size_t CountIf(Predicate holds) const {
    return static_cast<size_t>(
        std::ranges::count_if(fields_, [&](const Field* field) { return holds(*field); }));
  }
  bool HasIntegers() const {
    return CountIf([](const Field& field) { return IntegerIn(field).has_value(); }) > 0;
  }
  // Whether they stay text, although they can be read as numbers or dates.
  bool AreIdentifiers() const {
    ColumnFacts facts;
    for (const Field* field : fields_) facts.Add(*field, /*line=*/1);
    return facts.has_codes() || facts.has_identifiers() || facts.has_versions();
  }

 private:
  std::vector<const Field*> fields_;
  std::vector<Look> looks_;
};

enum class Vote { kNone, kValue, kEither, kLikeName, kName };

// Whether `holds` is true of the field's number and that of a neighbour, from left to right.
template <typename Predicate>
bool HoldsWithNeighbour(const std::vector<Field>& fields, size_t at, Predicate holds) {
  const auto follows = [&](size_t second) {
    if (second == 0 || second >= fields.size()) return false;
    const std::optional<int> a = IntegerIn(fields[second - 1]);
    const std::optional<int> b = IntegerIn(fields[second]);
    return a.has_value() && b.has_value() && holds(*a, *b);
  };
  return follows(at) || follows(at + 1);
}

// Whether the field and a neighbour count up by one, as numbered columns do.
bool CountsUp(const std::vector<Field>& fields, size_t at) {
  return HoldsWithNeighbour(fields, at, [](int64_t a, int64_t b) { return a + 1 == b; });
}

Vote VoteOfNumber(const std::vector<Field>& fields, size_t at, const ValuesBelow& below) {
  if (!IsYear(fields[at])) {
    if (!CountsUp(fields, at)) return Vote::kValue;
    return below.HasIntegers() ? Vote::kNone : Vote::kEither;
  }
  const size_t years = below.CountIf(&IsYear);
  const bool is_in_series = HoldsWithNeighbour(
      fields, at, [](int a, int b) { return IsYearNumber(a) && IsYearNumber(b) && a < b; });
  const bool stands_out = years == 0 || (is_in_series && years * 5 < below.size());
  return stands_out ? Vote::kLikeName : Vote::kValue;
}

// REQUIRES: the field is a measure.
bool HasWordAsUnit(const Field& field) {
  return std::ranges::any_of(SplitUnit(TrimValue(field.text))->unit,
                             [](unsigned char c) { return absl::ascii_isalpha(c); });
}

// Whether the field is a number with a currency sign or a leading zero. Above plain numbers, it may
// be a value (the first amount of a column, a postcode) or a name (a price class, a month).
bool IsWrittenNumber(const std::vector<Field>& fields, size_t at, Look look) {
  const Field& field = fields[at];
  if (look == Look::kWord) return IntegerIn(field).has_value() && !CountsUp(fields, at);
  if (look != Look::kMeasure || HasWordAsUnit(field)) return false;
  // Other signs after a number are usual in names: 25%, 65+.
  const std::string_view text = TrimValue(field.text);
  return !absl::ascii_isdigit(static_cast<unsigned char>(text[0])) || text.ends_with("€") ||
         text.ends_with("$") || text.ends_with("£");
}

bool HasItsLike(const Field& field, Look look, const ValuesBelow& below) {
  if (look != Look::kMeasure) return look != Look::kWord && below.Count(look) > 0;
  const Measure measure = *SplitUnit(TrimValue(field.text));
  const auto has_unit = [&](const Field& one) {
    return LookOf(one) == Look::kMeasure && TrimValue(one.text).ends_with(measure.unit);
  };
  if (below.CountIf(has_unit) > 0) return true;
  // 5 kg is a value above 300 g. But "2023 weight" is not, nor is 24h above 3.5%.
  const auto is_similar = [&](const Field& one) {
    return LookOf(one) == Look::kMeasure && HasWordAsUnit(one) == HasWordAsUnit(field);
  };
  const bool names_year = HasWordAsUnit(field) && IsYear({.text = measure.number});
  // One stray 16a does not make 12_total a value.
  return !names_year && below.CountIf(is_similar) * 5 >= below.size();
}

Vote VoteOf(const std::vector<Field>& fields, size_t at, const ValuesBelow& below) {
  const Field& field = fields[at];
  const Look look = LookOf(field);
  if (look == Look::kMissing || below.size() == 0) return Vote::kNone;
  if (look == Look::kNumber && below.Mostly(Look::kNumber)) return VoteOfNumber(fields, at, below);
  const bool recurs = below.CountIf([&](const Field& one) { return one.text == field.text; }) > 0;
  if (recurs || HasItsLike(field, look, below)) return Vote::kValue;
  if (below.Mostly(Look::kNumber) && IsWrittenNumber(fields, at, look)) {
    const auto is_code = [](const Field& one) { return IsCode(TrimValue(one.text)); };
    return below.CountIf(is_code) > 0 ? Vote::kValue : Vote::kEither;
  }
  const bool above_typed =
      below.Mostly(Look::kNumber) || below.Mostly(Look::kMoment) || below.Mostly(Look::kMeasure);
  if (look == Look::kWord) return above_typed ? Vote::kName : Vote::kNone;
  if (look != Look::kMeasure || !above_typed) return Vote::kLikeName;
  // 12A may be a house number among others, but 24h is none of a column of fractions.
  const bool has_letter = SplitUnit(TrimValue(field.text))->unit.size() == 1;
  return has_letter && below.HasIntegers() ? Vote::kLikeName : Vote::kName;
}

// Whether the field would be the only thing that keeps its column from having a type.
bool SpoilsType(const Field& field, const ValuesBelow& below) {
  const size_t typed = std::max(below.Count(Look::kNumber), below.Count(Look::kMoment));
  return LookOf(field) == Look::kWord && typed * 5 >= (below.size() + 1) * 4 &&
         !IsCode(TrimValue(field.text)) && !below.AreIdentifiers();
}

// Whether the row is "0,1,2" or ",0,1,2", as data frames name their columns, and unlike the others.
bool NumbersTheColumns(std::span<const Row> rows) {
  constexpr size_t kColumnsMin = 3;
  const std::vector<Field>& fields = rows[0].fields;
  if (fields.size() < kColumnsMin || rows.size() < 2) return false;
  const size_t first = fields[0].text.empty() ? 1 : 0;
  for (size_t i = first; i < fields.size(); ++i) {
    if (IntegerIn(fields[i]) != static_cast<int>(i - first)) return false;
    if (first == 0 && ValuesBelow(rows, i).HasIntegers()) return false;
  }
  return first == 0 || std::ranges::none_of(rows.subspan(1), [](const Row& row) {
           return row.fields.empty() || row.fields[0].text.empty();
         });
}

Vote VoteOfText(const std::vector<Field>& fields, size_t at, const ValuesBelow& below) {
  if (below.size() == 0 || LookOf(fields[at]) != Look::kWord) return Vote::kNone;
  const TextPattern pattern = PatternOf(fields[at]);
  const auto has_pattern = [&](const Field& one) { return PatternOf(one) == pattern; };
  if (pattern == TextPattern::kNone) {
    const bool is_above_patterns = below.IsMost(below.size() - below.CountIf(has_pattern));
    return is_above_patterns || VoteOf(fields, at, below) == Vote::kName ? Vote::kName
                                                                         : Vote::kNone;
  }
  if (!below.IsMost(below.CountIf(has_pattern))) return Vote::kNone;
  // Linked data names its columns by URL.
  if (pattern == TextPattern::kUrl) return Vote::kEither;
  if (pattern != TextPattern::kDigits) return Vote::kValue;
  // An account number may name a column of amounts, and 0600 a column of times.
  const auto is_code = [](const Field& one) {
    constexpr size_t kTimeDigits = 4;
    return IsCode(TrimValue(one.text)) && TrimValue(one.text).size() > kTimeDigits;
  };
  return is_code(fields[at]) && below.CountIf(is_code) > 0 ? Vote::kValue : Vote::kEither;
}

// Returns the text with A for each capital and 9 for each digit, if it looks like a code: B101, DE.
std::optional<std::string> CodeShapeOf(const Field& field) {
  std::string shape(TrimValue(field.text));
  for (char& c : shape) {
    if (absl::ascii_isupper(static_cast<unsigned char>(c))) c = 'A';
    if (absl::ascii_isdigit(static_cast<unsigned char>(c))) c = '9';
  }
  const bool is_code = shape.find('A') != std::string::npos &&
                       shape.find_first_not_of("A9-_./") == std::string::npos;
  return is_code ? std::optional(shape) : std::nullopt;
}

// Whether the field of the first row is like the values of its column: it recurs among them, or is
// a code of their shape.
bool IsLikeItsColumn(std::span<const Row> rows, size_t at) {
  constexpr size_t kCodesMin = 5;
  const std::vector<Field>& fields = rows[0].fields;
  if (LookOf(fields[at]) != Look::kWord) return false;
  // Files that were joined repeat their whole header.
  const bool recurs = std::ranges::any_of(rows.subspan(1), [&](const Row& row) {
    return row.fields.size() == fields.size() && row.fields[at].text == fields[at].text &&
           !std::ranges::equal(row.fields, fields, {}, &Field::text, &Field::text);
  });
  const std::optional<std::string> shape = CodeShapeOf(fields[at]);
  if (recurs || !shape.has_value()) return recurs;
  const ValuesBelow below(rows, at);
  return below.size() >= kCodesMin &&
         below.IsMost(below.CountIf([&](const Field& one) { return CodeShapeOf(one) == shape; }));
}

bool AreWrittenAlike(const Field& a, const Field& b) {
  const auto is_capital = [](const Field& field) {
    return absl::ascii_isupper(static_cast<unsigned char>(field.text[0]));
  };
  return LookOf(a) == LookOf(b) && is_capital(a) == is_capital(b);
}

}  // namespace

bool IsYear(const Field& field) {
  return IsYearNumber(IntegerIn(field).value_or(0));
}

HeaderVerdict JudgeHeader(std::span<const Row> rows) {
  if (NumbersTheColumns(rows)) return HeaderVerdict::kNames;
  const std::vector<Field>& fields = rows[0].fields;
  int for_names = 0;
  bool has_value = false;
  bool has_either = false;
  bool spoils_type = false;
  for (size_t i = 0; i < fields.size(); ++i) {
    const ValuesBelow below(rows, i);
    const Vote vote = VoteOf(fields, i, below);
    for_names += vote == Vote::kName ? 2 : vote == Vote::kLikeName ? 1 : 0;
    has_value = has_value || vote == Vote::kValue;
    has_either = has_either || vote == Vote::kEither;
    spoils_type = spoils_type || (vote == Vote::kName && SpoilsType(fields[i], below));
  }
  if (for_names >= 2 && !has_value) return HeaderVerdict::kNames;
  if (spoils_type) return HeaderVerdict::kAmbiguous;
  const bool may_be_names = for_names >= 2 || (for_names == 1 && !has_value);
  if (may_be_names) return HeaderVerdict::kProbablyData;
  return has_either && !has_value ? HeaderVerdict::kUndecided : HeaderVerdict::kData;
}

HeaderVerdict JudgeTextRow(std::span<const Row> rows) {
  bool has_value = false;
  bool has_either = false;
  size_t alike = 0;
  for (size_t i = 0; i < rows[0].fields.size(); ++i) {
    alike += IsLikeItsColumn(rows, i) ? 1 : 0;
    const Vote vote = VoteOfText(rows[0].fields, i, ValuesBelow(rows, i));
    if (vote == Vote::kName) return HeaderVerdict::kNames;
    has_value = has_value || vote == Vote::kValue;
    has_either = has_either || vote == Vote::kEither;
  }
  // One name may be like its values by chance, such as ID above codes of countries.
  if (has_value || (alike > 1 && alike * 2 > rows[0].fields.size())) return HeaderVerdict::kData;
  return has_either || alike > 0 ? HeaderVerdict::kAmbiguous : HeaderVerdict::kNames;
}

bool OnlyFirstStandsOut(std::span<const Row> rows) {
  if (rows.size() < 3) return false;
  bool stands_out = false;
  for (size_t i = 0; i < rows[0].fields.size(); ++i) {
    const ValuesBelow below(rows.subspan(1), i);
    const auto alike = [&](const Field& field) {
      return below.CountIf([&](const Field& one) { return AreWrittenAlike(field, one); });
    };
    if (below.size() == 0) continue;
    const Field& first = rows[0].fields[i];
    const Field& second = rows[1].fields[i];
    if (LookOf(second) != Look::kMissing && alike(second) * 2 <= below.size()) return false;
    stands_out = stands_out || (LookOf(first) != Look::kMissing && alike(first) == 0);
  }
  return stands_out;
}

}  // namespace steno::tabular
