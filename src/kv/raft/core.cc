#include "kv/raft/core.h"

#include <algorithm>
#include <utility>

#include "base/check.h"
#include "fmt/format.h"

namespace steno::raft {

Core::Core(const Config& config, const LogStorage* storage, Rng rng)
    : config_(config),
      rng_(rng),
      log_(storage),
      tracker_({.inflight_messages_max = config.inflight_messages_max,
                .inflight_bytes_max = config.inflight_bytes_max}),
      applied_(config.applied_index),
      handed_out_(config.applied_index),
      now_ns_(config.now_ns),
      promised_until_ns_(config.now_ns + config.start_promise_ns) {
  CHECK(config.id.valid());
  CHECK(config.election_ticks > config.heartbeat_ticks && config.heartbeat_ticks > 0);
  CHECK_GT(config.election_spread_ticks, 0);
  CHECK_GE(config.start_promise_ns, config.lease_duration_ns);
  CHECK_LE(config.start_promise_ns, kLeaseNsMax);
  CHECK_GE(config.election_ticks * config.tick_ns, config.lease_duration_ns);
  CHECK(config.clock_drift_percent_max >= 0 && config.clock_drift_percent_max < 100);
  LogStorage::State state = storage->InitialState();
  hard_state_ = state.hard_state;
  // The commit index is written without a sync, and may be older than what was applied.
  hard_state_.commit = std::max(hard_state_.commit, applied_);
  CHECK_LE(commit(), log_.LastIndex()) << "the log lost committed entries";
  CHECK_GE(applied_ + 1, log_.FirstIndex()) << "the log was truncated above what is applied";
  CHECK_GE(term(), log_.LastTerm());
  hard_state_handed_ = hard_state_;
  soft_state_handed_.term = term();
  persisted_lease_until_ = hard_state_.lease_until;
  tracker_.SetConf(std::move(state.conf), log_.LastIndex() + 1);
  ResetElectionTimer();
  // Else all that start together would campaign together, once they may.
  election_timer_.Add(
      static_cast<int>((config.start_promise_ns - config.lease_duration_ns) / config.tick_ns));
}

void Core::Advance(int64_t now_ns) {
  now_ns_ = std::max(now_ns_, now_ns);
  RaiseLeaseUntil(supported_until_);
}

void Core::Tick(int64_t now_ns) {
  Advance(now_ns);
  if (leading()) {
    TickLeader();
    return;
  }
  ++election_elapsed_ticks_;
  const bool alone = OnlyVoter() && role_ == Role::kFollower;
  if (alone || election_elapsed_ticks_ >= election_timer_.TimeoutTicks(config_)) Campaign(now_ns);
}

void Core::TickLeader() {
  if (++heartbeat_elapsed_ticks_ >= config_.heartbeat_ticks) {
    heartbeat_elapsed_ticks_ = 0;
    heartbeats_owed_ = true;
  }
  // The wait for this node's own disk is bounded elsewhere (server/disk_watch.h).
  if (commit() < log_.persisted()) commit_waited_ns_ += config_.tick_ns;
  for (auto& [id, progress] : tracker_.all()) {
    if (progress.match() < log_.persisted()) progress.waited_ns += config_.tick_ns;
    progress.TrackLag(commit(), config_.tick_ns, config_.lag_ns);
  }
  if (transferee_.valid() && ++transfer_elapsed_ticks_ >= config_.election_ticks) {
    transferee_ = ReplicaId{};
    // Without its lease it would be a leader that cannot serve.
    if (lease_forfeited_) BecomeFollower(term(), ReplicaId{});
  }
  if (leading() && ++election_elapsed_ticks_ >= config_.election_ticks) {
    election_elapsed_ticks_ = 0;
    if (!tracker_.TakeQuorumActive(config_.id)) BecomeFollower(term(), ReplicaId{});
  }
}

bool Core::IsStalled(int periods) const {
  if (!leading() || uncommitted_.empty()) return false;
  const auto bytes = static_cast<int64_t>(uncommitted_.front().bytes);
  return commit_waited_ns_ >= periods * config_.stall_ns + bytes * config_.stall_ns_per_byte;
}

ProposeResult Core::Propose(Payload data, int64_t now_ns) {
  Advance(now_ns);
  if (!leading()) return NotLeader{leader_};
  if (transferee_.valid()) return NotLeader{transferee_};
  const uint64_t bytes = PayloadBytes(data);
  // A proposal of any size passes when it is alone.
  if (uncommitted_bytes_ > 0 && uncommitted_bytes_ + bytes > config_.uncommitted_bytes_max) {
    return Overloaded{};
  }
  return AppendEntry(EntryType::kNormal, std::move(data));
}

TransferResult Core::TransferLeadership(ReplicaId to, int64_t now_ns) {
  Advance(now_ns);
  if (!leading()) return TransferResult::kNotLeader;
  if (to == config_.id || !conf().IsVoter(to)) return TransferResult::kNotVoter;
  if (lease_forfeited_) return TransferResult::kAlreadySent;
  if (transferee_ != to) transfer_elapsed_ticks_ = 0;
  transferee_ = to;
  MaybeSendTimeoutNow(to);
  if (!lease_forfeited_) {
    tracker_.Find(to)->append_owed = true;
    flush_owed_ = true;
  }
  return TransferResult::kStarted;
}

void Core::StepDown() {
  // Its log is the longest, so it would win any election that it starts.
  constexpr int kElectionsLeftToOthers = 4;
  CHECK(leading());
  BecomeFollower(term(), ReplicaId{});
  election_timer_.Multiply(kElectionsLeftToOthers);
}

bool Core::ExtendLeaseUntil(uint64_t value, int64_t now_ns) {
  Advance(now_ns);
  if (!leading()) return false;
  if (value <= hard_state_.lease_until) return true;
  RaiseLeaseUntil(value);
  heartbeats_owed_ = true;
  return true;
}

std::optional<int64_t> Core::LeaseExpiresAt() const {
  if (!leading() || lease_forfeited_ || applied_ < term_start_index_) return std::nullopt;
  const uint64_t sent_at = quorum::QuorumAcked(conf(), [this](ReplicaId id) -> uint64_t {
    if (id == config_.id) return INT64_MAX;
    return static_cast<uint64_t>(tracker_.Find(id)->acked_sent_at_ns);
  });
  if (sent_at == 0) return std::nullopt;
  if (sent_at >= INT64_MAX) return INT64_MAX;
  return static_cast<int64_t>(sent_at) + config_.LeaseOfAnswerNs();
}

uint64_t Core::QuorumLeaseUntil() const {
  return leading() ? quorum_lease_until_ : 0;
}

uint64_t Core::InheritedLeaseUntil() const {
  return leading() ? inherited_lease_until_ : 0;
}

uint64_t Core::ServedUntil() const {
  return handed_over_at_ != 0 && leading() ? handed_over_at_ : InheritedLeaseUntil();
}

void Core::BecomeFollower(uint64_t new_term, ReplicaId leader) {
  if (new_term > term()) StartTerm(new_term);
  role_ = Role::kFollower;
  leader_ = leader;
  transferee_ = ReplicaId{};
  uncommitted_.clear();
  uncommitted_bytes_ = 0;
  flush_owed_ = false;
  gathers_ = false;
  heartbeats_owed_ = false;
  ResetElectionTimer();
}

void Core::StartTerm(uint64_t new_term) {
  CHECK_GT(new_term, term());
  hard_state_.term = new_term;
  hard_state_.vote = ReplicaId{};
}

void Core::ResetElectionTimer() {
  election_elapsed_ticks_ = 0;
  election_timer_.Draw(config_, &rng_);
}

void Core::RaiseLeaseUntil(uint64_t value) {
  hard_state_.lease_until = std::max(hard_state_.lease_until, value);
}

void Core::CommitTo(uint64_t index) {
  CHECK_LE(index, log_.LastIndex());
  hard_state_.commit = std::max(hard_state_.commit, index);
}

bool Core::InLease() const {
  return leading() || now_ns_ < promised_until_ns_;
}

bool Core::OnlyVoter() const {
  return !conf().joint() && conf().voters.size() == 1 && conf().voters[0] == config_.id;
}

Message Core::Outgoing(MessageType type, ReplicaId to) const {
  Message m;
  m.type = type;
  m.from = config_.id;
  m.to = to;
  m.term = term();
  if (FromLeader(type)) m.lease_ns = config_.lease_duration_ns;
  return m;
}

std::string Core::ToString() const {
  static constexpr const char* kRoles[] = {"follower", "pre-candidate", "candidate", "leader"};
  std::string out =
      fmt::format("{} term={} commit={} applied={} last={}@{}", kRoles[static_cast<int>(role_)],
                  term(), commit(), applied_, last_index(), last_term());
  if (leader_.valid() && !leading()) out += fmt::format(" leader={}", leader_.value());
  return out;
}

}  // namespace steno::raft
