#include "base/logging/line_limit.h"

#include <utility>

#include "base/log.h"

namespace steno {

bool LineLimit::Admits(int64_t now_ns) {
  const int64_t second = now_ns / 1'000'000'000;
  int64_t left_out = 0;
  {
    absl::MutexLock lock(&mu_);
    if (std::exchange(second_, second) != second) count_ = 0;
    if (++count_ > kLinesPerSecond) {
      ++left_out_;
      return false;
    }
    left_out = std::exchange(left_out_, 0);
  }
  if (left_out > 0) LOG_INFO("{} that are not logged count={}", kind_, left_out);
  return true;
}

}  // namespace steno
