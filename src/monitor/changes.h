// Derives events from successive views of a node's ranges and peers. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "monitor/history.h"

namespace steno::monitor {

struct ClusterState {
  struct Range {
    bool leads = false;
    uint64_t term = 0;
    std::string end_key;
    std::string replicas;  // "n1 n2 n4(learner)"
  };
  std::map<uint64_t, Range> ranges;
  std::map<uint32_t, bool> peers_alive;
};

// Only the leader of a range reports its changes, so that the cluster has each event once.
std::vector<Event> FindChanges(const ClusterState& before, const ClusterState& after,
                               int64_t now_s);

}  // namespace steno::monitor
