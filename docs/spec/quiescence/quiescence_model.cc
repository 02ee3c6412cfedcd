// Functions that have a counterpart in Quiescer, StoreHeartbeats or raft::Core share its name.
#include "quiescence_model.h"

#include <algorithm>
#include <iterator>
#include <type_traits>

namespace {

using Model = QuiescenceModel;
using Message = Model::Message;
using Replica = Model::Replica;
using State = Model::State;

static_assert(std::has_unique_object_representations_v<State>);

// Differs from every epoch that RenumberEpochs leaves in a state.
constexpr uint8_t kNewEpoch = 7;

template <typename AnyState>
auto& PairOf(AnyState& state, int leader, int follower) {
  return state.pairs[leader][follower - (follower > leader)];
}

uint8_t UntilFlag(uint8_t until) {
  return until != 0 ? Model::kUntil : 0;
}

uint8_t UntilOf(const Message& message) {
  return message.flags & Model::kUntil;
}

bool IsLeader(const Replica& replica) {
  return replica.role == Model::kLeader || replica.role == Model::kForfeited;
}

bool IsCandidate(const Replica& replica) {
  return replica.role == Model::kCandidate || replica.role == Model::kTransferCandidate;
}

bool Serves(const Replica& replica) {
  return replica.role == Model::kLeader && replica.lease > 0;
}

bool FromLeader(const Message& message) {
  return message.kind == Model::kHeartbeat || message.kind == Model::kTimeoutNow;
}

bool IsBoundTo(const Replica& replica, int leader) {
  return replica.rest == Model::kBound && replica.leader == leader;
}

void BecomeFollower(Replica* replica, uint8_t term) {
  if (term > replica->term) replica->vote = 0;
  replica->term = term;
  replica->role = Model::kFollower;
  replica->lease = replica->acked_until = replica->inherited_until = 0;
}

void StartElection(Replica* replica, int id, Model::Role role) {
  BecomeFollower(replica, replica->term + 1);
  replica->role = role;
  replica->vote = id + 1;
  replica->disk_until = replica->until;
}

void EndEpoch(State* state, int leader, int follower) {
  Model::Pair& pair = PairOf(*state, leader, follower);
  pair.support = {};
  pair.life = 0;
  Replica& replica = state->replicas[follower];
  if (!IsBoundTo(replica, leader)) return;
  replica.rest = Model::kEpochEnded;
  replica.leader = 0;
  replica.wake_queued = false;
}

// Epochs are only compared for equality, so renumbering them keeps the state space finite.
void RenumberEpochs(State* state, int leader, int follower) {
  uint8_t numbers[kNewEpoch + 1] = {};
  uint8_t used = 0;
  const auto renumber = [&](uint8_t* epoch) {
    if (*epoch != 0 && numbers[*epoch] == 0) numbers[*epoch] = ++used;
    *epoch = numbers[*epoch];
  };
  Model::Pair& pair = PairOf(*state, leader, follower);
  renumber(&pair.support.epoch);
  renumber(&pair.credit.epoch);
  for (Message& message : state->delayed) {
    if (message.to == leader && message.from == follower) renumber(&message.epoch);
  }
}

State AfterTick(State state) {
  for (Replica& replica : state.replicas) {
    CountDown(&replica.promise);
    CountDown(&replica.lease);
  }
  for (auto& pairs : state.pairs) {
    for (Model::Pair& pair : pairs) {
      CountDown(&pair.support.ticks);
      CountDown(&pair.credit.ticks);
    }
  }
  for (Message& message : state.delayed) CountDown(&message.ticks);
  return state;
}

}  // namespace

std::vector<State> QuiescenceModel::Starts() const {
  State state{};
  for (Replica& replica : state.replicas) replica = {.term = 1, .vote = 1};
  state.replicas[0].role = kLeader;
  return {state};
}

void QuiescenceModel::Next(const State& state, Successors* out) const {
  out->clear();
  if (IsHarmless(state)) return;
  const Net net(*this, out);
  net.Add({"a tick passes"}, AfterTick(state));
  net.DeliverDelayed(state);
  for (uint8_t id = 0; id < kStores; ++id) {
    IsLeader(state.replicas[id]) ? LeaderSteps(state, id, net) : FollowerSteps(state, id, net);
    StoreSteps(state, id, net);
  }
}

// A violation needs a leader before the last term, or a lease_until of such a leader that the last
// one may still miss. The search merges all other states into one, which has no successors.
bool QuiescenceModel::IsHarmless(const State& state) const {
  const bool is_inherited = std::ranges::any_of(state.replicas, [this](const Replica& replica) {
    return replica.term == terms && replica.inherited_until != 0;
  });
  return (state.first_term_until_x == 0 || is_inherited) &&
         std::ranges::none_of(state.replicas, [this](const Replica& replica) {
           const bool may_lead_term = replica.role == kLeader || IsCandidate(replica);
           return replica.term != 0 && replica.term + (may_lead_term ? 0 : 1) < terms;
         });
}

bool QuiescenceModel::MayDelay(const Message& message) const {
  const bool has_offer = (message.flags & kOffer) != 0;
  switch (delays) {
    case kAnyMessage:
      return true;
    case kOffers:
      return has_offer;
    case kReleases:
      return message.kind == kHeartbeat || (message.flags & kRelease) != 0;
    case kOffersAndHeartbeats:
      return message.kind == kHeartbeat ? message.from == 0 && message.to == 1
                                        : has_offer && message.kind == kRequest;
  }
  return false;
}

void QuiescenceModel::LeaderSteps(const State& state, uint8_t id, const Net& net) const {
  const Replica& replica = state.replicas[id];
  const uint8_t phase = state.stores[id].phase;
  State next = state;
  if (replica.rest == kLeads) {
    Wake(&next, id);
    return net.Add({"wakes", id}, next);
  }
  const bool is_last = replica.term == terms;
  BecomeFollower(&next.replicas[id], replica.term);
  if (!is_last) net.Add({"steps down", id}, next);
  if (!is_last && Serves(replica) && reaches[id] != 0 && phase < 2 * periods) {
    next = state;
    next.replicas[id].rest = kLeads;
    ++next.stores[id].phase;
    net.Add({"quiesces", id}, next);
  }
  if (!is_last && raises_range_until) {
    next = state;
    next.replicas[id].until = next.replicas[id].disk_until = 1;
    net.Add({"extends the range's lease_until", id}, next);
  }
  for (uint8_t to = 0; to < kStores; ++to) {
    if (to == id) continue;
    Message message{.kind = kTimeoutNow, .from = id, .to = to, .term = replica.term};
    if (!is_last && transfers && replica.role == kLeader) {
      next = state;
      if (rules.transfer_forfeits_lease) {
        BecomeFollower(&next.replicas[id], replica.term);
        next.replicas[id].role = kForfeited;
      }
      net.Send({"transfers the lease", id}, next, message);
    }
    message.kind = kHeartbeat;
    message.phase = phase;
    message.ticks = kLeaseTicks;
    message.flags = UntilFlag(replica.until);
    net.Send({"leads", id}, state, message);
  }
}

void QuiescenceModel::FollowerSteps(const State& state, uint8_t id, const Net& net) const {
  const Replica& replica = state.replicas[id];
  State next = state;
  if (replica.rest == kEpochEnded || replica.wake_queued) {
    Wake(&next, id);
    net.Add({"wakes its replica from the queue", id}, next);
  } else if (replica.rest == kAwake && replica.promise == 0 && replica.term < terms &&
             (candidates >> id & 1) != 0) {
    StartElection(&next.replicas[id], id, kCandidate);
    net.Add({"becomes a candidate", id}, next);
  }
  if (!IsCandidate(replica)) return;
  for (uint8_t to = 0; to < kStores; ++to) {
    if (to == id) continue;
    Message vote{.kind = kVote, .from = id, .to = to, .term = replica.term};
    if (replica.role == kTransferCandidate) vote.flags = kTransfer;
    net.Send({"campaigns", id}, state, vote);
  }
}

void QuiescenceModel::StoreSteps(const State& state, uint8_t id, const Net& net) const {
  const Store& store = state.stores[id];
  if (raises_until && reaches[id] != 0 && store.asked_until == 0) {
    State next = state;
    next.stores[id].asked_until = next.stores[id].written_until = 1;
    net.Add({"extends the store's lease_until", id}, next);
  }
  if (store.durable_until < store.written_until) {
    State next = state;
    next.stores[id].durable_until = store.written_until;
    net.Add({"syncs its log", id}, next);
  }
  int restarted = 0;
  for (const Store& any : state.stores) restarted += any.life;
  if (restarted < restarts) {
    State next = state;
    Restart(&next, id);
    net.Add({"restarts", id}, next);
  }
  for (uint8_t other = 0; other < kStores; ++other) {
    if (other == id) continue;
    if ((reaches[id] >> other & 1) != 0) SendRequests(state, id, other, net);
    const Promise& support = PairOf(state, other, id).support;
    if (support.epoch == 0 || support.ticks > 0) continue;
    State next = state;
    EndEpoch(&next, other, id);
    net.Add({"ends a lapsed epoch", id}, next);
  }
}

// A store also sends heartbeats while this range is awake, because it has other ranges.
void QuiescenceModel::SendRequests(const State& state, uint8_t from, uint8_t to,
                                   const Net& net) const {
  const Store& store = state.stores[from];
  const Replica& replica = state.replicas[from];
  Message request{.kind = kRequest,
                  .from = from,
                  .to = to,
                  .ticks = kLeaseTicks,
                  .life = store.life,
                  .flags = UntilFlag(store.asked_until)};
  net.Send({"sends a store heartbeat", from}, state, request);
  request.phase = store.phase;
  if (replica.rest == kLeads) {
    if (PairOf(state, from, to).confirmed) return;
    request.flags |= kOffer;
    request.term = replica.term;
  } else {
    if (store.phase == 0) return;
    request.flags |= kRelease;
  }
  net.Send({"sends a store heartbeat", from}, state, request);
}

void QuiescenceModel::Restart(State* state, int id) const {
  Store& store = state->stores[id];
  Replica& replica = state->replicas[id];
  if (replica.rest == kLeads) ++store.phase;
  ++store.life;
  store.asked_until = 0;
  store.written_until = store.durable_until;
  replica = {.term = replica.term,
             .vote = replica.vote,
             .until = replica.disk_until,
             .disk_until = replica.disk_until};
  if (rules.restart_promises) replica.promise = kLeaseTicks;
  if (rules.restart_keeps_until) Raise(&replica.until, store.durable_until);
  for (int other = 0; other < kStores; ++other) {
    if (other == id) continue;
    EndEpoch(state, other, id);
    PairOf(*state, id, other).credit = {};
    PairOf(*state, id, other).confirmed = false;
  }
}

std::optional<Message> QuiescenceModel::Receive(State* state, Message message) const {
  if (message.kind == kRequest) return OnRequest(state, message);
  if (message.kind == kAnswer) {
    OnAnswer(state, message);
    return std::nullopt;
  }
  BeforeStep(state, message);
  return StepRaft(state, message);
}

Message QuiescenceModel::OnRequest(State* state, const Message& request) const {
  Pair& pair = PairOf(*state, request.from, request.to);
  Store& store = state->stores[request.to];
  const Replica& replica = state->replicas[request.to];
  const bool lapsed = rules.late_request_ends_epoch && pair.support.ticks == 0;
  if (lapsed || pair.life != request.life) EndEpoch(state, request.from, request.to);
  if (pair.support.epoch == 0) pair.support.epoch = kNewEpoch;
  pair.life = request.life;
  pair.support.ticks = kLeaseTicks;
  Raise(&pair.support.until, UntilOf(request));
  Raise(&store.written_until, UntilOf(request));
  if ((request.flags & kRelease) != 0 && IsBoundTo(replica, request.from) &&
      (request.phase > replica.since || !rules.old_release_keeps_bound)) {
    Wake(state, request.to);
  }
  const uint8_t on_disk = rules.answer_reports_durable_until ? store.durable_until : 1;
  Message answer{.kind = kAnswer,
                 .from = request.to,
                 .to = request.from,
                 .ticks = request.ticks,
                 .life = request.life,
                 .epoch = pair.support.epoch,
                 .flags = UntilFlag(std::min(pair.support.until, on_disk))};
  if ((request.flags & kOffer) != 0 && Accept(state, request)) {
    answer.flags |= kOffer;
    answer.phase = request.phase;
  }
  return answer;
}

bool QuiescenceModel::Accept(State* state, const Message& request) const {
  Replica& replica = state->replicas[request.to];
  if (IsLeader(replica)) return false;
  if (rules.offer_needs_same_term && replica.term != request.term) return false;
  BecomeFollower(&replica, replica.term);
  const bool keeps_since =
      rules.old_offer_keeps_since && replica.rest != kAwake && replica.offer_term == request.term;
  if (!rules.queued_wake_needs_ended_epoch) {
    // An entry of the queue is then cancelled only by a change of since_ns.
    const bool is_old = (request.flags & kOvertaken) != 0 || request.phase < replica.since;
    const bool is_queued = replica.rest == kEpochEnded || replica.wake_queued;
    replica.wake_queued = is_queued && keeps_since && is_old;
    for (Message& other : state->delayed) {
      const bool is_offer = other.kind == kRequest && (other.flags & kOffer) != 0;
      if (is_offer && other.to == request.to && other.ticks <= request.ticks) {
        other.flags |= kOvertaken;
      }
    }
  }
  replica.since = keeps_since ? std::max(replica.since, request.phase) : request.phase;
  replica.rest = kBound;
  replica.leader = request.from;
  replica.offer_term = request.term;
  return true;
}

void QuiescenceModel::OnAnswer(State* state, const Message& answer) const {
  Pair& pair = PairOf(*state, answer.to, answer.from);
  const Store& store = state->stores[answer.to];
  if (answer.life != store.life) return;
  if (answer.epoch != pair.credit.epoch) {
    if (answer.ticks < pair.credit.ticks) return;
    pair.credit = {.epoch = answer.epoch};
    if (rules.credit_needs_same_epoch) pair.confirmed = false;
  }
  Raise(&pair.credit.ticks, rules.credit_counts_from_sending ? answer.ticks : kLeaseTicks);
  Raise(&pair.credit.until, UntilOf(answer));
  if ((answer.flags & kOffer) == 0 || state->replicas[answer.to].rest != kLeads) return;
  if (answer.phase == store.phase || !rules.credit_needs_same_period) pair.confirmed = true;
}

void QuiescenceModel::BeforeStep(State* state, const Message& message) const {
  const Replica& replica = state->replicas[message.to];
  bool wakes = replica.rest == kEpochEnded;
  if (replica.rest == kLeads) {
    wakes = message.kind != kHeartbeatResp || message.term != replica.term;
  } else if (replica.rest == kBound && message.term > replica.offer_term) {
    const bool is_transfer = (message.flags & kTransfer) != 0;
    wakes = FromLeader(message) ||
            (message.kind == kVote && (is_transfer || !rules.vote_request_keeps_bound));
  } else if (replica.rest == kBound && message.term == replica.offer_term && FromLeader(message)) {
    wakes = message.kind == kTimeoutNow || message.phase > replica.since ||
            !rules.old_heartbeat_keeps_bound;
  }
  if (wakes) Wake(state, message.to);
}

std::optional<Message> QuiescenceModel::StepRaft(State* state, const Message& message) const {
  Replica& replica = state->replicas[message.to];
  const bool in_lease = IsLeader(replica) || replica.promise > 0;
  if (message.kind == kVote && (message.flags & kTransfer) == 0 && in_lease) return std::nullopt;
  if (message.term > replica.term) BecomeFollower(&replica, message.term);
  Message reply{
      .kind = kHeartbeatResp, .from = message.to, .to = message.from, .term = replica.term};
  // The code tells an outdated leader the term. Here any leader may step down without that.
  if (message.term < replica.term) return std::nullopt;
  if (FromLeader(message)) {
    BecomeFollower(&replica, message.term);
    replica.promise = kLeaseTicks;
    Raise(&replica.until, UntilOf(message));
  }
  if (message.kind == kHeartbeat) {
    reply.ticks = message.ticks;
  } else if (message.kind == kVote && (replica.vote == 0 || replica.vote == message.from + 1)) {
    replica.vote = message.from + 1;
    reply.kind = kVoteResp;
  } else {
    if (message.kind == kTimeoutNow) {
      StartElection(&replica, message.to, kTransferCandidate);
    } else if (message.kind == kHeartbeatResp && replica.role == kLeader) {
      Raise(&replica.lease, message.ticks);
      Raise(&replica.acked_until, UntilOf(message));
    } else if (message.kind == kVoteResp && IsCandidate(replica)) {
      replica.role = kLeader;
      Raise(&replica.until, UntilOf(message));
      replica.inherited_until = replica.disk_until = replica.until;
    }
    return std::nullopt;
  }
  replica.disk_until = replica.until;
  reply.flags = UntilFlag(replica.until);
  return reply;
}

void QuiescenceModel::Sync(State* state, int id) const {
  Replica& replica = state->replicas[id];
  if (replica.rest == kBound) {
    const Promise& support = PairOf(*state, replica.leader, id).support;
    Raise(&replica.promise, support.ticks);
    if (rules.vote_reports_store_until) Raise(&replica.until, support.until);
  }
  if (replica.role != kLeader) return;
  if (replica.rest == kLeads) {
    const Store& store = state->stores[id];
    const uint8_t on_disk = rules.own_until_must_be_durable ? store.durable_until : 1;
    Raise(&replica.until, std::min(store.asked_until, on_disk));
  }
  for (const Pair& pair : state->pairs[id]) {
    if (!pair.confirmed) continue;
    Raise(&replica.lease, pair.credit.ticks);
    Raise(&replica.acked_until, pair.credit.until);
  }
}

void QuiescenceModel::Wake(State* state, int id) const {
  Sync(state, id);
  Replica& replica = state->replicas[id];
  if (replica.rest == kLeads) {
    ++state->stores[id].phase;
    for (Pair& pair : state->pairs[id]) pair.confirmed &= !rules.wake_ends_credit;
  } else if (!rules.wake_keeps_promise) {
    replica.promise = 0;
  }
  replica.rest = kAwake;
  replica.leader = replica.offer_term = replica.since = 0;
  replica.wake_queued = false;
}

void QuiescenceModel::Finish(State* state) const {
  for (int id = 0; id < kStores; ++id) {
    Sync(state, id);
    for (int other = 0; other < kStores; ++other) {
      if ((reaches[id] >> other & 1) != 0) RenumberEpochs(state, id, other);
    }
    const Replica& replica = state->replicas[id];
    if (!Serves(replica)) continue;
    Raise(&state->last_serving_term, replica.term);
    if (!raises_until) continue;
    if (replica.inherited_until == 0) Raise(&state->last_term_below_x, replica.term);
    uint8_t& first = state->first_term_until_x;
    const bool reaches_x = replica.until != 0 && replica.acked_until != 0;
    if (reaches_x && replica.term < terms && (first == 0 || replica.term < first)) {
      first = replica.term;
    }
  }
  if (IsHarmless(*state) && WhatIsWrong(*state) == nullptr) *state = {};
}

const char* QuiescenceModel::WhatIsWrong(const State& state) const {
  if (std::ranges::count_if(state.replicas, Serves) > 1) return "two replicas may serve";
  for (const Replica& replica : state.replicas) {
    if (Serves(replica) && replica.term < state.last_serving_term) {
      return "a leader may serve after its successor";
    }
  }
  if (state.first_term_until_x != 0 && state.first_term_until_x < state.last_term_below_x) {
    return "a leader begins below an earlier lease_until";
  }
  return nullptr;
}

std::string QuiescenceModel::Describe(const Step& step) const {
  return Net::Describe(step);
}

std::string QuiescenceModel::Describe(const Message& message) {
  static constexpr const char* kKinds[] = {"",     "heartbeat",  "ack",     "vote request",
                                           "vote", "TimeoutNow", "request", "answer"};
  static constexpr const char* kFlags[] = {" +lease_until", " +transfer", " +offer", " +release"};
  std::string text = std::string(kKinds[message.kind]) + " " + std::to_string(message.from) + ">" +
                     std::to_string(message.to);
  for (size_t bit = 0; bit < std::size(kFlags); ++bit) {
    if ((message.flags >> bit & 1) != 0) text += kFlags[bit];
  }
  return text;
}
