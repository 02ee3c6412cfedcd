// UnloggedLocks: the table locks of a transaction that have no place in its LockLog; see
// kv::TableModesInUse. Thread-safe.
#pragma once

#include <map>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/synchronization/mutex.h"
#include "kv/api/lock_modes.h"
#include "kv/api/messages.h"
#include "kv/api/txn.h"

namespace steno::txn {

class UnloggedLocks {
 public:
  void Add(const kv::Key& key, kv::LockStrength mode) {
    const absl::MutexLock lock(&mu_);
    modes_[key] |= kv::SetOf(mode);
  }

  // Moves the locks that were not in use at the mark to *unused.
  void TakeUnused(const kv::TableModesInUse& modes_in_use, std::vector<kv::KeyModes>* unused) {
    const absl::MutexLock lock(&mu_);
    for (auto& [key, modes] : modes_) {
      if (modes == 0) continue;
      const auto ended = static_cast<kv::LockSet>(modes & ~modes_in_use(key));
      if (ended != 0) unused->push_back({key, ended});
      modes ^= ended;
    }
  }

 private:
  absl::Mutex mu_;
  std::map<kv::Key, kv::LockSet> modes_ ABSL_GUARDED_BY(mu_);
};

}  // namespace steno::txn
