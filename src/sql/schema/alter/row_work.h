// RowWork: lets a statement change the descriptors of a table and its partitions first, and see to
// their rows once, at the end (ADR 46). Internal.
#pragma once

#include <functional>
#include <map>

#include "sql/schema/alter/table_work.h"

namespace steno::sql {

struct RowWork {
  std::map<DescriptorId, TableWork> tables;
};

// Runs `change`, which writes the descriptors that it changes. Then updates the rows of the tables
// that it has opened, and checks their exclusion constraints and foreign keys. Inside another such
// call, it leaves all that to the outer one.
Task<SqlStatus> WithRowWork(std::function<Task<SqlStatus>()> change, SchemaContext* context);
// From now on, changes of the table leave its rows alone. Returns its work, old or new.
// REQUIRES: inside WithRowWork; the table is locked, and unchanged unless it is open already.
TableWork& OpenTable(const TableDescriptor& table, SchemaContext* context);
// Returns null unless the table is open. Then the caller must update the rows itself.
TableWork* WorkOfOpenTable(DescriptorId table, const SchemaContext& context);

}  // namespace steno::sql
