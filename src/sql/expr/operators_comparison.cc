// =, <>, <, <=, >, >= of every type that has an order.
#include "sql/expr/function_lists.h"
#include "sql/types/bit_string.h"
#include "sql/types/compare.h"
#include "sql/types/hstore.h"
#include "sql/types/lsn.h"
#include "sql/types/money.h"
#include "sql/types/network/mac_address.h"
#include "sql/types/network/network.h"
#include "sql/types/range/multirange.h"
#include "sql/types/range/range.h"
#include "sql/types/text/citext.h"
#include "sql/types/text/collation.h"
#include "sql/types/text/ltree.h"
#include "sql/types/text/text_search.h"
#include "sql/types/tid.h"
#include "sql/types/values.h"

namespace steno::sql {
namespace {

enum class Order { kEq, kNe, kLt, kLe, kGt, kGe };

template <Order O, typename T>
bool Holds(const T& a, const T& b) {
  switch (O) {
    case Order::kEq:
      return a == b;
    case Order::kNe:
      return a != b;
    case Order::kLt:
      return a < b;
    case Order::kLe:
      return a <= b;
    case Order::kGt:
      return a > b;
    case Order::kGe:
      return a >= b;
  }
}

template <Order O>
Datum CompareInts(CallFrame& f) {
  return Datum::Bool(Holds<O>(f.arg(0).as_int(), f.arg(1).as_int()));
}

template <Order O>
Datum CompareStrings(CallFrame& f) {
  return Datum::Bool(Holds<O>(f.arg(0).as_string(), f.arg(1).as_string()));
}

template <Order O>
Datum CompareTids(CallFrame& f) {
  const int order = CompareTidsAsKnown(f.arg(0), f.arg(1));
  if (order == 0 && !NoteTidMatch(f.arg(0), f.arg(1), &f.context.matched_tids))
    return f.Fail(AmbiguousTid());
  return Datum::Bool(Holds<O>(order, 0));
}

template <TypeId T, Order O>
Datum CompareAs(CallFrame& f) {
  if (O == Order::kEq || O == Order::kNe)
    return Datum::Bool(Holds<O>(AreEqual(T, f.arg(0), f.arg(1)), true));
  return Datum::Bool(Holds<O>(Compare(T, f.arg(0), f.arg(1)), 0));
}

// The type of the values decides, but not a collation that they remember.
template <Order O>
Datum CompareArrays(CallFrame& f) {
  const TypeId type = ArrayOf(Uncollated(f.arg(0).as_array().element));
  return Datum::Bool(Holds<O>(Compare(type, f.arg(0), f.arg(1)), 0));
}

template <Order O>
Datum CompareRanges(CallFrame& f) {
  return Datum::Bool(Holds<O>(Compare(f.arg_type(0).id, f.arg(0), f.arg(1)), 0));
}

struct Kernels {
  Kernel eq, ne, lt, le, gt, ge;
};

constexpr Kernels kInts{CompareInts<Order::kEq>, CompareInts<Order::kNe>, CompareInts<Order::kLt>,
                        CompareInts<Order::kLe>, CompareInts<Order::kGt>, CompareInts<Order::kGe>};
constexpr Kernels kTids{CompareTids<Order::kEq>, CompareTids<Order::kNe>, CompareTids<Order::kLt>,
                        CompareTids<Order::kLe>, CompareTids<Order::kGt>, CompareTids<Order::kGe>};
constexpr Kernels kStrings{CompareStrings<Order::kEq>, CompareStrings<Order::kNe>,
                           CompareStrings<Order::kLt>, CompareStrings<Order::kLe>,
                           CompareStrings<Order::kGt>, CompareStrings<Order::kGe>};
constexpr Kernels kArrays{CompareArrays<Order::kEq>, CompareArrays<Order::kNe>,
                          CompareArrays<Order::kLt>, CompareArrays<Order::kLe>,
                          CompareArrays<Order::kGt>, CompareArrays<Order::kGe>};

template <TypeId T>
constexpr Kernels KernelsAs() {
  return {CompareAs<T, Order::kEq>, CompareAs<T, Order::kNe>, CompareAs<T, Order::kLt>,
          CompareAs<T, Order::kLe>, CompareAs<T, Order::kGt>, CompareAs<T, Order::kGe>};
}

void AddSix(FunctionList* out, TypeId left, TypeId right, const Kernels& k) {
  constexpr TypeId kBool = TypeId::kBool;
  out->push_back(Op("=", {left, right}, kBool, k.eq, "=", "<>"));
  out->push_back(Op("<>", {left, right}, kBool, k.ne, "<>", "="));
  out->push_back(Op("<", {left, right}, kBool, k.lt, ">", ">="));
  out->push_back(Op("<=", {left, right}, kBool, k.le, ">=", ">"));
  out->push_back(Op(">", {left, right}, kBool, k.gt, "<", "<="));
  out->push_back(Op(">=", {left, right}, kBool, k.ge, "<=", "<"));
}

}  // namespace

void AddComparisonOperators(FunctionList* out) {
  using enum TypeId;
  for (TypeId a : {kInt2, kInt4, kInt8}) {
    for (TypeId b : {kInt2, kInt4, kInt8}) AddSix(out, a, b, kInts);
  }
  for (TypeId right : {kXid, kInt4}) {
    out->push_back(Op("=", {kXid, right}, kBool, kInts.eq, right == kXid ? "=" : "", "<>"));
    out->push_back(Op("<>", {kXid, right}, kBool, kInts.ne, right == kXid ? "<>" : "", "="));
  }
  for (TypeId type : {kOid, kTid, kDate, kTime, kTimestamp, kTimestampTz, kMoneyType})
    AddSix(out, type, type, type == kTid ? kTids : kInts);
  constexpr Kernels kTexts = KernelsAs<kText>();
  AddSix(out, kText, kText, {kStrings.eq, kStrings.ne, kTexts.lt, kTexts.le, kTexts.gt, kTexts.ge});
  for (TypeId type : {kChar, kName, kBytea}) AddSix(out, type, type, kStrings);
  AddSix(out, kName, kText, kStrings);
  AddSix(out, kText, kName, kStrings);
  for (TypeId a : {kFloat4, kFloat8}) {
    for (TypeId b : {kFloat4, kFloat8}) AddSix(out, a, b, KernelsAs<kFloat8>());
  }
  AddSix(out, kBool, kBool, KernelsAs<kBool>());
  AddSix(out, kNumeric, kNumeric, KernelsAs<kNumeric>());
  AddSix(out, kCitextType, kCitextType, KernelsAs<kCitextType>());
  AddSix(out, kBpchar, kBpchar, KernelsAs<kBpchar>());
  AddSix(out, kTimeTz, kTimeTz, KernelsAs<kTimeTz>());
  AddSix(out, kInterval, kInterval, KernelsAs<kInterval>());
  AddSix(out, kUuid, kUuid, KernelsAs<kUuid>());
  AddSix(out, kJsonb, kJsonb, KernelsAs<kJsonb>());
  AddSix(out, kOidVector, kOidVector, KernelsAs<kOidVector>());
  AddSix(out, kRecord, kRecord, KernelsAs<kRecord>());
  AddSix(out, kAnyArray, kAnyArray, kArrays);
  AddSix(out, kAnyEnum, kAnyEnum, kStrings);
  AddSix(out, kInetType, kInetType, kStrings);
  AddSix(out, kTsVectorType, kTsVectorType, KernelsAs<kTsVectorType>());
  AddSix(out, kTsQueryType, kTsQueryType, KernelsAs<kTsQueryType>());
  AddSix(out, kInt4Range, kInt4Range, KernelsAs<kInt4Range>());
  AddSix(out, kNumRange, kNumRange, KernelsAs<kNumRange>());
  AddSix(out, kTsRange, kTsRange, KernelsAs<kTsRange>());
  AddSix(out, kTstzRange, kTstzRange, KernelsAs<kTstzRange>());
  AddSix(out, kDateRange, kDateRange, KernelsAs<kDateRange>());
  AddSix(out, kInt8Range, kInt8Range, KernelsAs<kInt8Range>());
  AddSix(out, kInt4Multirange, kInt4Multirange, KernelsAs<kInt4Multirange>());
  AddSix(out, kNumMultirange, kNumMultirange, KernelsAs<kNumMultirange>());
  AddSix(out, kTsMultirange, kTsMultirange, KernelsAs<kTsMultirange>());
  AddSix(out, kTstzMultirange, kTstzMultirange, KernelsAs<kTstzMultirange>());
  AddSix(out, kDateMultirange, kDateMultirange, KernelsAs<kDateMultirange>());
  AddSix(out, kInt8Multirange, kInt8Multirange, KernelsAs<kInt8Multirange>());
  for (TypeId type :
       {kBitType, kVarbitType, kLsnType, kHstoreType, kMacType, kMac8Type, kLtreeType}) {
    AddSix(out, type, type, kStrings);
  }
  // The operators of text_pattern_ops compare bytes, whatever the collation.
  out->push_back(Op("~<~", {kText, kText}, kBool, kStrings.lt, "~>~", "~>=~"));
  out->push_back(Op("~<=~", {kText, kText}, kBool, kStrings.le, "~>=~", "~>~"));
  out->push_back(Op("~>~", {kText, kText}, kBool, kStrings.gt, "~<~", "~<=~"));
  out->push_back(Op("~>=~", {kText, kText}, kBool, kStrings.ge, "~<=~", "~<~"));
}

void AddOwnRangeComparisons(FunctionList* out) {
  constexpr Kernels kByType{CompareRanges<Order::kEq>, CompareRanges<Order::kNe>,
                            CompareRanges<Order::kLt>, CompareRanges<Order::kLe>,
                            CompareRanges<Order::kGt>, CompareRanges<Order::kGe>};
  for (const TypeId type : {kAnyRange, kAnyMultirange}) AddSix(out, type, type, kByType);
}

}  // namespace steno::sql
