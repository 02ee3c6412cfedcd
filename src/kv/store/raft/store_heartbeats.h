// StoreHeartbeats: one heartbeat between two stores that stands for those of all ranges that are
// quiescent between them. quiescer.h has the rules; this class knows no replicas.
//
//   leader's store ── life, sent_at, lease_until, offers, releases ──► follower's store
//                  ◄── epoch, sent_at, lease_until on disk, accepted, to wake ──
//
// The follower's store promises to elect nobody for a lease's duration after each heartbeat. If the
// promise runs out, or the leader's store restarts, the epoch ends. Thread-compatible.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "absl/functional/function_ref.h"
#include "base/rng.h"
#include "kv/store/raft/quiescence.h"

namespace steno::store {

// Asks a follower to become quiescent, if its log ends at `index` of `term`.
struct QuiesceOffer {
  kv::RangeId range;
  raft::ReplicaId leader;
  raft::ReplicaId follower;
  uint64_t term = 0;
  uint64_t index = 0;
};

struct StoreHeartbeat {
  bool is_answer = false;
  uint64_t life = 0;  // of the leader's store
  int64_t sent_at_ns = 0;
  uint64_t lease_until = 0;
  uint64_t epoch = 0;  // answers only
  // A request's offers, or those of them that the answer accepts.
  std::vector<QuiesceOffer> offers = {};
  // A request: ranges that the sender does not lead quiescently. An answer: ranges to wake.
  std::vector<kv::RangeId> ranges = {};

  std::string Encode() const;
  static std::optional<StoreHeartbeat> Decode(std::string_view bytes);
};

class StoreHeartbeats {
 public:
  // What a leader's store keeps for a follower's store.
  struct Follower {
    std::set<kv::RangeId> quiescent;
    std::set<kv::RangeId> unconfirmed;  // of these
    std::set<kv::RangeId> to_release;
    std::shared_ptr<Credit> credit = std::make_shared<Credit>();
    int64_t answered_ns = 0;
    bool silent = false;
    bool late = false;  // its newest answer is too old to extend a lease
  };

  explicit StoreHeartbeats(Rng rng) : life_(rng.Next()), last_epoch_(rng.Next() >> 1) {}

  // --- As the leader's store ---
  uint64_t life() const { return life_; }
  std::map<kv::NodeId, Follower>& followers() { return followers_; }
  // Returns null if the answer is outdated. A new epoch makes all ranges unconfirmed.
  Follower* OnAnswer(kv::NodeId from, const StoreHeartbeat& answer, int64_t now_ns);

  // --- As the follower's store ---
  // Extends the promise. If that needs a new epoch, calls `on_ended` with the old one.
  std::shared_ptr<const Support> OnRequest(kv::NodeId from, const StoreHeartbeat& request,
                                           int64_t now_ns,
                                           absl::FunctionRef<void(const Support*)> on_ended);
  void EndLapsedEpochs(int64_t now_ns, absl::FunctionRef<void(const Support*)> on_ended);
  // The next answer asks `leader` to wake or release the range.
  void AskToWake(kv::NodeId leader, kv::RangeId range);
  std::vector<kv::RangeId> TakeWakeRequests(kv::NodeId leader);

 private:
  struct Leader {
    uint64_t life = 0;
    std::shared_ptr<Support> support;
    std::set<kv::RangeId> to_wake;
  };

  const uint64_t life_;
  uint64_t last_epoch_;
  std::map<kv::NodeId, Follower> followers_;
  std::map<kv::NodeId, Leader> leaders_;
};

}  // namespace steno::store
