// Functions that read what people and tools write about a database: names with their schemas, sizes
// with units, lists of types.
#include <fmt/format.h>

#include <algorithm>
#include <limits>
#include <string>
#include <vector>

#include "absl/strings/ascii.h"
#include "sql/expr/function_lists.h"
#include "sql/expr/kernel_call.h"
#include "sql/types/errors.h"
#include "sql/types/numeric/numeric.h"
#include "sql/types/text/encoding.h"
#include "sql/types/text/text_util.h"
#include "sql/types/type.h"
#include "sql/types/values.h"

namespace steno::sql {
namespace {

using enum TypeId;

// Reads `a."B c".d` as the names a, B c and d.
class IdentifierReader {
 public:
  explicit IdentifierReader(std::string_view text) : text_(text), rest_(text) {}

  // `strict`: nothing may stand behind the last name.
  SqlResult<std::vector<Datum>> Read(bool strict) {
    std::vector<Datum> names;
    SkipBlanks();
    for (bool after_dot = false;; after_dot = true) {
      ASSIGN_OR_RETURN(std::string name, ReadName(after_dot));
      names.push_back(Datum::String(name));
      SkipBlanks();
      if (rest_.empty()) return names;
      if (rest_.front() != '.') break;
      rest_.remove_prefix(1);
      SkipBlanks();
    }
    if (strict) return Invalid("");
    return names;
  }

 private:
  static bool Begins(char c) {
    return absl::ascii_isalpha(static_cast<unsigned char>(c)) || c == '_' ||
           static_cast<unsigned char>(c) >= 0x80;
  }
  static bool GoesOn(char c) {
    return Begins(c) || absl::ascii_isdigit(static_cast<unsigned char>(c)) || c == '$';
  }
  void SkipBlanks() { rest_ = StripBlanks(rest_); }

  SqlError Invalid(std::string_view detail) const {
    SqlError error = errors::InvalidParameterValue(
        fmt::format("string is not a valid identifier: \"{}\"", text_));
    error.detail = detail;
    return error;
  }

  SqlResult<std::string> ReadName(bool after_dot) {
    if (rest_.starts_with('"')) return ReadQuoted();
    if (rest_.empty() || !Begins(rest_.front())) {
      if (rest_.starts_with('.')) return Invalid("No valid identifier before \".\".");
      return Invalid(after_dot ? "No valid identifier after \".\"." : "");
    }
    const auto* const end = std::ranges::find_if_not(rest_, &GoesOn);
    std::string name(rest_.begin(), end);
    rest_.remove_prefix(name.size());
    absl::AsciiStrToLower(&name);
    return name;
  }

  SqlResult<std::string> ReadQuoted() {
    std::string name;
    for (rest_.remove_prefix(1);; rest_.remove_prefix(1)) {
      const size_t quote = rest_.find('"');
      if (quote == std::string_view::npos) return Invalid("String has unclosed double quotes.");
      name += rest_.substr(0, quote);
      rest_.remove_prefix(quote + 1);
      if (!rest_.starts_with('"')) break;
      name += '"';
    }
    if (name.empty()) return Invalid("Quoted identifier must not be empty.");
    return name;
  }

  const std::string_view text_;
  std::string_view rest_;
};

// parse_ident(text [, strict])
Datum ParseIdent(CallFrame& f) {
  const bool strict = f.size < 2 || f.arg(1).as_bool();
  SqlResult<std::vector<Datum>> names = IdentifierReader(f.arg(0).as_string()).Read(strict);
  if (!names.has_value()) return f.Fail(std::move(names).error());
  return Datum::FromArray(ArrayValue::Of(kText, *std::move(names)));
}

// pg_size_bytes('1.5 GB')
SqlResult<Datum> SizeBytes(const Datum& size) {
  static constexpr std::string_view kUnits[] = {"bytes", "kB", "MB", "GB", "TB", "PB"};
  const std::string_view text = StripBlanks(size.as_string());
  const std::string message = fmt::format("invalid size: \"{}\"", size.as_string());
  const auto is_digit = [](char c) { return absl::ascii_isdigit(static_cast<unsigned char>(c)); };
  const auto digits = [&](size_t at) {
    while (at < text.size() && is_digit(text[at])) ++at;
    return at;
  };
  const size_t first = text.starts_with('-') || text.starts_with('+') ? 1 : 0;
  size_t end = digits(first);
  bool has_digits = end > first;
  if (end < text.size() && text[end] == '.') {
    const size_t behind = digits(end + 1);
    has_digits = has_digits || behind > end + 1;
    end = behind;
  }
  if (!has_digits) return errors::InvalidParameterValue(message);
  if (end < text.size() && (text[end] == 'e' || text[end] == 'E')) {
    const bool sign = end + 1 < text.size() && (text[end + 1] == '-' || text[end + 1] == '+');
    const size_t exponent = end + (sign ? 2 : 1);
    if (digits(exponent) > exponent) end = digits(exponent);
  }
  ASSIGN_OR_RETURN(Numeric bytes, Numeric::Parse(text.substr(0, end)));
  const std::string_view unit = StripBlanks(text.substr(end));
  if (!unit.empty()) {
    const auto* const found = std::ranges::find_if(
        kUnits, [&](std::string_view known) { return EqualsIgnoringCase(known, unit); });
    if (found == std::end(kUnits)) {
      SqlError error = errors::InvalidParameterValue(message).WithHint(
          "Valid units are \"bytes\", \"kB\", \"MB\", \"GB\", \"TB\", and \"PB\".");
      error.detail = fmt::format("Invalid size unit: \"{}\".", unit);
      return error;
    }
    const int64_t factor = int64_t{1} << (10 * (found - std::begin(kUnits)));
    ASSIGN_OR_RETURN(bytes, Numeric::Multiply(bytes, Numeric(factor)));
  }
  const std::optional<int64_t> whole = bytes.ToInt64();
  if (!whole.has_value()) return errors::OutOfRange(kInt8);
  return Datum::Int(*whole);
}

// The types of a function's arguments, as pg_proc has them.
Datum TypesOfVector(CallFrame& f) {
  if (f.context.catalog == nullptr) return f.Fail(f.NotSupportedHere());
  std::string out;
  for (const Datum& oid : f.arg(0).as_array().elements) {
    if (!out.empty()) out += ", ";
    out += f.context.catalog->NameOf(kRegType, static_cast<uint32_t>(oid.as_int())).value_or("???");
  }
  return Datum::String(out);
}

Datum EncodingMaxLength(CallFrame& f) {
  const TextEncoding* const encoding = EncodingByNumber(f.arg(0).as_int());
  return encoding == nullptr ? Datum::Null() : Datum::Int(encoding->character_bytes_max);
}
Datum NoCompression(CallFrame&) {
  return Datum::Null();
}

}  // namespace

void AddReadingFunctions(FunctionList* out) {
  FunctionDef ident = Fn("parse_ident", {kText, kBool}, kTextArray, ParseIdent);
  ident.param_names = {"str", "strict"};
  ident.defaults = {"true"};
  out->push_back(std::move(ident));
  out->push_back(Fn("pg_size_bytes", {kText}, kInt8, Call<SizeBytes>));
  out->push_back(Fn("oidvectortypes", {kOidVector}, kText, TypesOfVector, Volatility::kStable));
  out->back().needs_catalog = true;
  out->push_back(Fn("pg_encoding_max_length", {kInt4}, kInt4, EncodingMaxLength));
  out->push_back(Fn("pg_column_compression", {kAny}, kText, NoCompression, Volatility::kStable));
}

}  // namespace steno::sql
