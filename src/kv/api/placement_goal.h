// PlacementGoal: where the ranges of a tablespace belong (docs/adr/0033-regions.md).
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "kv/api/types.h"

namespace steno::kv {

struct RangeInfo;

enum class Survive : uint8_t { kUnset, kZone, kRegion };
enum class LocalReadMode : uint8_t { kUnset, kNone, kStale, kFresh };

struct PlacementGoal {
  // The region that has a voter and the leases; empty: none.
  std::string home = {};
  Survive survive = Survive::kUnset;
  // The only regions that may hold replicas, sorted; empty: any.
  std::vector<std::string> regions = {};
  LocalReadMode local_reads = LocalReadMode::kUnset;

  bool empty() const { return *this == PlacementGoal(); }
  bool Allows(std::string_view region) const;
  // Fills the unset options from `defaults`, except for a home that `regions` rules out.
  PlacementGoal Or(const PlacementGoal& defaults) const;
  // The goal of range 1, if this one is pg_default's. Every region needs that range, so it is
  // spread as widely as `regions` allows.
  PlacementGoal ForFirstRange() const { return {.home = home, .regions = regions}; }

  std::string Encode() const;
  static std::optional<PlacementGoal> Decode(std::string_view bytes);
  friend bool operator==(const PlacementGoal&, const PlacementGoal&) = default;
};

// The value of region=, or empty.
std::string_view RegionOf(std::string_view locality);
// The part of the locality that names what `survive` may lose at once: the region, or all tiers up
// to zone=. Empty if it has no such tier.
std::string_view FailureDomainOf(std::string_view locality, Survive survive);

// Why nodes with these localities cannot meet the goal, as a sentence for users.
std::optional<std::string> WhyUnmeetable(const PlacementGoal& goal,
                                         const std::vector<std::string>& localities);

struct PlacementViolation {
  // The most serious one first.
  enum class Kind : uint8_t {
    kOutsideRegions,
    kPending,  // the planner has not given the range this goal yet
    kTooFewVoters,
    kNotSurvivable,
    kVotersAwayFromHome,
    kMissingNonVoter,
    kLeaseAwayFromHome,
  };

  static constexpr size_t kKinds = static_cast<size_t>(Kind::kLeaseAwayFromHome) + 1;

  // "lease away from home: its lease is on node 4, outside eu"
  std::string ToString() const;

  Kind kind = Kind::kPending;
  std::string text;
};

// "lease away from home"
std::string_view NameOf(PlacementViolation::Kind kind);

// How a range differs from `goal`; none if it is placed. `goal` is the range's own, or that of its
// tablespace after Or(). This also checks that the range carries the goal, which for range 1 is
// ForFirstRange(). `localities`: of all members.
std::optional<PlacementViolation> FindViolation(const PlacementGoal& goal, const RangeInfo& range,
                                                const std::map<NodeId, std::string>& localities);

}  // namespace steno::kv
