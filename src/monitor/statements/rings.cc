#include "monitor/statements/rings.h"

#include <algorithm>
#include <utility>

#include "base/checksum.h"

namespace steno::monitor {
namespace {

constexpr size_t kSlotHeaderBytes = sizeof(uint32_t) + sizeof(uint64_t);
static_assert(kSlotHeaderBytes + kBucketBytesMax == kStatementSlotBytes);

// The buckets that contain the times from `from_s` to `to_s`.
BucketSpan BucketsBetween(int64_t interval_s, int64_t from_s, int64_t to_s) {
  const int64_t first = std::max<int64_t>(from_s, 0) / interval_s;
  return {interval_s, first * interval_s, to_s / interval_s - first + 1};
}

// Also covers the bucket's time, so a slot that was written a turn of the ring ago does not match.
uint64_t SlotChecksum(std::string_view bucket, int64_t start_s) {
  return Checksum(bucket) ^ static_cast<uint64_t>(start_s);
}

}  // namespace

BucketSpan BucketsOfWindow(int64_t now_s, int64_t window_s) {
  const bool is_fine = window_s < kFineBucketS * kFineBuckets;
  const int64_t kept_s = kCoarseBucketS * (kCoarseBuckets - 1);
  return BucketsBetween(is_fine ? kFineBucketS : kCoarseBucketS, now_s - std::min(window_s, kept_s),
                        now_s);
}

std::vector<BucketSpan> AllBuckets(int64_t now_s) {
  const int64_t split_s =
      (now_s - kFineBucketS * kFineBuckets) / kCoarseBucketS * kCoarseBucketS + kCoarseBucketS;
  return {
      BucketsBetween(kCoarseBucketS, now_s - kCoarseBucketS * (kCoarseBuckets - 1), split_s - 1),
      BucketsBetween(kFineBucketS, split_s, now_s)};
}

StatementRings::StatementRings(ReadFile read)
    : read_(std::move(read)),
      rings_{Ring{kFineBucketS, kFineBuckets, 0},
             Ring{kCoarseBucketS, kCoarseBuckets, kFineBuckets}} {}

size_t StatementRings::Ring::OffsetOf(int64_t start_s) const {
  return static_cast<size_t>(first_slot + start_s / interval_s % slots) * kStatementSlotBytes;
}

std::string StatementRings::ReadSlot(const Ring& ring, int64_t start_s) const {
  const std::string header = read_(ring.OffsetOf(start_s), kSlotHeaderBytes);
  ByteReader in(header);
  uint32_t length = 0;
  uint64_t checksum = 0;
  if (!in.U32(&length) || !in.U64(&checksum) || length == 0 || length > kBucketBytesMax) return "";
  std::string bucket = read_(ring.OffsetOf(start_s) + kSlotHeaderBytes, length);
  if (checksum != SlotChecksum(bucket, start_s)) return "";
  return bucket;
}

std::vector<FileWrite> StatementRings::Add(const StatementTallies& tallies, int64_t time_s) {
  std::vector<FileWrite> writes;
  if (tallies.entries().empty() || time_s < 0) return writes;
  for (Ring& ring : rings_) {
    const int64_t start_s = time_s / ring.interval_s * ring.interval_s;
    if (!ring.open.has_value() || ring.open->start_s != start_s) {
      // The file has the bucket after a restart, or if the clock has gone back.
      ring.open = DecodeBucket(ReadSlot(ring, start_s))
                      .value_or(StatementBucket{start_s, ring.interval_s, StatementTallies()});
    }
    ring.open->tallies.Add(tallies);
    const std::string bucket = EncodeBucket(*ring.open);
    ByteWriter slot;
    slot.U32(static_cast<uint32_t>(bucket.size()));
    slot.U64(SlotChecksum(bucket, start_s));
    slot.Bytes(bucket);
    writes.push_back({ring.OffsetOf(start_s), slot.Take()});
  }
  return writes;
}

std::vector<std::string> StatementRings::Read(const BucketSpan& span) const {
  std::vector<std::string> buckets;
  const auto* const ring = std::ranges::find(rings_, span.interval_s, &Ring::interval_s);
  constexpr int64_t kLatestS = int64_t{1} << 40;
  if (ring == rings_.end() || span.start_s < 0 || span.start_s > kLatestS) return buckets;
  for (int64_t i = 0; i < std::min(span.count, ring->slots); ++i) {
    const int64_t start_s = span.start_s + i * span.interval_s;
    // The open bucket is complete even if the disk is full.
    const bool is_open = ring->open.has_value() && ring->open->start_s == start_s;
    std::string bucket = is_open ? EncodeBucket(*ring->open) : ReadSlot(*ring, start_s);
    if (!bucket.empty()) buckets.push_back(std::move(bucket));
  }
  return buckets;
}

}  // namespace steno::monitor
