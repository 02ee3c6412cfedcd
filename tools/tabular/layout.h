// Where the table is in a text: what separates its fields, and which row has the names.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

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
};

// Looks at the first rows. `separator` and `has_names` are what is known already.
Layout FindLayout(std::string_view text, std::optional<char> separator,
                  std::optional<bool> has_names, bool verbatim);

}  // namespace steno::tabular
