// SpillPolicy: decides when a growing buffer moves from memory to its temporary file, and charges
// what stays to the node's pool.
//
// If the file cannot be written, the buffer stays in memory as far as the pool allows. A full disk
// must not stop the DELETE that frees it.
//
// Thread-compatible.
#pragma once

#include <cstdint>
#include <optional>

#include "absl/functional/function_ref.h"
#include "base/memory_pool.h"
#include "sql/types/spill/row_buffer.h"
#include "sql/types/spill/row_memory.h"

namespace steno::sql {

class SpillPolicy {
 public:
  explicit SpillPolicy(RowStorage storage)
      : share_(storage.memory), has_disk_(storage.spill != nullptr) {}

  // Whether a buffer of this size needs no policy yet.
  static bool IsSmall(int64_t bytes, int64_t bytes_max) {
    return bytes <= bytes_max && bytes <= MemoryShare::kFreeBytes;
  }

  // The buffer now has `bytes` in memory. Calls `spill` to move all of them if they exceed
  // `bytes_max` or the pool. Fails if there is room in neither place.
  SqlStatus Fit(int64_t bytes, int64_t bytes_max, absl::FunctionRef<SqlStatus()> spill) {
    const bool is_charged = share_.Resize(bytes);
    if (is_charged && bytes <= bytes_max) return {};
    if (has_disk_ && !disk_error_.has_value()) {
      const SqlStatus spilled = spill();
      if (spilled.has_value()) {
        share_.Resize(0);
        return {};
      }
      disk_error_ = spilled.error();
    }
    if (is_charged) return {};
    return disk_error_.value_or(NodeOutOfMemory(share_.limit_bytes()));
  }

 private:
  MemoryShare share_;
  const bool has_disk_;
  std::optional<SqlError> disk_error_;
};

}  // namespace steno::sql
