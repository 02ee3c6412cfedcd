// Limits of transactions and KV requests, and what happens beyond them.
#pragma once

#include <cstdint>

namespace steno {

// Writes that a gateway buffers for one transaction in memory. Beyond: 54000, with a hint to split
// the work, where there is no disk space for them.
inline constexpr int64_t kTxnBufferBytesMax = 64 << 20;
// Writes that a transaction keeps in memory before they go to a file.
inline constexpr int64_t kTxnMemoryBytesMax = 16 << 20;
// Row locks that one transaction keeps. It releases further write locks as soon as they are
// granted, takes no further shared ones, and validates these reads at commit.
inline constexpr int64_t kTxnLocksMax = 100'000;
// Read spans that a transaction remembers for refreshing before it merges neighbours.
inline constexpr int64_t kTxnReadSpansMax = 1024;
// Attempts of the server to replay a statement or transaction before 40001 reaches the client.
inline constexpr int kTxnRetriesMax = 20;
// How long a transaction that holds locks may stay silent before a waiter aborts it.
inline constexpr int64_t kTxnSilenceMsMax = 5000;
// How long a range remembers that it aborted a silent transaction, and of how many. Beyond: its
// requests are served again, without its locks.
inline constexpr int64_t kTxnAbortedMemoryMs = 60'000;
inline constexpr int64_t kTxnAbortedMemoryMax = 65536;

// One page of a scan; a longer one returns a resume key.
inline constexpr int64_t kScanPageBytes = 1 << 20;
inline constexpr int64_t kScanPageRows = 8192;
// One chunk of a bulk write.
inline constexpr int64_t kBulkChunkBytes = 1 << 20;
// Requests that one range queues or evaluates at a time. Beyond: Unavailable ("overloaded").
inline constexpr int64_t kRangeRequestsMax = 16384;
// Locks that one range holds for transactions. Beyond: Unavailable ("overloaded").
inline constexpr int64_t kRangeLocksMax = 1 << 20;
// Marks of reads that one range keeps. Beyond: old ones are merged into the low-water mark.
inline constexpr int64_t kTimestampCacheEntriesMax = 1 << 16;
// How long a request may look for a leaseholder before it is refused.
inline constexpr int64_t kRequestTimeoutMs = 8000;

}  // namespace steno
