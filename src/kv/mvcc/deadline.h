// Deadline: tells a long read when to return what it has. It keeps kv/mvcc free of clocks.
#pragma once

#include <cstdint>

namespace steno::mvcc {

// A default-constructed deadline never passes.
class Deadline {
 public:
  Deadline() = default;
  // `clock` has MonotonicNs(), and outlives the deadline.
  template <typename Clock>
  Deadline(const Clock* clock, int64_t at_ns)
      : clock_(clock),
        now_ns_([](const void* c) { return static_cast<const Clock*>(c)->MonotonicNs(); }),
        at_ns_(at_ns) {}

  bool Passed() const { return clock_ != nullptr && now_ns_(clock_) >= at_ns_; }
  // Reading the clock costs as much as a row, so a scan does it only once per kRows rows. A page
  // that ends at its deadline therefore has at least that many.
  static constexpr int64_t kRows = 32;
  bool PassedAfter(int64_t rows) const { return rows % kRows == 0 && rows > 0 && Passed(); }
  Deadline Plus(int64_t ns) const {
    Deadline later = *this;
    later.at_ns_ += ns;
    return later;
  }

 private:
  const void* clock_ = nullptr;
  int64_t (*now_ns_)(const void*) = nullptr;
  int64_t at_ns_ = 0;
};

}  // namespace steno::mvcc
