// MemoryAccount: what a statement may keep in memory: up to a limit of its own, and as much as the
// pool of its node has left. Thread-compatible.
#pragma once

#include <cstdint>

#include "base/memory_pool.h"
#include "sql/types/batch.h"
#include "sql/types/limits.h"
#include "sql/types/spill/row_memory.h"
#include "sql/types/sql_error.h"

namespace steno::sql {

class MemoryAccount {
 public:
  explicit MemoryAccount(int64_t limit_bytes = kStatementMemoryBytesMax)
      : limit_bytes_(limit_bytes) {}

  // REQUIRES: nothing was charged.
  void DrawOn(MemoryPool* pool) { share_.DrawOn(pool); }
  // 53200 beyond a limit. It is charged all the same: the statement has it already.
  SqlStatus Charge(int64_t bytes);
  void Release(int64_t bytes);
  MemoryPool* pool() const { return share_.pool(); }
  int64_t used_bytes() const { return used_bytes_; }
  // What was charged all the same.
  int64_t excess_bytes() const { return used_bytes_ - granted_bytes_; }

 private:
  const int64_t limit_bytes_;
  int64_t used_bytes_ = 0;
  int64_t granted_bytes_ = 0;  // the part that was within the limits
  MemoryShare share_;
};

}  // namespace steno::sql
