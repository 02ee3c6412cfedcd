#include "kv/cluster/clock_monitor.h"

#include <algorithm>
#include <cstdlib>
#include <utility>

#include "absl/strings/str_cat.h"
#include "kv/hlc/cluster_clock.h"

namespace steno::cluster {
namespace {

constexpr char kJumpedReason[] = "the clock has jumped, and no other node has confirmed it yet";
constexpr int64_t kClockJitterUs = 2'000;
// After so long a silence, a peer may have stopped to wait for this node's clock.
constexpr int64_t kMissedNs = 3'000'000'000;

// Whether the sample took clearly longer than a recent one, and allows the same offset.
bool IsHeldUp(const ClockSample& sample, const ClockSample& earlier) {
  return sample.at_ns - earlier.at_ns <= ClockMonitor::kSampleLifeNs &&
         sample.rtt_us > earlier.rtt_us + earlier.rtt_us / 4 &&
         std::abs(sample.offset_us - earlier.offset_us) <= (sample.rtt_us + earlier.rtt_us) / 2;
}

struct ClockVotes {
  int peers = 0;
  int off = 0;

  void Add(bool is_off) {
    ++peers;
    off += is_off ? 1 : 0;
  }
  // Positive if most nodes agree with this node's clock.
  int Margin(bool with_self) const { return peers - 2 * off + (with_self ? 1 : 0); }
};

}  // namespace

void ClockMonitor::OnStart(int64_t used_us, int64_t monotonic_ns) {
  absl::MutexLock lock(&mu_);
  is_self_sufficient_ = false;
  trusted_base_us_ = used_us - monotonic_ns / 1000;
  on_bases_({.trusted_us = trusted_base_us_});
}

void ClockMonitor::NoticeJump(int64_t wall_us, int64_t monotonic_ns) {
  if (!started_) started_at_ns_ = monotonic_ns;
  if (std::exchange(started_, true)) {
    // A time server slews both clocks alike, so what is left is a jump, or the pace of the floor.
    const int64_t passed_us = monotonic_ns / 1000 - last_monotonic_ns_ / 1000;
    const int64_t step_us = wall_us - last_wall_us_ - passed_us;
    const int64_t loss_us = passed_us / hlc::ClusterClock::kLossDivisor;
    // Like the floor, a time that is not trusted must not gain on real time.
    if (!good_) trusted_base_us_ -= loss_us;
    if (step_us > max_offset_us_ / 2 || -step_us > max_offset_us_ / 2 + loss_us) {
      jumped_at_ns_ = std::max<int64_t>(monotonic_ns, 1);
      for (auto& [node, peer] : samples_) peer.is_outdated = true;
      is_new_ = true;
      confirmed_ = false;
      stepped_back_us_ = 0;
    } else if (-step_us > kClockJitterUs && std::abs(step_us + loss_us) > kClockJitterUs) {
      if (monotonic_ns - stepped_back_at_ns_ > kSampleLifeNs) stepped_back_us_ = 0;
      stepped_back_us_ -= step_us;
      stepped_back_at_ns_ = monotonic_ns;
    } else if (step_us > kClockJitterUs) {
      stepped_back_us_ = std::max<int64_t>(stepped_back_us_ - step_us - std::abs(loss_us), 0);
    }
  }
  last_wall_us_ = wall_us;
  last_monotonic_ns_ = monotonic_ns;
}

bool ClockMonitor::HearsNoPeer(int64_t now_ns) const {
  return std::ranges::all_of(samples_, [now_ns](const auto& entry) {
    return now_ns - entry.second.latest.at_ns > kSampleLifeNs;
  });
}

// It waits for the peers that still answer, because their samples set the offset bound.
bool ClockMonitor::MayVouchForItself(int64_t now_ns) const {
  if (!is_self_sufficient_) return false;
  if (has_peers_ && !heard_ && now_ns - started_at_ns_ < kAloneNs) return false;
  if (jumped_at_ns_ != 0 && now_ns - jumped_at_ns_ < kSettleNs) return false;
  return std::ranges::none_of(samples_, [now_ns](const auto& entry) {
    return entry.second.is_outdated && now_ns - entry.second.latest.at_ns <= kSampleLifeNs;
  });
}

bool ClockMonitor::ClockIsGood(int64_t monotonic_ns) {
  if (!PeersAgree(monotonic_ns)) return false;
  if (is_new_ && (confirmed() || MayVouchForItself(monotonic_ns))) is_new_ = false;
  if (!is_new_) return true;
  reason_ = jumped_at_ns_ != 0 ? kJumpedReason : "no other node has confirmed the clock yet";
  return false;
}

bool ClockMonitor::HearsMinority(int64_t now_ns) const {
  const auto heard = std::ranges::count_if(samples_, [now_ns](const auto& entry) {
    return now_ns - entry.second.latest.at_ns <= kMissedNs;
  });
  return std::cmp_less(2 * heard, peer_count_.load(std::memory_order_relaxed));
}

// Requests get through again before the next ping does, so a node that was cut off cannot take the
// silence of others to mean that they are down.
bool ClockMonitor::MayServeNow(const Peer& peer, int64_t now_ns) const {
  if (peer.is_outdated || peer.latest.OffsetAtLeastUs() > max_offset_us_) return false;
  return now_ns - peer.latest.at_ns <= kSampleLifeNs || now_ns < cut_off_until_ns_ ||
         HearsMinority(now_ns);
}

// A peer's estimate of this clock does not know of a recent step back, and a peer that has not
// heard this node has none. So timestamps keep to the earlier clock, and to that peer's.
int64_t ClockMonitor::KeepAheadUs(int64_t wall_us, int64_t now_ns) const {
  int64_t ahead_us = now_ns - stepped_back_at_ns_ <= kSampleLifeNs ? stepped_back_us_ : 0;
  int64_t room_us = max_offset_us_;
  for (const auto& [node, peer] : samples_) {
    const bool may_miss_this_node =
        now_ns - peer.returned_at_ns <= kSampleLifeNs || now_ns - peer.latest.at_ns > kMissedNs;
    if (!MayServeNow(peer, now_ns)) continue;
    const int64_t gained_us = std::max<int64_t>(wall_us - now_ns / 1000 - peer.own_base_us, 0);
    const int64_t least_offset_us = peer.precise.offset_us - peer.precise.rtt_us / 2 - gained_us;
    if (may_miss_this_node && peer.serves) ahead_us = std::max(ahead_us, least_offset_us);
    // Writes must stay within the uncertainty interval of the slowest reader.
    room_us = std::min(room_us, AllowedOffsetUs(node) * 2 + least_offset_us);
  }
  return std::max<int64_t>(std::min(ahead_us, room_us), 0);
}

absl::Status ClockMonitor::Check(const hlc::HybridClock& clock) {
  // In this order, so that a thread that is suspended in between moves no timestamp ahead.
  const int64_t wall_us = clock.clock().WallUs();
  return Check(wall_us, clock.clock().MonotonicNs(), clock.Latest());
}

absl::Status ClockMonitor::Check(int64_t wall_us, int64_t monotonic_ns, kv::Timestamp hybrid) {
  absl::MutexLock lock(&mu_);
  // No ping tells that the last peer has fallen silent.
  if (monotonic_ns - slowest_at_ns_ > kSampleLifeNs) UpdateSlowest(monotonic_ns);
  if (offset_bound_us_ > max_offset_us_ && is_self_sufficient_ && HearsNoPeer(monotonic_ns)) {
    on_offset_bound_(offset_bound_us_ = max_offset_us_);
    has_narrowed_ = true;
  }
  const bool was_suspended = monotonic_ns - last_monotonic_ns_ > kMissedNs;
  const bool was_good = std::exchange(good_, MayServe(wall_us, monotonic_ns, hybrid));
  if (good_) trusted_base_us_ = wall_us - monotonic_ns / 1000;
  hlc::TimeBases bases{.trusted_us = trusted_base_us_};
  if (good_) {
    const int64_t ahead_us = KeepAheadUs(wall_us, monotonic_ns);
    bases.least_us = wall_us + ahead_us - hlc::ClusterClock::PacedUs(monotonic_ns);
    // Another thread may have taken too low a timestamp since `hybrid` was read.
    if (!was_good || (was_suspended && ahead_us > kClockJitterUs)) {
      distrusted_until_ =
          std::max({distrusted_until_, hybrid, kv::Timestamp::FromWall(wall_us).Prev()});
    }
  }
  on_bases_(bases);
  return good_ ? absl::OkStatus() : absl::UnavailableError(reason_);
}

kv::Timestamp ClockMonitor::distrusted_until() const {
  absl::MutexLock lock(&mu_);
  return distrusted_until_;
}

bool ClockMonitor::MayServe(int64_t wall_us, int64_t monotonic_ns, kv::Timestamp hybrid) {
  NoticeJump(wall_us, monotonic_ns);
  if (!ClockIsGood(monotonic_ns)) {
    used_until_us_ = std::max(used_until_us_, hybrid.wall_us());
    return false;
  }
  if (wall_us >= used_until_us_) {
    used_until_us_ = 0;
  } else if (has_peers_ || heard_) {
    reason_ = absl::StrCat("the clock is ", (used_until_us_ - wall_us) / 1000,
                           " ms behind the time that was used before it was set back");
    return false;
  }
  reason_.clear();
  return true;
}

void ClockMonitor::ExpectPeers() {
  absl::MutexLock lock(&mu_);
  has_peers_ = true;
}

void ClockMonitor::SetMaxOffsetOf(kv::NodeId peer, int64_t max_offset_us) {
  absl::MutexLock lock(&mu_);
  if (max_offset_us < max_offset_us_) {
    smaller_max_offsets_us_[peer] = max_offset_us;
  } else {
    smaller_max_offsets_us_.erase(peer);
  }
}

void ClockMonitor::SetLeads(kv::NodeId peer, bool leads) {
  absl::MutexLock lock(&mu_);
  if (leads) {
    leaders_.insert(peer);
  } else {
    leaders_.erase(peer);
  }
}

// It uses the latest samples, because small steps of the clock may have outdated the precise ones.
void ClockMonitor::UpdateOffsetBound(int64_t now_ns) {
  const auto is_fresh = [now_ns](const Peer& peer) {
    return now_ns - peer.latest.at_ns <= kSampleLifeNs;
  };
  const bool knows_data_nodes = std::ranges::any_of(samples_, [&](const auto& entry) {
    return is_fresh(entry.second) && entry.second.has_replica;
  });
  int64_t bound_us = max_offset_us_;
  size_t voting_peers = 0;
  std::vector<int64_t> agreeing_us;
  for (const auto& [node, peer] : samples_) {
    if (!is_fresh(peer)) continue;
    const ClockSample& sample = peer.latest;
    // This node refuses the answers of a leader that is provably further ahead.
    if (!peer.is_outdated && leaders_.contains(node) &&
        sample.OffsetAtLeastUs() <= max_offset_us_) {
      bound_us = std::max(bound_us, sample.OffsetAtMostUs());
    }
    if (knows_data_nodes && !peer.has_replica) continue;
    ++voting_peers;
    if (!peer.is_outdated && sample.OffsetAtLeastUs() <= AllowedOffsetUs(node)) {
      agreeing_us.push_back(sample.OffsetAtMostUs());
    }
  }
  if (agreeing_us.empty()) {
    bound_us = std::max(bound_us, offset_bound_us_);
  } else {
    // Every serving node is within half of max_offset of some node of any majority.
    const size_t self = has_replica_.load(std::memory_order_relaxed) ? 1 : 0;
    const size_t peers_in_majority = (voting_peers + self) / 2 + 1 - self;
    std::ranges::sort(agreeing_us);
    const int64_t farthest_us = agreeing_us[std::min(peers_in_majority, agreeing_us.size()) - 1];
    bound_us = std::max(bound_us, farthest_us + max_offset_us_ / 2);
  }
  // Transactions that began without peers have too narrow an interval. The next Check ends them.
  if (std::exchange(has_narrowed_, false) && bound_us > max_offset_us_) good_ = false;
  on_offset_bound_(offset_bound_us_ = bound_us);
}

int64_t ClockMonitor::AllowedOffsetUs(kv::NodeId peer) const {
  const auto smaller = smaller_max_offsets_us_.find(peer);
  return (smaller == smaller_max_offsets_us_.end() ? max_offset_us_ : smaller->second) / 2;
}

bool ClockMonitor::PeersAgree(int64_t now_ns) {
  ClockVotes all;
  ClockVotes with_data;
  int64_t worst_us = 0;
  int64_t exceeded_us = max_offset_us_ / 2;
  for (const auto& [node, peer] : samples_) {
    if (now_ns - peer.latest.at_ns > kSampleLifeNs) continue;
    const ClockSample& precise = peer.precise;
    const int64_t allowed_us = AllowedOffsetUs(node);
    const int64_t at_least_us = peer.latest.OffsetAtLeastUs();
    const int64_t at_most_us = precise.OffsetAtMostUs();
    // Otherwise the first peer to answer after a jump would be a majority.
    const bool is_off = peer.is_outdated || at_least_us > allowed_us ||
                        (precise.rtt_us <= allowed_us && at_most_us > allowed_us);
    all.Add(is_off);
    if (peer.has_replica) with_data.Add(is_off);
    if (!is_off || peer.is_outdated) continue;
    worst_us = std::max(worst_us, at_most_us);
    exceeded_us = std::min(exceeded_us, allowed_us);
  }
  const bool most_agree = all.Margin(/*with_self=*/true) > 0;
  const int margin = with_data.Margin(has_replica_.load(std::memory_order_relaxed));
  const bool agree = margin == 0 ? most_agree : margin > 0;
  // The node's own vote confirms nothing.
  const bool confirms = with_data.peers > 0 ? agree : most_agree;
  if (all.peers > 0 && confirmed() != confirms) confirmed_ = confirms;
  if (agree) return true;
  if (worst_us == 0) {
    reason_ = kJumpedReason;
    return false;
  }
  reason_ = absl::StrCat("the clock is off by up to ", worst_us / 1000, " ms from ", all.off,
                         " of ", all.peers, " peers; at most ", exceeded_us / 1000,
                         " ms, half of --max-offset, are allowed");
  return false;
}

void ClockMonitor::Observe(kv::NodeId peer, int64_t offset_us, int64_t rtt_us, int64_t now_ns,
                           bool peer_has_replica, bool peer_serves) {
  absl::MutexLock lock(&mu_);
  if (HearsMinority(now_ns)) cut_off_until_ns_ = now_ns + kMissedNs;
  heard_ = true;
  const ClockSample sample{offset_us, rtt_us, now_ns};
  const auto [it, is_first] = samples_.try_emplace(peer);
  if (is_first || it->second.is_outdated || now_ns - it->second.latest.at_ns > kMissedNs) {
    it->second.returned_at_ns = now_ns;
  }
  it->second.latest = sample;
  it->second.serves = peer_serves;
  it->second.has_replica = peer_has_replica;
  it->second.shortest_rtt_us = std::min(it->second.shortest_rtt_us, rtt_us);
  const bool was_outdated = std::exchange(it->second.is_outdated, false);
  if (is_first || was_outdated || !IsHeldUp(sample, it->second.precise)) {
    it->second.precise = sample;
    it->second.own_base_us = last_wall_us_ - last_monotonic_ns_ / 1000;
  }
  UpdateSlowest(now_ns);
  UpdateOffsetBound(now_ns);
  int64_t farthest_us = 0;
  for (const auto& [node, other] : samples_) {
    if (now_ns - other.latest.at_ns > kSampleLifeNs) continue;
    farthest_us = std::max(farthest_us, other.precise.rtt_us);
  }
  farthest_us_.store(std::min(farthest_us, kRoundTripMaxUs), std::memory_order_relaxed);
}

// The usual round trip is taken to be symmetric. Any time beyond it, and a little for jitter, is
// taken to be spent on the way back, which gives the latest clock that the ping allows. Otherwise
// one congested link would look like a lagging clock, and delay every commit.
std::optional<ClockMonitor::Estimate> ClockMonitor::EstimateOf(const Peer& peer,
                                                               int64_t now_ns) const {
  if (!MayServeNow(peer, now_ns)) return std::nullopt;
  const int64_t symmetric_us = peer.shortest_rtt_us > kRoundTripMaxUs
                                   ? 0
                                   : std::max<int64_t>(peer.shortest_rtt_us - kClockJitterUs, 0);
  const int64_t offset_us = peer.precise.offset_us + (peer.precise.rtt_us - symmetric_us) / 2;
  // Over a long silence only the wall clock keeps pace with the peer's.
  if (now_ns - peer.latest.at_ns > kSampleLifeNs) return Estimate{.from_wall_us = offset_us};
  return Estimate{.from_wall_us = offset_us, .from_monotonic_us = offset_us + peer.own_base_us};
}

void ClockMonitor::UpdateSlowest(int64_t now_ns) {
  Estimate slowest;
  for (const auto& [node, peer] : samples_) {
    const Estimate one = EstimateOf(peer, now_ns).value_or(Estimate());
    slowest.from_wall_us = std::min(slowest.from_wall_us, one.from_wall_us);
    slowest.from_monotonic_us = std::min(slowest.from_monotonic_us, one.from_monotonic_us);
  }
  slowest_from_wall_us_ = slowest.from_wall_us;
  slowest_from_monotonic_us_ = slowest.from_monotonic_us;
  slowest_at_ns_ = now_ns;
}

int64_t ClockMonitor::SlowestClockUs(int64_t wall_us, int64_t monotonic_ns) const {
  const Estimate slowest{.from_wall_us = slowest_from_wall_us_.load(),
                         .from_monotonic_us = slowest_from_monotonic_us_.load()};
  return slowest.At(wall_us, monotonic_ns);
}

std::vector<kv::PeerClock> ClockMonitor::PeerClocks(int64_t wall_us, int64_t monotonic_ns) const {
  absl::MutexLock lock(&mu_);
  std::vector<kv::PeerClock> clocks;
  for (const auto& [node, peer] : samples_) {
    const std::optional<Estimate> estimate = EstimateOf(peer, monotonic_ns);
    if (!estimate.has_value()) continue;
    clocks.push_back({.node = node,
                      .wall_us = estimate->At(wall_us, monotonic_ns),
                      .round_trip_us = peer.precise.rtt_us});
  }
  return clocks;
}

int64_t ClockMonitor::RoundTripToUs(kv::NodeId peer) const {
  absl::MutexLock lock(&mu_);
  const auto it = samples_.find(peer);
  return it == samples_.end() ? 0 : it->second.precise.rtt_us;
}

std::map<kv::NodeId, ClockSample> ClockMonitor::Samples() const {
  absl::MutexLock lock(&mu_);
  std::map<kv::NodeId, ClockSample> latest;
  for (const auto& [node, peer] : samples_) latest.emplace(node, peer.latest);
  return latest;
}

bool ClockMonitor::IsInRegion(kv::NodeId peer, int64_t now_ns) const {
  constexpr int64_t kRegionRoundTripUs = 5'000;
  absl::MutexLock lock(&mu_);
  const auto it = samples_.find(peer);
  return it != samples_.end() && now_ns - it->second.latest.at_ns <= kSampleLifeNs &&
         it->second.precise.rtt_us <= kRegionRoundTripUs;
}

kv::NodeId ClockMonitor::Nearest(const std::vector<kv::NodeId>& nodes, int64_t now_ns) const {
  constexpr int64_t kLatelyNs = 2'000'000'000;
  absl::MutexLock lock(&mu_);
  kv::NodeId nearest;
  int64_t shortest_us = INT64_MAX;
  for (const kv::NodeId node : nodes) {
    const auto it = samples_.find(node);
    if (it == samples_.end() || now_ns - it->second.latest.at_ns > kLatelyNs) continue;
    if (it->second.latest.rtt_us >= shortest_us) continue;
    nearest = node;
    shortest_us = it->second.latest.rtt_us;
  }
  return nearest;
}

}  // namespace steno::cluster
