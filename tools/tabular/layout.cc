#include "tabular/layout.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <span>
#include <utility>

#include "absl/strings/str_split.h"
#include "tabular/column_facts.h"
#include "tabular/header_evidence.h"
#include "tabular/moment.h"
#include "tabular/number.h"

namespace steno::tabular {
namespace {

constexpr std::string_view kSeparators = ",;\t|";
constexpr std::pair<std::string_view, char> kSeparatorNames[] = {
    {"tab", '\t'}, {"comma", ','}, {"semicolon", ';'}, {"space", ' '}};
constexpr size_t kSampleBytes = 256 << 10;
constexpr size_t kSampleRows = 200;
constexpr size_t kRowsAboveMax = 20;

std::vector<Row> ReadSample(std::string_view text, Dialect dialect) {
  const bool cut = text.size() > kSampleBytes;
  SeparatedReader reader(text.substr(0, kSampleBytes), dialect);
  std::vector<Row> rows;
  for (Row row; rows.size() < kSampleRows && reader.Next(&row);) rows.push_back(row);
  // The last one may be half.
  if (cut && rows.size() > 1 && rows.size() < kSampleRows) rows.pop_back();
  return rows;
}

// The width that most rows have; of several the greatest.
size_t UsualWidth(std::span<const Row> rows) {
  std::map<size_t, size_t> counts;
  for (const Row& row : rows) ++counts[row.fields.size()];
  const auto usual =
      std::max_element(counts.begin(), counts.end(), [](const auto& a, const auto& b) {
        return std::pair(a.second, a.first) < std::pair(b.second, b.first);
      });
  return usual == counts.end() ? 0 : usual->first;
}

bool IsTyped(const Field& field) {
  const std::string& text = field.text;
  return ReadNumber(text, '.').has_value() || ReadNumber(text, ',').has_value() ||
         ReadMoment(text, DateOrder::kDayFirst).has_value() ||
         ReadMoment(text, DateOrder::kMonthFirst).has_value() || SplitUnit(text).has_value();
}

// Whether a field may be whole. One that has another separator in it looks like two, unless it is
// prose or a number.
bool IsWhole(const Field& field, char separator) {
  if (field.kind != Field::Kind::kPlain) return true;
  const std::string& text = field.text;
  for (size_t i = 0; i < text.size(); ++i) {
    if (text[i] == separator || kSeparators.find(text[i]) == std::string_view::npos) continue;
    if (i + 1 < text.size() && text[i + 1] != ' ') return IsTyped(field);
  }
  return true;
}

// How well the rows fit together if `separator` is what separates their fields.
double Fit(std::string_view text, char separator) {
  constexpr double kTypedWeight = 0.1;
  const std::vector<Row> rows = ReadSample(text, {.separator = separator});
  const size_t width = UsualWidth(rows);
  if (width < 2) return 0;
  double alike = 0;
  double fields = 0;
  double whole = 0;
  double typed = 0;
  for (const Row& row : rows) {
    if (row.fields.size() != width) continue;
    ++alike;
    for (const Field& field : row.fields) {
      ++fields;
      whole += IsWhole(field, separator) ? 1 : 0;
      typed += IsTyped(field) ? 1 : 0;
    }
  }
  return alike / static_cast<double>(rows.size()) * whole / fields + kTypedWeight * typed / fields;
}

// Returns those that fit best, or the comma if none fits.
std::string FindSeparators(std::string_view text) {
  constexpr double kRounding = 1e-9;
  std::string best = ",";
  double best_fit = 0;
  for (const char separator : kSeparators) {
    const double fit = Fit(text, separator);
    if (fit <= 0 || fit < best_fit - kRounding) continue;
    if (fit > best_fit + kRounding) best.clear();
    best += separator;
    best_fit = fit;
  }
  return best;
}

Question::Answer SeparatorAnswer(char separator, std::string meaning) {
  std::string value(1, separator);
  for (const auto& [name, one] : kSeparatorNames) {
    if (one == separator) value = name;
  }
  return {"separator", std::move(value), std::move(meaning)};
}

// Keeps the first question, because the later ones depend on its answer.
void AskAbout(const Row& row, std::vector<Question::Answer> answers, Layout* layout) {
  if (!layout->question.has_value()) layout->question = AskAboutRow(row, std::move(answers));
}

Question::Answer HeaderLineAnswer(const Row& row, std::string meaning) {
  return {"header-line", std::to_string(row.line), std::move(meaning)};
}

// Returns the end of `rows`, since there is no header until the question is answered.
size_t AskForHeader(const std::vector<Row>& rows, size_t at, Layout* layout) {
  constexpr char kNames[] = "the names of the columns";
  AskAbout(rows[at],
           {at == 0 ? Question::Answer{"header", "on", kNames} : HeaderLineAnswer(rows[at], kNames),
            {"header", "off", "a row of data"}},
           layout);
  return rows.size();
}

size_t CountFilled(const Row& row) {
  return static_cast<size_t>(std::count_if(row.fields.begin(), row.fields.end(),
                                           [](const Field& field) { return !field.text.empty(); }));
}

// Names are texts, each another one, and at most one of them is missing; a last one may be, as many
// programs end each line with a separator.
bool LooksLikeNames(const Row& row, size_t width) {
  if (row.fields.size() != width || CountFilled(row) + (width > 2 ? 1 : 0) < width) return false;
  std::set<std::string_view> seen;
  return std::all_of(row.fields.begin(), row.fields.end(), [&](const Field& field) {
    return field.text.empty() || (seen.insert(field.text).second && !IsTyped(field));
  });
}

bool SplitsAtComma(const Row& row) {
  return row.fields[0].kind == Field::Kind::kPlain && row.source.find(',') != std::string::npos;
}

// Returns true if there are lines with a comma, and each can be one number.
bool HasCommasOnlyInNumbers(std::string_view text) {
  std::vector<Row> rows = ReadSample(text, {.separator = ';'});
  std::erase_if(rows, [](const Row& row) { return row.source.find(',') == std::string::npos; });
  return !rows.empty() && std::ranges::all_of(rows, [](const Row& row) {
    const std::string& line = row.fields[0].text;
    return row.fields.size() == 1 && SplitsAtComma(row) &&
           (ReadNumber(line, ',').has_value() || ReadNumber(line, '.').has_value());
  });
}

// Returns true if each line is one number, and some have a comma. 1,5 can also be two numbers, so
// this needs a single name right above them, or --decimal=comma.
bool IsColumnOfNumbers(std::string_view text, const LayoutOptions& options) {
  std::vector<Row> rows = ReadSample(text, {.separator = ';'});
  std::erase_if(rows, [&](const Row& row) { return row.line < options.header_line; });
  const auto is_single = [](const Row& row) { return row.fields.size() == 1; };
  if (rows.empty() || !std::ranges::all_of(rows, is_single)) return false;
  const bool has_name = options.has_names.value_or(true) && rows.size() > 1 &&
                        !SplitsAtComma(rows[0]) && !rows[0].source.starts_with('#') &&
                        LooksLikeNames(rows[0], 1) && rows[0].line + 1 == rows[1].line;
  if (!has_name && !options.decimal_comma) return false;
  ColumnFacts facts;
  for (const Row& row : std::span(rows).subspan(has_name ? 1 : 0))
    facts.Add(row.fields[0], row.line);
  return (facts.All(Way::kCommaNumber) || facts.All(Way::kPointNumber)) &&
         !facts.has_other_units() && facts.unit().find(',') == std::string::npos &&
         std::ranges::any_of(rows, SplitsAtComma);
}

// Whether the row has names, and a column of it something else below.
bool NamesWhatFollows(const std::vector<Row>& rows, size_t at, size_t width) {
  if (at >= rows.size() || !LooksLikeNames(rows[at], width)) return false;
  return std::any_of(
      rows.begin() + static_cast<std::ptrdiff_t>(at), rows.end(),
      [](const Row& row) { return std::any_of(row.fields.begin(), row.fields.end(), &IsTyped); });
}

// Returns true if the row is a header by contrast with the rows below it: a column has a word above
// numbers or dates, or several have years above other values. Such a header may repeat a name.
bool ContrastsWithRowsBelow(const std::vector<Row>& rows, size_t at) {
  const std::vector<Field>& fields = rows[at].fields;
  size_t words = 0;
  size_t years = 0;
  for (size_t i = 0; i < fields.size(); ++i) {
    const bool year = IsYear(fields[i]);
    if (IsTyped(fields[i]) && !year) return false;
    if (fields[i].text.empty() || MeansMissing(fields[i].text)) continue;
    size_t values = 0;
    size_t different = 0;
    for (size_t below = at + 1; below < rows.size(); ++below) {
      if (rows[below].fields.size() != fields.size()) continue;
      const Field& field = rows[below].fields[i];
      if (field.text.empty() || MeansMissing(field.text)) continue;
      ++values;
      different += IsTyped(field) && !(year && IsYear(field)) ? 1 : 0;
    }
    if (year && different < values) return false;
    if (values > 0 && different == values) ++(year ? years : words);
  }
  return words > 0 || years > 1;
}

// The row with the names; the end of `rows` if there is none.
size_t FindNames(const std::vector<Row>& rows, size_t width) {
  for (size_t i = 0; i < std::min(rows.size(), kRowsAboveMax); ++i) {
    if (LooksLikeNames(rows[i], width)) return i;
    // Titles and groups of columns leave most of their row empty.
    const size_t filled = CountFilled(rows[i]);
    const bool sparse =
        filled * 2 < width || (filled * 2 == width && NamesWhatFollows(rows, i + 1, width));
    if (rows[i].fields.size() != width || sparse) continue;
    const bool is_header =
        filled == width && ContrastsWithRowsBelow(rows, i) && !NamesWhatFollows(rows, i + 1, width);
    return is_header ? i : rows.size();
  }
  return rows.size();
}

// A row that FindNames has skipped as a title is the header if the one that it has found is data.
size_t PreferSparseHeader(const std::vector<Row>& rows, size_t names, Layout* layout) {
  if (names == 0) return names;
  const Row& above = rows[names - 1];
  const bool may_be_header = above.fields.size() == layout->width && CountFilled(above) > 1 &&
                             above.line + 1 == rows[names].line &&
                             IsData(JudgeHeader(std::span(rows).subspan(names)));
  if (!may_be_header) return names;
  // A date or a number belongs to a title, such as "Exported,2024-03-01,,,".
  const bool has_only_words = std::ranges::none_of(above.fields, &IsTyped);
  if (has_only_words && OnlyFirstStandsOut(std::span(rows).subspan(names - 1))) return names - 1;
  const auto is_moment = [](const Field& field) {
    return ReadMoment(field.text, DateOrder::kDayFirst).has_value() ||
           ReadMoment(field.text, DateOrder::kMonthFirst).has_value();
  };
  if (std::ranges::none_of(above.fields, is_moment)) {
    AskAbout(above,
             {HeaderLineAnswer(above, "the names of the columns"),
              HeaderLineAnswer(rows[names], "a title above the names")},
             layout);
  }
  return names;
}

// FindNames takes any row of text for the header. Returns the end of `rows` if that row is data.
size_t ConfirmNames(const std::vector<Row>& rows, size_t names, Layout* layout) {
  const HeaderVerdict verdict = JudgeTextRow(std::span(rows).subspan(names));
  if (verdict == HeaderVerdict::kNames) return names;
  // Without a header, titles above the row would be loaded as data.
  if (verdict == HeaderVerdict::kData && names == 0) return rows.size();
  return AskForHeader(rows, names, layout);
}

// Looks for a header that FindNames cannot recognize: the first row that is mostly filled, or the
// sparse one above it. Returns the end of `rows` if there is none.
size_t FindNamesByEvidence(const std::vector<Row>& rows, const LayoutOptions& options,
                           Layout* layout) {
  const auto is_usual = [&](const Row& row) { return row.fields.size() == layout->width; };
  const auto full = std::ranges::find_if(
      rows, [&](const Row& row) { return is_usual(row) && CountFilled(row) * 2 >= layout->width; });
  if (full == rows.end()) return rows.size();
  const auto at = static_cast<size_t>(full - rows.begin());
  const auto judge = [&](size_t i) { return JudgeHeader(std::span(rows).subspan(i)); };
  const HeaderVerdict verdict = judge(at);
  if (verdict == HeaderVerdict::kNames) return at;
  if (at > 0 && is_usual(rows[at - 1]) && CountFilled(rows[at - 1]) > 1 && IsData(verdict) &&
      judge(at - 1) == HeaderVerdict::kNames) {
    return at - 1;
  }
  if (verdict == HeaderVerdict::kData) return rows.size();
  if (options.has_names.has_value()) return IsData(verdict) ? rows.size() : at;
  return AskForHeader(rows, at, layout);
}

// `sep=;`, the line that tells Excel.
std::optional<char> SeparatorLine(std::string_view text) {
  constexpr std::string_view kBeginning = "sep=";
  if (!text.starts_with(kBeginning) || text.size() < kBeginning.size() + 2) return std::nullopt;
  const char end = text[kBeginning.size() + 1];
  return end == '\r' || end == '\n' ? std::optional(text[kBeginning.size()]) : std::nullopt;
}

// Returns true if the text is in COPY's format: a whole field is \N, and every other backslash
// begins an escape that COPY writes. A path such as C:\Notes meets neither condition.
bool HasCopyEscapes(std::string_view text) {
  constexpr std::string_view kFieldEnds = "\t\r\n";
  const auto ends_field = [&](size_t at) {
    return at >= text.size() || kFieldEnds.find(text[at]) != std::string_view::npos;
  };
  bool has_null = false;
  for (size_t at = 0; (at = text.find('\\', at)) != std::string_view::npos; at += 2) {
    const char next = at + 1 < text.size() ? text[at + 1] : '\0';
    if (next == 'N' && (at == 0 || ends_field(at - 1)) && ends_field(at + 2)) {
      has_null = true;
    } else if (std::string_view("bfnrtv\\").find(next) == std::string_view::npos) {
      return false;
    }
  }
  return has_null;
}

bool HasQuotedTabField(std::string_view text) {
  return text.starts_with('"') || text.find("\t\"") != std::string_view::npos ||
         text.find("\n\"") != std::string_view::npos;
}

// Finds a header whose width differs from that of most rows, because these omit their empty last
// fields or end with a separator. `first` is the first row of the usual width.
std::optional<size_t> FindRaggedHeader(const std::vector<Row>& rows, size_t first, char separator) {
  const size_t width = rows[first].fields.size();
  const size_t names = FindNames(rows, width);
  if (names < rows.size() && ContrastsWithRowsBelow(rows, names)) return std::nullopt;
  const std::string prose = {separator, ' '};
  const auto is_prose = [&](const Row& row) { return row.source.find(prose) != std::string::npos; };
  for (size_t i = 0; i < first; ++i) {
    const size_t own = rows[i].fields.size();
    if (own < 2 || !LooksLikeNames(rows[i], own)) continue;
    if (is_prose(rows[i]) && !is_prose(rows[first])) continue;
    const bool adjacent = first == 1 && rows[i].line + 1 == rows[first].line;
    if (own > width || (own + 1 == width && adjacent)) return i;
  }
  return std::nullopt;
}

// Takes the first of `rows` as the header. Most rows have the width `usual`, which differs from the
// header's if they omit their empty last fields or end with a separator.
void TakeHeader(std::span<const Row> rows, size_t usual, Layout* layout) {
  const size_t own = rows[0].fields.size();
  const bool end_with_separator =
      own + 1 == usual && std::ranges::all_of(rows, [&](const Row& row) {
        return row.fields.size() != usual || row.fields.back().text.empty();
      });
  if (own > usual) {
    layout->dialect.padded_width = own;
    layout->remarks.emplace_back("fields that are missing at the end of a row are NULL");
  }
  layout->width = end_with_separator ? usual : own;
  layout->has_names = true;
}

// Returns the index of the table's first row, which may be its header.
size_t FindTable(const std::vector<Row>& rows, const LayoutOptions& options, Layout* layout) {
  const std::optional<bool> has_names = options.has_names;
  layout->width = UsualWidth(rows);
  const auto is_usual = [&](const Row& row) { return row.fields.size() == layout->width; };
  const auto first = static_cast<size_t>(std::ranges::find_if(rows, is_usual) - rows.begin());
  if (has_names.value_or(true)) {
    if (const auto header = FindRaggedHeader(rows, first, layout->dialect.separator)) {
      TakeHeader(std::span(rows).subspan(*header), layout->width, layout);
      return *header;
    }
    size_t names = FindNames(rows, layout->width);
    if (names < rows.size()) {
      names = PreferSparseHeader(rows, names, layout);
      if (!has_names.has_value()) names = ConfirmNames(rows, names, layout);
    } else {
      names = FindNamesByEvidence(rows, options, layout);
    }
    layout->has_names = names < rows.size() || has_names.has_value();
    if (names < rows.size()) return names;
    if (layout->has_names) return first;
  }
  // Without a header, a row with several values is data, and is refused if its width is wrong.
  const auto has_values = [&](const Row& row) { return is_usual(row) || CountFilled(row) > 1; };
  return static_cast<size_t>(std::ranges::find_if(rows, has_values) - rows.begin());
}

// Spreadsheets save empty columns behind a table. They say nothing about its header.
size_t FindTableBeforeEmptyColumns(std::vector<Row> rows, const LayoutOptions& options,
                                   Layout* layout) {
  const size_t width = UsualWidth(rows);
  size_t used = std::min<size_t>(width, 1);
  for (const Row& row : rows) {
    for (size_t i = used; i < row.fields.size(); ++i) {
      if (!row.fields[i].text.empty()) used = i + 1;
    }
  }
  if (used + 1 >= width) return FindTable(rows, options, layout);
  for (Row& row : rows) {
    if (row.fields.size() == width) row.fields.resize(used);
  }
  const size_t begin = FindTable(rows, options, layout);
  if (layout->width == used) layout->width = width;
  return begin;
}

// Returns the index of the row that begins in `line`, or the end of `rows`.
size_t TakeHeaderAt(const std::vector<Row>& rows, int64_t line, Layout* layout) {
  const auto header = std::ranges::find(rows, line, &Row::line);
  const std::span table(header, rows.end());
  if (!table.empty()) TakeHeader(table, UsualWidth(table), layout);
  return static_cast<size_t>(header - rows.begin());
}

// Returns whether the rows, which have one field, look like columns with blanks between them.
bool HasColumnsBetweenBlanks(std::span<const Row> rows) {
  constexpr size_t kRowsMin = 3;
  if (rows[0].fields[0].text.find(' ') == std::string::npos) return false;
  size_t aligned = 0;
  std::map<size_t, size_t> with_values;  // rows, by their number of words
  for (const Row& row : rows) {
    if (row.fields.size() != 1 || row.fields[0].kind != Field::Kind::kPlain) continue;
    const std::string text(TrimValue(row.fields[0].text));
    if (IsTyped({.text = text})) continue;
    const std::vector<std::string> words = absl::StrSplit(text, ' ', absl::SkipEmpty());
    const auto is_value = [](const std::string& word) { return IsTyped({.text = word}); };
    if (text.find("  ") != std::string::npos) ++aligned;
    if (words.size() > 1 && std::ranges::any_of(words, is_value)) ++with_values[words.size()];
  }
  size_t most = aligned;
  for (const auto& [words, count] : with_values) most = std::max(most, count);
  return most >= kRowsMin && most * 3 >= rows.size() * 2;
}

// The sample cannot tell, because a verbatim reader also returns lines of blanks.
size_t CountRowsAbove(std::string_view text, const Layout& layout) {
  SeparatedReader reader(text, layout.dialect);
  size_t count = 0;
  for (Row row; reader.Next(&row) && row.line < layout.first_line;) ++count;
  return count;
}

char ChooseSeparator(std::string_view text, const LayoutOptions& options, Layout* layout) {
  const std::string best = FindSeparators(text);
  std::vector<Question::Answer> answers;
  if (best.size() > 1) {
    for (const char one : best) {
      answers.push_back(SeparatorAnswer(one, "split at " + Excerpt({&one, 1})));
    }
  } else if (best == "," && IsColumnOfNumbers(text, options)) {
    layout->remarks.emplace_back("each line is read as one number; --separator=, splits it");
    return ';';
  } else if (best == "," && HasCommasOnlyInNumbers(text)) {
    answers = {SeparatorAnswer(',', "several fields"), SeparatorAnswer(';', "one number")};
  }
  if (answers.empty()) return best[0];
  const std::vector<Row> rows = ReadSample(text, {.separator = best[0]});
  const auto split =
      std::ranges::find_if(rows, [](const Row& row) { return row.fields.size() > 1; });
  if (split != rows.end()) AskAbout(*split, std::move(answers), layout);
  return best[0];
}

// COPY's text format has no quoting, but other programs write both its escapes and quotes.
void AskForQuotes(Layout* layout) {
  if (layout->question.has_value()) return;
  layout->question = {.example = "a field in quotes",
                      .place = "in a file with \\N",
                      .answers = {{"quotes", "on", "without its quotes, as in CSV"},
                                  {"quotes", "off", "with them, as in COPY's text format"}}};
}

}  // namespace

std::optional<char> ParseSeparator(std::string_view text) {
  for (const auto& [name, separator] : kSeparatorNames) {
    if (text == name) return separator;
  }
  const bool is_possible = text.size() == 1 && text != "\"" && text != "\n";
  return is_possible ? std::optional(text[0]) : std::nullopt;
}

Layout FindLayout(std::string_view text, const LayoutOptions& options) {
  std::optional<char> separator = options.separator;
  const bool verbatim = options.verbatim;
  Layout layout;
  const std::optional<char> told = SeparatorLine(text);
  if (!separator.has_value()) separator = told;
  layout.dialect.separator =
      separator.has_value() ? *separator : ChooseSeparator(text, options, &layout);
  layout.dialect.quotes = options.quotes.value_or(true);
  std::vector<Row> rows = ReadSample(text, layout.dialect);
  layout.dialect.verbatim = verbatim;
  layout.dialect.escapes = !verbatim && layout.dialect.separator == '\t' && HasCopyEscapes(text);
  if (layout.dialect.escapes && !options.quotes.has_value() && HasQuotedTabField(text)) {
    AskForQuotes(&layout);
  }
  if (told.has_value() && !rows.empty()) {
    rows.erase(rows.begin());
    layout.skipped = 1;
  }
  if (rows.empty()) return layout;
  const size_t begin = options.header_line > 0
                           ? TakeHeaderAt(rows, options.header_line, &layout)
                           : FindTableBeforeEmptyColumns(rows, options, &layout);
  if (begin == rows.size()) return layout;
  for (size_t i = 0; i < begin; ++i) {
    layout.remarks.push_back(
        fmt::format("line {} is skipped as a title: {}", rows[i].line, Excerpt(rows[i].source)));
  }
  if (!separator.has_value() && layout.width == 1 &&
      HasColumnsBetweenBlanks(std::span(rows).subspan(begin))) {
    AskAbout(rows[begin],
             {SeparatorAnswer(',', "one field"), SeparatorAnswer(' ', "split at each blank")},
             &layout);
  }
  layout.first_line = rows[begin].line;
  layout.skipped = CountRowsAbove(text, layout);
  if (layout.width == 1) layout.dialect.keeps_fences_below = layout.first_line;
  if (layout.has_names) {
    for (const Field& field : rows[begin].fields) layout.names.push_back(field.text);
  }
  layout.names.resize(layout.width);
  return layout;
}

}  // namespace steno::tabular
