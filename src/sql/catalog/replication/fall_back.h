// While the old server of `steno migrate --fall-back` follows a database, Steno refuses rows that
// would stop that server's subscription for good.
#pragma once

#include <span>

#include "kv/api/txn.h"
#include "sql/catalog/descriptor.h"
#include "sql/catalog/table_codec.h"
#include "sql/types/sql_error.h"

namespace steno::sql {

// 54000 if the database has a fall-back, and a row gets an index entry that PostgreSQL may not be
// able to store. `old_rows` is empty for inserts.
Task<SqlStatus> CheckFitsFallBack(const TableDescriptor* table, std::span<const Row> rows,
                                  std::span<const Row> old_rows, kv::Txn* txn);

}  // namespace steno::sql
