#include "sql/types/array_functions.h"

#include <algorithm>

#include "base/utf8.h"
#include "sql/types/compare.h"
#include "sql/types/errors.h"
#include "sql/types/evaluation_scope.h"
#include "sql/types/io.h"
#include "sql/types/scalar_text.h"
#include "sql/types/string_types.h"
#include "sql/types/text/text_util.h"
#include "sql/types/values.h"

namespace steno::sql::kernels {
namespace {

// Equality that finds NULLs too, as array_remove and array_position do.
bool NotDistinct(TypeId type, const Datum& a, const Datum& b) {
  return a.is_null() || b.is_null() ? a.is_null() == b.is_null() : AreEqual(type, a, b);
}

SqlStatus CheckOneDimension(const ArrayValue& v, std::string_view message) {
  if (v.dimensions.size() > 1) return errors::FeatureNotSupported(std::string(message));
  return {};
}

SqlError IncompatibleConcat(std::string detail) {
  return errors::Make(sqlstate::kArraySubscriptError, "cannot concatenate incompatible arrays")
      .WithDetail(std::move(detail));
}

bool SameInnerShape(const ArrayValue& a, size_t skip_a, const ArrayValue& b, size_t skip_b) {
  return std::equal(a.dimensions.begin() + static_cast<ptrdiff_t>(skip_a), a.dimensions.end(),
                    b.dimensions.begin() + static_cast<ptrdiff_t>(skip_b), b.dimensions.end(),
                    [](const auto& x, const auto& y) {
                      return x.length == y.length && x.lower_bound == y.lower_bound;
                    });
}

}  // namespace

SqlResult<Datum> ArrayDims(const Datum& array) {
  std::string out;
  for (const auto& d : array.as_array().dimensions) {
    StrAppend(&out, '[', d.lower_bound, ':', int64_t{d.lower_bound} + d.length - 1, ']');
  }
  return out.empty() ? Datum() : Datum::String(out);
}

SqlResult<Datum> ArrayAppend(const Datum& array, const Datum& element) {
  ArrayValue v = array.as_array();
  if (v.dimensions.size() > 1) {
    return errors::Make(sqlstate::kDataException,
                        "argument must be empty or one-dimensional array");
  }
  if (v.dimensions.empty()) v.dimensions.push_back({0, 1});
  ++v.dimensions[0].length;
  RETURN_IF_ERROR(CheckBounds(v.dimensions[0]));
  v.elements.push_back(element);
  return Datum::FromArray(std::move(v));
}

SqlResult<Datum> ArrayPrepend(const Datum& element, const Datum& array) {
  ArrayValue v = array.as_array();
  if (v.dimensions.size() > 1) {
    return errors::Make(sqlstate::kDataException,
                        "argument must be empty or one-dimensional array");
  }
  if (v.dimensions.empty()) v.dimensions.push_back({0, 1});
  if (v.dimensions[0].lower_bound == INT32_MIN) return errors::OutOfRange(TypeId::kInt4);
  ++v.dimensions[0].length;
  v.elements.insert(v.elements.begin(), element);
  return Datum::FromArray(std::move(v));
}

SqlResult<Datum> ArrayCat(const Datum& a, const Datum& b) {
  const ArrayValue& x = a.as_array();
  const ArrayValue& y = b.as_array();
  if (x.dimensions.empty()) return b;
  if (y.dimensions.empty()) return a;
  ArrayValue out = x;
  out.elements.insert(out.elements.end(), y.elements.begin(), y.elements.end());
  if (x.dimensions.size() == y.dimensions.size()) {
    if (!SameInnerShape(x, 1, y, 1)) {
      return IncompatibleConcat(
          "Arrays with differing element dimensions are not compatible for concatenation.");
    }
    out.dimensions[0].length += y.dimensions[0].length;
  } else if (x.dimensions.size() == y.dimensions.size() + 1 && SameInnerShape(x, 1, y, 0)) {
    ++out.dimensions[0].length;
  } else if (y.dimensions.size() == x.dimensions.size() + 1 && SameInnerShape(x, 0, y, 1)) {
    out.dimensions = y.dimensions;
    ++out.dimensions[0].length;
  } else {
    const size_t difference = std::max(x.dimensions.size(), y.dimensions.size()) -
                              std::min(x.dimensions.size(), y.dimensions.size());
    if (difference == 1) {
      return IncompatibleConcat(
          "Arrays with differing dimensions are not compatible for concatenation.");
    }
    return IncompatibleConcat(StrCat("Arrays of ", x.dimensions.size(), " and ",
                                     y.dimensions.size(),
                                     " dimensions are not compatible for concatenation."));
  }
  RETURN_IF_ERROR(CheckBounds(out.dimensions[0]));
  return Datum::FromArray(std::move(out));
}

SqlResult<Datum> ArrayRemove(const Datum& array, const Datum& element) {
  ArrayValue v = array.as_array();
  RETURN_IF_ERROR(
      CheckOneDimension(v, "removing elements from multidimensional arrays is not supported"));
  std::erase_if(v.elements, [&](const Datum& d) { return NotDistinct(v.element, d, element); });
  if (v.elements.empty()) {
    v.dimensions.clear();
  } else {
    v.dimensions[0].length = static_cast<int32_t>(v.elements.size());
  }
  return Datum::FromArray(std::move(v));
}

SqlResult<Datum> ArrayReplace(const Datum& array, const Datum& from, const Datum& to) {
  ArrayValue v = array.as_array();
  for (Datum& d : v.elements) {
    if (NotDistinct(v.element, d, from)) d = to;
  }
  return Datum::FromArray(std::move(v));
}

SqlResult<Datum> ArrayPositions(const Datum& array, const Datum& element) {
  const ArrayValue& v = array.as_array();
  RETURN_IF_ERROR(
      CheckOneDimension(v, "searching for elements in multidimensional arrays is not supported"));
  std::vector<Datum> positions;
  for (size_t i = 0; i < v.elements.size(); ++i) {
    if (NotDistinct(v.element, v.elements[i], element)) {
      positions.push_back(Datum::Int(static_cast<int64_t>(i) + v.dimensions[0].lower_bound));
    }
  }
  return Datum::FromArray(ArrayValue::Of(TypeId::kInt4, std::move(positions)));
}

SqlResult<Datum> StringToArray(const Datum& text, const Datum& delimiter, const Datum& null_text) {
  std::string_view rest = text.as_string();
  std::vector<Datum> parts;
  const auto add = [&](std::string_view part) {
    PollCancel();
    const bool is_null = !null_text.is_null() && part == null_text.as_string();
    parts.push_back(is_null ? Datum() : Datum::String(part));
  };
  if (delimiter.is_null()) {
    while (!rest.empty()) {
      const size_t n = utf8::PrefixBytes(rest, 1);
      add(rest.substr(0, n));
      rest.remove_prefix(n);
    }
  } else if (!rest.empty()) {
    const std::string_view mark = delimiter.as_string();
    for (size_t at; !mark.empty() && (at = FindText(rest, mark)) != std::string_view::npos;) {
      add(rest.substr(0, at));
      rest.remove_prefix(at + mark.size());
    }
    add(rest);
  }
  return Datum::FromArray(ArrayValue::Of(TypeId::kText, std::move(parts)));
}

}  // namespace steno::sql::kernels
