// PlacementPolicy: what the catalog and the operators ask of ranges: how many replicas each has,
// and which boundaries must exist or may go. It connects SQL's tables with the planner, which knows
// only keys. Thread-compatible.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "kv/api/placement_records.h"
#include "kv/cluster/range_table.h"
#include "kv/txn/commit/replication_factors.h"

namespace steno::server {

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
  };

  // Also publishes `factors` if they have changed. `now_ns`: the monotonic time before the read.
  static Task<kv::KvResult<PlacementPolicy>> Read(kv::Db* db, int64_t now_ns);
  // Sets the factor of each range, and whether it is mergeable.
  Chores Apply(const Context& context, cluster::RangeTable* table) const;

  // The key prefixes of all indexes of user tables.
  std::set<kv::Key, std::less<>> indexes;
  // The tables that have num_replicas, and their sequences.
  txn::FactorSpans factors;
  kv::BoundaryRecords boundaries;
  int64_t read_ns = 0;

 private:
  uint32_t FactorOf(const range::RangeDescriptor& range, const Context& context) const;
  bool IsInDroppedIndex(kv::KeyView key) const;
  void AddRecordChores(const Context& context, const cluster::RangeTable& table,
                       Chores* chores) const;
};

}  // namespace steno::server
