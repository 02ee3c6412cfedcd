#include "kv/range/leases/read_leases.h"

#include <algorithm>

#include "base/encoding.h"
#include "kv/api/distance.h"
#include "kv/api/request_info.h"
#include "kv/range/declare.h"
#include "kv/range/leases/check_read.h"
#include "kv/range/replica_parts.h"

namespace steno::range {
namespace {

using LeaseKind = ReadLeaseMessage::Kind;

constexpr int64_t kRecallAgainNs = 40'000'000;
// Longer than a tick, at which a write that waits for a silent holder looks again.
constexpr int64_t kStandingQuietNsMin = 90'000'000;
constexpr size_t kOpenAsksMax = 8;

kv::Span SpanOfIndex(const kv::Key& prefix) {
  return {prefix, PrefixEnd(prefix)};
}

}  // namespace

void ReadLeases::Send(kv::NodeId to, ReadLeaseMessage message) const {
  message.range = parts_.options.range;
  parts_.host().SendReadLease(to, message);
}

void ReadLeases::OnMessage(kv::NodeId from, const ReadLeaseMessage& message, bool is_writing) {
  switch (message.kind) {
    case LeaseKind::kAsk:
      if (!is_writing) Grant(from, message);
      return;
    case LeaseKind::kGrant: {
      const auto ask = std::ranges::find(ask_ids_, message.id);
      if (ask == ask_ids_.end()) return;
      ask_ids_.erase(ask_ids_.begin(), ask + 1);
      // This clock may be slow, and the leaseholder's fast.
      const int64_t drift = parts_.options.raft.clock_drift_percent_max;
      grant_ = message;
      borrowed_until_ns_ = message.id + message.duration_ns / (100 + drift) * (100 - drift);
      return;
    }
    case LeaseKind::kRecall:
      // A grant that the recall has overtaken must not count either.
      ask_ids_.clear();
      borrowed_until_ns_ = INT64_MIN;
      return;
    case LeaseKind::kRelease: {
      silent_.erase(from);
      const auto holder = holders_.find(from);
      if (!is_recalling_ || message.id != recall_id_ || holder == holders_.end()) return;
      return DropHolder(from, std::min(kv::Timestamp(message.until), holder->second.until));
    }
  }
}

void ReadLeases::DropHolder(kv::NodeId node, kv::Timestamp until) {
  holders_.erase(node);
  if (lent_range_) parts_.concurrency.SetLowWater(until);
  lent_range_ &= has_holders();
  for (auto& [prefix, index] : indexes_.all()) {
    if (!index.is_lent) continue;
    const kv::Span span = SpanOfIndex(prefix);
    parts_.concurrency.timestamps().AddRead(concurrency::SpanView::Of(span), until, kv::TxnId());
    index.is_lent = has_holders();
  }
}

void ReadLeases::DropExpired() {
  for (const auto& [node, holder] : std::map(holders_)) {
    if (parts_.NowNs() < holder.expires_ns) continue;
    if (is_recalling_ && AreStanding()) silent_.insert(node);
    DropHolder(node, holder.until);
  }
}

bool ReadLeases::AreStanding() const {
  return parts_.state.descriptor().goal.local_reads == kv::LocalReadMode::kFresh;
}

bool ReadLeases::IsRangeQuiet(int64_t now_ns) const {
  const int64_t base_ns = parts_.options.read_lease_quiet_ns;
  if (!AreStanding()) return quiet_.IsOver(now_ns, base_ns);
  const int64_t quiet_ns =
      kv::AtDistance(std::min(base_ns, kStandingQuietNsMin), parts_.host().RoundTripNs());
  return quiet_.QuietForNs(now_ns) >= quiet_ns && unchanged_.IsOver(now_ns, base_ns);
}

// In a larger group, the promise that each voter keeps after its start delays the election instead.
bool ReadLeases::MayHaveForgottenHolders(int64_t now_ns) const {
  const raft::Config& config = parts_.options.raft;
  if (now_ns - config.now_ns >= config.lease_duration_ns) return false;
  const bool was_split_off = parts_.options.inherited != nullptr;
  return !was_split_off && parts_.raft.conf().voters.size() == 1 &&
         std::ranges::any_of(parts_.state.descriptor().replicas, &ReplicaDescriptor::non_voter);
}

void ReadLeases::LendIndex(const kv::Key& prefix, ReadLeaseMessage* grant) {
  const int64_t now_ns = parts_.NowNs();
  QuietIndexes::Index* const index = indexes_.Track(prefix, now_ns);
  if (index == nullptr) return;
  const raft::Core& raft = parts_.raft;
  if (std::exchange(index->term, raft.term()) != raft.term()) index->log_index = raft.last_index();
  const kv::Span span = SpanOfIndex(prefix);
  if (!index->quiet.IsOver(now_ns, parts_.options.read_lease_quiet_ns) ||
      raft.applied() < index->log_index ||
      parts_.state.intents().FindOther({}, span, {}, kv::Timestamp::Max()).has_value()) {
    return;
  }
  // A refused commit is about to retry. Recalling a new lease would push its timestamp again.
  if (parts_.state.intents().HasReservedIn(span)) return;
  index->is_lent = true;
  grant->indexes.push_back(prefix);
  grant->index = std::max(grant->index, index->log_index);
  grant->floor = std::max(grant->floor, parts_.state.cache().index_writes().NewestIn(span).raw());
}

void ReadLeases::Grant(kv::NodeId to, const ReadLeaseMessage& ask) {
  DropExpired();
  if (is_recalling_ && has_holders()) return;
  // A replica that was removed could not use the grant, but writes would wait for it.
  if (parts_.state.descriptor().FindNode(to) == nullptr) return;
  const int64_t now_ns = parts_.NowNs();
  const kv::Timestamp now = parts_.clock().Now();
  const raft::Core& raft = parts_.raft;
  if (CheckRead(parts_, now).has_value() || raft.transferee().valid()) return;
  // If only its asks get through, it would delay every write.
  if (silent_.contains(to)) return Send(to, {.kind = LeaseKind::kRecall, .id = recall_id_});
  // A write notices the end of a grant only at the next tick.
  const int64_t longest_ns = parts_.options.raft.lease_duration_ns - parts_.options.raft.tick_ns;
  const int64_t duration_ns = std::min(raft.LeaseExpiresAt().value_or(now_ns) - now_ns, longest_ns);
  if (duration_ns <= 0) return;
  const kv::Timestamp until = std::min(now.Plus(duration_ns / 1000), parts_.lease.Until());
  ReadLeaseMessage grant{.kind = LeaseKind::kGrant,
                         .id = ask.id,
                         .until = until.raw(),
                         .generation = parts_.state.descriptor().generation,
                         .duration_ns = duration_ns};
  if (IsRangeQuiet(now_ns) && raft.applied() == raft.last_index() &&
      parts_.state.intents().empty()) {
    lent_range_ = true;
    grant.floor = parts_.state.cache().index_writes().newest().raw();
    grant.index = raft.applied();
  } else {
    for (const kv::Key& prefix : ask.indexes) LendIndex(prefix, &grant);
    if (grant.indexes.empty()) return;
  }
  // The lease counts on this replica's own vote, which it could give away once it is deposed.
  parts_.raft.ExtendPromise(now_ns + duration_ns, 0);
  is_recalling_ = false;
  Holder& holder = holders_[to];
  holder = {std::max(holder.expires_ns, now_ns + duration_ns), std::max(holder.until, until)};
  Send(to, std::move(grant));
}

bool ReadLeases::Recall() {
  const int64_t now_ns = parts_.NowNs();
  quiet_.NoteWrite(now_ns);
  unchanged_.NoteWrite(now_ns);
  for (auto& [prefix, index] : indexes_.all()) index.NoteWrite(now_ns);
  if (has_holders() && !is_recalling_) {
    unchanged_.NoteRecall(now_ns, parts_.options.read_lease_quiet_ns);
  }
  return RecallHolders({}) && !MayHaveForgottenHolders(now_ns);
}

bool ReadLeases::RecallFor(const kv::BatchRequest& batch) {
  const int64_t now_ns = parts_.NowNs();
  quiet_.NoteWrite(now_ns);
  std::vector<QuietTime*> lent;
  if (!indexes_.all().empty()) {
    const auto note = [&](QuietIndexes::Index& index) {
      index.NoteWrite(now_ns);
      if (index.is_lent && std::ranges::count(lent, &index.quiet) == 0)
        lent.push_back(&index.quiet);
    };
    const concurrency::RequestSpec spec = Declare(batch);
    for (const concurrency::LockSpec& lock : spec.locks) indexes_.VisitIn(lock.key, {}, note);
    for (const concurrency::LatchSpec& latch : spec.latches) {
      if (latch.access != concurrency::Access::kWrite) continue;
      indexes_.VisitIn(latch.span.start, latch.span.end, note);
    }
  }
  const bool is_free = (!lent_range_ && lent.empty()) || RecallHolders(lent);
  return is_free && !MayHaveForgottenHolders(now_ns);
}

bool ReadLeases::RecallHolders(const std::vector<QuietTime*>& written) {
  const int64_t now_ns = parts_.NowNs();
  DropExpired();
  if (holders_.empty()) return true;
  if (!is_recalling_) {
    const int64_t base_ns = parts_.options.read_lease_quiet_ns;
    if (lent_range_ && !AreStanding()) quiet_.NoteRecall(now_ns, base_ns);
    for (QuietTime* const index : written) index->NoteRecall(now_ns, base_ns);
    recall_id_ = now_ns;
    is_recalling_ = true;
    ++parts_.stats.read_lease_recalls;
  } else if (now_ns - recall_sent_ns_ < kRecallAgainNs) {
    return false;
  }
  recall_sent_ns_ = now_ns;
  for (const auto& [node, holder] : holders_) {
    Send(node, {.kind = LeaseKind::kRecall, .id = recall_id_});
  }
  return false;
}

void ReadLeases::Ask(std::vector<kv::Key> indexes) {
  const kv::NodeId leader = LeaderNode(parts_);
  if (!leader.valid()) return;
  if (ask_ids_.size() == kOpenAsksMax) ask_ids_.erase(ask_ids_.begin());
  ask_ids_.push_back(parts_.NowNs());
  Send(leader, {.kind = LeaseKind::kAsk, .id = ask_ids_.back(), .indexes = std::move(indexes)});
}

bool ReadLeases::Covers(kv::Timestamp ts) const {
  if (borrowed_until_ns_ == INT64_MIN || parts_.NowNs() >= borrowed_until_ns_) return false;
  // A release reports this clock as the highest timestamp served.
  const kv::Timestamp until = std::min(kv::Timestamp(grant_.until), parts_.clock().Latest());
  if (ts < kv::Timestamp(grant_.floor) || ts > until) return false;
  const uint64_t applied = parts_.raft.applied();
  return applied >= grant_.index && parts_.state.applied().index == applied &&
         parts_.state.descriptor().generation == grant_.generation &&
         !parts_.host().IsInstallingSnapshot() && parts_.host().CheckServing().ok();
}

bool ReadLeases::Includes(kv::KeyView start, kv::KeyView end) const {
  if (grant_.indexes.empty()) return true;
  const kv::KeyView prefix = kv::keys::IndexPrefixOf(start);
  return std::ranges::binary_search(grant_.indexes, prefix, std::less<>()) &&
         (end.empty() || end <= PrefixEnd(prefix));
}

bool ReadLeases::Covers(const kv::BatchRequest& batch) const {
  bool covers = Covers(batch.txn.read_ts);
  if (!covers || grant_.indexes.empty()) return covers;
  kv::VisitSpans(batch,
                 [&](kv::KeyView start, kv::KeyView end) { covers &= Includes(start, end); });
  return covers;
}

}  // namespace steno::range
