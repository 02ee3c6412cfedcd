// How waits for another node's next step grow with the distance between the nodes.
#pragma once

#include <algorithm>
#include <cstdint>

namespace steno::kv {

// Returns the time to allow for one attempt at a commit: a refresh, the stage and its replication.
// `nearby` is that time if the nodes are close. Both arguments have the same unit.
constexpr int64_t AtDistance(int64_t nearby, int64_t round_trip) {
  return std::max(nearby, 3 * round_trip);
}

}  // namespace steno::kv
