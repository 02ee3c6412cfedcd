// The ranges into which object ids (OIDs) are divided. They are stored, so none can move.
#pragma once

#include <cstddef>
#include <cstdint>
#include <iterator>

namespace steno::sql {

struct IdRange {
  uint32_t first;
  uint32_t end;  // exclusive

  constexpr bool Contains(uint64_t id) const { return id >= first && id < end; }
};

inline constexpr IdRange kBuiltinIds = {1, 16384};
// The upper half has the row types of the relations (catalog/describe/type_names.cc).
inline constexpr IdRange kPermanentIds = {16384, 0x4000'0000};
// Likewise. All that is stored under one of these stays in the session.
inline constexpr IdRange kTemporaryIds = {0x4000'0000, 0x7fff'0000};
// Dumps create only extensions whose ids are not built-in ones.
inline constexpr IdRange kExtensionIds = {0x7fff'0000, 0x8000'0000};
// Computed, and never allocated. Each of these has them to itself: collated types among types, the
// operation log among tables, and languages among the places of privileges.
inline constexpr IdRange kComputedIds = {0x8000'0000, 0xc000'0000};
// All from here on.
inline constexpr uint32_t kFirstNotNullConstraintId = 0xc000'0000;

inline constexpr IdRange kIdRanges[] = {kBuiltinIds,   kPermanentIds,
                                        kTemporaryIds, kExtensionIds,
                                        kComputedIds,  {kFirstNotNullConstraintId, UINT32_MAX}};

static_assert(
    [] {
      for (size_t i = 0; i < std::size(kIdRanges); ++i) {
        if (kIdRanges[i].first >= kIdRanges[i].end) return false;
        if (i > 0 && kIdRanges[i].first < kIdRanges[i - 1].end) return false;
      }
      return true;
    }(),
    "the ranges of ids must ascend and not overlap");

}  // namespace steno::sql
