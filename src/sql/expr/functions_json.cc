// Operators and functions of json and jsonb (sql/types/json/json.h).
#include "sql/expr/function_lists.h"
#include "sql/expr/kernel_call.h"
#include "sql/types/errors.h"
#include "sql/types/io.h"
#include "sql/types/json/json.h"
#include "sql/types/json/json_build.h"
#include "sql/types/json/json_edit.h"
#include "sql/types/values.h"

namespace steno::sql {
namespace {

using enum TypeId;
using Getter = SqlResult<Datum> (*)(const Datum&, const Datum&, bool, bool);

template <Getter kGet, bool kIsJsonb, bool kAsText>
Datum Get(CallFrame& f) {
  return Give(f, kGet(f.arg(0), f.arg(1), kIsJsonb, kAsText));
}

template <bool kIsJsonb, bool kAsText>
Datum ExtractPath(CallFrame& f) {
  const Datum path = Datum::FromArray(ArrayValue::Of(kText, {f.args + 1, f.args + f.size}));
  return Give(f, JsonGetPath(f.arg(0), path, kIsJsonb, kAsText));
}

template <bool kIsJsonb>
void AddGetters(FunctionList* out) {
  constexpr TypeId kType = kIsJsonb ? kJsonb : kJson;
  out->push_back(Op("->", {kType, kText}, kType, Get<JsonGetField, kIsJsonb, false>));
  out->push_back(Op("->>", {kType, kText}, kText, Get<JsonGetField, kIsJsonb, true>));
  out->push_back(Op("->", {kType, kInt4}, kType, Get<JsonGetElement, kIsJsonb, false>));
  out->push_back(Op("->>", {kType, kInt4}, kText, Get<JsonGetElement, kIsJsonb, true>));
  out->push_back(Op("#>", {kType, kTextArray}, kType, Get<JsonGetPath, kIsJsonb, false>));
  out->push_back(Op("#>>", {kType, kTextArray}, kText, Get<JsonGetPath, kIsJsonb, true>));
  out->push_back(Fn(kIsJsonb ? "jsonb_extract_path" : "json_extract_path", {kType, kText}, kType,
                    ExtractPath<kIsJsonb, false>));
  out->back().variadic = true;
  out->push_back(Fn(kIsJsonb ? "jsonb_extract_path_text" : "json_extract_path_text", {kType, kText},
                    kText, ExtractPath<kIsJsonb, true>));
  out->back().variadic = true;
}

Datum Contained(CallFrame& f) {
  return Give(f, JsonbContains(f.arg(1), f.arg(0)));
}

// json_build_object and json_build_array; jsonb's are the same, brought to its normal form.
template <bool kIsJsonb>
Datum Build(CallFrame& f, std::string text) {
  if constexpr (kIsJsonb) {
    SqlResult<std::string> normal = NormalizeJsonb(text);
    if (!normal.has_value()) return f.Fail(std::move(normal).error());
    return Datum::String(*normal);
  }
  return Datum::String(text);
}

template <bool kIsJsonb>
Datum BuildObject(CallFrame& f) {
  if (f.size % 2 != 0) {
    return f.Fail(errors::InvalidParameterValue("argument list must have even number of elements")
                      .WithHint(std::string("The arguments of ") +
                                std::string(f.call->function->name) +
                                "() must consist of alternating keys and values."));
  }
  std::string out = "{";
  for (size_t i = 0; i < f.size; i += 2) {
    if (f.arg(i).is_null()) {
      const std::string number = std::to_string(i + 1);
      return f.Fail(
          kIsJsonb ? errors::InvalidParameterValue("argument " + number + ": key must not be null")
                   : errors::InvalidParameterValue("argument " + number + " cannot be null")
                         .WithHint("Object keys should be text."));
    }
    if (i > 0) out += ", ";
    SqlStatus status = AppendJsonKey(f.arg_type(i), f.arg(i), *f.context.settings, &out);
    out += " : ";
    if (status.has_value()) {
      status = AppendAsJson(f.arg_type(i + 1), f.arg(i + 1), *f.context.settings, &out);
    }
    if (!status.has_value()) return f.Fail(status.error());
  }
  return Build<kIsJsonb>(f, out + "}");
}

template <bool kIsJsonb>
Datum BuildArray(CallFrame& f) {
  std::string out = "[";
  for (size_t i = 0; i < f.size; ++i) {
    if (i > 0) out += ", ";
    SqlStatus status = AppendAsJson(f.arg_type(i), f.arg(i), *f.context.settings, &out);
    if (!status.has_value()) return f.Fail(status.error());
  }
  return Build<kIsJsonb>(f, out + "]");
}

template <bool kIsJsonb>
Datum ToJson(CallFrame& f) {
  std::string out;
  SqlStatus status = AppendAsJson(f.arg_type(0), f.arg(0), *f.context.settings, &out);
  if (!status.has_value()) return f.Fail(status.error());
  return Build<kIsJsonb>(f, std::move(out));
}

// row_to_json(row, true) and array_to_json(array, true): a line for each member.
Datum ToJsonLines(CallFrame& f) {
  const Datum plain = ToJson<false>(f);
  if (plain.is_null() || !f.arg(1).as_bool()) return plain;
  std::string out;
  SqlResult<JsonValue> value = ParseJson(plain.as_string());
  if (!value.has_value()) return f.Fail(std::move(value).error());
  const bool array = value->kind == JsonValue::Kind::kArray;
  for (const JsonValue& item : value->items) {
    out += out.empty() ? "[" : ",\n ";
    out += item.source;
  }
  for (const JsonMember& member : value->members) {
    out += out.empty() ? "{" : ",\n ";
    AppendJsonString(member.first, &out);
    out += ':';
    out += member.second.source;
  }
  if (out.empty()) out = array ? "[" : "{";
  return Datum::String(out + (array ? "]" : "}"));
}

template <bool kIsJsonb>
Datum ObjectOfTexts(CallFrame& f) {
  return Give(f, f.size == 1 ? JsonObjectOfPairs(f.arg(0), kIsJsonb)
                             : JsonObjectOfArrays(f.arg(0), f.arg(1), kIsJsonb));
}
template <bool kIsJsonb>
Datum StripNulls(CallFrame& f) {
  return Give(f, JsonStripNulls(f.arg(0), kIsJsonb, f.size > 1 && f.arg(1).as_bool()));
}

bool Flag(const CallFrame& f, size_t i, bool otherwise) {
  return f.size > i ? f.arg(i).as_bool() : otherwise;
}
Datum JsonbSet(CallFrame& f) {
  const JsonEdit edit = Flag(f, 3, true) ? JsonEdit::kSet : JsonEdit::kReplace;
  return Give(f, JsonbEdit(f.arg(0), f.arg(1), edit, f.arg(2)));
}
Datum JsonbInsert(CallFrame& f) {
  const JsonEdit edit = Flag(f, 3, false) ? JsonEdit::kInsertAfter : JsonEdit::kInsertBefore;
  return Give(f, JsonbEdit(f.arg(0), f.arg(1), edit, f.arg(2)));
}
Datum JsonbDeletePath(CallFrame& f) {
  return Give(f, JsonbEdit(f.arg(0), f.arg(1), JsonEdit::kDelete, Datum::Null()));
}

// jsonb_set_lax(target, path, value [, create [, what a value of NULL means]])
Datum JsonbSetLax(CallFrame& f) {
  if (f.arg(0).is_null() || f.arg(1).is_null() || (f.size > 3 && f.arg(3).is_null())) {
    return Datum::Null();
  }
  if (!f.arg(2).is_null()) return JsonbSet(f);
  if (f.size > 4 && f.arg(4).is_null()) {
    return f.Fail(errors::InvalidParameterValue(
        "null_value_treatment must be \"delete_key\", \"return_target\", \"use_json_null\", or "
        "\"raise_exception\""));
  }
  const std::string_view treatment = f.size > 4 ? f.arg(4).as_string() : "use_json_null";
  if (treatment == "return_target") return f.arg(0);
  if (treatment == "delete_key") return JsonbDeletePath(f);
  if (treatment == "use_json_null") {
    const JsonEdit edit = Flag(f, 3, true) ? JsonEdit::kSet : JsonEdit::kReplace;
    return Give(f, JsonbEdit(f.arg(0), f.arg(1), edit, Datum::String("null")));
  }
  if (treatment == "raise_exception") {
    return f.Fail(
        errors::NullNotAllowed("JSON value must not be null")
            .WithDetail("Exception was raised because null_value_treatment is "
                        "\"raise_exception\".")
            .WithHint("To avoid, either change the null_value_treatment argument or ensure that an "
                      "SQL NULL is not passed."));
  }
  return f.Fail(errors::InvalidParameterValue(
      "null_value_treatment must be \"delete_key\", \"return_target\", \"use_json_null\", or "
      "\"raise_exception\""));
}

// ?| and ?&
template <bool kAll>
Datum ExistKeys(CallFrame& f) {
  for (const Datum& key : f.arg(1).as_array().elements) {
    if (key.is_null()) continue;
    const Datum exists = Give(f, JsonbExists(f.arg(0), key));
    if (exists.is_null() || exists.as_bool() != kAll) return exists;
  }
  return Datum::Bool(kAll);
}

void AddChanges(FunctionList* out) {
  FunctionDef set = Fn("jsonb_set", {kJsonb, kTextArray, kJsonb, kBool}, kJsonb, JsonbSet);
  set.param_names = {"jsonb_in", "path", "replacement", "create_if_missing"};
  set.defaults = {"true"};
  out->push_back(std::move(set));
  FunctionDef insert = Fn("jsonb_insert", {kJsonb, kTextArray, kJsonb, kBool}, kJsonb, JsonbInsert);
  insert.param_names = {"jsonb_in", "path", "replacement", "insert_after"};
  insert.defaults = {"false"};
  out->push_back(std::move(insert));
  FunctionDef lax =
      LaxFn("jsonb_set_lax", {kJsonb, kTextArray, kJsonb, kBool, kText}, kJsonb, JsonbSetLax);
  lax.param_names = {"jsonb_in", "path", "replacement", "create_if_missing",
                     "null_value_treatment"};
  lax.defaults = {"true", "use_json_null"};
  out->push_back(std::move(lax));
  out->push_back(Op("-", {kJsonb, kInt4}, kJsonb, Call<JsonbDeleteElement>));
  out->push_back(Op("-", {kJsonb, kTextArray}, kJsonb, Call<JsonbDeleteKeys>));
  out->push_back(Op("#-", {kJsonb, kTextArray}, kJsonb, JsonbDeletePath));
  out->push_back(Op("?|", {kJsonb, kTextArray}, kBool, ExistKeys<false>));
  out->push_back(Op("?&", {kJsonb, kTextArray}, kBool, ExistKeys<true>));
  // The functions behind the operators, for drivers that take ? for a parameter.
  out->push_back(Fn("jsonb_exists", {kJsonb, kText}, kBool, Call<JsonbExists>));
  out->push_back(Fn("jsonb_exists_any", {kJsonb, kTextArray}, kBool, ExistKeys<false>));
  out->push_back(Fn("jsonb_exists_all", {kJsonb, kTextArray}, kBool, ExistKeys<true>));
  out->push_back(Fn("jsonb_contains", {kJsonb, kJsonb}, kBool, Call<JsonbContains>));
  out->push_back(Fn("jsonb_contained", {kJsonb, kJsonb}, kBool, Contained));
  out->push_back(Fn("jsonb_concat", {kJsonb, kJsonb}, kJsonb, Call<JsonbConcat>));
  out->push_back(Fn("jsonb_delete", {kJsonb, kText}, kJsonb, Call<JsonbDeleteKey>));
  out->push_back(Fn("jsonb_delete", {kJsonb, kInt4}, kJsonb, Call<JsonbDeleteElement>));
  out->push_back(Fn("jsonb_delete_path", {kJsonb, kTextArray}, kJsonb, JsonbDeletePath));
  out->push_back(Fn("json_strip_nulls", {kJson}, kJson, StripNulls<false>));
  out->push_back(Fn("jsonb_strip_nulls", {kJsonb}, kJsonb, StripNulls<true>));
  for (FunctionDef strip : {Fn("json_strip_nulls", {kJson, kBool}, kJson, StripNulls<false>),
                            Fn("jsonb_strip_nulls", {kJsonb, kBool}, kJsonb, StripNulls<true>)}) {
    strip.param_names = {"target", "strip_in_arrays"};
    strip.added_in = ClusterFormat::kBoundRoutines;
    out->push_back(std::move(strip));
  }
  out->push_back(Fn("jsonb_pretty", {kJsonb}, kText, Call<JsonbPretty>));
}

void AddConversions(FunctionList* out) {
  constexpr Volatility kStable = Volatility::kStable;
  out->push_back(Fn("to_json", {kAnyElement}, kJson, ToJson<false>, kStable));
  out->push_back(Fn("to_jsonb", {kAnyElement}, kJsonb, ToJson<true>, kStable));
  out->push_back(Fn("row_to_json", {kRecord}, kJson, ToJson<false>, kStable));
  out->push_back(Fn("row_to_json", {kRecord, kBool}, kJson, ToJsonLines, kStable));
  out->push_back(Fn("array_to_json", {kAnyArray}, kJson, ToJson<false>, kStable));
  out->push_back(Fn("array_to_json", {kAnyArray, kBool}, kJson, ToJsonLines, kStable));
  out->push_back(Fn("json_object", {kTextArray}, kJson, ObjectOfTexts<false>));
  out->push_back(Fn("json_object", {kTextArray, kTextArray}, kJson, ObjectOfTexts<false>));
  out->push_back(Fn("jsonb_object", {kTextArray}, kJsonb, ObjectOfTexts<true>));
  out->push_back(Fn("jsonb_object", {kTextArray, kTextArray}, kJsonb, ObjectOfTexts<true>));
}

// With and without arguments.
void AddBuilder(std::string_view name, TypeId result, Kernel kernel, FunctionList* out) {
  out->push_back(LaxFn(name, {}, result, kernel, Volatility::kStable));
  FunctionDef any = LaxFn(name, {kAny}, result, kernel, Volatility::kStable);
  any.variadic = true;
  out->push_back(std::move(any));
}

}  // namespace

void AddJsonFunctions(FunctionList* out) {
  AddGetters<false>(out);
  AddGetters<true>(out);
  AddBuilder("json_build_object", kJson, BuildObject<false>, out);
  AddBuilder("jsonb_build_object", kJsonb, BuildObject<true>, out);
  AddBuilder("json_build_array", kJson, BuildArray<false>, out);
  AddBuilder("jsonb_build_array", kJsonb, BuildArray<true>, out);
  out->push_back(Op("@>", {kJsonb, kJsonb}, kBool, Call<JsonbContains>, "<@"));
  out->push_back(Op("<@", {kJsonb, kJsonb}, kBool, Contained, "@>"));
  out->push_back(Op("?", {kJsonb, kText}, kBool, Call<JsonbExists>));
  out->push_back(Op("||", {kJsonb, kJsonb}, kJsonb, Call<JsonbConcat>));
  out->push_back(Op("-", {kJsonb, kText}, kJsonb, Call<JsonbDeleteKey>));
  out->push_back(Fn("json_typeof", {kJson}, kText, Call<JsonTypeof>));
  out->push_back(Fn("jsonb_typeof", {kJsonb}, kText, Call<JsonTypeof>));
  out->push_back(Fn("json_array_length", {kJson}, kInt4, Call<JsonArrayLength>));
  out->push_back(Fn("jsonb_array_length", {kJsonb}, kInt4, Call<JsonArrayLength>));
  AddChanges(out);
  AddConversions(out);
}

}  // namespace steno::sql
