// Operator: the changes that a person makes to a simulated cluster, as faults of the nemesis. Each
// returns what it did, or an empty string if it could do nothing now. Thread-compatible.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "base/rng.h"
#include "sim/cluster.h"

namespace steno::sim {

// Keys of tables that have a version in the engine.
std::vector<kv::Key> RowsOf(const storage::Engine& engine);
// Returns how many versions, deletions included, the engine holds in the span.
int64_t CountVersions(const storage::Engine& engine, const kv::Span& span);

class Operator {
 public:
  Operator(SimCluster* cluster, Rng rng) : cluster_(cluster), rng_(rng) {}

  std::string Join();
  std::string Decommission();
  std::string Unsplit();
  std::string Corrupt();
  // Whether every range keeps a quorum without `nodes`, in every configuration that any of its
  // replicas may use, and enough nodes remain for those that are being decommissioned.
  bool CanLose(const std::set<int>& nodes) const;

 private:
  // A random node; -1 if that one is down.
  int AnyRunning();
  // With `regions`, the departure of any node may leave a range too few replicas for an audit.
  bool KeepsNodesForAudit() const { return has_corrupted_ && cluster_->options().regions; }

  SimCluster* const cluster_;
  Rng rng_;
  std::set<int> leaving_;
  bool has_corrupted_ = false;
};

}  // namespace steno::sim
