// What a node tells its store about the history that garbage collection has to keep.
#pragma once

#include "kv/api/types.h"

namespace steno::store {

struct HistoryLimits {
  // All times from here on stay readable. Empty: all times do.
  kv::Timestamp kept_from;
  // An open transaction keeps its earlier snapshot readable too, unless that is older than this.
  kv::Timestamp oldest_snapshot;
};

}  // namespace steno::store
