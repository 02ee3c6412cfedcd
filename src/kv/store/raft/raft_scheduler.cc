#include "kv/store/raft/raft_scheduler.h"

#include <utility>
#include <vector>

namespace steno::store {

RaftScheduler::RaftScheduler(const StoreParts& parts, SnapshotExchange* snapshots,
                             Quiescer* quiescer, const RaftHooks& hooks)
    : parts_(parts), quiescer_(quiescer) {
  for (size_t shard = 0; shard < parts.strand.shards(); ++shard) {
    shards_.emplace_back(parts, shard, snapshots, quiescer, hooks);
  }
}

void RaftScheduler::Post(ReplicaHandle replica, Work work) {
  parts_.strand.Post(parts_.replicas.ShardOf(replica.range),
                     [this, replica, work = std::move(work)]() mutable {
                       if (parts_.replicas.Find(replica) != nullptr) work();
                     });
}

void RaftScheduler::PostExclusive(ReplicaHandle replica, Work work) {
  parts_.strand.Post([this, replica, work = std::move(work)]() mutable {
    if (parts_.replicas.Find(replica) != nullptr) work();
  });
}

void RaftScheduler::Receive(size_t shard, Work work) {
  if (shards_.size() == 1) return parts_.strand.Dispatch(shard, std::move(work));
  const int64_t began_ns = parts_.NowNs();
  if (began_ns < hands_off_until_ns_) return parts_.strand.Post(shard, std::move(work));
  parts_.strand.Dispatch(shard, std::move(work));
  const int64_t ended_ns = parts_.NowNs();
  hands_off_until_ns_ = ended_ns + (ended_ns - began_ns);
}

void RaftScheduler::AwaitEntry(const kv::AwaitedEntry& entry, const Promise<bool>& committed) {
  parts_.strand.Dispatch(parts_.replicas.ShardOf(entry.range), [this, entry, committed] {
    const range::Replica* const replica = parts_.replicas.Find(entry.range);
    if (replica == nullptr) return void(committed.Set(false));
    ShardOf(entry.range).entry_waiters().Add(entry, replica->raft(), committed);
  });
}

void RaftScheduler::TickAwake() {
  for (range::Replica* replica : std::vector(parts_.replicas.awake())) replica->Tick();
}

// A new leader serves reads only once it has committed its predecessor's last entries and an empty
// one of its own. A replica moves away by changes of the configuration.
static bool FitsExhaustedDisk(const raft::Message& append, const raft::Core& raft,
                              const DiskSpace& disk) {
  // A rejection would only make the leader send the dropped entries again.
  if (append.entries.empty())
    return append.index <= raft.last_index() || raft.last_term() < append.term;
  int64_t bytes = 0;
  for (const raft::Entry& entry : append.entries) {
    const auto payload = static_cast<int64_t>(raft::PayloadBytes(entry.data));
    const bool is_inherited = entry.term < append.term && entry.index > append.commit;
    if (payload > 0 && !is_inherited && entry.type != raft::EntryType::kConfChange) return false;
    bytes += payload;
  }
  return bytes == 0 || disk.CanSpare(bytes);
}

// The leader resends what is dropped. Commands that are applied on the strand need no limit, since
// they delay the next message themselves.
bool RaftScheduler::AcceptsAppend(const range::Replica& replica,
                                  const raft::Message& append) const {
  const raft::Core& raft = replica.raft();
  const DiskSpace& disk = parts_.health.disk_space();
  if (disk.exhausted() && !FitsExhaustedDisk(append, raft, disk)) return false;
  if (!raft.applying()) return true;
  const uint64_t range = replica.range().value();
  const uint64_t backlog = parts_.options.log->BytesUpTo(range, raft.last_index()) -
                           parts_.options.log->BytesUpTo(range, raft.applied());
  return backlog <= parts_.options.tuning.apply_backlog_bytes_max;
}

// The store's own proposals may take one `budget`, and large appends a second. The rest is for
// small ones, so that a bulk load does not hold up the writers of other ranges.
static bool FitsLogQueue(const raft::Message& append, uint64_t waiting_bytes, uint64_t budget) {
  constexpr uint64_t kSmallAppendsPerBudget = 128;
  if (waiting_bytes <= 2 * budget) return true;
  uint64_t bytes = 0;
  for (const raft::Entry& entry : append.entries) bytes += entry.bytes();
  return bytes <= budget / kSmallAppendsPerBudget && waiting_bytes <= 4 * budget;
}

void RaftScheduler::Deliver(kv::NodeId from, range::Replica* replica, raft::Message message) {
  if (message.type == raft::MessageType::kAppend &&
      (!AcceptsAppend(*replica, message) ||
       !FitsLogQueue(message, parts_.pipeline.waiting_bytes(),
                     parts_.options.tuning.raft_buffer_bytes))) {
    return;
  }
  RangeRecord& record = parts_.replicas.RecordOf(replica->range());
  record.heard_from[message.from] = from;
  if (raft::FromLeader(message.type) || !replica->initialized()) record.heard_ns = parts_.NowNs();
  quiescer_->BeforeStep(&record, message);
  replica->Step(std::move(message));
}

void RaftScheduler::PersistCommit(range::Replica* replica) {
  replica->raft().PersistCommit();
  ShardOf(replica->range()).WakeExclusively(replica->range());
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

}  // namespace steno::store
