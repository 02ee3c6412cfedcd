#include "kv/api/placement_goal.h"

#include <algorithm>
#include <set>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "base/bytes.h"
#include "kv/api/access.h"
#include "kv/api/keys.h"

namespace steno::kv {
namespace {

using NodeLocalities = std::map<NodeId, std::string>;
using ViolationKind = PlacementViolation::Kind;

// The fewest voters of which one may fail, and the default.
constexpr size_t kVotersToSurvive = 3;

// The value of the tier that starts with `name`, as a view into `locality`.
std::string_view TierValue(std::string_view locality, std::string_view name) {
  while (!locality.empty()) {
    const std::string_view tier = locality.substr(0, locality.find(','));
    if (tier.starts_with(name)) return tier.substr(name.size());
    locality.remove_prefix(std::min(locality.size(), tier.size() + 1));
  }
  return {};
}

std::string_view LocalityOfNode(NodeId node, const NodeLocalities& localities) {
  const auto found = localities.find(node);
  return found == localities.end() ? std::string_view() : found->second;
}

// A node without a zone counts as a zone of its own. Nodes without a region count as none.
size_t CountFailureDomains(const std::vector<std::string_view>& localities, Survive survive) {
  std::set<std::string_view> domains;
  size_t unnamed = 0;
  for (const std::string_view locality : localities) {
    const std::string_view domain = FailureDomainOf(locality, survive);
    if (domain.empty()) {
      ++unnamed;
    } else {
      domains.insert(domain);
    }
  }
  return domains.size() + (survive == Survive::kZone ? unnamed : 0);
}

std::optional<PlacementViolation> FindReplicaOutside(const PlacementGoal& goal,
                                                     const RangeInfo& range,
                                                     const NodeLocalities& localities) {
  for (const std::vector<NodeId>* nodes : {&range.replicas, &range.non_voters, &range.learners}) {
    for (const NodeId node : *nodes) {
      if (goal.Allows(RegionOf(LocalityOfNode(node, localities)))) continue;
      return PlacementViolation{ViolationKind::kOutsideRegions,
                                absl::StrCat("node ", node.value(), " has a replica outside ",
                                             absl::StrJoin(goal.regions, ", "))};
    }
  }
  return std::nullopt;
}

std::optional<PlacementViolation> FindWeakQuorum(const PlacementGoal& goal, const RangeInfo& range,
                                                 const NodeLocalities& localities) {
  const size_t factor = range.replication_factor != 0 ? range.replication_factor : kVotersToSurvive;
  const size_t voters = range.replicas.size();
  if (const size_t wanted = std::min(factor, localities.size()); voters < wanted) {
    return PlacementViolation{ViolationKind::kTooFewVoters,
                              absl::StrCat("it has ", voters, " of ", wanted, " voters")};
  }
  if (goal.survive == Survive::kUnset) return std::nullopt;
  if (factor < kVotersToSurvive) {
    return PlacementViolation{ViolationKind::kNotSurvivable,
                              absl::StrCat("num_replicas = ", factor, " survives no failure")};
  }
  std::map<std::string_view, size_t> held;
  for (const NodeId node : range.replicas) {
    const std::string_view domain = FailureDomainOf(LocalityOfNode(node, localities), goal.survive);
    const bool is_alone = domain.empty() && goal.survive == Survive::kZone;
    if (2 * (is_alone ? 1 : ++held[domain]) < voters) continue;
    const std::string lost =
        domain.empty() ? absl::StrCat("node ", node.value()) : std::string(domain);
    return PlacementViolation{ViolationKind::kNotSurvivable,
                              absl::StrCat("it would lose its quorum with ", lost)};
  }
  return std::nullopt;
}

std::optional<PlacementViolation> FindVotersAway(const PlacementGoal& goal, const RangeInfo& range,
                                                 const NodeLocalities& localities) {
  if (goal.home.empty()) return std::nullopt;
  const auto at_home = std::ranges::count_if(range.replicas, [&](NodeId node) {
    return RegionOf(LocalityOfNode(node, localities)) == goal.home;
  });
  const int64_t voters = std::ssize(range.replicas);
  if (at_home >= (goal.survive == Survive::kZone ? voters : 1)) return std::nullopt;
  return PlacementViolation{
      ViolationKind::kVotersAwayFromHome,
      absl::StrCat(at_home, " of its ", voters, " voters are in ", goal.home)};
}

std::optional<PlacementViolation> FindMissingNonVoter(const PlacementGoal& goal,
                                                      const RangeInfo& range,
                                                      const NodeLocalities& localities) {
  const bool on_each_node = goal.local_reads == LocalReadMode::kFresh;
  if (!on_each_node && goal.local_reads != LocalReadMode::kStale) return std::nullopt;
  std::set<NodeId> nodes(range.replicas.begin(), range.replicas.end());
  nodes.insert(range.non_voters.begin(), range.non_voters.end());
  std::set<std::string_view> regions;
  for (const NodeId node : nodes) regions.insert(RegionOf(LocalityOfNode(node, localities)));
  for (const auto& [node, locality] : localities) {
    const std::string_view region = RegionOf(locality);
    if (!goal.Allows(region) || nodes.contains(node)) continue;
    if (on_each_node) {
      return PlacementViolation{ViolationKind::kMissingNonVoter,
                                absl::StrCat("node ", node.value(), " has no replica")};
    }
    if (region.empty() || regions.contains(region)) continue;
    return PlacementViolation{ViolationKind::kMissingNonVoter,
                              std::string(region) + " has no replica"};
  }
  return std::nullopt;
}

}  // namespace

bool PlacementGoal::Allows(std::string_view region) const {
  return regions.empty() || std::ranges::find(regions, region) != regions.end();
}

PlacementGoal PlacementGoal::Or(const PlacementGoal& defaults) const {
  PlacementGoal goal = *this;
  if (home.empty() && Allows(defaults.home)) goal.home = defaults.home;
  if (survive == Survive::kUnset) goal.survive = defaults.survive;
  if (regions.empty()) goal.regions = defaults.regions;
  if (local_reads == LocalReadMode::kUnset) goal.local_reads = defaults.local_reads;
  return goal;
}

std::string PlacementGoal::Encode() const {
  ByteWriter w;
  w.String(home);
  w.U8(static_cast<uint8_t>(survive));
  w.U8(static_cast<uint8_t>(local_reads));
  w.Varint(regions.size());
  for (const std::string& region : regions) w.String(region);
  return w.Take();
}

std::optional<PlacementGoal> PlacementGoal::Decode(std::string_view bytes) {
  ByteReader in(bytes);
  std::string_view name;
  uint8_t survive = 0;
  uint8_t local_reads = 0;
  uint64_t count = 0;
  if (!in.String(&name) || !in.U8(&survive) || !in.U8(&local_reads) || !in.Varint(&count) ||
      survive > static_cast<uint8_t>(Survive::kRegion) ||
      local_reads > static_cast<uint8_t>(LocalReadMode::kFresh)) {
    return std::nullopt;
  }
  PlacementGoal goal{.home = std::string(name),
                     .survive = static_cast<Survive>(survive),
                     .local_reads = static_cast<LocalReadMode>(local_reads)};
  for (; count > 0; --count) {
    if (!in.String(&name)) return std::nullopt;
    goal.regions.emplace_back(name);
  }
  if (!in.empty()) return std::nullopt;
  return goal;
}

std::string PlacementViolation::ToString() const {
  return std::string(NameOf(kind)) + ": " + text;
}

std::string_view NameOf(PlacementViolation::Kind kind) {
  constexpr std::string_view kNames[] = {
      "outside regions",       "pending",           "too few voters",      "not survivable",
      "voters away from home", "missing non-voter", "lease away from home"};
  static_assert(std::size(kNames) == PlacementViolation::kKinds);
  return kNames[static_cast<size_t>(kind)];
}

std::string_view RegionOf(std::string_view locality) {
  return TierValue(locality, "region=");
}

std::string_view FailureDomainOf(std::string_view locality, Survive survive) {
  if (survive == Survive::kRegion) return RegionOf(locality);
  const std::string_view zone = TierValue(locality, "zone=");
  if (zone.empty()) return {};
  return locality.substr(0, static_cast<size_t>(zone.data() - locality.data()) + zone.size());
}

std::optional<std::string> WhyUnmeetable(const PlacementGoal& goal,
                                         const std::vector<std::string>& localities) {
  const std::string regions = absl::StrJoin(goal.regions, ", ");
  std::vector<std::string_view> allowed;
  std::vector<std::string_view> at_home;
  for (const std::string& locality : localities) {
    if (goal.Allows(RegionOf(locality))) allowed.emplace_back(locality);
    if (RegionOf(locality) == goal.home) at_home.emplace_back(locality);
  }
  const bool has_home = !goal.home.empty();
  if (has_home && !goal.Allows(goal.home)) {
    return absl::StrCat("The home ", goal.home, " is not one of the regions ", regions, ".");
  }
  if (has_home && at_home.empty()) {
    return absl::StrCat("No node was started with region=", goal.home, " in --locality.");
  }
  if (const size_t needed = std::min(kVotersToSurvive, localities.size());
      allowed.size() < needed) {
    return absl::StrCat("The replicas need ", needed, " nodes in ", regions, ", but there are ",
                        allowed.size(), ".");
  }
  if (goal.survive == Survive::kUnset) return std::nullopt;
  const bool of_zone = goal.survive == Survive::kZone;
  const bool only_home = of_zone && has_home;
  const size_t domains = CountFailureDomains(only_home ? at_home : allowed, goal.survive);
  if (domains >= kVotersToSurvive) return std::nullopt;
  const std::string& where = only_home ? goal.home : regions;
  const char* const unit = of_zone ? "zone" : "region";
  return absl::StrCat("To survive the loss of a ", unit, ", nodes must be in three ", unit, "s",
                      where.empty() ? "" : " of ", where, ", but they are in ", domains, ".");
}

std::optional<PlacementViolation> FindViolation(const PlacementGoal& goal, const RangeInfo& range,
                                                const std::map<NodeId, std::string>& localities) {
  const bool is_first = range.span.start == keys::kGlobalMin;
  PlacementGoal wanted = is_first ? goal.ForFirstRange() : goal;
  // Whether range 1 has this option depends on all tablespaces and on the format (FirstRangeGoal).
  if (is_first && range.goal.survive == Survive::kRegion) wanted.survive = Survive::kRegion;
  if (auto outside = FindReplicaOutside(wanted, range, localities)) return outside;
  const bool awaits_split = is_first && range.span.end == keys::kGlobalMax && !goal.empty();
  if (range.goal != wanted || awaits_split) {
    return PlacementViolation{ViolationKind::kPending, "it has not been given its placement yet"};
  }
  if (wanted.empty()) return std::nullopt;
  for (const auto find : {FindWeakQuorum, FindVotersAway, FindMissingNonVoter}) {
    if (auto violation = find(wanted, range, localities)) return violation;
  }
  if (wanted.home.empty() || !range.leaseholder.valid() ||
      RegionOf(LocalityOfNode(range.leaseholder, localities)) == wanted.home) {
    return std::nullopt;
  }
  return PlacementViolation{
      ViolationKind::kLeaseAwayFromHome,
      absl::StrCat("its lease is on node ", range.leaseholder.value(), ", outside ", wanted.home)};
}

}  // namespace steno::kv
