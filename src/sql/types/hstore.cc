#include "sql/types/hstore.h"

#include <fmt/format.h>

#include "absl/strings/ascii.h"
#include "sql/types/errors.h"
#include "sql/types/io.h"
#include "sql/types/json/json.h"
#include "sql/types/values.h"
#include "sql/types/wire_bytes.h"

namespace steno::sql {
namespace {

class HstoreParser {
 public:
  explicit HstoreParser(std::string_view text) : text_(text) {}

  SqlResult<Hstore> Parse() {
    Hstore pairs;
    while (SkipSpace()) {
      ASSIGN_OR_RETURN(std::string key, Word('='));
      SkipSpace();
      if (!Take('=') || !Take('>') || !SkipSpace()) return Unexpected();
      const bool quoted = text_[at_] == '"';
      ASSIGN_OR_RETURN(std::optional<std::string> value, Word(','));
      if (!quoted && absl::AsciiStrToLower(*value) == "null") value.reset();
      pairs.emplace(std::move(key), std::move(value));
      if (SkipSpace() && !Take(',')) return Unexpected();
    }
    return pairs;
  }

 private:
  // Returns whether there is more.
  bool SkipSpace() {
    while (at_ < text_.size() && absl::ascii_isspace(text_[at_])) ++at_;
    return at_ < text_.size();
  }
  bool Take(char c) {
    if (at_ == text_.size() || text_[at_] != c) return false;
    ++at_;
    return true;
  }
  SqlResult<std::string> Word(char end) {
    const bool quoted = Take('"');
    if (!quoted && end == '=' && text_[at_] == end) return Unexpected();
    std::string word;
    for (; at_ < text_.size(); ++at_) {
      if (quoted && Take('"')) return word;
      const bool ends = text_[at_] == end || absl::ascii_isspace(text_[at_]);
      if (!quoted && ends && !word.empty()) return word;
      if (Take('\\') && at_ == text_.size()) return Unexpected();
      word.push_back(text_[at_]);
    }
    if (quoted) return Unexpected();
    return word;
  }
  SqlError Unexpected() const {
    if (at_ == text_.size())
      return errors::Make(sqlstate::kSyntaxError, "Unexpected end of string");
    size_t size = 1;
    while (at_ + size < text_.size() && (text_[at_ + size] & 0xC0) == 0x80) ++size;
    return errors::Make(
        sqlstate::kSyntaxError,
        fmt::format("Syntax error near \"{}\" at position {}", text_.substr(at_, size), at_));
  }

  const std::string_view text_;
  size_t at_ = 0;
};

void AppendHstoreWord(std::string_view word, std::string* out) {
  out->push_back('"');
  for (const char c : word) {
    if (c == '"' || c == '\\') out->push_back('\\');
    out->push_back(c);
  }
  out->push_back('"');
}

SqlResult<std::optional<std::string>> ReadHstoreWord(WireReader* in) {
  const int32_t size = in->Int32();
  if (size == -1) return std::optional<std::string>();
  std::string_view word;
  if (size < 0 || !in->Bytes(static_cast<size_t>(size), &word)) {
    return errors::InvalidBinary("invalid length in external hstore value");
  }
  RETURN_IF_ERROR(ValidateUtf8(word));
  return std::optional<std::string>(word);
}

}  // namespace

Datum FromHstore(const Hstore& pairs) {
  std::string text;
  for (const auto& [key, value] : pairs) {
    if (!text.empty()) text += ", ";
    AppendHstoreWord(key, &text);
    text += value.has_value() ? "=>" : "=>NULL";
    if (value.has_value()) AppendHstoreWord(*value, &text);
  }
  return Datum::String(text);
}

Hstore ToHstore(const Datum& value) {
  SqlResult<Hstore> pairs = HstoreParser(value.as_string()).Parse();
  CHECK(pairs.has_value());
  return *std::move(pairs);
}

SqlResult<Datum> ParseHstore(std::string_view text) {
  ASSIGN_OR_RETURN(const Hstore pairs, HstoreParser(text).Parse());
  return FromHstore(pairs);
}

SqlResult<Datum> HstoreOfArray(const Datum& array) {
  const auto& [element, dimensions, items] = array.as_array();
  const char* problem = nullptr;
  if (dimensions.size() == 1 && items.size() % 2 != 0) {
    problem = "array must have even number of elements";
  }
  if (dimensions.size() == 2 && dimensions[1].length != 2) problem = "array must have two columns";
  if (dimensions.size() > 2) problem = "wrong number of array subscripts";
  if (problem != nullptr) return errors::Make(sqlstate::kArraySubscriptError, problem);
  Hstore pairs;
  for (size_t i = 0; i < items.size(); i += 2) {
    if (items[i].is_null()) return NullHstoreKey();
    std::optional<std::string> value;
    if (!items[i + 1].is_null()) value = items[i + 1].as_string();
    pairs.emplace(items[i].as_string(), std::move(value));
  }
  return FromHstore(pairs);
}

std::string HstoreAsJson(const Datum& value) {
  std::string json = "{";
  for (const auto& [key, text] : ToHstore(value)) {
    if (json.size() > 1) json += ", ";
    AppendJsonString(key, &json);
    json += text.has_value() ? ": " : ": null";
    if (text.has_value()) AppendJsonString(*text, &json);
  }
  return json + "}";
}

SqlResult<Datum> HstoreFromWire(std::string_view bytes) {
  WireReader in(bytes);
  Hstore pairs;
  for (int32_t left = in.Int32(); left > 0; --left) {
    ASSIGN_OR_RETURN(std::optional<std::string> key, ReadHstoreWord(&in));
    if (!key.has_value()) return NullHstoreKey();
    ASSIGN_OR_RETURN(std::optional<std::string> value, ReadHstoreWord(&in));
    pairs.emplace(*std::move(key), std::move(value));
  }
  if (!in.Done()) return errors::InvalidBinary("invalid length in external hstore value");
  return FromHstore(pairs);
}

void HstoreToWire(const Datum& value, std::string* out) {
  const Hstore pairs = ToHstore(value);
  AppendInt32(static_cast<int32_t>(pairs.size()), out);
  for (const auto& [key, text] : pairs) {
    AppendInt32(static_cast<int32_t>(key.size()), out);
    *out += key;
    AppendInt32(text.has_value() ? static_cast<int32_t>(text->size()) : -1, out);
    *out += text.value_or("");
  }
}

SqlError NullHstoreKey() {
  return errors::Make(sqlstate::kNullValueNotAllowed, "null value not allowed for hstore key");
}

}  // namespace steno::sql
