#include "kv/store/store.h"

#include <algorithm>
#include <map>
#include <utility>

#include "kv/api/local_reads.h"
#include "kv/store/policies/gc_horizon.h"

namespace steno::store {
namespace {

constexpr int64_t kMaintenanceNs = 1'000'000'000;

// A client that only looks at the ranges must not attract their leaders, and a commit counts once.
bool IsUse(const kv::BatchRequest& batch) {
  return batch.requests.empty() ||
         !(std::holds_alternative<kv::DescribeRequest>(batch.requests[0]) ||
           std::holds_alternative<kv::CommittedRequest>(batch.requests[0]));
}

}  // namespace

Store::Store(StoreOptions options)
    : options_(std::move(options)),
      strand_(options_.executor, options_.tuning.shards),
      pipeline_(options_.log, options_.log_writer, &strand_, options_.on_fatal),
      replicas_(&strand_, options_.tuning.newest_versions_bytes),
      health_(&options_, &strand_, &replicas_),
      marker_(options_.on_replica),
      snapshots_(parts_, &marker_, options_.rng.Fork()),
      quiescer_(parts_, options_.rng.Fork(),
                [this](kv::RangeId range) { return gc_queue_.IsCollecting(range); }),
      scheduler_(
          parts_, &snapshots_, &quiescer_,
          {.before_log_write = [this](size_t shard) { lifecycle_.StartLogs(shard); },
           .on_elected = [this] { balancer_.PauseTransfers(); },
           .on_snapshot_ingested =
               [this](const range::Replica& replica) { lifecycle_.OnSnapshotIngested(replica); },
           .on_snapshot_installed = [this](kv::RangeId range) { gc_queue_.Forget(range); }}),
      lifecycle_(parts_, &scheduler_, &marker_, &options_.rng,
                 {.new_host =
                      [this](ReplicaHandle replica) {
                        return std::make_unique<StoreHost>(&services_, replica);
                      },
                  .before_remove = [this](kv::RangeId range) { Forget(range); }}),
      followers_{.closer = {parts_, &quiescer_, options_.rng.Fork()},
                 .leases = {parts_, &quiescer_}},
      gc_queue_(options_.tuning.gc,
                {.engine = options_.engine,
                 .clock = options_.clock,
                 .collector = options_.collector,
                 .post = [this](Work work) { strand_.Post(std::move(work)); },
                 .horizon = [this] { return CollectableUpTo(); },
                 .replica = [this](kv::RangeId range) { return replicas_.Find(range); },
                 .reclaim = [this](const kv::Span& span) { lifecycle_.Reclaim(span); }}),
      agent_(
          parts_, &lifecycle_, &quiescer_, &balancer_, [this] { log_keeper_.FlushEngine(); },
          options_.rng.Next() | 1),
      services_{.parts = parts_,
                .scheduler = scheduler_,
                .gc_queue = gc_queue_,
                .followers = followers_,
                .reclaim = [this](const kv::Span& span) { lifecycle_.Reclaim(span); },
                .on_split = [this](range::Split split) { OnSplit(std::move(split)); },
                .on_admin_command =
                    [this](kv::RangeId range, const range::AdminCommand& command, uint64_t index) {
                      if (command.kind == range::AdminCommand::Kind::kMerge)
                        gc_queue_.Forget(range);
                      agent_.OnAdminCommand(range, command, index);
                    }} {}

Store::~Store() = default;

void Store::Start() {
  options_.messenger->SetRegion(std::string(kv::RegionOf(options_.locality)));
  strand_.Dispatch([this] {
    if (!lifecycle_.Load()) return;
    quiescer_.Start();
    Tick(parts_.NowNs());
  });
}

void Store::Drain() {
  strand_.Dispatch([this] {
    health_.Drain();
    // The Quiescer wakes the other leaders at a bounded rate, and their ticks do the same.
    for (range::Replica* replica : replicas_.awake()) {
      replica->GiveLeadershipAway(range::TransferReason::kEvacuate);
    }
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
    for (range::Replica* replica : replicas_.awake()) {
      replica->GiveLeadershipAway(range::TransferReason::kEvacuate);
    }
    options_.executor->PostAfter(options_.tick_ns, [this, done = std::move(done)]() mutable {
      WhenDrained(std::move(done));
    });
  });
}

void Store::Execute(kv::BatchRequest request, range::Replica::Done done,
                    std::optional<kv::NodeId> from) {
  const size_t shard = replicas_.ShardOf(request.range);
  Work serve = [this, gateway = from.value_or(options_.node), request = std::move(request),
                done = std::move(done)]() mutable {
    Serve(std::move(request), std::move(done), gateway);
  };
  from.has_value() ? scheduler_.Receive(shard, std::move(serve))
                   : strand_.Dispatch(shard, std::move(serve));
}

void Store::Serve(kv::BatchRequest request, range::Replica::Done done, kv::NodeId gateway) {
  RangeRecord* const record = replicas_.FindRecord(request.range);
  range::Replica* const replica = record == nullptr ? nullptr : record->replica.get();
  if (replica == nullptr) return RefuseWithoutReplica(std::move(request), std::move(done));
  quiescer_.BeforeRequest(record);
  balancer_.NoteCommit(request, gateway);
  if (!IsUse(request) || !balancer_.IsSampled()) {
    replica->Execute(std::move(request), std::move(done));
  } else {
    balancer_.Note(request, gateway);
    const int64_t began_ns = parts_.NowNs();
    replica->Execute(std::move(request), std::move(done));
    balancer_.Spent(replica->range(), parts_.NowNs() - began_ns);
  }
  quiescer_.AfterRequest(record);
}

// Only a range that is gone for good makes the gateway look for another one. Otherwise the replicas
// here may simply be behind.
void Store::RefuseWithoutReplica(kv::BatchRequest request, range::Replica::Done done) {
  const RangeRecord* const record = replicas_.FindRecord(request.range);
  const bool is_merged = (record != nullptr && record->remains == kMergedAway) ||
                         ReadTombstone(*options_.engine, request.range) == kMergedAway;
  if (!is_merged) return done({.result = kv::Refusal(kv::NotLeaseholder{})});
  replicas_.FindRanges(std::move(request), options_.node,
                       [done = std::move(done)](std::vector<kv::RangeInfo> ranges) mutable {
                         done({.result = kv::Refusal(kv::WrongRange{std::move(ranges)})});
                       });
}

bool Store::TryRead(const kv::LocalRead& read, kv::LocalValue* value) {
  bool answered = false;
  strand_.TryRun(replicas_.ShardOf(read.range), [&] {
    RangeRecord* const record = replicas_.FindRecord(read.range);
    range::Replica* const replica = record == nullptr ? nullptr : record->replica.get();
    if (replica == nullptr) return;
    quiescer_.Sync(record);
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
  if (strand_.shards() == 1) return Deliver(0, from, std::move(messages));
  std::vector<std::vector<RaftMessage>> by_shard(strand_.shards());
  for (RaftMessage& message : messages) {
    by_shard[replicas_.ShardOf(message.range)].push_back(std::move(message));
  }
  for (size_t shard = 0; shard < by_shard.size(); ++shard) {
    if (!by_shard[shard].empty()) Deliver(shard, from, std::move(by_shard[shard]));
  }
}

void Store::Deliver(size_t shard, kv::NodeId from, std::vector<RaftMessage> messages) {
  scheduler_.Receive(shard, [this, from, messages = std::move(messages)]() mutable {
    std::vector<RaftMessage> rest;
    for (RaftMessage& one : messages) {
      if (!lifecycle_.TryDeliver(from, one.range, &one.message)) rest.push_back(std::move(one));
    }
    if (rest.empty()) return;
    strand_.Escalate([this, from, rest = std::move(rest)]() mutable {
      for (auto& [range, message] : rest) lifecycle_.OnMessage(from, range, std::move(message));
    });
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

void Store::OnStoreHeartbeat(kv::NodeId from, std::string heartbeat) {
  strand_.Dispatch(
      [this, from, heartbeat = std::move(heartbeat)] { quiescer_.OnHeartbeat(from, heartbeat); });
}

void Store::OnClosedUpdate(kv::NodeId from, std::string update) {
  strand_.Dispatch(
      [this, from, update = std::move(update)] { followers_.closer.OnUpdate(from, update); });
}

void Store::OnReadLease(kv::NodeId from, std::string_view message) {
  followers_.leases.OnMessage(from, message);
}

void Store::OnPlannerRequest(cluster::PlannerRequest request,
                             absl::AnyInvocable<void(cluster::StoreReport)> done) {
  strand_.Dispatch([this, request = std::move(request), done = std::move(done)]() mutable {
    done(agent_.Exchange(request));
  });
}

void Store::ForceCommit(kv::RangeId range, std::function<void(absl::Status)> done) {
  strand_.Dispatch([this, range, done = std::move(done)] {
    range::Replica* const replica = replicas_.Find(range);
    if (replica == nullptr) return done(absl::NotFoundError("the node has no such replica"));
    scheduler_.ForceCommit(replica);
    done(absl::OkStatus());
  });
}

void Store::Adopt(std::vector<range::RangeDescriptor> pieces,
                  std::function<void(absl::Status)> done) {
  for (size_t i = 0; i < pieces.size(); ++i) {
    if (pieces[i].replicas.size() != 1 || pieces[i].replicas[0].node != options_.node) {
      return done(absl::InvalidArgumentError("the descriptor is for another node"));
    }
    if (i > 0 && pieces[i].span.start < pieces[i - 1].span.end) {
      return done(absl::InvalidArgumentError("the descriptors are not in key order"));
    }
  }
  strand_.Dispatch([this, pieces = std::move(pieces), done = std::move(done)] {
    done(lifecycle_.Adopt(pieces));
  });
}

void Store::RemoveReplica(kv::RangeId range) {
  strand_.Dispatch([this, range] {
    lifecycle_.Remove(range);
    // The reaper must not take its keys for garbage.
    const auto descriptor = range::ReadDescriptor(*options_.engine, range);
    if (descriptor.has_value()) replicas_.RecordOf(range).installing = descriptor->span;
  });
}

void Store::Forget(kv::RangeId range) {
  snapshots_.Forget(range);
  quiescer_.Forget(range);
  agent_.Forget(range);
  balancer_.ForgetReplica(range);
  // A starting range keeps the garbage estimate that it has from the split.
  if (replicas_.PhaseOf(range) != RangePhase::kStarting) gc_queue_.Forget(range);
}

void Store::OnSplit(range::Split split) {
  gc_queue_.OnSplit(split.left, split.right);
  balancer_.PauseTransfers();
  lifecycle_.OnSplit(std::move(split));
}

void Store::Tick(int64_t due_ns) {
  survey_.published().CountTurn(parts_.NowNs(), parts_.NowNs() - due_ns);
  health_.PollClock();
  // Before the replicas' ticks, which leave them with messages to send.
  quiescer_.Tick();
  followers_.closer.Tick();
  followers_.leases.Tick();
  scheduler_.TickAwake();
  const bool maintenance_is_due =
      turns() % static_cast<uint64_t>(kMaintenanceNs / options_.tick_ns) == 0;
  if (maintenance_is_due) Maintain();
  health_.PollDamage(parts_.NowNs());
  replicas_.TrimRowCache();
  const ClusterView cluster = survey_.ViewOfCluster();
  for (range::Replica* replica : replicas_.awake()) {
    balancer_.LeaveFullDisk(replica);
    agent_.Replicate(replica, maintenance_is_due, cluster);
    gc_queue_.Tick(replica);
  }
  survey_.Tick(cluster);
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
  std::map<kv::RangeId, bool> measures;
  for (const range::Replica* replica : replicas_.awake()) measures[replica->range()] = false;
  for (const kv::RangeId range : balancer_.RangesInUse()) measures[range] = false;
  for (const kv::RangeId range : quiescer_.NextToVisit()) measures[range] = true;
  for (const auto& [range, measure] : measures) Visit(range, measure);
  lifecycle_.DeleteRemains();
  const auto sync = [this](kv::RangeId range) { quiescer_.Sync(&replicas_.RecordOf(range)); };
  const auto wake = [this](kv::RangeId range) { quiescer_.Wake(&replicas_.RecordOf(range)); };
  balancer_.ReturnLeases(sync, wake);
  health_.PollImpairment();
  balancer_.ShedLeases(sync, wake);
  balancer_.SpreadLeaders(sync);
}

// Runs the background jobs of one range. A job that proposes something wakes the range by that.
void Store::Visit(kv::RangeId range, bool measures) {
  lifecycle_.Review(range);
  range::Replica* const replica = replicas_.Find(range);
  if (replica == nullptr) return balancer_.Forget(range);
  followers_.leases.Review(replica);
  RangeRecord& record = replicas_.RecordOf(range);
  quiescer_.Sync(&record);
  if (record.quiescence.state != Quiescence::State::kAwake) {
    gc_queue_.Tick(replica);
    replica->CollectRecords();
    const bool leads = record.quiescence.state == Quiescence::State::kLeader;
    if (leads && (gc_queue_.IsCollecting(range) || !replica->ServesNow())) quiescer_.Wake(&record);
  }
  if (!replica->ServesNow()) return balancer_.Forget(range);
  PublishDescriptor(*replica);
  balancer_.Tick(*replica);
  if (measures) agent_.Observe(replica, /*measures=*/true);
}

void Store::RepublishDescriptors() {
  strand_.Dispatch([this] {
    for (const range::Replica* replica : replicas_.all()) {
      replicas_.RecordOf(replica->range()).published.may_be_lost = true;
    }
  });
}

// Nobody needs to look up a range that has always held all keys. A new leader publishes again,
// because its predecessor may not have got that far.
void Store::PublishDescriptor(const range::Replica& replica) {
  const range::RangeDescriptor& descriptor = replica.descriptor();
  if (!options_.write_down || (range::HoldsAllKeys(descriptor.span) && !descriptor.has_merged))
    return;
  PublishedDescriptor& last = replicas_.RecordOf(replica.range()).published;
  const PublishedDescriptor next{.term = replica.View().term, .generation = descriptor.generation};
  if (last.may_be_lost && !last.in_flight) last = {};
  if (last.in_flight || (last.term == next.term && last.generation == next.generation)) return;
  last.in_flight = true;
  const ReplicaHandle handle = replicas_.HandleOf(replica.range());
  options_.write_down(descriptor.Info(options_.node), [this, handle, next](bool written) {
    scheduler_.Post(handle, [this, handle, next, written] {
      PublishedDescriptor& published = replicas_.RecordOf(handle.range).published;
      published.in_flight = false;
      if (written && !published.may_be_lost) published = next;
    });
  });
}

std::optional<GcHorizonInput> Store::HorizonInput() const {
  const std::optional<HistoryLimits> history = options_.history ? options_.history() : std::nullopt;
  if (!history.has_value()) return std::nullopt;
  return GcHorizonInput{.now = options_.clock->Now(),
                        .history = *history,
                        .max_offset_us = options_.clock->max_offset_us(),
                        .reads_from = options_.reads_from(),
                        .now_ns = options_.clock->clock().MonotonicNs(),
                        .started_ns = survey_.started_ns()};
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
    for (const range::Replica* replica : replicas_.awake()) {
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
    const ClusterView cluster = survey_.ViewOfCluster();
    std::vector<RangeStatus> all;
    all.reserve(replicas_.all().size());
    for (range::Replica* replica : replicas_.all()) {
      RangeRecord& record = replicas_.RecordOf(replica->range());
      quiescer_.Sync(&record);
      RangeStatus& status = all.emplace_back(StatusOf(replica->View(), cluster));
      status.quiescent = record.quiescence.state != Quiescence::State::kAwake;
      status.serves = status.leader && !replica->splits() && replica->ServesNow() &&
                      !replica->raft().IsStalled();
      status.defers_writes = replica->defers_writes();
      status.log_bytes = options_.log->BytesUpTo(status.range.value(), status.last_index);
      status.pending_requests = replica->pending_requests();
      status.stats = replica->stats();
    }
    done(std::move(all));
  });
}

}  // namespace steno::store
