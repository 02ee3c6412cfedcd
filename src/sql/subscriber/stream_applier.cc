#include "sql/subscriber/stream_applier.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "base/log.h"
#include "sql/changes/replication_protocol.h"
#include "sql/subscriber/publisher_log.h"
#include "sql/subscriber/table_mapping.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

constexpr int64_t kBatchUsMax = 100'000;
constexpr int64_t kStatusEveryUs = 1'000'000;
constexpr int64_t kPublisherSilenceUsMax = 60'000'000;
constexpr int64_t kMappingUsMax = 1'000'000;
constexpr size_t kInsertRowsMax = 32;  // of one statement; there are at most 1600 columns
constexpr size_t kInsertMessageBytesMax = 64 << 10;

SqlError StreamViolation(std::string message) {
  return errors::Make(sqlstate::kProtocolViolation, std::move(message));
}

// The row may also be the publisher's, from before a change of the default, so it is not skipped.
SqlError ForeignRowMatches(const TargetTable& table) {
  return errors::Make(sqlstate::kObjectNotInPrerequisiteState,
                      fmt::format("the key that the publisher sent matches a row of {} that may "
                                  "have come from elsewhere",
                                  table.name()))
      .WithHint(
          "A key column that the publisher does not send differs from what an insert gives it. "
          "Correct the row or the default, or add a unique index on the publisher's key.");
}

// `error` is the text of the previous worker's. Classes 22 and 23 are about a row's values.
bool IsRowError(std::string_view error) {
  return error.starts_with("22") || error.starts_with("23");
}

bool IsRefusal(const SqlError& error) {
  const std::string_view state = error.sqlstate;
  return IsRowError(state) || state.starts_with("P0") || state == sqlstate::kInsufficientPrivilege;
}

// Returns a row if column $2 of table $1 is filled from the clock or from the row's other values.
// A new insert then gives it another value, although the row is the publisher's.
constexpr char kSelectChangingFill[] = R"sql(
    WITH c AS (SELECT attrelid, attname, coalesce(pg_get_expr(adbin, adrelid), typdefault) AS fill,
                      '\mnow\(|current_(date|time)|localtime|_timestamp\(|txid_|_xact_id' AS clock
                 FROM pg_attribute JOIN pg_type y ON y.oid = atttypid
                 LEFT JOIN pg_attrdef ON adrelid = attrelid AND adnum = attnum
                WHERE attrelid = $1::oid AND attname = (parse_ident($2))[1])
    SELECT FROM c WHERE fill ~* clock OR EXISTS (
        SELECT FROM pg_proc p WHERE pronamespace <> 'pg_catalog'::regnamespace AND prokind = 'f'
           AND CASE WHEN strpos(fill, quote_ident(proname) || '(') > 0
                    THEN pg_get_functiondef(p.oid) ~* clock END)
      OR EXISTS (
        SELECT FROM pg_trigger JOIN pg_proc p ON p.oid = tgfoid, regexp_matches(lower(prosrc),
               '(?:\n|;|begin|then|else)\s*new\."?(\w+)"?\s*:?=([^;]*)', 'g') m(parts)
         WHERE tgrelid = attrelid AND tgenabled IN ('A', 'R') AND parts[1] = lower(attname)
           AND replace(parts[2], 'new.' || parts[1], '') ~ (clock || '|\m(old|new)\.')))sql";

// Returns 0 unless all tables were copied from a server whose log can diverge.
uint64_t EndOfCopies(const std::vector<Subscription::Table>& tables) {
  uint64_t end = 0;
  for (const Subscription::Table& table : tables) {
    if (table.copied_time == 0) return 0;
    end = std::max(end, table.copied_lsn);
  }
  return end;
}

class StreamApplier {
 public:
  StreamApplier(SubscriptionJob* job, std::vector<Subscription::Table> tables,
                LocalSession* session)
      : job_(*job),
        mapping_(job, std::move(tables)),
        session_(*session),
        failed_at_(job->status().error.empty() ? 0 : job->status().received),
        failed_on_row_(IsRowError(job->status().error)),
        applied_(job->origin.applied),
        confirmed_(applied_) {}

  Task<SqlStatus> Run() {
    SqlStatus status = co_await Start();
    while (status.has_value()) status = co_await Step();
    SqlError error = std::move(status).error();
    if (commit_lsn_ != 0) {
      error.context = fmt::format("{}{}the transaction that commits at {}", change_,
                                  change_.empty() ? "" : ", in ", LsnToText(commit_lsn_));
    }
    co_return error;
  }

 private:
  struct Target {
    RemoteRelation remote;
    const Subscription::Table* entry = nullptr;  // null: not part of the subscription
    bool reported = false;
    std::optional<TargetTable> table;         // set by the first change that is applied
    LocalTable local = {};                    // set with `table`
    int64_t mapped_us = 0;                    // when `entry` was looked up
    uint64_t used_by = 0;                     // the last transaction that changed it
    std::vector<std::string> generated = {};  // at the publisher; read only if it matters
  };

  Task<SqlStatus> Start() {
    std::function<SqlStatus()> check = [this] { return job_.CheckStop(); };
    CO_ASSIGN_OR_RETURN(source_, co_await job_.Connect(/*replication=*/true, check));
    CO_ASSIGN_OR_RETURN(publisher_,
                        co_await CheckPublisherLog(&job_, &mapping_.tables(), source_.get()));
    CO_RETURN_IF_ERROR(co_await StorePublisherLog(&job_, publisher_.log));
    if (job_.StoresTimes()) copies_end_ = EndOfCopies(mapping_.tables());
    std::string names;
    for (const std::string& name : job_.subscription.publications) {
      names += (names.empty() ? "" : ",") + QuotedName(name);
    }
    // Strings in replication commands have no backslash escapes.
    std::string list;
    for (const char c : names) list.append(c == '\'' ? 2 : 1, c);
    std::string start = fmt::format(
        "START_REPLICATION SLOT {} LOGICAL {} (proto_version '1', publication_names '{}'{})",
        QuotedName(job_.subscription.slot), LsnToText(applied_), list,
        job_.subscription.skips_replicated ? ", origin 'none'" : "");
    const auto started = co_await source_->Query(std::move(start));
    CO_RETURN_IF_ERROR(started);
    heard_us_ = job_.env.now_us();
    co_return SqlStatus();
  }

  // Handles one message, or the absence of one.
  Task<SqlStatus> Step() {
    const bool batch_waits = !batch_.empty() && commit_lsn_ == 0;
    CO_ASSIGN_OR_RETURN(const auto data, co_await source_->Receive(batch_waits ? 0 : kBatchUsMax));
    const int64_t now_us = job_.env.now_us();
    if (data.message.has_value()) heard_us_ = now_us;
    if (data.ended || now_us - heard_us_ > kPublisherSilenceUsMax) {
      co_return errors::Make(sqlstate::kConnectionFailure,
                             data.ended ? "the publisher has ended the stream"
                                        : "the publisher has been silent for a minute");
    }
    SqlStatus status;
    if (data.message.has_value()) status = co_await Handle(*data.message);
    // After a failure each transaction commits alone, so that the error names the one at fault and
    // all before it are applied.
    const bool due =
        !data.message.has_value() || now_us - opened_us_ > kBatchUsMax || confirmed_ < failed_at_;
    if (status.has_value() && !batch_.empty() && commit_lsn_ == 0 && due)
      status = co_await CommitBatch();
    CO_RETURN_IF_ERROR(status);
    const bool is_between = batch_.empty() && commit_lsn_ == 0;
    if (is_between && IsBeforeFirstOrigin() && complete_ >= copies_end_)
      CO_RETURN_IF_ERROR(co_await StoreFirstOrigin());
    if (is_between && !IsBeforeFirstOrigin() && complete_ > confirmed_) {
      confirmed_ = complete_;
      reply_due_ = reply_due_ || now_us - replied_us_ > kBatchUsMax;
    }
    if (!reply_due_ && now_us - replied_us_ <= kStatusEveryUs) co_return status;
    // What lies beyond the last commit was skipped under this job's tables and publications, and a
    // refresh may have added some since. A commit makes that check itself.
    if (confirmed_ > applied_ || now_us - checked_us_ > kStatusEveryUs) {
      CO_RETURN_IF_ERROR(co_await job_.CheckCurrent());
      checked_us_ = now_us;
    }
    co_return Reply(now_us);
  }

  // Nothing is confirmed meanwhile, so the worker that ends this has read all skipped commits.
  bool IsBeforeFirstOrigin() const { return applied_ == 0 && copies_end_ != 0; }

  // Records the last commit that the copies include, although no change has been applied. Without
  // it, the next connection could not tell the publisher from a copy of it that has diverged.
  Task<SqlStatus> StoreFirstOrigin() {
    constexpr int64_t kTimeOfNoCommit = 1;
    if (commit_time_ == 0) commit_time_ = kTimeOfNoCommit;
    CO_RETURN_IF_ERROR(co_await session_.Run(std::string("BEGIN")));
    co_return co_await CommitBatch();
  }

  SqlStatus Reply(int64_t now_us) {
    reply_due_ = false;
    replied_us_ = now_us;
    job_.UpdateStatus([&](SubscriptionWorker& status) {
      status.received = std::max(status.received, complete_);
      status.confirmed = std::max(status.confirmed, confirmed_);
      status.received_us = heard_us_;
      if (complete_ != 0 && confirmed_ >= failed_at_) status.error.clear();
    });
    const bool silent = now_us - heard_us_ > 5 * kStatusEveryUs;
    return source_->Send(EncodeStatusUpdate({confirmed_, confirmed_, confirmed_, silent}, now_us));
  }

  Task<SqlStatus> Handle(std::string_view bytes) {
    const std::optional<SenderMessage> wrapped = ParseSenderMessage(bytes);
    if (!wrapped.has_value()) co_return StreamViolation("invalid replication message");
    if (wrapped->keepalive) {
      if (commit_lsn_ == 0) complete_ = std::max(complete_, wrapped->lsn);
      reply_due_ = reply_due_ || wrapped->wants_reply;
      co_return SqlStatus();
    }
    CO_ASSIGN_OR_RETURN(PgoutputMessage message, ReadPgoutput(wrapped->data));
    SqlStatus status;
    if (message.type != 'I' || bytes.size() > kInsertMessageBytesMax)
      status = co_await FlushInserts();
    CO_RETURN_IF_ERROR(status);
    if (message.type == 'B') {
      Begin(message.lsn);
      local_time_ = message.commit_time;
    } else if (message.type == 'O') {
      local_time_ = 0;
    } else if (message.type == 'C') {
      complete_ = std::max(complete_, message.lsn);
      commit_time_ = message.commit_time;
      commit_lsn_ = 0;
    } else if (message.type == 'R') {
      targets_[message.relations[0]] = {.remote = std::move(message.relation), .table = {}};
    } else if (!message.relations.empty()) {
      status = co_await Apply(std::move(message));
    }
    co_return status;
  }

  void Begin(uint64_t commit_lsn) {
    commit_lsn_ = commit_lsn;
    job_.UpdateStatus([&](SubscriptionWorker& status) {
      status.received = std::max(status.received, commit_lsn);
    });
    if (commit_lsn != job_.subscription.skip_lsn) return;
    LOG_WARN("subscriber: skipping a transaction as requested subscription={} lsn={}",
             job_.subscription.name, LsnToText(commit_lsn));
  }

  // Local DDL does not show in the stream, so a mapping expires, but only between transactions.
  Task<SqlStatus> MapTarget(uint32_t id, Target* target) {
    const bool first_change = std::exchange(target->used_by, commit_lsn_) != commit_lsn_;
    if (!first_change || heard_us_ - target->mapped_us < kMappingUsMax) co_return SqlStatus();
    CO_ASSIGN_OR_RETURN(target->entry, co_await mapping_.Find(id, &target->remote));
    target->mapped_us = heard_us_;
    target->table.reset();
    if (target->entry == nullptr && !std::exchange(target->reported, true)) {
      LOG_WARN("subscriber: ignoring a table until REFRESH PUBLICATION subscription={} table={}",
               job_.subscription.name, target->remote.name);
    }
    co_return SqlStatus();
  }

  // The stream does not say which columns are generated. If another one is generated here, its
  // values would be lost.
  Task<SqlStatus> ReadGeneratedColumns(uint32_t id, Target* target) {
    const bool matters =
        std::ranges::any_of(target->remote.columns, [target](const RemoteRelation::Column& column) {
          return IsGeneratedColumn(*target->local.table, column.name);
        });
    if (!matters || !target->generated.empty()) co_return SqlStatus();
    std::function<SqlStatus()> check = [this] { return job_.CheckStop(); };
    CO_ASSIGN_OR_RETURN(const auto source, co_await job_.Connect(/*replication=*/false, check));
    std::string query = fmt::format(
        "SELECT attname FROM pg_attribute WHERE attrelid = {} AND attgenerated <> ''", id);
    CO_ASSIGN_OR_RETURN(const SourceRows rows, co_await source->Query(std::move(query)));
    for (const auto& row : rows) target->generated.push_back(row.at(0).value_or(""));
    co_return SqlStatus();
  }

  // Returns null if the current transaction's changes to the relation are not to be applied.
  Task<SqlResult<const TargetTable*>> FindTarget(uint32_t id) {
    const auto found = targets_.find(id);
    if (found == targets_.end() || commit_lsn_ == 0) {
      co_return StreamViolation("a change has no relation or no transaction");
    }
    Target& target = found->second;
    const TargetTable* table = nullptr;
    if (commit_lsn_ == job_.subscription.skip_lsn) co_return table;
    const SqlStatus mapped = co_await MapTarget(id, &target);
    CO_RETURN_IF_ERROR(mapped);
    if (target.entry == nullptr) co_return table;
    if (commit_lsn_ < target.entry->copied_lsn) {
      CO_RETURN_IF_ERROR(CheckCopyIncludes(*target.entry, local_time_));
      co_return table;
    }
    if (!target.table.has_value()) {
      CO_ASSIGN_OR_RETURN(target.local, co_await job_.FindTable(*target.entry));
      CO_RETURN_IF_ERROR(co_await ReadGeneratedColumns(id, &target));
      CO_ASSIGN_OR_RETURN(target.table,
                          TargetTable::Make(target.remote, target.local, target.generated));
      CO_RETURN_IF_ERROR(co_await IgnoreChangingFills(&*target.table));
    }
    if (batch_.empty()) {
      // Each row is a statement of its own here, so a constraint need not hold after each.
      const auto begun = co_await session_.Run(std::string("BEGIN; SET CONSTRAINTS ALL DEFERRED"));
      CO_RETURN_IF_ERROR(begun);
      opened_us_ = job_.env.now_us();
    }
    if (batch_.empty() || batch_.back() != commit_lsn_) batch_.push_back(commit_lsn_);
    table = &*target.table;
    co_return table;
  }

  Task<SqlStatus> Apply(PgoutputMessage message) {
    if (message.type == 'T') co_return co_await Truncate(std::move(message));
    CO_ASSIGN_OR_RETURN(const TargetTable* const table, co_await FindTarget(message.relations[0]));
    if (table == nullptr) co_return SqlStatus();
    const RemoteRow& old_row = message.old_row.has_value() ? *message.old_row : message.new_row;
    if (old_row.size() != table->width() ||
        (message.type != 'D' && message.new_row.size() != table->width())) {
      co_return StreamViolation("a row does not match its relation");
    }
    if (message.type == 'I') co_return co_await Insert(table, std::move(message.new_row));
    const SqlResult<int64_t> rows = co_await ChangeRow(table, &message);
    if (!rows.has_value()) {
      change_ = (message.type == 'U' ? "UPDATE of " : "DELETE from ") + table->DescribeRow(old_row);
      co_return rows.error();
    }
    if (*rows == 0) NoteMissingRow(*table);
    co_return SqlStatus();
  }

  // Applies an update or a delete. Returns 1, or 0 if the row is missing.
  Task<SqlResult<int64_t>> ChangeRow(const TargetTable* table, const PgoutputMessage* message) {
    if (!message->old_row.has_value() && table->needs_old_row()) {
      co_return table->NoReplicaIdentity();
    }
    const RemoteRow& new_row = message->new_row;
    const RemoteRow& old_row = message->old_row.has_value() ? *message->old_row : new_row;
    CO_ASSIGN_OR_RETURN(const bool is_foreign, co_await MatchesForeignRow(table, &old_row));
    const bool updates = message->type == 'U';
    SqlResult<int64_t> rows =
        co_await RunChange(updates ? table->Update(old_row, new_row) : table->Delete(old_row));
    if (updates && rows.has_value() && *rows == 0 && table->has_fixed_column()) {
      rows = co_await RunChange(table->Replace(old_row, new_row));
    }
    if (!rows.has_value() || (*rows <= 1 && !is_foreign)) co_return rows;
    // An error ends the session, which rolls the statement back.
    if (*rows <= 1) co_return ForeignRowMatches(*table);
    co_return errors::Make(
        sqlstate::kCardinalityViolation,
        fmt::format("the publisher changed one row, but the key that it sent matches {} rows of {}",
                    *rows, table->name()))
        .WithHint(
            "The columns that the publisher sends of its replica identity must be unique here. "
            "Before PostgreSQL 18, it does not send generated columns.");
  }

  // Returns whether the key matches a row that the subscription would not have inserted like this.
  Task<SqlResult<bool>> MatchesForeignRow(const TargetTable* table, const RemoteRow* old_row) {
    if (table->can_tell_foreign_rows()) {
      CO_ASSIGN_OR_RETURN(const int64_t rows,
                          co_await RunChange(table->SelectForeignRows(*old_row)));
      if (rows > 0) co_return true;
    }
    if (table->filled_columns().empty()) co_return false;
    CO_ASSIGN_OR_RETURN(const int64_t matches, co_await RunChange(table->SelectRows(*old_row)));
    if (matches != 1) co_return false;
    for (const std::string& column : table->filled_columns()) {
      CO_RETURN_IF_ERROR(co_await session_.Run(std::string("SAVEPOINT refill")));
      SqlResult<bool> differs = co_await RefillDiffers(table, old_row, column);
      // A constraint or a trigger may refuse the insert, and still allow the publisher's change.
      if (!differs.has_value() && !IsRefusal(differs.error())) co_return differs;
      CO_RETURN_IF_ERROR(co_await session_.Run(std::string("ROLLBACK TO refill; RELEASE refill")));
      if (differs.has_value() && *differs) co_return true;
    }
    co_return false;
  }

  // Returns whether inserts agree on a value for the column, and the row has another. A counter or
  // a random number tells nothing, but the latter can repeat by chance.
  Task<SqlResult<bool>> RefillDiffers(const TargetTable* table, const RemoteRow* old_row,
                                      std::string column) {
    constexpr int kAgreeingInsertsMin = 32;
    CO_ASSIGN_OR_RETURN(const int64_t first, co_await RunChange(table->Refill(*old_row, column)));
    if (first == 0) co_return false;
    for (int i = 1; i < kAgreeingInsertsMin; ++i) {
      CO_ASSIGN_OR_RETURN(const int64_t next, co_await RunChange(table->Refill(*old_row, column)));
      if (next > 0) co_return false;
    }
    co_return true;
  }

  Task<SqlStatus> IgnoreChangingFills(TargetTable* table) {
    const std::set<std::string> columns = table->filled_columns();
    for (const std::string& column : columns) {
      BoundStatement select{kSelectChangingFill, {}};
      select.parameters.emplace_back(std::to_string(table->local().table->id));
      select.parameters.emplace_back(column);
      CO_ASSIGN_OR_RETURN(const int64_t rows, co_await session_.Run(std::move(select)));
      if (rows > 0) table->IgnoreFilledColumn(column);
    }
    co_return SqlStatus();
  }

  Task<SqlResult<int64_t>> RunChange(SqlResult<BoundStatement> statement) {
    CO_RETURN_IF_ERROR(statement);
    co_return co_await session_.Run(*std::move(statement));
  }

  void NoteMissingRow(const TargetTable& table) {
    job_.UpdateStatus([](SubscriptionWorker& status) { ++status.missing_rows; });
    if (heard_us_ - warned_us_ < kPublisherSilenceUsMax) return;
    warned_us_ = heard_us_;
    LOG_WARN("subscriber: a row to update or delete is missing subscription={} table={}",
             job_.subscription.name, table.name());
  }

  Task<SqlStatus> Truncate(PgoutputMessage message) {
    std::vector<LocalTable> tables;
    std::string names;
    for (const uint32_t id : message.relations) {
      CO_ASSIGN_OR_RETURN(const TargetTable* const table, co_await FindTarget(id));
      if (table == nullptr) continue;
      tables.push_back(table->local());
      names += (names.empty() ? "" : ", ") + table->name();
    }
    if (tables.empty()) co_return SqlStatus();
    const auto done = co_await session_.Run(TruncateOf(tables, message.restart_identity));
    if (!done.has_value()) change_ = "TRUNCATE " + names;
    CO_RETURN_IF_ERROR(done);
    co_return SqlStatus();
  }

  Task<SqlStatus> Insert(const TargetTable* table, RemoteRow row) {
    if (std::ranges::any_of(row, &RemoteValue::unchanged)) {
      co_return errors::FeatureNotSupported("cannot insert a row into " + table->name() +
                                            " without the values that the publisher left out");
    }
    SqlStatus status;
    // After a row has failed, each is inserted alone, so that the error names its key. A row's
    // AFTER triggers must not see the next row.
    const bool alone = (failed_on_row_ && commit_lsn_ <= failed_at_) || table->has_triggers();
    if (table != inserts_into_ || inserts_.size() == kInsertRowsMax || alone)
      status = co_await FlushInserts();
    inserts_into_ = table;
    inserts_.push_back(std::move(row));
    co_return status;
  }

  Task<SqlStatus> FlushInserts() {
    if (inserts_.empty()) co_return SqlStatus();
    const auto inserted = co_await session_.Run(inserts_into_->Insert(inserts_));
    if (!inserted.has_value()) {
      change_ = "INSERT into " + (inserts_.size() == 1 ? inserts_into_->DescribeRow(inserts_[0])
                                                       : inserts_into_->name());
    }
    inserts_.clear();
    CO_RETURN_IF_ERROR(inserted);
    co_return SqlStatus();
  }

  Task<SqlStatus> CommitBatch() {
    CO_RETURN_IF_ERROR(co_await CheckSameTimeline(&publisher_));
    SqlResult<int64_t> done =
        co_await session_.Run(job_.Advance(0, applied_, complete_, commit_time_));
    if (done.has_value()) done = co_await session_.Run(std::string("COMMIT"));
    // A deferred constraint fails only here, and SKIP needs to know the transaction.
    if (!done.has_value() && batch_.size() == 1) commit_lsn_ = batch_[0];
    CO_RETURN_IF_ERROR(done);
    batch_.clear();
    applied_ = complete_;
    reply_due_ = true;
    co_return SqlStatus();
  }

  SubscriptionJob& job_;
  TableMapping mapping_;
  LocalSession& session_;
  std::unique_ptr<SourceConnection> source_;
  CheckedLog publisher_;
  std::map<uint32_t, Target> targets_;
  const TargetTable* inserts_into_ = nullptr;
  std::vector<RemoteRow> inserts_;  // consecutive ones, which become one statement

  const uint64_t failed_at_;  // how far the previous worker had read when it failed
  const bool failed_on_row_;
  std::string change_;           // the one that has failed
  std::vector<uint64_t> batch_;  // the source transactions in the local one; empty if none is open
  uint64_t applied_;             // the stored origin
  uint64_t confirmed_;           // nothing before it is needed again
  uint64_t complete_ = 0;        // all transactions before it have been read
  uint64_t copies_end_ = 0;      // see EndOfCopies
  uint64_t commit_lsn_ = 0;      // of the source transaction that is being read; 0 between two
  int64_t commit_time_ = 0;      // of the last source transaction that was read
  // The commit time of the one that is being read. 0 if it has that of its origin's clock.
  int64_t local_time_ = 0;
  bool reply_due_ = false;
  int64_t opened_us_ = 0;
  int64_t heard_us_ = 0;
  int64_t replied_us_ = 0;
  int64_t warned_us_ = 0;
  int64_t checked_us_ = 0;
};

}  // namespace

Task<SqlStatus> ApplyStream(SubscriptionJob* job, std::vector<Subscription::Table> tables,
                            LocalSession* session) {
  StreamApplier applier(job, std::move(tables), session);
  co_return co_await applier.Run();
}

}  // namespace steno::sql
