// A key may have megabytes, but what a transaction keeps is mostly limited by count. Where a wider
// span does as well as a long key, the key is shortened. Its other copies are charged to
// kv::TxnOptions::memory. Pure.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>

#include "base/encoding.h"
#include "kv/api/types.h"

namespace steno::txn {

inline constexpr size_t kShortKeyBytesMax = 1024;

// These return 0 for what is short.
inline size_t LongBytesOf(kv::KeyView key) {
  return key.size() > kShortKeyBytesMax ? key.size() : 0;
}
inline size_t LongBytesOf(const kv::Span& span) {
  return LongBytesOf(span.start) + LongBytesOf(span.end);
}

// Returns a short key of the same index that is not above `key`.
inline kv::Key ShortKeyAtOrBelow(kv::KeyView key) {
  return kv::Key(key.substr(0, kShortKeyBytesMax));
}
// Returns a short key above `key`, and not above the end of its index.
// REQUIRES: key < kv::keys::kGlobalMax.
inline kv::Key ShortKeyAbove(kv::KeyView key) {
  return LongBytesOf(key) == 0 ? kv::Key(key) + '\0' : PrefixEnd(key.substr(0, kShortKeyBytesMax));
}
// Returns a span with short bounds that covers `span`. REQUIRES: `span` is not empty.
inline kv::Span WithShortBounds(const kv::Span& span) {
  if (span.point()) return {ShortKeyAtOrBelow(span.start), ShortKeyAbove(span.start)};
  return {ShortKeyAtOrBelow(span.start),
          LongBytesOf(span.end) == 0 ? span.end : ShortKeyAbove(span.end)};
}

// How many bytes of long keys a holder keeps whole. Shortening them would add conflicts between
// keys that begin alike, so a few stay exact.
class LongKeyAllowance {
 public:
  bool TryTake(size_t bytes) {
    if (bytes > left_) return false;
    left_ -= bytes;
    return true;
  }

 private:
  size_t left_ = 1 << 20;
};

// Returns what is charged for a key that is locked or has to stay present. The lock log has two
// copies of it, and the held keys and the leaseholder one each. The limit on the number of locks
// bounds what is free.
inline int64_t ChargeForHeldKey(kv::KeyView key) {
  constexpr size_t kFreeBytes = 128;
  constexpr size_t kCopies = 4;
  return static_cast<int64_t>(kCopies * (key.size() - std::min(key.size(), kFreeBytes)));
}

}  // namespace steno::txn
