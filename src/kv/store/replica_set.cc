#include "kv/store/replica_set.h"

#include <algorithm>

#include "base/check.h"
#include "kv/range/key_bounds.h"

namespace steno::store {

RangePhase RangeRecord::phase() const {
  if (starting != nullptr) return RangePhase::kStarting;
  if (replica == nullptr) return awaits_split ? RangePhase::kAwaitingSplit : RangePhase::kAbsent;
  if (installing.has_value()) return RangePhase::kInstallingSnapshot;
  return replica->initialized() ? RangePhase::kActive : RangePhase::kUninitialized;
}

range::Replica* ReplicaSet::Find(kv::RangeId range) const {
  const auto it = records_.find(range);
  return it == records_.end() ? nullptr : it->second.replica.get();
}

range::Replica* ReplicaSet::Find(ReplicaHandle handle) const {
  const auto it = records_.find(handle.range);
  const bool same = it != records_.end() && it->second.serial == handle.serial;
  return same ? it->second.replica.get() : nullptr;
}

RangePhase ReplicaSet::PhaseOf(kv::RangeId range) const {
  const auto it = records_.find(range);
  return it == records_.end() ? RangePhase::kAbsent : it->second.phase();
}

bool ReplicaSet::AnyRecord(absl::FunctionRef<bool(kv::RangeId, const RangeRecord&)> matches) const {
  return std::ranges::any_of(
      records_, [matches](const auto& entry) { return matches(entry.first, entry.second); });
}

range::Replica* ReplicaSet::Add(ReplicaHandle handle, std::unique_ptr<range::ReplicaHost> host,
                                std::unique_ptr<range::Replica> replica) {
  RangeRecord& record = records_[handle.range];
  CHECK(record.replica == nullptr) << "range " << handle.range << " has a replica already";
  record.serial = handle.serial;
  record.host = std::move(host);
  record.replica = std::move(replica);
  all_.insert(std::ranges::lower_bound(all_, handle.range, {}, &range::Replica::range),
              record.replica.get());
  return record.replica.get();
}

void ReplicaSet::Remove(kv::RangeId range) {
  auto node = records_.extract(range);
  if (node.empty()) return;
  RangeRecord& removed = node.mapped();
  std::erase(all_, removed.replica.get());
  if (removed.starting != nullptr || removed.awaits_split) {
    RangeRecord& kept = records_[range];
    kept.starting = std::move(removed.starting);
    kept.awaits_split = removed.awaits_split;
  }
  if (removed.replica != nullptr) removed.replica->Close();
}

std::vector<kv::RangeInfo> ReplicaSet::RangesWith(const range::KeyBounds& keys,
                                                  kv::NodeId self) const {
  std::vector<kv::RangeInfo> found;
  for (const range::Replica* replica : all_) {
    if (!replica->initialized() || !keys.Overlap(replica->descriptor().span)) continue;
    const range::RangeView view = replica->View();
    found.push_back(replica->descriptor().Info(view.leads ? self : view.leader_node));
  }
  for (const auto& [range, record] : records_) {
    if (record.starting == nullptr) continue;
    const range::Split& split = record.starting->split;
    if (!keys.Overlap(split.right.span)) continue;
    found.push_back(split.right.Info(split.served_until.has_value() ? self : kv::NodeId()));
  }
  return found;
}

bool ReplicaSet::Overlaps(const range::RangeDescriptor& descriptor) const {
  const kv::Span& span = descriptor.span;
  return AnyRecord([&](kv::RangeId range, const RangeRecord& other) {
    if (range == descriptor.id) return false;
    if (other.installing.has_value() && other.installing->Overlaps(span)) return true;
    if (other.starting != nullptr && other.starting->split.right.span.Overlaps(span)) return true;
    return other.replica != nullptr && other.replica->initialized() &&
           other.replica->descriptor().span.Overlaps(span);
  });
}

bool ReplicaSet::IsWritingSplit() const {
  return std::ranges::any_of(all_, &range::Replica::writes_split);
}

}  // namespace steno::store
