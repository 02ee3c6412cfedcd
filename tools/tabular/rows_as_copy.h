// All rows of a source as COPY's text format, and what is wrong with those that cannot be loaded.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "tabular/proposal.h"
#include "tabular/rewrites.h"
#include "tabular/row.h"
#include "tabular/source.h"

namespace steno::tabular {

// In which line of the file a line of COPY's data began. Refused rows, rows of several lines and
// what stands above the table set them apart.
class LineMap {
 public:
  void Add(int64_t line);
  // `copied` counts from 1 on; 0 where there is no such line.
  int64_t Find(int64_t copied) const;

 private:
  int64_t copied_ = 0;
  // The first copied line of each run of lines that follow one another, and its line in the file.
  std::vector<std::pair<int64_t, int64_t>> runs_;
};

// What is told while the rows are read, in their order.
struct RowEvents {
  // Text for COPY: whole lines. False: stop.
  std::function<bool(std::string_view text)> on_text;
  std::function<void(const Row& row, const std::string& problem)> on_refused;
  // How many bytes of the source have been read.
  std::function<void(size_t position)> on_position = [](size_t) {};
};

// The error that ended the source before its end, or empty.
std::string CopyRows(const Source& source, const Proposal& proposal, const RowEvents& events,
                     LineMap* lines, Rewrites* rewrites);

}  // namespace steno::tabular
