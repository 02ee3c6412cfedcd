// The functions and operators of the extension hstore.
#include <fmt/format.h>

#include <algorithm>

#include "absl/strings/ascii.h"
#include "sql/expr/function_lists.h"
#include "sql/expr/kernel_call.h"
#include "sql/expr/listed_rows.h"
#include "sql/types/errors.h"
#include "sql/types/hstore.h"
#include "sql/types/io.h"
#include "sql/types/json/json.h"
#include "sql/types/values.h"

namespace steno::sql {
namespace {

using enum TypeId;
using HstoreValue = std::optional<std::string>;

Datum DatumOfHstoreValue(const HstoreValue& value) {
  return value.has_value() ? Datum::String(*value) : Datum::Null();
}
HstoreValue HstoreValueOf(const Datum& text) {
  return text.is_null() ? HstoreValue() : HstoreValue(text.as_string());
}
Datum LookUpHstore(const Hstore& pairs, const Datum& key) {
  const auto found = key.is_null() ? pairs.end() : pairs.find(std::string(key.as_string()));
  return found == pairs.end() ? Datum::Null() : DatumOfHstoreValue(found->second);
}

// The second argument, a text or an array of them, without NULLs.
std::vector<std::string> HstoreKeysIn(const CallFrame& f) {
  if (f.call->function->params[1] == kText) return {std::string(f.arg(1).as_string())};
  std::vector<std::string> keys;
  for (const Datum& key : f.arg(1).as_array().elements) {
    if (!key.is_null()) keys.emplace_back(key.as_string());
  }
  return keys;
}

Datum HstoreGet(CallFrame& f) {
  return LookUpHstore(ToHstore(f.arg(0)), f.arg(1));
}
Datum HstoreDefined(CallFrame& f) {
  return Datum::Bool(!HstoreGet(f).is_null());
}
Datum HstoreGetEach(CallFrame& f) {
  const Hstore pairs = ToHstore(f.arg(0));
  ArrayValue array = f.arg(1).as_array();
  for (Datum& item : array.elements) item = LookUpHstore(pairs, item);
  return Datum::FromArray(std::move(array));
}

template <bool kAll>
Datum HstoreHasKeys(CallFrame& f) {
  const Hstore pairs = ToHstore(f.arg(0));
  const std::vector<std::string> keys = HstoreKeysIn(f);
  const auto has = [&](const std::string& key) { return pairs.contains(key); };
  return Datum::Bool(kAll ? std::ranges::all_of(keys, has) : std::ranges::any_of(keys, has));
}

bool HasHstorePair(const Hstore& pairs, const Hstore::value_type& pair) {
  const auto found = pairs.find(pair.first);
  return found != pairs.end() && found->second == pair.second;
}

template <size_t kContainer>
Datum HstoreContains(CallFrame& f) {
  const Hstore pairs = ToHstore(f.arg(kContainer));
  return Datum::Bool(std::ranges::all_of(ToHstore(f.arg(1 - kContainer)), [&](const auto& pair) {
    return HasHstorePair(pairs, pair);
  }));
}

Datum HstoreConcat(CallFrame& f) {
  Hstore pairs = ToHstore(f.arg(1));
  pairs.merge(ToHstore(f.arg(0)));
  return FromHstore(pairs);
}

Datum HstoreDeleteKeys(CallFrame& f) {
  Hstore pairs = ToHstore(f.arg(0));
  for (const std::string& key : HstoreKeysIn(f)) pairs.erase(key);
  return FromHstore(pairs);
}
Datum HstoreDeletePairs(CallFrame& f) {
  Hstore pairs = ToHstore(f.arg(0));
  const Hstore unwanted = ToHstore(f.arg(1));
  std::erase_if(pairs, [&](const auto& pair) { return HasHstorePair(unwanted, pair); });
  return FromHstore(pairs);
}
Datum HstoreSlice(CallFrame& f) {
  Hstore pairs = ToHstore(f.arg(0));
  Hstore slice;
  for (const std::string& key : HstoreKeysIn(f)) slice.insert(pairs.extract(key));
  return FromHstore(slice);
}

Datum HstoreOfPair(CallFrame& f) {
  if (f.arg(0).is_null()) return Datum::Null();
  return FromHstore({{std::string(f.arg(0).as_string()), HstoreValueOf(f.arg(1))}});
}

Datum HstoreOfTwoArrays(CallFrame& f) {
  if (f.arg(0).is_null()) return Datum::Null();
  const ArrayValue& keys = f.arg(0).as_array();
  const ArrayValue* const values = f.arg(1).is_null() ? nullptr : &f.arg(1).as_array();
  if (keys.dimensions.size() > 1 || (values != nullptr && values->dimensions.size() > 1)) {
    return f.Fail(errors::Make(sqlstate::kArraySubscriptError, "wrong number of array subscripts"));
  }
  if (values != nullptr && values->dimensions != keys.dimensions) {
    return f.Fail(errors::Make(sqlstate::kArraySubscriptError, "arrays must have same bounds"));
  }
  Hstore pairs;
  for (size_t i = 0; i < keys.elements.size(); ++i) {
    if (keys.elements[i].is_null()) return f.Fail(NullHstoreKey());
    pairs.emplace(keys.elements[i].as_string(),
                  values == nullptr ? HstoreValue() : HstoreValueOf(values->elements[i]));
  }
  return FromHstore(pairs);
}

SqlResult<Datum> HstoreOfRecord(const Datum& row, const FormatSettings& settings) {
  const RecordValue& record = row.as_record();
  Hstore pairs;
  for (size_t i = 0; i < record.values.size(); ++i) {
    HstoreValue value;
    if (!record.values[i].is_null()) {
      ASSIGN_OR_RETURN(value, TextOut(record.types[i], record.values[i], settings));
    }
    pairs.emplace(record.names.is_null()
                      ? fmt::format("f{}", i + 1)
                      : std::string(record.names.as_array().elements[i].as_string()),
                  std::move(value));
  }
  return FromHstore(pairs);
}

template <bool kKeys, bool kValues>
std::vector<Row> HstoreRows(const Datum& value) {
  std::vector<Row> rows;
  for (const auto& [key, text] : ToHstore(value)) {
    Row& row = rows.emplace_back();
    if (kKeys) row.push_back(Datum::String(key));
    if (kValues) row.push_back(DatumOfHstoreValue(text));
  }
  return rows;
}

template <bool kKeys, bool kValues, bool kMatrix = false>
Datum HstoreToArray(CallFrame& f) {
  std::vector<Datum> items;
  for (const Row& row : HstoreRows<kKeys, kValues>(f.arg(0))) {
    items.insert(items.end(), row.begin(), row.end());
  }
  ArrayValue array = ArrayValue::Of(kText, std::move(items));
  if (kMatrix && !array.elements.empty()) {
    array.dimensions = {{array.dimensions[0].length / 2, 1}, {2, 1}};
  }
  return Datum::FromArray(std::move(array));
}

template <bool kKeys, bool kValues>
FunctionDef HstoreSetFunction(std::string_view name) {
  FunctionDef def = Fn(name, {kHstoreType}, kKeys && kValues ? kRecord : kText, nullptr);
  def.set_kernel = [](CallFrame& f) -> std::unique_ptr<SetGenerator> {
    return std::make_unique<ListedRows>(HstoreRows<kKeys, kValues>(f.arg(0)));
  };
  if (kKeys && kValues) {
    def.set_columns = {"key", "value"};
    def.set_types = {kText, kText};
  }
  return def;
}

Datum HstoreToJson(CallFrame& f) {
  return Datum::String(HstoreAsJson(f.arg(0)));
}

bool IsJsonNumberText(const std::string& text) {
  return !text.empty() && (text[0] == '-' || absl::ascii_isdigit(text[0])) &&
         absl::ascii_isdigit(text.back()) && ValidateJson(text).has_value();
}

// Numbers, t and f lose their quotes.
Datum HstoreToLooseJson(CallFrame& f) {
  std::string json = "{";
  for (const auto& [key, value] : ToHstore(f.arg(0))) {
    if (json.size() > 1) json += ", ";
    AppendJsonString(key, &json);
    json += ": ";
    if (value == "t" || value == "f") {
      json += value == "t" ? "true" : "false";
    } else if (!value.has_value() || IsJsonNumberText(*value)) {
      json += value.value_or("null");
    } else {
      AppendJsonString(*value, &json);
    }
  }
  return Give(f, TextIn(Type{f.call->function->result}, json + "}", *f.context.settings));
}

}  // namespace

void AddHstoreFunctions(FunctionList* out) {
  constexpr TypeId kPairs = kHstoreType;
  FunctionList all = {
      Op("->", {kPairs, kText}, kText, HstoreGet),
      Op("->", {kPairs, kTextArray}, kTextArray, HstoreGetEach),
      Op("||", {kPairs, kPairs}, kPairs, HstoreConcat),
      Op("?", {kPairs, kText}, kBool, HstoreHasKeys<true>),
      Op("?&", {kPairs, kTextArray}, kBool, HstoreHasKeys<true>),
      Op("?|", {kPairs, kTextArray}, kBool, HstoreHasKeys<false>),
      Op("@>", {kPairs, kPairs}, kBool, HstoreContains<0>, "<@"),
      Op("<@", {kPairs, kPairs}, kBool, HstoreContains<1>, "@>"),
      Op("-", {kPairs, kText}, kPairs, HstoreDeleteKeys),
      Op("-", {kPairs, kTextArray}, kPairs, HstoreDeleteKeys),
      Op("-", {kPairs, kPairs}, kPairs, HstoreDeletePairs),
      Op("%%", {kPairs}, kTextArray, HstoreToArray<true, true>),
      Op("%#", {kPairs}, kTextArray, HstoreToArray<true, true, true>),
      LaxFn("hstore", {kText, kText}, kPairs, HstoreOfPair),
      LaxFn("hstore", {kTextArray, kTextArray}, kPairs, HstoreOfTwoArrays),
      Fn("hstore", {kTextArray}, kPairs, Call<HstoreOfArray>),
      Fn("hstore", {kRecord}, kPairs, Call<HstoreOfRecord>, Volatility::kStable),
      Fn("akeys", {kPairs}, kTextArray, HstoreToArray<true, false>),
      Fn("avals", {kPairs}, kTextArray, HstoreToArray<false, true>),
      Fn("hstore_to_array", {kPairs}, kTextArray, HstoreToArray<true, true>),
      Fn("hstore_to_matrix", {kPairs}, kTextArray, HstoreToArray<true, true, true>),
      Fn("hstore_to_json", {kPairs}, kJson, HstoreToJson),
      Fn("hstore_to_jsonb", {kPairs}, kJsonb, HstoreToJson),
      Fn("slice", {kPairs, kTextArray}, kPairs, HstoreSlice),
      Fn("exist", {kPairs, kText}, kBool, HstoreHasKeys<true>),
      Fn("defined", {kPairs, kText}, kBool, HstoreDefined),
      Fn("delete", {kPairs, kText}, kPairs, HstoreDeleteKeys),
      Fn("delete", {kPairs, kTextArray}, kPairs, HstoreDeleteKeys),
      Fn("delete", {kPairs, kPairs}, kPairs, HstoreDeletePairs),
      HstoreSetFunction<true, false>("skeys"),
      HstoreSetFunction<false, true>("svals"),
      HstoreSetFunction<true, true>("each"),
  };
  for (const FunctionDef& def :
       {Fn("hstore_to_json_loose", {kPairs}, kJson, HstoreToLooseJson),
        Fn("hstore_to_jsonb_loose", {kPairs}, kJsonb, HstoreToLooseJson)}) {
    all.emplace_back(def).added_in = ClusterFormat::kBoundRoutines;
  }
  for (FunctionDef& def : all) {
    def.of_extension = true;
    out->push_back(std::move(def));
  }
}

}  // namespace steno::sql
