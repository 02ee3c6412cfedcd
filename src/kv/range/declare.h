// Which keys a batch touches: its latches and locks, before any of it is evaluated.
#pragma once

#include "kv/api/messages.h"
#include "kv/concurrency/request.h"

namespace steno::range {

// The views in the result point into `batch`.
// Reads also wait for the writes up to `answered_early` (lease.h) that they are uncertain of.
concurrency::RequestSpec Declare(const kv::BatchRequest& batch, kv::Timestamp answered_early = {});

// Null if the batch keeps the rules of messages.h, else what it breaks.
const char* Malformed(const kv::BatchRequest& batch);

}  // namespace steno::range
