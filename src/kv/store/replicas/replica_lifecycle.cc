#include "kv/store/replicas/replica_lifecycle.h"

#include <algorithm>
#include <string>
#include <utility>

#include "base/check.h"
#include "base/log.h"
#include "kv/api/keys.h"
#include "kv/cluster/placement.h"
#include "kv/raft/codec.h"
#include "kv/range/key_bounds.h"
#include "kv/storage/mvcc_key.h"
#include "kv/store/range_log.h"

namespace steno::store {
namespace {

// Messages that are kept for a starting range.
constexpr size_t kWaitingMessagesMax = 256;
// An uninitialized replica that has had no message for this long is freed.
constexpr int64_t kUnwantedNs = 10'000'000'000;

// Several ranges may catch up at a time, and entries that are being applied are copied twice.
raft::Config RaftConfigWithin(uint64_t buffer_bytes) {
  raft::Config config;
  config.inflight_bytes_max = std::min(config.inflight_bytes_max, buffer_bytes / 2);
  config.committed_bytes_max = std::min(config.committed_bytes_max, buffer_bytes / 8);
  return config;
}

bool IsFromLeader(const raft::Message& message) {
  return message.type == raft::MessageType::kAppend ||
         message.type == raft::MessageType::kHeartbeat;
}

// `after` has dropped the replica. The others may not know yet that this is committed, and one or
// two voters could then elect nobody without it. So it waits for the planner's notice, which only a
// leader of the new configuration causes.
bool ElectionMayNeedRemovedReplica(const range::RangeDescriptor& after) {
  return cluster::CountVoters(after) <= 2;
}

// Writes the state of a snapshot from a later term, so that the old log is dropped.
void PutAdopted(const range::RangeDescriptor& descriptor, storage::RaftLog* log,
                storage::WriteBatch* batch) {
  const kv::RangeId range = descriptor.id;
  const uint64_t term = RangeLog(log, range, raft::ConfState()).InitialState().hard_state.term;
  range::AppliedState applied{
      .index = log->LastIndex(range.value()) + 2, .term = term + 1, .conf = {}};
  applied.conf.voters = {descriptor.replicas[0].id};
  batch->Put(storage::Cf::kLocal, kv::keys::RangeDescriptor(range), descriptor.Encode());
  batch->Put(storage::Cf::kLocal, kv::keys::RangeApplied(range), applied.Encode());
}

}  // namespace

uint64_t LastGenerationOf(const range::Replica& replica, kv::NodeId node) {
  const range::RangeDescriptor& own = replica.descriptor();
  return own.generation - (own.FindNode(node) == nullptr ? 1 : 0);
}

ReplicaLifecycle::ReplicaLifecycle(const StoreParts& parts, RaftScheduler* scheduler,
                                   ReplicaMarker* marker, Rng* rng, Hooks hooks)
    : parts_(parts), scheduler_(scheduler), marker_(marker), rng_(rng), hooks_(std::move(hooks)) {}

void ReplicaLifecycle::Reclaim(const kv::Span& span) {
  space_reclaimer_.Add({.cf = storage::Cf::kData,
                        .start = storage::MvccBound(span.start),
                        .end = storage::MvccBound(span.end)});
}

bool ReplicaLifecycle::Load() {
  const storage::Engine& engine = *parts_.options.engine;
  const storage::RaftLog& log = *parts_.options.log;
  // A crash may have left a snapshot's state, and nothing of its range in the log.
  std::set<kv::RangeId> ranges = {kFirstRange};
  for (const kv::RangeId range : range::RangesIn(engine)) ranges.insert(range);
  for (const uint64_t id : log.Ranges()) ranges.insert(kv::RangeId(id));
  const auto first = range::ReadDescriptor(engine, kFirstRange);
  if (*ranges.rbegin() > kFirstRange || (first.has_value() && !range::HoldsAllKeys(first->span))) {
    marker_->NoteSeveralRanges();
  }
  ranges.erase(kv::RangeId());  // the pseudo range of clock_bound.h
  for (const auto& [range, tombstone] : FindObsolete(ranges)) {
    ranges.erase(range);
    reaper_.Add(range, tombstone);
  }
  for (const kv::RangeId range : ranges) {
    RepairLogAfterSnapshot(range);
    const auto applied = range::AppliedState::Read(engine, range);
    if (applied.has_value() && applied->index > log.LastIndex(range.value())) return false;
    const raft::ReplicaId replica = ReplicaIdOf(range);
    if (replica.valid()) Create(range, replica);
    if (!range::ReadDescriptor(engine, range).has_value() && log.FirstIndex(range.value()) > 1) {
      parts_.replicas.RecordOf(range).awaits_split = true;
    }
  }
  reaper_.Sweep({kv::keys::kGlobalMin, kv::keys::kGlobalMax});
  reaper_.Run();
  return true;
}

// Returns the ranges whose destruction a crash has interrupted, with their tombstones.
std::map<kv::RangeId, raft::ReplicaId> ReplicaLifecycle::FindObsolete(
    const std::set<kv::RangeId>& ranges) const {
  const storage::Engine& engine = *parts_.options.engine;
  std::map<kv::RangeId, raft::ReplicaId> obsolete;
  std::vector<range::RangeDescriptor> held;
  for (const kv::RangeId range : ranges) {
    const raft::ReplicaId tombstone = ReadTombstone(engine, range);
    std::optional<range::RangeDescriptor> descriptor = range::ReadDescriptor(engine, range);
    if (!descriptor.has_value()) {
      const bool has_log = parts_.options.log->FirstIndex(range.value()) > 1;
      const bool has_rest = has_log || range::AppliedState::Read(engine, range).has_value();
      if (tombstone.valid() && has_rest) obsolete[range] = tombstone;
      continue;
    }
    const raft::ReplicaId id = ReplicaIdOf(range);
    const bool is_removed = descriptor->FindNode(parts_.options.node) == nullptr;
    if (is_removed && !(id.valid() && ElectionMayNeedRemovedReplica(*descriptor))) {
      obsolete[range] = raft::ReplicaId(descriptor->next_replica_id);
    } else if (id < tombstone) {
      obsolete[range] = tombstone;
    } else {
      held.push_back(*std::move(descriptor));
    }
  }
  for (const range::RangeDescriptor& right : held) {
    if (!right.frozen.has_value()) continue;
    const auto absorbs = [&right](const auto& left) { return left.Supersedes(right); };
    if (std::ranges::any_of(held, absorbs)) obsolete[right.id] = kMergedAway;
  }
  return obsolete;
}

// Returns this node's replica id from the descriptor, or from its ReplicaIdRecord. If there is
// neither, the first message will tell.
raft::ReplicaId ReplicaLifecycle::ReplicaIdOf(kv::RangeId range) const {
  const auto descriptor = range::ReadDescriptor(*parts_.options.engine, range);
  const range::ReplicaDescriptor* const self =
      descriptor.has_value() ? descriptor->FindNode(parts_.options.node) : nullptr;
  return self != nullptr ? self->id : range::ReplicaIdRecord::Read(*parts_.options.engine, range);
}

// A crash between a snapshot's ingestion and the reset of the log leaves a log that ends before the
// state. The state is durable and complete, so the log follows it. So does the term, which may
// have been lost too; the replica cast no vote in it, or it would be on disk.
void ReplicaLifecycle::RepairLogAfterSnapshot(kv::RangeId range) {
  const auto applied = range::AppliedState::Read(*parts_.options.engine, range);
  if (!applied.has_value()) return;
  const std::optional<uint64_t> term = parts_.options.log->Term(range.value(), applied->index);
  if (term.has_value() && *term == applied->term) return;
  CHECK(applied->index > parts_.options.log->LastIndex(range.value()) || term.has_value())
      << "the log of range " << range << " begins after its applied state";
  storage::LogBatch batch;
  batch.Reset(range.value(), applied->index, applied->term);
  raft::HardState hard_state =
      RangeLog(parts_.options.log, range, applied->conf).InitialState().hard_state;
  const uint64_t served = range::Beginning::Read(*parts_.options.engine, range).served_until;
  if (hard_state.term < applied->term || hard_state.lease_until < served) {
    if (hard_state.term < applied->term) hard_state.vote = {};
    hard_state.term = std::max(hard_state.term, applied->term);
    hard_state.lease_until = std::max(hard_state.lease_until, served);
    std::string bytes;
    raft::EncodeHardState(hard_state, &bytes);
    batch.SetHardState(range.value(), bytes);
  }
  // The log takes one writer at a time.
  CHECK(parts_.pipeline.idle());
  const absl::Status status = parts_.options.log->Write(std::move(batch), /*sync=*/true);
  if (!status.ok()) parts_.options.on_fatal(status);
}

range::Replica* ReplicaLifecycle::Create(kv::RangeId range, raft::ReplicaId id,
                                         std::shared_ptr<range::Inherited> inherited) {
  RepairLogAfterSnapshot(range);
  if (const absl::Status noted = marker_->Note(range, id); !noted.ok())
    parts_.options.on_fatal(noted);
  const auto applied = range::AppliedState::Read(*parts_.options.engine, range);
  const ReplicaHandle handle = parts_.replicas.NewHandle(range);
  std::unique_ptr<range::ReplicaHost> host = hooks_.new_host(handle);
  range::Replica::Options options;
  options.range = range;
  options.node = parts_.options.node;
  options.id = id;
  options.engine = parts_.options.engine;
  options.clock = parts_.options.clock;
  options.host = host.get();
  options.inherited = std::move(inherited);
  options.evaluation_steps = parts_.options.tuning.evaluation_steps;
  options.sizes = parts_.options.tuning.sizes;
  options.version_memory = parts_.replicas.RowCacheMemoryOf(range);
  options.apply_here_bytes_max = parts_.options.tuning.apply_here_bytes_max;
  options.sst_bytes_min = parts_.options.tuning.sst_bytes_min;
  options.read_lease_quiet_ns = parts_.options.tuning.read_lease_quiet_ns;
  if (!parts_.options.readers.empty()) options.prefetch = parts_.options.tuning.prefetch;
  options.compare_columns = parts_.options.compare_columns;
  if (const auto& history = parts_.options.history) {
    options.oldest_snapshot = [&history]() -> std::optional<kv::Timestamp> {
      const std::optional<HistoryLimits> limits = history();
      return limits.has_value() ? std::optional(limits->oldest_snapshot) : std::nullopt;
    };
  }
  options.proposal_budget = proposal_budget_;
  options.raft = RaftConfigWithin(parts_.options.tuning.raft_buffer_bytes);
  options.raft.id = id;
  options.raft.now_ns = parts_.NowNs();
  options.raft.tick_ns = parts_.options.tick_ns;
  options.raft.applied_index = applied.has_value() ? applied->index : 0;
  auto log = std::make_unique<RangeLog>(parts_.options.log, range,
                                        applied.has_value() ? applied->conf : raft::ConfState());
  auto replica = std::make_unique<range::Replica>(options, std::move(log), rng_->Fork());
  LOG_INFO("store: replica loaded range={} replica={} applied={}", range.value(), id.value(),
           applied.has_value() ? applied->index : 0);
  // It may have been quiescent before a restart.
  RaftScheduler::RaiseLeaseUntil(replica.get(), parts_.health.clock_bound().previous_lease());
  RangeRecord& record = parts_.replicas.RecordOf(range);
  record.heard_ns = parts_.NowNs();
  record.loaded_index = parts_.options.log->LastIndex(range.value());
  return parts_.replicas.Add(handle, std::move(host), std::move(replica));
}

// Returns an uninitialized replica for the message, or null. A leader wants to send it a snapshot.
// A candidate may need its vote, although this node has not applied the range's split.
range::Replica* ReplicaLifecycle::CreateFor(kv::RangeId range, const raft::Message& message) {
  // A split has put the state into the engine, or is doing so, and will create the replica.
  const storage::Engine& engine = *parts_.options.engine;
  if (parts_.replicas.IsWritingSplit() || range::ReadDescriptor(engine, range)) return nullptr;
  if (message.to < std::max(ReplicaIdOf(range), ReadTombstone(engine, range))) return nullptr;
  const bool from_candidate =
      message.type == raft::MessageType::kVote || message.type == raft::MessageType::kPreVote;
  if (!IsFromLeader(message) && (range == kFirstRange || !from_candidate)) return nullptr;
  const raft::ReplicaId lost = parts_.options.lost_replica;
  if (!lost.valid()) return Create(range, message.to);
  if (range == kFirstRange && message.to > lost) parts_.options.on_replaced({{range, message.to}});
  return nullptr;
}

void ReplicaLifecycle::Remove(kv::RangeId range) {
  hooks_.before_remove(range);
  scheduler_->Forget(range);
  parts_.replicas.Remove(range);
}

void ReplicaLifecycle::OnMessage(kv::NodeId from, kv::RangeId range, raft::Message message) {
  if (!range.valid() || !message.from.valid() || !message.to.valid()) return;
  range::Replica* replica = nullptr;
  switch (parts_.replicas.PhaseOf(range)) {
    case RangePhase::kAwaitingSplit:
    case RangePhase::kDestroying:
      return;
    case RangePhase::kStarting: {
      auto& waiting = parts_.replicas.RecordOf(range).starting->messages;
      if (waiting.size() < kWaitingMessagesMax) waiting.emplace_back(from, std::move(message));
      return;
    }
    case RangePhase::kAbsent:
      replica = CreateFor(range, message);
      break;
    case RangePhase::kUninitialized:
    case RangePhase::kInstallingSnapshot:
    case RangePhase::kActive:
      replica = parts_.replicas.Find(range);
      break;
  }
  if (replica == nullptr) return;
  if (message.to > replica->id()) replica = OnHigherId(replica, message);
  if (replica == nullptr || message.to != replica->id()) return;
  scheduler_->Deliver(from, replica, std::move(message));
}

bool ReplicaLifecycle::TryDeliver(kv::NodeId from, kv::RangeId range, raft::Message* message) {
  const RangeRecord* const record = parts_.replicas.FindRecord(range);
  if (record == nullptr || record->replica == nullptr || record->starting != nullptr) return false;
  if (message->to != record->replica->id() || !message->from.valid()) return false;
  scheduler_->Deliver(from, record->replica.get(), std::move(*message));
  return true;
}

void ReplicaLifecycle::OnSplit(range::Split split) {
  const kv::RangeId right = split.right.id;
  const range::ReplicaDescriptor* const self = split.right.FindNode(parts_.options.node);
  range::Replica* const left = parts_.replicas.Find(split.left);
  CHECK(left != nullptr);
  const range::Replica* const early = parts_.replicas.Find(right);
  // While the left replica lagged, the right range may have dropped this node, and added it again.
  const bool is_dropped = self == nullptr ||
                          self->id < ReadTombstone(*parts_.options.engine, right) ||
                          parts_.replicas.PhaseOf(right) == RangePhase::kDestroying ||
                          (early != nullptr && early->id() > self->id);
  if (is_dropped && !parts_.replicas.RecordOf(right).awaits_split) {
    reaper_.Sweep(split.right.span);
    return Destroy(right, raft::ReplicaId(split.right.next_replica_id));
  }
  if (self == nullptr) return;
  RangeRecord& record = parts_.replicas.RecordOf(right);
  record.starting = std::make_unique<StartingRange>();
  record.starting->replica = self->id;
  record.starting->split = std::move(split);
  // After a crash its log exists already, and may have grown.
  if (std::exchange(record.awaits_split, false)) return CreateAfterSplit(right);
  logs_to_start_.insert(right);
  scheduler_->PersistCommit(left);
}

void ReplicaLifecycle::StartLogs(size_t shard) {
  if (logs_to_start_.empty()) return;
  for (const kv::RangeId range : std::set(logs_to_start_)) {
    StartingRange& starting = *parts_.replicas.RecordOf(range).starting;
    if (parts_.replicas.ShardOf(starting.split.left) != shard) continue;
    logs_to_start_.erase(range);
    raft::HardState promised;
    if (const range::Replica* const early = parts_.replicas.Find(range)) {
      // A message arrived before the split, and the replica that it created may have voted.
      CHECK(!early->initialized()) << "range " << range << " was there before the split";
      promised = RaftScheduler::HardStateOf(*early);
      Remove(range);
    } else {
      promised = RangeLog(parts_.options.log, range, raft::ConfState()).InitialState().hard_state;
    }
    promised.lease_until = std::max(promised.lease_until, starting.split.lease_until);
    BeginLog(range, promised, &parts_.pipeline.batch());
    parts_.pipeline.After(/*must_sync=*/true, [this, range] { CreateAfterSplit(range); });
  }
}

void ReplicaLifecycle::CreateAfterSplit(kv::RangeId range) {
  const std::unique_ptr<StartingRange> starting =
      std::move(parts_.replicas.RecordOf(range).starting);
  CHECK(starting != nullptr);
  // An emptied store has an uninitialized replica of a range that awaits its split.
  if (parts_.replicas.Find(range) != nullptr) Remove(range);
  range::Split& split = starting->split;
  range::Replica* const replica = Create(range, starting->replica, std::move(split.inherited));
  if (split.served_until.has_value()) replica->TakeOver(*split.served_until, split.uncertain_until);
  for (auto& [from, message] : starting->messages) OnMessage(from, range, std::move(message));
  scheduler_->Wake(range);
}

// The replica was removed from its range, and a leader now addresses a new one on this node.
// Returns that one if it can be created at once, and otherwise null.
range::Replica* ReplicaLifecycle::OnHigherId(range::Replica* replica,
                                             const raft::Message& message) {
  const kv::RangeId range = replica->range();
  if (!IsFromLeader(message)) return nullptr;
  const range::ReplicaDescriptor* const self = replica->descriptor().FindNode(parts_.options.node);
  // In an old store, a new replica may continue with the state and the log of the previous one.
  const bool continues = self != nullptr && self->id == message.to;
  if (parts_.health.damage_watch().damaged() || (replica->initialized() && !continues)) {
    Retire(replica, message.to);
    return nullptr;
  }
  // The split that brings its state is being applied.
  const bool has_state = range::ReadDescriptor(*parts_.options.engine, range).has_value();
  if (!replica->initialized() && (has_state || parts_.replicas.IsWritingSplit())) return nullptr;
  // The new replica reads the engine and the log, so no write of the old one may be in flight.
  if (!scheduler_->IsQuiet(*replica) || replica->defers_writes()) return nullptr;
  Remove(range);
  return Create(range, message.to);
}

void ReplicaLifecycle::Review(kv::RangeId range) {
  RangeRecord* const record = parts_.replicas.FindRecord(range);
  if (record == nullptr) return;
  range::Replica* const replica = record->replica.get();
  if (record->phase() == RangePhase::kUninitialized) {
    // Its hard state stays in the log, so it can be created again.
    const bool is_unwanted = parts_.NowNs() - record->heard_ns > kUnwantedNs;
    if (is_unwanted && !record->awaits_split) Remove(range);
    return;
  }
  if (record->phase() != RangePhase::kActive || replica->View().joint) return;
  const range::RangeDescriptor& own = replica->descriptor();
  if (own.FindNode(parts_.options.node) != nullptr) return;
  if (ElectionMayNeedRemovedReplica(own)) return;
  Retire(replica, raft::ReplicaId(own.next_replica_id));
}

void ReplicaLifecycle::OnNotice(kv::RangeId range, const range::RangeDescriptor& proof) {
  if (parts_.replicas.PhaseOf(range) != RangePhase::kActive) return;
  range::Replica* const replica = parts_.replicas.Find(range);
  const range::RangeDescriptor& own = replica->descriptor();
  const bool is_later = proof.generation > LastGenerationOf(*replica, parts_.options.node);
  if (proof.id == range && is_later && !proof.Find(replica->id())) {
    const range::ReplicaDescriptor* const successor = proof.FindNode(parts_.options.node);
    return Retire(replica, successor ? successor->id : raft::ReplicaId(proof.next_replica_id));
  }
  if (!proof.Supersedes(own)) return;
  if (own.frozen.has_value()) {
    // The left replica here may yet apply the merge, and then needs this one's data.
    const RangePhase phase = parts_.replicas.PhaseOf(own.frozen->left);
    const bool is_past_it = phase == RangePhase::kAbsent || phase == RangePhase::kDestroying ||
                            (phase == RangePhase::kActive &&
                             parts_.replicas.Find(own.frozen->left)->descriptor().generation >
                                 own.frozen->left_generation);
    if (!is_past_it) return;
  }
  Retire(replica, kMergedAway);
}

void ReplicaLifecycle::OnSnapshotIngested(const range::Replica& replica) {
  const auto descriptor = range::ReadDescriptor(*parts_.options.engine, replica.range());
  CHECK(descriptor.has_value());
  for (const kv::RangeId right : parts_.replicas.AbsorbedBy(*descriptor))
    Destroy(right, kMergedAway);
  // The snapshot may have skipped a split.
  if (replica.initialized()) reaper_.Sweep(replica.descriptor().span);
}

absl::Status ReplicaLifecycle::Adopt(const std::vector<range::RangeDescriptor>& pieces) {
  std::map<kv::RangeId, raft::ReplicaId> sources;
  bool is_busy = !parts_.pipeline.idle() || parts_.replicas.AnyAwaitsSplit();
  for (const range::RangeDescriptor& piece : pieces) {
    is_busy = is_busy || parts_.replicas.PhaseOf(piece.id) == RangePhase::kDestroying;
    for (const range::Replica* replica : parts_.replicas.all()) {
      const range::RangeDescriptor& own = replica->descriptor();
      if (own == piece) return absl::OkStatus();
      const bool overlaps = replica->initialized() && own.span.Overlaps(piece.span);
      if (replica->range() != piece.id && !overlaps) continue;
      is_busy = is_busy || !scheduler_->IsQuiet(*replica) || replica->defers_writes();
      sources[replica->range()] = raft::ReplicaId(own.next_replica_id);
    }
  }
  if (is_busy) return absl::UnavailableError("the replica is busy");
  storage::WriteBatch batch;
  for (const auto& [source, tombstone] : sources) {
    Remove(source);
    if (std::ranges::find(pieces, source, &range::RangeDescriptor::id) != pieces.end()) continue;
    // The reaper writes it later, and a crash before that would leave two replicas of some keys.
    PutTombstone(*parts_.options.engine, source, tombstone, &batch);
    reaper_.Add(source, tombstone);
  }
  for (const range::RangeDescriptor& piece : pieces) PutAdopted(piece, parts_.options.log, &batch);
  absl::Status status = parts_.options.engine->Write(std::move(batch));
  if (status.ok()) status = parts_.options.engine->Flush();
  if (!status.ok()) {
    parts_.options.on_fatal(status);
    return status;
  }
  for (const range::RangeDescriptor& piece : pieces) {
    LOG_WARN("store: recovered by an operator {}", piece.ToString());
    Create(piece.id, piece.replicas[0].id);
  }
  return absl::OkStatus();
}

// Destroys the replica unless it is busy. The proof will come again.
void ReplicaLifecycle::Retire(range::Replica* replica, raft::ReplicaId tombstone) {
  if (parts_.health.damage_watch().damaged()) {
    if (parts_.options.on_replaced) OnReplaced(replica->range(), tombstone);
    return;
  }
  // Its committed entries may include a split that another range is waiting for.
  const range::RangeView view = replica->View();
  if (view.applying || view.applied < view.commit || parts_.replicas.AnyAwaitsSplit()) return;
  if (parts_.replicas.PhaseOf(view.range) == RangePhase::kActive) Destroy(view.range, tombstone);
}

void ReplicaLifecycle::Destroy(kv::RangeId range, raft::ReplicaId tombstone) {
  if (const range::Replica* const replica = parts_.replicas.Find(range)) {
    LOG_INFO("store: replica destroyed range={} replica={}", range.value(), replica->id().value());
    if (replica->initialized()) reaper_.Sweep(replica->descriptor().span);
    Remove(range);
  }
  reaper_.Add(range, tombstone);
}

// A damaged store is emptied as a whole, and only once all of its replicas have been replaced.
// Until then a range may need one of its logs for a quorum.
void ReplicaLifecycle::OnReplaced(kv::RangeId range, raft::ReplicaId id) {
  ReplicaSet& replicas = parts_.replicas;
  if (std::exchange(replicas.RecordOf(range).replaced_by, id) != id) {
    LOG_WARN("store: the range's data comes from the others range={} replica={}", range.value(),
             id.value());
  }
  const bool is_needed = replicas.AnyRecord([](kv::RangeId, const RangeRecord& record) {
    return record.starting != nullptr || (record.replica != nullptr && !record.replaced_by.valid());
  });
  if (is_needed) return;
  ReplicaIds ids;
  for (const range::Replica* replica : replicas.all()) {
    ids[replica->range()] = replicas.RecordOf(replica->range()).replaced_by;
  }
  parts_.options.on_replaced(ids);
}

}  // namespace steno::store
