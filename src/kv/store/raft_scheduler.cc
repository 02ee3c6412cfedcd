#include "kv/store/raft_scheduler.h"

#include <algorithm>
#include <string>
#include <utility>

#include "kv/raft/codec.h"
#include "kv/store/range_log.h"

namespace steno::store {
namespace {

// Proposals gather for no longer, even if all workers are busy.
constexpr int64_t kGatherNsMax = 2'000'000;

}  // namespace

RaftScheduler::RaftScheduler(const StoreParts& parts, SnapshotExchange* snapshots,
                             Quiescer* quiescer, Hooks hooks)
    : parts_(parts),
      snapshots_(snapshots),
      quiescer_(quiescer),
      hooks_(std::move(hooks)),
      late_applies_(&parts.options.clock->clock(), parts.options.executor, &parts.strand,
                    [this](kv::RangeId range) { Wake(range); }) {}

void RaftScheduler::Post(ReplicaHandle replica, Work work) {
  parts_.strand.Post([this, replica, work = std::move(work)]() mutable {
    if (parts_.replicas.Find(replica) != nullptr) work();
  });
}

void RaftScheduler::TickAwake() {
  for (range::Replica* replica : std::vector(parts_.replicas.awake())) replica->Tick();
}

// The leader resends what is dropped. Commands that are applied on the strand need no limit, since
// they delay the next message themselves.
bool RaftScheduler::AcceptsAppends(const range::Replica& replica) const {
  if (parts_.health.disk_space().exhausted()) return false;
  const raft::Core& raft = replica.raft();
  if (!raft.applying()) return true;
  const uint64_t range = replica.range().value();
  const uint64_t backlog = parts_.options.log->BytesUpTo(range, raft.last_index()) -
                           parts_.options.log->BytesUpTo(range, raft.applied());
  return backlog <= parts_.options.tuning.apply_backlog_bytes_max;
}

void RaftScheduler::Deliver(kv::NodeId from, range::Replica* replica, raft::Message message) {
  if (message.type == raft::MessageType::kAppend && !AcceptsAppends(*replica)) return;
  RangeRecord& record = parts_.replicas.RecordOf(replica->range());
  record.heard_from[message.from] = from;
  if (raft::FromLeader(message.type) || !replica->initialized()) record.heard_ns = parts_.NowNs();
  quiescer_->BeforeStep(&record, message);
  replica->Step(std::move(message));
}

void RaftScheduler::PersistCommit(range::Replica* replica) {
  replica->raft().PersistCommit();
  Wake(replica->range());
}

void RaftScheduler::ForceCommit(range::Replica* replica) {
  quiescer_->Wake(&parts_.replicas.RecordOf(replica->range()));
  replica->raft().ForceCommit();
  PersistCommit(replica);
}

bool RaftScheduler::IsQuiet(const range::Replica& replica) const {
  return parts_.pipeline.idle() && !replica.raft().HasReady() && !replica.raft().applying();
}

void RaftScheduler::RaiseLeaseUntil(range::Replica* replica, uint64_t lease_until) {
  replica->raft().ExtendPromise(INT64_MIN, lease_until);
}

raft::HardState RaftScheduler::HardStateOf(const range::Replica& replica) {
  return replica.raft().hard_state();
}

void RaftScheduler::NoteReady(kv::RangeId range) {
  const auto at = std::ranges::lower_bound(ready_, range);
  if (at == ready_.end() || *at != range) ready_.insert(at, range);
}

void RaftScheduler::Wake(kv::RangeId range) {
  NoteReady(range);
  if (round_posted_) return;
  round_posted_ = true;
  // Behind what is queued now, so that the requests of one moment share a round.
  parts_.strand.Post([this] { ProcessReady(); });
}

void RaftScheduler::OnProposed(kv::RangeId range) {
  parts_.replicas.Find(range)->raft().Gather();
  const bool is_first = gathering_.empty();
  if (is_first || gathering_.back() != range) gathering_.push_back(range);
  if (!is_first) return;
  Work end = [this] {
    parts_.strand.Dispatch([this] { parts_.pipeline.AfterThisWrite([this] { SendGathered(); }); });
  };
  ++gatherings_begun_;
  if (!parts_.options.put_off) return parts_.strand.Post(std::move(end));
  parts_.options.put_off(std::move(end));
  WatchGathering();
}

void RaftScheduler::WatchGathering() {
  if (std::exchange(gathering_watched_, true)) return;
  parts_.options.executor->PostAfter(kGatherNsMax, [this, watched = gatherings_begun_] {
    parts_.strand.Dispatch([this, watched] {
      gathering_watched_ = false;
      if (gathering_.empty()) return;
      if (gatherings_begun_ != watched) return WatchGathering();
      parts_.pipeline.AfterThisWrite([this] { SendGathered(); });
    });
  });
}

void RaftScheduler::SendGathered() {
  for (const kv::RangeId range : std::exchange(gathering_, {})) {
    range::Replica* const replica = parts_.replicas.Find(range);
    if (replica != nullptr) replica->raft().EndGathering();
    NoteReady(range);
  }
  ProcessReady();
}

// Does the duties of raft/ready.h for all replicas, and again as long as they lead to more.
void RaftScheduler::ProcessReady() {
  round_posted_ = false;
  std::vector<Turn> round;
  do {
    TakeTurns(&round);
    for (Turn& turn : round) Persist(&turn);
    hooks_.before_log_write();
    parts_.pipeline.Flush();
    for (Turn& turn : round) {
      range::Replica* const replica = parts_.replicas.Find(turn.replica);
      if (replica != nullptr) SendMessages(replica, std::move(turn.ready.messages));
    }
    outbox_.Flush(parts_.options.messenger);
    // Batches the answers to other nodes.
    const kv::SendTogether together;
    for (auto& [handle, ready] : round) {
      range::Replica* const replica = parts_.replicas.Find(handle);
      if (replica == nullptr) continue;
      if (ready.soft_state.has_value()) {
        if (ready.soft_state->role == raft::Role::kLeader) hooks_.on_elected();
        replica->OnSoftState(*ready.soft_state);
      }
      late_applies_.Apply(replica, std::move(ready.committed));
    }
  } while (!round.empty());
}

void RaftScheduler::TakeTurns(std::vector<Turn>* round) {
  round->clear();
  std::vector<kv::RangeId> ranges = std::exchange(spare_, {});
  ranges.swap(ready_);
  for (const kv::RangeId range : ranges) {
    range::Replica* const replica = parts_.replicas.Find(range);
    if (replica == nullptr || !replica->raft().HasReady()) continue;
    round->push_back({parts_.replicas.HandleOf(range), replica->TakeReady()});
    quiescer_->OnReady(&parts_.replicas.RecordOf(range), round->back().ready);
    NoteReady(range);  // this may lead to more
  }
  ranges.clear();
  spare_ = std::move(ranges);
}

void RaftScheduler::Persist(Turn* turn) {
  if (parts_.replicas.Find(turn->replica) == nullptr) return;
  const range::Replica& replica = *parts_.replicas.Find(turn->replica);
  raft::Ready& ready = turn->ready;
  const uint64_t range = replica.range().value();
  storage::LogBatch& batch = parts_.pipeline.batch();
  if (ready.snapshot.has_value()) {
    const absl::Status installed = snapshots_->Install(replica);
    if (!installed.ok()) return parts_.options.on_fatal(installed);
    hooks_.on_snapshot_ingested(replica);
    batch.Reset(range, ready.snapshot->index, ready.snapshot->term);
  }
  if (!ready.entries.empty()) {
    late_applies_.OnAppended(replica, ready.entries);
    batch.AddEntries(range, ToLogEntries(ready.entries));
  }
  if (ready.hard_state.has_value()) {
    std::string bytes;
    raft::EncodeHardState(*ready.hard_state, &bytes);
    batch.SetHardState(range, bytes);
  }
  const bool writes = ready.persist_id != 0;
  if (writes) parts_.health.clock_bound().Maintain(&parts_.pipeline, /*syncs_anyway=*/true);
  if (!writes && ready.messages_after_persist.empty()) return;
  parts_.pipeline.After(
      /*must_sync=*/writes, [this, handle = turn->replica, persist_id = ready.persist_id,
                             installed = ready.snapshot.has_value(),
                             messages = std::move(ready.messages_after_persist)]() mutable {
        range::Replica* const persisted = parts_.replicas.Find(handle);
        if (persisted == nullptr) return;
        SendMessages(persisted, std::move(messages));
        if (persist_id != 0) persisted->raft().OnPersisted(persist_id);
        if (installed) OnSnapshotInstalled(persisted);
        Wake(handle.range);
      });
}

void RaftScheduler::OnSnapshotInstalled(range::Replica* replica) {
  replica->OnSnapshotInstalled();
  parts_.replicas.RecordOf(replica->range()).installing.reset();
  hooks_.on_snapshot_installed(replica->range());
}

// Invalid if the configuration change that adds `other` is not applied here yet.
kv::NodeId RaftScheduler::NodeOf(const range::Replica& replica, raft::ReplicaId other) const {
  if (const auto* descriptor = replica.descriptor().Find(other)) return descriptor->node;
  const auto& heard_from = parts_.replicas.RecordOf(replica.range()).heard_from;
  const auto it = heard_from.find(other);
  return it == heard_from.end() ? kv::NodeId() : it->second;
}

// The messages leave at the end of the round.
void RaftScheduler::SendMessages(range::Replica* replica, std::vector<raft::Message> messages) {
  for (raft::Message& message : messages) {
    const kv::NodeId to = NodeOf(*replica, message.to);
    if (message.type == raft::MessageType::kSnapshot) {
      snapshots_->Send(replica, message, to);
    } else if (to.valid()) {
      outbox_.Add(to, replica->range(), std::move(message));
    }
  }
}

}  // namespace steno::store
