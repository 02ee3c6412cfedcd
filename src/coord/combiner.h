// Combiner: one round does the work of all who have come since the last one began.
//
//   Add(a) ─► round for a                      round for b, c, d
//   Add(b), Add(c), Add(d) ─► wait meanwhile ──┘
//
// So the more ask, the more a round of consensus does. Thread-safe.
#pragma once

#include <algorithm>
#include <cstddef>
#include <functional>
#include <iterator>
#include <utility>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/synchronization/mutex.h"
#include "coord/request.h"
#include "kv/api/limits.h"
#include "runtime/task.h"

namespace steno::coord {

template <typename Order>
class Combiner {
 public:
  // Works for all of them, and gives the nanoseconds that the next round is to wait.
  using Round = std::function<Task<int64_t>(std::vector<Order>* orders)>;

  // Both outlive it; `round` gets up to `max` orders at a time, and runs in `scope`.
  Combiner(Executor* executor, TaskScope* scope, size_t max, Round round)
      : executor_(executor), scope_(scope), max_(max), round_(std::move(round)) {}

  void Add(Order order) ABSL_LOCKS_EXCLUDED(mu_) {
    {
      absl::MutexLock lock(&mu_);
      waiting_.push_back(std::move(order));
      if (std::exchange(busy_, true)) return;
    }
    scope_->Spawn(executor_, Run());
  }

  // For a round that has failed after `took_us`. If that was an outage, removes and returns
  // the queued orders, which are to fail with it: each further round would wait as long again.
  std::vector<Order> TakeAfterOutage(const KeysError& error, int64_t took_us)
      ABSL_LOCKS_EXCLUDED(mu_) {
    const bool unanswered =
        error.problem == Problem::kUnavailable || error.problem == Problem::kUnknown;
    if (!unanswered || took_us < kRequestTimeoutMs * 1000 / 2) return {};
    absl::MutexLock lock(&mu_);
    return std::exchange(waiting_, {});
  }

 private:
  // What there is for a round; nothing: it has ended.
  std::vector<Order> Take() ABSL_LOCKS_EXCLUDED(mu_) {
    absl::MutexLock lock(&mu_);
    busy_ = !waiting_.empty();
    if (waiting_.size() <= max_) return std::exchange(waiting_, {});
    const auto end = waiting_.begin() + static_cast<ptrdiff_t>(max_);
    std::vector<Order> orders(std::make_move_iterator(waiting_.begin()),
                              std::make_move_iterator(end));
    waiting_.erase(waiting_.begin(), end);
    return orders;
  }

  Task<void> Run() {
    for (;;) {
      std::vector<Order> orders = Take();
      if (orders.empty()) co_return;
      const int64_t pause_ns = co_await round_(&orders);
      if (pause_ns > 0) co_await Sleep(pause_ns);
    }
  }

  Executor* const executor_;
  TaskScope* const scope_;
  const size_t max_;
  const Round round_;
  absl::Mutex mu_;
  bool busy_ ABSL_GUARDED_BY(mu_) = false;
  std::vector<Order> waiting_ ABSL_GUARDED_BY(mu_);
};

}  // namespace steno::coord
