// Gives a cluster the tablespaces of a backup, before any of its rows.
//
//   Store ─► the planner moves the empty ranges ─► Await ─► rows ─► Finish, with the catalog
//
// Store commits them as ordinary tablespaces of root, in place of the cluster's own, so an
// interrupted restore leaves nothing that SQL cannot see and drop. The planner's records are
// derived from the catalog's: those of dropped tablespaces have no rows to protect here.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "kv/api/access.h"
#include "kv/api/txn.h"
#include "runtime/task.h"
#include "sql/catalog/objects/tablespaces.h"

namespace steno::server {

// What stands between the ranges and their goals.
struct RestorePlacement {
  size_t unplaced = 0;
  // The first range that could carry rows outside its regions, and the first that differs otherwise
  // from a goal which the nodes can meet.
  std::optional<std::string> unsafe;
  std::optional<std::string> unfinished;
};
RestorePlacement SurveyRestoredRanges(const sql::Tablespaces& tablespaces,
                                      const std::vector<kv::RangeInfo>& ranges,
                                      const std::map<kv::NodeId, std::string>& localities);

// The tablespaces of one attempt to restore. Thread-compatible.
class RestoredTablespaces {
 public:
  // Takes a tablespace's catalog record. DataLoss if it is corrupt.
  absl::Status Take(std::string_view record);
  bool empty() const { return all_.empty(); }
  // Whether rows may be written there.
  bool Admits(kv::TablespaceId id) const;
  // REQUIRES: !empty().
  kv::TablespaceId last_id() const { return all_.rbegin()->first; }

  // Reads the nodes' localities. Call it before Store.
  Task<sql::SqlStatus> FindNodes(kv::Db* db);
  // 55000 if the nodes cannot keep the rows within their regions.
  Task<sql::SqlStatus> Store(kv::Txn* txn);
  // Waits a few seconds at most. Returns what it still waits for, or nullopt once rows may be
  // written; 55000 after minutes without progress.
  Task<sql::SqlResult<std::optional<std::string>>> Await(kv::Db* db);
  // Writes them with their owners and privileges. Call it before DeleteOwnCatalog, and also for a
  // backup without tablespaces. Returns the remarks for the user.
  Task<sql::SqlResult<std::vector<std::string>>> Finish(kv::Txn* txn);

 private:
  // Returns the cluster's tablespaces, and takes over the options of its pg_default if the backup
  // has none.
  Task<sql::SqlResult<sql::Tablespaces>> ReadOwn(kv::Txn* txn);
  sql::SqlStatus CheckGoals();
  void NoteDropped(const sql::Tablespace& own);

  sql::Tablespaces all_;
  std::map<kv::NodeId, std::string> localities_;
  bool is_placed_ = false;
  size_t fewest_unplaced_ = SIZE_MAX;
  int64_t progressed_us_ = 0;
  std::set<std::string> remarks_;
};

}  // namespace steno::server
