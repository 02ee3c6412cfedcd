#include "read_lease_model.h"

#include <algorithm>
#include <type_traits>

namespace {

using Model = ReadLeaseModel;
using Message = Model::Message;
using State = Model::State;

static_assert(std::has_unique_object_representations_v<State>);

State AfterTick(State state) {
  for (Model::Store& store : state.stores) {
    CountDown(&store.promise);
    CountDown(&store.ask_ticks);
    CountDown(&store.borrowed.ticks);
  }
  CountDown(&state.leader.lease);
  for (Model::Holder& holder : state.leader.holders) CountDown(&holder.ticks);
  return state;
}

// The id of a store's ask changes or is forgotten.
void OutdateAsks(State* state, int id) {
  for (Message& message : state->delayed) {
    if (message.kind == Model::kAsk && message.from == id) message.is_current = false;
    if (message.kind == Model::kGrant && message.to == id) message.is_current = false;
  }
}

void CancelAsk(State* state, int id) {
  OutdateAsks(state, id);
  state->stores[id].is_asking = false;
  state->stores[id].ask_ticks = 0;
}

void EndRecall(State* state) {
  state->leader.is_recalling = false;
  for (Message& message : state->delayed) {
    if (message.kind == Model::kRecall || message.kind == Model::kRelease) {
      message.is_current = false;
    }
  }
}

int CountHolders(const Model::Leader& leader) {
  return static_cast<int>(std::ranges::count(leader.holders, true, &Model::Holder::exists));
}

// A proposal that outlives its leader is lost here. If the successor commits it instead, that
// equals a commit just before the change.
void ReplaceLeader(State* state, uint8_t id, uint8_t low_water) {
  EndRecall(state);
  state->leader = {.id = id, .low_water = low_water};
}

}  // namespace

void ReadLeaseModel::Next(const State& state, Successors* out) const {
  out->clear();
  const Net net(*this, out);
  net.Add({"a tick passes"}, AfterTick(state));
  net.DeliverDelayed(state);
  for (uint8_t id = 0; id < kStores; ++id) {
    if ((borrowers >> id & 1) != 0) BorrowerSteps(state, id, net);
    if (state.restarts < restarts) Restart(state, id, net);
  }
  if (state.leader.id != kNoLeader) {
    LeaderSteps(state, net);
    RecallSteps(state, net);
  }
  if (state.leader_changes < leader_changes) ElectionSteps(state, net);
}

bool ReadLeaseModel::Covers(const Store& store, int ts) const {
  const Grant& grant = store.borrowed;
  return grant.ticks > 0 && ts <= grant.until &&
         (ts >= grant.floor || !rules.read_stays_above_floor);
}

void ReadLeaseModel::BorrowerSteps(const State& state, uint8_t id, const Net& net) const {
  for (int ts = 1; ts <= read_ts_max; ++ts) {
    if (!Covers(state.stores[id], ts)) continue;
    State next = state;
    Raise(&next.served_ts, ts);
    if (rules.read_stays_below_clock) Raise(&next.stores[id].clock, ts);
    net.Add({"serves a read", id}, next);
  }
  if (state.leader.id == id || state.leader.id == kNoLeader) return;
  State next = state;
  OutdateAsks(&next, id);
  next.stores[id].is_asking = true;
  next.stores[id].ask_ticks = kLeaseTicks;
  // An ask carries the leader's choice of `until`, so that receiving it is deterministic.
  Message ask{.kind = kAsk, .from = id, .to = state.leader.id, .is_current = true};
  for (int until = 0; until <= read_ts_max; ++until) {
    ask.grant.until = until;
    net.Send({"asks", id}, next, ask);
  }
}

void ReadLeaseModel::LeaderSteps(const State& state, const Net& net) const {
  const Leader& leader = state.leader;
  for (int follower = 0; follower < kStores; ++follower) {
    if (follower == leader.id) continue;
    State next = state;
    next.leader.lease = kLeaseTicks;
    next.stores[follower].promise = kLeaseTicks;
    net.Add({"acknowledges a Raft heartbeat", follower}, next);
  }
  State next = state;
  if (leader.activity == kEvaluating) {
    next.leader.activity = kProposed;
    net.Add({"proposes the write", leader.id}, next);
  } else if (leader.activity == kProposed) {
    ++next.committed;
    Raise(&next.newest_ts, leader.write_ts);
    next.wrote_below_read = leader.write_ts <= state.served_ts;
    next.leader.activity = kIdle;
    next.leader.write_ts = 0;
    net.Add({"commits and acknowledges the write", leader.id}, next);
  } else if (leader.activity == kTransferring) {
    next.leader.activity = kIdle;
    net.Add({"gives up the transfer", leader.id}, next);
  } else if (leader.lease > 0 && state.committed < writes &&
             CountHolders(leader) <= (rules.write_waits_for_all ? 0 : 1)) {
    next.leader.activity = kEvaluating;
    for (int ts = leader.low_water + 1; ts <= read_ts_max + 1; ++ts) {
      next.leader.write_ts = ts;
      net.Add({"starts to evaluate a write", leader.id}, next);
    }
  }
}

// ReadLeases::Recall. A locking read calls it too, so no write has to follow.
void ReadLeaseModel::RecallSteps(const State& state, const Net& net) const {
  for (uint8_t id = 0; id < kStores; ++id) {
    const Holder& holder = state.leader.holders[id];
    if (!holder.exists) continue;
    State next = state;
    if (holder.ticks == 0) {
      if (rules.expiry_raises_low_water) Raise(&next.leader.low_water, holder.until);
      next.leader.holders[id] = {};
      net.Add({"drops an expired holder", state.leader.id}, next);
    } else {
      next.leader.is_recalling = true;
      net.Send({"recalls", state.leader.id}, next,
               {.kind = kRecall, .from = state.leader.id, .to = id, .is_current = true});
    }
  }
}

void ReadLeaseModel::ElectionSteps(const State& state, const Net& net) const {
  const Leader& leader = state.leader;
  State next = state;
  if (leader.id != kNoLeader) {
    // A message of a later term deposes a leader while its lease still lasts.
    ReplaceLeader(&next, kNoLeader, 0);
    net.Add({"steps down", leader.id}, next);
    if (leader.activity == kIdle && (CountHolders(leader) == 0 || !rules.transfer_waits_for_all)) {
      next = state;
      next.leader.activity = kTransferring;
      net.Add({"starts a transfer", leader.id}, next);
    }
  }
  const auto free_to_vote = std::ranges::count(state.stores, 0, &Store::promise);
  // Downwards, so that a trace prefers another store to re-electing the first leader.
  for (int id = kStores - 1; id >= 0; --id) {
    next = state;
    ++next.leader_changes;
    if (leader.activity == kTransferring && id != leader.id) {
      ReplaceLeader(&next, id, leader.low_water);
      net.Add({"takes over by the transfer", id}, next);
    } else if (leader.id == kNoLeader && state.stores[id].promise == 0 && free_to_vote >= 2) {
      ReplaceLeader(&next, id, state.lease_until);
      net.Add({"is elected", id}, next);
    }
  }
}

void ReadLeaseModel::Restart(const State& state, uint8_t id, const Net& net) const {
  State next = state;
  ++next.restarts;
  OutdateAsks(&next, id);
  next.stores[id] = {};
  if (rules.restart_promises) next.stores[id].promise = kLeaseTicks;
  // A store sends no release before its clock has passed the bound of its previous process.
  if (rules.restart_keeps_clock) next.stores[id].clock = state.stores[id].clock;
  if (state.leader.id == id) ReplaceLeader(&next, kNoLeader, 0);
  net.Add({"restarts", id}, next);
}

std::optional<Message> ReadLeaseModel::Receive(State* state, Message message) const {
  if (message.kind == kAsk) return OnAsk(state, message);
  if (message.kind == kGrant) OnGrant(state, message);
  if (message.kind == kRelease) OnRelease(state, message);
  if (message.kind != kRecall) return std::nullopt;
  Store& store = state->stores[message.to];
  if (rules.recall_cancels_ask) CancelAsk(state, message.to);
  store.borrowed = {};
  return Message{.kind = kRelease,
                 .from = message.to,
                 .to = message.from,
                 .is_current = message.is_current,
                 .grant = {.until = store.clock}};
}

// ReadLeases::Grant.
std::optional<Message> ReadLeaseModel::OnAsk(State* state, const Message& ask) const {
  Leader& leader = state->leader;
  if (leader.id != ask.to || leader.lease == 0) return std::nullopt;
  if ((leader.is_recalling && CountHolders(leader) > 0) ||
      (leader.activity == kEvaluating && rules.grant_waits_for_evaluation) ||
      (leader.activity == kProposed && rules.grant_waits_for_apply) ||
      (leader.activity == kTransferring && rules.grant_waits_for_transfer)) {
    return std::nullopt;
  }
  const Grant grant{.ticks = rules.grant_ends_within_lease ? leader.lease : kLeaseTicks,
                    .until = ask.grant.until,
                    .floor = state->newest_ts,
                    .index = state->committed};
  if (rules.grant_stays_below_lease_until) Raise(&state->lease_until, grant.until);
  if (rules.grant_binds_own_vote) Raise(&state->stores[leader.id].promise, grant.ticks);
  EndRecall(state);
  Holder& holder = leader.holders[ask.from];
  if (!rules.renewal_keeps_until) holder.until = 0;
  holder.exists = true;
  Raise(&holder.ticks, grant.ticks);
  Raise(&holder.until, grant.until);
  return Message{
      .kind = kGrant, .from = ask.to, .to = ask.from, .is_current = ask.is_current, .grant = grant};
}

void ReadLeaseModel::OnGrant(State* state, const Message& message) const {
  Store& store = state->stores[message.to];
  if (!store.is_asking || (rules.grant_must_match_ask && !message.is_current)) return;
  const int elapsed = rules.duration_counts_from_ask ? kLeaseTicks - store.ask_ticks : 0;
  store.borrowed = message.grant;
  store.borrowed.ticks = std::max(0, message.grant.ticks - elapsed);
}

void ReadLeaseModel::OnRelease(State* state, const Message& release) const {
  Leader& leader = state->leader;
  Holder& holder = leader.holders[release.from];
  if (leader.id != release.to || !leader.is_recalling || !holder.exists) return;
  if (rules.release_must_match_recall && !release.is_current) return;
  if (rules.release_raises_low_water) {
    Raise(&leader.low_water, std::min(release.grant.until, holder.until));
  }
  holder = {};
}

// Clears values that can no longer have an effect.
void ReadLeaseModel::Finish(State* state) const {
  const bool may_elect = state->leader_changes < leader_changes;
  if (!may_elect) state->lease_until = 0;
  for (Store& store : state->stores) {
    if (store.borrowed.ticks == 0) store.borrowed = {};
    if (!may_elect) store.promise = 0;
  }
}

const char* ReadLeaseModel::WhatIsWrong(const State& state) const {
  if (state.wrote_below_read) return "a write commits at or below a served read";
  for (const Store& store : state.stores) {
    const int applied = rules.read_waits_for_index ? store.borrowed.index : 0;
    for (int ts = 0; ts <= read_ts_max; ++ts) {
      // A follower read has no uncertainty interval, so it also misses versions above `ts`.
      if (Covers(store, ts) && (applied < state.committed || ts < state.newest_ts)) {
        return "a read misses an acknowledged write";
      }
    }
  }
  return nullptr;
}

std::string ReadLeaseModel::Describe(const Step& step) const {
  return Net::Describe(step);
}

std::string ReadLeaseModel::Describe(const Message& message) {
  static constexpr const char* kKinds[] = {"", "ask", "grant", "recall", "release"};
  std::string text = std::string(kKinds[message.kind]) + " " + std::to_string(message.from) + ">" +
                     std::to_string(message.to);
  if (message.kind == kGrant || message.kind == kRelease) {
    text += " until=" + std::to_string(message.grant.until);
  }
  return text;
}
