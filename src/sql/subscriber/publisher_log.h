// Checks that a subscription's position belongs to the log of the server that it has reached.
//
// PostgreSQL accepts any start for a stream, and skips all commits before it.
#pragma once

#include <memory>
#include <string_view>
#include <vector>

#include "sql/subscriber/job.h"

namespace steno::sql {

// The message of an error that must not be retried: once the publisher's log has grown past the
// subscription's position, nothing shows that the commits in between are skipped.
inline constexpr std::string_view kPublisherIsBehind = "the publisher is behind the subscription";

struct CheckedLog {
  PublisherLog log;
  bool is_standby = false;
  bool is_steno = false;
  // A second connection if the publisher is a standby, whose stream can go on into a new timeline
  // without a sign.
  std::unique_ptr<SourceConnection> standby = nullptr;
};

// Returns the log of `source`, a replication connection. Fails if the job's origin, or the copy of
// one of `tables`, would make it skip commits there.
Task<SqlResult<CheckedLog>> CheckPublisherLog(const SubscriptionJob* job,
                                              const std::vector<Subscription::Table>* tables,
                                              SourceConnection* source);

// Returns a time that none of the publisher's commits has passed, or 0 if it has only one log.
Task<SqlResult<int64_t>> ReadPublisherTime(const CheckedLog* checked, SourceConnection* source);

// For a commit before the table's `copied_lsn`, which is skipped because the copy includes it. One
// that was made after the copy cannot belong to the log that was copied.
SqlStatus CheckCopyIncludes(const Subscription::Table& table, int64_t commit_time);

// Fails with 08006 if a position that was received before the call may belong to another timeline.
Task<SqlStatus> CheckSameTimeline(const CheckedLog* checked);

// Makes `log` that of the job's origin.
// REQUIRES: none of the job's sessions has a transaction.
Task<SqlStatus> StorePublisherLog(SubscriptionJob* job, PublisherLog log);

}  // namespace steno::sql
