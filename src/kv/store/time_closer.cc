#include "kv/store/time_closer.h"

#include <algorithm>
#include <utility>
#include <vector>

namespace steno::store {
namespace {

constexpr int64_t kClosingIntervalUsMax = 250'000;
// A node that is silent for longer no longer holds the closed timestamp back.
constexpr int64_t kGatewaySilenceNs = 1'000'000'000;
// A node counts as having stale readers for this long after the last one.
constexpr int64_t kStaleReadersNs = 60'000'000'000;
// A stream whose closed timestamp is this far behind has probably lost its sender.
constexpr int64_t kStalledUs = 2'000'000;

}  // namespace

TimeCloser::TimeCloser(const StoreParts& parts, Quiescer* quiescer, Rng rng)
    : parts_(parts),
      quiescer_(quiescer),
      sender_(rng),
      receiver_([this](kv::RangeId range) -> std::optional<uint64_t> {
        const range::Replica* const replica = parts_.replicas.Find(range);
        if (replica == nullptr) return std::nullopt;
        return replica->raft().applied();
      }) {}

int64_t TimeCloser::LagUs() const {
  return parts_.options.closed_lag_us ? parts_.options.closed_lag_us() : 0;
}

int64_t TimeCloser::IntervalUs() const {
  return std::min(LagUs() / 4, kClosingIntervalUsMax);
}

void TimeCloser::Tick() {
  const int64_t now_ns = parts_.NowNs();
  if (now_ns < next_ns_ || LagUs() == 0) return;
  next_ns_ = now_ns + IntervalUs() * 1000 - parts_.options.tick_ns / 2;
  gateways_[parts_.options.node] = {.heard_ns = now_ns,
                                    .has_stale_readers = now_ns < stale_readers_until_ns_,
                                    .reads_from = parts_.options.reads_from()};
  closed_ = std::max(closed_, NextClosedTime(now_ns));
  closed_wall_us_ = closed_.wall_us();
  to_check_.merge(quiescer_->TakeRangesToCheck(closed_));
  for (const range::Replica* replica : parts_.replicas.awake()) {
    to_check_.insert(replica->range());
    if (!replica->descriptor().goal.empty()) has_seen_goal_ = true;
  }
  std::erase_if(to_check_, [this](kv::RangeId range) { return !Announce(range); });
  SendUpdates();
  everywhere_ = receiver_.Everywhere(closed_.empty() ? closed_ : closed_.Plus(-kStalledUs)).raw();
}

kv::Timestamp TimeCloser::NextClosedTime(int64_t now_ns) {
  if (!parts_.health.CheckServing().ok()) return {};
  std::erase_if(gateways_, [now_ns](const auto& gateway) {
    return now_ns - gateway.second.heard_ns > kGatewaySilenceNs;
  });
  const kv::Timestamp target =
      std::min(parts_.options.clock->Now().Plus(-LagUs()), quiescer_->own_lease_until());
  kv::Timestamp held = target;
  for (const auto& [node, gateway] : gateways_) {
    if (gateway.has_stale_readers) return target;
    if (!gateway.reads_from.empty()) held = std::min(held, gateway.reads_from.Prev());
  }
  return held;
}

bool TimeCloser::Announce(kv::RangeId range) {
  RangeRecord* const record = parts_.replicas.FindRecord(range);
  const range::Replica* const replica = record == nullptr ? nullptr : record->replica.get();
  if (replica == nullptr || replica->raft().role() != raft::Role::kLeader) {
    sender_.Remove(range);
    return false;
  }
  quiescer_->Sync(record);
  const std::optional<uint64_t> index = replica->IndexThatCloses(closed_);
  if (!index.has_value()) {
    sender_.Remove(range);
    return true;
  }
  std::vector<kv::NodeId> nodes;
  for (const range::ReplicaDescriptor& other : replica->descriptor().replicas) {
    nodes.push_back(other.node);
  }
  sender_.Set({range, replica->raft().term(), *index}, std::move(nodes));
  // Quiescer::TakeRangesToCheck relies on a quorum that can do without one follower.
  return replica->raft().conf().voters.size() == 2;
}

void TimeCloser::SendUpdates() {
  const kv::NodeId self = parts_.options.node;
  const Gateway own = gateways_.at(self);
  std::vector<kv::NodeId> nodes = {self};
  for (const auto& [node, status] : parts_.options.messenger->Peers()) {
    if (status.alive && node != self) nodes.push_back(node);
  }
  for (auto& [node, update] : sender_.TakeUpdates(nodes, closed_)) {
    // A leader that loses its quorum serves like a follower.
    if (node == self) {
      receiver_.Apply(self, update);
      continue;
    }
    update.needs_new_stream = receiver_.NeedsNewStream(node);
    update.has_stale_readers = own.has_stale_readers;
    update.reads_from = own.reads_from.raw();
    parts_.options.messenger->SendClosedUpdate(node, update.Encode());
  }
}

void TimeCloser::OnUpdate(kv::NodeId from, std::string_view bytes) {
  const std::optional<ClosedUpdate> update = ClosedUpdate::Decode(bytes);
  if (!update.has_value()) return;  // as if it were lost
  receiver_.Apply(from, *update);
  if (update->needs_new_stream) sender_.Restart(from);
  gateways_[from] = {.heard_ns = parts_.NowNs(),
                     .has_stale_readers = update->has_stale_readers,
                     .reads_from = kv::Timestamp(update->reads_from)};
}

int64_t TimeCloser::ClosedAgeUs() const {
  const int64_t closed_us = closed_wall_us_;
  return closed_us == 0 ? 0 : parts_.options.clock->Now().wall_us() - closed_us;
}

kv::Timestamp TimeCloser::StaleReadTime(int64_t max_staleness_us) {
  stale_readers_until_ns_ = parts_.NowNs() + kStaleReadersNs;
  const kv::Timestamp now = parts_.options.clock->Now();
  kv::Timestamp closed(everywhere_.load());
  // Without replicas of its own, a node guesses what those of other nodes have. So it does where
  // ranges are placed: its own may all be led nearby, and those of its neighbors far away.
  if (closed == kv::Timestamp::Max() || has_seen_goal_) {
    closed = std::min(closed, now.Plus(-LagUs() - 2 * IntervalUs()));
  }
  return std::clamp(closed, now.Plus(-max_staleness_us), now);
}

}  // namespace steno::store
