// A node batch carries one transaction's requests for several ranges of one node: first the checks
// of what it has read, then its writes. The node starts the writes only if all checks have passed.
// See BatchRequest::ranges, and ADR 6 for why recovery may rely on that.
//
// The write may be an exact commit, which is then abortable.
#pragma once

#include <functional>

#include "absl/functional/any_invocable.h"
#include "kv/api/messages.h"
#include "runtime/task.h"

namespace steno::kv {

using Respond = absl::AnyInvocable<void(BatchResponse)>;
// Runs a batch at its range, and responds once, on any thread.
using ExecuteAtRange = std::function<void(BatchRequest, Respond)>;

// For GetRequest::columns of a check: like kPresence, but the reply's value is empty. One check can
// cover more rows than fit into memory.
inline constexpr ColumnMask kPresenceWithoutValue = 0;

// A check is a refresh, or gets of keys that must have a value. Returns why it has not passed.
std::optional<Refusal> WhyCheckFailed(const BatchRequest& check, const BatchResponse& response);

// Responds with the refusal of a check, or else with a reply and an entry of `refusals` for each
// write. REQUIRES: `batch.ranges` is not empty.
Task<void> ServeNodeBatch(BatchRequest batch, ExecuteAtRange execute, Respond respond);

}  // namespace steno::kv
