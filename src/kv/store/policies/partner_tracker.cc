#include "kv/store/policies/partner_tracker.h"

#include <algorithm>

namespace steno::store {
namespace {

// The score grows if the candidate anchors more than 60 % of the commits that are anchored
// elsewhere, and more than a third of all.
constexpr int kVoteFor = 2;
constexpr int kVoteForOther = 3;
constexpr int kVoteForNone = 1;
constexpr int kScoreMax = 64;
// A range stays with its partner on less evidence than it takes to move it, because its new leader
// starts counting from zero.
constexpr int kScoreToFollow = 48;
constexpr int kScoreToStay = 4;

// All counts of a range are halved at so many commits.
constexpr uint32_t kCompanionCommitsMax = 256;
constexpr size_t kCompanionsCountedMax = 48;
// Percent of a range's commits.
constexpr uint32_t kPercentToJoin = 40;
constexpr uint32_t kPercentToStayJoined = 20;
// A new leader starts counting from zero, and has to find the group before it evens out its leases
// some seconds later. So groups join only at a rate that gives it these commits by then.
constexpr uint32_t kCommitsToStayJoined = 2;
constexpr int64_t kCommitIntervalToJoinNs = 500'000'000;
constexpr int64_t kPauseInRunNs = 3'000'000'000;
// By then the companion's leader has measured its load.
constexpr int64_t kRunToJoinLowerNs = 15'000'000'000;
constexpr int64_t kRunToJoinHigherNs = 45'000'000'000;
// Clients that pause come back.
constexpr int64_t kPartnerKeptNs = 300'000'000'000;

}  // namespace

PartnerTracker::Other& PartnerTracker::FindOrAdd(kv::RangeId other, Range* range) {
  std::vector<Other>& others = range->others;
  const auto found = std::ranges::find(others, other, [](const Other& o) { return o.at.range; });
  if (found != others.end()) return *found;
  if (others.size() < kCompanionsCountedMax) return others.emplace_back();
  return *std::ranges::min_element(others, {}, &Other::commits) = Other();
}

void PartnerTracker::AnchorVote::Add(const kv::AnchorRange& anchor, int64_t now_ns) {
  if (!anchor.range.valid()) {
    score -= kVoteForNone;
    if (score <= 0) *this = {};
    return;
  }
  if (candidate.range != anchor.range) {
    score -= kVoteForOther;
    if (score > 0) return;
  }
  *this = {anchor, std::clamp(score + kVoteFor, kVoteFor, kScoreMax), now_ns};
}

void PartnerTracker::CountOthers(kv::RangeId range, std::span<const kv::AnchorRange> written,
                                 int64_t now_ns, Range* counted) {
  for (const kv::AnchorRange& one : written) {
    if (one.range == range) continue;
    Other& other = FindOrAdd(one.range, counted);
    if (other.at.leaseholder != one.leaseholder || now_ns - other.last_ns > kPauseInRunNs) {
      other.run_began_ns = now_ns;
      other.run_commits = 0;
    }
    other.at = one;
    other.last_ns = now_ns;
    ++other.run_commits;
    ++other.commits;
  }
  if (counted->others.empty() || ++counted->commits < kCompanionCommitsMax) return;
  for (Other& other : counted->others) other.commits /= 2;
  std::erase_if(counted->others, [](const Other& other) { return other.commits == 0; });
  counted->commits = counted->others.empty() ? 0 : counted->commits / 2;
}

void PartnerTracker::NoteCommit(kv::RangeId range, const kv::AnchorRange& anchor,
                                std::span<const kv::AnchorRange> written, int64_t now_ns) {
  const bool is_anchored_apart = anchor.range.valid() && anchor.range != range;
  if (!is_anchored_apart && written.empty() && !ranges_.contains(range)) return;
  Range& counted = ranges_[range];
  counted.vote.Add(is_anchored_apart ? anchor : kv::AnchorRange(), now_ns);
  CountOthers(range, written, now_ns, &counted);
  if (counted.vote.score == 0 && counted.others.empty()) ranges_.erase(range);
}

std::optional<cluster::Partner> PartnerTracker::PartnerOf(kv::RangeId range, int64_t now_ns) const {
  const auto found = ranges_.find(range);
  if (found == ranges_.end()) return std::nullopt;
  const auto& [candidate, score, last_ns] = found->second.vote;
  if (score < kScoreToStay || now_ns - last_ns > kPartnerKeptNs) return std::nullopt;
  return cluster::Partner{.range = candidate.range,
                          .node = score >= kScoreToFollow ? candidate.leaseholder : kv::NodeId()};
}

std::vector<cluster::Partner> PartnerTracker::CompanionsOf(kv::RangeId range,
                                                           int64_t now_ns) const {
  std::vector<cluster::Partner> companions;
  const auto found = ranges_.find(range);
  if (found == ranges_.end()) return companions;
  for (const Other& other : found->second.others) {
    const uint32_t percent = 100 * other.commits / found->second.commits;
    if (other.commits < kCommitsToStayJoined || percent < kPercentToStayJoined) continue;
    if (now_ns - other.last_ns > kPartnerKeptNs) continue;
    const kv::NodeId node = other.at.leaseholder;
    const int64_t run_ns = other.last_ns - other.run_began_ns;
    const bool joins = percent >= kPercentToJoin && now_ns - other.last_ns <= kPauseInRunNs &&
                       run_ns >= (node < self_ ? kRunToJoinLowerNs : kRunToJoinHigherNs) &&
                       other.run_commits >= run_ns / kCommitIntervalToJoinNs;
    companions.push_back({.range = other.at.range, .node = joins ? node : kv::NodeId()});
  }
  return companions;
}

}  // namespace steno::store
