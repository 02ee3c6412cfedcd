#include "sql/replication/log_maintenance.h"

#include <algorithm>
#include <atomic>
#include <functional>
#include <iterator>
#include <map>
#include <span>
#include <utility>

#include "base/log.h"
#include "kv/api/keys.h"
#include "kv/api/placement_records.h"
#include "kv/api/tablespace_records.h"
#include "sql/catalog/replication/leading_entries.h"
#include "sql/catalog/replication/streamed_tables.h"
#include "sql/catalog/upgrade/steps.h"
#include "sql/changes/log_format.h"
#include "sql/changes/upgrade/unlogged_history.h"
#include "sql/replication/log_reader.h"
#include "sql/replication/slots.h"
#include "sql/schema/database/publications.h"
#include "sql/schema/database/streaming.h"
#include "sql/services/table_locks.h"

namespace steno::sql {
namespace {

constexpr int32_t kMaintenanceProcess = INT32_MIN;
constexpr size_t kMarksPerCommit = 64;
// How long a mark holds up the writers of a table while it waits for earlier ones.
constexpr int64_t kMarkPatienceNs = 300'000'000;

// Until the next round, the log's state keeps old versions from being collected.
int64_t MaintenanceEveryUs(const ReplicationEnv& env) {
  constexpr int64_t kLongestUs = 10'000'000;
  return env.settings == nullptr ? kLongestUs
                                 : std::min(kLongestUs, env.settings->Get(kv::kGcTtl) * 1000);
}

// --- Marks ---

struct MarkChange {
  ReplicationEnv env;
  DescriptorId database = 0;
  int32_t process = 0;
  bool streamed = false;
};

Task<void> LosePatience(std::shared_ptr<kv::Txn> txn, std::shared_ptr<std::atomic<bool>> waiting) {
  for (co_await Sleep(kMarkPatienceNs); *waiting; co_await Sleep(kMarkPatienceNs)) {
    co_await txn->StopWaiting();
  }
}

// DDL and new slots rely on the marks that they find, so a mark's removal reads its reasons again.
Task<SqlStatus> UnmarkUnlessCaptured(TableDescriptor* table, kv::Txn* txn) {
  CO_ASSIGN_OR_RETURN(auto captures, co_await LoadCaptures(txn));
  CO_ASSIGN_OR_RETURN(const Publications publications,
                      co_await ReadPublications(table->database_id, /*lock=*/false, txn));
  CO_ASSIGN_OR_RETURN(
      const bool is_captured,
      co_await ReadIsCaptured(table->id, captures[table->database_id], &publications, txn));
  if (!is_captured) table->streamed = table->logs_in_tablespace = false;
  co_return SqlStatus();
}

// Returns false if the table is in use. The locks only spare its writers a 40001.
Task<SqlResult<bool>> ChangeMark(const MarkChange* change, std::shared_ptr<kv::Txn> txn,
                                 DescriptorId id, kv::WaitPolicy wait) {
  const ReplicationEnv& env = change->env;
  constexpr auto kMode = kv::LockStrength::kTableExclusive;
  if (env.table_locks != nullptr) co_await env.table_locks->Claim({change->process, id, kMode});
  const auto waiting = std::make_shared<std::atomic<bool>>(true);
  if (wait == kv::WaitPolicy::kBlock) env.scope->Spawn(env.executor, LosePatience(txn, waiting));
  auto got = co_await txn->Get(TableLockKey(id), {.lock = kMode, .wait = wait});
  *waiting = false;
  if (got.has_value()) {
    got = co_await txn->Get(kv::keys::Descriptor(id),
                            {.lock = kv::LockStrength::kExclusive, .wait = kv::WaitPolicy::kError});
  }
  if (!got.has_value()) {
    if (got.error().kind == kv::ErrorKind::kLockNotAvailable) co_return false;
    co_return FromKvError(got.error());
  }
  CO_ASSIGN_OR_RETURN(auto stored, co_await Catalog::ReadDescriptor(txn.get(), id, /*lock=*/false));
  auto* const table = stored.has_value() ? std::get_if<TableDescriptor>(&*stored) : nullptr;
  if (table == nullptr) co_return true;
  const std::pair before(table->streamed, table->logs_in_tablespace);
  Task<SqlStatus> set =
      change->streamed ? SetStreamedMark(table, txn.get()) : UnmarkUnlessCaptured(table, txn.get());
  CO_RETURN_IF_ERROR(co_await set);
  // It may have moved or been published since it was found. The next round sees that.
  if (before == std::pair(table->streamed, table->logs_in_tablespace)) {
    co_return table->streamed == change->streamed;
  }
  ++table->version;
  PutDescriptor(txn.get(), *stored);
  co_return true;
}

// Returns the tables that it has left as they were.
Task<SqlResult<std::vector<DescriptorId>>> ChangeMarksIn(const MarkChange* change,
                                                         std::shared_ptr<kv::Txn> txn,
                                                         std::vector<DescriptorId> ids,
                                                         kv::WaitPolicy wait) {
  std::vector<DescriptorId> left;
  for (const DescriptorId id : ids) {
    CO_ASSIGN_OR_RETURN(const bool done, co_await ChangeMark(change, txn, id, wait));
    if (!done) left.push_back(id);
  }
  co_return left;
}

Task<SqlResult<std::vector<DescriptorId>>> CommitMarks(const MarkChange* change,
                                                       std::vector<DescriptorId> ids,
                                                       kv::WaitPolicy wait) {
  const ReplicationEnv& env = change->env;
  const std::shared_ptr<kv::Txn> txn = env.db->Begin({.label = "replication"});
  auto left = co_await ChangeMarksIn(change, txn, ids, wait);
  if (left.has_value() && left->size() < ids.size()) {
    const auto committed = co_await txn->Commit();
    if (!committed.has_value()) left = FromKvError(committed.error());
    env.catalog->ForgetAll(env.db->Now());
  } else {
    co_await txn->Rollback();
  }
  if (env.table_locks != nullptr) env.table_locks->EndClaims(change->process);
  if (!left.has_value() && left.error().sqlstate.starts_with("40")) co_return ids;
  co_return left;
}

// A transaction waits for one table at most, so that it causes no deadlock. Returns whether all
// marks were changed.
Task<SqlResult<bool>> ChangeMarks(const MarkChange* change, std::vector<DescriptorId> ids) {
  bool all = true;
  for (size_t begin = 0; begin < ids.size(); begin += kMarksPerCommit) {
    const auto some = std::span(ids).subspan(begin, std::min(kMarksPerCommit, ids.size() - begin));
    std::vector<DescriptorId> busy(some.begin(), some.end());
    CO_ASSIGN_OR_RETURN(busy, co_await CommitMarks(change, busy, kv::WaitPolicy::kError));
    for (const DescriptorId id : busy) {
      std::vector<DescriptorId> one(1, id);
      CO_ASSIGN_OR_RETURN(one, co_await CommitMarks(change, one, kv::WaitPolicy::kBlock));
      all = all && one.empty();
    }
  }
  co_return all;
}

// `confined` of the result has only the tables that cannot be marked.
Task<SqlResult<Mismarked>> FindMismarked(const MarkChange* change) {
  const std::unique_ptr<kv::Txn> txn =
      change->env.db->Begin({.label = "replication", .read_only = true});
  auto captures = co_await LoadCaptures(txn.get());
  const auto snapshot = co_await change->env.catalog->LoadSnapshot(txn.get());
  const kv::KvResult<ClusterFormat> format = co_await ReadStoredFormat(txn.get());
  co_await txn->Rollback();
  CO_RETURN_IF_ERROR(captures);
  CO_RETURN_IF_ERROR(snapshot);
  if (!format.has_value()) co_return FromKvError(format.error());
  Mismarked tables = MismarkedTables(**snapshot, change->database, (*captures)[change->database]);
  if (*format >= ClusterFormat::kNinth) {
    std::ranges::copy(std::exchange(tables.confined, {}), std::back_inserter(tables.unmarked));
  }
  co_return tables;
}

// --- One round for one database ---

struct LogRound {
  ReplicationEnv env;
  DescriptorId database = 0;
  bool is_due = false;
  bool is_repeated = false;  // the last round has not deleted all that it released
  LogState state = {};
  std::vector<Slot> slots = {};  // that are not lost
};

LogState NewLogState(kv::Timestamp now) {
  return {.released = now, .deleted = now, .archived = now, .due = {}};
}

// The log's state protects all row versions above `archived`. So the transaction that raises it to
// `upto` hands that protection to the slots which need them. `changes` are newest first.
Task<SqlStatus> ProtectVersionsForSlots(kv::Txn* txn, const LogRound* round,
                                        const std::vector<kv::Change>* changes,
                                        kv::Timestamp upto) {
  if (round->slots.empty()) co_return SqlStatus();
  const ReplicationEnv& env = round->env;
  const std::unique_ptr<kv::Txn> reader =
      env.db->Begin({.label = "replication", .read_only = true, .as_of = upto});
  const auto present = co_await env.catalog->LoadSnapshot(reader.get());
  co_await reader->Rollback();
  CO_RETURN_IF_ERROR(present);
  const uint64_t begin = round->state.archived.Next().raw();
  std::map<Capture, kv::Timestamp> last_unlogged;
  for (const Slot& slot : round->slots) {
    const auto [entry, is_new] = last_unlogged.try_emplace(slot.capture());
    if (is_new) {
      CO_ASSIGN_OR_RETURN(entry->second, LastUnloggedTime({**present, upto, *changes},
                                                          round->database, slot.capture()));
    }
    // A slot without that position may need versions from before these changes.
    const bool is_first = slot.logged_from == 0;
    const kv::Timestamp last = is_first && entry->second.empty() ? upto : entry->second;
    if (!is_first && last.raw() < std::max(slot.confirmed, slot.logged_from)) continue;
    CO_RETURN_IF_ERROR(co_await NoteUnloggedChanges(txn, slot, {begin, last.Next().raw()}));
  }
  co_return SqlStatus();
}

Task<SqlStatus> ArchiveCatalog(kv::Txn* txn, LogRound* round, kv::Timestamp upto) {
  LogState& state = round->state;
  auto changes =
      co_await ReadCatalogVersions(round->env.db, std::max(state.archived, state.released), upto);
  if (!changes.has_value() && changes.error().sqlstate == kHistoryGoneState) {
    LOG_WARN("replication: the catalog's history was collected before it was copied database={}",
             round->database);
    state.released = upto;
    changes = std::vector<kv::Change>();
  }
  CO_RETURN_IF_ERROR(changes);
  std::ranges::stable_sort(*changes, std::greater(), &kv::Change::ts);
  CO_RETURN_IF_ERROR(co_await ProtectVersionsForSlots(txn, round, &*changes, upto));
  for (kv::Change& change : *changes) {
    txn->Put(CatalogUndoPrefix(round->database, change.ts) + change.key,
             std::move(change.old_value).value_or(""));
  }
  state.archived = upto;
  co_return SqlStatus();
}

// The slots are read under the state's lock, which OpenLog takes too. So a slot that is not among
// them begins after `released`.
Task<SqlStatus> BeginRoundIn(kv::Txn* txn, LogRound* round) {
  const ReplicationEnv& env = round->env;
  CO_ASSIGN_OR_RETURN(const auto stored, co_await GetLogState(txn, round->database, /*lock=*/true));
  const kv::Timestamp now = txn->read_timestamp();
  LogState& state = round->state = stored.value_or(NewLogState(now));
  // Without a state, as after a restore, there may be chunks of any age.
  if (!stored.has_value()) state.deleted = kv::Timestamp(1);
  round->is_due = state.due <= now || state.due > now.Plus(2 * MaintenanceEveryUs(env));
  if (!round->is_due) co_return SqlStatus();
  CO_ASSIGN_OR_RETURN(ReplicationRecords records, co_await ReadReplicationRecords(env.db));
  round->slots = std::move(records.slots);
  std::erase_if(round->slots, [round](const Slot& slot) {
    return slot.database != round->database || slot.lost;
  });
  CO_ASSIGN_OR_RETURN(const auto captures, co_await LoadCaptures(txn));
  const auto found = captures.find(round->database);
  // Another node has just removed the log. Creating it again would start rounds on further nodes.
  round->is_due = stored.has_value() || found != captures.end() || !round->slots.empty();
  if (!round->is_due) co_return SqlStatus();
  Capture capture = Capture::kNone;
  kv::Timestamp passed = now;
  for (const Slot& slot : round->slots) {
    capture = std::max(capture, slot.capture());
    passed = std::min(passed, kv::Timestamp(slot.confirmed).Prev());
  }
  round->is_repeated = state.deleted < state.released;
  state.released = std::max(state.released, passed);
  state.due = now.Plus(MaintenanceEveryUs(env) * 9 / 10);
  CO_RETURN_IF_ERROR(co_await ArchiveCatalog(txn, round, now));
  PutLogState(txn, round->database, state);
  if (found == captures.end() || found->second != capture)
    PutCapture(txn, round->database, capture);
  co_return SqlStatus();
}

Task<SqlStatus> DeleteChunksIn(kv::Txn* txn, const kv::ChangePage* page) {
  for (const kv::Change& chunk : page->changes) {
    if (chunk.value.has_value()) txn->Delete(chunk.key);
  }
  co_return SqlStatus();
}

// Clearing a span would be cheaper, but a long transaction may yet commit a chunk anywhere.
Task<SqlStatus> DeleteReleasedChunksIn(kv::TablespaceId log, const LogRound* round) {
  kv::Db* const db = round->env.db;
  const LogState& state = round->state;
  LogScanner scanner(db);
  kv::Span span = LogChunks({round->database, log}, state.released);
  // While another log is unavailable, the history would yield the same chunks in each round.
  bool scans = round->is_repeated;
  for (bool resumes = false; state.deleted < state.released; resumes = true) {
    SqlResult<kv::ChangePage> page = kv::ChangePage();
    if (!scans) {
      auto recent = co_await db->Changes(span, state.deleted, state.released);
      if (recent.has_value()) {
        page = *std::move(recent);
      } else {
        page = FeedError(recent.error());
      }
      scans = !page.has_value() && page.error().sqlstate == kHistoryGoneState;
    }
    if (scans) page = co_await scanner.Read(span, resumes, state.deleted, state.released);
    CO_RETURN_IF_ERROR(page);
    TxnStep step = [&page](kv::Txn* txn) { return DeleteChunksIn(txn, &*page); };
    CO_RETURN_IF_ERROR(co_await CommitWithRetries(db, std::move(step)));
    if (!page->resume.has_value()) break;
    span.start = *page->resume;
  }
  co_return SqlStatus();
}

// Any tablespace may have entries, also one that was dropped or has no regions any more. One that
// is unavailable must not keep the other logs from shrinking.
Task<SqlStatus> DeleteReleasedChunks(const LogRound* round) {
  SqlStatus outcome = co_await DeleteReleasedChunksIn(kv::kDefaultTablespace, round);
  const std::unique_ptr<kv::Txn> txn =
      round->env.db->Begin({.label = "replication", .read_only = true});
  const kv::KvResult<ClusterFormat> format = co_await ReadStoredFormat(txn.get());
  const auto tablespaces = co_await kv::ReadTablespaceRecords(txn.get());
  co_await txn->Rollback();
  if (!format.has_value()) co_return FromKvError(format.error());
  if (!tablespaces.has_value()) co_return FromKvError(tablespaces.error());
  if (*format < ClusterFormat::kNinth) co_return outcome;
  for (const auto& entry : *tablespaces) {
    if (entry.first == kv::kDefaultTablespace) continue;
    const SqlStatus deleted = co_await DeleteReleasedChunksIn(entry.first, round);
    if (outcome.has_value()) outcome = deleted;
  }
  co_return outcome;
}

Task<SqlStatus> DeleteSpanIn(kv::Txn* txn, kv::Span span) {
  std::vector<kv::Key> keys;
  std::function<void(kv::KeyView, std::string_view)> add =
      [&keys](kv::KeyView key, std::string_view) { keys.emplace_back(key); };
  const auto read = co_await kv::ScanAll(txn, std::move(span), std::move(add));
  if (!read.has_value()) co_return FromKvError(read.error());
  for (kv::Key& key : keys) txn->Delete(std::move(key));
  co_return SqlStatus();
}

// `unused`: the round has found neither slots nor marks.
Task<SqlStatus> EndRoundIn(kv::Txn* txn, const LogRound* round, bool unused) {
  const DescriptorId database = round->database;
  CO_ASSIGN_OR_RETURN(auto state, co_await GetLogState(txn, database, /*lock=*/true));
  if (!state.has_value()) co_return SqlStatus();
  state->deleted = std::max(state->deleted, round->state.released);
  CO_ASSIGN_OR_RETURN(auto captures, co_await LoadCaptures(txn));
  if (unused && captures[database] == Capture::kNone) {
    PutCapture(txn, database, std::nullopt);
    state.reset();
  }
  PutLogState(txn, database, state);
  kv::Span span{CatalogUndoPrefix(database, {}),
                CatalogUndoPrefix(database, state ? state->deleted.Next() : kv::Timestamp::Max())};
  co_return co_await DeleteSpanIn(txn, std::move(span));
}

// Corrects the marks, and deletes the leading entries. Returns whether it has found needless marks.
Task<SqlResult<bool>> MaintainCatalog(const LogRound* round) {
  const ReplicationEnv& env = round->env;
  const DescriptorId database = round->database;
  MarkChange change{env, database, kMaintenanceProcess, /*streamed=*/true};
  CO_ASSIGN_OR_RETURN(const Mismarked tables, co_await FindMismarked(&change));
  CO_RETURN_IF_ERROR(co_await ChangeMarks(&change, tables.unmarked));
  change.streamed = false;
  CO_RETURN_IF_ERROR(co_await ChangeMarks(&change, tables.needless));
  TxnStep step = [database](kv::Txn* txn) { return DeleteSpanIn(txn, LeadingEntriesOf(database)); };
  CO_RETURN_IF_ERROR(co_await CommitWithRetries(env.db, std::move(step)));
  co_return !tables.needless.empty();
}

Task<SqlStatus> MaintainLog(ReplicationEnv env, DescriptorId database) {
  LogRound round{env, database};
  TxnStep begin = [&round](kv::Txn* txn) { return BeginRoundIn(txn, &round); };
  CO_RETURN_IF_ERROR(co_await CommitWithRetries(env.db, std::move(begin)));
  if (!round.is_due) co_return SqlStatus();
  // A full disk refuses writes to the catalog, and that is when the log must shrink.
  const SqlResult<bool> had_marks = co_await MaintainCatalog(&round);
  CO_RETURN_IF_ERROR(co_await DeleteReleasedChunks(&round));
  const bool unused = round.slots.empty() && had_marks.has_value() && !*had_marks;
  TxnStep end = [&round, unused](kv::Txn* txn) { return EndRoundIn(txn, &round, unused); };
  CO_RETURN_IF_ERROR(co_await CommitWithRetries(env.db, std::move(end)));
  CO_RETURN_IF_ERROR(had_marks);
  co_return SqlStatus();
}

}  // namespace

Task<SqlStatus> OpenLog(kv::Txn* txn, DescriptorId database, Capture capture) {
  CO_ASSIGN_OR_RETURN(const auto state, co_await GetLogState(txn, database, /*lock=*/true));
  PutLogState(txn, database, state.value_or(NewLogState(txn->read_timestamp())));
  CO_ASSIGN_OR_RETURN(const auto captures, co_await LoadCaptures(txn));
  // Once the slots are gone, maintenance finds the log only by this record.
  const auto found = captures.find(database);
  if (found == captures.end() || found->second < capture) PutCapture(txn, database, capture);
  co_return SqlStatus();
}

Task<SqlResult<MarkOutcome>> MarkTables(ReplicationEnv env, DescriptorId database,
                                        int32_t process) {
  MarkChange change{env, database, process, /*streamed=*/true};
  CO_ASSIGN_OR_RETURN(const Mismarked tables, co_await FindMismarked(&change));
  CO_ASSIGN_OR_RETURN(const bool all_marked, co_await ChangeMarks(&change, tables.unmarked));
  if (!all_marked) co_return MarkOutcome::kSomeAreBusy;
  co_return tables.confined.empty() ? MarkOutcome::kAll : MarkOutcome::kAllThatMayBeLogged;
}

Task<SqlStatus> MaintainLogs(ReplicationEnv env) {
  const std::unique_ptr<kv::Txn> txn = env.db->Begin({.label = "replication", .read_only = true});
  auto databases = co_await LoadCaptures(txn.get());
  co_await txn->Rollback();
  CO_RETURN_IF_ERROR(databases);
  CO_ASSIGN_OR_RETURN(const ReplicationRecords records, co_await ReadReplicationRecords(env.db));
  // A slot from an upgraded store may have no log yet.
  for (const Slot& slot : records.slots) {
    if (!slot.lost) databases->try_emplace(slot.database);
  }
  SqlStatus outcome;
  for (const auto& entry : *databases) {
    const SqlStatus maintained = co_await MaintainLog(env, entry.first);
    if (outcome.has_value()) outcome = maintained;
  }
  co_return outcome;
}

Task<void> MaintainLogsForever(ReplicationEnv env) {
  constexpr int64_t kLookEveryUs = 1'000'000;
  for (int64_t waited_us = kLookEveryUs;; waited_us += kLookEveryUs) {
    co_await Sleep(kLookEveryUs * 1000);
    if (waited_us < MaintenanceEveryUs(env)) continue;
    waited_us = 0;
    const SqlStatus maintained = co_await MaintainLogs(env);
    if (maintained.has_value()) continue;
    LOG_INFO("replication: the operation logs were not maintained error={}",
             maintained.error().message);
  }
}

}  // namespace steno::sql
