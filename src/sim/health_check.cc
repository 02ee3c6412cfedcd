#include "sim/health_check.h"

#include <fmt/format.h>

#include "kv/api/cluster_settings.h"
#include "kv/api/keys.h"

namespace steno::sim {
namespace {

constexpr int64_t kServedLatelyNs = 3 * kNsPerSecond;
// A node notices within ten seconds that it cannot serve.
constexpr int64_t kHealthWrongNsMax = 20 * kNsPerSecond;

}  // namespace

// From the first range, which every statement needs.
Task<void> HealthCheck::Read(kv::Db* db, const SimScheduler* scheduler,
                             std::shared_ptr<Observed> node) {
  const std::unique_ptr<kv::Txn> txn = db->Begin({.label = "health check", .read_only = true});
  const auto read = co_await txn->Get(kv::keys::Setting(kv::kFormat.name), {});
  if (read.has_value()) node->served_ns = scheduler->now_ns();
  co_await txn->Rollback();
  node->is_reading = false;
}

std::vector<std::string> HealthCheck::Look() {
  std::vector<std::string> violations;
  const int64_t now_ns = scheduler_->now_ns();
  if (now_ns < next_look_ns_) return violations;
  next_look_ns_ = now_ns + kNsPerSecond;
  for (int n = 0; n < cluster_->size(); ++n) {
    if (!cluster_->running(n) || cluster_->paused(n)) {
      nodes_.erase(n);
      continue;
    }
    std::shared_ptr<Observed>& node = nodes_[n];
    if (node == nullptr || node->life != cluster_->life(n)) {
      node = std::make_shared<Observed>(Observed{.life = cluster_->life(n), .agreed_ns = now_ns});
    }
    const absl::Status health = cluster_->node(n).CheckHealth();
    const bool serves = now_ns - node->served_ns <= kServedLatelyNs;
    if (health.ok() == serves) node->agreed_ns = now_ns;
    if (now_ns - node->agreed_ns > kHealthWrongNsMax) {
      violations.push_back(fmt::format("n{} {} its clients, and its health is {}", n + 1,
                                       serves ? "serves" : "does not serve", health.ToString()));
    }
    ++cluster_->counters()[serves ? "health checks: served" : "health checks: not served"];
    if (node->is_reading) continue;
    node->is_reading = true;
    cluster_->SpawnClient(n, Read(cluster_->node(n).db(), scheduler_, node));
  }
  return violations;
}

}  // namespace steno::sim
