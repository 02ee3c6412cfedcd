// One record in range 1 for each tablespace that has a span or options, pg_default included. SQL
// writes it in the transaction of its DDL, and the planner reads it.
#pragma once

#include <map>
#include <optional>

#include "base/cluster_format.h"
#include "kv/api/placement_goal.h"
#include "kv/api/txn.h"

namespace steno::kv {

struct TablespaceRecord {
  // Its own options, before Or().
  PlacementGoal goal = {};
  // The planner deletes the record once the tablespace's span is cleared.
  bool dropped = false;
  // The time of its commit. Only ReadTablespaceRecords sets it.
  Timestamp written = {};
  friend bool operator==(const TablespaceRecord&, const TablespaceRecord&) = default;
};
using TablespaceRecords = std::map<TablespaceId, TablespaceRecord>;

Key TablespaceRecordKey(TablespaceId id);
void PutTablespaceRecord(Txn* txn, TablespaceId id, const TablespaceRecord& record);
// Fails if one is corrupt, since its rows could otherwise be placed anywhere.
Task<KvResult<TablespaceRecords>> ReadTablespaceRecords(Txn* txn);
// Whether it has a record that says so.
Task<KvResult<bool>> IsTablespaceDropped(Txn* txn, TablespaceId id);

// The tablespace's goal after Or(). One without a record has that of pg_default.
PlacementGoal EffectiveGoal(const TablespaceRecords& records, TablespaceId id);
// The goal of range 1. Every tablespace needs that range, so it has to survive a region if any of
// them has to. That holds from format 9 on, because a planner of release 0.5 would undo it.
PlacementGoal FirstRangeGoal(const TablespaceRecords& records, ClusterFormat format);
// When the records that make up the tablespace's goal were last written.
Timestamp GoalWrittenAt(const TablespaceRecords& records, TablespaceId id);
// Returns the named tablespace that has all keys of `span`, if it has no record.
std::optional<TablespaceId> UnrecordedTablespaceOf(const TablespaceRecords& records,
                                                   const Span& span);

}  // namespace steno::kv
