// Units of time for the tests of this module.
#pragma once

#include <cstdint>

namespace steno::txn {

inline constexpr int64_t kNsPerMs = 1'000'000;

}  // namespace steno::txn
