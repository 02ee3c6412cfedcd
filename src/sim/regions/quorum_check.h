// QuorumCheck: checks that non-voters count for no quorum. None of them leads, and what a leader
// commits is in the logs of most voters. Thread-compatible.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/functional/function_ref.h"
#include "kv/store/range_status.h"

namespace steno::sim {

class QuorumCheck {
 public:
  // Each status has its own node as leader_node.
  using Leaders = std::vector<store::RangeStatus>;
  // The last index of a node's log of a range; nothing if that cannot be seen.
  using LastIndex = absl::FunctionRef<std::optional<uint64_t>(kv::NodeId, kv::RangeId)>;

  // Judges what was committed since the last call. Returns the violations.
  std::vector<std::string> Look(const Leaders& leaders, LastIndex last_index);
  uint64_t commits_checked() const { return commits_checked_; }

 private:
  struct Seen {
    uint64_t generation = 0;
    uint64_t commit = 0;
  };

  std::map<std::pair<kv::RangeId, uint64_t /*term*/>, Seen> seen_;
  uint64_t commits_checked_ = 0;
};

}  // namespace steno::sim
