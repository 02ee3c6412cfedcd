// A model of large commits (kv/txn/commit/large_commit.cc), and its scenarios. checker.h describes
// the flags.
//
// One transaction writes three keys: x and y in one span, and z in another range. It puts an intent
// on each span, writes each key as a version, and stages its record last. A request that was sent
// may arrive at any later time, and any number of times. The gateway may stop anywhere, and other
// transactions read and write any key, and recover the commit whenever they like.
//
// The validation of reads is that of other commits, and is modelled in ../commit. A new lease
// begins above all that its range has served, so it only raises the range's clock, as a read does.
#include <algorithm>
#include <array>
#include <cstdint>
#include <string>
#include <vector>

#include "checker.h"

namespace {

constexpr int kKeys = 3;
constexpr int kAllKeys = 0b111;
constexpr std::array<int, kKeys> kRangeOf = {0, 0, 1};
constexpr std::array<int, 2> kKeysOfRange = {0b011, 0b100};

bool Has(int set, int i) {
  return (set >> i & 1) != 0;
}

struct Model {
  struct Rules {
    bool intent_is_above_clock = true;
    bool chunk_needs_intent = true;
    bool chunk_checks_time = true;  // the intent may be that of a delayed earlier attempt
    bool chunk_moves_clock = true;
    bool record_follows_chunks = true;
    bool reads_wait = true;
    bool writes_wait = true;
    bool abort_keeps_rest = true;  // an intent stays on the keys that an abort has not reached
    bool abort_writes_record = true;
    bool failure_asks_record = true;
    bool expiry_refuses_record = true;
    bool record_outlives_intents = true;
  };
  enum class Phase : uint8_t { kIntents, kChunks, kRecord, kToldCommitted, kToldFailed };
  enum class Record : uint8_t { kNone, kStaged, kCommitted, kAborted };
  struct Key {
    uint8_t intent;     // its timestamp, or 0
    uint8_t version;    // the transaction's, likewise
    uint8_t other;      // the version of another transaction, likewise
    uint8_t unseen_at;  // the latest read that did not return the transaction's version
  };
  struct State {
    std::array<Key, kKeys> keys;
    std::array<uint8_t, 2> clock;
    Phase phase;
    uint8_t ts;            // of the last attempt; each earlier timestamp has had one too
    uint8_t acknowledged;  // keys, in this phase and attempt
    bool chunks_sent, record_sent;
    Record record;
    bool expired;
    // What the record has said. Delayed requests act on that even after it is collected.
    bool committed, aborted;
    bool seen;  // a read has returned a version of the transaction
    bool other_lost;
    uint8_t other_writes;
    std::array<uint8_t, 6> padding;
  };
  struct Step {
    const char* what;
    int key = -1;
    int ts = 0;
  };
  struct Successor {
    Step step;
    State state;
  };
  using Successors = std::vector<Successor>;

  const char* name;
  int ts_max = 2;
  int other_writes = 1;
  Rules rules = {};

  std::vector<State> Starts() const { return {State{.ts = 1}}; }

  void Next(const State& state, Successors* out) const {
    out->clear();
    RunGateway(state, out);
    DecideRecord(state, out);
    for (int key = 0; key < kKeys; ++key) {
      if (key == 0 || kRangeOf[key] != kRangeOf[key - 1]) StageSpan(state, key, out);
      WriteChunk(state, key, out);
      Resolve(state, key, out);
      RunOthers(state, key, out);
    }
  }

  const char* WhatIsWrong(const State& state) const {
    if (state.other_lost) return "the write of another transaction is lost";
    const bool has_committed = state.committed || state.phase == Phase::kToldCommitted;
    if (state.seen && !has_committed) return "a read returns an uncommitted version";
    if (has_committed && state.phase == Phase::kToldFailed) return "a failed commit takes effect";
    for (const Key& key : state.keys) {
      if (has_committed && key.version != state.ts) return "a committed write is lost";
      if (has_committed && key.unseen_at >= state.ts) return "a read misses a committed write";
    }
    return nullptr;
  }

  const char* WhatIsWrongAtEnd(const State& state) const {
    return HasIntents(state) ? "an intent is never resolved" : nullptr;
  }

  std::string Describe(const Step& step) const {
    std::string line = step.what;
    if (step.key >= 0) line += {' ', "xyz"[step.key]};
    return step.ts == 0 ? line : line + " @" + std::to_string(step.ts);
  }

 private:
  static State& Add(const State& state, Step step, Successors* out) {
    out->push_back({step, state});
    return out->back().state;
  }
  static bool HasIntents(const State& state) {
    return std::ranges::any_of(state.keys, &Key::intent);
  }
  static void MoveClock(State* state, int key, int ts) {
    uint8_t& clock = state->clock[kRangeOf[key]];
    clock = std::max<int>(clock, ts);
  }
  static void Enter(State* state, Phase phase) {
    state->phase = phase;
    state->acknowledged = 0;
    state->chunks_sent |= phase == Phase::kChunks;
    state->record_sent |= phase == Phase::kRecord;
  }

  void RunGateway(const State& state, Successors* out) const {
    if (state.phase >= Phase::kToldCommitted) return;
    const bool all = state.acknowledged == kAllKeys;
    if (state.phase == Phase::kIntents && all) {
      Enter(&Add(state, {"the gateway sends the chunks"}, out), Phase::kChunks);
    } else if (state.phase == Phase::kIntents && state.ts < ts_max) {
      State& next = Add(state, {"the gateway tries a later time"}, out);
      Enter(&next, Phase::kIntents);
      ++next.ts;
    } else if (state.phase == Phase::kChunks && (all || !rules.record_follows_chunks)) {
      Enter(&Add(state, {"the gateway sends the record"}, out), Phase::kRecord);
    } else if (state.record == Record::kStaged || state.record == Record::kCommitted) {
      Enter(&Add(state, {"the gateway reports the commit"}, out), Phase::kToldCommitted);
    }
    // After the expiry, a missing record leaves the outcome unknown.
    if (state.record == Record::kCommitted || (state.record == Record::kNone && state.expired)) {
      return;
    }
    State& next = Add(state, {"the gateway gives up"}, out);
    Enter(&next, Phase::kToldFailed);
    if (!rules.failure_asks_record) return;
    next.record = Record::kAborted;
    next.aborted = true;
  }

  // `first` is the first key of the span.
  void StageSpan(const State& state, int first, Successors* out) const {
    if (state.expired) return;
    const int range = kRangeOf[first];
    for (int ts = 1; ts <= state.ts; ++ts) {
      const bool exists = state.keys[first].intent == ts;
      if (!exists && ts <= state.clock[range] && rules.intent_is_above_clock) continue;
      State& next = Add(state, {"an intent covers the span of", first, ts}, out);
      for (int key = 0; key < kKeys; ++key) {
        if (!exists && Has(kKeysOfRange[range], key)) next.keys[key].intent = ts;
      }
      if (state.phase == Phase::kIntents && ts == state.ts) {
        next.acknowledged |= kKeysOfRange[range];
      }
    }
  }

  void WriteChunk(const State& state, int key, Successors* out) const {
    const int intent = state.keys[key].intent;
    if (!state.chunks_sent || (intent == 0 && rules.chunk_needs_intent)) return;
    if (intent != 0 && intent != state.ts && rules.chunk_checks_time) return;
    State& next = Add(state, {"a chunk writes", key, state.ts}, out);
    next.keys[key].version = state.ts;
    next.other_lost |= state.keys[key].other == state.ts;
    if (rules.chunk_moves_clock) MoveClock(&next, key, state.ts);
    if (state.phase == Phase::kChunks) next.acknowledged |= 1 << key;
  }

  void DecideRecord(const State& state, Successors* out) const {
    Add(state, {"the commit's requests expire"}, out).expired = true;
    if (state.record == Record::kNone) {
      if (state.record_sent && (!state.expired || !rules.expiry_refuses_record)) {
        Add(state, {"the record is staged"}, out).record = Record::kStaged;
      }
      if (!HasIntents(state)) return;
      State& next = Add(state, {"recovery finds no record"}, out);
      next.aborted = true;
      if (!state.expired && rules.abort_writes_record) next.record = Record::kAborted;
    } else if (state.record == Record::kStaged) {
      // The gateway commits it unseen, and so does recovery if the record is marked as decided.
      State& next = Add(state, {"the record is committed"}, out);
      next.record = Record::kCommitted;
      next.committed = true;
      if (std::ranges::count(state.keys, state.ts, &Key::intent) == kKeys) return;
      State& probed = Add(state, {"recovery misses an intent"}, out);
      probed.record = Record::kAborted;
      probed.aborted = true;
    } else if (state.expired && (state.record == Record::kAborted || !HasIntents(state) ||
                                 !rules.record_outlives_intents)) {
      Add(state, {"the record is collected"}, out).record = Record::kNone;
    }
  }

  // An abort removes a bounded number of versions in one command: here, one.
  void Resolve(const State& state, int key, Successors* out) const {
    const int ts = state.keys[key].intent;
    const int span = kKeysOfRange[kRangeOf[key]];
    if (ts == 0 || (key > 0 && Has(span, key - 1) && state.keys[key - 1].intent == ts)) return;
    const auto uncover_rest = [key, span](State* next) {
      for (int rest = key; Has(span, rest); ++rest) next->keys[rest].intent = 0;
    };
    if (state.committed && ts == state.ts) {
      uncover_rest(&Add(state, {"the commit removes the intent at", key, ts}, out));
    }
    if (!state.aborted && (!state.committed || ts == state.ts)) return;
    State& next = Add(state, {"an abort clears", key, ts}, out);
    next.keys[key].intent = 0;
    if (state.keys[key].version == ts) next.keys[key].version = 0;
    next.other_lost |= state.keys[key].other == ts;
    if (!rules.abort_keeps_rest) uncover_rest(&next);
  }

  void RunOthers(const State& state, int key, Successors* out) const {
    const Key& stored = state.keys[key];
    for (int ts = 1; ts <= ts_max; ++ts) {
      if (stored.intent == 0 || stored.intent > ts || !rules.reads_wait) {
        State& next = Add(state, {"another transaction reads", key, ts}, out);
        MoveClock(&next, key, ts);
        const bool sees = stored.version != 0 && stored.version <= ts;
        next.seen |= sees;
        if (!sees) next.keys[key].unseen_at = std::max<int>(stored.unseen_at, ts);
      }
      if (state.other_writes == other_writes || stored.other != 0 || ts <= stored.version) continue;
      if (stored.intent != 0 && rules.writes_wait) continue;
      State& next = Add(state, {"another transaction writes", key, ts}, out);
      MoveClock(&next, key, ts);
      next.keys[key].other = ts;
      ++next.other_writes;
    }
  }
};

}  // namespace

int main(int argc, char** argv) {
  using Rules = Model::Rules;
  const Model two{.name = "two attempts, one other writer"};
  const Model three{.name = "three attempts, two other writers", .ts_max = 3, .other_writes = 2};
  const Checks<Model> checks{
      .small = {two},
      .large = {three},
      .mutations = {
          {"an intent below the range's clock", &Rules::intent_is_above_clock, two},
          {"a chunk without an intent", &Rules::chunk_needs_intent, two},
          {"a chunk under an earlier attempt's intent", &Rules::chunk_checks_time, two},
          {"a chunk leaves the clock behind", &Rules::chunk_moves_clock, two},
          {"the record travels with the chunks", &Rules::record_follows_chunks, two},
          {"reads pass span intents", &Rules::reads_wait, two},
          {"writes pass span intents", &Rules::writes_wait, two},
          {"an abort uncovers the whole span at once", &Rules::abort_keeps_rest, two},
          {"recovery aborts without a record", &Rules::abort_writes_record, two},
          {"a failure is reported without the record", &Rules::failure_asks_record, two},
          {"an expired request stages the record", &Rules::expiry_refuses_record, two},
          {"the record is collected before its intents", &Rules::record_outlives_intents, two}}};
  return RunChecks(checks, argc, argv);
}
