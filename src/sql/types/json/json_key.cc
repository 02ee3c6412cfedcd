#include "sql/types/json/json_key.h"

#include "base/check.h"
#include "base/encoding.h"
#include "sql/types/limits.h"
#include "sql/types/numeric/numeric_key.h"
#include "sql/types/text/collation.h"

namespace steno::sql {
namespace {

bool DecodeJsonKeyString(std::string_view* in, Collation order, std::string* text) {
  std::string string;
  if (!SkipSortKey(order, in) || !DecodeBytes(in, &string)) return false;
  AppendJsonString(string, text);
  return true;
}

bool DecodeJsonKeyContainer(bool object, std::string_view* in, Collation order, std::string* text,
                            int depth) {
  uint64_t count = 0;
  if (depth > kNestingMax || !DecodeUint64(in, &count)) return false;
  *text += object ? '{' : '[';
  for (uint64_t i = 0; i < count; ++i) {
    if (i > 0) *text += ", ";
    if (object && !DecodeJsonKeyString(in, order, text)) return false;
    if (object) *text += ": ";
    if (!DecodeJsonKey(in, order, text, depth + 1)) return false;
  }
  *text += object ? '}' : ']';
  return true;
}

}  // namespace

void EncodeJsonKey(const JsonValue& value, Collation order, std::string* out) {
  out->push_back(static_cast<char>(value.kind));
  switch (value.kind) {
    case JsonValue::Kind::kNull:
      return;
    case JsonValue::Kind::kString:
      return AppendTextKey(order, value.string, out);
    case JsonValue::Kind::kNumber: {
      const SqlResult<Numeric> number = Numeric::Parse(value.string);
      CHECK(number.has_value());
      return EncodeNumericKey(*number, out);
    }
    case JsonValue::Kind::kBool:
      return out->push_back(value.boolean ? '\x01' : '\x00');
    case JsonValue::Kind::kArray:
      EncodeUint64(value.items.size(), out);
      for (const JsonValue& item : value.items) EncodeJsonKey(item, order, out);
      return;
    case JsonValue::Kind::kObject:
      EncodeUint64(value.members.size(), out);
      for (const JsonMember& member : value.members) {
        AppendTextKey(order, member.first, out);
        EncodeJsonKey(member.second, order, out);
      }
      return;
  }
}

bool DecodeJsonKey(std::string_view* in, Collation order, std::string* text, int depth) {
  if (in->empty()) return false;
  const auto kind = static_cast<JsonValue::Kind>(in->front());
  in->remove_prefix(1);
  switch (kind) {
    case JsonValue::Kind::kNull:
      *text += "null";
      return true;
    case JsonValue::Kind::kString:
      return DecodeJsonKeyString(in, order, text);
    case JsonValue::Kind::kNumber: {
      Numeric number;
      if (!DecodeNumericKey(in, &number) || !number.is_finite()) return false;
      *text += number.ToString();
      return true;
    }
    case JsonValue::Kind::kBool:
      if (in->empty()) return false;
      *text += in->front() == '\x00' ? "false" : "true";
      in->remove_prefix(1);
      return true;
    case JsonValue::Kind::kArray:
    case JsonValue::Kind::kObject:
      return DecodeJsonKeyContainer(kind == JsonValue::Kind::kObject, in, order, text, depth);
  }
  return false;
}

}  // namespace steno::sql
