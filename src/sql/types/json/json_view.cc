#include "sql/types/json/json_view.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "sql/types/evaluation_scope.h"

namespace steno::sql {
namespace {

// Returns the position of the quote that closes the string at `at`, or one beyond the text.
size_t ClosingJsonQuote(std::string_view text, size_t at) {
  for (++at; at < text.size() && text[at] != '"'; ++at) {
    if (text[at] == '\\') ++at;
  }
  return at;
}

// The same for the bracket or brace at the start of the text.
size_t ClosingJsonBracket(std::string_view text) {
  size_t depth = 0;
  for (size_t at = 0; at < text.size(); ++at) {
    const char c = text[at];
    if (c == '"') {
      at = ClosingJsonQuote(text, at);
    } else if (c == '[' || c == '{') {
      ++depth;
    } else if (c == ']' || c == '}') {
      if (--depth == 0) return at;
    }
  }
  return text.size();
}

size_t JsonValueLength(std::string_view text) {
  if (text.starts_with('"')) return ClosingJsonQuote(text, 0) + 1;
  if (text.starts_with('[') || text.starts_with('{')) return ClosingJsonBracket(text) + 1;
  const auto ends_scalar = [](char c) { return c == ',' || c == ']' || c == '}' || c <= ' '; };
  return static_cast<size_t>(std::ranges::find_if(text, ends_scalar) - text.begin());
}

std::string_view SkipJsonSpace(std::string_view text) {
  while (!text.empty() && absl::ascii_isspace(text[0])) text.remove_prefix(1);
  return text;
}

}  // namespace

JsonView::JsonView(std::string_view text) : rest_(SkipJsonSpace(text)) {}

JsonValue::Kind JsonView::kind() const {
  switch (rest_.empty() ? 'n' : rest_[0]) {
    case '{':
      return JsonValue::Kind::kObject;
    case '[':
      return JsonValue::Kind::kArray;
    case '"':
      return JsonValue::Kind::kString;
    case 't':
    case 'f':
      return JsonValue::Kind::kBool;
    case 'n':
      return JsonValue::Kind::kNull;
    default:
      return JsonValue::Kind::kNumber;
  }
}

std::string_view JsonView::Source() const {
  const std::string_view source = rest_.substr(0, JsonValueLength(rest_));
  PollCancel(source.size());
  return source;
}

bool JsonView::IsString(std::string_view content) const {
  if (kind() != JsonValue::Kind::kString) return false;
  const std::string_view source = Source();
  if (source.find('\\') == std::string_view::npos) {
    return source.substr(1, source.size() - 2) == content;
  }
  const SqlResult<JsonValue> unescaped = ParseJson(source);
  return unescaped.has_value() && unescaped->string == content;
}

std::optional<JsonView> JsonView::Find(std::string_view key, bool unique_keys) const {
  std::optional<JsonView> found;
  if (kind() != JsonValue::Kind::kObject) return found;
  for (std::optional<JsonView> name = FirstChild(); name.has_value();) {
    const std::optional<JsonView> value = name->NextSibling();
    if (name->IsString(key)) found = value;
    if (!value.has_value() || (found.has_value() && unique_keys)) break;
    name = value->NextSibling();
  }
  return found;
}

std::optional<JsonView> JsonView::At(int64_t index) const {
  if (kind() != JsonValue::Kind::kArray) return std::nullopt;
  if (index < 0) index += CountChildren();
  if (index < 0) return std::nullopt;
  std::optional<JsonView> element = FirstChild();
  for (; index > 0 && element.has_value(); --index) element = element->NextSibling();
  return element;
}

std::optional<JsonView> JsonView::FirstChild() const {
  if (!rest_.starts_with('[') && !rest_.starts_with('{')) return std::nullopt;
  const JsonView child(rest_.substr(1));
  if (child.rest_.starts_with(']') || child.rest_.starts_with('}')) return std::nullopt;
  return child;
}

std::optional<JsonView> JsonView::NextSibling() const {
  const std::string_view after = SkipJsonSpace(rest_.substr(Source().size()));
  if (!after.starts_with(',') && !after.starts_with(':')) return std::nullopt;
  return JsonView(after.substr(1));
}

int64_t JsonView::CountChildren() const {
  int64_t count = 0;
  for (auto child = FirstChild(); child.has_value(); child = child->NextSibling()) ++count;
  return count;
}

}  // namespace steno::sql
