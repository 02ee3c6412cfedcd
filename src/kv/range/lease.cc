#include "kv/range/lease.h"

#include <algorithm>

#include "base/log.h"
#include "kv/concurrency/timestamp_cache.h"
#include "kv/range/replica_parts.h"

namespace steno::range {

Lease::Lease(const ReplicaParts& parts)
    : raft_(&parts.raft),
      clock_(parts.options.clock),
      concurrency_(&parts.concurrency),
      read_leases_(parts) {}

bool Lease::Serves() {
  const std::optional<int64_t> expires_at_ns = raft_->LeaseExpiresAt();
  if (!expires_at_ns.has_value() || clock_->clock().MonotonicNs() >= *expires_at_ns) return false;
  if (suspended_.first == raft_->term() && raft_->applied() < suspended_.second) return false;
  if (serving_term_ == raft_->term()) return true;

  const kv::Timestamp before(raft_->ServedUntil());
  if (before > clock_->Now()) {
    // The clock is not taken forward to lease_until: no healthy clock shows that time yet, and what
    // were written there would be above the uncertainty interval of a reader whose clock is slow.
    const bool handed_over = raft_->ServedUntil() < raft_->InheritedLeaseUntil();
    if (!handed_over || !clock_->Update(before).ok()) return false;
  }
  concurrency_->SetLowWater(before);
  serving_term_ = raft_->term();
  began_above_ = before;
  uncertain_until_ = transferred_.first == serving_term_ ? transferred_.second : before;
  LOG_INFO("range: lease taken up term={} above={}", serving_term_, before.ToString());
  return true;
}

void Lease::OnTransfer(uint64_t term, kv::Timestamp served_until, kv::Timestamp uncertain_until) {
  const int64_t ahead_us = served_until.wall_us() - clock_->clock().WallUs();
  if (served_until.empty() || ahead_us > clock_->max_offset_us()) return;
  if (term > transferred_.first) transferred_ = {term, uncertain_until};
}

// Reads have left their marks, and each write's time was taken into the clock.
kv::Timestamp Lease::ServedUntil() const {
  if (serving_term_ != raft_->term()) return kv::Timestamp();
  return std::max(clock_->Latest(), concurrency_->timestamps().highest());
}

uint64_t Lease::Extended(uint64_t current, const hlc::HybridClock& clock, int64_t spare_us) {
  const int64_t wall_us = std::max(clock.Latest().wall_us(), clock.TrustedUs());
  const int64_t needed_us = wall_us + clock.max_offset_us() + spare_us;
  if (kv::Timestamp(current).wall_us() >= needed_us) return current;
  // All ranges at the same time, so that one write of the log does for them.
  return kv::Timestamp::FromWall((needed_us + kStepUs) / kStepUs * kStepUs).raw();
}

void Lease::Extend() {
  const int64_t spare_us = ReachesFar() ? far_spare_us_ : kSpareUs;
  raft_->ExtendLeaseUntil(Extended(raft_->lease_until(), *clock_, spare_us),
                          clock_->clock().MonotonicNs());
}

// Ticks are counted, because a pause of this node says nothing about its links.
bool Lease::TickAndCheckLapses() {
  // By then the other voters have measured their own links, and reported them.
  constexpr int64_t kPatienceNs = 2'500'000'000;
  const raft::Config config;
  const std::optional<int64_t> expires_at_ns = raft_->LeaseExpiresAt();
  // A new leader has none until its first entry is applied, which waits for disks as well.
  if (!expires_at_ns.has_value()) return false;
  if (lapses_.term != raft_->term() || lapses_.held_ticks >= config.election_ticks) {
    lapses_ = {.term = raft_->term()};
  }
  const bool is_held = clock_->clock().MonotonicNs() < *expires_at_ns;
  if (is_held && lapses_.ticks == 0) return false;
  ++lapses_.ticks;
  lapses_.held_ticks = is_held ? lapses_.held_ticks + 1 : 0;
  if (is_held || lapses_.ticks * config.tick_ns < kPatienceNs) return false;
  lapses_.ticks -= config.election_ticks;
  return true;
}

// An extension takes a round trip to reach a quorum. A renewal that has just missed it takes half a
// round trip back, and the next one a whole. The rest is for syncs and for clocks that differ.
void Lease::ReachFar(int64_t round_trip_ns) {
  constexpr int64_t kRoundTrips = 3;
  constexpr int64_t kMarginUs = 100'000;
  constexpr int64_t kLastsNs = 2'000'000'000;
  far_spare_us_ = kSpareUs + kMarginUs + kRoundTrips * round_trip_ns / 1000;
  far_until_ns_ = clock_->clock().MonotonicNs() + kLastsNs;
}

void Lease::RaiseFloor(kv::Timestamp ts) {
  concurrency_->SetLowWater(ts);
  began_above_ = std::max(began_above_, ts);
  uncertain_until_ = std::max(uncertain_until_, ts);
}

// It is repeated, because a node learns the regions of the others only after its start.
void Lease::PreferHome(const RangeDescriptor& current, ReplicaHost* host, int64_t now_ns) {
  constexpr int64_t kRepeatNs = 1'000'000'000;
  if (preferred_.first == current.generation && now_ns < preferred_.second) return;
  preferred_ = {current.generation, now_ns + kRepeatNs};
  raft::ElectionRules rules{.breaks_ties = !current.goal.empty()};
  for (const ReplicaDescriptor& replica : current.replicas) {
    if (current.goal.home.empty() || replica.non_voter) continue;
    if (host->RegionOf(replica.node) != current.goal.home) continue;
    rules.preferred.push_back(replica.id);
  }
  raft_->election_timer().set_rules(std::move(rules));
}

bool Lease::ContinueTransfer() {
  if (!transfer_.first.valid()) return false;
  const int64_t now_ns = clock_->clock().MonotonicNs();
  const bool is_wanted = now_ns <= transfer_.second && raft_->role() == raft::Role::kLeader &&
                         raft_->conf().IsVoter(transfer_.first);
  if (is_wanted && !read_leases_.Recall()) return false;
  const raft::ReplicaId to = std::exchange(transfer_, {}).first;
  if (is_wanted) raft_->TransferLeadership(to, now_ns);
  return is_wanted;
}

}  // namespace steno::range
