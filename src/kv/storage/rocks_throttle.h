// RocksThrottle: makes RocksDB's flushes and compactions yield to transactions. Included by *.cc
// files of this module only.
//
// RocksDB calls its rate limiter before each write of a table file, and holds no mutex then. There
// the thread sleeps in proportion to the CPU time and the bytes of its last step. A low priority in
// the kernel would not do: a thread could be descheduled with RocksDB's mutex, and only a
// privileged process could raise the priority again before writes stall.
//
// Thread-safe.
#pragma once

#include <rocksdb/rate_limiter.h>

#include <atomic>
#include <cstdint>
#include <functional>

#include "absl/base/thread_annotations.h"
#include "absl/synchronization/mutex.h"

namespace steno::storage {

class RocksThrottle final : public rocksdb::RateLimiter {
 public:
  // What a thread should write between two calls: about a millisecond of work.
  static constexpr int64_t kStepBytes = 64 << 10;

  // Returns the pause after a step of one thread.
  static int64_t PauseNs(int64_t cpu_ns, int64_t bytes);

  // Threads pause only while `should_yield` returns true; never if it is empty. Once this returns,
  // the previous function is no longer called.
  void YieldWhile(std::function<bool()> should_yield) ABSL_LOCKS_EXCLUDED(mu_);
  int64_t paused_ns() const { return paused_ns_; }

  using RateLimiter::Request;
  void Request(int64_t bytes, rocksdb::Env::IOPriority priority,
               rocksdb::Statistics* statistics) override;
  int64_t GetSingleBurstBytes() const override { return kStepBytes; }
  // It has no fixed rate, so RocksDB keeps its default for delayed writes.
  int64_t GetBytesPerSecond() const override { return 0; }
  // RocksDB itself calls none of these.
  void SetBytesPerSecond(int64_t /*bytes_per_second*/) override {}
  int64_t GetTotalBytesThrough(rocksdb::Env::IOPriority /*priority*/) const override { return 0; }
  int64_t GetTotalRequests(rocksdb::Env::IOPriority /*priority*/) const override { return 0; }

 private:
  bool ShouldYield() ABSL_LOCKS_EXCLUDED(mu_);

  absl::Mutex mu_;
  std::function<bool()> should_yield_ ABSL_GUARDED_BY(mu_);
  std::atomic<int64_t> paused_ns_ = 0;
};

}  // namespace steno::storage
