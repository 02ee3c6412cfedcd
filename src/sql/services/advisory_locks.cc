#include "sql/services/advisory_locks.h"

#include <algorithm>

#include "base/log.h"
#include "base/status_macros.h"
#include "kv/api/txn_retries.h"
#include "sql/catalog/catalog.h"
#include "sql/services/interrupt/await_apart.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

constexpr int64_t kAliveMicros = 15'000'000;
constexpr int64_t kRenewEveryMicros = 4'000'000;
// How long before its time is over a node takes its locks for lost, and takes no new ones.
constexpr int64_t kMarginMicros = 3'000'000;
constexpr int64_t kFirstPauseMicros = 2'000;
constexpr int64_t kPauseMaxMicros = 50'000;
constexpr int64_t kMembersMax = 100;  // looked at for dead ones

// Each attempt reads the record first, so it notices if an ambiguous one has committed.
constexpr kv::RetryOptions kLockRetries{.repeats_ambiguous = true};

SqlError LocksLost() {
  return errors::Make(sqlstate::kAdminShutdown,
                      "terminating connection because its advisory locks were lost")
      .WithDetail("This node could not be reached for too long.");
}

// All holders of a shared lock change its record, so they queue instead of failing each other.
kv::GetOptions OptionsOfChange(bool shared) {
  return {.lock = shared ? kv::LockStrength::kExclusive : kv::LockStrength::kNone};
}

// A record that cannot be read is logged, and holds nobody up.
AdvisoryHolders HoldersIn(const kv::GetResult& record) {
  if (!record.value.has_value()) return {};
  std::optional<AdvisoryHolders> holders = DecodeHolders(*record.value);
  if (!holders.has_value()) LOG_ERROR("sql: a damaged record of an advisory lock");
  return std::move(holders).value_or(AdvisoryHolders());
}

// Whether the member's time is over. Then its record goes with the transaction, and its own
// transactions cannot commit any more.
Task<kv::KvResult<bool>> BuryIfDead(kv::Txn* txn, uint64_t member, int64_t now) {
  const auto record = co_await txn->Get(MemberKey(member), {});
  if (!record.has_value()) co_return record.error();
  if (!record->value.has_value()) co_return true;
  const std::optional<int64_t> until = DecodeAliveUntil(*record->value);
  if (until.has_value() && *until >= now) co_return false;
  txn->Delete(MemberKey(member));
  co_return true;
}

// Members that ended long ago, with locks that nobody has wanted since.
Task<void> BuryOld(kv::Txn* txn, int64_t now) {
  const auto page = co_await txn->Scan(Members(), {.max_rows = kMembersMax});
  if (!page.has_value()) co_return;
  for (size_t i = 0; i < page->rows.rows.size(); ++i) {
    const std::optional<int64_t> until = DecodeAliveUntil(page->rows.value(i));
    if (until.has_value() && *until + kAliveMicros < now) {
      txn->Delete(kv::Key(page->rows.key(i)));
    }
  }
}

}  // namespace

// --- AdvisoryLocks: the node's record ---

uint64_t AdvisoryLocks::member() const {
  absl::MutexLock lock(&mu_);
  return member_;
}

Task<kv::KvResult<bool>> AdvisoryLocks::Renew(uint64_t member, bool is_new) {
  const std::unique_ptr<kv::Txn> txn = db_->Begin({.label = "advisory locks"});
  const int64_t now = db_->Now().wall_us();
  const auto record = co_await txn->Get(MemberKey(member), {});
  if (!record.has_value()) co_return record.error();
  if (!record->value.has_value() && !is_new) {
    co_await txn->Rollback();
    co_return false;
  }
  if (is_new) co_await BuryOld(txn.get(), now);
  txn->Put(MemberKey(member), EncodeAliveUntil(now + kAliveMicros));
  const auto committed = co_await txn->Commit();
  if (!committed.has_value()) co_return committed.error();
  absl::MutexLock lock(&mu_);
  if (member_ == member) alive_until_ = std::max(alive_until_, now + kAliveMicros);
  co_return true;
}

// Before a lock is taken: others must not find this node dead right after.
Task<SqlResult<uint64_t>> AdvisoryLocks::StayAlive() {
  for (kv::TxnRetries retries(kLockRetries);;) {
    bool is_new = false;
    uint64_t member = 0;
    {
      absl::MutexLock lock(&mu_);
      member = member_;
      is_new = alive_until_ == 0;
      const int64_t left = alive_until_ - db_->Now().wall_us();
      if (left > kAliveMicros - kRenewEveryMicros - kMarginMicros) co_return member;
    }
    const auto renewed = co_await Renew(member, is_new);
    if (renewed.has_value() && !*renewed) {
      Lose(member);
    } else if (!renewed.has_value() && !co_await retries.After(renewed.error().kind)) {
      co_return FromKvError(renewed.error());
    }
  }
}

Task<void> AdvisoryLocks::RenewWhileHeld() {
  for (;;) {
    co_await Sleep(kRenewEveryMicros * 1000);
    std::map<Hold, uint64_t> late;
    uint64_t member = 0;
    {
      absl::MutexLock lock(&mu_);
      if (held_.empty() && to_release_.empty()) {
        renewing_ = false;
        co_return;
      }
      late = to_release_;
      member = member_;
    }
    const auto renewed = co_await Renew(member, /*is_new=*/false);
    bool lost = renewed.has_value() && !*renewed;
    if (!renewed.has_value()) {
      absl::MutexLock lock(&mu_);
      lost = db_->Now().wall_us() > alive_until_ - kMarginMicros;
    }
    if (lost) {
      Lose(member);
      continue;
    }
    for (const auto& [hold, ticket] : late) {
      if (!co_await TryRelease(hold, ticket)) continue;
      absl::MutexLock lock(&mu_);
      if (IsToRelease(hold, ticket)) to_release_.erase(hold);
    }
  }
}

// The sessions end, and a new member begins: what the old one holds is nobody's.
void AdvisoryLocks::Lose(uint64_t member) {
  std::set<int32_t> sessions;
  {
    absl::MutexLock lock(&mu_);
    if (member != member_) return;
    for (const Hold& hold : held_) {
      if (!IsUnwanted(hold)) sessions.insert(hold.process);
    }
    held_.clear();
    to_release_.clear();
    ++member_;
    alive_until_ = 0;
  }
  if (sessions.empty()) return;
  LOG_WARN("sql: advisory locks are lost, their sessions end sessions={}", sessions.size());
  for (const int32_t process : sessions) end_session_(process);
}

// --- AdvisoryLocks: locks ---

Task<kv::KvResult<bool>> AdvisoryLocks::TryTake(Hold hold, uint64_t member) {
  const AdvisoryHolder wanted{member, hold.process, hold.shared};
  const std::unique_ptr<kv::Txn> txn = db_->Begin({.label = "advisory lock"});
  const int64_t now = db_->Now().wall_us();
  const auto record = co_await txn->Get(AdvisoryLockKey(hold.lock), OptionsOfChange(hold.shared));
  if (!record.has_value()) co_return record.error();
  const AdvisoryHolders holders = HoldersIn(*record);
  AdvisoryHolders left;
  for (const AdvisoryHolder& holder : holders) {
    if (holder == wanted) continue;
    bool dead = false;
    if (IsInTheWay(holder, wanted)) {
      if (holder.member != member) {
        const auto buried = co_await BuryIfDead(txn.get(), holder.member, now);
        if (!buried.has_value()) co_return buried.error();
        dead = *buried;
      }
      if (!dead) {
        co_await txn->Rollback();
        co_return false;
      }
    }
    if (!dead) left.push_back(holder);
  }
  left.push_back(wanted);
  txn->Put(AdvisoryLockKey(hold.lock), EncodeHolders(left));
  const auto committed = co_await txn->Commit();
  if (!committed.has_value()) co_return committed.error();
  co_return true;
}

Task<SqlResult<uint64_t>> AdvisoryLocks::Take(AdvisoryLock lock, int32_t process, bool shared) {
  const Hold hold{lock, process, shared};
  {
    absl::MutexLock guard(&mu_);
    changing_[hold] = true;
  }
  std::optional<SqlResult<uint64_t>> member = co_await AwaitApart<SqlResult<uint64_t>>(
      scope_, Acquire(hold), {}, std::bind_front(&AdvisoryLocks::UndoAcquire, this, hold));
  absl::MutexLock guard(&mu_);
  if (member.has_value()) {
    changing_.erase(hold);
    co_return *std::move(member);
  }
  if (const auto change = changing_.find(hold); change != changing_.end()) change->second = false;
  co_return InterruptibleStatement::CurrentError();
}

Task<void> AdvisoryLocks::UndoAcquire(Hold hold, SqlResult<uint64_t> member) {
  if (member.has_value() && *member != 0) co_return co_await GiveBack(hold);
  absl::MutexLock guard(&mu_);
  changing_.erase(hold);
}

bool AdvisoryLocks::IsUnwanted(const Hold& hold) const {
  const auto change = changing_.find(hold);
  return change == changing_.end() ? queued_.contains(hold) : !change->second;
}

bool AdvisoryLocks::WithdrawRelease(AdvisoryLock lock, int32_t process, bool shared) {
  const Hold hold{lock, process, shared};
  absl::MutexLock guard(&mu_);
  // If the session fails to take it again, the background releases it.
  if (queued_.erase(hold) > 0 && held_.erase(hold) > 0) to_release_[hold] = ++last_ticket_;
  return !changing_.contains(hold);
}

Task<SqlResult<uint64_t>> AdvisoryLocks::Acquire(Hold hold) {
  uint64_t member = 0;
  bool start = false;
  for (;;) {
    CO_ASSIGN_OR_RETURN(member, co_await StayAlive());
    absl::MutexLock guard(&mu_);
    // A new member has no record yet, so others would take it for dead.
    if (member != member_) continue;
    held_.insert(hold);
    to_release_.erase(hold);
    start = !std::exchange(renewing_, true);
    break;
  }
  if (start) scope_->Spawn(executor_, RenewWhileHeld());
  const auto taken =
      co_await kv::RetryTxn<bool>(kLockRetries, [&] { return TryTake(hold, member); });
  if (taken.has_value() && *taken) co_return member;
  absl::MutexLock guard(&mu_);
  held_.erase(hold);
  if (taken.has_value()) co_return 0;
  if (member == member_) to_release_[hold] = ++last_ticket_;
  co_return FromKvError(taken.error());
}

bool AdvisoryLocks::IsToRelease(const Hold& hold, uint64_t ticket) const {
  const auto found = to_release_.find(hold);
  return found != to_release_.end() && found->second == ticket;
}

// True: nothing is left to do.
Task<bool> AdvisoryLocks::TryRelease(Hold hold, std::optional<uint64_t> ticket) {
  const AdvisoryHolder holder{member(), hold.process, hold.shared};
  const std::unique_ptr<kv::Txn> txn = db_->Begin({.label = "advisory lock"});
  const auto record = co_await txn->Get(AdvisoryLockKey(hold.lock), OptionsOfChange(hold.shared));
  if (!record.has_value()) co_return false;
  AdvisoryHolders holders = HoldersIn(*record);
  bool is_taken_again = false;
  if (ticket.has_value()) {
    // After the read: a later Take writes the record, so it fails this commit or follows it.
    absl::MutexLock guard(&mu_);
    is_taken_again = !IsToRelease(hold, *ticket);
  }
  if (is_taken_again || std::erase(holders, holder) == 0) {
    co_await txn->Rollback();
    co_return true;
  }
  if (holders.empty()) {
    txn->Delete(AdvisoryLockKey(hold.lock));
  } else {
    txn->Put(AdvisoryLockKey(hold.lock), EncodeHolders(holders));
  }
  const auto committed = co_await txn->Commit();
  co_return committed.has_value();
}

Task<void> AdvisoryLocks::GiveBack(Hold hold) {
  bool released = co_await TryRelease(hold);
  // Whatever has failed, others wait for the lock.
  for (kv::TxnRetries retries; !released && co_await retries.After(kv::ErrorKind::kRetry);) {
    released = co_await TryRelease(hold);
  }
  absl::MutexLock guard(&mu_);
  if (held_.erase(hold) > 0 && !released) to_release_[hold] = ++last_ticket_;
  changing_.erase(hold);
}

Task<void> AdvisoryLocks::GiveBackQueued(std::vector<Hold> holds) {
  for (const Hold& hold : holds) {
    {
      absl::MutexLock guard(&mu_);
      if (queued_.erase(hold) == 0) continue;
      changing_[hold] = false;
    }
    co_await GiveBack(hold);
  }
}

Task<void> AdvisoryLocks::Release(std::vector<std::pair<AdvisoryLock, bool>> locks,
                                  int32_t process) {
  // A transaction's locks go after its last statement, when no timeout runs any more.
  constexpr Patience kPatience{.interrupt = nullptr, .limit_ns = kWriteGraceNs};
  std::vector<Hold> holds;
  {
    absl::MutexLock guard(&mu_);
    for (const auto& [lock, shared] : locks) {
      queued_.insert(holds.emplace_back(Hold{lock, process, shared}));
    }
  }
  for (bool is_in_time = true; is_in_time && !holds.empty(); holds.pop_back()) {
    is_in_time = co_await AwaitApart(scope_, GiveBackQueued({holds.back()}), kPatience);
  }
  if (!holds.empty()) scope_->Spawn(executor_, GiveBackQueued(std::move(holds)));
}

Task<SqlStatus> AdvisoryLocks::GuardCommit(kv::Txn* txn, uint64_t member) {
  // Only the record's presence counts, because the node may renew it during the commit.
  const std::vector<kv::Key> keys(1, MemberKey(member));
  const auto seen = co_await txn->MultiGet(keys, {.only_presence = true, .newest = true});
  if (!seen.has_value()) co_return FromKvError(seen.error());
  if (seen->front().value.has_value()) co_return SqlStatus();
  // The record may be newer than a SERIALIZABLE snapshot, which a locking read moves past it.
  txn->Use(txn->last_read(), {.last = {}, .unused = keys});
  const auto record = co_await txn->Get(MemberKey(member), {.lock = kv::LockStrength::kShared,
                                                            .only_presence = true,
                                                            .newest = true,
                                                            .always_locks = true});
  if (!record.has_value()) co_return FromKvError(record.error());
  if (!record->value.has_value()) co_return LocksLost();
  co_return SqlStatus();
}

std::vector<FunctionHost::LockInfo> AdvisoryLocks::List() const {
  absl::MutexLock guard(&mu_);
  std::vector<FunctionHost::LockInfo> list;
  for (const Hold& hold : held_) {
    if (IsUnwanted(hold)) continue;
    list.push_back({hold.process, hold.lock.database, hold.lock.class_id, hold.lock.object_id,
                    hold.lock.object_part, hold.shared});
  }
  return list;
}

// --- SessionLocks ---

Task<SqlStatus> SessionLocks::AwaitGivenBack(AdvisoryLock lock, bool shared) {
  for (int64_t waited_us = 0; !locks_->WithdrawRelease(lock, process_, shared);
       waited_us += kPauseMaxMicros) {
    if (waited_us >= kRequestTimeoutMs * 1000) {
      co_return errors::Make(sqlstate::kCannotConnectNow,
                             "an earlier request for the advisory lock has not ended");
    }
    CO_RETURN_IF_ERROR(co_await pause_(kPauseMaxMicros));
  }
  co_return SqlStatus();
}

Task<SqlResult<int64_t>> SessionLocks::Take(AdvisoryCall call, AdvisoryLock lock) {
  const bool is_held = held_.contains({lock, call.shared});
  if (!is_held) CO_RETURN_IF_ERROR(co_await AwaitGivenBack(lock, call.shared));
  for (int64_t micros = kFirstPauseMicros; !is_held;) {
    const SqlResult<uint64_t> member = co_await locks_->Take(lock, process_, call.shared);
    const bool waited = micros > kFirstPauseMicros;
    if (!member.has_value() || *member != 0) {
      if (waited) on_wait_(false);
      CO_RETURN_IF_ERROR(member);
      if (held_.empty()) member_ = *member;
      break;
    }
    if (call.kind == AdvisoryCall::Kind::kTryLock) co_return 0;
    wanted_ = {lock, call.shared};
    if (!waited) on_wait_(true);
    SqlStatus paused = co_await pause_(micros);
    // An exception block cannot catch the timeout while it still interrupts the statement.
    if (!paused.has_value()) on_wait_(false);
    CO_RETURN_IF_ERROR(paused);
    micros = std::min(2 * micros, kPauseMaxMicros);
  }
  Counts& counts = held_[{lock, call.shared}];
  ++(call.of_transaction ? counts.transaction : counts.session);
  if (!call.of_transaction) log_.emplace_back(std::pair(lock, call.shared));
  co_return 1;
}

Task<SqlResult<int64_t>> SessionLocks::Run(AdvisoryCall call) {
  const AdvisoryLock lock{database_, call.class_id, call.object_id, call.object_part};
  switch (call.kind) {
    case AdvisoryCall::Kind::kLock:
    case AdvisoryCall::Kind::kTryLock:
      co_return co_await Take(call, lock);
    case AdvisoryCall::Kind::kUnlockAll:
      co_await UnlockAll();
      co_return 1;
    case AdvisoryCall::Kind::kUnlock:
      break;
  }
  const auto held = held_.find({lock, call.shared});
  if (held == held_.end() || held->second.session == 0) co_return 0;
  --held->second.session;
  log_.emplace_back();
  co_await ReleaseUncounted();
  co_return 1;
}

bool SessionLocks::CanRewind(size_t mark) const {
  for (size_t i = mark; i < log_.size(); ++i) {
    if (!log_[i].has_value()) return false;
  }
  return true;
}

void SessionLocks::Rewind(size_t mark) {
  for (; log_.size() > mark; log_.pop_back()) {
    Counts& counts = held_.at(*log_.back());
    --counts.session;
    ++counts.transaction;
  }
}

SessionLocks::TransactionCounts SessionLocks::SaveCounts() const {
  TransactionCounts saved;
  for (const auto& [key, counts] : held_) {
    if (counts.transaction > 0) saved.emplace(key, counts.transaction);
  }
  return saved;
}

void SessionLocks::RestoreCounts(const TransactionCounts& saved) {
  for (auto& [key, counts] : held_) {
    const auto then = saved.find(key);
    counts.transaction = then == saved.end() ? 0 : then->second;
  }
}

Task<void> SessionLocks::EndTransaction() {
  for (auto& [key, counts] : held_) counts.transaction = 0;
  co_await ReleaseUncounted();
}

Task<void> SessionLocks::UnlockAll() {
  log_.emplace_back();
  for (auto& [key, counts] : held_) counts.session = 0;
  co_await ReleaseUncounted();
}

Task<void> SessionLocks::ReleaseUncounted() {
  std::vector<Held::key_type> uncounted;
  for (const auto& [key, counts] : held_) {
    if (counts.session + counts.transaction == 0) uncounted.push_back(key);
  }
  for (const Held::key_type& key : uncounted) held_.erase(key);
  if (!uncounted.empty()) co_await locks_->Release(std::move(uncounted), process_);
}

}  // namespace steno::sql
