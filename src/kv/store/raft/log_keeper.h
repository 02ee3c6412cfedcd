// LogKeeper: bounds a store's Raft log, by truncating it (log_truncation.h) and by flushing the
// engine. All ranges share the log's segments, and the oldest entry of any range pins all later
// ones, so the whole log is kept within what one range may keep. On the store's strand.
#pragma once

#include "kv/store/store_parts.h"

namespace steno::store {

class LogKeeper {
 public:
  explicit LogKeeper(const StoreParts& parts) : parts_(parts) {}

  // Call it about once a second.
  void Maintain();
  // Starts a flush in the background, unless one is running.
  void FlushEngine();

 private:
  const StoreParts& parts_;
  bool flushing_ = false;
  // The bytes written to the log until the last pass, and the calls since then.
  uint64_t passed_bytes_ = 0;
  size_t skipped_calls_ = 0;
};

}  // namespace steno::store
