#include "kv/txn/lock/txn_locks.h"

#include <algorithm>
#include <utility>
#include <variant>

#include "kv/api/keys.h"
#include "kv/api/lock_modes.h"
#include "kv/txn/errors.h"
#include "kv/txn/lock/deadlock_watch.h"
#include "kv/txn/long_keys.h"
#include "kv/txn/read/local_read.h"

namespace steno::txn {
namespace {

using kv::Key;
using kv::LockStrength;
using kv::Reply;
using kv::Timestamp;

// A conflict makes all of them wasted work.
constexpr size_t kLocksAtOnceMax = 32;

struct LocksAt final : kv::LockMark {
  // Copying more for each savepoint would make a loop over savepoints quadratic.
  static constexpr int64_t kChecksMax = 64;

  uint64_t log = 0;
  size_t kept = 0;  // ReadViews::kept_count
  // What constraints had read. None: too much, so later reads stay to be validated as well.
  std::optional<std::vector<kv::Span>> checks;
};

bool IsForWriting(LockStrength lock) {
  return lock == LockStrength::kExclusive || lock == LockStrength::kKeyExclusive;
}

// If it fails, the locks stay until the transaction ends.
Task<void> SendUnlock(Router* router, kv::TxnId txn, std::vector<kv::KeyModes> keys,
                      size_t batch_keys, Promise<bool> done) {
  for (size_t begin = 0; begin < keys.size(); begin += batch_keys) {
    const auto part = std::span(keys).subspan(begin, std::min(batch_keys, keys.size() - begin));
    kv::BatchRequest batch;
    batch.txn.id = txn;
    batch.requests.emplace_back(kv::UnlockRequest{{part.begin(), part.end()}});
    const RoutedResponse response = co_await router->Send(batch);
    if (!response.ok()) break;
  }
  done.Set(true);
}

}  // namespace

void TxnLocks::BeginWait(const std::vector<kv::Key>& keys) {
  context_->deadlocks->Asks(txn_.id(), keys, answered_ || claims_table_);
}

void TxnLocks::NotePresent(const kv::Key& key, kv::Timestamp read_ts) {
  if (present_.empty() || read_ts < present_at_) present_at_ = read_ts;
  if (present_.insert(key).second && !txn_.is_weak()) present_charge_ += ChargeForHeldKey(key);
}

kv::KvResult<bool> TxnLocks::Charge(const kv::GetOptions& options) {
  const bool holds = options.lock != LockStrength::kNone || options.only_presence;
  if (!holds || memory_.Resize(log_.charge() + present_charge_)) return true;
  EndBriefLocks(nullptr);
  return NoMemoryForKeys();
}

Task<void> TxnLocks::Unlock(std::vector<kv::KeyModes> keys) {
  return SendUnlock(context_->router, txn_.id(), std::move(keys), context_->thresholds.batch_keys,
                    {});
}

void TxnLocks::MayLock(const std::vector<Key>& keys) {
  views_.BeginTime();
  txn_.KeepLocksAlive(views_.Meta(), keys);
}

Task<void> TxnLocks::LockBeside(Key key, LockStrength lock) {
  unlogged_.Add(key, lock);
  return txn_.LockBeside(std::move(key), lock);
}

bool TxnLocks::GivenUp(const std::vector<Key>& locks) {
  if (!txn_.ended()) return false;
  // They may have been granted after the rollback came.
  if (!locks.empty()) MayLock(locks);
  txn_.ReleaseLocks();
  return true;
}

void TxnLocks::KeepLockedRows(const std::vector<kv::Request>& requests,
                              const std::vector<Reply>& replies, const ReadView& view,
                              bool locks_only_absence) {
  // Asking this node's own replica again is cheaper than copying every row.
  const auto* first = std::get_if<kv::GetRequest>(requests.data());
  if (first == nullptr || first->lock == LockStrength::kNone || brief_.are_asked()) return;
  RangeCache& ranges = context_->router->ranges();
  if (requests.size() == 1 && ranges.FindServedBy(context_->node, first->key)) return;
  for (size_t i = 0; i < replies.size(); ++i) {
    locked_rows_.Add(requests[i], replies[i], view.time.read_ts(), locks_only_absence);
  }
}

bool TxnLocks::IsBeyondLimit(const kv::GetOptions& options) const {
  if (options.wait != kv::WaitPolicy::kBlock || options.always_locks) return false;
  return txn_.is_weak() ? held_.full() : txn_.locks_asked() > context_->thresholds.locks;
}

// What it has read without a lasting lock its commit proves like everything else.
kv::GetOptions TxnLocks::Limited(kv::GetOptions options, std::span<const Key> keys) {
  const bool locks_rows = options.lock != LockStrength::kNone && !kv::IsOfTable(options.lock);
  if (txn_.is_weak() &&
      (locks_rows || options.table_is_locked || options.newest || options.only_presence)) {
    for (const Key& key : keys) relied_tables_.insert(kv::keys::TableIdOf(key));
  }
  if (options.lock == LockStrength::kNone) return options;
  if (options.lock == LockStrength::kKeyShare) {
    const bool has_room =
        present_.size() + keys.size() <= static_cast<size_t>(context_->thresholds.locks);
    const bool locks = !txn_.is_weak() || (has_room && !held_.full());
    if (options.only_presence && (!locks || !txn_.is_weak())) {
      options.lock = LockStrength::kNone;
      return options;
    }
    if (!locks) options.lock = LockStrength::kShared;
    if (options.only_presence) {
      options.newest = txn_.options().isolation == kv::Isolation::kReadCommitted;
      // Only the leaseholder has locks. This one would just make a deletion wait. Without it, the
      // commit still validates the key's presence, and the deletion that no row refers to it.
      const auto is_fresh = [this](const Key& key) { return HasStandingLeases(*context_, key); };
      if (std::ranges::all_of(keys, is_fresh)) {
        options.lock = LockStrength::kNone;
        return options;
      }
    }
  }
  if (options.wait != kv::WaitPolicy::kBlock || kv::IsOfTable(options.lock)) return options;
  txn_.CountLocks(keys.size());
  if (IsBeyondLimit(options) && !IsForWriting(options.lock)) options.lock = LockStrength::kNone;
  return options;
}

bool TxnLocks::MayOmitRowLocks(const std::vector<Key>& keys, const kv::GetOptions& options) {
  if (!options.table_is_locked) return false;
  // The commit validates these reads by themselves.
  if (!txn_.is_weak() || options.newest) return true;
  // A snapshot that is older than the table lock lacks what was committed in between. Only the lock
  // of a row reveals such a change.
  views_.BeginTime();
  return views_.AreKept(keys);
}

kv::GetOptions TxnLocks::WithRoomForPresence(kv::GetOptions options, size_t keys) const {
  if (!options.only_presence || options.lock != LockStrength::kNone) return options;
  // A validated read also fails if the row was only updated. Applications at the weaker levels do
  // not expect that, so they get as much room as for locks.
  const Thresholds& max = context_->thresholds;
  const size_t room = txn_.is_weak() ? std::max(max.present_keys, static_cast<size_t>(max.locks))
                                     : max.present_keys;
  if (present_.size() + keys <= room) return options;
  options.only_presence = false;
  options.newest = true;
  return options;
}

void TxnLocks::LogLock(const kv::Key& key, const kv::GetOptions& options) {
  if (options.lock != LockStrength::kNone) {
    const bool writes = IsForWriting(options.lock);
    // A lock that the transaction has from before its limit must stay.
    if (writes && IsBeyondLimit(options) &&
        (log_.ModesOf(key) & kv::SetOf(options.lock, LockStrength::kKeyExclusive)) == 0) {
      brief_.Add(key, options.lock);
    } else {
      log_.Add(key, options.lock);
    }
    claims_table_ |= kv::LocksConflict(options.lock, LockStrength::kTableRowExclusive);
    if (writes) txn_.reservations().NoteWrite(key);
  } else if (options.only_presence && txn_.is_weak()) {
    log_.Add(key, LockStrength::kKeyShare);
  }
}

bool TxnLocks::AssumeAbsent(const std::vector<kv::Key>& keys) {
  const bool can =
      txn_.writes().empty() && txn_.locks_asked() == 0 && held_.HasRoomFor(keys.size());
  if (!can) return false;
  for (const kv::Key& key : keys) held_.Add(key, kv::kAssumedAbsent, LockStrength::kNone);
  return true;
}

bool TxnLocks::MayLockAtOnce(const std::vector<kv::Key>& keys,
                             const kv::GetOptions& options) const {
  if (keys.size() < 2 || keys.size() > kLocksAtOnceMax || options.lock == LockStrength::kNone ||
      options.wait != kv::WaitPolicy::kBlock || kv::IsOfTable(options.lock)) {
    return false;
  }
  RangeCache& ranges = context_->router->ranges();
  const auto is_remote = [&](const kv::Key& key) {
    return ranges.FindServedApart(context_->node, key).has_value();
  };
  // After a conflict it releases all of them, so none may be held already.
  return std::ranges::count_if(ranges.OneInEachRange(keys), is_remote) > 1 &&
         std::ranges::none_of(keys, [this](const kv::Key& key) { return log_.Has(key); });
}

bool TxnLocks::IsInsert(size_t keys, const kv::GetOptions& options) const {
  // There each statement sends a request anyway, to check the schema.
  if (txn_.options().isolation == kv::Isolation::kReadCommitted) return false;
  return keys == 1 && options.lock == LockStrength::kExclusive && options.newest &&
         options.wait == kv::WaitPolicy::kBlock && !options.always_locks && !IsBeyondLimit(options);
}

LockStrength TxnLocks::LockWithScan(const std::vector<kv::Span>& spans,
                                    const kv::ScanOptions& options) const {
  // Own writes could push a locked row off the page.
  const bool helps =
      options.will_lock != LockStrength::kNone && spans.size() == 1 && !options.newest &&
      options.program == nullptr && !held_.full() &&
      txn_.locks_asked() < context_->thresholds.locks && !txn_.writes().HasIn(spans[0]) &&
      context_->router->ranges().FindServedApart(context_->node, spans[0].start).has_value();
  return helps ? options.will_lock : LockStrength::kNone;
}

void TxnLocks::KeepScanLocks(const kv::BatchRequest& batch, kv::BatchResponse* response) {
  if (!response->ok()) return;
  const bool has_all = response->replies().size() == 2;
  if (has_all) response->replies().pop_back();
  const auto* const page = std::get_if<kv::ScanReply>(response->replies().data());
  if (page == nullptr || page->rows.empty() || std::ssize(page->rows) > kv::kScanLockRowsMax)
    return;
  // The node may have locked some of them even if it could not lock all.
  std::vector<kv::Key> keys;
  for (size_t i = 0; i < page->rows.size(); ++i) {
    log_.Add(keys.emplace_back(page->key(i)), batch.locks_rows);
    if (!has_all) continue;
    locked_rows_.Add(kv::GetRequest{.key = keys.back(), .lock = batch.locks_rows},
                     kv::GetReply{std::string(page->value(i)), page->rows[i].version},
                     response->read_ts);
  }
  MayLock(keys);
  answered_ = true;
}

bool TxnLocks::IsHeldUntilCommit(const kv::Guard& guard) const {
  const bool ends =
      guard.for_statement && txn_.options().isolation == kv::Isolation::kReadCommitted;
  return txn_.is_weak() && !ends;
}

void TxnLocks::LogGuards(std::span<const kv::Guard> guards) {
  // A function can set a savepoint while the guards of its caller's statement are still pending.
  const std::optional<uint64_t> place = std::exchange(before_mark_, std::nullopt);
  for (const kv::Guard& guard : guards) {
    if (!IsHeldUntilCommit(guard)) continue;
    if (place.has_value()) {
      log_.AddGuardAt(*place, guard.key);
    } else {
      log_.Add(guard.key, LockStrength::kNone);
    }
  }
}

void TxnLocks::NoteGuard(ReadView* view, const kv::Guard& guard) {
  view->reads.Add(kv::Span::Point(guard.key));
  if (IsHeldUntilCommit(guard)) held_.Add(guard.key, guard.version, LockStrength::kNone);
}

kv::LockMarkPtr TxnLocks::MarkLocks() {
  has_marks_ = true;
  if (!before_mark_.has_value()) before_mark_ = log_.Reserve();
  auto mark = std::make_shared<LocksAt>();
  mark->log = log_.mark();
  mark->kept = views_.kept_count();
  if (views_.checks() == nullptr) {
    mark->checks.emplace();
  } else if (views_.checks()->reads.size() <= LocksAt::kChecksMax) {
    mark->checks = views_.checks()->ReadSpans();
  }
  return mark;
}

void TxnLocks::ReleaseLocksSince(const kv::LockMark& mark, const kv::TableModesInUse& tables) {
  if (txn_.ended() || txn_.failed()) return;
  const auto& then = static_cast<const LocksAt&>(mark);
  views_.CutBackKept(then.kept);
  if (views_.checks() != nullptr && then.checks.has_value()) {
    views_.checks()->recent.Clear();
    views_.checks()->reads.Clear();
    for (const kv::Span& span : *then.checks) views_.checks()->reads.Add(span);
  }
  std::vector<kv::KeyModes> keys;
  for (LockLog::Undone& undone : log_.TakeSince(then.log)) {
    if (txn_.is_weak()) {
      held_.Reduce(undone.key, undone.left);
      if (undone.mode == LockStrength::kKeyShare) present_.erase(undone.key);
    }
    if (undone.mode == LockStrength::kNone) continue;
    if (kv::IsOfTable(undone.mode)) {
      unlogged_.Add(undone.key, undone.mode);
    } else {
      keys.push_back({std::move(undone.key), kv::SetOf(undone.mode)});
    }
  }
  // If the rest is still too much, the next lock fails.
  (void)memory_.Resize(log_.charge() + present_charge_);
  unlogged_.TakeUnused(tables, &keys);
  if (keys.empty() || !txn_.may_hold_locks()) return;
  ForgetRows();
  StartRelease(std::move(keys));
}

void TxnLocks::EndBriefLocks(const kv::Error* failure) {
  if (!brief_.are_asked()) return;
  std::vector<BriefLocks::Lock> asked = brief_.TakeAsked();
  // The statement is retried, and finishes only if the rows that have changed stay locked.
  if (failure != nullptr && failure->kind == kv::ErrorKind::kOldView) {
    for (const BriefLocks::Lock& lock : asked) log_.Add(lock.key, lock.mode);
    return;
  }
  if (!txn_.may_hold_locks()) return;
  std::vector<kv::KeyModes> keys;
  keys.reserve(asked.size());
  // A range releases the newest locks fastest.
  for (auto lock = asked.rbegin(); lock != asked.rend(); ++lock) {
    keys.push_back({std::move(lock->key), kv::SetOf(lock->mode)});
  }
  StartRelease(std::move(keys));
}

void TxnLocks::StartRelease(std::vector<kv::KeyModes> keys) {
  const Promise<bool> done;
  releases_.push_back(done.GetFuture());
  context_->background->Start(context_->executor,
                              SendUnlock(context_->router, txn_.id(), std::move(keys),
                                         context_->thresholds.batch_keys, done));
}

Task<void> TxnLocks::StopWaiting() {
  context_->reservers->Hurry(txn_.id());
  std::vector<kv::KeyModes> keys;
  for (kv::Key& key : context_->deadlocks->Wants(txn_.id())) keys.push_back({std::move(key), 0});
  co_await Unlock(std::move(keys));
}

std::vector<kv::Key> TxnLocks::TakePresent() {
  std::vector<kv::Key> keys;
  for (const kv::Key& key : present_) {
    if (txn_.writes().Find(key) == nullptr) keys.push_back(key);
  }
  present_.clear();
  return keys;
}

bool TxnLocks::MustProveLocks() const {
  if (txn_.options().isolation == kv::Isolation::kReadCommitted) return true;
  // The commits of these validate the reads that they rely on.
  if (txn_.options().background || held_.full()) return false;
  // A write to the row makes a second holder of its lock fail.
  return std::ranges::any_of(held_.keys(), [this](const auto& entry) {
    const LockStrength lock = entry.second.lock;
    return lock != LockStrength::kNone && !kv::IsOfTable(lock) &&
           entry.first.starts_with(kv::keys::kTablePrefix) &&
           txn_.writes().Find(entry.first) == nullptr;
  });
}

kv::HeldKeys TxnLocks::KeysToProve() const {
  kv::HeldKeys held = held_.ToProve(MustProveLocks());
  // Older than any lease.
  if (!held.since.empty() && context_->heartbeater->WasSilent(txn_.id())) held.since = Timestamp(1);
  return held;
}

}  // namespace steno::txn
