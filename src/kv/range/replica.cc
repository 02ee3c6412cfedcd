#include "kv/range/replica.h"

#include <algorithm>

#include "base/log.h"
#include "kv/concurrency/timestamp_cache.h"
#include "kv/range/apply/command.h"
#include "kv/range/stall.h"

namespace steno::range {
namespace {

LeaseNode LeaseNodeAsHostKnows(ReplicaHost* host, kv::NodeId node) {
  return {.may_lead = host->MayLead(node),
          .takes_writes = host->TakesWrites(node),
          .region = host->RegionOf(node),
          .slow_links = host->SlowLinksOf(node)};
}

}  // namespace

Replica::Replica(Options options, std::unique_ptr<raft::LogStorage> log, Rng rng)
    : options_(std::move(options)),
      log_(std::move(log)),
      raft_(options_.raft, log_.get(), rng),
      state_(options_.range, options_.version_memory),
      applier_(parts_, [this](const DecodedCommand& command) { OnWritten(command); }) {
  LoadState(options_.inherited.get());
}

Replica::~Replica() = default;

void Replica::LoadState(Inherited* inherited) {
  if (state_.Load(*options_.engine, parts_.NowNs(), inherited)) BoundIndexWrites();
}

void Replica::BoundIndexWrites() {
  // No leader has written above what it had promised, nor above what a good clock may show now.
  const kv::Timestamp shown = options_.clock->NowOrWall().Plus(options_.clock->max_offset_us());
  const kv::Timestamp promised(raft_.lease_until());
  state_.cache().index_writes().Begin(std::max(shown, promised));
}

// A successor writes only above lease_until, which CheckRead compares with `closed`.
std::optional<uint64_t> Replica::IndexThatCloses(kv::Timestamp closed) const {
  if (CheckRead(parts_, closed).has_value() || requests_.IsEvaluatingWrite()) return std::nullopt;
  return raft_.last_index();
}

bool Replica::IsIdle() const {
  return requests_.size() == 0 && concurrency_.locks() == 0 && parts_.state.intents().empty() &&
         !defers_writes() && !lease_.ReachesFar();
}

void Replica::HurryIntents() {
  // A gateway then resolves all that it has.
  constexpr int kAskedMax = 8;
  int asked = 0;
  state_.intents().VisitAll([&](const kv::Key& key, const IntentTable::Held& held) {
    parts_.host().OnIntentMet({held.txn, key, held.ts});
    return ++asked < kAskedMax;
  });
}

void Replica::CollectRecords() {
  if (!collector_.IsDue(parts_.NowNs()) || !ServesNow()) return;
  const storage::WriteBatch removals = collector_.Collect();
  if (!removals.empty()) ProposeCommand(removals);
}

void Replica::ShedMemory() {
  static constexpr int64_t kKeptEntriesMax = 256;
  state_.cache().ShedRecentWrites();
  concurrency::TimestampCache& timestamps = concurrency_.timestamps();
  if (timestamps.entries() > kKeptEntriesMax) concurrency_.SetLowWater(timestamps.highest());
}

RangeView Replica::View() const {
  RangeView view{.range = options_.range,
                 .id = options_.id,
                 .descriptor = &descriptor(),
                 .leads = raft_.role() == raft::Role::kLeader,
                 .knows_leader = raft_.leader().valid(),
                 .has_lease = raft_.LeaseExpiresAt().has_value(),
                 .transfers_leadership = raft_.transferee().valid(),
                 .joint = raft_.conf().joint(),
                 .applying = raft_.applying(),
                 .voters = raft_.conf().voters.size(),
                 .leader_node = LeaderNode(parts_),
                 .term = raft_.term(),
                 .commit = raft_.commit(),
                 .applied = raft_.applied(),
                 .last_index = raft_.last_index()};
  if (!view.leads) return view;
  using raft::tracker::ProgressState;
  for (const auto& [id, progress] : raft_.tracker().all()) {
    if (id == options_.id) continue;
    view.followers.push_back({.id = id,
                              .match = progress.match(),
                              .next = progress.next(),
                              .pending_snapshot = progress.pending_snapshot(),
                              .probing = progress.state() == ProgressState::kProbe,
                              .gets_snapshot = progress.state() == ProgressState::kSnapshot,
                              .acked_sent_at_ns = progress.acked_sent_at_ns,
                              .stuck = progress.waited_ns >= options_.raft.stall_ns,
                              .lags = progress.lags(),
                              .lag_ns = progress.lag_ns()});
  }
  return view;
}

void Replica::Step(raft::Message message) {
  // The leader may have heard from the empty replica that was here before the split was applied.
  const bool begins = message.type == raft::MessageType::kHeartbeat && initialized() &&
                      raft_.last_index() == kBeginIndex;
  if (message.type == raft::MessageType::kTimeoutNow && message.context != 0) {
    lease_.OnTransfer(message.term + 1, kv::Timestamp(message.lease_until),
                      kv::Timestamp(message.context - 1));
  }
  raft_.Step(std::move(message), parts_.NowNs());
  if (begins) raft_.TellCommitted();
  options_.host->RaftHasWork(options_.range);
}

void Replica::Tick() {
  const int64_t now_ns = parts_.NowNs();
  // Other voters would inherit a lease_until that comes from a wrong clock.
  const bool may_serve = options_.host->CheckServing().ok() &&
                         (options_.host->IsClockConfirmed() || raft_.conf().voters.size() == 1);
  const bool may_lead = may_serve && !options_.host->Leaves();
  lease_.PreferHome(descriptor(), options_.host, now_ns);
  if (raft_.role() == raft::Role::kLeader) {
    if (may_serve) lease_.Extend();
    if (!may_lead) GiveLeadershipAway(TransferReason::kEvacuate);
    ContinueTransfer();
    raft_.Tick(now_ns);
    const auto node_of = [this](kv::NodeId node) {
      return LeaseNodeAsHostKnows(options_.host, node);
    };
    if (ShouldStepDown(parts_)) {
      LOG_WARN("range: the leader steps down because its entries reach no majority range={}",
               options_.range.value());
      raft_.StepDown();
    } else if (lease_.TickAndCheckLapses() && AnotherVoterCouldKeepLease(View(), now_ns, node_of)) {
      // It has no lease to transfer, and its heartbeats prevent an election.
      LOG_WARN("range: the leader steps down because its links are too slow for a lease range={}",
               options_.range.value());
      raft_.StepDown();
    }
    CollectRecords();
  } else if (may_lead) {
    // A follower that may not lead gets no ticks, so it never campaigns.
    raft_.Tick(now_ns);
  }
  if (state_.deferred().IsDue(now_ns)) TryWriteDeferred();
  requests_.Tick(now_ns);
  options_.host->RaftHasWork(options_.range);
}

void Replica::TryWriteDeferred() {
  if (!options_.engine->MayStall()) parts_.WriteDeferred();
}

void Replica::GiveLeadershipAway(TransferReason reason, kv::NodeId to) {
  if (raft_.role() != raft::Role::kLeader || raft_.transferee().valid()) return;
  const int64_t now_ns = parts_.NowNs();
  // A caller that names a node has ruled out the others, for reasons that the host may not know.
  const auto node_of = [&](kv::NodeId node) {
    LeaseNode known = LeaseNodeAsHostKnows(options_.host, node);
    if (to.valid() && node != to) known.may_lead = false;
    return known;
  };
  const std::vector<kv::NodeId> targets = LeaseTargets(View(), reason, now_ns, node_of);
  if (targets.empty()) return;
  const raft::ReplicaId successor = descriptor().FindNode(targets.back())->id;
  lease_.TransferTo(successor, now_ns + options_.raft.lease_duration_ns);
  ContinueTransfer();
}

void Replica::ContinueTransfer() {
  if (lease_.ContinueTransfer()) options_.host->RaftHasWork(options_.range);
}

void Replica::OnReadLease(kv::NodeId from, const ReadLeaseMessage& message) {
  ReadLeases& leases = lease_.read_leases();
  leases.OnMessage(from, message, requests_.IsEvaluatingWrite());
  if (message.kind != ReadLeaseMessage::Kind::kRelease || leases.has_holders()) return;
  requests_.OnRecalled();
  ContinueTransfer();
}

void Replica::TakeOver(kv::Timestamp served_until, kv::Timestamp uncertain_until) {
  const uint64_t term = raft_.term() + 1;
  if (raft_.CampaignFirst(served_until.raw(), parts_.NowNs())) {
    lease_.OnTransfer(term, served_until, uncertain_until);
  }
  options_.host->RaftHasWork(options_.range);
}

raft::Ready Replica::TakeReady() {
  raft::Ready ready = raft_.TakeReady();
  // A snapshot replaces the engine's state.
  if (ready.snapshot.has_value()) parts_.WriteDeferred();
  // A leader that was removed hands over without a recall. If followers may still serve reads, the
  // successor has to be elected after the lease has run out instead.
  std::erase_if(ready.messages, [this](const raft::Message& message) {
    return message.type == raft::MessageType::kTimeoutNow && !lease_.read_leases().Recall();
  });
  for (raft::Message& message : ready.messages) {
    // The successor must not start at the time of a bad clock.
    if (message.type == raft::MessageType::kTimeoutNow && options_.host->CheckServing().ok()) {
      message.lease_until = lease_.ServedUntil().raw();
      // Plus one, because earlier releases send 0.
      message.context = lease_.UncertainUntil().raw() + 1;
    }
  }
  return ready;
}

void Replica::OnSoftState(const raft::SoftState& state) {
  const uint64_t before = requests_.leader_term();
  const uint64_t term = state.role == raft::Role::kLeader ? state.term : 0;
  if (term == before) return;
  if (before != 0) LOG_INFO("range: leadership lost range={} term={}", range().value(), before);
  requests_.OnLeadershipChanged(term);
  proposer_.OnLeadershipChanged();
  if (term == 0) return;
  ++stats_.leaderships;
  stats_.hand_overs += raft_.ServedUntil() < raft_.InheritedLeaseUntil();
  LOG_INFO("range: leader elected range={} term={}", range().value(), term);
}

void Replica::OnWritten(const DecodedCommand& command) {
  std::vector<kv::Key> released;
  state_.Apply(command, parts_.NowNs(), requests_.waits_for_intents() ? &released : nullptr);
  for (const kv::Key& key : released) requests_.WakeAt(key);
  for (const auto& [start, cleared] : command.cleared)
    options_.host->OnCleared({start, cleared.end});
  options_.host->OnVersionsChanged(options_.range, command.changes);
  stats_.applied_entries += command.entries.size();
  raft_.OnApplied(command.entries.back().index);
  if (command.split.has_value()) OnSplitWritten(command);
  if (command.admin.has_value()) OnAdminWritten(*command.admin, command.entries.back().index);
  requests_.CompleteProposals(command.entries);
}

void Replica::OnSplitWritten(const DecodedCommand& command) {
  const SplitCommand& split = *command.split;
  LOG_INFO("range: split {} | {}", split.left.ToString(), split.right.ToString());
  command.inherited->intents = state_.SplitOff(split);
  concurrency_.LetGoFrom(split.right.span.start);
  requests_.WakeAll();
  Split done{.left = options_.range, .right = split.right, .lease_until = split.lease_until};
  done.inherited = command.inherited;
  if (raft_.role() == raft::Role::kLeader && raft_.term() == command.entries.back().term) {
    // The new range must not start at the time of a bad clock.
    const bool good = options_.host->CheckServing().ok();
    done.served_until = good ? lease_.ServedUntil() : kv::Timestamp();
    done.uncertain_until = lease_.UncertainUntil();
  }
  options_.host->OnSplit(std::move(done));
}

void Replica::OnAdminWritten(const AdminCommand& command, uint64_t index) {
  if (command.kind != AdminCommand::Kind::kChecksum) {
    state_.Redescribe(*options_.engine, command.after);
    const bool merged = command.kind == AdminCommand::Kind::kMerge;
    if (merged) BoundIndexWrites();
    LOG_INFO("range: {} {}", merged ? "merged" : "changed", descriptor().ToString());
  }
  options_.host->OnAdminCommand(command, index);
}

void Replica::OnSnapshotInstalled() {
  requests_.AbandonProposals();
  LoadState(/*inherited=*/nullptr);
  const uint64_t index = state_.applied().index;
  raft_.OnApplied(index);
  ++stats_.snapshots_installed;
  LOG_INFO("range: snapshot installed index={} {}", index, descriptor().ToString());
}

}  // namespace steno::range
