#include "kv/concurrency/gap_table.h"

#include <algorithm>
#include <utility>

namespace steno::concurrency {

bool ClaimsPartOf(const RequestSpec& request, bool reserves, const Span& span) {
  const auto locks_there = [&](const LockSpec& lock) { return span.Contains(lock.key); };
  const auto latches_there = [&](const LatchSpec& latch) {
    if (latch.access == Access::kRead && !reserves) return false;
    if (latch.span.point()) return span.Contains(latch.span.start);
    return latch.span.start < span.end && span.start < latch.span.end;
  };
  return std::ranges::any_of(request.locks, locks_there) ||
         std::ranges::any_of(request.latches, latches_there);
}

void GapTable::Gap::Want(int64_t now_ns) {
  if (wanted_since_ns.has_value()) return;
  wanted_since_ns = now_ns;
  recall_at_ns = now_ns;
}

bool GapTable::IsHeldByOther(const TxnId& txn, const Span& span) const {
  return std::ranges::any_of(
      gaps_, [&](const Gap& gap) { return gap.id.txn != txn && gap.span.Overlaps(span); });
}

bool GapTable::MayGrant(const kv::GapId& id, const Span& span) const {
  // The gateway may act on the answer to either copy of a repeated request.
  const auto earlier = std::ranges::find(gaps_, id, &Gap::id);
  if (earlier != gaps_.end()) return earlier->span == span;
  return gaps_.size() < kGapsMax && locks_.Knows(id.txn) && !IsHeldByOther(id.txn, span) &&
         !locks_.MayHaveOtherIn(id.txn, span);
}

void GapTable::Grant(const kv::GapId& id, Span span, Timestamp read_ts, std::string label,
                     int64_t now_ns) {
  if (std::ranges::count(gaps_, id, &Gap::id) > 0) return;
  gaps_.push_back({id, std::move(span), read_ts, std::move(label), now_ns + kLifeNs});
}

bool GapTable::Blocks(const RequestSpec& request, bool reserves, int64_t now_ns) {
  bool blocks = false;
  for (Gap& gap : gaps_) {
    if (gap.id.txn == request.txn || !ClaimsPartOf(request, reserves, gap.span)) continue;
    gap.Want(now_ns);
    blocks = true;
  }
  return blocks;
}

std::vector<kv::GapId> GapTable::TakeRecalls(int64_t now_ns) {
  std::vector<kv::GapId> due;
  for (Gap& gap : gaps_) {
    if (gap.recall_at_ns > now_ns) continue;
    gap.recall_at_ns = now_ns + kRecallAgainNs;
    due.push_back(gap.id);
  }
  return due;
}

Timestamp GapTable::OnRecalled(const kv::GapId& id, const std::vector<Key>& used, int64_t now_ns) {
  const auto gap = std::ranges::find(gaps_, id, &Gap::id);
  if (gap == gaps_.end()) return {};
  for (const Key& key : used) {
    if (!gap->span.Contains(key) || gap->unlocked.contains(key)) continue;
    locks_.Adopt(id.txn, gap->label, key, now_ns);
  }
  const Timestamp read_ts = gap->read_ts;
  gaps_.erase(gap);
  return read_ts;
}

void GapTable::FinishTxn(const TxnId& txn) {
  std::erase_if(gaps_, [&txn](const Gap& gap) { return gap.id.txn == txn; });
}

void GapTable::Unlock(const TxnId& txn, const Key& key) {
  for (Gap& gap : gaps_) {
    if (gap.id.txn == txn && gap.span.Contains(key)) gap.unlocked.insert(key);
  }
}

void GapTable::LetGoFrom(KeyView from) {
  std::erase_if(gaps_, [from](const Gap& gap) { return gap.span.start >= from; });
  for (Gap& gap : gaps_) {
    if (gap.span.end > from) gap.span.end = from;
  }
}

void GapTable::Tick(int64_t now_ns, LockTable::Effects* effects) {
  for (Gap& gap : gaps_) {
    // Without an ordinary lock, nothing else would notice that its gateway is gone.
    if (!locks_.Knows(gap.id.txn)) gap.Want(now_ns);
    if (now_ns - gap.wanted_since_ns.value_or(now_ns) > silence_ns_) {
      locks_.Abort(gap.id.txn, now_ns, effects);
    }
  }
  std::erase_if(gaps_, [this](const Gap& gap) { return locks_.IsAborted(gap.id.txn); });
}

}  // namespace steno::concurrency
