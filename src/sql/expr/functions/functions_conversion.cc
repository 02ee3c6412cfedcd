// Other forms of numbers, bytes and texts: to_bin(), crc32(), casefold(), and sums of pg_lsn.
#include <fmt/format.h>

#include <bit>

#include <boost/crc.hpp>

#include "sql/expr/function_lists.h"
#include "sql/expr/kernel_call.h"
#include "sql/types/errors.h"
#include "sql/types/lsn.h"
#include "sql/types/numeric/numeric.h"
#include "sql/types/text/citext.h"
#include "sql/types/text/collation.h"
#include "sql/types/text/current_rules.h"
#include "sql/types/text/text_util.h"
#include "sql/types/text/unicode.h"

namespace steno::sql {
namespace {

using enum TypeId;
using Crc32c = boost::crc_optimal<32, 0x1EDC'6F41, 0xFFFF'FFFF, 0xFFFF'FFFF, true, true>;

// Negative numbers are shown as their two's complement.
uint64_t UnsignedArgument(const CallFrame& f) {
  const auto bits = static_cast<uint64_t>(f.arg(0).as_int());
  return f.call->function->params[0] == kInt4 ? bits & UINT32_MAX : bits;
}
Datum ToBinary(CallFrame& f) {
  return Datum::String(fmt::format("{:b}", UnsignedArgument(f)));
}
Datum ToOctal(CallFrame& f) {
  return Datum::String(fmt::format("{:o}", UnsignedArgument(f)));
}

template <typename Crc>
Datum ChecksumOfBytes(CallFrame& f) {
  Crc crc;
  crc.process_bytes(f.arg(0).as_string().data(), f.arg(0).as_string().size());
  return Datum::Int(static_cast<int64_t>(crc.checksum()));
}
Datum CountBitsOfBytes(CallFrame& f) {
  int64_t count = 0;
  for (const char byte : f.arg(0).as_string()) count += std::popcount(static_cast<uint8_t>(byte));
  return Datum::Int(count);
}
Datum ReverseBytes(CallFrame& f) {
  const std::string_view bytes = f.arg(0).as_string();
  return Datum::String(std::string(bytes.rbegin(), bytes.rend()));
}

// Only the collations of languages fold one letter to several.
Datum Casefold(CallFrame& f) {
  const Collation rules = LettersOf(f.arg_type(0).id);
  const std::string_view text = f.arg(0).as_string();
  if (rules == Collation::kDefault) return Datum::String(FoldCase(text));
  return Datum::String(ComparesBytes(rules) ? AsciiLower(text) : FoldCaseFully(text));
}
Datum UnicodeAssigned(CallFrame& f) {
  return Datum::Bool(IsAssignedInUnicode(f.arg(0).as_string()));
}
Datum ShowUnicodeVersion(CallFrame&) {
  return Datum::String(UnicodeVersion());
}
Datum ShowCollationUnicodeVersion(CallFrame&) {
  return Datum::String(UnicodeVersionOfCollations());
}

SqlResult<Datum> MoveLsn(const Datum& lsn, const Numeric& bytes) {
  if (!bytes.is_finite()) {
    return errors::FeatureNotSupported(
        fmt::format("cannot convert {} to pg_lsn", bytes.is_nan() ? "NaN" : "infinity"));
  }
  ASSIGN_OR_RETURN(const Numeric from, Numeric::Parse(StrCat(ToLsn(lsn))));
  ASSIGN_OR_RETURN(const Numeric to, Numeric::Add(from, bytes));
  uint64_t position = 0;
  if (ParseInteger(to.Round(0).ToString(), &position)) return FromLsn(position);
  return errors::InvalidParameterValue("pg_lsn out of range");
}
Datum LsnPlusBytes(CallFrame& f) {
  const size_t number = f.arg(0).is_numeric() ? 0 : 1;
  return Give(f, MoveLsn(f.arg(1 - number), f.arg(number).as_numeric()));
}
Datum LsnOfNumber(CallFrame& f) {
  return Give(f, MoveLsn(FromLsn(0), f.arg(0).as_numeric()));
}
Datum LsnOfText(CallFrame& f) {
  return Give(f, ParseLsn(f.arg(0).as_string()));
}
Datum LsnMinusBytes(CallFrame& f) {
  return Give(f, MoveLsn(f.arg(0), f.arg(1).as_numeric().Negate()));
}

}  // namespace

void AddConversionFunctions(FunctionList* out) {
  for (const TypeId type : {kInt4, kInt8}) {
    out->push_back(Fn("to_bin", {type}, kText, ToBinary));
    out->push_back(Fn("to_oct", {type}, kText, ToOctal));
  }
  out->push_back(Fn("crc32", {kBytea}, kInt8, ChecksumOfBytes<boost::crc_32_type>));
  out->push_back(Fn("crc32c", {kBytea}, kInt8, ChecksumOfBytes<Crc32c>));
  out->push_back(Fn("bit_count", {kBytea}, kInt8, CountBitsOfBytes));
  out->push_back(Fn("reverse", {kBytea}, kBytea, ReverseBytes));
  out->push_back(Fn("casefold", {kText}, kText, Casefold));
  out->push_back(Fn("unicode_assigned", {kText}, kBool, UnicodeAssigned));
  out->push_back(Fn("unicode_version", {}, kText, ShowUnicodeVersion));
  out->push_back(Fn("icu_unicode_version", {}, kText, ShowCollationUnicodeVersion));
  out->push_back(Op("+", {kLsnType, kNumeric}, kLsnType, LsnPlusBytes, "+"));
  out->push_back(Op("+", {kNumeric, kLsnType}, kLsnType, LsnPlusBytes, "+"));
  out->push_back(Op("-", {kLsnType, kNumeric}, kLsnType, LsnMinusBytes));
  out->push_back(Fn("pg_lsn", {kNumeric}, kLsnType, LsnOfNumber));
  // A function with the name of a type hides the cast of that form.
  out->push_back(Fn("pg_lsn", {kText}, kLsnType, LsnOfText));
}

}  // namespace steno::sql
