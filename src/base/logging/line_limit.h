// LineLimit: bounds the log lines of one kind that clients can cause. Each kind has its own, so a
// flood of one keeps no other out of the log. Thread-safe.
#pragma once

#include <cstdint>
#include <string_view>

#include "absl/base/thread_annotations.h"
#include "absl/synchronization/mutex.h"

namespace steno {

class LineLimit {
 public:
  static constexpr int kLinesPerSecond = 100;

  // `kind`, such as "pgwire: refused logins", outlives it.
  explicit LineLimit(std::string_view kind) : kind_(kind) {}

  // Returns whether there is room for one more line. If so, logs how many were left out before it.
  bool Admits(int64_t now_ns) ABSL_LOCKS_EXCLUDED(mu_);

 private:
  const std::string_view kind_;
  absl::Mutex mu_;
  int64_t second_ ABSL_GUARDED_BY(mu_) = 0;
  int count_ ABSL_GUARDED_BY(mu_) = 0;  // in that second
  int64_t left_out_ ABSL_GUARDED_BY(mu_) = 0;
};

}  // namespace steno
