// Range types: all values between two bounds of another type.
//
// A value is a string that sorts by its bytes as PostgreSQL sorts ranges; bounds in it are key
// columns (row_codec.h), whose order is that of their values:
//
//   range := 0x00 (empty) | 0x01 lower upper
//   lower := 0x00 (infinite) | 0x01 column (0x00 inclusive | 0x01 exclusive)
//   upper := 0x01 column (0x00 exclusive | 0x01 inclusive) | 0x02 (infinite)
//
// Key columns forget how some values are written: the trailing zeros of a numeric, the sign of a
// float's zero, and the months and days of an interval. A range over these ends with a tail that
// has this for each bound, and does not count when ranges are compared.
//
// The built-in ranges of integers and dates are kept as [lower,upper). Pure.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "sql/types/datum.h"
#include "sql/types/format_settings.h"
#include "sql/types/sql_error.h"
#include "sql/types/text_rules.h"
#include "sql/types/type.h"

namespace steno::sql {

inline constexpr TypeId kInt4Range{3904};
inline constexpr TypeId kNumRange{3906};
inline constexpr TypeId kTsRange{3908};
inline constexpr TypeId kTstzRange{3910};
inline constexpr TypeId kDateRange{3912};
inline constexpr TypeId kInt8Range{3926};
// Each one's array type has the number behind it.
constexpr TypeId ArrayOfRange(TypeId range) {
  return TypeId{static_cast<uint32_t>(range) + 1};
}
// Parameters that take any range type, whose bounds anyelement then stands for (coercion.h).
inline constexpr TypeId kAnyRange{3831};
inline constexpr TypeId kAnyCompatibleRange{5080};
// As pg_type.typcategory has it.
inline constexpr TypeCategory kRangeCategory{'R'};

std::span<const TypeId> RangeTypes();
// The type of the bounds; kInvalid: it is no range type.
TypeId BoundTypeOf(TypeId range);
inline bool IsRange(TypeId type) {
  return BoundTypeOf(type) != TypeId::kInvalid;
}
// The built-in range type over a type of bounds; kInvalid: there is none.
TypeId RangeOver(TypeId bound);

struct RangeValue {
  struct Bound {
    Datum value;  // NULL: infinite
    bool inclusive = false;
  };
  bool empty = false;
  Bound lower;
  Bound upper;
};
// 22000 where the lower bound is above the upper one. `type` is the range's, here and below.
SqlResult<Datum> MakeRange(TypeId type, RangeValue range);
// REQUIRES: the value is of the type.
RangeValue ToRange(TypeId type, const Datum& value);
// Appends bytes that have the order of ranges, if texts are in `order`. A value has the default.
void AppendRangeKey(TypeId type, const RangeValue& range, Collation order, std::string* out);
// Takes the key of a range off the front of *in; false where it is none.
bool TakeRangeKey(TypeId type, std::string_view* in, RangeValue* range);
// The size of the tail of a range that is not empty; 0 for types without one.
size_t RangeTailBytes(TypeId type);
// Gives the bounds back what their key lacks.
void ApplyRangeTail(TypeId type, std::string_view tail, RangeValue* range);
void AppendRangeTail(TypeId type, const RangeValue& range, std::string* out);
// What ranges are compared by.
std::string_view KeyOfRange(TypeId type, std::string_view value);
// The range that has the key.
std::string RangeOfKey(TypeId type, std::string key);

SqlResult<Datum> ParseRange(std::string_view text, TypeId type, const FormatSettings& settings);
SqlStatus AppendRange(const RangeValue& range, TypeId type, const FormatSettings& settings,
                      std::string* out);
// The binary form that clients send and get.
SqlResult<Datum> RangeFromWire(std::string_view bytes, TypeId type, const FormatSettings& settings);
void RangeToWire(const RangeValue& range, TypeId type, const FormatSettings& settings,
                 std::string* out);

// --- Relations and operations ---
bool Contains(TypeId type, const RangeValue& outer, const RangeValue& inner);
bool ContainsValue(TypeId type, const RangeValue& range, const Datum& value);
bool Overlap(TypeId type, const RangeValue& a, const RangeValue& b);
bool IsBefore(TypeId type, const RangeValue& a, const RangeValue& b);
bool EndsNotAfter(TypeId type, const RangeValue& a, const RangeValue& b);
bool BeginsNotBefore(TypeId type, const RangeValue& a, const RangeValue& b);
bool AreAdjacent(TypeId type, const RangeValue& a, const RangeValue& b);
// From the lower of the lower bounds to the upper of the upper ones. `strict`: 22000 where
// something between them is in neither.
SqlResult<Datum> Unite(TypeId type, const RangeValue& a, const RangeValue& b, bool strict);
SqlResult<Datum> Intersect(TypeId type, const RangeValue& a, const RangeValue& b);
// What of `a` lies before `b` and behind it; either may be empty.
struct Remains {
  RangeValue before;
  RangeValue behind;
};
Remains Without(TypeId type, const RangeValue& a, const RangeValue& b);
// 22000 where two ranges are left.
SqlResult<Datum> Subtract(TypeId type, const RangeValue& a, const RangeValue& b);

}  // namespace steno::sql
