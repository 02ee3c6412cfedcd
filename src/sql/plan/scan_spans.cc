#include "sql/plan/scan_spans.h"

#include <algorithm>
#include <optional>
#include <tuple>
#include <utility>

#include "base/encoding.h"
#include "kv/api/keys.h"
#include "sql/types/row_codec.h"
#include "sql/types/values.h"

namespace steno::sql {
namespace {

struct KeyColumn {
  KeyType key;
  bool descending;
};

KeyColumn ColumnAt(const TableDescriptor& table, const IndexDescriptor& index, size_t i) {
  const IndexColumn& part = index.columns[i];
  return {table.KeyTypeAt(table.OrdinalOf(part.column_id)), part.descending};
}

void Encode(const KeyColumn& column, const Datum& value, kv::Key* key) {
  EncodeKeyColumn(column.key, value, column.descending, key);
}

// One end of a range on a column, as keys: everything with the value, or up to it.
struct BoundKeys {
  kv::Key first;   // the first key with the value
  kv::Key beyond;  // the first key after all with the value
};
BoundKeys KeysAt(const kv::Key& prefix, const KeyColumn& column, const Datum& value) {
  BoundKeys keys;
  keys.first = prefix;
  Encode(column, value, &keys.first);
  keys.beyond = PrefixEnd(keys.first);
  return keys;
}

// The range on the column behind `prefix`. In a descending column high values come first.
kv::Span BoundedSpan(const kv::Key& prefix, const KeyColumn& column, const KeyRange& range,
                     const Datum& low, const Datum& high) {
  kv::Span span{prefix, PrefixEnd(prefix)};
  const bool has_low = range.low.value != nullptr;
  const bool has_high = range.high.value != nullptr;
  const bool from_start = column.descending ? has_high : has_low;
  const bool to_end = column.descending ? has_low : has_high;
  if (from_start) {
    const BoundKeys keys = KeysAt(prefix, column, column.descending ? high : low);
    const bool inclusive = column.descending ? range.high.inclusive : range.low.inclusive;
    span.start = inclusive ? keys.first : keys.beyond;
  } else if (column.descending) {
    span.start = KeysAt(prefix, column, Datum::Null()).beyond;  // NULLs come first
  }
  if (to_end) {
    const BoundKeys keys = KeysAt(prefix, column, column.descending ? low : high);
    const bool inclusive = column.descending ? range.low.inclusive : range.high.inclusive;
    span.end = inclusive ? keys.beyond : keys.first;
  } else if (!column.descending) {
    span.end = KeysAt(prefix, column, Datum::Null()).first;  // NULLs come last
  }
  return span;
}

// The key of [], the least jsonb, lies behind those of the scalars. Returns a span that has all
// values of the range, and maybe others.
kv::Span JsonbSpan(const kv::Key& prefix, const KeyColumn& column, KeyRange range, const Datum& low,
                   Datum high) {
  constexpr std::string_view kEmptyArray = "[]";
  if (range.low.value != nullptr && low.as_string() == kEmptyArray) range.low.value = nullptr;
  const bool ends_at_scalar = range.high.value != nullptr && !high.as_string().starts_with('[') &&
                              !high.as_string().starts_with('{');
  if (range.low.value == nullptr && ends_at_scalar) {
    high = Datum::String(kEmptyArray);
    range.high.inclusive = true;
  }
  return BoundedSpan(prefix, column, range, low, high);
}

// Evaluates the values of a range. `element` replaces the array of `array_column`.
class RangeEvaluator {
 public:
  RangeEvaluator(const TableDescriptor& table, const IndexDescriptor& index,
                 std::span<const Datum> row, EvalContext& context)
      : table_(table), index_(index), row_(row), context_(context) {}

  SqlResult<std::optional<kv::Span>> SpanOf(const KeyRange& range, bool point, int array_column,
                                            const Datum* element) {
    kv::Key key = kv::keys::IndexPrefix(table_.key_id(), index_.id);
    for (size_t i = 0; i < range.equal.size(); ++i) {
      Datum value;
      if (static_cast<int>(i) == array_column) {
        value = *element;
      } else if (!range.equal_is_null[i]) {
        ASSIGN_OR_RETURN(value, EvaluateOn(*range.equal[i], row_, context_));
      }
      if (value.is_null() && !range.equal_is_null[i]) return std::optional<kv::Span>();
      Encode(ColumnAt(table_, index_, i), value, &key);
    }
    if (point) return std::optional(kv::Span::Point(std::move(key)));
    if (range.low.value == nullptr && range.high.value == nullptr && !range.not_null) {
      kv::Key end = PrefixEnd(key);
      return std::optional(kv::Span{std::move(key), std::move(end)});
    }
    Datum low;
    Datum high;
    if (range.low.value != nullptr) {
      ASSIGN_OR_RETURN(low, EvaluateOn(*range.low.value, row_, context_));
      if (low.is_null()) return std::optional<kv::Span>();
    }
    if (range.high.value != nullptr) {
      ASSIGN_OR_RETURN(high, EvaluateOn(*range.high.value, row_, context_));
      if (high.is_null()) return std::optional<kv::Span>();
    }
    const KeyColumn column = ColumnAt(table_, index_, range.equal.size());
    kv::Span span = column.key.type.id == TypeId::kJsonb
                        ? JsonbSpan(key, column, range, low, high)
                        : BoundedSpan(key, column, range, low, high);
    if (span.start >= span.end) return std::optional<kv::Span>();
    return std::optional(std::move(span));
  }

 private:
  const TableDescriptor& table_;
  const IndexDescriptor& index_;
  std::span<const Datum> row_;
  EvalContext& context_;
};

// Puts spans in the order in which they are read. What is in two of them must not come twice:
// values repeat, alternatives overlap.
void PutInOrder(bool reverse, std::vector<kv::Span>* spans) {
  if (spans->size() < 2) return;
  std::ranges::sort(*spans, {}, [](const kv::Span& s) { return std::tie(s.start, s.end); });
  size_t last = 0;
  for (size_t i = 1; i < spans->size(); ++i) {
    kv::Span& span = (*spans)[i];
    kv::Span& before = (*spans)[last];
    if (before.point() ? span.start == before.start : span.start <= before.end) {
      before.end = std::max(before.end, span.end);
    } else if (++last != i) {
      (*spans)[last] = std::move(span);
    }
  }
  spans->resize(last + 1);
  if (reverse) std::ranges::reverse(*spans);
}

}  // namespace

SqlResult<std::vector<kv::Span>> SpansOf(const ScanNode& scan, EvalContext& context) {
  const IndexDescriptor& index = *scan.table->FindIndex(scan.index_id);
  std::vector<kv::Span> spans;
  if (scan.ranges.empty()) {
    spans.push_back(kv::keys::IndexSpan(scan.table->key_id(), index.id));
    return spans;
  }
  RangeEvaluator evaluator(*scan.table, index, {}, context);
  const auto add = [&](std::optional<kv::Span> span) {
    if (span.has_value()) spans.push_back(*std::move(span));
  };
  if (scan.array_column >= 0) {
    const KeyRange& range = scan.ranges[0];
    const Expr& array_expr = *range.equal[static_cast<size_t>(scan.array_column)];
    ASSIGN_OR_RETURN(const Datum array, EvaluateConstant(array_expr, context));
    if (array.is_null()) return spans;
    for (const Datum& element : array.as_array().elements) {
      ASSIGN_OR_RETURN(std::optional<kv::Span> span,
                       evaluator.SpanOf(range, scan.points, scan.array_column, &element));
      add(std::move(span));
    }
  } else {
    for (const KeyRange& range : scan.ranges) {
      ASSIGN_OR_RETURN(std::optional<kv::Span> span,
                       evaluator.SpanOf(range, scan.points, -1, nullptr));
      add(std::move(span));
    }
  }
  PutInOrder(scan.reverse, &spans);
  return spans;
}

SqlResult<std::optional<kv::Span>> SpanOf(const LookupJoinNode& join, std::span<const Datum> row,
                                          EvalContext& context) {
  const IndexDescriptor& index = *join.table->FindIndex(join.index_id);
  return RangeEvaluator(*join.table, index, row, context)
      .SpanOf(join.range, join.point, -1, nullptr);
}

SqlResult<std::optional<kv::Span>> SpanOfRange(const TableDescriptor& table, uint32_t index_id,
                                               const KeyRange& range, std::span<const Datum> row,
                                               EvalContext& context) {
  return RangeEvaluator(table, *table.FindIndex(index_id), row, context)
      .SpanOf(range, /*point=*/false, -1, nullptr);
}

}  // namespace steno::sql
