#include "kv/store/policies/load_balancer.h"

#include <algorithm>
#include <map>
#include <utility>
#include <variant>
#include <vector>

#include "kv/api/keys.h"
#include "kv/api/request_info.h"
#include "kv/cluster/leader_spread.h"

namespace steno::store {
namespace {

// Between two transfers, so that the other nodes hear what this one leads.
constexpr int64_t kHandOverPauseNs = 3'000'000'000;
// After the transfer of a range whose load exceeds so many thousandths of a core, the pause lasts
// until its new leader has measured it.
constexpr uint32_t kLoadToTell = 10;
constexpr int64_t kLoadPauseNs = 15'000'000'000;
// Ranges that are transferred at once. Each is unavailable for some milliseconds.
constexpr size_t kHandOversMin = 8;
constexpr size_t kHandOversMax = 64;
// Until the load of a range that is no longer used has been measured as zero.
constexpr int64_t kInUseNs = 30'000'000'000;
// A pass that finds nothing to transfer is followed by a pause of so much for each replica.
constexpr int64_t kPausePerReplicaNs = 2'000'000;
// Entries that a new leader may lack.
constexpr uint64_t kLagMax = 64;
// Sampled requests before a range follows its clients, and before it stays with them. The latter
// are fewer, because they must arrive within kHandOverPauseNs of the range.
constexpr uint32_t kRequestsToFollow = 48;
constexpr uint32_t kRequestsToStay = 3;

// A node with a full disk could lead, but would refuse writes and give the lease back.
// One with a slow disk would leave the range without a leader until another node is elected.
bool WantsLeases(const PeerStatus& peer) {
  return peer.MayLead() && peer.CanTakeWrites() && !peer.disk_slow;
}

bool IsCommit(const kv::Request& request) {
  return std::holds_alternative<kv::CommitRequest>(request) ||
         std::holds_alternative<kv::StageRequest>(request);
}

// The nodes of the voters that are live and up to date. Every rule of kv/cluster/leader_spread.h
// chooses among these, so this is the place to restrict where a lease may go.
std::vector<kv::NodeId> TransferTargets(const range::RangeView& view, int64_t now_ns) {
  std::vector<kv::NodeId> nodes;
  for (const range::ReplicaDescriptor& other : view.descriptor->replicas) {
    const range::FollowerView* const follower = view.Follower(other.id);
    if (!other.is_voter() || follower == nullptr || !follower->IsLive(now_ns)) continue;
    if (!follower->lags && follower->match + kLagMax >= view.commit) nodes.push_back(other.node);
  }
  return nodes;
}

}  // namespace

LoadBalancer::LoadBalancer(const StoreParts& parts)
    : parts_(parts),
      split_queue_(
          {.engine = parts.options.engine,
           .clock = &parts.options.clock->clock(),
           .collector = parts.options.collector,
           .post = [this](Work work) { parts_.strand.Post(std::move(work)); },
           .max_bytes = parts.options.range_max_bytes,
           .may_split =
               [this] { return parts_.options.features->Has(kv::Feature::kSeveralRanges); },
           .has_others = [this] { return HasOtherLeaders(); },
           .split = parts.options.split}),
      companions_(parts.options.node) {}

void LoadBalancer::Note(const kv::BatchRequest& request, kv::NodeId gateway) {
  absl::MutexLock lock(&shards_mu_);
  split_queue_.Note(request);
  used_ns_[request.range] = parts_.NowNs();
  const bool writes =
      std::ranges::any_of(request.requests, [](const auto& r) { return kv::InfoOf(r).writes; });
  gateways_.Note(request.range, gateway, writes);
  if (!writes) usage_.NoteReads(request.range, gateway, SplitQueue::kSampledOf);
}

void LoadBalancer::NoteCommit(const kv::BatchRequest& request, kv::NodeId gateway) {
  if (request.requests.empty() || !IsCommit(request.requests[0])) return;
  const int64_t now_ns = parts_.NowNs();
  usage_.NoteCommit(request.range, gateway, now_ns);
  if (gateway == parts_.options.node) usage_.NoteSent(request.range, now_ns);
  absl::MutexLock lock(&shards_mu_);
  partners_.Note(request.range, request.anchor, now_ns);
  companions_.Note(request.range, request.companions, now_ns);
}

void LoadBalancer::NoteSent(const kv::BatchRequest& request) {
  for (size_t i = 0; i < request.requests.size(); ++i) {
    if (!IsCommit(request.requests[i])) continue;
    usage_.NoteSent(request.ranges.empty() ? request.range : request.ranges[i], parts_.NowNs());
  }
}

void LoadBalancer::Spent(kv::RangeId range, int64_t ns) {
  absl::MutexLock lock(&shards_mu_);
  split_queue_.Spent(range, ns);
}

void LoadBalancer::Tick(const range::Replica& replica) {
  split_queue_.Tick(replica);
  gateways_.Tick(replica.range(), parts_.NowNs());
}

void LoadBalancer::Forget(kv::RangeId range) {
  split_queue_.Forget(range);
  gateways_.Forget(range);
  partners_.Forget(range);
  companions_.Forget(range);
  usage_.Forget(range);
  family_gateways_.erase(range);
}

std::vector<kv::RangeId> LoadBalancer::RangesInUse() {
  const int64_t now_ns = parts_.NowNs();
  std::erase_if(used_ns_, [now_ns](const auto& used) { return now_ns - used.second > kInUseNs; });
  std::vector<kv::RangeId> ranges;
  ranges.reserve(used_ns_.size() + 1);
  for (const auto& [range, used_ns] : used_ns_) ranges.push_back(range);
  if (const auto due = split_queue_.next_due()) ranges.push_back(*due);
  return ranges;
}

kv::NodeId LoadBalancer::PreferredNodeOf(kv::RangeId range) const {
  if (const auto gateway = gateways_.Main(range, kRequestsToFollow)) return gateway->node;
  if (const auto it = family_gateways_.find(range); it != family_gateways_.end()) return it->second;
  return partners_.Of(range, parts_.NowNs()).value_or(cluster::Partner()).node;
}

bool LoadBalancer::HasOtherLeaders() const {
  return std::ranges::any_of(parts_.options.messenger->Peers(), [](const auto& peer) {
    return WantsLeases(peer.second) && peer.second.has_several_ranges;
  });
}

std::optional<cluster::Gateway> LoadBalancer::GatewayOf(kv::RangeId range) const {
  const std::optional<cluster::Gateway> gateway = gateways_.Main(range, kRequestsToStay);
  const bool stays = gateway.has_value() && gateway->node == parts_.options.node;
  return stays ? gateway : gateways_.Main(range, kRequestsToFollow);
}

void LoadBalancer::PauseTransfers() {
  absl::MutexLock lock(&shards_mu_);
  next_transfer_ns_ = std::max(next_transfer_ns_, parts_.NowNs() + kHandOverPauseNs);
}

void LoadBalancer::LeaveFullDisk(range::Replica* replica) {
  if (!parts_.health.disk_space().full() || !replica->ServesNow()) return;
  const std::map<kv::NodeId, PeerStatus> peers = parts_.options.messenger->Peers();
  replica->GiveLeadershipAway([&peers](kv::NodeId node) {
    const auto it = peers.find(node);
    return it != peers.end() && it->second.CanTakeWrites();
  });
}

void LoadBalancer::SpreadLeaders(absl::FunctionRef<void(kv::RangeId)> sync) {
  const int64_t now_ns = parts_.NowNs();
  usage_.Expire(now_ns);
  if (parts_.replicas.all().size() < 2 || parts_.health.draining() || now_ns < next_transfer_ns_)
    return;
  std::map<kv::NodeId, cluster::Share> shares;
  for (const auto& [peer, status] : parts_.options.messenger->Peers()) {
    // Each of its silences would cost the ranges that it leads a failover.
    if (now_ns < status.flaps_until_ns) continue;
    if (WantsLeases(status) && status.leads.has_value()) shares[peer] = *status.leads;
  }
  std::vector<cluster::LedRange> led;
  for (range::Replica* replica : parts_.replicas.all()) {
    const kv::RangeId range = replica->range();
    sync(range);
    const range::RangeView view = replica->View();
    if (view.transfers_leadership) return;
    // A transfer would restart the snapshot of a move.
    if (!replica->ServesNow() || view.joint || replica->descriptor().FindLearner()) continue;
    led.push_back({.id = range,
                   .index = kv::Key(kv::keys::IndexPrefixOf(replica->descriptor().span.start)),
                   .load = split_queue_.LoadOf(range),
                   .others = TransferTargets(view, now_ns),
                   .gateway = GatewayOf(range),
                   .partner = partners_.Of(range, now_ns),
                   .companions = companions_.Of(range, now_ns),
                   .use = usage_.Of(range)});
  }
  cluster::FindGatewaysOfFamilies(parts_.options.node, &led);
  family_gateways_.clear();
  for (const cluster::LedRange& range : led) {
    // A few sampled requests keep a lease here, but are no reason to keep the replica.
    const bool is_by_use = range.gateway.has_value() && !GatewayOf(range.id).has_value();
    if (is_by_use) family_gateways_[range.id] = range.gateway->node;
  }
  const size_t transfers_max = std::clamp(led.size() / 8, kHandOversMin, kHandOversMax);
  for (const size_t before = led.size(); before - led.size() < transfers_max;) {
    const auto next = cluster::NextHandOver(led, shares);
    if (!next.has_value()) {
      const int64_t pause_ns = std::ssize(parts_.replicas.all()) * kPausePerReplicaNs;
      next_transfer_ns_ = std::max(next_transfer_ns_, now_ns + pause_ns);
      return;
    }
    Transfer(*next, &led, &shares[next->to]);
  }
}

void LoadBalancer::Transfer(const cluster::HandOver& next, std::vector<cluster::LedRange>* led,
                            cluster::Share* taker) {
  std::vector<kv::RangeId> ranges = {next.range};
  ranges.insert(ranges.end(), next.with.begin(), next.with.end());
  uint32_t load = 0;
  for (const kv::RangeId id : ranges) {
    parts_.replicas.Find(id)->GiveLeadershipAway([&](kv::NodeId node) { return node == next.to; });
    const auto given = std::ranges::find(*led, id, &cluster::LedRange::id);
    load += given->load;
    led->erase(given);
    for (cluster::LedRange& range : *led) {
      if (range.partner.has_value() && range.partner->range == id) range.partner->node = next.to;
    }
  }
  taker->ranges += static_cast<uint32_t>(ranges.size());
  taker->load += load;
  PauseTransfers();
  if (load > kLoadToTell) next_transfer_ns_ = parts_.NowNs() + kLoadPauseNs;
}

}  // namespace steno::store
