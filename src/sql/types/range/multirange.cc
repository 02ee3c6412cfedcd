#include "sql/types/range/multirange.h"

#include <algorithm>
#include <utility>

#include "sql/types/range/own_ranges.h"
#include "sql/types/text/current_rules.h"
#include "sql/types/wire_bytes.h"

namespace steno::sql {
namespace {

constexpr std::pair<TypeId, TypeId> kMultiranges[] = {
    {kInt4Multirange, kInt4Range}, {kNumMultirange, kNumRange},   {kTsMultirange, kTsRange},
    {kTstzMultirange, kTstzRange}, {kDateMultirange, kDateRange}, {kInt8Multirange, kInt8Range},
};

constexpr size_t kCountBytes = 4;

// Encoded, in order, without those that are empty.
SqlResult<std::vector<std::string>> Sorted(TypeId range_type,
                                           const std::vector<RangeValue>& ranges) {
  std::vector<std::string> out;
  for (const RangeValue& range : ranges) {
    ASSIGN_OR_RETURN(const Datum made, MakeRange(range_type, range));
    if (!ToRange(range_type, made).empty) out.emplace_back(made.as_string());
  }
  const TextRules rules = CurrentTextRules();
  if (rules.sorts_by_language() && HasTextBounds(range_type)) {
    std::ranges::sort(out, {}, [&](const std::string& v) {
      return KeyOfTextRanges(range_type, Datum::String(v), rules.order);
    });
  } else {
    std::ranges::sort(out, {}, [&](const std::string& v) { return KeyOfRange(range_type, v); });
  }
  return out;
}

// What the value has beside its key.
size_t TailBytes(TypeId type, std::string_view value) {
  const size_t each = RangeTailBytes(RangeIn(type));
  if (each == 0 || value.size() < kCountBytes) return 0;
  WireReader count(value.substr(value.size() - kCountBytes));
  const auto bytes = static_cast<uint32_t>(count.Int32()) * each + kCountBytes;
  return std::min(bytes, value.size());
}

}  // namespace

std::span<const TypeId> MultirangeTypes() {
  static constexpr TypeId kAll[] = {kInt4Multirange, kNumMultirange,  kTsMultirange,
                                    kTstzMultirange, kDateMultirange, kInt8Multirange};
  return kAll;
}

TypeId RangeIn(TypeId multirange) {
  if (IsOwnRangeId(multirange)) {
    const TypeId range{RangePartnerOf(static_cast<uint32_t>(multirange))};
    return IsRange(range) ? range : TypeId::kInvalid;
  }
  for (const auto& [type, range] : kMultiranges) {
    if (type == multirange) return range;
  }
  return TypeId::kInvalid;
}

TypeId MultirangeOf(TypeId range) {
  if (IsOwnRangeId(range) && IsRange(range))
    return TypeId{RangePartnerOf(static_cast<uint32_t>(range))};
  for (const auto& [type, of] : kMultiranges) {
    if (of == range) return type;
  }
  return TypeId::kInvalid;
}

SqlResult<Datum> MakeMultirange(TypeId type, const std::vector<RangeValue>& ranges) {
  const TypeId range_type = RangeIn(type);
  ASSIGN_OR_RETURN(std::vector<std::string> sorted, Sorted(range_type, ranges));
  std::vector<std::string> merged;
  RangeValue last{.empty = true};
  for (std::string& next : sorted) {
    const RangeValue range = ToRange(range_type, Datum::String(next));
    if (Overlap(range_type, last, range) || AreAdjacent(range_type, last, range)) {
      ASSIGN_OR_RETURN(const Datum both, Unite(range_type, last, range, /*strict=*/true));
      merged.back() = both.as_string();
      last = ToRange(range_type, both);
    } else {
      merged.push_back(std::move(next));
      last = range;
    }
  }
  std::string out;
  std::string tails;
  for (const std::string_view one : merged) {
    const std::string_view key = KeyOfRange(range_type, one);
    out += key;
    tails += one.substr(key.size());
  }
  if (!tails.empty()) {
    out += tails;
    AppendInt32(static_cast<int32_t>(merged.size()), &out);
  }
  return Datum::String(out);
}

bool HasTextBounds(TypeId type) {
  return IsOwnRangeId(type) && IsCollatable(BoundTypeOf(IsRange(type) ? type : RangeIn(type)));
}

std::string KeyOfTextRanges(TypeId type, const Datum& value, Collation order) {
  const TypeId range_type = IsRange(type) ? type : RangeIn(type);
  std::string key;
  for (const RangeValue& range : ToRanges(type, value))
    AppendRangeKey(range_type, range, order, &key);
  return key;
}

std::string_view KeyOfMultirange(TypeId type, std::string_view value) {
  return value.substr(0, value.size() - TailBytes(type, value));
}

std::string MultirangeOfKey(TypeId type, std::string key) {
  if (RangeTailBytes(RangeIn(type)) == 0) return key;
  std::string tails;
  std::string_view in = key;
  RangeValue range;
  int32_t count = 0;
  while (!in.empty() && TakeRangeKey(RangeIn(type), &in, &range)) {
    AppendRangeTail(RangeIn(type), range, &tails);
    ++count;
  }
  if (count == 0) return key;
  key += tails;
  AppendInt32(count, &key);
  return key;
}

// What is damaged ends the list.
RangeList ToRanges(TypeId type, const Datum& value) {
  if (IsRange(type)) {
    RangeValue only = ToRange(type, value);
    return only.empty ? RangeList() : RangeList{std::move(only)};
  }
  std::string_view in = KeyOfMultirange(type, value.as_string());
  std::string_view tails = value.as_string().substr(in.size());
  RangeList ranges;
  RangeValue range;
  while (!in.empty() && TakeRangeKey(RangeIn(type), &in, &range)) {
    if (const size_t bytes = RangeTailBytes(RangeIn(type)); tails.size() >= bytes) {
      ApplyRangeTail(RangeIn(type), tails.substr(0, bytes), &range);
      tails.remove_prefix(bytes);
    }
    ranges.push_back(range);
  }
  return ranges;
}

RangeValue SpanOf(const RangeList& ranges) {
  if (ranges.empty()) return {.empty = true};
  return {.lower = ranges.front().lower, .upper = ranges.back().upper};
}

// Both lists are in order, so that each is gone through once, here and below.
bool Contains(TypeId type, const RangeList& outer, const RangeList& inner) {
  const TypeId range_type = RangeIn(type);
  auto around = outer.begin();
  return std::ranges::all_of(inner, [&](const RangeValue& range) {
    while (around != outer.end() && IsBefore(range_type, *around, range)) ++around;
    return around != outer.end() && Contains(range_type, *around, range);
  });
}

bool ContainsValue(TypeId type, const RangeList& ranges, const Datum& value) {
  return std::ranges::any_of(
      ranges, [&](const RangeValue& range) { return ContainsValue(RangeIn(type), range, value); });
}

bool Overlap(TypeId type, const RangeList& a, const RangeList& b) {
  const TypeId range_type = RangeIn(type);
  auto other = b.begin();
  return std::ranges::any_of(a, [&](const RangeValue& range) {
    while (other != b.end() && IsBefore(range_type, *other, range)) ++other;
    return other != b.end() && Overlap(range_type, range, *other);
  });
}

RangeList Subtract(TypeId type, const RangeList& a, const RangeList& b) {
  const TypeId range_type = RangeIn(type);
  RangeList out;
  auto other = b.begin();
  for (RangeValue rest : a) {
    while (other != b.end() && IsBefore(range_type, *other, rest)) ++other;
    for (auto next = other; next != b.end() && Overlap(range_type, rest, *next); ++next) {
      Remains left = Without(range_type, rest, *next);
      if (!left.before.empty) out.push_back(std::move(left.before));
      rest = std::move(left.behind);
    }
    if (!rest.empty) out.push_back(std::move(rest));
  }
  return out;
}

RangeList Intersect(TypeId type, const RangeList& a, const RangeList& b) {
  return Subtract(type, a, Subtract(type, a, b));
}

}  // namespace steno::sql
