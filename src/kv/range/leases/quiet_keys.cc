#include "kv/range/leases/quiet_keys.h"

#include <algorithm>

namespace steno::range {

bool QuietKeys::Concerns(const kv::Span& span) {
  const kv::Span catalog = {kv::Key(1, kv::keys::kCatalogPrefix),
                            kv::Key(1, kv::keys::kCatalogPrefix + 1)};
  return span.Overlaps(catalog) || span.Contains(kv::keys::InitialSettings());
}

void QuietKeys::MakeRoom(size_t keys_max, int64_t wall_us, int64_t now_ns) {
  if (promises_.size() < keys_max || now_ns < next_sweep_ns_) return;
  next_sweep_ns_ = now_ns + kSweepEveryNs;
  absl::erase_if(promises_, [&](const auto& entry) {
    const Promise& promise = entry.second;
    if (promise.until.wall_us() >= wall_us || now_ns < promise.changes_until_ns) return false;
    forgotten_ = std::max(forgotten_, promise.until);
    return true;
  });
}

bool QuietKeys::MayKeep(kv::KeyView key, size_t keys_max, int64_t now_ns) const {
  if (!kv::keys::MayBeLeased(key)) return false;
  if (now_ns < changing_until_ns_ && changing_.Contains(key)) return false;
  const auto it = promises_.find(kv::Key(key));
  return it == promises_.end() ? promises_.size() < keys_max
                               : now_ns >= it->second.changes_until_ns;
}

void QuietKeys::Keep(kv::KeyView key, kv::Timestamp until) {
  Promise& promise = promises_[kv::Key(key)];
  promise.until = std::max(promise.until, until);
}

kv::Timestamp QuietKeys::Until(kv::KeyView key) const {
  const auto it = promises_.find(kv::Key(key));
  return it == promises_.end() ? forgotten_ : std::max(forgotten_, it->second.until);
}

kv::Timestamp QuietKeys::Until(const kv::Span& span) const {
  kv::Timestamp until = forgotten_;
  for (const auto& [key, promise] : promises_) {
    if (span.Contains(key)) until = std::max(until, promise.until);
  }
  return until;
}

void QuietKeys::Change(kv::KeyView key, int64_t until_ns) {
  promises_[kv::Key(key)].changes_until_ns = until_ns;
}

void QuietKeys::Change(const kv::Span& span, int64_t now_ns, int64_t until_ns) {
  if (now_ns >= changing_until_ns_) changing_ = span;
  changing_ = {std::min(changing_.start, span.start), std::max(changing_.end, span.end)};
  changing_until_ns_ = until_ns;
}

}  // namespace steno::range
