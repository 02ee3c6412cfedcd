// FOR KEY SHARE: a lock on a row's primary key protects all of its unique keys. KV sees only
// whether the row exists, so the rest is done here. All pointers outlive the tasks.
#pragma once

#include <span>
#include <vector>

#include "kv/api/txn.h"
#include "sql/catalog/table_codec.h"
#include "sql/exec/exec.h"
#include "sql/exec/row_source.h"

namespace steno::sql {

// Waits for FOR KEY SHARE on the rows that give up a key without taking another: they are deleted
// (`new_rows` is empty), leave their partition, or get NULL in a unique column.
Task<SqlStatus> LockRowsLosingKeys(const TableDescriptor* table, std::span<const Row> old_rows,
                                   std::span<const Row> new_rows, ExecContext* context);

// Locks rows as GetPresence does. With FOR KEY SHARE, a unique key that has changed since the
// snapshot is a conflict, as any change is for the stronger modes.
Task<kv::KvResult<std::vector<kv::GetResult>>> LockStoredRows(const TableDescriptor* table,
                                                              std::vector<kv::Key> keys,
                                                              kv::GetOptions options,
                                                              ExecContext* context);

// Reads and locks the first page of `span` for a foreign key's action. READ COMMITTED returns the
// rows as they are after any wait. The other levels fail with 40001 if a row has changed meanwhile,
// or is newer than a snapshot that cannot move. REQUIRES: `source` reads `table` with ReadNewest.
Task<SqlResult<RowSource::Page>> LockNewestPage(const TableDescriptor* table, RowSource* source,
                                                kv::Span span, ExecContext* context);

// Checks that the keys, which are of a unique index of `table` or its partitions, are present for a
// foreign key. The weaker isolation levels lock them and their rows FOR KEY SHARE.
Task<kv::KvResult<std::vector<kv::GetResult>>> GetReferencedKeys(const TableDescriptor* table,
                                                                 uint32_t index_id,
                                                                 std::vector<kv::Key> keys,
                                                                 ExecContext* context);

}  // namespace steno::sql
