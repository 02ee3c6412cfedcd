// What the Messenger knows of the regions of nodes.
#include <utility>

#include "base/bytes.h"
#include "kv/store/messenger.h"

namespace steno::store {

void Messenger::SetRegion(std::string region) {
  absl::MutexLock lock(&mu_);
  region_ = std::move(region);
}

std::string Messenger::RegionOf(kv::NodeId node) const {
  absl::MutexLock lock(&mu_);
  if (node == self_) return region_;
  const auto peer = peers_.find(node);
  return peer == peers_.end() ? "" : peer->second.region;
}

std::string Messenger::ConfirmedRegionOf(kv::NodeId peer) {
  constexpr int64_t kAskEveryNs = 100'000'000;
  {
    absl::MutexLock lock(&mu_);
    const auto found = peers_.find(peer);
    if (found == peers_.end()) return "";
    PeerStatus& status = found->second;
    if (status.has_region_now) return status.region;
    const int64_t now_ns = clock_->clock().MonotonicNs();
    if (now_ns < status.ask_region_ns) return "";
    status.ask_region_ns = now_ns + kAskEveryNs;
  }
  SendRegionFrame(peer, "");
  return "";
}

void Messenger::SetDetour(kv::NodeId peer, kv::NodeId via) {
  absl::MutexLock lock(&mu_);
  const auto found =
      via.valid() && !IsBanned(peer) ? peers_.try_emplace(peer).first : peers_.find(peer);
  if (found != peers_.end()) found->second.via = via;
}

bool Messenger::DetoursOutside(const kv::PlacementGoal& goal, kv::NodeId peer) {
  if (goal.regions.empty()) return false;
  kv::NodeId via;
  {
    absl::MutexLock lock(&mu_);
    if (const auto found = peers_.find(peer); found != peers_.end()) via = found->second.via;
  }
  return via.valid() && !goal.Allows(ConfirmedRegionOf(via));
}

bool Messenger::OnRegion(kv::NodeId from, std::string_view body) {
  if (body.empty()) {
    ByteWriter w;
    w.String(RegionOf(self_));
    SendRegionFrame(from, w.Take());
    return true;
  }
  ByteReader in(body);
  std::string_view region;
  if (!in.String(&region)) return false;
  absl::MutexLock lock(&mu_);
  if (const auto peer = peers_.find(from); peer != peers_.end()) {
    peer->second.region = region;
    peer->second.has_region_now = true;
  }
  return true;
}

}  // namespace steno::store
