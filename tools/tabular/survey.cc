#include "tabular/survey.h"

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <utility>

#include "absl/strings/ascii.h"

namespace steno::tabular {
namespace {

constexpr Way kTypedWays[] = {Way::kPointNumber, Way::kCommaNumber, Way::kDayFirst,
                              Way::kMonthFirst, Way::kTime};

bool IsWordForTotal(std::string_view text) {
  constexpr std::string_view kWords[] = {
      "total",       "totals", "grand total", "subtotal",      "sum",    "summe", "gesamt",
      "gesamtsumme", "somme",  "totaal",      "total general", "totale", "somma", "suma",
      "soma",        "razem",  "celkem",      "итого",         "Итого",  "всего", "Всего",
      "summa",       "合计",   "总计",        "合計",          "합계"};
  text = TrimValue(text);
  if (text.ends_with(':')) text.remove_suffix(1);
  std::string word(text);
  absl::AsciiStrToLower(&word);
  return std::ranges::find(kWords, word) != std::end(kWords);
}

// The rows at the ends, where those stand that are no data.
struct Ends {
  Row first;
  Row last;                        // of the right width
  int64_t last_line = 0;           // of the last row of any width
  bool may_end_with_note = false;  // that row is a single field that names no total
};

Survey Read(const Source& source, const std::function<void(size_t)>& on_position, Ends* ends) {
  constexpr int64_t kRowsBetween = 1000;
  Survey survey;
  const std::unique_ptr<RowReader> reader = source.NewReader();
  if (!source.is_json()) {
    survey.columns.resize(source.layout().width);
    survey.separator = source.layout().dialect.separator;
  }
  Row row;
  for (; reader->Next(&row); ++survey.rows) {
    if (survey.rows % kRowsBetween == 0) on_position(reader->position());
    if (source.is_json() && row.fields.size() > survey.columns.size()) {
      survey.columns.resize(row.fields.size());
    }
    ends->last_line = row.line;
    // Rows of another width are bad ones, which say nothing of the columns.
    if (row.fields.size() != survey.columns.size()) {
      ends->may_end_with_note =
          row.fields.size() == 1 && !IsWordForTotal(row.source.substr(0, row.source.find(' ')));
      continue;
    }
    for (size_t i = 0; i < row.fields.size(); ++i) survey.columns[i].Add(row.fields[i], row.line);
    if (survey.rows == 0) ends->first = row;
    std::swap(ends->last, row);
  }
  survey.error = reader->error();
  survey.names = reader->names();
  return survey;
}

// Whether all values but the one in `line` are numbers, or dates, or times.
bool IsAloneIn(const ColumnFacts& column, int64_t line) {
  return std::ranges::any_of(kTypedWays, [&](Way way) {
    return column.values() > 1 && column.readable(way) == column.values() - 1 &&
           column.against(way)[0].line == line;
  });
}

bool IsInBrackets(std::string_view text) {
  return (text.starts_with('(') && text.ends_with(')')) ||
         (text.starts_with('[') && text.ends_with(']'));
}

// "(kg)" and "[kg]" are kg; a dash and its kin stand for none.
std::string UnitIn(const Field& field) {
  std::string_view text = TrimValue(field.text);
  if (MeansMissing(text)) return "";
  if (IsInBrackets(text)) text = text.substr(1, text.size() - 2);
  return std::string(text);
}

// Whether the text is a code or an amount, such as 02134, A100 or <5, and not m2 or 1000 t.
bool IsValueRatherThanUnit(const std::string& text) {
  const auto digits = static_cast<size_t>(std::ranges::count_if(text, absl::ascii_isdigit));
  // Thousands: $000, '000 or 000s.
  if (digits == 3 && text.size() > 3 && text.find("000") != std::string::npos &&
      !absl::ascii_isalpha(text[0])) {
    return false;
  }
  if (std::ranges::none_of(text, absl::ascii_isalpha)) return digits > 0;
  return digits * 2 > text.size() && text.find(' ') == std::string::npos;
}

// The units in `row`, by column; none where it is no row of units.
std::vector<std::string> FindUnits(const Survey& survey, const Row& row) {
  constexpr int64_t kRowsMin = 3;
  if (survey.rows < kRowsMin || row.fields.size() != survey.columns.size()) return {};
  std::vector<std::string> units;
  for (size_t i = 0; i < row.fields.size(); ++i) {
    units.push_back(UnitIn(row.fields[i]));
    if (units.back().empty()) continue;
    if (!IsAloneIn(survey.columns[i], row.line)) return {};
  }
  const auto is_unit = [](const std::string& text) {
    return !text.empty() && !IsValueRatherThanUnit(text);
  };
  const auto is_dash = [](const Field& field) { return field.text.starts_with('-'); };
  const bool has_only_dashes =
      std::ranges::any_of(row.fields, is_dash) && std::ranges::all_of(units, &std::string::empty);
  if (!has_only_dashes && std::ranges::none_of(units, is_unit)) return {};
  return units;
}

// The value in `row` that makes it look like a sum of the rows above: a number that is one, in a
// row that says so, or lacks what all others have.
const Field* FindTotal(const Survey& survey, const Row& row) {
  const Field* sum = nullptr;
  bool differs = false;
  if (row.fields.size() != survey.columns.size()) return nullptr;
  for (size_t i = 0; i < row.fields.size(); ++i) {
    const ColumnFacts& column = survey.columns[i];
    const bool lacks = TrimValue(row.fields[i].text).empty() && column.values() == survey.rows - 1;
    differs = differs || lacks || IsWordForTotal(row.fields[i].text);
    if (sum == nullptr && column.ends_with_sum(row.line)) sum = &row.fields[i];
  }
  return differs ? sum : nullptr;
}

// A totals row may have too few fields itself, or be followed by a footnote that has.
int64_t LineOfTotal(const Survey& survey, const Ends& ends) {
  // The first column has the label, or ids, of which 3 is the sum of 1 and 2.
  for (size_t i = 1; ends.may_end_with_note && i < survey.columns.size(); ++i) {
    if (survey.columns[i].ends_with_sum(ends.last.line)) return ends.last.line;
  }
  const bool is_total = FindTotal(survey, ends.last) != nullptr ||
                        std::ranges::any_of(ends.last.fields, IsWordForTotal, &Field::text);
  return is_total ? ends.last.line : ends.last_line;
}

// Whether a row that looks like units has a word that could also be a value.
bool MayBeData(const Row& row) {
  return std::ranges::any_of(row.fields, [](const Field& field) {
    return !UnitIn(field).empty() && !IsInBrackets(TrimValue(field.text));
  });
}

Question AskForUnits(const Row& row) {
  return AskAboutRow(
      row, {{"units", "on", "the units of the columns"}, {"units", "off", "a row of data"}});
}

Question AskForTotal(const Field& sum, int64_t line) {
  return {.example = sum.text,
          .place = fmt::format("line {}", line),
          .answers = {{"total", "on", "the sum of the rows above, which is left out"},
                      {"total", "off", "a value like the others"}}};
}

}  // namespace

Survey LookAtRows(Source* source, Margins margins, const std::function<void(size_t)>& on_position) {
  // It is called again once its question is answered, and finds the units again.
  source->IgnoreNothing();
  Ends ends;
  Survey survey = Read(*source, on_position, &ends);
  if (source->is_json() || !survey.error.empty()) return survey;
  std::vector<std::string> units;
  if (source->layout().has_names && margins.has_units.value_or(true)) {
    units = FindUnits(survey, ends.first);
  }
  if (!units.empty() && !margins.has_units.has_value() && MayBeData(ends.first)) {
    survey.question = AskForUnits(ends.first);
    return survey;
  }
  if (units.empty() && margins.has_units.value_or(false)) {
    survey.error = "--units: the row below the header does not look like units";
    return survey;
  }
  const std::string_view units_text = units.empty() ? "" : ends.first.source;
  const int64_t units_line = units.empty() ? 0 : ends.first.line;
  if (units_line != 0) {
    source->Ignore(units_line);
    survey = Read(*source, on_position, &ends);
  }
  const Field* const sum = margins.has_total.has_value() ? nullptr : FindTotal(survey, ends.last);
  if (sum != nullptr) survey.question = AskForTotal(*sum, ends.last.line);
  if (margins.has_total.value_or(false)) {
    const int64_t total_line = LineOfTotal(survey, ends);
    source->Ignore(total_line);
    survey = Read(*source, on_position, &ends);
    survey.total_line = total_line;
  }
  survey.units_line = units_line;
  survey.units_text = units_text;
  survey.units = std::move(units);
  return survey;
}

}  // namespace steno::tabular
