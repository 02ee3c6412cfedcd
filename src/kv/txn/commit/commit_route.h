// The routes that a commit can take, and the choice between them. Pure.
//
// Some facts become known only on the way, because ranges split at any time. The committer then
// chooses again, so a commit can go from kOneRange to kExact, and from either to intents.
#pragma once

#include <array>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <string_view>

namespace steno::txn {

enum class CommitRoute : uint8_t {
  kReadOnly,    // nothing is written
  kOneRange,    // one range validates the reads and writes, in one command
  kExact,       // the reads are validated first; one range then writes at exactly that time
  kStaged,      // intents and the record are written in one round
  kRecordLast,  // the record is written after all intents
  kLarge,       // span intents, the writes in chunks, and then the record
  kForwarded,   // the leaseholder has computed and committed the only write
};
inline constexpr size_t kCommitRoutes = static_cast<size_t>(CommitRoute::kForwarded) + 1;

struct CommitFacts {
  bool was_forwarded = false;
  bool has_writes = false;
  // The writes are too many for one command, or for an intent each.
  bool is_large = false;
  // No single range has taken the reads and writes together, or not at a timestamp that will do.
  bool one_range_refused = false;
  bool writes_span_ranges = false;
  // The written keys differ in their replication factors, or in what they should survive.
  bool mixes_factors = false;
};

CommitRoute ChooseRoute(const CommitFacts& facts);
std::string_view RouteName(CommitRoute route);

// The successful commits of a gateway, by the route on which they ended. Thread-safe.
class CommitRouteCounts {
 public:
  void Add(CommitRoute route) {
    counts_[static_cast<size_t>(route)].fetch_add(1, std::memory_order_relaxed);
  }
  uint64_t Of(CommitRoute route) const { return counts_[static_cast<size_t>(route)].load(); }

 private:
  std::array<std::atomic<uint64_t>, kCommitRoutes> counts_ = {};
};

}  // namespace steno::txn
