#include "tabular/rewrites.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "absl/strings/str_split.h"

namespace steno::tabular {

void Rewrites::Compare(const Column& column, const Field& field,
                       std::optional<std::string_view> stored, int64_t line) {
  const bool is_text = HoldsText(column);
  std::string_view original = field.raw.empty() ? field.text : field.raw;
  if (!is_text) original = TrimValue(original);
  const std::pair key(column.field, stored.has_value() ? kValue : kNull);
  if (original == stored.value_or("") || examples_.contains(key)) return;
  const bool by_reader = is_text || field.kind == Field::Kind::kMissing;
  std::string remedy =
      is_text ? "--verbatim keeps it"
              : fmt::format("--text={}{} keeps it", column.name, by_reader ? " --verbatim" : "");
  if (appends_ && column.type.id != sql::TypeId::kText) {
    remedy = "the column's type is " +
             (sql::IsOwnType(column.type.id) ? "user-defined" : sql::FormatType(column.type));
  }
  examples_[key] =
      fmt::format("line {}, column \"{}\": {} is stored as {}; {}", line, column.called,
                  Excerpt(original), stored ? Excerpt(*stored) : "NULL", remedy);
}

std::string Rewrites::CheckQuotes(const Row& row, const Dialect& dialect) {
  if (row.fields.size() < 2 || row.source.find_first_of("\r\n") == std::string_view::npos) {
    return {};
  }
  const char separator = dialect.separator;
  // An address may have as many separators as a row, but its lines do not each begin with an id.
  const auto begins_with_id = [separator](std::string_view line) {
    const size_t digits = line.find_first_not_of("0123456789");
    return digits > 0 && digits < line.size() && line[digits] == separator;
  };
  for (size_t i = 0; i < row.fields.size(); ++i) {
    const std::string& text = row.fields[i].text;
    // With its quotes, so that neither the first line nor the last is empty.
    const std::vector<std::string> lines =
        absl::StrSplit('"' + text + '"', absl::ByAnyChar("\r\n"), absl::SkipEmpty());
    const size_t line_ends = lines.size() - 1;
    const auto separators = static_cast<size_t>(std::ranges::count(text, separator));
    if (line_ends == 0 || separators != line_ends * (row.fields.size() - 1)) continue;
    const bool are_rows = !dialect.verbatim && begins_with_id(row.source) &&
                          std::all_of(lines.begin() + 1, lines.end(), begins_with_id);
    // With blank lines or other line ends it may well be one value, so that only warns.
    if (are_rows && std::cmp_equal(std::ranges::count(text, '\n'), line_ends)) {
      return fmt::format(
          "a stray quote joins {} rows into one value; fix the quotes, or pass --verbatim to load "
          "it as one",
          line_ends + 1);
    }
    examples_.try_emplace({i, kRows},
                          fmt::format("line {}: a quoted value spans {} lines that look like rows; "
                                      "check its quotes: {}",
                                      row.line, line_ends + 1, Excerpt(text)));
  }
  return {};
}

std::vector<std::string> Rewrites::Describe() const {
  std::vector<std::string> lines;
  lines.reserve(examples_.size());
  for (const auto& [key, text] : examples_) lines.push_back(text);
  return lines;
}

}  // namespace steno::tabular
