// LockLog: the locks that a transaction has asked for, in order, so that those after a savepoint
// can be released. Thread-compatible.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "kv/api/access.h"

namespace steno::txn {

class LockLog {
 public:
  struct Undone {
    kv::Key key;
    kv::LockStrength mode = kv::LockStrength::kNone;
    kv::LockSet left = 0;  // the modes that were asked for before
  };

  // kNone stands for a guard on the key.
  void Add(const kv::Key& key, kv::LockStrength mode);
  // Returns a place in the order, after all marks so far and before all later ones.
  uint64_t Reserve() { return added_++; }
  // REQUIRES: Add was given no guard since the place was reserved.
  void AddGuardAt(uint64_t place, const kv::Key& key);
  bool Has(const kv::Key& key) const;
  kv::LockSet ModesOf(const kv::Key& key);
  uint64_t mark() const { return added_; }
  // The sum of ChargeForHeldKey.
  int64_t charge() const { return charge_; }
  // Removes what was new since the mark and returns it, the latest first.
  std::vector<Undone> TakeSince(uint64_t mark);

 private:
  // Most transactions have fewer entries and no savepoint, and never build the index.
  static constexpr size_t kUnindexedMax = 4096;
  struct Entry {
    kv::Key key;
    kv::LockStrength mode;
    uint64_t number;
  };

  // Drops the entries that repeat an earlier one.
  void Index();

  std::vector<Entry> entries_;
  size_t indexed_ = 0;  // modes_ covers this many entries
  absl::flat_hash_map<kv::Key, kv::LockSet> modes_;
  uint64_t added_ = 0;
  int64_t charge_ = 0;
};

}  // namespace steno::txn
