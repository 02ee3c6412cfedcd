// GoalPolicy: the tablespace records as of one time, and what they ask of ranges. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "kv/api/tablespace_records.h"
#include "kv/cluster/planner.h"

namespace steno::cluster {

struct GoalPolicy {
  // The keys at which a range must begin.
  std::vector<kv::Key> Boundaries() const;
  // Sets the range's goal. The one in its descriptor stands if that is newer than the records, or
  // if the range has yet to be split.
  // A recovery may lose records or their last versions, so a range also keeps its regions until a
  // record is rewritten or, without a record, until its tablespace is known to be empty.
  void Assign(RangeFacts* range) const;
  // Returns the range's tablespace if that has no record, and may have had one with regions.
  std::optional<kv::TablespaceId> OrphanOf(const range::RangeDescriptor& range) const;

  kv::TablespaceRecords records = {};
  // Empty if the records may be long out of date. They then change no goal.
  kv::Timestamp read_at = {};
  // Where range 1 ends once any goal exists.
  kv::Key first_user_key = {};
  // The results of OrphanOf that are known to have no rows.
  std::set<kv::TablespaceId> empty_orphans = {};
  // As of `read_at`, so that a later planner never acts on an earlier format.
  ClusterFormat format = kNewestFormat;
};

std::vector<std::string> AllowedLocalities(const kv::PlacementGoal& goal,
                                           std::vector<std::string> localities);
// The number of voters for tables without num_replicas, given the nodes that can have one.
uint32_t DefaultFactorFor(const kv::PlacementGoal& goal,
                          const std::vector<std::string>& localities);

}  // namespace steno::cluster
