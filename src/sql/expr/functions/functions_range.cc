// Functions and operators of ranges. What they compute is in sql/types/range/range.h.
#include "sql/expr/function_lists.h"
#include "sql/expr/kernel_call.h"
#include "sql/expr/range_constructors.h"
#include "sql/types/errors.h"
#include "sql/types/range/range.h"

namespace steno::sql {
namespace {

using Relation = bool (*)(TypeId, const RangeValue&, const RangeValue&);
using Operation = SqlResult<Datum> (*)(TypeId, const RangeValue&, const RangeValue&);

// An argument of ANY and ALL has the array's type, and is an element.
TypeId RangeTypeAt(CallFrame& f, size_t i) {
  const TypeId type = f.arg_type(i).id;
  return IsRange(type) ? type : ElementOf(type);
}

RangeValue RangeAt(CallFrame& f, size_t i) {
  return ToRange(RangeTypeAt(f, i), f.arg(i));
}

template <Relation kRelation>
Datum Relates(CallFrame& f) {
  return Datum::Bool(kRelation(f.arg_type(0).id, RangeAt(f, 0), RangeAt(f, 1)));
}

template <Relation kRelation>
Datum RelatesExchanged(CallFrame& f) {
  return Datum::Bool(kRelation(f.arg_type(0).id, RangeAt(f, 1), RangeAt(f, 0)));
}

template <size_t kRange>
Datum HasValue(CallFrame& f) {
  return Datum::Bool(ContainsValue(RangeTypeAt(f, kRange), RangeAt(f, kRange), f.arg(1 - kRange)));
}

template <Operation kOperation>
Datum Combine(CallFrame& f) {
  return Give(f, kOperation(f.arg_type(0).id, RangeAt(f, 0), RangeAt(f, 1)));
}

template <bool kStrict>
Datum Union(CallFrame& f) {
  return Give(f, Unite(f.arg_type(0).id, RangeAt(f, 0), RangeAt(f, 1), kStrict));
}

Datum Lower(CallFrame& f) {
  return RangeAt(f, 0).lower.value;
}
Datum Upper(CallFrame& f) {
  return RangeAt(f, 0).upper.value;
}
Datum IsEmptyRange(CallFrame& f) {
  return Datum::Bool(RangeAt(f, 0).empty);
}
Datum LowerIn(CallFrame& f) {
  return Datum::Bool(RangeAt(f, 0).lower.inclusive);
}
Datum UpperIn(CallFrame& f) {
  return Datum::Bool(RangeAt(f, 0).upper.inclusive);
}
Datum LowerInfinite(CallFrame& f) {
  const RangeValue range = RangeAt(f, 0);
  return Datum::Bool(!range.empty && range.lower.value.is_null());
}
Datum UpperInfinite(CallFrame& f) {
  const RangeValue range = RangeAt(f, 0);
  return Datum::Bool(!range.empty && range.upper.value.is_null());
}

// int4range(1, 5, '[]') and its kin; NULL is no bound.
Datum Construct(CallFrame& f) {
  std::string_view sides = "[)";
  if (f.size > 2) {
    if (f.arg(2).is_null()) {
      return f.Fail(errors::Make("22000", "range constructor flags argument must not be null"));
    }
    sides = f.arg(2).as_string();
  }
  const bool valid = sides.size() == 2 && (sides[0] == '[' || sides[0] == '(') &&
                     (sides[1] == ']' || sides[1] == ')');
  if (!valid) {
    return f.Fail(errors::Make(sqlstate::kSyntaxError, "invalid range bound flags")
                      .WithHint("Valid values are \"[]\", \"[)\", \"(]\", and \"()\"."));
  }
  return Give(f, MakeRange(f.call->type.id, {.lower = {f.arg(0), sides[0] == '['},
                                             .upper = {f.arg(1), sides[1] == ']'}}));
}

void AddFunctions(TypeId range, TypeId bound, FunctionList* out) {
  using enum TypeId;
  out->push_back(Fn("lower", {range}, bound, Lower));
  out->push_back(Fn("upper", {range}, bound, Upper));
  out->push_back(Fn("isempty", {range}, kBool, IsEmptyRange));
  out->push_back(Fn("lower_inc", {range}, kBool, LowerIn));
  out->push_back(Fn("upper_inc", {range}, kBool, UpperIn));
  out->push_back(Fn("lower_inf", {range}, kBool, LowerInfinite));
  out->push_back(Fn("upper_inf", {range}, kBool, UpperInfinite));
  out->push_back(Fn("range_merge", {range, range}, range, Union<false>));
}

void AddOperators(TypeId range, TypeId bound, FunctionList* out) {
  using enum TypeId;
  out->push_back(Op("@>", {range, range}, kBool, Relates<Contains>, "<@"));
  out->push_back(Op("<@", {range, range}, kBool, RelatesExchanged<Contains>, "@>"));
  out->push_back(Op("@>", {range, bound}, kBool, HasValue<0>, "<@"));
  out->push_back(Op("<@", {bound, range}, kBool, HasValue<1>, "@>"));
  out->push_back(Op("&&", {range, range}, kBool, Relates<Overlap>, "&&"));
  out->push_back(Op("<<", {range, range}, kBool, Relates<IsBefore>, ">>"));
  out->push_back(Op(">>", {range, range}, kBool, RelatesExchanged<IsBefore>, "<<"));
  out->push_back(Op("&<", {range, range}, kBool, Relates<EndsNotAfter>));
  out->push_back(Op("&>", {range, range}, kBool, Relates<BeginsNotBefore>));
  out->push_back(Op("-|-", {range, range}, kBool, Relates<AreAdjacent>, "-|-"));
  out->push_back(Op("+", {range, range}, range, Union<true>, "+"));
  out->push_back(Op("*", {range, range}, range, Combine<Intersect>, "*"));
  out->push_back(Op("-", {range, range}, range, Combine<Subtract>));
}

}  // namespace

void AddRangeFunctions(FunctionList* out) {
  for (const TypeId range : RangeTypes()) {
    const TypeId bound = BoundTypeOf(range);
    const std::string_view name = GetType(range).name;
    out->push_back(LaxFn(name, {bound, bound}, range, Construct));
    out->push_back(LaxFn(name, {bound, bound, TypeId::kText}, range, Construct));
    AddFunctions(range, bound, out);
    AddOperators(range, bound, out);
  }
}

void AddOwnRangeFunctions(FunctionList* out) {
  const size_t first = out->size();
  AddFunctions(kAnyRange, TypeId::kAnyElement, out);
  AddOperators(kAnyRange, TypeId::kAnyElement, out);
  AddOwnRangeComparisons(out);
  for (size_t i = first; i < out->size(); ++i) (*out)[i].for_own_ranges = true;
}

const FunctionDef* OwnRangeConstructor() {
  static const auto* const def = new FunctionDef(
      LaxFn("range_constructor", {TypeId::kAnyElement, TypeId::kAnyElement, TypeId::kText},
            kAnyRange, Construct));
  return def;
}

}  // namespace steno::sql
