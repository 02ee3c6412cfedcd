// The cluster's id counters. Db::AllocateIds refuses a counter that is not listed here, so that a
// restore and a recovery know all of them (server/cluster/id_repair.h).
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <string_view>

#include "kv/api/keys.h"

namespace steno::kv {

struct IdCounter {
  const char* name;
  // Whether backups contain ids of this kind.
  bool is_restored;
  // More ids than a surviving replica can have missed.
  int64_t recovery_skip;
  // If not 0, more ids than are used per microsecond. A recovery then continues from the clock,
  // which is right even if the survivor has missed an earlier recovery.
  int64_t per_us = 0;

  Key key() const { return keys::IdCounter(name); }
};

// The first node and the first range have the id 1. Later ones have the counter's value plus 1.
inline constexpr IdCounter kNodeIds = {.name = "node", .is_restored = false, .recovery_skip = 500};
inline constexpr IdCounter kRangeIds = {
    .name = "range", .is_restored = false, .recovery_skip = 500'000};
// The OIDs of all objects in the catalog, roles included.
inline constexpr IdCounter kDescriptorIds = {
    .name = "descriptor", .is_restored = true, .recovery_skip = 50'000};
inline constexpr IdCounter kLargeObjectIds = {
    .name = "large object", .is_restored = true, .recovery_skip = 5'000'000};
// The keys of tables without a primary key.
inline constexpr IdCounter kRowIds = {
    .name = "rowid", .is_restored = true, .recovery_skip = int64_t{1} << 32, .per_us = 256};

inline constexpr std::array kIdCounters = {&kNodeIds, &kRangeIds, &kDescriptorIds, &kLargeObjectIds,
                                           &kRowIds};

inline bool IsIdCounter(std::string_view name) {
  return std::ranges::any_of(kIdCounters, [name](const IdCounter* c) { return c->name == name; });
}

// The value of a counter that has never been used.
inline constexpr int64_t kFirstCounterValue = 1;
// The label of the transactions that allocate ids.
inline constexpr char kIdAllocationLabel[] = "id allocation";

// Nodes discard the row ids that they have cached up to this number, which is stored in decimal.
inline Key RowIdFloorKey() {
  return keys::Setting("row_id_floor");
}

}  // namespace steno::kv
