// PlacementAgent: the store's side of the planner (kv/cluster/reports.h). It carries out orders,
// finishes moves, and reports the ranges that this store leads. On the store's strand.
#pragma once

#include <cstdint>
#include <functional>
#include <map>

#include "kv/cluster/reports.h"
#include "kv/store/policies/checksummer.h"
#include "kv/store/policies/load_balancer.h"
#include "kv/store/policies/replication.h"
#include "kv/store/raft/quiescer.h"
#include "kv/store/replicas/replica_lifecycle.h"

namespace steno::store {

class PlacementAgent {
 public:
  // All outlive it. `flush` starts a flush of the engine.
  PlacementAgent(const StoreParts& parts, ReplicaLifecycle* lifecycle, Quiescer* quiescer,
                 const LoadBalancer* balancer, std::function<void()> flush, uint64_t life);

  cluster::StoreReport Exchange(const cluster::PlannerRequest& request);
  // Updates the range's report. If `measures`, also its size.
  void Observe(range::Replica* replica, bool measures);
  // Proposes the next membership change that needs no order, if there is one. Call it every tick.
  void Replicate(range::Replica* replica, bool maintenance_is_due, const ClusterView& cluster);
  void OnAdminCommand(kv::RangeId range, const range::AdminCommand& command, uint64_t index);
  // Call it before the range's replica is removed.
  void Forget(kv::RangeId range) {
    led_.erase(range);
    removals_.erase(range);
    freezes_.erase(range);
  }

 private:
  struct Led {
    cluster::RangeReport report;
    uint64_t version = 0;
    int64_t measure_at_ns = 0;
  };
  struct WaitingOrder {
    cluster::Order order;
    int64_t ordered_ns = 0;
  };

  void ContinueRemoval(range::Replica* replica);
  void ContinueFreeze(range::Replica* replica);
  void Execute(const cluster::Order& order);
  void AddReplica(range::Replica* replica, const range::RangeDescriptor& descriptor,
                  const cluster::Order& order);
  void AddReplicas(cluster::StoreReport* report);

  const StoreParts& parts_;
  ReplicaLifecycle* const lifecycle_;
  Quiescer* const quiescer_;
  const LoadBalancer* const balancer_;
  const std::function<void()> flush_;
  const uint64_t life_;
  Checksummer checksummer_{parts_};
  std::map<kv::RangeId, Led> led_;
  // These wait until the voters that would remain have shown that they are alive.
  std::map<kv::RangeId, WaitingOrder> removals_;
  // These wait until the range is idle.
  std::map<kv::RangeId, WaitingOrder> freezes_;
  uint64_t version_ = 0;
  size_t next_held_ = 0;
};

}  // namespace steno::store
