#include "sql/session/state/session_tables.h"

#include <algorithm>
#include <set>
#include <tuple>
#include <utility>

#include "kv/api/keys.h"
#include "sql/catalog/rows/partition_tree.h"
#include "sql/catalog/temporary.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

using kv::LockStrength;

constexpr LockStrength kAgainstWriters = LockStrength::kTableExclusive;
// How long a yielding lock holds up the writers behind it, at first and at most.
constexpr int64_t kPatienceFirstNs = 100'000'000;
constexpr int64_t kPatienceMaxNs = 3'200'000'000;
constexpr int64_t kLookEveryNs = 20'000'000;
// Both multiply large_change_rows. This one leaves room below kTxnLocksMax for other statements.
constexpr int64_t kStatementLocksFactor = 9;
// At READ COMMITTED, a retry locks its rows again while other writers change the next ones, so a
// large statement may hardly advance.
constexpr int64_t kRetriedLocksFactor = 50;

// Whether statements on rows may be in its way.
bool KeepsRowsOff(LockStrength mode) {
  return mode >= LockStrength::kTableShare;
}

SqlError NotAvailable(const std::string& relation) {
  return errors::Make(sqlstate::kLockNotAvailable,
                      "could not obtain lock on relation \"" + relation + "\"");
}

Task<kv::KvResult<bool>> TellClaim(TableLocks* locks, TableClaim claim) {
  co_await locks->Claim(claim);
  co_return true;
}

}  // namespace

SessionTables::SessionTables(const SessionServices* services, Transaction* txn,
                             const Settings* settings, std::shared_ptr<Interrupt> interrupt,
                             int32_t process)
    : services_(*services),
      txn_(*txn),
      settings_(*settings),
      interrupt_(std::move(interrupt)),
      uses_(std::make_shared<TableUses>(services->table_locks, process)) {
  services_.table_locks->Add(uses_);
}

SessionTables::~SessionTables() {
  services_.table_locks->Remove(uses_->process());
}

// Other nodes may take their time. A claim that nobody waits for any more ends with the
// transaction, like all others.
Task<SqlStatus> SessionTables::Claim(DescriptorId table, LockStrength mode) {
  Deadline deadline(interrupt_, services_.executor, Interrupt::Reason::kLockTimeout);
  const int64_t timeout_ms = settings_.timeouts().lock_ms;
  if (timeout_ms > 0) deadline.Start(timeout_ms);
  // Its end is the claim's.
  if (txn_.has_kv()) uses_->Note(txn_.kv()->shared(), table, LockStrength::kNone);
  bool abandoned = false;
  const auto claimed = co_await RaceInterrupt<bool>(
      interrupt_.get(), services_.scope, services_.executor, nullptr,
      TellClaim(services_.table_locks, {uses_->process(), table, mode}), &abandoned);
  SqlStatus outcome = claimed.has_value() ? SqlStatus() : interrupt_->Check();
  deadline.Stop();
  co_return outcome;
}

bool SessionTables::IsClaimedAgainst(DescriptorId table, LockStrength mode) const {
  if (!services_.table_locks->any() || txn_.reads_past()) return false;
  const std::vector<TableClaim> claims = services_.table_locks->ClaimsOfOthers(uses_->process());
  return std::ranges::any_of(claims, [&](const TableClaim& claim) {
    return claim.table == table && kv::LocksConflict(claim.mode, mode);
  });
}

Task<SqlStatus> SessionTables::WaitFor(DescriptorId table, LockStrength mode) {
  kv::Key key = TableLockKey(table);
  SessionTxn* const txn = txn_.BeginKvIfNeeded();
  // READ COMMITTED begins a new view afterwards, so the holder may change what this one has read.
  auto got = co_await txn->Get(std::move(key), {.lock = mode, .newest = txn_.looks_again()});
  if (!got.has_value()) co_return FromKvError(got.error());
  co_return co_await SeeWhatIsNew({}, /*writes=*/mode == LockStrength::kTableRowExclusive);
}

Task<SqlResult<bool>> SessionTables::UseForCopy(TablePtr table,
                                                std::vector<Dependency> dependencies) {
  std::ranges::stable_partition(dependencies,
                                [&](const Dependency& used) { return used.id == table->id; });
  bool waited = false;
  for (const Dependency& used : dependencies) {
    using Kind = Dependency::Kind;
    const bool is_table = used.kind == Kind::kTable || used.kind == Kind::kPartitionedTable;
    if (!is_table || IsTemporary(used.id)) continue;
    const LockStrength mode = StoresRowsOf(used.id, *table) ? LockStrength::kTableRowExclusive
                                                            : LockStrength::kTableRowShare;
    std::vector<DescriptorId> ids = {used.id};
    // COPY cannot run again, so it never follows new partitions.
    if (used.kind == Kind::kPartitionedTable) ids.insert(ids.begin(), PartitionListOf(used.id));
    for (const DescriptorId id : ids) {
      uses_->Note(txn_.BeginKvIfNeeded()->shared(), id, mode);
      if (!IsClaimedAgainst(id, mode)) continue;
      CO_RETURN_IF_ERROR(co_await WaitFor(id, mode));
      waited = true;
    }
  }
  co_return waited;
}

Task<SqlStatus> SessionTables::WaitForClaimed(const PlannedStatement* plan,
                                              std::set<DescriptorId>* locked) {
  if (txn_.reads_past()) co_return SqlStatus();
  // The written table first: a schema change, too, locks it before those that it refers to.
  // Likewise, a partitioned table comes before its partitions.
  std::vector<std::tuple<LockStrength, bool, DescriptorId>> wanted;
  for (const TableClaim& claim : services_.table_locks->ClaimsOfOthers(uses_->process())) {
    const DescriptorId partitioned = TableOfPartitionList(claim.table);
    if (partitioned != 0 && uses_->follows_partitions()) continue;
    const DescriptorId table = partitioned != 0 ? partitioned : claim.table;
    const LockStrength mode = ModeOf(*plan, table);
    if (kv::LocksConflict(claim.mode, mode) && locked->insert(claim.table).second) {
      const auto used = std::ranges::lower_bound(plan->dependencies, table, {}, &Dependency::id);
      wanted.emplace_back(mode, used->kind == Dependency::Kind::kPartitionedTable, claim.table);
    }
  }
  std::ranges::sort(wanted, std::greater());
  for (const auto& [mode, is_partitioned, table] : wanted)
    CO_RETURN_IF_ERROR(co_await WaitFor(table, mode));
  co_return SqlStatus();
}

Task<SqlStatus> SessionTables::Use(PlanPtr plan) {
  if (txn_.looks_again() && !plan->read_only && !uses_->follows_partitions() &&
      std::ranges::count(plan->dependencies, Dependency::Kind::kPartitionedTable,
                         &Dependency::kind) > 0) {
    uses_->set_follows_partitions(true);
  }
  // While it waits for one table it must not count as a user of the others, which the holder may
  // want next. Claims that come before the note is made are looked for again after it.
  std::set<DescriptorId> locked;
  if (services_.table_locks->any())
    CO_RETURN_IF_ERROR(co_await WaitForClaimed(plan.get(), &locked));
  const bool lasts = txn_.is_explicit() || !plan->read_only;
  if (lasts && !plan->dependencies.empty()) uses_->Note(txn_.BeginKvIfNeeded()->shared(), plan);
  if (!services_.table_locks->any()) co_return SqlStatus();
  co_return co_await WaitForClaimed(plan.get(), &locked);
}

// Who has waited for a lock wants to see what its last holder has done. Whoever has seen something
// before, and only reads on, goes on with that.
Task<SqlStatus> SessionTables::SeeWhatIsNew(kv::Span kept, bool writes) {
  if (txn_.looks_again()) {
    if (txn_.snapshots().keeps_view && !writes) co_return SqlStatus();
    txn_.BeginStatement();
    txn_.UseView();
  }
  if (txn_.answered().data_statements > 0 && kept.start.empty() && !writes) co_return SqlStatus();
  const auto moved = co_await txn_.BeginKvIfNeeded()->CatchUp(std::move(kept));
  if (!moved.has_value()) co_return FromKvError(moved.error());
  co_return SqlStatus();
}

Task<SqlStatus> SessionTables::Lock(const TableDescriptor* table, LockStrength mode,
                                    kv::WaitPolicy wait) {
  txn_.BeginKvIfNeeded();
  // Nobody can change the past, so its readers need no lock.
  if (txn_.reads_past() && mode == LockStrength::kTableAccessShare) co_return SqlStatus();
  if (txn_.is_historical()) co_return errors::ReadOnlyTransaction("LOCK TABLE");
  SessionTxn* const txn = txn_.BeginKvIfNeeded();
  // Statements on rows keep these modes off only where somebody claims the table.
  const bool strong = mode > LockStrength::kTableRowExclusive;
  if (KeepsRowsOff(mode)) {
    SqlStatus claimed = co_await Claim(table->id, mode);
    CO_RETURN_IF_ERROR(claimed);
  }
  // A claim that comes after the second look finds the note.
  if (!strong && !IsClaimedAgainst(table->id, mode)) uses_->Note(txn->shared(), table->id, mode);
  const bool asks = strong || IsClaimedAgainst(table->id, mode);
  if (asks) {
    kv::Key key = TableLockKey(table->id);
    const auto got = co_await txn->Get(std::move(key),
                                       {.lock = mode, .wait = wait, .newest = txn_.looks_again()});
    if (!got.has_value() && got.error().kind == kv::ErrorKind::kLockNotAvailable) {
      co_return NotAvailable(table->name);
    }
    if (!got.has_value()) co_return FromKvError(got.error());
  }
  uses_->Note(txn->shared(), table->id, mode);
  // A reader that locks its tables, as pg_dump does, is long. If a node is down, it can afford to
  // wait once for the clock offset, after which no write can make it fail.
  const bool has_snapshot = !txn_.looks_again() && txn_.answered().data_statements > 0;
  if (!strong && txn_.read_only() && has_snapshot && !txn_.reads_past()) {
    const auto fixed = co_await txn->FixReadTime();
    if (!fixed.has_value()) co_return FromKvError(fixed.error());
  }
  if (!asks) co_return SqlStatus();
  // Should the lock get lost with its range's leader, two who had it cannot both commit.
  if (kv::LocksConflict(mode, mode)) txn->Delete(TableLockKey(table->id));
  kv::Span kept;
  if (KeepsRowsOff(mode)) kept = kv::keys::IndexSpan(table->key_id(), table->primary().id);
  co_return co_await SeeWhatIsNew(std::move(kept), /*writes=*/false);
}

bool SessionTables::KeepsWritersOff(DescriptorId table) const {
  return uses_->Has(table, kv::SetOf(kAgainstWriters, LockStrength::kTableAccessExclusive));
}

Task<SqlStatus> SessionTables::LockNow(DescriptorId table) {
  if (KeepsWritersOff(table)) co_return SqlStatus();
  SessionTxn* const txn = txn_.BeginKvIfNeeded();
  CO_RETURN_IF_ERROR(co_await Claim(table, kAgainstWriters));
  kv::Key key = TableLockKey(table);
  const auto got = co_await txn->Get(std::move(key), {.lock = kAgainstWriters});
  if (!got.has_value()) co_return FromKvError(got.error());
  uses_->Note(txn->shared(), table, kAgainstWriters);
  const auto moved = co_await txn->CatchUp({});
  if (!moved.has_value()) co_return FromKvError(moved.error());
  co_return SqlStatus();
}

Task<SqlStatus> SessionTables::LockIfFree(const TableDescriptor* table) {
  return Lock(table, kAgainstWriters, kv::WaitPolicy::kError);
}

Task<SqlStatus> SessionTables::LockPartitionList(DescriptorId table) {
  if (KeepsWritersOff(table) || KeepsWritersOff(PartitionListOf(table))) co_return SqlStatus();
  constexpr LockStrength kMode = LockStrength::kTableShareUpdateExclusive;
  SessionTxn* const txn = txn_.BeginKvIfNeeded();
  kv::Key key = TableLockKey(table);
  const auto got = co_await txn->Get(std::move(key), {.lock = kMode});
  if (!got.has_value()) co_return FromKvError(got.error());
  uses_->Note(txn->shared(), table, kMode);
  co_return co_await LockNow(PartitionListOf(table));
}

Task<SqlResult<bool>> SessionTables::LockWithin(kv::Txn* txn, DescriptorId table,
                                                int64_t patience_ns) {
  using Got = kv::KvResult<kv::GetResult>;
  const Promise<Got> done;
  services_.scope->Start(
      services_.executor,
      internal::RunToPromise<Got>(nullptr, txn->Get(TableLockKey(table), {.lock = kAgainstWriters}),
                                  done));
  for (int64_t waited_ns = 0; !done.is_set();) {
    const int64_t pause_ns = std::clamp<int64_t>(waited_ns, 500'000, kLookEveryNs);
    co_await Sleep(pause_ns);
    waited_ns += pause_ns;
    const bool enough = waited_ns >= patience_ns || !interrupt_->Check().has_value();
    if (enough && !done.is_set()) co_await txn->StopWaiting();
  }
  const Got got = co_await done.GetFuture();
  if (got.has_value()) co_return true;
  if (got.error().kind == kv::ErrorKind::kLockNotAvailable) co_return false;
  co_return FromKvError(got.error());
}

Task<SqlStatus> SessionTables::LockYielding(kv::Txn* txn, DescriptorId table) {
  const bool is_step = txn != txn_.kv();
  if (!is_step && KeepsWritersOff(table)) co_return SqlStatus();
  CO_RETURN_IF_ERROR(co_await Claim(table, kAgainstWriters));
  const int64_t timeout_ns = settings_.timeouts().lock_ms * 1'000'000;
  int64_t left_ns = timeout_ns > 0 ? timeout_ns : INT64_MAX;
  for (int64_t patience_ns = kPatienceFirstNs;;) {
    patience_ns = std::min(patience_ns, left_ns);
    CO_ASSIGN_OR_RETURN(const bool locked, co_await LockWithin(txn, table, patience_ns));
    if (locked) break;
    left_ns -= patience_ns;
    for (int64_t paused_ns = 0; paused_ns < patience_ns && left_ns > 0; paused_ns += kLookEveryNs) {
      CO_RETURN_IF_ERROR(interrupt_->Check());
      co_await Sleep(kLookEveryNs);
      left_ns -= kLookEveryNs;
    }
    if (left_ns <= 0) co_return FromKvError({.kind = kv::ErrorKind::kLockTimeout});
    patience_ns = std::min(2 * patience_ns, kPatienceMaxNs);
  }
  if (is_step) co_return SqlStatus();
  txn_.BeginKvIfNeeded()->ForgetError();
  uses_->Note(txn_.BeginKvIfNeeded()->shared(), table, kAgainstWriters);
  // Later statements may read the rows.
  if (txn_.looks_again()) co_return SqlStatus();
  const auto moved = co_await txn->CatchUp({});
  if (!moved.has_value()) co_return FromKvError(moved.error());
  co_return SqlStatus();
}

// In a transaction of its own, because the failure ends the one that meets it.
Task<bool> SessionTables::IsUnavailable(DescriptorId table) {
  const std::unique_ptr<kv::Txn> txn = services_.db->Begin({.label = "drop", .read_only = true});
  const auto got = co_await txn->Get(TableLockKey(table), {});
  co_await txn->Rollback();
  co_return !got.has_value() && got.error().kind == kv::ErrorKind::kUnavailable;
}

void SessionTables::EndStep() {
  services_.table_locks->EndClaims(uses_->process(), uses_->Save().modes);
}

void SessionTables::ForgetAttempts() {
  attempts_ = {};
  past_lock_limit_.clear();
}

void SessionTables::CountChangedRows(DescriptorId table, int64_t rows) {
  changed_.rows[table] += rows;
  changed_.all_rows += rows;
  if (changed_.all_rows <= services_.txn_locks_max) return;
  // A few rows, which a trigger or another role's function may have changed, lock no table.
  const int64_t many = std::min(services_.large_change_rows, services_.txn_locks_max);
  for (const auto& [id, count] : changed_.rows) {
    if (count > many) past_lock_limit_.emplace(id, changed_.txn);
  }
}

Task<SqlStatus> SessionTables::LargeChange::Begin(TablePtr table) {
  Transaction& transaction = tables_.txn_;
  SessionTxn* const txn = transaction.BeginKvIfNeeded();
  SessionTxn::RowLocks& locks = txn->row_locks();
  outer_ = std::exchange(locks, {});
  if (table == nullptr || table->is_view || IsTemporary(table->id)) co_return SqlStatus();
  std::vector<const TableDescriptor*> stored = {table.get()};
  if (table->tree != nullptr) {
    for (const PartitionTree::Leaf& leaf : table->tree->leaves())
      stored.push_back(leaf.table.get());
  }
  for (const TableDescriptor* one : stored)
    locks.tables.push_back(kv::keys::TableSpan(one->key_id()));
  // A procedure that commits in batches repeats its statement, but does not retry it.
  const int64_t commits = transaction.ended().commits;
  if (std::exchange(tables_.commits_before_attempts_, commits) != commits) tables_.ForgetAttempts();
  const Attempts& attempts = tables_.attempts_;
  const int64_t large = tables_.services_.large_change_rows;
  const bool starves =
      attempts.statement == statement_ && attempts.last != txn->id() && attempts.rows > large;
  table_ = table->id;
  ChangedTables& changed = tables_.changed_;
  if (changed.txn != txn->id()) changed = {.txn = txn->id()};
  const auto past_limit = tables_.past_lock_limit_.find(table_);
  const bool lost_locks =
      past_limit != tables_.past_lock_limit_.end() && past_limit->second != txn->id();
  if (needs_table_ || starves || lost_locks) {
    for (const TableDescriptor* one : stored) {
      // Each Lock refreshes all reads, which a loop of small statements cannot afford.
      const bool is_locked = changed.locked.contains(one->id) && tables_.KeepsWritersOff(one->id);
      if (is_locked && !needs_table_ && !starves) continue;
      CO_RETURN_IF_ERROR(co_await tables_.Lock(one, kAgainstWriters, kv::WaitPolicy::kBlock));
      changed.locked.insert(one->id);
    }
    locks.covered = true;
  } else if (transaction.looks_again() && !transaction.changes().changed) {
    locks.max = kStatementLocksFactor * large;
    if (locks_before_ == nullptr) {
      locks_before_ = txn->MarkLocks();
      uses_before_ = tables_.uses_->Save();
    }
  }
  co_return SqlStatus();
}

void SessionTables::LargeChange::End(bool failed) {
  SessionTxn* const txn = tables_.txn_.BeginKvIfNeeded();
  const SessionTxn::RowLocks locks = std::exchange(txn->row_locks(), std::move(outer_));
  const int64_t large = tables_.services_.large_change_rows;
  if (locks.asked > large) retried_locks_ += locks.asked;
  const bool is_too_much = locks.asked > locks.max || retried_locks_ > kRetriedLocksFactor * large;
  if (failed && is_too_much && !needs_table_ && locks_before_ != nullptr) {
    // Writers that wait for these rows would keep the table from us.
    tables_.uses_->Rewind(uses_before_, txn, locks_before_.get());
    needs_table_ = true;
  }
  Attempts& attempts = tables_.attempts_;
  if (locks.asked == 0 || tables_.txn_.looks_again()) return;
  tables_.CountChangedRows(table_, locks.asked);
  if (attempts.statement != statement_) {
    if (locks.asked < attempts.rows) return;
    attempts = {.statement = statement_};
  }
  if (attempts.last != txn->id()) attempts.rows += locks.asked;
  attempts.last = txn->id();
}

}  // namespace steno::sql
