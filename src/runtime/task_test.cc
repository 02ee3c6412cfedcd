#include "runtime/task.h"

#include <gtest/gtest.h>

#include <atomic>
#include <deque>
#include <functional>
#include <latch>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/synchronization/notification.h"
#include "runtime/asio_executor.h"
#include "runtime/clock.h"
#include "runtime/stall_watch.h"
#include "runtime/strand.h"

namespace steno {
namespace {

// Runs work on the test's thread when told to.
class QueueExecutor : public Executor {
 public:
  void Post(Work work) override { queue_.push_back(std::move(work)); }
  TimerId PostAfter(int64_t delay_ns, Work work) override {
    timers_.emplace(std::pair(delay_ns, ++next_), std::move(work));
    return next_;
  }
  void CancelTimer(TimerId) override {}
  void Run() {
    while (!queue_.empty() || !timers_.empty()) {
      if (queue_.empty()) {
        queue_.push_back(std::move(timers_.begin()->second));
        timers_.erase(timers_.begin());
      }
      Work work = std::move(queue_.front());
      queue_.pop_front();
      work();
    }
  }
  void Drop() { queue_.clear(); }

 private:
  std::deque<Work> queue_;
  std::map<std::pair<int64_t, TimerId>, Work> timers_;
  TimerId next_ = 0;
};

Task<int> AddOne(Future<int> input) {
  const int value = co_await std::move(input);
  co_return value + 1;
}

Task<void> Store(Future<int> input, int* out) {
  *out = co_await AddOne(std::move(input));
}

TEST(Task, WaitsForAFutureAndPassesItsValueUp) {
  QueueExecutor executor;
  TaskScope scope;
  Promise<int> promise;
  int out = 0;
  scope.Spawn(&executor, Store(promise.GetFuture(), &out));
  executor.Run();
  EXPECT_EQ(out, 0);
  EXPECT_EQ(scope.size(), 1);
  EXPECT_TRUE(promise.Set(41));
  EXPECT_FALSE(promise.Set(7));
  executor.Run();
  EXPECT_EQ(out, 42);
  EXPECT_EQ(scope.size(), 0);
}

TEST(Task, StartRunsInPlaceWhenTheValueIsThere) {
  QueueExecutor executor;
  TaskScope scope;
  Promise<int> promise;
  promise.Set(1);
  int out = 0;
  scope.Start(&executor, Store(promise.GetFuture(), &out));
  EXPECT_EQ(out, 2);
}

struct Counted {
  explicit Counted(int* live) : live(live) { ++*live; }
  ~Counted() { --*live; }
  int* live;
};

Task<void> Hold(Future<int> never, int* live) {
  Counted counted(live);
  co_await AddOne(std::move(never));
}

TEST(Task, DestroyingAScopeDestroysWhatWaitsInIt) {
  QueueExecutor executor;
  Promise<int> promise;
  int live = 0;
  {
    TaskScope scope;
    scope.Spawn(&executor, Hold(promise.GetFuture(), &live));
    executor.Run();
    EXPECT_EQ(live, 1);
  }
  EXPECT_EQ(live, 0);
  promise.Set(1);  // resumes nobody
  executor.Run();
}

Task<void> SleepThenAppend(int64_t delay_ns, std::string name, std::vector<std::string>* out) {
  co_await Sleep(delay_ns);
  co_await Yield();
  out->push_back(std::move(name));
}

TEST(Task, SleepsInOrder) {
  QueueExecutor executor;
  TaskScope scope;
  std::vector<std::string> out;
  scope.Spawn(&executor, SleepThenAppend(20, "b", &out));
  scope.Spawn(&executor, SleepThenAppend(10, "a", &out));
  executor.Run();
  EXPECT_EQ(out, (std::vector<std::string>{"a", "b"}));
}

TEST(Strand, RunsInPlaceWhenIdleAndQueuesWhenBusy) {
  QueueExecutor executor;
  Strand strand(&executor);
  std::string trace;
  strand.Dispatch([&] {
    trace += "a";
    strand.Dispatch([&] { trace += "c"; });
    trace += "b";
  });
  EXPECT_EQ(trace, "abc");
  strand.Post([&] { trace += "d"; });
  EXPECT_EQ(trace, "abc");
  executor.Run();
  EXPECT_EQ(trace, "abcd");
}

TEST(Strand, ExcludesOverThreads) {
  AsioExecutor executor(4);
  Strand strand(&executor);
  constexpr int kPieces = 20000;
  int counter = 0;  // only the strand touches it
  absl::Notification done;
  for (int i = 0; i < kPieces; ++i) {
    executor.Post([&] {
      strand.Dispatch([&] {
        if (++counter == kPieces) done.Notify();
      });
    });
  }
  done.WaitForNotification();
  executor.Stop();
  EXPECT_EQ(counter, kPieces);
}

TEST(AsioExecutor, TimersFireUnlessCancelled) {
  AsioExecutor executor(2);
  absl::Notification fired;
  std::atomic<bool> cancelled_ran = false;
  const TimerId id = executor.PostAfter(3'600'000'000'000, [&] { cancelled_ran = true; });
  executor.CancelTimer(id);
  executor.PostAfter(1'000'000, [&] { fired.Notify(); });
  fired.WaitForNotification();
  EXPECT_FALSE(cancelled_ran);
}

TEST(AsioExecutor, RunsTimersBetweenSlowWork) {
  int pieces = 0;
  bool fired = false;
  absl::Notification done;
  std::function<void()> slow;
  AsioExecutor executor(1);
  slow = [&] {
    if (fired) return done.Notify();
    if (++pieces == 1) executor.PostAfter(1000, [&] { fired = true; });
    EXPECT_FALSE(done.WaitForNotificationWithTimeout(absl::Milliseconds(10)));
    executor.Post(slow);
  };
  executor.Post(slow);
  done.WaitForNotification();
  EXPECT_LT(pieces, 8);
}

TEST(AsioExecutor, DoesWhatIsPutOffBehindWhatWaits) {
  const SystemClock clock;
  for (int attempt = 0; attempt < 100; ++attempt) {
    std::string trace;
    int64_t waited_ns = 0;
    absl::Notification done;
    AsioExecutor executor(1);
    executor.Post([&] {
      executor.PutOff([&, began_ns = clock.MonotonicNs()] {
        waited_ns = clock.MonotonicNs() - began_ns;
        trace += "last";
        done.Notify();
      });
      executor.Post([&] {
        trace += "a";
        executor.Post([&] { trace += "b"; });
      });
    });
    done.WaitForNotification();
    // If the worker was preempted, the work became overdue and rightly ran first.
    if (waited_ns >= AsioExecutor::kPutOffNs) continue;
    EXPECT_EQ(trace, "ablast");
    return;
  }
  FAIL() << "the work never ran before it was overdue";
}

// Whoever puts it off goes on with what takes long, and the other thread sleeps.
TEST(AsioExecutor, PutsOffNothingForLong) {
  AsioExecutor executor(2);
  absl::Notification done;
  absl::Notification over;
  executor.Post([&] {
    executor.PutOff([&] { done.Notify(); });
    executor.Post([&] { done.WaitForNotification(); });
    executor.Post([&] { over.Notify(); });
  });
  done.WaitForNotification();
  over.WaitForNotification();
  // From outside, while nobody does anything.
  absl::Notification alone;
  executor.PutOff([&] { alone.Notify(); });
  alone.WaitForNotification();
}

TEST(AsioExecutor, RunsWhatIsPutOffWhenNoThreadIsLeftToLend) {
  absl::Notification done;
  std::latch stuck(2);
  AsioExecutor executor(1, 2);
  for (int i = 0; i < 2; ++i) {
    executor.Post([&] {
      stuck.count_down();
      done.WaitForNotification();
    });
  }
  stuck.wait();
  executor.PutOff([&] { done.Notify(); });
  done.WaitForNotification();
}

TEST(BlockingThread, RunsInOrderThenDone) {
  std::string trace;
  {
    BlockingThread thread;
    thread.Run([&] { trace += "a"; }, [&] { trace += "A"; });
    thread.Run([&] { trace += "b"; }, [&] { trace += "B"; });
  }
  EXPECT_EQ(trace, "aAbB");
}

TEST(StallWatch, CountsLooksAtOnePlace) {
  StallWatch watch(/*looks_max=*/2);
  EXPECT_FALSE(watch.Look(std::nullopt));
  EXPECT_FALSE(watch.Look(std::nullopt));
  EXPECT_FALSE(watch.Look(std::nullopt));
  EXPECT_FALSE(watch.Look(7));
  EXPECT_FALSE(watch.Look(7));
  EXPECT_FALSE(watch.Look(8));
  EXPECT_FALSE(watch.Look(8));
  EXPECT_FALSE(watch.Look(std::nullopt));
  EXPECT_FALSE(watch.Look(8));
  EXPECT_FALSE(watch.Look(8));
  EXPECT_TRUE(watch.Look(8));
}

TEST(BlockingThread, TellsWhatItRuns) {
  BlockingThread thread;
  EXPECT_EQ(thread.Running(), 0u);
  absl::Notification begun;
  absl::Notification go;
  absl::Notification done;
  uint64_t in_done = 1;
  thread.Run(
      [&] {
        begun.Notify();
        go.WaitForNotification();
      },
      [&] {
        in_done = thread.Running();
        done.Notify();
      });
  begun.WaitForNotification();
  EXPECT_EQ(thread.Running(), 1u);
  go.Notify();
  done.WaitForNotification();
  EXPECT_EQ(in_done, 0u);
}

// Holds a thread of `executor` until told to let it go.
struct Held {
  explicit Held(Executor* executor) {
    executor->Post([this] {
      begun.Notify();
      go.WaitForNotification();
      done.Notify();
    });
  }
  absl::Notification begun;
  absl::Notification go;
  absl::Notification done;
};

TEST(AsioExecutor, LendsThreadsWhileAllAreBusyAndTakesThemBack) {
  AsioExecutor executor(/*threads=*/2, /*threads_max=*/4);
  std::vector<std::unique_ptr<Held>> held;
  for (int i = 0; i < 3; ++i) {
    held.push_back(std::make_unique<Held>(&executor));
    held.back()->begun.WaitForNotification();  // the third on a lent thread
  }
  absl::Notification other;
  executor.PostAfter(0, [&] { other.Notify(); });
  other.WaitForNotification();
  EXPECT_EQ(executor.threads(), 4);
  for (const auto& h : held) h->go.Notify();
  for (const auto& h : held) h->done.WaitForNotification();
  while (executor.threads() > 2) {
    absl::Notification moves;
    executor.PostAfter(1'000'000, [&] { moves.Notify(); });
    moves.WaitForNotification();
  }
}

TEST(AsioExecutor, LendsNoMoreThanItMay) {
  AsioExecutor executor(/*threads=*/1, /*threads_max=*/2);
  Held first(&executor);
  Held second(&executor);
  first.begun.WaitForNotification();
  second.begun.WaitForNotification();
  std::atomic<bool> ran = false;
  absl::Notification other;
  executor.Post([&] {
    ran = true;
    other.Notify();
  });
  EXPECT_EQ(executor.threads(), 2);
  EXPECT_FALSE(ran);
  first.go.Notify();
  other.WaitForNotification();
  second.go.Notify();
  first.done.WaitForNotification();
  second.done.WaitForNotification();
}

Task<void> StoreValue(Future<int> future, int* value) {
  *value = co_await std::move(future);
}

TEST(Task, SetOnResumesAtOnceOnlyAWaiterOfTheSameExecutor) {
  QueueExecutor own;
  QueueExecutor other;
  TaskScope scope;
  for (const QueueExecutor* current : {&own, &other}) {
    const Promise<int> promise;
    int value = 0;
    scope.Start(&own, StoreValue(promise.GetFuture(), &value));
    promise.SetOn(current, 7);
    EXPECT_EQ(value == 7, current == &own);
    own.Run();
    EXPECT_EQ(value, 7);
  }
}

}  // namespace
}  // namespace steno
