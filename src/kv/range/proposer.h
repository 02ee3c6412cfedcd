// Proposer: puts a leader's commands into the Raft log, and keeps changes of the descriptor from
// overlapping. Thread-compatible.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "kv/range/replica_parts.h"

namespace steno::range {

class Proposer {
 public:
  explicit Proposer(const ReplicaParts& parts) : parts_(parts) {}

  // Proposes the encoded command of a client's request.
  raft::ProposeResult Propose(std::string payload);
  // See Replica for these two.
  std::optional<uint64_t> ProposeCommand(const storage::WriteBatch& command);
  bool ProposeReplicaChange(std::vector<raft::ConfChangeStep> steps, const RangeDescriptor& after);

  // Returns why the range cannot be split there, now or at all.
  std::optional<kv::Refusal> CheckSplit(const kv::SplitRequest& request) const;
  std::string EncodeSplit(const kv::SplitRequest& request) const;
  void OnSplitProposed(uint64_t index) { descriptor_change_ = split_ = index; }
  // Whether a split that this leader proposed has yet to be applied.
  bool splits() const { return parts_.raft.applied() < split_; }

  void OnLeadershipChanged() { descriptor_change_ = split_ = 0; }

 private:
  const ReplicaParts& parts_;
  // The log indexes of this leader's latest descriptor change and split.
  uint64_t descriptor_change_ = 0;
  uint64_t split_ = 0;
};

}  // namespace steno::range
