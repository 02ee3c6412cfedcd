// A model of read leases (kv/range/leases/read_leases.h): one range on three stores, with writes,
// lease transfers, elections and restarts. Store 0 starts as the leader.
//
// Invariants:
//   - A read that a follower may serve misses no write that has been acknowledged.
//   - No write commits at or below a timestamp that a follower has served.
//
// Raft is reduced to what ../quiescence checks. A heartbeat gives the leader a lease for as long as
// a follower's promise, two stores without a promise can elect a leader, and that leader begins
// above lease_until, or after a transfer above the low-water mark of its predecessor.
//
// The model allows more than the code. There is no quiet time before a grant, and hybrid clocks may
// be arbitrarily far apart, so a new leader does not wait. A holder's clock and applied index, and
// lease_until, are as low as the rules permit, which is the worst case. A leader that steps down
// forgets its holders.
//
// It assumes that monotonic clocks do not drift, that two asks or two recalls of a store never have
// the same id, and that a read is atomic. A lease lasts two ticks. All writes are to one key.
// Intents, splits, merges and configuration changes are not modelled.
#pragma once

#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "network.h"

struct ReadLeaseModel {
  static constexpr int kStores = 3;
  static constexpr uint8_t kNoLeader = kStores;
  static constexpr uint8_t kLeaseTicks = 2;

  struct Rules {
    // The leaseholder.
    bool grant_binds_own_vote = true;  // it elects nobody before the grant ends, even if deposed
    bool grant_ends_within_lease = true;
    bool grant_stays_below_lease_until = true;
    bool grant_waits_for_evaluation = true;
    bool grant_waits_for_apply = true;
    bool grant_waits_for_transfer = true;
    bool renewal_keeps_until = true;
    bool write_waits_for_all = true;
    bool transfer_waits_for_all = true;
    bool release_must_match_recall = true;
    bool release_raises_low_water = true;
    bool expiry_raises_low_water = true;
    // The holder.
    bool grant_must_match_ask = true;
    bool recall_cancels_ask = true;
    bool duration_counts_from_ask = true;
    bool read_waits_for_index = true;
    bool read_stays_above_floor = true;
    bool read_stays_below_clock = true;
    // Either store.
    bool restart_keeps_clock = true;
    bool restart_promises = true;
  };

  struct Grant {
    uint8_t ticks, until, floor, index;
    auto operator<=>(const Grant&) const = default;
  };
  enum Kind : uint8_t { kNone, kAsk, kGrant, kRecall, kRelease };
  struct Message {
    Kind kind;
    uint8_t from, to;
    bool is_current;  // its id is that of the latest ask or recall
    Grant grant;      // a release uses only `until`
    auto operator<=>(const Message&) const = default;
  };

  struct Store {
    uint8_t promise;  // ticks for which it elects nobody
    uint8_t clock;
    bool is_asking;
    uint8_t ask_ticks;  // left of a lease that starts with the latest ask
    Grant borrowed;
  };
  struct Holder {
    bool exists;
    uint8_t ticks, until;
  };
  enum Activity : uint8_t { kIdle, kEvaluating, kProposed, kTransferring };
  struct Leader {
    uint8_t id;
    uint8_t lease, low_water;
    Activity activity;
    uint8_t write_ts;
    bool is_recalling;
    Holder holders[kStores];
  };
  struct State {
    Store stores[kStores];
    Leader leader;
    Message delayed[2];
    uint8_t lease_until;
    uint8_t committed, newest_ts;  // the number of acknowledged writes, and their highest timestamp
    uint8_t leader_changes, restarts;
    // The history that the invariants need.
    uint8_t served_ts;
    bool wrote_below_read;
    uint8_t padding[2];
  };

  using Step = NetworkStep<Message>;
  struct Successor {
    Step step;
    State state;
  };
  using Successors = std::vector<Successor>;

  // The scenario.
  const char* name;
  uint8_t borrowers = 0b010;  // a bit mask of the stores that ask for leases
  int writes = 1;
  int read_ts_max = 1;  // writes go one higher
  int delayed_max = 0;
  int leader_changes = 0;
  int restarts = 0;
  Rules rules = {};

  std::vector<State> Starts() const { return {State{}}; }
  void Next(const State& state, Successors* out) const;
  const char* WhatIsWrong(const State& state) const;
  const char* WhatIsWrongAtEnd(const State&) const { return nullptr; }
  std::string Describe(const Step& step) const;

  bool MayDelay(const Message&) const { return true; }
  std::optional<Message> Receive(State* state, Message message) const;
  void Finish(State* state) const;
  static std::string Describe(const Message& message);

 private:
  using Net = Network<ReadLeaseModel>;

  void BorrowerSteps(const State& state, uint8_t id, const Net& net) const;
  void LeaderSteps(const State& state, const Net& net) const;
  void RecallSteps(const State& state, const Net& net) const;
  void ElectionSteps(const State& state, const Net& net) const;
  void Restart(const State& state, uint8_t id, const Net& net) const;

  std::optional<Message> OnAsk(State* state, const Message& ask) const;
  void OnGrant(State* state, const Message& message) const;
  void OnRelease(State* state, const Message& release) const;
  bool Covers(const Store& store, int ts) const;
};
