// Before cluster format 9, a table with regions has no operation log. Streams find a transaction's
// changes to it by the catalogs before and after the commit, so later DDL of the transaction can
// hide them. These checks refuse such DDL, and do nothing from format 9 on.
#pragma once

#include <memory>
#include <set>

#include "sql/catalog/replication/capture.h"
#include "sql/schema/schema_change.h"

namespace steno::sql {

struct UnloggedChanges {
  std::set<DescriptorId> tables;                   // empty if the database has no slot
  std::shared_ptr<const CatalogSnapshot> catalog;  // before the statement
  Capture capture = Capture::kNone;
  bool has_earlier_ddl = false;  // the transaction has already changed the catalog
};
// Called before a statement that may drop, unpublish or rewrite tables.
Task<SqlResult<UnloggedChanges>> FindUnloggedChanges(SchemaContext* context);
// Called after it, and before MarkStreamedTables. Fails with 0A000 if a stream could now miss some
// of the changes, or send unpublished ones.
Task<SqlStatus> CheckStillStreamed(const UnloggedChanges* changes, SchemaContext* context);

}  // namespace steno::sql
