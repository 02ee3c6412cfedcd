// For kernels whose result comes from the session (host_calls.h). Internal to the module.
#pragma once

#include <memory>

#include "sql/expr/function.h"
#include "sql/expr/host_calls.h"

namespace steno::sql {

// Returns the number that answers the call, or NULL after an error.
Datum AskHost(CallFrame& f, const HostCall& call);
// Returns the rows that answer the call, or null after an error.
std::unique_ptr<SetGenerator> AskHostForRows(CallFrame& f, const HostCall& call);
std::unique_ptr<SetGenerator> GenerateRows(SharedRows rows);

}  // namespace steno::sql
