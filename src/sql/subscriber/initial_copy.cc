#include "sql/subscriber/initial_copy.h"

#include <fmt/format.h>

#include <algorithm>
#include <atomic>
#include <deque>

#include "absl/strings/numbers.h"
#include "base/log.h"
#include "sql/subscriber/publisher_log.h"
#include "sql/types/errors.h"
#include "sql/types/lsn.h"

namespace steno::sql {
namespace {

constexpr size_t kCopyLanesMax = 4;
constexpr size_t kCopyChunkBytes = 256 << 10;
constexpr int64_t kCopyWaitUs = 100'000;

// Feeds a local COPY FROM with the publisher's COPY TO.
class CopyPipe final : public TextSink {
 public:
  CopyPipe(SourceConnection* source, SubscriptionJob* job) : source_(*source), job_(*job) {}

  Task<CopyInput> ReadCopyInput() override {
    CopyInput input;
    int64_t lines = 0;
    while (!ended_ && input.data.size() < kCopyChunkBytes) {
      const auto received = co_await source_.Receive(kCopyWaitUs);
      if (!received.has_value()) {
        error = received.error();
        co_return CopyInput{.kind = CopyInput::Kind::kFail, .data = error->message};
      }
      ended_ = received->ended;
      if (!received->message.has_value()) continue;
      input.data += *received->message;
      ++lines;
    }
    copied_rows += lines;
    job_.UpdateStatus([lines](SubscriptionWorker& status) { status.copied_rows += lines; });
    if (input.data.empty()) input.kind = CopyInput::Kind::kDone;
    co_return input;
  }

  std::optional<SqlError> error;  // of the publisher
  int64_t copied_rows = 0;

 private:
  SourceConnection& source_;
  SubscriptionJob& job_;
  bool ended_ = false;
};

struct PendingTable {
  Subscription::Table entry;
  LocalTable local;
};

std::string SourceNameOf(const Subscription::Table& entry) {
  return QuotedName(entry.schema) + "." + QuotedName(entry.name);
}

// A table that PostgreSQL has rewritten since the snapshot looks empty in it, and no change in the
// stream says so. The snapshot's pg_class then disagrees with the functions that see the present.
// REQUIRES: the source's transaction has read the table, and so holds its locks.
Task<SqlStatus> CheckSourceUnchanged(const Subscription::Table* entry, bool partitioned,
                                     SourceConnection* source) {
  const std::string table = QuotedText(SourceNameOf(*entry)) + "::regclass";
  std::string query = fmt::format(
      "SELECT 1 FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace WHERE c.oid IN ({}) "
      "AND "
      "(relkind = 'r' AND relfilenode <> pg_relation_filenode(c.oid) OR "
      "c.oid = {} AND (nspname <> {} OR relname <> {}))",
      partitioned ? "SELECT relid FROM pg_partition_tree(" + table + ")" : table, table,
      QuotedText(entry->schema), QuotedText(entry->name));
  if (partitioned) {
    // A partition that has taken the place of another looks empty too. The column for a pending
    // detach exists from PostgreSQL 14 on.
    query += fmt::format(
        " UNION ALL SELECT 1 FROM pg_inherits i WHERE inhparent IN ({0}) AND inhrelid NOT IN ({0}) "
        "AND (to_jsonb(i) ->> 'inhdetachpending')::bool IS NOT TRUE",
        "SELECT relid FROM pg_partition_tree(" + table + ")");
  }
  CO_ASSIGN_OR_RETURN(const SourceRows changed, co_await source->Query(std::move(query)));
  if (changed.empty()) co_return SqlStatus();
  co_return errors::Make(sqlstate::kSerializationFailure,
                         "the publisher has rewritten or renamed the table since the copy began");
}

// PostgreSQL 18 can invalidate a slot that has been idle for so long. Returns 0 without a limit.
Task<SqlResult<int64_t>> ReadSlotIdleUsMax(SourceConnection* source) {
  std::string query =
      "SELECT setting FROM pg_settings WHERE name = 'idle_replication_slot_timeout'";
  CO_ASSIGN_OR_RETURN(const SourceRows rows, co_await source->Query(std::move(query)));
  int32_t seconds = 0;
  if (!rows.empty() && !absl::SimpleAtoi(rows[0].at(0).value_or(""), &seconds)) {
    co_return errors::Make(sqlstate::kProtocolViolation, "the publisher sent an invalid timeout");
  }
  co_return int64_t{seconds} * 1'000'000;
}

struct SourceCopy {
  std::string columns;  // quoted, and separated by commas
  bool partitioned = false;
};

class InitialCopy {
 public:
  using Tables = std::vector<Subscription::Table>;

  explicit InitialCopy(SubscriptionJob* job) : job_(*job), tables_(job->subscription.tables) {}

  // Returns the subscription's tables, all of them copied.
  Task<SqlResult<Tables>> Run() {
    CO_ASSIGN_OR_RETURN(const size_t lanes, co_await Plan());
    std::function<SqlStatus()> check = [this] { return Check(); };
    CO_ASSIGN_OR_RETURN(const auto exporter, co_await job_.Connect(/*replication=*/true, check));
    CO_ASSIGN_OR_RETURN(
        publisher_, co_await CheckPublisherLog(&job_, &job_.subscription.tables, exporter.get()));
    CO_RETURN_IF_ERROR(co_await StorePublisherLog(&job_, publisher_.log));
    CO_ASSIGN_OR_RETURN(const int64_t idle_us, co_await ReadSlotIdleUsMax(exporter.get()));
    if (idle_us == 0) co_return co_await CopyAtSnapshot(exporter.get(), lanes);
    const Promise<bool> kept;
    job_.scope->Spawn(job_.env.executor, KeepSlotInUse(idle_us / 4, kept));
    SqlResult<Tables> copied = co_await CopyAtSnapshot(exporter.get(), lanes);
    copy_ended_ = true;
    co_await kept.GetFuture();
    co_return copied;
  }

 private:
  Task<SqlResult<Tables>> CopyAtSnapshot(SourceConnection* exporter, size_t lanes) {
    std::string create = fmt::format(
        "CREATE_REPLICATION_SLOT steno_copy_{} TEMPORARY LOGICAL pgoutput EXPORT_SNAPSHOT",
        job_.status().lease.token);
    CO_ASSIGN_OR_RETURN(const SourceRows slot, co_await exporter->Query(std::move(create)));
    CO_ASSIGN_OR_RETURN(const Datum position, ParseLsn(slot.at(0).at(1).value_or("")));
    CO_RETURN_IF_ERROR(co_await CheckSameTimeline(&publisher_));
    lsn_ = ToLsn(position);
    snapshot_ = slot.at(0).at(2).value_or("");
    std::vector<Promise<bool>> ended(lanes);
    for (const Promise<bool>& one : ended) job_.scope->Spawn(job_.env.executor, RunLane(one));
    for (const Promise<bool>& one : ended) co_await one.GetFuture();
    CO_RETURN_IF_ERROR(Check());
    absl::MutexLock lock(&mu_);
    co_return tables_;
  }

  // The stream begins only after the copy, which may take longer than the publisher lets a slot be
  // idle. A failure does not end the copy, because the next attempt may come in time.
  Task<void> KeepSlotInUse(int64_t every_us, Promise<bool> ended) {
    for (int64_t due_us = 0; !copy_ended_ && !job_.stopped();) {
      if (job_.env.now_us() < due_us) {
        co_await Sleep(kCopyWaitUs * 1000);
        continue;
      }
      due_us = job_.env.now_us() + every_us;
      const SqlStatus used = co_await UseSlot();
      if (used.has_value() || job_.stopped()) continue;
      LOG_WARN("subscriber: cannot keep the slot in use subscription={} error={}",
               job_.subscription.name, used.error().message);
    }
    ended.Set(true);
  }

  // Advancing a slot to its own position changes nothing but the time of its last use.
  Task<SqlStatus> UseSlot() {
    std::function<SqlStatus()> check = [this] { return job_.CheckStop(); };
    CO_ASSIGN_OR_RETURN(const auto source, co_await job_.Connect(/*replication=*/false, check));
    std::string query =
        "SELECT pg_replication_slot_advance(slot_name, confirmed_flush_lsn) FROM "
        "pg_replication_slots WHERE NOT active AND slot_name = " +
        QuotedText(job_.subscription.slot);
    CO_RETURN_IF_ERROR(co_await source->Query(std::move(query)));
    co_return SqlStatus();
  }

  // Returns the number of lanes. Tables with foreign keys are copied one after the other: each copy
  // changes its table's descriptor, which would fail the copy of a related table at its commit.
  Task<SqlResult<size_t>> Plan() {
    std::deque<std::vector<PendingTable>> groups(1);
    for (const Subscription::Table& entry : job_.subscription.tables) {
      if (entry.copied) continue;
      CO_ASSIGN_OR_RETURN(LocalTable local, co_await job_.FindTable(entry));
      const bool related =
          !local.table->referencing_tables.empty() ||
          std::ranges::count(local.table->constraints, ConstraintDescriptor::Kind::kForeignKey,
                             &ConstraintDescriptor::kind) > 0;
      (related ? groups.front() : groups.emplace_back()).push_back({entry, std::move(local)});
    }
    if (groups.front().empty()) groups.pop_front();
    absl::MutexLock lock(&mu_);
    groups_ = std::move(groups);
    co_return std::min(groups_.size(), kCopyLanesMax);
  }

  SqlStatus Check() {
    absl::MutexLock lock(&mu_);
    return error_.has_value() ? *error_ : job_.CheckStop();
  }

  std::vector<PendingTable> TakeGroup() {
    absl::MutexLock lock(&mu_);
    if (groups_.empty()) return {};
    std::vector<PendingTable> group = std::move(groups_.front());
    groups_.pop_front();
    return group;
  }

  Task<void> RunLane(Promise<bool> ended) {
    auto session = co_await job_.OpenSession(job_.processes->Take(), SubscriptionWork::kCopy);
    SqlStatus status;
    if (session.has_value()) {
      status = co_await CopyGroups(session->get());
      co_await (*session)->Close();
      session->reset();
    } else {
      status = session.error();
    }
    if (!status.has_value()) {
      absl::MutexLock lock(&mu_);
      if (!error_.has_value()) error_ = status.error();
    }
    ended.Set(true);
  }

  Task<SqlStatus> CopyGroups(LocalSession* session) {
    std::function<SqlStatus()> check = [this] { return Check(); };
    CO_ASSIGN_OR_RETURN(const auto source, co_await job_.Connect(/*replication=*/false, check));
    std::string begin =
        "BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY; SET TRANSACTION SNAPSHOT " +
        QuotedText(snapshot_) + "; SET row_security = off; SHOW server_version_num";
    CO_ASSIGN_OR_RETURN(const SourceRows version, co_await source->Query(std::move(begin)));
    const int number = std::stoi(version.at(0).at(0).value_or("0"));
    for (std::vector<PendingTable> group; !(group = TakeGroup()).empty();) {
      for (const PendingTable& table : group) {
        SqlStatus copied = co_await CopyTable(&table, number, source.get(), session);
        if (copied.has_value()) continue;
        SqlError error = std::move(copied).error();
        error.context = "initial copy of " + table.local.name;
        co_return error;
      }
    }
    co_return SqlStatus();
  }

  // Starts the publisher's COPY of the published columns and rows.
  Task<SqlResult<SourceCopy>> BeginSourceCopy(const PendingTable* table, int version,
                                              SourceConnection* source) {
    const bool has_filters = version >= 150000;
    // Earlier releases list generated columns as published, but never send them.
    const bool sends_generated = version >= 180000;
    const std::string name = SourceNameOf(table->entry);
    const std::string published = fmt::format(
        "FROM pg_publication_tables WHERE pubname IN ({}) AND schemaname = {} AND tablename = {}",
        QuotedTexts(job_.subscription.publications), QuotedText(table->entry.schema),
        QuotedText(table->entry.name));
    std::string query = fmt::format(
        "SELECT attname, attgenerated <> '' FROM pg_attribute WHERE "
        "attrelid = {}::regclass AND attnum > 0 AND NOT attisdropped {} {} ORDER BY attnum",
        QuotedText(name), sends_generated ? "" : "AND attgenerated = ''",
        has_filters ? "AND attname IN (SELECT unnest(attnames) " + published + ")" : "");
    CO_ASSIGN_OR_RETURN(const SourceRows columns, co_await source->Query(std::move(query)));
    query = fmt::format(
        "SELECT relkind, oid, EXISTS (SELECT {}) FROM pg_class WHERE oid = {}::regclass", published,
        QuotedText(name));
    CO_ASSIGN_OR_RETURN(const SourceRows found, co_await source->Query(std::move(query)));
    if (found.empty() || (columns.empty() && found[0].at(2) != "t")) {
      co_return errors::Make(sqlstate::kObjectNotInPrerequisiteState,
                             "the publisher does not publish " + name);
    }
    for (const Subscription::Table& other : job_.subscription.tables) {
      if (other.id == table->entry.id || found[0].at(1) != std::to_string(other.source_id))
        continue;
      co_return errors::Make(sqlstate::kObjectNotInPrerequisiteState,
                             "the publisher has renamed " + SourceNameOf(other) + " to " + name)
          .WithHint("Do the same here, and use ALTER SUBSCRIPTION ... REFRESH PUBLICATION.");
    }
    std::vector<std::string> names;
    std::string list;
    for (const auto& column : columns) {
      std::string column_name = column.at(0).value_or("");
      if (column.at(1) == "t" && IsGeneratedColumn(*table->local.table, column_name)) continue;
      names.push_back(std::move(column_name));
      list += (list.empty() ? "" : ", ") + QuotedName(names.back());
    }
    CO_RETURN_IF_ERROR(CheckTargetColumns(*table->local.table, names));
    SourceRows filters;
    if (has_filters) {
      CO_ASSIGN_OR_RETURN(filters,
                          co_await source->Query("SELECT DISTINCT rowfilter " + published));
    }
    std::string condition = filters.empty() ? "true" : "false";
    for (const auto& filter : filters) condition += " OR " + filter.at(0).value_or("true");
    const bool partitioned = found[0].at(0) == "p";
    query = fmt::format("COPY (SELECT {} FROM {}{} WHERE {}) TO STDOUT", list,
                        partitioned ? "" : "ONLY ", name, condition);
    const auto begun = co_await source->Query(std::move(query));
    CO_RETURN_IF_ERROR(begun);
    co_return SourceCopy{std::move(list), partitioned};
  }

  Task<SqlStatus> CommitTable(const PendingTable* table, bool partitioned, SourceConnection* source,
                              LocalSession* session) {
    CO_RETURN_IF_ERROR(co_await CheckSourceUnchanged(&table->entry, partitioned, source));
    CO_ASSIGN_OR_RETURN(const int64_t time, co_await ReadPublisherTime(&publisher_, source));
    CO_RETURN_IF_ERROR(
        co_await session->Run(job_.Advance(table->entry.id, job_.origin.applied, lsn_, time)));
    CO_RETURN_IF_ERROR(co_await session->Run(std::string("COMMIT")));
    absl::MutexLock lock(&mu_);
    Subscription::Table& entry =
        *std::ranges::find(tables_, table->entry.id, &Subscription::Table::id);
    entry.copied = true;
    entry.copied_lsn = lsn_;
    entry.copied_time = time;
    co_return SqlStatus();
  }

  Task<SqlStatus> CopyTable(const PendingTable* table, int version, SourceConnection* source,
                            LocalSession* session) {
    const LocalTable& local = table->local;
    CO_ASSIGN_OR_RETURN(const SourceCopy copy, co_await BeginSourceCopy(table, version, source));
    CO_RETURN_IF_ERROR(co_await session->Run(std::string("BEGIN")));
    SqlResult<int64_t> rows =
        co_await session->Run(local.AsOwner("SELECT FROM " + local.by_id() + " LIMIT 1"));
    // A table that its transaction has truncated is loaded in bulk, at any size.
    if (rows.has_value() && *rows == 0) {
      rows = co_await session->Run(TruncateOf({&local, 1}, /*restart_identity=*/false));
    }
    CO_RETURN_IF_ERROR(rows);
    CopyPipe pipe(source, &job_);
    if (copy.columns.empty()) {
      // Without a list, COPY would expect the columns that only the local table has.
      for (bool more = true; more;) {
        const CopyInput input = co_await pipe.ReadCopyInput();
        more = input.kind == CopyInput::Kind::kData;
      }
      rows = co_await session->Run(local.AsOwner(fmt::format(
          "INSERT INTO {} SELECT FROM generate_series(1, {})", local.by_id(), pipe.copied_rows)));
      if (pipe.error.has_value()) rows = *pipe.error;
    } else {
      // COPY FROM finds the table's owner itself, under steno.run_as_owner.
      BoundStatement load{.sql = "COPY " + local.by_id() + " (" + copy.columns + ") FROM STDIN",
                          .names = {{local.table->id, local.name}}};
      rows = co_await session->Run(std::move(load), &pipe);
    }
    if (rows.has_value()) {
      const SqlStatus committed = co_await CommitTable(table, copy.partitioned, source, session);
      if (!committed.has_value()) rows = committed.error();
    }
    job_.UpdateStatus([&](SubscriptionWorker& status) {
      if (!rows.has_value()) status.copied_rows -= pipe.copied_rows;
    });
    if (pipe.error.has_value()) co_return *pipe.error;
    CO_RETURN_IF_ERROR(rows);
    LOG_INFO("subscriber: copied a table subscription={} table={} rows={}", job_.subscription.name,
             local.name, pipe.copied_rows);
    co_return SqlStatus();
  }

  SubscriptionJob& job_;
  CheckedLog publisher_;
  uint64_t lsn_ = 0;
  std::string snapshot_;
  std::atomic<bool> copy_ended_ = false;
  absl::Mutex mu_;
  Tables tables_ ABSL_GUARDED_BY(mu_);
  std::deque<std::vector<PendingTable>> groups_ ABSL_GUARDED_BY(mu_);
  std::optional<SqlError> error_ ABSL_GUARDED_BY(mu_);  // the first; it ends all lanes
};

}  // namespace

Task<SqlResult<std::vector<Subscription::Table>>> CopyPendingTables(SubscriptionJob* job) {
  const std::vector<Subscription::Table>& tables = job->subscription.tables;
  if (std::ranges::all_of(tables, &Subscription::Table::copied)) co_return tables;
  InitialCopy copy(job);
  co_return co_await copy.Run();
}

}  // namespace steno::sql
