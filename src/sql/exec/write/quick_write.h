// Quick writes: one cursor for a whole plan that locks, updates or inserts a single row.
//
//   SELECT .. FOR UPDATE   key ─► RowSource ─► filter ─► projections ─► the row
//   UPDATE                 key ─► RowSource ─► filter ─► assignments ─► RowWriter ─► RETURNING
//   INSERT                 VALUES ─► projections ─────────────────────► RowWriter ─► RETURNING
//
// It leaves out only what moves many rows between operators: cursors, batches and row buffers. The
// session runs it like any other cursor, and RowWriter applies the table's rules, so it sends the
// same requests and fails with the same errors as the ordinary operators. Internal to sql/exec.
#pragma once

#include "sql/exec/exec.h"

namespace steno::sql {

// Returns null if the plan or its table needs the ordinary operators, or if steno.quick_writes is
// off. Does no I/O. `root` and `context` outlive the cursor.
// REQUIRES: the statement has no ChangeQueue.
CursorPtr MakeQuickWrite(const PhysicalNode& root, ExecContext* context);

}  // namespace steno::sql
