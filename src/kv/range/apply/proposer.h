// Proposer: puts a leader's commands into the Raft log, and keeps changes of the descriptor from
// overlapping. Thread-compatible.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "kv/range/apply/admin_command.h"
#include "kv/range/replica_parts.h"

namespace steno::range {

class Proposer {
 public:
  explicit Proposer(const ReplicaParts& parts) : parts_(parts) {}

  // Proposes the encoded command of a client's request.
  raft::ProposeResult Propose(std::string payload);
  // See Replica.
  std::optional<uint64_t> ProposeCommand(const storage::WriteBatch& command);

  // These return false if the change is not possible now.
  // Proposes the next descriptor with its Raft configuration change.
  bool ProposeReplicaChange(std::vector<raft::ConfChangeStep> steps, const RangeDescriptor& after);
  // Raises the generation, sets the replication factor, and thaws a frozen range.
  bool ProposeNextGeneration(uint32_t replication_factor);
  // `after` has the generation, keys and replicas of the present descriptor, and another goal.
  bool ProposeGoal(RangeDescriptor after);
  // REQUIRES: the replica is idle.
  bool ProposeFreeze(kv::RangeId left, uint64_t left_generation);
  // REQUIRES: every replica of `right` has flushed that descriptor.
  bool ProposeMerge(const RangeDescriptor& right);
  bool ProposeChecksum(uint64_t audit);

  // Returns why the range cannot be split there, now or at all.
  std::optional<kv::Refusal> CheckSplit(const kv::SplitRequest& request, kv::Timestamp sent) const;
  std::string EncodeSplit(const kv::SplitRequest& request) const;
  void OnSplitProposed(uint64_t index) { descriptor_change_ = split_ = index; }
  // Whether a split that this leader proposed has yet to be applied.
  bool splits() const { return parts_.raft.applied() < split_; }

  void OnLeadershipChanged() { descriptor_change_ = split_ = 0; }

 private:
  bool MayChangeDescriptor() const;
  bool ProposeAdmin(const AdminCommand& command);

  const ReplicaParts& parts_;
  // The log indexes of this leader's latest descriptor change and split.
  uint64_t descriptor_change_ = 0;
  uint64_t split_ = 0;
};

}  // namespace steno::range
