#include "runtime/strand.h"

#include <utility>

namespace steno {
namespace {

// Some hundred nanoseconds.
void WaitAMoment() {
  for (int i = 0; i < 16; ++i) {
#if defined(__x86_64__)
    __builtin_ia32_pause();
#elif defined(__aarch64__)
    asm volatile("yield");
#endif
  }
}

}  // namespace

void Strand::Dispatch(Work work) noexcept {
  {
    absl::MutexLock lock(&mu_);
    if (owned_) {
      queue_.push_back(std::move(work));
      return;
    }
    owned_ = true;
  }
  work();
  Drain();
}

bool Strand::TryRun(absl::FunctionRef<void()> work) noexcept {
  // Most work there takes a microsecond or two, and any other way to wait takes longer.
  constexpr int kLooksMax = 10;
  for (int looks = 1;; ++looks) {
    {
      absl::MutexLock lock(&mu_);
      if (!std::exchange(owned_, true)) break;
    }
    if (looks == kLooksMax) return false;
    WaitAMoment();
  }
  work();
  Drain();
  return true;
}

void Strand::Post(Work work) {
  {
    absl::MutexLock lock(&mu_);
    queue_.push_back(std::move(work));
    if (owned_) return;
    owned_ = true;
  }
  executor_->Post([this] { Drain(); });
}

void Strand::Drain() {
  for (int i = 0;; ++i) {
    Work next;
    {
      absl::MutexLock lock(&mu_);
      if (queue_.empty()) {
        owned_ = false;
        return;
      }
      if (i == kDrainMax) break;
      next = std::move(queue_.front());
      queue_.pop_front();
    }
    next();
  }
  executor_->Post([this] { Drain(); });
}

}  // namespace steno
