#include "sql/types/json/json_build.h"

#include <algorithm>
#include <cstdint>
#include <string_view>
#include <utility>
#include <vector>

#include "base/status_macros.h"
#include "sql/types/cast.h"
#include "sql/types/errors.h"
#include "sql/types/hstore.h"
#include "sql/types/io.h"
#include "sql/types/json/json.h"
#include "sql/types/record_in.h"
#include "sql/types/values.h"

namespace steno::sql {
namespace {

// "2026-12-18 17:46:31+00" as ISO 8601 has it: "2026-12-18T17:46:31+00:00".
std::string IsoTimestamp(std::string text, bool with_zone) {
  const size_t blank = text.find(' ');
  if (blank == std::string::npos) return text;  // infinity
  text[blank] = 'T';
  const size_t sign = with_zone ? text.find_first_of("+-", blank) : std::string::npos;
  const size_t end = sign == std::string::npos ? 0 : std::min(text.find(' ', sign), text.size());
  if (end - sign == 3) text.insert(end, ":00");
  return text;
}

// Elements from *at on, `depth` dimensions deep already.
SqlStatus AppendArray(const ArrayValue& array, size_t depth, size_t* at,
                      const FormatSettings& settings, std::string* out) {
  *out += '[';
  const int32_t length = array.dimensions.empty() ? 0 : array.dimensions[depth].length;
  for (int32_t i = 0; i < length; ++i) {
    if (i > 0) *out += ',';
    if (depth + 1 < array.dimensions.size()) {
      RETURN_IF_ERROR(AppendArray(array, depth + 1, at, settings, out));
    } else {
      RETURN_IF_ERROR(AppendAsJson(Type{array.element}, array.elements[(*at)++], settings, out));
    }
  }
  *out += ']';
  return {};
}

SqlStatus AppendJsonRecord(const RecordValue& record, const FormatSettings& settings,
                           std::string* out) {
  *out += '{';
  for (size_t i = 0; i < record.values.size(); ++i) {
    if (i > 0) *out += ',';
    if (record.names.is_null()) {
      *out += "\"f" + std::to_string(i + 1) + "\"";
    } else {
      AppendJsonString(record.names.as_array().elements[i].as_string(), out);
    }
    *out += ':';
    RETURN_IF_ERROR(AppendAsJson(record.types[i], record.values[i], settings, out));
  }
  *out += '}';
  return {};
}

// NaN and the infinities are no numbers of JSON.
bool IsNumberText(std::string_view text) {
  const char last = text.empty() ? ' ' : text.back();
  return last >= '0' && last <= '9';
}

// Returns how many levels of nested arrays have one length each, other than 0.
size_t RectangularLevels(const JsonValue& array) {
  std::vector<const JsonValue*> level = {&array};
  size_t levels = 0;
  for (; levels < static_cast<size_t>(kArrayDimensionsMax); ++levels) {
    std::vector<const JsonValue*> below;
    for (const JsonValue* const one : level) {
      if (one->kind != JsonValue::Kind::kArray || one->items.empty() ||
          one->items.size() != level[0]->items.size()) {
        return levels;
      }
      for (const JsonValue& item : one->items) below.push_back(&item);
    }
    level = std::move(below);
  }
  return levels;
}

// The elements of nested arrays, one behind the other; all on one level have one length.
SqlStatus CollectElements(const JsonValue& array, size_t depth, size_t levels,
                          const FormatSettings& settings, ArrayValue* out) {
  const auto length = static_cast<int32_t>(array.items.size());
  if (out->dimensions.size() <= depth) out->dimensions.push_back({length, 1});
  if (out->dimensions[depth].length != length) {
    return errors::Make(sqlstate::kInvalidTextRepresentation, "malformed JSON array")
        .WithDetail("Multidimensional arrays must have sub-arrays with matching dimensions.");
  }
  for (const JsonValue& item : array.items) {
    if (item.kind == JsonValue::Kind::kArray && depth + 1 < levels) {
      RETURN_IF_ERROR(CollectElements(item, depth + 1, levels, settings, out));
    } else {
      ASSIGN_OR_RETURN(out->elements.emplace_back(), FromJson(Type{out->element}, item, settings));
    }
  }
  return {};
}

// A value of a composite type; members that are missing are NULL.
SqlResult<Datum> RecordFromJson(const std::vector<TypeField>& fields, const JsonValue& object,
                                const FormatSettings& settings) {
  RecordValue record;
  for (const TypeField& field : fields) {
    record.types.push_back(field.type);
    Datum& value = record.values.emplace_back();
    const JsonValue* const member = object.Find(field.name);
    if (member == nullptr) continue;
    ASSIGN_OR_RETURN(value, FromJson(field.type, *member, settings));
  }
  return Datum::FromRecord(std::move(record));
}

}  // namespace

SqlResult<Datum> FromJson(Type type, const JsonValue& value, const FormatSettings& settings) {
  using Kind = JsonValue::Kind;
  if (value.kind == Kind::kNull) return Datum::Null();
  if (type.id == TypeId::kJson) return Datum::String(value.source);
  if (type.id == TypeId::kJsonb) {
    ASSIGN_OR_RETURN(const std::string normal, NormalizeJsonb(value.source));
    return Datum::String(normal);
  }
  if (value.kind == Kind::kString) {
    ASSIGN_OR_RETURN(const Datum text, JsonStringAsText(value.string));
    return TextIn(type, text.as_string(), settings);
  }
  if (IsComposite(type.id) && value.kind != Kind::kObject) {
    return errors::InvalidParameterValue(std::string("cannot call populate_composite on ") +
                                         (value.kind == Kind::kArray ? "an array" : "a scalar"));
  }
  if (IsTrueArray(type.id)) {
    if (value.kind != Kind::kArray) {
      return errors::Make(sqlstate::kInvalidTextRepresentation, "expected JSON array");
    }
    ArrayValue array;
    array.element = ElementOf(type.id);
    if (!value.items.empty()) {
      // An element that is JSON may itself be an array.
      const bool of_json = array.element == TypeId::kJson || array.element == TypeId::kJsonb;
      const size_t levels = of_json ? RectangularLevels(value) : SIZE_MAX;
      RETURN_IF_ERROR(CollectElements(value, 0, levels, settings, &array));
    }
    if (array.elements.empty()) array.dimensions.clear();
    size_t expected = array.dimensions.empty() ? 0 : 1;
    for (const ArrayValue::Dimension& one : array.dimensions)
      expected *= static_cast<size_t>(one.length);
    if (expected != array.elements.size()) {
      return errors::Make(sqlstate::kInvalidTextRepresentation, "malformed JSON array");
    }
    return ApplyTypmod(type, Datum::FromArray(std::move(array)), CastContext::kAssignment);
  }
  if (value.kind == Kind::kObject && IsComposite(type.id) && settings.own_types != nullptr) {
    const std::vector<TypeField>* const fields = settings.own_types->FieldsOf(type.id);
    if (fields != nullptr) return RecordFromJson(*fields, value, settings);
  }
  return TextIn(type, value.source, settings);
}

SqlStatus AppendJsonKey(Type type, const Datum& value, const FormatSettings& settings,
                        std::string* out) {
  std::string json;
  SqlStatus status = AppendAsJson(type, value, settings, &json);
  if (!status.has_value()) return status;
  if (type.id == TypeId::kJson || type.id == TypeId::kJsonb || json.front() == '[' ||
      json.front() == '{') {
    return errors::InvalidParameterValue("key value must be scalar, not array, composite, or json");
  }
  const std::string_view quote = json.front() == '"' ? "" : "\"";
  out->append(quote).append(json).append(quote);
  return {};
}

SqlStatus AppendAsJson(Type type, const Datum& value, const FormatSettings& settings,
                       std::string* out) {
  if (value.is_null()) {
    *out += "null";
    return {};
  }
  if (IsComposite(type.id)) {
    return AppendJsonRecord(WithFieldNames(value, type, settings).as_record(), settings, out);
  }
  if (value.kind() == Datum::Kind::kRecord)
    return AppendJsonRecord(value.as_record(), settings, out);
  if (ElementOf(type.id) != TypeId::kInvalid) {
    size_t at = 0;
    return AppendArray(value.as_array(), 0, &at, settings, out);
  }
  if (type.id == TypeId::kBool) {
    *out += value.as_bool() ? "true" : "false";
    return {};
  }
  std::string text;
  FormatSettings in_json = settings;
  if (IsDatetime(type.id)) in_json.date_style = DateStyle::kIso;
  RETURN_IF_ERROR(AppendText(type, value, in_json, &text));
  const bool number = IsInteger(type.id) || type.id == TypeId::kNumeric ||
                      type.id == TypeId::kFloat4 || type.id == TypeId::kFloat8;
  if (type.id == kHstoreType) text = HstoreAsJson(value);
  const bool json = type.id == TypeId::kJson || type.id == TypeId::kJsonb || type.id == kHstoreType;
  if (json || (number && IsNumberText(text))) {
    *out += text;
    return {};
  }
  if (type.id == TypeId::kTimestamp || type.id == TypeId::kTimestampTz) {
    text = IsoTimestamp(std::move(text), type.id == TypeId::kTimestampTz);
  }
  AppendJsonString(text, out);
  return {};
}

}  // namespace steno::sql
