// The value of ARRAY(SELECT ..).
#pragma once

#include <span>
#include <utility>
#include <vector>

#include "base/status_macros.h"
#include "sql/expr/aggregate.h"
#include "sql/types/values.h"

namespace steno::sql {

// `values` have the type `type`. If they are arrays, the result has one more dimension.
inline SqlResult<Datum> SubqueryArray(Type type, std::vector<Datum> values, EvalContext& eval) {
  if (!IsTrueArray(type.id)) return Datum::FromArray(ArrayValue::Of(type.id, std::move(values)));
  if (values.empty()) return Datum::FromArray(ArrayValue::Of(ElementOf(type.id), {}));
  ASSIGN_OR_RETURN(const ResolvedAggregate call,
                   ResolveAggregate("array_agg", std::span(&type.id, 1), /*star=*/false));
  const auto arrays = call.aggregate->make(std::span(&type, 1), type);
  RETURN_IF_ERROR(arrays->AddAll(values, eval));
  return arrays->Finish(eval);
}

}  // namespace steno::sql
