// PeerClock: what pings say that another node's clock shows now (ADR 38).
#pragma once

#include <cstdint>

#include "kv/api/types.h"

namespace steno::kv {

struct PeerClock {
  NodeId node;
  int64_t wall_us = 0;  // an estimate, not a bound
  int64_t round_trip_us = 0;
};

}  // namespace steno::kv
