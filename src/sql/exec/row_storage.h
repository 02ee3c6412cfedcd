// Where a statement's row buffers keep their rows.
#pragma once

#include "sql/exec/exec.h"
#include "sql/types/row_buffer.h"

namespace steno::sql {

inline RowStorage RowStorageOf(const ExecContext& context) {
  return {.memory = context.memory.pool(), .spill = context.spill};
}

}  // namespace steno::sql
