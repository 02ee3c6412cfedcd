// All rows of a file, looked at once: what its columns hold, and which rows are no data.
//
//   amount     names
//   EUR        units ─► a question unless in brackets, as the word may be a value
//   12.50
//   30.00
//   42.50      a sum ─► a question, as one row of data may be the sum of the others by chance
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "tabular/column_facts.h"
#include "tabular/question.h"
#include "tabular/source.h"

namespace steno::tabular {

struct Survey {
  std::vector<std::string> names;
  std::vector<ColumnFacts> columns;
  int64_t rows = 0;    // of data
  char separator = 0;  // 0 for JSON
  std::string error;
  int64_t units_line = 0;          // 0: there is no row of units
  std::string units_text;          // that row, as the file has it
  std::vector<std::string> units;  // by column; empty ones where there are none
  int64_t total_line = 0;          // 0: no totals row is skipped
  // Set if the first row may be units, or the last one a sum.
  std::optional<Question> question;
};

// What the user has said about the rows at the ends.
struct Margins {
  std::optional<bool> has_units;
  std::optional<bool> has_total;
};

// Rows that are no data are ignored by `source` from then on. `on_position` is told how many bytes
// of the source have been read.
Survey LookAtRows(Source* source, Margins margins, const std::function<void(size_t)>& on_position);

}  // namespace steno::tabular
