// What the leader knows of one follower, and how fast it may send to it.
//
//              rejected append, send failed                    log compacted below next
//        ┌───────────────────────────────────┐        ┌──────────────────────────────────┐
//        ▼                                   │        │                                  ▼
//     Probe ────── accepted append ──────▶ Replicate ─┘                              Snapshot
//        ▲ one append at a time,             a window of appends,                nothing is sent
//        │ then wait                         sent ahead of answers                       │
//        └──────────────────── snapshot installed, or failed ────────────────────────────┘
//
// Invariants (CheckInvariants):
//   P1  match < next.
//   P2  Probe: nothing in flight in the window; Snapshot: pending_snapshot > 0.
//   P3  match, acked_sent_at_ns and lease_until only grow within a term, except in ForgetMatch.
// Thread-compatible.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string>

#include "kv/raft/tracker/inflights.h"

namespace steno::raft::tracker {

enum class ProgressState { kProbe, kReplicate, kSnapshot };

class Progress {
 public:
  Progress(uint64_t next, Inflights inflights)
      : next_(next), due_(next - 1), inflights_(std::move(inflights)) {}

  ProgressState state() const { return state_; }
  // The follower's log is known to equal the leader's up to here, durably.
  uint64_t match() const { return match_; }
  // The first entry of the next append.
  uint64_t next() const { return next_; }
  // Snapshot state: the index that the follower will have afterwards.
  uint64_t pending_snapshot() const { return pending_snapshot_; }
  const Inflights& inflights() const { return inflights_; }

  void BecomeProbe();
  void BecomeReplicate();
  void BecomeSnapshot(uint64_t index);
  // Snapshot state: the stream ended. Probes again, but not before the follower is next heard from,
  // so that failing streams do not follow each other at once.
  void SnapshotEnded(bool installed);

  // True if no append with entries may be sent now.
  bool paused() const;
  // An append of `entries` entries up to last_index was sent.
  void Sent(int entries, uint64_t last_index, uint64_t bytes);
  // The follower has the log up to `index`. Returns false for old news.
  bool Acknowledge(uint64_t index);
  // The follower refused the append behind `rejected`; its log may match up to `hint`. Returns
  // false for a stale refusal. Afterwards a new append should be sent.
  bool Reject(uint64_t rejected, uint64_t hint);
  // The follower has lost entries that it had acknowledged. Probes again behind `hint`.
  void ForgetMatch(uint64_t hint);
  // An answer to a heartbeat shows that the follower lives: a probe may be repeated.
  void Unpause() { probe_sent_ = false; }

  // Call it on each tick of the leader. The follower has `window_ns` to reach `commit`.
  void TrackLag(uint64_t commit, int64_t tick_ns, int64_t window_ns);
  // Whether it has missed its last such deadline, or has met none yet. The number of entries that
  // it lacks says little, because each may have megabytes.
  bool lags() const { return overdue_ && match_ < due_; }
  // About how long it takes to reach a commit index, in whole ticks.
  int64_t lag_ns() const { return std::max(reached_in_ns_, due_for_ns_); }

  void CheckInvariants() const;
  // "replicate match=5 next=8 inflight=2 paused", as in test data.
  std::string ToString() const;

  // Heard from since the last check of the quorum.
  bool recent_active = false;
  // An append is owed even if it holds no entry: to probe, or to carry a commit index.
  bool append_owed = false;
  bool loss_unreported = false;  // see Ready::lost_entries
  // The newest of the leader's own times that the follower has echoed; 0 for none.
  int64_t acked_sent_at_ns = 0;
  // For how long it has lacked entries without `match` growing, counted in ticks.
  int64_t waited_ns = 0;
  // The leader's time when `match` last grew.
  int64_t matched_at_ns = 0;
  // The highest lease_until that the follower has persisted.
  uint64_t lease_until = 0;

 private:
  ProgressState state_ = ProgressState::kProbe;
  uint64_t match_ = 0;
  uint64_t next_;
  uint64_t due_;
  int64_t due_for_ns_ = 0;
  int64_t reached_in_ns_ = INT64_MAX;  // the previous due_, if it did
  bool overdue_ = true;
  uint64_t pending_snapshot_ = 0;
  bool probe_sent_ = false;
  Inflights inflights_;
};

}  // namespace steno::raft::tracker
