// A model of commits whose quorum the gateway's replica completes (ADR 22), and its scenarios.
// checker.h describes the flags.
//
// Replica 0 leads term 1 and has proposed one write, as the first log entry. Replica 1 is the
// gateway's. Later leaders append one entry each. A leader's appends arrive at any time, also after
// it was deposed, and carry any prefix of its log. Once the client is told of the commit, every
// later leader must have the write, and no read may miss it.
#include <algorithm>
#include <array>
#include <bit>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "checker.h"

namespace {

struct Model {
  static constexpr int kReplicasMax = 5;
  static constexpr int kTermsMax = 4;
  static constexpr int kGateway = 1;

  struct Rules {
    bool leader_counts_synced = true;  // the leader counts its own copy only after the fsync
    bool leader_counts_quorum = true;  // ... and answers only if one replica is missing
    bool gateway_syncs = true;
    bool gateway_checks_term = true;  // the entry counts only if it came in its own term
    bool reads_wait = true;           // for writes in flight that they are uncertain of
  };
  // The terms of the entries, then zeros.
  using Log = std::array<uint8_t, kTermsMax>;
  struct Replica {
    uint8_t term;
    Log log;
    Log disk;
  };
  struct State {
    std::array<Replica, kReplicasMax> replicas;
    std::array<Log, kTermsMax> led;  // the log of each term's leader
    uint8_t term;                    // the highest
    uint8_t acked;                   // the replicas that have synced the write in term 1
    uint8_t answered, told, applied, missed;
    uint8_t padding[5];
  };
  using Step = std::pair<const char*, int>;
  struct Successor {
    Step step;
    State state;
  };
  using Successors = std::vector<Successor>;

  const char* name;
  int voters = 3;
  int terms = kTermsMax;
  Rules rules = {};

  std::vector<State> Starts() const {
    State state{};
    state.term = state.led[0][0] = state.replicas[0].log[0] = 1;
    for (Replica& replica : state.replicas) replica.term = 1;
    return {state};
  }

  void Next(const State& state, Successors* out) const {
    out->clear();
    for (int r = 0; r < voters; ++r) {
      Replicate(state, r, out);
      if (state.term < terms) Elect(state, r, out);
    }
    const Replica& gateway = state.replicas[kGateway];
    if (state.answered && (rules.gateway_syncs ? gateway.disk : gateway.log)[0] == 1 &&
        (gateway.term == 1 || !rules.gateway_checks_term)) {
      Add(state, {"tells the client", kGateway}, out).told = 1;
    }
    if (state.replicas[0].term != 1) return;
    const unsigned counted = state.acked | 1U << kGateway | (rules.leader_counts_synced ? 0 : 1);
    if (rules.leader_counts_quorum ? IsQuorum(counted) : (counted & 1) != 0) {
      Add(state, {"answers early", 0}, out).answered = 1;
    }
    if (IsQuorum(state.acked)) Add(state, {"applies the write", 0}, out).applied = 1;
    if (state.told && (state.applied || !rules.reads_wait)) {
      Add(state, {"serves a reader with a slow clock", 0}, out).missed |= !state.applied;
    }
  }

  const char* WhatIsWrong(const State& state) const {
    if (state.told && state.led[state.term - 1][0] != 1) return "an acknowledged write is lost";
    return state.missed ? "a read misses an acknowledged write" : nullptr;
  }
  const char* WhatIsWrongAtEnd(const State&) const { return nullptr; }
  std::string Describe(const Step& step) const {
    return "replica " + std::to_string(step.second) + " " + step.first;
  }

 private:
  static State& Add(const State& state, Step step, Successors* out) {
    out->push_back({step, state});
    return out->back().state;
  }
  static int Length(const Log& log) {
    return kTermsMax - static_cast<int>(std::ranges::count(log, 0));
  }
  static std::pair<int, int> End(const Log& log) { return {std::ranges::max(log), Length(log)}; }
  bool IsQuorum(unsigned set) const { return std::popcount(set) > voters / 2; }

  static void Replicate(const State& state, int r, Successors* out) {
    const Replica& now = state.replicas[r];
    State& synced = Add(state, {"syncs", r}, out);
    synced.replicas[r].disk = now.log;
    if (now.term == 1 && now.log[0] == 1) synced.acked |= 1 << r;
    Add(state, {"restarts", r}, out).replicas[r].log = now.disk;
    for (int term = now.term; term <= state.term; ++term) {
      const Log& sent = state.led[term - 1];
      for (int length = 1; length <= Length(sent); ++length) {
        Replica& next = Add(state, {"gets an append", r}, out).replicas[r];
        next.term = term;
        if (now.log[length - 1] == sent[length - 1]) continue;
        next.log = {};
        std::copy_n(sent.begin(), length, next.log.begin());
      }
    }
  }

  void Elect(const State& state, int r, Successors* out) const {
    const Log& log = state.replicas[r].log;
    unsigned willing = 0;
    for (int v = 0; v < voters; ++v) willing |= (End(state.replicas[v].log) <= End(log)) << v;
    for (unsigned votes = 0; votes < 1U << voters; ++votes) {
      if (!IsQuorum(votes) || (votes & ~willing) != 0 || (votes >> r & 1) == 0) continue;
      State& next = Add(state, {"is elected", r}, out);
      ++next.term;
      for (int v = 0; v < voters; ++v) {
        Replica& voter = next.replicas[v];
        if ((votes >> v & 1) != 0) voter = {next.term, voter.log, voter.log};
      }
      next.replicas[r].log[Length(log)] = next.term;
      next.led[next.term - 1] = next.replicas[r].log;
    }
  }
};

}  // namespace

int main(int argc, char** argv) {
  using Rules = Model::Rules;
  const Model three{.name = "three voters, four terms"};
  const Model five{.name = "five voters, two terms", .voters = 5, .terms = 2};
  const Checks<Model> checks{
      .small = {three},
      .large = {five},
      .mutations = {{"the leader answers before its fsync", &Rules::leader_counts_synced, three},
                    {"two replicas always suffice", &Rules::leader_counts_quorum, five},
                    {"the gateway answers before its fsync", &Rules::gateway_syncs, three},
                    {"an entry from a later leader counts", &Rules::gateway_checks_term, three},
                    {"reads wait only below their timestamp", &Rules::reads_wait, three}}};
  return RunChecks(checks, argc, argv);
}
