// What the store does on its own: ticks, log truncation, flushes, replication, status, bootstrap.
#include <algorithm>
#include <set>
#include <utility>

#include "base/check.h"
#include "base/encoding.h"
#include "base/log.h"
#include "base/status_macros.h"
#include "kv/api/keys.h"
#include "kv/api/range_ids.h"
#include "kv/cluster/placement.h"
#include "kv/mvcc/mvcc.h"
#include "kv/raft/codec.h"
#include "kv/range/key_bounds.h"
#include "kv/store/damage_watch.h"
#include "kv/store/gateways.h"
#include "kv/store/gc_horizon.h"
#include "kv/store/range_log.h"
#include "kv/store/split_queue.h"
#include "kv/store/store.h"

namespace steno::store {
namespace {

constexpr int64_t kMaintenanceNs = 1'000'000'000;
// Entries that a learner may lack when it becomes a voter.
constexpr uint64_t kPromoteLagMax = 64;
// Entries that an up-to-date voter may lack, as they are on their way while clients write.
constexpr uint64_t kCurrentLagMax = 1024;
// By then a damaged store has been emptied for the learner that it was given.
constexpr int64_t kEmptiesStoreNs = 10'000'000'000;
// One that has been silent for longer gets nothing, just now.
constexpr int64_t kLivesNs = 3'000'000'000;
// After its start a replica has heard of its leader by then, if it has one.
constexpr int64_t kLeaderSpeaksNs = 10'000'000'000;

// Nodes that were heard last before `since_ns`.
std::set<kv::NodeId> SilentSince(int64_t since_ns, const std::map<kv::NodeId, PeerStatus>& peers) {
  std::set<kv::NodeId> silent;
  for (const auto& [peer, status] : peers) {
    if (status.last_heard_ns < since_ns) silent.insert(peer);
  }
  return silent;
}

// The applied index that would be found after a crash.
uint64_t FlushedIndex(const storage::Engine& engine, kv::RangeId range) {
  const auto read = engine.GetFlushed(storage::Cf::kLocal, kv::keys::RangeApplied(range));
  CHECK(read.ok()) << read.status();
  if (!read->has_value()) return 0;
  const auto state = range::AppliedState::Decode(**read);
  CHECK(state.has_value());
  return state->index;
}

// Learners count: after a restart, the promotion of one may not be applied here yet.
bool HasUnreachableReplica(const range::RangeDescriptor& descriptor,
                           const std::map<kv::NodeId, PeerStatus>& peers) {
  return std::ranges::any_of(descriptor.replicas, [&peers](const auto& replica) {
    const auto peer = peers.find(replica.node);
    return peer != peers.end() && !peer->second.alive;
  });
}

// A replica without a leader may have been replaced long ago, and its descriptor be outdated.
template <typename Replicas>
std::vector<kv::NodeId> NodesOfLedRanges(const Replicas& replicas) {
  std::vector<kv::NodeId> nodes;
  for (const auto& [range, replica] : replicas) {
    if (!replica->raft().leader().valid()) continue;
    for (const range::ReplicaDescriptor& member : replica->descriptor().replicas) {
      if (std::ranges::find(nodes, member.node) == nodes.end()) nodes.push_back(member.node);
    }
  }
  return nodes;
}

}  // namespace

void Store::Tick(int64_t due_ns) {
  ++ticks_;
  const Clock& clock = options_.clock->clock();
  published_.CountTurn(clock.MonotonicNs(), clock.MonotonicNs() - due_ns);
  for (auto& [range, replica] : replicas_) replica->Tick();
  if (MaintenanceIsDue()) {
    const int64_t now_ns = options_.clock->clock().MonotonicNs();
    for (auto& [range, status] : snapshot_senders_.Expire(now_ns)) {
      if (range::Replica* replica = Find(range)) replica->Step(std::move(status));
    }
    MaintainLogs();
    for (auto& [range, replica] : replicas_) {
      if (!replica->ServesNow()) {
        split_queue_->Forget(range);
        gateways_->Forget(range);
        continue;
      }
      WriteDown(*replica);
      split_queue_->Tick(*replica);
      gateways_->Tick(range, now_ns);
    }
    SpreadLeaders();
  }
  damage_watch_->Poll(options_.clock->clock().MonotonicNs());
  for (auto& [range, replica] : replicas_) {
    LeaveFullDisk(replica.get());
    MaintainReplicas(replica.get());
    gc_queue_.Tick(replica.get());
  }
  PublishState();
  if (disk_space_.Poll()) {
    const bool full = disk_space_.full();
    LOG_WARN("store: {} free_bytes={}", full ? "the disk is full, no writes" : "the disk has space",
             disk_space_.free_bytes());
  }
  clock_bound_.Maintain(&pipeline_);
  pipeline_.Flush();
  options_.executor->PostAfter(options_.tick_ns,
                               [this, due_ns = clock.MonotonicNs() + options_.tick_ns] {
                                 strand_.Dispatch([this, due_ns] { Tick(due_ns); });
                               });
}

// For what need not be looked at with each tick.
bool Store::MaintenanceIsDue() const {
  return ticks_ % static_cast<uint64_t>(kMaintenanceNs / options_.tick_ns) == 0;
}

// Brings the range to its replication factor, one change at a time.
void Store::MaintainReplicas(range::Replica* replica) {
  if (!replica->ServesNow()) return;
  // A full set changes when a node is lost, which need not be noticed at once.
  const bool full = cluster::IsFullyReplicated(replica->descriptor());
  if (full && !MaintenanceIsDue()) return;
  const std::map<kv::NodeId, PeerStatus> peers = options_.messenger->Peers();
  std::set<kv::NodeId> live = {options_.node};
  std::set<kv::NodeId> damaged;
  std::set<kv::NodeId> mute;
  // Nodes of an earlier release can have the one range of a cluster that was never split.
  const bool only_one = range::HoldsAllKeys(replica->descriptor().span);
  for (const auto& [peer, status] : peers) {
    if (status.CanTakeWrites() && (only_one || status.has_several_ranges)) live.insert(peer);
    if (!status.alive || !status.state.damaged) continue;
    (Acknowledges(*replica, peer) ? damaged : mute).insert(peer);
  }
  if (!mute.empty()) {
    // First those that have lost their log too: the others still count for a quorum.
    live.merge(damaged);
    damaged = std::move(mute);
  }
  std::set<kv::NodeId> gone;
  const int64_t since_ns = options_.clock->clock().MonotonicNs() - options_.replace_after_ns;
  // Before it has run for as long it cannot know.
  if (options_.replace_after_ns != 0 && since_ns > started_ns_) gone = SilentSince(since_ns, peers);
  // A node that comes back answers Raft up to a second before it answers a ping.
  std::erase_if(gone, [&](kv::NodeId node) { return Acknowledges(*replica, node); });
  if (const kv::NodeId node = LearnerInVain(*replica, peers); node.valid()) gone.insert(node);
  auto change = cluster::NextReplicaChange(replica->descriptor(), live, gone, damaged);
  if (!change.has_value()) return;
  if (change->promoted.valid()) {
    // A voter that has yet to catch up would make every write wait for it.
    const raft::tracker::Progress* learner = replica->raft().tracker().Find(change->promoted);
    if (learner == nullptr || learner->match() + kPromoteLagMax < replica->raft().commit()) return;
  }
  replica->ProposeReplicaChange(std::move(change->steps), change->after);
}

// The node of a learner that has lost data since it was there, or none. A store is emptied for
// another replica than the one that it has, so such a learner would never become a voter.
kv::NodeId Store::LearnerInVain(const range::Replica& replica,
                                const std::map<kv::NodeId, PeerStatus>& peers) {
  for (const range::ReplicaDescriptor& other : replica.descriptor().replicas) {
    const auto peer = peers.find(other.node);
    if (!other.learner || peer == peers.end()) continue;
    if (!peer->second.alive || !peer->second.state.damaged) continue;
    const int64_t now_ns = options_.clock->clock().MonotonicNs();
    const auto [since, first] = damaged_learners_.try_emplace({replica.range(), other.id}, now_ns);
    if (now_ns - since->second >= kEmptiesStoreNs) return other.node;
  }
  return {};
}

// Whether the replica on `node` has answered lately to this one, which leads.
bool Store::Acknowledges(const range::Replica& replica, kv::NodeId node) const {
  const range::ReplicaDescriptor* const on_node = replica.descriptor().FindNode(node);
  if (on_node == nullptr) return false;
  const raft::tracker::Progress* const progress = replica.raft().tracker().Find(on_node->id);
  return progress != nullptr && progress->acked_sent_at_ns != 0 &&
         options_.clock->clock().MonotonicNs() - progress->acked_sent_at_ns <= kLivesNs;
}

// Somebody else's disk may have space for what clients want to write.
void Store::LeaveFullDisk(range::Replica* replica) {
  if (!disk_space_.full() || !replica->ServesNow()) return;
  const std::map<kv::NodeId, PeerStatus> peers = options_.messenger->Peers();
  replica->GiveLeadershipAway([&peers](kv::NodeId node) {
    const auto it = peers.find(node);
    return it != peers.end() && it->second.CanTakeWrites();
  });
}

// Counts the voters of a range that this node leads.
cluster::VoterCount Store::CountVoters(const range::Replica& replica, size_t nodes) const {
  const raft::Core& raft = replica.raft();
  const int64_t since_ns = options_.clock->clock().MonotonicNs() - kLivesNs;
  std::set<raft::ReplicaId> current = {raft.id()};
  for (const auto& [id, progress] : raft.tracker().all()) {
    const bool lives = progress.acked_sent_at_ns != 0 && progress.acked_sent_at_ns >= since_ns;
    if (lives && progress.match() + kCurrentLagMax >= raft.commit()) current.insert(id);
  }
  return cluster::CountCurrentVoters(replica.descriptor(), current, nodes);
}

bool Store::LagsBehind(const range::Replica& replica, const std::map<kv::NodeId, PeerStatus>& peers,
                       bool led_elsewhere) const {
  const raft::Core& raft = replica.raft();
  if (raft.applied() + kCurrentLagMax < raft.commit()) return true;
  if (raft.role() == raft::Role::kLeader) return false;
  const auto leader = peers.find(replica.View().leader_node);
  if (leader != peers.end() && leader->second.alive) return false;
  // Until the leader has spoken, nobody knows what is missing. One that was replaced while its node
  // was away waits for that in vain.
  const int64_t running_ns = options_.clock->clock().MonotonicNs() - started_ns_;
  return !led_elsewhere || running_ns < kLeaderSpeaksNs;
}

void Store::PublishState() {
  options_.messenger->SetReplicaNodes(NodesOfLedRanges(replicas_));
  const std::map<kv::NodeId, PeerStatus> peers = options_.messenger->Peers();
  const bool led_elsewhere = std::ranges::any_of(
      peers, [](const auto& peer) { return peer.second.alive && peer.second.state.has_leader; });
  NodeState state;
  RangeCounts counts;
  bool all_led = true;
  bool first_led = false;
  state.disk_full = disk_space_.full();
  state.draining = draining_;
  state.damaged = damage_watch_->damaged();
  state.clock_bad = !CheckServing().ok();
  for (auto& [range, replica] : replicas_) {
    if (!replica->initialized()) continue;
    const raft::Core& raft = replica->raft();
    const bool leads = raft.role() == raft::Role::kLeader;
    cluster::VoterCount voters;
    if (leads) voters = CountVoters(*replica, peers.size() + 1);
    ++counts.replicas;
    counts.led += leads ? 1 : 0;
    if (leads) {
      ++state.leads.ranges;
      state.leads.load += split_queue_->LoadOf(range);
    }
    counts.voters_missing += voters.missing();
    // A follower says so too: a peer may hear from it before it hears from the leader.
    state.recovering = state.recovering || (raft.leader().valid() &&
                                            HasUnreachableReplica(replica->descriptor(), peers));
    const bool led = leads ? raft.LeaseExpiresAt().has_value() : raft.leader().valid();
    all_led = all_led && led;
    first_led = first_led || (led && range == kFirstRange);
    counts.unavailable += led || led_elsewhere ? 0 : 1;
    counts.behind += LagsBehind(*replica, peers, led_elsewhere) ? 1 : 0;
  }
  state.recovering = state.recovering || counts.voters_missing > 0;
  state.has_replica = counts.replicas > 0;
  // Without the first range nobody can do anything. Others may begin at any time.
  range::Replica* const first = Find(kFirstRange);
  const bool has_first = first != nullptr && first->initialized();
  state.has_leader = state.has_replica && (has_first ? first_led : all_led);
  published_.Publish(state, counts);
}

// A range that holds everything need not be looked for. A new leader does it once more, as the one
// before may not have got so far.
void Store::WriteDown(const range::Replica& replica) {
  if (!options_.write_down || range::HoldsAllKeys(replica.descriptor().span)) return;
  WrittenDown& last = written_down_[replica.range()];
  const uint64_t term = replica.raft().term();
  const uint64_t generation = replica.descriptor().generation;
  if (last.under_way || (last.term == term && last.generation == generation)) return;
  last.under_way = true;
  options_.write_down(replica.descriptor().Info(options_.node), [this, range = replica.range(),
                                                                 term, generation](bool written) {
    strand_.Post([this, range, term, generation, written] {
      WrittenDown& now = written_down_[range];
      now = written ? WrittenDown{term, generation} : WrittenDown{now.term, now.generation};
    });
  });
}

// All ranges share the log's files, and the oldest entry of any keeps all that came later, hard
// states included. So the log as a whole is kept within what one range may keep.
void Store::MaintainLogs() {
  const Tuning& tuning = options_.tuning;
  const uint64_t total = options_.log->TotalBytes();
  std::set<uint64_t> pinning;
  if (total > tuning.keep_log_bytes + tuning.flush_log_bytes) {
    for (const uint64_t range : options_.log->PinnedBy(replicas_.size())) pinning.insert(range);
  }
  const bool spares_absent = total <= tuning.keep_log_bytes_max + tuning.flush_log_bytes;
  uint64_t unflushed = 0;
  bool waits_for_flush = false;
  for (auto& [range, replica] : replicas_) {
    const bool pins = pinning.contains(range.value());
    if (pins && replica->initialized()) {
      const uint64_t first = options_.log->FirstIndex(range.value());
      waits_for_flush = waits_for_flush || (first <= replica->raft().applied() &&
                                            first > FlushedIndex(*options_.engine, range));
    }
    unflushed += MaintainLog(replica.get(), pins ? 0 : tuning.keep_log_bytes,
                             pins && !spares_absent ? 0 : tuning.keep_log_bytes_max);
  }
  if (waits_for_flush || unflushed > tuning.flush_log_bytes) FlushEngine();
}

// Cuts the log below what the engine holds durably, where that is more than `keep_bytes`, but keeps
// what a follower still needs, within bounds: a follower that is too far behind gets a snapshot.
// `absent_bytes`: kept for who is not heard of. How much the engine does not hold durably.
uint64_t Store::MaintainLog(range::Replica* replica, uint64_t keep_bytes, uint64_t absent_bytes) {
  if (!replica->initialized()) return 0;
  const uint64_t range = replica->range().value();
  const uint64_t flushed = FlushedIndex(*options_.engine, replica->range());
  const uint64_t applied_bytes = options_.log->BytesUpTo(range, replica->raft().applied());
  const uint64_t flushed_bytes = options_.log->BytesUpTo(range, flushed);
  const uint64_t unflushed = applied_bytes - std::min(applied_bytes, flushed_bytes);
  // The engine may hold durably what is still being applied.
  uint64_t cut = std::min(flushed, replica->raft().applied());
  // What begins a term has no bytes, and keeps the log's files as well.
  if (keep_bytes != 0 && flushed_bytes <= keep_bytes) return unflushed;
  cut = SpareForFollowers(*replica, cut, absent_bytes);
  const std::optional<uint64_t> term = options_.log->Term(range, cut);
  if (cut < options_.log->FirstIndex(range) || !term.has_value()) return unflushed;
  pipeline_.batch().Truncate(range, cut, *term);
  replica->CountTruncation();
  pipeline_.After(/*must_sync=*/false, [] {});
  return unflushed;
}

// The furthest place up to `cut` that leaves followers what they need.
uint64_t Store::SpareForFollowers(const range::Replica& replica, uint64_t cut,
                                  uint64_t absent_bytes) const {
  const raft::Core& raft = replica.raft();
  if (raft.role() != raft::Role::kLeader) return cut;
  const uint64_t range = replica.range().value();
  const uint64_t max_bytes = options_.tuning.keep_log_bytes_max;
  const uint64_t live_max_bytes =
      disk_space_.full() ? max_bytes : std::max(max_bytes, options_.tuning.keep_live_log_bytes_max);
  const uint64_t low = CutThatLeaves(range, cut, absent_bytes);
  const uint64_t live_low = CutThatLeaves(range, cut, live_max_bytes);
  const uint64_t first = options_.log->FirstIndex(range);
  const int64_t now_ns = options_.clock->clock().MonotonicNs();
  uint64_t spared = cut;
  for (const auto& [id, progress] : raft.tracker().all()) {
    if (id == raft.id()) continue;
    // Where a leader that is new has not heard what a follower has, it has no match either.
    const uint64_t has = std::max(progress.match(), progress.pending_snapshot());
    spared = std::min(spared, std::max(has, low));
    if (now_ns - progress.acked_sent_at_ns > kLivesNs) continue;
    // Behind a snapshot it is asked by a probe what it has.
    const bool probes = progress.state() == raft::tracker::ProgressState::kProbe;
    const uint64_t will_have = probes ? std::max(has, progress.next() - 1) : has;
    // Else it needs a snapshot, whatever the log keeps.
    if (will_have + 1 >= first) spared = std::min(spared, std::max(will_have, live_low));
  }
  return spared;
}

// The lowest place up to `cut` with no more than `bytes` of log from there to `cut`.
uint64_t Store::CutThatLeaves(uint64_t range, uint64_t cut, uint64_t bytes) const {
  const uint64_t all = options_.log->BytesUpTo(range, cut);
  uint64_t low = std::min(cut, options_.log->FirstIndex(range) - 1);
  if (all <= bytes) return low;
  for (uint64_t high = cut; low < high;) {
    const uint64_t middle = low + (high - low) / 2;
    if (all - options_.log->BytesUpTo(range, middle) <= bytes) {
      high = middle;
    } else {
      low = middle + 1;
    }
  }
  return low;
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

void Store::FlushEngine() {
  if (flushing_) return;
  flushing_ = true;
  auto status = std::make_shared<absl::Status>();
  options_.background->Run([this, status] { *status = options_.engine->Flush(); },
                           [this, status] {
                             strand_.Dispatch([this, status] {
                               flushing_ = false;
                               if (!status->ok()) options_.on_fatal(*status);
                             });
                           });
}

RangeStatus Store::StatusOf(range::Replica* replica) {
  const raft::Core& raft = replica->raft();
  RangeStatus status;
  status.range = replica->range();
  status.descriptor = replica->descriptor();
  status.voters = cluster::CountVoters(status.descriptor);
  status.leader = raft.role() == raft::Role::kLeader;
  status.serves = status.leader && !replica->splits() && replica->ServesNow();
  status.defers_writes = replica->defers_writes();
  status.term = raft.term();
  status.commit = raft.commit();
  status.applied = raft.applied();
  status.last_index = raft.last_index();
  status.log_bytes = options_.log->BytesUpTo(replica->range().value(), raft.last_index());
  status.pending_requests = replica->pending_requests();
  status.leader_node = status.leader ? options_.node : replica->View().leader_node;
  if (status.leader) {
    const auto voters = CountVoters(*replica, options_.messenger->Peers().size() + 1);
    status.voters_current = voters.current;
    status.voters_wanted = voters.wanted;
  }
  status.stats = replica->stats();
  return status;
}

void Store::LockClaims(int64_t max, std::function<void(std::vector<kv::LockClaim>)> done) {
  strand_.Dispatch([this, max = static_cast<size_t>(max), done = std::move(done)] {
    std::vector<kv::LockClaim> all;
    for (auto& [range, replica] : replicas_) {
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
    std::vector<RangeStatus> all;
    all.reserve(replicas_.size());
    for (auto& [range, replica] : replicas_) all.push_back(StatusOf(replica.get()));
    done(std::move(all));
  });
}

namespace {

absl::Status CheckRange(const storage::Engine& engine, const storage::RaftLog& log,
                        kv::RangeId range) {
  const std::optional<range::AppliedState> state = range::AppliedState::Read(engine, range);
  const uint64_t applied = state.has_value() ? state->index : 0;
  // What a snapshot brought is ahead of the log until that follows it.
  const uint64_t last = std::max(log.LastIndex(range.value()), applied);
  const uint64_t commit = RangeLog(&log, range, raft::ConfState()).InitialState().hard_state.commit;
  if (commit > last) {
    return absl::DataLossError(
        absl::StrCat("the Raft log ends at ", last, ", and ", commit, " entries were committed"));
  }
  if (applied + 1 < log.FirstIndex(range.value())) {
    return absl::DataLossError(
        absl::StrCat("the state ends at ", applied, ", before the Raft log begins"));
  }
  return absl::OkStatus();
}

}  // namespace

absl::Status CheckStore(const storage::Engine& engine, const storage::RaftLog& log) {
  std::set<kv::RangeId> ranges = {kFirstRange};
  for (const kv::RangeId range : range::RangesIn(engine)) ranges.insert(range);
  bool goes_on = false;  // some log has more than the state
  for (const kv::RangeId range : ranges) {
    RETURN_IF_ERROR(CheckRange(engine, log, range));
    const auto applied = range::AppliedState::Read(engine, range);
    goes_on = goes_on || log.LastIndex(range.value()) > (applied.has_value() ? applied->index : 0);
  }
  for (const uint64_t id : log.Ranges()) {
    if (ranges.contains(kv::RangeId(id)) || log.FirstIndex(id) == 1 || goes_on) continue;
    return absl::DataLossError(absl::StrCat("range ", id, " has a Raft log, and no state"));
  }
  return absl::OkStatus();
}

absl::Status EmptyStore(storage::Engine* engine, storage::RaftLog* log, const ReplicaIds& ids) {
  storage::WriteBatch batch;
  for (const auto& [range, id] : ids) range::ReplicaIdRecord::Write(range, id, &batch);
  RETURN_IF_ERROR(engine->Write(std::move(batch)));
  RETURN_IF_ERROR(engine->Flush());
  storage::LogBatch log_batch;
  for (const uint64_t range : log->Ranges()) {
    // The pseudo range of clock_bound.h stays.
    if (kv::RangeId(range).valid()) log_batch.Clear(range);
  }
  return log->Write(std::move(log_batch), /*sync=*/true);
}

absl::Status BootstrapStore(storage::Engine* engine, storage::RaftLog* log, kv::NodeId node,
                            const std::vector<kv::Write>& writes, kv::Timestamp at,
                            const std::vector<kv::Key>& borders) {
  ASSIGN_OR_RETURN(const auto present,
                   engine->Get(storage::Cf::kLocal, kv::keys::RangeDescriptor(kFirstRange)));
  if (present.has_value() || !log->Ranges().empty()) {
    return absl::FailedPreconditionError(
        "the store holds a range already: no cluster begins in it");
  }
  storage::WriteBatch batch;
  for (const kv::Write& write : writes) {
    CHECK(write.value.has_value());
    mvcc::Put(&batch, write.key, at, *write.value);
  }
  if (!borders.empty()) {
    std::string next_id;
    EncodeInt64(static_cast<int64_t>(borders.size()) + 1, &next_id);
    mvcc::Put(&batch, kv::keys::IdCounter(kv::kRangeIdCounter), at, next_id);
  }
  storage::LogBatch log_batch;
  const raft::ReplicaId replica(1);
  range::RangeDescriptor descriptor;
  descriptor.replicas = {{.node = node, .id = replica}};
  descriptor.next_replica_id = replica.value() + 1;
  raft::ConfState conf;
  conf.voters = {replica};
  for (size_t i = 0; i <= borders.size(); ++i) {
    descriptor.id = kv::RangeId(kFirstRange.value() + i);
    descriptor.span = {i == 0 ? kv::keys::kGlobalMin : borders[i - 1],
                       i == borders.size() ? kv::keys::kGlobalMax : borders[i]};
    range::BeginRange(descriptor, conf, &batch);
    BeginLog(descriptor.id, raft::HardState(), &log_batch);
  }
  RETURN_IF_ERROR(engine->Write(std::move(batch)));
  RETURN_IF_ERROR(engine->Flush());
  return log->Write(std::move(log_batch), /*sync=*/true);
}

}  // namespace steno::store
