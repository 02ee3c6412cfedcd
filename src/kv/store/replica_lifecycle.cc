#include "kv/store/replica_lifecycle.h"

#include <algorithm>
#include <string>
#include <utility>

#include "base/check.h"
#include "base/log.h"
#include "kv/raft/codec.h"
#include "kv/range/key_bounds.h"
#include "kv/store/range_log.h"

namespace steno::store {
namespace {

// Messages that are kept for a starting range.
constexpr size_t kWaitingMessagesMax = 256;

bool IsFromLeader(const raft::Message& message) {
  return message.type == raft::MessageType::kAppend ||
         message.type == raft::MessageType::kHeartbeat;
}

}  // namespace

ReplicaLifecycle::ReplicaLifecycle(const StoreParts& parts, RaftScheduler* scheduler,
                                   ReplicaMarker* marker, Rng* rng, Hooks hooks)
    : parts_(parts), scheduler_(scheduler), marker_(marker), rng_(rng), hooks_(std::move(hooks)) {}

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
  for (const kv::RangeId range : ranges) {
    if (!range.valid()) continue;  // the pseudo range of clock_bound.h
    RepairLogAfterSnapshot(range);
    const auto applied = range::AppliedState::Read(engine, range);
    if (applied.has_value() && applied->index > log.LastIndex(range.value())) return false;
    const raft::ReplicaId replica = ReplicaIdOf(range);
    if (replica.valid()) Create(range, replica);
    if (!range::ReadDescriptor(engine, range).has_value() && log.FirstIndex(range.value()) > 1) {
      parts_.replicas.RecordOf(range).awaits_split = true;
    }
  }
  return true;
}

// Returns this node's replica id from the descriptor, or from what EmptyStore left. If there is
// neither, the first message will tell.
raft::ReplicaId ReplicaLifecycle::ReplicaIdOf(kv::RangeId range) const {
  const auto descriptor = range::ReadDescriptor(*parts_.options.engine, range);
  if (!descriptor.has_value()) return range::ReplicaIdRecord::Read(*parts_.options.engine, range);
  const range::ReplicaDescriptor* self = descriptor->FindNode(parts_.options.node);
  return self == nullptr ? raft::ReplicaId() : self->id;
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
  options.version_memory = parts_.replicas.row_cache_memory();
  options.apply_here_bytes_max = parts_.options.tuning.apply_here_bytes_max;
  options.sst_bytes_min = parts_.options.tuning.sst_bytes_min;
  options.raft.id = id;
  options.raft.now_ns = parts_.NowNs();
  options.raft.tick_ns = parts_.options.tick_ns;
  options.raft.applied_index = applied.has_value() ? applied->index : 0;
  auto log = std::make_unique<RangeLog>(parts_.options.log, range,
                                        applied.has_value() ? applied->conf : raft::ConfState());
  auto replica = std::make_unique<range::Replica>(options, std::move(log), rng_->Fork());
  LOG_INFO("store: replica loaded range={} replica={} applied={}", range.value(), id.value(),
           applied.has_value() ? applied->index : 0);
  return parts_.replicas.Add(handle, std::move(host), std::move(replica));
}

// Returns an uninitialized replica for the message, or null. A leader wants to send it a snapshot.
// A candidate may need its vote, although this node has not applied the range's split.
range::Replica* ReplicaLifecycle::CreateFor(kv::RangeId range, const raft::Message& message) {
  // A split has put the state into the engine, or is doing so, and will create the replica.
  if (ReplicaIdOf(range).valid() || parts_.replicas.IsWritingSplit()) return nullptr;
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
  if (message.to > replica->id()) replica = Successor(replica, message);
  if (message.to == replica->id()) scheduler_->Deliver(from, replica, std::move(message));
}

void ReplicaLifecycle::OnSplit(range::Split split) {
  const kv::RangeId right = split.right.id;
  const range::ReplicaDescriptor* const self = split.right.FindNode(parts_.options.node);
  if (self == nullptr) return;  // a removed replica is applying the rest of its log
  range::Replica* const left = parts_.replicas.Find(split.left);
  CHECK(left != nullptr);
  RangeRecord& record = parts_.replicas.RecordOf(right);
  record.starting = std::make_unique<StartingRange>();
  record.starting->replica = self->id;
  record.starting->split = std::move(split);
  // After a crash its log exists already, and may have grown.
  if (std::exchange(record.awaits_split, false)) return CreateAfterSplit(right);
  logs_to_start_.insert(right);
  scheduler_->PersistCommit(left);
}

void ReplicaLifecycle::StartLogs() {
  if (logs_to_start_.empty()) return;
  for (const kv::RangeId range : std::exchange(logs_to_start_, {})) {
    StartingRange& starting = *parts_.replicas.RecordOf(range).starting;
    raft::HardState promised;
    if (const range::Replica* const early = parts_.replicas.Find(range)) {
      // A message arrived before the split, and the replica that it created may have voted.
      CHECK(!early->initialized()) << "range " << range << " was there before the split";
      promised = RaftScheduler::HardStateOf(*early);
      starting.replica = std::max(starting.replica, early->id());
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
  if (split.served_until.has_value()) replica->TakeOver(*split.served_until);
  for (auto& [from, message] : starting->messages) OnMessage(from, range, std::move(message));
  scheduler_->Wake(range);
}

// This node's replica was removed from the range while the node was away, and a leader now
// addresses a new one here. The new one starts with the old one's state and log, which are as good
// as part of a snapshot: its id has never voted, and it is a member only once it has applied the
// change that says so. Returns `replica` if it cannot be replaced now.
range::Replica* ReplicaLifecycle::Successor(range::Replica* replica, const raft::Message& message) {
  const kv::RangeId range = replica->range();
  if (!IsFromLeader(message)) return replica;
  if (parts_.health.damage_watch().damaged() && parts_.options.on_replaced) {
    OnReplaced(range, message.to);
    return replica;
  }
  // The split that brings its state is being applied.
  const bool has_state = range::ReadDescriptor(*parts_.options.engine, range).has_value();
  if (!replica->initialized() && (has_state || parts_.replicas.IsWritingSplit())) return replica;
  // The new replica reads the engine and the log, so no write of the old one may be in flight.
  if (!scheduler_->IsQuiet(*replica) || replica->View().leads) return replica;
  LOG_INFO("store: replica succeeded range={} replica={} by={}", range.value(),
           replica->id().value(), message.to.value());
  Remove(range);
  return Create(range, message.to);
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
