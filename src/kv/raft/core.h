// One replica's Raft (Ongaro, "Consensus: Bridging Theory and Practice", 2014), as a pure state
// machine: messages, ticks and requests in; Ready out. No I/O, no clock, no threads.
//
//     Step, Tick, Propose, ...        TakeReady             the shell
//   ───────────────────────────▶ Core ─────────▶ persist ∥ send, then send, apply  (ready.h)
//                                  ▲                               │
//                                  └── OnPersisted, OnApplied ─────┘
//
// PreVote and CheckQuorum are always on. Proposals made between two Readys travel in one append per
// follower. Storage is asynchronous: Readys may be taken while earlier ones are being written; the
// leader counts itself only up to what OnPersisted confirmed, and committed entries are handed out
// only when durable here. A follower does not forward proposals; it names the leader.
//
// Lease. A voter elects nobody for lease_ns after it heard from a leader, whose messages say how
// long that is, nor for start_promise_ns after it started, for it has forgotten what it promised.
// The leader's appends and heartbeats carry its time of sending, responses echo it; up to the
// newest time echoed by a quorum, plus lease_ns less the drift bound, no other leader can exist:
//
//   leader    ──sent_at────────────────────────expires──│── must not serve
//   voter        └──received────────────────────────────────│── may vote again
//
// A transferred election does not wait, so a leader that sends TimeoutNow has forfeited its lease
// for the rest of its term, before the message leaves.
//
// lease_until is a register of the group that only grows: the highest HLC time that leaders may
// serve. A leader serves up to QuorumLeaseUntil(), which a quorum has persisted; an election hears
// from a quorum, so the next leader's InheritedLeaseUntil() is at least that. Over changes of the
// configuration: an entry proposed in configuration C reaches a quorum of C only in messages that
// also carry all of lease_until from before, and the next change is such an entry.
//
// Hand-over. lease_until runs ahead of all clocks, and who inherits it waits for them. So a leader
// that hands over says with TimeoutNow up to which time it and those before it have really served.
// In term T:
//
//   old leader  serves ≤ S ─┤lease forfeited ├─TimeoutNow(T, S)─►  successor ─elected in T+1─► S
//
// ServedUntil() is that S for whoever wins T+1 by this message, and what it inherits by votes for
// all others. It is a bound on what all earlier leaders served:
//   - Of term T: S is read after the lease is forfeited. An answer looks at the lease last of all,
//     so it was given before, and S counts it; what is evaluated later is refused. A proposal is in
//     the successor's log, for TimeoutNow waits until that is complete, and counted likewise.
//   - Of terms before T: the old leader served above its own ServedUntil(), which S covers; one
//     that has not served in T says nothing (0).
//   - Of terms after T: there is none before T+1, and T+1 has one leader.
// TimeoutNow may be lost: then the old leader steps down at the timeout, and the next one inherits.
// It may come late or twice: a replica takes it only in term T, which the old leader never serves
// again. If another replica wins T+1, or the successor fails and wins a later term, S is forgotten.
// lease_until itself is inherited all the same, so a leader after the next one need not know S.
//
// A group may begin as a part of another one, with the state and the replicas of that, in a term T
// in which it has no leader. Then the leader of the other one stands for the old leader here, and
// whose node it was wins T+1 by CampaignFirst(S), or not by that. No lease is broken, as there was
// none before T+1.
//
// Changes of the configuration take effect when applied. A replica that holds change n+1 holds, in
// the same or an earlier write, a commit index that covers change n (the leader proposes n+1 only
// after it applied n, and appends carry the commit index); and none campaigns before it applied
// the changes that it knows to be committed. Votes and their responses spread what is known to be
// committed: else a replica that is one change behind could need the votes of replicas whose logs
// are longer, and which the change removed, so that nobody can win. So two configurations in use
// are never two steps apart.
//
// Quiescence. The shell may stop ticking an idle group, and let one heartbeat between two stores
// stand for those of all their groups (kv/store/raft/quiescer.h). It passes on what those
// heartbeats established: ExtendPromise on a follower before anything else reaches it, and
// OnSupport on the leader. The arguments above then hold as if the group had exchanged the
// heartbeats itself.
//
// Thread-compatible. `now_ns` is the node's monotonic time; a smaller value than before counts as
// no progress.
#pragma once

#include <algorithm>
#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/rng.h"
#include "kv/raft/config.h"
#include "kv/raft/election_timer.h"
#include "kv/raft/log.h"
#include "kv/raft/log_storage.h"
#include "kv/raft/ready.h"
#include "kv/raft/requests.h"
#include "kv/raft/tracker/tracker.h"
#include "kv/raft/types.h"

namespace steno::raft {

class Core {
 public:
  // `storage` outlives the Core. REQUIRES: the relations that Config states.
  Core(const Config& config, const LogStorage* storage, Rng rng);
  Core(const Core&) = delete;
  Core& operator=(const Core&) = delete;

  // --- Input ---
  // Takes a message of another replica, or the local kSnapshotStatus. Never fails: what is stale or
  // does not concern this replica is dropped, and so is a snapshot amid apply.
  void Step(Message message, int64_t now_ns);
  void Tick(int64_t now_ns);
  ProposeResult Propose(Payload data, int64_t now_ns);
  // Leader: keeps what was proposed, and is neither sent nor handed out to be written yet, until
  // EndGathering: it costs as much to replicate as one proposal. Nothing else waits for it.
  void Gather() { gathers_ = leading(); }
  void EndGathering() { gathers_ = false; }
  ProposeConfChangeResult ProposeConfChange(const ConfChange& change, int64_t now_ns);
  // Makes `to` the leader as soon as its log is complete. Proposals are refused meanwhile. Given up
  // if `to` does not catch up within an election timeout; once TimeoutNow is sent there is no way
  // back, and this replica steps down at the timeout.
  TransferResult TransferLeadership(ReplicaId to, int64_t now_ns);
  // Leader: becomes a follower, and lets the others campaign first.
  void StepDown();
  // Starts an election now. False if this replica is leader, is no voter, has committed changes of
  // the configuration to apply, or promised an earlier leader to wait.
  bool Campaign(int64_t now_ns);
  // Starts the first election of a group that begins as a part of another one, which was led from
  // this node and has served up to `served_until` (0: not known). False if it is no longer the
  // first, or as Campaign.
  bool CampaignFirst(uint64_t served_until, int64_t now_ns);
  // Leader: followers hear at once what is committed, in empty appends if nothing else travels.
  void SpreadCommit();
  // Follower: tells the leader, if one is known, that the log is there up to the commit index. For
  // a state that came by other ways than the leader's.
  void TellCommitted();
  // The commit index must not be lost any more as it is: the next Ready has it to be persisted.
  void PersistCommit() { commit_must_persist_ = true; }
  // Raises lease_until to `value` (lower ones change nothing). False unless leader.
  bool ExtendLeaseUntil(uint64_t value, int64_t now_ns);

  // Treats the log as committed, up to its first uncommitted change of the configuration. Only for
  // an operator who recovers a group whose majority is lost for good.
  void ForceCommit();

  // --- Quiescence ---
  // Whether everything in the log is durable, committed and applied, and nothing is in progress.
  bool IsSettled() const;
  // Follows `leader`, if that leads the current term and both logs end at `index`, and this replica
  // is settled.
  bool FollowQuiescent(ReplicaId leader, uint64_t leader_term, uint64_t index);
  // Elects nobody before `until_ns`, and reports at least `lease_until` with its votes.
  void ExtendPromise(int64_t until_ns, uint64_t lease_until);
  // Leader: `from` is bound as if it had answered a heartbeat sent at `sent_at_ns`, and has
  // `lease_until` on disk. `from` may be this replica. Causes no Ready.
  void OnSupport(ReplicaId from, int64_t sent_at_ns, uint64_t lease_until);
  // Ticks are about to resume.
  void Resume(int64_t now_ns);
  // At least every lease_until up to which this replica has served.
  uint64_t lease_until() const { return std::max(hard_state_.lease_until, supported_until_); }

  // --- Output ---
  bool HasReady() const;
  // REQUIRES: the duties of ready.h.
  Ready TakeReady();
  // Everything in Readys up to and including this persist_id is durable. One call may cover many.
  void OnPersisted(uint64_t persist_id);
  // The state machine has applied everything up to `index`. More may be ready then.
  void OnApplied(uint64_t index);
  // Switches to the configuration after `entry`; called while applying, in order. Returns it, to be
  // stored with the applied index. REQUIRES: a kConfChange entry from Ready::committed.
  ConfState ApplyConfChange(const Entry& entry);

  // --- State ---
  ReplicaId id() const { return config_.id; }
  Role role() const { return role_; }
  ReplicaId leader() const { return leader_; }
  uint64_t term() const { return hard_state_.term; }
  const HardState& hard_state() const { return hard_state_; }
  uint64_t commit() const { return hard_state_.commit; }
  uint64_t applied() const { return applied_; }
  // What was handed out, or came as a snapshot, is not all applied yet.
  bool applying() const { return applied_ < handed_out_; }
  uint64_t first_index() const { return log_.FirstIndex(); }
  uint64_t last_index() const { return log_.LastIndex(); }
  uint64_t last_term() const { return log_.LastTerm(); }
  std::optional<uint64_t> TermAt(uint64_t index) const { return log_.Term(index); }
  const ConfState& conf() const { return tracker_.conf(); }
  // Leader: the progress of its followers, for truncation and display.
  const tracker::Tracker& tracker() const { return tracker_; }
  // Leader: whom it hands leadership over to; nobody where it does not.
  ReplicaId transferee() const { return transferee_; }

  // Leader: whether it has waited too long for a quorum of followers to take an entry, although
  // they answer heartbeats. It keeps its lease. The entry may still commit. `periods` multiplies
  // Config::stall_ns.
  bool IsStalled(int periods = 1) const;
  // Leader: whether the entry, which is of its term and was sent to `follower`, lacks only that
  // replica to be committed.
  bool CompletesQuorum(ReplicaId follower, uint64_t index) const;
  // Whether this replica has durably accepted the entry from the leader that created it. Getting
  // it from a later leader would not count towards its quorum (section 3.6.2).
  bool HasAccepted(uint64_t entry_term, uint64_t index) const {
    return term() == entry_term && index <= log_.persisted() && log_.Term(index) == entry_term;
  }

  // The monotonic time before which no other replica can be leader: reads served, and finished,
  // while now < expiry are linearizable. nullopt without a lease: not leader, no entry of its term
  // applied yet, or forfeited. INT64_MAX in a group of one voter. May grow, and may vanish.
  std::optional<int64_t> LeaseExpiresAt() const;
  // Leader: the highest lease_until that a quorum has persisted. 0 otherwise. Only grows in a term.
  uint64_t QuorumLeaseUntil() const;
  // Leader: the highest lease_until of earlier leaders. Fixed at the election. 0 otherwise.
  uint64_t InheritedLeaseUntil() const;
  // Leader: no earlier leader served above this. At most InheritedLeaseUntil(); less where
  // leadership was handed over. 0 otherwise.
  uint64_t ServedUntil() const;

  // One line for test data and debug pages.
  std::string ToString() const;
  ElectionTimer& election_timer() { return election_timer_; }

 private:
  // A write under way, by the Ready that holds it.
  struct PersistInFlight {
    uint64_t id;
    uint64_t lease_until;
    // The term in which it voted for itself, 0 for none.
    uint64_t candidacy;
  };
  // A proposal of this term that is not yet committed.
  struct Uncommitted {
    uint64_t index;
    uint64_t bytes;
  };

  // node.cc
  void Advance(int64_t now_ns);
  void TickLeader();
  void BecomeFollower(uint64_t term, ReplicaId leader);
  void StartTerm(uint64_t term);
  void ResetElectionTimer();
  void RaiseLeaseUntil(uint64_t value);
  void CommitTo(uint64_t index);
  bool InLease() const;
  bool OnlyVoter() const;
  bool leading() const { return role_ == Role::kLeader; }
  Message Outgoing(MessageType type, ReplicaId to) const;
  void Send(Message message) { messages_.push_back(std::move(message)); }
  void SendAfterPersist(Message message) { messages_after_persist_.push_back(std::move(message)); }

  // core_step.cc
  bool StepTerm(const Message& m);
  void StepLeader(const Message& m);
  void StepFollower(Message m);

  // core_election.cc
  bool Promotable() const;
  bool HasUnappliedConfChange() const;
  void StartPreVote();
  void StartElection(bool transfer);
  void RequestVotes(MessageType type, uint64_t term, bool transfer);
  void HandleVoteRequest(const Message& m);
  void HandleVoteResponse(const Message& m);
  Message VoteMessage(MessageType type, ReplicaId to) const;
  void LearnCommit(const Message& m);
  void CountVote(ReplicaId from, bool granted);
  void HandleTimeoutNow(const Message& m);

  // core_follower.cc
  void FollowLeader(const Message& m);
  void HandleAppend(Message m);
  void HandleHeartbeat(const Message& m, bool lease_until_raised);
  void HandleSnapshot(const Message& m);
  Message AppendResponse(const Message& m, uint64_t index) const;

  // core_leader.cc
  void BecomeLeader();
  Proposed AppendEntry(EntryType type, Payload data);
  void HandleAppendResponse(const Message& m, tracker::Progress* progress);
  void HandleHeartbeatResponse(const Message& m, tracker::Progress* progress);
  void HandleSnapshotStatus(const Message& m);
  void MaybeCommit();
  void UpdateQuorumLeaseUntil();
  void MaybeSendTimeoutNow(ReplicaId to);
  bool OwnTermCommitted() const { return commit() >= term_start_index_; }

  // core_replicate.cc
  void FlushAppends();
  bool SendAppend(ReplicaId to, tracker::Progress* progress);
  void SendSnapshot(ReplicaId to, tracker::Progress* progress);
  void SendHeartbeats();

  // core_conf.cc
  bool CaughtUp(const ConfChange& change) const;
  void MaybeLeaveJoint();
  void StepDownRemoved();
  void OnConfSwitched();

  // core_ready.cc
  bool HardStateMustPersist() const;
  void TakePersist(Ready* ready);
  uint64_t CommittedHere() const;

  const Config config_;
  Rng rng_;
  Log log_;
  tracker::Tracker tracker_;

  HardState hard_state_;
  HardState hard_state_handed_;  // as of the last Ready
  bool commit_must_persist_ = false;
  Role role_ = Role::kFollower;
  ReplicaId leader_;
  SoftState soft_state_handed_;
  uint64_t applied_;         // applied_ <= handed_out_ <= commit
  uint64_t handed_out_;      // the last committed entry that a Ready held
  uint64_t conf_index_ = 0;  // the entry that the configuration comes from, if it was applied here

  int64_t now_ns_;
  int64_t promised_until_ns_;  // elects nobody before, but for whom the leader names
  int election_elapsed_ticks_ = 0;
  int heartbeat_elapsed_ticks_ = 0;
  ElectionTimer election_timer_;

  // State of a leader, for its term.
  uint64_t term_start_index_ = 0;
  uint64_t pending_conf_index_ = 0;  // no change may be proposed before it is applied
  int64_t commit_waited_ns_ = 0;     // for followers, since the last commit
  uint64_t uncommitted_bytes_ = 0;
  std::deque<Uncommitted> uncommitted_;
  ReplicaId transferee_;
  int transfer_elapsed_ticks_ = 0;
  bool lease_forfeited_ = false;
  uint64_t inherited_lease_until_ = 0;
  uint64_t quorum_lease_until_ = 0;
  bool flush_owed_ = false;
  bool gathers_ = false;
  bool heartbeats_owed_ = false;

  uint64_t votes_lease_until_ = 0;  // highest among the votes of this election
  uint64_t handed_over_at_ = 0;     // by the leader that asked for this election; 0: not known
  uint64_t persisted_lease_until_;
  // A lease_until that the store has persisted for all its quiescent groups. It enters the hard
  // state with the next input, so that reads cause no write.
  uint64_t supported_until_ = 0;
  uint64_t last_persist_id_ = 0;
  std::deque<PersistInFlight> persists_;

  std::vector<Message> messages_;
  std::vector<Message> messages_after_persist_;
};

}  // namespace steno::raft
