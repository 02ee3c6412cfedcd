// What must hold for the ranges of a cluster with regions, once it is at rest. Pure functions.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>

#include "kv/api/placement_goal.h"
#include "kv/range/descriptor.h"

namespace steno::sim {

// See SimCluster::Staying.
using StayingNodes = std::map<kv::NodeId, std::string>;

// Whether the goal's regions have too few nodes for the range. It then keeps voters on nodes that
// are lost, leaving or outside.
bool LacksNodes(const range::RangeDescriptor& descriptor, const StayingNodes& nodes);
// Whether the range has all the voters that it can get, and no change is running. `holders` have
// a replica with this descriptor.
bool HasItsReplicas(const range::RangeDescriptor& descriptor, const std::set<kv::NodeId>& holders,
                    const StayingNodes& nodes);
bool CanMeet(const kv::PlacementGoal& goal, const StayingNodes& nodes);
// How the range differs from what `nodes` allow of `goal`, which is its tablespace's after Or(),
// or FirstRangeGoal.
std::optional<std::string> WhyMisplaced(const range::RangeDescriptor& descriptor, kv::NodeId leader,
                                        const kv::PlacementGoal& goal, const StayingNodes& nodes);

}  // namespace steno::sim
