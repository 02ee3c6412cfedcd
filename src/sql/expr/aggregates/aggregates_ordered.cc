// Aggregates with WITHIN GROUP: percentiles, the most frequent value, the place that a row would
// have. Their rows come in order: first the arguments before WITHIN GROUP, then the keys.
#include <cmath>
#include <string>
#include <utility>

#include "fmt/format.h"
#include "sql/expr/aggregates/aggregate_lists.h"
#include "sql/types/compare.h"
#include "sql/types/datetime/datetime_functions.h"
#include "sql/types/errors.h"
#include "sql/types/values.h"

namespace steno::sql {
namespace {

using enum TypeId;
using Types = std::span<const Type>;

class Percentile final : public Accumulator {
 public:
  Percentile(Types types, bool continuous) : type_(types[1]), continuous_(continuous) {}

  SqlStatus Add(std::span<const Datum> args, EvalContext&) override {
    fractions_ = args[0];
    if (args[1].is_null()) return {};
    bytes_ += sizeof(Datum) + args[1].HeapBytes();
    values_.push_back(args[1]);
    return {};
  }

  SqlResult<Datum> Finish(EvalContext&) override {
    if (fractions_.is_null() || values_.empty()) return Datum::Null();
    if (fractions_.kind() != Datum::Kind::kArray) return ValueAt(fractions_);
    const ArrayValue& fractions = fractions_.as_array();
    ArrayValue out;
    out.element = type_.id;
    out.dimensions = fractions.dimensions;
    for (const Datum& fraction : fractions.elements) {
      ASSIGN_OR_RETURN(out.elements.emplace_back(), ValueAt(fraction));
    }
    return Datum::FromArray(std::move(out));
  }
  size_t HeapBytes() const override { return bytes_; }

 private:
  SqlResult<Datum> ValueAt(const Datum& fraction) const {
    if (fraction.is_null()) return Datum::Null();
    const double part = fraction.as_double();
    if (!(part >= 0 && part <= 1)) {
      return errors::NumericOutOfRange(
          fmt::format("percentile value {:g} is not between 0 and 1", part));
    }
    const auto count = static_cast<double>(values_.size());
    if (!continuous_) {
      const double at = std::max(std::ceil(part * count), 1.0);
      return values_[static_cast<size_t>(at) - 1];
    }
    const double at = part * (count - 1);
    const Datum& low = values_[static_cast<size_t>(std::floor(at))];
    const Datum& high = values_[static_cast<size_t>(std::ceil(at))];
    return Between(low, high, at - std::floor(at));
  }

  SqlResult<Datum> Between(const Datum& low, const Datum& high, double part) const {
    if (part == 0) return low;
    if (type_.id == kFloat8) {
      return Datum::Double(low.as_double() + part * (high.as_double() - low.as_double()));
    }
    ASSIGN_OR_RETURN(const Datum distance, kernels::IntervalSubtract(high, low));
    ASSIGN_OR_RETURN(const Datum step, kernels::IntervalMultiply(distance, Datum::Double(part)));
    return kernels::IntervalAdd(step, low);
  }

  Type type_;
  bool continuous_;
  Datum fractions_;
  std::vector<Datum> values_;
  size_t bytes_ = 0;
};

// The first of the values that come most often.
class Mode final : public Accumulator {
 public:
  explicit Mode(TypeId type) : type_(type) {}

  SqlStatus Add(std::span<const Datum> args, EvalContext&) override {
    const Datum& value = args[0];
    if (value.is_null()) return {};
    if (current_.is_null() || Compare(type_, value, current_) != 0) {
      current_ = value;
      times_ = 0;
    }
    if (++times_ > most_times_) {
      most_times_ = times_;
      most_frequent_ = current_;
    }
    return {};
  }
  SqlResult<Datum> Finish(EvalContext&) override { return most_frequent_; }

 private:
  TypeId type_;
  Datum current_;
  int64_t times_ = 0;
  Datum most_frequent_;
  int64_t most_times_ = 0;
};

enum class Place { kRank, kDenseRank, kPercentRank, kCumeDist };

// Where the row of the arguments before WITHIN GROUP would stand.
class HypotheticalRow final : public Accumulator {
 public:
  HypotheticalRow(Types types, Place place) : place_(place) {
    for (size_t i = 0; i < types.size() / 2; ++i) types_.push_back(types[i].id);
  }

  void ExpectOrder(std::span<const AggregateOrder> order) override {
    order_.assign(order.begin(), order.end());
  }

  SqlStatus Add(std::span<const Datum> args, EvalContext&) override {
    const auto row = args.subspan(types_.size());
    const int place = Order(row, args.first(types_.size()));
    ++rows_;
    if (place == 0) ++equal_;
    if (place >= 0) return {};
    ++before_;
    if (last_.empty() || Order(last_, row) != 0) ++different_before_;
    last_.assign(row.begin(), row.end());
    return {};
  }

  SqlResult<Datum> Finish(EvalContext&) override {
    const auto rows = static_cast<double>(rows_);
    switch (place_) {
      case Place::kRank:
        return Datum::Int(before_ + 1);
      case Place::kDenseRank:
        return Datum::Int(different_before_ + 1);
      case Place::kPercentRank:
        return Datum::Double(rows_ == 0 ? 0 : static_cast<double>(before_) / rows);
      case Place::kCumeDist:
        break;
    }
    return Datum::Double(static_cast<double>(before_ + equal_ + 1) / (rows + 1));
  }

 private:
  // Negative: `a` comes before `b`.
  int Order(std::span<const Datum> a, std::span<const Datum> b) const {
    for (size_t i = 0; i < types_.size(); ++i) {
      if (a[i].is_null() || b[i].is_null()) {
        if (a[i].is_null() == b[i].is_null()) continue;
        return a[i].is_null() == order_[i].nulls_first ? -1 : 1;
      }
      const int order = Compare(types_[i], a[i], b[i]);
      if (order != 0) return order_[i].descending ? -order : order;
    }
    return 0;
  }

  Place place_;
  std::vector<TypeId> types_;
  std::vector<AggregateOrder> order_;
  int64_t rows_ = 0;
  int64_t before_ = 0;
  int64_t different_before_ = 0;
  int64_t equal_ = 0;
  std::vector<Datum> last_;
};

template <bool kContinuous>
AccumulatorPtr MakePercentile(Types types, Type) {
  return std::make_unique<Percentile>(types, kContinuous);
}
AccumulatorPtr MakeMode(Types types, Type) {
  return std::make_unique<Mode>(types[0].id);
}
template <Place kPlace>
AccumulatorPtr MakeHypothetical(Types types, Type) {
  return std::make_unique<HypotheticalRow>(types, kPlace);
}

template <Place kPlace>
AggregateDef Hypothetical(std::string_view name, TypeId result) {
  AggregateDef def{name, {kAny}, result, MakeHypothetical<kPlace>};
  def.direct = 0;
  def.hypothetical = true;
  return def;
}

}  // namespace

void AddOrderedSetAggregates(AggregateList* out) {
  const auto add = [out](std::string_view name, std::vector<TypeId> params, TypeId result,
                         auto make) {
    AggregateDef def{name, std::move(params), result, make};
    def.direct = static_cast<int>(def.params.size()) - 1;
    out->push_back(std::move(def));
  };
  for (auto [type, array] :
       {std::pair{kFloat8, kFloat8Array}, std::pair{kInterval, kIntervalArray}}) {
    add("percentile_cont", {kFloat8, type}, type, MakePercentile<true>);
    add("percentile_cont", {kFloat8Array, type}, array, MakePercentile<true>);
  }
  add("percentile_disc", {kFloat8, kAnyElement}, kAnyElement, MakePercentile<false>);
  add("percentile_disc", {kFloat8Array, kAnyElement}, kAnyArray, MakePercentile<false>);
  add("mode", {kAnyElement}, kAnyElement, MakeMode);
  out->push_back(Hypothetical<Place::kRank>("rank", kInt8));
  out->push_back(Hypothetical<Place::kDenseRank>("dense_rank", kInt8));
  out->push_back(Hypothetical<Place::kPercentRank>("percent_rank", kFloat8));
  out->push_back(Hypothetical<Place::kCumeDist>("cume_dist", kFloat8));
}

}  // namespace steno::sql
