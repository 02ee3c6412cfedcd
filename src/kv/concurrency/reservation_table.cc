#include "kv/concurrency/reservation_table.h"

#include <algorithm>
#include <iterator>
#include <set>

namespace steno::concurrency {
namespace {

using ClaimKind = ReservationTable::Kind;
using ReservationClaim = ReservationTable::Claim;

// Positions in kReservationEvents.
constexpr size_t kDeadlineEvent = 4;
constexpr size_t kIdleEvent = 5;
constexpr size_t kStopEvent = 6;
constexpr size_t kFirstCycleEvent = 7;

constexpr int64_t kExamPauseNs = 20'000'000;
constexpr size_t kExaminedMax = 8;

bool IsReadClaim(ClaimKind kind) {
  return kind == ClaimKind::kSharedRead || kind == ClaimKind::kExclusiveRead;
}

bool ClaimsOverlap(const ReservationClaim& a, const ReservationClaim& b) {
  const bool by_column = a.kind == ClaimKind::kWrite || b.kind == ClaimKind::kWrite;
  return std::ranges::any_of(a.items, [&](const ReservationTable::Item& one) {
    return std::ranges::any_of(b.items, [&](const ReservationTable::Item& other) {
      return (!by_column || (one.columns & other.columns) != 0) && one.span.Overlaps(other.span);
    });
  });
}

bool MeetsLock(const ReservationClaim& read, const ReservationClaim& lock) {
  return read.kind == ClaimKind::kExclusiveRead && lock.kind == ClaimKind::kLock &&
         read.txn != lock.txn && ClaimsOverlap(read, lock);
}

bool QueuesBehind(ClaimKind later, ClaimKind earlier) {
  if (earlier == ClaimKind::kWrite) return IsReadClaim(later);
  return earlier == ClaimKind::kExclusiveRead &&
         (later == ClaimKind::kExclusiveRead || later == ClaimKind::kLock);
}

bool SpanLiesWithin(const Span& span, const Key& start, const Key& end) {
  return start <= span.start && (span.point() ? span.start < end : span.end <= end);
}

bool IsSingleKey(const Key& start, const Key& end) {
  return end.size() == start.size() + 1 && end.back() == '\0' && end.starts_with(start);
}

void AddTxnOnce(const TxnId& txn, std::vector<TxnId>* txns) {
  if (std::ranges::find(*txns, txn) == txns->end()) txns->push_back(txn);
}

}  // namespace

template <typename Visit>
void ReservationTable::VisitConflicts(const Claim& claim, Visit visit) const {
  if (claim.kind == Kind::kSharedRead) return;
  for (const Item& item : claim.items) {
    tree_.VisitOverlaps(SpanView::Of(item.span), [&](IntervalNode* node) {
      Entry& entry = *static_cast<Entry*>(node);
      const bool conflicts =
          claim.kind == Kind::kWrite ? (entry.columns & item.columns) != 0 : entry.is_exclusive;
      if (conflicts && entry.txn != claim.txn) visit(entry);
      return false;
    });
  }
}

kv::ColumnMask ReservationTable::ColumnsReserved(const TxnId& txn, KeyView key) const {
  kv::ColumnMask columns = 0;
  tree_.VisitOverlaps(SpanView::Point(key), [&](IntervalNode* node) {
    const Entry& entry = *static_cast<const Entry*>(node);
    if (entry.txn != txn) columns |= entry.columns;
    return columns == kv::kAllColumns;
  });
  return columns;
}

bool ReservationTable::IsCovered(const Claim& claim) const {
  const auto holder = IsReadClaim(claim.kind) ? holders_.find(claim.txn) : holders_.end();
  return holder != holders_.end() && std::ranges::all_of(claim.items, [&](const Item& item) {
           return std::ranges::any_of(holder->second.entries, [&](const Entry& entry) {
             return !entry.is_void && (entry.is_exclusive || claim.kind == Kind::kSharedRead) &&
                    (item.columns & ~entry.columns) == 0 &&
                    SpanLiesWithin(item.span, entry.start, entry.end);
           });
         });
}

std::vector<ReservationTable::Edge> ReservationTable::EdgesOf(const Claim& claim,
                                                              Waiters::const_iterator place,
                                                              bool skips_queue) const {
  std::vector<Edge> edges;
  const auto add = [&](const TxnId& blocker, kv::WaitKind kind) {
    // A second wait for the same one shows once the first has ended.
    if (std::ranges::find(edges, blocker, &Edge::blocker) != edges.end()) return;
    edges.push_back({claim.txn, blocker, kind, claim.id});
  };
  const auto has_read = [&](const Entry& row) {
    const auto own = holders_.find(claim.txn);
    return own != holders_.end() &&
           std::ranges::any_of(own->second.entries, [&](const Entry& entry) {
             return !entry.is_exclusive && entry.start == row.start && entry.end == row.end;
           });
  };
  const kv::WaitKind for_entry =
      claim.kind == Kind::kWrite ? kv::WaitKind::kWriteForRead : kv::WaitKind::kForReservation;
  VisitConflicts(claim, [&](const Entry& entry) {
    // Rows that a transaction has read in order to lock them count as its locks: in a cycle, the
    // reader can still come first. Not if it upgrades a shared read, as it means to write too.
    const bool is_of_locker = IsSingleKey(entry.start, entry.end) &&
                              std::ranges::count(claim.lockers, entry.txn) > 0 && !has_read(entry);
    if (!entry.is_void && !is_of_locker) add(entry.txn, for_entry);
  });
  for (const TxnId& locker : claim.lockers) add(locker, kv::WaitKind::kForLocker);
  // The nearest one stands for all that are before it.
  while (!skips_queue && place != waiters_.begin()) {
    const Waiter& earlier = *--place;
    if (earlier.txn == claim.txn || !QueuesBehind(claim.kind, earlier.kind)) continue;
    if (!ClaimsOverlap(claim, earlier)) continue;
    bool waits_for_this = std::ranges::find(earlier.lockers, claim.txn) != earlier.lockers.end();
    VisitConflicts(earlier, [&](const Entry& entry) {
      waits_for_this = waits_for_this || (!entry.is_void && entry.txn == claim.txn);
    });
    if (waits_for_this) continue;
    add(earlier.txn, kv::WaitKind::kInQueue);
    break;
  }
  return edges;
}

bool ReservationTable::WouldWait(const Claim& claim) const {
  return !EdgesOf(claim, waiters_.end(), /*skips_queue=*/false).empty();
}

std::vector<ReservationTable::Edge> ReservationTable::EdgesFrom(const TxnId& txn) const {
  std::vector<Edge> edges;
  for (auto waiter = waiters_.begin(); waiter != waiters_.end(); ++waiter) {
    if (waiter->txn != txn) continue;
    std::ranges::copy(EdgesOf(*waiter, waiter, waiter->skips_queue), std::back_inserter(edges));
  }
  for (const kv::LockWait& wait : lock_waits_(txn)) {
    edges.push_back({txn, wait.blocker, kv::WaitKind::kForLock, RequestId()});
  }
  return edges;
}

std::vector<kv::LockWait> ReservationTable::WaitsFrom(const TxnId& txn) const {
  std::vector<kv::LockWait> waits;
  std::set<TxnId> reached = {txn};
  for (std::vector<TxnId> open = {txn}; !open.empty();) {
    const TxnId next = open.back();
    open.pop_back();
    for (const Edge& edge : EdgesFrom(next)) {
      kv::LockWait& wait = waits.emplace_back();
      wait.waiter = edge.waiter;
      wait.blocker = edge.blocker;
      wait.kind = edge.kind;
      if (reached.insert(edge.blocker).second) open.push_back(edge.blocker);
    }
  }
  return waits;
}

// If it returns true, the last edge of `path` leads to the waiter of one of them.
bool ReservationTable::FindCycle(const TxnId& txn, std::map<TxnId, bool>* on_path,
                                 std::vector<Edge>* path) const {
  const auto [visit, is_new] = on_path->try_emplace(txn, true);
  if (!is_new) return visit->second;
  for (const Edge& edge : EdgesFrom(txn)) {
    path->push_back(edge);
    if (FindCycle(edge.blocker, on_path, path)) return true;
    path->pop_back();
  }
  visit->second = false;
  return false;
}

void ReservationTable::GiveWay(const Edge& edge, int64_t now_ns) {
  const auto waiter = std::ranges::find(waiters_, edge.request, &Claim::id);
  ++counts_[kFirstCycleEvent + static_cast<size_t>(edge.kind)];
  if (edge.kind == kv::WaitKind::kForLocker) {
    std::erase(waiter->lockers, edge.blocker);
    VisitConflicts(*waiter, [&edge](Entry& entry) {
      if (entry.txn == edge.blocker) entry.is_exclusive = false;
    });
  } else if (edge.kind == kv::WaitKind::kInQueue) {
    waiter->skips_queue = true;
  } else {
    Wake(waiter, End::kEarly, now_ns);
  }
  WakeFree(now_ns);
}

void ReservationTable::BreakCycles(int64_t now_ns) {
  for (;;) {
    std::map<TxnId, bool> on_path;
    std::vector<Edge> path;
    const auto is_in_cycle = [&](const Waiter& one) { return FindCycle(one.txn, &on_path, &path); };
    if (std::ranges::none_of(waiters_, is_in_cycle)) return;
    const auto first = std::ranges::find(path, path.back().blocker, &Edge::waiter);
    // Request ids grow, so the newest waiter comes first among equals.
    const Edge victim = *std::min_element(first, path.end(), [](const Edge& a, const Edge& b) {
      return a.kind != b.kind ? a.kind < b.kind : a.request > b.request;
    });
    if (victim.kind == kv::WaitKind::kForLock) return;
    GiveWay(victim, now_ns);
  }
}

bool ReservationTable::AddEntries(const Claim& claim, bool is_void, int64_t now_ns) {
  if (entries_ >= kEntriesMax) return false;
  Holder& holder = holders_[claim.txn];
  holder.due_ns = now_ns + kPollNs;
  const bool is_exclusive = claim.kind == Kind::kExclusiveRead;
  for (const Item& item : claim.items) {
    const bool is_known = std::ranges::any_of(holder.entries, [&](const Entry& entry) {
      return (is_void || !entry.is_void) && (entry.is_exclusive || !is_exclusive) &&
             (item.columns & ~entry.columns) == 0 &&
             SpanLiesWithin(item.span, entry.start, entry.end);
    });
    if (is_known) continue;
    if (holder.entries.size() >= kEntriesOfTxnMax) return false;
    Entry& entry = holder.entries.emplace_back();
    entry.txn = claim.txn;
    entry.start = item.span.start;
    entry.end = item.span.point() ? item.span.start + '\0' : item.span.end;
    entry.columns = item.columns;
    entry.is_exclusive = is_exclusive;
    entry.is_void = is_void;
    entry.span = {entry.start, entry.end};
    entry.number = ++next_number_;
    tree_.Insert(&entry);
    ++entries_;
  }
  return true;
}

ReservationTable::Outcome ReservationTable::Conclude(const Claim& claim, bool is_free,
                                                     int64_t now_ns) {
  Outcome outcome{.id = claim.id, .queued = {}};
  if (IsReadClaim(claim.kind)) {
    outcome.queued.has_entries = true;
    outcome.queued.unreserved = !AddEntries(claim, /*is_void=*/!is_free, now_ns) || !is_free;
  } else if (claim.kind == Kind::kWrite) {
    VisitConflicts(claim, [&](Entry& entry) {
      entry.is_void = true;
      AddTxnOnce(entry.txn, &outcome.queued.passed);
    });
  }
  return outcome;
}

void ReservationTable::Wake(Waiters::iterator waiter, End end, int64_t now_ns) {
  Outcome& outcome = woken_.emplace_back(Conclude(*waiter, end == End::kFree, now_ns));
  if (end == End::kDeadline) {
    outcome.queued.wait = kv::WaitOutcome::kGaveUp;
  } else if (waiter->has_waited) {
    outcome.queued.wait =
        waiter->saw_write ? kv::WaitOutcome::kSawWrite : kv::WaitOutcome::kSawNoWrite;
  }
  waiters_.erase(waiter);
}

void ReservationTable::WakeFree(int64_t now_ns) {
  for (auto next = waiters_.begin(); next != waiters_.end();) {
    const auto waiter = next++;
    if (EdgesOf(*waiter, waiter, waiter->skips_queue).empty()) Wake(waiter, End::kFree, now_ns);
  }
}

std::optional<ReservationTable::Outcome> ReservationTable::Admit(Claim claim, int64_t now_ns) {
  if (IsCovered(claim)) return Outcome{.id = claim.id, .queued = {.has_entries = true}};
  std::erase(claim.lockers, claim.txn);
  for (Waiter& other : waiters_) {
    if (MeetsLock(claim, other)) AddTxnOnce(other.txn, &claim.lockers);
    if (!MeetsLock(other, claim)) continue;
    // The waiter may have come between this transaction's read and its lock.
    VisitConflicts(other, [&](const Entry& entry) {
      if (!entry.is_void && entry.txn == claim.txn) AddTxnOnce(claim.txn, &other.lockers);
    });
  }
  if (!WouldWait(claim)) return Conclude(claim, /*is_free=*/true, now_ns);
  if (claim.until_ns <= now_ns || waiters_.size() >= kWaitersMax) {
    Outcome outcome = Conclude(claim, /*is_free=*/false, now_ns);
    WakeFree(now_ns);
    return outcome;
  }
  const RequestId id = claim.id;
  waiters_.push_back(Waiter{std::move(claim)});
  BreakCycles(now_ns);
  if (const auto own = std::ranges::find(woken_, id, &Outcome::id); own != woken_.end()) {
    Outcome outcome = std::move(*own);
    woken_.erase(own);
    return outcome;
  }
  waiters_.back().has_waited = true;
  ++counts_[static_cast<size_t>(waiters_.back().kind)];
  return std::nullopt;
}

void ReservationTable::Drop(const TxnId& txn) {
  for (Waiter& waiter : waiters_) std::erase(waiter.lockers, txn);
  const auto holder = holders_.find(txn);
  if (holder == holders_.end()) return;
  for (Entry& entry : holder->second.entries) tree_.Erase(&entry);
  entries_ -= holder->second.entries.size();
  holders_.erase(holder);
}

void ReservationTable::Release(const TxnId& txn, int64_t now_ns) {
  Drop(txn);
  waiters_.remove_if([&](const Waiter& waiter) {
    if (waiter.txn == txn) woken_.push_back({.id = waiter.id, .queued = {}, .txn_ended = true});
    return waiter.txn == txn;
  });
  WakeFree(now_ns);
}

void ReservationTable::StopWaiting(const TxnId& txn, int64_t now_ns) {
  for (auto next = waiters_.begin(); next != waiters_.end();) {
    const auto waiter = next++;
    if (waiter->txn != txn) continue;
    ++counts_[kStopEvent];
    Wake(waiter, End::kEarly, now_ns);
  }
  WakeFree(now_ns);
}

void ReservationTable::NoteWrites(const std::vector<kv::Write>& writes) {
  for (Waiter& waiter : waiters_) {
    for (const Item& item : waiter.items) {
      // Gateways send writes in key order.
      const auto first = std::ranges::lower_bound(writes, item.span.start, {}, &kv::Write::key);
      if (first != writes.end() && item.span.Contains(first->key)) waiter.saw_write = true;
    }
  }
}

void ReservationTable::Tick(int64_t now_ns) {
  WakeFree(now_ns);
  for (auto next = waiters_.begin(); next != waiters_.end();) {
    const auto waiter = next++;
    if (waiter->until_ns > now_ns) continue;
    ++counts_[kDeadlineEvent];
    Wake(waiter, End::kDeadline, now_ns);
  }
  WakeFree(now_ns);
  BreakCycles(now_ns);
}

void ReservationTable::Clear() {
  for (const Waiter& waiter : waiters_) woken_.push_back({.id = waiter.id, .queued = {}});
  waiters_.clear();
  tree_ = IntervalTree();
  holders_.clear();
  entries_ = 0;
}

std::vector<ReservationTable::Exam> ReservationTable::TakeExams(int64_t now_ns) {
  std::vector<Exam> exams;
  for (auto waiter = waiters_.begin(); waiter != waiters_.end(); ++waiter) {
    const bool is_repeated = waiter->examined_ns.has_value();
    if (waiter->is_being_examined) continue;
    if (is_repeated && now_ns - *waiter->examined_ns < kExamPauseNs) continue;
    waiter->examined_ns = now_ns;
    waiter->is_being_examined = true;
    kv::WaitExam question{.waiter = waiter->txn,
                          .key = waiter->items[0].span.start,
                          .inquiry = IsReadClaim(waiter->kind) ? kv::Inquiry::kReaderWaits
                                                               : kv::Inquiry::kWriterWaits,
                          .others = {},
                          .is_repeated = is_repeated};
    for (const Edge& edge : EdgesOf(*waiter, waiter, /*skips_queue=*/true)) {
      if (question.others.size() < kExaminedMax) question.others.push_back(edge.blocker);
    }
    exams.push_back({waiter->id, std::move(question)});
  }
  for (auto& [txn, holder] : holders_) {
    if (holder.due_ns > now_ns) continue;
    holder.due_ns = now_ns + kPollNs;
    exams.emplace_back().question.others.push_back(txn);
  }
  return exams;
}

void ReservationTable::OnVerdict(RequestId id, const kv::WaitVerdict& verdict, int64_t now_ns) {
  for (const TxnId& txn : verdict.gone) Drop(txn);
  const auto waiter = std::ranges::find(waiters_, id, &Claim::id);
  if (waiter == waiters_.end()) return WakeFree(now_ns);
  waiter->is_being_examined = false;
  for (const TxnId& txn : verdict.idle) {
    ++counts_[kIdleEvent];
    for (Waiter& other : waiters_) std::erase(other.lockers, txn);
    const auto holder = holders_.find(txn);
    if (holder == holders_.end()) continue;
    for (Entry& entry : holder->second.entries) entry.is_void = true;
  }
  const std::vector<Edge> edges = EdgesOf(*waiter, waiter, waiter->skips_queue);
  if (verdict.goes_on && !edges.empty()) return StopWaiting(TxnId(waiter->txn), now_ns);
  const auto in_cycle = std::ranges::find(edges, verdict.closes_cycle, &Edge::blocker);
  if (in_cycle != edges.end()) return GiveWay(*in_cycle, now_ns);
  WakeFree(now_ns);
}

ReservationTable::Outcome ReservationTable::TakeWoken() {
  Outcome first = std::move(woken_.front());
  woken_.pop_front();
  return first;
}

}  // namespace steno::concurrency
