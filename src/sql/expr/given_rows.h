// For kernels whose result comes from the session (sequence_calls.h). Internal to the module.
#pragma once

#include <memory>

#include "sql/expr/function.h"
#include "sql/expr/sequence_calls.h"

namespace steno::sql {

// Returns the number that answers the call, or NULL after an error.
Datum AskSession(CallFrame& f, CoordinationCall call);
// Returns the rows that answer the call, or null after an error.
std::unique_ptr<SetGenerator> AskSessionForRows(CallFrame& f, CoordinationCall call);
std::unique_ptr<SetGenerator> GenerateRows(SharedRows rows);

}  // namespace steno::sql
