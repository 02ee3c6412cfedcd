#include "server/cluster/relay.h"

#include <algorithm>
#include <utility>

#include "base/bytes.h"
#include "base/log.h"
#include "kv/store/messenger.h"

namespace steno::server {
namespace {

// Beside those of kv/store/messenger.cc and server/services/inquiries.cc.
constexpr uint8_t kLinkReportFrame = 66;
constexpr uint8_t kForwardFrame = 67;
constexpr uint8_t kForwardedFrame = 68;

constexpr int64_t kLinkReportIntervalNs = 1'000'000'000;
// Shorter than kLinkBrokenNs, so that no node offers a detour to one that has stopped.
constexpr int64_t kLinkFreshNs = 1'500'000'000;
constexpr int64_t kLinkBrokenNs = 2'500'000'000;
// Log entries that are about to leave were checked against their regions without a new detour.
constexpr int64_t kDetourNoticeNs = 200'000'000;

ByteWriter NewRelayFrame(uint8_t kind) {
  ByteWriter w;
  w.U8(store::Messenger::kVersion);
  w.U8(kind);
  return w;
}

bool ReadRelayedNode(ByteReader* in, kv::NodeId* node) {
  uint64_t id = 0;
  if (!in->Varint(&id) || id == 0 || id > UINT32_MAX) return false;
  *node = kv::NodeId(static_cast<uint32_t>(id));
  return true;
}

}  // namespace

std::string_view WithoutDetour(std::string_view frame) {
  ByteReader in(frame);
  uint8_t version = 0;
  uint8_t kind = 0;
  uint8_t urgency = 0;
  kv::NodeId other;
  if (!in.U8(&version) || !in.U8(&kind) || !ReadRelayedNode(&in, &other)) return frame;
  return kind == kForwardedFrame || (kind == kForwardFrame && in.U8(&urgency)) ? in.rest() : frame;
}

void Relay::SetHandler(Handler handler) {
  handler_ = std::move(handler);
  context_.transport->SetHandler([this](kv::NodeId from, std::string frame) {
    if (!Take(from, frame)) handler_(from, std::move(frame));
  });
}

void Relay::SetLostHandler(LostHandler handler) {
  lost_handler_ = std::move(handler);
  context_.transport->SetLostHandler([this](kv::NodeId peer) { OnLost(peer); });
}

kv::NodeId Relay::DetourTo(kv::NodeId peer) const {
  if (detours() == 0) return {};
  absl::MutexLock lock(&mu_);
  const auto link = links_.find(peer);
  return link == links_.end() ? kv::NodeId() : link->second.via;
}

bool Relay::DetourTakesBulk(kv::NodeId peer) const {
  absl::MutexLock lock(&mu_);
  const auto link = links_.find(peer);
  return link != links_.end() && context_.clock->MonotonicNs() >= link->second.bulk_from_ns;
}

bool Relay::Send(kv::NodeId to, kv::Urgency urgency, std::string frame) {
  const kv::NodeId via = DetourTo(to);
  if (!via.valid()) return context_.transport->Send(to, urgency, std::move(frame));
  if (urgency == kv::Urgency::kBulk && !DetourTakesBulk(to)) return false;
  ByteWriter w = NewRelayFrame(kForwardFrame);
  w.Varint(to.value());
  w.U8(static_cast<uint8_t>(urgency));
  w.Bytes(frame);
  return context_.transport->Send(via, urgency, w.Take());
}

bool Relay::Take(kv::NodeId from, std::string_view frame) {
  ByteReader in(frame);
  uint8_t version = 0;
  uint8_t kind = 0;
  if (!in.U8(&version) || version != store::Messenger::kVersion || !in.U8(&kind)) return false;
  if (kind == kLinkReportFrame) return OnReport(from, in.rest());
  kv::NodeId other;
  if ((kind != kForwardFrame && kind != kForwardedFrame) || !ReadRelayedNode(&in, &other)) {
    return false;
  }
  if (kind == kForwardedFrame) {
    handler_(other, std::string(in.rest()));
    return true;
  }
  uint8_t urgency = 0;
  if (!in.U8(&urgency) || urgency > static_cast<uint8_t>(kv::Urgency::kBulk)) return false;
  ByteWriter w = NewRelayFrame(kForwardedFrame);
  w.Varint(from.value());
  w.Bytes(in.rest());
  // If it is dropped, its sender notices the silence, as with any lost frame.
  context_.transport->Send(other, static_cast<kv::Urgency>(urgency), w.Take());
  return true;
}

void Relay::Tick() {
  context_.executor->PostAfter(kLinkReportIntervalNs, [this] { Tick(); });
  const std::vector<kv::NodeId> peers = context_.peers();
  const std::string report = Report(peers);
  Reroute();
  for (const kv::NodeId peer : peers) context_.transport->Send(peer, kv::Urgency::kUrgent, report);
}

std::string Relay::Report(const std::vector<kv::NodeId>& peers) {
  const int64_t now_ns = context_.clock->MonotonicNs();
  ByteWriter w = NewRelayFrame(kLinkReportFrame);
  absl::MutexLock lock(&mu_);
  std::erase_if(links_,
                [&peers](const auto& link) { return std::ranges::count(peers, link.first) == 0; });
  for (const kv::NodeId peer : peers) {
    const auto [entry, is_new] = links_.try_emplace(peer);
    Link& link = entry->second;
    if (is_new) link.confirmed_ns = now_ns;
    if (!link.heard_ns.has_value() || now_ns - *link.heard_ns > kLinkFreshNs) continue;
    w.Varint(peer.value());
    w.U8(link.is_up && now_ns - link.confirmed_ns <= kLinkFreshNs ? 1 : 0);
  }
  return w.Take();
}

bool Relay::OnReport(kv::NodeId from, std::string_view body) {
  ByteReader in(body);
  bool hears_self = false;
  std::set<kv::NodeId> reaches;
  while (!in.empty()) {
    kv::NodeId node;
    uint8_t both_ways = 0;
    if (!ReadRelayedNode(&in, &node) || !in.U8(&both_ways)) return false;
    hears_self = hears_self || node == context_.self;
    if (both_ways != 0) reaches.insert(node);
  }
  {
    const int64_t now_ns = context_.clock->MonotonicNs();
    absl::MutexLock lock(&mu_);
    Link& link = links_[from];
    // A peer that has just come back needs time to hear this node.
    const bool is_back =
        !link.via.valid() && (!link.heard_ns.has_value() || now_ns - *link.heard_ns > kLinkFreshNs);
    link.heard_ns = now_ns;
    link.reaches = std::move(reaches);
    if (hears_self || is_back) link.confirmed_ns = now_ns;
    link.is_up = hears_self || (link.is_up && !is_back);
  }
  Reroute();
  return true;
}

void Relay::OnLost(kv::NodeId peer) {
  {
    absl::MutexLock lock(&mu_);
    const auto link = links_.find(peer);
    if (link != links_.end()) link->second.is_up = false;
  }
  // During a detour the reports still try the direct link, and nothing else is lost with them.
  if (!DetourTo(peer).valid()) lost_handler_(peer);
  Reroute();
}

bool Relay::IsInThirdRegion(kv::NodeId via, kv::NodeId to) const {
  const std::string region = context_.region_of(via);
  return region != context_.region_of(context_.self) && region != context_.region_of(to);
}

kv::NodeId Relay::FindDetour(kv::NodeId to, kv::NodeId current, int64_t now_ns) const {
  const auto rank = [&](kv::NodeId via) {
    return std::pair(!IsInThirdRegion(via, to), via == current);
  };
  kv::NodeId found;
  for (const auto& [peer, link] : links_) {
    const bool works = link.is_up && now_ns - link.confirmed_ns <= kLinkBrokenNs;
    if (!works || !link.reaches.contains(to)) continue;
    if (!found.valid() || rank(peer) > rank(found)) found = peer;
  }
  return found;
}

void Relay::Reroute() {
  std::vector<kv::NodeId> lost;
  {
    const int64_t now_ns = context_.clock->MonotonicNs();
    absl::MutexLock lock(&mu_);
    size_t detours = 0;
    for (auto& [peer, link] : links_) {
      const bool is_broken = now_ns - link.confirmed_ns > kLinkBrokenNs;
      const kv::NodeId via = is_broken ? FindDetour(peer, link.via, now_ns) : kv::NodeId();
      detours += via.valid() ? 1 : 0;
      const kv::NodeId before = std::exchange(link.via, via);
      if (via == before) continue;
      context_.on_detour(peer, via);
      if (is_broken && before.valid()) lost.push_back(peer);
      if (via.valid()) {
        link.bulk_from_ns = now_ns + (IsInThirdRegion(via, peer) ? kDetourNoticeNs : 0);
        LOG_WARN("relay: a link is broken, frames take a detour peer=n{} via=n{}", peer.value(),
                 via.value());
      } else {
        LOG_INFO("relay: a detour ends peer=n{}", peer.value());
      }
    }
    detours_ = detours;
  }
  for (const kv::NodeId peer : lost) lost_handler_(peer);
}

}  // namespace steno::server
