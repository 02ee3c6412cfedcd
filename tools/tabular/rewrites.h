// Collects an example for each column in which the stored value differs from the file's text, so
// that an import changes nothing without saying so.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "tabular/proposal.h"
#include "tabular/row.h"
#include "tabular/separated_reader.h"

namespace steno::tabular {

class Rewrites {
 public:
  // `appends`: the table exists, so --text cannot change its types.
  explicit Rewrites(bool appends) : appends_(appends) {}

  // Returns false if the column has its example, so that the caller can skip formatting the value.
  bool Wants(const Column& column) const { return !examples_.contains({column.field, kValue}); }
  // `stored` is the value as the table will show it, or nullopt for NULL.
  void Compare(const Column& column, const Field& field, std::optional<std::string_view> stored,
               int64_t line);
  // Notes a quoted field that looks as if it had swallowed the rows below it. If it almost
  // certainly has, returns why the row is invalid.
  std::string CheckQuotes(const Row& row, const Dialect& dialect);

  // One line for each example, in column order.
  std::vector<std::string> Describe() const;

 private:
  enum Kind { kValue, kNull, kRows };

  const bool appends_;
  std::map<std::pair<size_t, Kind>, std::string> examples_;
};

}  // namespace steno::tabular
