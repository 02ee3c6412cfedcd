// count, sum, avg, min, max, bool_and and their kin.
#include <cmath>
#include <deque>
#include <optional>
#include <utility>

#include "sql/expr/aggregates/aggregate_lists.h"
#include "sql/expr/aggregates/float_moments.h"
#include "sql/expr/function.h"
#include "sql/types/bit_string.h"
#include "sql/types/compare.h"
#include "sql/types/datetime/datetime_functions.h"
#include "sql/types/errors.h"
#include "sql/types/lsn.h"
#include "sql/types/money.h"
#include "sql/types/network/network.h"
#include "sql/types/numeric/numeric.h"
#include "sql/types/text/citext.h"
#include "sql/types/values.h"

namespace steno::sql {
namespace {

using enum TypeId;

// Adds many values without a virtual call for each.
template <typename Own>
class AccumulatorOf : public Accumulator {
 public:
  SqlStatus AddAll(std::span<const Datum> values, EvalContext& context) final {
    for (const Datum& value : values) {
      RETURN_IF_ERROR(static_cast<Own*>(this)->Own::Add({&value, 1}, context));
    }
    return {};
  }
};

class CountAggregate final : public AccumulatorOf<CountAggregate> {
 public:
  SqlStatus Add(std::span<const Datum> args, EvalContext&) override {
    if (args.empty() || !args[0].is_null()) ++count_;
    return {};
  }
  SqlResult<Datum> Finish(EvalContext&) override { return Datum::Int(count_); }
  bool Remove(std::span<const Datum> args) override {
    if (args.empty() || !args[0].is_null()) --count_;
    return true;
  }

 private:
  int64_t count_ = 0;
};

// Sums of integers are exact in 128 bits; what comes out is int8, money or numeric.
class IntSum final : public AccumulatorOf<IntSum> {
 public:
  IntSum(bool average, TypeId result) : average_(average), result_(result) {}
  SqlStatus Add(std::span<const Datum> args, EvalContext&) override {
    if (args[0].is_null()) return {};
    sum_ += args[0].as_int();
    ++count_;
    return {};
  }
  SqlResult<Datum> Finish(EvalContext&) override {
    if (count_ == 0) return Datum::Null();
    if (average_) {
      ASSIGN_OR_RETURN(const Numeric sum, Wide());
      ASSIGN_OR_RETURN(const Numeric quotient, Numeric::Divide(sum, Numeric(count_)));
      return Datum::FromNumeric(quotient);
    }
    if (result_ != kNumeric) {
      if (sum_ != static_cast<int64_t>(sum_)) return errors::OutOfRange(result_);
      return Datum::Int(static_cast<int64_t>(sum_));
    }
    ASSIGN_OR_RETURN(const Numeric sum, Wide());
    return Datum::FromNumeric(sum);
  }
  bool Remove(std::span<const Datum> args) override {
    if (args[0].is_null()) return true;
    sum_ -= args[0].as_int();
    --count_;
    return true;
  }

 private:
  SqlResult<Numeric> Wide() const {
    constexpr int64_t kBase = int64_t{1} << 40;
    ASSIGN_OR_RETURN(
        const Numeric high,
        Numeric::Multiply(Numeric(static_cast<int64_t>(sum_ / kBase)), Numeric(kBase)));
    return Numeric::Add(high, Numeric(static_cast<int64_t>(sum_ % kBase)));
  }

  __int128 sum_ = 0;
  int64_t count_ = 0;
  bool average_;
  TypeId result_;
};

class NumericSum final : public AccumulatorOf<NumericSum> {
 public:
  explicit NumericSum(bool average) : average_(average) {}
  SqlStatus Add(std::span<const Datum> args, EvalContext&) override {
    if (args[0].is_null()) return {};
    const Numeric x = args[0].as_numeric();
    ASSIGN_OR_RETURN(sum_, Numeric::Add(sum_, x));
    ++count_;
    if (x.scale() > scale_) scale_ = x.scale(), with_scale_ = 0;
    if (x.scale() == scale_) ++with_scale_;
    return {};
  }
  SqlResult<Datum> Finish(EvalContext&) override {
    if (count_ == 0) return Datum::Null();
    if (!average_) return Datum::FromNumeric(sum_);
    ASSIGN_OR_RETURN(const Numeric quotient, Numeric::Divide(sum_, Numeric(count_)));
    return Datum::FromNumeric(quotient);
  }
  // Not the last one with the most digits behind the point, which the sum would go on to show.
  bool Remove(std::span<const Datum> args) override {
    if (args[0].is_null()) return true;
    const Numeric x = args[0].as_numeric();
    const bool shown = scale_ > 0 && x.scale() == scale_ && with_scale_ == 1;
    if (!x.is_finite() || shown) return false;
    SqlResult<Numeric> rest = Numeric::Subtract(sum_, x);
    if (!rest.has_value()) return false;
    sum_ = *std::move(rest);
    --count_;
    if (x.scale() == scale_) --with_scale_;
    return true;
  }

 private:
  Numeric sum_;
  int64_t count_ = 0;
  int scale_ = 0;           // the largest of all values
  int64_t with_scale_ = 0;  // how many have it
  bool average_;
};

// Adds in the width of the values, from the first one on, as the operator + does.
template <typename Float>
class FloatSum final : public AccumulatorOf<FloatSum<Float>> {
 public:
  SqlStatus Add(std::span<const Datum> args, EvalContext&) override {
    if (args[0].is_null()) return {};
    const auto x = static_cast<Float>(args[0].as_double());
    const Float sum = seen_ ? sum_ + x : x;
    if (seen_ && std::isinf(sum) && !std::isinf(sum_) && !std::isinf(x)) return FloatOverflow();
    sum_ = sum;
    seen_ = true;
    return {};
  }
  SqlResult<Datum> Finish(EvalContext&) override {
    return seen_ ? Datum::Double(static_cast<double>(sum_)) : Datum::Null();
  }

 private:
  Float sum_ = 0;
  bool seen_ = false;
};

class FloatAverage final : public AccumulatorOf<FloatAverage> {
 public:
  SqlStatus Add(std::span<const Datum> args, EvalContext&) override {
    if (args[0].is_null()) return {};
    return moments_.Add(args[0].as_double());
  }
  SqlResult<Datum> Finish(EvalContext&) override {
    return moments_.count == 0 ? Datum::Null() : Datum::Double(moments_.sum / moments_.count);
  }

 private:
  FloatMoments moments_;
};

class IntervalSum final : public Accumulator {
 public:
  explicit IntervalSum(bool average) : average_(average) {}
  SqlStatus Add(std::span<const Datum> args, EvalContext&) override {
    if (args[0].is_null()) return {};
    ASSIGN_OR_RETURN(sum_, kernels::IntervalAdd(sum_, args[0]));
    ++count_;
    return {};
  }
  SqlResult<Datum> Finish(EvalContext&) override {
    if (count_ == 0) return Datum::Null();
    if (!average_) return sum_;
    return kernels::IntervalDivide(sum_, Datum::Double(static_cast<double>(count_)));
  }
  bool Remove(std::span<const Datum> args) override {
    if (args[0].is_null()) return true;
    SqlResult<Datum> rest = kernels::IntervalSubtract(sum_, args[0]);
    if (!rest.has_value()) return false;
    sum_ = *std::move(rest);
    --count_;
    return true;
  }

 private:
  Datum sum_ = Datum::FromInterval(Interval{});
  int64_t count_ = 0;
  bool average_;
};

// What MinMax keeps where values leave it again.
// The values that may yet be the best, with their numbers; each beats all behind it.
struct Sliding {
  std::deque<std::pair<int64_t, Datum>> candidates;
  int64_t added = 0;
  int64_t removed = 0;
};

class MinMax final : public AccumulatorOf<MinMax> {
 public:
  MinMax(TypeId type, bool max)
      : type_(type),
        compare_(ComparatorFor(type)),
        max_(max),
        last_(type == kNumeric || type == kFloat4 || type == kFloat8 || type == kInterval) {}
  SqlStatus Add(std::span<const Datum> args, EvalContext&) override {
    if (args[0].is_null()) return {};
    if (sliding_.has_value()) {
      // What a later value beats never comes out again.
      while (!sliding_->candidates.empty() && Beats(args[0], sliding_->candidates.back().second)) {
        sliding_->candidates.pop_back();
      }
      sliding_->candidates.emplace_back(sliding_->added++, args[0]);
    } else if (best_.is_null() || Beats(args[0], best_)) {
      best_ = args[0];
    }
    return {};
  }
  SqlResult<Datum> Finish(EvalContext&) override {
    if (!sliding_.has_value()) return best_;
    return sliding_->candidates.empty() ? Datum::Null() : sliding_->candidates.front().second;
  }
  void ExpectRemovals() override { sliding_.emplace(); }
  bool Remove(std::span<const Datum> args) override {
    if (!sliding_.has_value()) return false;
    if (args[0].is_null()) return true;
    auto& candidates = sliding_->candidates;
    if (candidates.front().first == sliding_->removed) candidates.pop_front();
    ++sliding_->removed;
    return true;
  }
  size_t HeapBytes() const override { return best_.HeapBytes(); }

 private:
  bool Beats(const Datum& value, const Datum& best) const {
    const int sign = compare_(type_, value, best);
    return (max_ ? sign > 0 : sign < 0) || (last_ && sign == 0);
  }

  TypeId type_;
  CompareFn compare_;
  bool max_;
  bool last_;  // of values that are equal and print differently, 1.0 and 1.00, the last one counts
  Datum best_;
  std::optional<Sliding> sliding_;
};

class BoolJunction final : public Accumulator {
 public:
  explicit BoolJunction(bool conjunction) : conjunction_(conjunction) {}
  SqlStatus Add(std::span<const Datum> args, EvalContext&) override {
    Tally(args[0], 1);
    return {};
  }
  SqlResult<Datum> Finish(EvalContext&) override {
    if (values_ == 0) return Datum::Null();
    return Datum::Bool(conjunction_ ? true_ == values_ : true_ > 0);
  }
  bool Remove(std::span<const Datum> args) override {
    Tally(args[0], -1);
    return true;
  }

 private:
  void Tally(const Datum& value, int64_t by) {
    if (value.is_null()) return;
    values_ += by;
    if (value.as_bool()) true_ += by;
  }

  bool conjunction_;
  int64_t values_ = 0;
  int64_t true_ = 0;
};

enum class BitOp { kAnd, kOr, kXor };

class Bits final : public Accumulator {
 public:
  explicit Bits(BitOp op) : op_(op) {}
  SqlStatus Add(std::span<const Datum> args, EvalContext&) override {
    if (args[0].is_null()) return {};
    const int64_t x = args[0].as_int();
    if (!bits_.has_value()) {
      bits_ = x;
    } else {
      bits_ = op_ == BitOp::kAnd ? *bits_ & x : op_ == BitOp::kOr ? *bits_ | x : *bits_ ^ x;
    }
    return {};
  }
  SqlResult<Datum> Finish(EvalContext&) override {
    return bits_.has_value() ? Datum::Int(*bits_) : Datum::Null();
  }

 private:
  BitOp op_;
  std::optional<int64_t> bits_;
};

// Combines the values with an operator of their type.
class OperatorFold final : public Accumulator {
 public:
  explicit OperatorFold(const FunctionDef* op) : op_(op) {}
  SqlStatus Add(std::span<const Datum> args, EvalContext& context) override {
    if (args[0].is_null()) return {};
    const Datum operands[] = {result_, args[0]};
    CallFrame frame{operands, 2, nullptr, context};
    result_ = result_.is_null() ? args[0] : op_->kernel(frame);
    if (std::exchange(context.failed, false)) return std::move(context.error);
    return {};
  }
  SqlResult<Datum> Finish(EvalContext&) override { return result_; }
  size_t HeapBytes() const override { return result_.HeapBytes(); }

 private:
  const FunctionDef* op_;
  Datum result_;
};

class AnyValue final : public Accumulator {
 public:
  SqlStatus Add(std::span<const Datum> args, EvalContext&) override {
    if (value_.is_null()) value_ = args[0];
    return {};
  }
  SqlResult<Datum> Finish(EvalContext&) override { return value_; }
  size_t HeapBytes() const override { return value_.HeapBytes(); }

 private:
  Datum value_;
};

using Types = std::span<const Type>;

AccumulatorPtr MakeCount(Types, Type) {
  return std::make_unique<CountAggregate>();
}
template <bool kAverage>
AccumulatorPtr MakeSum(Types types, Type result) {
  switch (types[0].id) {
    case kNumeric:
      return std::make_unique<NumericSum>(kAverage);
    case kFloat4:
      if constexpr (kAverage) return std::make_unique<FloatAverage>();
      return std::make_unique<FloatSum<float>>();
    case kFloat8:
      if constexpr (kAverage) return std::make_unique<FloatAverage>();
      return std::make_unique<FloatSum<double>>();
    case kInterval:
      return std::make_unique<IntervalSum>(kAverage);
    default:
      return std::make_unique<IntSum>(kAverage, result.id);
  }
}
template <bool kMax>
AccumulatorPtr MakeMinMax(Types types, Type) {
  return std::make_unique<MinMax>(types[0].id, kMax);
}
template <BitOp kOp>
AccumulatorPtr MakeBits(Types, Type) {
  return std::make_unique<Bits>(kOp);
}
template <char kOperator>
AccumulatorPtr MakeBitStringFold(Types, Type) {
  const char name = kOperator;
  return std::make_unique<OperatorFold>(FindOperatorExact({&name, 1}, kBitType, kBitType));
}
AccumulatorPtr MakeAnyValue(Types, Type) {
  return std::make_unique<AnyValue>();
}
template <bool kConjunction>
AccumulatorPtr MakeJunction(Types, Type) {
  return std::make_unique<BoolJunction>(kConjunction);
}

}  // namespace

void AddBasicAggregates(AggregateList* out) {
  out->push_back({"count", {}, kInt8, MakeCount});
  out->push_back({"count", {kAny}, kInt8, MakeCount});
  const std::pair<TypeId, TypeId> sums[] = {
      {kInt2, kInt8},     {kInt4, kInt8},     {kInt8, kNumeric},     {kNumeric, kNumeric},
      {kFloat4, kFloat4}, {kFloat8, kFloat8}, {kInterval, kInterval}};
  for (auto [from, to] : sums) out->push_back({"sum", {from}, to, MakeSum<false>});
  const std::pair<TypeId, TypeId> averages[] = {
      {kInt2, kNumeric},  {kInt4, kNumeric},  {kInt8, kNumeric},     {kNumeric, kNumeric},
      {kFloat4, kFloat8}, {kFloat8, kFloat8}, {kInterval, kInterval}};
  for (auto [from, to] : averages) out->push_back({"avg", {from}, to, MakeSum<true>});
  for (TypeId type : {kInt2,       kInt4,   kInt8, kNumeric,  kFloat4,  kFloat8,    kText,
                      kCitextType, kBpchar, kDate, kTime,     kTimeTz,  kTimestamp, kTimestampTz,
                      kInterval,   kOid,    kTid,  kAnyArray, kAnyEnum, kInetType}) {
    out->push_back({"min", {type}, type, MakeMinMax<false>});
    out->push_back({"max", {type}, type, MakeMinMax<true>});
  }
  out->push_back({"bool_and", {kBool}, kBool, MakeJunction<true>});
  out->push_back({"every", {kBool}, kBool, MakeJunction<true>});
  out->push_back({"bool_or", {kBool}, kBool, MakeJunction<false>});
  for (TypeId type : {kInt2, kInt4, kInt8}) {
    out->push_back({"bit_and", {type}, type, MakeBits<BitOp::kAnd>});
    out->push_back({"bit_or", {type}, type, MakeBits<BitOp::kOr>});
    out->push_back({"bit_xor", {type}, type, MakeBits<BitOp::kXor>});
  }
}

void AddMoreAggregates(AggregateList* out) {
  out->push_back({"any_value", {kAnyElement}, kAnyElement, MakeAnyValue});
  out->push_back({"sum", {kMoneyType}, kMoneyType, MakeSum<false>});
  for (TypeId type : {kMoneyType, kBytea, kLsnType, kRecord}) {
    out->push_back({"min", {type}, type, MakeMinMax<false>});
    out->push_back({"max", {type}, type, MakeMinMax<true>});
  }
  out->push_back({"bit_and", {kBitType}, kBitType, MakeBitStringFold<'&'>});
  out->push_back({"bit_or", {kBitType}, kBitType, MakeBitStringFold<'|'>});
  out->push_back({"bit_xor", {kBitType}, kBitType, MakeBitStringFold<'#'>});
}

}  // namespace steno::sql
