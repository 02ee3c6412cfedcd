// Layout: the planner's working copy of the cluster, as it will be once all moves in flight and all
// orders so far have ended. Internal to the planner.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <string>
#include <tuple>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "absl/container/inlined_vector.h"
#include "kv/cluster/planner.h"

namespace steno::cluster {

// What is balanced, in order of priority.
enum Measure : uint8_t { kLoad, kBytes, kCount, kMeasures };
using Weights = std::array<int64_t, kMeasures>;

class Layout {
 public:
  // Replicas leave a disk that is fuller than this, and go only to disks well below it.
  static constexpr uint32_t kDiskPercentMax = 85;
  static constexpr uint32_t kDiskPercentToFill = 80;
  // Learners on one node. Repairs may use all slots, other moves half of them.
  static constexpr int kRepairSlots = 8;
  static constexpr int kMoveSlots = 4;
  // Weights count smaller amounts as nothing, so that small, idle ranges can always move.
  static constexpr int64_t kLoadUnit = 10;
  static constexpr int64_t kBytesUnit = 1 << 20;

  struct Range;
  struct Node {
    NodeFacts facts;
    size_t zone = 0;  // the same for equal localities
    std::string region = {};
    // The same for nodes that are lost together, by what a goal wants to survive.
    size_t zone_domain = 0;
    size_t region_domain = 0;
    Weights total = {};  // of its voters
    int64_t non_voters = 0;
    int64_t expected_bytes = 0;  // the sum over its ranges
    int learners = 0;
    std::vector<Range*> ranges = {};

    bool IsHealthy() const { return facts.reachable && !facts.leaving && !facts.damaged; }
    bool IsEligible() const { return IsHealthy() && facts.accepts; }
    // Whether to move a replica here that could as well stay where it is.
    bool HasRoom() const {
      return IsEligible() && facts.disk_percent < kDiskPercentToFill && learners < kMoveSlots;
    }
  };
  struct Range {
    const RangeFacts* facts = nullptr;
    absl::InlinedVector<Node*, 3> voters = {};
    std::vector<Node*> non_voters = {};
    Weights weights = {};
    // What a load has announced beyond the bytes in `weights`.
    int64_t expected_bytes = 0;
    // It is changing, has an order, has no reachable leader, cannot commit, or backs off.
    bool busy = false;

    const range::RangeDescriptor& descriptor() const { return facts->descriptor(); }
    const kv::PlacementGoal& goal() const { return descriptor().goal; }
    // Whether the node may have any replica of it, in any circumstances.
    bool MayHold(const Node* node) const { return goal().Allows(node->region); }
    // Every step asks this before it gives the node a replica.
    bool MayAdd(const Node* node) const { return MayHold(node) && !Has(node); }
    // Whether the node has a voter.
    bool Has(const Node* node) const;
    bool HasNonVoter(const Node* node) const;
    // Whether, with a voter on `node` and none on `without`, the quorum would outlast the zone or
    // region of `node`. True if the goal does not ask for that.
    bool SurvivesWith(const Node* node, const Node* without) const;
    bool Lags(const Node* node) const;
    raft::ReplicaId ReplicaOn(const Node* node) const;
    // Whether it is idle, and has its number of voters, all allowed, healthy and up to date.
    bool IsStable() const;
  };

  explicit Layout(const PlannerInput& input);

  std::vector<Node>& nodes() { return nodes_; }
  std::vector<Range>& ranges() { return ranges_; }
  // Null if no descriptor or report names it.
  Node* Find(kv::NodeId id);

  // What a voter on `node` is worth beside the range's voters other than `without`. In order of
  // weight: it is allowed, it helps to survive, the home lacks it, and it is far from them. This is
  // the gain in one score of the whole set of voters, so moves with a gain cannot go in a circle.
  int64_t Spread(const Range& range, const Node* node, const Node* without) const;
  // How much better the range is placed if `to` replaces `from`; negative if worse.
  int64_t SpreadGain(const Range& range, const Node* from, const Node* to) const {
    return Spread(range, to, from) - Spread(range, from, from);
  }
  // Whether such a gain is for an option of the goal, and not only for distance.
  static bool IsGainForGoal(int64_t gain);
  // Whether no set of as many eligible nodes is placed better.
  bool IsBestSpread(const Range& range);

  // Each of these adds an order, and makes the range busy. `from` may be null.
  void Move(Range* range, Node* from, Node* to, const char* reason);
  void Remove(Range* range, raft::ReplicaId replica, const char* reason);
  // `from`, if not null, has the non-voter that leaves in the same change.
  void AddNonVoter(Range* range, Node* from, Node* to, const char* reason);
  void Give(Range* range, Order order, const char* reason);
  // Makes the last order, which adds or removes a replica of `range`, do the same on `node`.
  void AddPartner(const Range& range, Node* node);

  void NotePlaced(const Range& range) { plan_.placed.push_back(range.descriptor().span.start); }
  Plan TakePlan() { return std::move(plan_); }

 private:
  void AddNodes(const PlannerInput& input);
  void AddRange(const RangeFacts& facts, const ExpectedLoads& loads);
  static void Count(const Range& range, Node* node, int64_t sign);
  int64_t BestSpread(const Range& range);

  std::vector<Node> nodes_;
  absl::flat_hash_map<kv::NodeId, size_t> node_index_;
  std::vector<std::vector<int64_t>> zone_distance_;
  // By encoded goal, factor and number of voters.
  std::map<std::tuple<std::string, uint32_t, size_t>, int64_t> best_spread_;
  std::vector<Range> ranges_;
  Plan plan_;
};

// The planner's steps, in goals.cc, repair.cc, non_voters.cc, loads.cc, merges.cc and balance.cc.
void PlanGoals(Layout* layout);
void PlanRepairs(Layout* layout);
void PlanSpread(Layout* layout);
void RelieveDisks(Layout* layout);
void DropNonVoters(Layout* layout);
void AddNonVoters(Layout* layout);
void PlanLoads(Layout* layout, const PlannerInput& input);
void FinishMerges(Layout* layout, kv::Timestamp now);
void StartMerges(Layout* layout, uint64_t merged_bytes_max);
void PlanBalance(Layout* layout);

}  // namespace steno::cluster
