// PageCounts: how many keys are left for clients that page through a range.
//
// Each answer tells the size of the whole range, which takes a scan. But the next page starts just
// behind the last key, at the same revision, so its size follows from the previous answer and the
// scan can stop at the limit. Thread-safe.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>

#include "absl/base/thread_annotations.h"
#include "absl/synchronization/mutex.h"
#include "coord/request.h"

namespace steno::coord {

class PageCounts {
 public:
  // Returns the number of keys in the range as of `revision`, if `op` continues an earlier page.
  std::optional<int64_t> Find(const RangeOp& op, int64_t revision) const ABSL_LOCKS_EXCLUDED(mu_);
  void Note(const RangeOp& op, int64_t revision, const RangeAnswer& answer)
      ABSL_LOCKS_EXCLUDED(mu_);

 private:
  static constexpr size_t kRestsMax = 256;
  static constexpr size_t kKeyBytesMax = 4096;
  struct Rest {
    KeyRange range;
    int64_t revision = 0;
    int64_t count = 0;
  };

  mutable absl::Mutex mu_;
  std::deque<Rest> rests_ ABSL_GUARDED_BY(mu_);  // the latest first
};

// Completes a page for which only the start of the range was read.
void SetWholeCount(int64_t count, RangeAnswer* page);

}  // namespace steno::coord
