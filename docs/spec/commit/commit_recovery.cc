// The steps of CommitModel that others take when they meet an intent.
#include "commit_model.h"
#include "key_state.h"

void CommitModel::Recover(const State& state, Successors* out) const {
  for (int i = 0; i < Txns(); ++i) {
    const TxnState& txn = state.txns[i];
    for (int at = 0; at < kKeysMax; ++at) {
      if (state.keys[at].intent_txn != i + 1 || txn.record != Record::kNone) continue;
      State next = state;
      PassBy(&next, i, at);
      Emit({"somebody finds no record for the intent of", i, at, -1}, next, out);
    }
    if (txn.record != Record::kStaged) continue;
    // Recoverers at rest come first.
    if (scenario.recoverers == 0 || state.recoverers[2 - scenario.recoverers].txn != 0) continue;
    State next = state;
    next.recoverers[0].txn = i + 1;
    next.recoverers[0].ts = txn.record_ts;
    if (scenario.record_last) next.recoverers[0].standing = PlanOf(i).writes;
    Emit({"somebody begins to recover", i, -1, txn.record_ts}, next, out);
  }
  for (int r = 0; r < 2; ++r) {
    const Recoverer& now = state.recoverers[r];
    if (now.txn == 0) continue;
    const int i = now.txn - 1;
    const int ts = now.ts;
    if (now.missing || now.standing == PlanOf(i).writes) {
      State next = state;
      TxnState& txn = next.txns[i];
      next.recoverers[r] = {};
      if (txn.record == Record::kStaged &&
          (txn.record_ts == now.ts || !rules.recovery_conditional)) {
        if (now.missing) {
          txn.record = Record::kAborted;
          txn.record_ts = 0;
          txn.aborted = true;
        } else {
          SetCommitted(&txn, now.ts);
        }
      }
      Emit({now.missing ? "recovery aborts" : "recovery commits", i, -1, ts}, next, out);
      continue;
    }
    for (int at = 0; at < kKeysMax; ++at) {
      if (!Has(PlanOf(i).writes & ~now.standing, at)) continue;
      State next = state;
      if (Counts(state, i, at, now.ts)) {
        next.recoverers[r].standing |= Bit(at);
        Emit({"recovery finds the intent of", i, at, ts}, next, out);
      } else {
        next.recoverers[r].standing = 0;
        next.recoverers[r].missing = 1;
        if (rules.recovery_marks) Mark(&next.keys[at], now.ts, -1);
        Emit({"recovery misses the intent of", i, at, ts}, next, out);
      }
    }
  }
}

// An intent without a record: its stage request may still come, until it is too old.
void CommitModel::PassBy(State* state, int i, int at) const {
  TxnState& txn = state->txns[i];
  if (!txn.expired && rules.tombstone) {
    txn.record = Record::kAborted;
    txn.aborted = true;
  } else {
    RemoveIntent(&state->keys[at]);
  }
}

// What remains when all coordinators and recoverers end here, and others meet what they left. False
// if it never comes to rest.
bool CommitModel::Settle(State* state) const {
  for (int round = 0; round < 4; ++round) {
    bool rests = true;
    for (int i = 0; i < Txns(); ++i) {
      TxnState& txn = state->txns[i];
      if (txn.record == Record::kStaged) {
        rests = false;
        bool all = true;
        for (int at = 0; at < kKeysMax; ++at) {
          if (Has(PlanOf(i).writes, at)) all = all && Counts(*state, i, at, txn.record_ts);
        }
        if (all || scenario.record_last) {
          SetCommitted(&txn, txn.record_ts);
        } else {
          txn.record = Record::kAborted;
          txn.aborted = true;
        }
      }
      for (int at = 0; at < kKeysMax; ++at) {
        if (state->keys[at].intent_txn != i + 1) continue;
        rests = false;
        if (txn.record == Record::kNone) {
          PassBy(state, i, at);
        } else {
          Resolve(state, i, at);
        }
      }
    }
    if (rests) return true;
  }
  return false;
}
