#include "runtime/poller.h"

#include <fcntl.h>
#include <sched.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/socket.h>
#include <sys/timerfd.h>
#include <sys/utsname.h>
#include <unistd.h>

#include <cerrno>
#include <cstdint>
#include <cstring>
#include <span>
#include <utility>

#include "base/check.h"
#include "base/log.h"
#include "runtime/clock.h"

namespace steno {
namespace {

constexpr int64_t kNsPerS = 1'000'000'000;
// How long a thread looks for events before it sleeps, if the last ones came as soon as kSoonNs.
constexpr int64_t kLookNs = 40'000;
constexpr int64_t kSoonNs = 200'000;

// What events of the poller's own descriptors carry; all others carry the address of an entry.
constexpr uint64_t kWakeTag = 0;
constexpr uint64_t kStopTag = 1;
constexpr uint64_t kTimerTag = 2;

int Opened(int fd) {
  CHECK(fd >= 0) << "no file is left to poll with, errno " << errno;
  return fd;
}

void Add(int epoll, int fd, uint32_t events, uint64_t tag) {
  epoll_event event{.events = events, .data = {.u64 = tag}};
  CHECK_EQ(epoll_ctl(epoll, EPOLL_CTL_ADD, fd, &event), 0);
}

void Increment(int event_fd) {
  const uint64_t one = 1;
  CHECK_EQ(write(event_fd, &one, sizeof one), static_cast<ssize_t>(sizeof one));
}

// A thread that sleeps is woken at a price: tens of microseconds where the core has halted, and
// has to be called back by the host of a virtual machine. Under load the next event comes sooner.
int WaitLong(int epoll, std::span<epoll_event> events) {
  static thread_local int64_t last_wait_ns = INT64_MAX;
  const SystemClock clock;
  const int size = static_cast<int>(events.size());
  const int64_t began_ns = clock.MonotonicNs();
  int64_t now_ns = began_ns;
  int count = 0;
  while (count == 0 && last_wait_ns < kSoonNs && now_ns - began_ns < kLookNs) {
    sched_yield();  // others may need the core
    count = epoll_wait(epoll, events.data(), size, 0);
    now_ns = clock.MonotonicNs();
  }
  if (count == 0) {
    count = epoll_wait(epoll, events.data(), size, -1);
    now_ns = clock.MonotonicNs();
  }
  last_wait_ns = now_ns - began_ns;
  return count;
}

}  // namespace

// Older kernels count a woken thread as asleep until it runs. It can then be the only one told of
// more events than it takes, and the rest would wait for the statement that it runs.
bool Poller::CanShare() {
  utsname system{};
  return uname(&system) == 0 && strverscmp(system.release, "5.10") >= 0;
}

Poller::Poller()
    : epoll_(Opened(epoll_create1(EPOLL_CLOEXEC))),
      wake_(Opened(eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK))),
      stop_(Opened(eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK))),
      timer_(Opened(timerfd_create(CLOCK_MONOTONIC, TFD_CLOEXEC | TFD_NONBLOCK))) {
  // By edges each write and each expiry is one event, and nobody has to read it away.
  Add(epoll_, wake_, EPOLLIN | EPOLLET, kWakeTag);
  Add(epoll_, timer_, EPOLLIN | EPOLLET, kTimerTag);
  Add(epoll_, stop_, EPOLLIN, kStopTag);
}

Poller::~Poller() {
  for (const int fd : {epoll_, wake_, stop_, timer_}) close(fd);
}

void Poller::Wake() const {
  Increment(wake_);
}

void Poller::Stop() const {
  Increment(stop_);
}

void Poller::SetTimer(int64_t at_ns) const {
  itimerspec spec{};
  // Zero would switch it off.
  const int64_t at = at_ns > 0 ? at_ns : 1;
  spec.it_value = {.tv_sec = at / kNsPerS, .tv_nsec = at % kNsPerS};
  CHECK_EQ(timerfd_settime(timer_, TFD_TIMER_ABSTIME, &spec, nullptr), 0);
}

Poller::Waiter* Poller::Ready() {
  struct Nobody final : Waiter {
    void OnReady() override {}
  };
  static Nobody ready;
  return &ready;
}

Poller::Waiter* Poller::Signal(Entry* entry, Direction direction) {
  std::atomic<Waiter*>& state = entry->states[static_cast<size_t>(direction)];
  Waiter* const ready = Ready();
  Waiter* old = state.load(std::memory_order_relaxed);
  for (;;) {
    const bool waits = old != nullptr && old != ready;
    if (state.compare_exchange_weak(old, waits ? nullptr : ready)) return waits ? old : nullptr;
  }
}

void Poller::Wait(bool blocks, Events* out) {
  std::array<epoll_event, Events::kMax> events;
  const int count =
      blocks ? WaitLong(epoll_, events) : epoll_wait(epoll_, events.data(), events.size(), 0);
  out->count = out->shared = 0;
  out->woken = out->timer = false;
  const auto signal = [out](Entry* entry, Direction direction) {
    Waiter* const waiter = Signal(entry, direction);
    if (waiter == nullptr) return;
    out->ready[out->count] = waiter;
    if (entry->is_shared) std::swap(out->ready[out->shared++], out->ready[out->count]);
    ++out->count;
  };
  for (int i = 0; i < count; ++i) {
    const epoll_event& event = events[static_cast<size_t>(i)];
    switch (event.data.u64) {
      case kWakeTag:
        out->woken = true;
        break;
      case kTimerTag:
        out->timer = true;
        break;
      case kStopTag:
        break;
      default: {
        auto* const entry = static_cast<Entry*>(event.data.ptr);
        const bool broken = (event.events & (EPOLLERR | EPOLLHUP)) != 0;
        const bool ended = broken || (event.events & EPOLLRDHUP) != 0;
        if (ended) entry->ended.store(true, std::memory_order_relaxed);
        if (ended || (event.events & EPOLLIN) != 0) signal(entry, Direction::kRead);
        if (broken || (event.events & EPOLLOUT) != 0) signal(entry, Direction::kWrite);
      }
    }
  }
}

Poller::Watch::Watch(Poller* poller, int fd, Poller* helper)
    : poller_(poller), helper_(helper), fd_(fd) {
  // Without a spare descriptor, the poller works alone.
  if (helper_ != nullptr && CanShare()) shared_fd_ = fcntl(fd_, F_DUPFD_CLOEXEC, 0);
  {
    absl::MutexLock lock(&poller_->mu_);
    std::vector<Entry*>& free = poller_->free_[shared_fd_ >= 0 ? 1 : 0];
    if (free.empty()) {
      entry_ = &poller_->entries_.emplace_back(shared_fd_ >= 0);
    } else {
      entry_ = free.back();
      free.pop_back();
    }
  }
  for (std::atomic<Waiter*>& state : entry_->states) state.store(nullptr);
  entry_->ended.store(false, std::memory_order_relaxed);
  if (Register()) return;
  LOG_WARN("runtime: a connection cannot be looked after, and is cut errno={}", errno);
  shutdown(fd_, SHUT_RDWR);
  SetReady(Direction::kRead);
  SetReady(Direction::kWrite);
}

bool Poller::Watch::Register() {
  const auto add = [this](const Poller& poller, int fd, uint32_t events) {
    epoll_event event{.events = events | EPOLLET, .data = {.ptr = entry_}};
    return epoll_ctl(poller.epoll_, EPOLL_CTL_ADD, fd, &event) == 0;
  };
  if (shared_fd_ < 0) return add(*poller_, fd_, EPOLLIN | EPOLLOUT | EPOLLRDHUP);
  // Linux tells exclusive pollers in the order of registration, until one has a sleeping thread.
  // They cannot ask for EPOLLRDHUP, which is why they get a duplicate of the descriptor.
  return add(*poller_, fd_, EPOLLOUT | EPOLLRDHUP) &&
         add(*helper_, shared_fd_, EPOLLIN | EPOLLEXCLUSIVE) &&
         add(*poller_, shared_fd_, EPOLLIN | EPOLLEXCLUSIVE);
}

Poller::Watch::~Watch() {
  if (shared_fd_ >= 0) {
    for (const Poller* one : {helper_, poller_})
      epoll_ctl(one->epoll_, EPOLL_CTL_DEL, shared_fd_, nullptr);
    close(shared_fd_);
  }
  epoll_ctl(poller_->epoll_, EPOLL_CTL_DEL, fd_, nullptr);
  absl::MutexLock lock(&poller_->mu_);
  poller_->free_[entry_->is_shared ? 1 : 0].push_back(entry_);
}

bool Poller::Watch::Wait(Direction direction, Waiter* waiter) {
  std::atomic<Waiter*>& state = entry_->states[static_cast<size_t>(direction)];
  Waiter* old = nullptr;
  if (state.compare_exchange_strong(old, waiter)) return true;
  CHECK(old == Ready()) << "two wait for one descriptor";
  state.exchange(nullptr);
  return false;
}

void Poller::Watch::SetReady(Direction direction) {
  entry_->states[static_cast<size_t>(direction)].store(Ready());
}

}  // namespace steno
