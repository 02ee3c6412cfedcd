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

// The operation logs follow the tables of pg_default, with the database in the place of the index.
inline constexpr DescriptorId kOperationLogId = kComputedIds.first;
static_assert(kOperationLogId == kv::kOperationLogTable);

// A log holds whole rows, and is in pg_default. So a table whose tablespace has regions of its own
// must not be a streamed table, and slots carry its net effect. That holds even if pg_default has
// the same ones: the log may still be moving there, or leave later with its entries.
// `tablespaces` need only have the table's.
inline bool IsKeptOutOfLog(const TableDescriptor& table, const Tablespaces& tablespaces) {
  if (table.tablespace == kv::kDefaultTablespace || table.is_partitioned()) return false;
  const auto own = tablespaces.find(table.tablespace);
  return own == tablespaces.end() || !own->second.goal.regions.empty();
}

inline kv::Span OperationLogs() {
  return kv::keys::TableSpan(kv::keys::InDefaultTablespace(kOperationLogId));
}

}  // namespace steno::sql
