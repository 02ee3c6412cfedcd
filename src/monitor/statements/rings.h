// StatementRings: a node's statement history, in two rings of buckets in one file (docs/format.md).
//
//   tallies ─► the open bucket of five minutes ─► its slot in a ring of a day
//          └─► the open bucket of an hour ──────► its slot in a ring of a week
//
// Only the open buckets are in memory. Each slot has a checksum, so a torn write costs one bucket
// of one ring. Pure; thread-compatible.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "monitor/history.h"
#include "monitor/statements/bucket.h"

namespace steno::monitor {

inline constexpr int64_t kFineBucketS = 300;
inline constexpr int64_t kCoarseBucketS = 3600;
inline constexpr int64_t kFineBuckets = 288;
inline constexpr int64_t kCoarseBuckets = 168;
inline constexpr size_t kStatementSlotBytes = kBucketBytesMax + 12;
static_assert((kFineBuckets + kCoarseBuckets) * kStatementSlotBytes <= 16 << 20);

// The `count` buckets of one ring from `start_s` on, which is a multiple of `interval_s`.
struct BucketSpan {
  int64_t interval_s = 0;
  int64_t start_s = 0;
  int64_t count = 0;
};

// Returns the buckets of one ring that overlap the last `window_s` seconds.
BucketSpan BucketsOfWindow(int64_t now_s, int64_t window_s);
// Returns all history without overlap: by hour, and by five minutes for about the last day.
std::vector<BucketSpan> AllBuckets(int64_t now_s);

class StatementRings {
 public:
  // Returns so many bytes of the file from an offset on, or fewer if they cannot be read.
  using ReadFile = std::function<std::string(size_t offset, size_t bytes)>;

  explicit StatementRings(ReadFile read);

  // Adds the tallies to the buckets that contain `time_s`, and returns their slots.
  std::vector<FileWrite> Add(const StatementTallies& tallies, int64_t time_s);
  // Returns the span's encoded buckets, without those that are empty, corrupt or overwritten.
  std::vector<std::string> Read(const BucketSpan& span) const;

 private:
  struct Ring {
    int64_t interval_s = 0;
    int64_t slots = 0;
    int64_t first_slot = 0;
    std::optional<StatementBucket> open = std::nullopt;

    size_t OffsetOf(int64_t start_s) const;
  };

  // Returns "" unless the file has the bucket.
  std::string ReadSlot(const Ring& ring, int64_t start_s) const;

  const ReadFile read_;
  std::array<Ring, 2> rings_;
};

}  // namespace steno::monitor
