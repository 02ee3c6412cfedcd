// SpareRows: how many rows a cursor with SKIP LOCKED and a LIMIT offers to be locked.
//
// At first it offers just the wanted rows. But a worker that tries one row per round trip never
// catches up with workers next to the leaseholder. So after a skip it adds the next rows as spares,
// and the leaseholder locks the first ones that are free. Thread-compatible.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>

#include "sql/exec/write/key_presence.h"

namespace steno::sql {

class SpareRows {
 public:
  // Returns kv::GetOptions::locks_max for the next locks; 0: they have no spares. `wanted`: 0 for
  // all rows.
  uint32_t LocksMax(int64_t wanted) const {
    if (count_ == 0) return 0;
    return static_cast<uint32_t>(std::min<int64_t>(wanted, kSkipLockedKeysUnlimited));
  }
  size_t count() const { return count_; }

  void NoteLocks(bool any_skipped) {
    count_ = any_skipped ? std::clamp(count_ * kGrowth, kCountMin, kCountMax) : 0;
  }

 private:
  static constexpr size_t kCountMin = 16;
  static constexpr size_t kCountMax = 1024;
  static constexpr size_t kGrowth = 4;

  size_t count_ = 0;
};

}  // namespace steno::sql
