// Bits and bytes of bytea, and texts of other encodings in it.
#include <fmt/format.h>

#include <algorithm>
#include <string>

#include "base/utf8.h"
#include "sql/expr/function_lists.h"
#include "sql/expr/kernel_call.h"
#include "sql/types/crypto_functions.h"
#include "sql/types/errors.h"
#include "sql/types/io.h"
#include "sql/types/text/encoding.h"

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

SqlResult<const TextEncoding*> EncodingOf(std::string_view name, std::string_view side) {
  const TextEncoding* const encoding = FindEncoding(name);
  if (encoding == nullptr) {
    return errors::InvalidParameterValue(
        fmt::format("invalid {} encoding name \"{}\"", side, name));
  }
  RETURN_IF_ERROR(CheckConvertible(*encoding));
  return encoding;
}

SqlResult<Datum> ConvertFrom(const Datum& bytes, const Datum& encoding) {
  ASSIGN_OR_RETURN(const TextEncoding* const from, EncodingOf(encoding.as_string(), "source"));
  ASSIGN_OR_RETURN(const std::string text, DecodeText(*from, bytes.as_string()));
  RETURN_IF_ERROR(ValidateUtf8(text));
  return Datum::String(text);
}
SqlResult<Datum> ConvertTo(const Datum& text, const Datum& encoding) {
  ASSIGN_OR_RETURN(const TextEncoding* const to, EncodingOf(encoding.as_string(), "destination"));
  std::string bytes(text.as_string());
  RETURN_IF_ERROR(EncodeTail(*to, 0, &bytes));
  return Datum::String(bytes);
}

// What stands for a character of one encoding, as another has it.
SqlResult<Datum> Convert(const Datum& bytes, const Datum& from, const Datum& to) {
  ASSIGN_OR_RETURN(const Datum text, ConvertFrom(bytes, from));
  return ConvertTo(text, to);
}
SqlResult<Datum> CountCharacters(const Datum& bytes, const Datum& encoding) {
  ASSIGN_OR_RETURN(const TextEncoding* const from, EncodingOf(encoding.as_string(), "source"));
  if (from->character_bytes_max == 1) return Datum::Int(std::ssize(bytes.as_string()));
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
