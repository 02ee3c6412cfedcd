// Set-returning functions of json and jsonb: members, elements, and rows by the columns that a
// query names.
#include <array>
#include <string>
#include <utility>

#include "sql/expr/function_lists.h"
#include "sql/types/errors.h"
#include "sql/types/json/json.h"
#include "sql/types/json/json_build.h"
#include "sql/types/record_in.h"
#include "sql/types/values.h"

namespace steno::sql {
namespace {

using enum TypeId;
using Kind = JsonValue::Kind;

class Rows final : public SetGenerator {
 public:
  explicit Rows(std::vector<Row> rows) : rows_(std::move(rows)) {}
  SqlResult<bool> Next(Row* row) override {
    if (next_ == rows_.size()) return false;
    for (Datum& value : rows_[next_++]) row->push_back(std::move(value));
    return true;
  }

 private:
  std::vector<Row> rows_;
  size_t next_ = 0;
};

using Generator = std::unique_ptr<SetGenerator>;

Generator Give(CallFrame& f, SqlResult<std::vector<Row>> rows) {
  if (!rows.has_value()) {
    f.Fail(std::move(rows).error());
    return nullptr;
  }
  return std::make_unique<Rows>(*std::move(rows));
}

// A member or element as the function gives it.
SqlResult<Datum> ValueOf(const JsonValue& value, bool is_jsonb, bool as_text) {
  if (as_text && value.kind == Kind::kNull) return Datum::Null();
  if (as_text && value.kind == Kind::kString) return JsonStringAsText(value.string);
  if (!is_jsonb) return Datum::String(value.source);
  std::string out;
  AppendJsonb(value, &out);
  return Datum::String(out);
}

std::string_view NameOf(const CallFrame& f) {
  return f.call->function->name;
}

template <bool kIsJsonb, bool kAsText>
SqlResult<std::vector<Row>> Each(const CallFrame& f) {
  ASSIGN_OR_RETURN(const JsonValue value, ParseJson(f.arg(0).as_string()));
  if (value.kind != Kind::kObject) {
    return errors::InvalidParameterValue(
        kIsJsonb                     ? "cannot call " + std::string(NameOf(f)) + " on a non-object"
        : value.kind == Kind::kArray ? "cannot deconstruct an array as an object"
                                     : "cannot deconstruct a scalar");
  }
  std::vector<Row> rows;
  for (const JsonMember& member : value.members) {
    Row& row = rows.emplace_back();
    ASSIGN_OR_RETURN(row.emplace_back(), JsonStringAsText(member.first));
    ASSIGN_OR_RETURN(row.emplace_back(), ValueOf(member.second, kIsJsonb, kAsText));
  }
  return rows;
}

template <bool kIsJsonb, bool kAsText>
SqlResult<std::vector<Row>> Elements(const CallFrame& f) {
  ASSIGN_OR_RETURN(const JsonValue value, ParseJson(f.arg(0).as_string()));
  if (value.kind != Kind::kArray) {
    const bool object = value.kind == Kind::kObject;
    const std::string call = "cannot call " + std::string(NameOf(f)) + " on a ";
    return errors::InvalidParameterValue(kIsJsonb ? std::string("cannot extract elements from a") +
                                                        (object ? "n object" : " scalar")
                                                  : call + (object ? "non-array" : "scalar"));
  }
  std::vector<Row> rows;
  for (const JsonValue& item : value.items) {
    ASSIGN_OR_RETURN(rows.emplace_back().emplace_back(), ValueOf(item, kIsJsonb, kAsText));
  }
  return rows;
}

SqlResult<std::vector<Row>> Keys(const CallFrame& f) {
  ASSIGN_OR_RETURN(const JsonValue value, ParseJson(f.arg(0).as_string()));
  if (value.kind != Kind::kObject) {
    return errors::InvalidParameterValue("cannot call " + std::string(NameOf(f)) + " on a" +
                                         (value.kind == Kind::kArray ? "n array" : " scalar"));
  }
  std::vector<Row> rows;
  for (const JsonMember& member : value.members) {
    ASSIGN_OR_RETURN(rows.emplace_back().emplace_back(), JsonStringAsText(member.first));
  }
  return rows;
}

SqlResult<Row> RowOf(const JsonValue& object, const RecordValue& type,
                     const FormatSettings& settings);

// A nested row keeps the fields that the object lacks.
SqlResult<Datum> Updated(Type type, const Datum& old, const JsonValue& member,
                         const FormatSettings& settings) {
  if (old.is_null() || !IsComposite(type.id) || member.kind != Kind::kObject)
    return FromJson(type, member, settings);
  RecordValue record = WithFieldNames(old, type, settings).as_record();
  if (record.names.is_null()) return FromJson(type, member, settings);
  ASSIGN_OR_RETURN(const Row values, RowOf(member, record, settings));
  record.values.assign(values.begin(), values.end());
  return Datum::FromRecord(std::move(record));
}

// The columns of the row type, by name; those that the object lacks keep the values in `type`.
SqlResult<Row> RowOf(const JsonValue& object, const RecordValue& type,
                     const FormatSettings& settings) {
  Row row;
  for (size_t i = 0; i < type.types.size(); ++i) {
    const JsonValue* member = object.Find(type.names.as_array().elements[i].as_string());
    if (member == nullptr) {
      row.push_back(type.values[i]);
      continue;
    }
    ASSIGN_OR_RETURN(row.emplace_back(), Updated(type.types[i], type.values[i], *member, settings));
  }
  return row;
}

SqlError NoObject(const JsonValue& value) {
  return errors::InvalidParameterValue(std::string("cannot call populate_composite on a") +
                                       (value.kind == Kind::kArray ? "n array" : " scalar"));
}

// steno_json_member(document, key, old): a field of the row that a document changes.
Datum MemberOr(CallFrame& f) {
  if (f.arg(0).is_null() || f.arg(1).is_null()) return f.arg(2);
  const SqlResult<JsonValue> document = ParseJson(f.arg(0).as_string());
  if (!document.has_value()) return f.Fail(document.error());
  if (document->kind != Kind::kObject) return f.Fail(NoObject(*document));
  const JsonValue* const member = document->Find(f.arg(1).as_string());
  if (member == nullptr) return f.arg(2);
  SqlResult<Datum> value = Updated(f.call->type, f.arg(2), *member, *f.context.settings);
  return value.has_value() ? *std::move(value) : f.Fail(std::move(value).error());
}

// `name`: of the function, for errors.
SqlResult<std::vector<Row>> RowsOfDocument(const CallFrame& f, const RecordValue& type,
                                           std::string_view name) {
  ASSIGN_OR_RETURN(const JsonValue value, ParseJson(f.arg(0).as_string()));
  std::vector<Row> rows;
  if (!name.ends_with("set")) {
    if (value.kind != Kind::kObject) return NoObject(value);
    ASSIGN_OR_RETURN(rows.emplace_back(), RowOf(value, type, *f.context.settings));
    return rows;
  }
  if (value.kind != Kind::kArray) {
    const char* kind = name.starts_with("jsonb")     ? " non-array"
                       : value.kind == Kind::kObject ? "n object"
                                                     : " scalar";
    return errors::InvalidParameterValue("cannot call " + std::string(name) + " on a" + kind);
  }
  for (const JsonValue& item : value.items) {
    if (item.kind != Kind::kObject) {
      return errors::InvalidParameterValue("argument of " + std::string(name) +
                                           " must be an array of objects");
    }
    ASSIGN_OR_RETURN(rows.emplace_back(), RowOf(item, type, *f.context.settings));
  }
  return rows;
}

SqlResult<std::vector<Row>> ToRows(const CallFrame& f) {
  return RowsOfDocument(f, f.arg(1).as_record(), NameOf(f));
}

// steno_json_rows(document, row, name): the rows of the populate function `name`, as an array.
Datum PopulatedRows(CallFrame& f) {
  const Datum given = IsComposite(f.arg_type(1).id)
                          ? WithFieldNames(f.arg(1), f.arg_type(1), *f.context.settings)
                          : f.arg(1);
  if (given.is_null() || f.arg(2).is_null() || given.as_record().names.is_null()) {
    return f.Fail(errors::InvalidParameterValue("steno_json_rows needs a row with named fields"));
  }
  const std::string_view name = f.arg(2).as_string();
  const RecordValue& base = given.as_record();
  std::vector<Datum> records;
  if (!f.arg(0).is_null()) {
    SqlResult<std::vector<Row>> rows = RowsOfDocument(f, base, name);
    if (!rows.has_value()) return f.Fail(std::move(rows).error());
    for (Row& row : *rows)
      records.push_back(Datum::FromRecord({base.types, {row.begin(), row.end()}, base.names}));
  } else if (!name.ends_with("set")) {
    records.push_back(given);
  }
  return Datum::FromArray(ArrayValue::Of(ElementOf(f.call->type.id), std::move(records)));
}

template <auto kFunction>
Generator Generate(CallFrame& f) {
  return Give(f, kFunction(f));
}

FunctionDef Set(std::string_view name, TypeId param, TypeId result, SetKernel kernel) {
  FunctionDef def;
  def.name = name;
  def.params = {param};
  def.result = result;
  def.set_kernel = kernel;
  return def;
}

template <bool kIsJsonb>
void AddOf(TypeId type, std::array<std::string_view, 7> names, FunctionList* out) {
  const auto each = [&](std::string_view name, TypeId value, SetKernel kernel) {
    FunctionDef def = Set(name, type, kRecord, kernel);
    def.set_columns = {"key", "value"};
    def.set_types = {kText, value};
    out->push_back(std::move(def));
  };
  each(names[0], type, Generate<Each<kIsJsonb, false>>);
  each(names[1], kText, Generate<Each<kIsJsonb, true>>);
  const auto elements = [&](std::string_view name, TypeId value, SetKernel kernel) {
    FunctionDef def = Set(name, type, value, kernel);
    def.set_columns = {"value"};
    out->push_back(std::move(def));
  };
  elements(names[2], type, Generate<Elements<kIsJsonb, false>>);
  elements(names[3], kText, Generate<Elements<kIsJsonb, true>>);
  out->push_back(Set(names[4], type, kText, Generate<Keys>));
  const auto rows = [&](std::string_view name, SetKernel kernel) {
    FunctionDef def = Set(name, type, kRecord, kernel);
    def.volatility = Volatility::kStable;
    def.takes_row_type = true;
    out->push_back(std::move(def));
  };
  rows(names[5], Generate<ToRows>);
  rows(names[6], Generate<ToRows>);
}

}  // namespace

void AddJsonSetFunctions(FunctionList* out) {
  for (const TypeId document : {kJson, kJsonb}) {
    out->push_back(LaxFn("steno_json_member", {document, kText, kAnyElement}, kAnyElement, MemberOr,
                         Volatility::kStable));
    out->push_back(LaxFn("steno_json_rows", {document, kRecord, kText}, kRecordArray, PopulatedRows,
                         Volatility::kStable));
  }
  AddOf<false>(kJson,
               {"json_each", "json_each_text", "json_array_elements", "json_array_elements_text",
                "json_object_keys", "json_to_record", "json_to_recordset"},
               out);
  AddOf<true>(kJsonb,
              {"jsonb_each", "jsonb_each_text", "jsonb_array_elements", "jsonb_array_elements_text",
               "jsonb_object_keys", "jsonb_to_record", "jsonb_to_recordset"},
              out);
}

}  // namespace steno::sql
