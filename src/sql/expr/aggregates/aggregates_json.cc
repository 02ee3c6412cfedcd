// Aggregates that make JSON of all values: json_agg, json_object_agg and jsonb's.
#include <set>
#include <string>
#include <utility>

#include "sql/expr/aggregates/aggregate_lists.h"
#include "sql/types/compare.h"
#include "sql/types/errors.h"
#include "sql/types/io.h"
#include "sql/types/json/json.h"
#include "sql/types/json/json_build.h"

namespace steno::sql {
namespace {

using enum TypeId;
using Types = std::span<const Type>;

// The text so far, without the closing bracket.
class JsonText : public Accumulator {
 public:
  JsonText(Types types, Type result)
      : types_(types.begin(), types.end()), is_jsonb_(result.id == kJsonb) {}

  SqlResult<Datum> Finish(EvalContext&) override { return Value(); }
  SqlResult<Datum> Value(EvalContext&) override { return Value(); }
  size_t HeapBytes() const override { return text_.capacity(); }

 protected:
  virtual const char* closing() const = 0;

  std::vector<Type> types_;
  std::string text_;

 private:
  SqlResult<Datum> Value() const {
    if (text_.empty()) return Datum::Null();
    const std::string json = text_ + closing();
    if (!is_jsonb_) return Datum::String(json);
    ASSIGN_OR_RETURN(const std::string normal, NormalizeJsonb(json));
    return Datum::String(normal);
  }

  bool is_jsonb_;
};

template <bool kSkipsNulls>
class JsonAgg : public JsonText {
 public:
  static constexpr size_t kArguments = 1;
  using JsonText::JsonText;
  SqlStatus Add(std::span<const Datum> args, EvalContext& context) override {
    if (text_.empty()) text_ = "[";
    if (kSkipsNulls && args[0].is_null()) return {};
    const bool first = text_ == "[";
    if (!first) text_ += ", ";
    const bool structured = !args[0].is_null() && (args[0].kind() == Datum::Kind::kRecord ||
                                                   args[0].kind() == Datum::Kind::kArray);
    if (structured && !first) text_ += "\n ";
    return AppendAsJson(types_[0], args[0], *context.settings, &text_);
  }

 protected:
  const char* closing() const override { return "]"; }
};

template <bool kSkipsNulls, bool kUniqueKeys>
class JsonObjectAgg : public JsonText {
 public:
  static constexpr size_t kArguments = 2;
  using JsonText::JsonText;
  SqlStatus Add(std::span<const Datum> args, EvalContext& context) override {
    if (args[0].is_null()) return errors::InvalidParameterValue("field name must not be null");
    if (text_.empty()) text_ = "{ ";
    std::string key;
    SqlStatus scalar = AppendJsonKey(types_[0], args[0], *context.settings, &key);
    if (!scalar.has_value()) {
      // PostgreSQL refuses such a key, but stored views rely on json_object_agg taking its text.
      if (kSkipsNulls || kUniqueKeys) return scalar;
      ASSIGN_OR_RETURN(const std::string text, TextOut(types_[0], args[0], *context.settings));
      AppendJsonString(text, &key);
    }
    if (kUniqueKeys) {
      if (!keys_.insert(key).second)
        return errors::Make("22030", "duplicate JSON object key value: " + key);
      key_bytes_ += key.size() + 2 * sizeof(std::string);
    }
    if (kSkipsNulls && args[1].is_null()) return {};
    if (text_ != "{ ") text_ += ", ";
    text_ += key;
    text_ += " : ";
    return AppendAsJson(types_[1], args[1], *context.settings, &text_);
  }
  size_t HeapBytes() const override { return JsonText::HeapBytes() + key_bytes_; }

 protected:
  const char* closing() const override { return " }"; }

 private:
  std::set<std::string> keys_;
  size_t key_bytes_ = 0;
};

// DISTINCT over values that have a cast to json. A row has the converted arguments and then the
// original ones, and arrives next to the rows with equal originals.
template <typename T>
class DistinctBeforeCast final : public T {
 public:
  using T::T;
  SqlStatus Add(std::span<const Datum> args, EvalContext& context) override {
    bool repeats = !last_.empty();
    for (size_t i = T::kArguments; repeats && i < args.size(); ++i)
      repeats = CompareNullsLast(this->types_[i].id, last_[i], args[i]) == 0;
    if (repeats) return {};
    last_.assign(args.begin(), args.end());
    return T::Add(args, context);
  }

 private:
  std::vector<Datum> last_;
};

template <typename T>
AccumulatorPtr Make(Types types, Type result) {
  if (types.size() > T::kArguments) return std::make_unique<DistinctBeforeCast<T>>(types, result);
  return std::make_unique<T>(types, result);
}

}  // namespace

void AddJsonAggregates(AggregateList* out) {
  out->push_back({"json_agg", {kAny}, kJson, Make<JsonAgg<false>>});
  out->push_back({"jsonb_agg", {kAny}, kJsonb, Make<JsonAgg<false>>});
  out->push_back({"json_object_agg", {kAny, kAny}, kJson, Make<JsonObjectAgg<false, false>>});
  out->push_back({"jsonb_object_agg", {kAny, kAny}, kJsonb, Make<JsonObjectAgg<false, false>>});
  const size_t first_added = out->size();
  out->push_back({"json_agg_strict", {kAny}, kJson, Make<JsonAgg<true>>});
  out->push_back({"json_object_agg_strict", {kAny, kAny}, kJson, Make<JsonObjectAgg<true, false>>});
  out->push_back({"json_object_agg_unique", {kAny, kAny}, kJson, Make<JsonObjectAgg<false, true>>});
  out->push_back(
      {"json_object_agg_unique_strict", {kAny, kAny}, kJson, Make<JsonObjectAgg<true, true>>});
  out->push_back({"jsonb_agg_strict", {kAny}, kJsonb, Make<JsonAgg<true>>});
  out->push_back(
      {"jsonb_object_agg_strict", {kAny, kAny}, kJsonb, Make<JsonObjectAgg<true, false>>});
  out->push_back(
      {"jsonb_object_agg_unique", {kAny, kAny}, kJsonb, Make<JsonObjectAgg<false, true>>});
  out->push_back(
      {"jsonb_object_agg_unique_strict", {kAny, kAny}, kJsonb, Make<JsonObjectAgg<true, true>>});
  for (size_t i = first_added; i < out->size(); ++i)
    (*out)[i].added_in = ClusterFormat::kBoundRoutines;
}

}  // namespace steno::sql
