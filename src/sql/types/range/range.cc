#include "sql/types/range/range.h"

#include <algorithm>
#include <cmath>
#include <utility>

#include "sql/types/compare.h"
#include "sql/types/datetime/datetime.h"
#include "sql/types/errors.h"
#include "sql/types/numeric/numeric.h"
#include "sql/types/range/own_ranges.h"
#include "sql/types/row_codec.h"
#include "sql/types/wire_bytes.h"

namespace steno::sql {
namespace {

using Bound = RangeValue::Bound;

constexpr std::pair<TypeId, TypeId> kRanges[] = {
    {kInt4Range, TypeId::kInt4},    {kNumRange, TypeId::kNumeric},
    {kTsRange, TypeId::kTimestamp}, {kTstzRange, TypeId::kTimestampTz},
    {kDateRange, TypeId::kDate},    {kInt8Range, TypeId::kInt8},
};

constexpr char kEmpty = '\x00';
constexpr char kLowest = '\x00';
constexpr char kFinite = '\x01';
constexpr char kHighest = '\x02';

SqlError DataException(std::string message) {
  return errors::Make("22000", std::move(message));
}

bool IsDiscrete(TypeId type) {
  return type == kInt4Range || type == kInt8Range || type == kDateRange;
}

// Infinite dates have none next to them.
bool HasNext(TypeId type, const Datum& value) {
  return !value.is_null() && (type != kDateRange || IsFiniteDate(value.as_int()));
}

// The number behind, for ranges of integers and dates.
SqlResult<Datum> Next(TypeId type, const Datum& value) {
  const int64_t most = type == kInt8Range ? INT64_MAX : INT32_MAX;
  if (value.as_int() == most) return errors::OutOfRange(BoundTypeOf(type));
  if (type == kDateRange && !IsValidDate(value.as_int() + 1)) {
    return errors::DatetimeOutOfRange(TypeId::kDate);
  }
  return Datum::Int(value.as_int() + 1);
}

SqlStatus MakeCanonical(TypeId type, RangeValue* range) {
  RangeValue::Bound& lower = range->lower;
  RangeValue::Bound& upper = range->upper;
  if (!lower.inclusive && HasNext(type, lower.value)) {
    ASSIGN_OR_RETURN(lower.value, Next(type, lower.value));
    lower.inclusive = true;
  }
  if (upper.inclusive && HasNext(type, upper.value)) {
    ASSIGN_OR_RETURN(upper.value, Next(type, upper.value));
    upper.inclusive = false;
  }
  return {};
}

int CompareValues(TypeId type, const Bound& a, const Bound& b) {
  return Compare(BoundTypeOf(type), a.value, b.value);
}

// Whether no value lies between the bounds.
bool IsNothing(TypeId type, const RangeValue& range) {
  if (range.lower.value.is_null() || range.upper.value.is_null()) return false;
  const int order = CompareValues(type, range.lower, range.upper);
  return order > 0 || (order == 0 && !(range.lower.inclusive && range.upper.inclusive));
}

// Where a bound lies: behind its value, on it or before it.
int Side(const Bound& bound, bool lower) {
  if (bound.inclusive) return 0;
  return lower ? 1 : -1;
}

// By what they let in: (5 is above [5, and 5) below it.
int CompareBounds(TypeId type, const Bound& a, bool a_lower, const Bound& b, bool b_lower) {
  const int a_infinite = a.value.is_null() ? (a_lower ? -1 : 1) : 0;
  const int b_infinite = b.value.is_null() ? (b_lower ? -1 : 1) : 0;
  if (a_infinite != 0 || b_infinite != 0) return a_infinite - b_infinite;
  const int order = CompareValues(type, a, b);
  return order != 0 ? order : Side(a, a_lower) - Side(b, b_lower);
}

int CompareLowers(TypeId type, const RangeValue& a, const RangeValue& b) {
  return CompareBounds(type, a.lower, true, b.lower, true);
}
int CompareUppers(TypeId type, const RangeValue& a, const RangeValue& b) {
  return CompareBounds(type, a.upper, false, b.upper, false);
}
int CompareLowerToUpper(TypeId type, const RangeValue& a, const RangeValue& b) {
  return CompareBounds(type, a.lower, true, b.upper, false);
}

bool Touch(TypeId type, const Bound& upper, const Bound& lower) {
  return !upper.value.is_null() && !lower.value.is_null() &&
         CompareValues(type, upper, lower) == 0 && upper.inclusive != lower.inclusive;
}

int ZerosOf(const Datum& value) {
  if (value.is_null()) return 0;
  const Numeric v = value.as_numeric();
  return v.is_finite() ? v.scale() - v.MinScale() : 0;
}

void AppendZeros(const Datum& value, std::string* out) {
  const int zeros = ZerosOf(value);
  out->push_back(static_cast<char>(zeros >> 8));
  out->push_back(static_cast<char>(zeros & 0xFF));
}

Datum WithZeros(const Datum& value, std::string_view two_bytes) {
  const int zeros = static_cast<uint8_t>(two_bytes[0]) << 8 | static_cast<uint8_t>(two_bytes[1]);
  if (zeros == 0 || value.is_null()) return value;
  const Numeric v = value.as_numeric();
  return Datum::FromNumeric(v.Round(v.scale() + zeros));
}

// Returns the equal interval with these months and days.
Datum WithMonthsAndDays(const Interval& value, std::string_view tail) {
  constexpr __int128 kDayMicros = 86'400'000'000;
  WireReader in(tail);
  Interval out = value;
  out.months = in.Int32();
  out.days = in.Int32();
  const int64_t days = (int64_t{value.months} - out.months) * 30 + value.days - out.days;
  out.micros = static_cast<int64_t>(value.micros + days * kDayMicros);
  return Datum::FromInterval(out);
}

RangeValue EmptyRange() {
  return RangeValue{.empty = true};
}

}  // namespace

std::span<const TypeId> RangeTypes() {
  static constexpr TypeId kAll[] = {kInt4Range, kNumRange,  kTsRange,
                                    kTstzRange, kDateRange, kInt8Range};
  return kAll;
}

TypeId BoundTypeOf(TypeId range) {
  if (IsOwnRangeId(range)) return SubtypeOfOwnRange(range);
  for (const auto& [type, bound] : kRanges) {
    if (type == range) return bound;
  }
  return TypeId::kInvalid;
}

TypeId RangeOver(TypeId bound) {
  for (const auto& [type, of] : kRanges) {
    if (of == bound) return type;
  }
  return TypeId::kInvalid;
}

void AppendRangeKey(TypeId type, const RangeValue& range, Collation order, std::string* out) {
  const KeyType bound{Type{BoundTypeOf(type)}, {.order = order}};
  out->push_back(range.empty ? kEmpty : kFinite);
  if (range.empty) return;
  if (range.lower.value.is_null()) {
    out->push_back(kLowest);
  } else {
    out->push_back(kFinite);
    EncodeKeyColumn(bound, range.lower.value, /*descending=*/false, out);
    out->push_back(range.lower.inclusive ? '\x00' : '\x01');
  }
  if (range.upper.value.is_null()) {
    out->push_back(kHighest);
  } else {
    out->push_back(kFinite);
    EncodeKeyColumn(bound, range.upper.value, /*descending=*/false, out);
    out->push_back(range.upper.inclusive ? '\x01' : '\x00');
  }
}

SqlResult<Datum> MakeRange(TypeId type, RangeValue range) {
  for (Bound* const one : {&range.lower, &range.upper}) {
    one->inclusive = one->inclusive && !one->value.is_null();
  }
  if (!range.empty) {
    const bool closed = !range.lower.value.is_null() && !range.upper.value.is_null();
    if (closed && CompareValues(type, range.lower, range.upper) > 0) {
      return DataException("range lower bound must be less than or equal to range upper bound");
    }
    range.empty = IsNothing(type, range);
  }
  if (!range.empty && IsDiscrete(type)) {
    RETURN_IF_ERROR(MakeCanonical(type, &range));
    range.empty = IsNothing(type, range);
  }
  std::string out;
  AppendRangeKey(type, range, Collation{}, &out);
  if (range.empty) return Datum::String(out);
  AppendRangeTail(type, range, &out);
  return Datum::String(out);
}

std::string_view KeyOfRange(TypeId type, std::string_view value) {
  const size_t tail = RangeTailBytes(type);
  return value.size() <= tail ? value : value.substr(0, value.size() - tail);
}

std::string RangeOfKey(TypeId type, std::string key) {
  if (RangeTailBytes(type) == 0) return key;
  std::string_view in = key;
  RangeValue range;
  if (TakeRangeKey(type, &in, &range) && !range.empty) AppendRangeTail(type, range, &key);
  return key;
}

bool TakeRangeKey(TypeId type, std::string_view* in, RangeValue* range) {
  const KeyType bound = BytewiseKey(Type{BoundTypeOf(type)});
  const auto take = [&](char* c) {
    if (in->empty()) return false;
    *c = in->front();
    in->remove_prefix(1);
    return true;
  };
  const auto read = [&](Bound* into, char inclusive) {
    char kind = 0;
    char side = 0;
    if (!take(&kind)) return false;
    if (kind != kFinite) return true;
    if (!DecodeKeyColumn(bound, /*descending=*/false, in, &into->value) || !take(&side)) {
      return false;
    }
    into->inclusive = side == inclusive;
    return true;
  };
  *range = {};
  char kind = 0;
  if (!take(&kind)) return false;
  range->empty = kind == kEmpty;
  return range->empty || (read(&range->lower, '\x00') && read(&range->upper, '\x01'));
}

size_t RangeTailBytes(TypeId type) {
  if (type != kNumRange && !IsOwnRangeId(type)) return 0;
  switch (BoundTypeOf(type)) {
    case TypeId::kFloat4:
    case TypeId::kFloat8:
      return 2;
    case TypeId::kNumeric:
      return 4;
    case TypeId::kInterval:
      return 16;
    default:
      return 0;
  }
}

void AppendRangeTail(TypeId type, const RangeValue& range, std::string* out) {
  const size_t bytes = RangeTailBytes(type) / 2;
  for (const Datum* const value : {&range.lower.value, &range.upper.value}) {
    if (bytes == 0 || value->is_null()) {
      out->append(bytes, '\0');
    } else if (BoundTypeOf(type) == TypeId::kNumeric) {
      AppendZeros(*value, out);
    } else if (BoundTypeOf(type) == TypeId::kInterval) {
      AppendInt32(value->as_interval().months, out);
      AppendInt32(value->as_interval().days, out);
    } else {
      out->push_back(value->as_double() == 0 && std::signbit(value->as_double()) ? '\1' : '\0');
    }
  }
}

void ApplyRangeTail(TypeId type, std::string_view tail, RangeValue* range) {
  const size_t bytes = tail.size() / 2;
  for (Datum* const value : {&range->lower.value, &range->upper.value}) {
    const std::string_view own = tail.substr(0, bytes);
    tail.remove_prefix(bytes);
    if (bytes == 0 || value->is_null()) continue;
    if (BoundTypeOf(type) == TypeId::kNumeric) {
      *value = WithZeros(*value, own);
    } else if (BoundTypeOf(type) == TypeId::kInterval) {
      *value = WithMonthsAndDays(value->as_interval(), own);
    } else if (own[0] != 0) {
      *value = Datum::Double(-0.0);
    }
  }
}

// What is damaged reads as empty.
RangeValue ToRange(TypeId type, const Datum& value) {
  const std::string_view all = value.as_string();
  std::string_view key = KeyOfRange(type, all);
  RangeValue range;
  if (!TakeRangeKey(type, &key, &range)) return EmptyRange();
  ApplyRangeTail(type, all.substr(KeyOfRange(type, all).size()), &range);
  return range;
}

bool Contains(TypeId type, const RangeValue& outer, const RangeValue& inner) {
  if (inner.empty) return true;
  return !outer.empty && CompareLowers(type, outer, inner) <= 0 &&
         CompareUppers(type, outer, inner) >= 0;
}

bool ContainsValue(TypeId type, const RangeValue& range, const Datum& value) {
  const Bound point{value, true};
  return Contains(type, range, RangeValue{.lower = point, .upper = point});
}

bool Overlap(TypeId type, const RangeValue& a, const RangeValue& b) {
  return !a.empty && !b.empty && CompareLowerToUpper(type, a, b) <= 0 &&
         CompareLowerToUpper(type, b, a) <= 0;
}

bool IsBefore(TypeId type, const RangeValue& a, const RangeValue& b) {
  return !a.empty && !b.empty && CompareLowerToUpper(type, b, a) > 0;
}

bool EndsNotAfter(TypeId type, const RangeValue& a, const RangeValue& b) {
  return !a.empty && !b.empty && CompareUppers(type, a, b) <= 0;
}

bool BeginsNotBefore(TypeId type, const RangeValue& a, const RangeValue& b) {
  return !a.empty && !b.empty && CompareLowers(type, a, b) >= 0;
}

bool AreAdjacent(TypeId type, const RangeValue& a, const RangeValue& b) {
  return !a.empty && !b.empty && (Touch(type, a.upper, b.lower) || Touch(type, b.upper, a.lower));
}

SqlResult<Datum> Unite(TypeId type, const RangeValue& a, const RangeValue& b, bool strict) {
  if (a.empty) return MakeRange(type, b);
  if (b.empty) return MakeRange(type, a);
  if (strict && !Overlap(type, a, b) && !AreAdjacent(type, a, b)) {
    return DataException("result of range union would not be contiguous");
  }
  return MakeRange(type, {.lower = CompareLowers(type, a, b) <= 0 ? a.lower : b.lower,
                          .upper = CompareUppers(type, a, b) >= 0 ? a.upper : b.upper});
}

SqlResult<Datum> Intersect(TypeId type, const RangeValue& a, const RangeValue& b) {
  if (!Overlap(type, a, b)) return MakeRange(type, EmptyRange());
  return MakeRange(type, {.lower = CompareLowers(type, a, b) >= 0 ? a.lower : b.lower,
                          .upper = CompareUppers(type, a, b) <= 0 ? a.upper : b.upper});
}

Remains Without(TypeId type, const RangeValue& a, const RangeValue& b) {
  if (a.empty || b.empty || IsBefore(type, a, b)) return {a, EmptyRange()};
  if (IsBefore(type, b, a)) return {EmptyRange(), a};
  Remains left{EmptyRange(), EmptyRange()};
  if (CompareLowers(type, a, b) < 0) {
    left.before = {.lower = a.lower, .upper = {b.lower.value, !b.lower.inclusive}};
  }
  if (CompareUppers(type, a, b) > 0) {
    left.behind = {.lower = {b.upper.value, !b.upper.inclusive}, .upper = a.upper};
  }
  return left;
}

SqlResult<Datum> Subtract(TypeId type, const RangeValue& a, const RangeValue& b) {
  const Remains left = Without(type, a, b);
  if (!left.before.empty && !left.behind.empty) {
    return DataException("result of range difference would not be contiguous");
  }
  return MakeRange(type, left.before.empty ? left.behind : left.before);
}

}  // namespace steno::sql
