#include "monitor/statements/cluster_history.h"

#include <fmt/format.h>

#include <optional>
#include <utility>

namespace steno::monitor {

bool StatementHistory::Add(StatementBucket bucket) {
  // A reader makes a row of each entry, with a second copy of its text.
  constexpr int64_t kRowBytes = 512;
  const auto charge = [](const std::string& bytes, size_t entries) {
    return 2 * std::ssize(bytes) + kRowBytes * static_cast<int64_t>(entries);
  };
  std::string& encoded = buckets_[bucket.start_s];
  if (const std::optional<StatementBucket> before = DecodeBucket(encoded)) {
    bytes_ -= charge(encoded, before->tallies.entries().size());
    bucket.tallies.Add(before->tallies);
  }
  bucket.tallies.Condense(kBucketStatementsMax);
  const size_t entries = bucket.tallies.entries().size();
  encoded = EncodeBucket(std::move(bucket));
  bytes_ += charge(encoded, entries);
  return memory_.Resize(bytes_);
}

void StatementHistory::ForEachBucket(absl::FunctionRef<void(const StatementBucket&)> visit) const {
  for (const auto& [start_s, encoded] : buckets_) {
    if (const std::optional<StatementBucket> bucket = DecodeBucket(encoded)) visit(*bucket);
  }
}

std::string DescribeAbsence(uint32_t node) {
  return fmt::format("node {} is unreachable, so its statement history is missing", node);
}

}  // namespace steno::monitor
