#include "kv/cluster/recovery.h"

#include <algorithm>
#include <map>
#include <tuple>
#include <utility>

#include "kv/api/keys.h"
#include "kv/cluster/availability.h"

namespace steno::cluster {
namespace {

// The cluster's counter of range ids never gets here.
constexpr uint64_t kRecoveredRangeIdMin = uint64_t{1} << 40;

// Returns the parts of `span` that are not in `taken`, and adds them to it.
std::vector<kv::Span> TakeRest(const kv::Span& span, std::map<kv::Key, kv::Key>* taken) {
  std::vector<kv::Span> rest;
  kv::Key next = span.start;
  auto it = taken->upper_bound(next);
  if (it != taken->begin()) --it;
  for (; it != taken->end() && it->first < span.end; ++it) {
    if (next < it->first) rest.push_back({next, it->first});
    next = std::max(next, it->second);
  }
  if (next < span.end) rest.push_back({next, span.end});
  for (const kv::Span& part : rest) (*taken)[part.start] = part.end;
  return rest;
}

// Whether `newest`, a descriptor of the same range, shows that the replica has been removed.
bool WasRemoved(const SurvivingReplica& replica, const range::RangeDescriptor& newest) {
  if (newest.generation == replica.descriptor.generation) return false;
  const range::ReplicaDescriptor* const self = replica.descriptor.FindNode(replica.node);
  return self == nullptr || newest.Find(self->id) == nullptr;
}

}  // namespace

bool WasRecovered(const range::RangeDescriptor& descriptor) {
  return descriptor.next_replica_id > kUnseenChanges;
}

std::vector<RecoveredRange> PlanRecovery(const std::vector<SurvivingReplica>& replicas,
                                         const std::set<kv::NodeId>& survivors, int64_t now_us) {
  std::vector<const SurvivingReplica*> best_first;
  uint64_t generation = 0;
  uint64_t range_id = std::max(kRecoveredRangeIdMin, static_cast<uint64_t>(now_us));
  for (const SurvivingReplica& replica : replicas) {
    best_first.push_back(&replica);
    generation = std::max(generation, replica.descriptor.generation + kUnseenChanges);
    range_id = std::max(range_id, replica.descriptor.id.value());
  }
  std::ranges::stable_sort(best_first, std::greater<>(), [](const SurvivingReplica* replica) {
    return std::tuple(replica->descriptor.generation, replica->commit, replica->last_index);
  });
  const bool has_goals = std::ranges::any_of(replicas, [](const SurvivingReplica& replica) {
    return !replica.descriptor.goal_as_of.empty();
  });
  std::vector<RecoveredRange> plan;
  const auto add = [&](range::RangeDescriptor descriptor, const kv::Span& span, kv::NodeId node,
                       const SurvivingReplica* source) {
    // A range keeps its first key for life.
    if (descriptor.span.start != span.start) descriptor.id = kv::RangeId(++range_id);
    const raft::ReplicaId id(descriptor.next_replica_id + kUnseenChanges);
    descriptor.span = span;
    // The survivor's goal may be old, and a range without a survivor has none.
    descriptor.unplaced = has_goals && span.start != kv::keys::kGlobalMin;
    const range::ReplicaDescriptor* const before = descriptor.FindNode(node);
    const bool outside = before != nullptr && before->outside;
    descriptor.replicas = {{.node = node, .id = id, .outside = outside}};
    descriptor.next_replica_id = id.value() + 1;
    descriptor.generation = generation;
    descriptor.right_neighbor = {};
    descriptor.frozen.reset();
    plan.push_back({std::move(descriptor), source});
  };
  std::map<kv::Key, kv::Key> taken;
  std::map<kv::RangeId, const range::RangeDescriptor*> newest_by_range;
  for (const SurvivingReplica* replica : best_first) {
    const range::RangeDescriptor& descriptor = replica->descriptor;
    std::set<kv::NodeId> voting = survivors;
    for (const kv::NodeId node : replica->absent_from) voting.erase(node);
    const range::RangeDescriptor* const newest =
        newest_by_range.emplace(descriptor.id, &descriptor).first->second;
    // A member of a range with a quorum catches up by itself with the splits that it has missed.
    const bool recovers = HasQuorum(descriptor, voting) && !WasRemoved(*replica, *newest);
    for (const kv::Span& span : TakeRest(descriptor.span, &taken)) {
      if (!recovers) add(descriptor, span, replica->node, replica);
    }
  }
  for (const kv::Span& gap : TakeRest({kv::keys::kGlobalMin, kv::keys::kGlobalMax}, &taken)) {
    add({}, gap, *survivors.begin(), nullptr);
  }
  return plan;
}

}  // namespace steno::cluster
