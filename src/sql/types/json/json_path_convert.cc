#include "sql/types/json/json_path_convert.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "sql/types/cast.h"
#include "sql/types/datetime/datetime.h"
#include "sql/types/errors.h"
#include "sql/types/json/json_path_datetime.h"
#include "sql/types/scalar_text.h"
#include "sql/types/text/text_util.h"

namespace steno::sql {
namespace {

struct JsonConversion {
  std::string_view method;
  TypeId type;
  size_t arguments;
};
constexpr JsonConversion kJsonConversions[] = {{"bigint", TypeId::kInt8, 0},
                                               {"boolean", TypeId::kBool, 0},
                                               {"date", TypeId::kDate, 0},
                                               {"decimal", TypeId::kNumeric, 2},
                                               {"integer", TypeId::kInt4, 0},
                                               {"number", TypeId::kNumeric, 0},
                                               {"string", TypeId::kText, 0},
                                               {"time", TypeId::kTime, 1},
                                               {"time_tz", TypeId::kTimeTz, 1},
                                               {"timestamp", TypeId::kTimestamp, 1},
                                               {"timestamp_tz", TypeId::kTimestampTz, 1}};

const JsonConversion* FindJsonConversion(std::string_view method) {
  const auto* const found = std::ranges::find(kJsonConversions, method, &JsonConversion::method);
  return found == std::end(kJsonConversions) ? nullptr : found;
}

// The parser has checked that the arguments are integers.
int MethodArgument(const JsonPathNode& method, size_t i, int otherwise) {
  if (i < method.args.size()) ParseInteger(method.args[i].text, &otherwise);
  return otherwise;
}

SqlResult<Type> NumberTypeOfMethod(const JsonPathNode& method) {
  const TypeId id = FindJsonConversion(method.text)->type;
  if (method.args.empty()) return Type{id};
  const int precision = MethodArgument(method, 0, 0);
  const int scale = MethodArgument(method, 1, 0);
  if (precision < 1 || precision > kNumericPrecisionMax) {
    return errors::InvalidParameterValue(
        StrCat("NUMERIC precision ", precision, " must be between 1 and ", kNumericPrecisionMax));
  }
  if (scale < -kNumericPrecisionMax || scale > kNumericPrecisionMax) {
    return errors::InvalidParameterValue(
        StrCat("NUMERIC scale ", scale, " must be between -1000 and 1000"));
  }
  return Type{id, NumericTypmod(precision, scale)};
}

// A number is rounded to an integer; a string must be one already.
// These methods are of PostgreSQL 17, whose numbers may have an underscore between two digits.
std::string WithoutDigitSeparators(std::string_view text) {
  std::string out;
  for (size_t i = 0; i < text.size(); ++i) {
    const bool separates = text[i] == '_' && i > 0 && i + 1 < text.size() &&
                           absl::ascii_isdigit(text[i - 1]) && absl::ascii_isdigit(text[i + 1]);
    if (!separates) out.push_back(text[i]);
  }
  return out;
}

SqlResult<Datum> ConvertJsonScalar(const JsonValue& item, Type to) {
  if (item.kind == JsonValue::Kind::kString) {
    return CastDatum(Datum::String(WithoutDigitSeparators(item.string)), Type{TypeId::kText}, to,
                     CastContext::kExplicit);
  }
  if (to.id == TypeId::kBool) {
    ASSIGN_OR_RETURN(const int64_t number, ParseIntegerText(item.string, TypeId::kInt4));
    return Datum::Bool(number != 0);
  }
  ASSIGN_OR_RETURN(const Numeric number, Numeric::Parse(item.string));
  return CastDatum(number.datum(), Type{TypeId::kNumeric}, to, CastContext::kExplicit);
}

JsonValue JsonScalar(JsonValue::Kind kind, std::string text, bool truth = false) {
  JsonValue value;
  value.kind = kind;
  value.boolean = truth;
  value.string = std::move(text);
  return value;
}

Datum DatumOfTemplateValue(const TemplateValue& value) {
  if (value.type == TypeId::kDate) return Datum::Int(value.days);
  if (value.type == TypeId::kTime) return Datum::Int(value.micros);
  if (value.type == TypeId::kTimeTz) return Datum::TimeTz(value.micros, -value.east_s);
  return Datum::Int(value.days * kMicrosPerDay + value.micros - value.east_s * kMicrosPerSecond);
}

// `east_s`: the offset with which a timestamptz is shown.
TemplateValue TemplateValueOf(TypeId type, const Datum& value, int32_t east_s) {
  if (type == TypeId::kDate) return {.type = type, .days = value.as_int()};
  if (type == TypeId::kTime) return {.type = type, .micros = value.as_int()};
  if (type == TypeId::kTimeTz) {
    return {.type = type, .micros = value.timetz_micros(), .east_s = -value.timetz_zone_west_s()};
  }
  const int64_t local = value.as_int() + east_s * kMicrosPerSecond;
  const int64_t micros = (local % kMicrosPerDay + kMicrosPerDay) % kMicrosPerDay;
  return {
      .type = type, .days = (local - micros) / kMicrosPerDay, .micros = micros, .east_s = east_s};
}

}  // namespace

std::optional<size_t> ArgumentsOfConversion(std::string_view method) {
  const JsonConversion* const found = FindJsonConversion(method);
  return found == nullptr ? std::nullopt : std::optional(found->arguments);
}

SqlResult<JsonValue> ConvertJsonItem(const JsonPathNode& method, const JsonValue& item,
                                     bool is_datetime) {
  using enum JsonValue::Kind;
  const std::string name = StrCat("jsonpath item method .", method.text, "()");
  const bool to_text = method.text == "string";
  const bool to_truth = method.text == "boolean";
  if (item.kind == kBool && to_truth) return item;
  if (item.kind == kBool && to_text) return JsonScalar(kString, item.boolean ? "true" : "false");
  if ((item.kind != kString && item.kind != kNumber) || (is_datetime && !to_text)) {
    return errors::Make("22036", StrCat(name, " can only be applied to a ",
                                        to_text    ? "boolean, string, numeric, or datetime"
                                        : to_truth ? "boolean, string, or numeric"
                                                   : "string or numeric",
                                        " value"));
  }
  if (to_text) return JsonScalar(kString, item.string);
  ASSIGN_OR_RETURN(const Type type, NumberTypeOfMethod(method));
  const SqlResult<Datum> value = ConvertJsonScalar(item, type);
  if (!value.has_value()) {
    return errors::Make("22036", StrCat("argument \"", item.string, "\" of ", name,
                                        " is invalid for type ", FormatType(type.id)));
  }
  if (to_truth) return JsonScalar(kBool, "", value->as_bool());
  const Numeric number = value->is_numeric() ? value->as_numeric() : Numeric(value->as_int());
  if (number.is_finite()) return JsonScalar(kNumber, number.ToString());
  return errors::Make("22036", "NaN or Infinity is not allowed for " + name);
}

TypeId DatetimeTypeOfMethod(std::string_view method) {
  const JsonConversion* const found = FindJsonConversion(method);
  return found != nullptr && IsDatetime(found->type) ? found->type : TypeId::kInvalid;
}

SqlResult<TemplateValue> ConvertJsonDatetime(const JsonPathNode& method, std::string_view text,
                                             const FormatSettings* zone) {
  const TypeId to = DatetimeTypeOfMethod(method.text);
  const SqlResult<TemplateValue> read = ReadIsoDatetime(text);
  if (!read.has_value() || !FindCast(read->type, to).has_value()) {
    return errors::Make("22031", StrCat(method.text, " format is not recognized: \"", text, "\""));
  }
  if (read->type != TypeId::kDate && read->days >= kTimestampEnd / kMicrosPerDay) {
    return errors::DatetimeOutOfRange(to);
  }
  RETURN_IF_ERROR(CheckZoneIsKnown(read->type, to, zone));
  const FormatSettings& settings = zone == nullptr ? FormatSettings::Default() : *zone;
  const Type type{to, std::min(MethodArgument(method, 0, -1), kTimePrecisionMax)};
  ASSIGN_OR_RETURN(const Datum value, CastDatum(DatumOfTemplateValue(*read), Type{read->type}, type,
                                                CastContext::kExplicit, settings));
  if (to != TypeId::kTimestampTz) return TemplateValueOf(to, value, 0);
  return TemplateValueOf(
      to, value,
      read->type == to ? read->east_s : ZoneOffsetAt(value.as_int(), settings.time_zone));
}

}  // namespace steno::sql
