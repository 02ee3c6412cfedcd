// Multirange types: sets of ranges of one type, in order, of which no two overlap or touch.
//
// A value is a string, whose bytes sort as PostgreSQL sorts multiranges: the keys of its ranges
// (range.h), one behind the other. If these ranges have tails, it ends with them,
// and with the number of ranges in four bytes; neither counts when
// multiranges are compared. Pure.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "sql/types/datum.h"
#include "sql/types/format_settings.h"
#include "sql/types/range/range.h"
#include "sql/types/sql_error.h"
#include "sql/types/type.h"

namespace steno::sql {

inline constexpr TypeId kInt4Multirange{4451};
inline constexpr TypeId kNumMultirange{4532};
inline constexpr TypeId kTsMultirange{4533};
inline constexpr TypeId kTstzMultirange{4534};
inline constexpr TypeId kDateMultirange{4535};
inline constexpr TypeId kInt8Multirange{4536};
// Parameters that take any of them (coercion.h).
inline constexpr TypeId kAnyMultirange{4537};
inline constexpr TypeId kAnyCompatibleMultirange{4538};

std::span<const TypeId> MultirangeTypes();
// The type of its ranges; kInvalid: it is no multirange type.
TypeId RangeIn(TypeId multirange);
inline bool IsMultirange(TypeId type) {
  return RangeIn(type) != TypeId::kInvalid;
}
// kInvalid: it is no range type.
TypeId MultirangeOf(TypeId range);

// In order; none is empty, and no two overlap or touch.
using RangeList = std::vector<RangeValue>;
// Any ranges, which need no order. `type` is the multirange's, here and below.
SqlResult<Datum> MakeMultirange(TypeId type, const std::vector<RangeValue>& ranges);
// REQUIRES: the value is of the type, which may be a range's: then it is the only one, or none.
RangeList ToRanges(TypeId type, const Datum& value);
// What multiranges are compared by, and the multirange that has it.
std::string_view KeyOfMultirange(TypeId type, std::string_view value);
std::string MultirangeOfKey(TypeId type, std::string key);
// Whether it is a range or a multirange type with texts as bounds.
bool HasTextBounds(TypeId type);
// What the values of such a type are compared by if texts are in `order`.
std::string KeyOfTextRanges(TypeId type, const Datum& value, Collation order);

SqlResult<Datum> ParseMultirange(std::string_view text, TypeId type,
                                 const FormatSettings& settings);
SqlStatus AppendMultirange(const Datum& value, TypeId type, const FormatSettings& settings,
                           std::string* out);
// The binary form that clients send and get.
SqlResult<Datum> MultirangeFromWire(std::string_view bytes, TypeId type,
                                    const FormatSettings& settings);
void MultirangeToWire(const Datum& value, TypeId type, const FormatSettings& settings,
                      std::string* out);

// --- Relations and operations ---
// From the first lower bound to the last upper one. How multiranges lie to each other, but for what
// lies between their ranges, is how these do.
RangeValue SpanOf(const RangeList& ranges);
bool Contains(TypeId type, const RangeList& outer, const RangeList& inner);
bool ContainsValue(TypeId type, const RangeList& ranges, const Datum& value);
bool Overlap(TypeId type, const RangeList& a, const RangeList& b);
RangeList Intersect(TypeId type, const RangeList& a, const RangeList& b);
RangeList Subtract(TypeId type, const RangeList& a, const RangeList& b);

}  // namespace steno::sql
