#include "sql/subscriber/publisher_log.h"

#include <fmt/format.h>

#include <algorithm>
#include <string>

#include "absl/strings/numbers.h"
#include "absl/strings/str_split.h"
#include "base/log.h"
#include "sql/changes/message_queue.h"
#include "sql/types/errors.h"
#include "sql/types/lsn.h"

namespace steno::sql {
namespace {

struct PublisherState {
  PublisherLog log;
  uint64_t end = 0;
  bool is_standby = false;
  bool is_steno = false;
};

Task<SqlResult<PublisherState>> ReadPublisherState(SourceConnection* source) {
  std::string query = "SELECT pg_is_in_recovery(), version() LIKE '%Steno%'";
  CO_ASSIGN_OR_RETURN(const SourceRows kind, co_await source->Query(std::move(query)));
  query = "IDENTIFY_SYSTEM";
  CO_ASSIGN_OR_RETURN(const SourceRows identity, co_await source->Query(std::move(query)));
  PublisherState state;
  if (kind.empty() || kind[0].size() != 2 || identity.empty() || identity[0].size() < 3 ||
      !absl::SimpleAtoi(identity[0][0].value_or(""), &state.log.system) ||
      !absl::SimpleAtoi(identity[0][1].value_or(""), &state.log.timeline)) {
    co_return errors::Make(sqlstate::kProtocolViolation, "the publisher sent an invalid identity");
  }
  CO_ASSIGN_OR_RETURN(const Datum end, ParseLsn(identity[0][2].value_or("")));
  state.end = ToLsn(end);
  state.is_standby = kind[0][0] == "t";
  state.is_steno = kind[0][1] == "t";
  co_return state;
}

// Returns where a history left `timeline`, or 0 if it was never on it.
SqlResult<uint64_t> EndOfTimeline(const std::string& history, uint32_t timeline) {
  for (const absl::string_view line : absl::StrSplit(history, '\n')) {
    const std::vector<std::string> fields = absl::StrSplit(line, '\t');
    if (fields.size() < 2 || fields[0] != std::to_string(timeline)) continue;
    ASSIGN_OR_RETURN(const Datum end, ParseLsn(fields[1]));
    return ToLsn(end);
  }
  return uint64_t{0};
}

// Returns whether both logs are the same up to `position`, as far as that is known.
Task<SqlResult<bool>> LogsAgree(PublisherLog stored, PublisherLog seen, uint64_t position,
                                SourceConnection* source) {
  if (stored.system == 0) co_return true;
  if (stored.system != seen.system || stored.timeline > seen.timeline) co_return false;
  if (stored.timeline == 0 || stored.timeline == seen.timeline) co_return true;
  std::string query = fmt::format("TIMELINE_HISTORY {}", seen.timeline);
  CO_ASSIGN_OR_RETURN(const SourceRows file, co_await source->Query(std::move(query)));
  CO_ASSIGN_OR_RETURN(const uint64_t fork,
                      EndOfTimeline(file.at(0).at(1).value_or(""), stored.timeline));
  co_return position <= fork;
}

// If so, a stream that starts at `position` skips nothing, whichever log the publisher has. That is
// the case after pg_upgrade.
Task<SqlResult<bool>> SlotBeginsAfter(uint64_t position, std::string slot,
                                      SourceConnection* source) {
  std::string query = fmt::format(
      "SELECT 1 FROM pg_catalog.pg_replication_slots WHERE slot_name = {} AND "
      "confirmed_flush_lsn >= {}",
      QuotedText(slot), QuotedText(LsnToText(position)));
  CO_ASSIGN_OR_RETURN(const SourceRows found, co_await source->Query(std::move(query)));
  co_return !found.empty();
}

SqlError PublisherHasAnotherLog(uint64_t position) {
  return errors::Make(sqlstate::kObjectNotInPrerequisiteState, "the publisher has another log")
      .WithDetail(fmt::format(
          "It is another server, or has lost commits in a failover. Its commits before {} would be "
          "skipped.",
          LsnToText(position)))
      .WithHint("Connect to the previous publisher, or create the subscription again.");
}

// Different logs can have the same timeline. But if the last commit that the stream would skip is
// the last one that the subscription has read, both logs are the same up to there.
Task<SqlStatus> CheckSkippedCommitsWereRead(const SubscriptionJob* job, SourceConnection* source) {
  const Origin& origin = job->origin;
  const Subscription& subscription = job->subscription;
  if (origin.last_commit_time == 0) co_return SqlStatus();
  CO_ASSIGN_OR_RETURN(const bool skips_none,
                      co_await SlotBeginsAfter(origin.applied, subscription.slot, source));
  if (skips_none) co_return SqlStatus();
  const bool has_changed = !origin.former_publications.empty();
  const bool skips_replicated =
      has_changed ? origin.formerly_skipped_replicated : subscription.skips_replicated;
  std::string names;
  for (const std::string& name :
       has_changed ? origin.former_publications : subscription.publications) {
    names += (names.empty() ? "" : ",") + QuotedName(name);
  }
  // A commit message is 'C', a byte of flags, the commit's LSN, that of its end, and its time.
  std::string query = fmt::format(
      "SELECT encode(substr(data, 19, 8), 'hex') FROM pg_logical_slot_peek_binary_changes({}, {}, "
      "NULL, 'proto_version', '1', 'publication_names', {}{}) WHERE get_byte(data, 0) = 67 AND "
      "substr(data, 3, 8) < decode('{:016x}', 'hex') ORDER BY lsn DESC LIMIT 1",
      QuotedText(subscription.slot), QuotedText(LsnToText(origin.applied)), QuotedText(names),
      skips_replicated ? ", 'origin', 'none'" : "", origin.applied);
  CO_ASSIGN_OR_RETURN(const SourceRows last, co_await source->Query(std::move(query)));
  const std::string expected =
      fmt::format("{:016x}", static_cast<uint64_t>(origin.last_commit_time));
  if (last.empty() || last[0].at(0) == expected) co_return SqlStatus();
  co_return PublisherHasAnotherLog(origin.applied);
}

SqlStatus CheckPublisherHasReached(uint64_t position, const PublisherState& publisher) {
  // Steno refuses such a start itself.
  if (position <= publisher.end || publisher.is_steno) return {};
  // It may catch up, but it may also be promoted before.
  if (publisher.is_standby) {
    return errors::Make(
        sqlstate::kCannotConnectNow,
        fmt::format("the publisher is a standby that has not reached {}", LsnToText(position)));
  }
  return errors::Make(sqlstate::kObjectNotInPrerequisiteState, std::string(kPublisherIsBehind))
      .WithDetail(fmt::format("It is another server, or has lost commits: its log ends before {}.",
                              LsnToText(position)))
      .WithHint(
          "Create the subscription again. If the ends were equal when the publisher's slot began, "
          "keep the slot, and use create_slot = false and copy_data = false.");
}

// A second connection must not take the WAL sender that another subscriber or a standby needs.
Task<SqlStatus> CheckSenderToSpare(const SubscriptionJob* job, SourceConnection* source) {
  std::string query = fmt::format(
      "SELECT 1 WHERE (SELECT count(*) FROM pg_stat_replication) + "
      "(SELECT count(*) FROM pg_replication_slots WHERE NOT active AND slot_name <> {}) "
      "< current_setting('max_wal_senders')::int / 2",
      QuotedText(job->subscription.slot));
  CO_ASSIGN_OR_RETURN(const SourceRows spare, co_await source->Query(std::move(query)));
  if (!spare.empty()) co_return SqlStatus();
  co_return errors::Make(sqlstate::kTooManyConnections, "max_wal_senders is too low to spare one");
}

// The subscription's connection string may name several servers.
Task<SqlResult<std::unique_ptr<SourceConnection>>> ConnectToSameServer(const SubscriptionJob* job,
                                                                       SourceConnection* source) {
  CO_RETURN_IF_ERROR(co_await CheckSenderToSpare(job, source));
  std::function<SqlStatus()> check = [job] { return job->CheckStop(); };
  CO_ASSIGN_OR_RETURN(auto second, co_await job->Connect(/*replication=*/true, check));
  const std::string query = "SELECT pg_postmaster_start_time()";
  CO_ASSIGN_OR_RETURN(const SourceRows expected, co_await source->Query(query));
  CO_ASSIGN_OR_RETURN(const SourceRows found, co_await second->Query(query));
  if (found == expected) co_return std::move(second);
  co_return errors::Make(sqlstate::kConnectionFailure,
                         "a second connection reached another server");
}

Task<SqlStatus> StorePublisherLogIn(kv::Txn* txn, SubscriptionJob* job, PublisherLog log) {
  CO_ASSIGN_OR_RETURN(auto origin, co_await LockOrigin(txn, job->subscription.oid));
  if (!origin.has_value() || origin->generation != job->origin.generation) {
    job->Stop();
    co_return job->CheckStop();
  }
  origin->log = log;
  PutOrigin(txn, job->subscription.oid, *origin);
  co_return SqlStatus();
}

}  // namespace

Task<SqlResult<CheckedLog>> CheckPublisherLog(const SubscriptionJob* job,
                                              const std::vector<Subscription::Table>* tables,
                                              SourceConnection* source) {
  uint64_t position = job->origin.applied;
  for (const Subscription::Table& table : *tables) position = std::max(position, table.copied_lsn);
  CO_ASSIGN_OR_RETURN(const PublisherState publisher, co_await ReadPublisherState(source));
  CO_ASSIGN_OR_RETURN(const bool agree,
                      co_await LogsAgree(job->origin.log, publisher.log, position, source));
  if (!agree && position != 0) {
    CO_ASSIGN_OR_RETURN(const bool skips_none,
                        co_await SlotBeginsAfter(position, job->subscription.slot, source));
    if (!skips_none) co_return PublisherHasAnotherLog(position);
  }
  CO_RETURN_IF_ERROR(CheckPublisherHasReached(position, publisher));
  // A Steno cluster has one log, and its slots are lost if a recovery discards commits.
  if (!publisher.is_steno) CO_RETURN_IF_ERROR(co_await CheckSkippedCommitsWereRead(job, source));
  CheckedLog checked{
      .log = publisher.log, .is_standby = publisher.is_standby, .is_steno = publisher.is_steno};
  if (!publisher.is_standby) co_return std::move(checked);
  auto second = co_await ConnectToSameServer(job, source);
  if (second.has_value()) {
    checked.standby = *std::move(second);
    co_return std::move(checked);
  }
  // The stream may go on into a new timeline unnoticed. Then only the time of its last commit keeps
  // the next connection from taking the position for one of this timeline.
  CO_RETURN_IF_ERROR(job->CheckStop());
  if (!job->StoresTimes()) {
    co_return errors::Make(sqlstate::kTooManyConnections,
                           "cannot follow the publisher's timeline without a second WAL sender")
        .WithDetail("The publisher is a standby, and " + second.error().message + ".")
        .WithHint("Raise max_wal_senders there, or run steno cluster finalize.");
  }
  LOG_INFO("subscriber: cannot follow a standby's timeline subscription={} error={}",
           job->subscription.name, second.error().message);
  co_return std::move(checked);
}

Task<SqlResult<int64_t>> ReadPublisherTime(const CheckedLog* checked, SourceConnection* source) {
  if (checked->is_steno) co_return int64_t{0};
  // A standby's commits have the times of another clock.
  std::string query = fmt::format(
      "SELECT (extract(epoch FROM greatest(clock_timestamp(){}) - '2000-01-01 00:00Z') * "
      "1e6)::int8",
      checked->is_standby ? ", pg_last_xact_replay_timestamp()" : "");
  CO_ASSIGN_OR_RETURN(const SourceRows rows, co_await source->Query(std::move(query)));
  int64_t time = 0;
  if (rows.empty() || !absl::SimpleAtoi(rows[0].at(0).value_or(""), &time)) {
    co_return errors::Make(sqlstate::kProtocolViolation, "the publisher sent an invalid time");
  }
  co_return time;
}

SqlStatus CheckCopyIncludes(const Subscription::Table& table, int64_t commit_time) {
  if (table.copied_time == 0 || commit_time <= table.copied_time) return {};
  return PublisherHasAnotherLog(table.copied_lsn);
}

Task<SqlStatus> CheckSameTimeline(const CheckedLog* checked) {
  if (checked->standby == nullptr) co_return SqlStatus();
  CO_ASSIGN_OR_RETURN(const PublisherState now,
                      co_await ReadPublisherState(checked->standby.get()));
  if (now.log == checked->log) co_return SqlStatus();
  co_return errors::Make(sqlstate::kConnectionFailure, "the publisher has begun a new timeline");
}

Task<SqlStatus> StorePublisherLog(SubscriptionJob* job, PublisherLog log) {
  if (log == job->origin.log) co_return SqlStatus();
  TxnStep step = [job, log](kv::Txn* txn) { return StorePublisherLogIn(txn, job, log); };
  CO_RETURN_IF_ERROR(co_await CommitWithRetries(job->env.db, std::move(step)));
  job->origin.log = log;
  co_return SqlStatus();
}

}  // namespace steno::sql
