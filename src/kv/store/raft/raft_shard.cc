#include "kv/store/raft/raft_shard.h"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>

#include "absl/container/inlined_vector.h"
#include "base/log.h"
#include "kv/raft/codec.h"
#include "kv/store/range_log.h"

namespace steno::store {
namespace {

// Proposals gather for no longer, even if all workers are busy.
constexpr int64_t kGatherNsMax = 2'000'000;

void ReportLostEntries(const range::Replica& leader, const raft::Ready& ready,
                       StoreHealth* health) {
  for (const raft::ReplicaId id : ready.lost_entries) {
    const range::ReplicaDescriptor* const follower = leader.descriptor().Find(id);
    if (follower == nullptr) continue;
    LOG_ERROR(
        "store: a node has lost entries that it had acknowledged. Its disk ignores fsync, or is an "
        "older copy node={} range={}",
        follower->node.value(), leader.range().value());
    health->NoteLostEntries(follower->node);
  }
}

bool StaysInRegions(const StoreParts& parts, const range::RangeDescriptor& descriptor,
                    const raft::Message& message, kv::NodeId to) {
  if (descriptor.goal.regions.empty()) return true;
  Messenger& messenger = *parts.options.messenger;
  if (messenger.DetoursOutside(descriptor.goal, to)) {
    // Votes and answers would keep a leader that cannot commit. Its heartbeats still go, because
    // they wake the quiescent followers that must replace it.
    return raft::FromLeader(message.type) && message.entries.empty();
  }
  // The node may have been restarted in another region, with a store that it has emptied.
  return message.entries.empty() ||
         descriptor.MaySendRowsTo(message.to, messenger.ConfirmedRegionOf(to));
}

}  // namespace

RaftShard::RaftShard(const StoreParts& parts, size_t shard, SnapshotExchange* snapshots,
                     Quiescer* quiescer, RaftHooks hooks)
    : parts_(parts),
      shard_(shard),
      snapshots_(snapshots),
      quiescer_(quiescer),
      hooks_(std::move(hooks)),
      late_applies_(&parts.options.clock->clock(), parts.options.executor, &parts.strand, shard,
                    [this](kv::RangeId range) { Wake(range); }) {}

void RaftShard::NoteReady(kv::RangeId range) {
  const auto at = std::ranges::lower_bound(ready_, range);
  if (at == ready_.end() || *at != range) ready_.insert(at, range);
}

void RaftShard::Wake(kv::RangeId range) {
  NoteReady(range);
  if (round_posted_) return;
  round_posted_ = true;
  // Behind what is queued now, so that the requests of one moment share a round.
  parts_.strand.Post(shard_, [this] { ProcessReady(); });
}

void RaftShard::WakeExclusively(kv::RangeId range) {
  exclusive_.push_back(range);
  if (exclusive_.size() > 1) return;
  parts_.strand.Post([this] {
    for (const kv::RangeId waiting : std::exchange(exclusive_, {})) NoteReady(waiting);
    ProcessReady();
  });
}

void RaftShard::OnProposed(kv::RangeId range) {
  parts_.replicas.Find(range)->raft().Gather();
  const bool is_first = gathering_.empty();
  if (is_first || gathering_.back() != range) gathering_.push_back(range);
  if (!is_first) return;
  Work end = [this] { parts_.strand.Dispatch(shard_, [this] { EndGatheringAfterWrite(); }); };
  ++gatherings_begun_;
  if (!parts_.options.put_off) return parts_.strand.Post(shard_, std::move(end));
  parts_.options.put_off(std::move(end));
  WatchGathering();
}

void RaftShard::EndGatheringAfterWrite() {
  parts_.pipeline.AfterThisWrite(shard_, [this] { SendGathered(); });
}

void RaftShard::WatchGathering() {
  if (std::exchange(gathering_watched_, true)) return;
  parts_.options.executor->PostAfter(kGatherNsMax, [this, watched = gatherings_begun_] {
    parts_.strand.Dispatch(shard_, [this, watched] {
      gathering_watched_ = false;
      if (gathering_.empty()) return;
      if (gatherings_begun_ != watched) return WatchGathering();
      EndGatheringAfterWrite();
    });
  });
}

void RaftShard::SendGathered() {
  for (const kv::RangeId range : std::exchange(gathering_, {})) {
    range::Replica* const replica = parts_.replicas.Find(range);
    if (replica != nullptr) replica->raft().EndGathering();
    NoteReady(range);
  }
  ProcessReady();
}

void RaftShard::AnswerEarly() {
  const kv::SendTogether together;
  // A copy, because the requests that go on may wake further ranges.
  for (const kv::RangeId range :
       absl::InlinedVector<kv::RangeId, 16>(ready_.begin(), ready_.end())) {
    if (range::Replica* const replica = parts_.replicas.Find(range)) replica->AnswerEarly();
  }
}

// Does the duties of raft/ready.h for all replicas, and again as long as they lead to more.
void RaftShard::ProcessReady() {
  round_posted_ = false;
  AnswerEarly();
  std::vector<Turn> round;
  do {
    TakeTurns(&round);
    for (Turn& turn : round) Persist(&turn);
    if (parts_.strand.HoldsAll()) hooks_.before_log_write(shard_);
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

void RaftShard::TakeTurns(std::vector<Turn>* round) {
  round->clear();
  std::vector<kv::RangeId> ranges = std::exchange(spare_, {});
  ranges.swap(ready_);
  for (const kv::RangeId range : ranges) {
    RangeRecord* const record = parts_.replicas.FindRecord(range);
    range::Replica* const replica = record == nullptr ? nullptr : record->replica.get();
    if (replica == nullptr || record->ingesting || !replica->raft().HasReady()) continue;
    if (record->installing.has_value() && !parts_.strand.HoldsAll()) {
      WakeExclusively(range);
      continue;
    }
    round->push_back({{range, record->serial}, replica->TakeReady()});
    quiescer_->OnReady(record, round->back().ready);
    ReportLostEntries(*replica, round->back().ready, &parts_.health);
    NoteReady(range);  // this may lead to more
  }
  ranges.clear();
  spare_ = std::move(ranges);
}

void RaftShard::Persist(Turn* turn) {
  const range::Replica* const replica = parts_.replicas.Find(turn->replica);
  if (replica == nullptr) return;
  turn->ready.snapshot.has_value() ? InstallSnapshot(*replica, turn) : AppendToLog(*replica, turn);
}

void RaftShard::InstallSnapshot(const range::Replica& replica, Turn* turn) {
  // The round goes on with the rest of the Ready.
  raft::Ready& ready = turn->ready;
  Turn durable{turn->replica,
               {.persist_id = ready.persist_id,
                .hard_state = ready.hard_state,
                .entries = std::move(ready.entries),
                .snapshot = ready.snapshot,
                .messages_after_persist = std::move(ready.messages_after_persist)}};
  parts_.replicas.RecordOf(replica.range()).ingesting = true;
  snapshots_->Install(replica, [this, &replica, durable = std::move(durable)]() mutable {
    parts_.replicas.RecordOf(replica.range()).ingesting = false;
    hooks_.on_snapshot_ingested(replica);
    AppendToLog(replica, &durable);
    Wake(replica.range());
  });
}

void RaftShard::AppendToLog(const range::Replica& replica, Turn* turn) {
  const raft::Ready& ready = turn->ready;
  const std::optional<raft::SnapshotMeta>& snapshot = ready.snapshot;
  const bool syncs = ready.persist_id != 0;
  const bool has_callback = syncs || !ready.messages_after_persist.empty();
  if (!has_callback && !snapshot && ready.entries.empty() && !ready.hard_state) return;
  if (!ready.entries.empty()) late_applies_.OnAppended(replica, ready.entries);
  const std::vector<storage::LogEntry> entries = ToLogEntries(ready.entries);
  std::string hard_state;
  if (ready.hard_state.has_value()) raft::EncodeHardState(*ready.hard_state, &hard_state);
  // Otherwise the tick raises the bound.
  if (syncs && parts_.strand.HoldsAll()) {
    parts_.health.clock_bound().Maintain(&parts_.pipeline, /*syncs_anyway=*/true);
  }
  const auto add = [&, range = replica.range().value()](storage::LogBatch* batch) {
    if (snapshot.has_value()) batch->Reset(range, snapshot->index, snapshot->term);
    if (!entries.empty()) batch->AddEntries(range, entries);
    if (!hard_state.empty()) batch->SetHardState(range, hard_state);
  };
  parts_.pipeline.Append(add, syncs, snapshot.has_value() ? std::nullopt : std::optional(shard_),
                         has_callback ? AfterPersist(turn) : nullptr);
}

Work RaftShard::AfterPersist(Turn* turn) {
  return [this, handle = turn->replica, persist_id = turn->ready.persist_id,
          installed = turn->ready.snapshot.has_value(),
          messages = std::move(turn->ready.messages_after_persist)]() mutable {
    range::Replica* const replica = parts_.replicas.Find(handle);
    if (replica == nullptr) return;
    SendMessages(replica, std::move(messages));
    if (persist_id != 0) replica->raft().OnPersisted(persist_id);
    entry_waiters_.OnPersisted(handle.range, replica->raft());
    if (installed) {
      replica->OnSnapshotInstalled();
      parts_.replicas.RecordOf(handle.range).installing.reset();
      hooks_.on_snapshot_installed(handle.range);
    }
    Wake(handle.range);
  };
}

void RaftShard::SendSnapshot(ReplicaHandle handle, raft::Message request, kv::NodeId to) {
  parts_.strand.Escalate([this, handle, request = std::move(request), to] {
    range::Replica* const replica = parts_.replicas.Find(handle);
    if (replica != nullptr && replica->raft().term() == request.term) {
      snapshots_->Send(replica, request, to);
    }
  });
}

// Invalid if the configuration change that adds `other` is not applied here yet.
kv::NodeId RaftShard::NodeOf(const range::Replica& replica, raft::ReplicaId other) const {
  if (const auto* descriptor = replica.descriptor().Find(other)) return descriptor->node;
  const auto& heard_from = parts_.replicas.RecordOf(replica.range()).heard_from;
  const auto it = heard_from.find(other);
  return it == heard_from.end() ? kv::NodeId() : it->second;
}

// The messages leave at the end of the round.
void RaftShard::SendMessages(range::Replica* replica, std::vector<raft::Message> messages) {
  for (raft::Message& message : messages) {
    const kv::NodeId to = NodeOf(*replica, message.to);
    if (message.type == raft::MessageType::kSnapshot) {
      SendSnapshot(parts_.replicas.HandleOf(replica->range()), std::move(message), to);
    } else if (to.valid() && StaysInRegions(parts_, replica->descriptor(), message, to)) {
      outbox_.Add(to, replica->range(), std::move(message));
    }
  }
}

}  // namespace steno::store
