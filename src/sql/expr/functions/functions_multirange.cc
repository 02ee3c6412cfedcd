// Functions and operators of multiranges, and those that a range and a multirange have together.
// What they compute is in sql/types/range/multirange.h.
#include <utility>

#include "sql/expr/function_lists.h"
#include "sql/expr/kernel_call.h"
#include "sql/expr/range_constructors.h"
#include "sql/types/errors.h"
#include "sql/types/range/multirange.h"

namespace steno::sql {
namespace {

using enum TypeId;
using SpanRelation = bool (*)(TypeId, const RangeValue&, const RangeValue&);
using ListRelation = bool (*)(TypeId, const RangeList&, const RangeList&);
using ListOperation = RangeList (*)(TypeId, const RangeList&, const RangeList&);

// An argument of ANY and ALL has the array's type, and is an element.
TypeId TypeAt(CallFrame& f, size_t i) {
  const TypeId type = f.arg_type(i).id;
  const TypeId element = ElementOf(type);
  return element == kInvalid ? type : element;
}

RangeList RangesAt(CallFrame& f, size_t i) {
  return ToRanges(TypeAt(f, i), f.arg(i));
}

// The multirange type that both arguments belong to.
TypeId SharedType(CallFrame& f) {
  const TypeId type = TypeAt(f, 0);
  return IsMultirange(type) ? type : MultirangeOf(type);
}

template <ListRelation kRelation>
Datum ListsRelate(CallFrame& f) {
  return Datum::Bool(kRelation(SharedType(f), RangesAt(f, 0), RangesAt(f, 1)));
}
template <ListRelation kRelation>
Datum ListsRelateExchanged(CallFrame& f) {
  return Datum::Bool(kRelation(SharedType(f), RangesAt(f, 1), RangesAt(f, 0)));
}
template <SpanRelation kRelation>
Datum SpansRelate(CallFrame& f) {
  return Datum::Bool(
      kRelation(RangeIn(SharedType(f)), SpanOf(RangesAt(f, 0)), SpanOf(RangesAt(f, 1))));
}
template <SpanRelation kRelation>
Datum SpansRelateExchanged(CallFrame& f) {
  return Datum::Bool(
      kRelation(RangeIn(SharedType(f)), SpanOf(RangesAt(f, 1)), SpanOf(RangesAt(f, 0))));
}

template <size_t kRanges>
Datum MultirangeHasValue(CallFrame& f) {
  return Datum::Bool(ContainsValue(TypeAt(f, kRanges), RangesAt(f, kRanges), f.arg(1 - kRanges)));
}

template <ListOperation kOperation>
Datum CombineLists(CallFrame& f) {
  const TypeId type = SharedType(f);
  return Give(f, MakeMultirange(type, kOperation(type, RangesAt(f, 0), RangesAt(f, 1))));
}

RangeList Together(TypeId, const RangeList& a, const RangeList& b) {
  RangeList both = a;
  both.insert(both.end(), b.begin(), b.end());
  return both;
}

Datum MultirangeLower(CallFrame& f) {
  return SpanOf(RangesAt(f, 0)).lower.value;
}
Datum MultirangeUpper(CallFrame& f) {
  return SpanOf(RangesAt(f, 0)).upper.value;
}
Datum IsEmpty(CallFrame& f) {
  return Datum::Bool(RangesAt(f, 0).empty());
}
Datum MultirangeLowerIn(CallFrame& f) {
  return Datum::Bool(SpanOf(RangesAt(f, 0)).lower.inclusive);
}
Datum MultirangeUpperIn(CallFrame& f) {
  return Datum::Bool(SpanOf(RangesAt(f, 0)).upper.inclusive);
}
Datum MultirangeLowerInfinite(CallFrame& f) {
  const RangeValue span = SpanOf(RangesAt(f, 0));
  return Datum::Bool(!span.empty && span.lower.value.is_null());
}
Datum MultirangeUpperInfinite(CallFrame& f) {
  const RangeValue span = SpanOf(RangesAt(f, 0));
  return Datum::Bool(!span.empty && span.upper.value.is_null());
}
Datum Merge(CallFrame& f) {
  return Give(f, MakeRange(RangeIn(TypeAt(f, 0)), SpanOf(RangesAt(f, 0))));
}

// int4multirange('[1,3)', '[5,8)') and its kin, and multirange(range).
Datum ConstructMultirange(CallFrame& f) {
  if (f.size == 1 && f.arg(0).is_null()) return Datum::Null();
  std::span<const Datum> members(f.args, f.size);
  if (f.size == 1 && IsTrueArray(f.arg_type(0).id)) members = f.arg(0).as_array().elements;
  std::vector<RangeValue> ranges;
  for (const Datum& member : members) {
    if (member.is_null())
      return f.Fail(errors::NullNotAllowed("multirange values cannot contain null members"));
    ranges.push_back(ToRange(RangeIn(f.call->type.id), member));
  }
  return Give(f, MakeMultirange(f.call->type.id, ranges));
}

class Ranges final : public SetGenerator {
 public:
  Ranges(TypeId type, RangeList ranges) : type_(type), ranges_(std::move(ranges)) {}
  SqlResult<bool> Next(Row* row) override {
    if (next_ == ranges_.size()) return false;
    ASSIGN_OR_RETURN(row->emplace_back(), MakeRange(type_, std::move(ranges_[next_++])));
    return true;
  }

 private:
  const TypeId type_;
  RangeList ranges_;
  size_t next_ = 0;
};
std::unique_ptr<SetGenerator> UnnestMultirange(CallFrame& f) {
  return std::make_unique<Ranges>(RangeIn(TypeAt(f, 0)), RangesAt(f, 0));
}

void AddFunctions(FunctionList* out) {
  for (const TypeId type : MultirangeTypes()) {
    out->push_back(Fn(GetType(type).name, {}, type, ConstructMultirange));
    FunctionDef of_ranges = LaxFn(GetType(type).name, {RangeIn(type)}, type, ConstructMultirange);
    of_ranges.variadic = true;
    out->push_back(std::move(of_ranges));
  }
  out->push_back(Fn("multirange", {kAnyRange}, kAnyMultirange, ConstructMultirange));
  out->push_back(Fn("lower", {kAnyMultirange}, kAnyElement, MultirangeLower));
  out->push_back(Fn("upper", {kAnyMultirange}, kAnyElement, MultirangeUpper));
  out->push_back(Fn("isempty", {kAnyMultirange}, kBool, IsEmpty));
  out->push_back(Fn("lower_inc", {kAnyMultirange}, kBool, MultirangeLowerIn));
  out->push_back(Fn("upper_inc", {kAnyMultirange}, kBool, MultirangeUpperIn));
  out->push_back(Fn("lower_inf", {kAnyMultirange}, kBool, MultirangeLowerInfinite));
  out->push_back(Fn("upper_inf", {kAnyMultirange}, kBool, MultirangeUpperInfinite));
  out->push_back(Fn("range_merge", {kAnyMultirange}, kAnyRange, Merge));
  FunctionDef unnest = Fn("unnest", {kAnyMultirange}, kAnyRange, nullptr);
  unnest.set_kernel = UnnestMultirange;
  out->push_back(std::move(unnest));
}

void AddRelations(TypeId left, TypeId right, FunctionList* out) {
  out->push_back(Op("@>", {left, right}, kBool, ListsRelate<Contains>, "<@"));
  out->push_back(Op("<@", {left, right}, kBool, ListsRelateExchanged<Contains>, "@>"));
  out->push_back(Op("&&", {left, right}, kBool, ListsRelate<Overlap>, "&&"));
  out->push_back(Op("<<", {left, right}, kBool, SpansRelate<IsBefore>, ">>"));
  out->push_back(Op(">>", {left, right}, kBool, SpansRelateExchanged<IsBefore>, "<<"));
  out->push_back(Op("&<", {left, right}, kBool, SpansRelate<EndsNotAfter>));
  out->push_back(Op("&>", {left, right}, kBool, SpansRelate<BeginsNotBefore>));
  out->push_back(Op("-|-", {left, right}, kBool, SpansRelate<AreAdjacent>, "-|-"));
}

}  // namespace

void AddMultirangeFunctions(FunctionList* out) {
  AddFunctions(out);
  AddRelations(kAnyMultirange, kAnyMultirange, out);
  AddRelations(kAnyMultirange, kAnyRange, out);
  AddRelations(kAnyRange, kAnyMultirange, out);
  out->push_back(Op("@>", {kAnyMultirange, kAnyElement}, kBool, MultirangeHasValue<0>, "<@"));
  out->push_back(Op("<@", {kAnyElement, kAnyMultirange}, kBool, MultirangeHasValue<1>, "@>"));
  const auto add = [out](std::string_view name, Kernel kernel, std::string_view commutator) {
    out->push_back(Op(name, {kAnyMultirange, kAnyMultirange}, kAnyMultirange, kernel, commutator));
  };
  add("+", CombineLists<Together>, "+");
  add("*", CombineLists<Intersect>, "*");
  add("-", CombineLists<Subtract>, "");
}

const FunctionDef* OwnMultirangeConstructor() {
  static const auto* const def = new FunctionDef(
      LaxFn("multirange_constructor", {kAnyRange}, kAnyMultirange, ConstructMultirange));
  return def;
}

}  // namespace steno::sql
