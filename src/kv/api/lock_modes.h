// Which locks keep each other off, and their names.
//
// A set of strengths has a bit for each: who has locked a table in several modes has all of them.
#pragma once

#include <cstdint>

#include "kv/api/access.h"

namespace steno::kv {

constexpr LockSet SetOf(LockStrength strength) {
  return static_cast<LockSet>(1U << static_cast<unsigned>(strength));
}
template <typename... More>
constexpr LockSet SetOf(LockStrength first, More... more) {
  return SetOf(first) | SetOf(more...);
}

constexpr bool IsOfTable(LockStrength strength) {
  return strength >= LockStrength::kTableAccessShare &&
         strength <= LockStrength::kTableAccessExclusive;
}

// The modes of rows, weakest first. Each conflicts with all that the weaker ones conflict with.
inline constexpr LockStrength kRowModes[] = {LockStrength::kKeyShare, LockStrength::kShared,
                                             LockStrength::kExclusive, LockStrength::kKeyExclusive};

// Returns kNone if the set has no mode of rows.
constexpr LockStrength StrongestRowMode(LockSet modes) {
  LockStrength strongest = LockStrength::kNone;
  for (const LockStrength mode : kRowModes) {
    if ((modes & SetOf(mode)) != 0) strongest = mode;
  }
  return strongest;
}

// What it keeps off, which is what keeps it off.
constexpr LockSet ConflictsOf(LockStrength strength) {
  using enum LockStrength;
  constexpr LockSet kStrongest = SetOf(kTableExclusive, kTableAccessExclusive);
  constexpr LockSet kAgainstWrites = SetOf(kTableShare, kTableShareRowExclusive) | kStrongest;
  switch (strength) {
    case kNone:
      return 0;
    case kKeyShare:
      return SetOf(kKeyExclusive);
    case kShared:
      return SetOf(kExclusive, kKeyExclusive);
    case kExclusive:
      return SetOf(kShared, kExclusive, kKeyExclusive);
    case kKeyExclusive:
      return SetOf(kKeyShare, kShared, kExclusive, kKeyExclusive);
    case kTableAccessShare:
      return SetOf(kTableAccessExclusive);
    case kTableRowShare:
      return kStrongest;
    case kTableRowExclusive:
      return kAgainstWrites;
    case kTableShareUpdateExclusive:
      return SetOf(kTableShareUpdateExclusive) | kAgainstWrites;
    case kTableShare:
      return SetOf(kTableRowExclusive, kTableShareUpdateExclusive, kTableShareRowExclusive) |
             kStrongest;
    case kTableShareRowExclusive:
      return SetOf(kTableRowExclusive, kTableShareUpdateExclusive) | kAgainstWrites;
    case kTableExclusive:
      return SetOf(kTableRowShare, kTableRowExclusive, kTableShareUpdateExclusive) | kAgainstWrites;
    case kTableAccessExclusive:
      return SetOf(kTableAccessShare, kTableRowShare, kTableRowExclusive,
                   kTableShareUpdateExclusive) |
             kAgainstWrites;
  }
  return 0;
}

constexpr bool LocksConflict(LockStrength a, LockStrength b) {
  return (ConflictsOf(a) & SetOf(b)) != 0;
}
constexpr bool LocksConflict(LockSet held, LockStrength wanted) {
  return (ConflictsOf(wanted) & held) != 0;
}

// As pg_locks names it.
constexpr const char* ModeName(LockStrength strength) {
  constexpr const char* kNames[] = {"",
                                    "ShareLock",
                                    "ExclusiveLock",
                                    "AccessShareLock",
                                    "RowShareLock",
                                    "RowExclusiveLock",
                                    "ShareUpdateExclusiveLock",
                                    "ShareLock",
                                    "ShareRowExclusiveLock",
                                    "ExclusiveLock",
                                    "AccessExclusiveLock",
                                    "AccessShareLock",
                                    "AccessExclusiveLock"};
  return kNames[static_cast<unsigned>(strength)];
}

// For sentences about who waits for what.
constexpr const char* DescribeLock(LockStrength strength) {
  if (IsOfTable(strength)) return ModeName(strength);
  return LocksConflict(strength, strength) ? "an exclusive lock" : "a shared lock";
}

}  // namespace steno::kv
