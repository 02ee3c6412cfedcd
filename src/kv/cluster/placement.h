// Membership changes of one range, as pure functions of its descriptor.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "kv/raft/confchange/confchange.h"
#include "kv/range/descriptor.h"

namespace steno::cluster {

inline constexpr int kReplicationFactor = 3;

inline constexpr int kReplicationFactorMax = 9;

inline uint32_t FactorOf(const range::RangeDescriptor& descriptor) {
  return descriptor.replication_factor != 0 ? descriptor.replication_factor : kReplicationFactor;
}
// Whether three replicas on nodes with these localities can survive the loss of any one location of
// some tier, and five cannot.
bool AreFiveLessSafeThanThree(const std::vector<std::string>& localities);
// "region=r" and "region=r,zone=a" for the latter.
std::vector<std::string_view> LocationsOf(std::string_view locality);
// While nodes are restarted one by one with their region, "zone=a" is the same place as
// "region=r,zone=a". Puts a region before each locality that begins with its zone: the only one
// that has such a zone, or else the only one of all. That is a guess, good for distances alone.
// A region that is named after its zone becomes the first tier.
std::vector<std::string> WithLikelyRegions(std::vector<std::string> localities);
// Replicas that vote.
uint32_t CountVoters(const range::RangeDescriptor& descriptor);
// Whether a move is adding or removing a voter.
bool IsMoving(const range::RangeDescriptor& descriptor);
// As many voters as there should be, and no move.
bool IsFullyReplicated(const range::RangeDescriptor& descriptor);

// Voters of a range: one should be there for each that the descriptor has, and for each of the
// cluster's `nodes` up to its replication factor. Those in `current` are up to date.
struct VoterCount {
  uint32_t current = 0;
  uint32_t wanted = 0;
  uint32_t missing() const { return wanted - current; }
};
VoterCount CountCurrentVoters(const range::RangeDescriptor& descriptor,
                              const std::set<raft::ReplicaId>& current, size_t nodes);

// A membership change. The descriptor after the change travels with it.
struct ReplicaChange {
  std::vector<raft::ConfChangeStep> steps;
  range::RangeDescriptor after;
};

// The steps of a move: add a learner, then promote it as the voter that it replaces leaves.
// `partner`, if valid, is a second node whose replica joins or leaves in the same change.
// A non-voter on either node becomes the learner, and keeps its data.
ReplicaChange WithLearner(const range::RangeDescriptor& descriptor, kv::NodeId node,
                          raft::ReplicaId replaces, kv::NodeId partner = {});
ReplicaChange WithLearnersPromoted(const range::RangeDescriptor& descriptor);
ReplicaChange WithoutReplica(const range::RangeDescriptor& descriptor, raft::ReplicaId id,
                             kv::NodeId partner = {});
// If `replaces` is a non-voter, it leaves at once. REQUIRES: `node` has no replica.
ReplicaChange WithNonVoter(const range::RangeDescriptor& descriptor, kv::NodeId node,
                           raft::ReplicaId replaces);
// Takes the goal from `fields`, which is Order::other of kSetGoal. Returns false if that is older
// than the descriptor's: a planner that has been replaced may not know it yet.
bool SetGoal(const range::RangeDescriptor& fields, range::RangeDescriptor* descriptor);

}  // namespace steno::cluster
