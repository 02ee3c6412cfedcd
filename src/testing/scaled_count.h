// Lets a slow build run long tests with fewer seeds or steps.
#pragma once

#include <cstdint>
#include <cstdlib>

namespace steno {

// Returns `count`, or a quarter of it if STENO_SHORT_TESTS is set. Scale the number of seeds or
// steps with it, and also each total that the test expects of them.
inline uint64_t ScaledCount(uint64_t count) {
  static const bool is_short = std::getenv("STENO_SHORT_TESTS") != nullptr;
  return is_short ? (count + 3) / 4 : count;
}

}  // namespace steno
