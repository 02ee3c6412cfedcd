#include "kv/store/policies/placement_agent.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "base/log.h"
#include "kv/api/keys.h"
#include "kv/storage/mvcc_key.h"

namespace steno::store {
namespace {

// A replica that has heard from no leader for this long may have been removed.
constexpr int64_t kSuspectNs = 500'000'000;
constexpr size_t kSuspectsMax = 256;
constexpr size_t kHeldInTurn = 16;
// Smaller changes are not worth a report.
constexpr uint32_t kLoadStep = 10;
// An older order to freeze may name a left range that has changed, and would only cause a pause.
constexpr int64_t kFreezeOrderNs = 500'000'000;

cluster::HeldReplica HeldOf(const range::Replica& replica, kv::NodeId node) {
  return {.range = replica.range(),
          .id = replica.id(),
          .generation = LastGenerationOf(replica, node),
          .start = replica.descriptor().span.start};
}

bool HasFlushedDescriptor(const storage::Engine& engine, const range::RangeDescriptor& descriptor) {
  const auto read =
      engine.GetFlushed(storage::Cf::kLocal, kv::keys::RangeDescriptor(descriptor.id));
  return read.ok() && *read == descriptor.Encode();
}

// A node checks its region against these when it starts, before it replays its log.
bool HasFlushedRegions(const storage::Engine& engine, const range::RangeDescriptor& descriptor) {
  const auto read =
      engine.GetFlushed(storage::Cf::kLocal, kv::keys::RangeDescriptor(descriptor.id));
  if (!read.ok() || !read->has_value()) return false;
  const std::optional<range::RangeDescriptor> flushed = range::RangeDescriptor::Decode(**read);
  return flushed.has_value() && flushed->goal.regions == descriptor.goal.regions;
}

void Propose(range::Replica* replica, cluster::ReplicaChange change) {
  replica->proposer().ProposeReplicaChange(std::move(change.steps), change.after);
}

}  // namespace

PlacementAgent::PlacementAgent(const StoreParts& parts, ReplicaLifecycle* lifecycle,
                               Quiescer* quiescer, const LoadBalancer* balancer,
                               std::function<void()> flush, uint64_t life)
    : parts_(parts),
      lifecycle_(lifecycle),
      quiescer_(quiescer),
      balancer_(balancer),
      flush_(std::move(flush)),
      life_(life) {}

cluster::StoreReport PlacementAgent::Exchange(const cluster::PlannerRequest& request) {
  for (const cluster::Notice& notice : request.notices)
    lifecycle_->OnNotice(notice.range, notice.proof);
  for (const cluster::Order& order : request.orders) Execute(order);
  for (range::Replica* replica : parts_.replicas.awake()) Observe(replica, /*measures=*/false);

  const StoreOptions& options = parts_.options;
  const DiskSpace& disk = parts_.health.disk_space();
  const int64_t disk_bytes = options.disk_bytes ? options.disk_bytes() : 0;
  cluster::StoreReport report;
  report.life = life_;
  report.version = version_;
  report.locality = options.locality;
  report.accepts = !disk.full() && !parts_.health.draining() && parts_.health.CheckClock().ok();
  report.damaged = parts_.health.damage_watch().damaged();
  if (disk.full()) {
    report.disk_percent = 100;
  } else if (disk.free_bytes() < disk_bytes) {
    // The reserve may be a large part of a small disk.
    const int64_t usable_bytes = disk_bytes - options.reserve_bytes;
    report.disk_percent =
        static_cast<uint32_t>(100 * (disk_bytes - disk.free_bytes()) / usable_bytes);
  }
  report.audit = checksummer_.result().audit;
  report.checksum = checksummer_.result().checksum;
  const uint64_t known = request.life == life_ ? request.version : 0;
  if (known != version_) {
    for (const auto& [range, led] : led_) {
      if (led.version > known) report.led.push_back(led.report);
    }
  }
  AddReplicas(&report);
  return report;
}

void PlacementAgent::AddReplicas(cluster::StoreReport* report) {
  const int64_t now_ns = parts_.NowNs();
  for (range::Replica* replica : parts_.replicas.awake()) {
    if (!replica->initialized()) continue;
    const bool is_frozen = replica->descriptor().frozen.has_value();
    const bool is_silent =
        now_ns - parts_.replicas.RecordOf(replica->range()).heard_ns > kSuspectNs;
    if (report->held.size() < kSuspectsMax && (is_frozen || (is_silent && !replica->ServesNow()))) {
      report->held.push_back(HeldOf(*replica, parts_.options.node));
    }
    if (!is_frozen) continue;
    if (HasFlushedDescriptor(*parts_.options.engine, replica->descriptor())) {
      report->frozen.push_back(HeldOf(*replica, parts_.options.node));
    } else {
      flush_();
    }
  }
  // A quiescent follower does not notice that it was removed.
  const std::vector<range::Replica*>& all = parts_.replicas.all();
  for (size_t i = 0; i < std::min(all.size(), kHeldInTurn); ++i) {
    const range::Replica& replica = *all[next_held_++ % all.size()];
    if (!replica.initialized()) continue;
    report->held.push_back(HeldOf(replica, parts_.options.node));
    const bool is_confined = !replica.descriptor().goal.regions.empty();
    if (is_confined && !HasFlushedRegions(*parts_.options.engine, replica.descriptor())) flush_();
  }
  report->replicas = static_cast<uint32_t>(all.size());
}

void PlacementAgent::Observe(range::Replica* replica, bool measures) {
  const range::RangeView view = replica->View();
  if (!view.leads || !view.has_lease) return Forget(view.range);
  Led& led = led_[view.range];
  const kv::Span& span = view.descriptor->span;
  cluster::RangeReport report{.descriptor = *view.descriptor,
                              .term = view.term,
                              .bytes = led.report.bytes,
                              .load = balancer_->LoadOf(view.range) / kLoadStep * kLoadStep,
                              .gateway = balancer_->PreferredNodeOf(view.range),
                              .lagging = LaggingNodes(view, parts_.NowNs())};
  // Measuring walks the memtables, which takes a millisecond for a range that is being written.
  constexpr int64_t kPausePerMeasuringTime = 5'000;
  constexpr int64_t kPauseNsMax = 10'000'000'000;
  const int64_t now_ns = parts_.NowNs();
  if ((measures && now_ns >= led.measure_at_ns) || span != led.report.descriptor.span) {
    const uint64_t bytes = parts_.options.engine->ApproximateBytes(
        {storage::Cf::kData, storage::MvccBound(span.start), storage::MvccBound(span.end)});
    led.measure_at_ns =
        now_ns + std::min(kPauseNsMax, (parts_.NowNs() - now_ns) * kPausePerMeasuringTime);
    if (bytes > report.bytes + report.bytes / 16 || bytes < report.bytes - report.bytes / 16) {
      report.bytes = bytes;
    }
  }
  if (report != led.report) led = {std::move(report), ++version_, led.measure_at_ns};
}

void PlacementAgent::Execute(const cluster::Order& order) {
  using Kind = cluster::Order::Kind;
  RangeRecord* const record = parts_.replicas.FindRecord(order.range);
  if (record == nullptr || record->phase() != RangePhase::kActive) return;
  range::Replica* const replica = record->replica.get();
  range::RangeDescriptor descriptor = replica->descriptor();
  if (descriptor.generation != order.generation || !replica->View().leads) return;
  quiescer_->Wake(record);
  descriptor.replication_factor = order.replication_factor;
  range::Proposer& proposer = replica->proposer();
  switch (order.kind) {
    case Kind::kAdd:
    case Kind::kAddNonVoter:
      return AddReplica(replica, descriptor, order);
    case Kind::kSetGoal:
      if (cluster::SetGoal(order.other, &descriptor)) proposer.ProposeGoal(std::move(descriptor));
      return;
    case Kind::kRemove:
      if (order.replica == replica->id())
        return replica->GiveLeadershipAway(range::TransferReason::kMove);
      removals_.try_emplace(order.range, WaitingOrder{order, parts_.NowNs()});
      return ContinueRemoval(replica);
    case Kind::kBump:
      proposer.ProposeNextGeneration(order.replication_factor);
      return;
    case Kind::kFreeze:
      freezes_[order.range] = {order, parts_.NowNs()};
      return ContinueFreeze(replica);
    case Kind::kMerge:
      proposer.ProposeMerge(order.other);
      return;
    case Kind::kAudit:
      proposer.ProposeChecksum(order.audit);
      return;
  }
}

// The planner may be wrong about the goal or about a node's region, so both are checked again.
void PlacementAgent::AddReplica(range::Replica* replica, const range::RangeDescriptor& descriptor,
                                const cluster::Order& order) {
  const kv::NodeId partner = order.partner();
  for (const kv::NodeId node : {order.node, partner}) {
    if (!node.valid() || descriptor.goal.Allows(parts_.options.messenger->RegionOf(node))) continue;
    LOG_WARN("store: no replica is added outside its regions range={} node={}", order.range.value(),
             node.value());
    return;
  }
  const range::ReplicaDescriptor* const present = descriptor.FindNode(order.node);
  if (order.kind == cluster::Order::Kind::kAddNonVoter) {
    if (present != nullptr) return;
    return Propose(replica, cluster::WithNonVoter(descriptor, order.node, order.replica));
  }
  if (present != nullptr && !present->non_voter) return;
  Propose(replica, cluster::WithLearner(descriptor, order.node, order.replica, partner));
}

// A range with a trickle of writes is idle only between them.
void PlacementAgent::ContinueFreeze(range::Replica* replica) {
  const auto found = freezes_.find(replica->range());
  if (found == freezes_.end()) return;
  const auto& [order, ordered_ns] = found->second;
  if (replica->descriptor().generation != order.generation ||
      parts_.NowNs() - ordered_ns > kFreezeOrderNs) {
    freezes_.erase(found);
    return;
  }
  replica->HurryIntents();
  replica->TryWriteDeferred();
  if (replica->IsIdle()) replica->proposer().ProposeFreeze(order.other.id, order.other.generation);
}

// The planner may not know yet of nodes that have just failed, and without the removed voter the
// range could then lose its quorum for good.
void PlacementAgent::ContinueRemoval(range::Replica* replica) {
  const auto found = removals_.find(replica->range());
  if (found == removals_.end()) return;
  const auto [order, ordered_ns] = found->second;
  const range::RangeView view = replica->View();
  const bool is_current = view.leads && view.descriptor->generation == order.generation &&
                          parts_.NowNs() - ordered_ns < range::kFollowerSilenceNs;
  const kv::NodeId partner = order.partner();
  if (is_current && !HasQuorumWithout(view, order.replica, ordered_ns, partner)) return;
  removals_.erase(found);
  if (!is_current) return;
  range::RangeDescriptor descriptor = replica->descriptor();
  descriptor.replication_factor = order.replication_factor;
  Propose(replica, cluster::WithoutReplica(descriptor, order.replica, partner));
}

void PlacementAgent::Replicate(range::Replica* replica, bool maintenance_is_due,
                               const ClusterView& cluster) {
  ContinueRemoval(replica);
  ContinueFreeze(replica);
  const range::RangeDescriptor& descriptor = replica->descriptor();
  if (!maintenance_is_due && cluster::IsFullyReplicated(descriptor)) return;
  if (!replica->ServesNow() || descriptor.FindLearner() == nullptr) return;
  RangeRecord& record = parts_.replicas.RecordOf(replica->range());
  const range::RangeView view = replica->View();
  const uint64_t recent_commit = record.recent_commit.Update(view.commit, cluster.now_ns);
  MoveStep step = NextMoveStep(view, cluster, recent_commit, &record.stuck_learners);
  if (step.transfers_lease) replica->GiveLeadershipAway(range::TransferReason::kMove);
  if (step.change.has_value()) Propose(replica, *std::move(step.change));
}

void PlacementAgent::OnAdminCommand(kv::RangeId range, const range::AdminCommand& command,
                                    uint64_t index) {
  using Kind = range::AdminCommand::Kind;
  const RangeRecord& record = parts_.replicas.RecordOf(range);
  if (command.kind == Kind::kMerge) lifecycle_->OnMerged(command.right.id);
  if (command.kind == Kind::kDescribe && command.after.frozen.has_value()) flush_();
  // While entries are replayed, the engine may already hold the effects of later ones.
  if (command.kind == Kind::kChecksum && index > record.loaded_index) {
    checksummer_.Begin(command.audit, record.replica->descriptor());
  }
}

}  // namespace steno::store
