// All rows of a file, looked at once: what its columns hold, and which rows are no data.
//
//   amount     names
//   EUR        units ─► found by themselves: nothing else in such a row, and no number above others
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
  int64_t rows = 0;  // of data
  std::string error;
  int64_t units_line = 0;          // 0: there is no row of units
  std::string units_text;          // that row, as the file has it
  std::vector<std::string> units;  // by column; empty ones where there are none
  int64_t total_line = 0;          // 0: no totals row is skipped
  // Set where the last row may be a sum.
  std::optional<Question> question;
};

// Rows that are no data are ignored by `source` from then on. `has_total`: whether the last row is
// a sum, if that is known. `on_position` is told how many bytes of the source have been read.
Survey LookAtRows(Source* source, std::optional<bool> has_total,
                  const std::function<void(size_t)>& on_position);

}  // namespace steno::tabular
