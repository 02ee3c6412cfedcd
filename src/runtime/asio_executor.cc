#include "runtime/asio_executor.h"

#include <algorithm>
#include <atomic>
#include <chrono>
#include <deque>
#include <map>
#include <utility>
#include <vector>

#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>

#include "absl/container/flat_hash_map.h"
#include "absl/synchronization/mutex.h"
#include "base/check.h"
#include "base/crash_report.h"
#include "runtime/event.h"
#include "runtime/work_timer.h"

namespace steno {

namespace asio = boost::asio;

namespace {

// How often a pool that may lend is looked at, and while nothing happens in it.
constexpr int64_t kLookMs = AsioExecutor::kStuckMs;
constexpr int64_t kIdleLookMs = 100;
// Looks without a stuck pool after which one lent thread is taken back.
constexpr int kCalmLooks = 50;

// Pieces of the queue that one thread runs before it looks at sockets again.
constexpr int kQueuedInARow = 16;
// It looks earlier if they are slow, so that timers such as Raft's ticks are not late.
constexpr int64_t kQueuedNsMax = 5'000'000;

// By the clock of the poller's timer.
int64_t NowNs() {
  return std::chrono::duration_cast<std::chrono::nanoseconds>(
             std::chrono::steady_clock::now().time_since_epoch())
      .count();
}

// Set in a thread whose loop is to end after the work that it runs.
thread_local bool leaves_pool = false;
// The pool that the thread belongs to.
thread_local const void* serves = nullptr;

}  // namespace

// How the lender tells a stuck pool from an idle one, at the price of one count for each piece of
// work: where the count stands still it posts a probe. A thread that is idle runs it at once; a
// probe that still waits at the next look, with the count standing, means that every thread has
// been inside one piece of work since. A long queue that moves is not stuck.
struct AsioExecutor::Impl {
  Impl(int threads_min, int threads_max) : threads_min(threads_min), threads_max(threads_max) {}

  void AddThread() ABSL_EXCLUSIVE_LOCKS_REQUIRED(threads_mu);
  int size() ABSL_EXCLUSIVE_LOCKS_REQUIRED(threads_mu) {
    return static_cast<int>(threads.size() - left.size());
  }

  void Post(steno::Work work) ABSL_LOCKS_EXCLUDED(mu);
  // A thread's life.
  void Work() ABSL_LOCKS_EXCLUDED(mu);
  // Waits for what happens outside, and serves the shared descriptors or else the first event; the
  // rest is queued for all. Returns false if there was nothing.
  bool Serve(bool sleeps) ABSL_LOCKS_EXCLUDED(mu);
  // The next piece for a thread; empty: it is to look at sockets. `found_nothing`: it just has.
  steno::Work Next(bool found_nothing, int* in_a_row) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu);
  // This thread goes on with something else, which may take long, while work is put off: sees to it
  // that another one wakes for that in time.
  void WatchPutOff() ABSL_LOCKS_EXCLUDED(mu, timers_mu);
  // Whether one more thread has to wake for the queue; the caller sees to it. One wakes at a time,
  // and looks for itself whether it needs another.
  bool NeedsThread() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu);
  void PostDueTimers() ABSL_LOCKS_EXCLUDED(timers_mu);
  void LookAt(int64_t at_ns) ABSL_EXCLUSIVE_LOCKS_REQUIRED(timers_mu);

  // The lender's.
  void Lend();
  void LendOne();
  void RunOverduePutOff() ABSL_LOCKS_EXCLUDED(mu);
  void TakeOneBack();

  Poller poller;
  absl::Mutex mu;
  std::deque<steno::Work> queue ABSL_GUARDED_BY(mu);
  struct PutOffWork {
    int64_t until_ns;
    steno::Work work;
  };
  std::deque<PutOffWork> put_off ABSL_GUARDED_BY(mu);
  bool put_off_watched ABSL_GUARDED_BY(mu) = false;
  int sleeping ABSL_GUARDED_BY(mu) = 0;
  bool waking ABSL_GUARDED_BY(mu) = false;  // one of them is
  bool stopped ABSL_GUARDED_BY(mu) = false;

  const int threads_min;
  const int threads_max;
  alignas(64) std::atomic<uint64_t> handled = 0;
  alignas(64) std::atomic<bool> probe_waits = false;

  absl::Mutex threads_mu;
  std::vector<std::thread> threads ABSL_GUARDED_BY(threads_mu);
  // Members of `threads` whose loops end.
  std::vector<std::thread::id> left ABSL_GUARDED_BY(threads_mu);
  bool stopping ABSL_GUARDED_BY(threads_mu) = false;
  std::thread lender;
  Event lender_stops;

  absl::Mutex timers_mu;
  std::map<std::pair<int64_t, TimerId>, steno::Work> timers ABSL_GUARDED_BY(timers_mu);
  absl::flat_hash_map<TimerId, int64_t> due_ns ABSL_GUARDED_BY(timers_mu);
  TimerId last_timer ABSL_GUARDED_BY(timers_mu) = 0;
  // When the poller will tell of them: never later than the first is due.
  int64_t next_look_ns ABSL_GUARDED_BY(timers_mu) = INT64_MAX;

  asio::io_context context{1};
  asio::executor_work_guard<asio::io_context::executor_type> guard{context.get_executor()};
  std::thread context_thread ABSL_GUARDED_BY(threads_mu);
};

void AsioExecutor::Impl::AddThread() {
  threads.emplace_back([this] {
    const CrashHandlerStack handler_stack;
    Work();
  });
}

bool AsioExecutor::Impl::NeedsThread() {
  if (queue.empty() || sleeping == 0 || waking) return false;
  waking = true;
  return true;
}

void AsioExecutor::Impl::Post(steno::Work work) {
  bool wakes;
  {
    absl::MutexLock lock(&mu);
    queue.push_back(std::move(work));
    wakes = NeedsThread();
  }
  if (wakes) poller.Wake();
}

steno::Work AsioExecutor::Impl::Next(bool found_nothing, int* in_a_row) {
  steno::Work work;
  const bool idle = found_nothing && queue.empty();
  if (!put_off.empty() && (idle || NowNs() >= put_off.front().until_ns)) {
    work = std::move(put_off.front().work);
    put_off.pop_front();
  } else if (!queue.empty() && ++*in_a_row <= kQueuedInARow) {
    work = std::move(queue.front());
    queue.pop_front();
  }
  return work;
}

void AsioExecutor::Impl::Work() {
  serves = this;
  int in_a_row = 0;
  int64_t row_began_ns = 0;
  bool found_nothing = false;
  while (!leaves_pool) {
    steno::Work work;
    bool sleeps;
    bool wakes;
    bool watches;
    {
      absl::MutexLock lock(&mu);
      if (stopped) return;
      sleeps = queue.empty() && put_off.empty();
      if (sleeps) ++sleeping;
      work = Next(found_nothing, &in_a_row);
      wakes = work && NeedsThread();
      watches = work && !put_off.empty();
    }
    if (wakes) poller.Wake();
    if (watches) WatchPutOff();
    if (work) {
      found_nothing = false;
      if (in_a_row == 1) row_began_ns = NowNs();
      WorkTimer::Restart();
      work();
      if (in_a_row > 0 && NowNs() - row_began_ns > kQueuedNsMax) in_a_row = kQueuedInARow;
      handled.fetch_add(1, std::memory_order_relaxed);
    } else {
      in_a_row = 0;
      found_nothing = !Serve(sleeps);
    }
  }
}

void AsioExecutor::Impl::WatchPutOff() {
  int64_t until_ns;
  {
    absl::MutexLock lock(&mu);
    if (put_off.empty() || sleeping == 0 || put_off_watched) return;
    put_off_watched = true;
    until_ns = put_off.front().until_ns;
  }
  absl::MutexLock lock(&timers_mu);
  LookAt(until_ns);
}

bool AsioExecutor::Impl::Serve(bool sleeps) {
  Poller::Events events;
  poller.Wait(sleeps, &events);
  // A shared descriptor must not wait in this pool's queue while its own thread is idle.
  const size_t served_here = std::max<size_t>(1, events.shared);
  bool wakes;
  bool watches;
  {
    absl::MutexLock lock(&mu);
    if (sleeps) --sleeping;
    if (events.woken) waking = false;
    if (events.timer) put_off_watched = false;
    watches = events.count > 0 && !put_off.empty();
    for (size_t i = served_here; i < events.count; ++i) {
      queue.emplace_back([waiter = events.ready[i]] { waiter->OnReady(); });
    }
    wakes = NeedsThread();
  }
  if (wakes) poller.Wake();
  if (events.timer) PostDueTimers();
  if (events.count == 0) return false;
  if (watches) WatchPutOff();
  WorkTimer::Restart();
  for (size_t i = 0; i < served_here; ++i) events.ready[i]->OnReady();
  handled.fetch_add(1, std::memory_order_relaxed);
  return true;
}

void AsioExecutor::Impl::PostDueTimers() {
  std::vector<steno::Work> due;
  {
    absl::MutexLock lock(&timers_mu);
    const int64_t now_ns = NowNs();
    while (!timers.empty() && timers.begin()->first.first <= now_ns) {
      auto first = timers.extract(timers.begin());
      due_ns.erase(first.key().second);
      due.push_back(std::move(first.mapped()));
    }
    next_look_ns = timers.empty() ? INT64_MAX : timers.begin()->first.first;
    if (!timers.empty()) poller.SetTimer(next_look_ns);
  }
  for (steno::Work& work : due) Post(std::move(work));
}

void AsioExecutor::Impl::LookAt(int64_t at_ns) {
  if (at_ns < next_look_ns) poller.SetTimer(next_look_ns = at_ns);
}

void AsioExecutor::Impl::Lend() {
  uint64_t seen = 0;
  int64_t wait_ms = kLookMs;
  int calm_looks = 0;
  while (!lender_stops.WaitMs(wait_ms)) {
    const uint64_t now = handled.load(std::memory_order_relaxed);
    const uint64_t moved = now - std::exchange(seen, now);
    // The probe alone: nobody else has anything to do.
    wait_ms = moved == 1 ? kIdleLookMs : kLookMs;
    RunOverduePutOff();
    if (moved == 0 && probe_waits) {
      calm_looks = 0;
      LendOne();
    } else if (moved == 0) {
      probe_waits = true;
      Post([this] { probe_waits = false; });
    }
    if (++calm_looks < kCalmLooks) continue;
    calm_looks = 0;
    TakeOneBack();
  }
}

// The store puts off its group commit, which heartbeats and lease renewals need even if all threads
// are stuck and no more can be lent.
void AsioExecutor::Impl::RunOverduePutOff() {
  const int64_t overdue_ns = NowNs() - kStuckMs * 1'000'000;
  for (;;) {
    steno::Work work;
    {
      absl::MutexLock lock(&mu);
      if (stopped || put_off.empty() || put_off.front().until_ns > overdue_ns) return;
      work = std::move(put_off.front().work);
      put_off.pop_front();
    }
    work();
  }
}

void AsioExecutor::Impl::LendOne() {
  absl::MutexLock lock(&threads_mu);
  if (!stopping && size() < threads_max) AddThread();
}

// Joins those that have left, and lets one more go if there are lent ones: whichever has time.
void AsioExecutor::Impl::TakeOneBack() {
  absl::MutexLock lock(&threads_mu);
  for (const std::thread::id id : std::exchange(left, {})) {
    const auto it =
        std::ranges::find_if(threads, [id](const std::thread& t) { return t.get_id() == id; });
    it->join();
    threads.erase(it);
  }
  if (size() <= threads_min) return;
  Post([this] {
    absl::MutexLock relock(&threads_mu);
    if (stopping || size() <= threads_min) return;
    left.push_back(std::this_thread::get_id());
    leaves_pool = true;
  });
}

AsioExecutor::AsioExecutor(int threads, int threads_max)
    : impl_(std::make_unique<Impl>(threads, threads_max)) {
  CHECK_GE(threads, 1);
  CHECK_GE(threads_max, threads);
  absl::MutexLock lock(&impl_->threads_mu);
  for (int i = 0; i < threads; ++i) impl_->AddThread();
  if (threads_max > threads) impl_->lender = std::thread([impl = impl_.get()] { impl->Lend(); });
}

AsioExecutor::~AsioExecutor() {
  Stop();
  // What queued work owns may still call the executor when it goes.
  std::deque<Work> queue;
  std::deque<Impl::PutOffWork> put_off;
  std::map<std::pair<int64_t, TimerId>, Work> timers;
  {
    absl::MutexLock lock(&impl_->mu);
    queue.swap(impl_->queue);
    put_off.swap(impl_->put_off);
  }
  absl::MutexLock lock(&impl_->timers_mu);
  impl_->due_ns.clear();
  timers.swap(impl_->timers);
}

void AsioExecutor::Stop() {
  {
    absl::MutexLock lock(&impl_->mu);
    impl_->stopped = true;
  }
  impl_->poller.Stop();
  impl_->context.stop();
  std::vector<std::thread> threads;
  {
    absl::MutexLock lock(&impl_->threads_mu);
    impl_->stopping = true;
  }
  impl_->lender_stops.Set();
  if (impl_->lender.joinable()) impl_->lender.join();
  {
    absl::MutexLock lock(&impl_->threads_mu);
    threads.swap(impl_->threads);
    if (impl_->context_thread.joinable()) threads.push_back(std::move(impl_->context_thread));
    impl_->left.clear();
  }
  for (std::thread& thread : threads) thread.join();
}

int AsioExecutor::threads() const {
  absl::MutexLock lock(&impl_->threads_mu);
  return impl_->size();
}

void AsioExecutor::Post(Work work) {
  impl_->Post(std::move(work));
}

void AsioExecutor::PutOff(Work work) {
  bool wakes;
  {
    absl::MutexLock lock(&impl_->mu);
    impl_->put_off.push_back({NowNs() + kPutOffNs, std::move(work)});
    // A thread of the pool comes by when it is done with what it does now.
    wakes = serves != impl_.get() && impl_->sleeping > 0 && !std::exchange(impl_->waking, true);
  }
  if (wakes) impl_->poller.Wake();
}

TimerId AsioExecutor::PostAfter(int64_t delay_ns, Work work) {
  const int64_t at_ns = NowNs() + delay_ns;
  absl::MutexLock lock(&impl_->timers_mu);
  const TimerId id = ++impl_->last_timer;
  impl_->timers.emplace(std::pair(at_ns, id), std::move(work));
  impl_->due_ns.emplace(id, at_ns);
  impl_->LookAt(at_ns);
  return id;
}

void AsioExecutor::CancelTimer(TimerId id) {
  Work dropped;  // what it owns may call back
  absl::MutexLock lock(&impl_->timers_mu);
  const auto it = impl_->due_ns.find(id);
  if (it == impl_->due_ns.end()) return;
  dropped = std::move(impl_->timers.extract({it->second, id}).mapped());
  impl_->due_ns.erase(it);
}

Poller* AsioExecutor::poller() {
  return &impl_->poller;
}

asio::io_context& AsioExecutor::context() {
  absl::MutexLock lock(&impl_->threads_mu);
  if (!impl_->stopping && !impl_->context_thread.joinable()) {
    impl_->context_thread = std::thread([impl = impl_.get()] { impl->context.run(); });
  }
  return impl_->context;
}

struct BlockingThread::Impl {
  absl::Mutex mu;
  std::deque<std::pair<Work, Work>> queue ABSL_GUARDED_BY(mu);
  bool stopping ABSL_GUARDED_BY(mu) = false;
  std::atomic<uint64_t> running = 0;
  std::thread thread;

  bool Ready() const ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu) { return stopping || !queue.empty(); }

  void Loop() {
    for (uint64_t number = 1;; ++number) {
      std::pair<Work, Work> job;
      {
        absl::MutexLock lock(&mu);
        mu.Await(absl::Condition(this, &Impl::Ready));
        if (queue.empty()) return;
        job = std::move(queue.front());
        queue.pop_front();
      }
      running = number;
      job.first();
      running = 0;
      job.second();
    }
  }
};

BlockingThread::BlockingThread() : impl_(std::make_unique<Impl>()) {
  impl_->thread = std::thread([impl = impl_.get()] { impl->Loop(); });
}

BlockingThread::~BlockingThread() {
  {
    absl::MutexLock lock(&impl_->mu);
    impl_->stopping = true;
  }
  impl_->thread.join();
}

uint64_t BlockingThread::Running() const {
  return impl_->running;
}

void BlockingThread::Run(Work blocking, Work done) {
  absl::MutexLock lock(&impl_->mu);
  impl_->queue.emplace_back(std::move(blocking), std::move(done));
}

}  // namespace steno
