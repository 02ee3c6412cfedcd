#include "sim/regions/quorum_check.h"

#include <fmt/format.h>

#include <algorithm>

#include "kv/cluster/placement.h"

namespace steno::sim {

std::vector<std::string> QuorumCheck::Look(const Leaders& leaders, LastIndex last_index) {
  std::vector<std::string> violations;
  const auto earlier = std::exchange(seen_, {});
  for (const store::RangeStatus& status : leaders) {
    const range::RangeDescriptor& descriptor = status.descriptor;
    if (std::ranges::none_of(descriptor.replicas, &range::ReplicaDescriptor::non_voter)) continue;
    const range::ReplicaDescriptor* const own = descriptor.FindNode(status.leader_node);
    if (own != nullptr && own->non_voter) {
      violations.push_back("a non-voter leads " + descriptor.ToString());
    }
    if (cluster::IsMoving(descriptor) || descriptor.frozen.has_value()) continue;
    const std::pair key(status.range, status.term);
    seen_[key] = {.generation = descriptor.generation, .commit = status.commit};
    // Otherwise other voters may have committed the last entry that it has applied.
    const auto before = earlier.find(key);
    if (before == earlier.end() || before->second.generation != descriptor.generation ||
        status.applied <= before->second.commit) {
      continue;
    }
    ++commits_checked_;
    const auto may_have_it = [&](const range::ReplicaDescriptor& replica) {
      return replica.is_voter() &&
             last_index(replica.node, status.range).value_or(status.applied) >= status.applied;
    };
    const int64_t holders = std::ranges::count_if(descriptor.replicas, may_have_it);
    if (2 * holders > int64_t{cluster::CountVoters(descriptor)}) continue;
    violations.push_back(fmt::format("entry {} is committed with {} of the voters of {}",
                                     status.applied, holders, descriptor.ToString()));
  }
  return violations;
}

}  // namespace steno::sim
