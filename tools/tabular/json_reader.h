// Reads the objects of a JSON file as rows: those of an array, of lines of their own (JSONL), or of
// the array that is a member of one object around it, {"data": [...]}.
//
// Fields come in the order of names(), which grows as new members turn up.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "tabular/row.h"

namespace steno::tabular {

class JsonReader final : public RowReader {
 public:
  // `text` outlives it.
  // `member` names the array to read if the text is one object; empty: its only array of objects.
  JsonReader(std::string_view text, std::string_view member);
  // For the user: which members of the outer object are not loaded. May be empty.
  const std::string& remark() const { return remark_; }
  // Not empty if members would be skipped that the user has not agreed to. It names the flag.
  const std::string& doubt() const { return doubt_; }
  bool Next(Row* row) override;
  size_t position() const override { return at_; }

 private:
  void SkipBlanks();
  // Takes the value that begins here, whole.
  std::string_view TakeValue();
  // Goes into {"data": [...]}, if that is what the text is.
  void EnterMember(std::string_view member);
  // Moves past the ends of arrays. Returns false at the end of the rows.
  bool FindObject();
  bool ReadObject(Row* row);
  bool Fail(int64_t line, std::string_view what);

  const std::string_view text_;
  size_t at_ = 0;
  int64_t line_ = 1;
  bool in_array_ = false;
  bool in_member_ = false;
  std::string remark_;
  std::string doubt_;
  std::map<std::string, size_t, std::less<>> places_;  // in names_
};

// Whether a text is JSON rather than a table with separators.
bool LooksLikeJson(std::string_view text);

}  // namespace steno::tabular
