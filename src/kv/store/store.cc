#include "kv/store/store.h"

#include <algorithm>
#include <utility>

#include "kv/api/local_reads.h"
#include "kv/range/key_bounds.h"
#include "kv/storage/mvcc_key.h"
#include "kv/store/gc_horizon.h"

namespace steno::store {
namespace {

constexpr int64_t kMaintenanceNs = 1'000'000'000;

// A client that only looks at the ranges must not attract their leaders.
bool IsUse(const kv::BatchRequest& batch) {
  return batch.requests.empty() || !std::holds_alternative<kv::DescribeRequest>(batch.requests[0]);
}

}  // namespace

Store::Store(StoreOptions options)
    : options_(std::move(options)),
      started_ns_(options_.clock->clock().MonotonicNs()),
      strand_(options_.executor),
      pipeline_(options_.log, options_.log_writer, &strand_, options_.on_fatal),
      replicas_(options_.tuning.newest_versions_bytes),
      health_(&options_, &strand_, &replicas_),
      marker_(options_.on_replica),
      snapshots_(parts_, &marker_, options_.rng.Fork()),
      scheduler_(parts_, &snapshots_,
                 {.before_log_write = [this] { lifecycle_.StartLogs(); },
                  .on_elected = [this] { balancer_.PauseTransfers(); },
                  .on_snapshot_installed = [this](kv::RangeId range) { gc_queue_.Forget(range); }}),
      lifecycle_(parts_, &scheduler_, &marker_, &options_.rng,
                 {.new_host =
                      [this](ReplicaHandle replica) {
                        return std::make_unique<StoreHost>(&services_, replica);
                      },
                  .before_remove = [this](kv::RangeId range) { Forget(range); }}),
      space_reclaimer_(options_.engine, options_.collector, &strand_),
      gc_queue_(options_.tuning.gc,
                {.engine = options_.engine,
                 .clock = options_.clock,
                 .collector = options_.collector,
                 .post = [this](Work work) { strand_.Post(std::move(work)); },
                 .horizon = [this] { return CollectableUpTo(); },
                 .replica = [this](kv::RangeId range) { return replicas_.Find(range); },
                 .reclaim = [this](const kv::Span& span) { Reclaim(span); }}),
      services_{.parts = parts_,
                .scheduler = scheduler_,
                .gc_queue = gc_queue_,
                .reclaim = [this](const kv::Span& span) { Reclaim(span); },
                .on_split = [this](range::Split split) { OnSplit(std::move(split)); }} {}

Store::~Store() = default;

void Store::Start() {
  strand_.Dispatch([this] {
    if (!lifecycle_.Load()) return;
    health_.clock_bound().Maintain(&pipeline_);
    pipeline_.Flush();
    Tick(parts_.NowNs());
  });
}

void Store::Drain() {
  strand_.Dispatch([this] {
    health_.Drain();
    for (range::Replica* replica : replicas_.all()) replica->GiveLeadershipAway();
  });
}

void Store::WhenDrained(Work done) {
  strand_.Dispatch([this, done = std::move(done)]() mutable {
    const bool leads = std::ranges::any_of(replicas_.all(), [](const range::Replica* replica) {
      const range::RangeView view = replica->View();
      return view.leads && view.voters > 1;
    });
    if (!leads) return done();
    // A transfer may have been refused, or have failed.
    for (range::Replica* replica : replicas_.all()) replica->GiveLeadershipAway();
    options_.executor->PostAfter(options_.tick_ns, [this, done = std::move(done)]() mutable {
      WhenDrained(std::move(done));
    });
  });
}

void Store::Execute(kv::BatchRequest request, range::Replica::Done done,
                    std::optional<kv::NodeId> from) {
  strand_.Dispatch([this, from, request = std::move(request), done = std::move(done)]() mutable {
    range::Replica* const replica = replicas_.Find(request.range);
    if (replica == nullptr) return done({.result = kv::Refusal(kv::NotLeaseholder{})});
    if (!IsUse(request) || !balancer_.IsSampled()) {
      return replica->Execute(std::move(request), std::move(done));
    }
    balancer_.Note(request, from.value_or(options_.node));
    const int64_t began_ns = parts_.NowNs();
    replica->Execute(std::move(request), std::move(done));
    balancer_.Spent(replica->range(), parts_.NowNs() - began_ns);
  });
}

bool Store::TryRead(const kv::LocalRead& read, kv::LocalValue* value) {
  bool answered = false;
  strand_.TryRun([&] {
    range::Replica* const replica = replicas_.Find(read.range);
    if (replica == nullptr) return;
    if (!balancer_.IsSampled()) {
      answered = replica->TryRead(read, value);
      return;
    }
    kv::BatchRequest request{.range = read.range};
    request.requests.emplace_back(kv::GetRequest{.key = kv::Key(read.key)});
    balancer_.Note(request, options_.node);
    const int64_t began_ns = parts_.NowNs();
    answered = replica->TryRead(read, value);
    balancer_.Spent(read.range, parts_.NowNs() - began_ns);
  });
  return answered;
}

void Store::OnRaft(kv::NodeId from, std::vector<RaftMessage> messages) {
  strand_.Dispatch([this, from, messages = std::move(messages)]() mutable {
    for (auto& [range, message] : messages) lifecycle_.OnMessage(from, range, std::move(message));
  });
}

void Store::OnSnapshotChunk(kv::NodeId from, SnapshotChunk chunk) {
  strand_.Dispatch([this, from, chunk = std::move(chunk)]() mutable {
    snapshots_.OnChunk(from, std::move(chunk));
  });
}

void Store::OnSnapshotAck(kv::NodeId from, SnapshotAck ack) {
  strand_.Dispatch([this, from, ack] { snapshots_.OnAck(from, ack); });
}

void Store::RemoveReplica(kv::RangeId range) {
  strand_.Dispatch([this, range] { lifecycle_.Remove(range); });
}

void Store::Forget(kv::RangeId range) {
  snapshots_.Forget(range);
  balancer_.Forget(range);
  // A starting range keeps the garbage estimate that it has from the split.
  if (replicas_.PhaseOf(range) != RangePhase::kStarting) gc_queue_.Forget(range);
}

void Store::OnSplit(range::Split split) {
  gc_queue_.OnSplit(split.left, split.right.id);
  balancer_.PauseTransfers();
  lifecycle_.OnSplit(std::move(split));
}

void Store::Reclaim(const kv::Span& span) {
  space_reclaimer_.Add({.cf = storage::Cf::kData,
                        .start = storage::MvccBound(span.start),
                        .end = storage::MvccBound(span.end)});
}

void Store::Tick(int64_t due_ns) {
  published_.CountTurn(parts_.NowNs(), parts_.NowNs() - due_ns);
  scheduler_.TickAll();
  const bool maintenance_is_due =
      ++ticks_ % static_cast<uint64_t>(kMaintenanceNs / options_.tick_ns) == 0;
  if (maintenance_is_due) Maintain();
  health_.damage_watch().Poll(parts_.NowNs());
  for (range::Replica* replica : replicas_.all()) {
    balancer_.LeaveFullDisk(replica);
    Replicate(replica, maintenance_is_due);
    gc_queue_.Tick(replica);
  }
  PublishState();
  health_.PollDiskSpace();
  health_.clock_bound().Maintain(&pipeline_);
  pipeline_.Flush();
  options_.executor->PostAfter(options_.tick_ns,
                               [this, due_ns = parts_.NowNs() + options_.tick_ns] {
                                 strand_.Dispatch([this, due_ns] { Tick(due_ns); });
                               });
}

void Store::Maintain() {
  snapshots_.Expire();
  log_keeper_.Maintain();
  for (range::Replica* replica : replicas_.all()) {
    if (replica->ServesNow()) {
      PublishDescriptor(*replica);
      balancer_.Tick(*replica);
    } else {
      balancer_.Forget(replica->range());
    }
  }
  balancer_.SpreadLeaders();
}

ClusterView Store::ViewOfCluster() const {
  return {.self = options_.node,
          .peers = options_.messenger->Peers(),
          .now_ns = parts_.NowNs(),
          .started_ns = started_ns_,
          .replace_after_ns = options_.replace_after_ns};
}

void Store::Replicate(range::Replica* replica, bool maintenance_is_due) {
  if (!replica->ServesNow()) return;
  // A full set changes only if a node is lost, which need not be noticed at once.
  if (!maintenance_is_due && cluster::IsFullyReplicated(replica->descriptor())) return;
  auto change = PlanReplicaChange(replica->View(), ViewOfCluster(),
                                  &replicas_.RecordOf(replica->range()).damaged_learners);
  if (change.has_value()) replica->ProposeReplicaChange(std::move(change->steps), change->after);
}

// Nobody needs to look up a range that holds all keys. A new leader publishes again, because its
// predecessor may not have got that far.
void Store::PublishDescriptor(const range::Replica& replica) {
  const range::RangeDescriptor& descriptor = replica.descriptor();
  if (!options_.write_down || range::HoldsAllKeys(descriptor.span)) return;
  PublishedDescriptor& last = replicas_.RecordOf(replica.range()).published;
  const PublishedDescriptor next{.term = replica.View().term, .generation = descriptor.generation};
  if (last.in_flight || (last.term == next.term && last.generation == next.generation)) return;
  last.in_flight = true;
  const ReplicaHandle handle = replicas_.HandleOf(replica.range());
  options_.write_down(descriptor.Info(options_.node), [this, handle, next](bool written) {
    scheduler_.Post(handle, [this, handle, next, written] {
      PublishedDescriptor& published = replicas_.RecordOf(handle.range).published;
      published.in_flight = false;
      if (written) published = next;
    });
  });
}

void Store::PublishState() {
  NodeState state;
  std::vector<range::RangeView> views;
  views.reserve(replicas_.all().size());
  for (const range::Replica* replica : replicas_.all()) {
    const range::RangeView& view = views.emplace_back(replica->View());
    if (view.leads) state.leads.load += balancer_.LoadOf(view.range);
  }
  options_.messenger->SetReplicaNodes(NodesOfLedRanges(views));
  state.disk_full = health_.disk_space().full();
  state.draining = health_.draining();
  state.damaged = health_.damage_watch().damaged();
  state.clock_bad = !health_.CheckServing().ok();
  const RangeCounts counts = Summarize(views, ViewOfCluster(), &state);
  published_.Publish(state, counts);
}

std::optional<GcHorizonInput> Store::HorizonInput() const {
  const std::optional<int64_t> ttl_us =
      options_.gc_ttl_us ? options_.gc_ttl_us() : std::optional<int64_t>();
  if (!ttl_us.has_value()) return std::nullopt;
  return GcHorizonInput{.now = options_.clock->Now(),
                        .ttl_us = *ttl_us,
                        .max_offset_us = options_.clock->max_offset_us(),
                        .reads_from = options_.reads_from(),
                        .now_ns = options_.clock->clock().MonotonicNs(),
                        .started_ns = started_ns_};
}

kv::Timestamp Store::CollectableUpTo() const {
  const std::optional<GcHorizonInput> input = HorizonInput();
  return input.has_value() ? GcHorizon(*input, options_.messenger->Peers()) : kv::Timestamp();
}

kv::Timestamp Store::ReadsFrom() const {
  const std::optional<GcHorizonInput> input = HorizonInput();
  return input.has_value() ? LowestRead(*input, options_.messenger->Peers()) : kv::Timestamp();
}

void Store::LockClaims(int64_t max, std::function<void(std::vector<kv::LockClaim>)> done) {
  strand_.Dispatch([this, max = static_cast<size_t>(max), done = std::move(done)] {
    std::vector<kv::LockClaim> all;
    for (const range::Replica* replica : replicas_.all()) {
      if (all.size() >= max) break;
      for (kv::LockClaim& claim : replica->LockClaims(max - all.size())) {
        all.push_back(std::move(claim));
      }
    }
    done(std::move(all));
  });
}

void Store::Status(std::function<void(std::vector<RangeStatus>)> done) {
  strand_.Dispatch([this, done = std::move(done)] {
    const ClusterView cluster = ViewOfCluster();
    std::vector<RangeStatus> all;
    all.reserve(replicas_.all().size());
    for (range::Replica* replica : replicas_.all()) {
      RangeStatus& status = all.emplace_back(StatusOf(replica->View(), cluster));
      status.serves = status.leader && !replica->splits() && replica->ServesNow();
      status.defers_writes = replica->defers_writes();
      status.log_bytes = options_.log->BytesUpTo(status.range.value(), status.last_index);
      status.pending_requests = replica->pending_requests();
      status.stats = replica->stats();
    }
    done(std::move(all));
  });
}

}  // namespace steno::store
