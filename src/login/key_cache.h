// KeyCache: an issuer's keys, and when to read them again. It does no I/O. Times are monotonic
// nanoseconds. Thread-compatible.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>

#include "auth/rules/token.h"

namespace steno::login {

struct KeyTimes {
  int64_t refresh_ns = 0;  // between two reads
  int64_t retry_ns = 0;    // after a failed one
  int64_t request_ns = 0;  // between two reads that unknown keys cause
  // How long keys stay valid while reads fail. The issuer may have withdrawn one meanwhile.
  int64_t lifetime_ns = 0;
};

inline constexpr int64_t kSecondNs = 1'000'000'000;
inline constexpr KeyTimes kUrlKeyTimes{300 * kSecondNs, 5 * kSecondNs, 60 * kSecondNs,
                                       3600 * kSecondNs};
inline constexpr KeyTimes kFileKeyTimes{kSecondNs, kSecondNs, kSecondNs, 5 * kSecondNs};

class KeyCache {
 public:
  explicit KeyCache(KeyTimes times) : times_(times) {}

  // Returns null if there are none, or they are too old.
  std::shared_ptr<const auth::KeySet> Keys(int64_t now_ns) const {
    return now_ns - read_ns_ < times_.lifetime_ns ? keys_ : nullptr;
  }

  // Returns whether a read is due or in flight.
  bool IsDue(int64_t now_ns) const { return !due_ns_.has_value() || now_ns >= *due_ns_; }

  // A token has an unknown key. Makes a read due, unless another token has done so lately.
  void Request(int64_t now_ns) {
    if (IsDue(now_ns)) return;
    if (requested_ns_.has_value() && now_ns - *requested_ns_ < times_.request_ns) return;
    requested_ns_ = due_ns_ = now_ns;
  }

  // `keys` is null if the read has failed.
  void EndRead(std::shared_ptr<const auth::KeySet> keys, int64_t now_ns) {
    due_ns_ = now_ns + (keys == nullptr ? times_.retry_ns : times_.refresh_ns);
    if (keys == nullptr) return;
    keys_ = std::move(keys);
    read_ns_ = now_ns;
  }

 private:
  const KeyTimes times_;
  std::shared_ptr<const auth::KeySet> keys_;
  int64_t read_ns_ = 0;
  std::optional<int64_t> due_ns_;
  std::optional<int64_t> requested_ns_;
};

}  // namespace steno::login
