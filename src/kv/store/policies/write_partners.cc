#include "kv/store/policies/write_partners.h"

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
// Clients that pause come back.
constexpr int64_t kPartnerKeptNs = 300'000'000'000;

}  // namespace

void WritePartners::Note(kv::RangeId range, const kv::AnchorRange& anchor, int64_t now_ns) {
  if (!anchor.range.valid() || anchor.range == range) {
    const auto vote = votes_.find(range);
    if (vote == votes_.end()) return;
    vote->second.score -= kVoteForNone;
    if (vote->second.score <= 0) votes_.erase(vote);
    return;
  }
  Vote& vote = votes_[range];
  if (vote.candidate.range != anchor.range) {
    vote.score -= kVoteForOther;
    if (vote.score > 0) return;
  }
  vote = {anchor, std::clamp(vote.score + kVoteFor, kVoteFor, kScoreMax), now_ns};
}

std::optional<cluster::Partner> WritePartners::Of(kv::RangeId range, int64_t now_ns) const {
  const auto found = votes_.find(range);
  if (found == votes_.end()) return std::nullopt;
  const auto& [candidate, score, last_ns] = found->second;
  if (score < kScoreToStay || now_ns - last_ns > kPartnerKeptNs) return std::nullopt;
  return cluster::Partner{.range = candidate.range,
                          .node = score >= kScoreToFollow ? candidate.leaseholder : kv::NodeId()};
}

}  // namespace steno::store
