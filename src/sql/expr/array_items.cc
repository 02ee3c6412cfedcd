#include "sql/expr/array_items.h"

#include <algorithm>

#include "sql/expr/function_lists.h"
#include "sql/types/compare.h"
#include "sql/types/errors.h"
#include "sql/types/evaluation_scope.h"

namespace steno::sql {
namespace {

using enum TypeId;

Datum ReverseItems(CallFrame& f) {
  ArrayItems items = ItemsOf(f.arg(0).as_array());
  std::ranges::reverse(items);
  return Datum::FromArray(WithItems(f.arg(0).as_array(), items));
}

// array_sort(array [, descending [, nulls_first]])
Datum SortItems(CallFrame& f) {
  const ArrayValue& array = f.arg(0).as_array();
  ArrayItems items = ItemsOf(array);
  if (items.size() < 2) return f.arg(0);
  const TypeId type = ElementOf(f.arg_type(0).id);
  if (!IsComparable(type)) {
    return f.Fail(
        errors::Make(sqlstate::kUndefinedFunction,
                     "could not identify a comparison function for type " + FormatType(type)));
  }
  const bool descending = f.size > 1 && f.arg(1).as_bool();
  const bool nulls_first = f.size > 2 ? f.arg(2).as_bool() : descending;
  const bool flat = array.dimensions.size() == 1;
  std::ranges::stable_sort(items, [&](std::span<const Datum> a, std::span<const Datum> b) {
    PollCancel(a.size());
    if (flat && a[0].is_null() != b[0].is_null()) return a[0].is_null() == nulls_first;
    for (size_t i = 0; i < a.size(); ++i) {
      const int sign = CompareNullsLast(type, a[i], b[i]);
      if (sign != 0) return (sign < 0) != descending;
    }
    return false;
  });
  return Datum::FromArray(WithItems(array, items));
}

}  // namespace

ArrayItems ItemsOf(const ArrayValue& array) {
  ArrayItems items;
  if (array.elements.empty()) return items;
  const size_t size = array.elements.size() / static_cast<size_t>(array.dimensions[0].length);
  for (size_t at = 0; at < array.elements.size(); at += size) {
    items.emplace_back(&array.elements[at], size);
  }
  return items;
}

ArrayValue WithItems(const ArrayValue& array, const ArrayItems& items) {
  ArrayValue out;
  out.element = array.element;
  if (items.empty()) return out;
  out.dimensions = array.dimensions;
  out.dimensions[0].length = static_cast<int32_t>(items.size());
  for (const std::span<const Datum> item : items) {
    out.elements.insert(out.elements.end(), item.begin(), item.end());
  }
  return out;
}

void AddArrayOrderFunctions(FunctionList* out) {
  out->push_back(Fn("array_reverse", {kAnyArray}, kAnyArray, ReverseItems));
  FunctionDef sort = Fn("array_sort", {kAnyArray}, kAnyArray, SortItems);
  sort.param_names = {"array"};
  out->push_back(sort);
  for (const std::string_view option : {"descending", "nulls_first"}) {
    sort.params.push_back(kBool);
    sort.param_names.push_back(option);
    out->push_back(sort);
  }
}

}  // namespace steno::sql
