// Upgrade: finalizes a cluster that began at an older format, while clients and faults go on. Nodes
// learn of the new format at different times, so both versions of each gated path run side by side.
// Thread-compatible.
#pragma once

#include <cstdint>

#include "sim/cluster.h"
#include "sim/scheduler.h"

namespace steno::sim {

class Upgrade {
 public:
  Upgrade(SimScheduler* scheduler, SimCluster* cluster)
      : scheduler_(scheduler), cluster_(cluster) {}

  // Sends the statement of `steno cluster finalize` to the next running node, unless it has
  // succeeded or was sent a moment ago. Call it repeatedly: a fault can fail or end any attempt.
  void TryToFinalize();

 private:
  Task<void> Finalize(SqlConnection* sql);

  SimScheduler* const scheduler_;
  SimCluster* const cluster_;
  int attempts_ = 0;
  int64_t next_attempt_ns_ = 0;
  bool is_finalized_ = false;
};

}  // namespace steno::sim
