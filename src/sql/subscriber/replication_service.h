// ReplicationService: a node's background work for logical replication.
//
// Every second it reads the replication records. It expires slots, starts a worker for each enabled
// subscription whose lease is free, and stops its workers whose subscription has changed. A worker
// copies the pending tables and then applies the stream. The lease only avoids wasted work:
// AdvanceSubscription is what makes each change apply exactly once.
//
// Thread-safe. To be destroyed the way a TaskScope is, before the session factory.
#pragma once

#include <atomic>
#include <map>
#include <memory>

#include "base/rng.h"
#include "sql/subscriber/job.h"

namespace steno::sql {

// As of the last reading.
struct ReplicationGauges {
  std::atomic<int64_t> slot_lag_us = 0;  // of the slot that lags most
  std::atomic<int64_t> slot_retention_us = 0;
  std::atomic<int64_t> lost_slots = 0;
  std::atomic<int64_t> failing_subscriptions = 0;
};

class ReplicationService {
 public:
  // Starts it.
  ReplicationService(const ReplicationEnv& env, SessionFactory* sessions,
                     WorkerProcesses* processes, Rng rng);

  const ReplicationGauges& gauges() const { return gauges_; }

 private:
  Task<void> Watch();
  Task<SqlStatus> Reconcile();
  Task<SqlStatus> StartWorker(DescriptorId subscription);

  const ReplicationEnv env_;
  SessionFactory* const sessions_;
  WorkerProcesses* const processes_;
  ReplicationGauges gauges_;
  // Only Watch uses these two.
  Rng rng_;
  std::map<DescriptorId, std::weak_ptr<SubscriptionJob>> jobs_;
  TaskScope scope_;
};

}  // namespace steno::sql
