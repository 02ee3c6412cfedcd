#include <charconv>

#include "absl/strings/str_replace.h"
#include "sql/types/added_types.h"
#include "sql/types/datetime/datetime.h"
#include "sql/types/errors.h"
#include "sql/types/io.h"
#include "sql/types/json/json.h"
#include "sql/types/json/json_path.h"
#include "sql/types/missing_types.h"
#include "sql/types/money.h"
#include "sql/types/numeric/numeric.h"
#include "sql/types/record_in.h"
#include "sql/types/scalar_text.h"
#include "sql/types/string_types.h"
#include "sql/types/text/citext.h"
#include "sql/types/text/collation.h"
#include "sql/types/text/text_search.h"
#include "sql/types/text/text_util.h"
#include "sql/types/tid.h"
#include "sql/types/type_ops.h"

namespace steno::sql {
namespace {

SqlResult<Datum> IntDatum(SqlResult<int64_t> v) {
  if (!v.has_value()) return v.error();
  return Datum::Int(*v);
}

SqlResult<Datum> RegIn(TypeId type, std::string_view text, const FormatSettings& settings) {
  if (text == "-") return Datum::Int(0);
  if (!text.empty() && AllDigits(text)) return IntDatum(ParseIntegerText(text, TypeId::kOid));
  if (settings.reg_names != nullptr) {
    ASSIGN_OR_RETURN(const uint32_t oid, settings.reg_names->OidOf(type, text));
    return Datum::Int(oid);
  }
  if (type == TypeId::kRegType) {
    if (const std::optional<TypeId> id = TypeByName(AsciiLower(StripBlanks(text)))) {
      return Datum::Int(static_cast<int64_t>(*id));
    }
    return UnknownType(text);
  }
  return errors::FeatureNotSupported(
      StrCat("names of type ", FormatType(type), " are not known here"));
}

void RegOut(TypeId type, int64_t oid, const FormatSettings& settings, std::string* out) {
  if (oid == 0) {
    // A minus sign is the name of an operator.
    out->push_back(type == TypeId::kRegOper || type == TypeId::kRegOperator ? '0' : '-');
    return;
  }
  if (settings.reg_names != nullptr) {
    if (const auto name = settings.reg_names->NameOf(type, static_cast<uint32_t>(oid))) {
      out->append(*name);
      return;
    }
  } else if (type == TypeId::kRegType && FindType(static_cast<TypeId>(oid)) != nullptr) {
    out->append(FormatType(static_cast<TypeId>(oid)));
    return;
  }
  StrAppend(out, oid);
}

SqlResult<Datum> SearchNameIn(TypeId type, std::string_view text, const FormatSettings& settings) {
  if (text == "-") return Datum::Int(0);
  if (!text.empty() && AllDigits(text)) return IntDatum(ParseIntegerText(text, TypeId::kOid));
  SqlResult<uint32_t> found = SearchOidOf(type, text);
  if (!found.has_value() && settings.reg_names != nullptr)
    found = settings.reg_names->OidOf(type, text);
  ASSIGN_OR_RETURN(const uint32_t oid, std::move(found));
  return Datum::Int(oid);
}

// Names of objects are numbers, too.
void NumberOut(TypeId type, int64_t number, const FormatSettings& settings, std::string* out) {
  if (IsReg(type)) {
    RegOut(type, number, settings, out);
  } else if (IsSearchName(type)) {
    const std::optional<std::string> builtin = SearchNameOf(type, static_cast<uint32_t>(number));
    if (!builtin.has_value()) return RegOut(type, number, settings, out);
    if (number != kUnaccentDictionary || settings.reg_names == nullptr) {
      *out += *builtin;
      return;
    }
    const std::string schema = settings.reg_names->PlaceOfExtension("unaccent").schema;
    const bool is_plain = schema.find_first_not_of("abcdefghijklmnopqrstuvwxyz_") == schema.npos;
    *out += is_plain ? schema : '"' + absl::StrReplaceAll(schema, {{"\"", "\"\""}}) + '"';
    *out += ".unaccent";
  } else {
    StrAppend(out, number);
  }
}

SqlResult<Datum> EnumIn(TypeId type, std::string_view text, const FormatSettings& settings) {
  const std::vector<EnumLabel>* const labels =
      settings.own_types == nullptr ? nullptr : settings.own_types->LabelsOf(type);
  // So expressions that the catalog stores name a label.
  const std::optional<std::string> place = PlaceInMarker(type, text);
  if (place.has_value() && (labels == nullptr || LabelAt(*labels, *place) != nullptr)) {
    return Datum::String(*place);
  }
  const EnumLabel* const label = labels == nullptr ? nullptr : LabelOf(*labels, text);
  if (label == nullptr) return errors::InvalidEnumLabel(type, text);
  if (!settings.own_types->IsSettled(type, *label)) return errors::UnsafeEnumLabel(type, text);
  return Datum::String(label->place);
}

// What is read from rows is a place, whether its label is known here or not.
void EnumOut(TypeId type, std::string_view place, const FormatSettings& settings,
             std::string* out) {
  const std::vector<EnumLabel>* const labels =
      settings.own_types == nullptr ? nullptr : settings.own_types->LabelsOf(type);
  const EnumLabel* const label = labels == nullptr ? nullptr : LabelAt(*labels, place);
  out->append(label == nullptr ? LabelMarker(type, place) : label->text);
}

SqlResult<Datum> DatetimeIn(Type type, std::string_view text, const FormatSettings& settings) {
  const int precision = TimePrecisionOf(type).value_or(kTimePrecisionMax);
  switch (type.id) {
    case TypeId::kDate:
      return IntDatum(ParseDate(text, settings));
    case TypeId::kTime: {
      ASSIGN_OR_RETURN(const int64_t v, ParseTime(text, settings));
      return Datum::Int(RoundMicros(v, precision));
    }
    case TypeId::kTimeTz: {
      ASSIGN_OR_RETURN(const TimeTzValue v, ParseTimeTz(text, settings));
      return Datum::TimeTz(RoundMicros(v.micros, precision), v.zone_west_s);
    }
    case TypeId::kTimestamp: {
      ASSIGN_OR_RETURN(const int64_t v, ParseTimestamp(text, settings));
      return Datum::Int(RoundMicros(v, precision));
    }
    case TypeId::kTimestampTz: {
      ASSIGN_OR_RETURN(const int64_t v, ParseTimestampTz(text, settings));
      return Datum::Int(RoundMicros(v, precision));
    }
    default: {
      ASSIGN_OR_RETURN(const Interval v, ParseInterval(text, type.typmod, settings.interval_style));
      return Datum::FromInterval(v);
    }
  }
}

// (block,place): 32 and 16 bits of one number.
SqlResult<Datum> TidIn(std::string_view text) {
  uint32_t block = 0;
  uint16_t place = 0;
  const char* const end = text.data() + text.size();
  const bool opens = text.starts_with('(');
  std::from_chars_result read = std::from_chars(text.data() + (opens ? 1 : 0), end, block);
  const bool divided = opens && read.ec == std::errc() && read.ptr != end && *read.ptr == ',';
  if (divided) read = std::from_chars(read.ptr + 1, end, place);
  if (!divided || read.ec != std::errc() || read.ptr + 1 != end || *read.ptr != ')') {
    return errors::InvalidText(text, TypeId::kTid);
  }
  return Datum::Int(int64_t{block} << 16 | place);
}

SqlResult<Datum> ScalarIn(Type type, std::string_view text, const FormatSettings& settings) {
  switch (type.id) {
    case TypeId::kBool: {
      ASSIGN_OR_RETURN(const bool v, ParseBool(text));
      return Datum::Bool(v);
    }
    case TypeId::kInt2:
    case TypeId::kInt4:
    case TypeId::kInt8:
    case TypeId::kOid:
    case TypeId::kXid:
    case TypeId::kCid:
      return IntDatum(ParseIntegerText(text, type.id));
    case TypeId::kTid:
      return TidIn(text);
    case kMoneyType:
      return ParseMoney(text);
    case TypeId::kFloat4: {
      ASSIGN_OR_RETURN(const float v, ParseFloat4(text));
      return Datum::Double(static_cast<double>(v));
    }
    case TypeId::kFloat8: {
      ASSIGN_OR_RETURN(const double v, ParseFloat8(text));
      return Datum::Double(v);
    }
    case TypeId::kNumeric: {
      ASSIGN_OR_RETURN(const Numeric v, Numeric::Parse(text));
      ASSIGN_OR_RETURN(Numeric rounded, v.ApplyTypmod(type.typmod));
      return Datum::FromNumeric(std::move(rounded));
    }
    case TypeId::kBytea: {
      ASSIGN_OR_RETURN(const std::string v, ParseBytea(text));
      return Datum::String(v);
    }
    case TypeId::kUuid: {
      ASSIGN_OR_RETURN(const Uuid v, ParseUuid(text));
      return Datum::FromUuid(v);
    }
    case TypeId::kJson:
      RETURN_IF_ERROR(ValidateJson(text));
      return Datum::String(text);
    case TypeId::kJsonb: {
      ASSIGN_OR_RETURN(const std::string v, NormalizeJsonb(text));
      return Datum::String(v);
    }
    case TypeId::kJsonPath: {
      ASSIGN_OR_RETURN(const JsonPath path, ParseJsonPath(text));
      return Datum::String(JsonPathText(path));
    }
    default:
      return errors::FeatureNotSupported(
          StrCat("cannot accept a value of type ", FormatType(type.id)));
  }
}

}  // namespace

SqlResult<Datum> TextIn(Type type, std::string_view text, const FormatSettings& settings) {
  type = Uncollated(type);
  switch (type.id) {
    case TypeId::kText:
    case kCitextType:
    case kRefcursorType:
    case TypeId::kUnknown:
    case TypeId::kCstring:
    case TypeId::kPgNodeTree:
    case TypeId::kAclItem:
      return Datum::String(text);
    case TypeId::kVarchar:
    case TypeId::kBpchar:
    case TypeId::kName:
    case TypeId::kChar:
      return CoerceString(type, text, StringCoercion::kAssignment);
    case TypeId::kVoid:
      return Datum::String("");
    case TypeId::kBool:
    case TypeId::kInt2:
    case TypeId::kInt4:
    case TypeId::kInt8:
    case TypeId::kFloat4:
    case TypeId::kFloat8:
    case TypeId::kNumeric:
    case TypeId::kBytea:
    case TypeId::kUuid:
    case TypeId::kJson:
    case TypeId::kJsonb:
      return ScalarIn(type, text, settings);
    default:
      break;
  }
  if (IsEnum(type.id)) return EnumIn(type.id, text, settings);
  if (IsComposite(type.id)) return CompositeIn(type, text, settings);
  if (IsReg(type.id)) return RegIn(type.id, text, settings);
  if (IsDatetime(type.id)) return DatetimeIn(type, text, settings);
  if (IsSearchName(type.id)) return SearchNameIn(type.id, text, settings);
  if (const TypeOps* ops = OpsOf(type.id)) return ops->text_in(type, text, settings);
  if (ElementOf(type.id) != TypeId::kInvalid) return ParseArray(type, text, settings);
  return ScalarIn(type, text, settings);
}

namespace {

// A byte that is no character of its own prints in octal.
void AppendChar(std::string_view byte, std::string* out) {
  const auto c = byte.empty() ? uint8_t{0} : static_cast<uint8_t>(byte[0]);
  if (c < 0x80) {
    out->append(byte);
    return;
  }
  out->push_back('\\');
  for (int shift = 6; shift >= 0; shift -= 3) {
    out->push_back(static_cast<char>('0' + ((c >> shift) & 7)));
  }
}

SqlStatus BytesOut(std::string_view bytes, const FormatSettings& settings, std::string* out) {
  // Both forms take up to four characters a byte.
  if (static_cast<int64_t>(bytes.size()) > kValueTextBytesMax / 4) {
    return errors::ProgramLimitExceeded("text of a bytea value is too long");
  }
  AppendBytea(bytes, settings.bytea_output, out);
  return {};
}

SqlStatus StringOut(TypeId type, const Datum& datum, const FormatSettings& settings,
                    std::string* out) {
  const std::string_view value = datum.as_string();
  switch (Uncollated(type)) {
    case TypeId::kText:
    case TypeId::kVarchar:
    case TypeId::kBpchar:
    case TypeId::kName:
    case TypeId::kJson:
    case TypeId::kJsonb:
      out->append(value);
      return {};
    case TypeId::kBytea:
      return BytesOut(value, settings, out);
    case TypeId::kChar:
      AppendChar(value, out);
      return {};
    default:
      break;
  }
  if (IsEnum(type)) {
    EnumOut(type, value, settings, out);
    return {};
  }
  const TypeOps* const ops = OpsOf(type);
  if (ops != nullptr && ops->text_out != nullptr) return ops->text_out(type, datum, settings, out);
  out->append(value);
  return {};
}

}  // namespace

SqlStatus AppendText(Type type, const Datum& value, const FormatSettings& settings,
                     std::string* out) {
  switch (value.kind()) {
    case Datum::Kind::kNull:
      CHECK(false) << "the text of NULL";
      return {};
    case Datum::Kind::kBool:
      out->push_back(value.as_bool() ? 't' : 'f');
      return {};
    case Datum::Kind::kDouble:
      if (type.id == TypeId::kFloat4) {
        AppendFloat4(static_cast<float>(value.as_double()), settings.extra_float_digits, out);
      } else {
        AppendFloat8(value.as_double(), settings.extra_float_digits, out);
      }
      return {};
    case Datum::Kind::kTimeTz:
      AppendTimeTz({value.timetz_micros(), value.timetz_zone_west_s()}, out);
      return {};
    case Datum::Kind::kNumericSmall:
    case Datum::Kind::kNumericSpecial:
    case Datum::Kind::kNumericBig:
      value.as_numeric().AppendTo(out);
      return {};
    case Datum::Kind::kString:
      if (type.id == TypeId::kTid) break;
      return StringOut(type.id, value, settings, out);
    case Datum::Kind::kInterval:
      AppendInterval(value.as_interval(), settings.interval_style, out);
      return {};
    case Datum::Kind::kUuid:
      AppendUuid(value.as_uuid(), out);
      return {};
    case Datum::Kind::kArray:
      return AppendArray(type, value.as_array(), settings, out);
    case Datum::Kind::kRecord:
      if (IsComposite(type.id)) {
        return AppendRecord(WithFieldNames(value, type, settings).as_record(), settings, out);
      }
      return AppendRecord(value.as_record(), settings, out);
    case Datum::Kind::kInt:
      break;
  }
  switch (type.id) {
    case TypeId::kTid:
      *out += StrCat("(", TidNumber(value) >> 16, ",", TidNumber(value) & 0xFFFF, ")");
      return {};
    case kMoneyType:
      *out += MoneyText(value.as_int());
      return {};
    case TypeId::kTime:
      AppendTime(value.as_int(), out);
      return {};
    case TypeId::kDate:
    case TypeId::kTimestamp:
    case TypeId::kTimestampTz:
      AppendInDateStyle(type.id, value.as_int(), settings, out);
      return {};
    default:
      NumberOut(type.id, value.as_int(), settings, out);
  }
  return {};
}

SqlResult<std::string> TextOut(Type type, const Datum& value, const FormatSettings& settings) {
  std::string out;
  RETURN_IF_ERROR(AppendText(type, value, settings, &out));
  return out;
}

std::string TextForMessage(Type type, const Datum& value) {
  if (value.is_null()) return "null";
  SqlResult<std::string> text = TextOut(type, value);
  return text.has_value() ? *std::move(text) : "...";
}

}  // namespace steno::sql
