#include "sql/expr/type_facts.h"

#include "absl/strings/ascii.h"
#include "sql/types/bit_string.h"

namespace steno::sql {

TypeFacts TypeFactsOf(Type type) {
  using enum TypeId;
  TypeFacts facts;
  if (IsBitString(type.id)) {
    if (type.typmod >= 0) facts.characters = type.typmod;
  } else if (type.id == kText || type.id == kVarchar || type.id == kBpchar) {
    if (type.id != kText) facts.characters = LengthOf(type);
    facts.octets = facts.characters.has_value() ? *facts.characters * 4 : 1 << 30;
  } else if (IsInteger(type.id)) {
    facts.precision = type.id == kInt2 ? 16 : type.id == kInt4 ? 32 : 64;
    facts.radix = 2;
    facts.scale = 0;
  } else if (type.id == kFloat4 || type.id == kFloat8) {
    facts.precision = type.id == kFloat4 ? 24 : 53;
    facts.radix = 2;
  } else if (type.id == kNumeric) {
    facts.radix = 10;
    if (const std::optional<PrecisionScale> declared = PrecisionScaleOf(type)) {
      facts.precision = declared->precision;
      facts.scale = declared->scale;
    }
  } else if (IsDatetime(type.id)) {
    facts.datetime_precision = type.id == kDate ? 0 : TimePrecisionOf(type).value_or(6);
  }
  if (type.id == kInterval) {
    const std::string name = absl::AsciiStrToUpper(FormatType(type));
    if (const size_t space = name.find(' '); space != name.npos)
      facts.interval_type = name.substr(space + 1);
  }
  return facts;
}

}  // namespace steno::sql
