#include "kv/store/policies/impairment.h"

#include <algorithm>
#include <bit>

namespace steno::store {
namespace {

constexpr int kSlowDiskSixteenths = 10;
constexpr int kLossyLinkSixteenths = 3;
constexpr int64_t kShedWindowsMax = 16;

}  // namespace

bool IsUnstrained(const PeerStatus& peer) {
  return peer.alive && !peer.strained && !peer.declines_leases;
}

int Impairment::SixteenthsOf(uint64_t history) const {
  return 16 * std::popcount(history << (64 - window_)) / window_;
}

void Impairment::Sample(bool is_disk_slow, const std::map<kv::NodeId, PeerStatus>& peers) {
  ++samples_;
  slow_writes_ = slow_writes_ << 1 | (is_disk_slow ? 1 : 0);
  has_slow_disk_ = SixteenthsOf(slow_writes_) >= kSlowDiskSixteenths;
  lossy_peers_.clear();
  int alive = 0;
  int unstrained = 0;
  int best_link = 16;
  for (const auto& [node, peer] : peers) {
    if (!peer.alive) continue;
    ++alive;
    if (IsUnstrained(peer)) ++unstrained;
    const int late = SixteenthsOf(peer.late_pongs);
    best_link = std::min(best_link, late);
    if (late >= kLossyLinkSixteenths) lossy_peers_.push_back(node);
  }
  // A single link does not tell which end is at fault.
  if (alive < 2) best_link = 0;
  is_strained_ = SixteenthsOf(slow_writes_) > 0 || best_link > 0;

  const bool is_impaired = has_slow_disk_ || best_link >= kLossyLinkSixteenths;
  if (!is_impaired || 2 * unstrained <= alive) return;
  if (!sheds_leases()) {
    const int64_t longest = kShedWindowsMax * window_;
    const bool is_relapse = samples_ - sheds_until_ < longest;
    backoff_ = std::clamp<int64_t>(is_relapse ? 2 * backoff_ : 0, window_, longest);
  }
  sheds_until_ = samples_ + backoff_;
}

}  // namespace steno::store
