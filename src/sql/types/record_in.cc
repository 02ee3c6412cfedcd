#include "sql/types/record_in.h"

#include <absl/strings/ascii.h>

#include <algorithm>
#include <utility>
#include <vector>

#include "sql/types/cast.h"
#include "sql/types/errors.h"
#include "sql/types/io.h"
#include "sql/types/own_types.h"
#include "sql/types/text/text_util.h"
#include "sql/types/values.h"
#include "sql/types/wire_bytes.h"

namespace steno::sql {
namespace {

using RecordFields = std::vector<TypeField>;

const RecordFields* FieldsOf(Type type, const FormatSettings& settings) {
  return settings.own_types == nullptr ? nullptr : settings.own_types->FieldsOf(type.id);
}

SqlError Unknown(Type type) {
  return errors::Internal("the fields of type " + FormatType(type) + " are not known here");
}

// Cuts the text of a row into those of its fields; none: NULL.
class RecordSplitter {
 public:
  explicit RecordSplitter(std::string_view text) : text_(text) {}

  SqlResult<std::vector<std::optional<std::string>>> Run() {
    SkipBlanks();
    if (Peek() != '(') return Malformed("Missing left parenthesis.");
    ++at_;
    std::vector<std::optional<std::string>> fields;
    for (;;) {
      ASSIGN_OR_RETURN(fields.emplace_back(), Field());
      if (Peek() == ')') break;
      ++at_;
    }
    ++at_;
    SkipBlanks();
    if (at_ != text_.size()) return Malformed("Junk after right parenthesis.");
    return fields;
  }

  SqlError Malformed(std::string detail) const {
    return errors::Make(sqlstate::kInvalidTextRepresentation,
                        StrCat("malformed record literal: \"", text_, "\""))
        .WithDetail(std::move(detail));
  }

 private:
  char Peek() const { return at_ < text_.size() ? text_[at_] : '\0'; }
  void SkipBlanks() {
    while (at_ < text_.size() && absl::ascii_isspace(text_[at_])) ++at_;
  }

  SqlResult<std::optional<std::string>> Field() {
    if (Peek() == ',' || Peek() == ')') return std::optional<std::string>();
    std::string value;
    for (bool quoted = false; quoted || (Peek() != ',' && Peek() != ')'); ++at_) {
      if (at_ >= text_.size()) return Malformed("Unexpected end of input.");
      const char c = text_[at_];
      const char next = at_ + 1 < text_.size() ? text_[at_ + 1] : '\0';
      if (c == '\\' || (quoted && c == '"' && next == '"')) {
        if (++at_ >= text_.size()) return Malformed("Unexpected end of input.");
        value += text_[at_];
      } else if (c == '"') {
        quoted = !quoted;
      } else {
        value += c;
      }
    }
    return std::optional(std::move(value));
  }

  const std::string_view text_;
  size_t at_ = 0;
};

RecordValue NewRecord(const RecordFields& fields) {
  RecordValue record;
  for (const TypeField& field : fields) record.types.push_back(field.type);
  return record;
}

}  // namespace

SqlResult<Datum> CompositeIn(Type type, std::string_view text, const FormatSettings& settings) {
  const RecordFields* const fields = FieldsOf(type, settings);
  if (fields == nullptr) return Unknown(type);
  return FieldsIn(NewRecord(*fields).types, text, settings);
}

SqlResult<Datum> FieldsIn(const std::vector<Type>& types, std::string_view text,
                          const FormatSettings& settings) {
  RecordSplitter splitter(text);
  ASSIGN_OR_RETURN(auto texts, splitter.Run());
  // () is the text of no field and of one that is NULL.
  if (types.empty() && texts.size() == 1 && !texts[0].has_value()) texts.clear();
  RecordValue record;
  record.types = types;
  for (size_t i = 0; i < std::min(texts.size(), types.size()); ++i) {
    Datum& value = record.values.emplace_back();
    if (!texts[i].has_value()) continue;
    ASSIGN_OR_RETURN(value, TextIn(types[i], *texts[i], settings));
    ASSIGN_OR_RETURN(value, ApplyTypmod(types[i], std::move(value), CastContext::kAssignment));
  }
  if (texts.size() != types.size()) {
    return splitter.Malformed(texts.size() < types.size() ? "Too few columns."
                                                          : "Too many columns.");
  }
  return Datum::FromRecord(std::move(record));
}

SqlResult<Datum> CompositeFromWire(Type type, std::string_view bytes,
                                   const FormatSettings& settings) {
  const RecordFields* const fields = FieldsOf(type, settings);
  if (fields == nullptr) return Unknown(type);
  WireReader in(bytes);
  const int32_t count = in.Int32();
  if (in.failed() || count != static_cast<int32_t>(fields->size())) {
    return errors::DatatypeMismatch(
        StrCat("wrong number of columns: ", count, ", expected ", fields->size()));
  }
  RecordValue record = NewRecord(*fields);
  for (const TypeField& field : *fields) {
    const auto given = static_cast<uint32_t>(in.Int32());
    const int32_t size = in.Int32();
    if (!MayBeSameType(TypeId{given}, field.type.id)) {
      return errors::DatatypeMismatch(StrCat(
          "binary data has type ", given, " instead of expected ",
          static_cast<uint32_t>(field.type.id), " in record column ", record.values.size() + 1));
    }
    Datum& value = record.values.emplace_back();
    if (size < 0) continue;
    std::string_view part;
    if (!in.Bytes(static_cast<size_t>(size), &part))
      return errors::InvalidBinary("insufficient data left in message");
    ASSIGN_OR_RETURN(value, BinaryIn(field.type, part, settings));
    ASSIGN_OR_RETURN(value, ApplyTypmod(field.type, std::move(value), CastContext::kAssignment));
  }
  return Datum::FromRecord(std::move(record));
}

SqlResult<Datum> ToComposite(const Datum& row, const CastArgs& args) {
  const RecordFields* const fields = FieldsOf(args.to, args.settings);
  if (fields == nullptr) return Unknown(args.to);
  const RecordValue& given = row.as_record();
  if (given.values.size() != fields->size()) {
    return errors::CannotCast(args.from, args.to)
        .WithDetail(given.values.size() < fields->size() ? "Input has too few columns."
                                                         : "Input has too many columns.");
  }
  RecordValue record = NewRecord(*fields);
  for (size_t i = 0; i < fields->size(); ++i) {
    Datum& value = record.values.emplace_back();
    if (given.values[i].is_null()) continue;
    const Type field = (*fields)[i].type;
    ASSIGN_OR_RETURN(value, CastDatum(given.values[i], given.types[i], Type{field.id},
                                      CastContext::kExplicit, args.settings));
    ASSIGN_OR_RETURN(value, ApplyTypmod(field, std::move(value), args.context));
  }
  return Datum::FromRecord(std::move(record));
}

Datum WithFieldNames(const Datum& row, Type type, const FormatSettings& settings) {
  const RecordFields* const fields = FieldsOf(type, settings);
  if (fields == nullptr || row.is_null()) return row;
  RecordValue record = row.as_record();
  std::vector<Datum> names;
  for (size_t i = 0; i < fields->size(); ++i) {
    names.push_back(Datum::String((*fields)[i].name));
    if (i < record.values.size()) continue;
    record.types.push_back((*fields)[i].type);
    record.values.emplace_back();
  }
  record.names = Datum::FromArray(ArrayValue::Of(TypeId::kText, std::move(names)));
  return Datum::FromRecord(std::move(record));
}

}  // namespace steno::sql
