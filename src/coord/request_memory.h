// RequestMemory: counts the records that a request holds against the node's --sql-memory, so that a
// large one fails instead of ending the node. Thread-compatible.
#pragma once

#include <algorithm>
#include <cstdint>

#include "base/memory_pool.h"
#include "coord/records.h"
#include "kv/api/error.h"

namespace steno::coord {

class RequestMemory {
 public:
  // `pool` outlives it; null: no limit.
  explicit RequestMemory(MemoryPool* pool) : share_(pool) {}

  // Includes the copies that are made on the way to the client.
  static int64_t CostOf(const KeyRecord& record) {
    return 256 + 4 * static_cast<int64_t>(record.key.size() + record.value.size());
  }
  static kv::Error Exhausted() {
    return {.kind = kv::ErrorKind::kTooLarge,
            .message = "the requested keys do not fit into --sql-memory"};
  }

  // After it has returned false once, it always does.
  bool Add(int64_t bytes) {
    const int64_t uncharged = std::min(bytes, free_bytes_);
    free_bytes_ -= uncharged;
    exhausted_ = exhausted_ || (bytes > uncharged && !share_.Add(bytes - uncharged));
    return !exhausted_;
  }
  bool exhausted() const { return exhausted_; }

 private:
  MemoryShare share_;
  // Enough for a page of the history, so that ordinary requests do not depend on what SQL uses.
  int64_t free_bytes_ = 48 << 20;
  bool exhausted_ = false;
};

}  // namespace steno::coord
