// Functions of enums. They ask the type, and not the value, which may be NULL.
#include <algorithm>
#include <vector>

#include "sql/expr/function_lists.h"
#include "sql/types/errors.h"
#include "sql/types/values.h"

namespace steno::sql {
namespace {

using enum TypeId;

const std::vector<EnumLabel>* LabelsFor(CallFrame& f) {
  const OwnTypes* const types = f.context.settings->own_types;
  const auto* labels = types == nullptr ? nullptr : types->LabelsOf(f.arg_type(0).id);
  if (labels == nullptr) f.Fail(errors::Internal("the labels of an enum are not known here"));
  return labels;
}

SqlError Empty(const CallFrame& f) {
  return errors::Make(sqlstate::kObjectNotInPrerequisiteState,
                      "enum " + FormatType(f.arg_type(0)) + " contains no values");
}

template <bool kLast>
Datum EnumEnd(CallFrame& f) {
  const std::vector<EnumLabel>* const labels = LabelsFor(f);
  if (labels == nullptr) return Datum::Null();
  if (labels->empty()) return f.Fail(Empty(f));
  return Datum::String((kLast ? labels->back() : labels->front()).place);
}

// From the first argument to the second; NULL is the end.
Datum EnumRange(CallFrame& f) {
  const std::vector<EnumLabel>* const labels = LabelsFor(f);
  if (labels == nullptr) return Datum::Null();
  const Datum from = f.size > 1 ? f.arg(0) : Datum::Null();
  const Datum to = f.size > 1 ? f.arg(1) : Datum::Null();
  std::vector<Datum> places;
  for (const EnumLabel& label : *labels) {
    const bool inside = (from.is_null() || label.place >= from.as_string()) &&
                        (to.is_null() || label.place <= to.as_string());
    if (inside) places.push_back(Datum::String(label.place));
  }
  return Datum::FromArray(ArrayValue::Of(f.arg_type(0).id, std::move(places)));
}

}  // namespace

void AddEnumFunctions(FunctionList* out) {
  constexpr Volatility kStable = Volatility::kStable;
  out->push_back(LaxFn("enum_first", {kAnyEnum}, kAnyEnum, EnumEnd<false>, kStable));
  out->push_back(LaxFn("enum_last", {kAnyEnum}, kAnyEnum, EnumEnd<true>, kStable));
  out->push_back(LaxFn("enum_range", {kAnyEnum}, kAnyArray, EnumRange, kStable));
  out->push_back(LaxFn("enum_range", {kAnyEnum, kAnyEnum}, kAnyArray, EnumRange, kStable));
}

}  // namespace steno::sql
