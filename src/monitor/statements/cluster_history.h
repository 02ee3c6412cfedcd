// StatementHistory: the buckets of several nodes, merged for one reader. They stay encoded, which
// bounds their size whatever the number of nodes. Pure; thread-compatible.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>

#include "absl/functional/function_ref.h"
#include "base/memory_pool.h"
#include "monitor/statements/bucket.h"

namespace steno::monitor {

class StatementHistory {
 public:
  // `pool` outlives it, and may be null.
  explicit StatementHistory(MemoryPool* pool) : memory_(pool) {}

  // Merges a node's bucket. Returns false if the pool has no memory for it.
  [[nodiscard]] bool Add(StatementBucket bucket);
  void NoteAbsent(uint32_t node) { absent_.insert(node); }

  // Visits the oldest bucket first.
  void ForEachBucket(absl::FunctionRef<void(const StatementBucket&)> visit) const;
  // The nodes whose statements are missing.
  const std::set<uint32_t>& absent() const { return absent_; }

 private:
  std::map<int64_t, std::string> buckets_;  // by their start
  std::set<uint32_t> absent_;
  int64_t bytes_ = 0;
  MemoryShare memory_;
};

// Returns a sentence without its first capital and its period.
std::string DescribeAbsence(uint32_t node);

}  // namespace steno::monitor
