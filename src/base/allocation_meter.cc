#include "base/allocation_meter.h"

#include <exception>

#include "base/memory_pool.h"

namespace steno {

void AllocationMeter::Grow(size_t bytes) {
  if (bytes > kAllocationBytesMax) throw MemoryLimitError(pool_->limit_bytes());
  const int64_t wanted = used_bytes_ + static_cast<int64_t>(bytes) + kStepBytes;
  // Operators may have charged the pool for the retained values, too, so the two are not added.
  const bool fits = retained_() + wanted <= pool_->overdraft_limit_bytes() &&
                    pool_->TryOverdraw(wanted - taken_bytes_);
  if (fits) {
    allowed_bytes_ = taken_bytes_ = wanted;
    return;
  }
  // Small allocations also occur in destructors and other code that must not throw. They get some
  // slack, so that it is almost always a growing buffer that fails.
  constexpr size_t kSmallBytesMax = 32 << 10;
  constexpr int64_t kSlackBytes = 16 << 20;
  const bool tolerated = bytes <= kSmallBytesMax && wanted - taken_bytes_ <= kSlackBytes;
  if (tolerated || no_throw_ > 0 || std::uncaught_exceptions() > 0) return;
  throw MemoryLimitError(pool_->limit_bytes());
}

void AllocationMeter::GiveBack() {
  pool_->GiveBack(taken_bytes_);
}

}  // namespace steno
