// Gap locks: an insert's lock can also cover the empty keys around it, so that the gateway inserts
// there without asking (ADR 34).
#pragma once

#include <cstdint>

#include "base/encoding.h"
#include "kv/api/types.h"

namespace steno::kv {

// A gateway uses a gap for this long after it has asked. That limits what it does in the belief
// that it has a lock which was lost with a lease.
inline constexpr int64_t kGapUseNs = 500'000'000;

// Part of a get with LockStrength::kExclusive.
struct GapWish {
  uint32_t number = 0;  // unique in the transaction; 0 asks for nothing
  uint32_t prefix = 0;  // the gap's keys share this many bytes with the key of the get
};

enum class GapExtent : uint8_t { kNone, kFromKey, kWholePrefix };

// REQUIRES: `extent` is not kNone.
inline Span GapSpan(KeyView key, const GapWish& wish, GapExtent extent) {
  const KeyView prefix = key.substr(0, wish.prefix);
  return {Key(extent == GapExtent::kFromKey ? key : prefix), PrefixEnd(prefix)};
}

struct GapId {
  TxnId txn;
  uint32_t number = 0;

  friend auto operator<=>(const GapId&, const GapId&) = default;
};

}  // namespace steno::kv
