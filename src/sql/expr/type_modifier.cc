#include "sql/expr/type_modifier.h"

#include <algorithm>
#include <utility>

#include "sql/types/bit_string.h"
#include "sql/types/errors.h"
#include "sql/types/vector/vector.h"

namespace steno::sql {
namespace {

int32_t IntervalFieldMask(std::string_view fields) {
  static constexpr std::pair<std::string_view, int32_t> kUnits[] = {
      {"year", kIntervalYear}, {"month", kIntervalMonth},   {"day", kIntervalDay},
      {"hour", kIntervalHour}, {"minute", kIntervalMinute}, {"second", kIntervalSecond}};
  if (fields.empty()) return kIntervalFullRange;
  const size_t to = fields.find(" to ");
  const std::string_view first = fields.substr(0, to);
  const std::string_view last = to == std::string_view::npos ? first : fields.substr(to + 4);
  int32_t mask = 0;
  bool inside = false;
  for (const auto& [name, bit] : kUnits) {
    inside = inside || name == first;
    if (inside) mask |= bit;
    if (name == last) break;
  }
  return mask;
}

SqlResult<int32_t> LengthModifier(TypeId id, const std::vector<int>& modifiers) {
  const std::string name = id == TypeId::kVarchar ? "varchar" : "char";
  if (modifiers.size() != 1) return errors::InvalidParameterValue("invalid type modifier");
  if (modifiers[0] < 1) {
    return errors::InvalidParameterValue("length for type " + name + " must be at least 1");
  }
  if (modifiers[0] > kVarcharLengthMax) {
    return errors::InvalidParameterValue("length for type " + name + " cannot exceed " +
                                         std::to_string(kVarcharLengthMax));
  }
  return VarcharTypmod(modifiers[0]);
}

SqlResult<int32_t> BitsModifier(TypeId id, const std::vector<int>& modifiers) {
  const std::string length = id == kBitType ? "length for type bit" : "length for type varbit";
  if (modifiers.size() != 1) return errors::InvalidParameterValue("invalid type modifier");
  if (modifiers[0] < 1) return errors::InvalidParameterValue(length + " must be at least 1");
  if (modifiers[0] > kBitsMax) {
    return errors::InvalidParameterValue(length + " cannot exceed " + std::to_string(kBitsMax));
  }
  return modifiers[0];
}

SqlResult<int32_t> DimensionsModifier(TypeId id, const std::vector<int>& modifiers) {
  const std::string subject = "dimensions for type " + FormatType(id);
  if (modifiers.size() != 1) return errors::InvalidParameterValue("invalid type modifier");
  if (modifiers[0] < 1) return errors::InvalidParameterValue(subject + " must be at least 1");
  if (modifiers[0] <= vec::DimensionsMax(id)) return modifiers[0];
  return errors::InvalidParameterValue(subject + " cannot exceed " +
                                       std::to_string(vec::DimensionsMax(id)));
}

SqlResult<int32_t> NumericModifier(const std::vector<int>& modifiers) {
  const int precision = modifiers[0];
  const int scale = modifiers.size() > 1 ? modifiers[1] : 0;
  if (modifiers.size() > 2) return errors::InvalidParameterValue("invalid NUMERIC type modifier");
  if (precision < 1 || precision > kNumericPrecisionMax) {
    return errors::InvalidParameterValue("NUMERIC precision " + std::to_string(precision) +
                                         " must be between 1 and " +
                                         std::to_string(kNumericPrecisionMax));
  }
  if (scale < -1000 || scale > 1000) {
    return errors::InvalidParameterValue("NUMERIC scale " + std::to_string(scale) +
                                         " must be between -1000 and 1000");
  }
  return NumericTypmod(precision, scale);
}

}  // namespace

SqlResult<int32_t> TypeModifierOf(TypeId id, const ast::TypeName& name) {
  if (id == TypeId::kInterval) {
    if (name.modifiers.empty() && name.interval_fields.empty()) return -1;
    if (!name.modifiers.empty() && name.modifiers[0] < 0) {
      return errors::InvalidParameterValue("INTERVAL(" + std::to_string(name.modifiers[0]) +
                                           ") precision must not be negative");
    }
    const int32_t precision =
        name.modifiers.empty() ? kIntervalFullPrecision : std::min(name.modifiers[0], 6);
    return IntervalTypmod(IntervalFieldMask(name.interval_fields), precision);
  }
  if (name.modifiers.empty()) return -1;
  if (IsBitString(id)) return BitsModifier(id, name.modifiers);
  if (IsVectorType(id)) return DimensionsModifier(id, name.modifiers);
  switch (id) {
    case TypeId::kVarchar:
    case TypeId::kBpchar:
      return LengthModifier(id, name.modifiers);
    case TypeId::kNumeric:
      return NumericModifier(name.modifiers);
    case TypeId::kTime:
    case TypeId::kTimeTz:
    case TypeId::kTimestamp:
    case TypeId::kTimestampTz:
      if (name.modifiers[0] < 0) {
        const bool zone = id == TypeId::kTimeTz || id == TypeId::kTimestampTz;
        const bool time = id == TypeId::kTime || id == TypeId::kTimeTz;
        return errors::InvalidParameterValue(
            (time ? "TIME(" : "TIMESTAMP(") + std::to_string(name.modifiers[0]) + ")" +
            (zone ? " WITH TIME ZONE" : "") + " precision must not be negative");
      }
      return std::min(name.modifiers[0], kTimePrecisionMax);
    default:
      return errors::Make(sqlstate::kSyntaxError,
                          "type modifier is not allowed for type \"" + name.names.back() + "\"");
  }
}

}  // namespace steno::sql
