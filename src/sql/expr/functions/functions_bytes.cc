// Bits and bytes of bytea, and texts of other encodings in it.
#include <fmt/format.h>

#include <algorithm>
#include <string>

#include "absl/strings/ascii.h"
#include "base/utf8.h"
#include "sql/expr/function_lists.h"
#include "sql/expr/kernel_call.h"
#include "sql/types/crypto_functions.h"
#include "sql/types/errors.h"
#include "sql/types/io.h"

namespace steno::sql {
namespace {

using enum TypeId;
constexpr int64_t kByteBits = 8;

SqlError OutOfBytes(int64_t index, int64_t size) {
  return errors::Make(sqlstate::kArraySubscriptError,
                      fmt::format("index {} out of valid range, 0..{}", index, size - 1));
}

// The first bit of a byte is its lowest one.
Datum GetBit(CallFrame& f) {
  const std::string_view bytes = f.arg(0).as_string();
  const int64_t n = f.arg(1).as_int();
  const int64_t bits = static_cast<int64_t>(bytes.size()) * kByteBits;
  if (n < 0 || n >= bits) return f.Fail(OutOfBytes(n, bits));
  const auto byte = static_cast<uint8_t>(bytes[static_cast<size_t>(n / kByteBits)]);
  return Datum::Int(byte >> (n % kByteBits) & 1);
}
Datum SetBit(CallFrame& f) {
  std::string bytes(f.arg(0).as_string());
  const int64_t n = f.arg(1).as_int();
  const int64_t bits = static_cast<int64_t>(bytes.size()) * kByteBits;
  if (n < 0 || n >= bits) return f.Fail(OutOfBytes(n, bits));
  const int64_t bit = f.arg(2).as_int();
  if (bit != 0 && bit != 1) {
    return f.Fail(errors::InvalidParameterValue("new bit must be 0 or 1"));
  }
  char& byte = bytes[static_cast<size_t>(n / kByteBits)];
  const auto mask = static_cast<uint8_t>(1 << (n % kByteBits));
  const auto old = static_cast<uint8_t>(byte);
  byte = static_cast<char>(bit == 1 ? old | mask : old & ~mask);
  return Datum::String(bytes);
}
Datum SetByte(CallFrame& f) {
  std::string bytes(f.arg(0).as_string());
  const int64_t n = f.arg(1).as_int();
  const auto size = static_cast<int64_t>(bytes.size());
  if (n < 0 || n >= size) return f.Fail(OutOfBytes(n, size));
  bytes[static_cast<size_t>(n)] = static_cast<char>(f.arg(2).as_int());
  return Datum::String(bytes);
}

enum class Encoding { kUtf8, kLatin1 };

// Letters and digits count, in any case.
SqlResult<Encoding> EncodingOf(std::string_view name, std::string_view side) {
  constexpr std::string_view kOthers[] = {
      "abc",     "alt",          "big5",     "euccn",     "eucjis2004", "eucjp", "euckr",
      "euctw",   "gb18030",      "gbk",      "johab",     "koi8",       "koi8r", "koi8u",
      "mskanji", "muleinternal", "shiftjis", "sjis",      "sqlascii",   "tcvn",  "tcvn5712",
      "uhc",     "vscii",        "win",      "windows949"};
  std::string bare;
  for (const char c : name) {
    if (absl::ascii_isalnum(static_cast<unsigned char>(c))) bare += absl::ascii_tolower(c);
  }
  if (bare == "utf8" || bare == "unicode") return Encoding::kUtf8;
  if (bare == "latin1" || bare == "iso88591") return Encoding::kLatin1;
  const bool known = std::ranges::find(kOthers, bare) != std::end(kOthers) ||
                     bare.starts_with("latin") || bare.starts_with("iso8859") ||
                     bare.starts_with("win1") || bare.starts_with("windows1");
  if (known) {
    return errors::FeatureNotSupported(
        fmt::format("conversion between {} and UTF8 is not supported", name));
  }
  return errors::InvalidParameterValue(fmt::format("invalid {} encoding name \"{}\"", side, name));
}

// All characters of Latin 1 are the first ones of Unicode.
std::string FromLatin1(std::string_view bytes) {
  std::string text;
  for (const char c : bytes) {
    const auto byte = static_cast<uint8_t>(c);
    if (byte < 0x80) {
      text.push_back(c);
    } else {
      text.push_back(static_cast<char>(0xC0 | byte >> 6));
      text.push_back(static_cast<char>(0x80 | (byte & 0x3F)));
    }
  }
  return text;
}

SqlResult<std::string> ToLatin1(std::string_view text) {
  std::string bytes;
  for (size_t i = 0; i < text.size(); ++i) {
    const auto lead = static_cast<uint8_t>(text[i]);
    if (lead < 0x80) {
      bytes.push_back(text[i]);
      continue;
    }
    if (lead == 0xC2 || lead == 0xC3) {
      bytes.push_back(static_cast<char>((lead & 3) << 6 | (text[++i] & 0x3F)));
      continue;
    }
    std::string sequence;
    const size_t length = lead >= 0xF0 ? 4 : lead >= 0xE0 ? 3 : 2;
    for (const char c : text.substr(i, length)) {
      sequence += fmt::format("{}0x{:02x}", sequence.empty() ? "" : " ", static_cast<uint8_t>(c));
    }
    return errors::Make("22P05", fmt::format("character with byte sequence {} in encoding \"UTF8\" "
                                             "has no equivalent in encoding \"LATIN1\"",
                                             sequence));
  }
  return bytes;
}

SqlResult<Datum> ConvertFrom(const Datum& bytes, const Datum& encoding) {
  ASSIGN_OR_RETURN(const Encoding from, EncodingOf(encoding.as_string(), "source"));
  const std::string text =
      from == Encoding::kUtf8 ? std::string(bytes.as_string()) : FromLatin1(bytes.as_string());
  RETURN_IF_ERROR(ValidateUtf8(text));
  return Datum::String(text);
}
SqlResult<Datum> ConvertTo(const Datum& text, const Datum& encoding) {
  ASSIGN_OR_RETURN(const Encoding to, EncodingOf(encoding.as_string(), "destination"));
  if (to == Encoding::kUtf8) return Datum::String(text.as_string());
  ASSIGN_OR_RETURN(const std::string bytes, ToLatin1(text.as_string()));
  return Datum::String(bytes);
}

// What stands for a character of one encoding, as another has it.
SqlResult<Datum> Convert(const Datum& bytes, const Datum& from, const Datum& to) {
  ASSIGN_OR_RETURN(const Datum text, ConvertFrom(bytes, from));
  return ConvertTo(text, to);
}
SqlResult<Datum> CountCharacters(const Datum& bytes, const Datum& encoding) {
  ASSIGN_OR_RETURN(const Datum text, ConvertFrom(bytes, encoding));
  return Datum::Int(static_cast<int64_t>(utf8::CountCharacters(text.as_string())));
}

// All bytes of the second argument are taken from the ends.
template <bool kLeft, bool kRight>
Datum Trim(CallFrame& f) {
  std::string_view bytes = f.arg(0).as_string();
  const std::string_view taken = f.arg(1).as_string();
  const auto is_taken = [&](char c) { return taken.find(c) != std::string_view::npos; };
  while (kLeft && !bytes.empty() && is_taken(bytes.front())) bytes.remove_prefix(1);
  while (kRight && !bytes.empty() && is_taken(bytes.back())) bytes.remove_suffix(1);
  return Datum::String(bytes);
}
Datum Position(CallFrame& f) {
  const size_t at = f.arg(0).as_string().find(f.arg(1).as_string());
  return Datum::Int(at == std::string_view::npos ? 0 : static_cast<int64_t>(at) + 1);
}
// overlay(bytes, replacement, start [, length])
Datum Overlay(CallFrame& f) {
  const std::string_view bytes = f.arg(0).as_string();
  const std::string_view replacement = f.arg(1).as_string();
  const int64_t start = f.arg(2).as_int();
  const int64_t length = f.size > 3 ? f.arg(3).as_int() : static_cast<int64_t>(replacement.size());
  if (start <= 0) {
    return f.Fail(errors::Make(sqlstate::kSubstringError, "negative substring length not allowed"));
  }
  const auto at = [&](int64_t place) {
    return static_cast<size_t>(std::clamp<int64_t>(place, 0, static_cast<int64_t>(bytes.size())));
  };
  std::string out(bytes.substr(0, at(start - 1)));
  out.append(replacement).append(bytes.substr(at(start - 1 + length)));
  return Datum::String(out);
}
template <int kBits>
Datum Sha(CallFrame& f) {
  static const Datum algorithm = Datum::String("sha" + std::to_string(kBits));
  return Give(f, kernels::DigestBy(f.arg(0), algorithm));
}

Datum BinaryForm(CallFrame& f) {
  std::string bytes;
  AppendBinary(f.arg_type(0), f.arg(0), *f.context.settings, &bytes);
  return Datum::String(bytes);
}

}  // namespace

void AddByteFunctions(FunctionList* out) {
  out->push_back(Fn("get_bit", {kBytea, kInt8}, kInt4, GetBit));
  out->push_back(Fn("set_bit", {kBytea, kInt8, kInt4}, kBytea, SetBit));
  out->push_back(Fn("set_byte", {kBytea, kInt4, kInt4}, kBytea, SetByte));
  out->push_back(Fn("convert_from", {kBytea, kName}, kText, Call<ConvertFrom>));
  out->push_back(Fn("convert_to", {kText, kName}, kBytea, Call<ConvertTo>));
  out->push_back(Fn("convert", {kBytea, kName, kName}, kBytea, Call<Convert>));
  out->push_back(Fn("length", {kBytea, kName}, kInt4, Call<CountCharacters>));
  out->push_back(Fn("btrim", {kBytea, kBytea}, kBytea, Trim<true, true>));
  out->push_back(Fn("ltrim", {kBytea, kBytea}, kBytea, Trim<true, false>));
  out->push_back(Fn("rtrim", {kBytea, kBytea}, kBytea, Trim<false, true>));
  out->push_back(Fn("position", {kBytea, kBytea}, kInt4, Position));
  out->push_back(Fn("overlay", {kBytea, kBytea, kInt4}, kBytea, Overlay));
  out->push_back(Fn("overlay", {kBytea, kBytea, kInt4, kInt4}, kBytea, Overlay));
  out->push_back(Fn("sha224", {kBytea}, kBytea, Sha<224>));
  out->push_back(Fn("sha384", {kBytea}, kBytea, Sha<384>));
  for (const auto& [name, type] : {std::pair("boolsend", kBool),
                                   {"int2send", kInt2},
                                   {"int4send", kInt4},
                                   {"int8send", kInt8},
                                   {"float4send", kFloat4},
                                   {"float8send", kFloat8},
                                   {"numeric_send", kNumeric},
                                   {"textsend", kText},
                                   {"uuid_send", kUuid},
                                   {"date_send", kDate},
                                   {"timestamp_send", kTimestamp},
                                   {"timestamptz_send", kTimestampTz}}) {
    out->push_back(Fn(name, {type}, kBytea, BinaryForm));
  }
}

}  // namespace steno::sql
