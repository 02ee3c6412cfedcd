// DeferredRefresh: saves the round trip of a refresh while the transaction holds a contended lock.
//
// After waiting for a lock, a transaction moves past the previous holder's write. If all it has
// read at other nodes are rows that it has locked and written, only a lost lock can have let them
// change. Checking that waits for the commit, or for the first read that a client may see, so a
// client still sees one snapshot. Thread-compatible.
#pragma once

#include <optional>
#include <vector>

#include "kv/txn/lock/txn_locks.h"

namespace steno::txn {

class DeferredRefresh {
 public:
  DeferredRefresh(TxnState* txn, ReadViews* views, TxnLocks* locks)
      : txn_(*txn), views_(*views), locks_(*locks) {}

  // See kv::Txn::HideReads.
  void Allow(bool allowed) { allowed_ = allowed; }
  // Like ReadViews::MoveTo.
  Task<kv::KvResult<bool>> MoveTo(ReadViewPtr view, kv::Timestamp ts);
  // Whether MoveTo would leave the remote ones of these reads for later.
  bool WouldDefer(kv::RefreshRequest reads) const {
    return MayDefer() && Defer(&reads).has_value();
  }
  // The rows that are still to be checked.
  const std::vector<kv::Guard>& rows() const { return rows_; }
  // Whether Run must precede the next read.
  bool is_due() const { return !allowed_ && !rows_.empty(); }
  Task<kv::KvResult<bool>> Run();

 private:
  bool MayDefer() const;
  // Takes the locked rows out of `reads` and returns them with rows_, unless the rest needs a round
  // trip anyway.
  std::optional<std::vector<kv::Guard>> Defer(kv::RefreshRequest* reads) const;

  TxnState& txn_;
  ReadViews& views_;
  TxnLocks& locks_;
  bool allowed_ = false;
  std::vector<kv::Guard> rows_;
};

}  // namespace steno::txn
