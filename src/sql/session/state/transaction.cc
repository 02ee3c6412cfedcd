#include "sql/session/state/transaction.h"

#include <set>
#include <utility>

#include "kv/api/keys.h"
#include "sql/activity/cluster_view.h"
#include "sql/activity/statement_samples.h"
#include "sql/catalog/key_names.h"
#include "sql/exec/search/vector_indexes.h"
#include "sql/replication/closing.h"
#include "sql/services/dropped_rows.h"
#include "sql/services/interrupt/await_apart.h"
#include "sql/services/plan_cache.h"
#include "sql/services/statistics.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

bool IsOldCatalog(kv::ErrorKind kind) {
  return kind == kv::ErrorKind::kGuardFailed || kind == kv::ErrorKind::kReliedGuardFailed;
}

// Whether a transaction that reads stale data has failed in a way that a fresh one would not.
bool NeedsPresent(bool is_stale, kv::ErrorKind kind) {
  return is_stale && (kind == kv::ErrorKind::kReadOnly || kind == kv::ErrorKind::kHistoryGone);
}

std::set<kv::Key> CatalogKeysWrittenBy(const kv::Txn& txn) {
  std::set<kv::Key> keys;
  for (kv::Write& write : txn.BufferedWritesIn(CatalogSpan())) keys.insert(std::move(write.key));
  return keys;
}

void ForgetCatalog(const SessionServices& services, Settings* settings) {
  services.catalog->ForgetAll(services.db->Now());
  if (services.plan_cache != nullptr) services.plan_cache->ForgetPlans(nullptr);
  settings->ForgetPlans();
}

// Spares this node's statements the failed schema version check by which other nodes find out.
void ForgetChanged(const std::set<kv::Key>& keys, const SessionServices& services,
                   Settings* settings) {
  // An online index build has written its keys in transactions of its own.
  if (keys.empty()) return ForgetCatalog(services, settings);
  services.catalog->ForgetKeys(keys, services.db->Now());
  if (services.plan_cache != nullptr) services.plan_cache->ForgetPlans(&keys);
  // A kept plan that only inserts would find out at the commit, when a retry may be impossible.
  settings->ForgetPlans();
}

// A cached descriptor was stale, and so are the plans that were made from it.
void ForgetIfOld(kv::ErrorKind kind, const SessionServices& services, Settings* settings) {
  if (IsOldCatalog(kind)) ForgetCatalog(services, settings);
}

// A write of the statistics in the transaction itself could conflict with another ANALYZE.
Task<void> ShareStatistics(OwnStatistics gathered, const SessionServices* services,
                           TemporaryStore* temporary) {
  for (const auto& [id, one] : gathered.all()) {
    if (IsTemporary(id)) {
      temporary->KeepStats(id, one.stats);
      continue;
    }
    Task<void> publish = services->statistics->Publish(one.table, one.stats, one.changes);
    if (!co_await AwaitApart(services->scope, std::move(publish))) co_return;
  }
}

// With names in place of keys; roles that may not read everything are told no values of them.
SqlError Named(SqlError error, kv::Error failure, const Settings& settings, Catalog* catalog) {
  const DescriptorId user = settings.user().id;
  const RolesPtr roles = catalog->CachedRoles();
  if (user != kRootRoleId && (roles == nullptr || !roles->IsSuperuser(user))) {
    error.detail = WithoutKeyValues(error.detail);
    failure.message = WithoutKeyValues(failure.message);
    if (!CatalogSpan().Contains(failure.key)) {
      failure.key = kv::Key(kv::keys::IndexPrefixOf(failure.key));
    }
  }
  return catalog->WithNames(std::move(error), failure);
}

// Success tells the client that every later commit is streamed under the new publications.
Task<SqlStatus> ApplyPublications(const SessionServices* services,
                                  std::set<DescriptorId> databases) {
  if (databases.empty()) co_return SqlStatus();
  Task<SqlStatus> close = CloseAfterPublishing(ReplicationEnvOf(*services), std::move(databases));
  const std::optional<SqlStatus> closed =
      co_await AwaitApart(services->scope, std::move(close), {.grace_ns = kWriteGraceNs});
  if (closed.has_value() && closed->has_value()) co_return SqlStatus();
  co_return errors::Make(sqlstate::kStatementCompletionUnknown,
                         "the transaction has committed, but open transactions may still be "
                         "streamed under the old publications")
      .WithDetail(closed.has_value() ? closed->error().message : "The wait was interrupted.")
      .WithHint("Once the published tables are available, call pg_current_wal_lsn().");
}

}  // namespace

void Transaction::Enter(int64_t now_micros) {
  if (state_ != State::kIdle) return;
  state_ = State::kImplicit;
  start_micros_ = now_micros;
  last_write_ = nullptr;
  *parts_.shape = {};
  settings_->BeginTransaction();
  MarkRestart();
}

void Transaction::MakeExplicit() {
  CHECK(state_ == State::kImplicit);
  state_ = State::kExplicit;
}

SessionTxn* Transaction::BeginKvIfNeeded() {
  CHECK(state_ != State::kIdle);
  if (kv_ == nullptr) {
    kv::TxnOptions options;
    options.label = label_;
    options.read_only = read_only();
    options.low_priority = settings_->low_priority();
    options.memory = services_->memory;
    options.follows_failure = has_failed_since_commit_;
    options.order = kv::RealTimeOrder::kOfAll;
    options.may_keep_version = &Catalog::KeepsAccess;
    options.isolation = isolation_ = settings_->isolation();
    is_stale_ = !std::exchange(needs_present_, false) && MayReadStale();
    options.as_of =
        is_stale_ ? services_->db->StaleReadTime(settings_->max_staleness_ms() * 1000) : as_of_;
    std::unique_ptr<kv::Txn> txn = services_->direct_db->Begin(std::move(options));
    txn = parts_.temporary->Wrap(std::move(txn));
    kv_ = NewKv(std::move(txn));
    // Cursors, COPY and DO choose no rules of their own.
    kv::WaitRules rules = WaitRulesFor(is_explicit());
    if (!is_explicit()) rules.reserves = kv::WaitRules::Reserves::kNever;
    kv_->SetWaitRules(rules);
    if (!other_time_.is_swapped) writers().log().Begin(*kv_);
    BeginStatement();
  }
  return kv_.get();
}

std::unique_ptr<SessionTxn> Transaction::NewKv(std::unique_ptr<kv::Txn> txn) const {
  return std::make_unique<SessionTxn>(std::move(txn), interrupt_, settings_, services_->scope,
                                      services_->executor, services_->memory,
                                      OpenLoads(services_->dropped_rows, &changes_.created),
                                      parts_.shape, parts_.hooks);
}

bool Transaction::MayReadStale() const {
  if (settings_->max_staleness_ms() == 0 || is_historical()) return false;
  return is_explicit() ? read_only() : expects_query_ && !requires_fresh_;
}

SqlStatus Transaction::RequireFresh() {
  if (is_explicit()) return {};
  requires_fresh_ = true;
  if (!is_stale_) return {};
  const kv::Error error{.kind = kv::ErrorKind::kReadOnly,
                        .message = "a transaction that has read stale data cannot write"};
  kv_->Note(error);
  return FromKvError(error);
}

Task<SqlStatus> Transaction::ReadAsOf(kv::Timestamp at) {
  if (answered_.data_statements > 0 || !savepoints_.empty() || is_historical()) {
    co_return errors::Make(sqlstate::kActiveSqlTransaction,
                           "the time of a transaction must be set once, before any query");
  }
  if (kv_ != nullptr) {
    before_end_(Ends::kKvTransaction);
    co_await kv_->Rollback();
    DropKv();
  }
  as_of_ = at;
  past_catalog_ = std::make_unique<Catalog>(services_->db);
  settings_->ForgetPlans();
  co_return settings_->Set("transaction_read_only", "on", /*local=*/true);
}

Transaction::InPresent::InPresent(Transaction* txn)
    : txn_(txn->is_historical() && !txn->other_time_.is_swapped ? txn : nullptr) {
  if (txn_ != nullptr) txn_->SwapTimes();
}

Transaction::InPresent::~InPresent() {
  if (txn_ != nullptr) txn_->SwapTimes();
}

void Transaction::SwapTimes() {
  if (other_time_.as_of.empty()) {
    other_time_.as_of = services_->db->Now();
    other_time_.past_catalog = std::make_unique<Catalog>(services_->db);
  }
  std::swap(as_of_, other_time_.as_of);
  std::swap(kv_, other_time_.kv);
  std::swap(view_, other_time_.view);
  std::swap(past_catalog_, other_time_.past_catalog);
  other_time_.is_swapped = !other_time_.is_swapped;
}

kv::Txn* Transaction::KvAt(kv::Timestamp at) {
  std::unique_ptr<SessionTxn>& past = past_kvs_[at];
  if (past == nullptr) past = NewKv(services_->direct_db->Begin({.label = label_, .as_of = at}));
  return past.get();
}

void Transaction::DropKv() {
  parts_.temporary->Rollback();  // a commit has left nothing to undo
  past_kvs_.clear();
  undoable_.EndKvTransaction();
  other_time_ = {};
  is_stale_ = false;
  parts_.table_uses->End();
  view_ = nullptr;
  snapshot_ = nullptr;
  snapshots_.is_exported = false;
  kv_.reset();
}

Task<SqlResult<std::shared_ptr<const CatalogSnapshot>>> Transaction::LoadSnapshot() {
  SessionTxn* const kv = BeginKvIfNeeded();
  // A dump's catalog has to fit its rows. A migration has to outlast the DDL of others.
  const auto dependence = read_only() ? Catalog::Dependence::kAll : Catalog::Dependence::kNone;
  const bool has_temporary = parts_.temporary->is_open();
  if (looks_again() || has_temporary || kv->dead() || kv->buffered_bytes() > 0) {
    co_return co_await catalog()->LoadSnapshot(kv, dependence);
  }
  if (snapshot_ == nullptr || snapshot_at_ != kv->read_timestamp()) {
    CO_ASSIGN_OR_RETURN(snapshot_, co_await catalog()->LoadSnapshot(kv, dependence));
    snapshot_at_ = kv->read_timestamp();
  }
  co_return snapshot_;
}

void Transaction::BeginStatement(kv::ViewTime time, std::span<const kv::Span> only_in) {
  if (kv_ == nullptr) return;
  // The later statements of a block may read other tables in the same view.
  if (is_explicit() && !looks_again()) only_in = {};
  view_ = kv_->BeginView(read_only() ? kv::ViewTime::kFixedIfPossible : time, only_in);
}

Task<void> Transaction::AlignIsolation() {
  const bool unused = kv_ != nullptr && answered_.data_statements == 0 && savepoints_.empty();
  if (!unused || (isolation_ == settings_->isolation() && is_stale_ == MayReadStale())) co_return;
  before_end_(Ends::kKvTransaction);
  co_await kv_->Rollback();
  DropKv();
}

SqlError Transaction::WithNames(SqlError error) const {
  if (kv_ == nullptr || !kv_->error().has_value()) return error;
  return Named(std::move(error), *kv_->error(), *settings_, services_->catalog);
}

bool Transaction::CanRestart() const {
  if (kv_ == nullptr || !kv_->error().has_value() || !savepoints_.empty()) return false;
  const kv::ErrorKind kind = kv_->error()->kind;
  return kind == kv::ErrorKind::kRetry || kind == kv::ErrorKind::kOldView ||
         kind == kv::ErrorKind::kSnapshotTooOld || kind == kv::ErrorKind::kDeadlock ||
         IsOldCatalog(kind) || NeedsPresent(is_stale_, kind);
}

void Transaction::EndMessage() {
  effects().EndMessage();
  parts_.locks->ForgetCalls();
}

void Transaction::MarkRestart() {
  if (answered_.data_statements == 0) undoable_.MarkRestart();
}

Task<void> Transaction::Restart() {
  CHECK(savepoints_.empty());
  before_end_(Ends::kKvTransaction);
  ForgetOldCatalog();
  if (kv_ != nullptr) {
    needs_present_ = kv_->error().has_value() && NeedsPresent(is_stale_, kv_->error()->kind);
    co_await kv_->Rollback();
  }
  DropKv();
  undoable_.Restart();
  services_->dropped_rows->ClearNow(std::move(changes_.created));
  changes_ = {};
  answered_.data_statements = 0;
  has_failed_since_commit_ = true;
}

Task<void> Transaction::DropUnusedKv() {
  const bool unused = kv_ != nullptr && answered_.data_statements == 0 && !kv_->has_read() &&
                      kv_->buffered_bytes() == 0 && savepoints_.empty() && !snapshots_.is_exported;
  if (!unused) co_return;
  before_end_(Ends::kKvTransaction);
  co_await kv_->Rollback();
  DropKv();
}

Task<kv::KvResult<kv::Timestamp>> Transaction::CommitKv() {
  const bool waits = settings_->strict() && !reads_past();
  if (waits) services_->db->AnnounceClock();
  kv::KvResult<kv::Timestamp> committed = co_await kv_->Commit();
  if (committed.has_value()) {
    parts_.temporary->Commit();
    if (waits) co_await services_->db->AwaitClocksPast(*committed);
  } else if (NeedsPresent(is_stale_, committed.error().kind)) {
    needs_present_ = true;
    co_return kv::Error{.kind = kv::ErrorKind::kRetry,
                        .message = "a transaction that has read stale data cannot write"};
  } else if (requires_fresh_ && settings_->max_staleness_ms() > 0) {
    // The retry would plan with the stale catalog again, and fail the same guard.
    needs_present_ = true;
  }
  co_return committed;
}

void Transaction::End() {
  DropKv();
  if (!std::exchange(as_of_, {}).empty()) {
    past_catalog_ = nullptr;
    settings_->ForgetPlans();
  }
  changes_ = {};
  undoable_.EndTransaction();
  services_->dropped_rows->ClearNow(savepoints_.EndTransaction());
  services_->vector_indexes->EndTransaction(&writers());
  answered_.data_statements = 0;
  answered_.statements = 0;
  requires_fresh_ = false;
  state_ = State::kIdle;
}

Task<SqlStatus> Transaction::Commit() {
  before_end_(Ends::kTransaction);
  if (kv_ == nullptr) {
    settings_->Commit();
    ++ended_.commits;
    End();
    co_await parts_.hooks->AfterEnd(/*committed=*/true);
    co_return SqlStatus();
  }
  SqlStatus ready = co_await parts_.hooks->BeforeCommit(kv_.get());
  if (!ready.has_value()) {
    co_await Rollback();
    co_return ready;
  }
  services_->dropped_rows->Record(changes_.dropped, kv_.get());
  const auto changed = changes_.changed ? CatalogKeysWrittenBy(*kv_) : std::set<kv::Key>();
  kv::KvResult<kv::Timestamp> committed = co_await CommitKv();
  has_failed_since_commit_ = !committed.has_value();
  if (committed.has_value()) {
    if (changes_.changed) ForgetChanged(changed, *services_, settings_);
    settings_->Commit();
    ++ended_.commits;
    services_->dropped_rows->ClearLater(std::move(changes_.dropped));
    if (changes_.left_database != 0) {
      services_->scope->Spawn(services_->executor,
                              services_->cluster_view->EndSessionsIn(changes_.left_database));
    }
    const bool announces = changes_.changed_builtin_privileges;
    OwnStatistics gathered = undoable_.statistics();
    End();
    if (!gathered.all().empty())
      co_await ShareStatistics(std::move(gathered), services_, parts_.temporary);
    if (announces) co_await services_->cluster_view->AnnounceBuiltinPrivileges(*committed);
    co_await parts_.hooks->AfterEnd(/*committed=*/true);
    if (changed.empty()) co_return SqlStatus();
    co_return co_await ApplyPublications(services_, DatabasesWithPublicationsIn(changed));
  }
  const kv::Error error = committed.error();
  if (monitor::Monitor* const monitor = services_->cluster_view->monitor()) {
    NoteConflict(monitor, last_write_.get(), error, services_->db->Now().wall_us());
  }
  co_await services_->catalog->LoadNameOf(services_->db, error.key);
  settings_->Rollback();
  SqlError shown = Named(FromKvError(error), error, *settings_, services_->catalog);
  if (changes_.changed) ForgetChanged(changed, *services_, settings_);
  ForgetIfOld(error.kind, *services_, settings_);
  ++ended_.rollbacks;
  // Where nobody knows whether it committed, nothing may be cleared.
  const bool known = error.kind != kv::ErrorKind::kAmbiguous;
  if (known) services_->dropped_rows->ClearNow(std::move(changes_.created));
  End();
  co_await parts_.hooks->AfterEnd(/*committed=*/false);
  co_return parts_.hooks->Explain(std::move(shown), error);
}

void Transaction::ForgetOldCatalog() {
  if (kv_ == nullptr || !kv_->error().has_value()) return;
  ForgetIfOld(kv_->error()->kind, *services_, settings_);
}

Task<void> Transaction::Rollback() {
  if (state_ == State::kIdle) co_return;
  before_end_(Ends::kTransaction);
  ForgetOldCatalog();
  if (kv_ != nullptr) co_await kv_->Rollback();
  settings_->Rollback();
  ++ended_.rollbacks;
  services_->dropped_rows->ClearNow(std::move(changes_.created));
  End();
  co_await parts_.hooks->AfterEnd(/*committed=*/false);
}

Task<void> Transaction::Fail() {
  if (state_ == State::kIdle) co_return;
  if (!is_explicit()) {
    co_await Rollback();
    state_ = State::kImplicitFailed;
    co_return;
  }
  state_ = State::kFailed;
  ForgetOldCatalog();
  // Without a savepoint there is nothing to go back to: others need not wait for ROLLBACK.
  if (savepoints_.empty() && kv_ != nullptr) {
    before_end_(Ends::kKvTransaction);
    co_await kv_->Rollback();
    DropKv();
    services_->dropped_rows->ClearNow(std::move(changes_.created));
    changes_ = {};
  }
}

void Transaction::MarkFailed() {
  if (state_ == State::kIdle) return;
  state_ = is_explicit() ? State::kFailed : State::kImplicitFailed;
}

void Transaction::ClearFailure() {
  if (state_ == State::kFailed) state_ = State::kExplicit;
}

}  // namespace steno::sql
