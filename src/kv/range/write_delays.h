// Why a write that holds its latches may have to give them up, and try again later.
#pragma once

#include "absl/functional/function_ref.h"
#include "kv/range/pending_request.h"
#include "kv/range/replica_parts.h"

namespace steno::range {

// Recalls the read leases that the request concerns. Returns true if it has to wait for them.
bool WaitsForReadLeases(const ReplicaParts& parts, const PendingRequest& pending);

// Returns true if a large write has to wait for the store's budget. Otherwise charges it.
// `has_large_write` returns whether the range has one in flight.
bool WaitsForBudget(const ReplicaParts& parts, PendingRequest* pending,
                    absl::FunctionRef<bool()> has_large_write);

}  // namespace steno::range
