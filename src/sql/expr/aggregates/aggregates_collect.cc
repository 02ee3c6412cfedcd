// Aggregates that keep all values: string_agg, array_agg.
#include <string>
#include <utility>

#include "sql/expr/aggregates/aggregate_lists.h"
#include "sql/types/errors.h"
#include "sql/types/values.h"

namespace steno::sql {
namespace {

using enum TypeId;

class StringAgg final : public Accumulator {
 public:
  SqlStatus Add(std::span<const Datum> args, EvalContext&) override {
    if (args[0].is_null()) return {};
    if (seen_ && !args[1].is_null()) text_ += args[1].as_string();
    text_ += args[0].as_string();
    seen_ = true;
    return {};
  }
  SqlResult<Datum> Finish(EvalContext&) override {
    if (!seen_) return Datum::Null();
    return Datum::String(std::exchange(text_, std::string()));
  }
  SqlResult<Datum> Value(EvalContext&) override {
    return seen_ ? Datum::String(text_) : Datum::Null();
  }
  size_t HeapBytes() const override { return text_.capacity(); }

 private:
  std::string text_;
  bool seen_ = false;
};

class ArrayAgg final : public Accumulator {
 public:
  explicit ArrayAgg(TypeId element) : element_(element) {}
  SqlStatus Add(std::span<const Datum> args, EvalContext&) override {
    bytes_ += sizeof(Datum) + args[0].HeapBytes();
    values_.push_back(args[0]);
    return {};
  }
  SqlResult<Datum> Finish(EvalContext&) override {
    if (values_.empty()) return Datum::Null();
    return Datum::FromArray(ArrayValue::Of(element_, std::move(values_)));
  }
  SqlResult<Datum> Value(EvalContext&) override {
    if (values_.empty()) return Datum::Null();
    return Datum::FromArray(ArrayValue::Of(element_, values_));
  }
  size_t HeapBytes() const override { return bytes_; }

 private:
  TypeId element_;
  std::vector<Datum> values_;
  size_t bytes_ = 0;
};

// Arrays of one shape become one with a dimension more.
class ArrayOfArrays final : public Accumulator {
 public:
  SqlStatus Add(std::span<const Datum> args, EvalContext&) override {
    if (args[0].is_null()) return errors::NullNotAllowed("cannot accumulate null arrays");
    const ArrayValue& next = args[0].as_array();
    if (next.dimensions.empty()) return Mismatch("cannot accumulate empty arrays");
    if (count_ == 0) {
      if (next.dimensions.size() == kArrayDimensionsMax) {
        return errors::ProgramLimitExceeded(
            "number of array dimensions (" + std::to_string(kArrayDimensionsMax + 1) +
            ") exceeds the maximum allowed (" + std::to_string(kArrayDimensionsMax) + ")");
      }
      all_.element = next.element;
      all_.dimensions = next.dimensions;
    }
    if (next.dimensions != all_.dimensions) {
      return Mismatch("cannot accumulate arrays of different dimensionality");
    }
    for (const Datum& element : next.elements) {
      bytes_ += sizeof(Datum) + element.HeapBytes();
      all_.elements.push_back(element);
    }
    ++count_;
    return {};
  }
  SqlResult<Datum> Finish(EvalContext&) override {
    if (count_ == 0) return Datum::Null();
    ArrayValue out = all_;
    out.dimensions.insert(out.dimensions.begin(), ArrayValue::Dimension{.length = count_});
    return Datum::FromArray(std::move(out));
  }
  size_t HeapBytes() const override { return bytes_; }

 private:
  static SqlError Mismatch(std::string message) {
    return errors::Make(sqlstate::kArraySubscriptError, std::move(message));
  }

  ArrayValue all_;  // without the dimension that counts the arrays
  int32_t count_ = 0;
  size_t bytes_ = 0;
};

using Types = std::span<const Type>;

class ArgumentRows final : public Accumulator {
 public:
  explicit ArgumentRows(Types types) : types_(types.begin(), types.end()) {}
  SqlStatus Add(std::span<const Datum> args, EvalContext& context) override {
    const Datum row = Datum::FromRecord({types_, {args.begin(), args.end()}});
    return rows_.Add(std::span(&row, 1), context);
  }
  SqlResult<Datum> Finish(EvalContext& context) override { return rows_.Finish(context); }
  SqlResult<Datum> Value(EvalContext& context) override { return rows_.Value(context); }
  size_t HeapBytes() const override { return rows_.HeapBytes(); }

 private:
  const std::vector<Type> types_;
  ArrayAgg rows_{kRecord};
};

AccumulatorPtr MakeArgumentRows(Types types, Type) {
  return std::make_unique<ArgumentRows>(types);
}
AccumulatorPtr MakeStringAgg(Types, Type) {
  return std::make_unique<StringAgg>();
}
AccumulatorPtr MakeArrayAgg(Types types, Type) {
  return std::make_unique<ArrayAgg>(types[0].id);
}
AccumulatorPtr MakeArrayOfArrays(Types, Type) {
  return std::make_unique<ArrayOfArrays>();
}

}  // namespace

const AggregateDef* CollectArguments() {
  static const auto* const def = new AggregateDef{"collect", {}, kRecordArray, MakeArgumentRows};
  return def;
}

void AddCollectingAggregates(AggregateList* out) {
  out->push_back({"string_agg", {kText, kText}, kText, MakeStringAgg});
  out->push_back({"string_agg", {kBytea, kBytea}, kBytea, MakeStringAgg});
  out->push_back({"array_agg", {kAnyNonArray}, kAnyArray, MakeArrayAgg});
  out->push_back({"array_agg", {kAnyArray}, kAnyArray, MakeArrayOfArrays});
}

}  // namespace steno::sql
