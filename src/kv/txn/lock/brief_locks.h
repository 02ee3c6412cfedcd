// BriefLocks: the locks for writing that a transaction takes beyond Thresholds::locks.
//
// It cannot keep them, so it releases each as soon as it is granted. By then it has waited for the
// row's holders like any other writer. Others can lock the row afterwards, so the commit has the
// ranges look for such locks (large_commit.cc). Thread-compatible.
#pragma once

#include <algorithm>
#include <functional>
#include <set>
#include <utility>
#include <vector>

#include "base/encoding.h"
#include "kv/api/keys.h"
#include "kv/api/lock_modes.h"
#include "kv/txn/write_buffer.h"

namespace steno::txn {

class BriefLocks {
 public:
  struct Lock {
    kv::Key key;
    kv::LockStrength mode = kv::LockStrength::kNone;
  };

  void Add(const kv::Key& key, kv::LockStrength mode) { asked_.push_back({key, mode}); }
  // The read in flight has found a value that its lock keeps from changing. Only indexes with such
  // values matter: others' lock on an entry of a secondary index does not protect it.
  void NoteRow(kv::KeyView key) {
    const kv::KeyView index = kv::keys::IndexPrefixOf(key);
    if (are_asked() && !indexes_.contains(index)) indexes_.emplace(index);
  }
  // Whether the read in flight asks for any.
  bool are_asked() const { return !asked_.empty(); }
  std::vector<Lock> TakeAsked() { return std::exchange(asked_, {}); }

  // These two know only the indexes in which locks of rows were released.
  bool MayInclude(kv::KeyView key) const { return indexes_.contains(kv::keys::IndexPrefixOf(key)); }
  bool MayIncludeAnyOf(const WriteBuffer& writes) const {
    return std::ranges::any_of(indexes_, [&writes](const kv::Key& index) {
      return writes.HasIn({index, PrefixEnd(index)});
    });
  }

 private:
  std::vector<Lock> asked_;
  std::set<kv::Key, std::less<>> indexes_;
};

}  // namespace steno::txn
