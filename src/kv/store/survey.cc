#include "kv/store/survey.h"

#include <algorithm>
#include <utility>

#include "kv/cluster/clock_monitor.h"
#include "kv/store/range_status.h"

namespace steno::store {
namespace {

constexpr int64_t kBusyPeriodPerReplicaNs = 1'000'000;
constexpr int64_t kBusyPeriodNsMax = 2'000'000'000;
constexpr int64_t kCalmPeriodPerReplicaNs = 5'000'000;
// Until a follower's silence, or its return, shows in all views.
constexpr int64_t kCalmAfterNs = 5'000'000'000;

}  // namespace

ClusterView Survey::ViewOfCluster() const {
  return {.self = parts_.options.node,
          .peers = parts_.options.messenger->Peers(),
          .now_ns = parts_.NowNs(),
          .started_ns = started_ns_,
          .region = std::string(kv::RegionOf(parts_.options.locality))};
}

bool Survey::IsDue(const ClusterView& cluster) {
  std::vector<kv::NodeId> live;
  for (const auto& [peer, status] : cluster.peers) {
    if (status.alive) live.push_back(peer);
  }
  const ReplicaSet& replicas = parts_.replicas;
  if (live != live_peers_ || !replicas.awake().empty() ||
      replicas.all().size() != counts_.replicas) {
    changed_ns_ = cluster.now_ns;
  }
  live_peers_ = std::move(live);
  const int64_t count = std::ssize(replicas.all());
  const int64_t period_ns = cluster.now_ns - changed_ns_ < kCalmAfterNs
                                ? std::min(count * kBusyPeriodPerReplicaNs, kBusyPeriodNsMax)
                                : count * kCalmPeriodPerReplicaNs;
  return cluster.now_ns - passed_ns_ >= period_ns;
}

void Survey::Pass(const ClusterView& cluster) {
  passed_ns_ = cluster.now_ns;
  const std::vector<range::Replica*>& all = parts_.replicas.all();
  state_ = {};
  std::vector<range::RangeView> views;
  views.reserve(all.size());
  for (range::Replica* replica : all) {
    quiescer_->Sync(&parts_.replicas.RecordOf(replica->range()));
    const range::RangeView& view = views.emplace_back(replica->View());
    if (!view.leads) continue;
    state_.leads.load += balancer_->LoadOf(view.range);
    agent_->Observe(replica, /*measures=*/false);
  }
  parts_.options.messenger->SetReplicaNodes(NodesOfLedRanges(views));
  counts_ = Summarize(views, cluster, &state_);
  parts_.options.clock_monitor->SetHasReplica(state_.has_replica);
  gc_queue_->CountGarbage();
}

void Survey::Tick(const ClusterView& cluster) {
  if (IsDue(cluster)) Pass(cluster);
  StoreHealth& health = parts_.health;
  state_.disk_full = health.disk_space().full();
  const Impairment& impairment = health.impairment();
  state_.declines_leases = health.IsLogSlow() || impairment.sheds_leases();
  state_.strained = impairment.is_strained();
  state_.disk_slow = impairment.has_slow_disk();
  state_.lossy_peers = impairment.lossy_peers();
  state_.long_keys_full = !parts_.options.engine->TakesLongKeys();
  state_.draining = health.draining();
  state_.damaged = health.damage_watch().damaged();
  state_.clock_bad = !health.CheckServing().ok();
  counts_.quiescent =
      static_cast<uint32_t>(parts_.replicas.all().size() - parts_.replicas.awake().size());
  published_.Publish(state_, counts_);
}

}  // namespace steno::store
