// stddev, variance, correlation and regression.
#include <cmath>
#include <initializer_list>

#include "sql/expr/aggregates/aggregate_lists.h"
#include "sql/expr/aggregates/float_moments.h"
#include "sql/types/numeric/numeric.h"
#include "sql/types/numeric/numeric_math.h"

namespace steno::sql {
namespace {

using enum TypeId;

enum class Spread { kVariancePop, kVarianceSample, kStddevPop, kStddevSample };

bool IsSample(Spread s) {
  return s == Spread::kVarianceSample || s == Spread::kStddevSample;
}
bool IsStddev(Spread s) {
  return s == Spread::kStddevPop || s == Spread::kStddevSample;
}

class FloatSpread final : public Accumulator {
 public:
  explicit FloatSpread(Spread spread) : spread_(spread) {}
  SqlStatus Add(std::span<const Datum> args, EvalContext&) override {
    if (args[0].is_null()) return {};
    return moments_.Add(args[0].as_double());
  }
  SqlResult<Datum> Finish(EvalContext&) override {
    const double divisor = IsSample(spread_) ? moments_.count - 1 : moments_.count;
    if (divisor <= 0) return Datum::Null();
    const double variance = moments_.squares / divisor;
    return Datum::Double(IsStddev(spread_) ? std::sqrt(variance) : variance);
  }

 private:
  Spread spread_;
  FloatMoments moments_;
};

// (n * sum(x^2) - sum(x)^2) / (n * (n or n - 1)), exact up to the division, as PostgreSQL.
class NumericSpread final : public Accumulator {
 public:
  NumericSpread(Spread spread, bool from_int) : spread_(spread), from_int_(from_int) {}
  SqlStatus Add(std::span<const Datum> args, EvalContext&) override {
    if (args[0].is_null()) return {};
    const Numeric x = from_int_ ? Numeric(args[0].as_int()) : args[0].as_numeric();
    ASSIGN_OR_RETURN(sum_, Numeric::Add(sum_, x));
    ASSIGN_OR_RETURN(const Numeric square, Numeric::Multiply(x, x));
    ASSIGN_OR_RETURN(squares_, Numeric::Add(squares_, square));
    ++count_;
    return {};
  }
  SqlResult<Datum> Finish(EvalContext&) override {
    const int64_t divisor = IsSample(spread_) ? count_ - 1 : count_;
    if (divisor <= 0) return Datum::Null();
    ASSIGN_OR_RETURN(const Numeric n_squares, Numeric::Multiply(squares_, Numeric(count_)));
    ASSIGN_OR_RETURN(const Numeric sum_square, Numeric::Multiply(sum_, sum_));
    ASSIGN_OR_RETURN(const Numeric numerator, Numeric::Subtract(n_squares, sum_square));
    if (numerator.sign() <= 0 && numerator.is_finite()) return Datum::FromNumeric(Numeric(0));
    ASSIGN_OR_RETURN(const Numeric denominator,
                     Numeric::Multiply(Numeric(count_), Numeric(divisor)));
    ASSIGN_OR_RETURN(const Numeric variance, Numeric::Divide(numerator, denominator));
    if (!IsStddev(spread_)) return Datum::FromNumeric(variance);
    return Datum::FromNumeric(NumericSqrtAtScale(variance, variance.scale()));
  }
  // Only integers: of others the sums would go on to show the digits of what has left.
  bool Remove(std::span<const Datum> args) override {
    if (args[0].is_null()) return true;
    if (!from_int_) return false;
    const Numeric x(args[0].as_int());
    const SqlResult<Numeric> sum = Numeric::Subtract(sum_, x);
    const SqlResult<Numeric> square = Numeric::Multiply(x, x);
    if (!sum.has_value() || !square.has_value()) return false;
    const SqlResult<Numeric> squares = Numeric::Subtract(squares_, *square);
    if (!squares.has_value()) return false;
    sum_ = *sum;
    squares_ = *squares;
    --count_;
    return true;
  }

 private:
  Spread spread_;
  bool from_int_;
  int64_t count_ = 0;
  Numeric sum_;
  Numeric squares_;
};

enum class Regression {
  kCount,
  kSumXX,
  kSumYY,
  kSumXY,
  kAverageX,
  kAverageY,
  kR2,
  kSlope,
  kIntercept,
  kCovariancePop,
  kCovarianceSample,
  kCorrelation
};

// Over pairs of y and x, by the same recurrence as FloatMoments.
class FloatRegression final : public Accumulator {
 public:
  explicit FloatRegression(Regression wanted) : wanted_(wanted) {}

  SqlStatus Add(std::span<const Datum> args, EvalContext&) override {
    if (args[0].is_null() || args[1].is_null()) return {};
    // regr_count looks at no value, so none can overflow it.
    const double y = wanted_ == Regression::kCount ? 0 : args[0].as_double();
    const double x = wanted_ == Regression::kCount ? 0 : args[1].as_double();
    const double before = x_.count;
    RETURN_IF_ERROR(y_.Add(y));
    RETURN_IF_ERROR(x_.Add(x));
    if (before == 0) {
      if (!std::isfinite(x) || !std::isfinite(y)) products_ = std::nan("");
      return {};
    }
    const double count = x_.count;
    products_ += (x * count - x_.sum) * (y * count - y_.sum) / (count * before);
    return {};
  }

  SqlResult<Datum> Finish(EvalContext&) override {
    const double n = x_.count;
    if (wanted_ == Regression::kCount) return Datum::Int(static_cast<int64_t>(n));
    if (n < (wanted_ == Regression::kCovarianceSample ? 2 : 1)) return Datum::Null();
    return ValueOf(n);
  }

 private:
  Datum ValueOf(double n) const {
    const double xx = x_.squares;
    const double yy = y_.squares;
    const double xy = products_;
    switch (wanted_) {
      case Regression::kSumXX:
        return Datum::Double(xx);
      case Regression::kSumYY:
        return Datum::Double(yy);
      case Regression::kSumXY:
        return Datum::Double(xy);
      case Regression::kAverageX:
        return Datum::Double(x_.sum / n);
      case Regression::kAverageY:
        return Datum::Double(y_.sum / n);
      case Regression::kCovariancePop:
        return Datum::Double(xy / n);
      case Regression::kCovarianceSample:
        return Datum::Double(xy / (n - 1));
      case Regression::kCorrelation:
        return xx == 0 || yy == 0 ? Datum::Null() : Datum::Double(xy / std::sqrt(xx * yy));
      default:
        break;
    }
    // A line needs two different x.
    if (xx == 0) return Datum::Null();
    if (wanted_ == Regression::kSlope) return Datum::Double(xy / xx);
    if (wanted_ == Regression::kIntercept) return Datum::Double((y_.sum - x_.sum * xy / xx) / n);
    return Datum::Double(yy == 0 ? 1 : xy * xy / (xx * yy));
  }

  Regression wanted_;
  FloatMoments x_;
  FloatMoments y_;
  double products_ = 0;  // of the distances to the means
};

using Types = std::span<const Type>;

template <Regression kWanted>
AccumulatorPtr MakeRegression(Types, Type) {
  return std::make_unique<FloatRegression>(kWanted);
}

template <Regression kWanted>
void AddRegression(std::string_view name, AggregateList* out) {
  const TypeId result = kWanted == Regression::kCount ? kInt8 : kFloat8;
  out->push_back({name, {kFloat8, kFloat8}, result, MakeRegression<kWanted>});
}

template <Spread kSpread>
AccumulatorPtr MakeSpread(Types types, Type result) {
  if (result.id == kFloat8) return std::make_unique<FloatSpread>(kSpread);
  return std::make_unique<NumericSpread>(kSpread, types[0].id != kNumeric);
}

template <Spread kSpread>
void AddSpread(std::initializer_list<std::string_view> names, AggregateList* out) {
  for (std::string_view name : names) {
    for (TypeId type : {kInt2, kInt4, kInt8, kNumeric}) {
      out->push_back({name, {type}, kNumeric, MakeSpread<kSpread>});
    }
    for (TypeId type : {kFloat4, kFloat8}) {
      out->push_back({name, {type}, kFloat8, MakeSpread<kSpread>});
    }
  }
}

}  // namespace

void AddStatisticAggregates(AggregateList* out) {
  AddSpread<Spread::kVariancePop>({"var_pop"}, out);
  AddSpread<Spread::kVarianceSample>({"var_samp", "variance"}, out);
  AddSpread<Spread::kStddevPop>({"stddev_pop"}, out);
  AddSpread<Spread::kStddevSample>({"stddev_samp", "stddev"}, out);
  AddRegression<Regression::kCount>("regr_count", out);
  AddRegression<Regression::kSumXX>("regr_sxx", out);
  AddRegression<Regression::kSumYY>("regr_syy", out);
  AddRegression<Regression::kSumXY>("regr_sxy", out);
  AddRegression<Regression::kAverageX>("regr_avgx", out);
  AddRegression<Regression::kAverageY>("regr_avgy", out);
  AddRegression<Regression::kR2>("regr_r2", out);
  AddRegression<Regression::kSlope>("regr_slope", out);
  AddRegression<Regression::kIntercept>("regr_intercept", out);
  AddRegression<Regression::kCovariancePop>("covar_pop", out);
  AddRegression<Regression::kCovarianceSample>("covar_samp", out);
  AddRegression<Regression::kCorrelation>("corr", out);
}

}  // namespace steno::sql
