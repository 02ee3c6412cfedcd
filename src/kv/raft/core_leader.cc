// What a leader does with the answers of its followers.
#include <algorithm>
#include <utility>

#include "base/check.h"
#include "base/log.h"
#include "kv/raft/core.h"

namespace steno::raft {

using tracker::ProgressState;

void Core::BecomeLeader() {
  CHECK(role_ == Role::kCandidate);
  role_ = Role::kLeader;
  leader_ = config_.id;
  election_elapsed_ticks_ = 0;
  heartbeat_elapsed_ticks_ = 0;
  transferee_ = ReplicaId{};
  lease_forfeited_ = false;
  RaiseLeaseUntil(votes_lease_until_);
  inherited_lease_until_ = hard_state_.lease_until;
  quorum_lease_until_ = 0;
  commit_waited_ns_ = 0;
  // Earlier changes of the configuration may be among what it has not yet applied.
  pending_conf_index_ = log_.LastIndex();
  term_start_index_ = log_.LastIndex() + 1;
  tracker_.Reset(term_start_index_);
  tracker::Progress* self = tracker_.Find(config_.id);
  self->Acknowledge(log_.persisted());
  self->BecomeReplicate();
  AppendEntry(EntryType::kNormal, nullptr);
}

Proposed Core::AppendEntry(EntryType type, Payload data) {
  const Proposed place{.index = log_.LastIndex() + 1, .term = term()};
  const uint64_t bytes = PayloadBytes(data);
  uncommitted_.push_back({place.index, bytes});
  uncommitted_bytes_ += bytes;
  log_.Append({place.index, place.term, type, std::move(data)});
  flush_owed_ = true;
  return place;
}

void Core::HandleAppendResponse(const Message& m, tracker::Progress* progress) {
  flush_owed_ = true;
  if (m.reject) {
    const uint64_t hint =
        m.log_term > 0 ? log_.FindConflict(m.reject_hint, m.log_term).first : m.reject_hint;
    // The follower had this entry on disk before the append was sent, so the rejection is not a
    // late one. A lower match is safe: it can only delay commits.
    const bool has_lost = progress->state() != ProgressState::kSnapshot && m.index > 0 &&
                          m.index <= progress->match() && m.sent_at_ns > progress->matched_at_ns;
    if (has_lost) {
      progress->loss_unreported = true;
      progress->ForgetMatch(hint);
    }
    if (has_lost || progress->Reject(m.index, hint)) progress->append_owed = true;
    return;
  }
  if (m.index > log_.LastIndex()) {
    LOG_ERROR("raft: replica {} claims entry {} of its leader, whose log ends at {}",
              m.from.value(), m.index, log_.LastIndex());
    return;
  }
  const bool grew = progress->Acknowledge(m.index);
  if (grew) progress->matched_at_ns = now_ns_;
  const bool probe_matched =
      progress->state() == ProgressState::kProbe && (grew || m.index == progress->match());
  // Whether by the snapshot or without it: the log holds what comes next.
  const bool snapshot_done = progress->state() == ProgressState::kSnapshot && grew &&
                             progress->match() + 1 >= log_.FirstIndex();
  if (probe_matched || snapshot_done) progress->BecomeReplicate();
  MaybeCommit();
  MaybeSendTimeoutNow(m.from);
}

void Core::HandleHeartbeatResponse(const Message& m, tracker::Progress* progress) {
  progress->Unpause();
  // What is missing may be on its way or lost; an append, empty if need be, finds out.
  if (m.reject || progress->match() < log_.LastIndex()) {
    progress->append_owed = true;
    flush_owed_ = true;
  }
}

void Core::HandleSnapshotStatus(const Message& m) {
  tracker::Progress* progress = tracker_.Find(m.from);
  if (!leading() || progress == nullptr || progress->state() != ProgressState::kSnapshot) return;
  progress->SnapshotEnded(/*installed=*/!m.reject);
}

// Only entries of the own term are committed by counting (section 3.6.2); those before follow.
void Core::MaybeCommit() {
  const uint64_t index = tracker_.CommittedIndex();
  if (index <= commit() || log_.Term(index) != term()) return;
  CommitTo(index);
  commit_waited_ns_ = 0;
  while (!uncommitted_.empty() && uncommitted_.front().index <= index) {
    uncommitted_bytes_ -= uncommitted_.front().bytes;
    uncommitted_.pop_front();
  }
  if (config_.eager_commit) {
    for (auto& [id, progress] : tracker_.all()) progress.append_owed = true;
    flush_owed_ = true;
  }
}

bool Core::CompletesQuorum(ReplicaId follower, uint64_t index) const {
  if (!leading() || index <= commit() || index < term_start_index_) return false;
  if (pending_conf_index_ > applied_) return false;
  const tracker::Progress* const progress = tracker_.Find(follower);
  if (progress == nullptr || progress->state() != ProgressState::kReplicate) return false;
  const auto match = [&](ReplicaId id) {
    return id == follower ? index : tracker_.Find(id)->match();
  };
  return progress->next() > index && quorum::QuorumAcked(conf(), match) >= index;
}

void Core::UpdateQuorumLeaseUntil() {
  const uint64_t acked = quorum::QuorumAcked(conf(), [this](ReplicaId id) {
    return id == config_.id ? std::max(persisted_lease_until_, supported_until_)
                            : tracker_.Find(id)->lease_until;
  });
  // After a change of configuration a quorum of the new one may have less, for a while. What was
  // said stands: see core.h.
  quorum_lease_until_ = std::max(quorum_lease_until_, std::min(acked, lease_until()));
}

void Core::MaybeSendTimeoutNow(ReplicaId to) {
  if (transferee_ != to || lease_forfeited_) return;
  if (tracker_.Find(to)->match() != log_.LastIndex()) return;
  lease_forfeited_ = true;
  transfer_elapsed_ticks_ = 0;
  Send(Outgoing(MessageType::kTimeoutNow, to));
}

}  // namespace steno::raft
