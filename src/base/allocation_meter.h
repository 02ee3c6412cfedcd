// AllocationMeter: counts what the current thread allocates during a computation against a
// MemoryPool, and makes the allocation that exceeds the limit throw.
//
// SQL functions build strings, arrays and trees whose size is hard to predict from their arguments,
// so the count is taken in operator new and operator delete (tools/steno/allocator.cc). In a
// program that does not replace those operators a meter counts nothing.
//
// A meter belongs to one thread: it must not live across a co_await.
#pragma once

#include <cstddef>
#include <cstdint>
#include <new>

#include "base/statement_context.h"

namespace steno {

// Thrown by operator new.
struct MemoryLimitError : std::bad_alloc, StatementFault {
  explicit MemoryLimitError(int64_t limit) : limit_bytes(limit) {}
  int64_t limit_bytes;
};

class AllocationMeter {
 public:
  // Returns the bytes of earlier results that are still in use.
  using RetainedBytes = int64_t (*)();

  // Does nothing if `pool` is null or the thread already has a meter.
  AllocationMeter(MemoryPool* pool, RetainedBytes retained) : pool_(pool), retained_(retained) {
    if (pool != nullptr && current_ == nullptr) current_ = this;
  }
  ~AllocationMeter() {
    if (current_ == this) current_ = nullptr;
    if (taken_bytes_ > 0) GiveBack();
  }
  AllocationMeter(const AllocationMeter&) = delete;

  static AllocationMeter* Current() { return current_; }

  // Call before allocating. Throws MemoryLimitError.
  void Allocate(size_t bytes) {
    if (bytes > kAllocationBytesMax || used_bytes_ + static_cast<int64_t>(bytes) > allowed_bytes_) {
      Grow(bytes);
    }
    used_bytes_ += static_cast<int64_t>(bytes);
  }
  void Free(size_t bytes) { used_bytes_ -= static_cast<int64_t>(bytes); }

  // While one exists, allocations are counted but do not throw: for libraries whose caches an
  // exception would corrupt.
  class NoThrow {
   public:
    NoThrow() { ++no_throw_; }
    ~NoThrow() { --no_throw_; }
    NoThrow(const NoThrow&) = delete;
  };

 private:
  static constexpr size_t kAllocationBytesMax = size_t{1} << 46;
  // The pool is charged in steps of this size, and not at all for the first one.
  static constexpr int64_t kStepBytes = 256 << 10;

  void Grow(size_t bytes);
  void GiveBack();

  static constinit inline thread_local AllocationMeter* current_ = nullptr;
  static constinit inline thread_local int no_throw_ = 0;

  MemoryPool* const pool_;
  const RetainedBytes retained_;
  int64_t used_bytes_ = 0;  // allocated minus freed
  int64_t allowed_bytes_ = kStepBytes;
  int64_t taken_bytes_ = 0;  // from the pool
};

}  // namespace steno
