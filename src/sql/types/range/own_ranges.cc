#include "sql/types/range/own_ranges.h"

#include <algorithm>

#include "sql/types/bit_string.h"
#include "sql/types/lsn.h"
#include "sql/types/money.h"
#include "sql/types/network/mac_address.h"
#include "sql/types/network/network.h"

namespace steno::sql {
namespace {

constexpr uint32_t kIdsPerSubtype = 2 * kOwnTypeStep;

// Stored ids contain a position in this list, so new entries go to its end.
constexpr TypeId kRangeSubtypes[] = {TypeId::kInt2,
                                     TypeId::kInt4,
                                     TypeId::kInt8,
                                     TypeId::kNumeric,
                                     TypeId::kFloat4,
                                     TypeId::kFloat8,
                                     TypeId::kDate,
                                     TypeId::kTime,
                                     TypeId::kTimeTz,
                                     TypeId::kTimestamp,
                                     TypeId::kTimestampTz,
                                     TypeId::kInterval,
                                     TypeId::kText,
                                     TypeId::kVarchar,
                                     TypeId::kBytea,
                                     TypeId::kUuid,
                                     TypeId::kBool,
                                     TypeId::kOid,
                                     kInetType,
                                     kMacType,
                                     kMac8Type,
                                     kMoneyType,
                                     kLsnType,
                                     kVarbitType};
static_assert(std::size(kRangeSubtypes) * kIdsPerSubtype <= kRangeBlockIds);

}  // namespace

TypeId OwnRangeId(uint32_t block, TypeId subtype) {
  const TypeId* const found = std::ranges::find(kRangeSubtypes, subtype);
  if (found == std::end(kRangeSubtypes)) return TypeId::kInvalid;
  return TypeId{kOwnRangeBit + block +
                kIdsPerSubtype * static_cast<uint32_t>(found - kRangeSubtypes)};
}

TypeId SubtypeOfOwnRange(TypeId range) {
  const auto id = static_cast<uint32_t>(range);
  const uint32_t number = id % kRangeBlockIds / kIdsPerSubtype;
  const bool is_range = IsOwnRangeId(id) && id % kIdsPerSubtype == 0;
  return is_range && number < std::size(kRangeSubtypes) ? kRangeSubtypes[number] : TypeId::kInvalid;
}

}  // namespace steno::sql
