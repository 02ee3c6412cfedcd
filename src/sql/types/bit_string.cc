#include "sql/types/bit_string.h"

#include <fmt/format.h>

#include <algorithm>

#include "absl/strings/ascii.h"
#include "sql/types/errors.h"
#include "sql/types/wire_bytes.h"

namespace steno::sql {
namespace {

void AppendLowBits(int64_t number, int32_t length, std::string* out) {
  for (int32_t i = length - 1; i >= 0; --i) {
    out->push_back(((number >> std::min(i, 63)) & 1) != 0 ? '1' : '0');
  }
}

SqlError InvalidDigit(std::string_view rest, bool hex) {
  size_t size = 1;
  while (size < rest.size() && (rest[size] & 0xC0) == 0x80) ++size;
  return errors::Make(sqlstate::kInvalidTextRepresentation,
                      fmt::format("\"{}\" is not a valid {} digit", rest.substr(0, size),
                                  hex ? "hexadecimal" : "binary"));
}

}  // namespace

SqlResult<Datum> ParseBits(std::string_view text) {
  const char prefix = text.empty() ? '0' : absl::ascii_tolower(text[0]);
  const bool hex = prefix == 'x';
  if (hex || prefix == 'b') text.remove_prefix(1);
  if (text.size() > size_t{kBitsMax} / (hex ? 4 : 1)) {
    return errors::ProgramLimitExceeded(
        fmt::format("bit string length exceeds the maximum allowed ({})", kBitsMax));
  }
  const std::string_view digits = hex ? "0123456789abcdef" : "01";
  std::string bits;
  for (size_t i = 0; i < text.size(); ++i) {
    const size_t digit = digits.find(absl::ascii_tolower(text[i]));
    if (digit == std::string_view::npos) return InvalidDigit(text.substr(i), hex);
    AppendLowBits(static_cast<int64_t>(digit), hex ? 4 : 1, &bits);
  }
  return Datum::String(bits);
}

SqlResult<Datum> FitBits(Type type, Datum value, bool is_explicit) {
  if (type.typmod < 0) return value;
  const auto length = static_cast<size_t>(type.typmod);
  const size_t size = value.as_string().size();
  if (size == length || (type.id == kVarbitType && size < length)) return value;
  if (is_explicit) {
    std::string bits(value.as_string());
    bits.resize(length, '0');
    return Datum::String(bits);
  }
  if (type.id == kVarbitType) {
    return errors::Make(sqlstate::kStringDataRightTruncation,
                        fmt::format("bit string too long for type bit varying({})", length));
  }
  return errors::Make(
      sqlstate::kStringDataLengthMismatch,
      fmt::format("bit string length {} does not match type bit({})", size, length));
}

Datum BitsOfInteger(int64_t number, int32_t length) {
  std::string bits;
  AppendLowBits(number, length, &bits);
  return Datum::String(bits);
}

SqlResult<Datum> IntegerOfBits(std::string_view bits, TypeId to) {
  if (bits.size() > (to == TypeId::kInt4 ? 32U : 64U)) return errors::OutOfRange(to);
  uint64_t number = 0;
  for (const char bit : bits) number = number << 1 | (bit == '1' ? 1U : 0U);
  if (to == TypeId::kInt4) return Datum::Int(static_cast<int32_t>(number));
  return Datum::Int(static_cast<int64_t>(number));
}

SqlResult<Datum> BitsFromWire(Type type, std::string_view bytes) {
  WireReader in(bytes);
  const int32_t length = in.Int32();
  if (in.failed() || length < 0 || length > kBitsMax ||
      in.remaining() != (static_cast<size_t>(length) + 7) / 8) {
    return errors::InvalidBinary("invalid length in external bit string");
  }
  std::string bits;
  while (in.remaining() > 0) AppendLowBits(in.Int8(), 8, &bits);
  bits.resize(static_cast<size_t>(length));
  return FitBits(type, Datum::String(bits), /*is_explicit=*/false);
}

void BitsToWire(std::string_view bits, std::string* out) {
  AppendInt32(static_cast<int32_t>(bits.size()), out);
  for (size_t i = 0; i < bits.size(); ++i) {
    if (i % 8 == 0) out->push_back(0);
    if (bits[i] == '1') out->back() = static_cast<char>(out->back() | 0x80 >> i % 8);
  }
}

}  // namespace steno::sql
