// NetEffectFeed: the part of a ChangeFeed that reads positions from before cluster format 9.
//
// There, a table with regions has no operation log, and release 0.5 may have marked a table late.
// The versions of such a table's rows yield each commit's net effect. It follows the log, except
// for the deletes of partitions whose rows can move to logged ones. Of a commit that does not fit
// in memory, the versions are read three times: for deletes, updates and inserts.
//
// An object serves one window. Thread-compatible.
#pragma once

#include <cstdint>
#include <set>
#include <span>
#include <vector>

#include "sql/changes/upgrade/catalog_commit.h"
#include "sql/replication/change_feed.h"

namespace steno::sql {

// Whether the stream carries a table whose changes are not in the operation log.
bool HasUnloggedTable(const StreamCatalog& catalog);

class NetEffectFeed {
 public:
  // `feed` outlives it.
  explicit NetEffectFeed(ChangeFeed* feed) : feed_(*feed) {}

  // Adds the row versions. REQUIRED before SendCommit and SendLargeCommit.
  Task<SqlStatus> GatherWindow(ChangeWindow* window);
  // These three send a commit together with its log. The last two send the one that follows the
  // feed's resolved time.
  Task<SqlStatus> SendCommit(std::span<const StreamChange> changes);
  Task<SqlStatus> SendLargeCommit();
  // Also makes `next` the feed's catalog.
  Task<SqlStatus> SendCatalogCommit(DecodingCatalog next);

 private:
  using Tables = std::vector<const StreamTable*>;
  using TableSet = std::set<const StreamTable*>;
  // Which of a commit's changed keys to send.
  enum class ChangedKeys : uint8_t { kAll, kRemoved, kPresent };

  Task<SqlStatus> Gather(Tables tables, ChangeWindow* window);
  // Returns the tables of `plan` whose deletes must precede the log.
  Task<SqlResult<TableSet>> FindEarlyTables(const CatalogCommit* plan, const StreamCatalog* after);
  // Here and below, the deletes of the tables in `early` precede the log.
  Task<SqlStatus> SendEarlyDeletes(Tables tables, const TableSet* early);
  // Leaves out what SendEarlyDeletes has sent.
  Task<SqlStatus> SendChangesOf(Tables tables, const TableSet* early);
  Task<SqlStatus> SendInPasses(Tables tables, const TableSet* early);
  Task<SqlStatus> SendPass(const StreamTable* table, RowOp pass, ChangedKeys keys);
  Task<SqlStatus> SendAllRows(const StreamTable* table, RowOp op);
  Task<SqlStatus> SendRows(kv::Timestamp commit, SqlResult<std::vector<RowChange>> rows);

  ChangeFeed& feed_;
  Tables unlogged_;
  TableSet early_;
};

}  // namespace steno::sql
