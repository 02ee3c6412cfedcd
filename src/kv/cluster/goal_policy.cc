#include "kv/cluster/goal_policy.h"

#include <algorithm>
#include <map>
#include <optional>
#include <string_view>
#include <utility>

#include "kv/api/keys.h"

namespace steno::cluster {
namespace {

// 2 + 2 + 1 keep their quorum without a region, and repair a lost node's replica within its own.
constexpr uint32_t kVotersOverRegions = 5;

// The goal of all keys in `span`; nothing if a boundary is missing in it.
std::optional<kv::PlacementGoal> GoalOfSpan(const GoalPolicy& policy, const kv::Span& span) {
  const kv::TablespaceId id = kv::keys::TablespaceOf(span.start);
  const bool is_named = id != kv::kDefaultTablespace && policy.records.contains(id);
  if (is_named && span.end > kv::keys::TablespaceSpan(id).end) return std::nullopt;
  const auto next = policy.records.upper_bound(id);
  if (next != policy.records.end() && span.Overlaps(kv::keys::TablespaceSpan(next->first))) {
    return std::nullopt;
  }
  kv::PlacementGoal goal = kv::EffectiveGoal(policy.records, id);
  if (span.start != kv::keys::kGlobalMin) return goal;
  kv::PlacementGoal of_first = kv::FirstRangeGoal(policy.records, policy.format);
  if (span.end > policy.first_user_key && !(goal.empty() && of_first.empty())) return std::nullopt;
  return of_first;
}

// Whether the records say less about the range's regions than its descriptor does.
bool HaveLostRegions(const GoalPolicy& policy, const range::RangeDescriptor& range,
                     const kv::PlacementGoal& recorded) {
  if (const auto orphan = policy.OrphanOf(range)) return !policy.empty_orphans.contains(*orphan);
  const kv::TablespaceId id = kv::keys::TablespaceOf(range.span.start);
  if (id != kv::kDefaultTablespace && !policy.records.contains(id)) return false;
  // The same versions of the records would give the same regions.
  return !range.goal.regions.empty() && recorded.regions != range.goal.regions &&
         kv::GoalWrittenAt(policy.records, id) <= range.goal_as_of;
}

}  // namespace

std::optional<kv::TablespaceId> GoalPolicy::OrphanOf(const range::RangeDescriptor& range) const {
  if (range.goal.regions.empty()) return std::nullopt;
  return kv::UnrecordedTablespaceOf(records, range.span);
}

std::vector<kv::Key> GoalPolicy::Boundaries() const {
  std::vector<kv::Key> keys;
  const auto has_goal = [](const auto& entry) { return !entry.second.goal.empty(); };
  if (std::ranges::any_of(records, has_goal)) keys.push_back(first_user_key);
  for (const auto& [id, record] : records) {
    if (id == kv::kDefaultTablespace) continue;
    kv::Span span = kv::keys::TablespaceSpan(id);
    keys.push_back(std::move(span.start));
    keys.push_back(std::move(span.end));
  }
  return keys;
}

void GoalPolicy::Assign(RangeFacts* range) const {
  const range::RangeDescriptor& descriptor = range->descriptor();
  // A cluster that has never had a tablespace needs no orders that set goals.
  const bool uses_goals = !records.empty() || !descriptor.goal_as_of.empty() || descriptor.unplaced;
  std::optional<kv::PlacementGoal> goal;
  if (uses_goals && !read_at.empty() && read_at >= descriptor.goal_as_of) {
    goal = GoalOfSpan(*this, descriptor.span);
  }
  if (goal.has_value() && HaveLostRegions(*this, descriptor, *goal)) goal = descriptor.goal;
  range->goal_written = kv::GoalWrittenAt(records, kv::keys::TablespaceOf(descriptor.span.start));
  range->goal_as_of = goal.has_value() ? read_at : kv::Timestamp();
  range->goal = std::move(goal).value_or(descriptor.goal);
}

std::vector<std::string> AllowedLocalities(const kv::PlacementGoal& goal,
                                           std::vector<std::string> localities) {
  std::erase_if(localities, [&goal](const std::string& locality) {
    return !goal.Allows(kv::RegionOf(locality));
  });
  return localities;
}

uint32_t DefaultFactorFor(const kv::PlacementGoal& goal,
                          const std::vector<std::string>& localities) {
  if (goal.survive != kv::Survive::kRegion) return kReplicationFactor;
  std::map<std::string_view, uint32_t> regions;
  uint32_t nodes = 0;
  uint32_t places = 0;
  for (const std::string& locality : localities) {
    const std::string_view region = kv::RegionOf(locality);
    if (!goal.Allows(region)) continue;
    ++nodes;
    if (++regions[region] <= kVotersOverRegions / 2) ++places;
  }
  // While a region is lost, fewer voters would be no safer.
  const uint32_t usable = regions.size() < kReplicationFactor ? nodes : places;
  return usable >= kVotersOverRegions ? kVotersOverRegions : kReplicationFactor;
}

}  // namespace steno::cluster
