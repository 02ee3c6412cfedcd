// Key columns. Value tuples are in row_value_codec.cc.
#include "sql/types/row_codec.h"

#include <algorithm>
#include <cmath>
#include <cstring>

#include "base/check.h"
#include "base/encoding.h"
#include "base/utf8.h"
#include "sql/types/compare.h"
#include "sql/types/datetime/datetime.h"
#include "sql/types/json/json_key.h"
#include "sql/types/money.h"
#include "sql/types/numeric/numeric_key.h"
#include "sql/types/range/multirange.h"
#include "sql/types/range/own_ranges.h"
#include "sql/types/range/range.h"
#include "sql/types/scalar_text.h"
#include "sql/types/string_types.h"
#include "sql/types/text/citext.h"
#include "sql/types/text/collation.h"
#include "sql/types/text/text_search.h"
#include "sql/types/type_ops.h"
#include "sql/types/values.h"
#include "sql/types/vector/vector.h"

namespace steno::sql {
namespace {

constexpr char kNotNullMarker = '\x01';
constexpr char kNullMarker = '\xFE';
constexpr char kArrayEnd = '\x01';
constexpr char kArrayElement = '\x02';
constexpr char kArrayNull = '\x03';

// How a type's payload is written.
enum class Form {
  kBool,
  kInt,
  kDouble,
  kBytes,
  kCollated,
  kCitext,
  kNumeric,
  kUuid,
  kInterval,
  kTimeTz,
  kJsonb,
  kVector,
  kArray,
  kNone
};

Form FormOf(TypeId type) {
  switch (type) {
    case TypeId::kBool:
      return Form::kBool;
    case TypeId::kFloat4:
    case TypeId::kFloat8:
      return Form::kDouble;
    case TypeId::kText:
    case TypeId::kPgNodeTree:
    case TypeId::kVarchar:
    case TypeId::kBpchar:
    case TypeId::kName:
    case TypeId::kChar:
    case TypeId::kBytea:
      return Form::kBytes;
    case TypeId::kNumeric:
      return Form::kNumeric;
    case TypeId::kUuid:
      return Form::kUuid;
    case TypeId::kInterval:
      return Form::kInterval;
    case TypeId::kTimeTz:
      return Form::kTimeTz;
    case TypeId::kJsonb:
      return Form::kJsonb;
    case TypeId::kInt2:
    case TypeId::kInt4:
    case TypeId::kInt8:
    case TypeId::kOid:
    case TypeId::kXid:
    case TypeId::kCid:
    case TypeId::kDate:
    case TypeId::kTime:
    case TypeId::kTimestamp:
    case TypeId::kTimestampTz:
      return Form::kInt;
    default:
      break;
  }
  if (IsCollated(type)) {
    return ElementOf(type) == TypeId::kInvalid ? Form::kCollated : Form::kArray;
  }
  if (type == kCitextType) return Form::kCitext;
  if (IsReg(type) || IsSearchName(type) || type == kMoneyType) return Form::kInt;
  if (IsEnum(type)) return Form::kBytes;
  if (IsVectorType(type)) return Form::kVector;
  if (const TypeOps* ops = OpsOf(type)) return ops->is_key_as_bytes ? Form::kBytes : Form::kNone;
  const TypeId element = ElementOf(type);
  if (element != TypeId::kInvalid && FormOf(element) != Form::kNone) return Form::kArray;
  return Form::kNone;
}

bool HasRangeTails(TypeId type) {
  if (!IsOwnRangeId(type)) return type == kNumRange || type == kNumMultirange;
  return RangeTailBytes(IsRange(type) ? type : RangeIn(type)) > 0;
}

// What counts when two values of Form::kBytes are compared.
std::string_view KeyBytesOf(TypeId type, std::string_view value) {
  if (type == TypeId::kBpchar) return StripTrailingBlanks(value);
  if (!HasRangeTails(type)) return value;
  return IsMultirange(type) ? KeyOfMultirange(type, value) : KeyOfRange(type, value);
}

std::string ValueOfKeyBytes(TypeId type, std::string key) {
  if (!HasRangeTails(type)) return key;
  return IsMultirange(type) ? MultirangeOfKey(type, std::move(key))
                            : RangeOfKey(type, std::move(key));
}

__int128 IntervalKeySpan(const Interval& v) {
  return (static_cast<__int128>(v.months) * 30 + v.days) * kMicrosPerDay + v.micros;
}

// Returns it with the type that says how the key is written. A text's is collated if, and only if,
// the text sorts by a language.
KeyType Resolved(KeyType key) {
  const TypeId id = key.type.id;
  if (IsCollated(id))
    return BytewiseKey(ComparesBytes(CollationOf(id)) ? Uncollated(key.type) : key.type);
  const bool is_text = id == TypeId::kText || id == TypeId::kVarchar || id == TypeId::kBpchar;
  if (is_text && key.rules.sorts_by_language()) key.type.id = WithCollation(id, key.rules.order);
  return key;
}

bool HasSortKeyOfRanges(KeyType key) {
  return key.rules.sorts_by_language() && HasTextBounds(key.type.id);
}

void EncodePayload(KeyType key, const Datum& value, std::string* out);

void EncodeCollated(TypeId type, std::string_view text, std::string* out) {
  if (Uncollated(type) == TypeId::kBpchar) text = StripTrailingBlanks(text);
  AppendTextKey(CollationOf(type), text, out);
}

// Values do not know of the collation of their type.
KeyType KeyOfElements(KeyType array, const ArrayValue& v) {
  const TypeId id = array.type.id;
  return {Type{IsCollatable(id) ? ElementOf(id) : v.element, array.type.typmod}, array.rules};
}

void EncodeArray(KeyType key, const ArrayValue& v, std::string* out) {
  const KeyType inner = KeyOfElements(key, v);
  for (const Datum& element : v.elements) {
    out->push_back(element.is_null() ? kArrayNull : kArrayElement);
    if (!element.is_null()) EncodePayload(inner, element, out);
  }
  out->push_back(kArrayEnd);
  out->push_back(static_cast<char>(v.dimensions.size()));
  for (const ArrayValue::Dimension& d : v.dimensions) {
    EncodeInt64(d.length, out);
    EncodeInt64(d.lower_bound, out);
  }
}

void EncodePayload(KeyType key, const Datum& value, std::string* out) {
  key = Resolved(key);
  const TypeId type = key.type.id;
  switch (FormOf(type)) {
    case Form::kBool:
      out->push_back(value.as_bool() ? '\x01' : '\x00');
      return;
    case Form::kInt:
      EncodeInt64(value.as_int(), out);
      return;
    case Form::kDouble:
      EncodeDouble(value.as_double(), out);
      return;
    case Form::kBytes:
      if (HasSortKeyOfRanges(key)) EncodeBytes(KeyOfTextRanges(type, value, key.rules.order), out);
      EncodeBytes(KeyBytesOf(type, value.as_string()), out);
      return;
    case Form::kCollated:
      EncodeCollated(type, value.as_string(), out);
      return;
    case Form::kCitext:
      AppendTextKey(key.rules.order, FoldCase(value.as_string(), key.rules.letters), out);
      return;
    case Form::kNumeric:
      EncodeNumericKey(value.as_numeric(), out);
      return;
    case Form::kUuid: {
      const Uuid& uuid = value.as_uuid();
      out->append(reinterpret_cast<const char*>(uuid.bytes.data()), uuid.bytes.size());
      return;
    }
    case Form::kInterval: {
      const __int128 span = IntervalKeySpan(value.as_interval());
      EncodeInt64(static_cast<int64_t>(span >> 64), out);
      EncodeUint64(static_cast<uint64_t>(span), out);
      return;
    }
    case Form::kTimeTz:
      EncodeInt64(value.timetz_micros() + value.timetz_zone_west_s() * kMicrosPerSecond, out);
      EncodeInt64(value.timetz_zone_west_s(), out);
      return;
    case Form::kJsonb: {
      const SqlResult<JsonValue> document = ParseJson(value.as_string());
      CHECK(document.has_value());
      return EncodeJsonKey(*document, key.rules.order, out);
    }
    case Form::kVector:
      return EncodeBytes(vec::KeyOf(type, value), out);
    case Form::kArray:
      EncodeArray(key, value.as_array(), out);
      return;
    case Form::kNone:
      break;
  }
  CHECK(false) << "no key of type " << type;
}

bool DecodePayload(KeyType key, std::string_view* in, Datum* value);

bool DecodeByte(std::string_view* in, char* c) {
  if (in->empty()) return false;
  *c = in->front();
  in->remove_prefix(1);
  return true;
}

bool DecodeArray(KeyType key, std::string_view* in, Datum* value) {
  ArrayValue v;
  v.element = ElementOf(key.type.id);
  for (;;) {
    char marker;
    if (!DecodeByte(in, &marker)) return false;
    if (marker == kArrayEnd) break;
    Datum element;
    if (marker == kArrayElement) {
      if (!DecodePayload(KeyOfElements(key, v), in, &element)) return false;
    } else if (marker != kArrayNull) {
      return false;
    }
    v.elements.push_back(std::move(element));
  }
  char dimensions;
  if (!DecodeByte(in, &dimensions) || dimensions < 0 || dimensions > kArrayDimensionsMax) {
    return false;
  }
  __int128 product = 1;
  for (int i = 0; i < dimensions; ++i) {
    int64_t length;
    int64_t lower;
    if (!DecodeInt64(in, &length) || !DecodeInt64(in, &lower)) return false;
    if (length <= 0 || length > kArrayElementsMax || lower != static_cast<int32_t>(lower)) {
      return false;
    }
    product *= length;
    if (product > kArrayElementsMax) return false;
    v.dimensions.push_back({static_cast<int32_t>(length), static_cast<int32_t>(lower)});
  }
  const auto expected = v.dimensions.empty() ? 0 : static_cast<size_t>(product);
  if (expected != v.elements.size()) return false;
  *value = Datum::FromArray(std::move(v));
  return true;
}

bool DecodeInterval(std::string_view* in, Datum* value) {
  int64_t high;
  uint64_t low;
  if (!DecodeInt64(in, &high) || !DecodeUint64(in, &low)) return false;
  const __int128 span = static_cast<__int128>(high) << 64 | low;
  // Any split into months, days and microseconds is an equal interval; the value part holds the
  // original. What is too long for one field goes into the next.
  const auto clamp = [](__int128 v) {
    return static_cast<int32_t>(std::clamp<__int128>(v, INT32_MIN, INT32_MAX));
  };
  constexpr __int128 kMicrosPerMonth = __int128{30} * kMicrosPerDay;
  Interval v;
  v.months = clamp(span / kMicrosPerMonth);
  __int128 rest = span - v.months * kMicrosPerMonth;
  v.days = clamp(rest / kMicrosPerDay);
  rest -= static_cast<__int128>(v.days) * kMicrosPerDay;
  v.micros = static_cast<int64_t>(rest);
  if (v.micros != rest) return false;
  *value = Datum::FromInterval(v);
  return true;
}

bool DecodeTimeTz(std::string_view* in, Datum* value) {
  int64_t moment;
  int64_t zone;
  if (!DecodeInt64(in, &moment) || !DecodeInt64(in, &zone)) return false;
  // A POSIX rule allows 24:59:59, and daylight saving time adds an hour.
  constexpr int64_t kOffsetEnd_s = int64_t{26} * 3600;
  if (zone <= -kOffsetEnd_s || zone >= kOffsetEnd_s) return false;
  if (moment < -2 * kMicrosPerDay || moment > 3 * kMicrosPerDay) return false;
  *value = Datum::TimeTz(moment - zone * kMicrosPerSecond, static_cast<int32_t>(zone));
  return true;
}

// The blanks that a bpchar had at its end.
bool Pad(Type type, std::string text, Datum* value) {
  const SqlResult<Datum> padded = CoerceString(type, text, StringCoercion::kExplicit);
  if (!padded.has_value()) return false;
  *value = *padded;
  return true;
}

bool DecodeCollated(Type type, std::string_view* in, Datum* value) {
  std::string text;
  if (!IsDeterministic(CollationOf(type.id))) {
    std::string key;
    if (!DecodeBytes(in, &key)) return false;
    // No text comes out of a sort key: who shows it shows its bytes.
    AppendBytea(key, FormatSettings::ByteaOutput::kHex, &text);
    *value = Datum::String(text);
    return true;
  }
  if (!SkipSortKey(CollationOf(type.id), in) || !DecodeBytes(in, &text)) return false;
  const bool padded = Uncollated(type.id) == TypeId::kBpchar && LengthOf(type).has_value();
  if (padded) return Pad(type, std::move(text), value);
  *value = Datum::String(text);
  return true;
}

bool DecodeBoolKey(std::string_view* in, Datum* value) {
  char c = 0;
  if (!DecodeByte(in, &c) || (c != '\x00' && c != '\x01')) return false;
  *value = Datum::Bool(c == '\x01');
  return true;
}

bool DecodeVectorKey(TypeId type, std::string_view* in, Datum* value) {
  std::string key;
  return DecodeBytes(in, &key) && vec::FromKey(type, key, value);
}

bool DecodeBytesKey(KeyType key, std::string_view* in, Datum* value) {
  const Type type = key.type;
  std::string v;
  if (std::string order; HasSortKeyOfRanges(key) && !DecodeBytes(in, &order)) return false;
  if (!DecodeBytes(in, &v)) return false;
  if (type.id == TypeId::kBpchar && LengthOf(type).has_value())
    return Pad(type, std::move(v), value);
  *value = Datum::String(ValueOfKeyBytes(type.id, std::move(v)));
  return true;
}

bool DecodeJsonb(Collation order, std::string_view* in, Datum* value) {
  std::string text;
  if (!DecodeJsonKey(in, order, &text)) return false;
  *value = Datum::String(text);
  return true;
}

bool DecodePayload(KeyType key, std::string_view* in, Datum* value) {
  key = Resolved(key);
  const Type type = key.type;
  switch (FormOf(type.id)) {
    case Form::kBool:
      return DecodeBoolKey(in, value);
    case Form::kInt: {
      int64_t v;
      if (!DecodeInt64(in, &v)) return false;
      *value = Datum::Int(v);
      return true;
    }
    case Form::kDouble: {
      double v;
      if (!DecodeDouble(in, &v)) return false;
      *value = Datum::Double(v);
      return true;
    }
    case Form::kBytes:
      return DecodeBytesKey(key, in, value);
    case Form::kCollated:
      return DecodeCollated(type, in, value);
    case Form::kVector:
      return DecodeVectorKey(type.id, in, value);
    case Form::kCitext: {
      std::string v;
      if (!SkipSortKey(key.rules.order, in) || !DecodeBytes(in, &v)) return false;
      *value = Datum::String(v);
      return true;
    }
    case Form::kNumeric: {
      Numeric v;
      if (!DecodeNumericKey(in, &v)) return false;
      // A fixed scale restores the zeros that the key leaves out.
      if (const auto limits = PrecisionScaleOf(type); limits.has_value() && v.is_finite()) {
        v = v.Round(std::max(limits->scale, v.scale()));
      }
      *value = Datum::FromNumeric(std::move(v));
      return true;
    }
    case Form::kUuid: {
      Uuid uuid;
      if (in->size() < uuid.bytes.size()) return false;
      std::memcpy(uuid.bytes.data(), in->data(), uuid.bytes.size());
      in->remove_prefix(uuid.bytes.size());
      *value = Datum::FromUuid(uuid);
      return true;
    }
    case Form::kInterval:
      return DecodeInterval(in, value);
    case Form::kTimeTz:
      return DecodeTimeTz(in, value);
    case Form::kJsonb:
      return DecodeJsonb(key.rules.order, in, value);
    case Form::kArray:
      return DecodeArray(key, in, value);
    case Form::kNone:
      break;
  }
  return false;
}

bool SameArray(KeyType key, const ArrayValue& v) {
  const KeyType inner = KeyOfElements(key, v);
  for (const Datum& element : v.elements) {
    if (!element.is_null() && KeyLosesDatum(inner, element)) return false;
  }
  return true;
}

// Whether the key of a bpchar gives another value.
bool LosesBlanks(Type type, std::string_view text) {
  const std::optional<int> length = LengthOf(type);
  if (!length.has_value()) return text.ends_with(' ');
  return utf8::CountCharacters(text) != static_cast<size_t>(*length);
}

}  // namespace

bool IsKeyType(TypeId type) {
  return FormOf(type) != Form::kNone;
}

bool HasIntegerKey(TypeId type) {
  return FormOf(type) == Form::kInt;
}

void EncodeKeyColumn(KeyType key, const Datum& value, bool descending, std::string* out) {
  const size_t from = out->size();
  if (value.is_null()) {
    out->push_back(kNullMarker);
  } else {
    out->push_back(kNotNullMarker);
    EncodePayload(key, value, out);
  }
  if (descending) InvertTail(from, out);
}

bool DecodeKeyColumn(KeyType key, bool descending, std::string_view* in, Datum* value) {
  if (descending) {
    // Where the column ends shows only after decoding, so all that is left is complemented. Keys
    // are short.
    std::string inverted(*in);
    InvertTail(0, &inverted);
    std::string_view rest = inverted;
    if (!DecodeKeyColumn(key, /*descending=*/false, &rest, value)) return false;
    in->remove_prefix(inverted.size() - rest.size());
    return true;
  }
  std::string_view rest = *in;
  char marker;
  if (!DecodeByte(&rest, &marker)) return false;
  if (marker == kNullMarker) {
    *value = Datum();
  } else if (marker != kNotNullMarker || !DecodePayload(key, &rest, value)) {
    return false;
  }
  *in = rest;
  return true;
}

bool SkipKeyColumn(KeyType key, bool descending, std::string_view* in) {
  Datum ignored;
  return DecodeKeyColumn(key, descending, in, &ignored);
}

Collation IcuRulesOf(KeyType key) {
  key = Resolved(key);
  const TypeId id = key.type.id;
  if (IsCollated(id) || key.rules == TextRules()) return CollationOf(id);
  if (IsTrueArray(id)) return IcuRulesOf({Type{ElementOf(id)}, key.rules});
  if (id == kCitextType && !ComparesBytes(key.rules.letters)) return key.rules.letters;
  const bool has_texts = id == kCitextType || id == TypeId::kJsonb || HasTextBounds(id);
  return has_texts ? key.rules.order : Collation::kDefault;
}

bool KeyMayLose(Type type) {
  type = Resolved(BytewiseKey(type)).type;
  switch (FormOf(type.id)) {
    case Form::kDouble:
    case Form::kNumeric:
    case Form::kInterval:
    case Form::kArray:
    case Form::kCitext:
    case Form::kJsonb:
    case Form::kVector:
      return true;
    case Form::kCollated:
      return !IsDeterministic(CollationOf(type.id)) || Uncollated(type.id) == TypeId::kBpchar;
    case Form::kBytes:
      return type.id == TypeId::kBpchar || HasRangeTails(type.id);
    case Form::kBool:
    case Form::kInt:
    case Form::kUuid:
    case Form::kTimeTz:
    case Form::kNone:
      return false;
  }
  return true;
}

bool KeyLosesDatum(KeyType key_type, const Datum& value) {
  if (value.is_null()) return false;
  key_type = Resolved(key_type);
  const Type type = key_type.type;
  switch (FormOf(type.id)) {
    case Form::kCitext:
      return FoldCase(value.as_string(), key_type.rules.letters) != value.as_string();
    case Form::kJsonb:
      return value.as_string().find('.') != std::string_view::npos;
    case Form::kCollated:
      if (!IsDeterministic(CollationOf(type.id))) return true;
      return Uncollated(type.id) == TypeId::kBpchar && LosesBlanks(type, value.as_string());
    case Form::kVector:
      return vec::HasNegativeZero(type.id, value);
    case Form::kDouble:
      return value.as_double() == 0 && std::signbit(value.as_double());
    case Form::kBytes: {
      if (HasRangeTails(type.id)) {
        const std::string_view key = KeyBytesOf(type.id, value.as_string());
        return ValueOfKeyBytes(type.id, std::string(key)) != value.as_string();
      }
      return type.id == TypeId::kBpchar && LosesBlanks(type, value.as_string());
    }
    case Form::kNumeric: {
      const Numeric v = value.as_numeric();
      const auto limits = PrecisionScaleOf(type);
      return v.scale() != std::max(v.MinScale(), limits.has_value() ? limits->scale : 0) &&
             v.is_finite();
    }
    case Form::kInterval: {
      const Interval& v = value.as_interval();
      std::string key;
      EncodePayload(key_type, value, &key);
      std::string_view in = key;
      Datum decoded;
      return !DecodeInterval(&in, &decoded) || decoded.as_interval() != v;
    }
    case Form::kArray:
      return !SameArray(key_type, value.as_array());
    case Form::kBool:
    case Form::kInt:
    case Form::kUuid:
    case Form::kTimeTz:
    case Form::kNone:
      return false;
  }
  return false;
}

}  // namespace steno::sql
