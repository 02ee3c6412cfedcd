// PlacementPolicy: what the catalog and the operators ask of ranges: their goals, how many replicas
// each has, and which boundaries must exist or may go. It connects SQL's tables with the planner,
// which knows only keys. Thread-compatible.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "kv/api/placement_records.h"
#include "kv/cluster/goal_policy.h"
#include "kv/cluster/range_table.h"
#include "kv/txn/commit/replication_factors.h"

namespace steno::server {

// Apart from the PlacementPolicy, because it is cheap to read and DDL waits for it.
struct TablespacePolicy {
  // `now_ns`: the monotonic time before the read.
  static Task<kv::KvResult<TablespacePolicy>> Read(kv::Db* db, int64_t now_ns);

  cluster::GoalPolicy goals;
  int64_t read_ns = 0;
};

struct PlacementPolicy {
  struct Context {
    // Nodes that are neither lost nor leaving, and how many of them answer.
    size_t nodes = 0;
    size_t reachable_nodes = 0;
    std::vector<std::string> localities = {};  // of `nodes`
    kv::Timestamp now;
    int64_t merge_after_us = 0;
  };
  // What the caller has to do for the policy, besides the planner's orders.
  struct Chores {
    std::map<kv::RangeId, std::vector<kv::Key>> splits;
    kv::BoundaryRecords obsolete;
    std::vector<kv::TablespaceId> dropped;
    std::set<kv::TablespaceId> orphans;  // see GoalPolicy::OrphanOf
  };

  // Also publishes `factors` if they have changed. `now_ns`: the monotonic time before the read.
  static Task<kv::KvResult<PlacementPolicy>> Read(kv::Db* db, int64_t now_ns);
  // Sets the goal and the factor of each range, and whether it is mergeable.
  Chores Apply(const Context& context, const TablespacePolicy& tablespaces,
               cluster::RangeTable* table) const;

  // The key prefixes of all indexes of user tables.
  std::set<kv::Key, std::less<>> indexes;
  // The tables that have num_replicas, and their sequences.
  txn::FactorSpans factors;
  // The tables whose num_replicas is 3. That sets them apart only where a goal asks for more.
  txn::FactorSpans three_replicas;
  kv::BoundaryRecords boundaries;
  int64_t read_ns = 0;

 private:
  std::set<kv::Key, std::less<>> RequiredBoundaries(const cluster::GoalPolicy& goals) const;
  uint32_t FactorOf(const cluster::RangeFacts& range, const Context& context) const;
  bool IsInDroppedIndex(kv::KeyView key) const;
  void AddRecordChores(const Context& context, const cluster::RangeTable& table,
                       Chores* chores) const;
};

}  // namespace steno::server
