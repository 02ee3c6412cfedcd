// Multiranges from and to text and what clients send.
#include <fmt/format.h>

#include <utility>

#include "absl/strings/ascii.h"
#include "sql/types/errors.h"
#include "sql/types/io.h"
#include "sql/types/range/multirange.h"
#include "sql/types/wire_bytes.h"

namespace steno::sql {
namespace {

constexpr std::string_view kEmptyWord = "empty";

// {[1,3), (5,8]}: the texts of the ranges, which are read as such.
class MultirangeSplitter {
 public:
  explicit MultirangeSplitter(std::string_view text) : text_(text) {}

  SqlResult<std::vector<std::string_view>> Run() {
    std::vector<std::string_view> ranges;
    SkipBlanks();
    if (Peek() != '{') return Malformed("Missing left brace.");
    ++at_;
    SkipBlanks();
    if (Peek() != '}') {
      for (;;) {
        ASSIGN_OR_RETURN(ranges.emplace_back(), Range());
        SkipBlanks();
        if (Peek() != ',') break;
        ++at_;
        SkipBlanks();
      }
    }
    if (at_ == text_.size()) return Malformed(kEnds);
    if (Peek() != '}') return Malformed("Expected comma or end of multirange.");
    ++at_;
    SkipBlanks();
    if (at_ != text_.size()) return Malformed("Junk after closing right brace.");
    return ranges;
  }

 private:
  static constexpr const char* kEnds = "Unexpected end of input.";

  char Peek() const { return at_ < text_.size() ? text_[at_] : '\0'; }
  void SkipBlanks() {
    while (at_ < text_.size() && absl::ascii_isspace(static_cast<unsigned char>(text_[at_]))) ++at_;
  }
  SqlError Malformed(std::string detail) const {
    return errors::Make(sqlstate::kInvalidTextRepresentation,
                        fmt::format("malformed multirange literal: \"{}\"", text_))
        .WithDetail(std::move(detail));
  }

  SqlResult<std::string_view> Range() {
    const size_t from = at_;
    if (at_ == text_.size()) return Malformed(kEnds);
    if (absl::AsciiStrToLower(std::string(text_.substr(at_, kEmptyWord.size()))) == kEmptyWord) {
      at_ += kEmptyWord.size();
      return text_.substr(from, kEmptyWord.size());
    }
    if (Peek() != '[' && Peek() != '(') return Malformed("Expected range start.");
    for (bool quoted = false; quoted || (Peek() != ']' && Peek() != ')'); ++at_) {
      if (Peek() == '"') quoted = !quoted;
      if (Peek() == '\\') ++at_;  // the next one stands for itself
      if (at_ >= text_.size()) return Malformed(kEnds);
    }
    ++at_;
    return text_.substr(from, at_ - from);
  }

  const std::string_view text_;
  size_t at_ = 0;
};

}  // namespace

SqlResult<Datum> ParseMultirange(std::string_view text, TypeId type,
                                 const FormatSettings& settings) {
  ASSIGN_OR_RETURN(const std::vector<std::string_view> parts, MultirangeSplitter(text).Run());
  const TypeId range_type = RangeIn(type);
  std::vector<RangeValue> ranges;
  for (const std::string_view part : parts) {
    ASSIGN_OR_RETURN(const Datum range, ParseRange(part, range_type, settings));
    ranges.push_back(ToRange(range_type, range));
  }
  return MakeMultirange(type, ranges);
}

SqlStatus AppendMultirange(const Datum& value, TypeId type, const FormatSettings& settings,
                           std::string* out) {
  const TypeId range_type = RangeIn(type);
  char before = '{';
  for (const RangeValue& range : ToRanges(type, value)) {
    out->push_back(std::exchange(before, ','));
    RETURN_IF_ERROR(AppendRange(range, range_type, settings, out));
  }
  *out += before == '{' ? "{}" : "}";
  return {};
}

SqlResult<Datum> MultirangeFromWire(std::string_view bytes, TypeId type,
                                    const FormatSettings& settings) {
  const TypeId range_type = RangeIn(type);
  WireReader in(bytes);
  const int32_t count = in.Int32();
  std::vector<RangeValue> ranges;
  for (int32_t i = 0; i < count; ++i) {
    const int32_t length = in.Int32();
    std::string_view part;
    if (in.failed() || length < 0 || !in.Bytes(static_cast<size_t>(length), &part)) {
      return errors::InvalidBinary("insufficient data left in message");
    }
    ASSIGN_OR_RETURN(const Datum range, RangeFromWire(part, range_type, settings));
    ranges.push_back(ToRange(range_type, range));
  }
  if (!in.Done()) return errors::InvalidBinary("incorrect binary data format");
  return MakeMultirange(type, ranges);
}

void MultirangeToWire(const Datum& value, TypeId type, const FormatSettings& settings,
                      std::string* out) {
  const TypeId range_type = RangeIn(type);
  const RangeList ranges = ToRanges(type, value);
  AppendInt32(static_cast<int32_t>(ranges.size()), out);
  for (const RangeValue& range : ranges) {
    std::string bytes;
    RangeToWire(range, range_type, settings, &bytes);
    AppendInt32(static_cast<int32_t>(bytes.size()), out);
    *out += bytes;
  }
}

}  // namespace steno::sql
