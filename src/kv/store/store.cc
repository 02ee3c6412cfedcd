#include "kv/store/store.h"

#include <algorithm>
#include <set>
#include <utility>

#include "base/check.h"
#include "base/log.h"
#include "base/status_macros.h"
#include "kv/api/keys.h"
#include "kv/api/local_reads.h"
#include "kv/api/request_info.h"
#include "kv/cluster/clock_monitor.h"
#include "kv/cluster/placement.h"
#include "kv/raft/codec.h"
#include "kv/range/key_bounds.h"
#include "kv/range/split.h"
#include "kv/storage/mvcc_key.h"
#include "kv/store/damage_watch.h"
#include "kv/store/gateways.h"
#include "kv/store/late_applies.h"
#include "kv/store/raft_outbox.h"
#include "kv/store/range_log.h"
#include "kv/store/space_reclaimer.h"
#include "kv/store/split_queue.h"

namespace steno::store {
namespace {

// For a range that begins within moments.
constexpr size_t kWaitingMessagesMax = 256;
// A replica that has not applied a split by then may never do so.
constexpr int64_t kWaitForSplitNs = 10'000'000'000;
// What clients propose gathers for no longer, even while all who would send it compute.
constexpr int64_t kGatherNsMax = 2'000'000;

// Whether any of them writes what a range that nobody here knows yet begins with.
template <typename Replicas>
bool IsSplitting(const Replicas& replicas) {
  return std::ranges::any_of(replicas,
                             [](const auto& entry) { return entry.second->writes_split(); });
}

// Who watches the ranges must not keep their leaders at his node.
bool IsUse(const kv::BatchRequest& batch) {
  return batch.requests.empty() || !std::holds_alternative<kv::DescribeRequest>(batch.requests[0]);
}

}  // namespace

struct Store::NewRange {
  range::Split split;
  raft::ReplicaId replica;
  bool log_begins = false;
  std::vector<std::pair<kv::NodeId, raft::Message>> messages;  // that came meanwhile
};

Store::Store(StoreOptions options)
    : options_(std::move(options)),
      strand_(options_.executor),
      pipeline_(options_.log, options_.log_writer, &strand_, options_.on_fatal),
      clock_bound_(options_.clock, options_.log),
      disk_space_(options_.free_bytes, options_.reserve_bytes),
      damage_watch_(std::make_unique<DamageWatch>(options_.engine, options_.background, &strand_,
                                                  options_.lost_replica.valid())),
      space_reclaimer_(
          std::make_unique<SpaceReclaimer>(options_.engine, options_.collector, &strand_)),
      snapshot_senders_(options_.engine, options_.messenger, options_.rng.Fork()),
      snapshot_receivers_(options_.engine, options_.messenger),
      gc_queue_(options_.tuning.gc, {.engine = options_.engine,
                                     .clock = options_.clock,
                                     .collector = options_.collector,
                                     .post = [this](Work work) { strand_.Post(std::move(work)); },
                                     .horizon = [this] { return CollectableUpTo(); },
                                     .replica = [this](kv::RangeId range) { return Find(range); },
                                     .reclaim = [this](const kv::Span& span) { OnCleared(span); }}),
      split_queue_(std::make_unique<SplitQueue>(
          SplitQueue::Context{.engine = options_.engine,
                              .clock = &options_.clock->clock(),
                              .collector = options_.collector,
                              .post = [this](Work work) { strand_.Post(std::move(work)); },
                              .max_bytes = options_.range_max_bytes,
                              .may_split = [this] { return Has(kv::Feature::kSeveralRanges); },
                              .has_others = [this] { return HasOtherLeaders(); },
                              .split = options_.split})),
      gateways_(std::make_unique<Gateways>()),
      outbox_(std::make_unique<RaftOutbox>()),
      late_applies_(
          std::make_unique<LateApplies>(&options_.clock->clock(), options_.executor, &strand_,
                                        [this](kv::RangeId range) { RaftHasWork(range); })),
      started_ns_(options_.clock->clock().MonotonicNs()) {}

Store::~Store() = default;

void Store::Start() {
  strand_.Dispatch([this] {
    // A crash may have left what a snapshot brought, and not a word of it in the log.
    std::set<kv::RangeId> ranges = {kFirstRange};
    for (const kv::RangeId range : range::RangesIn(*options_.engine)) ranges.insert(range);
    for (uint64_t id : options_.log->Ranges()) ranges.insert(kv::RangeId(id));
    const auto first = range::ReadDescriptor(*options_.engine, kFirstRange);
    has_several_ranges_ =
        *ranges.rbegin() > kFirstRange || (first.has_value() && !range::HoldsAllKeys(first->span));
    for (const kv::RangeId range : ranges) {
      if (!range.valid()) continue;  // the pseudo range of clock_bound.h
      RepairLogAfterSnapshot(range);
      const auto applied = range::AppliedState::Read(*options_.engine, range);
      // The disk has failed in that, and the node is about to end.
      if (applied.has_value() && applied->index > options_.log->LastIndex(range.value())) return;
      const raft::ReplicaId replica = ReplicaIdOf(range);
      if (replica.valid()) Create(range, replica);
      const bool has_state = range::ReadDescriptor(*options_.engine, range).has_value();
      if (!has_state && options_.log->FirstIndex(range.value()) > 1)
        lacking_state_.push_back(range);
    }
    clock_bound_.Maintain(&pipeline_);
    pipeline_.Flush();
    Tick(options_.clock->clock().MonotonicNs());
  });
}

// Which replica this node is, by the range's descriptor, or by what EmptyStore left; none where
// there is neither yet (the first message will say).
raft::ReplicaId Store::ReplicaIdOf(kv::RangeId range) const {
  const auto descriptor = range::ReadDescriptor(*options_.engine, range);
  if (!descriptor.has_value()) return range::ReplicaIdRecord::Read(*options_.engine, range);
  const range::ReplicaDescriptor* self = descriptor->FindNode(options_.node);
  return self == nullptr ? raft::ReplicaId() : self->id;
}

// A crash after a snapshot's data came in, but before the log was reset to it, leaves a log that
// ends before the state. The state is durable and complete, so the log follows it, and the term
// too: the one under which it came may have been lost. No vote was given in that, or it would be
// there.
void Store::RepairLogAfterSnapshot(kv::RangeId range) {
  const auto applied = range::AppliedState::Read(*options_.engine, range);
  if (!applied.has_value()) return;
  const std::optional<uint64_t> term = options_.log->Term(range.value(), applied->index);
  if (term.has_value() && *term == applied->term) return;
  CHECK(applied->index > options_.log->LastIndex(range.value()) || term.has_value())
      << "the log of range " << range << " begins after its applied state";
  storage::LogBatch batch;
  batch.Reset(range.value(), applied->index, applied->term);
  raft::HardState hard_state =
      RangeLog(options_.log, range, applied->conf).InitialState().hard_state;
  const uint64_t served = range::Beginning::Read(*options_.engine, range).served_until;
  if (hard_state.term < applied->term || hard_state.lease_until < served) {
    if (hard_state.term < applied->term) hard_state.vote = {};
    hard_state.term = std::max(hard_state.term, applied->term);
    hard_state.lease_until = std::max(hard_state.lease_until, served);
    std::string bytes;
    raft::EncodeHardState(hard_state, &bytes);
    batch.SetHardState(range.value(), bytes);
  }
  // The log takes one writer at a time.
  CHECK(pipeline_.idle());
  const absl::Status status = options_.log->Write(std::move(batch), /*sync=*/true);
  if (!status.ok()) options_.on_fatal(status);
}

range::Replica* Store::Find(kv::RangeId range) {
  const auto it = replicas_.find(range);
  return it == replicas_.end() ? nullptr : it->second.get();
}

range::Replica* Store::Create(kv::RangeId range, raft::ReplicaId id,
                              std::shared_ptr<range::Inherited> inherited) {
  RepairLogAfterSnapshot(range);
  if (const absl::Status noted = NoteReplica(range, id); !noted.ok()) options_.on_fatal(noted);
  const auto applied = range::AppliedState::Read(*options_.engine, range);
  range::Replica::Options options;
  options.range = range;
  options.node = options_.node;
  options.id = id;
  options.engine = options_.engine;
  options.clock = options_.clock;
  options.host = this;
  options.inherited = std::move(inherited);
  options.evaluation_steps = options_.tuning.evaluation_steps;
  options.sizes = options_.tuning.sizes;
  options.version_memory = &version_memory_;
  options.apply_here_bytes_max = options_.tuning.apply_here_bytes_max;
  options.sst_bytes_min = options_.tuning.sst_bytes_min;
  options.raft.id = id;
  options.raft.now_ns = options_.clock->clock().MonotonicNs();
  options.raft.tick_ns = options_.tick_ns;
  options.raft.applied_index = applied.has_value() ? applied->index : 0;
  auto log = std::make_unique<RangeLog>(options_.log, range,
                                        applied.has_value() ? applied->conf : raft::ConfState());
  auto replica = std::make_unique<range::Replica>(options, std::move(log), options_.rng.Fork());
  LOG_INFO("store: replica loaded range={} replica={} applied={}", range.value(), id.value(),
           applied.has_value() ? applied->index : 0);
  return (replicas_[range] = std::move(replica)).get();
}

absl::Status Store::NoteReplica(kv::RangeId range, raft::ReplicaId id) {
  has_several_ranges_ = has_several_ranges_ || range != kFirstRange;
  if (!options_.on_replica) return absl::OkStatus();
  return options_.on_replica(has_several_ranges_ ? kSeveralReplicas : id);
}

// A replica without state, for a message to it; or null. A leader waits for it to take its data,
// and a candidate may need its vote: of a range that was split off its node need not have heard.
range::Replica* Store::CreateFor(kv::RangeId range, const raft::Message& message) {
  using raft::MessageType;
  const bool from_leader =
      message.type == MessageType::kAppend || message.type == MessageType::kHeartbeat;
  const bool from_candidate =
      message.type == MessageType::kVote || message.type == MessageType::kPreVote;
  if (!from_leader && (range == kFirstRange || !from_candidate)) return nullptr;
  if (options_.lost_replica.valid()) {
    if (range == kFirstRange && message.to > options_.lost_replica) {
      options_.on_replaced({{range, message.to}});
    }
    return nullptr;
  }
  return Create(range, message.to);
}

std::vector<kv::RangeInfo> Store::RangesWith(const range::KeyBounds& keys) {
  std::vector<kv::RangeInfo> found;
  for (const auto& [range, replica] : replicas_) {
    if (!replica->initialized() || !keys.Overlap(replica->descriptor().span)) continue;
    const bool leads = replica->raft().role() == raft::Role::kLeader;
    found.push_back(
        replica->descriptor().Info(leads ? options_.node : replica->View().leader_node));
  }
  for (const auto& [range, begins] : new_ranges_) {
    const bool leads = begins->split.served_until.has_value();
    if (!keys.Overlap(begins->split.right.span)) continue;
    found.push_back(begins->split.right.Info(leads ? options_.node : kv::NodeId()));
  }
  return found;
}

void Store::OnSplit(range::Split split) {
  const kv::RangeId right = split.right.id;
  gc_queue_.OnSplit(split.left, right);
  PutOffHandOvers();
  const range::ReplicaDescriptor* self = split.right.FindNode(options_.node);
  if (self == nullptr) return;  // it was removed, and applies what it has heard of before
  range::Replica* left = Find(split.left);
  CHECK(left != nullptr);
  std::unique_ptr<NewRange>& begins = new_ranges_[right] = std::make_unique<NewRange>();
  begins->replica = self->id;
  begins->split = std::move(split);
  // After a crash its log is there already, and may hold more than it began with.
  if (std::erase(lacking_state_, right) > 0) return MakeNewRange(right);
  left->raft().PersistCommit();
  RaftHasWork(left->range());
}

// Together with what the round writes of the ranges that they were split off from.
void Store::BeginNewRanges() {
  for (auto& [range, begins] : new_ranges_) {
    if (std::exchange(begins->log_begins, true)) continue;
    raft::HardState promised;
    if (const auto it = replicas_.find(range); it != replicas_.end()) {
      // Made by a message that came first. It may have voted.
      promised = it->second->raft().hard_state();
      begins->replica = std::max(begins->replica, it->second->raft().id());
      CHECK(!it->second->initialized()) << "range " << range << " was there before the split";
      retired_.push_back(std::move(it->second));
      replicas_.erase(it);
    } else {
      promised = RangeLog(options_.log, range, raft::ConfState()).InitialState().hard_state;
    }
    promised.lease_until = std::max(promised.lease_until, begins->split.lease_until);
    BeginLog(range, promised, &pipeline_.batch());
    pipeline_.After(/*must_sync=*/true, [this, range] { MakeNewRange(range); });
  }
}

void Store::MakeNewRange(kv::RangeId range) {
  const auto it = new_ranges_.find(range);
  CHECK(it != new_ranges_.end());
  const std::unique_ptr<NewRange> begins = std::move(it->second);
  new_ranges_.erase(it);
  range::Replica* replica = Create(range, begins->replica, std::move(begins->split.inherited));
  if (begins->split.served_until.has_value()) replica->TakeOver(*begins->split.served_until);
  for (const auto& [from, message] : begins->messages) Take(from, range, message);
  RaftHasWork(range);
}

// Whether it has committed splits to apply again, which a snapshot would pass over.
bool Store::MayBringRanges(const range::Replica& replica) const {
  return !lacking_state_.empty() && replica.raft().applied() < replica.raft().commit();
}

void Store::Drain() {
  strand_.Dispatch([this] {
    draining_ = true;
    for (auto& [range, replica] : replicas_) replica->GiveLeadershipAway();
  });
}

void Store::WhenDrained(Work done) {
  strand_.Dispatch([this, done = std::move(done)]() mutable {
    const bool leads = std::ranges::any_of(replicas_, [](const auto& entry) {
      const range::Replica& replica = *entry.second;
      return replica.raft().role() == raft::Role::kLeader &&
             replica.raft().conf().voters.size() > 1;
    });
    if (!leads) return done();
    // It may have been refused, or have failed.
    for (auto& [range, replica] : replicas_) replica->GiveLeadershipAway();
    options_.executor->PostAfter(options_.tick_ns, [this, done = std::move(done)]() mutable {
      WhenDrained(std::move(done));
    });
  });
}

bool Store::MayLead(kv::NodeId node) {
  const std::map<kv::NodeId, PeerStatus> peers = options_.messenger->Peers();
  const auto it = peers.find(node);
  return it != peers.end() && it->second.MayLead();
}

absl::Status Store::CheckWriting(range::Footprint footprint) {
  const bool frees = footprint == range::Footprint::kFreesSpace;
  if (frees ? !disk_space_.exhausted() : !disk_space_.full()) return absl::OkStatus();
  return absl::ResourceExhaustedError(absl::StrCat("the disk of node ", options_.node.value(),
                                                   " has only ", disk_space_.free_bytes() >> 20,
                                                   " MiB left"));
}

void Store::OnCleared(const kv::Span& span) {
  space_reclaimer_->Add({.cf = storage::Cf::kData,
                         .start = storage::MvccBound(span.start),
                         .end = storage::MvccBound(span.end)});
}

// Nobody else has the data.
bool Store::IsAlone() const {
  return std::ranges::all_of(replicas_, [](const auto& entry) {
    return cluster::CountVoters(entry.second->descriptor()) <= 1;
  });
}

absl::Status Store::CheckServing() {
  if (damage_watch_->suspect() && !IsAlone()) {
    return absl::UnavailableError("the node cannot read all of its data");
  }
  const Clock& clock = options_.clock->clock();
  RETURN_IF_ERROR(
      options_.clock_monitor->Check(clock.WallUs(), clock.MonotonicNs(), options_.clock->Latest()));
  return clock_bound_.Check();
}

void Store::Execute(kv::BatchRequest request, range::Replica::Done done,
                    std::optional<kv::NodeId> from) {
  strand_.Dispatch([this, from, request = std::move(request), done = std::move(done)]() mutable {
    range::Replica* replica = Find(request.range);
    if (replica == nullptr) return done({.result = kv::Refusal(kv::NotLeaseholder{})});
    if (!IsUse(request) || !split_queue_->IsSampled()) {
      return replica->Execute(std::move(request), std::move(done));
    }
    split_queue_->Note(request);
    const bool writes =
        std::ranges::any_of(request.requests, [](const auto& r) { return kv::InfoOf(r).writes; });
    gateways_->Note(request.range, from.value_or(options_.node), writes);
    const Clock& clock = options_.clock->clock();
    const int64_t began_ns = clock.MonotonicNs();
    replica->Execute(std::move(request), std::move(done));
    split_queue_->Spent(replica->range(), clock.MonotonicNs() - began_ns);
  });
}

bool Store::TryRead(const kv::LocalRead& read, kv::LocalValue* value) {
  bool answered = false;
  strand_.TryRun([&] {
    range::Replica* const replica = Find(read.range);
    if (replica == nullptr) return;
    if (!split_queue_->IsSampled()) {
      answered = replica->TryRead(read, value);
      return;
    }
    kv::BatchRequest request{.range = read.range};
    request.requests.emplace_back(kv::GetRequest{.key = kv::Key(read.key)});
    split_queue_->Note(request);
    gateways_->Note(read.range, options_.node, false);
    const Clock& clock = options_.clock->clock();
    const int64_t began_ns = clock.MonotonicNs();
    answered = replica->TryRead(read, value);
    split_queue_->Spent(read.range, clock.MonotonicNs() - began_ns);
  });
  return answered;
}

// A message that is dropped is sent again. Commands that are applied on the strand hold it up by
// themselves.
bool Store::TakesAppends(const range::Replica& replica) const {
  if (disk_space_.exhausted()) return false;
  const raft::Core& raft = replica.raft();
  if (!raft.applying()) return true;
  const uint64_t range = replica.range().value();
  const uint64_t backlog = options_.log->BytesUpTo(range, raft.last_index()) -
                           options_.log->BytesUpTo(range, raft.applied());
  return backlog <= options_.tuning.apply_backlog_bytes_max;
}

void Store::OnRaft(kv::NodeId from, std::vector<RaftMessage> messages) {
  strand_.Dispatch([this, from, messages = std::move(messages)]() mutable {
    for (auto& [range, message] : messages) Take(from, range, std::move(message));
  });
}

void Store::Take(kv::NodeId from, kv::RangeId range, raft::Message message) {
  // Nobody who keeps to the protocol says so.
  if (!range.valid() || !message.from.valid() || !message.to.valid()) return;
  if (const auto it = new_ranges_.find(range); it != new_ranges_.end()) {
    std::vector<std::pair<kv::NodeId, raft::Message>>& waiting = it->second->messages;
    if (waiting.size() < kWaitingMessagesMax) waiting.emplace_back(from, std::move(message));
    return;
  }
  range::Replica* replica = Find(range);
  if (replica == nullptr) {
    // Its state is in the engine, or is about to be, by a split that the store will hear of.
    if (std::ranges::find(lacking_state_, range) != lacking_state_.end()) return;
    if (ReplicaIdOf(range).valid() || IsSplitting(replicas_)) return;
    replica = CreateFor(range, message);
    if (replica == nullptr) return;
  }
  if (message.to > replica->raft().id()) replica = Successor(replica, message);
  if (message.to != replica->raft().id()) return;  // an earlier replica of this node
  if (message.type == raft::MessageType::kAppend && !TakesAppends(*replica)) return;
  heard_from_[{range, message.from}] = from;
  replica->Step(std::move(message));
}

// The replica that was on this node has been removed while the node was away, and a leader speaks
// to another one in its place. That begins with the state and the log of the earlier one, which are
// as good as part of a snapshot: its id has never voted, and it is a member only once it has
// applied what says so.
range::Replica* Store::Successor(range::Replica* replica, const raft::Message& message) {
  const bool from_leader =
      message.type == raft::MessageType::kAppend || message.type == raft::MessageType::kHeartbeat;
  if (from_leader && damage_watch_->damaged() && options_.on_replaced) {
    OnReplaced(replica->range(), message.to);
    return replica;
  }
  // The split that brings its state is being applied.
  const bool has_state = range::ReadDescriptor(*options_.engine, replica->range()).has_value();
  if (!replica->initialized() && (has_state || IsSplitting(replicas_))) return replica;
  const bool quiet = pipeline_.idle() && !replica->raft().HasReady() && !replica->raft().applying();
  if (!from_leader || !quiet || replica->raft().role() == raft::Role::kLeader) return replica;
  LOG_INFO("store: replica succeeded range={} replica={} by={}", replica->range().value(),
           replica->raft().id().value(), message.to.value());
  const kv::RangeId range = replica->range();
  retired_.push_back(std::move(replicas_.at(range)));
  return Create(range, message.to);
}

// A damaged store is emptied as a whole. Until each of its ranges does without its replica, the log
// of one may still be needed for a quorum.
void Store::OnReplaced(kv::RangeId range, raft::ReplicaId id) {
  if (std::exchange(replaced_by_[range], id) != id) {
    LOG_WARN("store: the range's data comes from the others range={} replica={}", range.value(),
             id.value());
  }
  const bool all = std::ranges::all_of(
      replicas_, [this](const auto& entry) { return replaced_by_.contains(entry.first); });
  if (all && new_ranges_.empty()) options_.on_replaced(replaced_by_);
}

// Whether a snapshot holds keys of another replica here. That one has yet to hear of the split that
// gave them away, and will bring them: to take them from elsewhere would be to write over them, as
// soon as it goes on in its log.
bool Store::Overlaps(const SnapshotChunk& chunk) const {
  const auto descriptor = range::RangeDescriptor::Decode(chunk.descriptor);
  if (!descriptor.has_value()) return false;  // it is refused when it is taken
  const auto meets = [&descriptor](kv::RangeId range, const kv::Span& span) {
    return range != descriptor->id && span.Overlaps(descriptor->span);
  };
  return std::ranges::any_of(replicas_,
                             [&](const auto& entry) {
                               const range::Replica& other = *entry.second;
                               return other.initialized() &&
                                      meets(other.range(), other.descriptor().span);
                             }) ||
         std::ranges::any_of(new_ranges_,
                             [&](const auto& entry) {
                               return meets(entry.first, entry.second->split.right.span);
                             }) ||
         std::ranges::any_of(installing_,
                             [&](const auto& entry) { return meets(entry.first, entry.second); });
}

void Store::OnSnapshotChunk(kv::NodeId from, SnapshotChunk chunk) {
  strand_.Dispatch([this, from, chunk = std::move(chunk)]() mutable {
    const kv::RangeId range = chunk.range;
    range::Replica* replica = Find(range);
    if (replica == nullptr || disk_space_.exhausted()) return;
    // A range that begins here takes over what the split left it, and nothing beside that.
    const bool begins = new_ranges_.contains(range);
    const bool busy = begins || (chunk.sequence == 0 && replica->raft().applying());
    if (busy || Overlaps(chunk) || MayBringRanges(*replica)) {
      // It would be dropped at its end.
      options_.messenger->SendSnapshotAck(
          from, {.range = range, .stream = chunk.stream, .sequence = 0, .accepted = false});
      return;
    }
    const auto descriptor = range::RangeDescriptor::Decode(chunk.descriptor);
    std::optional<raft::Message> message = snapshot_receivers_.OnChunk(from, std::move(chunk));
    if (!message.has_value() || !descriptor.has_value()) return;
    if (message->to != replica->raft().id()) return;
    const bool applied_before = replica->raft().applying();
    replica->Step(*std::move(message));
    // It was taken.
    if (!applied_before && replica->raft().applying()) installing_[range] = descriptor->span;
  });
}

void Store::OnSnapshotAck(kv::NodeId from, SnapshotAck ack) {
  strand_.Dispatch([this, from, ack] {
    range::Replica* replica = Find(ack.range);
    auto status = snapshot_senders_.OnAck(from, ack, options_.clock->clock().MonotonicNs());
    if (replica != nullptr && status.has_value()) replica->Step(*std::move(status));
  });
}

void Store::NoteReady(kv::RangeId range) {
  const auto at = std::ranges::lower_bound(ready_, range);
  if (at == ready_.end() || *at != range) ready_.insert(at, range);
}

void Store::RaftHasWork(kv::RangeId range) {
  NoteReady(range);
  if (ready_posted_) return;
  ready_posted_ = true;
  // Behind what is queued now, so that the requests of one moment share a round.
  strand_.Post([this] { ProcessReady(); });
}

void Store::OnProposed(kv::RangeId range) {
  Find(range)->raft().Gather();
  const bool is_first = gathering_.empty();
  if (is_first || gathering_.back() != range) gathering_.push_back(range);
  if (!is_first) return;
  Work end = [this] {
    strand_.Dispatch([this] { pipeline_.AfterThisWrite([this] { SendGathered(); }); });
  };
  ++gatherings_;
  if (!options_.put_off) return strand_.Post(std::move(end));
  options_.put_off(std::move(end));
  WatchGathering();
}

void Store::WatchGathering() {
  if (std::exchange(gathering_watched_, true)) return;
  options_.executor->PostAfter(kGatherNsMax, [this, watched = gatherings_] {
    strand_.Dispatch([this, watched] {
      gathering_watched_ = false;
      if (gathering_.empty()) return;
      if (gatherings_ != watched) return WatchGathering();
      pipeline_.AfterThisWrite([this] { SendGathered(); });
    });
  });
}

void Store::SendGathered() {
  for (const kv::RangeId range : std::exchange(gathering_, {})) {
    range::Replica* const replica = Find(range);
    if (replica != nullptr) replica->raft().EndGathering();
    NoteReady(range);
  }
  ProcessReady();
}

void Store::RunBlocking(Work blocking, Work done) {
  options_.applier->Run(std::move(blocking), [this, done = std::move(done)]() mutable {
    strand_.Post(std::move(done));
  });
}

// One round: the duties of raft/ready.h for all replicas, and again where they led to more.
void Store::ProcessReady() {
  ready_posted_ = false;
  std::vector<std::pair<range::Replica*, raft::Ready>> round;
  do {
    round.clear();
    std::vector<kv::RangeId> ranges = std::exchange(taken_, {});
    ranges.swap(ready_);
    for (const kv::RangeId range : ranges) {
      range::Replica* const replica = Find(range);
      if (replica == nullptr || !replica->raft().HasReady()) continue;
      round.emplace_back(replica, replica->TakeReady());
      NoteReady(range);  // this may lead to more
    }
    ranges.clear();
    taken_ = std::move(ranges);
    for (auto& [replica, ready] : round) Persist(replica, &ready);
    BeginNewRanges();
    pipeline_.Flush();
    for (auto& [replica, ready] : round) SendMessages(replica, std::move(ready.messages));
    outbox_->Flush(options_.messenger);
    // Answers to those who wait elsewhere.
    const kv::SendTogether together;
    for (auto& [replica, ready] : round) {
      if (ready.soft_state.has_value()) {
        if (ready.soft_state->role == raft::Role::kLeader) PutOffHandOvers();
        replica->OnSoftState(*ready.soft_state);
      }
      late_applies_->Apply(replica, std::move(ready.committed));
    }
  } while (!round.empty());
}

void Store::Persist(range::Replica* replica, raft::Ready* ready) {
  const uint64_t range = replica->range().value();
  storage::LogBatch& batch = pipeline_.batch();
  if (ready->snapshot.has_value()) {
    // An earlier release would take a part for the whole.
    if (!range::HoldsAllKeys(installing_.at(replica->range()))) {
      has_several_ranges_ = true;
      const absl::Status noted = NoteReplica(replica->range(), replica->raft().id());
      if (!noted.ok()) return options_.on_fatal(noted);
    }
    const absl::Status installed = snapshot_receivers_.Install(replica->range());
    if (!installed.ok()) return options_.on_fatal(installed);
    batch.Reset(range, ready->snapshot->index, ready->snapshot->term);
  }
  if (!ready->entries.empty()) {
    late_applies_->OnAppended(*replica, ready->entries);
    batch.AddEntries(range, ToLogEntries(ready->entries));
  }
  if (ready->hard_state.has_value()) {
    std::string bytes;
    raft::EncodeHardState(*ready->hard_state, &bytes);
    batch.SetHardState(range, bytes);
  }
  const bool writes = ready->persist_id != 0;
  if (writes) clock_bound_.Maintain(&pipeline_, /*syncs_anyway=*/true);
  if (!writes && ready->messages_after_persist.empty()) return;
  pipeline_.After(
      /*must_sync=*/writes,
      [this, replica, persist_id = ready->persist_id, installed = ready->snapshot.has_value(),
       messages = std::move(ready->messages_after_persist)]() mutable {
        SendMessages(replica, std::move(messages));
        if (persist_id != 0) replica->raft().OnPersisted(persist_id);
        if (installed) {
          replica->OnSnapshotInstalled();
          installing_.erase(replica->range());
          gc_queue_.Forget(replica->range());
        }
        RaftHasWork(replica->range());
      });
}

// Whether a replica that asks for its state is about to have it: it has yet to apply the split that
// this range began with. But not for ever, as it may have got beyond that without, by a snapshot.
bool Store::WillBringItself(const range::Replica& replica, raft::ReplicaId id) {
  const uint64_t range = replica.range().value();
  if (options_.log->FirstIndex(range) != range::kBeginIndex + 1) return false;
  if (id >= range::Beginning::Read(*options_.engine, replica.range()).next_replica) return false;
  const int64_t now_ns = options_.clock->clock().MonotonicNs();
  const auto [since, first] = asked_for_state_.try_emplace({replica.range(), id}, now_ns);
  return now_ns - since->second < kWaitForSplitNs;
}

// They leave at the end of the round.
void Store::SendMessages(range::Replica* replica, std::vector<raft::Message> messages) {
  for (raft::Message& message : messages) {
    kv::NodeId to;
    if (const auto* descriptor = replica->descriptor().Find(message.to)) {
      to = descriptor->node;
    } else if (const auto it = heard_from_.find({replica->range(), message.to});
               it != heard_from_.end()) {
      to = it->second;
    }
    if (!to.valid()) {  // its change of the configuration is not applied here yet
      if (message.type == raft::MessageType::kSnapshot) {
        replica->Step(SnapshotSenders::StatusOf(message, /*reject=*/true));
      }
      continue;
    }
    // The engine is not a state to send while it lacks deferred writes. Raft asks again.
    if (message.type == raft::MessageType::kSnapshot &&
        (replica->defers_writes() || WillBringItself(*replica, message.to))) {
      replica->Step(SnapshotSenders::StatusOf(message, /*reject=*/true));
    } else if (message.type == raft::MessageType::kSnapshot) {
      snapshot_senders_.Start(*replica, message, to, options_.clock->clock().MonotonicNs());
    } else {
      outbox_->Add(to, replica->range(), std::move(message));
    }
  }
}

}  // namespace steno::store
