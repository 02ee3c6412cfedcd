// HealthCheck: compares what each node says of its health with what a client gets from it. Neither
// may contradict the other for long, whatever the faults are. Thread-compatible.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "sim/cluster.h"
#include "sim/scheduler.h"

namespace steno::sim {

class HealthCheck {
 public:
  // Both outlive it.
  HealthCheck(SimScheduler* scheduler, SimCluster* cluster)
      : scheduler_(scheduler), cluster_(cluster) {}

  // Does nothing more often than once a second. Returns the violations.
  std::vector<std::string> Look();

 private:
  // One life of a node, while it is not paused.
  struct Observed {
    uint64_t life = 0;
    bool is_reading = false;
    int64_t served_ns = 0;
    int64_t agreed_ns = 0;
  };

  static Task<void> Read(kv::Db* db, const SimScheduler* scheduler, std::shared_ptr<Observed> node);

  SimScheduler* const scheduler_;
  SimCluster* const cluster_;
  int64_t next_look_ns_ = 0;
  std::map<int, std::shared_ptr<Observed>> nodes_;
};

}  // namespace steno::sim
