// Changes of the configuration: proposing, applying, leaving a joint one, stepping down.
#include <algorithm>
#include <utility>

#include "base/check.h"
#include "kv/raft/codec.h"
#include "kv/raft/core.h"

namespace steno::raft {

namespace {

Payload Encoded(const ConfChange& change) {
  std::string bytes;
  EncodeConfChange(change, &bytes);
  return MakePayload(std::move(bytes));
}

}  // namespace

ProposeConfChangeResult Core::ProposeConfChange(const ConfChange& change, int64_t now_ns) {
  using Reason = ConfChangeRefused::Reason;
  Advance(now_ns);
  if (!leading()) return NotLeader{leader_};
  if (transferee_.valid()) return NotLeader{transferee_};
  // The second half is Ongaro's correction of 2015: without an entry of its own term committed, two
  // leaders could each start from an old configuration and pass two different single steps.
  if (pending_conf_index_ > applied_ || !OwnTermCommitted()) {
    return ConfChangeRefused{Reason::kPending};
  }
  if (!confchange::Apply(conf(), change).has_value()) return ConfChangeRefused{Reason::kInvalid};
  if (!CaughtUp(change)) return ConfChangeRefused{Reason::kNotCaughtUp};
  const Proposed place = AppendEntry(EntryType::kConfChange, Encoded(change));
  pending_conf_index_ = place.index;
  return place;
}

void Core::ForceCommit() {
  while (commit() < log_.persisted()) {
    const std::vector<Entry> next = log_.Entries(commit() + 1, commit() + 2, 1);
    if (next.empty() || next[0].type == EntryType::kConfChange) return;
    CommitTo(next[0].index);
  }
}

// Would all new voters be of use at once? One that is far behind would stall commits.
bool Core::CaughtUp(const ConfChange& change) const {
  return std::all_of(change.steps.begin(), change.steps.end(), [this](const ConfChangeStep& step) {
    if (step.type != ConfChangeStepType::kAddVoter || conf().IsVoter(step.id)) return true;
    const tracker::Progress* progress = tracker_.Find(step.id);
    if (progress == nullptr || progress->match() == 0) return false;
    return progress->match() + config_.promotion_lag_max >= commit() ||
           progress->lag_ns() <= config_.promotion_lag_ns;
  });
}

ConfState Core::ApplyConfChange(const Entry& entry) {
  CHECK(entry.type == EntryType::kConfChange);
  CHECK(applied_ < entry.index && entry.index <= handed_out_) << entry.index;
  CHECK_LT(conf_index_, entry.index);
  ConfChange change;
  ByteReader reader(entry.data ? std::string_view(*entry.data) : std::string_view());
  CHECK(DecodeConfChange(&reader, &change)) << "index " << entry.index;
  Result<ConfState, confchange::Refusal> next = confchange::Apply(conf(), change);
  CHECK(next.has_value()) << confchange::ToString(next.error()) << " at index " << entry.index;
  conf_index_ = entry.index;
  // If a crash brought back the previous configuration, the change would have to be committed
  // again, and the voters that this needs may be gone by then. An idle group writes nothing else.
  PersistCommit();
  tracker_.SetConf(*std::move(next), std::max<uint64_t>(log_.LastIndex(), 1));
  OnConfSwitched();
  return conf();
}

void Core::OnConfSwitched() {
  if (!leading()) return;
  if (!conf().IsVoter(config_.id)) {
    StepDownRemoved();
    return;
  }
  if (transferee_.valid() && !lease_forfeited_ && !conf().IsVoter(transferee_)) {
    transferee_ = ReplicaId{};
  }
  for (auto& [id, progress] : tracker_.all()) {
    if (progress.match() == 0) progress.append_owed = true;
  }
  flush_owed_ = true;
  // Smaller quorums may already be complete.
  MaybeCommit();
  UpdateQuorumLeaseUntil();
}

void Core::MaybeLeaveJoint() {
  if (!leading() || !conf().joint() || !conf().auto_leave) return;
  if (pending_conf_index_ > applied_ || !OwnTermCommitted()) return;
  pending_conf_index_ = AppendEntry(EntryType::kConfChange, Encoded(ConfChange{})).index;
}

// The change that removed this leader is committed. It tells the others, asks one that has the
// whole log to take over at once, and goes.
void Core::StepDownRemoved() {
  for (auto& [id, progress] : tracker_.all()) progress.append_owed = true;
  FlushAppends();
  std::vector<ReplicaId> successors(conf().voters.begin(), conf().voters.end());
  std::ranges::stable_partition(
      successors, [this](ReplicaId id) { return election_timer_.rules().Prefers(id); });
  for (const ReplicaId id : successors) {
    const tracker::Progress* progress = tracker_.Find(id);
    if (lease_forfeited_ || !progress->recent_active) continue;
    if (progress->match() == log_.LastIndex()) {
      lease_forfeited_ = true;
      Send(Outgoing(MessageType::kTimeoutNow, id));
    }
  }
  BecomeFollower(term(), ReplicaId{});
}

}  // namespace steno::raft
