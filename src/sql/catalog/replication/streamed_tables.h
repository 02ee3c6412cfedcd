// Streamed tables: those whose writers record their operations in the operation log (ADR 32).
//
// The mark is TableDescriptor::streamed, so a writer that has missed it cannot commit.
#pragma once

#include "kv/api/keys.h"
#include "kv/api/operation_log_keys.h"
#include "sql/catalog/descriptor.h"
#include "sql/catalog/objects/tablespaces.h"
#include "sql/catalog/temporary.h"
#include "sql/types/id_ranges.h"

namespace steno::sql {

// The operation logs follow the tables of a tablespace, with the database in the index's place.
inline constexpr DescriptorId kOperationLogId = kComputedIds.first;
static_assert(kOperationLogId == kv::kOperationLogTable);

// One of a database's operation logs. Each has one in pg_default.
struct OperationLogId {
  DescriptorId database = 0;
  kv::TablespaceId tablespace = kv::kDefaultTablespace;

  bool operator==(const OperationLogId&) const = default;
};

// The log that takes the rows of a streamed table.
inline OperationLogId OperationLogOf(const TableDescriptor& table) {
  return {table.database_id, table.logs_in_tablespace ? table.tablespace : kv::kDefaultTablespace};
}

// A log holds whole rows, so a table whose tablespace has regions of its own must not use that of
// pg_default. That holds even if pg_default has the same regions: its log may still be moving
// there, or leave later with its entries. `tablespaces` need only have the table's.
inline bool NeedsLogInTablespace(const TableDescriptor& table, const Tablespaces& tablespaces) {
  if (table.tablespace == kv::kDefaultTablespace || table.is_partitioned()) return false;
  const auto own = tablespaces.find(table.tablespace);
  return own == tablespaces.end() || !own->second.goal.regions.empty();
}

// The operation logs in pg_default.
inline kv::Span OperationLogs() {
  return kv::OperationLogsIn(kv::kDefaultTablespace);
}

}  // namespace steno::sql
