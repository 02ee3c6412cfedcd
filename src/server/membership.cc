#include "server/membership.h"

#include <algorithm>
#include <set>
#include <utility>

#include "absl/strings/str_cat.h"
#include "base/log.h"
#include "base/status_macros.h"
#include "net/tcp/address.h"
#include "net/tcp/name_lookup.h"
#include "runtime/clock.h"
#include "server/upgrade_guards.h"

namespace steno::server {
namespace {

// What to call for a name of --join: each of its addresses, or the name, where it has one at most.
std::vector<std::string> AddressesOf(const std::string& join) {
  const auto parsed = tcp::ParseHostPort(join);
  if (!parsed.ok()) return {join};
  const auto resolved = tcp::NameLookup(parsed->host).Wait();
  if (!resolved.ok() || resolved->addresses.size() < 2) return {join};
  std::vector<std::string> out;
  for (const std::string& host : resolved->addresses) {
    out.push_back(tcp::FormatHostPort(host, parsed->port));
  }
  return out;
}

// gRPC looks a name up for each new connection, and those lookups can queue behind a slow one. So
// it gets the name only if that has just been resolved in time.
absl::StatusOr<std::unique_ptr<rpc::AdminClient>> ClientFor(const std::string& address,
                                                            int64_t timeout_ms,
                                                            const rpc::Certificates& certificates) {
  ASSIGN_OR_RETURN(const tcp::HostPort parsed, tcp::ParseHostPort(address));
  ASSIGN_OR_RETURN(const tcp::Resolved resolved, tcp::NameLookup(parsed.host).Wait());
  const std::string target = resolved.is_remembered && !resolved.addresses.empty()
                                 ? tcp::FormatHostPort(resolved.addresses[0], parsed.port)
                                 : address;
  return std::make_unique<rpc::AdminClient>(target, timeout_ms, certificates);
}

// About ten minutes.
constexpr int kFormerPeerRounds = 600;
constexpr int64_t kPatienceNs = 10'000'000'000;
// A handshake with certificates takes both nodes milliseconds. But names and certificates change,
// and are looked at for new connections only.
constexpr int64_t kLineNs = 60'000'000'000;

}  // namespace

Membership::Membership(std::vector<std::string> join, rpc::Certificates certificates,
                       Callbacks callbacks)
    : join_(std::move(join)),
      certificates_(std::move(certificates)),
      callbacks_(std::move(callbacks)) {}

Membership::~Membership() {
  Stop();
}

void Membership::Start() {
  thread_ = std::thread([this] { Loop(); });
}

void Membership::Stop() {
  stop_.Set();
  if (thread_.joinable()) thread_.join();
}

void Membership::SetSelf(const std::string& cluster_id, rpc::NodeAddress self, PeerFile file) {
  former_ = saved_ = peer_file_.emplace(std::move(file)).Read();
  absl::MutexLock lock(&mu_);
  cluster_id_ = cluster_id;
  book_.SetSelf(std::move(self));
}

uint32_t Membership::ExpectedNodes() const {
  absl::MutexLock lock(&mu_);
  std::set<std::string> unmet(join_.begin(), join_.end());
  for (const std::string& name : met_) unmet.erase(name);
  size_t known = 0;
  for (const auto& [node, address] : book_.Members()) {
    unmet.erase(address.rpc);
    ++known;
  }
  return static_cast<uint32_t>(std::max<size_t>(known + unmet.size(), 1));
}

void Membership::Loop() {
  int64_t interval_ms;
  int rounds = 0;
  do {
    bool member;
    {
      absl::MutexLock lock(&mu_);
      member = !cluster_id_.empty();
    }
    if (member) {
      Gossip();
    } else {
      TryJoin();
    }
    const bool missing = !member || Known().size() < ExpectedNodes();
    interval_ms = missing && rounds++ < kFormingRounds ? kFormingIntervalMs : kIntervalMs;
  } while (!stop_.WaitMs(interval_ms));
  lines_.clear();
}

void Membership::TryJoin() {
  for (const std::string& name : join_) {
    for (const std::string& address : AddressesOf(name)) {
      if (stop_.WaitMs(0)) return;
      const auto client = ClientFor(address, 5 * kCallTimeoutMs, certificates_);
      const auto unfit =
          client.ok() ? WhyNotJoin(client->get()) : absl::StatusOr<std::string>(client.status());
      if (unfit.ok() && !unfit->empty()) return callbacks_.on_unfit(*unfit);
      const auto identity =
          unfit.ok() ? (*client)->Join() : absl::StatusOr<rpc::Identity>(unfit.status());
      LogAnswer(address, identity.status());
      if (!identity.ok()) continue;
      bool taken;
      {
        absl::MutexLock lock(&mu_);
        taken = cluster_id_.empty();  // `steno init` may have come first
      }
      if (taken) callbacks_.on_joined(*identity);
      return;
    }
  }
}

void Membership::Gossip() {
  const int64_t now_ns = SystemClock().MonotonicNs();
  std::erase_if(lines_, [=](const auto& line) { return now_ns - line.second.since_ns > kLineNs; });
  std::set<std::string> peers;
  std::set<std::string> known;
  {
    absl::MutexLock lock(&mu_);
    for (const auto& [node, address] : book_.Members()) {
      known.insert(address.rpc);
      if (node != book_.self()) peers.insert(address.rpc);
    }
  }
  for (const std::string& address : peers) GossipWith(address);
  for (const std::string& name : join_) {
    if (known.contains(name)) continue;
    bool met = false;
    for (const std::string& address : AddressesOf(name)) {
      met = known.contains(address) || GossipWith(address) || met;
    }
    if (!met) continue;
    absl::MutexLock lock(&mu_);
    met_.insert(name);
  }
  GossipWithFormerPeers(peers);
}

void Membership::GossipWithFormerPeers(const std::set<std::string>& peers) {
  {
    absl::MutexLock lock(&mu_);
    for (const rpc::NodeAddress& entry : book_.Entries()) former_.erase(entry.rpc);
  }
  // A node that returns later will call this node.
  if (!peers.empty() && !former_.empty() && ++rounds_with_peers_ > kFormerPeerRounds) {
    former_.clear();
  }
  for (const std::string& address : former_) {
    if (std::ranges::find(join_, address) == join_.end()) GossipWith(address);
  }
  std::set<std::string> addresses = former_;
  {
    absl::MutexLock lock(&mu_);
    for (const auto& [node, address] : book_.Members()) {
      if (node != book_.self()) addresses.insert(address.rpc);
    }
  }
  if (addresses == saved_ || !peer_file_.has_value()) return;
  saved_ = std::move(addresses);
  const absl::Status written = peer_file_->Write(saved_);
  if (!written.ok()) LOG_WARN("membership: cannot save the peers error={}", written.ToString());
}

bool Membership::GossipWith(const std::string& address) {
  if (stop_.WaitMs(0)) return false;
  if (!lines_.contains(address)) {
    auto client = ClientFor(address, kCallTimeoutMs, certificates_);
    if (!client.ok()) {
      LogAnswer(address, client.status());
      return false;
    }
    lines_[address] = {*std::move(client), SystemClock().MonotonicNs()};
  }
  const absl::StatusOr<rpc::GossipReport> report = lines_[address].client->Gossip(Report());
  // gRPC would wait longer and longer before it connects again.
  if (!report.ok()) lines_.erase(address);
  LogAnswer(address, report.status());
  if (report.ok()) Merge(report->known);
  return report.ok();
}

// Tells the log when an address gets into trouble, and when it is out of it.
void Membership::LogAnswer(const std::string& address, const absl::Status& status) {
  if (status.ok()) {
    const auto trouble = troubles_.extract(address);
    if (!trouble.empty() && trouble.mapped().logged) {
      LOG_INFO("membership: a node answers peer={}", address);
    }
    return;
  }
  const bool stranger = absl::IsFailedPrecondition(status);
  const int64_t now_ns = SystemClock().MonotonicNs();
  Trouble& trouble = troubles_.try_emplace(address, Trouble{.since_ns = now_ns}).first->second;
  if (!stranger && now_ns - trouble.since_ns < kPatienceNs) return;  // nodes start one by one
  if (trouble.logged && trouble.stranger == stranger) return;
  trouble.logged = true;
  trouble.stranger = stranger;
  LOG_WARN("membership: {} peer={} error={}",
           stranger ? "a node of another cluster, check --store and --join"
                    : "still no answer from a member of the cluster",
           address, std::string(status.message()));
}

rpc::GossipReport Membership::Report() const {
  absl::MutexLock lock(&mu_);
  return {.cluster_id = cluster_id_, .known = book_.Entries()};
}

void Membership::Merge(const std::vector<rpc::NodeAddress>& addresses) {
  std::vector<rpc::NodeAddress> news;
  {
    absl::MutexLock lock(&mu_);
    news = book_.Merge(addresses);
  }
  for (const rpc::NodeAddress& address : news) {
    if (address.decommissioned) {
      LOG_INFO("membership: decommissioned node={}", address.node.value());
      callbacks_.on_forgotten(address.node);
      continue;
    }
    LOG_INFO("membership: peer node={} rpc={} sql={}", address.node.value(), address.rpc,
             address.sql);
    callbacks_.on_peer(address);
  }
}

absl::StatusOr<rpc::GossipReport> Membership::OnGossip(const rpc::GossipReport& theirs) {
  {
    absl::MutexLock lock(&mu_);
    if (cluster_id_.empty()) return absl::UnavailableError("this node belongs to no cluster yet");
    if (theirs.cluster_id != cluster_id_) {
      return absl::FailedPreconditionError(absl::StrCat(
          "this node belongs to cluster ", cluster_id_, ", not to ", theirs.cluster_id));
    }
  }
  Merge(theirs.known);
  return Report();
}

std::map<kv::NodeId, rpc::NodeAddress> Membership::Known() const {
  absl::MutexLock lock(&mu_);
  return book_.Members();
}

void Membership::Decommission(kv::NodeId node) {
  std::optional<rpc::NodeAddress> tombstone;
  {
    absl::MutexLock lock(&mu_);
    tombstone = book_.Tombstone(node);
  }
  if (tombstone.has_value()) Merge({*tombstone});
}

}  // namespace steno::server
