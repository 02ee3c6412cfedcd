// Rows of a file, before anything is known of their columns.
//
//   bytes ──► encoding ──► text ──► RowReader ──► Row ──┬─► ColumnFacts ──► Proposal
//             └────────── Source ──────────┘            └─► AppendRow (by the Proposal) ──► COPY
//
// Everything in this directory is pure: it works on text that somebody else has read.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace steno::tabular {

struct Field {
  enum class Kind {
    kMissing,
    kPlain,
    kQuoted,
    kNumber,  // of JSON: a point is its decimal sign
    kJson,    // an array or an object
  };
  Kind kind = Kind::kMissing;
  std::string text;
  // An unquoted field of delimited text as the file has it, with blanks and escapes; else empty.
  std::string_view raw = {};
};

struct Row {
  int64_t line = 0;         // in which it begins, from 1 on
  std::string_view source;  // as it stands in the text, without its end
  std::vector<Field> fields;
  std::string repeated = {};  // the name of a JSON member that occurs more than once
};

class RowReader {
 public:
  virtual ~RowReader() = default;
  // Reads the next row that is not blank. False at the end, and where error() tells why no more can
  // be read.
  virtual bool Next(Row* row) = 0;
  const std::string& error() const { return error_; }
  // How many bytes of the text have been read.
  virtual size_t position() const = 0;
  // Names of the fields; empty where the file has none.
  const std::vector<std::string>& names() const { return names_; }

 protected:
  std::vector<std::string> names_;
  std::string error_;
};

}  // namespace steno::tabular
