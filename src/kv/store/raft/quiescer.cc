#include "kv/store/raft/quiescer.h"

#include <algorithm>
#include <utility>

#include "kv/api/keys.h"

namespace steno::store {
namespace {

using QuiescenceState = Quiescence::State;

constexpr size_t kWakesPerTick = 64;
constexpr size_t kOffersPerHeartbeat = 2048;
constexpr size_t kVisitsPerSecond = 50;
// A follower's store that has not answered for this long gets no offers until it does.
constexpr int64_t kStoreSilenceNs = 1'000'000'000;

// Whether the message shows that the leader no longer credits this follower.
bool Releases(const Quiescence& quiescence, const raft::Message& message) {
  using raft::MessageType;
  if (message.term > quiescence.term) {
    return raft::FromLeader(message.type) ||
           (message.type == MessageType::kVote && message.transfer);
  }
  if (message.term < quiescence.term || !raft::FromLeader(message.type)) return false;
  return message.type == MessageType::kTimeoutNow || message.sent_at_ns > quiescence.since_ns;
}

// A node that has restarted may know no peers yet, but its replicas name them.
bool IsWholeCluster(const StoreParts& parts) {
  const std::vector<range::Replica*>& all = parts.replicas.all();
  return !all.empty() && all[0]->descriptor().span.start == kv::keys::kGlobalMin &&
         all[0]->descriptor().replicas.size() == 1 && parts.options.messenger->Peers().empty();
}

}  // namespace

Quiescer::Quiescer(const StoreParts& parts, Rng rng, std::function<bool(kv::RangeId)> has_work)
    : parts_(parts), has_work_(std::move(has_work)), heartbeats_(rng) {}

void Quiescer::Start() {
  const auto none = std::make_shared<const Support>(Support{.ended = true});
  const std::vector<range::Replica*>& all = parts_.replicas.all();
  for (size_t i = all.size(); i > kWakesPerTick; --i) {
    range::Replica* const replica = all[i - 1];
    parts_.replicas.RecordOf(replica->range()).quiescence = {.state = QuiescenceState::kFollower,
                                                             .support = none};
    parts_.replicas.SetAwake(replica, false);
    waking_.emplace_front(replica->range(), 0);
  }
}

bool Quiescer::MayLead() const {
  StoreHealth& health = parts_.health;
  if (!health.CheckServing().ok() || health.draining() || health.disk_space().full()) return false;
  // After a restart every replica reports the store's lease_until with its votes.
  return health.IsClockConfirmed() || IsWholeCluster(parts_);
}

bool Quiescer::IsIdle(const range::Replica& replica) const {
  const range::RangeDescriptor& descriptor = replica.descriptor();
  return replica.initialized() && replica.IsIdle() && replica.raft().IsSettled() &&
         !descriptor.frozen.has_value() && descriptor.FindLearner() == nullptr;
}

void Quiescer::Tick() {
  const int64_t now_ns = parts_.NowNs();
  ++version_;
  heartbeats_.EndLapsedEpochs(now_ns, [this](const Support* ended) { WakeFollowersOf(ended); });
  if (std::exchange(may_lead_, MayLead()) && !may_lead_) {
    for (const range::Replica* replica : parts_.replicas.all()) {
      if (replica->raft().role() == raft::Role::kLeader) WakeSoon(replica->range());
    }
  }
  for (size_t woken = 0; woken < kWakesPerTick && !waking_.empty(); waking_.pop_front()) {
    RangeRecord* const record = parts_.replicas.FindRecord(waking_.front().first);
    if (record == nullptr || record->quiescence.state == QuiescenceState::kAwake) continue;
    if (record->quiescence.since_ns != waking_.front().second) continue;
    // A delayed offer may have bound it again, in a new epoch but with the old since_ns.
    const Support* const support = record->quiescence.support.get();
    if (support != nullptr && !support->ended) continue;
    Wake(record);
    ++woken;
  }
  if (!may_lead_) return;
  // First, because a single replica needs it without any heartbeat.
  lease_until_ = range::Lease::Extended(lease_until_, *parts_.options.clock);
  parts_.health.clock_bound().CoverLease(lease_until_, &parts_.pipeline);
  for (range::Replica* replica : std::vector(parts_.replicas.awake())) {
    MaybeQuiesce(&parts_.replicas.RecordOf(replica->range()), now_ns);
  }
  if (now_ns >= next_heartbeat_ns_) SendHeartbeats(now_ns);
}

void Quiescer::MaybeQuiesce(RangeRecord* record, int64_t now_ns) {
  range::Replica& replica = *record->replica;
  Quiescence& quiescence = record->quiescence;
  const uint64_t index = replica.raft().last_index();
  const bool wrote = std::exchange(quiescence.index, index) != index;
  if (wrote || !replica.IsIdle() || replica.raft().role() != raft::Role::kLeader) {
    quiescence.since_ns = now_ns;
    return;
  }
  if (now_ns - quiescence.since_ns < parts_.options.tuning.quiesce_after_ns) return;
  if (!IsIdle(replica) || !replica.ServesNow() || has_work_(replica.range())) return;
  const range::RangeView view = replica.View();
  for (const range::FollowerView& follower : view.followers) {
    if (follower.IsLive(now_ns) && follower.match != index) return;
  }
  quiescence = {
      .state = QuiescenceState::kLeader, .term = view.term, .index = index, .since_ns = now_ns};
  parts_.replicas.SetAwake(&replica, false);
  replica.ShedMemory();
  changed_.insert(view.range);
  for (const range::ReplicaDescriptor& other : replica.descriptor().replicas) {
    if (other.id == replica.id()) continue;
    const auto [it, added] = heartbeats_.followers().try_emplace(other.node);
    if (added) it->second.answered_ns = now_ns;
    it->second.quiescent.insert(view.range);
    it->second.unconfirmed.insert(view.range);
    it->second.to_release.erase(view.range);
  }
}

void Quiescer::SendHeartbeats(int64_t now_ns) {
  const raft::Config config;
  next_heartbeat_ns_ = now_ns + config.heartbeat_ticks * config.tick_ns - config.tick_ns / 2;
  std::erase_if(heartbeats_.followers(),
                [](const auto& entry) { return entry.second.quiescent.empty(); });
  for (auto& [node, follower] : heartbeats_.followers()) {
    const bool falls_silent = !follower.silent && now_ns - follower.answered_ns > kStoreSilenceNs;
    if (falls_silent) follower.silent = true;
    const bool was_late = follower.late;
    follower.late = now_ns - follower.credit->acked_sent_at_ns >= config.LeaseOfAnswerNs();
    if (falls_silent || (follower.late && !was_late)) {
      // A leader whose quorum answers late or not at all needs ticks to step down.
      for (const kv::RangeId range : follower.quiescent) {
        RangeRecord& record = parts_.replicas.RecordOf(range);
        Sync(&record);
        if (!record.replica->ServesNow()) WakeSoon(range);
      }
    }
    StoreHeartbeat request{
        .life = heartbeats_.life(), .sent_at_ns = now_ns, .lease_until = lease_until_};
    for (const kv::RangeId range : follower.unconfirmed) {
      if (follower.silent || request.offers.size() == kOffersPerHeartbeat) break;
      const RangeRecord& record = parts_.replicas.RecordOf(range);
      request.offers.push_back({.range = range,
                                .leader = record.replica->id(),
                                .follower = record.replica->descriptor().FindNode(node)->id,
                                .term = record.quiescence.term,
                                .index = record.quiescence.index});
    }
    request.ranges.assign(follower.to_release.begin(), follower.to_release.end());
    follower.to_release.clear();
    parts_.options.messenger->SendStoreHeartbeat(node, request.Encode());
  }
}

void Quiescer::OnHeartbeat(kv::NodeId from, std::string_view bytes) {
  const std::optional<StoreHeartbeat> heartbeat = StoreHeartbeat::Decode(bytes);
  if (!heartbeat.has_value()) return;  // as if it were lost
  heartbeat->is_answer ? OnAnswer(from, *heartbeat) : OnRequest(from, *heartbeat);
}

void Quiescer::OnRequest(kv::NodeId from, const StoreHeartbeat& request) {
  const std::shared_ptr<const Support> support = heartbeats_.OnRequest(
      from, request, parts_.NowNs(), [this](const Support* ended) { WakeFollowersOf(ended); });
  ++version_;
  ClockBound& bound = parts_.health.clock_bound();
  bound.CoverLease(request.lease_until, &parts_.pipeline);
  parts_.pipeline.Flush();
  for (const kv::RangeId range : request.ranges) {
    RangeRecord* const record = parts_.replicas.FindRecord(range);
    if (record == nullptr || record->quiescence.support != support) continue;
    if (request.sent_at_ns > record->quiescence.since_ns) Wake(record);
  }
  StoreHeartbeat answer{.is_answer = true,
                        .life = request.life,
                        .sent_at_ns = request.sent_at_ns,
                        .lease_until = std::min(support->lease_until, bound.durable_lease()),
                        .epoch = support->epoch,
                        .ranges = heartbeats_.TakeWakeRequests(from)};
  for (const QuiesceOffer& offer : request.offers) {
    if (Accept(offer, request, support)) {
      answer.offers.push_back(offer);
    } else {
      answer.ranges.push_back(offer.range);
    }
  }
  parts_.options.messenger->SendStoreHeartbeat(from, answer.Encode());
}

bool Quiescer::Accept(const QuiesceOffer& offer, const StoreHeartbeat& request,
                      const std::shared_ptr<const Support>& support) {
  RangeRecord* const record = parts_.replicas.FindRecord(offer.range);
  if (record == nullptr || record->phase() != RangePhase::kActive) return false;
  range::Replica& replica = *record->replica;
  Quiescence& quiescence = record->quiescence;
  if (replica.id() != offer.follower || !replica.IsIdle()) return false;
  if (!replica.raft().FollowQuiescent(offer.leader, offer.term, offer.index)) return false;
  // What it has promised in an earlier epoch stays.
  Sync(record);
  const bool same_term = quiescence.support != nullptr && quiescence.term == offer.term;
  const int64_t since_ns =
      std::max(request.sent_at_ns, same_term ? quiescence.since_ns : INT64_MIN);
  quiescence = {.state = QuiescenceState::kFollower,
                .term = offer.term,
                .since_ns = since_ns,
                .support = support};
  parts_.replicas.SetAwake(&replica, false);
  return true;
}

void Quiescer::OnAnswer(kv::NodeId from, const StoreHeartbeat& answer) {
  StoreHeartbeats::Follower* const follower = heartbeats_.OnAnswer(from, answer, parts_.NowNs());
  if (follower == nullptr) return;
  ++version_;
  for (const QuiesceOffer& offer : answer.offers) {
    if (!follower->unconfirmed.contains(offer.range)) continue;
    RangeRecord& record = parts_.replicas.RecordOf(offer.range);
    Quiescence& quiescence = record.quiescence;
    // It was made for an earlier period, whose end may have released the follower.
    if (answer.sent_at_ns < quiescence.since_ns) continue;
    follower->unconfirmed.erase(offer.range);
    auto known = std::ranges::find(quiescence.credits, offer.follower,
                                   [](const auto& credit) { return credit.first; });
    if (known == quiescence.credits.end()) known = &quiescence.credits.emplace_back();
    *known = {offer.follower, follower->credit};
    // If its acknowledgements were lost, it counts as lagging until Raft hears from it again.
    const auto* const progress = record.replica->raft().tracker().Find(offer.follower);
    if (progress != nullptr && progress->match() != quiescence.index) WakeSoon(offer.range);
  }
  for (const kv::RangeId range : answer.ranges) {
    if (!follower->quiescent.contains(range)) {
      follower->to_release.insert(range);
    } else if (answer.sent_at_ns >= parts_.replicas.RecordOf(range).quiescence.since_ns) {
      follower->unconfirmed.erase(range);
      WakeSoon(range);
    }
  }
}

void Quiescer::WakeFollowersOf(const Support* support) {
  if (parts_.replicas.awake().size() == parts_.replicas.all().size()) return;
  parts_.replicas.AnyRecord([&](kv::RangeId range, const RangeRecord& record) {
    if (record.quiescence.support.get() == support) WakeSoon(range);
    return false;
  });
}

void Quiescer::WakeSoon(kv::RangeId range) {
  const Quiescence& quiescence = parts_.replicas.RecordOf(range).quiescence;
  if (quiescence.state != QuiescenceState::kAwake) waking_.emplace_back(range, quiescence.since_ns);
}

void Quiescer::Sync(RangeRecord* record) {
  Quiescence& quiescence = record->quiescence;
  if (quiescence.state == QuiescenceState::kAwake) return;
  if (std::exchange(quiescence.synced, version_) == version_) return;
  raft::Core& raft = record->replica->raft();
  if (quiescence.state == QuiescenceState::kFollower) {
    return raft.ExtendPromise(quiescence.support->promised_until_ns,
                              quiescence.support->lease_until);
  }
  raft.OnSupport(raft.id(), 0, own_lease_until().raw());
  for (const auto& [id, credit] : quiescence.credits) {
    raft.OnSupport(id, credit->acked_sent_at_ns, credit->lease_until);
  }
}

void Quiescer::Wake(RangeRecord* record) {
  if (record->quiescence.state == QuiescenceState::kAwake) return;
  range::Replica* const replica = record->replica.get();
  const int64_t now_ns = parts_.NowNs();
  Sync(record);
  {
    absl::MutexLock lock(&shards_mu_);
    Forget(replica->range());
    parts_.replicas.SetAwake(replica, true);
  }
  record->quiescence = {.since_ns = now_ns};
  record->heard_ns = now_ns;
  replica->raft().Resume(now_ns);
}

kv::Timestamp Quiescer::own_lease_until() const {
  return kv::Timestamp(std::min(lease_until_, parts_.health.clock_bound().durable_lease()));
}

std::set<kv::RangeId> Quiescer::TakeRangesToCheck(kv::Timestamp ts) {
  std::set<kv::RangeId> ranges = std::exchange(changed_, {});
  // One store that is down must not cost any work per range, so the largest one is skipped.
  const std::set<kv::RangeId>* skipped = nullptr;
  for (const auto& [node, follower] : heartbeats_.followers()) {
    const std::set<kv::RangeId>* doubtful = &follower.unconfirmed;
    if (follower.credit->lease_until < ts.raw()) {
      doubtful = &follower.quiescent;
      if (skipped == nullptr || skipped->size() < doubtful->size()) std::swap(skipped, doubtful);
    }
    if (doubtful != nullptr) ranges.insert(doubtful->begin(), doubtful->end());
  }
  return ranges;
}

void Quiescer::Forget(kv::RangeId range) {
  changed_.insert(range);
  for (auto& [node, follower] : heartbeats_.followers()) {
    follower.quiescent.erase(range);
    follower.unconfirmed.erase(range);
  }
}

void Quiescer::BeforeStep(RangeRecord* record, const raft::Message& message) {
  const Quiescence& quiescence = record->quiescence;
  if (quiescence.state == QuiescenceState::kAwake) return;
  Sync(record);
  if (quiescence.state == QuiescenceState::kLeader) {
    // Answers to the last heartbeats may still arrive.
    const bool is_late_answer =
        message.type == raft::MessageType::kHeartbeatResp && message.term == quiescence.term;
    if (!is_late_answer) Wake(record);
  } else if (quiescence.support->ended || Releases(quiescence, message)) {
    Wake(record);
  } else if (!raft::FromLeader(message.type)) {
    absl::MutexLock lock(&shards_mu_);
    heartbeats_.AskToWake(quiescence.support->leader, record->replica->range());
  }
}

void Quiescer::OnReady(RangeRecord* record, const raft::Ready& ready) {
  if (record->quiescence.state != QuiescenceState::kLeader) return;
  const bool sends = !ready.messages.empty() || !ready.messages_after_persist.empty();
  if (sends || !ready.entries.empty() || ready.soft_state.has_value()) Wake(record);
}

void Quiescer::BeforeRequest(RangeRecord* record) {
  const Quiescence& quiescence = record->quiescence;
  if (quiescence.state == QuiescenceState::kAwake) return;
  Sync(record);
  const bool lacks_leader = quiescence.state == QuiescenceState::kLeader
                                ? !record->replica->ServesNow()
                                : quiescence.support->ended;
  if (lacks_leader) Wake(record);
}

void Quiescer::AfterRequest(RangeRecord* record) {
  if (record->quiescence.state == QuiescenceState::kLeader && !record->replica->IsIdle()) {
    Wake(record);
  }
}

std::vector<kv::RangeId> Quiescer::NextToVisit() {
  const std::vector<range::Replica*>& all = parts_.replicas.all();
  std::vector<kv::RangeId> ranges;
  auto next = std::ranges::upper_bound(all, visited_, {}, &range::Replica::range);
  for (size_t i = 0; i < std::min(all.size(), kVisitsPerSecond); ++i, ++next) {
    if (next == all.end()) next = all.begin();
    ranges.push_back(visited_ = (*next)->range());
  }
  return ranges;
}

}  // namespace steno::store
