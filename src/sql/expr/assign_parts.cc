#include "sql/expr/assign_parts.h"

#include <optional>
#include <utility>
#include <vector>

#include "sql/expr/kernel_call.h"
#include "sql/types/array_functions.h"
#include "sql/types/errors.h"
#include "sql/types/json/json_edit.h"
#include "sql/types/values.h"

namespace steno::sql {
namespace {

Datum ArrayOrEmpty(const CallFrame& f) {
  if (!f.arg(0).is_null()) return f.arg(0);
  return Datum::FromArray(ArrayValue::Of(ElementOf(f.call->type.id), {}));
}

SqlError NullSubscript() {
  return errors::NullNotAllowed("array subscript in assignment must not be null");
}

Datum AssignElement(CallFrame& f) {
  std::vector<int64_t> subscripts;
  for (size_t i = 2; i < f.size; ++i) {
    if (f.arg(i).is_null()) return f.Fail(NullSubscript());
    subscripts.push_back(f.arg(i).as_int());
  }
  return Give(f, kernels::ArrayAssign(ArrayOrEmpty(f), subscripts, f.arg(1)));
}

Datum AssignSlice(CallFrame& f) {
  const int64_t left_out = f.arg(2).as_int();
  std::vector<std::optional<int64_t>> bounds;
  for (size_t i = 3; i < f.size; ++i) {
    std::optional<int64_t>& bound = bounds.emplace_back();
    if ((left_out >> (i - 3) & 1) != 0) continue;
    if (f.arg(i).is_null()) return f.Fail(NullSubscript());
    bound = f.arg(i).as_int();
  }
  if (f.arg(1).is_null()) return f.arg(0);
  return Give(f, kernels::ArrayAssignSlice(ArrayOrEmpty(f), bounds, f.arg(1)));
}

Datum AssignMember(CallFrame& f) {
  if (f.arg(2).is_null()) return f.Fail(NullSubscript());
  for (const Datum& step : f.arg(2).as_array().elements) {
    if (step.is_null()) {
      return f.Fail(errors::NullNotAllowed("jsonb subscript in assignment must not be null"));
    }
  }
  const Datum value = f.arg(1).is_null() ? Datum::String("null") : f.arg(1);
  return Give(f, JsonbEdit(f.arg(0), f.arg(2), JsonEdit::kAssign, value));
}

const FunctionDef* MakeAssignment(std::string_view name, Kernel kernel) {
  return new FunctionDef{.name = name,
                         .params = {TypeId::kAny},
                         .result = TypeId::kAny,
                         .kernel = kernel,
                         .strict = false,
                         .variadic = true};
}

}  // namespace

const FunctionDef* AssignElementFunction() {
  static const FunctionDef* const def = MakeAssignment("assign_element", AssignElement);
  return def;
}

const FunctionDef* AssignSliceFunction() {
  static const FunctionDef* const def = MakeAssignment("assign_slice", AssignSlice);
  return def;
}

const FunctionDef* AssignMemberFunction() {
  static const FunctionDef* const def = MakeAssignment("assign_member", AssignMember);
  return def;
}

}  // namespace steno::sql
