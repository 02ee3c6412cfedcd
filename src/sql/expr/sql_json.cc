// The constructors and aggregates of SQL/JSON, and IS JSON.
#include "sql/expr/sql_json.h"

#include <algorithm>
#include <array>
#include <set>
#include <utility>

#include "sql/expr/kernel_call.h"
#include "sql/types/errors.h"
#include "sql/types/io.h"
#include "sql/types/json/json.h"
#include "sql/types/json/json_build.h"

namespace steno::sql {
namespace {

SqlError DuplicateJsonKey(std::string_view key = {}) {
  return errors::Make(
      "22030", "duplicate JSON object key value" + (key.empty() ? "" : ": " + std::string(key)));
}

bool HasUniqueKeys(const JsonValue& value) {
  std::set<std::string_view> keys;
  const auto is_unique = [&](const JsonMember& member) {
    return keys.insert(member.first).second && HasUniqueKeys(member.second);
  };
  return std::ranges::all_of(value.members, is_unique) &&
         std::ranges::all_of(value.items, HasUniqueKeys);
}

// Converts JSON to json, jsonb, bytea or a string type.
SqlResult<Datum> ReturnJsonAs(Type type, std::string_view json, const FormatSettings& settings) {
  if (type.id == TypeId::kJson || type.id == TypeId::kBytea) return Datum::String(json);
  return TextIn(type, json, settings);
}

// Collects the members of an object or the elements of an array, without the brackets.
class JsonItems {
 public:
  JsonItems(JsonOptions options, Type result, bool aggregate)
      : options_(options), jsonb_(result.id == TypeId::kJsonb), aggregate_(aggregate) {}

  SqlStatus AddElement(Type type, const Datum& value, const FormatSettings& settings) {
    if (value.is_null() && options_.absent_on_null) return {};
    const bool structured =
        !value.is_null() && (IsTrueArray(type.id) || value.kind() == Datum::Kind::kRecord);
    if (!text_.empty()) text_ += aggregate_ && structured ? ", \n " : ", ";
    return AppendAsJson(type, value, settings, &text_);
  }

  SqlStatus AddMember(Type key_type, const Datum& key, Type type, const Datum& value,
                      const FormatSettings& settings) {
    ++members_;
    if (key.is_null()) return NullKey();
    std::string name;
    RETURN_IF_ERROR(AppendJsonKey(key_type, key, settings, &name));
    if (options_.unique_keys && !keys_.insert(name).second) {
      return DuplicateJsonKey(jsonb_ ? "" : name);
    }
    if (value.is_null() && options_.absent_on_null) return {};
    text_.append(text_.empty() ? "" : ", ").append(name).append(" : ");
    return AppendAsJson(type, value, settings, &text_);
  }

  const std::string& text() const { return text_; }
  size_t HeapBytes() const {
    return text_.capacity() * (keys_.empty() ? 1 : 2) + keys_.size() * 2 * sizeof(std::string);
  }

 private:
  SqlError NullKey() const {
    if (!jsonb_) return errors::Make("22004", "null value not allowed for object key");
    return errors::InvalidParameterValue(
        aggregate_ ? "field name must not be null"
                   : "argument " + std::to_string(2 * members_ - 1) + ": key must not be null");
  }

  const JsonOptions options_;
  const bool jsonb_;
  const bool aggregate_;
  std::string text_;
  std::set<std::string> keys_;
  size_t members_ = 0;
};

JsonOptions JsonOptionsIn(const CallFrame& f) {
  return JsonOptions::From(f.arg(f.size - 1));
}

SqlResult<Datum> ConstructObject(const CallFrame& f) {
  const FormatSettings& settings = *f.context.settings;
  JsonItems items(JsonOptionsIn(f), f.call->type, /*aggregate=*/false);
  for (size_t i = 0; i + 1 < f.size; i += 2) {
    RETURN_IF_ERROR(
        items.AddMember(f.arg_type(i), f.arg(i), f.arg_type(i + 1), f.arg(i + 1), settings));
  }
  return ReturnJsonAs(f.call->type, "{" + items.text() + "}", settings);
}

SqlResult<Datum> ConstructArray(const CallFrame& f) {
  JsonItems items(JsonOptionsIn(f), f.call->type, /*aggregate=*/false);
  for (size_t i = 0; i + 1 < f.size; ++i) {
    RETURN_IF_ERROR(items.AddElement(f.arg_type(i), f.arg(i), *f.context.settings));
  }
  return ReturnJsonAs(f.call->type, "[" + items.text() + "]", *f.context.settings);
}

SqlResult<Datum> ConstructScalar(const CallFrame& f) {
  std::string json;
  RETURN_IF_ERROR(AppendAsJson(f.arg_type(0), f.arg(0), *f.context.settings, &json));
  return Datum::String(json);
}

// FORMAT JSON, JSON() and JSON_SERIALIZE.
SqlResult<Datum> ConvertJson(const CallFrame& f) {
  ASSIGN_OR_RETURN(const std::string_view text, JsonTextOf(f.arg_type(0), f.arg(0)));
  if (f.size > 1 && JsonOptionsIn(f).unique_keys) {
    ASSIGN_OR_RETURN(const JsonValue value, ParseJson(text));
    if (!HasUniqueKeys(value)) return DuplicateJsonKey();
  } else {
    RETURN_IF_ERROR(ValidateJson(text));
  }
  return ReturnJsonAs(f.call->type, text, *f.context.settings);
}

SqlResult<Datum> TestJson(const CallFrame& f) {
  using Test = ast::IsTest::Test;
  ASSIGN_OR_RETURN(const std::string_view text, JsonTextOf(f.arg_type(0), f.arg(0)));
  const SqlResult<JsonValue> value = ParseJson(text);
  if (!value.has_value()) {
    if (value.error().sqlstate.starts_with("22")) return Datum::Bool(false);
    return value.error();
  }
  const JsonOptions options = JsonOptionsIn(f);
  const Test kind = value->kind == JsonValue::Kind::kArray    ? Test::kJsonArray
                    : value->kind == JsonValue::Kind::kObject ? Test::kJsonObject
                                                              : Test::kJsonScalar;
  return Datum::Bool((options.test == Test::kJson || options.test == kind) &&
                     (!options.unique_keys || HasUniqueKeys(*value)));
}

template <SqlResult<Datum> (*kFunction)(const CallFrame&)>
Datum JsonKernel(CallFrame& f) {
  return Give(f, kFunction(f));
}

constexpr size_t kJsonConstructs = static_cast<size_t>(JsonConstruct::kTable) + 1;

// Two for each construct; the second is the stable one.
const std::vector<FunctionDef>& JsonFunctions() {
  static const auto* const all = [] {
    const std::array<FunctionDef, kJsonConstructs> definitions = {{
        {.name = "FORMAT JSON", .params = {}, .kernel = JsonKernel<ConvertJson>},
        {.name = "IS JSON", .params = {}, .kernel = JsonKernel<TestJson>},
        {.name = "JSON", .params = {}, .kernel = JsonKernel<ConvertJson>},
        {.name = "JSON_SCALAR", .params = {}, .kernel = JsonKernel<ConstructScalar>},
        {.name = "JSON_SERIALIZE", .params = {}, .kernel = JsonKernel<ConvertJson>},
        {.name = "JSON_OBJECT",
         .params = {},
         .kernel = JsonKernel<ConstructObject>,
         .strict = false},
        {.name = "JSON_ARRAY", .params = {}, .kernel = JsonKernel<ConstructArray>, .strict = false},
        {.name = "JSON_QUERY", .params = {}, .kernel = JsonQueryKernel, .strict = false},
        {.name = "JSON_TABLE",
         .params = {},
         .strict = false,
         .takes_row_type = true,
         .set_kernel = JsonTableKernel},
    }};
    auto* const list = new std::vector<FunctionDef>();
    for (FunctionDef definition : definitions) {
      definition.volatility = Volatility::kStable;
      for (const bool reads_settings : {true, false}) {
        definition.reads_settings = reads_settings;
        list->push_back(definition);
      }
    }
    return list;
  }();
  return *all;
}

class SqlJsonAccumulator final : public Accumulator {
 public:
  explicit SqlJsonAccumulator(std::span<const Type> types) : types_(types.begin(), types.end()) {}

  SqlStatus Add(std::span<const Datum> args, EvalContext& context) override {
    if (!items_.has_value()) {
      items_.emplace(JsonOptions::From(args.back()), result(), /*aggregate=*/true);
    }
    if (!is_object()) return items_->AddElement(types_[0], args[0], *context.settings);
    return items_->AddMember(types_[0], args[0], types_[1], args[1], *context.settings);
  }
  SqlResult<Datum> Finish(EvalContext& context) override {
    if (!items_.has_value()) return Datum::Null();
    const std::string& text = items_->text();
    return ReturnJsonAs(result(), is_object() ? "{ " + text + " }" : "[" + text + "]",
                        *context.settings);
  }
  size_t HeapBytes() const override { return items_.has_value() ? items_->HeapBytes() : 0; }

 private:
  bool is_object() const { return types_.size() == 4; }
  Type result() const { return types_[types_.size() - 2]; }

  const std::vector<Type> types_;
  std::optional<JsonItems> items_;
};

std::unique_ptr<Accumulator> MakeSqlJsonAccumulator(std::span<const Type> types, Type) {
  return std::make_unique<SqlJsonAccumulator>(types);
}

}  // namespace

const FunctionDef* JsonFunction(JsonConstruct construct, bool stable) {
  return &JsonFunctions()[2 * static_cast<size_t>(construct) + (stable ? 1 : 0)];
}

std::optional<JsonConstruct> JsonConstructOf(const Expr& e) {
  const std::vector<FunctionDef>& all = JsonFunctions();
  for (size_t i = 0; i < all.size() && e.kind == ExprKind::kFunction; ++i) {
    if (e.function == &all[i]) return static_cast<JsonConstruct>(i / 2);
  }
  return std::nullopt;
}

const AggregateDef* JsonAggregate(bool object) {
  constexpr TypeId kAny = TypeId::kAny;
  static const auto* const of_array =
      new AggregateDef{"JSON_ARRAYAGG", {kAny, kAny, kAny}, kAny, MakeSqlJsonAccumulator};
  static const auto* const of_object =
      new AggregateDef{"JSON_OBJECTAGG", {kAny, kAny, kAny, kAny}, kAny, MakeSqlJsonAccumulator};
  return object ? of_object : of_array;
}

bool IsJsonAggregate(const AggregateDef* aggregate) {
  return aggregate != nullptr && aggregate->make == MakeSqlJsonAccumulator;
}

SqlResult<std::string_view> JsonTextOf(Type type, const Datum& value) {
  if (type.id == TypeId::kBytea) RETURN_IF_ERROR(ValidateUtf8(value.as_string()));
  return value.as_string();
}

}  // namespace steno::sql
