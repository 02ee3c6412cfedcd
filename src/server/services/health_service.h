// Collects the replica reports of all nodes for health::Assess, and keeps the metrics of the result
// current. That needs no request to any range, so it works without a quorum. Thread-safe.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "base/metrics.h"
#include "health/health.h"
#include "health/placements.h"
#include "kv/store/range_status.h"
#include "runtime/task.h"

namespace steno::server {

class Node;

// The inquiry that AnswerReplicaQuestion answers.
inline constexpr char kReplicaQuestion[] = "\x97";

// The other nodes that are not decommissioned, and whether each answers. Gossip alone forgets a
// lost node once all others have restarted.
std::map<kv::NodeId, bool> LivenessOfMembers(Node* node);
Task<std::vector<store::RangeStatus>> RangeStatusesOf(Node* node);
Task<std::string> AnswerReplicaQuestion(Node* node);
// The health of the cluster as `node` sees it now. If it is null, all is unknown.
Task<health::ClusterHealth> AssessCluster(Node* node);
// Reads the catalog, but only if a named tablespace has a goal and range 1 is served.
Task<health::TablespaceNames> NameTablespaces(Node* node, const health::ClusterHealth* health);

class HealthMetrics {
 public:
  explicit HealthMetrics(metrics::Registry* registry);

  // Runs until the executor stops. `node` outlives that.
  Task<void> Watch(Node* node);

 private:
  void Publish(const health::ClusterHealth& health);

  metrics::Gauge* const unavailable_;
  metrics::Gauge* const under_replicated_;
  metrics::Gauge* const poorly_spread_;
  metrics::Gauge* const unknown_;
  std::map<kv::PlacementViolation::Kind, metrics::Gauge*> misplaced_;
};

}  // namespace steno::server
