// Aggregates of ranges and multiranges: range_agg, range_intersect_agg.
#include <utility>

#include "sql/expr/aggregates/aggregate_lists.h"
#include "sql/types/range/multirange.h"

namespace steno::sql {
namespace {

// All that some value holds.
class RangeAgg final : public Accumulator {
 public:
  RangeAgg(TypeId argument, TypeId result) : argument_(argument), result_(result) {}
  SqlStatus Add(std::span<const Datum> args, EvalContext&) override {
    if (args[0].is_null()) return {};
    seen_ = true;
    for (RangeValue& range : ToRanges(argument_, args[0])) {
      bytes_ += sizeof(range) + range.lower.value.HeapBytes() + range.upper.value.HeapBytes();
      ranges_.push_back(std::move(range));
    }
    return {};
  }
  SqlResult<Datum> Finish(EvalContext&) override {
    if (!seen_) return Datum::Null();
    return MakeMultirange(result_, ranges_);
  }
  size_t HeapBytes() const override { return bytes_; }

 private:
  const TypeId argument_;
  const TypeId result_;
  std::vector<RangeValue> ranges_;
  size_t bytes_ = 0;
  bool seen_ = false;
};

// What every value holds.
class RangeIntersectAgg final : public Accumulator {
 public:
  explicit RangeIntersectAgg(TypeId type) : type_(type) {}
  SqlStatus Add(std::span<const Datum> args, EvalContext&) override {
    if (args[0].is_null()) return {};
    if (value_.is_null()) {
      value_ = args[0];
    } else if (IsMultirange(type_)) {
      const RangeList both = Intersect(type_, ToRanges(type_, value_), ToRanges(type_, args[0]));
      ASSIGN_OR_RETURN(value_, MakeMultirange(type_, both));
    } else {
      ASSIGN_OR_RETURN(value_, Intersect(type_, ToRange(type_, value_), ToRange(type_, args[0])));
    }
    return {};
  }
  SqlResult<Datum> Finish(EvalContext&) override { return value_; }
  size_t HeapBytes() const override { return value_.HeapBytes(); }

 private:
  const TypeId type_;
  Datum value_;
};

AccumulatorPtr MakeRangeAgg(std::span<const Type> types, Type result) {
  return std::make_unique<RangeAgg>(types[0].id, result.id);
}
AccumulatorPtr MakeRangeIntersectAgg(std::span<const Type>, Type result) {
  return std::make_unique<RangeIntersectAgg>(result.id);
}

}  // namespace

void AddRangeAggregates(AggregateList* out) {
  out->push_back({"range_agg", {kAnyRange}, kAnyMultirange, MakeRangeAgg});
  out->push_back({"range_agg", {kAnyMultirange}, kAnyMultirange, MakeRangeAgg});
  out->push_back({"range_intersect_agg", {kAnyRange}, kAnyRange, MakeRangeIntersectAgg});
  out->push_back({"range_intersect_agg", {kAnyMultirange}, kAnyMultirange, MakeRangeIntersectAgg});
}

}  // namespace steno::sql
