// Reads a database's operation log, and the catalog that decodes it, however old they are.
//
// The log's chunks are live rows, so garbage collection leaves them alone. Old versions of the
// catalog are collected like all others, so the values that each commit has replaced are copied
// beside the log (log_maintenance.h). An old catalog is today's with these commits undone.
#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "sql/changes/stream_catalog.h"
#include "sql/replication/environment.h"

namespace steno::sql {

inline constexpr std::string_view kHistoryGoneState = "72000";

// To a stream, history that was cleared with its table is gone for good, like what was collected.
SqlError FeedError(kv::Error error);

struct LogState {
  kv::Timestamp released;  // what commits up to it have left may be deleted
  kv::Timestamp deleted;   // and up to this one it is
  kv::Timestamp archived;  // the catalog's commits are copied up to it
  kv::Timestamp due;       // of the next maintenance
};
// Returns nullopt if the database has no log.
Task<SqlResult<std::optional<LogState>>> GetLogState(kv::Txn* txn, DescriptorId database,
                                                     bool lock);
// Also protects the catalog's versions that are not copied yet. nullopt deletes the state.
void PutLogState(kv::Txn* txn, DescriptorId database, const std::optional<LogState>& state);
// kHistoryGoneState unless the log has all commits above `after`.
Task<SqlStatus> CheckLogReaches(kv::Db* db, DescriptorId database, kv::Timestamp after);

// Takes the place of kv::Db::Changes for windows that are too old for it. Thread-compatible.
class LogScanner {
 public:
  explicit LogScanner(kv::Db* db) : db_(db) {}

  // Returns a page of the chunks in `span` that were committed in (after, upto] and still exist.
  // REQUIRES: `after` never decreases, and a span that does not resume a page begins with the log.
  Task<SqlResult<kv::ChangePage>> Read(kv::Span span, bool resumes, kv::Timestamp after,
                                       kv::Timestamp upto);

 private:
  kv::Db* const db_;
  // No chunk below `floor_` is unread, of the commits up to `floor_holds_upto_`.
  kv::Key floor_;
  kv::Timestamp floor_holds_upto_;
};

// Returns the commits to DecodingCatalogSpan in (after, upto], from the catalog's own versions.
Task<SqlResult<std::vector<kv::Change>>> ReadCatalogVersions(kv::Db* db, kv::Timestamp after,
                                                             kv::Timestamp upto);
// The same for any `after` that the log reaches, oldest first and without their new values.
// REQUIRES: `upto` is the present.
Task<SqlResult<std::vector<kv::Change>>> ReadCatalogUndo(kv::Db* db, DescriptorId database,
                                                         kv::Timestamp after, kv::Timestamp upto);
Task<SqlResult<CatalogEntries>> ReadCatalogAt(kv::Db* db, DescriptorId database, kv::Timestamp at);
SqlResult<std::shared_ptr<const CatalogSnapshot>> SnapshotOfEntries(const CatalogEntries& entries);

}  // namespace steno::sql
