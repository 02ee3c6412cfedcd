// Where a statement's row buffers keep their rows.
#pragma once

#include <algorithm>

#include "sql/exec/exec.h"
#include "sql/types/spill/row_buffer.h"

namespace steno::sql {

inline RowStorage RowStorageOf(const ExecContext& context) {
  return {.memory = context.memory.pool(), .spill = context.spill};
}

// Returns what an operator that has spilled may hold to read its file less often.
inline int64_t SpillBlockBytes(const ExecContext& context) {
  constexpr int64_t kPart = 4;
  const MemoryPool* const pool = context.memory.pool();
  return std::min(kStatementMemoryBytesMax, pool == nullptr ? INT64_MAX : pool->limit_bytes()) /
         kPart;
}

}  // namespace steno::sql
