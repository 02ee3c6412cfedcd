// Indexes of large tables that others write meanwhile: CREATE INDEX CONCURRENTLY, and CREATE INDEX
// where the table is large and the statement stands alone.
//
//   one transaction   the index is known to writers, and an IndexBuild is on record
//   several steps     fill it; now and then the record says how far they are
//   the last one      the index is known to readers, and the record goes
//
// A step reads rows at one timestamp, sorts their entries, and writes them in bulk at that same
// timestamp. A later change of a row has written or deleted its entry at a higher timestamp, which
// hides the step's version, so there is nothing to catch up with and no conflict. One step covers
// most tables: it sorts on disk (entry_sorter.h), and keeps the record fresh while it runs.
//
// Writers of a unique index read its entries, and do not notice one that appears in their past. So
// an entry can hide that of another row, but every visible entry belongs to a row that has its key.
// After the last step, a new version of the table shuts out the writers that read too early. If one
// snapshot then has as many entries as rows, each row has its own, and writers keep it so.
//
// Otherwise, or if a step fails or another node takes over, the unique index is filled again from
// the first row, in small transactions that lock their keys. These report the duplicate if there is
// one. They write every entry above the timestamps of all bulk steps, so a late one does no harm.
//
// Whoever builds may end in between: another node finds a record that nobody keeps up any more, and
// goes on where it says (session/index_builds.h). Rows may be done twice.
//
// What fails for good leaves what it does in PostgreSQL: CONCURRENTLY an index that is written and
// not read (pg_index.indisvalid is false), to be dropped; without the word nothing. While a unique
// index is filled, who changes a row looks whose entry is under its key (exec/row_writer.h).
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "sql/catalog/rows/index_build.h"
#include "sql/schema/schema_change.h"

namespace steno::sql {

// Nobody builds an index whose record is older.
inline constexpr int64_t kIndexBuildSilentUs = 15'000'000;

// All that are on record.
Task<SqlResult<std::vector<IndexBuild>>> ReadIndexBuilds(kv::Txn* txn);

// Whether the table has so many rows that no transaction should read all of them at once. False
// where there is no such table.
Task<SqlResult<bool>> IsLarge(const ast::QualifiedName* table, SchemaContext* context);

// `add` makes the index, as ElementState::kWriteOnly, in the transaction that the context has then.
Task<SqlStatus> BuildOnline(std::function<Task<SqlResult<IndexBuild>>()> add,
                            SchemaContext* context);
// Goes on with a build that nobody sees to any more; nothing happens where somebody does.
Task<SqlStatus> ContinueBuild(IndexBuild build, SchemaContext* context);

}  // namespace steno::sql
