#include "sql/binder/parameter_inference.h"

#include <utility>

namespace steno::sql {

SqlStatus ParameterInference::CheckDecided() const {
  for (const ExprPtr& use : open) {
    if (types[static_cast<size_t>(use->index)].id == TypeId::kInvalid) continue;
    SqlError error = errors::IndeterminateParameter(use->index + 1);
    error.sqlstate = sqlstate::kAmbiguousParameter;
    return std::move(error).At(use->position);
  }
  for (size_t i = 0; i < types.size(); ++i) {
    if (types[i].id == TypeId::kInvalid) {
      return errors::IndeterminateParameter(static_cast<int>(i) + 1);
    }
  }
  return {};
}

}  // namespace steno::sql
