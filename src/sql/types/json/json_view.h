// JsonView: finds a part of a json or jsonb value in its text, without building a tree. It reads
// only as far as it must. Values are validated on input, so it does not check the syntax, but it
// never reads outside the text.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "sql/types/json/json.h"

namespace steno::sql {

class JsonView {
 public:
  // `text` begins with the value, after optional white space. It must outlive the view.
  explicit JsonView(std::string_view text);

  JsonValue::Kind kind() const;
  // Returns the value as written. This reads all of it.
  std::string_view Source() const;
  // Whether it is a string with this content.
  bool IsString(std::string_view content) const;

  // Returns the last member with that key. With `unique_keys`, as in jsonb, it stops at the first.
  std::optional<JsonView> Find(std::string_view key, bool unique_keys) const;
  // Returns an element of an array. Negative indexes count from the end.
  std::optional<JsonView> At(int64_t index) const;

  // The children of an array are its elements; those of an object are keys and values in turn.
  std::optional<JsonView> FirstChild() const;
  std::optional<JsonView> NextSibling() const;
  int64_t CountChildren() const;

 private:
  std::string_view rest_;  // from the value to the end of the document
};

}  // namespace steno::sql
