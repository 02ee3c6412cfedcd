#include "sim/operator.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "kv/api/keys.h"
#include "kv/cluster/placement.h"
#include "kv/storage/mvcc_key.h"

namespace steno::sim {
namespace {

// With fewer nodes, an audit cannot tell which replica is corrupt.
constexpr size_t kAuditNodesMin = 3;

constexpr int kMachinesMax = 9;

// Nobody waits for the outcome of these.
Task<void> TryDecommission(server::NodeRegistry* registry, kv::NodeId node,
                           int64_t cancel_after_ns) {
  (void)co_await registry->SetDecommissioning(node, true);
  if (cancel_after_ns == 0) co_return;
  co_await Sleep(cancel_after_ns);
  (void)co_await registry->SetDecommissioning(node, false);
}

Task<void> TryUnsplit(kv::Db* db, std::vector<kv::Key> keys) {
  (void)co_await kv::WriteBoundaryRecords(db, std::move(keys), /*kept=*/false);
}

}  // namespace

std::vector<kv::Key> RowsOf(const storage::Engine& engine) {
  std::vector<kv::Key> rows;
  const auto it = engine.NewIterator(storage::Cf::kData, {});
  for (it->Seek(storage::MvccBound(kv::Key(1, kv::keys::kTablePrefix))); it->Valid(); it->Next()) {
    const kv::KeyView key = storage::MvccUserKey(it->key());
    if (rows.empty() || rows.back() != key) rows.emplace_back(key);
  }
  return rows;
}

int64_t CountVersions(const storage::Engine& engine, const kv::Span& span) {
  const std::string lower = storage::MvccBound(span.start);
  const std::string upper = storage::MvccBound(span.end);
  const auto it = engine.NewIterator(storage::Cf::kData, {.lower = lower, .upper = upper});
  int64_t count = 0;
  for (it->Seek(lower); it->Valid(); it->Next()) ++count;
  return count;
}

int Operator::AnyRunning() {
  const auto n = static_cast<int>(rng_.Below(static_cast<uint64_t>(cluster_->size())));
  return cluster_->running(n) ? n : -1;
}

std::string Operator::Join() {
  if (cluster_->size() >= kMachinesMax) return "";
  ++cluster_->counters()["nodes added"];
  cluster_->AddMachine();
  return fmt::format("n{} joins", cluster_->size());
}

std::string Operator::Decommission() {
  std::vector<int> staying = cluster_->members();
  std::erase_if(staying, [this](int n) { return leaving_.contains(n); });
  const int gateway = AnyRunning();
  if (gateway < 0 || std::ssize(staying) <= cluster::kReplicationFactor) return "";
  if (KeepsNodesForAudit()) return "";
  const int victim = staying[rng_.Below(staying.size())];
  leaving_.insert(victim);
  const int64_t cancel_ns = rng_.Chance(1, 4) ? rng_.Between(1, 3'000) * kNsPerMs : 0;
  cluster_->SpawnClient(gateway, TryDecommission(&cluster_->node(gateway).registry(),
                                                 SimCluster::id(victim), cancel_ns));
  return fmt::format("decommission n{}{}", victim + 1, cancel_ns == 0 ? "" : ", and cancel it");
}

std::string Operator::Unsplit() {
  const int n = AnyRunning();
  if (n < 0) return "";
  std::vector<kv::Key> keys;
  for (const store::RangeStatus& status : cluster_->Statuses(n)) {
    if (rng_.Chance(1, 2)) keys.push_back(status.descriptor.span.start);
  }
  std::string what = fmt::format("unsplit {} boundaries through n{}", keys.size(), n + 1);
  cluster_->SpawnClient(n, TryUnsplit(cluster_->node(n).db(), std::move(keys)));
  return what;
}

std::string Operator::Corrupt() {
  // Two corrupt replicas of a range would leave no majority.
  const int n = AnyRunning();
  if (n < 0 || has_corrupted_ || cluster_->members().size() < kAuditNodesMin) return "";
  const bool has_shrunk = !leaving_.empty() || std::ssize(cluster_->members()) < cluster_->size();
  if (has_shrunk && cluster_->options().regions) return "";
  for (const store::RangeStatus& status : cluster_->Statuses(n)) {
    // A leader would pass it on with a snapshot.
    if (status.leader || status.voters < 3 || !rng_.Chance(1, 2)) continue;
    has_corrupted_ = true;
    cluster_->Corrupt(n, status.descriptor.span.start + "corrupt");
    return fmt::format("corrupt r{} on n{}", status.range.value(), n + 1);
  }
  return "";
}

bool Operator::CanLose(const std::set<int>& nodes) const {
  if (has_corrupted_ && cluster_->members().size() < nodes.size() + kAuditNodesMin) return false;
  if (KeepsNodesForAudit()) return false;
  const auto is_gone = [&](const range::ReplicaDescriptor& replica) {
    const int n = SimCluster::machine(replica.node);
    return !replica.non_voter && (nodes.contains(n) || cluster_->lost(n));
  };
  int staying = 0;
  for (const int n : cluster_->members()) {
    if (!cluster_->running(n)) return false;
    staying += nodes.contains(n) || leaving_.contains(n) ? 0 : 1;
    bool has_replica = false;
    for (const store::RangeStatus& status : cluster_->Statuses(n)) {
      has_replica = true;
      // A change that is in flight, or ordered, may take one voter away.
      const auto gone = std::ranges::count_if(status.descriptor.replicas, is_gone);
      if (status.voters < 3 || (gone > 0 && 2 * gone >= status.voters)) return false;
      if (cluster::IsMoving(status.descriptor)) return false;
      // Without that goal, five voters are about to become three, which may include both.
      const bool stays_at_five = status.descriptor.goal.survive == kv::Survive::kRegion;
      if (gone > 1 && !stays_at_five && cluster_->options().regions) return false;
    }
    if (!has_replica && n < 3 && cluster_->size() == 3) return false;
  }
  return staying >= (leaving_.empty() ? 2 : 3);
}

}  // namespace steno::sim
