// Limits on the work of one request, so that the store's strand stays free for Raft.
#pragma once

#include <cstdint>

#include "kv/api/limits.h"
#include "kv/api/messages.h"
#include "kv/mvcc/deadline.h"

namespace steno::range {

// How long one slice of an evaluation may keep the strand.
inline constexpr int64_t kSliceNs = 5'000'000;
// A scan or an export may run this much longer, because each short page costs a round trip.
inline constexpr int64_t kPageGraceNs = 20'000'000;

// Both for a background request on a busy node, because transactions wait behind each slice.
inline constexpr int64_t kBackgroundSliceNs = 500'000;

inline int64_t SliceNsOf(const kv::TxnMeta& txn) {
  return txn.background ? kBackgroundSliceNs : kSliceNs;
}
inline int64_t PageGraceNsOf(const kv::TxnMeta& txn) {
  return txn.background ? kBackgroundSliceNs : kPageGraceNs;
}

// How much one request does before it returns a partial result, which its sender continues.
struct RequestSizes {
  int64_t scan_rows = kScanPageRows;
  // The page size of a scan or an export.
  int64_t page_bytes = kScanPageBytes;
  // Intents that one command resolves.
  uint64_t resolve_keys = 1024;
  // Keys that one command looks at for the versions of an aborted large commit.
  int remove_keys = 1 << 12;
  // Keys with schema leases. Beyond these, the range refuses new ones.
  uint64_t promised_keys = 1 << 16;
  // Longer values of intents are read from the engine even if they are in memory.
  size_t intent_value_bytes = SIZE_MAX;
};

}  // namespace steno::range
