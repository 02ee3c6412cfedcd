// CommitModel: the commit of transactions over several ranges (kv/txn/commit/ranged_commit.h), to
// be explored (explorer.h).
//
//   coordinators            ranges                        records, at the first written key
//   read ► commit ► told    keys: versions, an intent,    none ► staged ► committed, aborted
//            ▲  │           the highest read              ▲
//            └──┘ refresh                                 └ recoverers: whoever meets an intent
//
// How faults are modelled:
//   - A request that was sent may arrive at any later time, again and again, or never: what was
//     sent is a set that only grows. This covers loss, delay and repetition.
//   - A coordinator may stop anywhere: the others go on without it. Besides, every state is judged
//     as if all coordinators ended there and passers-by cleaned up (Settle).
//   - A lease may change between any two steps: it is forgotten whose the marks of reads were, and
//     the new lease begins above them.
// Not modelled: Raft, as a command of a range is one step; locks, as nothing here rests on them
// (lock_model.h); the sending of what is sure to be refused.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <vector>

constexpr int kTxnsMax = 3;
constexpr int kKeysMax = 3;
constexpr int kTimeMax = 15;  // timestamps are 1..15; at 0 every key has its first version
constexpr int kLogical = 2;   // with clocks: timestamps that one tick of a clock has room for
// How far a stage with checks is above its reads: far enough for another commit in between.
constexpr int kCheckedTicks = 2;

// The rules of the protocol. A seeded mistake leaves one out, and must be found.
struct Rules {
  bool exact_intents = true;         // an intent stands at the commit timestamp or not at all
  bool rewrite_all = true;           // after a move every intent is written again at the new time
  bool ask_record = true;            // a refusal is believed when the record is not final after it
  bool record_tells_failure = true;  // who gives up without a refusal waits for the record's word
  bool record_resolves = true;  // a coordinator resolves what the record says, not what it thinks
  bool tombstone = true;        // an intent without a record is removed after a record of its end
  bool recovery_marks = true;   // a missing key is marked as read by nobody
  bool recovery_conditional = true;  // who recovers decides only about the time that it looked at
  bool keep_until_expired = true;    // records outlive the requests that could make them anew
  bool keep_until_resolved = true;   // ... and the intents that need them
  bool record_by_key = true;         // a record is found by its key, whatever range has it
  bool late_stage_refused = true;    // a record never goes back to an earlier time
  bool answers_by_time = true;       // an answer counts for the timestamp that was asked for
  bool refresh = true;               // a later commit timestamp needs the reads to be proven again
  bool refresh_first = true;         // ... before anything is sent that could commit at it
  bool refresh_marks = true;         // ... and protected up to there
  bool refresh_sees_intents = true;  // ... and fails over intents of others, like over versions
  bool checks_gate_intent = true;    // an intent waits for the checks that travel with it
  bool failed_check_asks = true;  // a repeated check may pass, so only the record tells a failure
  bool move_waits_for_checks = true;  // a later refresh starts from a timestamp that was checked
  bool holds_back = true;             // who refuses T keeps reads away until the next attempt
  bool yields = true;                 // among commits the younger never waits for the older
  bool single_exact = true;           // one proposal with reads elsewhere takes T or is refused
  bool refusal_marks = true;          // what a range refuses once it refuses always
  bool low_water = true;              // a new lease begins above everything that was served
  bool own_marks_bind = true;         // a transaction may write at its own mark, never below
  bool reads_wait = true;             // a read waits for intents at or below its time
  bool uncertain_intents = true;      // ... and for those in its uncertainty interval
  bool only_committed = true;         // ... but looks past those whose transactions have committed
  bool leaves_trace = true;     // who settles an intent in passing leaves what recovery counts
  bool narrow_by_range = true;  // a range's clock narrows the uncertainty in that range alone

  bool record_follows_intents = true;  // a record that decides alone is staged after all intents
  bool checks_gate_single = true;      // one proposal waits for the checks that travel with it
  bool abort_refuses_single = true;    // ... and an aborted record refuses it
};

struct Plan {
  std::vector<int> reads;  // in this order
  int writes = 0;          // set of keys; the record is at the lowest
  int from = 1, to = 1;    // read timestamps to try
  bool ahead = false;      // with clocks: the gateway's is ahead by max_offset
  int checks_with = -1;    // it stages later, and its checks travel with this key's write
};

struct Scenario {
  std::string name;
  std::array<int, kKeysMax> range_of = {0, 1, 2};
  std::vector<Plan> txns = {};
  bool parallel = false;  // told as committed once record and all intents stand
  bool single = false;    // who writes in one range commits by one proposal
  bool splits = false;    // the keys are in one range until a split
  int top = 4;            // no commit timestamp above
  int recoverers = 1;     // at work at the same time
  int lease_changes = 0;
  bool expiry = false;        // requests may grow too old, and records be collected
  bool gives_up = false;      // coordinators may give up while they wait
  bool late_intents = false;  // intents may come after their record is final
  bool hot = false;           // all keys are read all the time, at any time
  int max_offset = 0;         // above 0: with clocks, and reads that are uncertain
  int now_max = 0;
  bool record_last = false;  // the record is staged in a second round, and decides without probes
};

enum class Phase : uint8_t { kIdle, kReading, kRefreshing, kWriting, kDeciding, kDone };
enum class Told : uint8_t { kNothing, kCommitted, kFailed };
enum class Record : uint8_t { kNone, kStaged, kCommitted, kAborted };

// Sets are bits by key or by timestamp. Transactions are stored as 1.. and 0 is nobody.
struct KeyState {
  uint64_t versions;  // 4 bits a timestamp: who wrote it
  uint8_t intent_txn, intent_ts;
  uint8_t mark_txn, mark_ts;  // the highest read that was served, and whose it was
  uint8_t held_back;          // reads from this time on wait for who was refused; 0: none
  uint8_t traces;             // transactions whose intents were settled in passing
  uint8_t padding[2];
};

struct TxnState {
  uint16_t stage_sent, intents_sent;  // timestamps
  Phase phase;
  uint8_t reads_done;
  uint8_t ts;            // reads hold at it, and it is what the commit tries
  uint8_t target;        // where a refresh goes
  uint8_t refresh_left;  // keys
  uint8_t seen[kKeysMax];
  uint8_t standing;  // keys whose intents were confirmed at `ts`
  uint8_t refused;   // keys
  uint8_t floor;     // the highest that a refusal of `ts` has named
  uint8_t stage_confirmed : 1, finalize_sent : 1, abort_sent : 1, expired : 1;
  uint8_t aborted : 1, twice : 1, commits : 1, told_of_split : 1;
  Told told;
  Record record;
  uint8_t record_ts;
  uint8_t committed_at;     // stays when the record is collected, as do late requests that know it
  uint8_t before;           // transactions that were acknowledged before this one began
  uint8_t limit[kKeysMax];  // uncertain up to there, by range
  uint8_t checks_at;        // the timestamp of a stage with checks; 0: there was none
  uint8_t unchecked;        // keys
};

struct Recoverer {
  uint8_t txn;  // 0: at rest
  uint8_t ts;
  uint8_t standing;  // keys
  uint8_t missing;   // one was missing
};

struct CommitModel {
  struct State {
    KeyState keys[kKeysMax];
    TxnState txns[kTxnsMax];
    Recoverer recoverers[2];
    uint8_t clock[kKeysMax];  // of each range's leaseholder, where taken ahead by what it wrote
    uint8_t ahead;            // ranges whose leaseholder's own clock is max_offset ahead
    uint8_t now;
    uint8_t lease_changes;
    uint8_t split;
    uint8_t padding[3];
  };
  struct Step {
    const char* what;
    int txn, key, ts;  // -1: none
  };
  struct Successor {
    Step step;
    State state;
  };
  using Successors = std::vector<Successor>;

  Scenario scenario;
  Rules rules;
  bool (*reached)(const State&) = nullptr;  // if set, only this is looked for

  std::vector<State> Starts() const;
  void Next(const State& state, Successors* out) const;
  const char* WhatIsWrong(const State& state) const;
  const char* WhatIsWrongAtEnd(const State& state) const;
  std::string Describe(const Step& step) const;

 private:
  const Plan& PlanOf(int txn) const { return scenario.txns[txn]; }
  int Txns() const { return static_cast<int>(scenario.txns.size()); }
  int RangeOf(int key) const { return scenario.range_of[key]; }
  bool OneProposal(const State& state, int txn) const;
  bool TornBySplit(const State& state, int txn) const;
  int ReadSet(int txn) const;

  // The coordinator.
  void Begin(const State& state, int txn, Successors* out) const;
  void GoOn(const State& state, int txn, Successors* out) const;
  void Learn(const State& state, int txn, Successors* out) const;
  void Read(const State& state, int txn, Successors* out) const;
  void Refresh(const State& state, int txn, Successors* out) const;
  void Commit(const State& state, int txn, Successors* out) const;
  void Fail(State* state, int txn, bool refused) const;
  void Send(State* state, int txn) const;
  bool Heard(const TxnState& txn, int ts) const;

  // What arrives at ranges.
  void Stage(const State& state, int txn, int ts, Successors* out) const;
  void Intent(const State& state, int txn, int key, int ts, Successors* out) const;
  void Check(const State& state, int txn, Successors* out) const;
  void SettleInPassing(const State& state, int key, Successors* out) const;
  void Single(const State& state, int txn, int ts, Successors* out) const;
  void Decide(const State& state, int txn, Successors* out) const;
  void Resolve(State* state, int txn, int key) const;
  void Collect(const State& state, int txn, Successors* out) const;
  void ChangeLease(const State& state, Successors* out) const;
  void ReadHotKeys(const State& state, Successors* out) const;

  // Whoever meets an intent.
  void Recover(const State& state, Successors* out) const;
  void PassBy(State* state, int txn, int key) const;
  bool Settle(State* state) const;

  bool LooksPast(const State& state, const KeyState& key) const;
  bool Takes(const KeyState& key, int txn, int ts) const;
  int Floor(const KeyState& key, int txn) const;
  bool Stands(const State& state, int txn, int key, int ts) const;
  bool Counts(const State& state, int txn, int key, int ts) const;
  void SetCommitted(TxnState* txn, int ts) const;
  int Clock(const State& state, int range) const;
  int TimeMax(const State& state) const;
  void Forward(State* state, int key, int ts) const;
  const char* Judge(const State& settled) const;
  bool HasCommitted(const State& settled, int txn) const;
  bool Serializable(const State& settled) const;
  void Emit(Step step, const State& state, Successors* out) const;
  void Forget(State* state, int txn) const;
};
