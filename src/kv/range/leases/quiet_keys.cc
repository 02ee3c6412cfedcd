#include "kv/range/leases/quiet_keys.h"

#include <algorithm>

namespace steno::range {

bool QuietKeys::Keep(const std::vector<kv::Guard>& guards, kv::Timestamp until, int64_t now_ns) {
  for (const kv::Guard& guard : guards) {
    if (!MayKeep(guard.key)) return false;
    const auto it = promises_.find(guard.key);
    if (it != promises_.end() && now_ns < it->second.changes_until_ns) return false;
  }
  if (promises_.size() + guards.size() > kKeysMax) {
    for (const auto& [key, promise] : promises_) forgotten_ = std::max(forgotten_, promise.until);
    promises_.clear();
  }
  for (const kv::Guard& guard : guards) {
    Promise& promise = promises_[guard.key];
    promise.until = std::max(promise.until, until);
  }
  return true;
}

kv::Timestamp QuietKeys::Until(kv::KeyView key) const {
  const auto it = promises_.find(kv::Key(key));
  return it == promises_.end() ? forgotten_ : std::max(forgotten_, it->second.until);
}

void QuietKeys::Change(kv::KeyView key, int64_t now_ns) {
  promises_[kv::Key(key)].changes_until_ns = now_ns + kChangeNs;
}

}  // namespace steno::range
