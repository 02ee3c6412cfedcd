#include "runtime/strand.h"

#include <atomic>
#include <cstdint>
#include <utility>

#include "base/check.h"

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

constexpr size_t kAllShards = SIZE_MAX;

struct Held {
  const Strand* strand = nullptr;
  size_t shard = 0;
};
thread_local Held held;

// Marks the thread as running work of the strand.
class Holding {
 public:
  Holding(const Strand* strand, size_t shard)
      : outer_(std::exchange(held, {strand, strand->shards() == 1 ? kAllShards : shard})) {}
  Holding(const Holding&) = delete;
  ~Holding() { held = outer_; }

 private:
  const Held outer_;
};

}  // namespace

struct Strand::Barrier {
  // Returns true for the call that completes the barrier.
  bool Arrive(size_t count = 1) { return missing.fetch_sub(count) == count; }

  Work work;
  std::atomic<size_t> missing = 0;
};

Strand::Strand(Executor* executor, size_t shards) : executor_(executor), shards_(shards) {
  CHECK(shards >= 1);
}

bool Strand::HoldsAll() const {
  return held.strand == this && held.shard == kAllShards;
}

bool Strand::Holds(size_t shard) const {
  return held.strand == this && (held.shard == kAllShards || held.shard == shard);
}

void Strand::Dispatch(Work work) noexcept {
  if (shards() == 1) return Dispatch(0, std::move(work));
  if (auto barrier = Enqueue(std::move(work))) RunExclusive(std::move(barrier));
}

void Strand::Post(Work work) {
  if (shards() == 1) return Post(0, std::move(work));
  if (auto barrier = Enqueue(std::move(work))) {
    executor_->Post([this, barrier] { RunExclusive(barrier); });
  }
}

void Strand::Escalate(Work work) {
  HoldsAll() ? work() : Post(std::move(work));
}

std::shared_ptr<Strand::Barrier> Strand::Enqueue(Work work) {
  auto barrier = std::make_shared<Barrier>();
  barrier->work = std::move(work);
  // The caller counts too, so that nobody runs the work before it is in all queues.
  barrier->missing = shards() + 1;
  size_t arrived = 1;
  absl::MutexLock in_order(&enqueue_mu_);
  for (Shard& shard : shards_) {
    absl::MutexLock lock(&shard.mu);
    if (std::exchange(shard.owned, true)) {
      shard.queue.push_back({nullptr, barrier});
    } else {
      ++arrived;
    }
  }
  return barrier->Arrive(arrived) ? barrier : nullptr;
}

void Strand::RunExclusive(std::shared_ptr<Barrier> barrier) {
  for (int i = 0; barrier != nullptr; ++i) {
    if (i == kDrainMax) return executor_->Post([this, barrier] { RunExclusive(barrier); });
    {
      const Holding holding(this, kAllShards);
      std::exchange(barrier->work, nullptr)();
    }
    // Only the last shard can complete the next barrier.
    for (size_t shard = 0; shard < shards(); ++shard) barrier = Release(shard);
  }
}

std::shared_ptr<Strand::Barrier> Strand::Release(size_t shard) {
  std::shared_ptr<Barrier> next;
  {
    Shard& own = shards_[shard];
    absl::MutexLock lock(&own.mu);
    if (own.queue.empty()) {
      own.owned = false;
      return nullptr;
    }
    next = std::move(own.queue.front().barrier);
    if (next != nullptr) own.queue.pop_front();
  }
  if (next != nullptr) return next->Arrive() ? next : nullptr;
  executor_->Post([this, shard] { Drain(shard); });
  return nullptr;
}

void Strand::Dispatch(size_t shard, Work work) noexcept {
  // In place, it would keep the caller's own shard waiting.
  if (held.strand == this) return Post(shard, std::move(work));
  {
    Shard& own = shards_[shard];
    absl::MutexLock lock(&own.mu);
    if (std::exchange(own.owned, true)) return own.queue.push_back({std::move(work), nullptr});
  }
  {
    const Holding holding(this, shard);
    work();
  }
  Drain(shard);
}

bool Strand::TryRun(size_t shard, absl::FunctionRef<void()> work) noexcept {
  if (held.strand == this) return false;
  // Most work there takes a microsecond or two, and any other way to wait takes longer.
  constexpr int kLooksMax = 10;
  for (int looks = 1;; ++looks) {
    {
      Shard& own = shards_[shard];
      absl::MutexLock lock(&own.mu);
      if (!std::exchange(own.owned, true)) break;
    }
    if (looks == kLooksMax) return false;
    WaitAMoment();
  }
  {
    const Holding holding(this, shard);
    work();
  }
  Drain(shard);
  return true;
}

void Strand::Post(size_t shard, Work work) {
  {
    Shard& own = shards_[shard];
    absl::MutexLock lock(&own.mu);
    own.queue.push_back({std::move(work), nullptr});
    if (std::exchange(own.owned, true)) return;
  }
  executor_->Post([this, shard] { Drain(shard); });
}

void Strand::Drain(size_t shard) {
  Shard& own = shards_[shard];
  for (int i = 0;; ++i) {
    Item next;
    {
      absl::MutexLock lock(&own.mu);
      if (own.queue.empty()) {
        own.owned = false;
        return;
      }
      if (i == kDrainMax) break;
      next = std::move(own.queue.front());
      own.queue.pop_front();
    }
    if (next.barrier != nullptr) {
      if (next.barrier->Arrive()) RunExclusive(std::move(next.barrier));
      return;
    }
    const Holding holding(this, shard);
    next.work();
  }
  executor_->Post([this, shard] { Drain(shard); });
}

}  // namespace steno
