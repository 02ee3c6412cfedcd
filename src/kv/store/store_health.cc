#include "kv/store/store_health.h"

#include <algorithm>
#include <utility>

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
      damage_watch_(options_.engine, options_.background, strand, options_.lost_replica.valid()),
      clock_polled_ns_(options_.clock->clock().MonotonicNs()) {}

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
  const Clock& clock = options_.clock->clock();
  RETURN_IF_ERROR(
      options_.clock_monitor->Check(clock.WallUs(), clock.MonotonicNs(), options_.clock->Latest()));
  if (is_self_sufficient_ || IsClockConfirmed()) return absl::OkStatus();
  return absl::UnavailableError("no other node has confirmed the clock yet");
}

void StoreHealth::PollClock() {
  // A shorter wait is better than timestamps that are ahead for many times as long.
  constexpr int64_t kWaitUsMax = 60'000'000;
  const int64_t now_ns = options_.clock->clock().MonotonicNs();
  const int64_t passed_us = (now_ns - std::exchange(clock_polled_ns_, now_ns)) / 1000;
  const range::Replica* const first = replicas_.Find(kFirstRange);
  // So that a node whose own clock was always right can tell why the range is not served.
  if (first != nullptr) clock_bound_.NoteReached(kv::Timestamp(first->raft().lease_until()));
  // After a start the descriptor may be outdated, until the log is applied.
  is_self_sufficient_ = first != nullptr && cluster::CountVoters(first->descriptor()) == 1 &&
                        first->raft().conf().IsVoter(first->id()) &&
                        (is_self_sufficient_ || first->raft().applied() >= first->raft().commit());
  if (!is_self_sufficient_ || first->descriptor().replicas.size() > 1) return;
  options_.clock_monitor->AcceptBadTimeIfAlone();
  KeepTimePassing(passed_us);
  if (clock_bound_.BehindUs() <= kWaitUsMax || !options_.messenger->Peers().empty()) return;
  LOG_WARN(
      "store: the clock is behind the time used before the restart. If it is correct, run `steno "
      "debug resume-time` before you add nodes behind_s={}",
      clock_bound_.BehindUs() / 1'000'000);
  clock_bound_.SkipAhead();
}

// Unlike a lead, this never gains on real time. So if it is the wall clock that is wrong, its
// correction finds no timestamp of the future.
void StoreHealth::KeepTimePassing(int64_t passed_us) {
  constexpr int64_t kStandstillUsMax = 2'000'000;
  hlc::HybridClock& clock = *options_.clock;
  const int64_t used_us = clock.Latest().wall_us();
  const int64_t ahead_us = used_us - clock.clock().WallUs();
  if (ahead_us <= clock.max_offset_us() + kStandstillUsMax) return;
  if (!options_.messenger->Peers().empty()) return;
  // Slower than the wall clock, so that this catches up.
  const int64_t step_us = passed_us - passed_us / hlc::LeadingClock::kDurationFactor;
  clock.Forward(kv::Timestamp::FromWall(used_us + step_us));
}

absl::StatusOr<int64_t> StoreHealth::ResumeTime() {
  const hlc::LeadingClock& clock = options_.clock->clock();
  const int64_t machine_us = clock.MachineUs();
  // After the clock was read, so that a jump before that has withdrawn the confirmation.
  CheckClock().IgnoreError();
  if (!is_self_sufficient_ && !IsClockConfirmed()) {
    return absl::FailedPreconditionError(
        "the other nodes have not confirmed this node's clock: correct all clocks first");
  }
  for (const range::Replica* replica : replicas_.all()) {
    clock_bound_.NoteReached(kv::Timestamp(replica->raft().lease_until()));
  }
  // Not the hybrid clock, which also follows a wrong clock that nobody has trusted.
  const int64_t reached_us = clock_bound_.ReachedUs();
  if (!clock_bound_.IsFarAhead(reached_us, clock.FromMachineUs(machine_us))) {
    return absl::FailedPreconditionError(
        "this node has stored no time that is far ahead of its clock. If it waits for its clock "
        "all the same, restart it");
  }
  options_.clock->ExtendLead(hlc::LeadingClock::EndOfLead(machine_us, reached_us));
  LOG_WARN("store: timestamps now lead the clock lead_s={}", clock.LeadUs() / 1'000'000);
  return clock.LeadUs();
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
