// Where the table is in a text: what separates its fields, and which row has the names.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "tabular/question.h"
#include "tabular/separated_reader.h"

namespace steno::tabular {

struct Layout {
  Dialect dialect;
  size_t skipped = 0;  // rows above the table: titles, dates of the export, `sep=;`
  size_t width = 0;    // fields of a row
  // The row below those skipped has the names.
  bool has_names = false;
  std::vector<std::string> names;  // empty ones where there are none
  int64_t first_line = 0;          // of the table
  // For the user: which lines are skipped, and whether short rows are padded.
  std::vector<std::string> remarks;
  std::optional<Question> question;  // set if the separator or the header is ambiguous
};

// What the user has said; the rest is detected.
struct LayoutOptions {
  std::optional<char> separator;
  std::optional<bool> has_names;
  int64_t header_line = 0;  // 0: not known
  bool verbatim = false;    // see Dialect
  bool decimal_comma = false;
  std::optional<bool> quotes;  // see Dialect
};

// Reads a value of --separator: one character, or tab, comma, semicolon or space.
std::optional<char> ParseSeparator(std::string_view text);

// Looks at the first rows. If none of them begins in `header_line`, the layout has no names.
Layout FindLayout(std::string_view text, const LayoutOptions& options);

}  // namespace steno::tabular
