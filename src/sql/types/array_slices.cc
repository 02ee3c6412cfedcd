// Parts of arrays: array[2:3][1:], and what SET array[2] = ... makes.
#include <algorithm>
#include <optional>
#include <string>
#include <utility>

#include "sql/types/array_functions.h"
#include "sql/types/errors.h"
#include "sql/types/evaluation_scope.h"
#include "sql/types/values.h"

namespace steno::sql::kernels {
namespace {

// Which of the elements of one dimension a slice takes, counted from 0.
struct Stretch {
  int64_t begin = 0;
  int64_t size = 0;
};

// Calls `fn` with the offset of every element in the stretches, in row-major order.
template <typename Fn>
void ForEachOffset(const std::vector<ArrayValue::Dimension>& dimensions,
                   const std::vector<Stretch>& stretches, Fn fn) {
  std::vector<int64_t> at(stretches.size(), 0);
  for (;;) {
    int64_t offset = 0;
    for (size_t d = 0; d < at.size(); ++d) {
      offset = offset * dimensions[d].length + stretches[d].begin + at[d];
    }
    fn(static_cast<size_t>(offset));
    size_t d = at.size();
    while (d > 0 && ++at[d - 1] == stretches[d - 1].size) at[--d] = 0;
    if (d == 0) return;
  }
}

SqlError SubscriptError(std::string message) {
  return errors::Make(sqlstate::kArraySubscriptError, std::move(message));
}

SqlStatus CheckSize(int64_t elements) {
  if (elements <= kArrayElementsMax) return {};
  return errors::ProgramLimitExceeded("array size exceeds the maximum allowed (" +
                                      std::to_string(kArrayElementsMax) + ")");
}

}  // namespace

Datum ArraySlice(const Datum& array, std::span<const std::optional<int64_t>> bounds) {
  const ArrayValue& v = array.as_array();
  const Datum nothing = Datum::FromArray(ArrayValue::Of(v.element, {}));
  if (v.dimensions.empty() || bounds.size() / 2 > v.dimensions.size()) return nothing;
  std::vector<Stretch> stretches;
  ArrayValue out;
  out.element = v.element;
  for (size_t d = 0; d < v.dimensions.size(); ++d) {
    const int64_t first = v.dimensions[d].lower_bound;
    const int64_t last = first + v.dimensions[d].length - 1;
    const bool given = d * 2 < bounds.size();
    const int64_t low = given ? std::max(bounds[d * 2].value_or(first), first) : first;
    const int64_t high = given ? std::min(bounds[d * 2 + 1].value_or(last), last) : last;
    if (low > high) return nothing;
    stretches.push_back({low - first, high - low + 1});
    out.dimensions.push_back({static_cast<int32_t>(high - low + 1), 1});
  }
  ForEachOffset(v.dimensions, stretches,
                [&](size_t offset) { out.elements.push_back(v.elements[offset]); });
  return Datum::FromArray(std::move(out));
}

SqlResult<Datum> ArrayTrim(const Datum& array, const Datum& count) {
  const ArrayValue& v = array.as_array();
  const int64_t length = v.dimensions.empty() ? 0 : v.dimensions[0].length;
  if (count.as_int() < 0 || count.as_int() > length) {
    return SubscriptError("number of elements to trim must be between 0 and " +
                          std::to_string(length));
  }
  if (v.dimensions.empty()) return array;
  const std::optional<int64_t> bounds[2] = {
      std::nullopt, v.dimensions[0].lower_bound + length - 1 - count.as_int()};
  return ArraySlice(array, bounds);
}

SqlResult<Datum> ArrayFill(TypeId element, const Datum& value, const Datum& lengths,
                           const Datum& bounds) {
  const std::vector<Datum>& sizes = lengths.as_array().elements;
  ArrayValue out;
  out.element = element;
  if (sizes.size() > static_cast<size_t>(kArrayDimensionsMax)) {
    return errors::ProgramLimitExceeded(
        "number of array dimensions (" + std::to_string(sizes.size()) +
        ") exceeds the maximum allowed (" + std::to_string(kArrayDimensionsMax) + ")");
  }
  if (!bounds.is_null() && bounds.as_array().elements.size() != sizes.size()) {
    return SubscriptError("wrong number of array subscripts")
        .WithDetail("Low bound array has different size than dimensions array.");
  }
  int64_t elements = sizes.empty() ? 0 : 1;
  for (size_t i = 0; i < sizes.size(); ++i) {
    const Datum first = bounds.is_null() ? Datum::Int(1) : bounds.as_array().elements[i];
    if (sizes[i].is_null() || first.is_null()) {
      return errors::NullNotAllowed("dimension values cannot be null");
    }
    const int64_t length = std::max<int64_t>(sizes[i].as_int(), 0);
    out.dimensions.push_back({static_cast<int32_t>(length), static_cast<int32_t>(first.as_int())});
    elements *= length;
    RETURN_IF_ERROR(CheckSize(elements));
  }
  if (elements == 0) out.dimensions.clear();
  out.elements.assign(static_cast<size_t>(elements), value);
  return Datum::FromArray(std::move(out));
}

SqlResult<Datum> ArrayAssign(const Datum& array, std::span<const int64_t> subscripts,
                             const Datum& value) {
  const EvaluationScope scope;
  ArrayValue v = array.as_array();
  if (v.dimensions.empty()) {
    for (int64_t at : subscripts) v.dimensions.push_back({1, static_cast<int32_t>(at)});
    v.elements = {value};
    return Datum::FromArray(std::move(v));
  }
  if (v.dimensions.size() != subscripts.size()) {
    return SubscriptError("wrong number of array subscripts");
  }
  if (subscripts.size() == 1) {
    // One dimension grows to where the subscript is, with NULLs between.
    ArrayValue::Dimension& d = v.dimensions[0];
    const int64_t before = std::max<int64_t>(d.lower_bound - subscripts[0], 0);
    const int64_t length =
        std::max<int64_t>(before + d.length, before + subscripts[0] - d.lower_bound + 1);
    RETURN_IF_ERROR(CheckSize(length));
    v.elements.insert(v.elements.begin(), static_cast<size_t>(before), Datum());
    v.elements.resize(static_cast<size_t>(length));
    d.lower_bound = static_cast<int32_t>(d.lower_bound - before);
    d.length = static_cast<int32_t>(length);
  }
  int64_t offset = 0;
  for (size_t i = 0; i < subscripts.size(); ++i) {
    const int64_t at = subscripts[i] - v.dimensions[i].lower_bound;
    if (at < 0 || at >= v.dimensions[i].length) {
      return SubscriptError("array subscript out of range");
    }
    offset = offset * v.dimensions[i].length + at;
  }
  v.elements[static_cast<size_t>(offset)] = value;
  return Datum::FromArray(std::move(v));
}

SqlResult<Datum> ArrayAssignSlice(const Datum& array,
                                  std::span<const std::optional<int64_t>> bounds,
                                  const Datum& value) {
  ArrayValue v = array.as_array();
  const ArrayValue& source = value.as_array();
  const size_t dimensions = bounds.size() / 2;
  if (v.dimensions.empty()) {
    // The slice says where an empty array begins.
    int64_t elements = 1;
    for (size_t d = 0; d < dimensions; ++d) {
      if (!bounds[d * 2].has_value() || !bounds[d * 2 + 1].has_value()) {
        return SubscriptError("array slice subscript must provide both boundaries")
            .WithDetail(
                "When assigning to a slice of an empty array value, slice boundaries must be "
                "fully specified.");
      }
      const int64_t length = *bounds[d * 2 + 1] - *bounds[d * 2] + 1;
      if (length < 0) {
        return SubscriptError("upper bound cannot be less than lower bound");
      }
      if (length == 0) return array;
      v.dimensions.push_back({static_cast<int32_t>(length), static_cast<int32_t>(*bounds[d * 2])});
      elements *= length;
      RETURN_IF_ERROR(CheckSize(elements));
    }
    if (static_cast<int64_t>(source.elements.size()) < elements) {
      return SubscriptError("source array too small");
    }
    v.elements.assign(source.elements.begin(), source.elements.begin() + elements);
    return Datum::FromArray(std::move(v));
  }
  if (v.dimensions.size() < dimensions) return SubscriptError("wrong number of array subscripts");
  if (v.dimensions.size() == 1) {
    ArrayValue::Dimension& d = v.dimensions[0];
    const int64_t low = bounds[0].value_or(d.lower_bound);
    const int64_t high = bounds[1].value_or(int64_t{d.lower_bound} + d.length - 1);
    if (low > high + 1) return SubscriptError("upper bound cannot be less than lower bound");
    if (low > high) return array;
    const int64_t before = std::max<int64_t>(d.lower_bound - low, 0);
    const int64_t length = std::max<int64_t>(before + d.length, before + high - d.lower_bound + 1);
    RETURN_IF_ERROR(CheckSize(length));
    v.elements.insert(v.elements.begin(), static_cast<size_t>(before), Datum());
    v.elements.resize(static_cast<size_t>(length));
    d.lower_bound = static_cast<int32_t>(d.lower_bound - before);
    d.length = static_cast<int32_t>(length);
  }
  std::vector<Stretch> stretches;
  int64_t wanted = 1;
  for (size_t d = 0; d < v.dimensions.size(); ++d) {
    const int64_t first = v.dimensions[d].lower_bound;
    const int64_t last = first + v.dimensions[d].length - 1;
    const bool given = d < dimensions;
    const int64_t low = given ? bounds[d * 2].value_or(first) : first;
    const int64_t high = given ? bounds[d * 2 + 1].value_or(last) : last;
    if (low > high) return SubscriptError("upper bound cannot be less than lower bound");
    if (low < first || high > last) return SubscriptError("array subscript out of range");
    stretches.push_back({low - first, high - low + 1});
    wanted *= high - low + 1;
  }
  if (static_cast<int64_t>(source.elements.size()) < wanted) {
    return SubscriptError("source array too small");
  }
  size_t next = 0;
  ForEachOffset(v.dimensions, stretches,
                [&](size_t offset) { v.elements[offset] = source.elements[next++]; });
  return Datum::FromArray(std::move(v));
}

}  // namespace steno::sql::kernels
