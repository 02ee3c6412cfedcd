// Reads rows whose fields stand between separators: CSV, TSV and their kin.
//
// Lines end with LF, CRLF or CR. A field in double quotes may hold separators, line ends and,
// twice, the quote itself. Blanks around a field are no part of it, those inside of the quotes are.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "tabular/row.h"

namespace steno::tabular {

struct Dialect {
  char separator = ',';
  // \N is missing, and \t, \n and \\ stand for characters, as in COPY's text format.
  bool escapes = false;
  // Unquoted fields keep their blanks and backslashes, and \N is text.
  bool verbatim = false;
  // If false, double quotes are ordinary characters.
  bool quotes = true;
  // Shorter rows are filled up to this width with missing values.
  size_t padded_width = 0;
  // Below this line, a row that looks like a Markdown fence is data, unless it closes the text.
  int64_t keeps_fences_below = INT64_MAX;
};

class SeparatedReader final : public RowReader {
 public:
  // `text` outlives it. Rows that begin in one of the lines `ignored` are left out.
  SeparatedReader(std::string_view text, Dialect dialect, std::vector<std::string> names = {},
                  std::vector<int64_t> ignored = {})
      : text_(text), dialect_(dialect), ignored_(std::move(ignored)) {
    names_ = std::move(names);
  }
  bool Next(Row* row) override;
  size_t position() const override { return at_; }

 private:
  // Whether the row just read opens or closes a table that was copied from Markdown.
  bool IsFence(const Row& row) const;
  void ReadRow(Row* row);
  void ReadField(Field* field);
  // Returns false, without moving, if the quote is part of an unquoted field, as in `"Big" box`.
  bool ReadQuoted(Field* field);
  // The text up to the next separator or line end.
  std::string_view TakePlain();
  // Takes a line end, if there is one here, into `out` unless that is null.
  bool TakeLineEnd(std::string* out);

  const std::string_view text_;
  const Dialect dialect_;
  const std::vector<int64_t> ignored_;
  size_t at_ = 0;
  int64_t line_ = 1;
};

// Whether no field has a value.
bool IsBlank(const Row& row);

}  // namespace steno::tabular
