#include "kv/range/leases/check_read.h"

#include <string>

#include "kv/range/key_bounds.h"

namespace steno::range {

kv::NodeId LeaderNode(const ReplicaParts& parts) {
  const raft::ReplicaId next = parts.raft.transferee();
  const ReplicaDescriptor* leader =
      parts.state.descriptor().Find(next.valid() ? next : parts.raft.leader());
  return leader == nullptr || leader->id == parts.raft.id() ? kv::NodeId() : leader->node;
}

std::optional<kv::Refusal> CheckRead(const ReplicaParts& parts, kv::Timestamp ts) {
  if (parts.raft.role() != raft::Role::kLeader) return kv::NotLeaseholder{LeaderNode(parts)};
  if (const absl::Status status = parts.host().CheckServing(); !status.ok()) {
    return kv::Unavailable{std::string(status.message())};
  }
  if (!parts.lease.Serves()) return kv::NotLeaseholder{LeaderNode(parts)};
  if (parts.state.descriptor().frozen.has_value()) {
    return kv::Unavailable{"the range is being merged"};
  }
  if (ts > parts.lease.Until()) {
    return kv::Unavailable{"the lease does not reach the transaction's timestamp yet"};
  }
  return std::nullopt;
}

std::optional<kv::Refusal> CheckRead(const ReplicaParts& parts, const kv::BatchRequest& request) {
  if (auto refusal = CheckRead(parts, request.txn.read_ts)) return refusal;
  const kv::Span& span = parts.state.descriptor().span;
  if (HoldsAllKeys(span)) return std::nullopt;
  if (KeyBounds(request).Within(span)) return std::nullopt;
  return kv::WrongRange{};  // RequestPath::Respond adds the right ones
}

}  // namespace steno::range
