// ClockMonitor: may this node's clock be relied on?
//
// Uncertainty intervals and leases are right as long as any two clocks are within max_offset. This
// node checks its own part in two ways:
//
//   jumps    the wall clock must advance as the monotonic clock does. A jump by more than half of
//            max_offset is seen at the next look, before any request is served with it.
//   start    its clock may have gone wrong while it was down, so a start counts as a jump.
//   peers    pings measure the offset to each peer, to within half of the round trip, and that
//            error counts against this node. Off by more than half of max_offset from more than
//            half of the peers that answered lately: it is this clock that is wrong. Two nodes that
//            serve then have a clock in common that both are within half of max_offset of, so they
//            are within max_offset of each other, though they may never have heard of each other.
//            A ping that was held up does not replace a faster one that it agrees with. If all take
//            longer than half of max_offset, they count only where they prove the clock wrong.
//            Nodes without a replica only break a tie, so that new ones cannot stop a cluster.
//            If a peer has a smaller max_offset, the comparison with it uses that one.
//
// Slow pings may neither prove the clock wrong nor prove it right. The node then serves, so that a
// slow network stops no cluster, but with an offset bound above max_offset: the largest offset to a
// serving node that the pings do not rule out. The other nodes raise their bound only if the slow
// node leads a range. Otherwise the delay that hides its offset also holds its timestamps back.
//
// While the verdict is bad the node serves nothing that relies on its clock: it gives leadership
// away, does not campaign, begins no transaction; it goes on to replicate, and comes back by itself
// once enough peers agree with its clock again. After a jump, that takes new pings. Only a
// self-sufficient node needs none: it accepts a jump after kSettleNs, when transactions begun
// before it are over.
//
// Meanwhile the hybrid clock follows no step ahead (HybridClock::TrustedUs). But it is ahead of a
// clock that has stepped back. Until the wall clock has passed it, the node would write above the
// uncertainty interval of every reader, so it waits. StoreHealth ends a long wait (ADR 38).
//
// Commits wait for this node's clock as their nodes estimate it. While an estimate may be missing
// or too high, this node keeps its timestamps ahead of its clock instead (KeepAheadUs).
//
// Pure: times come in. Thread-safe.
#pragma once

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <cstdlib>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/status/status.h"
#include "absl/synchronization/mutex.h"
#include "kv/api/peer_clock.h"
#include "kv/api/types.h"
#include "kv/hlc/hybrid_clock.h"

namespace steno::cluster {

struct ClockSample {
  int64_t offset_us = 0;  // peer's wall clock minus this node's
  int64_t rtt_us = 0;
  int64_t at_ns = 0;  // monotonic

  // The peer read its clock at some time during the round trip.
  int64_t OffsetAtLeastUs() const { return std::abs(offset_us) - rtt_us / 2; }
  int64_t OffsetAtMostUs() const { return std::abs(offset_us) + rtt_us / 2; }
};

class ClockMonitor {
 public:
  // `on_offset_bound` gets each new offset bound in microseconds, before any Check relies on it.
  // `on_bases` gets the argument of HybridClock::set_bases. Neither may call the monitor.
  explicit ClockMonitor(
      int64_t max_offset_us, std::function<void(int64_t)> on_offset_bound = [](int64_t) {},
      std::function<void(hlc::TimeBases)> on_bases = [](hlc::TimeBases) {})
      : max_offset_us_(max_offset_us),
        on_offset_bound_(std::move(on_offset_bound)),
        on_bases_(std::move(on_bases)),
        offset_bound_us_(max_offset_us) {}

  // A store has been opened. Until the clock is trusted, timestamps continue from `used_us`.
  void OnStart(int64_t used_us, int64_t monotonic_ns);
  // Whether the node is the only voter of the first range, so that it may have no peer to ask.
  void SetSelfSufficient(bool is_self_sufficient) { is_self_sufficient_ = is_self_sufficient; }
  // A look at both clocks: detects jumps. Call it before relying on the clock.
  // OK if the clock may be relied on now, else Unavailable with the reason.
  // `hybrid`: the highest time that the node's hybrid clock has given out or taken in.
  absl::Status Check(int64_t wall_us, int64_t monotonic_ns, kv::Timestamp hybrid);
  absl::Status Check(const hlc::HybridClock& clock);
  // What the hybrid clock has given out up to this may be of a time when the clock was not good,
  // whoever looked at it then.
  kv::Timestamp distrusted_until() const;
  // Whether the peers that answered last, since the start or the last jump, agreed with the clock.
  // As of the last Check.
  bool confirmed() const { return confirmed_.load(std::memory_order_relaxed); }
  // There are other nodes, which are pinged.
  void ExpectPeers();
  // A ping was answered.
  void Observe(kv::NodeId peer, int64_t offset_us, int64_t rtt_us, int64_t now_ns,
               bool peer_has_replica = true, bool peer_serves = true);
  // How many other nodes the cluster has now.
  void SetPeerCount(size_t count) { peer_count_ = count; }
  void SetHasReplica(bool has_replica) { has_replica_ = has_replica; }
  void SetMaxOffsetOf(kv::NodeId peer, int64_t max_offset_us);
  // Whether the peer leads a range, and so takes the timestamps of writes from its own clock.
  void SetLeads(kv::NodeId peer, bool leads);

  std::map<kv::NodeId, ClockSample> Samples() const;
  // Estimates the clocks of the peers that may serve. A silent one counts only if this node may be
  // the one that is cut off. The arguments are this node's clocks.
  std::vector<kv::PeerClock> PeerClocks(int64_t wall_us, int64_t monotonic_ns) const;
  // Returns at most the lowest of those, without a lock.
  int64_t SlowestClockUs(int64_t wall_us, int64_t monotonic_ns) const;
  // Returns the one of `nodes` with the shortest round trip, or none if none has answered lately.
  kv::NodeId Nearest(const std::vector<kv::NodeId>& nodes, int64_t now_ns) const;
  // Whether the peer has answered lately, and as quickly as one of the same region.
  bool IsInRegion(kv::NodeId peer, int64_t now_ns) const;
  // The round trip to the farthest peer that answers, for timeouts that grow with the distance.
  int64_t FarthestRoundTripUs() const { return farthest_us_.load(std::memory_order_relaxed); }
  // The last that is known of one peer; 0 for any other node.
  int64_t RoundTripToUs(kv::NodeId peer) const;

  // A longer round trip means overload, not distance.
  static constexpr int64_t kRoundTripMaxUs = 250'000;
  // Samples older than this count no more.
  static constexpr int64_t kSampleLifeNs = 5'000'000'000;
  static constexpr int64_t kSettleNs = 2'000'000'000;
  // A self-sufficient node waits so long after its start for an answer of its peers.
  static constexpr int64_t kAloneNs = 10'000'000'000;

 private:
  void NoticeJump(int64_t wall_us, int64_t monotonic_ns) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  bool MayServe(int64_t wall_us, int64_t monotonic_ns, kv::Timestamp hybrid)
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  bool ClockIsGood(int64_t monotonic_ns) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  bool MayVouchForItself(int64_t now_ns) const ABSL_SHARED_LOCKS_REQUIRED(mu_);
  bool HearsNoPeer(int64_t now_ns) const ABSL_SHARED_LOCKS_REQUIRED(mu_);
  bool PeersAgree(int64_t now_ns) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  int64_t AllowedOffsetUs(kv::NodeId peer) const ABSL_SHARED_LOCKS_REQUIRED(mu_);
  void UpdateOffsetBound(int64_t now_ns) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);

  const int64_t max_offset_us_;
  const std::function<void(int64_t)> on_offset_bound_;
  const std::function<void(hlc::TimeBases)> on_bases_;
  mutable absl::Mutex mu_;
  struct Peer {
    ClockSample latest;
    ClockSample precise;  // the latest that was not held up
    bool has_replica = false;
    bool serves = false;
    bool is_outdated = false;    // by a jump of this clock
    int64_t returned_at_ns = 0;  // its first answer after a start, a jump or a silence
    int64_t shortest_rtt_us = INT64_MAX;
    int64_t own_base_us = 0;  // this node's wall clock minus its monotonic one, at `precise`
  };
  // A clock, as its distance from each of this node's two. The wall clock may have stepped since
  // the ping, and the monotonic one may have another pace, so the lower result counts.
  struct Estimate {
    static constexpr int64_t kNeverUs = INT64_MAX / 4;
    int64_t from_wall_us = kNeverUs;
    int64_t from_monotonic_us = kNeverUs;

    int64_t At(int64_t wall_us, int64_t monotonic_ns) const {
      return std::min(wall_us + from_wall_us, monotonic_ns / 1000 + from_monotonic_us);
    }
  };
  std::optional<Estimate> EstimateOf(const Peer& peer, int64_t now_ns) const
      ABSL_SHARED_LOCKS_REQUIRED(mu_);
  bool HearsMinority(int64_t now_ns) const ABSL_SHARED_LOCKS_REQUIRED(mu_);
  bool MayServeNow(const Peer& peer, int64_t now_ns) const ABSL_SHARED_LOCKS_REQUIRED(mu_);
  int64_t KeepAheadUs(int64_t wall_us, int64_t now_ns) const ABSL_SHARED_LOCKS_REQUIRED(mu_);
  std::atomic<size_t> peer_count_ = 0;
  int64_t cut_off_until_ns_ ABSL_GUARDED_BY(mu_) = 0;
  // The sum of the recent steps back that were too small for jumps, and the last one's time.
  int64_t stepped_back_us_ ABSL_GUARDED_BY(mu_) = 0;
  int64_t stepped_back_at_ns_ ABSL_GUARDED_BY(mu_) = 0;
  void UpdateSlowest(int64_t now_ns) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  int64_t slowest_at_ns_ ABSL_GUARDED_BY(mu_) = 0;
  std::atomic<int64_t> slowest_from_wall_us_ = Estimate::kNeverUs;
  std::atomic<int64_t> slowest_from_monotonic_us_ = Estimate::kNeverUs;
  std::map<kv::NodeId, Peer> samples_ ABSL_GUARDED_BY(mu_);
  std::map<kv::NodeId, int64_t> smaller_max_offsets_us_ ABSL_GUARDED_BY(mu_);
  std::set<kv::NodeId> leaders_ ABSL_GUARDED_BY(mu_);
  int64_t offset_bound_us_ ABSL_GUARDED_BY(mu_);
  std::atomic<bool> has_replica_ = false;
  std::atomic<bool> is_self_sufficient_ = true;
  // Since the start or the last jump, nothing has vouched for the clock.
  bool is_new_ ABSL_GUARDED_BY(mu_) = true;
  // The offset bound was reset for lack of peers.
  bool has_narrowed_ ABSL_GUARDED_BY(mu_) = false;
  int64_t trusted_base_us_ ABSL_GUARDED_BY(mu_) = 0;
  std::atomic<int64_t> farthest_us_ = 0;
  std::atomic<bool> confirmed_ = false;
  bool started_ ABSL_GUARDED_BY(mu_) = false;
  int64_t started_at_ns_ ABSL_GUARDED_BY(mu_) = 0;
  bool has_peers_ ABSL_GUARDED_BY(mu_) = false;
  bool heard_ ABSL_GUARDED_BY(mu_) = false;  // from any of them, ever
  bool good_ ABSL_GUARDED_BY(mu_) = false;
  kv::Timestamp distrusted_until_ ABSL_GUARDED_BY(mu_);
  // The hybrid clock when the clock was last bad.
  int64_t used_until_us_ ABSL_GUARDED_BY(mu_) = 0;
  int64_t last_wall_us_ ABSL_GUARDED_BY(mu_) = 0;
  int64_t last_monotonic_ns_ ABSL_GUARDED_BY(mu_) = 0;
  // Monotonic time of the last jump; 0: none.
  int64_t jumped_at_ns_ ABSL_GUARDED_BY(mu_) = 0;
  std::string reason_ ABSL_GUARDED_BY(mu_);  // why the clock is not good
};

}  // namespace steno::cluster
