#include "kv/store/store_health.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "base/log.h"
#include "base/status_macros.h"
#include "kv/cluster/clock_monitor.h"
#include "kv/cluster/placement.h"

namespace steno::store {

StoreHealth::StoreHealth(const StoreOptions* options, Strand* strand, const ReplicaSet* replicas)
    : options_(*options),
      replicas_(*replicas),
      clock_bound_(options_.clock, options_.log, [this] { return CheckClock().ok(); }),
      disk_space_(options_.free_bytes, options_.reserve_bytes),
      damage_watch_(options_.engine, options_.background, strand, options_.lost_replica.valid()) {
  options_.clock_monitor->OnStart(clock_bound_.previous().wall_us(),
                                  options_.clock->clock().MonotonicNs());
}

void StoreHealth::PollDamage(int64_t now_ns) {
  damage_watch_.Poll(now_ns);
  if (!damage_watch_.suspect()) return;
  has_only_copy_ = std::ranges::all_of(replicas_.all(), [](const range::Replica* replica) {
    return cluster::CountVoters(replica->descriptor()) <= 1;
  });
}

absl::Status StoreHealth::CheckServing(kv::RangeId range) const {
  const auto is_only_copy = [&] {
    const range::Replica* const replica = range.valid() ? replicas_.Find(range) : nullptr;
    return replica != nullptr && cluster::CountVoters(replica->descriptor()) == 1;
  };
  if (damage_watch_.suspect() && !has_only_copy_ && !is_only_copy()) {
    return absl::UnavailableError("the node cannot read all of its data");
  }
  RETURN_IF_ERROR(CheckClock());
  return clock_bound_.Check();
}

absl::Status StoreHealth::CheckClock() const {
  RETURN_IF_ERROR(options_.clock_monitor->Check(*options_.clock));
  if (is_self_sufficient_ || IsClockConfirmed()) return absl::OkStatus();
  return absl::UnavailableError("no other node has confirmed the clock yet");
}

void StoreHealth::PollClock() {
  for (const range::Replica* replica : replicas_.awake()) {
    clock_bound_.NoteReached(kv::Timestamp(replica->raft().lease_until()));
  }
  const range::Replica* const first = replicas_.Find(kFirstRange);
  // After a start the descriptor may be outdated, until the log is applied.
  is_self_sufficient_ = first != nullptr && cluster::CountVoters(first->descriptor()) == 1 &&
                        first->raft().conf().IsVoter(first->id()) &&
                        (is_self_sufficient_ || first->raft().applied() >= first->raft().commit());
  options_.clock_monitor->SetSelfSufficient(is_self_sufficient_);
  // The hybrid clock follows only a clock that has been checked.
  CheckClock().IgnoreError();
  RaiseFloorIfBehind();
}

void StoreHealth::RaiseFloorIfBehind() {
  // A short wait is better than timestamps that are ahead for 16 times as long.
  constexpr int64_t kWaitUsMax = 3'000'000;
  hlc::HybridClock& clock = *options_.clock;
  const int64_t used_us = clock.Latest().wall_us();
  const int64_t reached_us = clock_bound_.ReachedUs();
  const int64_t wall_us = clock.clock().WallUs();
  const bool is_behind = used_us - wall_us > kWaitUsMax + clock.max_offset_us() ||
                         clock_bound_.IsFarAhead(reached_us, wall_us);
  if (!is_behind) return;
  // After the clock was read, so that a jump before that has withdrawn the confirmation.
  CheckClock().IgnoreError();
  if (!is_self_sufficient_ && !IsClockConfirmed()) return;
  // A node of release 0.5 would not follow, and could no longer serve.
  const auto is_old = [](const auto& peer) {
    return peer.second.alive && !peer.second.reads_newest_format;
  };
  if (std::ranges::any_of(options_.messenger->Peers(), is_old)) return;
  // The bound was written ahead of time. That part is waited for, or each restart would gain it.
  clock.RaiseFloor(std::max(used_us, reached_us - ClockBound::kAheadUs));
  LOG_WARN("store: the clock is behind the time that was used, so timestamps lead it lead_s={}",
           clock.clock().LeadUs() / 1'000'000);
}

bool StoreHealth::IsClockConfirmed() const {
  return options_.clock_monitor->confirmed();
}

absl::Status StoreHealth::CheckWriting(range::Footprint footprint) const {
  const bool frees = footprint == range::Footprint::kFreesSpace;
  if (frees ? !disk_space_.exhausted() : !disk_space_.full()) return absl::OkStatus();
  return absl::ResourceExhaustedError(absl::StrCat("the disk of node ", options_.node.value(),
                                                   " has only ", disk_space_.free_bytes() >> 20,
                                                   " MiB left"));
}

void StoreHealth::NoteLostEntries(kv::NodeId peer) {
  absl::MutexLock lock(&mu_);
  peers_with_lost_entries_.insert(peer);
}

size_t StoreHealth::CountPeersWithLostEntries() const {
  const auto peers = options_.messenger->Peers();
  absl::MutexLock lock(&mu_);
  size_t count = 0;
  for (const auto& [node, status] : peers) {
    if (status.alive && peers_with_lost_entries_.contains(node)) ++count;
  }
  return count;
}

bool StoreHealth::IsLogSlow() const {
  // Two such writes in a row, the one in progress and that of a vote, take an election timeout.
  constexpr int64_t kSlowLogWriteNs = 375'000'000;
  return clock_bound_.WriteLatencyNs() > kSlowLogWriteNs;
}

void StoreHealth::PollImpairment() {
  constexpr int64_t kImpairedWriteNs = 200'000'000;
  const bool shed = impairment_.sheds_leases();
  impairment_.Sample(clock_bound_.WriteLatencyNs() > kImpairedWriteNs, options_.messenger->Peers());
  if (impairment_.sheds_leases() == shed) return;
  if (shed) {
    LOG_INFO("store: the node takes leases again");
  } else {
    LOG_WARN("store: the node sheds its leases, because its {}",
             impairment_.has_slow_disk() ? "disk is slow" : "links are lossy");
  }
}

void StoreHealth::PollDiskSpace() {
  if (!disk_space_.Poll()) return;
  LOG_WARN("store: {} free_bytes={}",
           disk_space_.full() ? "the disk is full, no writes" : "the disk has space",
           disk_space_.free_bytes());
}

}  // namespace steno::store
