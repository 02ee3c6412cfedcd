// StoreParts: what all components of a store share. The store owns it, and outlives them.
#pragma once

#include <cstdint>

#include "kv/store/log_pipeline.h"
#include "kv/store/replicas/replica_set.h"
#include "kv/store/store_health.h"
#include "kv/store/store_options.h"
#include "runtime/strand.h"

namespace steno::store {

struct StoreParts {
  const StoreOptions& options;
  Strand& strand;
  LogPipeline& pipeline;
  ReplicaSet& replicas;
  StoreHealth& health;

  int64_t NowNs() const { return options.clock->clock().MonotonicNs(); }
};

}  // namespace steno::store
