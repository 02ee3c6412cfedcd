// A file as rows, whatever its encoding and its layout are.
//
//   Source source;
//   std::string error = source.Open(bytes, {});
//   if (source.question().has_value()) ...ask, and open it again with the answer
//   for (auto reader = source.NewReader(); reader->Next(&row);) ...
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "tabular/layout.h"
#include "tabular/question.h"
#include "tabular/row.h"

namespace steno::tabular {

// What is known of the file; the rest is found.
struct SourceOptions : LayoutOptions {
  std::string encoding;  // as iconv names it
  std::string member;    // see JsonReader
};

class Source {
 public:
  Source() = default;
  Source(const Source&) = delete;

  // `bytes` outlives it. The error, or empty.
  std::string Open(std::string_view bytes, const SourceOptions& options);
  // Whether that error names a flag that the file needs.
  bool needs_flag() const { return needs_flag_; }
  // Set if the layout is ambiguous. Until it is answered, the rows follow one possible layout.
  const std::optional<Question>& question() const { return question_; }

  // The row that begins in this line is no data: readers go past it.
  void Ignore(int64_t line) { ignored_lines_.push_back(line); }
  void IgnoreNothing() { ignored_lines_.clear(); }
  // Begins at the first row below the names.
  std::unique_ptr<RowReader> NewReader() const;
  size_t bytes() const { return text_.size(); }
  bool is_json() const { return is_json_; }
  const Layout& layout() const { return layout_; }  // unless it is JSON
  const std::string& encoding() const { return encoding_; }
  // For the user: what is skipped or padded.
  std::vector<std::string> Remarks() const;

 private:
  std::string Decode(std::string_view bytes, const std::string& given_encoding);

  std::string decoded_;
  std::string_view text_;  // UTF-8, in `decoded_` or where the file is
  std::string encoding_;
  bool needs_flag_ = false;
  std::string member_;
  std::optional<Question> question_;
  bool is_json_ = false;
  Layout layout_;
  std::vector<int64_t> ignored_lines_;
};

}  // namespace steno::tabular
