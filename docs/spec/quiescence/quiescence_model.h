// A model of quiescence (kv/store/raft/quiescer.h): one range on three stores, its Raft lease and
// elections, and the heartbeats between stores. Store 0 starts as the leader of term 1.
//
// Invariants:
//   - No leader may serve once the leader of a later term could, so two never serve at one moment.
//   - A leader inherits every lease_until up to which a leader of an earlier term can ever serve.
//
// Exact abstractions:
//   - lease_until is one bit, "at least X". The code only takes minima and maxima of it, so a
//     violation with any values is also one for some X.
//   - A time of sending is compared only with the start of a period of quiescence, so it is
//     represented by the sender's phase: the number of times that it has quiesced or woken.
//
// The model allows more than the code. There is no log and no PreVote, so every candidate is up to
// date. A leader wakes or steps down at any time, which covers writes, requests to wake and
// CheckQuorum. A store that does not lead quiescently may send a release without being asked.
//
// It assumes that Quiescer::Sync precedes every use of a replica, that a replica's hard state is
// durable before it replies, and that clocks do not drift. A lease lasts two ticks. Configuration
// changes, splits and the timestamp that a lease transfer carries are not modelled.
#pragma once

#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "network.h"

struct QuiescenceModel {
  static constexpr int kStores = 3;
  static constexpr uint8_t kLeaseTicks = 2;

  struct Rules {
    // The follower's store.
    bool late_request_ends_epoch = true;  // even if no tick has noticed the lapse yet
    bool queued_wake_needs_ended_epoch = true;
    bool offer_needs_same_term = true;
    bool old_offer_keeps_since = true;
    bool old_heartbeat_keeps_bound = true;
    bool old_release_keeps_bound = true;
    bool vote_request_keeps_bound = true;
    bool wake_keeps_promise = true;
    bool vote_reports_store_until = true;
    bool answer_reports_durable_until = true;
    // The leader's store.
    bool credit_needs_same_period = true;
    bool credit_needs_same_epoch = true;
    bool credit_counts_from_sending = true;
    bool wake_ends_credit = true;
    bool own_until_must_be_durable = true;
    bool transfer_forfeits_lease = true;
    // Either store.
    bool restart_keeps_until = true;
    bool restart_promises = true;
  };

  enum Kind : uint8_t {
    kNone,
    kHeartbeat,
    kHeartbeatResp,
    kVote,
    kVoteResp,
    kTimeoutNow,
    kRequest,  // a heartbeat between stores
    kAnswer,
  };
  enum Flag : uint8_t {
    kUntil = 1,  // its lease_until is at least X
    kTransfer = 2,
    kOffer = 4,  // in an answer: accepted
    kRelease = 8,
    kOvertaken = 16,  // a delayed offer that may be no newer than one that was accepted
  };
  struct Message {
    Kind kind;
    uint8_t from, to, term;
    uint8_t phase;  // of the leader's store when it sent the message, or the one that this answers
    uint8_t ticks;  // left of a lease that starts at that time
    uint8_t life, epoch;
    uint8_t flags;
    auto operator<=>(const Message&) const = default;
  };

  enum Role : uint8_t { kFollower, kCandidate, kTransferCandidate, kLeader, kForfeited };
  enum Rest : uint8_t { kAwake, kLeads, kBound, kEpochEnded };
  struct Replica {
    Role role;
    uint8_t term;
    uint8_t vote;     // the candidate's store plus one
    uint8_t promise;  // ticks for which it elects nobody
    uint8_t until, disk_until;
    // A leader's. With three replicas, any one follower completes a quorum.
    uint8_t lease, acked_until, inherited_until;
    // Quiescence.
    Rest rest;
    uint8_t leader, offer_term, since;  // a follower's
    bool wake_queued;                   // Quiescer::waking_ has an entry from an earlier epoch
  };
  struct Store {
    uint8_t life, phase;
    uint8_t asked_until, written_until, durable_until;
  };
  // What a follower's store has promised a leader's store, or what the latter knows of that.
  struct Promise {
    uint8_t epoch;  // 0: none
    uint8_t ticks, until;
  };
  struct Pair {
    Promise support, credit;
    uint8_t life;    // of the leader's store, as the follower's store knows it
    bool confirmed;  // the range uses the credit
  };
  struct State {
    Replica replicas[kStores];
    Store stores[kStores];
    Pair pairs[kStores][kStores - 1];
    Message delayed[2];
    // The history that the invariants need.
    uint8_t last_serving_term;
    uint8_t first_term_until_x;  // in which a leader could serve up to X; 0: none
    uint8_t last_term_below_x;   // in which a leader could serve, having inherited less than X
    uint8_t padding[2];
  };

  using Step = NetworkStep<Message>;
  struct Successor {
    Step step;
    State state;
  };
  using Successors = std::vector<Successor>;

  enum Delays : uint8_t {
    kAnyMessage,
    kOffers,               // and the answers that accept them
    kReleases,             // Raft heartbeats, too
    kOffersAndHeartbeats,  // from store 0 to store 1
  };

  // The scenario.
  const char* name;
  // For each store, a bit mask of the stores that its store heartbeats reach.
  uint8_t reaches[kStores] = {0b010};
  int periods = 1;             // of quiescence as the leader, for each store
  int terms = 2;               // the leader of the last term stays awake and does not step down
  uint8_t candidates = 0b111;  // a bit mask of the stores whose election timers fire
  int delayed_max = 0;
  Delays delays = kAnyMessage;
  int restarts = 0;  // in total
  bool transfers = false;
  bool raises_until = false;        // with store heartbeats
  bool raises_range_until = false;  // with Raft heartbeats too; needs `raises_until`
  Rules rules = {};

  std::vector<State> Starts() const;
  void Next(const State& state, Successors* out) const;
  const char* WhatIsWrong(const State& state) const;
  const char* WhatIsWrongAtEnd(const State&) const { return nullptr; }
  std::string Describe(const Step& step) const;

  bool MayDelay(const Message& message) const;
  std::optional<Message> Receive(State* state, Message message) const;
  void Finish(State* state) const;
  static std::string Describe(const Message& message);

 private:
  using Net = Network<QuiescenceModel>;

  void LeaderSteps(const State& state, uint8_t id, const Net& net) const;
  void FollowerSteps(const State& state, uint8_t id, const Net& net) const;
  void StoreSteps(const State& state, uint8_t id, const Net& net) const;
  void SendRequests(const State& state, uint8_t from, uint8_t to, const Net& net) const;
  void Restart(State* state, int id) const;
  bool IsHarmless(const State& state) const;

  Message OnRequest(State* state, const Message& request) const;
  bool Accept(State* state, const Message& request) const;
  void OnAnswer(State* state, const Message& answer) const;
  void BeforeStep(State* state, const Message& message) const;
  std::optional<Message> StepRaft(State* state, const Message& message) const;
  void Sync(State* state, int id) const;
  void Wake(State* state, int id) const;
};
