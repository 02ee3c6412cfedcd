// Thresholds: the sizes at which a transaction switches to its path for large data. Tests and the
// simulator shrink them, so that small data takes those paths.
#pragma once

#include <cstddef>
#include <cstdint>

#include "kv/api/limits.h"

namespace steno::txn {

struct Thresholds {
  // Buffered writes beyond this spill to disk.
  int64_t memory_bytes = kTxnMemoryBytesMax;
  // Beyond this many keys in several ranges, span intents cost less than an intent for each key,
  // above all for requests that wait until all are resolved.
  size_t point_intents = 4096;
  // The largest commit that is one Raft command. A range does little else while it applies one.
  size_t command_keys = 1 << 15;
  int64_t command_bytes = 4 << 20;
  // Keys in one write request of a large commit.
  size_t chunk_keys = 4096;
  // A transaction record lists this many keys one by one. Beyond that, neighbors form spans.
  size_t record_spans = 1024;
  // A gateway resolves the intents of its commits at its next turn once there are this many.
  size_t unsettled_keys = 2048;
  // Keys in one request of a MultiGet, and in the answer to the recall of a gap lock.
  size_t batch_keys = 1024;
  // See kTxnReadSpansMax.
  int64_t read_spans = kTxnReadSpansMax;
  // See kTxnLocksMax. At the weaker isolation levels it also limits HeldKeys.
  int64_t locks = kTxnLocksMax;
  // Keys that a commit checks for presence alone. Further ones are validated like other reads.
  size_t present_keys = 1 << 14;
  // A commit that writes this much counts as part of a load (load_splitter.h).
  int64_t load_commit_bytes = 16 << 10;
  // A load starts a new range after this much, even if steno.range_max_size allows more.
  int64_t load_range_bytes = INT64_MAX;
  // Far from the catalog (guard_holds.h): the keys whose schema leases are renewed, those of one
  // request, the size of the values that are kept, and for how long after its use a key is renewed.
  size_t leased_keys = 4096;
  size_t lease_batch_keys = 512;
  size_t leased_value_bytes = 16 << 20;
  int64_t lease_in_use_ns = 60'000'000'000;
};

}  // namespace steno::txn
