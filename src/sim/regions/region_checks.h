// RegionChecks: what a run with regions checks beyond the others. Thread-compatible.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "kv/api/tablespace_records.h"
#include "sim/cluster.h"
#include "sim/regions/domicile_watch.h"
#include "sim/regions/quorum_check.h"
#include "sim/scheduler.h"

namespace steno::sim {

class RegionChecks {
 public:
  // All three outlive it.
  RegionChecks(SimScheduler* scheduler, SimNetwork* network, SimCluster* cluster,
               const std::function<void(std::string)>& on_violation)
      : scheduler_(scheduler),
        cluster_(cluster),
        on_violation_(on_violation),
        watch_(network, cluster, on_violation) {}

  DomicileWatch& watch() { return watch_; }
  // From now on, looks at engines and quorums several times a second.
  void Start();
  // Every range carries its tablespace's goal and meets it if the nodes can, with its lease at
  // home, and dropped tablespaces are forgotten; else what is wrong at the deadline.
  std::vector<std::string> WaitForGoals(int64_t deadline_ns);

 private:
  QuorumCheck::Leaders Leaders();
  std::vector<std::string> FindMisplaced(const kv::TablespaceRecords& records, Counters* counters);

  SimScheduler* const scheduler_;
  SimCluster* const cluster_;
  const std::function<void(std::string)> on_violation_;
  DomicileWatch watch_;
  QuorumCheck quorums_;
};

}  // namespace steno::sim
