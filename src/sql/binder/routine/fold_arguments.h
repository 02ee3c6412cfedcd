// How a user-defined aggregate calls its support functions.
#pragma once

#include <string_view>
#include <vector>

#include "sql/binder/bind_context.h"

namespace steno::sql {

// Ends the name in kByIdSchema of a support function that its aggregate's owner may execute.
inline constexpr std::string_view kGrantedSuffix = " granted";

// The arguments of kFoldCall; the rows are left open.
SqlResult<ExprList> FoldArguments(BindContext& context, const Routine& routine,
                                  const std::vector<TypeId>& types, TypeId state);

}  // namespace steno::sql
