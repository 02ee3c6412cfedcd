#include "kv/range/read_leases.h"

#include <algorithm>

#include "kv/range/check_read.h"
#include "kv/range/replica_parts.h"

namespace steno::range {
namespace {

using LeaseKind = ReadLeaseMessage::Kind;

constexpr int64_t kRecallAgainNs = 40'000'000;
// Recalls that are this many base quiet times apart do not add up.
constexpr int kBackoffDoublingsMax = 6;
constexpr int64_t kBackoffResetFactor = 2 << kBackoffDoublingsMax;

}  // namespace

void ReadLeases::Send(kv::NodeId to, ReadLeaseMessage message) const {
  message.range = parts_.options.range;
  parts_.host().SendReadLease(to, message);
}

void ReadLeases::OnMessage(kv::NodeId from, const ReadLeaseMessage& message, bool is_writing) {
  switch (message.kind) {
    case LeaseKind::kAsk:
      if (!is_writing) Grant(from, message.id);
      return;
    case LeaseKind::kGrant: {
      if (ask_id_ != message.id) return;
      // This clock may be slow, and the leaseholder's fast.
      const int64_t drift = parts_.options.raft.clock_drift_percent_max;
      grant_ = message;
      borrowed_until_ns_ = message.id + message.duration_ns / (100 + drift) * (100 - drift);
      return;
    }
    case LeaseKind::kRecall:
      // A grant that the recall has overtaken must not count either.
      ask_id_.reset();
      borrowed_until_ns_ = INT64_MIN;
      return;
    case LeaseKind::kRelease: {
      const auto holder = holders_.find(from);
      if (!is_recalling_ || message.id != recall_id_ || holder == holders_.end()) return;
      parts_.concurrency.SetLowWater(std::min(kv::Timestamp(message.until), holder->second.until));
      holders_.erase(holder);
      return;
    }
  }
}

void ReadLeases::Grant(kv::NodeId to, int64_t id) {
  const int64_t now_ns = parts_.NowNs();
  const int64_t quiet_ns = parts_.options.read_lease_quiet_ns << recent_recalls_;
  if (now_ns - written_ns_ < quiet_ns || (is_recalling_ && has_holders())) return;
  const kv::Timestamp now = parts_.clock().Now();
  const raft::Core& raft = parts_.raft;
  if (CheckRead(parts_, now).has_value() || raft.transferee().valid()) return;
  if (raft.applied() != raft.last_index() || !parts_.state.intents().empty()) return;
  const int64_t duration_ns = std::min(raft.LeaseExpiresAt().value_or(now_ns) - now_ns,
                                       parts_.options.raft.lease_duration_ns);
  if (duration_ns <= 0) return;
  const kv::Timestamp until = std::min(now.Plus(duration_ns / 1000), parts_.lease.Until());
  // The lease counts on this replica's own vote, which it could give away once it is deposed.
  parts_.raft.ExtendPromise(now_ns + duration_ns, 0);
  is_recalling_ = false;
  Holder& holder = holders_[to];
  holder = {std::max(holder.expires_ns, now_ns + duration_ns), std::max(holder.until, until)};
  Send(to, {.kind = LeaseKind::kGrant,
            .id = id,
            .until = until.raw(),
            .floor = parts_.state.cache().index_writes().newest().raw(),
            .index = raft.applied(),
            .generation = parts_.state.descriptor().generation,
            .duration_ns = duration_ns});
}

bool ReadLeases::Recall() {
  const int64_t now_ns = written_ns_ = parts_.NowNs();
  if (holders_.empty()) return true;
  std::erase_if(holders_, [&](const auto& holder) {
    if (now_ns < holder.second.expires_ns) return false;
    parts_.concurrency.SetLowWater(holder.second.until);
    return true;
  });
  if (holders_.empty()) return true;
  if (!is_recalling_) {
    const bool is_rare =
        now_ns - recall_id_ > parts_.options.read_lease_quiet_ns * kBackoffResetFactor;
    recent_recalls_ = is_rare ? 0 : std::min(recent_recalls_ + 1, kBackoffDoublingsMax);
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

void ReadLeases::Ask() {
  const kv::NodeId leader = LeaderNode(parts_);
  if (!leader.valid()) return;
  ask_id_ = parts_.NowNs();
  Send(leader, {.kind = LeaseKind::kAsk, .id = *ask_id_});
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

}  // namespace steno::range
