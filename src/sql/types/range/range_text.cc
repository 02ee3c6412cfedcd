// Ranges from and to text and what clients send.
#include <fmt/format.h>

#include <optional>

#include "absl/strings/ascii.h"
#include "sql/types/errors.h"
#include "sql/types/io.h"
#include "sql/types/range/range.h"
#include "sql/types/wire_bytes.h"

namespace steno::sql {
namespace {

// Flags of the binary form.
enum : uint8_t {
  kIsEmpty = 1,
  kLowerIn = 2,
  kUpperIn = 4,
  kLowerInfinite = 8,
  kUpperInfinite = 16
};

class Splitter {
 public:
  explicit Splitter(std::string_view text) : text_(text) {}

  struct Parts {
    bool empty = false;
    bool lower_inclusive = false;
    bool upper_inclusive = false;
    std::optional<std::string> lower, upper;  // none: infinite
  };

  SqlResult<Parts> Run() {
    Parts parts;
    SkipBlanks();
    constexpr std::string_view kEmptyWord = "empty";
    if (absl::AsciiStrToLower(std::string(text_.substr(at_, kEmptyWord.size()))) == kEmptyWord) {
      parts.empty = true;
      at_ += kEmptyWord.size();
      SkipBlanks();
      if (at_ != text_.size()) return Malformed("Junk after \"empty\" key word.");
      return parts;
    }
    if (Peek() != '[' && Peek() != '(') return Malformed("Missing left parenthesis or bracket.");
    parts.lower_inclusive = text_[at_++] == '[';
    ASSIGN_OR_RETURN(parts.lower, Bound());
    if (Peek() != ',') return Malformed("Missing comma after lower bound.");
    ++at_;
    ASSIGN_OR_RETURN(parts.upper, Bound());
    if (Peek() == ',') return Malformed("Too many commas.");
    parts.upper_inclusive = text_[at_++] == ']';
    SkipBlanks();
    if (at_ != text_.size()) return Malformed("Junk after right parenthesis or bracket.");
    return parts;
  }

 private:
  char Peek() const { return at_ < text_.size() ? text_[at_] : '\0'; }
  bool AtEndOfBound() const { return Peek() == ',' || Peek() == ')' || Peek() == ']'; }
  void SkipBlanks() {
    while (at_ < text_.size() && absl::ascii_isspace(static_cast<unsigned char>(text_[at_]))) ++at_;
  }
  SqlError Malformed(std::string detail) const {
    return errors::Make(sqlstate::kInvalidTextRepresentation,
                        fmt::format("malformed range literal: \"{}\"", text_))
        .WithDetail(std::move(detail));
  }

  // Up to the comma or the end of the range, which are left.
  SqlResult<std::optional<std::string>> Bound() {
    if (AtEndOfBound()) return std::optional<std::string>();
    std::string value;
    for (bool quoted = false; quoted || !AtEndOfBound(); ++at_) {
      if (at_ >= text_.size()) return Malformed("Unexpected end of input.");
      const char c = text_[at_];
      const char next = at_ + 1 < text_.size() ? text_[at_ + 1] : '\0';
      if (c == '\\' || (quoted && c == '"' && next == '"')) {
        if (++at_ >= text_.size()) return Malformed("Unexpected end of input.");
        value += text_[at_];
      } else if (c == '"') {
        quoted = !quoted;
      } else {
        value += c;
      }
    }
    return std::optional(std::move(value));
  }

  const std::string_view text_;
  size_t at_ = 0;
};

SqlStatus AppendBound(const Datum& value, TypeId type, const FormatSettings& settings,
                      std::string* out) {
  if (value.is_null()) return {};
  ASSIGN_OR_RETURN(const std::string text, TextOut(Type{BoundTypeOf(type)}, value, settings));
  const bool plain =
      !text.empty() && text.find_first_of("\"\\()[], \t\n\r\v\f") == std::string::npos;
  if (plain) {
    *out += text;
    return {};
  }
  out->push_back('"');
  for (const char c : text) {
    if (c == '"' || c == '\\') out->push_back(c);
    out->push_back(c);
  }
  out->push_back('"');
  return {};
}

}  // namespace

SqlResult<Datum> ParseRange(std::string_view text, TypeId type, const FormatSettings& settings) {
  ASSIGN_OR_RETURN(const Splitter::Parts parts, Splitter(text).Run());
  RangeValue range{.empty = parts.empty};
  const Type bound{BoundTypeOf(type)};
  if (parts.lower.has_value()) {
    ASSIGN_OR_RETURN(range.lower.value, TextIn(bound, *parts.lower, settings));
    range.lower.inclusive = parts.lower_inclusive;
  }
  if (parts.upper.has_value()) {
    ASSIGN_OR_RETURN(range.upper.value, TextIn(bound, *parts.upper, settings));
    range.upper.inclusive = parts.upper_inclusive;
  }
  return MakeRange(type, std::move(range));
}

SqlStatus AppendRange(const RangeValue& range, TypeId type, const FormatSettings& settings,
                      std::string* out) {
  if (range.empty) {
    *out += "empty";
    return {};
  }
  out->push_back(range.lower.inclusive ? '[' : '(');
  RETURN_IF_ERROR(AppendBound(range.lower.value, type, settings, out));
  out->push_back(',');
  RETURN_IF_ERROR(AppendBound(range.upper.value, type, settings, out));
  out->push_back(range.upper.inclusive ? ']' : ')');
  return {};
}

SqlResult<Datum> RangeFromWire(std::string_view bytes, TypeId type,
                               const FormatSettings& settings) {
  WireReader in(bytes);
  const auto flags = static_cast<uint8_t>(in.Int8());
  const Type bound{BoundTypeOf(type)};
  RangeValue range{.empty = (flags & kIsEmpty) != 0};
  const auto read = [&](uint8_t infinite, Datum* value) -> SqlStatus {
    if (range.empty || (flags & infinite) != 0) return {};
    const int32_t length = in.Int32();
    std::string_view part;
    if (in.failed() || length < 0 || !in.Bytes(static_cast<size_t>(length), &part)) {
      return errors::InvalidBinary("insufficient data left in message");
    }
    ASSIGN_OR_RETURN(*value, BinaryIn(bound, part, settings));
    return {};
  };
  RETURN_IF_ERROR(read(kLowerInfinite, &range.lower.value));
  RETURN_IF_ERROR(read(kUpperInfinite, &range.upper.value));
  if (!in.Done()) return errors::InvalidBinary("incorrect binary data format");
  range.lower.inclusive = (flags & kLowerIn) != 0;
  range.upper.inclusive = (flags & kUpperIn) != 0;
  return MakeRange(type, std::move(range));
}

void RangeToWire(const RangeValue& range, TypeId type, const FormatSettings& settings,
                 std::string* out) {
  const Type bound{BoundTypeOf(type)};
  int flags = range.empty ? kIsEmpty : 0;
  if (!range.empty) {
    flags |= range.lower.inclusive ? kLowerIn : 0;
    flags |= range.upper.inclusive ? kUpperIn : 0;
    flags |= range.lower.value.is_null() ? kLowerInfinite : 0;
    flags |= range.upper.value.is_null() ? kUpperInfinite : 0;
  }
  out->push_back(static_cast<char>(flags));
  for (const RangeValue::Bound* const one : {&range.lower, &range.upper}) {
    if (!range.empty && !one->value.is_null()) AppendSized(bound, one->value, settings, out);
  }
}

}  // namespace steno::sql
