// Which locks and reservations (ADR 20) a transaction takes, and how it gives locks up before it
// ends.
#include <algorithm>
#include <memory>
#include <optional>
#include <utility>
#include <variant>
#include <vector>

#include "kv/api/cluster_features.h"
#include "kv/api/lock_modes.h"
#include "kv/txn/coordinator.h"
#include "kv/txn/deadlock_watch.h"

namespace steno::txn {
namespace {

using kv::LockStrength;

// A conflict makes all of them wasted work.
constexpr size_t kLocksAtOnceMax = 32;

// Enough for a short transaction of an application, and little for those that wait behind one that
// has gone idle.
constexpr int64_t kReservationHoldUs = 250'000;
constexpr int64_t kRoundTripsHeld = 8;
constexpr int64_t kHoldsWaitedMax = 4;

struct LocksAt final : kv::LockMark {
  // Copying more for each savepoint would make a loop over savepoints quadratic.
  static constexpr int64_t kChecksMax = 64;

  uint64_t log = 0;
  // What constraints had read. None: too much, so later reads stay to be validated as well.
  std::optional<std::vector<kv::Span>> checks;
};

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

// What it has read without a lock its commit proves like everything else.
kv::GetOptions Coordinator::Limited(kv::GetOptions options, size_t keys) {
  if (options.lock == LockStrength::kNone) return options;
  const auto has_key_modes = [this] { return context_->features->Has(kv::Feature::kPlacement); };
  if (options.lock == LockStrength::kKeyShare) {
    const bool has_room = present_.size() + keys <= static_cast<size_t>(context_->thresholds.locks);
    const bool locks = has_key_modes() && (!is_weak() || (has_room && !held_.full()));
    if (options.only_presence && (!locks || !is_weak())) {
      options.lock = LockStrength::kNone;
      return options;
    }
    if (!locks) options.lock = LockStrength::kShared;
    if (options.only_presence) options.newest = options_.isolation == kv::Isolation::kReadCommitted;
  } else if (options.lock == LockStrength::kKeyExclusive && !has_key_modes()) {
    options.lock = LockStrength::kExclusive;
  }
  if (options.wait != kv::WaitPolicy::kBlock || kv::IsOfTable(options.lock)) return options;
  locks_.asked += static_cast<int64_t>(keys);
  if (is_weak() ? held_.full() : locks_.asked > context_->thresholds.locks) {
    options.lock = LockStrength::kNone;
  }
  return options;
}

void Coordinator::LogLock(const kv::Key& key, const kv::GetOptions& options) {
  if (options.lock != LockStrength::kNone) {
    locks_.log.Add(key, options.lock);
    sites_.NoteWrite(key);
    if (options.wait != kv::WaitPolicy::kBlock) sites_.NoteImpatient();
  } else if (options.only_presence && is_weak()) {
    locks_.log.Add(key, LockStrength::kKeyShare);
  }
}

bool Coordinator::AssumeAbsent(const std::vector<kv::Key>& keys) {
  const bool can = writes_.empty() && locks_.asked == 0 && held_.HasRoomFor(keys.size()) &&
                   context_->features->Has(kv::Feature::kPlacement);
  if (!can) return false;
  for (const kv::Key& key : keys) held_.Add(key, kv::kAssumedAbsent, LockStrength::kNone);
  return true;
}

bool Coordinator::MayLockAtOnce(const std::vector<kv::Key>& keys,
                                const kv::GetOptions& options) const {
  if (keys.size() < 2 || keys.size() > kLocksAtOnceMax || options.lock == LockStrength::kNone ||
      options.wait != kv::WaitPolicy::kBlock || kv::IsOfTable(options.lock) ||
      !context_->features->Has(kv::Feature::kPlacement)) {
    return false;
  }
  RangeCache& ranges = context_->router->ranges();
  const auto is_remote = [&](const kv::Key& key) {
    return ranges.FindServedApart(context_->node, key).has_value();
  };
  // After a conflict it releases all of them, so none may be held already.
  return std::ranges::count_if(ranges.OneInEachRange(keys), is_remote) > 1 &&
         std::ranges::none_of(keys, [this](const kv::Key& key) { return locks_.log.Has(key); });
}

Task<kv::KvResult<std::vector<kv::Reply>>> Coordinator::LockAtOnce(
    ReadViewPtr view, std::vector<kv::Request> requests) {
  std::vector<kv::Request> tries = requests;
  std::vector<kv::KeyModes> keys;
  for (kv::Request& request : tries) {
    auto& get = std::get<kv::GetRequest>(request);
    get.wait = kv::WaitPolicy::kError;
    keys.push_back({get.key, kv::SetOf(get.lock)});
  }
  kv::KvResult<std::vector<kv::Reply>> tried = co_await SendReads(view, std::move(tries));
  if (tried.has_value() || tried.error().kind != kv::ErrorKind::kLockNotAvailable) co_return tried;
  // To wait for one key while holding a later one could deadlock with the same request of another.
  co_await SendUnlock(context_->router, id_, std::move(keys), context_->thresholds.batch_keys, {});
  co_return co_await SendReads(view, std::move(requests));
}

LockStrength Coordinator::LockWithScan(const std::vector<kv::Span>& spans,
                                       const kv::ScanOptions& options) const {
  // Own writes could push a locked row off the page.
  const bool helps =
      options.will_lock != LockStrength::kNone && spans.size() == 1 && !options.newest &&
      options.program == nullptr && !held_.full() && locks_.asked < context_->thresholds.locks &&
      context_->features->Has(kv::Feature::kPlacement) && !writes_.HasIn(spans[0]) &&
      context_->router->ranges().FindServedApart(context_->node, spans[0].start).has_value();
  return helps ? options.will_lock : LockStrength::kNone;
}

void Coordinator::KeepScanLocks(const kv::BatchRequest& batch, kv::BatchResponse* response) {
  if (!response->ok()) return;
  const bool has_all = response->replies().size() == 2;
  if (has_all) response->replies().pop_back();
  const auto* const page = std::get_if<kv::ScanReply>(response->replies().data());
  if (page == nullptr || page->rows.empty() || std::ssize(page->rows) > kv::kScanLockRowsMax)
    return;
  // The node may have locked some of them even if it could not lock all.
  std::vector<kv::Key> keys;
  for (size_t i = 0; i < page->rows.size(); ++i) {
    locks_.log.Add(keys.emplace_back(page->key(i)), batch.locks_rows);
    if (!has_all) continue;
    locked_rows_.Add(kv::GetRequest{.key = keys.back(), .lock = batch.locks_rows},
                     kv::GetReply{std::string(page->value(i)), page->rows[i].version},
                     response->read_ts);
  }
  MayLock(keys);
  locks_.answered = true;
}

void Coordinator::NoteGuard(ReadView* view, const kv::Guard& guard) {
  view->reads.Add(kv::Span::Point(guard.key));
  const bool ends = guard.for_statement && options_.isolation == kv::Isolation::kReadCommitted;
  if (!is_weak() || ends) return;
  held_.Add(guard.key, guard.version, LockStrength::kNone);
  locks_.log.Add(guard.key, LockStrength::kNone);
}

kv::LockMarkPtr Coordinator::MarkLocks() {
  auto mark = std::make_shared<LocksAt>();
  mark->log = locks_.log.mark();
  if (checks_ == nullptr) {
    mark->checks.emplace();
  } else if (checks_->reads.size() <= LocksAt::kChecksMax) {
    mark->checks = checks_->ReadSpans();
  }
  return mark;
}

void Coordinator::ReleaseLocksSince(const kv::LockMark& mark) {
  if (ended_ || failure_ || !context_->features->Has(kv::Feature::kPlacement)) return;
  const auto& then = static_cast<const LocksAt&>(mark);
  if (checks_ != nullptr && then.checks.has_value()) {
    checks_->recent.Clear();
    checks_->reads.Clear();
    for (const kv::Span& span : *then.checks) checks_->reads.Add(span);
  }
  std::vector<kv::KeyModes> keys;
  for (LockLog::Undone& undone : locks_.log.TakeSince(then.log)) {
    if (is_weak()) {
      held_.Reduce(undone.key, undone.left);
      if (undone.mode == LockStrength::kKeyShare) present_.erase(undone.key);
    }
    if (undone.mode == LockStrength::kNone) continue;
    keys.push_back({std::move(undone.key), kv::SetOf(undone.mode)});
  }
  if (keys.empty() || !may_hold_locks_) return;
  locked_rows_.Clear();
  const Promise<bool> done;
  locks_.releases.push_back(done.GetFuture());
  context_->background->Start(
      context_->executor,
      SendUnlock(context_->router, id_, std::move(keys), context_->thresholds.batch_keys, done));
}

Task<void> Coordinator::StopWaiting() {
  if (!context_->features->Has(kv::Feature::kPlacement)) co_return;
  std::vector<kv::KeyModes> keys;
  for (kv::Key& key : context_->deadlocks->Wants(id_)) keys.push_back({std::move(key), 0});
  co_await SendUnlock(context_->router, id_, std::move(keys), context_->thresholds.batch_keys, {});
}

void Coordinator::NameStatement(uint64_t fingerprint, int64_t patience_us) {
  const bool may_reserve =
      !is_weak() && !options_.read_only && context_->features->Has(kv::Feature::kReservations);
  sites_.BeginStatement(may_reserve ? fingerprint : 0, patience_us);
}

// Ignores all failures: the read that follows meets them again, or does not need what has failed.
Task<void> Coordinator::Reserve(std::vector<kv::Span> spans) {
  const ReadViewPtr view = view_;
  if (view->is_fixed || !sites_.TakeReservation(spans)) co_return;
  std::vector<kv::Key> starts;
  starts.reserve(spans.size());
  for (const kv::Span& span : spans) starts.push_back(span.start);
  // Whatever releases the transaction's locks then reaches these ranges too.
  MayLock(starts);
  const int64_t hold_us = kReservationHoldUs + kRoundTripsHeld * context_->round_trip_us();
  const int64_t patience_us = std::min(sites_.patience_us(), kHoldsWaitedMax * hold_us);
  kv::BatchRequest batch;
  batch.txn = Meta();
  batch.txn.background = false;
  batch.requests.emplace_back(kv::ReserveRequest{std::move(spans), patience_us, hold_us});
  const Clock& clock = context_->clock->clock();
  const int64_t sent_ns = clock.MonotonicNs();
  RoutedResponse routed = co_await context_->router->Send(batch);
  CountCosts(routed, sent_ns, /*locks=*/true);
  if (GivenUp(starts) || !routed.ok()) co_return;
  const auto* const writes = std::get_if<kv::CountReply>(routed.response.replies().data());
  sites_.NoteWait(starts[0], (clock.MonotonicNs() - sent_ns) / 1000,
                  writes != nullptr && writes->count > 0);

  // The read has to see what the previous holder has written.
  kv::Timestamp to;
  for (const auto& [range, observed] : routed.clocks) to = std::max(to, observed);
  if (to <= view->time.read_ts()) co_return;
  kv::RefreshRequest reads = view->ToRefresh();
  // Otherwise a schema change would fail the transaction after it has moved.
  if (known_guards_.until() < to) reads.held.keys = KnownGuards(known_guards_).TakeAll();
  if (view->has_reads() || !reads.held.keys.empty()) {
    const kv::KvResult<bool> same = co_await Refresh(std::move(reads), to, &view->time);
    if (!same.has_value()) co_return;
  }
  view->time.MoveTo(to);
}

}  // namespace steno::txn
