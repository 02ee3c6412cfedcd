#include "sql/expr/functions/derived_functions.h"

#include <algorithm>
#include <map>
#include <optional>
#include <utility>

#include "sql/expr/given_rows.h"
#include "sql/types/compare.h"
#include "sql/types/range/range.h"
#include "sql/types/values.h"

namespace steno::sql {
namespace {

using OperatorWords = std::map<std::string_view, std::string_view>;

// A call of a variadic function with the elements of the last argument in its place.
struct SpreadCall {
  Expr call;
  std::vector<Datum> args;
};

// Returns nullopt if the function is not called because of a NULL.
std::optional<SpreadCall> Spread(const CallFrame& f) {
  const std::string_view name = f.call->function->name;
  const size_t last = f.size - 1;
  // format() alone takes NULL for an empty list.
  if (f.arg(last).is_null() && name != "format") return std::nullopt;
  SpreadCall spread{*f.call, {f.args, f.args + last}};
  Expr& call = spread.call;
  call.function = *std::ranges::find_if(FindFunctions(name), &FunctionDef::variadic);
  call.args.pop_back();
  if (!f.arg(last).is_null()) {
    const std::vector<Datum>& elements = f.arg(last).as_array().elements;
    spread.args.insert(spread.args.end(), elements.begin(), elements.end());
    call.args.resize(spread.args.size(), MakeConstant(Type{ElementOf(f.arg_type(last).id)}, {}));
  }
  if (call.function->strict && std::ranges::any_of(spread.args, &Datum::is_null))
    return std::nullopt;
  return spread;
}

Datum SpreadArray(CallFrame& f) {
  const std::optional<SpreadCall> spread = Spread(f);
  if (!spread.has_value()) return Datum::Null();
  CallFrame frame{spread->args.data(), spread->args.size(), &spread->call, f.context};
  return spread->call.function->kernel(frame);
}

std::unique_ptr<SetGenerator> SpreadArrayOfSet(CallFrame& f) {
  const std::optional<SpreadCall> spread = Spread(f);
  if (!spread.has_value()) return GenerateRows(std::make_shared<const std::vector<Row>>());
  CallFrame frame{spread->args.data(), spread->args.size(), &spread->call, f.context};
  return spread->call.function->set_kernel(frame);
}

template <int kSign>
Datum ExtremeOfTwo(CallFrame& f) {
  return f.arg(Compare(f.arg_type(0).id, f.arg(0), f.arg(1)) * kSign > 0 ? 0 : 1);
}

// How the names of functions on two values of the type begin; empty: it has none here.
std::string_view FunctionPrefix(TypeId type) {
  using enum TypeId;
  static const auto* const prefixes =
      new std::map<TypeId, std::string_view>{{kInt2, "int2"},
                                             {kInt4, "int4"},
                                             {kInt8, "int8"},
                                             {kFloat4, "float4"},
                                             {kFloat8, "float8"},
                                             {kNumeric, "numeric_"},
                                             {kText, "text_"},
                                             {kBool, "bool"},
                                             {kOid, "oid"},
                                             {kDate, "date_"},
                                             {kInterval, "interval_"},
                                             {kTimestamp, "timestamp_"},
                                             {kTimestampTz, "timestamptz_"}};
  const auto it = prefixes->find(type);
  return it == prefixes->end() ? "" : it->second;
}

std::string ScalarOperatorName(const FunctionDef& op) {
  static const auto* const words =
      new OperatorWords{{"+", "pl"},  {"-", "mi"},  {"*", "mul"}, {"/", "div"}, {"%", "mod"},
                        {"=", "eq"},  {"<>", "ne"}, {"<", "lt"},  {"<=", "le"}, {">", "gt"},
                        {">=", "ge"}, {"&", "and"}, {"|", "or"},  {"#", "xor"}, {"||", "cat"}};
  static const auto* const irregular = new OperatorWords{{"numeric_pl", "numeric_add"},
                                                         {"numeric_mi", "numeric_sub"},
                                                         {"text_eq", "texteq"},
                                                         {"text_ne", "textne"},
                                                         {"text_cat", "textcat"}};
  const std::string_view prefix = FunctionPrefix(op.params[0]);
  const auto word = words->find(op.name);
  if (prefix.empty() || op.params[0] != op.params[1] || word == words->end()) return "";
  const std::string name = std::string(prefix) + std::string(word->second);
  if (name == "text_mod") return "";  // pg_trgm's similarity
  const auto other = irregular->find(name);
  return other == irregular->end() ? name : std::string(other->second);
}

std::string RangeOperatorName(const FunctionDef& op) {
  static const auto* const words = new OperatorWords{
      {"@>", "contains"}, {"<@", "contained_by"}, {"&&", "overlaps"},  {"<<", "before"},
      {">>", "after"},    {"&<", "overleft"},     {"&>", "overright"}, {"-|-", "adjacent"},
      {"+", "union"},     {"*", "intersect"},     {"-", "minus"}};
  const auto family = [](TypeId type) -> std::string {
    const std::string name = FormatType(type);
    if (name.ends_with("multirange")) return "multirange";
    return name.ends_with("range") ? "range" : "elem";
  };
  const std::string left = family(op.params[0]);
  const std::string right = family(op.params[1]);
  const auto word = words->find(op.name);
  if (word == words->end() || (left == "elem" && right == "elem")) return "";
  const std::string name = left + "_" + std::string(word->second);
  const bool plain = left == right && (left == "range" || op.result != TypeId::kBool);
  return plain ? name : name + "_" + right;
}

}  // namespace

void DeriveFunctions(const FunctionDef& def, std::deque<DerivedFunction>* out) {
  const TypeId last = def.variadic ? def.params.back() : TypeId::kInvalid;
  if (last == TypeId::kAny || last == TypeId::kText || IsRange(last)) {
    FunctionDef& twin = out->emplace_back(DerivedFunction{VariadicKey(def.name), def}).def;
    twin.params.back() = last == TypeId::kAny ? TypeId::kAnyArray : ArrayOf(last);
    twin.variadic = false;
    twin.strict = false;
    if (def.set_kernel == nullptr) {
      twin.kernel = SpreadArray;
    } else {
      twin.set_kernel = SpreadArrayOfSet;
    }
  }
  if (!def.is_operator || def.params.size() != 2) return;
  const auto add = [&](std::string name, TypeId result, Kernel kernel) {
    if (name.empty()) return;
    DerivedFunction& added = out->emplace_back(DerivedFunction{std::move(name), {}});
    added.def = {.name = added.key, .params = def.params, .result = result, .kernel = kernel};
    added.def.strict = def.strict;
    added.def.for_own_ranges = def.for_own_ranges;
    added.def.volatility = def.volatility;
  };
  const std::string scalar = ScalarOperatorName(def);
  add(scalar.empty() ? RangeOperatorName(def) : scalar, def.result, def.kernel);
  if (def.name == "<" && !scalar.empty() && def.params[0] != TypeId::kBool) {
    const std::string prefix(FunctionPrefix(def.params[0]));
    add(prefix + "larger", def.params[0], ExtremeOfTwo<1>);
    add(prefix + "smaller", def.params[0], ExtremeOfTwo<-1>);
  }
}

bool TakesVariadicArray(const FunctionDef& def) {
  return def.kernel == SpreadArray;
}

}  // namespace steno::sql
