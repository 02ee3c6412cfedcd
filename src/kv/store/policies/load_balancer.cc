#include "kv/store/policies/load_balancer.h"

#include <algorithm>
#include <map>
#include <string>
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
// Sampled requests before a range follows its clients, and before it stays with them. The latter
// are fewer, because they must arrive within kHandOverPauseNs of the range.
constexpr uint32_t kRequestsToFollow = 48;
constexpr uint32_t kRequestsToStay = 3;
// Younger locks do not delay a transfer, because a busy range always has some.
constexpr int64_t kOldLockNs = 1'000'000'000;

// A node with a full disk could lead, but would refuse writes and give the lease back.
// One with a slow disk would leave the range without a leader until another node is elected.
bool WantsLeases(const PeerStatus& peer) {
  return peer.MayLead() && peer.CanTakeWrites() && !peer.declines_leases;
}

bool IsCommit(const kv::Request& request) {
  return std::holds_alternative<kv::CommitRequest>(request) ||
         std::holds_alternative<kv::StageRequest>(request);
}

// The nodes as a transfer that need not happen sees them.
class WillingNodes {
 public:
  explicit WillingNodes(const StoreParts& parts) : peers_(parts.options.messenger->Peers()) {
    const int64_t now_ns = parts.NowNs();
    nodes_[parts.options.node].region = kv::RegionOf(parts.options.locality);
    for (const auto& [peer, status] : peers_) {
      // Each of its silences would cost the ranges that it leads a failover. To a node with lossy
      // links all peers seem to flap, so it relies on their own reports.
      const bool is_steady = parts.health.impairment().sheds_leases()
                                 ? IsUnstrained(status)
                                 : now_ns >= status.flaps_until_ns;
      const bool is_willing = WantsLeases(status) && is_steady;
      nodes_[peer] = {.may_lead = is_willing,
                      .takes_writes = is_willing,
                      .region = status.region,
                      .slow_links = status.slow_links};
    }
  }

  range::LeaseNode operator()(kv::NodeId node) const {
    const auto found = nodes_.find(node);
    return found == nodes_.end() ? range::LeaseNode() : found->second;
  }
  // What the other nodes lead, if they are willing.
  std::map<kv::NodeId, cluster::Share> Shares() const {
    std::map<kv::NodeId, cluster::Share> shares;
    for (const auto& [peer, status] : peers_) {
      if (nodes_.at(peer).may_lead && status.leads.has_value()) shares[peer] = *status.leads;
    }
    return shares;
  }

 private:
  const std::map<kv::NodeId, PeerStatus> peers_;
  std::map<kv::NodeId, range::LeaseNode> nodes_;
};

// A transfer would restart the snapshot of a move.
bool MayTransferFreely(range::Replica* replica, const range::RangeView& view) {
  return replica->ServesNow() && !view.joint && replica->descriptor().FindLearner() == nullptr;
}

// Returns the target that leads the fewest ranges, and counts one more for it.
kv::NodeId AssignToLeastBusy(const std::vector<kv::NodeId>& targets,
                             std::map<kv::NodeId, cluster::Share>* shares) {
  const kv::NodeId to =
      std::ranges::min(targets, {}, [shares](kv::NodeId node) { return (*shares)[node].ranges; });
  ++(*shares)[to].ranges;
  return to;
}

}  // namespace

LoadBalancer::LoadBalancer(const StoreParts& parts)
    : parts_(parts),
      split_queue_({.engine = parts.options.engine,
                    .clock = &parts.options.clock->clock(),
                    .collector = parts.options.collector,
                    .post = [this](Work work) { parts_.strand.Post(std::move(work)); },
                    .max_bytes = parts.options.range_max_bytes,
                    .has_others = [this] { return HasOtherLeaders(); },
                    .split = parts.options.split}),
      partners_(parts.options.node),
      home_leases_(parts.options.tuning.home_stable_ns) {}

void LoadBalancer::Note(const kv::BatchRequest& request, kv::NodeId gateway) {
  absl::MutexLock lock(&shards_mu_);
  split_queue_.Note(request);
  used_ns_[request.range] = parts_.NowNs();
  const bool writes =
      std::ranges::any_of(request.requests, [](const auto& r) { return kv::InfoOf(r).writes; });
  gateways_.NoteSample(request.range, gateway, writes);
}

void LoadBalancer::NoteCommit(const kv::BatchRequest& request, kv::NodeId gateway) {
  if (request.requests.empty() || !IsCommit(request.requests[0])) return;
  const int64_t now_ns = parts_.NowNs();
  absl::MutexLock lock(&shards_mu_);
  gateways_.NoteCommit(request.range, gateway, now_ns);
  if (gateway == parts_.options.node) gateways_.NoteSent(request.range, now_ns);
  partners_.NoteCommit(request.range, request.anchor, request.companions, now_ns);
}

void LoadBalancer::NoteSent(const kv::BatchRequest& request) {
  for (size_t i = 0; i < request.requests.size(); ++i) {
    if (!IsCommit(request.requests[i])) continue;
    absl::MutexLock lock(&shards_mu_);
    gateways_.NoteSent(request.ranges.empty() ? request.range : request.ranges[i], parts_.NowNs());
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
  family_gateways_.erase(range);
}

void LoadBalancer::ForgetReplica(kv::RangeId range) {
  Forget(range);
  home_leases_.Forget(range);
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
  if (const auto gateway = gateways_.MainGateway(range, kRequestsToFollow)) return gateway->node;
  if (const auto it = family_gateways_.find(range); it != family_gateways_.end()) return it->second;
  return partners_.PartnerOf(range, parts_.NowNs()).value_or(cluster::Partner()).node;
}

bool LoadBalancer::HasOtherLeaders() const {
  return std::ranges::any_of(parts_.options.messenger->Peers(),
                             [](const auto& peer) { return WantsLeases(peer.second); });
}

std::optional<cluster::Gateway> LoadBalancer::GatewayOf(kv::RangeId range) const {
  const std::optional<cluster::Gateway> gateway = gateways_.MainGateway(range, kRequestsToStay);
  const bool stays = gateway.has_value() && gateway->node == parts_.options.node;
  return stays ? gateway : gateways_.MainGateway(range, kRequestsToFollow);
}

void LoadBalancer::PauseTransfers() {
  absl::MutexLock lock(&shards_mu_);
  next_transfer_ns_ = std::max(next_transfer_ns_, parts_.NowNs() + kHandOverPauseNs);
}

void LoadBalancer::LeaveFullDisk(range::Replica* replica) {
  if (!parts_.health.disk_space().full() || !replica->ServesNow()) return;
  replica->GiveLeadershipAway(range::TransferReason::kFullDisk);
}

void LoadBalancer::ReturnLeases(absl::FunctionRef<void(kv::RangeId)> sync,
                                absl::FunctionRef<void(kv::RangeId)> wake) {
  const int64_t now_ns = parts_.NowNs();
  std::optional<WillingNodes> nodes;
  std::map<kv::NodeId, cluster::Share> shares;
  size_t transfers = 0;
  for (range::Replica* replica : parts_.replicas.all()) {
    const kv::RangeId range = replica->range();
    if (replica->descriptor().goal.home.empty()) {
      home_leases_.Forget(range);
      continue;
    }
    if (!nodes.has_value()) shares = nodes.emplace(parts_).Shares();
    sync(range);
    const range::RangeView view = replica->View();
    const std::vector<kv::NodeId> targets = home_leases_.Observe(view, now_ns, *nodes);
    if (targets.empty() || transfers == kHandOversMax) continue;
    if (view.transfers_leadership || !MayTransferFreely(replica, view)) continue;
    const kv::NodeId to = AssignToLeastBusy(targets, &shares);
    // The transfer needs ticks if it has to recall read leases.
    wake(range);
    replica->GiveLeadershipAway(range::TransferReason::kReturnHome, to);
    home_leases_.NoteTransfer(range, now_ns);
    ++transfers;
  }
  if (transfers > 0) PauseTransfers();
}

void LoadBalancer::ShedLeases(absl::FunctionRef<void(kv::RangeId)> sync,
                              absl::FunctionRef<void(kv::RangeId)> wake) {
  const int64_t now_ns = parts_.NowNs();
  if (!parts_.health.impairment().sheds_leases() || now_ns < next_transfer_ns_) return;
  const WillingNodes nodes(parts_);
  std::map<kv::NodeId, cluster::Share> shares = nodes.Shares();
  size_t transfers = 0;
  for (range::Replica* replica : parts_.replicas.all()) {
    sync(replica->range());
    const range::RangeView view = replica->View();
    if (view.transfers_leadership || !MayTransferFreely(replica, view)) continue;
    const auto targets = range::LeaseTargets(view, range::TransferReason::kBalance, now_ns, nodes);
    if (targets.empty()) continue;
    wake(replica->range());
    replica->GiveLeadershipAway(range::TransferReason::kBalance,
                                AssignToLeastBusy(targets, &shares));
    if (++transfers == kHandOversMax) break;
  }
  if (transfers > 0) PauseTransfers();
}

std::optional<std::vector<cluster::LedRange>> LoadBalancer::LedRanges(
    absl::FunctionRef<void(kv::RangeId)> sync, range::LeaseNodeLookup node_of) {
  const int64_t now_ns = parts_.NowNs();
  std::vector<cluster::LedRange> led;
  for (range::Replica* replica : parts_.replicas.all()) {
    const kv::RangeId range = replica->range();
    sync(range);
    const range::RangeView view = replica->View();
    if (view.transfers_leadership) return std::nullopt;
    if (!MayTransferFreely(replica, view)) continue;
    led.push_back(
        {.id = range,
         .index = kv::Key(kv::keys::IndexPrefixOf(replica->descriptor().span.start)),
         .load = split_queue_.LoadOf(range),
         .others = range::LeaseTargets(view, range::TransferReason::kBalance, now_ns, node_of),
         .gateway = GatewayOf(range),
         .partner = partners_.PartnerOf(range, now_ns),
         .companions = partners_.CompanionsOf(range, now_ns),
         .has_old_locks = replica->HasLocksSince(now_ns - kOldLockNs)});
    absl::MutexLock lock(&shards_mu_);
    led.back().use = gateways_.UseOf(range);
  }
  cluster::FindGatewaysOfFamilies(parts_.options.node, &led);
  family_gateways_.clear();
  for (cluster::LedRange& range : led) {
    if (!range.gateway.has_value()) continue;
    const std::string& home = parts_.replicas.Find(range.id)->descriptor().goal.home;
    if (!home.empty() && node_of(range.gateway->node).region != home) {
      // The lease cannot follow these clients, so they must not keep it from being balanced.
      range.gateway.reset();
    } else if (!GatewayOf(range.id).has_value()) {
      // A few sampled requests keep a lease here, but are no reason to keep the replica.
      family_gateways_[range.id] = range.gateway->node;
    }
  }
  return led;
}

void LoadBalancer::SpreadLeaders(absl::FunctionRef<void(kv::RangeId)> sync) {
  const int64_t now_ns = parts_.NowNs();
  {
    absl::MutexLock lock(&shards_mu_);
    gateways_.Expire(now_ns);
  }
  if (parts_.replicas.all().size() < 2 || parts_.health.draining() || now_ns < next_transfer_ns_)
    return;
  const WillingNodes nodes(parts_);
  std::optional<std::vector<cluster::LedRange>> found = LedRanges(sync, nodes);
  if (!found.has_value()) return;
  std::vector<cluster::LedRange>& led = *found;
  std::map<kv::NodeId, cluster::Share> shares = nodes.Shares();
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
    parts_.replicas.Find(id)->GiveLeadershipAway(range::TransferReason::kBalance, next.to);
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
