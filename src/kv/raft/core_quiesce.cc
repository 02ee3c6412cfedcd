// Quiescence: heartbeats between stores stand for those of an idle group.
#include <algorithm>

#include "kv/raft/core.h"

namespace steno::raft {

bool Core::IsSettled() const {
  const bool transfers = leading() && (transferee_.valid() || lease_forfeited_);
  return !transfers && !conf().joint() && applied_ == last_index() && persists_.empty() &&
         !HasReady();
}

bool Core::FollowQuiescent(ReplicaId leader, uint64_t leader_term, uint64_t index) {
  const bool same_log = last_index() == index && last_term() == leader_term;
  if (leading() || term() != leader_term || !same_log || applied_ != index) return false;
  if (!conf().Contains(config_.id)) return false;
  if (role_ != Role::kFollower || leader_ != leader) BecomeFollower(term(), leader);
  return true;
}

void Core::ExtendPromise(int64_t until_ns, uint64_t value) {
  promised_until_ns_ = std::max(promised_until_ns_, until_ns);
  supported_until_ = std::max(supported_until_, value);
}

void Core::OnSupport(ReplicaId from, int64_t sent_at_ns, uint64_t value) {
  tracker::Progress* const progress = tracker_.Find(from);
  if (!leading() || progress == nullptr) return;
  if (from == config_.id) {
    supported_until_ = std::max(supported_until_, value);
  } else {
    progress->acked_sent_at_ns = std::max(progress->acked_sent_at_ns, sent_at_ns);
    progress->lease_until = std::max(progress->lease_until, value);
  }
  UpdateQuorumLeaseUntil();
}

void Core::Resume(int64_t now_ns) {
  Advance(now_ns);
  if (leading()) {
    election_elapsed_ticks_ = 0;
    heartbeats_owed_ = true;
    return;
  }
  // The silence so far counts, but not toward the random part of the timeout: followers that
  // resume together must not campaign together.
  const int64_t silent_ns = now_ns_ - (promised_until_ns_ - config_.lease_duration_ns);
  election_elapsed_ticks_ = static_cast<int>(
      std::clamp<int64_t>(silent_ns / config_.tick_ns, 0, config_.election_ticks - 1));
}

}  // namespace steno::raft
