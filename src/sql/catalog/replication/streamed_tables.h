// Streamed tables: those whose writers record their operations in the operation log (ADR 13).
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

// A log holds whole rows, and is in pg_default. So a table that is bound to other regions must not
// be a streamed table, and slots carry its net effect. `tablespaces` need only have those two.
inline bool IsKeptOutOfLog(const TableDescriptor& table, const Tablespaces& tablespaces) {
  if (table.tablespace == kv::kDefaultTablespace || table.is_partitioned()) return false;
  return !tablespaces.contains(table.tablespace) ||
         EffectiveGoal(tablespaces, table.tablespace).regions !=
             EffectiveGoal(tablespaces, kv::kDefaultTablespace).regions;
}

inline kv::Span OperationLogs() {
  return kv::keys::TableSpan(kv::keys::InDefaultTablespace(kOperationLogId));
}

}  // namespace steno::sql
