// Poller: what the threads of one executor sleep on: descriptors that become ready, a timer, and
// calls of others.
//
//   kernel: ready ──► one of the sleeping threads ──► Waiter::OnReady() of whoever waits for it
//
// There is no thread that polls on behalf of others: who wakes serves what it woke for, so a
// request costs no hand-over, and where all threads are busy nobody is woken in vain.
//
// Whoever waits for a descriptor tries first, and waits only where the kernel has nothing: events
// tell of changes, not of states.
//
// Thread-safe.
#pragma once

#include <array>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/synchronization/mutex.h"

namespace steno {

class Poller {
 public:
  // Who waits for a descriptor.
  class Waiter {
   public:
    // Called once, on a thread of the executor. It may be in vain.
    virtual void OnReady() = 0;

   protected:
    ~Waiter() = default;
  };
  enum class Direction : uint8_t { kRead, kWrite };
  class Watch;

  // What one thread has to see to.
  struct Events {
    static constexpr size_t kMax = 8;
    std::array<Waiter*, 2 * kMax> ready;
    size_t count = 0;    // of `ready`
    size_t shared = 0;   // so many at its front are of shared descriptors, and must not be queued
    bool woken = false;  // by Wake
    bool timer = false;  // its time has come
  };

  // Returns false if this kernel cannot share a descriptor safely. A Watch then uses no helper.
  static bool CanShare();

  Poller();
  // REQUIRES: nobody waits, and no Watch is left.
  ~Poller();
  Poller(const Poller&) = delete;

  // Sleeps until there is something; not at all unless `blocks`. Each event is given to one thread.
  void Wait(bool blocks, Events* out);
  // One thread that sleeps wakes, or the next that wants to sleep does not.
  void Wake() const;
  // Nobody sleeps any more.
  void Stop() const;
  // Sets the time of the timer anew, on the monotonic clock.
  void SetTimer(int64_t at_ns) const;

 private:
  // The state of one descriptor. Kept for the next one afterwards, as a thread may still have an
  // event of the last one in hand: that wakes somebody in vain at worst.
  struct Entry {
    explicit Entry(bool shared) : is_shared(shared) {}

    // It never changes, so that a late event cannot run any other waiter on a helper's thread.
    const bool is_shared;
    // Null: nobody waits, and nothing has happened. Ready(): something has, and nobody knows.
    std::array<std::atomic<Waiter*>, 2> states{};
    // The peer has closed its side, or the connection is broken. Stays: who finds nothing to read
    // cannot tell whether the end has come since.
    std::atomic<bool> ended = false;
  };
  static Waiter* Ready();
  // Who waited, if anybody did.
  static Waiter* Signal(Entry* entry, Direction direction);

  const int epoll_;
  const int wake_;
  const int stop_;
  const int timer_;
  absl::Mutex mu_;
  std::deque<Entry> entries_ ABSL_GUARDED_BY(mu_);
  std::array<std::vector<Entry*>, 2> free_ ABSL_GUARDED_BY(mu_);  // by is_shared
};

// A descriptor that is looked after. Thread-safe beside one that reads and one that writes.
class Poller::Watch {
 public:
  // Both outlive the watch. Where the kernel cannot look after the socket it is shut down.
  // With a `helper`, arriving data wakes one of its threads if any sleeps, and otherwise one of
  // `poller`. The helper outlives the watch, and its threads end before `poller` does.
  Watch(Poller* poller, int fd, Poller* helper = nullptr);
  // REQUIRES: nobody waits.
  ~Watch();
  Watch(const Watch&) = delete;

  // True: `waiter` will be called, or has been. False: something may have happened since the last
  // try, so try again.
  bool Wait(Direction direction, Waiter* waiter);
  // The next Wait says to try again.
  void SetReady(Direction direction);
  // The same as if something had happened: who waits, if anybody does, is to be told. Thread-safe.
  Waiter* Signal(Direction direction) { return Poller::Signal(entry_, direction); }

  // Whether what can be read has an end, of which there will be no other event.
  bool ended() const { return entry_->ended.load(std::memory_order_relaxed); }

 private:
  bool Register();

  Poller* const poller_;
  Poller* const helper_;
  const int fd_;
  int shared_fd_ = -1;  // a duplicate, which both pollers have
  Entry* entry_;
};

}  // namespace steno
