// A LockMark for transactions whose table locks are taken later than they begin to hold.
#pragma once

#include <functional>

#include "kv/api/txn.h"

namespace steno::kv {

// A table is locked only once somebody else wants it, by Txn::LockBeside or by a later statement.
// So the time of the request does not tell Txn::ReleaseLocksSince whether the lock is to stay.
struct TableLockMark final : LockMark {
  const LockMark* requested = nullptr;  // from Txn::MarkLocks
  // Returns the modes in which the table with that lock key was in use at the mark.
  std::function<LockSet(KeyView)> modes_in_use;
};

}  // namespace steno::kv
