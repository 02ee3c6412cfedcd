// How the numbers and dates of a file are to be read: by what its columns prove together.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "tabular/column_facts.h"
#include "tabular/question.h"

namespace steno::tabular {

// Decides between two ways for each column: by the flag, by what more of its values allow, or by
// what other columns of the file prove.
class WayChooser {
 public:
  WayChooser(Way first, Way second, std::optional<Way> told,
             const std::vector<ColumnFacts>& columns, char separator);
  // Null where nothing decides and the ways differ.
  std::optional<Way> Choose(const ColumnFacts& column) const;
  // Returns the way of the flag, or else the one that the columns prove.
  std::optional<Way> of_file() const { return known_.has_value() ? known_ : usual_; }

 private:
  std::optional<Way> ProvenBy(const ColumnFacts& column) const;

  const Way first_;
  const Way second_;
  std::optional<Way> known_;  // from the flag
  std::optional<Way> usual_;  // from the columns, if they agree
};

Question AskForDecimal(const Example& example, const std::string& column);
Question AskForDates(const Example& example, const std::string& column);

}  // namespace steno::tabular
