// HeldKeys: what a transaction at a weaker isolation level proves when it commits: the rows that it
// has locked, and the schema that it has used, each by its newest version.
//
// Versions alone would not do under READ COMMITTED, where a lock stands for what else is done under
// it: two who have both locked a row, as the first one's lock was lost with a lease, and write
// others, would both commit. So the locks themselves have to have lasted (kv::HeldKeys::since).
// Whoever has lost them takes them again, and proves all that he has read.
//
// From `max` keys on it is full: the transaction proves all that it has read in the tables where
// it asked for locks, in few spans, and adds only keys that those reads may not cover.
// Thread-compatible.
#pragma once

#include <algorithm>
#include <bit>
#include <cstddef>
#include <vector>

#include "absl/container/btree_map.h"
#include "kv/api/lock_modes.h"
#include "kv/api/messages.h"

namespace steno::txn {

class HeldKeys {
 public:
  explicit HeldKeys(size_t max) : max_(max), overflown_(max == 0) {}

  struct Held {
    kv::Timestamp version;  // empty: there was no value
    kv::LockStrength lock = kv::LockStrength::kNone;
  };

  // The first version that was seen counts: a later one says that a lock was lost.
  void Add(const kv::Key& key, kv::Timestamp version, kv::LockStrength lock) {
    Held& held = keys_.try_emplace(key, Held{version, lock}).first->second;
    held.lock = std::max(held.lock, lock);
    overflown_ = overflown_ || keys_.size() >= max_;
  }
  // The key's locks, and with kNone its guard, are only these any more.
  void Reduce(const kv::Key& key, kv::LockSet modes) {
    const auto found = keys_.find(key);
    if (found == keys_.end()) return;
    modes &= static_cast<kv::LockSet>(~kv::SetOf(kv::LockStrength::kKeyShare));
    if (modes == 0) {
      keys_.erase(found);
    } else {
      found->second.lock = static_cast<kv::LockStrength>(std::bit_width(modes) - 1);
    }
    if (keys_.empty()) since_ = {};
  }
  // Locks are asked for, by a reader at `read_ts`.
  void NoteLocking(kv::Timestamp read_ts) {
    if (since_.empty()) since_ = read_ts;
  }
  // Stays true after Reduce: what was left out is still not noted.
  bool full() const { return overflown_; }
  bool HasRoomFor(size_t keys) const { return !full() && keys_.size() + keys < max_; }
  bool has_locks() const { return !since_.empty(); }
  const absl::btree_map<kv::Key, Held>& keys() const { return keys_; }

  // `proves_locks`: that they have lasted.
  kv::HeldKeys ToProve(bool proves_locks) const {
    kv::HeldKeys held{.keys = {}, .since = proves_locks ? since_ : kv::Timestamp()};
    held.keys.reserve(keys_.size());
    for (const auto& [key, one] : keys_) held.keys.push_back({key, one.version});
    return held;
  }

 private:
  const size_t max_;
  absl::btree_map<kv::Key, Held> keys_;
  kv::Timestamp since_;
  bool overflown_;
};

}  // namespace steno::txn
