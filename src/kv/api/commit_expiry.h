#pragma once

#include <cstdint>

namespace steno::kv {

// How long a commit may take to begin. Its record is kept for as long, so that a repeated request
// is recognized; the router gives up before. Leaseholders derive a commit's start from it, so all
// releases in a cluster need the same value.
inline constexpr int64_t kCommitExpiryUs = 20'000'000;

}  // namespace steno::kv
