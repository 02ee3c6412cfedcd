// NodeFeatures: ClusterFeatures as one node sees them.
//
// The finalized cluster format decides first: once it includes a feature, no older node can be
// left, so it does not matter which peers are reachable. Before that, some features depend on what
// the peers have announced.
#pragma once

#include <cstdint>
#include <map>

#include "kv/api/cluster_features.h"
#include "kv/api/cluster_settings.h"
#include "kv/store/messenger.h"

namespace steno::store {

// Returns whether a cluster that is not finalized for `feature` may use it already.
bool PeersAllow(kv::Feature feature, const std::map<kv::NodeId, PeerStatus>& peers);

class NodeFeatures final : public kv::ClusterFeatures {
 public:
  // Both outlive this object.
  NodeFeatures(const kv::ClusterSettings* settings, const Messenger* messenger)
      : settings_(settings), messenger_(messenger) {}

  bool Has(kv::Feature feature) const override;

 private:
  const kv::ClusterSettings* const settings_;
  const Messenger* const messenger_;
};

}  // namespace steno::store
