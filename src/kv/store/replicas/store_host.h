// StoreHost: the store as one of its replicas sees it. Each replica has its own, so that the work
// that it defers is dropped if it is removed.
#pragma once

#include <atomic>
#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "kv/cluster/clock_monitor.h"
#include "kv/store/policies/gc_queue.h"
#include "kv/store/raft/raft_scheduler.h"
#include "kv/store/read_lease_broker.h"
#include "kv/store/store_parts.h"
#include "kv/store/time_closer.h"

namespace steno::store {

// What lets followers serve reads: historical ones, and fresh ones.
struct FollowerServices {
  TimeCloser closer;
  ReadLeaseBroker leases;
};

class StoreHost final : public range::ReplicaHost {
 public:
  struct Services {
    const StoreParts& parts;
    RaftScheduler& scheduler;
    GcQueue& gc_queue;
    FollowerServices& followers;
    mutable std::atomic<size_t> next_reader = 0;
    std::function<void(const kv::Span&)> reclaim;
    std::function<void(range::Split)> on_split;
    std::function<void(kv::RangeId, const range::AdminCommand&, uint64_t index)> on_admin_command;
  };

  // `services` outlive the host, and the work that it has started.
  StoreHost(const Services* services, ReplicaHandle replica)
      : services_(*services), replica_(replica) {}

  void RaftHasWork(kv::RangeId range) override { services_.scheduler.Wake(range); }
  void OnProposed(kv::RangeId range) override { services_.scheduler.OnProposed(range); }
  void RunLater(Work work) override;
  void RunBlocking(Work blocking, Work done) override;
  void RunRangeChange(Work blocking, Work done) override;
  void RunRead(Work blocking, Work done) override;
  void OnDiskFailure(const absl::Status& status) override { options().on_fatal(status); }
  void OnStateMissing(const absl::Status& status) override;
  absl::Status CheckServing() override { return health().CheckServing(replica_.range); }
  bool IsClockConfirmed() override { return health().IsClockConfirmed(); }
  absl::Status CheckWriting(range::Footprint footprint) override {
    return health().CheckWriting(footprint);
  }
  void OnCleared(const kv::Span& span) override;
  void OnVersionsChanged(kv::RangeId range, const mvcc::VersionChanges& changes) override {
    services_.gc_queue.OnApplied(range, changes);
  }
  void FindRanges(kv::BatchRequest request,
                  absl::AnyInvocable<void(std::vector<kv::RangeInfo>)> done) override {
    services_.parts.replicas.FindRanges(std::move(request), options().node, std::move(done));
  }
  void OnSplit(range::Split split) override;
  void OnAdminCommand(const range::AdminCommand& command, uint64_t index) override {
    services_.on_admin_command(replica_.range, command, index);
  }
  void OnLeftBehind(std::vector<kv::IntentInWay> intents) override;
  void OnIntentMet(const kv::IntentMet& met) override;
  void ExamineWait(kv::WaitExam exam, OnVerdict done) override;
  void RecallGap(const kv::GapId& gap, OnRecalled done) override;
  kv::Timestamp ClosedTime() override { return services_.followers.closer.closed(); }
  kv::Timestamp ClosedTimeAt(uint64_t applied) override {
    return services_.followers.closer.ClosedAt(replica_.range, applied);
  }
  void OnFollowerRead() override { services_.followers.closer.CountFollowerRead(); }
  bool IsInstallingSnapshot() override {
    return services_.parts.replicas.PhaseOf(replica_.range) != RangePhase::kActive;
  }
  void SendReadLease(kv::NodeId to, const range::ReadLeaseMessage& message) override {
    services_.followers.leases.Send(to, message);
  }
  int64_t RoundTripNs() override { return options().clock_monitor->FarthestRoundTripUs() * 1000; }
  bool Leaves() override { return health().draining(); }
  bool MayLead(kv::NodeId node) override;
  std::string RegionOf(kv::NodeId node) override { return options().messenger->RegionOf(node); }
  std::vector<kv::NodeId> SlowLinksOf(kv::NodeId node) override;
  bool TakesWrites(kv::NodeId node) override;
  bool RefusesLongKeys(kv::NodeId node) override;

 private:
  void RunOn(BlockingRunner* runner, Work blocking, Work done);
  const StoreOptions& options() const { return services_.parts.options; }
  StoreHealth& health() const { return services_.parts.health; }

  const Services& services_;
  const ReplicaHandle replica_;
};

}  // namespace steno::store
