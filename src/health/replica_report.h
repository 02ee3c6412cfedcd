// What a node reports of each of its replicas, so that any node can assess the cluster. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "kv/range/descriptor.h"

namespace steno::health {

struct ReplicaReport {
  // It has no replicas while the replica waits for a snapshot.
  range::RangeDescriptor descriptor;
  bool leader = false;
  bool serves = false;
  // Only the leader knows how many voters are up to date, and how many there should be.
  uint32_t voters_current = 0;
  uint32_t voters_wanted = 0;

  friend bool operator==(const ReplicaReport&, const ReplicaReport&) = default;
};

std::string EncodeReplicaReports(const std::vector<ReplicaReport>& reports);
// Returns nullopt if the bytes are corrupt or of an unknown version.
std::optional<std::vector<ReplicaReport>> DecodeReplicaReports(std::string_view bytes);

}  // namespace steno::health
