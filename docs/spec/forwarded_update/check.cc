// A model of forwarded updates (ADR 17), and its scenarios. checker.h describes the flags.
//
// A gateway forwards `SET n = n + 1 RETURNING n`, while other transactions increment the same row.
// The request may arrive at any time, and its answer may be lost. A node drops a second copy, but
// forgets the first if it restarts. If the node does not commit, the gateway runs the update itself
// under the same transaction id. The row must count each commit once, and the client must get the
// value that its update wrote.
//
// Row locks only avoid conflicts, so any wait for one may end early, and others may write at any
// time. The value of the row is also its version.
#include <array>
#include <cstdint>
#include <string>
#include <vector>

#include "checker.h"

namespace {

struct Model {
  struct Rules {
    bool node_drops_copies = true;
    bool timeout_ends_update = true;  // a node that hands the wait back does not commit later
    bool commit_checks_version = true;
    bool commit_checks_lease = true;  // the lease must be older than the transaction
    bool commit_checks_abort = true;
    bool commit_checks_expiry = true;
    bool silence_aborts = true;  // without an answer, only the record tells the outcome
    bool expiry_is_ambiguous = true;
    bool record_outlives_requests = true;
    bool reads_at_commit = true;  // a lost RETURNING row is read at the commit's timestamp
  };
  enum class Gateway : uint8_t { kWaiting, kReading, kCommitting, kCommitted, kFailed, kUnknown };
  enum class Node : uint8_t { kIdle, kLocking, kCommitting, kDone };
  enum class Record : uint8_t { kNone, kCommitted, kAborted };
  struct State {
    uint8_t row;
    uint8_t other_commits, own_commits;
    uint8_t written;  // by the update
    Record record;
    bool expired;
    Node node;
    uint8_t node_read;
    uint8_t restarts;
    // Answers that were sent, and may arrive at any later time.
    bool handed_back;
    uint8_t answered_value;
    Gateway gateway;
    uint8_t gateway_read;
    uint8_t returned;
    std::array<uint8_t, 2> padding;
  };
  using Step = const char*;
  struct Successor {
    Step step;
    State state;
  };
  using Successors = std::vector<Successor>;

  const char* name;
  int other_commits = 3;
  int restarts = 2;
  Rules rules = {};

  std::vector<State> Starts() const { return {State{}}; }

  void Next(const State& state, Successors* out) const {
    out->clear();
    RunNode(state, out);
    state.gateway == Gateway::kWaiting ? AwaitAnswer(state, out) : RunAtGateway(state, out);
    if (state.other_commits < other_commits) {
      State& next = Add(state, "another transaction increments the row", out);
      ++next.row;
      ++next.other_commits;
    }
    if (state.restarts < restarts) {
      State& next = Add(state, "the node restarts, and gets a new lease", out);
      ++next.restarts;
      next.node = Node::kIdle;
    }
    Add(state, "the commit's requests expire", out).expired = true;
    if (state.expired || !rules.record_outlives_requests) {
      Add(state, "the record is collected", out).record = Record::kNone;
    }
  }

  const char* WhatIsWrong(const State& state) const {
    if (state.own_commits > 1) return "the update is applied twice";
    if (state.row != state.own_commits + state.other_commits) return "an increment is lost";
    if (state.gateway == Gateway::kFailed && state.own_commits > 0) {
      return "a failed update takes effect";
    }
    const bool is_wrong = state.gateway == Gateway::kCommitted && state.returned != state.written;
    return is_wrong ? "the client gets a value that its update did not write" : nullptr;
  }

  const char* WhatIsWrongAtEnd(const State& state) const {
    return state.gateway < Gateway::kCommitted ? "the client gets no answer" : nullptr;
  }

  std::string Describe(Step step) const { return step; }

 private:
  static State& Add(const State& state, Step step, Successors* out) {
    out->push_back({step, state});
    return out->back().state;
  }

  // Evaluates a commit of `read` + 1, and returns whether the transaction has committed.
  bool Commit(State* state, int read) const {
    if (state->record == Record::kCommitted) return true;
    if (state->record == Record::kAborted && rules.commit_checks_abort) return false;
    if (state->row != read && rules.commit_checks_version) return false;
    state->row = state->written = read + 1;
    state->record = Record::kCommitted;
    ++state->own_commits;
    return true;
  }

  void RunNode(const State& state, Successors* out) const {
    if (state.node == Node::kIdle || (state.node == Node::kDone && !rules.node_drops_copies)) {
      Add(state, "the request arrives", out).node = Node::kLocking;
    } else if (state.node == Node::kLocking) {
      State& locked = Add(state, "the node locks and reads the row", out);
      locked.node = Node::kCommitting;
      locked.node_read = state.row;
      State& late = Add(state, "the node hands the update back", out);
      late.handed_back |= state.restarts == 0;
      if (rules.timeout_ends_update) late.node = Node::kDone;
    } else if (state.node == Node::kCommitting) {
      State& next = Add(state, "the node evaluates the commit", out);
      next.node = Node::kDone;
      if (state.expired && rules.commit_checks_expiry) return;
      if (state.restarts > 0 && rules.commit_checks_lease) return;
      const bool has_committed = Commit(&next, state.node_read);
      // A restart breaks the connection, so the gateway's call has ended.
      if (state.restarts > 0) return;
      if (has_committed) next.answered_value = state.node_read + 1;
      next.handed_back |= !has_committed;
    }
  }

  void AwaitAnswer(const State& state, Successors* out) const {
    if (state.answered_value != 0) {
      State& next = Add(state, "the gateway gets the new row", out);
      next.gateway = Gateway::kCommitted;
      next.returned = state.answered_value;
    }
    if (state.handed_back || !rules.silence_aborts) {
      Add(state, "the gateway takes over", out).gateway = Gateway::kReading;
    }
    State& next = Add(state, "the gateway gets no answer, and aborts the record", out);
    if (state.record == Record::kCommitted) {
      next.gateway = Gateway::kCommitted;
      next.returned = rules.reads_at_commit ? state.written : state.row;
    } else if (state.expired && rules.expiry_is_ambiguous) {
      next.gateway = Gateway::kUnknown;
    } else {
      next.gateway = Gateway::kFailed;
      next.record = Record::kAborted;
    }
  }

  // The gateway's own commit has a later expiry.
  void RunAtGateway(const State& state, Successors* out) const {
    if (state.gateway == Gateway::kReading) {
      State& next = Add(state, "the gateway reads the row", out);
      next.gateway = Gateway::kCommitting;
      next.gateway_read = state.row;
    } else if (state.gateway == Gateway::kCommitting) {
      Add(state, "the gateway's plan fails", out).gateway = Gateway::kFailed;
      State& next = Add(state, "the gateway commits", out);
      next.gateway = Commit(&next, state.gateway_read) ? Gateway::kCommitted : Gateway::kFailed;
      next.returned = state.gateway_read + 1;
    }
  }
};

}  // namespace

int main(int argc, char** argv) {
  using Rules = Model::Rules;
  const Model model{.name = "three other commits, two restarts"};
  const Checks<Model> checks{
      .small = {model},
      .mutations = {
          {"a node runs a second copy", &Rules::node_drops_copies, model},
          {"a node commits after it has handed back", &Rules::timeout_ends_update, model},
          {"the commit ignores the row's version", &Rules::commit_checks_version, model},
          {"a copy commits under a later lease", &Rules::commit_checks_lease, model},
          {"the commit ignores an aborted record", &Rules::commit_checks_abort, model},
          {"an expired request commits", &Rules::commit_checks_expiry, model},
          {"the gateway takes over without an answer", &Rules::silence_aborts, model},
          {"a missing record counts after the expiry", &Rules::expiry_is_ambiguous, model},
          {"the record is collected before the expiry", &Rules::record_outlives_requests, model},
          {"a lost row is read at the present", &Rules::reads_at_commit, model}}};
  return RunChecks(checks, argc, argv);
}
