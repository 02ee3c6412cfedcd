// Quiescer: stops the ticks, heartbeats and lease writes of idle ranges. One heartbeat between two
// stores (store_heartbeats.h) keeps the leases of all of them, and reads do not wake a range.
//
// The invariant: while a leader credits a follower with that heartbeat, the follower's replica is
// bound by it, so it refuses votes and reports the heartbeat's lease_until.
//
//   - A leader credits a follower only in the epoch in which it accepted an offer of this period of
//     quiescence, and stops before it sends any Raft message.
//   - A follower stays bound until the epoch ends, the leader says after the offer that it is awake
//     or leads no more, or a later term has a leader or a transfer. It then keeps the promise made
//     so far. Other messages only make it ask the leader to wake.
//   - lease_until is on disk once for the whole store, and every replica starts with it.
//
// Values are copied into a replica only when it is used (Sync), so an idle range costs nothing. If
// many ranges must wake at once, as after a failure or a restart, those that are needed go first
// and the others follow at a bounded rate.
//
// The methods that take a record may be called from its shard, the others from exclusive work.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <set>
#include <string_view>
#include <vector>

#include "absl/synchronization/mutex.h"
#include "kv/store/raft/store_heartbeats.h"
#include "kv/store/store_parts.h"

namespace steno::store {

class Quiescer {
 public:
  // `has_work`: whether a background job needs the range's ticks.
  Quiescer(const StoreParts& parts, Rng rng, std::function<bool(kv::RangeId)> has_work);

  // Call it once the store's replicas are loaded.
  void Start();
  void Tick();
  void OnHeartbeat(kv::NodeId from, std::string_view bytes);

  // Brings a quiescent replica's lease or promise up to date.
  void Sync(RangeRecord* record);
  void Wake(RangeRecord* record);
  // Call these before a message reaches the replica, and before its Ready is acted on.
  void BeforeStep(RangeRecord* record, const raft::Message& message);
  void OnReady(RangeRecord* record, const raft::Ready& ready);
  // Call these around a client's request.
  void BeforeRequest(RangeRecord* record);
  void AfterRequest(RangeRecord* record);
  // Call it before the range's replica is removed.
  void Forget(kv::RangeId range);

  // The next few ranges in turn, so that background jobs reach the quiescent ones. Once a second.
  std::vector<kv::RangeId> NextToVisit();

  // The lease_until that this store has on disk for all its quiescent leaders.
  kv::Timestamp own_lease_until() const;
  // Returns the ranges that have quiesced, woken or gone since the last call, and the quiescent
  // leaders of which more than one follower may lack a lease_until of `ts`.
  std::set<kv::RangeId> TakeRangesToCheck(kv::Timestamp ts);

 private:
  bool MayLead() const;
  bool IsIdle(const range::Replica& replica) const;
  void MaybeQuiesce(RangeRecord* record, int64_t now_ns);
  void SendHeartbeats(int64_t now_ns);
  void OnRequest(kv::NodeId from, const StoreHeartbeat& request);
  bool Accept(const QuiesceOffer& offer, const StoreHeartbeat& request,
              const std::shared_ptr<const Support>& support);
  void OnAnswer(kv::NodeId from, const StoreHeartbeat& answer);
  void WakeFollowersOf(const Support* support);
  void WakeSoon(kv::RangeId range);

  const StoreParts& parts_;
  const std::function<bool(kv::RangeId)> has_work_;
  StoreHeartbeats heartbeats_;
  uint64_t lease_until_ = 0;  // that this store asks for
  int64_t next_heartbeat_ns_ = 0;
  uint64_t version_ = 1;  // grows when a Support or a Credit may have
  bool may_lead_ = true;
  // Ranges that wake at a bounded rate, and their `since_ns` at the time.
  std::deque<std::pair<kv::RangeId, int64_t>> waking_;
  kv::RangeId visited_;
  std::set<kv::RangeId> changed_;
  // Shards hold it to change changed_, heartbeats_ and the list of awake replicas.
  absl::Mutex shards_mu_;
};

}  // namespace steno::store
