// The allocator keeps more memory resident than is in use: pages that were freed recently, and the
// unused parts of huge pages. Both save CPU time, but a small node has no room for them.
#pragma once

#include <cstdint>

#include "absl/status/status.h"

namespace steno::server {

// Reduces that slack for the whole process, if the node has at most 1 GiB.
absl::Status LimitAllocatorSlack(int64_t node_bytes);

}  // namespace steno::server
