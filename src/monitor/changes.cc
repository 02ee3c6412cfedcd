#include "monitor/changes.h"

#include <fmt/format.h>

namespace steno::monitor {

std::vector<Event> FindChanges(const ClusterState& before, const ClusterState& after,
                               int64_t now_s) {
  std::map<std::string, std::vector<std::string>> by_kind;
  for (const auto& [id, range] : after.ranges) {
    const auto old = before.ranges.find(id);
    if (!range.leads || old == before.ranges.end()) continue;
    if (!old->second.leads || old->second.term != range.term) {
      by_kind["election"].push_back(fmt::format("r{} has a new leader", id));
    }
    if (old->second.replicas != range.replicas) {
      by_kind["move"].push_back(fmt::format("r{} is now on {}", id, range.replicas));
    }
    if (range.end_key < old->second.end_key)
      by_kind["split"].push_back(fmt::format("r{} was split", id));
    if (range.end_key > old->second.end_key)
      by_kind["merge"].push_back(fmt::format("r{} took in its neighbour", id));
  }
  std::vector<Event> events;
  for (auto& [kind, details] : by_kind) {
    constexpr size_t kNamedMax = 4;
    const size_t count = details.size();
    if (count > kNamedMax) {
      details.resize(kNamedMax);
      details.push_back(fmt::format("{} more", count - kNamedMax));
    }
    events.push_back({now_s, kind, fmt::format("{}", fmt::join(details, "; "))});
  }
  for (const auto& [peer, alive] : after.peers_alive) {
    const auto old = before.peers_alive.find(peer);
    if (old == before.peers_alive.end() || old->second == alive) continue;
    events.push_back({now_s, alive ? "node up" : "node down",
                      fmt::format("node {} is {}", peer, alive ? "reachable" : "unreachable")});
  }
  return events;
}

}  // namespace steno::monitor
