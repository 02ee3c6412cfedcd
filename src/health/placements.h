// The ranges of a ClusterHealth by tablespace, and the problems of their placement in words, for
// `steno node status` and the console. Pure.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "health/health.h"

namespace steno::health {

// It may lack any, since the catalog can be out of reach.
using TablespaceNames = std::map<kv::TablespaceId, std::string>;

// The ids whose names the functions below can use. Not all of them need be tablespaces.
std::set<kv::TablespaceId> TablespacesToName(const ClusterHealth& health);

// The ranges that have a goal or a violation, by the name of their tablespace, or else its OID.
std::map<std::string, std::vector<const RangeHealth*>> PlacedRanges(const ClusterHealth& health,
                                                                    const TablespaceNames& names);

struct PlacementProblem {
  // It begins with "placement of" or "decommissioning of", and contains no keys.
  std::string what;
  std::string remedy;
};

// One for each kind of violation and goal, the most serious first, however many ranges and
// tablespaces share them. Then one for each node and `regions` that keep it from leaving.
std::vector<PlacementProblem> FindPlacementProblems(const ClusterHealth& health,
                                                    const TablespaceNames& names);

}  // namespace steno::health
