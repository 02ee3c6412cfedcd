#include "commit_model.h"

#include <algorithm>
#include <bit>
#include <cstring>

#include "key_state.h"

std::vector<CommitModel::State> CommitModel::Starts() const {
  std::vector<State> starts(1);
  for (int i = 0; i < Txns(); ++i) {
    if (scenario.max_offset > 0) continue;  // they begin when the clocks say
    std::vector<State> more;
    for (State state : starts) {
      for (int ts = PlanOf(i).from; ts <= PlanOf(i).to; ++ts) {
        TxnState& txn = state.txns[i];
        txn.phase = Phase::kReading;
        txn.ts = ts;
        for (uint8_t& limit : txn.limit) limit = txn.ts;
        more.push_back(state);
      }
    }
    starts = more;
  }
  return starts;
}

// Forgets what can make no difference any more, so that fewer states are told apart.
void CommitModel::Emit(Step step, const State& state, Successors* out) const {
  out->push_back({step, state});
  State& next = out->back().state;
  for (KeyState& key : next.keys) {
    if (key.mark_ts <= Newest(key)) key.mark_ts = key.mark_txn = 0;
  }
  for (int i = 0; i < Txns(); ++i) Forget(&next, i);
  Recoverer& first = next.recoverers[0];
  Recoverer& second = next.recoverers[1];
  if (std::memcmp(&first, &second, sizeof(Recoverer)) > 0) std::swap(first, second);
}

void CommitModel::Forget(State* state, int i) const {
  TxnState& txn = state->txns[i];
  const bool final = txn.record == Record::kCommitted || txn.record == Record::kAborted;
  if (txn.expired || (final && rules.keep_until_expired && rules.abort_refuses_single)) {
    txn.stage_sent = 0;
    txn.finalize_sent = txn.abort_sent = 0;
  }
  if (txn.phase != Phase::kWriting) {
    txn.stage_confirmed = txn.standing = txn.refused = txn.floor = 0;
  }
  if (txn.phase != Phase::kRefreshing) txn.target = txn.refresh_left = 0;
  if (txn.phase == Phase::kDone) {
    if (scenario.max_offset == 0) txn.ts = txn.limit[0] = txn.limit[1] = txn.limit[2] = 0;
    if (txn.told == Told::kFailed && txn.committed_at == 0 && PlanOf(i).writes != 0 &&
        rules.record_tells_failure) {
      txn.seen[0] = txn.seen[1] = txn.seen[2] = 0;
    }
  }
  // What is refused once is refused for ever, but a refusal may have to be heard.
  if (!rules.low_water || !rules.own_marks_bind || !rules.exact_intents) return;
  for (int ts = 1; ts <= kTimeMax; ++ts) {
    if (!Has(txn.intents_sent, ts) || (ts == txn.ts && txn.phase == Phase::kWriting)) continue;
    bool can_stand = false;
    for (int at = 0; at < kKeysMax; ++at) {
      if (Has(PlanOf(i).writes, at) && Takes(state->keys[at], i, ts)) can_stand = true;
    }
    if (!can_stand || (final && !scenario.late_intents)) txn.intents_sent &= ~Bit(ts);
  }
}

void CommitModel::Next(const State& state, Successors* out) const {
  out->clear();
  // What a coordinator does by itself and at once changes nothing for others, whenever it happens.
  for (int i = 0; i < Txns(); ++i) {
    GoOn(state, i, out);
    if (!out->empty()) return;
  }
  for (int i = 0; i < Txns(); ++i) {
    const TxnState& txn = state.txns[i];
    if (txn.phase == Phase::kIdle) Begin(state, i, out);
    if (txn.phase == Phase::kReading) Read(state, i, out);
    if (txn.phase == Phase::kRefreshing) Refresh(state, i, out);
    if (txn.phase >= Phase::kRefreshing) Commit(state, i, out);
    for (int ts = 1; ts <= kTimeMax && (txn.stage_sent | txn.intents_sent) >> ts != 0; ++ts) {
      if (Has(txn.stage_sent, ts)) {
        OneProposal(state, i) ? Single(state, i, ts, out) : Stage(state, i, ts, out);
      }
      for (int key = 0; key < kKeysMax; ++key) {
        if (Has(txn.intents_sent, ts) && Has(PlanOf(i).writes, key)) {
          Intent(state, i, key, ts, out);
        }
      }
    }
    Check(state, i, out);
    Decide(state, i, out);
    Collect(state, i, out);
  }
  Recover(state, out);
  ChangeLease(state, out);
  if (scenario.hot) ReadHotKeys(state, out);
  if (scenario.splits && !state.split) {
    State next = state;
    next.split = 1;
    for (TxnState& txn : next.txns) {
      if (!rules.record_by_key) txn.record = Record::kNone;
    }
    Emit({"a split between the keys", -1, -1, -1}, next, out);
  }
  if (state.now < scenario.now_max) {
    State next = state;
    ++next.now;
    Emit({"a tick of the clocks", -1, -1, next.now}, next, out);
  }
}

// ---- The coordinator ----

// Whether the transaction commits by one proposal. Once told of a split it never does again.
bool CommitModel::OneProposal(const State& state, int txn) const {
  if (!scenario.single || state.txns[txn].told_of_split) return false;
  int ranges = 0;
  for (int at = 0; at < kKeysMax; ++at) {
    if (Has(PlanOf(txn).writes, at)) ranges |= Bit(scenario.splits ? 0 : RangeOf(at));
  }
  return std::has_single_bit(static_cast<unsigned>(ranges));
}

// Its keys are in one range no more.
bool CommitModel::TornBySplit(const State& state, int txn) const {
  return state.split && !std::has_single_bit(static_cast<unsigned>(PlanOf(txn).writes));
}

int CommitModel::ReadSet(int txn) const {
  int set = 0;
  for (const int key : PlanOf(txn).reads) set |= Bit(key);
  return set;
}

void CommitModel::Begin(const State& state, int i, Successors* out) const {
  State next = state;
  TxnState& txn = next.txns[i];
  txn.phase = Phase::kReading;
  const int wall = state.now + (PlanOf(i).ahead ? scenario.max_offset : 0);
  txn.ts = FromWall(wall);
  for (uint8_t& limit : txn.limit) {
    limit = FromWall(wall + scenario.max_offset) + kLogical - 1;
  }
  for (int other = 0; other < Txns(); ++other) {
    if (state.txns[other].told == Told::kCommitted) txn.before |= Bit(other);
  }
  Emit({"begins", i, -1, txn.ts}, next, out);
}

void CommitModel::GoOn(const State& state, int i, Successors* out) const {
  const TxnState& now = state.txns[i];
  const int ts = now.ts;
  State next = state;
  TxnState& txn = next.txns[i];
  if (now.phase == Phase::kReading && now.reads_done == PlanOf(i).reads.size()) {
    if (PlanOf(i).writes == 0) {
      txn.phase = Phase::kDone;
      txn.told = Told::kCommitted;
      return Emit({"has read all", i, -1, ts}, next, out);
    }
    txn.commits = true;
    if (PlanOf(i).checks_with >= 0) {
      txn.checks_at = txn.ts += kCheckedTicks;
      txn.unchecked = ReadSet(i);
    }
    Send(&next, i);
    return Emit({"sends its commit", i, -1, ts}, next, out);
  }
  if (now.phase == Phase::kRefreshing &&
      (now.refresh_left == 0 || (now.commits && !rules.refresh))) {
    txn.ts = txn.target;
    for (uint8_t& limit : txn.limit) limit = std::max(limit, txn.ts);
    txn.phase = Phase::kReading;
    if (now.commits) Send(&next, i);
    return Emit({"has moved", i, -1, txn.ts}, next, out);
  }
  if (now.phase == Phase::kDeciding) Learn(state, i, out);
}

// The record has an outcome, and the coordinator hears of it.
void CommitModel::Learn(const State& state, int i, Successors* out) const {
  if (state.txns[i].committed_at == 0 && !state.txns[i].aborted) return;
  State next = state;
  TxnState& txn = next.txns[i];
  const bool committed = txn.committed_at != 0;
  txn.phase = Phase::kDone;
  if (txn.told == Told::kNothing) txn.told = committed ? Told::kCommitted : Told::kFailed;
  Emit({committed ? "is told that it committed" : "is told that it failed", i, -1, -1}, next, out);
}

void CommitModel::Read(const State& state, int i, Successors* out) const {
  State next = state;
  TxnState& txn = next.txns[i];
  const Plan& plan = PlanOf(i);
  if (txn.reads_done == plan.reads.size()) return;
  const int at = plan.reads[txn.reads_done];
  KeyState& key = next.keys[at];
  const int limit = txn.limit[RangeOf(at)];
  const int waits_up_to = rules.uncertain_intents ? limit : txn.ts;
  const bool in_way = key.intent_txn != 0 && key.intent_ts <= waits_up_to;
  const bool looks_past = in_way && LooksPast(state, key);
  if (rules.reads_wait && in_way && !looks_past) return;
  // An intent stands above all versions of its key.
  const auto newest = [&](int ts) {
    return looks_past && key.intent_ts <= ts ? int{key.intent_ts} : Newest(key, ts);
  };
  const int uncertain = newest(limit);
  if (uncertain > txn.ts) {
    txn.phase = Phase::kRefreshing;
    txn.target = uncertain;
    for (int r = 0; r < txn.reads_done; ++r) txn.refresh_left |= Bit(plan.reads[r]);
    return Emit({"meets an uncertain version of", i, at, uncertain}, next, out);
  }
  txn.seen[at] = newest(txn.ts);
  Mark(&key, txn.ts, i);
  ++txn.reads_done;
  if (scenario.max_offset > 0) {
    for (int range = 0; range < kKeysMax; ++range) {
      if (rules.narrow_by_range && range != RangeOf(at)) continue;
      txn.limit[range] =
          std::max<int>(txn.ts, std::min<int>(txn.limit[range], Clock(state, RangeOf(at))));
    }
  }
  Emit({"reads", i, at, txn.ts}, next, out);
}

// Proves key by key that what was read still stands at a later time.
void CommitModel::Refresh(const State& state, int i, Successors* out) const {
  const TxnState& now = state.txns[i];
  for (int at = 0; at < kKeysMax; ++at) {
    if (!Has(now.refresh_left, at)) continue;
    State next = state;
    TxnState& txn = next.txns[i];
    KeyState& key = next.keys[at];
    const Step step = {"refreshes", i, at, txn.target};
    const bool meets_intent = key.intent_txn != 0 && key.intent_txn != i + 1 &&
                              key.intent_ts > txn.ts && key.intent_ts <= txn.target;
    if (meets_intent && rules.refresh_sees_intents && !rules.yields) continue;
    if ((meets_intent && rules.refresh_sees_intents) || Newest(key, txn.target) > txn.ts) {
      if (now.commits) {
        Fail(&next, i, /*refused=*/true);
      } else {
        txn.phase = Phase::kDone;
        txn.told = Told::kFailed;
      }
      Emit({"finds something newer on", step.txn, step.key, step.ts}, next, out);
      continue;
    }
    if (rules.refresh_marks) Mark(&key, txn.target, i);
    txn.refresh_left &= ~Bit(at);
    Emit(step, next, out);
  }
}

void CommitModel::Send(State* state, int i) const {
  TxnState& txn = state->txns[i];
  if (!scenario.record_last || !rules.record_follows_intents) txn.stage_sent |= Bit(txn.ts);
  txn.phase = Phase::kWriting;
  txn.stage_confirmed = txn.refused = txn.floor = 0;
  if (rules.rewrite_all) txn.standing = 0;
  if (!OneProposal(*state, i)) txn.intents_sent |= Bit(txn.ts);
}

// The transaction cannot go on. `refused`: a range has refused its last timestamp, and after that
// its record was seen not to be final. Then no request under way can commit it, and the client may
// be told at once. Otherwise one of them still might, until the record says that it has failed.
void CommitModel::Fail(State* state, int i, bool refused) const {
  TxnState& txn = state->txns[i];
  txn.abort_sent = !OneProposal(*state, i) || !refused;
  if (!rules.record_resolves) txn.aborted = true;
  txn.phase = Phase::kDeciding;
  if (!refused && rules.record_tells_failure) return;
  txn.told = Told::kFailed;
  txn.phase = Phase::kDone;
}

// Waits for answers, and acts on what they are.
void CommitModel::Commit(const State& state, int i, Successors* out) const {
  const TxnState& now = state.txns[i];
  if (now.phase == Phase::kDone) return;
  if (now.commits) Learn(state, i, out);
  if (scenario.record_last && now.phase == Phase::kWriting && now.standing == PlanOf(i).writes) {
    State next = state;
    next.txns[i].stage_sent |= Bit(now.ts);
    Emit({"sends its record", i, -1, now.ts}, next, out);
  }
  if (now.phase == Phase::kWriting && now.stage_confirmed && now.standing == PlanOf(i).writes) {
    State next = state;
    TxnState& txn = next.txns[i];
    txn.finalize_sent = true;
    txn.phase = Phase::kDeciding;
    if (scenario.parallel) txn.told = Told::kCommitted;
    Emit({"knows that all intents stand", i, -1, now.ts}, next, out);
  }
  const bool final = now.record == Record::kCommitted || now.record == Record::kAborted;
  const bool forgotten = now.record == Record::kNone && now.expired;
  const bool asked = OneProposal(state, i) || !rules.ask_record || (!final && !forgotten);
  if (now.phase == Phase::kWriting && OneProposal(state, i) && TornBySplit(state, i)) {
    State next = state;
    TxnState& txn = next.txns[i];
    txn.told_of_split = true;
    txn.stage_sent = Bit(now.ts);
    Send(&next, i);
    return Emit({"is told of the split, and stages", i, -1, now.ts}, next, out);
  }
  if (now.commits && forgotten) {
    State next = state;
    next.txns[i].phase = Phase::kDone;
    Emit({"never learns what became of it:", i, -1, -1}, next, out);
  }
  // To move before all have answered is safe, but those that have not may refuse again.
  const bool all_answered = (now.standing | now.refused) == PlanOf(i).writes;
  const bool checked = now.unchecked == 0 || !rules.move_waits_for_checks;
  if (now.phase == Phase::kWriting && now.floor != 0 && asked && checked &&
      (all_answered || !scenario.hot)) {
    State next = state;
    TxnState& txn = next.txns[i];
    txn.phase = Phase::kRefreshing;
    txn.target = now.floor;
    txn.refresh_left = ReadSet(i);
    if (!rules.refresh_first) {
      txn.stage_sent |= Bit(txn.target);
      txn.intents_sent |= Bit(txn.target);
    }
    if (now.floor > TimeMax(state)) Fail(&next, i, /*refused=*/true);
    Emit({"has to move", i, -1, now.floor}, next, out);
  }
  if (scenario.gives_up && !OneProposal(state, i) && now.commits && now.phase != Phase::kDeciding) {
    State next = state;
    Fail(&next, i, /*refused=*/now.phase == Phase::kRefreshing);
    Emit({"gives up", i, -1, -1}, next, out);
  }
}

// ---- Ranges ----

// Its coordinator knows that the intent's transaction has committed, and has told the range.
bool CommitModel::LooksPast(const State& state, const KeyState& key) const {
  const TxnState& txn = state.txns[key.intent_txn - 1];
  if (!rules.only_committed) return true;
  return txn.told == Told::kCommitted && AcknowledgedAt(txn) == key.intent_ts;
}

bool CommitModel::Takes(const KeyState& key, int i, int ts) const {
  if (ts <= Newest(key)) return false;
  if (key.mark_txn == i + 1) return ts >= key.mark_ts || !rules.own_marks_bind;
  return ts > key.mark_ts;
}

int CommitModel::Floor(const KeyState& key, int i) const {
  return std::max(Newest(key) + 1, key.mark_ts + (key.mark_txn == i + 1 ? 0 : 1));
}

int CommitModel::Clock(const State& state, int range) const {
  const int wall = state.now + (Has(state.ahead, range) ? scenario.max_offset : 0);
  return std::max<int>(FromWall(wall), state.clock[range]);
}

// The highest timestamp that anybody may come to now. Moves within one tick of the clocks are so
// many in reality that they never reach the next one.
int CommitModel::TimeMax(const State& state) const {
  if (scenario.max_offset == 0) return scenario.top;
  return FromWall(state.now + scenario.max_offset) + kLogical - 1;
}

// A leaseholder takes its clock to what it writes.
void CommitModel::Forward(State* state, int key, int ts) const {
  if (scenario.max_offset == 0) return;
  uint8_t& clock = state->clock[RangeOf(key)];
  clock = std::max<int>(clock, ts);
}

void CommitModel::SetCommitted(TxnState* txn, int ts) const {
  if (txn->committed_at != 0 && txn->committed_at != ts) txn->twice = true;
  txn->committed_at = ts;
  txn->record = Record::kCommitted;
  txn->record_ts = ts;
}

// Whether the coordinator still cares for an answer to what it sent for `ts`.
bool CommitModel::Heard(const TxnState& txn, int ts) const {
  return txn.phase == Phase::kWriting && (ts == txn.ts || !rules.answers_by_time);
}

void CommitModel::Stage(const State& state, int i, int ts, Successors* out) const {
  State next = state;
  TxnState& txn = next.txns[i];
  if (txn.expired) return;
  if (txn.record == Record::kCommitted || txn.record == Record::kAborted) return;
  if (txn.record == Record::kStaged && txn.record_ts > ts && rules.late_stage_refused) return;
  txn.record = Record::kStaged;
  txn.record_ts = ts;
  if (Heard(txn, ts)) txn.stage_confirmed = true;
  Emit({"record staged of", i, -1, ts}, next, out);
}

bool CommitModel::Stands(const State& state, int i, int at, int ts) const {
  const KeyState& key = state.keys[at];
  if (key.intent_txn != i + 1) return false;
  if (!rules.exact_intents) return key.intent_ts >= ts;
  if (!rules.rewrite_all) return key.intent_ts <= ts;
  return key.intent_ts == ts;
}

// For recovery.
bool CommitModel::Counts(const State& state, int i, int at, int ts) const {
  const KeyState& key = state.keys[at];
  return Stands(state, i, at, ts) || (Has(key.traces, i) && WriterAt(key, ts) == i + 1);
}

// Another transaction is about to write the key. Really that is one step with its own write.
void CommitModel::SettleInPassing(const State& state, int at, Successors* out) const {
  const KeyState& now = state.keys[at];
  const int i = now.intent_txn - 1;
  // Once the record says so it is as any other way of resolving it.
  if (!LooksPast(state, now) || state.txns[i].committed_at != 0) return;
  State next = state;
  KeyState& key = next.keys[at];
  key.versions |= static_cast<uint64_t>(i + 1) << (4 * now.intent_ts);
  if (rules.leaves_trace) key.traces |= Bit(i);
  RemoveIntent(&key);
  Emit({"intent settled in passing of", i, at, now.intent_ts}, next, out);
}

// The checks of a node batch, which may arrive again at any time.
void CommitModel::Check(const State& state, int i, Successors* out) const {
  const int ts = state.txns[i].checks_at;
  for (int at = 0; at < kKeysMax; ++at) {
    if (ts == 0 || !Has(ReadSet(i), at)) continue;
    State next = state;
    KeyState& key = next.keys[at];
    const int from = ts - kCheckedTicks;
    const bool meets_intent =
        key.intent_txn != i + 1 && key.intent_ts > from && key.intent_ts <= ts;
    if (!meets_intent && Newest(key, ts) <= from) {
      Mark(&key, ts, i);
      next.txns[i].unchecked &= ~Bit(at);
      Emit({"check passed of", i, at, ts}, next, out);
    } else if (Heard(next.txns[i], ts)) {
      Fail(&next, i, /*refused=*/!rules.failed_check_asks);
      Emit({"check failed of", i, at, ts}, next, out);
    }
  }
}

void CommitModel::Intent(const State& state, int i, int at, int ts, Successors* out) const {
  const bool has_checks = at == PlanOf(i).checks_with && ts == state.txns[i].checks_at;
  if (has_checks && state.txns[i].unchecked != 0 && rules.checks_gate_intent) return;
  State next = state;
  TxnState& txn = next.txns[i];
  KeyState& key = next.keys[at];
  const bool heard = Heard(txn, ts);
  const auto refuse = [&](int floor) {
    if (!heard) return;
    txn.floor = std::max<int>(txn.floor, floor);
    if (scenario.hot) txn.refused |= Bit(at);
    if (scenario.hot && rules.holds_back) key.held_back = floor;
    Emit({"refused: intent of", i, at, ts}, next, out);
  };
  if (key.intent_txn != 0 && key.intent_txn != i + 1) {
    SettleInPassing(state, at, out);
    if (rules.yields && i + 1 > key.intent_txn && heard) {
      State failed = state;
      Fail(&failed, i, /*refused=*/false);
      Emit({"yields to an older intent:", i, at, -1}, failed, out);
    }
    // Below another's intent there may be no place; above it, wait what becomes of it.
    if (key.intent_ts < ts) return;
    if (rules.refusal_marks) Mark(&key, ts, -1);
    return refuse(key.intent_ts + 1);
  }
  if (key.intent_txn == i + 1 && key.intent_ts > ts) return;
  int stands_at = ts;
  if (key.intent_txn == 0 || key.intent_ts != ts) {
    if (!Takes(key, i, ts)) {
      if (rules.exact_intents) return refuse(Floor(key, i));
      stands_at = std::min(kTimeMax, Floor(key, i));
    }
    key.intent_txn = i + 1;
    key.intent_ts = stands_at;
    key.held_back = 0;
    Forward(&next, at, stands_at);
  }
  if (heard) txn.standing |= Bit(at);
  Emit({"intent stands of", i, at, stands_at}, next, out);
}

// All writes are in one range: versions and record in one command, at exactly `ts`.
void CommitModel::Single(const State& state, int i, int ts, Successors* out) const {
  State next = state;
  TxnState& txn = next.txns[i];
  if (TornBySplit(state, i)) return;  // refused as misrouted, whenever it comes
  const bool ignores_abort = txn.record == Record::kAborted && !rules.abort_refuses_single;
  if (txn.expired || (txn.record != Record::kNone && !ignores_abort)) return;
  if (ts == txn.checks_at && txn.unchecked != 0 && rules.checks_gate_single) return;
  int at_ts = ts;
  for (int at = 0; at < kKeysMax; ++at) {
    if (!Has(PlanOf(i).writes, at)) continue;
    KeyState& key = next.keys[at];
    int floor = 0;
    if (key.intent_txn != 0) SettleInPassing(state, at, out);
    if (key.intent_txn != 0 && key.intent_ts < ts) return;  // waits
    if (key.intent_txn != 0) {
      floor = key.intent_ts + 1;
    } else if (!Takes(key, i, ts)) {
      floor = Floor(key, i);
    }
    if (floor == 0) continue;
    if (!rules.single_exact) {
      at_ts = std::min(std::max(at_ts, floor), kTimeMax);
      continue;
    }
    if (rules.refusal_marks) Mark(&key, ts, -1);
    if (Heard(txn, ts)) txn.floor = floor;
    return Emit({"refused: the one proposal of", i, at, ts}, next, out);
  }
  for (int at = 0; at < kKeysMax; ++at) {
    if (!Has(PlanOf(i).writes, at)) continue;
    next.keys[at].versions |= static_cast<uint64_t>(i + 1) << (4 * at_ts);
    Forward(&next, at, at_ts);
  }
  SetCommitted(&txn, at_ts);
  Emit({"committed by one proposal:", i, -1, at_ts}, next, out);
}

// The coordinator's word to the record, and what follows from a record that is final.
void CommitModel::Decide(const State& state, int i, Successors* out) const {
  const TxnState& now = state.txns[i];
  if (now.finalize_sent && now.record == Record::kStaged && now.record_ts == now.ts) {
    State next = state;
    SetCommitted(&next.txns[i], now.ts);
    Emit({"record committed of", i, -1, now.ts}, next, out);
  }
  if (now.abort_sent && !now.expired &&
      (now.record == Record::kNone || now.record == Record::kStaged)) {
    State next = state;
    next.txns[i].record = Record::kAborted;
    next.txns[i].record_ts = 0;
    next.txns[i].aborted = true;
    Emit({"record aborted of", i, -1, -1}, next, out);
  }
  if (now.committed_at == 0 && !now.aborted) return;
  for (int at = 0; at < kKeysMax; ++at) {
    if (state.keys[at].intent_txn != i + 1 && !Has(state.keys[at].traces, i)) continue;
    State next = state;
    Resolve(&next, i, at);
    Emit({"intent resolved of", i, at, -1}, next, out);
  }
}

void CommitModel::Resolve(State* state, int i, int at) const {
  KeyState& key = state->keys[at];
  key.traces &= ~Bit(i);
  if (key.intent_txn != i + 1) return;
  const int ts = state->txns[i].committed_at;
  if (ts != 0 && Stands(*state, i, at, ts))
    key.versions |= static_cast<uint64_t>(i + 1) << (4 * ts);
  RemoveIntent(&key);
}

void CommitModel::Collect(const State& state, int i, Successors* out) const {
  const TxnState& now = state.txns[i];
  if (!scenario.expiry || now.phase < Phase::kRefreshing) return;
  if (!now.expired) {
    State next = state;
    next.txns[i].expired = true;
    Emit({"requests are too old of", i, -1, -1}, next, out);
  }
  if (now.record != Record::kCommitted && now.record != Record::kAborted) return;
  if (rules.keep_until_expired && !now.expired) return;
  // An aborted one needs only its time: without a record, what is left of it goes all the same.
  for (int at = 0; at < kKeysMax; ++at) {
    if (now.record == Record::kCommitted && rules.keep_until_resolved &&
        Stands(state, i, at, now.committed_at)) {
      return;
    }
  }
  State next = state;
  next.txns[i].record = Record::kNone;
  next.txns[i].record_ts = 0;
  Emit({"record collected of", i, -1, -1}, next, out);
}

// Marks are lost, and stand for nobody's reads from then on: the new lease begins above all that
// was served. (Really above more than that, which only refuses more.)
void CommitModel::ChangeLease(const State& state, Successors* out) const {
  if (state.lease_changes == scenario.lease_changes) return;
  for (int range = 0; range < kKeysMax; ++range) {
    State next = state;
    ++next.lease_changes;
    next.clock[range] = 0;
    int served = -1;
    for (int at = 0; at < kKeysMax; ++at) {
      if (RangeOf(at) != range) continue;
      KeyState& key = next.keys[at];
      served = std::max(
          {served, static_cast<int>(key.mark_ts), static_cast<int>(key.intent_ts), Newest(key)});
      key.mark_txn = 0;
      if (!rules.low_water) key.mark_ts = 0;
    }
    if (served < 0) continue;
    for (const int ahead : {0, 1}) {
      if (ahead == 1 && scenario.max_offset == 0) break;
      next.ahead = (state.ahead & ~Bit(range)) | ahead << range;
      // It serves nothing before its clock is there.
      if (scenario.max_offset > 0 && Clock(next, range) < served) continue;
      Emit({"a new lease in the range of", -1, range, -1}, next, out);
    }
  }
}

void CommitModel::ReadHotKeys(const State& state, Successors* out) const {
  for (int at = 0; at < kKeysMax; ++at) {
    for (int ts = 1; ts <= scenario.top; ++ts) {
      const KeyState& key = state.keys[at];
      if (key.intent_txn != 0 && key.intent_ts <= ts) break;
      if (key.held_back != 0 && key.held_back <= ts) break;
      State next = state;
      Mark(&next.keys[at], ts, -1);
      Emit({"somebody reads", -1, at, ts}, next, out);
    }
  }
}
