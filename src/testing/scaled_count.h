// Lets CI and slow builds run long tests with fewer seeds or steps.
#pragma once

#include <cstdint>
#include <cstdlib>

namespace steno {

inline bool IsShortRun() {
  static const bool is_short = std::getenv("STENO_SHORT_TESTS") != nullptr;
  return is_short;
}

// Returns `count`, or a quarter of it in a short run. Scale the number of seeds or steps with it,
// and also each total that the test expects of them.
inline uint64_t ScaledCount(uint64_t count) {
  return IsShortRun() ? (count + 3) / 4 : count;
}

}  // namespace steno
